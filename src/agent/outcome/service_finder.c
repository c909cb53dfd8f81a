/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/outcome/service_finder.h"

#include "core/outcome/service_suspect.h"
#include "os/probe/kube_proxy.h"

/* The interval between searches for an unknown Service. A search is due in each regular round, but
 * not in a retry. */
#define SEARCH_EVERY_MS (OBSERVATION_EVERY_MS - 5000)

static void on_found(void *arg, const struct probed_service *service)
{
	struct service_finder *f = arg;
	const uint64_t now_ms = loop_now_ms(f->loop);
	const bool was_known = f->check.service.state == SERVICE_FOUND;

	service_check_take_lookup(&f->check, service, now_ms);
	if (f->check.id != SERVICE_SUSPECT)
		f->due_ms = now_ms + service_check_lookup_delay_ms(&f->check);
	f->fn(f->arg, !was_known && f->check.service.state == SERVICE_FOUND);
}

void service_finder_look_up(struct service_finder *f)
{
	const struct service_check *c = &f->check;
	const struct service_query query = {
		.id = c->id,
		.suspect = f->suspect,
		.is_routine = c->id == SERVICE_DNS && c->service.state != SERVICE_UNANSWERED &&
			      !service_check_is_failing(c),
	};

	f->source_ops->find_service(f->source, &query, on_found, f);
}

static bool is_due(const struct service_finder *f)
{
	/* Skip a failing check, because it already gets a lookup after each probe. */
	return f->check.service.state != SERVICE_FOUND && !service_check_is_failing(&f->check) &&
	       loop_now_ms(f->loop) >= f->due_ms;
}

void service_finder_seek(struct service_finder *f)
{
	if (is_due(f))
		service_finder_look_up(f);
}

static void on_missed(void *suspects, const struct service_attempt *attempt)
{
	service_suspects_add(suspects, attempt);
}

void service_finder_seek_suspect(struct service_finder *f, const struct ip *api,
				 const struct ip *dns, const struct cidr *network,
				 const struct node_pods *pods)
{
	struct service_suspects suspects = service_suspects_begin(api, network, &f->suspect);

	if (!is_due(f))
		return;
	f->due_ms = loop_now_ms(f->loop) + SEARCH_EVERY_MS;
	suspects.clients = pods;
	suspects.dns = *dns;
	kube_proxy_list_missed(!ip_is_v4(api), on_missed, &suspects);
	f->check.has_stray_query = suspects.has_stray_query;
	f->check.stray_service = suspects.stray_service;
	f->suspect = service_suspects_choose(&suspects);
	if (ip_is_set(&f->suspect.ip))
		service_finder_look_up(f);
}
