/* SPDX-License-Identifier: Apache-2.0 */
#include "core/change/named.h"

void named_add(struct named *all, const struct peer *p)
{
	if (all->n < NAMED_MAX)
		all->first[all->n] = p;
	all->n++;
}

void named_format(const struct netconf *net, const struct named *all, struct text *t)
{
	const bool lead = netconf_leads6(net);
	char ip[IP_STRLEN];

	for (size_t i = 0; i < MIN(all->n, (size_t)NAMED_MAX); i++)
		text_add(t, "%s%s", i ? ", " : "",
			 ip_format(&all->first[i]->lease.half[lead].public_ip, ip));
	if (all->n > NAMED_MAX)
		text_add(t, " and %zu more", all->n - NAMED_MAX);
}
