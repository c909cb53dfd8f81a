/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/summary.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backend/backend.h"
#include "cli/cluster.h"
#include "core/status/overview.h"
#include "diag/cmd/kube_ask.h"
#include "diag/cmd/names.h"
#include "diag/cmd/where.h"
#include "os/agent_socket.h"
#include "wire/kube/lease.h"
#include "wire/lines_json.h"
#include "wire/status_summary.h"

/* The command shares 32 MiB with the agent, and the overview copies each fact twice. 5,000 nodes
 * need 1 MiB, or 4 MiB if all have a problem. */
#define FACTS_SIZE (6u << 20)

static char buffer[FACTS_SIZE]; /* the facts, and then the report */

/* ---- the facts ---- */

/* In a large cluster the plugin queries no agent. This node's costs no request. */
static void add_own_status(const struct opts *o, struct text *facts)
{
	FILE *answer = agent_socket_ask(o->run_dir, "status json\n", &(int){0}, NULL);
	char *json = NULL;

	if (!answer)
		return;
	if (getdelim(&json, &(size_t){0}, '\0', answer) > 0)
		status_summary_read(json, names_own_node(), facts);
	free(json);
	fclose(answer);
}

static int read_input(const struct opts *o, struct text *facts, struct err *err)
{
	bool complete = false, has_status = false;
	char *line = NULL;

	for (size_t size = 0; !complete && getline(&line, &size, stdin) > 0;) {
		char *json = line;

		line[strcspn(line, "\n")] = '\0';
		complete = strcmp(line, "end") == 0;
		if (text_begins(line, "status/")) {
			strsep(&json, " ");
			has_status |=
				status_summary_read(json ?: "", line + strlen("status/"), facts);
		} else {
			text_add(facts, "%.*s\n", FACT_NAME_SIZE + FACT_VALUE_SIZE, line);
		}
	}
	free(line);
	if (!complete)
		return err_set(err, -EPIPE, "the input is truncated. Try again");
	if (!has_status)
		add_own_status(o, facts);
	return 0;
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

static int gather(const struct opts *o, struct arena *a, struct overview *ret)
{
	struct text facts = TEXT(buffer);
	struct kube_ask *ask = NULL;
	struct err err;
	int r = read_input(o, &facts, &err);

	if (r == 0)
		r = kube_ask_new(o, &ask, &err);
	if (r == 0)
		r = kube_ask_nodes(ask, add_node, &facts, &err);
	kube_ask_free(ask);
	if (r == 0 && facts.cut)
		r = err_set(&err, -E2BIG, "the node data exceeds %u MiB", FACTS_SIZE >> 20);
	if (r < 0)
		fprintf(stderr, "%s\n", err.text);
	else
		overview(buffer, a, ret);
	return r;
}

/* ---- JSON ---- */

static json_t *text_or_null(const char *s)
{
	return s && *s ? lines_json_string(s) : json_null();
}

static json_t *conditions_json(const struct overview_node *n)
{
	json_t *all = n->settings ? json_array() : json_null();

	for (const struct overview_note *c = n->notes; c; c = c->next)
		json_array_append_new(all, json_pack("{s:o, s:o, s:o}", "id", text_or_null(c->id),
						     "severity", text_or_null(c->severity), "text",
						     lines_json_string(c->text)));
	return all;
}

static json_t *node_json(const struct overview_node *n)
{
	static const char *const keys[OVERVIEW_SETTING__COUNT] = {
		"backend", "encryption", "policies", "fast_path", "ipv6", "cluster_policies"};
	const bool has_age = n->old && n->age_s >= 0;
	json_t *o = json_pack("{s:o, s:s, s:o, s:s?, s:o, s:o, s:o}", "name",
			      lines_json_string(n->name), "state", overview_state_ids[n->state],
			      "problem", text_or_null(n->why), "problem_id",
			      condition_kinds[n->problem].name, "report_age_s",
			      has_age ? json_integer(n->age_s) : json_null(), "loden_version",
			      text_or_null(n->version), "conditions", conditions_json(n));

	for (size_t i = 0; i < OVERVIEW_SETTING__COUNT; i++)
		json_object_set_new(o, keys[i], text_or_null(n->setting[i]));
	return o;
}

/* Node by node: a tree of 5,000 would take ten times their memory. */
static void print_json(const struct overview *all)
{
	printf("{\n  \"version\": 1,\n  \"need_attention\": %zu,\n  \"nodes\": [", all->n_faults);
	for (size_t i = 0; i < all->n; i++) {
		json_t *node = node_json(&all->v[i]);

		printf("%s\n    ", i ? "," : "");
		json_dumpf(node, stdout, 0);
		json_decref(node);
	}
	puts("\n  ]\n}");
}

/* ---- the commands ---- */

int summary_status(const struct opts *o, int argc, char *argv[])
{
	const bool whole = opts_take(&argc, argv, "all"), json = opts_take(&argc, argv, "json");
	const bool wait = opts_take(&argc, argv, "wait");
	const char *wanted = opts_take_value(&argc, argv, "for") ?: "";
	_cleanup_(arena_fini) struct arena arena = {0};
	struct text report = TEXT(buffer);
	struct overview all;
	bool pending;

	if (gather(o, &arena, &all) < 0)
		return CLUSTER_CANNOT;
	overview_report(&all, whole, &report);
	pending = wait && overview_pending(&all, wanted, &report);
	if (json)
		print_json(&all);
	else
		fputs(buffer, stdout);
	return all.n_faults || pending;
}

int summary_order(const struct opts *o)
{
	_cleanup_(arena_fini) struct arena arena = {0};
	struct overview all;

	if (gather(o, &arena, &all) < 0)
		return CLUSTER_CANNOT;
	for (const struct overview_node *n = all.v; n < all.v + all.n; n++) {
		char buf[IP_STRLEN];

		if (n->state == OVERVIEW_NOT_LINUX)
			continue;
		fputs(n->name, stdout);
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			printf(" %s", ip_is_set(&n->ip[v6]) ? ip_format(&n->ip[v6], buf) : "-");
		putchar('\n');
	}
	return 0;
}
