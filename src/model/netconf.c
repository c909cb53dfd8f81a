/* SPDX-License-Identifier: Apache-2.0 */
#include "model/netconf.h"

#include <string.h>

struct netconf netconf_defaults(void)
{
	struct netconf c = {
		.enabled = {true},
		.backend_text = "vxlan", /* flannel's default if Backend is missing */
	};

	return c;
}

/* The keys of each family, and flannel's limits for them. */
static const struct family {
	const char *network_key, *len_key, *min_key, *max_key;
	const char *example;
	unsigned longest_subnet, longest_network;
	/* The default SubnetLen, if Network's prefix is at least 2 bits shorter. */
	unsigned default_len;
} families[IPV__COUNT] = {
	[IPV4] = {"Network", "SubnetLen", "SubnetMin", "SubnetMax", "10.244.0.0/16", 30, 28, 24},
	[IPV6] = {"IPv6Network", "IPv6SubnetLen", "IPv6SubnetMin", "IPv6SubnetMax",
		  "fd00:10:244::/56", 126, 124, 64},
};

/* Checks Network or IPv6Network, with the same order of checks as flannel. */
static int check_network(struct netconf *c, bool v6, struct text *complaints)
{
	struct cidr *network = &c->network[v6];
	char buf[CIDR_STRLEN];

	if (cidr_is_set(network) && ip_is_v4(&network->ip) != v6 && network->len > 0) {
		*network = cidr_masked(network);
		return 0;
	}
	text_add(complaints, "%s: must be an %s network such as %s: %s\n", families[v6].network_key,
		 v6 ? "IPv6" : "IPv4", families[v6].example, cidr_format(network, buf));
	return 1;
}

static int derive_len(struct netconf *c, bool v6, struct text *complaints)
{
	const struct family *f = &families[v6];
	unsigned width = c->network[v6].len;
	uint32_t *len = &c->subnet_len[v6];
	char buf[CIDR_STRLEN];

	cidr_format(&c->network[v6], buf);
	if (*len == 0 && width > f->longest_network) {
		text_add(complaints, "%s: too small, at least a /%u is needed: %s\n",
			 f->network_key, f->longest_network, buf);
		return 1;
	}
	if (*len == 0) {
		*len = MAX(f->default_len, width + 2);
		return 0;
	}
	if (*len > f->longest_subnet) {
		text_add(complaints, "%s: must be at most %u: %u\n", f->len_key, f->longest_subnet,
			 *len);
		return 1;
	}
	if (*len < width + 2) {
		text_add(complaints,
			 "%s: must be at least %u, %s %s has to hold four subnets: %u\n",
			 f->len_key, width + 2, f->network_key, buf, *len);
		return 1;
	}
	return 0;
}

/* Checks SubnetMin or SubnetMax. */
static int check_bound(const struct netconf *c, bool v6, const char *key, const struct ip *bound,
		       struct text *complaints)
{
	struct cidr subnet = {.ip = *bound, .len = (uint8_t)c->subnet_len[v6]};
	struct cidr masked = cidr_masked(&subnet);
	char ip[IP_STRLEN], network[CIDR_STRLEN];

	ip_format(bound, ip);
	if (!cidr_contains(&c->network[v6], bound)) {
		text_add(complaints, "%s: not inside %s %s: %s\n", key, families[v6].network_key,
			 cidr_format(&c->network[v6], network), ip);
		return 1;
	}
	if (!cidr_eq(&subnet, &masked)) {
		text_add(complaints, "%s: not on a %s boundary (/%u): %s\n", key,
			 families[v6].len_key, subnet.len, ip);
		return 1;
	}
	return 0;
}

static int derive_bounds(struct netconf *c, bool v6, struct text *complaints)
{
	const struct family *f = &families[v6];
	const struct cidr *network = &c->network[v6];
	struct cidr first = {.ip = network->ip, .len = (uint8_t)c->subnet_len[v6]};
	struct cidr last = {.ip = cidr_last(network), .len = (uint8_t)c->subnet_len[v6]};
	struct ip *min = &c->subnet_min[v6], *max = &c->subnet_max[v6];
	struct ip first_end = cidr_last(&first);
	char min_text[IP_STRLEN], max_text[IP_STRLEN];
	int n;

	if (ip_is_any(min))
		*min = ip_add(&first_end, 1);
	if (ip_is_any(max))
		*max = cidr_masked(&last).ip;
	n = check_bound(c, v6, f->min_key, min, complaints) +
	    check_bound(c, v6, f->max_key, max, complaints);
	/* flannel accepts a SubnetMin above SubnetMax, and then never finds a subnet. */
	if (n == 0 && ip_cmp(min, max) > 0) {
		text_add(complaints, "%s: below %s %s: %s\n", f->max_key, f->min_key,
			 ip_format(min, min_text), ip_format(max, max_text));
		n = 1;
	}
	return n;
}

static int derive_family(struct netconf *c, bool v6, struct text *complaints)
{
	int n = check_network(c, v6, complaints);

	if (n > 0 || c->given)
		return n;
	n = derive_len(c, v6, complaints);
	return n > 0 ? n : derive_bounds(c, v6, complaints);
}

int netconf_derive(struct netconf *c, struct text *complaints)
{
	int n = 0;

	if (!c->enabled[IPV4] && !c->enabled[IPV6]) {
		text_add(complaints, "EnableIPv4: neither IPv4 nor IPv6 is enabled: false\n");
		n++;
	}
	if (netconf_derives_ipv6(c) && !c->enabled[IPV4]) {
		text_add(complaints,
			 NETCONF_FROM_IPV4 ": needs IPv4, but EnableIPv4 is false: true\n");
		n++;
	}
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (c->given) {
			c->subnet_len[v6] = 0;
			c->subnet_min[v6] = c->subnet_max[v6] = (struct ip){0};
		}
		if (c->enabled[v6])
			n += derive_family(c, v6, complaints);
	}
	return n;
}

bool netconf_eq(const struct netconf *a, const struct netconf *b)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (a->enabled[v6] != b->enabled[v6] ||
		    !cidr_eq(&a->network[v6], &b->network[v6]) ||
		    a->subnet_len[v6] != b->subnet_len[v6] ||
		    !ip_eq(&a->subnet_min[v6], &b->subnet_min[v6]) ||
		    !ip_eq(&a->subnet_max[v6], &b->subnet_max[v6]))
			return false;
	}
	if (a->ipv6_from_ipv4 != b->ipv6_from_ipv4)
		return false;
	return a->nftables == b->nftables && a->backend == b->backend &&
	       a->backend_unnamed == b->backend_unnamed &&
	       strcmp(a->backend_text, b->backend_text) == 0 &&
	       memcmp(a->backend_conf, b->backend_conf, sizeof(a->backend_conf)) == 0;
}

struct cidr netconf_ipv6_subnet(const struct netconf *c, const struct cidr *subnet4)
{
	struct cidr subnet = {c->network[IPV6].ip, NETCONF_DERIVED_LEN};
	uint64_t prefix;

	if (!cidr_is_set(subnet4) || c->network[IPV6].len >= NETCONF_DERIVED_LEN)
		return (struct cidr){0};
	prefix = (uint64_t)ip_to_v4(&subnet4->ip) >> (32 - subnet4->len);
	prefix &= UINT64_MAX >> c->network[IPV6].len;
	for (size_t i = NETCONF_DERIVED_LEN / 8; i-- > 0; prefix >>= 8)
		subnet.ip.b[i] |= (uint8_t)prefix;
	return subnet;
}
