/* SPDX-License-Identifier: Apache-2.0 */
#include "core/second.h"

#include <string.h>

#include "backend/backend.h"

/* Other nodes get the last lease a little later than this one, and send the old way until then. */
#define LINGER_MS 10000

void second_follow(struct second *s, const struct netconf *was, const struct netconf *is)
{
	if (backend_runs_beside(is, was)) {
		s->net = *was;
		s->end_ms = 0;
	} else if (!backend_runs_beside(is, &s->net)) {
		s->net.backend = BACKEND_NONE;
		s->end_ms = 0;
	}
}

void second_net(const struct second *s, const struct netconf *main, struct netconf *ret)
{
	*ret = *main;
	ret->second = true;
	ret->backend = s->net.backend;
	memcpy(ret->backend_conf, s->net.backend_conf, sizeof(ret->backend_conf));
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		ret->enabled[v6] = main->enabled[v6] && s->net.enabled[v6];
}

void second_needed(struct second *s, bool needed, uint64_t now_ms)
{
	if (needed || s->net.backend == BACKEND_NONE)
		s->end_ms = 0;
	else if (!s->end_ms)
		s->end_ms = now_ms + LINGER_MS;
}

bool second_ends(struct second *s, uint64_t now_ms)
{
	if (!s->end_ms || s->end_ms > now_ms)
		return false;
	s->net.backend = BACKEND_NONE;
	s->end_ms = 0;
	return true;
}
