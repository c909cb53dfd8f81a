/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/flows.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "agent/netpol/traffic.h"
#include "base/hash.h"
#include "cli/flow_history.h"
#include "cli/flow_input.h"
#include "cli/terminal.h"
#include "core/flows/replay.h"
#include "diag/cmd/policies.h"
#include "diag/cmd/tags.h"
#include "diag/cmd/target.h"
#include "diag/core/netpol/tier_mistakes.h"
#include "diag/core/suggest/closing.h"
#include "diag/core/suggest/verdicts.h"
#include "diag/model/flow_words.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/ptp_pods.h"
#include "model/faults/shared.h"
#include "os/agent_socket.h"
#include "os/file.h"
#include "os/kernel/flows.h"
#include "os/kernel/sample.h"
#include "view/json_writer.h"
#include "wire/kube/netpol_yaml.h"

#define LIMIT_FLOWS    5000
#define UNJUDGED_SHOWN 5
/* The approximate number of flows in each part of the JSON output. A part takes about 6 MiB. */
#define PART_FLOWS     15000

enum {
	EXIT_ENDS = 1,
	EXIT_USAGE = 2,
	EXIT_UNKNOWN = 3,
};

static const char flows_usage[] =
	"Usage: loden flows [--json] [FLAG]...\n"
	"Lists the connections of this node's pods, with their NetworkPolicy verdicts: those in\n"
	"conntrack, which covers about two minutes, and those denied in the last ten minutes.\n"
	"Verdicts reflect the current policies and pods; ENDED means allowed earlier, denied now.\n"
	"COUNT is 0 if packets were seen but no connection. Loden's own probes are not counted.\n"
	"(N cached) is the number of connections in the flow cache.\n"
	"With any of these flags it lists this node's flow history instead, by workload. That\n"
	"needs the key flow-history in the ConfigMap.\n"
	"  --since=TIME       what was last seen within this time, such as 30m, 8h or 7d\n"
	"  --dropped          what policies have dropped, or would have, and deny now\n"
	"  --from=X, --to=X   web, shop/web, deploy/web, svc/web, node/NAME, an address or a CIDR\n"
	"  --port=PORT        53, 53/udp or udp\n"
	"  -n, --namespace=N  what has an end in this namespace\n"
	"  --all              also probes, drops that policies allow now, and all gaps\n"
	"Exit code: 0, 2 wrong usage, 3 not known.\n";

static const char policy_usage[] =
	"Usage: loden policy try [-f] FILE... [-n NAMESPACE] [--since=TIME]\n"
	"Which connections of this node would end with the NetworkPolicies in these files? It\n"
	"changes nothing. FILE is what you would give to kubectl apply: a manifest, a directory\n"
	"with .yaml, .yml and .json files, or - for standard input. A policy replaces the one\n"
	"with its name. -n or --namespace is for policies that name no namespace.\n"
	"If flow history is on, its connections are judged, too; --since=8h limits them.\n"
	"With a ClusterNetworkPolicy in the files, all ClusterNetworkPolicies count as enforced.\n"
	"Exit code: 0 none would end, 1 some would, 2 wrong usage or a wrong file, 3 not known.\n";

struct node_name {
	struct ip ip;
	const char *name; /* NULL = not yet requested from the agent */
};

struct run {
	struct opts o;
	struct policies p;
	enum netpol_mode mode;
	struct node_name *nodes; /* sorted by address */
	size_t n_nodes, n_connections;
	/* `review` evaluates flows with the files of `policy try`, and `before` without them. */
	struct review review, before;
	/* Like `before`, but in audit mode it also leaves out the cluster's policies that the files
	 * replace. */
	struct review unaudited;
	struct traffic traffic;
	struct flow_query query; /* for `policy try`, which uses only the start time */
	/* The workloads' pod templates, for `policy try` with flow history. */
	struct templates templates;
	/* Splits the flows for the JSON output. If n_parts > 0, only the flows of part number
	 * `part` are read, and LIMIT_FLOWS does not apply. */
	size_t part, n_parts;
};

static int by_address(const void *a, const void *b)
{
	return ip_cmp(a, b);
}

