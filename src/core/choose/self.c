/* SPDX-License-Identifier: Apache-2.0 */
#include "core/choose/self.h"

bool self_learn(struct self *s, const struct uplink_hints *hints)
{
	bool other = false;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (ip_eq(&hints->given[v6], &s->hints.given[v6]))
			continue;
		other = true;
		s->taken_back[v6] =
			ip_is_set(&hints->given[v6]) ? (struct ip){0} : s->hints.given[v6];
	}
	s->hints = *hints;
	return other;
}

void self_prefer(const struct self *s, const struct ifaces *ifaces, struct uplink_flags *p)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct ip last = p->last ? p->last->public_ip[v6] : (struct ip){0};
		const struct ip known[ADDRESS_KNOWN_MAX] = {
			last, s->hints.published[v6], s->saved.half[v6].public_ip,
			ifaces->tunnel
				[v6], /* the source address of our overlay link, or flannel's */
		};

		/* An address in the Node's annotation overrides the flag, as in flannel. */
		if (ip_is_set(&s->hints.given[v6]))
			p->public_ip[v6] = s->hints.given[v6];
		for (size_t i = 0; i < ADDRESS_KNOWN_MAX; i++) {
			if (ip_is_set(&p->public_ip[v6]) || !ip_eq(&known[i], &s->taken_back[v6]))
				p->known[v6][i] = known[i];
		}
		p->internal[v6] = s->hints.internal[v6];
	}
}
