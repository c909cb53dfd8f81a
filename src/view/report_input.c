/* SPDX-License-Identifier: Apache-2.0 */
#include "view/report_input.h"

#include <errno.h>
#include <string.h>

#include "base/buffer.h"
#include "wire/lines_json.h"

/* Returns the node's record. If no Node was listed for it, assumes a ready node with a running
 * agent, because nothing else is known about the node. */
static struct node_record *find_listed(struct node_records *all, const char *name)
{
	struct node_record *r = node_records_get(all, name);

	if (!r->object.is_listed) {
		r->object.is_listed = r->object.ready = true;
		r->pod_state = r->pod_state ?: "Running";
	}
	return r;
}

void report_input_add(struct node_records *all, const char *name, const char *status,
		      const char *peers)
{
	static const char *const ip_keys[IPV__COUNT] = {"public_ip", "public_ip6"};
	json_auto_t *o = json_loads(status, JSON_DISABLE_EOF_CHECK, NULL);
	struct node_record *r = find_listed(all, name);

	r->peers = arena_strdup(&all->a, peers);
	if (!node_records_add_answer(all, name, status, !json_is_true(json_object_get(o, "ready"))))
		node_records_add_failure(
			all, name,
			arena_printf(&all->a, "%.*s", (int)strcspn(status, "\n"), status));
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!ip_is_set(&r->object.ip[v6]))
			ip_parse(lines_json_text(json_object_get(o, "uplink"), ip_keys[v6]),
				 &r->object.ip[v6]);
	}
}

/* ---- the plugin of 0.4.0 ---- */

static void read_cluster(const char *lines, struct node_records *all)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	for (char *line; (line = buffer_next_line(&copy, &lines));) {
		struct node_record *r = find_listed(all, text_take_word(&line));

		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			ip_parse(text_take_word(&line), &r->object.ip[v6]);
	}
}

void report_input_read(char *text, struct node_records *all)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	for (char *next; text; text = next) {
		const char *tag, *body = text;
		char *name;

		next = strstr(text, "\n@");
		if (next)
			*next++ = '\0';
		name = buffer_next_line(&copy, &body);
		if (!name)
			continue;
		tag = text_take_word(&name);
		if (strcmp(tag, "@cluster") == 0)
			read_cluster(body, all);
		else if (strcmp(tag, "@status") == 0)
			report_input_add(all, name, body, "");
		else if (strcmp(tag, "@nodes") == 0 && node_records_get(all, name)->peers)
			node_records_get(all, name)->peers = arena_strdup(&all->a, body);
	}
}

/* ---- the paths ---- */

static void read_path(const json_t *o, struct arena *a, struct report_path *path)
{
	static const struct {
		const char *name;
		enum reach_state state;
	} worst_first[] = {{"no", REACH_SILENT},
			   {"small", REACH_SMALL},
			   {"unknown", REACH_UNKNOWN},
			   {"yes", REACH_ANSWERS}};

	for (size_t i = 0; i < ARRAY_SIZE(worst_first); i++) {
		if (strcmp(lines_json_text(o, "answers"), worst_first[i].name) == 0)
			*path = (struct report_path){
				true, worst_first[i].state,
				(uint32_t)json_integer_value(json_object_get(o, "round_trip_us")),
				arena_strdup(a, lines_json_text(o, "why"))};
		if (path->probed && path->state == worst_first[i].state)
			return;
	}
}

static void read_paths(const struct report_input *in, size_t from, struct arena *a)
{
	json_auto_t *o = json_loads(in->nodes.v[from].record->peers, JSON_DISABLE_EOF_CHECK, NULL);
	const json_t *peers = json_object_get(o, "nodes");

	for (size_t i = 0; i < json_array_size(peers); i++) {
		const json_t *peer = json_array_get(peers, i);
		struct ip ip;

		if (!ip_parse(lines_json_text(peer, "node"), &ip))
			continue;
		for (size_t to = 0; to < in->nodes.n; to++) {
			if (ip_eq(&in->nodes.v[to].object.ip[!ip_is_v4(&ip)], &ip))
				read_path(peer, a, &in->paths[from][to]);
		}
	}
}

int report_input_select(const struct overview *all, struct arena *a, struct report_input *ret,
			struct err *err)
{
	struct report_input in = {*all, arena_calloc(a, LIMIT_REPORT_NODES, sizeof(*in.paths))};

	in.nodes.v = arena_array(a, struct overview_node, LIMIT_REPORT_NODES);
	in.nodes.n = in.nodes.n_faults = 0;
	for (const struct overview_node *n = all->v; n < all->v + all->n; n++) {
		in.n_cluster += n->state != OVERVIEW_NOT_LINUX;
		if (!n->record->peers)
			continue;
		if (in.nodes.n == LIMIT_REPORT_NODES)
			return err_set(err, -E2BIG, "a report shows at most %d nodes",
				       LIMIT_REPORT_NODES);
		in.nodes.v[in.nodes.n++] = *n;
		in.nodes.n_faults += overview_needs_attention(n);
	}
	if (!in.nodes.n)
		return err_set(err, -EINVAL, "the input has the status of no node");
	for (size_t i = 0; i < in.nodes.n; i++)
		read_paths(&in, i, a);
	*ret = in;
	return 0;
}
