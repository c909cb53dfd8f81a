/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/firewall.h"

#include <errno.h>
#include <string.h>

#define LIMIT_CHAIN_NAME 28 /* bytes in an iptables chain name (XT_EXTENSION_MAXNAMELEN) */

/* Returns `fallback` for "", as the reference plugin does. The reference plugin also treats an
 * unknown backend as unset. */
static const char *or_default(const char *text, const char *fallback)
{
	return *text ? text : fallback;
}

/* Returns whether iptables accepts this chain name. "" is valid, and selects the default. */
static bool is_chain_name(const char *name)
{
	return strlen(name) <= LIMIT_CHAIN_NAME && name[strcspn(name, " \t\n\v\f\r")] == '\0' &&
	       *name != '-' && *name != '!';
}

int cni_firewall_conf(const json_t *root, struct cni_firewall *ret, struct err *err)
{
	const char *backend = "", *chain = "", *zone = "", *policy = "";
	int r;

	if ((r = gojson_get_text(root, "backend", &backend, err)) < 0 ||
	    (r = gojson_get_text(root, "iptablesAdminChainName", &chain, err)) < 0 ||
	    (r = gojson_get_text(root, "firewalldZone", &zone, err)) < 0 ||
	    (r = gojson_get_text(root, "ingressPolicy", &policy, err)) < 0)
		return err_wrap(err, r, "failed to load netconf");
	if (!is_chain_name(chain))
		return err_set(err, -EINVAL,
			       "failed to load netconf: iptablesAdminChainName: \"%s\" cannot name "
			       "a chain of iptables: use at most %d bytes, no blanks, and no - or "
			       "! in front",
			       chain, LIMIT_CHAIN_NAME);
	*ret = (struct cni_firewall){
		.admin_chain = or_default(chain, "CNI-ADMIN"),
		.zone = or_default(zone, "trusted"),
		.policy = or_default(policy, "open"),
	};
	if (strcmp(backend, "iptables") == 0)
		ret->backend = CNI_FIREWALL_IPTABLES;
	else if (strcmp(backend, "firewalld") == 0)
		ret->backend = CNI_FIREWALL_FIREWALLD;
	return 0;
}
