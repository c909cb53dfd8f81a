/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/netpol/log.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "core/netpol/counted.h"
#include "core/netpol/packets.h"
#include "core/netpol/say.h"
#include "core/netpol/senders.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/flows.h"

/* The pause after a read of the counters is this many times the read's CPU time. */
#define COUNT_SHARE	 200
#define COUNT_MS	 1000
#define RETRY_MS	 30000
#define DENIED_MAX	 128
#define LOG_AGAIN_MS	 60000 /* the wait before the same connection is logged again */
#define LOG_BURST	 20    /* the most log lines within LOG_BURST_MS */
#define LOG_BURST_MS	 10000
/* Denied multicast is logged rarely, because mDNS never stops, and each line is written to the
 * history on disk. */
#define LOG_MULTICAST_MS 3600000
#define REVIEW_MS	 500
#define REVIEW_SLICE_MS	 10
#define WITHHOLD_MS	 60000 /* the longest time that packets are withheld */
#define LOOKUP_MS	 1000  /* the longest that a line waits for the name of its peer */
#define LOOKUP_POLL_MS	 10
/* The CPU time per second for judging packets. Further packets are only counted. */
#define JUDGE_US_PER_S	 50000
#define CHECKPOINT_SIZE	 128
#define ALL_PORTS	 UINT32_MAX

struct denied {
	struct netpol_flow flow;
	uint32_t ifindex; /* as in struct netpol_packet; ALL_PORTS for copies of multicast */
	uint64_t seen_ms, logged_ms;
	uint16_t from_port; /* the source port of the connection's last packet */
	bool to_pod;
	/* The connection is allowed, but an audited ClusterNetworkPolicy would deny it. */
	bool audited;
	/* The following fields are used only in audit mode, where packets can be withheld. Withheld
	 * packets are counted and logged only after review() has judged the connection again. */
	uint64_t withheld_ms; /* when the withholding began; 0 = nothing is withheld */
	uint32_t n_withheld[NETPOL_DROP__COUNT];
	bool established; /* found by a recheck of existing connections, and not yet logged */
};

struct netpol_log {
	struct loop *loop;
	struct planner *planner;
	struct netpol *np;
	struct netpol_agent_calls calls;

	struct nlsock log;
	struct loop_watch *log_watch;
	uint64_t listen_ms; /* the earliest time of the next attempt to listen to the drop log */
	struct denied *denied;
	uint64_t judge_s, judge_us; /* the current second, and the CPU time used in it */
	uint64_t burst_ms;
	unsigned n_in_burst;
	struct denied unnamed[LOG_BURST]; /* log lines that wait for the name of their peer */
	size_t n_unnamed;
	struct loop_watch *lookup;
	struct loop_watch *count;
	uint64_t count_ms; /* the earliest time of the next read of the counters */

	enum netpol_mode mode;
	struct senders senders;
	struct counted counted;
	struct loop_watch *review;
	bool review_armed;

	const char *run_dir;
	bool has_checkpoint;
	uint64_t saved_counters[NETPOL_DIRECTION__COUNT][FW__COUNT];
	/* The counts from the checkpoint, which are added once the policy mode is known. */
	uint64_t n_restored[NETPOL_DIRECTION__COUNT];

	struct err problem;
};

/* Ends the withholding of a connection's packets. If `counts` is true, the packets are added to the
 * count of drops. */
static void release(struct netpol_log *n, struct denied *d, bool counts)
{
	for (size_t why = 0; counts && why < NETPOL_DROP__COUNT; why++)
		n->np->n_dropped[why] += d->n_withheld[why];
	memset(d->n_withheld, 0, sizeof(d->n_withheld));
	d->withheld_ms = 0;
}

/* Returns the entry of a denied connection. A new entry replaces the least recently seen entry. */
static struct denied *remember(struct netpol_log *n, const struct netpol_flow *flow,
			       uint32_t ifindex)
{
	struct denied *oldest;

	if (!n->denied)
		n->denied = MUST(calloc(DENIED_MAX, sizeof(*n->denied)));
	oldest = n->denied;
	for (struct denied *d = n->denied; d < n->denied + DENIED_MAX; d++) {
		if (netpol_flow_eq(&d->flow, flow) && d->ifindex == ifindex) {
			d->seen_ms = loop_now_ms(n->loop);
			return d;
		}
		if (d->seen_ms < oldest->seen_ms)
			oldest = d;
	}
	release(n, oldest, true);
	*oldest = (struct denied){*flow, ifindex, loop_now_ms(n->loop)};
	return oldest;
}

