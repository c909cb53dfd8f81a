/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cli/flows.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/cli/commands.h"
#include "agent/cli/policies.h"
#include "agent/cli/target.h"
#include "agent/traffic.h"
#include "os/doctor/pod_network.h"
#include "os/file.h"
#include "wire/kube/netpol_yaml.h"

enum {
	EXIT_ENDS = 1,
	EXIT_USAGE = 2,
	EXIT_UNKNOWN = 3,
};

static const char flows_usage[] =
	"Usage: loden flows [--json]\n"
	"Who talks to whom on this node, by name, and what NetworkPolicies say about it. It shows\n"
	"the connections that the kernel knows now, which includes those of the last two minutes,\n"
	"and those that policies have denied in the last ten. The verdict is that of the policies\n"
	"and pods as they are now; ENDED connections had passed before. COUNT is 0 if only\n"
	"packets were seen, and no connection. Probes of loden why do not count.\n"
	"(N fast) says how many of them take the fast path.\n"
	"Exit code: 0, 2 wrong usage, 3 not known.\n";

static const char policy_usage[] =
	"Usage: loden policy try FILE [--namespace NAME]\n"
	"Which connections of this node would end with the NetworkPolicies in FILE? It changes\n"
	"nothing. FILE is what you would give to kubectl apply; - is standard input. A policy in\n"
	"it replaces the one with its name. --namespace is for policies that name none.\n"
	"Exit code: 0 none would end, 1 some would, 2 wrong usage or a wrong file, 3 not known.\n";

static int load(struct policies *p, struct opts *o, const char *command)
{
	struct traffic t = {&p->arena};
	struct err err;
	FILE *denied;
	int code, r = geteuid() == 0 ? 0
				     : err_set(&err, -EPERM, "this needs root. Try: sudo loden %s",
					       command);

	target_choose(o);
	p->mode = policies_mode(o, false);
	t.enforced = p->mode == NETPOL_ON;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		t.subnet[v6] = pod_network()->of[v6].subnet;
	denied = commands_ask(o->run_dir, "denied\n", &code, NULL);
	t.fast = commands_ask(o->run_dir, "fast\n", &code, NULL);
	if (r == 0)
		r = traffic_read(&t, denied, &err);
	if (t.fast)
		fclose(t.fast);
	if (denied)
		fclose(denied);
	p->flows = t.v;
	p->n_flows = t.n;
	if (r == 0)
		r = policies_load(p, o, &err);
	if (r < 0)
		fprintf(stderr, "loden %s: %s\n", command, err.text);
	return r;
}

/* ---- tables ---- */

static const char *name_node(void *run_dir, const struct ip *ip)
{
	static char name[KUBE_NAME_SIZE];
	char request[IP_STRLEN + 8], buf[IP_STRLEN];
	FILE *answer;
	int code;

	text_add(&TEXT(request), "name %s\n", ip_format(ip, buf));
	answer = commands_ask(run_dir, request, &code, NULL);
	if (!answer || code != 0 || !fgets(name, sizeof(name), answer))
		name[0] = '\0';
	if (answer)
		fclose(answer);
	return name;
}

static struct review review_with_nodes(struct policies *p, struct opts *o)
{
	struct review r = review_begin(&p->store, &p->arena);

	r.node = name_node;
	r.arg = (void *)o->run_dir;
	return r;
}

static const char *verdict_of(const struct review_row *row, enum netpol_mode mode)
{
	if (!row->denied)
		return row->why[0] ? "allowed" : "open";
	return mode != NETPOL_ON ? "WOULD-DROP" : row->ended ? "ENDED" : "DENIED";
}

static void print_table(const struct review_row *rows, size_t n, enum netpol_mode mode)
{
	int from = (int)strlen("FROM"), to = (int)strlen("TO");

	for (size_t i = 0; i < n; i++) {
		from = MAX(from, (int)strlen(rows[i].from));
		to = MAX(to, (int)strlen(rows[i].to));
	}
	printf("%-*s  %-*s  %-10s %5s  %-10s  POLICIES\n", from, "FROM", to, "TO", "PORT", "COUNT",
	       "VERDICT");
	for (const struct review_row *r = rows; r < rows + n; r++) {
		printf("%-*s  %-*s  %-10s %5zu  %-10s  %s", from, r->from, to, r->to, r->port, r->n,
		       verdict_of(r, mode), r->why[0] ? r->why : "-");
		if (r->n_fast)
			printf(" (%zu fast)", r->n_fast);
		putchar('\n');
	}
}

static void print_json(const struct review_row *rows, size_t n, enum netpol_mode mode)
{
	json_t *all = json_array();

	for (const struct review_row *r = rows; r < rows + n; r++)
		json_array_append_new(all, json_pack("{s:s, s:s, s:s, s:I, s:b, s:b, s:s, s:I}",
						     "from", r->from, "to", r->to, "port", r->port,
						     "connections", (json_int_t)r->n, "allowed",
						     !r->denied, "ended", r->ended, "policies",
						     r->why, "fast", (json_int_t)r->n_fast));
	all = json_pack("{s:s, s:o}", "mode", netpol_mode_names[mode], "flows", all);
	json_dumpf(all, stdout, JSON_INDENT(2));
	putchar('\n');
	json_decref(all);
}

static int refuse(const char *command, const char *why)
{
	fprintf(stderr, "loden %s: %s\nSee: loden %s --help\n", command, why, command);
	return EXIT_USAGE;
}

