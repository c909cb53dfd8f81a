/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_FIREWALL_H
#define DIAG_OS_NODE_FIREWALL_H
/* Evaluates what this node's firewalls do with packets (os/nft/fw_eval.h), for doctor and why. Each
 * kind of packet gets a list of facts, with the base chains that drop it or may drop it:
 *
 *	firewall/forward/ip/filter/FORWARD drops port 80 from 10.244.1.5 to 10.244.2.7 by chain
 *		STRICT of iptables packets 3 hook forward handle 12 selective text daddr … drop
 *	firewall/forward/legacy/filter/FORWARD drops … by policy of iptables-legacy hook forward
 *	firewall/forward/inet/x/y ? the rule with handle 4 in chain y may drop it, because of queue
 *	firewall/forward/ 3
 *
 * "selective" means that the rule matches specific packets, and is not a blanket drop. For
 * iptables-legacy, the fact has "rule" and the rule's number instead of the handle.
 */

#include "model/health/facts.h"
#include "os/nft/fw_eval.h"

/* The loaded firewall rules. They are never freed, because the collector's process exits soon. */
struct firewall {
	struct fw_eval fw_eval; /* the caller may set the callbacks before firewall_open() */
	bool listed;		/* the chains of nf_tables were listed successfully */
	const char *unknown;	/* why some chains are unknown; NULL = all are known */
	struct nlsock sock;
	struct arena arena;
	struct err err;
};

struct firewall_list {
	struct text *facts;
	const char *name;    /* the list's name in the facts, such as "forward" */
	struct cidr network; /* the pod network, for suggested fixes; may be unset */
	size_t n, n_drops;
	/* The packet being evaluated; internal to firewall_follow(). */
	const struct fw_packet *packet;
	/* Ignore drops by the leak guard. Users must not be advised to open the leak guard, and the
	 * agent already reports those drops. */
	bool skips_leak_guard;
};

void firewall_open(struct firewall *fw);
/* Evaluates the rules for `packet`, and adds a fact to the list for each chain that drops or may
 * drop the packet. The caller ends the list with facts_end() and fw->unknown. */
void firewall_follow(struct firewall *fw, const struct fw_packet *packet, struct firewall_list *l);

/* ---- the parts of collect_firewall() ---- */

/* Adds a list of facts for each kind of packet that pods or Kubernetes need. */
void firewall_packets(struct firewall *fw, struct text *facts);
/* Adds facts about files with saved rules, which a service may load again. */
void firewall_files(struct text *facts);

#endif
