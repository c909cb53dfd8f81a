/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/observation.h"

static bool is_conclusive(enum service_reply reply)
{
	return reply != SERVICE_REPLY_UNKNOWN && reply != SERVICE_REPLY_DENIED;
}

struct observation observation_choose(enum round_probe_id id, const struct round *canary,
				      const struct round *node)
{
	const struct round_probe *of_canary = &canary->of[id], *of_node = &node->of[id];

	if (!is_conclusive(of_canary->reply) && of_node->reply != SERVICE_REPLY_UNKNOWN)
		return (struct observation){OUTCOME_BY_NODE, *of_node};
	if (of_canary->reply == SERVICE_REPLY_UNKNOWN)
		return (struct observation){OUTCOME_BY_NOBODY};
	return (struct observation){OUTCOME_BY_CANARY, *of_canary, of_node->reply};
}

bool observation_needs_node(const struct round *canary)
{
	for (enum round_probe_id id = 0; id < ROUND_CANARY_PROBES; id++) {
		if (!round_is_expected(id, canary->of[id].reply))
			return true;
	}
	return canary->of[ROUND_API].reply == SERVICE_REPLY_UNKNOWN ||
	       canary->of[ROUND_INSIDE_NAME].reply == SERVICE_REPLY_UNKNOWN;
}

bool observation_has_failed(enum round_probe_id id, const struct observation *o)
{
	/* A firewall that drops the node's own packets may pass those of pods. */
	if (o->by == OUTCOME_BY_NODE && o->probe.reply == SERVICE_REPLY_BLOCKED)
		return false;
	return is_conclusive(o->probe.reply) && !round_is_expected(id, o->probe.reply);
}

bool observation_is_only_for_pods(enum round_probe_id id, const struct observation *o)
{
	return o->of_node != SERVICE_REPLY_UNKNOWN && round_is_expected(id, o->of_node);
}

struct outcome_probe observation_probe(const struct observation *o)
{
	const struct round_probe *p = &o->probe;

	return (struct outcome_probe){p->from.ip, p->to.ip, p->to.port,
				      p->name[0] ? p->name : NULL};
}

void observation_make_unknown(struct outcome *o, const char *reason)
{
	if (o->state == OUTCOME_OK)
		*o = (struct outcome){.reason = reason, .observer = o->observer};
}
