/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/outcome/add_on_prober.h"

#include <netinet/in.h>

#include "os/file.h"

#define ANSWER_MS 4000
/* The delay of the first round, so that it comes after the first lookup of the DNS Service. */
#define FIRST_MS  6000

static void on_send(void *arg)
{
	struct add_on_prober *p = arg;
	const struct planner *planner = p->prober->planner;

	p->sent_ms = loop_now_ms(p->prober->loop);
	if (planner_phase(planner) != PHASE_RUN || !planner_has_pods(planner)) {
		p->add_ons = (struct add_ons){0};
		loop_timer_about(p->send, p->sent_ms + FIRST_MS, OBSERVATION_EVERY_MS);
		return;
	}
	kube_proxy_begin_check(&p->proxy);
	loop_timer_at(p->collect, p->sent_ms + ANSWER_MS);
}

/* Writes the policies that block queries from all other namespaces to a DNS pod of this node. */
static void find_dns_denial(const struct prober *prober, struct text *ret)
{
	const uint16_t port = prober->services[SERVICE_DNS].check.service.target_port;
	const struct node_pod *pod = port ? node_pods_dns_server(prober->pods, 0) : NULL;

	if (pod)
		planner_find_dns_denial(
			prober->planner,
			&(struct netpol_flow){.to = pod->ip, .protocol = IPPROTO_UDP, .port = port},
			ret);
}

static void on_collect(void *arg)
{
	struct add_on_prober *p = arg;
	struct worked_files *files = &p->prober->files;
	const struct node_pod *proxy_pod = node_pods_kube_proxy(p->prober->pods);
	struct add_ons_round r = {.proxy = kube_proxy_end_check(&p->proxy),
				  .is_proxy_pod_unready = proxy_pod && !proxy_pod->is_ready};

	worked_files_update(files, WORKED_KUBE_PROXY, r.proxy == SERVICE_REPLY_ARRIVED);
	r.has_proxy_worked = files->worked.has[WORKED_KUBE_PROXY];
	find_dns_denial(p->prober, &TEXT(r.deniers));
	loop_timer_at(p->send, p->sent_ms + add_ons_take(&p->add_ons, &r));
	control_poll(p->prober->control);
}

void add_on_prober_open(struct add_on_prober *p, struct prober *prober)
{
	*p = (struct add_on_prober){.prober = prober, .proxy = {-1, -1}};
	p->send = loop_timer(prober->loop, on_send, p);
	p->collect = loop_timer(prober->loop, on_collect, p);
	loop_timer_at(p->send, loop_now_ms(prober->loop) + FIRST_MS);
}

void add_on_prober_close(struct add_on_prober *p)
{
	if (!p->prober)
		return;
	loop_watch_free(p->send);
	loop_watch_free(p->collect);
	file_close(&p->proxy.health);
	file_close(&p->proxy.metrics);
}
