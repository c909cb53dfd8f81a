/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/summary.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/cluster.h"
#include "cli/terminal.h"
#include "diag/cmd/kube_ask.h"
#include "diag/cmd/names.h"
#include "os/agent_socket.h"
#include "view/node_facts.h"
#include "view/overview_json.h"

/* The size of the report buffer. The command shares a limit of 32 MiB with the agent, but only the
 * pages that are written use memory. */
#define REPORT_SIZE (6u << 20)

/* ---- the records ---- */

/* Adds the local agent's settings, which costs no API request. They are needed because the kubectl
 * plugin queries no agent in a large cluster. */
static void add_own_status(const struct opts *o, struct node_records *all)
{
	FILE *answer = agent_socket_ask(o->run_dir, "status json\n", &(int){0}, NULL);
	struct node_record *own = node_records_get(all, names_own_node());
	char *json = NULL;

	if (!answer)
		return;
	if (!own->status && getdelim(&json, &(size_t){0}, '\0', answer) > 0)
		own->status = status_summary_read(json, &all->a);
	free(json);
	fclose(answer);
}

static int read_input(struct node_records *all, int64_t *ret_now_s, struct err *err)
{
	bool complete = false;
	struct node_fact f;
	char *line = NULL;

	for (size_t size = 0; !complete && getline(&line, &size, stdin) > 0;) {
		line[strcspn(line, "\n")] = '\0';
		complete = strcmp(line, "end") == 0;
		if (text_begins(line, "now "))
			*ret_now_s = (int64_t)(text_number(line + strlen("now ")) & INT64_MAX);
		else if (node_facts_split(line, &f))
			node_facts_read_old_plugin(f, all);
	}
	free(line);
	return complete ? 0 : err_set(err, -EPIPE, "the input is truncated. Try again");
}

static void add_node(void *all, const struct kube_node *n)
{
	node_records_add_node(all, n);
}

/* Reads standard input and the Nodes, and builds the overview. The overview's memory belongs to
 * `all`. */
static int gather(const struct opts *o, struct node_records *all, struct overview *ret)
{
	struct kube_ask *ask = NULL;
	int64_t now_s = 0;
	struct err err;
	const int r = read_input(all, &now_s, &err) ?: kube_ask_new(o, &ask, &err)
			      ?: kube_ask_nodes(ask, add_node, all, &err);

	kube_ask_free(ask);
	if (r < 0) {
		fprintf(stderr, "%s\n", err.text);
		return r;
	}
	add_own_status(o, all);
	*ret = overview(all, now_s, &all->a);
	return 0;
}

/* ---- the commands ---- */

int summary_status(const struct opts *o, int argc, char *argv[])
{
	const bool whole = opts_take(&argc, argv, "all"), json = opts_take(&argc, argv, "json");
	const bool wait = opts_take(&argc, argv, "wait");
	const char *wanted = opts_take_value(&argc, argv, "for") ?: "";
	_cleanup_(node_records_fini) struct node_records records = {0};
	static char buffer[REPORT_SIZE];
	struct text report = TEXT(buffer);
	struct overview all;
	bool pending;

	if (gather(o, &records, &all) < 0)
		return CLUSTER_CANNOT;
	overview_report(&all, whole, &report);
	pending = wait && overview_pending(&all, wanted, &report);
	if (json)
		overview_json(&all, terminal_stdout());
	else
		fputs(buffer, stdout);
	return all.n_faults || pending;
}

int summary_order(const struct opts *o)
{
	_cleanup_(node_records_fini) struct node_records records = {0};
	struct overview all;

	if (gather(o, &records, &all) < 0)
		return CLUSTER_CANNOT;
	for (const struct overview_node *n = all.v; n < all.v + all.n; n++) {
		char buf[IP_STRLEN];

		if (n->state == OVERVIEW_NOT_LINUX)
			continue;
		fputs(n->name, stdout);
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			printf(" %s", ip_is_set(&n->object.ip[v6])
					      ? ip_format(&n->object.ip[v6], buf)
					      : "-");
		putchar('\n');
	}
	return 0;
}
