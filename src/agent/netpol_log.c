/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/netpol_log.h"

#include <stdlib.h>

#include "base/log.h"
#include "core/netpol/say.h"
#include "os/clock.h"
#include "os/kernel/flows.h"

#define COUNT_SHARE \
	200 /* the next read of the counters waits this multiple of the last one's time */
#define COUNT_MS     1000
#define RETRY_MS     30000
#define DENIED_MAX   128
#define LOG_AGAIN_MS 60000 /* of the same connection */
#define LOG_BURST    20	   /* lines in LOG_BURST_MS */
#define LOG_BURST_MS 10000

struct denied {
	struct netpol_flow flow;
	uint64_t seen_ms, logged_ms;
	bool other_source; /* than the address of the pod that has sent it */
};

struct netpol_log {
	struct loop *loop;
	struct netpol *np;
	struct netpol_agent_calls calls;

	struct nlsock log;
	struct loop_watch *log_watch;
	uint64_t listen_ms; /* not before */
	struct denied *denied;
	uint64_t burst_ms;
	unsigned n_in_burst;
	struct loop_watch *count;
	uint64_t count_ms; /* not before */

	struct err problem;
};

/* A new one takes the place of the oldest. */
static struct denied *remember(struct netpol_log *n, const struct netpol_flow *flow)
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

static bool may_log(struct netpol_log *n, struct denied *d)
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

static void on_denied(void *arg, const struct netpol_packet *packet)
{
	const struct netpol_flow *flow = &packet->flow;
	const uint32_t port = packet->ifindex;
	struct netpol_log *n = arg;
	const struct own *own = netpol_own(n->np);
	const struct say_names names = {own, n->calls.node, n->calls.arg};
	const struct own_verdict v = own && !port ? own_judge(own, flow) : (struct own_verdict){0};
	struct denied *d = remember(n, flow);
	char line[900] = "";

	d->seen_ms = loop_now_ms(n->loop);
	d->other_source = port;
	if (port ? !own || !say_bridge_denied(&names, packet, &TEXT(line)) : !v.denied)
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
	struct netpol_log *n = arg;

	(void)fd;
	flows_hear(&n->log, on_denied, n);
	loop_timer_at(n->count, n->count_ms);
}

/* The counters are in the chains. The status must not say 0 beside a drop in the log. */
static void count(void *arg)
{
	struct netpol_log *n = arg;
	const uint64_t began_ms = clock_ms();

	n->calls.event(n->calls.arg,
		       &(struct event){.type = EVENT_NETPOL,
				       .netpol = &(struct netpol_news){NETPOL_NEWS_DENIED}});
	n->count_ms = loop_now_ms(n->loop) + COUNT_MS + COUNT_SHARE * (clock_ms() - began_ms);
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

void netpol_log_print(const struct netpol_log *n, FILE *out)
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

void netpol_log_follow(struct netpol_log *n)
{
	listen_if(n, n->np->has_tables);
}

void netpol_log_conditions(const struct netpol_log *n, struct conditions *ret)
{
	if (n->problem.text[0])
		conditions_add(
			ret, CONDITION_POLICY_LOG_FAILED,
			"connections that NetworkPolicies deny are counted, but not logged: %s",
			n->problem.text);
}

struct netpol_log *netpol_log_new(struct loop *loop, struct netpol *np,
				  const struct netpol_agent_calls *c)
{
	struct netpol_log *n = MUST(calloc(1, sizeof(*n)));

	*n = (struct netpol_log){loop, np, *c, NLSOCK_CLOSED};
	n->count = loop_timer(loop, count, n);
	return n;
}

void netpol_log_free(struct netpol_log *n)
{
	listen_if(n, false);
	loop_watch_free(n->count);
	free(n->denied);
	free(n);
}
