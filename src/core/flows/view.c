/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/view.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "core/flows/apps.h"
#include "model/netpol/netpol.h"

#define RANDOM_N 5 /* characters that generateName appends */

/* ---- names ---- */

/* The kinds of objects, with the abbreviations that kubectl uses. */
static const struct kind_name {
	const char *kind, *shown, *abbreviation;
} kind_names[] = {
	{"Deployment", "deploy", "deploy"},
	{"StatefulSet", "sts", "sts"},
	{"DaemonSet", "ds", "ds"},
	{"CronJob", "cronjob", "cj"},
	{"Job", "job", "job"},
	{"ReplicaSet", "rs", "rs"},
	{"Rollout", "rollout", "ro"},
	{"Pod", "pod", "po"},
	{"Service", "svc", "svc"},
	{"Node", "node", "no"},
};

/* Returns the kind that a word such as "deploy" or "pods" stands for, or NULL. */
static const char *kind_of(const char *word)
{
	for (const struct kind_name *k = kind_names; k < kind_names + ARRAY_SIZE(kind_names); k++) {
		const size_t n = strlen(k->kind);
		const bool is_whole = strncasecmp(word, k->kind, n) == 0 &&
				      (!word[n] || strcmp(word + n, "s") == 0);

		if (is_whole || strcmp(word, k->abbreviation) == 0)
			return k->kind;
	}
	return NULL;
}

static const char *shown_kind(const char *kind)
{
	for (const struct kind_name *k = kind_names; k < kind_names + ARRAY_SIZE(kind_names); k++) {
		if (strcmp(kind, k->kind) == 0)
			return k->shown;
	}
	return kind;
}

const char *view_end_name(const struct flow_end *end, struct arena *a)
{
	const struct workload *w = end->workload;
	char ip[IP_STRLEN];

	switch (end->kind) {
	case FLOW_END_WORKLOAD:
		return arena_printf(a, "%s/%s/%s", w->namespace, shown_kind(w->kind), w->name);
	case FLOW_END_NODE:
		return arena_printf(a, "node/%s", end->node ?: ip_format(&end->ip, ip));
	case FLOW_END_POD:
	case FLOW_END_OUTSIDE:
		return arena_strdup(a, ip_format(&end->ip, ip));
	case FLOW_END_MANY:
		break;
	}
	return "(many)";
}

static const char *port_name(const struct flow_record *r, struct arena *a)
{
	char text[32] = "";

	netpol_format_port(&(struct netpol_flow){.protocol = r->protocol, .port = r->port},
			   &TEXT(text));
	if (r->many_ports && strchr(text, '/'))
		return arena_printf(a, "(many)%s", strchr(text, '/'));
	return arena_strdup(a, text);
}

/* ---- filters ---- */

static bool parse_addresses(const char *text, struct cidr *ret)
{
	struct ip ip;

	if (!ip_parse(text, &ip))
		return cidr_parse(text, ret);
	*ret = cidr_host(&ip);
	return true;
}

bool view_parse_end(const char *text, const char *namespace, struct arena *a, struct view_end *ret)
{
	struct view_end end = {VIEW_ADDRESSES, namespace};
	char *words[3] = {arena_strdup(a, text)}, *slash;
	size_t n = 1;

	if (parse_addresses(text, &end.addresses)) {
		*ret = end;
		return true;
	}
	for (; n < ARRAY_SIZE(words) && (slash = strchr(words[n - 1], '/')); n++) {
		*slash = '\0';
		words[n] = slash + 1;
	}
	end.name = words[n - 1];
	if (!words[0][0] || !end.name[0] || strchr(end.name, '/'))
		return false;
	if (n > 1)
		end.kind = kind_of(words[n - 2]) ?: n == 3 ? words[1] : NULL;
	if (n == 3 || (n == 2 && !end.kind))
		end.namespace = words[0];
	end.by = VIEW_WORKLOAD;
	if (end.kind && strcmp(end.kind, "Service") == 0)
		end.by = VIEW_SERVICE;
	if (end.kind && strcmp(end.kind, "Node") == 0)
		end.by = VIEW_NODE;
	*ret = end;
	return true;
}