static bool may_log(struct netpol_log *n, struct denied *d)
{
	const uint64_t now_ms = loop_now_ms(n->loop);
	const uint64_t again_ms = d->ifindex == ALL_PORTS ? LOG_MULTICAST_MS : LOG_AGAIN_MS;

	if (now_ms - n->burst_ms >= LOG_BURST_MS) {
		n->burst_ms = now_ms;
		n->n_in_burst = 0;
	}
	if ((d->logged_ms && now_ms - d->logged_ms < again_ms) || n->n_in_burst == LOG_BURST)
		return false;
	n->n_in_burst++;
	d->logged_ms = now_ms;
	return true;
}

static void write_line(const char *line, bool is_dropped)
{
	if (is_dropped)
		log_info("policy.dropped", "%s", line);
	else
		log_info("policy.would_drop", "%s", line);
}

/* Writes the log line for a connection. Returns false while its peer's name is being looked up. */
static bool try_to_write(struct netpol_log *n, const struct local_pods *own, const struct denied *d)
{
	const struct ip *peer = local_pods_at(own, &d->flow.to) ? &d->flow.from : &d->flow.to;
	const char *name = local_pods_item_at(own, peer) ? "" : n->calls.pod(n->calls.arg, peer);
	const struct say_names names = {
		.own = own,
		.node = n->calls.node,
		.arg = n->calls.arg,
		.peer = name && name[0] ? peer : NULL,
		.peer_name = name,
	};
	struct local_pods_verdict v;
	char line[1400] = "";
	struct text t = TEXT(line);

	if (!name && loop_now_ms(n->loop) < d->logged_ms + LOOKUP_MS)
		return false;
	v = local_pods_judge(own, &d->flow);
	if (!v.pod || !(v.denied || d->audited)) /* pods or policies have changed meanwhile */
		return true;
	say_denied(&names, &d->flow, &v, &t);
	if (d->established)
		text_add(&t, " established=true");
	write_line(line, v.denied && n->np->mode == NETPOL_ON);
	return true;
}

static void write_unnamed(void *arg)
{
	struct netpol_log *n = arg;
	const struct local_pods *own = netpol_own(n->np);
	size_t n_left = 0;

	for (size_t i = 0; own && i < n->n_unnamed; i++) {
		if (!try_to_write(n, own, &n->unnamed[i]))
			n->unnamed[n_left++] = n->unnamed[i];
	}
	n->n_unnamed = n_left;
	if (n_left)
		loop_timer_at(n->lookup, loop_now_ms(n->loop) + LOOKUP_POLL_MS);
}

static void log_flow(struct netpol_log *n, const struct local_pods *own, struct denied *d)
{
	if (n->n_unnamed == LOG_BURST || !may_log(n, d))
		return;
	if (!try_to_write(n, own, d)) {
		n->unnamed[n->n_unnamed++] = *d;
		loop_timer_at(n->lookup, loop_now_ms(n->loop) + LOOKUP_POLL_MS);
	}
	d->established = false;
}

static void log_denied(struct netpol_log *n, const struct local_pods *own, struct denied *d)
{
	n->calls.denied(n->calls.arg, &(struct netpol_packet){d->flow, d->from_port},
			n->mode == NETPOL_ON);
	log_flow(n, own, d);
}

static void log_bridge(struct netpol_log *n, const struct local_pods *own,
		       const struct netpol_packet *p)
{
	const bool is_copy = p->to_pod && (!ip_is_set(&p->flow.to) ||
					   packets_is_multicast(own->subnet, &p->flow.to));
	char line[900] = "";
	struct denied *d;

	senders_see(&n->senders, own, p, loop_now_ms(n->loop));
	if (!say_bridge_denied(&(struct say_names){own, n->calls.node, n->calls.arg}, p,
			       &TEXT(line)))
		return;
	d = remember(n, &p->flow, is_copy ? ALL_PORTS : p->ifindex);
	d->to_pod = p->to_pod;
	if (may_log(n, d))
		write_line(line, n->np->mode == NETPOL_ON);
}

/* ---- the checkpoint of an audit ---- */

/* Returns the count for the checkpoint. The count includes withheld packets, because the next agent
 * cannot judge them. */
