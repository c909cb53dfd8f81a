/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OPTIONS_IFACE_FLAGS_H
#define AGENT_OPTIONS_IFACE_FLAGS_H
/* Turns --iface, --iface-regex, --iface-can-reach and --public-ip into a struct uplink_flags
 * (core/choose/uplink.h), and compiles the regular expressions.
 *
 * flannel uses RE2 for --iface-regex. PCRE2 accepts the same expressions, but some of them can take
 * exponential time. So the number of matching steps is limited. An expression that exceeds the
 * limit does not match, and is logged. */

#include "agent/options/opts.h"
#include "core/choose/uplink.h"

struct iface_flags {
	/* The parsed flags. They assume IPv4 until the network configuration is known. */
	struct uplink_flags uplink;
	const char *const *regexes;
	void *codes[OPTS_LIST_MAX]; /* pcre2_code */
	void *limits;		    /* pcre2_match_context */
	void *match;		    /* pcre2_match_data */
};

/* Parses the flags, and borrows `o`. Returns 0, or -EINVAL with the name of the wrong option. Call
 * iface_flags_fini() also after a failure. */
int iface_flags_init(struct iface_flags *p, const struct opts *o, struct err *err);
void iface_flags_fini(struct iface_flags *p);

#endif
