/* SPDX-License-Identifier: Apache-2.0 */
#include "model/lease.h"

#include <errno.h>
#include <string.h>

const char *const peer_state_names[] = {
	[PEER_OK] = "ok",	    [PEER_OURS] = "ours",     [PEER_OTHER] = "other",
	[PEER_REFUSED] = "refused", [PEER_ABSENT] = "absent",
};
static_assert(ARRAY_SIZE(peer_state_names) == PEER__COUNT, "a name for each");

int lease_cmp(const struct lease *a, const struct lease *b)
{
	int d = cidr_cmp(&a->half[IPV4].subnet, &b->half[IPV4].subnet);

	if (d == 0)
		d = cidr_cmp(&a->half[IPV6].subnet, &b->half[IPV6].subnet);
	return d ? d : (a->node > b->node) - (a->node < b->node);
}

static bool half_eq(const struct lease_half *a, const struct lease_half *b)
{
	return cidr_eq(&a->subnet, &b->subnet) && ip_eq(&a->public_ip, &b->public_ip) &&
	       mac_eq(&a->mac, &b->mac) && a->overwritten == b->overwritten;
}

bool lease_eq(const struct lease *a, const struct lease *b)
{
	const bool same_change = a->also == b->also && a->also_mark == b->also_mark &&
				 a->drained == b->drained && a->changes == b->changes;
	const bool same_node = a->node == b->node && a->windows == b->windows &&
			       a->ipv6_key == b->ipv6_key &&
			       a->relay_confirmed == b->relay_confirmed;

	return half_eq(&a->half[IPV4], &b->half[IPV4]) && half_eq(&a->half[IPV6], &b->half[IPV6]) &&
	       same_node && a->backend == b->backend && same_change;
}

static bool is_of_vendor(const struct mac *mac)
{
	const uint8_t locally_administered = 0x02; /* IEEE 802 */

	return mac_is_set(mac) && !(mac->b[0] & locally_administered);
}

bool lease_is_of_linux(const struct lease *l)
{
	return !l->windows && !is_of_vendor(&l->half[IPV4].mac) &&
	       !is_of_vendor(&l->half[IPV6].mac);
}

bool claim_eq(const struct claim *a, const struct claim *b)
{
	return lease_eq(&a->lease, &b->lease) && offer_eq(&a->offer, &b->offer) &&
	       a->vni == b->vni && a->also_vni == b->also_vni;
}

static int check_subnet(const struct cidr *c, bool v6, const struct cidr *within, struct err *err)
{
	char subnet[CIDR_STRLEN], network[CIDR_STRLEN];
	struct cidr masked = cidr_masked(c);

	if (ip_is_v4(&c->ip) == v6)
		return err_set(err, -EINVAL, "subnet: not an %s network: %s", v6 ? "IPv6" : "IPv4",
			       cidr_format(c, subnet));
	if (!cidr_eq(c, &masked))
		return err_set(err, -EINVAL, "subnet: has host bits: %s", cidr_format(c, subnet));
	if (!cidr_covers(within, c))
		return err_set(err, -EINVAL, "subnet: outside Network %s: %s",
			       cidr_format(within, network), cidr_format(c, subnet));
	/* A peer with the whole network would get the packets for all nodes. */
	if (within->len == c->len)
		return err_set(err, -EINVAL, "subnet: takes all of Network: %s",
			       cidr_format(c, subnet));
	return 0;
}

static int check_half(const struct lease_half *h, bool v6, const struct cidr *network,
		      struct err *err)
{
	const char *key = v6 ? "PublicIPv6" : "PublicIP";
	char ip[IP_STRLEN], subnet[CIDR_STRLEN];
	int r = check_subnet(&h->subnet, v6, network, err);

	if (r < 0)
		return r;
	if (ip_is_v4(&h->public_ip) == v6 || !ip_is_global_unicast(&h->public_ip))
		return err_set(err, -EINVAL, "%s: not the %s address of a node: %s", key,
			       v6 ? "IPv6" : "IPv4", ip_format(&h->public_ip, ip));
	/* Refuse an address inside the subnet, because the overlay's outer packets to that address
	 * would enter the overlay again. */
	if (cidr_contains(&h->subnet, &h->public_ip))
		return err_set(err, -EINVAL, "%s: inside the lease's own subnet %s: %s", key,
			       cidr_format(&h->subnet, subnet), ip_format(&h->public_ip, ip));
	return 0;
}

/* Checks a derived IPv6 subnet. It comes from an annotation, so it is accepted only if this node
 * derives the same subnet. */
static int check_derived(const struct lease *l, const struct netconf *c, struct err *err)
{
	char buf[CIDR_STRLEN];
	struct cidr derived;

	if (!netconf_derives_ipv6(c) && l->ipv6_key == LEASE_KEY_USED)
		return err_set(err, -EINVAL,
			       "subnet: derived by " NETCONF_FROM_IPV4
			       ", which is off on this node");
	if (!netconf_derives_ipv6(c))
		return 0;
	derived = netconf_ipv6_subnet(c, &l->half[IPV4].subnet);
	if (cidr_eq(&derived, &l->half[IPV6].subnet))
		return 0;
	return err_set(err, -EINVAL,
		       "subnet: must be %s with " NETCONF_FROM_IPV4
		       ". That node has an older agent or another configuration",
		       cidr_format(&derived, buf));
}

int lease_check(const struct lease *l, bool v6, const struct netconf *c, struct err *err)
{
	const struct lease_half *half = &l->half[v6];

	if (!c->enabled[v6] || !cidr_is_set(&half->subnet))
		return err_set(err, -EINVAL, "subnet: none of an enabled family");
	if (v6 && check_derived(l, c, err) < 0)
		return -EINVAL;
	return check_half(half, v6, &c->network[v6], err);
}

static void format_half(const char *name, const struct lease_half *h, struct text *t)
{
	char subnet[CIDR_STRLEN], ip[IP_STRLEN], mac[MAC_STRLEN];

	text_add(t, "%s%s via %s", name, cidr_format(&h->subnet, subnet),
		 ip_format(&h->public_ip, ip));
	if (mac_is_set(&h->mac))
		text_add(t, " mac %s", mac_format(&h->mac, mac));
}

const char *lease_format(const struct lease *l, char buf[LEASE_STRLEN])
{
	struct text t = {.buf = buf, .size_bytes = LEASE_STRLEN};

	buf[0] = '\0';
	if (cidr_is_set(&l->half[IPV4].subnet) || !cidr_is_set(&l->half[IPV6].subnet))
		format_half("", &l->half[IPV4], &t);
	if (cidr_is_set(&l->half[IPV6].subnet))
		format_half(t.len > 0 ? ", " : "", &l->half[IPV6], &t);
	return buf;
}