static uint64_t count_to_save(const struct netpol_log *n, size_t why)
{
	uint64_t n_in_doubt = 0;

	for (size_t i = 0; n->denied && i < DENIED_MAX; i++)
		n_in_doubt += n->denied[i].n_withheld[why];
	return n->np->n_dropped[why] + n_in_doubt - MIN(n_in_doubt, n->np->n_withheld[why]);
}

static void save_checkpoint(struct netpol_log *n)
{
	char path[FILE_PATH_SIZE], lines[CHECKPOINT_SIZE] = "";
	struct text t = TEXT(lines);

	memcpy(n->saved_counters, n->np->counters, sizeof(n->saved_counters));
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++)
		text_add(&t, "%" PRIu64 " %" PRIu64 " %" PRIu64 "\n", count_to_save(n, d),
			 n->saved_counters[d][FW_IP], n->saved_counters[d][FW_IP6]);
	if (file_replace(file_in_dir(n->run_dir, NETPOL_AUDIT_NAME, path), lines, NULL) < 0)
		file_remove(path, NULL); /* the next agent then reports the kernel's count */
}

static void load_checkpoint(struct netpol_log *n)
{
	char path[FILE_PATH_SIZE], lines[CHECKPOINT_SIZE], *at = lines;

	if (file_read(file_in_dir(n->run_dir, NETPOL_AUDIT_NAME, path), lines, sizeof(lines),
		      NULL) != 0)
		return;
	n->has_checkpoint = true;
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		n->n_restored[d] = strtoull(at, &at, 10);
		n->saved_counters[d][FW_IP] = strtoull(at, &at, 10);
		n->saved_counters[d][FW_IP6] = strtoull(at, &at, 10);
	}
	memcpy(n->np->counters, n->saved_counters, sizeof(n->saved_counters));
}

static void follow_checkpoint(struct netpol_log *n, bool audit_ends)
{
	char path[FILE_PATH_SIZE];

	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		n->np->n_dropped[d] += audit_ends ? 0 : n->n_restored[d];
		n->n_restored[d] = 0;
	}
	if (audit_ends) {
		n->has_checkpoint = false;
		file_remove(file_in_dir(n->run_dir, NETPOL_AUDIT_NAME, path), NULL);
	} else if (memcmp(n->saved_counters, n->np->counters, sizeof(n->saved_counters)) != 0) {
		save_checkpoint(n);
	}
}

/* ---- corrections of an audit ---- */

/* Returns the flow's address that is in another node's pod subnet, or NULL. */
static const struct ip *remote_end(const struct netpol_log *n, const struct local_pods *own,
				   const struct netpol_flow *flow)
{
	const struct ip *ip = local_pods_at(own, &flow->to) ? &flow->from : &flow->to;
	const struct netconf *conf = planner_config(n->planner);
	const bool v6 = !ip_is_v4(ip);

	return conf && cidr_contains(&conf->network[v6], ip) && !cidr_contains(&own->subnet[v6], ip)
		       ? ip
		       : NULL;
}

static bool any_pod_lacks_address(const struct store *s)
{
	const struct netpol_item *pod;

	for (size_t at = 0; (pod = store_next(s, NETPOL_BIT(NETPOL_POD), &at));) {
		if (!ip_is_set(&pod->ip[IPV4]) && !ip_is_set(&pod->ip[IPV6]))
			return true;
	}
	return false;
}

static bool has_unknown_peer(const struct netpol_log *n, const struct local_pods *own,
			     const struct netpol_flow *flow)
{
	const struct ip *peer = remote_end(n, own, flow);

	return peer && !local_pods_item_at(own, peer);
}

static void review_soon(struct netpol_log *n)
{
	if (!n->review_armed)
		loop_timer_at(n->review, loop_now_ms(n->loop) + REVIEW_MS);
	n->review_armed = true;
}

static void withhold(struct netpol_log *n, struct denied *d, enum netpol_drop why)
{
	d->n_withheld[why]++;
	d->withheld_ms = d->withheld_ms ?: d->seen_ms;
	review_soon(n);
}

/* Judges the withheld connections again, and counts and logs those that are still denied. */
static void review(void *arg)
{
	struct netpol_log *n = arg;
	const struct local_pods *own = netpol_own(n->np);
	const bool pods_start = own && any_pod_lacks_address(own->store);
	const uint64_t end_ms = clock_ms() + REVIEW_SLICE_MS;

	n->review_armed = false;
	for (struct denied *d = n->denied; d && d < n->denied + DENIED_MAX; d++) {
		const bool may_wait = pods_start && d->withheld_ms &&
				      loop_now_ms(n->loop) < d->withheld_ms + WITHHOLD_MS;
		struct local_pods_verdict v;

		if (!d->withheld_ms && !d->established)
			continue;
		review_soon(n);
		if (!own || clock_ms() > end_ms || (may_wait && has_unknown_peer(n, own, &d->flow)))
			continue;
		v = local_pods_judge(own, &d->flow);
		release(n, d, v.denied);
		d->established &= v.denied;
		if (v.denied) {
			log_denied(n, own, d);
		} else {
			n->has_checkpoint = true;
			loop_timer_at(n->count, n->count_ms);
		}
	}
}

