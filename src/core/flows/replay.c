/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/replay.h"

#include <netinet/in.h>
#include <string.h>

#include "base/map.h"
#include "core/flows/apps.h"
#include "core/netpol/say.h"

/* The size of the text that names the denying policies. It fits three of the longest policy names
 * for each direction. */
#define DENIERS_SIZE 2000
/* How many pods of one workload are evaluated at most. Their labels may differ. */
#define PODS_MAX     16

/* The indexes of the three sets of policies that replay_keep_ending() gets. */
enum {
	BEFORE,
	UNAUDITED,
	AFTER,
	REVIEWS,
};

/* A workload, and the pod that represents it when policies are evaluated. */
struct stand_in {
	uintptr_t workload; /* the map key: a pointer to the struct workload */
	const struct netpol_item *pod;
	struct judge_pod judged[REVIEWS];
	const struct stand_in *next; /* another pod of the workload; see `judges_all_pods` */
};

struct replay {
	const struct review *reviews[REVIEWS];
	struct map stand_ins;
	bool judges_all_pods;
};

static bool has_key(const char *labels, const char *line)
{
	const size_t n = strcspn(line, " ") + 1;

	while (*labels && strncmp(labels, line, n) != 0)
		labels += strcspn(labels, "\n") + 1;
	return *labels;
}

/* Returns whether the pod has a stable label that no pod of the workload has had. */
static bool has_foreign_label(const struct netpol_item *pod, const struct workload *w)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct flow_pod alone = {.namespace = w->namespace,
				       .name = w->name,
				       .generate_name = "",
				       .labels = pod->profile->labels,
				       .owner_kind = w->kind,
				       .owner_name = w->name};

	for (const char *line = workloads_derive(&alone, &a).labels; *line;
	     line += strcspn(line, "\n") + 1) {
		if (!has_key(w->labels, line))
			return true;
	}
	return false;
}

static bool may_be_of(const struct netpol_item *pod, const struct workload *w)
{
	const size_t n_stem = apps_is_app(w) ? 0 : workloads_stem_length(w);

	if (strcmp(pod->profile->namespace, w->namespace) != 0 ||
	    strncmp(NETPOL_NAME(pod), w->name, n_stem) != 0)
		return false;
	for (const char *line = w->labels; *line; line += strcspn(line, "\n") + 1) {
		const bool varies =
			text_begins(line + strcspn(line, " \n"), " " WORKLOAD_LABEL_VARIES);

		if (!varies && !text_has_line(pod->profile->labels, line, strcspn(line, "\n")))
			return false;
	}
	return true;
}

/* Returns whether `pod` is more likely than `other` to belong to the workload. The pods of
 * "web-canary" or "web-db" may have all labels of "web", but they usually have more labels, or a
 * longer name. */
static bool is_closer(const struct netpol_item *pod, const struct netpol_item *other,
		      const struct workload *w)
{
	const bool is_foreign = has_foreign_label(pod, w);

	if (is_foreign != has_foreign_label(other, w))
		return !is_foreign;
	return strlen(NETPOL_NAME(pod)) < strlen(NETPOL_NAME(other));
}

const struct netpol_item *replay_pod(const struct store *s, const struct workload *w,
				     struct arena *a)
{
	const struct netpol_item *pod, *best = NULL;
	struct netpol_profile *profile;
	struct netpol_item *recorded;

	for (size_t at = 0; (pod = store_next(s, NETPOL_BIT(NETPOL_POD), &at));) {
		if (!may_be_of(pod, w))
			continue;
		if (!best || is_closer(pod, best, w))
			best = pod;
	}
	if (best)
		return best;
	profile = arena_new(a, struct netpol_profile);
	*profile = (struct netpol_profile){w->namespace, netpol_sorted(w->labels, a), ""};
	recorded = arena_new(a, struct netpol_item);
	*recorded = (struct netpol_item){.name = w->name, .profile = profile, .kind = NETPOL_POD};
	return recorded;
}

static struct stand_in stand_in_for(const struct replay *p, const struct netpol_item *pod)
{
	struct stand_in s = {.pod = pod};

	for (size_t i = 0; i < ARRAY_SIZE(s.judged); i++)
		s.judged[i] = judge_pod(&p->reviews[i]->policies, pod, p->reviews[i]->a);
	return s;
}

