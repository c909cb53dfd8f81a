/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/netpol.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "core/netpol/netpol.h"
#include "core/netpol/say.h"
#include "os/child.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/flows.h"
#include "wire/netpol_file.h"

#define RECHECK_SHARE 20  /* so many times as long as it took, the next one waits */
#define COUNT_SHARE   200 /* the same for reading the counters */
#define COUNT_MS      1000
#define ANSWER_MS     10 /* a plugin that waits gets its answer first */
#define ANNOUNCE_MS   5	 /* the same for telling other nodes */
#define RETRY_MS      30000
#define SAVE_MS	      1000
#define SAVE_ITEMS    5	   /* for so many, a save waits one more ms */
#define SAVE_BYTES    8192 /* of one write */
#define DENIED_MAX    128
#define LOG_AGAIN_MS  60000 /* of the same connection */
#define LOG_BURST     20    /* lines in LOG_BURST_MS */
#define LOG_BURST_MS  10000

struct denied {
	struct netpol_flow flow;
	uint64_t seen_ms, logged_ms;
	bool other_source; /* than the address of the pod that has sent it */
};

struct netpol_agent {
	struct loop *loop;
	const struct opts *opts;
	struct netpol *np;
	source_event_fn *fn;
	review_node_fn *node;
	netpol_announce_fn *announce_fn;
	void *arg;
	struct fast_agent *fast;

	struct nlsock log;
	struct loop_watch *log_watch;
	uint64_t listen_ms; /* not before */
	struct denied *denied;
	uint64_t burst_ms;
	unsigned n_in_burst;
	struct loop_watch *count;
	uint64_t count_ms; /* not before */

	struct loop_watch *recheck;
	uint64_t n_rechecks, recheck_ms;

	struct loop_watch *announce;
	bool announce_armed;

	struct loop_watch *save;
	struct child *child;
	uint64_t saved_version;
	bool save_armed;

	struct err log_problem, recheck_problem, save_problem;
};

/* ---- denied connections ---- */

/* A new one takes the place of the oldest. */
static struct denied *remember(struct netpol_agent *n, const struct netpol_flow *flow)
{
	struct denied *oldest;

	if (!n->denied)
		n->denied = MUST(calloc(DENIED_MAX, sizeof(*n->denied)));
	oldest = n->denied;
	for (struct denied *d = n->denied; d < n->denied + DENIED_MAX; d++) {
		if (netpol_flow_eq(&d->flow, flow))
			return d;
		if (d->seen_ms < oldest->seen_ms)
			oldest = d;
	}
	*oldest = (struct denied){*flow};
	return oldest;
}

static bool may_log(struct netpol_agent *n, struct denied *d)
{
	if (d->seen_ms - n->burst_ms >= LOG_BURST_MS) {
		n->burst_ms = d->seen_ms;
		n->n_in_burst = 0;
	}
	if ((d->logged_ms && d->seen_ms - d->logged_ms < LOG_AGAIN_MS) ||
	    n->n_in_burst == LOG_BURST)
		return false;
	n->n_in_burst++;
	d->logged_ms = d->seen_ms;
	return true;
}

static void on_denied(void *arg, const struct netpol_flow *flow, uint32_t port)
{
	struct netpol_agent *n = arg;
	const struct own *own = netpol_own(n->np);
	const struct say_names names = {own, n->node, n->arg};
	const struct own_verdict v = own && !port ? own_judge(own, flow) : (struct own_verdict){0};
	struct denied *d = remember(n, flow);
	char line[900] = "";

	d->seen_ms = loop_now_ms(n->loop);
	d->other_source = port;
	if (port ? !own || !say_other_source(&names, flow, port, &TEXT(line)) : !v.denied)
		return; /* pods or policies have changed since */
	if (!may_log(n, d))
		return;
	if (!port)
		say_denied(&names, flow, &v, &TEXT(line));
	if (n->np->mode == NETPOL_ON)
		log_info("policy.dropped", "%s", line);
	else
		log_info("policy.would_drop", "%s", line);
}