/* ---- input ---- */

/* Logs a packet that the kernel has denied. In audit mode, withholds the packet instead if its peer
 * may be a new pod. Returns whether the packet is counted at once. */
static bool take_packet(struct netpol_log *n, const struct local_pods *own,
			const struct netpol_packet *p)
{
	const struct local_pods_verdict v = local_pods_judge(own, &p->flow);
	const enum netpol_drop why =
		local_pods_at(own, &p->flow.to) ? NETPOL_DROP_IN : NETPOL_DROP_OUT;
	/* A packet is in doubt if its remote peer is unknown. It is also in doubt if it is allowed
	 * now, because the kernel's rules then lagged behind the agent. */
	const bool in_doubt = v.denied ? has_unknown_peer(n, own, &p->flow)
				       : remote_end(n, own, &p->flow) != NULL;
	struct denied *d = remember(n, &p->flow, 0);

	d->from_port = p->from_port;
	if (d->audited && v.denied) { /* the audit has ended, so log the drop without a pause */
		d->audited = false;
		d->logged_ms = 0;
	}
	if (n->mode == NETPOL_AUDIT && in_doubt) {
		n->np->n_withheld[why]++;
		withhold(n, d, why);
		return false;
	}
	if (v.denied)
		log_denied(n, own, d);
	return true;
}

/* Calls take_packet() unless this second's CPU time is used up. A verdict takes milliseconds if the
 * pod has huge policies. */
static bool take_within_budget(struct netpol_log *n, const struct local_pods *own,
			       const struct netpol_packet *p)
{
	const uint64_t now_s = loop_now_ms(n->loop) / 1000, began_us = clock_cpu_us();
	bool counts;

	if (n->judge_s != now_s)
		n->judge_us = 0;
	n->judge_s = now_s;
	counts = n->judge_us >= JUDGE_US_PER_S || take_packet(n, own, p);
	n->judge_us += clock_cpu_us() - began_us;
	return counts;
}

static void on_denied(void *arg, const struct netpol_packet *p)
{
	struct netpol_log *n = arg;
	const struct local_pods *own = netpol_own(n->np);

	if (n->mode == NETPOL_AUDIT && !p->ifindex)
		counted_add(&n->counted, p);
	if (own && p->ifindex)
		log_bridge(n, own, p);
	else if (own && !take_within_budget(n, own, p))
		return;
	loop_timer_at(n->count, n->count_ms);
}

static void on_log(void *arg, int fd)
{
	struct netpol_log *n = arg;

	(void)fd;
	flows_hear(&n->log, on_denied, n);
}

void netpol_log_begin_recheck(struct netpol_log *n)
{
	counted_rotate(&n->counted);
}

void netpol_log_established(struct netpol_log *n, const struct netpol_packet *first,
			    const struct netpol_flow *denied)
{
	struct denied *d;

	/* Read the drop log first, because the kernel may just have counted this connection. */
	if (n->log_watch)
		flows_hear(&n->log, on_denied, n);
	if (!counted_is_new(&n->counted, first))
		return;
	d = remember(n, denied, 0);
	d->established = true;
	withhold(n, d, NETPOL_DROP_ENDED);
}

/* Counts and logs a connection that an audited ClusterNetworkPolicy would deny. Unknown peers are
 * skipped: a closed connection's Pod may be gone, or the list may be incomplete. */
void netpol_log_audited(struct netpol_log *n, const struct local_pods *own,
			const struct netpol_packet *first, const struct netpol_flow *denied)
{
	const struct ip *peer = local_pods_at(own, &denied->to) ? &denied->from : &denied->to;
	struct denied *d;

	if (n->np->scope.all && judge_peer(own->store, peer, local_pods_item_at(own, peer)).unknown)
		return;
	if (!counted_is_new(&n->counted, first))
		return;
	n->np->n_audited++;
	d = remember(n, denied, 0);
	d->audited = true;
	log_flow(n, own, d);
}

