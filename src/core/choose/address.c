/* SPDX-License-Identifier: Apache-2.0 */
#include "core/choose/address.h"

static bool is_usable(const struct iface_addr *a)
{
	const struct ip *ip = &a->cidr.ip;

	return !a->deprecated && (ip_is_global_unicast(ip) || ip_is_link_local(ip));
}

static bool is_inside(const struct cidr *network, const struct ip *ip)
{
	return cidr_is_set(network) && network->len < cidr_max_len(network) &&
	       cidr_contains(network, ip);
}

static bool is_virtual(const struct iface *link, const struct iface_addr *a,
		       const struct address_hints *hints)
{
	if (!a->permanent || a->cidr.len < cidr_max_len(&a->cidr))
		return false;
	for (size_t i = 0; i < link->n_addrs; i++) {
		if (is_inside(&link->addrs[i].cidr, &a->cidr.ip))
			return true;
	}
	/* The node's own address is gone for a moment, and the virtual one is still there. */
	return is_inside(&hints->last, &a->cidr.ip);
}

static unsigned known(const struct address_hints *hints, const struct ip *ip)
{
	for (unsigned i = 0; i < ADDRESS_KNOWN_MAX; i++) {
		if (ip_is_set(&hints->known[i]) && ip_eq(&hints->known[i], ip))
			return ADDRESS_KNOWN_MAX - i;
	}
	return 0;
}

/* Returns a rank for the address; higher is better. A criterion decides only if all earlier ones
 * are equal. */
static unsigned rank(const struct iface_addr *a, const struct address_hints *hints)
{
	const struct ip *ip = &a->cidr.ip;

	return (ip_is_global_unicast(ip) ? 1u << 8 : 0) | known(hints, ip) << 5 |
	       (ip_eq(&hints->source, ip) ? 1u << 4 : 0) |
	       (ip_eq(&hints->internal, ip) ? 1u << 3 : 0) | (a->permanent ? 1u << 1 : 0) |
	       (a->temporary ? 0 : 1u << 0);
}

/* Returns whether the address in use until now has a network prefix, and `fits` accepts it. */
static bool last_fits(const struct address_hints *hints, address_fits_fn *fits, void *arg)
{
	return is_inside(&hints->last, &hints->last.ip) && fits(arg, &hints->last.ip);
}

const struct iface_addr *address_choose(const struct iface *link, bool v4,
					const struct address_hints *hints, address_fits_fn *fits,
					void *arg)
{
	const struct iface_addr *best = NULL, *virtual = NULL;

	for (size_t i = 0; i < link->n_addrs; i++) {
		const struct iface_addr *a = &link->addrs[i];

		if (ip_is_v4(&a->cidr.ip) != v4 || !is_usable(a) ||
		    (fits && !fits(arg, &a->cidr.ip)))
			continue;
		if (is_virtual(link, a, hints))
			virtual = virtual ? virtual : a;
		else if (!best || rank(a, hints) > rank(best, hints))
			best = a;
	}
	if (best || !fits || last_fits(hints, fits, arg))
		return best;
	return virtual;
}
