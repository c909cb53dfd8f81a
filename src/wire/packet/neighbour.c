/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/packet/neighbour.h"

#include <net/if_arp.h>
#include <string.h>

#include "wire/packet/packets.h"

/* The start of an ARP header for Ethernet and IPv4: the hardware type, the protocol type, and the
 * lengths of both addresses. */
static const uint8_t ethernet_ipv4[] = {0, ARPHRD_ETHER, 0x08, 0x00, 6, 4};

struct solicitation {
	struct nd_header nd;
	uint8_t option_type, option_length; /* option_length is in units of 8 bytes */
	struct mac source;
};

static bool read_arp(const struct arp_header *arp, struct neighbour *ret)
{
	const bool answer = get_be16(arp->operation_be) == ARPOP_REPLY;
	const uint32_t asker = get_be32(answer ? arp->target_ip : arp->sender_ip);

	if (!answer && get_be16(arp->operation_be) != ARPOP_REQUEST)
		return false;
	*ret = (struct neighbour){answer,
				  ip_from_bytes(answer ? arp->sender_ip : arp->target_ip, 4)};
	if (asker)
		ret->asker = ip_from_v4(asker);
	if (answer)
		memcpy(ret->mac.b, arp->sender_mac, sizeof(ret->mac.b));
	return true;
}

bool neighbour_is_discovery(const uint8_t *bytes, size_t n, struct datagram *ret)
{
	const size_t type_at = sizeof(struct ip6_header) + offsetof(struct icmp_header, type);

	if (n <= type_at || IP_VERSION(bytes[0]) != 6 ||
	    bytes[IP_PROTOCOL_AT(IPV6)] != IPPROTO_ICMPV6)
		return false;
	return (bytes[type_at] == ND_NEIGHBOR_SOLICIT || bytes[type_at] == ND_NEIGHBOR_ADVERT) &&
	       datagram_read(bytes, n, ret, &(size_t){0});
}

bool neighbour_read(const uint8_t *bytes, size_t n, struct neighbour *ret)
{
	const struct nd_header *nd;
	struct datagram d;
	bool answer;

	if (n >= sizeof(struct arp_header) && !memcmp(bytes, ethernet_ipv4, sizeof(ethernet_ipv4)))
		return read_arp((const void *)bytes, ret);
	if (n < sizeof(struct ip6_header) + sizeof(*nd) || !neighbour_is_discovery(bytes, n, &d))
		return false;
	nd = (const void *)(bytes + sizeof(struct ip6_header));
	answer = nd->icmp.type == ND_NEIGHBOR_ADVERT;
	*ret = (struct neighbour){answer, ip_from_bytes(nd->target, 16), answer ? d.to : d.from};
	return true;
}

size_t neighbour_write(const struct ip *about, const struct mac *own, uint8_t ret[NEIGHBOUR_BYTES])
{
	struct solicitation *s = (void *)ret;
	struct arp_header *arp = (void *)ret;

	memset(ret, 0, NEIGHBOUR_BYTES);
	if (!ip_is_v4(about)) {
		s->nd.icmp.type = ND_NEIGHBOR_SOLICIT;
		memcpy(s->nd.target, about->b, sizeof(about->b));
		s->option_type = ND_OPT_SOURCE_LINKADDR;
		s->option_length = 1;
		s->source = *own;
		return sizeof(*s);
	}
	memcpy(arp->address_formats, ethernet_ipv4, sizeof(ethernet_ipv4));
	put_be16(arp->operation_be, ARPOP_REQUEST);
	memcpy(arp->sender_mac, own->b, sizeof(own->b));
	put_be32(arp->target_ip, ip_to_v4(about));
	return sizeof(*arp);
}

struct ip neighbour_group(const struct ip *about)
{
	return (struct ip){{0xff, 2, [11] = 1, 0xff, about->b[13], about->b[14], about->b[15]}};
}