/* Makes the planner read the chains' counters, so that the status includes the logged drops. */
static void count(void *arg)
{
	struct netpol_log *n = arg;
	const uint64_t began_us = clock_cpu_us();

	n->calls.event(n->calls.arg,
		       &(struct event){.type = EVENT_NETPOL,
				       .netpol = &(struct netpol_news){NETPOL_NEWS_DENIED}});
	if (n->has_checkpoint)
		save_checkpoint(n);
	n->count_ms =
		loop_now_ms(n->loop) + COUNT_MS + COUNT_SHARE * (clock_cpu_us() - began_us) / 1000;
}

static void listen_if(struct netpol_log *n, bool wanted)
{
	if (!wanted) {
		loop_watch_free(TAKE_PTR(n->log_watch));
		nlsock_close(&n->log);
		n->problem.text[0] = '\0';
	} else if (!n->log_watch && loop_now_ms(n->loop) >= n->listen_ms) {
		n->problem.text[0] = '\0';
		if (flows_listen(&n->log, &n->problem) == 0)
			n->log_watch = loop_readable(n->loop, n->log.fd, on_log, n);
		else
			n->listen_ms = loop_now_ms(n->loop) + RETRY_MS;
	}
}

/* Returns an address of the pod with this interface, or an unset address if there is none. */
static struct ip address_at(const struct local_pods *own, uint32_t ifindex)
{
	const struct local_pod *p = own ? local_pods_at_port(own, ifindex) : NULL;

	return p ? p->ip[!ip_is_set(&p->ip[IPV4])] : (struct ip){0};
}

bool netpol_log_denied(const struct netpol_log *n, size_t i, struct review_flow *ret,
		       uint64_t *ret_age_s)
{
	const struct denied *d = n->denied && i < DENIED_MAX ? &n->denied[i] : NULL;

	if (!d || !d->seen_ms)
		return false;
	*ret = (struct review_flow){d->flow};
	if (d->ifindex)
		ret->via[d->to_pod ? NETPOL_IN : NETPOL_OUT] =
			address_at(netpol_own(n->np), d->ifindex);
	*ret_age_s = (loop_now_ms(n->loop) - d->seen_ms) / 1000;
	return true;
}

void netpol_log_follow(struct netpol_log *n)
{
	const enum netpol_mode mode = n->np->has_tables ? n->np->mode : NETPOL_OFF;
	const bool tables_are_gone = n->mode != NETPOL_OFF && mode == NETPOL_OFF;

	if (n->has_checkpoint && n->np->has_mode)
		follow_checkpoint(n, n->np->mode != NETPOL_AUDIT || tables_are_gone);
	if (n->mode != mode) {
		senders_fini(&n->senders);
		counted_fini(&n->counted);
		free(TAKE_PTR(n->denied));
		memset(n->np->n_withheld, 0, sizeof(n->np->n_withheld));
		n->n_unnamed = 0;
		n->mode = mode;
	}
	listen_if(n, n->np->has_tables);
}

void netpol_log_conditions(const struct netpol_log *n, struct conditions *ret)
{
	const struct local_pods *own = netpol_own(n->np);

	if (own)
		senders_conditions(&n->senders, own, n->mode == NETPOL_ON, loop_now_ms(n->loop),
				   ret);
	if (n->problem.text[0])
		conditions_add(
			ret, FAULT_POLICY_LOG_FAILED,
			"connections that NetworkPolicies deny are counted, but not logged: %s",
			n->problem.text);
}

struct netpol_log *netpol_log_new(struct loop *loop, const char *run_dir, struct planner *pl,
				  const struct netpol_agent_calls *c)
{
	struct netpol_log *n = MUST(calloc(1, sizeof(*n)));

	*n = (struct netpol_log){
		.loop = loop,
		.planner = pl,
		.np = planner_netpol(pl),
		.calls = *c,
		.log = NLSOCK_CLOSED,
	};
	n->count = loop_timer(loop, count, n);
	n->lookup = loop_timer(loop, write_unnamed, n);
	n->review = loop_timer(loop, review, n);
	n->run_dir = run_dir;
	load_checkpoint(n);
	return n;
}

void netpol_log_free(struct netpol_log *n)
{
	listen_if(n, false);
	loop_watch_free(n->count);
	loop_watch_free(n->lookup);
	loop_watch_free(n->review);
	senders_fini(&n->senders);
	counted_fini(&n->counted);
	free(n->denied);
	free(n);
}