static void on_log(void *arg, int fd)
{
	struct netpol_agent *n = arg;

	(void)fd;
	flows_hear(&n->log, on_denied, n);
	loop_timer_at(n->count, n->count_ms);
}

/* The counters are in the chains. The status must not say 0 beside a drop in the log. */
static void count(void *arg)
{
	struct netpol_agent *n = arg;
	const uint64_t began_ms = clock_ms();

	n->fn(n->arg, &(struct event){.type = EVENT_NETPOL,
				      .netpol = &(struct netpol_news){NETPOL_NEWS_DENIED}});
	n->count_ms = loop_now_ms(n->loop) + COUNT_MS + COUNT_SHARE * (clock_ms() - began_ms);
}

static void listen_if(struct netpol_agent *n, bool wanted)
{
	if (!wanted) {
		loop_watch_free(TAKE_PTR(n->log_watch));
		nlsock_close(&n->log);
		n->log_problem.text[0] = '\0';
	} else if (!n->log_watch && loop_now_ms(n->loop) >= n->listen_ms) {
		n->log_problem.text[0] = '\0';
		if (flows_listen(&n->log, &n->log_problem) == 0)
			n->log_watch = loop_readable(n->loop, n->log.fd, on_log, n);
		else
			n->listen_ms = loop_now_ms(n->loop) + RETRY_MS;
	}
}

void netpol_agent_denied(const struct netpol_agent *n, FILE *out)
{
	char from[IP_STRLEN], to[IP_STRLEN];

	for (size_t i = 0; n->denied && i < DENIED_MAX && n->denied[i].seen_ms; i++) {
		const struct denied *d = &n->denied[i];

		if (d->other_source)
			continue;
		fprintf(out, "%s %s %u %u %llu\n", ip_format(&d->flow.from, from),
			ip_format(&d->flow.to, to), d->flow.protocol, d->flow.port,
			(unsigned long long)(loop_now_ms(n->loop) - d->seen_ms) / 1000);
	}
}

/* ---- old connections ---- */

static bool is_denied(void *own, const struct flows_connection *c)
{
	const struct netpol_flow back = {c->flow.to, c->flow.from, c->flow.protocol, c->from_port};

	return c->open && (own_judge(own, &c->flow).denied ||
			   (c->picked_up && own_is_answer(own, &c->flow, c->from_port) &&
			    own_judge(own, &back).denied));
}

static void recheck(void *arg)
{
	struct netpol_agent *n = arg;
	const struct own *own = netpol_own(n->np);
	const uint64_t began_ms = clock_ms();
	int r;

	n->recheck_problem.text[0] = '\0';
	if (n->np->mode != NETPOL_ON || !n->np->has_tables)
		return;
	if (!own || n->np->dirty) { /* the kernel has other policies than the agent */
		loop_timer_at(n->recheck, loop_now_ms(n->loop) + SAVE_MS);
		return;
	}
	r = flows_each(is_denied, (void *)own, &n->recheck_problem);
	n->recheck_ms =
		loop_now_ms(n->loop) + (r < 0 ? RETRY_MS : RECHECK_SHARE * (clock_ms() - began_ms));
	if (r < 0)
		loop_timer_at(n->recheck, n->recheck_ms);
	if (r != 0)
		fast_agent_doubt(n->fast);
	if (r > 0)
		log_info("policy.ended", "connections=%d", r);
}

/* ---- new pods ---- */

static void announce(void *arg)
{
	struct netpol_agent *n = arg;
	const char *text = netpol_announce(n->np, loop_now_ms(n->loop));

	n->announce_armed = false;
	if (text)
		n->announce_fn(n->arg, text);
}

/* After a failure the pod starts all the same: the recheck follows, or its note. */
void netpol_agent_start_pod(struct netpol_agent *n, const struct netpol_item *pod)
{
	if (netpol_must_forget(n->np, pod, loop_now_ms(n->loop)))
		flows_forget(pod->ip, &n->recheck_problem);
}