static int list_nodes(struct run *r, struct err *err)
{
	FILE *answer = agent_socket_ask(r->o.run_dir, "addresses\n", &(int){0}, NULL);
	char word[IP_STRLEN];
	struct ip ip;

	for (size_t room = 0; answer && fscanf(answer, "%45s", word) == 1 && ip_parse(word, &ip);) {
		r->nodes = arena_room(&r->p.arena, r->nodes, r->n_nodes, &room, sizeof(*r->nodes));
		r->nodes[r->n_nodes++] = (struct node_name){ip};
	}
	if (r->nodes)
		qsort(r->nodes, r->n_nodes, sizeof(*r->nodes), by_address);
	return agent_socket_close(answer, err);
}

static struct node_name *find_node(const struct run *r, const struct ip *ip)
{
	return r->nodes ? bsearch(ip, r->nodes, r->n_nodes, sizeof(*r->nodes), by_address) : NULL;
}

/* Returns the name of the node with this address, or "". It requests each name separately, because
 * the agent keeps only the names that were requested. */
static const char *name_node(void *arg, const struct ip *ip)
{
	struct run *r = arg;
	struct node_name *node = find_node(r, ip);
	char name[KUBE_NAME_SIZE];

	if (!node || node->name)
		return node ? node->name : "";
	node->name = arena_strdup(&r->p.arena, target_name_node(&r->o, ip, name));
	return node->name;
}

static void on_sample(void *packets, const struct netpol_flow *flow, const struct ip *pod)
{
	traffic_add_packet(packets, &(struct review_flow){*flow, .via[NETPOL_OUT] = *pod});
}

/* Loads the policies, and the pods that this node's connections need. Conntrack is read twice, so
 * that it need not fit into memory: once here, and again to evaluate each connection. */
static int load(struct run *r, bool samples, struct err *err)
{
	_cleanup_(flows_stop) struct flows_walk *walk = NULL;
	struct policies *p = &r->p;
	struct flows_connection c;
	const char *bridge;
	int code;

	if (geteuid() != 0)
		return err_set(err, -EPERM, "this needs root. Try it with sudo");
	target_choose(&r->o);
	r->mode = policies_mode(&r->o, false);
	policies_begin(p, &r->o);
	code = list_nodes(r, err);
	if (code < 0)
		return code;
	bridge = pod_network()->of[!cidr_is_set(&p->subnet[IPV4])].bridge;
	if (samples && sample_pods(bridge, ptp_pods(), p->subnet, on_sample, &p->packets, err) < 0)
		printf("Source addresses of pods are not checked: %s\n", err->text);
	for (size_t i = 0; i < p->packets.n; i++)
		policies_need(p, &p->packets.v[i].flow);
	while ((code = flows_next(&walk, &c, err)) > 0) {
		const struct cidr *subnet = &p->subnet[!ip_is_v4(&c.flow.to)];

		if (c.is_own)
			continue;
		r->n_connections +=
			cidr_contains(subnet, &c.flow.from) || cidr_contains(subnet, &c.flow.to);
		policies_need(p, &c.flow);
	}
	code = code ?: policies_load(p, &r->o, err);
	if (code == 0 && policies_check_addresses(p, NULL, err) < 0)
		fprintf(stderr,
			"Warning: %s. Its connections may be missing, or have the wrong pod "
			"and verdict, until the outdated Pod is deleted.\n",
			err->text);
	return code;
}

static bool is_ptp(void *arg _unused_, const struct ip *pod)
{
	return ptp_pods_link(pod);
}

/* Adds one end of a flow to `hash`. All addresses of one pod hash alike, and so do all node
 * addresses, because their flows share an output row. */
static uint64_t hash_end(const struct run *r, uint64_t hash, const struct ip *ip)
{
	const struct netpol_item *pod = store_pod_at(&r->p.store, ip);

	if (pod)
		return hash_text(hash, NETPOL_NAME(pod));
	return find_node(r, ip) ? hash : hash_bytes(hash, ip, sizeof(*ip));
}

static size_t part_of(const struct run *r, const struct netpol_flow *f)
{
	const uint64_t hash = hash_bytes(HASH_SEED, &f->port, sizeof(f->port));

	return (size_t)(hash_end(r, hash_end(r, hash, &f->from), &f->to) % r->n_parts);
}