static size_t count_dashes(const char *name)
{
	size_t n = 0;

	for (; *name; name++)
		n += *name == '-';
	return n;
}

/* Adds the workload's other pods. Policies may distinguish them, such as a primary from its
 * replicas. */
static void add_other_pods(const struct replay *p, const struct workload *w, struct stand_in *first)
{
	const struct review *r = p->reviews[0];
	const struct netpol_item *pod;
	/* The pods of "web-canary" have more dashes in their names than those of "web". */
	const size_t n_dashes = count_dashes(NETPOL_NAME(first->pod));
	size_t at = 0, n = 1;

	while (n < PODS_MAX && (pod = store_next(r->store, NETPOL_BIT(NETPOL_POD), &at))) {
		struct stand_in *other;

		if (pod == first->pod || !may_be_of(pod, w) ||
		    (!apps_is_app(w) && count_dashes(NETPOL_NAME(pod)) != n_dashes))
			continue;
		other = arena_new(r->a, struct stand_in);
		*other = stand_in_for(p, pod);
		other->next = first->next;
		first->next = other;
		n++;
	}
}

static struct stand_in stand_in_of(struct replay *p, const struct workload *w)
{
	struct stand_in *s;

	if (!w)
		return (struct stand_in){0};
	s = MAP_GET(&p->stand_ins, struct stand_in, &(uintptr_t){(uintptr_t)w});
	if (s->pod)
		return *s;
	*s = stand_in_for(p, replay_pod(p->reviews[0]->store, w, p->reviews[0]->a));
	s->workload = (uintptr_t)w;
	if (p->judges_all_pods)
		add_other_pods(p, w, s);
	return *s;
}

/* Returns the address that an ipBlock is compared with. A workload gets an address from this node's
 * pod subnet, in the family of the other end. */
static struct ip address_of(const struct review *r, const struct flow_end *end,
			    const struct flow_end *other)
{
	const bool v6 =
		ip_is_set(&other->ip) ? !ip_is_v4(&other->ip) : !cidr_is_set(&r->subnet[IPV4]);

	return end->workload ? cidr_last(&r->subnet[v6]) : end->ip;
}

static struct netpol_flow flow_of(const struct review *r, const struct flow_record *record)
{
	return (struct netpol_flow){address_of(r, &record->from, &record->to),
				    address_of(r, &record->to, &record->from), record->protocol,
				    record->port};
}

/* The two ends of a connection. The source has the index NETPOL_OUT, and the destination
 * NETPOL_IN. */
struct ends {
	struct stand_in of[NETPOL_DIRECTION__COUNT];
};

static struct ends ends_of(struct replay *p, const struct flow_record *record)
{
	return (struct ends){{[NETPOL_OUT] = stand_in_of(p, record->from.workload),
			      [NETPOL_IN] = stand_in_of(p, record->to.workload)}};
}

static struct judge_reason judge_end(const struct replay *p, size_t when, const struct ends *ends,
				     enum netpol_direction d, const struct netpol_flow *flow)
{
	const struct ip *peer_ip = d == NETPOL_IN ? &flow->from : &flow->to;
	const struct judge_peer peer =
		judge_peer(p->reviews[when]->store, peer_ip, ends->of[!d].pod);

	if (!ends->of[d].pod)
		return (struct judge_reason){JUDGE_OPEN};
	return judge_flow(&ends->of[d].judged[when], d, &peer, flow);
}

static bool denies(struct replay *p, size_t when, const struct flow_record *record)
{
	const struct ends ends = ends_of(p, record);
	const struct netpol_flow flow = flow_of(p->reviews[when], record);
	const struct judge_reason out = judge_end(p, when, &ends, NETPOL_OUT, &flow),
				  in = judge_end(p, when, &ends, NETPOL_IN, &flow);

	return judge_denies(&out) || judge_denies(&in);
}

static bool is_known(const struct flow_end *end)
{
	return end->kind != FLOW_END_POD && end->kind != FLOW_END_MANY;
}

static bool can_judge(const struct flow_record *r)
{
	return !r->many_ports && is_known(&r->from) && is_known(&r->to);
}