/* ---- the saved state ---- */

struct saving {
	struct file_new file;
	struct arena arena; /* for one item */
	uint8_t bytes[SAVE_BYTES];
	size_t n;
};

static int flush(struct saving *s)
{
	const size_t n = s->n;

	s->n = 0;
	return file_new_write(&s->file, s->bytes, n);
}

static int put(struct saving *s, struct pb_bytes bytes)
{
	int r = s->n + bytes.n > SAVE_BYTES ? flush(s) : 0;

	if (bytes.n <= SAVE_BYTES) {
		memcpy(s->bytes + s->n, bytes.p, bytes.n);
		s->n += bytes.n;
	} else if (r == 0) {
		r = file_new_write(&s->file, bytes.p, bytes.n);
	}
	arena_reset(&s->arena);
	return r;
}

/* Runs in the child, or in the agent when it ends. */
static int write_out(void *arg, struct err *err)
{
	const struct netpol_agent *n = arg;
	const unsigned kinds = netpol_needs(n->np);
	const struct netpol_item *item;
	char path[FILE_PATH_SIZE];
	struct saving s = {0};
	int r;

	file_in_dir(n->opts->state_dir, NETPOL_SAVED_NAME, path);
	if (!kinds)
		return file_remove(path, err);
	r = file_new_open_secret(path, 0600, &s.file, err);
	if (r < 0)
		return r;
	r = put(&s, netpol_file_head(&s.arena));
	for (size_t at = 0; r == 0 && (item = netpol_next_to_save(n->np, &at));)
		r = put(&s, netpol_file_item(item, &s.arena));
	if (r == 0)
		r = put(&s, netpol_file_tail(kinds, &s.arena));
	if (r == 0)
		r = flush(&s);
	arena_fini(&s.arena);
	if (r == 0)
		return file_new_commit(&s.file, err);
	file_new_drop(&s.file);
	return err_set(err, r, "cannot write %s: %s", path, strerror(-r));
}

static void save_in(struct netpol_agent *n, uint64_t ms)
{
	n->save_armed = true;
	loop_timer_at(n->save, loop_now_ms(n->loop) + ms);
}

static void on_written(void *arg, int code, const struct err *err)
{
	struct netpol_agent *n = arg;

	n->child = NULL;
	n->save_problem = code ? *err : (struct err){""};
	if (code) {
		n->saved_version = 0;
		save_in(n, RETRY_MS);
	}
	netpol_agent_follow(n);
}

static bool is_unsaved(const struct netpol_agent *n)
{
	return netpol_version(n->np) && netpol_version(n->np) != n->saved_version;
}

static void save(void *arg)
{
	struct netpol_agent *n = arg;
	struct err err;

	n->save_armed = false;
	if (!is_unsaved(n))
		return;
	n->saved_version = netpol_version(n->np);
	n->child = child_start(&(struct child_conf){n->loop, write_out, on_written, n}, &err);
	if (!n->child)
		on_written(n, -ECHILD, &err);
}

static void on_saved_item(void *arg, const struct netpol_item *item)
{
	const struct netpol_agent *n = arg;

	n->fn(n->arg,
	      &(struct event){.type = EVENT_NETPOL,
			      .netpol = &(struct netpol_news){NETPOL_NEWS_PUT, item->kind, item}});
}