static bool is_wanted(void *arg, const struct review_flow *f)
{
	struct run *r = arg;
	bool is_denied;

	if (r->n_parts && part_of(r, &f->flow) != r->part)
		return false;
	if (!policies_can_judge(&r->p, &f->flow))
		return false; /* the flow began after load() */
	if (!r->before.store)
		return true;
	is_denied = review_judge(&r->review, f).denied;
	return is_denied != review_judge(&r->before, f).denied ||
	       (is_denied && !review_judge(&r->unaudited, f).denied);
}

static bool is_of_deleted_pod(struct run *r, const struct ip *ip)
{
	return cidr_contains(&pod_network()->of[!ip_is_v4(ip)].network, ip) &&
	       !store_pod_at(&r->p.store, ip) && !find_node(r, ip);
}

/* Returns whether one end of the flow is a deleted pod. Conntrack keeps the closed connections of a
 * finished job, and no selector matches the job's former address. */
static bool has_deleted_pod(void *arg, const struct review_flow *f)
{
	return !review_has_via(f) &&
	       (is_of_deleted_pod(arg, &f->flow.from) || is_of_deleted_pod(arg, &f->flow.to));
}

static int read_traffic(struct run *r, struct review review, struct err *err)
{
	FILE *fast = agent_socket_ask(r->o.run_dir, "fast\n", &(int){0}, NULL);
	int code;

	r->review = review;
	r->review.node = name_node;
	r->review.arg = r;
	r->traffic = (struct traffic){
		.review = &r->review,
		.packets = &r->p.packets,
		.wanted = is_wanted,
		.arg = r,
		.limit = r->n_parts ? SIZE_MAX : LIMIT_FLOWS,
		.enforced = r->mode == NETPOL_ON && !r->before.store,
		.is_past = r->before.store ? has_deleted_pod : NULL,
		.is_ptp = is_ptp,
		.fast = fast,
	};
	code = traffic_read(&r->traffic, err);
	return agent_socket_close(fast, err) ?: code;
}

/* ---- tables ---- */

static void print_left_out(const struct traffic *t)
{
	if (t->n_left_out)
		printf("The list is cut: %zu more connections are not shown.\n", t->n_left_out);
}

static struct flow_row row_of(const struct review_row *r, enum netpol_mode mode)
{
	struct flow_row row = {
		.from = r->from,
		.to = r->to,
		.port = r->port,
		.policies = r->why,
		.count = r->n,
		.n_fast = r->n_fast,
		.ended = r->ended,
		.audited = r->audited,
	};

	row.verdict = flow_rows_verdict(&row, r->denied, mode == NETPOL_ON);
	return row;
}

/* Prints the flows as a table, or as tagged lines if the kubectl plugin reads the output. */
static void print_rows(const struct flow_row *rows, size_t n)
{
	if (!tags_node())
		flow_rows_print(rows, n, terminal_stdout());
	for (size_t i = 0; tags_node() && i < n; i++) {
		const char *own_name = FACT_NAME("node/%s", tags_node());
		struct flow_row row = rows[i];

		if (strcmp(row.from, "this-node") == 0)
			row.from = own_name;
		flow_rows_tag(&row, terminal_stdout());
	}
}

static void print_table(const struct review_row *reviewed, size_t n, enum netpol_mode mode)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct flow_row *rows = arena_array(&a, struct flow_row, n);

	for (size_t i = 0; i < n; i++)
		rows[i] = row_of(&reviewed[i], mode);
	print_rows(rows, n);
}

static size_t make_rows(struct run *r, struct review_row **ret)
{
	const size_t n = review_rows(&r->review, r->traffic.v, r->traffic.n, ret);

	return review_drop_past(*ret, n);
}

static void print_json_rows(struct run *r, struct json_writer *w)
{
	struct review_row *rows;
	const size_t n = make_rows(r, &rows);

	for (size_t i = 0; i < n; i++) {
		const struct flow_row row = row_of(&rows[i], r->mode);

		json_writer_element(w, flow_rows_json(&row));
	}
}

/* Prints all flows. If the first pass has hit the limit, this function splits the flows into parts,
 * and reads conntrack again for each part. So any number of flows fits into the memory of the
 * agent's pod. */
