/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_SETTINGS_H
#define WIRE_NL_SETTINGS_H
/* rtnetlink messages that read and change settings of any link: MAC, flags, MTU, queue length. */

#include "wire/nl/decode.h"

enum nl_setting {
	NL_SETTING_MAC,
	NL_SETTING_PROMISC,
	NL_SETTING_MTU,
	NL_SETTING_ALLMULTI,
	NL_SETTING_TXQLEN,
	NL_SETTING__COUNT,
};

struct nl_settings {
	unsigned has; /* which members have a value: bits 1 << enum nl_setting */
	struct mac mac;
	bool promisc, allmulti; /* the configured flags, which tcpdump and the like do not change */
	uint32_t mtu_bytes, txqlen;
};

static inline bool nl_settings_has(const struct nl_settings *s, enum nl_setting which)
{
	return s->has & 1u << which;
}

/* Returns a link's current settings. They include NL_SETTING_MAC only if the link has a 6-byte MAC
 * address. */
struct nl_settings nl_settings_of(const struct nl_link *l);

/* Changes one setting of a link to its value in `s`. Returns false if the message does not fit. */
bool nl_settings_put(struct nl_buf *b, uint32_t ifindex, const struct nl_settings *s,
		     enum nl_setting which, uint32_t seq);

#endif
