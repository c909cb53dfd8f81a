/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETCONF_H
#define MODEL_NETCONF_H
/* The configuration of the cluster's network: net-conf.json, or <prefix>/config in etcd.
 *
 * wire/netconf.h reads the JSON. netconf_derive() then checks it, and fills in what is missing, by
 * flannel's rules (docs/design/flannel.md).
 */

#include "base/text.h"
#include "model/ip.h"

#define NETCONF_FROM_IPV4   "LodenIPv6FromIPv4"
#define NETCONF_DERIVED_LEN 64 /* the prefix length of an IPv6 subnet derived from an IPv4 subnet */

#define NETCONF_TEXT_SIZE  512
#define BACKEND_CONF_BYTES (4 * NETCONF_TEXT_SIZE) /* room for the configuration of any backend */

struct netconf {
	bool enabled[IPV__COUNT];
	bool ipv6_from_ipv4; /* LodenIPv6FromIPv4; see netconf_derives_ipv6() */
	bool nftables;	     /* EnableNFTables; no effect, because Loden always uses nf_tables */
	struct cidr network[IPV__COUNT];
	uint32_t subnet_len[IPV__COUNT];			  /* 0 = use the default */
	struct ip subnet_min[IPV__COUNT], subnet_max[IPV__COUNT]; /* unset = use the default */
	/* Kubernetes assigns the subnets, so subnet_len, subnet_min and subnet_max are unset. */
	bool given;
	/* A BACKEND_… of backend/backend.h; 0 = the backend is missing, or unknown to this
	 * build. */
	uint8_t backend;
	bool backend_unnamed; /* there is no key Backend (core/planner/default_backend.h) */
	bool second; /* this struct describes the second transport (core/change/change.h) */
	char backend_text[32]; /* Backend.Type as written, for error messages */
	/* The values of the backend's keys. Unused bytes are zero. */
	_Alignas(uint64_t) uint8_t backend_conf[BACKEND_CONF_BYTES];
};

enum netconf_type {
	NETCONF_BOOL,
	NETCONF_UINT32,
	NETCONF_UINT16,
	NETCONF_NETWORK,
	NETCONF_NETWORK6,
	NETCONF_IP,
	NETCONF_IP6,
	NETCONF_TEXT,	/* char[NETCONF_TEXT_SIZE] */
	NETCONF_SECRET, /* struct wg_key; unset = none. No message shows its value */
	NETCONF__COUNT,
};

/* A key of net-conf.json, and the struct member that stores its value. */
struct netconf_key {
	const char *key;
	enum netconf_type type;
	/* The member's offset in struct netconf, or in netconf.backend_conf for a key of
	 * Backend. */
	size_t offset;
	const char *fallback; /* the default, as JSON; NULL = `help` describes the default */
	const char *help;     /* a description for the man page, without a full stop */
	const char *values;   /* the valid values, for the man page; NULL = any value of the type */
};

/* Returns a configuration with flannel's defaults. */
struct netconf netconf_defaults(void);

/* Checks `c` and fills in what is missing. Adds a line to `complaints` for each wrong value,
 * "<key>: <what is wrong>: <value>\n", and returns how many. With c->given the keys Subnet… are
 * ignored, as in flannel. */
int netconf_derive(struct netconf *c, struct text *complaints);

bool netconf_eq(const struct netconf *a, const struct netconf *b);

/* Returns whether IPv6 is the leading family, which identifies nodes and decides their readiness.
 * If IPv4 is enabled, IPv4 leads. */
static inline bool netconf_leads6(const struct netconf *c)
{
	return c->enabled[IPV6] && !c->enabled[IPV4];
}

/* Returns whether the nodes' IPv6 subnets are derived from their IPv4 subnets. With etcd they are
 * always leased instead. */
static inline bool netconf_derives_ipv6(const struct netconf *c)
{
	return c->ipv6_from_ipv4 && c->given && c->enabled[IPV6];
}

/* Derives a node's IPv6 subnet: IPv6Network, followed by the last bits of the IPv4 subnet's prefix.
 * The result does not depend on Network, so Network can grow. The result is unset if `subnet4` is
 * unset, or if IPv6Network leaves no bits for subnets. */
struct cidr netconf_ipv6_subnet(const struct netconf *c, const struct cidr *subnet4);

#endif