static int print_json(struct run *r, struct err *err)
{
	struct json_writer w = {terminal_stdout()};

	json_writer_member(&w, "mode", json_string(netpol_mode_names[r->mode]));
	json_writer_member(&w, "left_out", json_integer(0));
	json_writer_array(&w, "flows");
	if (r->traffic.n_left_out)
		r->n_parts = (r->traffic.n + r->traffic.n_left_out) / PART_FLOWS + 1;
	else
		print_json_rows(r, &w);
	for (r->part = 0; r->part < r->n_parts; r->part++) {
		_cleanup_(arena_fini) struct arena a = {0};
		const int code = read_traffic(r, policies_review_in(&r->p, &a), err);

		if (code < 0)
			return code;
		print_json_rows(r, &w);
	}
	json_writer_end(&w);
	return 0;
}

static void print_flows(struct run *r)
{
	struct review_row *rows;
	const size_t n = make_rows(r, &rows);

	if (n)
		print_table(rows, n, r->mode);
	else if (!tags_node())
		puts("No pod of this node has a connection now.");
	print_left_out(&r->traffic);
}

static int refuse(const char *command, const char *why)
{
	fprintf(stderr, "loden %s: %s\nSee: loden %s --help\n", command, why, command);
	return EXIT_USAGE;
}

static int list_current(int argc, char *argv[])
{
	const bool json = opts_take(&argc, argv, "json");
	struct run r = {0};
	struct err err;
	int code;

	if (opts_parse_command(argc, argv, NULL, &r.o, &err) < 0)
		return refuse("flows", err.text);
	if (r.o.help)
		return fputs(flows_usage, stdout) < 0;
	code = load(&r, false, &err) ?: read_traffic(&r, policies_review(&r.p), &err);
	if (code == 0 && json)
		code = print_json(&r, &err);
	else if (code == 0)
		print_flows(&r);
	if (code < 0)
		fprintf(stderr, "loden flows: %s\n", err.text);
	policies_fini(&r.p);
	return code < 0 ? EXIT_UNKNOWN : 0;
}

int flows_main(int argc, char *argv[])
{
	return flow_history_is_asked(argc, argv) ? flow_history_main(argc, argv)
						 : list_current(argc, argv);
}

/* ---- policy try ---- */

static size_t read_bytes(void *file, void *buf, size_t size_bytes)
{
	return fread(buf, 1, size_bytes, file);
}

static void put_item(void *arg, const struct netpol_item *item)
{
	struct policies *p = arg;

	policies_need_namespace(p, item->profile->namespace);
	p->enforces_tiers |= item->kind == NETPOL_CLUSTER_POLICY;
	store_put(&p->store, item);
	if (item->kind == NETPOL_CLUSTER_POLICY && item->policy->flaw)
		printf("ClusterNetworkPolicy %s: %s.\n", item->name, item->policy->flaw);
}

static int read_file(struct netpol_yaml *y, const char *path, struct err *err)
{
	FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	int r;

	if (!file)
		return file_fail(err, "open", path);
	y->path = file == stdin ? "standard input" : path;
	r = netpol_yaml_stream(y, read_bytes, file, err);
	if (ferror(file))
		r = err_set(err, -EIO, "cannot read %s", TEXT_VALUE(y->path));
	if (file != stdin)
		fclose(file);
	y->path = NULL;
	return r;
}

static int is_manifest(const struct dirent *e)
{
	return e->d_type != DT_DIR &&
	       (text_ends(e->d_name, ".yaml") || text_ends(e->d_name, ".yml") ||
		text_ends(e->d_name, ".json"));
}

static int read_path(struct netpol_yaml *y, const char *path, struct err *err)
{
	struct dirent **files = NULL;
	const int n = strcmp(path, "-") == 0 ? -1 : scandir(path, &files, is_manifest, alphasort);
	int r = n < 0 ? read_file(y, path, err) : 0;
	char file[PATH_MAX];

	for (int i = 0; i < n; i++) {
		text_add(&TEXT(file), "%s/%s", path, files[i]->d_name);
		r = r ?: read_file(y, file, err);
		free(files[i]);
	}
	free(files);
	return r;
}

/* Selects which policies to evaluate. The store holds both the cluster's policies and the policies
 * from the files of `policy try`. */
enum selection {
	OF_CLUSTER,
	WITH_FILES,
	WITHOUT_REPLACED, /* the cluster's policies, except those that the files replace */
};

/* Keeps only the selected policies in `v`. Returns how many are left. */
static size_t keep_policies(const struct store *s, const struct netpol_item **v, size_t n,
			    enum selection selection)
{
	size_t n_kept = 0;

