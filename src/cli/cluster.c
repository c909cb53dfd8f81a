/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/cluster.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "backend/backend.h"
#include "cli/check.h"
#include "cli/merge.h"
#include "core/status/overview.h"
#include "diag/cmd/kube_ask.h"
#include "diag/cmd/target.h"
#include "diag/cmd/where.h"
#include "wire/kube/lease.h"

#define EXIT_USAGE 2
#define WAIT_S	   120 /* JOB_S of the plugin */
/* The command shares 32 MiB with the agent, and the overview copies each fact twice. 5,000 nodes
 * need 1 MiB, or 4 MiB if all have a problem. */
#define FACTS_SIZE (6u << 20)

static int read_input(struct text *facts, struct err *err)
{
	char line[FACT_NAME_SIZE + FACT_VALUE_SIZE];

	while (fgets(line, sizeof(line), stdin)) {
		if (strcmp(line, "end\n") == 0)
			return 0;
		text_add(facts, "%.*s\n", (int)strcspn(line, "\n"), line);
		for (int c = 0; !strchr(line, '\n') && c != '\n' && c != EOF;)
			c = getchar();
	}
	return err_set(err, -EPIPE, "the input is truncated. Try again");
}

static void add_backends(const struct kube_node *n, struct text *t)
{
	struct lease l;
	const int r = kube_lease_decode(n, &l, NULL);

	if (r != KUBE_LEASE_WHOLE && r != KUBE_LEASE_HALF)
		return;
	text_add(t, " backend %s", backend_name(l.backend));
	if (l.also)
		text_add(t, " also %s%s", backend_name(l.also), l.drained ? " drained" : "");
	text_add(t, "%s", l.changes ? " changes" : "");
}

static void add_node(void *arg, const struct kube_node *n)
{
	const struct kube_condition *c = &n->network_unavailable;
	char version[REACH_VERSION_SIZE], words[200] = "", buf[IP_STRLEN];
	struct text t = TEXT(words);

	kube_lease_version(&n->anns, version);
	text_add(&t, "%s%s%s%s", n->ready ? " ready" : "",
		 kube_anns_get(&n->anns, KUBE_ANN_SUBNET_MANAGER) ? " leased" : "",
		 *version ? " version " : "", version);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct ip ip = where_address(n, v6);

		if (ip_is_set(&ip))
			text_add(&t, " ip%d %s", v6 ? 6 : 4, ip_format(&ip, buf));
	}
	add_backends(n, &t);
	facts_add(arg, FACT_NAME("node/%s", n->name), "%s", words);
	/* Clouds and other networks write this condition, too. */
	if (strcmp(c->status, "True") == 0 || strcmp(c->reason, KUBE_UP_REASON) == 0)
		facts_add(arg, FACT_NAME("condition/%s", n->name), "%s %s", c->status,
			  strcmp(c->message, KUBE_UP_MESSAGE) == 0 ? "" : c->message);
}

static int gather(const struct opts *o, struct text *facts, struct err *err)
{
	struct kube_ask *ask = NULL;
	int r = read_input(facts, err);

	if (r == 0)
		r = kube_ask_new(o, &ask, err);
	if (r == 0)
		r = kube_ask_nodes(ask, add_node, facts, err);
	kube_ask_free(ask);
	if (r == 0 && facts->cut)
		return err_set(err, -E2BIG, "the node data exceeds %u MiB", FACTS_SIZE >> 20);
	return r;
}

static void print_order(const struct overview *all)
{
	for (const struct overview_node *n = all->v; n < all->v + all->n; n++) {
		char buf[IP_STRLEN];

		if (n->state == OVERVIEW_NOT_LINUX)
			continue;
		fputs(n->name, stdout);
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			printf(" %s", ip_is_set(&n->ip[v6]) ? ip_format(&n->ip[v6], buf) : "-");
		putchar('\n');
	}
}

static int summarize(const struct opts *o, bool order, bool whole)
{
	static char buf[FACTS_SIZE];
	struct overview all;
	struct arena arena;
	struct err err;

	if (gather(o, &TEXT(buf), &err) < 0) {
		fprintf(stderr, "%s\n", err.text);
		return CLUSTER_CANNOT;
	}
	arena_init(&arena, 0);
	overview(buf, &arena, &all);
	if (order) {
		print_order(&all);
	} else {
		overview_report(&all, whole, &TEXT(buf));
		fputs(buf, stdout);
	}
	arena_fini(&arena);
	return !order && all.n_faults;
}

static int list_pods(const struct opts *o, const char *space, const char *selector)
{
	struct kube_ask *ask = NULL;
	struct err err;
	int r = kube_ask_new(o, &ask, &err);

	if (r == 0)
		r = kube_ask_pods(ask, space, selector, stdout, &err);
	kube_ask_free(ask);
	if (r < 0)
		fprintf(stderr, "%s\n", err.text);
	return r < 0 ? CLUSTER_CANNOT : 0;
}

int cluster_main(int argc, char *argv[])
{
	const char *what = argc > 1 ? argv[1] : "";
	struct opts o;

	if (strcmp(what, "check") == 0)
		return check_main(argc - 1, argv + 1);
	if (strcmp(what, "merge") == 0)
		return merge_main();
	if (strcmp(what, "wait") == 0)
		return (int)sleep(WAIT_S);
	opts_parse(1, argv, &o, NULL);
	target_choose(&o);
	if (strcmp(what, "status") == 0)
		return summarize(&o, false, opts_take(&argc, argv, "all"));
	if (strcmp(what, "order") == 0)
		return summarize(&o, true, false);
	if (strcmp(what, "pods") == 0 && argc == 4)
		return list_pods(&o, argv[2], argv[3]);
	if (strcmp(what, "where") == 0 && argc == 5)
		return where_tell(&o, argv[2], argv + 3);
	fputs("loden cluster: this command is for the plugin. Run: kubectl loden\n", stderr);
	return EXIT_USAGE;
}
