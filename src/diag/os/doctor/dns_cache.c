/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/dns_cache.h"

#include <ifaddrs.h>
#include <string.h>

#include "model/service.h"
#include "os/sockaddr.h"

/* Returns the IP address in `a`, or an unset address if pods cannot send queries to it. */
static struct ip address_of(const union sockaddr_ip *a)
{
	if (!a || (a->any.sa_family != AF_INET && a->any.sa_family != AF_INET6))
		return (struct ip){0};
	if (a->any.sa_family == AF_INET6 && IN6_IS_ADDR_LINKLOCAL(&a->v6.sin6_addr))
		return (struct ip){0};
	return sockaddr_address(a);
}

size_t dns_cache_addresses(struct ip ret[DNS_CACHE_ADDRESSES_MAX])
{
	struct ifaddrs *all = NULL;
	size_t n = 0;

	if (getifaddrs(&all) < 0)
		return 0;
	for (const struct ifaddrs *i = all; i && n < DNS_CACHE_ADDRESSES_MAX; i = i->ifa_next) {
		const struct ip ip = address_of((const void *)i->ifa_addr);

		if (ip_is_set(&ip) && strcmp(i->ifa_name, SERVICE_DNS_CACHE_LINK) == 0)
			ret[n++] = ip;
	}
	freeifaddrs(all);
	return n;
}
