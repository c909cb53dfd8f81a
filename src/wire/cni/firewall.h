/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_FIREWALL_H
#define WIRE_CNI_FIREWALL_H
/* The configuration of the plugin firewall. */

#include "wire/gojson.h"

enum cni_firewall_backend {
	CNI_FIREWALL_AUTO, /* iptables, and also firewalld if it runs */
	CNI_FIREWALL_IPTABLES,
	CNI_FIREWALL_FIREWALLD,
	CNI_FIREWALL__COUNT,
};

struct cni_firewall {
	enum cni_firewall_backend backend;
	const char *admin_chain, *zone;
	const char *policy; /* "open", "same-bridge", "isolated", or unknown */
};

/* 0, or -EINVAL and `err`. */
int cni_firewall_conf(const json_t *root, struct cni_firewall *ret, struct err *err);

#endif