	for (size_t i = 0; i < n; i++) {
		const struct netpol_item *of_file = store_find(s, netpol_yaml_id(v[i]));
		const bool is_new = v[i] == of_file, is_replaced = of_file && !is_new;

		if ((is_new && selection != WITH_FILES) || (is_replaced && selection != OF_CLUSTER))
			continue;
		v[n_kept++] = v[i];
	}
	return n_kept;
}

static struct review review_of(struct policies *p, enum selection namespaced, enum selection tiered)
{
	struct review r = policies_review(p);
	struct judge_policies *all = &r.policies;

	all->n = keep_policies(&p->store, all->v, all->n, namespaced);
	all->n_cluster = keep_policies(&p->store, all->cluster, all->n_cluster, tiered);
	return r;
}

/* Prepares r->before and r->unaudited, which evaluate flows without the policy files. Returns the
 * review that includes the files. */
static struct review begin_reviews(struct run *r)
{
	r->before = review_of(&r->p, OF_CLUSTER, OF_CLUSTER);
	r->unaudited = review_of(&r->p, r->mode == NETPOL_ON ? OF_CLUSTER : WITHOUT_REPLACED,
				 r->p.cluster_mode == NETPOL_ON ? OF_CLUSTER : WITHOUT_REPLACED);
	return review_of(&r->p, WITH_FILES, WITH_FILES);
}

/* Prints the connections whose verdict the policy files would change: those that would be denied if
 * `denied` is true, and otherwise those that would be allowed. Returns the number of rows. */
static size_t print_changes(struct run *r, const struct review_row *rows, size_t n_rows,
			    bool denied)
{
	struct review_row *changed = arena_array(&r->p.arena, struct review_row, n_rows);
	size_t n = 0;

	for (const struct review_row *row = rows; row < rows + n_rows; row++) {
		if (row->denied == denied && (row->n || review_has_via(row->first) || !denied))
			changed[n++] = *row;
	}
	if (n)
		puts(denied ? "These connections would end:"
			    : "These are denied now, and would be allowed:");
	if (n)
		print_table(changed, n, NETPOL_AUDIT);
	return n;
}

static void print_namespaces(const struct run *r)
{
	const char *last = "";

	for (size_t i = 0; i < r->review.policies.n; i++) {
		const struct netpol_item *policy = r->review.policies.v[i];
		const char *name = policy->profile->namespace;

		if (strcmp(name, last) != 0 && !store_namespace(&r->p.store, name))
			printf("The namespace %s of policy %s does not exist, and the files do "
			       "not create it.\n",
			       name, policy->name);
		last = name;
	}
}

/* Prints `line`, which states that no connection would end. The kubectl plugin replaces that line
 * with a verdict for all nodes. */
static void print_clear(const char *scope, const char *line)
{
	if (tags_node())
		printf("@clear %s\n", scope);
	puts(line);
}

static void print_unjudged(const struct flow_history *h, struct arena *a)
{
	size_t n = 0;

	for (const struct flow_record *r = h->records; r < h->records + h->n_records; r++) {
		if (!replay_is_unknown(r))
			continue;
		if (!n)
			puts("\nThese records are not judged, because they name no single peer and "
			     "port:");
		if (n++ < UNJUDGED_SHOWN)
			printf("  %s -> %s %s\n", view_end_name(&r->from, a),
			       view_end_name(&r->to, a), flow_words_port(r, a));
	}
	if (n > UNJUDGED_SHOWN)
		printf("  and %zu more\n", n - UNJUDGED_SHOWN);
}

/* Prints the connections in the flow history that the policy files would deny. Returns the number
 * of rows. */
static size_t print_recorded_changes(struct run *r, struct flow_history *h)
{
	struct flow_row *rows;
	size_t n;

	verdicts_drop_deleted(&r->p.store, h);
	print_unjudged(h, &r->p.arena);
	replay_keep_ending(h, &r->before, &r->unaudited, &r->review);
	n = view_rows(h, &(struct view_filter){0}, &r->p.arena, &rows);
	for (size_t i = 0; i < n; i++)
		rows[i].verdict = FLOW_ROW_WOULD_DROP;
	putchar('\n');
	if (n) {
		puts("These connections of the flow history would be denied:");
		print_rows(rows, n);
	} else {
		print_clear("recorded", "No connection of the flow history would be denied.");
	}
	if (h->n_gaps)
		puts("The flow history has gaps: kubectl loden flows --since 90d");
	return n;
}

