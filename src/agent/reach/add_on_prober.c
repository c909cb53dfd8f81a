/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/reach/add_on_prober.h"

#include <netinet/in.h>

#include "os/file.h"

#define ANSWER_MS 4000 /* CoreDNS gives each upstream server 2 s */
#define FIRST_MS  6000 /* after the first query to the DNS Service */

static void query_outside(struct add_on_prober *p, const struct ip *to, uint16_t port)
{
	const struct service_prober *dns = p->dns;
	const struct cidr *subnet = &planner_own(dns->planner)->half[!ip_is_v4(to)].subnet;

	p->probe = service_check_probe(&dns->check, subnet, dns->pods,
				       dns->probe.number + SERVICE_PROBE_PORTS / 2);
	p->probe.to = *to;
	p->probe.to_port = port;
	p->probe.question = SERVICE_QUESTION_OUTSIDE;
	p->query = service_probe_query(&p->probe);
	p->queried_ms = p->sent_ms;
}

/* Examines a DNS pod of this node, which no policy hides from it. Without one, it asks the
 * Service. */
static void examine_dns(struct add_on_prober *p)
{
	const struct service_check *check = &p->dns->check;
	const uint16_t port = check->service.target_port;
	const struct node_pod *pod = port ? node_pods_dns_server(p->dns->pods, p->turn) : NULL;
	const uint64_t age_ms = p->queried_ms ? p->sent_ms - p->queried_ms : UINT64_MAX;
	const bool is_due = add_ons_is_outside_due(&p->add_ons, pod, age_ms);

	if (pod) {
		const struct netpol_flow query = {
			.to = pod->ip, .protocol = IPPROTO_UDP, .port = port};

		text_add(&TEXT(p->round.dns_pod), "%s", pod->name);
		planner_find_dns_denial(p->dns->planner, &query, &TEXT(p->round.deniers));
		if (is_due)
			query_outside(p, &pod->ip, port);
	} else if (is_due && check->outcome.state == OUTCOME_OK) {
		query_outside(p, &check->service.cluster_ip, check->service.port);
	}
}

static void on_send(void *arg)
{
	struct add_on_prober *p = arg;
	const struct planner *planner = p->dns->planner;

	p->sent_ms = loop_now_ms(p->dns->loop);
	if (planner_phase(planner) != PHASE_RUN || !planner_has_pods(planner)) {
		p->add_ons = (struct add_ons){0};
		loop_timer_about(p->send, p->sent_ms + FIRST_MS, SERVICE_CHECK_EVERY_MS);
		return;
	}
	p->round = (struct add_ons_round){0};
	p->proxy = service_probe_ask_kube_proxy();
	examine_dns(p);
	loop_timer_at(p->collect, p->sent_ms + ANSWER_MS);
}

static void on_collect(void *arg)
{
	struct add_on_prober *p = arg;
	const struct node_pod *proxy_pod = node_pods_kube_proxy(p->dns->pods);
	const char *run_dir = p->dns->check.run_dir;
	struct add_ons_round *r = &p->round;

	r->proxy = service_probe_end_kube_proxy(&p->proxy);
	r->is_proxy_pod_unready = proxy_pod && !proxy_pod->is_ready;
	r->has_proxy_worked = service_prober_has_worked(run_dir, SERVICE_WORKED_PROXY,
							r->proxy == SERVICE_REPLY_ARRIVED);
	if (p->query >= 0)
		r->outside = service_probe_end_query(&p->query, &p->probe);
	r->has_outside_worked = service_prober_has_worked(run_dir, SERVICE_WORKED_OUTSIDE,
							  add_ons_is_resolved(r->outside));
	p->turn += add_ons_is_resolved(r->outside);
	loop_timer_at(p->send, p->sent_ms + add_ons_take(&p->add_ons, r));
	if (r->dns_pod[0] && r->outside == SERVICE_REPLY_NONE)
		service_prober_refresh(p->dns); /* its pods may have another port by now */
	control_poll(p->dns->control);
}

void add_on_prober_open(struct add_on_prober *p, struct service_prober *dns)
{
	*p = (struct add_on_prober){.dns = dns, .proxy = {-1, -1}, .query = -1};
	p->send = loop_timer(dns->loop, on_send, p);
	p->collect = loop_timer(dns->loop, on_collect, p);
	loop_timer_at(p->send, loop_now_ms(dns->loop) + FIRST_MS);
}

void add_on_prober_close(struct add_on_prober *p)
{
	if (!p->dns)
		return;
	loop_watch_free(p->send);
	loop_watch_free(p->collect);
	file_close(&p->proxy.health);
	file_close(&p->proxy.metrics);
	file_close(&p->query);
}
