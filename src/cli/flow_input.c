/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/flow_input.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "backend/node_of.h"
#include "core/flows/combine.h"
#include "diag/cmd/kube_ask.h"
#include "diag/cmd/target.h"
#include "os/agent_socket.h"
#include "wire/flow_lines.h"
#include "wire/kube/lease.h"

#define NODE_TAG "@node "

/* ---- names of nodes ---- */

struct node_address {
	struct ip ip;
	const char *name;
};

struct naming {
	struct map addresses;
	struct arena *a;
};

static void add_address(struct naming *n, struct ip ip, const char *name)
{
	if (ip_is_set(&ip))
		MAP_GET(&n->addresses, struct node_address, &ip)->name = name;
}

static void on_node(void *arg, const struct kube_node *node)
{
	struct naming *n = arg;
	const char *name = arena_strdup(n->a, node->name);
	struct lease l;
	const int r = kube_lease_decode(node, &l, NULL);

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct lease_half *h = &l.half[v6];

		add_address(n, node->internal_ip[v6], name);
		if ((r != KUBE_LEASE_WHOLE && r != KUBE_LEASE_HALF) || !cidr_is_set(&h->subnet))
			continue;
		add_address(n, h->public_ip, name);
		add_address(n, h->subnet.ip, name);
		add_address(n, node_of_gateway(&h->subnet, false), name);
	}
}

static void name_end(const struct naming *n, struct flow_end *end)
{
	const struct node_address *node = map_find(&n->addresses, &end->ip);

	if (!node)
		return;
	end->kind = FLOW_END_NODE;
	end->node = node->name;
}

static void name_nodes(const struct opts *o, struct flow_history *h, struct arena *a)
{
	struct naming n = {.a = a};
	struct kube_ask *ask = NULL;
	struct err err;

	if (!h->n_records)
		return;
	if (kube_ask_new(o, &ask, &err) < 0 || kube_ask_nodes(ask, on_node, &n, &err) < 0)
		fprintf(stderr, "Warning: nodes are shown by their addresses: %s\n", err.text);
	kube_ask_free(ask);
	for (size_t i = 0; i < h->n_records; i++) {
		name_end(&n, &h->records[i].from);
		name_end(&n, &h->records[i].to);
	}
	map_fini(&n.addresses);
}

/* ---- lines ---- */

/* Other lines are messages of kubectl, or of an older agent. That node's history lacks its end. */
static void take_line(struct combine *c, const char *text)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct flow_line line;

	if (strcmp(text, FLOW_INPUT_OFF) == 0)
		combine_off(c);
	else if (flow_lines_parse(text, &a, &line))
		combine_line(c, &line);
}

static int finish(const struct opts *o, struct combine *c, struct flow_history *ret,
		  struct err *err)
{
	struct flow_history h = combine_finish(c);

	if (c->is_full)
		return err_set(
			err, -E2BIG,
			"the flow history has more than %d records or %d workloads. Choose a "
			"shorter time with --since",
			LIMIT_COMBINED_ENTRIES, LIMIT_WORKLOADS);
	name_nodes(o, &h, c->a);
	*ret = h;
	return 0;
}

int flow_input_since(const char *text, uint32_t *ret_s, struct err *err)
{
	const uint64_t now_s = (uint64_t)time(NULL);

	if (text && !text_duration_s(text))
		return err_set(err, -EINVAL, "--since \"%s\": write it as 30m, 8h or 7d",
			       TEXT_ESCAPED(text));
	*ret_s = text ? (uint32_t)(now_s - MIN(text_duration_s(text), now_s)) : 0;
	return 0;
}

int flow_input_read(FILE *in, uint32_t since_s, struct arena *a, struct flow_history *ret,
		    struct err *err)
{
	struct combine c = {a, since_s};
	char text[FLOW_LINE_SIZE];
	struct opts o;

	while (fgets(text, sizeof(text), in)) {
		if (strcmp(text, "@end\n") == 0) {
			opts_parse(1, (char *[]){(char[]){"loden"}, NULL}, &o, NULL);
			target_choose(&o);
			return finish(&o, &c, ret, err);
		}
		if (text_begins(text, NODE_TAG)) {
			text[strcspn(text, "\n")] = '\0';
			combine_node(&c, TEXT_VALUE(text + strlen(NODE_TAG)));
		} else if (c.n_nodes) {
			take_line(&c, text);
		}
	}
	combine_finish(&c);
	return err_set(err, -EPIPE, "the input is truncated. Try again");
}

int flow_input_ask_agent(const struct opts *o, uint32_t since_s, struct arena *a,
			 struct flow_history *ret, struct err *err)
{
	struct combine c = {a, since_s};
	char text[FLOW_LINE_SIZE];
	bool is_off = true;
	int code;
	FILE *answer = agent_socket_ask(o->run_dir, "flow-history\n", &code, err);

	if (!answer)
		return -ENOTCONN;
	combine_node(&c, TEXT_VALUE(getenv("NODE_NAME") ?: "this-node"));
	for (; code == 0 && fgets(text, sizeof(text), answer); is_off = false)
		take_line(&c, text);
	fclose(answer);
	if (is_off) /* also an agent that is too old for it */
		combine_off(&c);
	return finish(o, &c, ret, err);
}

int flow_input_check(const struct flow_history *h, struct err *err)
{
	if (h->n_recording)
		return 0;
	for (size_t i = 0; i < h->n_gaps; i++) {
		if (h->gaps[i].reason == FLOW_GAP_UNREACHABLE)
			return err_set(err, -ENODATA,
				       "cannot read the flow history of %s, and no other node has "
				       "one. Check the agents: kubectl loden status",
				       h->gaps[i].node);
	}
	return err_set(err, -ENODATA,
		       "flow history is off. To turn it on, add the key \"" FLOW_HISTORY_KEY
		       ": 7d\" to Loden's ConfigMap. It takes effect within about a minute");
}