void netpol_agent_load(struct netpol_agent *n)
{
	struct err err = {"it is damaged, or of a later version"};
	struct netpol_news news = {NETPOL_NEWS_SAVED};
	char path[FILE_PATH_SIZE];
	uint8_t *bytes = NULL;
	size_t n_bytes = 0;
	int r;

	file_in_dir(n->opts->state_dir, NETPOL_SAVED_NAME, path);
	if (n->np->mode == NETPOL_OFF) {
		file_remove(path, NULL); /* it would be outdated when it is needed */
		return;
	}
	r = file_load(path, LIMIT_NETPOL_FILE_BYTES, &bytes, &n_bytes, &err);
	if (r == 0)
		news.kinds = netpol_file_read((struct pb_bytes){bytes, n_bytes}, on_saved_item, n);
	free(bytes);
	if (news.kinds)
		n->fn(n->arg, &(struct event){.type = EVENT_NETPOL, .netpol = &news});
	else if (r != -ENOENT)
		log_warn("policy.saved_unused", "file=%s why=\"%s\"", TEXT_VALUE(path), err.text);
}

/* ---- going back ---- */

void netpol_agent_give_up(struct netpol_agent *n)
{
	const struct netpol_news off = {NETPOL_NEWS_MODE, .mode = NETPOL_OFF};

	if (!n->np->has_tables && !n->np->tables_seen)
		return;
	log_warn("policy.given_up",
		 "why=\"the DaemonSet goes back to a version without NetworkPolicies\"");
	n->fn(n->arg, &(struct event){.type = EVENT_NETPOL, .netpol = &off});
}

/* ---- life ---- */

void netpol_agent_follow(struct netpol_agent *n)
{
	listen_if(n, n->np->has_tables);
	if (n->n_rechecks != n->np->n_rechecks) {
		n->n_rechecks = n->np->n_rechecks;
		loop_timer_at(n->recheck, MAX(n->recheck_ms, loop_now_ms(n->loop) + ANSWER_MS));
	}
	if (n->np->has_tables && n->np->early.stale && !n->announce_armed) {
		n->announce_armed = true;
		loop_timer_at(n->announce, loop_now_ms(n->loop) + ANNOUNCE_MS);
	}
	if (is_unsaved(n) && !n->save_armed && !n->child)
		save_in(n, SAVE_MS + n->np->store.n / SAVE_ITEMS);
}

void netpol_agent_conditions(const struct netpol_agent *n, struct conditions *ret)
{
	if (n->log_problem.text[0])
		conditions_add(
			ret, CONDITION_POLICY_LOG_FAILED,
			"connections that NetworkPolicies deny are counted, but not logged: %s",
			n->log_problem.text);
	if (n->recheck_problem.text[0])
		conditions_add(ret, CONDITION_POLICY_RECHECK_FAILED,
			       "connections go on that NetworkPolicies no longer allow: %s",
			       n->recheck_problem.text);
	if (n->save_problem.text[0] && n->np->has_tables)
		conditions_add(
			ret, CONDITION_POLICY_SAVE_FAILED,
			"NetworkPolicies cannot be saved, so after a reboot pods wait for the API "
			"server: %s",
			n->save_problem.text);
}

struct netpol_agent *netpol_agent_new(struct loop *loop, const struct opts *o, struct brain *b,
				      const struct netpol_agent_calls *c)
{
	struct netpol_agent *n = MUST(calloc(1, sizeof(*n)));

	*n = (struct netpol_agent){loop,	o,	brain_netpol(b), c->event,     c->node,
				   c->announce, c->arg, c->fast,	 NLSOCK_CLOSED};
	n->count = loop_timer(loop, count, n);
	n->recheck = loop_timer(loop, recheck, n);
	n->announce = loop_timer(loop, announce, n);
	n->save = loop_timer(loop, save, n);
	return n;
}

void netpol_agent_free(struct netpol_agent *n)
{
	struct err err;

	if (!n)
		return;
	if (n->child)
		n->saved_version = 0; /* it may be killed before it is done */
	if (is_unsaved(n) && write_out(n, &err) < 0)
		log_warn("policy.not_saved", "why=\"%s\"", err.text);
	child_free(n->child);
	listen_if(n, false);
	loop_watch_free(n->count);
	loop_watch_free(n->recheck);
	loop_watch_free(n->announce);
	loop_watch_free(n->save);
	free(n->denied);
	free(n);
}