bool view_parse_port(const char *text, struct view_filter *ret)
{
	static const uint8_t protocols[] = {IPPROTO_TCP, IPPROTO_UDP, IPPROTO_SCTP};
	uint32_t port = 0;

	if (text_take_number(&text, UINT16_MAX, &port)) {
		if (!port || (*text && *text != '/'))
			return false;
		if (!*text++) {
			ret->port = (uint16_t)port;
			return true;
		}
	}
	for (size_t i = 0; i < ARRAY_SIZE(protocols); i++) {
		if (strcasecmp(text, netpol_protocol_name(protocols[i])) == 0) {
			ret->port = (uint16_t)port;
			ret->protocol = protocols[i];
			return true;
		}
	}
	return false;
}

/* The suffixes that controllers append to a workload's name to name a pod. Each letter of a form
 * stands for one word: N for a number, H for a hash, and R for the five characters of
 * generateName. */
static const struct pod_names {
	const char *kind, *forms;
} pod_names[] = {
	{"Deployment", "HR\n"},	  {"Rollout", "HR\n"}, {"StatefulSet", "N\n"},
	{"CronJob", "NR\nNNR\n"}, {"Job", "R\nNR\n"},  {"DaemonSet", "R\n"},
	{"ReplicaSet", "R\n"},	  {"Pod", "R\n"},
};

static const char *forms_of(const struct workload *w)
{
	if (strcmp(w->kind, "Job") == 0 && w->name[workloads_stem_length(w)])
		return "R\nRR\nRNR\n"; /* the first word is the suffix of the Job's own name */
	for (size_t i = 0; i < ARRAY_SIZE(pod_names); i++) {
		if (strcmp(w->kind, pod_names[i].kind) == 0)
			return pod_names[i].forms;
	}
	return "N\nR\n"; /* any other kind belongs to an operator */
}

/* Returns whether `suffix`, such as "-5d9c-x7k2p", has this form (see pod_names). The words that
 * Kubernetes generates have no vowels. */
static bool has_form(const char *suffix, const char *form)
{
	for (; *form != '\n' && *suffix == '-'; form++) {
		const size_t n = strcspn(++suffix, "-");
		const bool has_letters = strspn(suffix, "0123456789") < n;

		if (!n || strcspn(suffix, "aeiouy") < n)
			return false;
		if ((*form == 'N' && has_letters) || (*form == 'R' && n != RANDOM_N))
			return false;
		suffix += n;
	}
	return *form == '\n' && !*suffix;
}

/* Returns whether `name` is the name of a pod of this workload. The pods of a workload with a
 * longer name, such as "web-db" for "web", do not match. */
static bool is_pod_of(const char *name, const struct workload *w)
{
	const size_t n = workloads_stem_length(w);

	if (strncmp(name, w->name, n) != 0)
		return false;
	for (const char *form = forms_of(w); *form; form = strchr(form, '\n') + 1) {
		if (has_form(name + n, form))
			return true;
	}
	return false;
}

/* Returns whether the filter `e` selects the app that `w` is or belongs to. The filter may give the
 * app's name, the value of its app label, or pod/LABEL-SUFFIX. The last form matches any suffix,
 * because the history does not keep the names of the app's past pods. */
static bool has_app(const struct view_end *e, const struct workload *w)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct workload app;
	size_t n;

	if (!apps_of(w, &a, &app))
		return false;
	if (strcmp(e->name, app.name) == 0)
		return true;
	n = (size_t)(strrchr(app.name, '_') - app.name);
	if (strncmp(e->name, app.name, n) != 0)
		return false;
	return e->kind ? apps_is_app(w) && e->name[n] == '-' : !e->name[n];
}

static bool has_workload(const struct view_end *e, const struct workload *w)
{
	const bool may_be_pod = !e->kind || strcmp(e->kind, "Pod") == 0;
	/* A workload that merges several Jobs also matches their names, which have suffixes like
	 * pod names. */
	const bool has_runs = w->name[workloads_stem_length(w)];

	if (e->namespace && strcmp(e->namespace, w->namespace) != 0)
		return false;
	if (e->by == VIEW_SERVICE)
		return netpol_selects(e->selector, w->labels);
	if (may_be_pod && (is_pod_of(e->name, w) || has_app(e, w)))
		return true;
	if (e->kind && strcasecmp(e->kind, w->kind) != 0)
		return false;
	return strcmp(e->name, w->name) == 0 || (has_runs && is_pod_of(e->name, w));
}

static bool has_end(const struct view_end *e, const struct flow_end *end)
{
	switch (e->by) {
	case VIEW_WORKLOAD:
	case VIEW_SERVICE:
		return end->workload && has_workload(e, end->workload);
	case VIEW_NODE:
		return end->node && strcmp(e->name, end->node) == 0;
	case VIEW_ADDRESSES:
		return ip_is_set(&end->ip) && cidr_contains(&e->addresses, &end->ip);
	case VIEW_ANY:
		break;
	}
	return true;
}

