/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/flow_history.h"

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <string.h>
#include <time.h>

#include "cli/flow_input.h"
#include "core/flows/view.h"
#include "diag/cmd/kube_ask.h"
#include "diag/cmd/target.h"
#include "os/agent_socket.h"
#include "wire/kube/netpol.h"

#define GAPS_SHOWN 10

enum {
	EXIT_USAGE = 2,
	EXIT_UNKNOWN = 3,
};

struct request {
	struct opts o;
	struct arena arena;
	struct view_filter filter;
	uint32_t now_s, since_s;
	bool json, all, exports, merges;
};

/* ---- the command line ---- */

static const char *const flags[] = {"--since", "--dropped",   "--from", "--to",	    "--port",
				    "--all",   "--namespace", "-n",	"--export", "--merge"};

bool flow_history_is_asked(int argc, char *argv[])
{
	for (int i = 1; i < argc; i++) {
		const size_t n = strcspn(argv[i], "=");

		for (size_t f = 0; f < ARRAY_SIZE(flags); f++) {
			if (strlen(flags[f]) == n && strncmp(argv[i], flags[f], n) == 0)
				return true;
		}
	}
	return false;
}

static int parse_end(struct request *r, const char *flag, const char *text, struct view_end *ret,
		     struct err *err)
{
	if (!text || view_parse_end(text, r->filter.namespace, &r->arena, ret))
		return 0;
	return err_set(
		err, -EINVAL,
		"%s \"%s\": write web, shop/web, deploy/web, svc/web, node/NAME or an address",
		flag, TEXT_ESCAPED(text));
}

static int parse(struct request *r, int argc, char *argv[], struct err *err)
{
	const char *since = opts_take_value(&argc, argv, "since"),
		   *from = opts_take_value(&argc, argv, "from"),
		   *to = opts_take_value(&argc, argv, "to"),
		   *port = opts_take_value(&argc, argv, "port"),
		   *n = opts_take_value(&argc, argv, "n");

	r->filter.namespace = opts_take_value(&argc, argv, "namespace") ?: n;
	r->filter.only_dropped = opts_take(&argc, argv, "dropped");
	r->json = opts_take(&argc, argv, "json");
	r->all = opts_take(&argc, argv, "all");
	r->exports = opts_take(&argc, argv, "export");
	r->merges = opts_take(&argc, argv, "merge");
	if (opts_parse_command(argc, argv, NULL, &r->o, err) < 0)
		return -EINVAL;
	if (flow_input_since(since, &r->since_s, err) < 0)
		return -EINVAL;
	if (port && !view_parse_port(port, &r->filter))
		return err_set(err, -EINVAL, "--port \"%s\": write it as 53, 53/udp or udp",
			       TEXT_ESCAPED(port));
	return parse_end(r, "--from", from, &r->filter.from, err)
		       ?: parse_end(r, "--to", to, &r->filter.to, err);
}

struct service_search {
	struct view_end *end;
	struct arena *a;
};

static void on_service(void *arg, struct pb_bytes object)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct service_search *s = arg;
	struct netpol_service *ports;

	if (kube_netpol_service(object, &a, &ports) && ports->selector[0] &&
	    strcmp(ports->name, s->end->name) == 0 &&
	    strcmp(ports->namespace, s->end->namespace) == 0)
		s->end->selector = arena_strdup(s->a, ports->selector);
}

static int find_service(struct request *r, struct view_end *end, struct err *err)
{
	struct kube_ask *ask = NULL;
	int code;

	if (end->by != VIEW_SERVICE)
		return 0;
	end->namespace = end->namespace ?: "default";
	code = kube_ask_new(&r->o, &ask, err);
	if (code == 0)
		code = kube_ask_objects(ask, "/api/v1/services?resourceVersion=0", "Service",
					on_service, &(struct service_search){end, &r->arena}, err);
	kube_ask_free(ask);
	if (code < 0 || end->selector)
		return code;
	return err_set(err, -ENOENT,
		       "the namespace %s has no Service %s with a selector. Choose another with -n",
		       TEXT_VALUE(end->namespace), TEXT_VALUE(end->name));
}

/* ---- output ---- */

/* As kubectl shows ages. */
static const char *age(struct request *r, uint32_t at_s)
{
	const uint32_t s = r->now_s - MIN(at_s, r->now_s);

	if (s < 120)
		return arena_printf(&r->arena, "%us", s);
	if (s < 2 * 3600)
		return arena_printf(&r->arena, "%um", s / 60);
	if (s < 2 * 86400)
		return arena_printf(&r->arena, "%uh", s / 3600);
	return arena_printf(&r->arena, "%ud", s / 86400);
}

/* The words are those of the table of current connections. */
static const char *verdict_of(const struct flow_record *record)
{
	if (record->verdict != FLOW_ALLOWED)
		return record->verdict == FLOW_DROPPED ? "DENIED" : "WOULD-DROP";
	return record->answered ? "allowed" : "no-answer";
}

static void print_table(struct request *r, const struct view_row *rows, size_t n)
{
	int from = (int)strlen("FROM"), to = (int)strlen("TO");

	for (size_t i = 0; i < n; i++) {
		from = MAX(from, (int)strlen(rows[i].from));
		to = MAX(to, (int)strlen(rows[i].to));
	}
	printf("%-*s  %-*s  %-11s %7s  %-10s  %5s  %5s\n", from, "FROM", to, "TO", "PORT", "COUNT",
	       "VERDICT", "FIRST", "LAST");
	for (const struct view_row *row = rows; row < rows + n; row++)
		printf("%-*s  %-*s  %-11s %7" PRIu64 "  %-10s  %5s  %5s\n", from, row->from, to,
		       row->to, row->port, row->record.count, verdict_of(&row->record),
		       age(r, row->record.first_s), age(r, row->record.last_s));
}