static void print_mistakes(struct run *r)
{
	struct mistakes m;

	m = policies_mistakes(&r->p, &r->review);
	for (size_t i = 0; i < r->review.policies.n; i++) {
		const struct netpol_item *policy = r->review.policies.v[i];

		if (policy->id == netpol_yaml_id(policy))
			mistakes_find(&m, policy);
	}
	for (size_t i = 0; i < r->review.policies.n_cluster; i++) {
		const struct netpol_item *policy = r->review.policies.cluster[i];

		if (policy->id == netpol_yaml_id(policy))
			tier_mistakes_find(&m, policy);
	}
	for (const struct finding *f = m.found.v; f && f < m.found.v + m.found.n; f++)
		printf("\n%s.\n  So %c%s.\n  %.*s\n", f->cause,
		       tolower((unsigned char)f->effect[0]), f->effect + 1,
		       (int)strcspn(f->remedy + 2, "\n"), f->remedy + 2);
	if (m.found.n_left_out)
		printf("\n%zu more findings are not shown.\n", m.found.n_left_out);
}

/* Returns the namespaces in which the files have NetworkPolicies, one on each line. */
static const char *namespaces_of_files(struct run *r)
{
	const char *all = "";
	const struct netpol_item *policy;

	for (size_t at = 0; (policy = store_next(&r->p.store, NETPOL_BIT(NETPOL_POLICY), &at));) {
		const char *name = policy->profile->namespace;

		if (policy->id == netpol_yaml_id(policy) && !text_has_line(all, name, strlen(name)))
			all = arena_printf(&r->p.arena, "%s%s\n", all, name);
	}
	return all;
}

/* Adds a placeholder pod for each CronJob that has no pod now. Otherwise the CronJob's policies
 * would be reported as selecting no pod. */
static void add_idle_cron_jobs(struct run *r)
{
	for (size_t i = 0; i < r->templates.by_id.n; i++) {
		const struct templates_entry *e = map_at(&r->templates.by_id, i);
		const struct workload *w = &e->workload;
		const struct netpol_profile profile = {w->namespace, e->pod_labels ?: w->labels,
						       e->ports.named ?: ""};

		if (!e->running_labels && strcmp(w->kind, "CronJob") == 0)
			store_put(&r->p.store, &(struct netpol_item){e->id, w->name, &profile,
								     .kind = NETPOL_POD});
	}
}

static struct closing_policies policies_in(const struct review *review, const char *namespace)
{
	struct closing_policies all = {0};

	for (size_t i = 0; i < review->policies.n; i++) {
		if (strcmp(review->policies.v[i]->profile->namespace, namespace) == 0)
			closing_add_policy(&all, review->policies.v[i]->policy, review->a);
	}
	return all;
}

static void print_closings(struct run *r, uint32_t from_s)
{
	char *rest = arena_strdup(&r->p.arena, r->templates.namespaces);

	for (const char *name; *(name = strsep(&rest, "\n"));) {
		const struct closing c = {name, &r->templates, r->p.services, r->p.n_services};
		const struct closing_policies before = policies_in(&r->unaudited, name);
		const struct closing_policies after = policies_in(&r->review, name);
		const char *lines[] = {closing_ports(&c, &before, &after).warning,
				       closing_starts(&c, from_s)};

		for (size_t i = 0; i < ARRAY_SIZE(lines); i++) {
			if (lines[i])
				printf("\n%s\n", lines[i]);
		}
	}
}

/* Checks the policy files against the flow history, and for mistakes. Both checks need far more API
 * objects than the check of current connections, so they run last. Returns the exit code. */