static bool is_in(const struct flow_end *end, const char *namespace)
{
	return end->workload && strcmp(end->workload->namespace, namespace) == 0;
}

bool view_names(const struct view_filter *f, const struct workload *w)
{
	return (f->from.by == VIEW_WORKLOAD && strcmp(f->from.name, w->name) == 0) ||
	       (f->to.by == VIEW_WORKLOAD && strcmp(f->to.name, w->name) == 0);
}

bool view_selects(const struct view_filter *f, const struct flow_record *r)
{
	if (f->namespace && !is_in(&r->from, f->namespace) && !is_in(&r->to, f->namespace))
		return false;
	if ((f->port && f->port != r->port) || (f->protocol && f->protocol != r->protocol))
		return false;
	if (f->only_dropped && r->verdict == FLOW_ALLOWED)
		return false;
	return has_end(&f->from, &r->from) && has_end(&f->to, &r->to);
}

bool view_may_select(const struct view_filter *f, const struct flow_record *r)
{
	struct view_filter without_nodes = *f;

	if (f->from.by == VIEW_NODE && !r->from.workload)
		without_nodes.from.by = VIEW_ANY;
	if (f->to.by == VIEW_NODE && !r->to.workload)
		without_nodes.to.by = VIEW_ANY;
	return view_selects(&without_nodes, r);
}

/* ---- rows ---- */

struct ranked_row {
	struct flow_row row;
	uint32_t rank; /* orders the rows that have the same source and destination */
};

static uint32_t rank_of(const struct flow_record *r)
{
	return (uint32_t)r->port << 16 | (uint32_t)r->protocol << 8 | (uint32_t)r->verdict << 2 |
	       (uint32_t)r->many_ports << 1 | r->from_own_node;
}

static int by_names(const void *a, const void *b)
{
	const struct ranked_row *x = a, *y = b;
	const int order = strcmp(x->row.from, y->row.from) ?: strcmp(x->row.to, y->row.to);

	return order ?: (x->rank > y->rank) - (x->rank < y->rank);
}

static struct flow_row row_of(const struct flow_record *r, struct arena *a)
{
	static const enum flow_row_verdict verdicts[FLOW_VERDICT__COUNT] = {
		[FLOW_ALLOWED] = FLOW_ROW_ALLOWED,
		[FLOW_WOULD_DROP] = FLOW_ROW_WOULD_DROP,
		[FLOW_DROPPED] = FLOW_ROW_DENIED,
	};

	return (struct flow_row){
		.from = view_end_name(&r->from, a),
		.to = view_end_name(&r->to, a),
		.port = port_name(r, a),
		.policies = r->deniers ?: "",
		.count = r->count,
		.verdict = verdicts[r->verdict],
		.answered = r->answered,
		.from_own_node = r->from_own_node,
		.is_allowed_now = r->is_allowed_now,
		.first_s = r->first_s,
		.last_s = r->last_s,
	};
}

static void add_row(struct flow_row *sum, const struct flow_row *more)
{
	sum->count += more->count;
	sum->first_s = MIN(sum->first_s, more->first_s);
	sum->last_s = MAX(sum->last_s, more->last_s);
	sum->answered |= more->answered;
	sum->is_allowed_now &= more->is_allowed_now;
	if (!*sum->policies)
		sum->policies = more->policies;
}

size_t view_rows(const struct flow_history *h, const struct view_filter *f, struct arena *a,
		 struct flow_row **ret)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	struct ranked_row *all = arena_array(&scratch, struct ranked_row, h->n_records);
	size_t n = 0, n_rows = 0;
	struct flow_row *rows;

	for (size_t i = 0; i < h->n_records; i++) {
		const struct flow_record *r = &h->records[i];

		if (view_selects(f, r))
			all[n++] = (struct ranked_row){row_of(r, a), rank_of(r)};
	}
	qsort(all, n, sizeof(*all), by_names);
	rows = arena_array(a, struct flow_row, n);
	/* Merge equal rows. They occur because a node has several addresses. */
	for (size_t i = 0; i < n; i++) {
		if (i && by_names(&all[i - 1], &all[i]) == 0)
			add_row(&rows[n_rows - 1], &all[i].row);
		else
			rows[n_rows++] = all[i].row;
	}
	*ret = rows;
	return n_rows;
}
