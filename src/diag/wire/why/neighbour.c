/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/why/neighbour.h"

#include <netinet/in.h>
#include <string.h>

#define ARP_BYTES   28
#define ND_BYTES    24
#define ND_AT	    40 /* behind the header of IPv6 */
#define ND_QUESTION 135
#define ND_ANSWER   136

static const uint8_t arp[] = {0, 1, 8, 0, 6, 4, 0}; /* Ethernet, IPv4, and half of the operation */

static struct ip address(const uint8_t *bytes, size_t n)
{
	return memcmp(bytes, (uint8_t[16]){0}, n) == 0 ? (struct ip){0} : ip_from_bytes(bytes, n);
}

bool neighbour_read(const uint8_t *bytes, size_t n, struct neighbour *ret)
{
	if (n >= ARP_BYTES && memcmp(bytes, arp, sizeof(arp)) == 0 &&
	    (bytes[7] == 1 || bytes[7] == 2)) {
		const bool answer = bytes[7] == 2;

		*ret = (struct neighbour){answer, address(bytes + (answer ? 14 : 24), 4),
					  address(bytes + (answer ? 24 : 14), 4)};
		memcpy(ret->mac.b, bytes + 8, answer ? sizeof(ret->mac.b) : 0);
		return true;
	}
	if (n < ND_AT + ND_BYTES || bytes[0] >> 4 != 6 || bytes[6] != IPPROTO_ICMPV6 ||
	    (bytes[ND_AT] != ND_QUESTION && bytes[ND_AT] != ND_ANSWER))
		return false;
	*ret = (struct neighbour){bytes[ND_AT] == ND_ANSWER, address(bytes + ND_AT + 8, 16),
				  address(bytes + (bytes[ND_AT] == ND_ANSWER ? 24 : 8), 16)};
	return true;
}

size_t neighbour_write(const struct ip *about, const struct mac *own, uint8_t ret[NEIGHBOUR_BYTES])
{
	memset(ret, 0, NEIGHBOUR_BYTES);
	if (!ip_is_v4(about)) {
		ret[0] = ND_QUESTION;
		memcpy(ret + 8, about->b, 16);
		ret[ND_BYTES] = ret[ND_BYTES + 1] = 1; /* the sender's MAC address, in 8 bytes */
		memcpy(ret + ND_BYTES + 2, own->b, sizeof(own->b));
		return ND_BYTES + 8;
	}
	memcpy(ret, arp, sizeof(arp));
	ret[7] = 1;
	memcpy(ret + 8, own->b, sizeof(own->b));
	memcpy(ret + 24, about->b + 12, 4);
	return ARP_BYTES;
}

struct ip neighbour_group(const struct ip *about)
{
	return (struct ip){{0xff, 2, [11] = 1, 0xff, about->b[13], about->b[14], about->b[15]}};
}