static int check_beyond_connections(struct run *r, struct err *err)
{
	struct combine c = {.a = &r->p.arena, .since_s = r->query.since_s, .keeps_pods = true};
	struct flow_history h = {0};
	size_t n_ended = 0;
	int code;

	fflush(stdout);
	code = flow_input_ask_agent(&r->o, &c, &h, err);
	if (code < 0 && code != -ENOTCONN)
		return EXIT_UNKNOWN;
	if (code < 0 && r->mode != NETPOL_OFF)
		printf("\nThe flow history is not checked: %s\n", err->text);
	r->p.profiles = true;
	if (policies_load(&r->p, &r->o, err) < 0) {
		printf("\nThe policies are not checked for mistakes: %s\n", err->text);
		return h.n_recording ? EXIT_UNKNOWN : 0;
	}
	r->templates = (struct templates){&r->p.arena, namespaces_of_files(r)};
	if (h.n_recording && policies_load_templates(&r->templates, &h, &r->o, err) < 0)
		printf("\nClosed ports and pod starts may be missing: %s\n", err->text);
	add_idle_cron_jobs(r);
	r->review = begin_reviews(r);
	if (h.n_recording) {
		n_ended = print_recorded_changes(r, &h);
		print_closings(r, h.from_s);
	}
	print_mistakes(r);
	return n_ended ? EXIT_ENDS : 0;
}

/* Prints what the policy files would change. Returns the exit code. */
static int compare(struct run *r, struct err *err)
{
	struct review_row *rows;
	size_t n, n_ended;
	int code;

	if (load(r, true, err) < 0)
		return EXIT_UNKNOWN;
	if (read_traffic(r, begin_reviews(r), err) < 0)
		return EXIT_UNKNOWN;
	print_namespaces(r);
	n = review_rows(&r->review, r->traffic.v, r->traffic.n, &rows);
	n_ended = print_changes(r, rows, n, true);
	if (!n_ended)
		print_clear("current more",
			    arena_printf(&r->p.arena,
					 "No current connection would end. The pods of this node "
					 "have %zu now.",
					 r->n_connections));
	print_changes(r, rows, n, false);
	print_left_out(&r->traffic);
	code = check_beyond_connections(r, err);
	if (!n_ended && code == 0 && tags_node())
		print_clear("all", "");
	return n_ended ? EXIT_ENDS : code;
}

/* Removes kubectl's -f and --filename, which are optional here. Returns the new number of words. */
static int drop_file_flags(int argc, char *argv[])
{
	int n = 0;

	for (int i = 0; i < argc; i++) {
		if (text_begins(argv[i], "-f=") || text_begins(argv[i], "--filename="))
			argv[n++] = strchr(argv[i], '=') + 1;
		else if (strcmp(argv[i], "-f") != 0 && strcmp(argv[i], "--filename") != 0)
			argv[n++] = argv[i];
	}
	return n;
}

int flows_policy_main(int argc, char *argv[])
{
	const char *n = opts_take_value(&argc, argv, "n"),
		   *namespace = opts_take_value(&argc, argv, "namespace") ?: n;
	const struct flow_query_flags flags = {.since = opts_take_value(&argc, argv, "since")};
	struct run r = {0};
	struct netpol_yaml y = {.namespace = namespace ?: "default", .put = put_item, .arg = &r.p};
	struct err err;
	int first, code = 0;

	argc = drop_file_flags(argc, argv);
	opts_flags_first(argc, argv);
	if (opts_parse(argc, argv, &r.o, &err) < 0 ||
	    flow_query_parse(&flags, (uint32_t)time(NULL), &r.p.arena, &r.query, &err) < 0)
		return refuse("policy", err.text);
	if (r.o.help)
		return fputs(policy_usage, stdout) < 0;
	first = r.o.n_read + (r.o.n_read < argc && strcmp(argv[r.o.n_read], "--") == 0) + 1;
	if (first >= argc || strcmp(argv[first - 1], "try") != 0)
		return refuse("policy", "write: loden policy try FILE...");
	for (int i = first; code == 0 && i < argc; i++)
		code = read_path(&y, argv[i], &err);
	if (code == 0 && !y.n)
		code = err_set(&err, -EINVAL, "%s has no NetworkPolicy%s",
			       strcmp(argv[first], "-") ? TEXT_VALUE(argv[first])
							: "standard input",
			       first + 1 < argc ? ", nor have the other files" : "");
	if (code == 0 && y.n_defaulted && !namespace)
		printf("Policies without a namespace (%zu) are tried in the namespace default. "
		       "Choose another with -n.\n",
		       y.n_defaulted);
	code = code < 0 ? EXIT_USAGE : compare(&r, &err);
	if (code > EXIT_ENDS)
		fprintf(stderr, "loden policy: %s\n", err.text);
	templates_fini(&r.templates);
	policies_fini(&r.p);
	return code;
}
