/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/policies.h"

#include <stdlib.h>
#include <string.h>

#include "agent/kube/watch.h"
#include "base/log.h"
#include "wire/kube/netpol.h"

struct one {
	struct kube_policies *p;
	enum netpol_kind kind;
	struct kube_watch *watch; /* NULL = not watched */
	struct kube_watch_resource resource;
	char selector[KUBE_NAME_SIZE + 150];
	bool refused;
};

struct kube_policies {
	const struct source_conf *conf;
	struct kube_client *client;
	const char *node;
	struct one of[NETPOL_KIND__COUNT];
	unsigned wanted, outdated; /* kinds */
	bool up, enforced;
	struct loop_watch *follow;
	struct arena arena; /* for one object */
};

static void report(struct one *one, struct netpol_news news)
{
	const struct kube_policies *p = one->p;

	news.kind = one->kind;
	if (p->wanted & ~p->outdated & NETPOL_BIT(one->kind))
		p->conf->fn(p->conf->arg, &(struct event){.type = EVENT_NETPOL, .netpol = &news});
}

static void on_begin(void *arg)
{
	report(arg, (struct netpol_news){NETPOL_NEWS_BEGIN});
}

static void on_listed(void *arg)
{
	struct one *one = arg;

	one->refused = false;
	report(one, (struct netpol_news){NETPOL_NEWS_END});
}

static void on_bad(void *arg, const struct kube_node *n, const char *problem)
{
	(void)arg, (void)n;
	log_warn("policy.malformed", "problem=\"%s\"", problem);
}

static void on_object(void *arg, const struct kube_read *r)
{
	struct one *one = arg;
	struct netpol_item item;
	const int is = kube_netpol_decode(one->kind, r->bytes, &one->p->arena, &item);
	const bool gone = is == KUBE_NETPOL_NONE || r->event == KUBE_EVENT_DELETED;

	if (is < 0)
		on_bad(one, &r->node,
		       arena_printf(&one->p->arena, "%s %s has no valid name", one->resource.kind,
				    TEXT_ESCAPED(r->node.name)));
	else
		report(one, (struct netpol_news){gone ? NETPOL_NEWS_GONE : NETPOL_NEWS_PUT,
						 .item = &item});
	arena_reset(&one->p->arena);
}

static void on_refused(void *arg, const struct kube_status *status, const char *problem)
{
	struct one *one = arg;
	const bool forbidden = status->code == 403;
	char words[400];

	if (forbidden)
		text_add(&TEXT(words), "the agent's ServiceAccount may not list and watch %s",
			 one->resource.plural);
	else
		text_add(&TEXT(words), "the API server does not give the %s: %s",
			 one->resource.plural, problem);
	if (!one->refused)
		log_warn("policy.refused", "why=\"%s\"", words);
	one->refused = true;
	report(one,
	       (struct netpol_news){NETPOL_NEWS_REFUSED, .forbidden = forbidden, .problem = words});
}

static void start(struct one *one)
{
	const struct kube_netpol_resource *r = &kube_netpol_resources[one->kind];
	const struct kube_policies *p = one->p;

	one->selector[0] = '\0';
	kube_netpol_selector(one->kind, p->node, &TEXT(one->selector));
	one->resource = (struct kube_watch_resource){
		r->kind, r->plural, r->path, one->selector, on_object, on_refused, p->enforced};
	one->watch = kube_watch_new(
		&(struct kube_watch_conf){
			.loop = p->conf->loop,
			.client = p->client,
			.resource = &one->resource,
			.seed = p->conf->seed + 2ull * one->kind,
			.begin = on_begin,
			.listed = on_listed,
			.bad = on_bad,
			.arg = one,
		},
		KUBE_WATCH_FULL);
}

/* From the loop, because a watch must not be freed in its own callback. */
static void follow(void *arg)
{
	struct kube_policies *p = arg;

	for (struct one *one = p->of; one < p->of + NETPOL_KIND__COUNT; one++) {
		const unsigned bit = NETPOL_BIT(one->kind);

		if (p->outdated & bit)
			kube_watch_free(TAKE_PTR(one->watch));
		p->outdated &= ~bit;
		if (!p->up || !(p->wanted & bit))
			continue;
		if (!one->watch)
			start(one);
		kube_watch_up(one->watch);
	}
}

void kube_policies_want(struct kube_policies *p, unsigned kinds)
{
	if (kinds == p->wanted)
		return;
	p->outdated |= p->wanted & ~kinds;
	p->wanted = kinds;
	loop_timer_at(p->follow, 0);
}

void kube_policies_set_enforced(struct kube_policies *p, bool enforced)
{
	if (p->enforced == enforced)
		return;
	p->enforced = enforced;
	for (struct one *one = p->of; one < p->of + NETPOL_KIND__COUNT; one++) {
		one->resource.urgent = enforced;
		if (one->refused) /* it may be in a long backoff */
			p->outdated |= NETPOL_BIT(one->kind);
	}
	loop_timer_at(p->follow, 0);
}

void kube_policies_up(struct kube_policies *p)
{
	if (!p->up && p->wanted)
		loop_timer_at(p->follow, 0);
	p->up = true;
}

void kube_policies_lost(struct kube_policies *p)
{
	p->up = false;
	for (struct one *one = p->of; one < p->of + NETPOL_KIND__COUNT; one++) {
		if (one->watch)
			kube_watch_lost(one->watch);
	}
}

void kube_policies_restart(struct kube_policies *p)
{
	p->outdated = ~0u;
	loop_timer_at(p->follow, 0);
}

struct kube_policies *kube_policies_new(const struct source_conf *conf, struct kube_client *client,
					const char *node)
{
	struct kube_policies *p = MUST(calloc(1, sizeof(*p)));

	*p = (struct kube_policies){conf, client, node,
				    .follow = loop_timer(conf->loop, follow, p)};
	for (enum netpol_kind kind = 0; kind < NETPOL_KIND__COUNT; kind++)
		p->of[kind] = (struct one){p, kind};
	return p;
}

void kube_policies_free(struct kube_policies *p)
{
	if (!p)
		return;
	for (size_t i = 0; i < NETPOL_KIND__COUNT; i++)
		kube_watch_free(p->of[i].watch);
	loop_watch_free(p->follow);
	arena_fini(&p->arena);
	free(p);
}