static void print_text(struct request *r, const struct flow_history *h, struct view_row *rows,
		       size_t n_all)
{
	const bool shows_probes = r->all || r->filter.from.by != VIEW_ANY;
	size_t n = 0;

	for (size_t i = 0; i < n_all; i++) {
		if (shows_probes || !rows[i].record.from_own_node)
			rows[n++] = rows[i];
	}
	if (n)
		print_table(r, rows, n);
	else
		puts("No recorded connection matches.");
	printf("\nRecorded from %s to %s, on %zu of %zu nodes.\n", TEXT_TIME(h->from_s),
	       TEXT_TIME(h->to_s), h->n_recording, h->n_nodes);
	if (n < n_all)
		printf("--all shows %zu more rows, from nodes to their own pods, as for probes.\n",
		       n_all - n);
	for (size_t i = 0; i < h->n_gaps && (r->all || i < GAPS_SHOWN); i++)
		printf("Gap on %s from %s to %s: %s.\n", h->gaps[i].node,
		       TEXT_TIME(h->gaps[i].from_s), TEXT_TIME(h->gaps[i].to_s),
		       flow_gap_messages[h->gaps[i].reason]);
	if (!r->all && h->n_gaps > GAPS_SHOWN)
		printf("--all shows %zu more gaps.\n", h->n_gaps - GAPS_SHOWN);
}

/* One by one: a tree of all would take ten times their memory. */
static void print_element(json_t *element, size_t i)
{
	printf("%s\n    ", i ? "," : "");
	json_dumpf(element, stdout, 0);
	json_decref(element);
}

static void print_json(const struct flow_history *h, const struct view_row *rows, size_t n)
{
	printf("{\n  \"since\": \"%s\",\n  \"until\": \"%s\",\n", TEXT_TIME(h->from_s),
	       TEXT_TIME(h->to_s));
	printf("  \"nodes\": %zu,\n  \"nodes_recording\": %zu,\n  \"flows\": [", h->n_nodes,
	       h->n_recording);
	for (size_t i = 0; i < n; i++) {
		const struct flow_record *f = &rows[i].record;

		print_element(json_pack("{s:s, s:s, s:s, s:I, s:s, s:b, s:b, s:s, s:s}", "from",
					rows[i].from, "to", rows[i].to, "port", rows[i].port,
					"connections", (json_int_t)f->count, "verdict",
					flow_verdict_names[f->verdict], "answered", f->answered,
					"from_own_node", f->from_own_node, "first_seen",
					TEXT_TIME(f->first_s), "last_seen", TEXT_TIME(f->last_s)),
			      i);
	}
	printf("\n  ],\n  \"gaps\": [");
	for (size_t i = 0; i < h->n_gaps; i++) {
		const struct flow_gap *g = &h->gaps[i];

		print_element(json_pack("{s:s, s:s, s:s, s:s}", "node", g->node, "reason",
					flow_gap_names[g->reason], "since", TEXT_TIME(g->from_s),
					"until", TEXT_TIME(g->to_s)),
			      i);
	}
	puts("\n  ]\n}");
}

/* ---- the commands ---- */

static int export(const struct request *r, struct err *err)
{
	char buf[BUFSIZ];
	bool is_off = true;
	int code;
	FILE *answer = agent_socket_ask(r->o.run_dir, "flow-history\n", &code, err);

	if (!answer)
		return -ENOTCONN;
	for (size_t n; code == 0 && (n = fread(buf, 1, sizeof(buf), answer)); is_off = false)
		fwrite(buf, 1, n, stdout);
	fclose(answer);
	if (is_off)
		fputs(FLOW_INPUT_OFF, stdout);
	return 0;
}

static int show(struct request *r, struct err *err)
{
	struct flow_history h;
	struct view_row *rows;
	size_t n;
	int code = r->merges ? flow_input_read(stdin, r->since_s, &r->arena, &h, err)
			     : flow_input_ask_agent(&r->o, r->since_s, &r->arena, &h, err);

	code = code ?: flow_input_check(&h, err);
	code = code ?: find_service(r, &r->filter.from, err);
	code = code ?: find_service(r, &r->filter.to, err);
	if (code < 0)
		return code;
	n = view_rows(&h, &r->filter, &r->arena, &rows);
	if (r->json)
		print_json(&h, rows, n);
	else
		print_text(r, &h, rows, n);
	return 0;
}

int flow_history_main(int argc, char *argv[])
{
	struct request r = {.now_s = (uint32_t)time(NULL)};
	struct err err;
	int code = 0;

	if (parse(&r, argc, argv, &err) < 0) {
		fprintf(stderr, "loden flows: %s\nSee: loden flows --help\n", err.text);
		code = EXIT_USAGE;
	} else {
		target_choose(&r.o);
		if ((r.exports ? export(&r, &err) : show(&r, &err)) < 0) {
			fprintf(stderr, "loden flows: %s\n", err.text);
			code = EXIT_UNKNOWN;
		}
	}
	arena_fini(&r.arena);
	return code;
}
