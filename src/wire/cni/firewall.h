/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_FIREWALL_H
#define WIRE_CNI_FIREWALL_H
/* The configuration of the plugin firewall. */

#include "wire/gojson.h"

enum cni_firewall_backend {
	CNI_FIREWALL_AUTO, /* use iptables, and also firewalld if firewalld is running */
	CNI_FIREWALL_IPTABLES,
	CNI_FIREWALL_FIREWALLD,
	CNI_FIREWALL__COUNT,
};

struct cni_firewall {
	enum cni_firewall_backend backend;
	const char *admin_chain, *zone;
	const char *policy; /* "open", "same-bridge", "isolated", or any other configured text */
};

/* Decodes the firewall plugin's configuration. Returns 0, or -EINVAL and sets `err`. */
int cni_firewall_conf(const json_t *root, struct cni_firewall *ret, struct err *err);

#endif
