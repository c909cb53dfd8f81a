/* SPDX-License-Identifier: Apache-2.0 */
#include "view/anonymize_ip.h"

#define IP_BITS		    128
#define V4_OFFSET_BITS	    96	 /* an IPv4 address is the end of a struct ip */
#define FILLER		    0x55 /* the bytes of a replacement that no earlier address determines */
/* A larger pod network may contain the cluster's surroundings. */
#define POD_NETWORK_MIN_LEN 12

/* A range whose addresses stay in it. */
static const struct {
	const char *network;
	bool is_private, is_kept;
} ranges[] = {
	{"0.0.0.0/0"},
	{"10.0.0.0/8", .is_private = true},
	{"100.64.0.0/10", .is_private = true},
	{"172.16.0.0/12", .is_private = true},
	{"192.168.0.0/16", .is_private = true},
	{"fc00::/7", .is_private = true},
	{"fe80::/64"},
	{"2000::/3"},
	{"0.0.0.0/8", .is_kept = true},
	{"127.0.0.0/8", .is_kept = true},
	{"169.254.0.0/16", .is_kept = true},
	{"224.0.0.0/3", .is_kept = true}, /* multicast, and netmasks */
	{"::/127", .is_kept = true},
	{"ff02::/112", .is_kept = true},
};

struct prefix {
	struct cidr original;
	struct ip replacement;
	bool is_kept; /* the addresses in `original` stay as they are */
};

void anonymize_ip_fini(struct anonymize_ip *an)
{
	map_fini(&an->prefixes);
	map_fini(&an->macs);
}

static struct cidr network_of(size_t range)
{
	struct cidr network = {0};

	cidr_parse(ranges[range].network, &network);
	return network;
}

static void add_fixed(struct anonymize_ip *an, struct cidr network, bool is_kept)
{
	*MAP_GET(&an->prefixes, struct prefix, &network) =
		(struct prefix){network, network.ip, is_kept};
}

void anonymize_ip_keep(struct anonymize_ip *an, const struct cidr *pod_network)
{
	for (size_t i = 0; i < ARRAY_SIZE(ranges); i++) {
		const struct cidr range = network_of(i);

		if (ranges[i].is_private && cidr_covers(&range, pod_network) &&
		    pod_network->len >= POD_NETWORK_MIN_LEN)
			add_fixed(an, cidr_masked(pod_network), true);
	}
}

static bool bit_of(const struct ip *ip, unsigned i)
{
	return ip->b[i / 8] & (0x80 >> i % 8);
}

static void set_bit(struct ip *ip, unsigned i, bool value)
{
	if (bit_of(ip, i) != value)
		ip->b[i / 8] ^= 0x80 >> i % 8;
}

static unsigned bits_of(const struct cidr *c)
{
	return c->len + (ip_is_v4(&c->ip) ? V4_OFFSET_BITS : 0);
}

/* Returns how many leading bits of the address are those of the network. */
static unsigned common_bits(const struct cidr *network, const struct ip *ip)
{
	unsigned n = 0;

	while (n < IP_BITS && network->ip.b[n / 8] == ip->b[n / 8])
		n += 8;
	while (n < IP_BITS && bit_of(&network->ip, n) == bit_of(ip, n))
		n++;
	return MIN(n, bits_of(network));
}

/* Continues the replacement of the known prefix that has most bits in common with the address. */
static struct ip choose_replacement(const struct map *prefixes, const struct ip *ip)
{
	const struct prefix *nearest = map_at(prefixes, 0);
	unsigned most = 0;
	struct ip new;

	for (size_t i = 0; i < prefixes->n; i++) {
		const struct prefix *p = map_at(prefixes, i);
		const unsigned n = common_bits(&p->original, ip);
		const bool is_inside = n == bits_of(&p->original);

		if (is_inside && p->is_kept)
			return *ip;
		/* Among equals, take a prefix that goes on, because it has used the next bit. */
		if (n > most || (n == most && !is_inside)) {
			nearest = p;
			most = n;
		}
	}
	for (size_t i = 0; i < sizeof(new.b); i++)
		new.b[i] = FILLER;
	for (unsigned i = 0; i < most; i++)
		set_bit(&new, i, bit_of(&nearest->replacement, i));
	if (most < bits_of(&nearest->original))
		set_bit(&new, most, !bit_of(&nearest->replacement, most));
	return new;
}

struct ip anonymize_ip_address(struct anonymize_ip *an, const struct ip *ip)
{
	const struct cidr host = cidr_host(ip), first_range = network_of(0);
	const struct prefix *known = map_find(&an->prefixes, &host);
	struct prefix new = {host};

	if (known)
		return known->replacement;
	if (!map_find(&an->prefixes, &first_range)) {
		for (size_t i = 0; i < ARRAY_SIZE(ranges); i++)
			add_fixed(an, network_of(i), ranges[i].is_kept);
	}
	new.replacement = choose_replacement(&an->prefixes, ip);
	*MAP_GET(&an->prefixes, struct prefix, &host) = new;
	return new.replacement;
}

struct mac anonymize_ip_mac(struct anonymize_ip *an, const struct mac *mac)
{
	static const struct mac broadcast = {{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}};
	size_t n;

	if (!mac_is_set(mac) || mac_eq(mac, &broadcast))
		return *mac;
	n = 1 + map_place(&an->macs, MAP_GET(&an->macs, struct mac, mac));
	return (struct mac){{0x02, 0, 0, (uint8_t)(n >> 16), (uint8_t)(n >> 8), (uint8_t)n}};
}