int flows_main(int argc, char *argv[])
{
	const bool json = opts_take(&argc, argv, "json");
	struct policies p = {0};
	struct review_row *rows;
	struct review review;
	struct opts o;
	struct err err;
	size_t n;
	int r;

	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0)
		return refuse("flows", err.text);
	if (o.help)
		return fputs(flows_usage, stdout) < 0;
	r = load(&p, &o, "flows");
	review = review_with_nodes(&p, &o);
	n = review_rows(&review, p.flows, p.n_flows, &rows);
	n = review_drop_past(rows, n);
	if (r == 0 && json)
		print_json(rows, n, p.mode);
	else if (r == 0 && n)
		print_table(rows, n, p.mode);
	else if (r == 0)
		puts("No pod of this node has a connection now.");
	policies_fini(&p);
	return r < 0 ? EXIT_UNKNOWN : 0;
}

/* ---- policy try ---- */

static int read_file(struct netpol_yaml *y, struct err *err)
{
	uint8_t *bytes = NULL;
	size_t n = 0;
	ssize_t got;
	int r = 0;

	if (strcmp(y->path, "-") != 0) {
		r = file_load(y->path, LIMIT_NETPOL_YAML_BYTES, &bytes, &n, err);
	} else {
		y->path = "standard input";
		bytes = MUST(malloc(LIMIT_NETPOL_YAML_BYTES + 1));
		got = file_read_fd(STDIN_FILENO, bytes, LIMIT_NETPOL_YAML_BYTES + 1);
		n = (size_t)MAX(got, 0);
		if (got < 0 || n > LIMIT_NETPOL_YAML_BYTES)
			r = err_set(err, -EFBIG,
				    "standard input cannot be read, or has more than %u MiB",
				    LIMIT_NETPOL_YAML_BYTES >> 20);
	}
	if (r == 0)
		r = netpol_yaml_read(y, (const char *)bytes, n, err);
	if (r == 0 && !y->n)
		r = err_set(err, -EINVAL, "%s has no NetworkPolicy", TEXT_VALUE(y->path));
	free(bytes);
	return r;
}

/* Gives each policy of the file the id of the one that it replaces. */
static void apply(struct policies *p, struct netpol_yaml *y)
{
	const struct netpol_item *old;

	for (size_t at = 0; (old = store_next(&p->store, NETPOL_BIT(NETPOL_POLICY), &at));) {
		for (struct netpol_item *new = y->v; new < y->v + y->n; new ++) {
			if (strcmp(old->name, new->name) == 0 &&
			    strcmp(old->profile->namespace, new->profile->namespace) == 0)
				new->id = old->id;
		}
	}
	for (size_t i = 0; i < y->n; i++)
		store_put(&p->store, &y->v[i]);
}

/* Prints the connections that were allowed and are `denied` now, or the other way round. */
static size_t print_changes(struct policies *p, struct review *now, const bool *was_denied,
			    bool denied)
{
	struct review_flow *changed = arena_array(&p->arena, struct review_flow, p->n_flows);
	struct review_row *rows;
	size_t n = 0;

	for (size_t i = 0; i < p->n_flows; i++) {
		if (was_denied[i] != denied && (p->flows[i].n || !denied) &&
		    review_judge(now, &p->flows[i]).denied == denied)
			changed[n++] = p->flows[i];
	}
	for (size_t i = 0; i < n; i++)
		changed[i].passed = false; /* one row for each pair */
	n = review_rows(now, changed, n, &rows);
	if (n)
		puts(denied ? "These connections would end:"
			    : "These are denied now, and would be allowed:");
	if (n)
		print_table(rows, n, NETPOL_AUDIT);
	return n;
}

static int compare(struct policies *p, struct netpol_yaml *y, struct opts *o)
{
	bool *was_denied = arena_array(&p->arena, bool, p->n_flows);
	struct review review = review_begin(&p->store, &p->arena);
	struct mistakes m = policies_mistakes(p, &review);
	struct review_row *rows;
	const size_t n_before = review_rows(&review, p->flows, p->n_flows, &rows);
	size_t n_ended;

	for (size_t i = 0; i < p->n_flows; i++)
		was_denied[i] = review_judge(&review, &p->flows[i]).denied;
	apply(p, y);
	review = review_with_nodes(p, o);
	n_ended = print_changes(p, &review, was_denied, true);
	if (!n_ended)
		printf("No connection would end. This node knows %zu flow%s now.\n", n_before,
		       n_before == 1 ? "" : "s");
	print_changes(p, &review, was_denied, false);
	for (size_t i = 0; i < y->n; i++)
		mistakes_find(&m, store_find(&p->store, y->v[i].id));
	for (const struct finding *f = m.v; f && f < m.v + m.n; f++)
		printf("\n%s.\n  So %s.\n  %.*s\n", f->cause, f->effect,
		       (int)strcspn(f->remedy + 2, "\n"), f->remedy + 2);
	return n_ended ? EXIT_ENDS : 0;
}

int flows_policy_main(int argc, char *argv[])
{
	const char *namespace = opts_take_value(&argc, argv, "namespace"),
		   *n = opts_take_value(&argc, argv, "n");
	const bool tries = argc > 1 && strcmp(argv[1], "try") == 0;
	struct policies p = {.profiles = true};
	struct netpol_yaml y = {.namespace = namespace ? namespace
					     : n       ? n
						       : "default",
				.a = &p.arena};
	struct opts o;
	struct err err;
	int code;

	if (opts_parse_command(argc - tries, argv + tries, &y.path, &o, &err) < 0)
		return refuse("policy", err.text);
	if (o.help)
		return fputs(policy_usage, stdout) < 0;
	if (!tries || !y.path)
		return refuse("policy", "write: loden policy try FILE");
	if (read_file(&y, &err) < 0) {
		fprintf(stderr, "loden policy: %s\n", err.text);
		code = EXIT_USAGE;
	} else {
		code = load(&p, &o, "policy") < 0 ? EXIT_UNKNOWN : compare(&p, &y, &o);
	}
	policies_fini(&p);
	return code;
}