/* Replaces `ip` with the pod's real address, if that is known. The records come from all nodes, so
 * a substitute address from this node's subnet could match the wrong ipBlock rule. */
static void use_own_address(const struct netpol_item *pod, struct ip *ip)
{
	if (pod && ip_is_set(&pod->ip[!ip_is_v4(ip)]))
		*ip = pod->ip[!ip_is_v4(ip)];
}

static const char *deniers_between(const struct replay *p, size_t when, const struct ends *ends,
				   const struct flow_record *record)
{
	static const enum netpol_direction path_order[] = {NETPOL_OUT, NETPOL_IN};
	struct netpol_flow flow = flow_of(p->reviews[0], record);
	char words[DENIERS_SIZE] = "";
	struct text t = TEXT(words);

	use_own_address(ends->of[NETPOL_OUT].pod, &flow.from);
	use_own_address(ends->of[NETPOL_IN].pod, &flow.to);
	for (size_t i = 0; i < ARRAY_SIZE(path_order); i++) {
		const enum netpol_direction d = path_order[i];
		const struct judge_reason reason = judge_end(p, when, ends, d, &flow);
		const bool is_audited = reason.verdict == JUDGE_AUDITED;

		if (!judge_denies(&reason) && !is_audited)
			continue;
		text_add(&t, "%s%s: ", t.len ? "; " : "", netpol_direction_names[d]);
		say_deniers(&ends->of[d].judged[when], d, &reason, &t);
		if (reason.verdict == JUDGE_DENIED || is_audited)
			text_add(&t, " rule %zu%s", reason.rule + 1,
				 is_audited ? " (audited)" : "");
	}
	return t.len ? arena_strdup(p->reviews[0]->a, words) : NULL;
}

/* Describes the policies that deny the first denied pair of pods. Returns NULL if none is
 * denied. */
static const char *deniers_of(struct replay *p, size_t when, const struct flow_record *record)
{
	const struct ends first = ends_of(p, record);
	const char *deniers = NULL;

	for (const struct stand_in *from = &first.of[NETPOL_OUT]; from; from = from->next) {
		for (const struct stand_in *to = &first.of[NETPOL_IN]; to && !deniers;
		     to = to->next) {
			const struct ends pair = {{[NETPOL_OUT] = *from, [NETPOL_IN] = *to}};

			deniers = deniers_between(p, when, &pair, record);
		}
	}
	return deniers;
}

/* Returns whether the connection may be working. One-way UDP, such as StatsD, never gets a
 * reply. */
static bool may_work(const struct flow_record *r)
{
	return r->answered || (r->protocol == IPPROTO_UDP && r->verdict != FLOW_DROPPED);
}

static bool would_end(struct replay *p, const struct flow_record *r)
{
	return denies(p, AFTER, r) && !(denies(p, BEFORE, r) && denies(p, UNAUDITED, r));
}

bool replay_is_unknown(const struct flow_record *r)
{
	return r->answered && !r->from_own_node && !can_judge(r);
}

void replay_keep_ending(struct flow_history *h, const struct review *before,
			const struct review *unaudited, const struct review *after)
{
	struct replay p = {{before, unaudited, after}};
	size_t n_kept = 0;

	for (size_t i = 0; i < h->n_records; i++) {
		struct flow_record *r = &h->records[i];

		if (!may_work(r) || r->from_own_node || !can_judge(r) || !would_end(&p, r))
			continue;
		r->deniers = deniers_of(&p, AFTER, r);
		if (!r->answered)
			r->deniers =
				arena_printf(after->a, "%s (no reply was seen)", r->deniers ?: "-");
		h->records[n_kept++] = *r;
	}
	h->n_records = n_kept;
	map_fini(&p.stand_ins);
}

void replay_name_deniers(struct flow_history *h, const struct review *now)
{
	struct replay p = {{now, now, now}, .judges_all_pods = true};

	for (size_t i = 0; i < h->n_records; i++) {
		struct flow_record *r = &h->records[i];

		if (r->verdict == FLOW_ALLOWED || !can_judge(r))
			continue;
		r->deniers = deniers_of(&p, BEFORE, r);
		r->is_allowed_now = !r->deniers;
	}
	map_fini(&p.stand_ins);
}
