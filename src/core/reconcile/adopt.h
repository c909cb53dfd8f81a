/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_ADOPT_H
#define CORE_RECONCILE_ADOPT_H
/* Decides which unwanted kernel objects may be deleted.
 *
 * A dump has only objects that are on our links, carry our mark, or occupy the slot of a wanted
 * route. If such an object is not wanted, it is deleted in these cases:
 *
 *	link		our earlier bridge (DEV_SPARE) once it has no ports; links that an earlier
 *			configuration left (DEV_SECOND); overlay links on uninstall; the bridge on
 *			uninstall, if requested
 *	sysctl		never
 *	addr		on overlay links, all but IPv6 link-local ones: a foreign address there
 *			can become the source of packets into the tunnel. On the bridge, those
 *			inside Network: they are earlier gateways. On lo, the first address of our
 *			subnet, once an overlay has it again. Others belong to an administrator
 *	port		never: there is a pod behind it
 *	neigh		on overlay links, permanent entries for IPv6 link-local addresses, and for
 *			addresses in Network or the previous Network: they belong to peers. Others
 *			belong to an administrator. The kernel itself removes entries that are not
 *			permanent. On the bridge, proxy entries with the agent's mark
 *	fdb		permanent ones with the MAC address of a neighbour that is deleted or
 *			changed: an FDB entry does not show who made it (core/reconcile/diff.c)
 *	wg_peer		those with an address inside Network, and those without any: flanneld leaves
 *			them when a node has a new key. Others are an administrator's
 *	route		on overlay links, routes into Network and routes with our mark, but not
 *			the kernel's own. On other links, routes into Network with our mark, and
 *			with flannel's mark if they lead through a gateway to a whole subnet. If the
 *			backend encrypts, every route to a peer's subnet: its packets would bypass
 *			the encryption. Others belong to an administrator, even on our links
 *	nft_table	our own, and flannel's if our rules replace it
 *	nft_set, nft_element, nft_chain
 *			all: only those in our own tables are dumped. The tables for host ports
 *			are an exception, because the plugin portmap creates them. There, only the
 *			elements of deleted pods, and addresses that no Service has any more
 *	fw_chain	our accept rules in iptables' FORWARD, but not the chain. Such rules in
 *			native nftables chains stay: an administrator has added them on our advice
 *			(core/want/fw.h). flannel's chains and the jumps to them, if our rules
 *			replace them
 *	envfile		on uninstall
 *
 * A foreign route in a wanted slot is always deleted (core/reconcile/diff.h).
 */

#include "core/want/hostports.h"
#include "model/lease.h"

struct adopt {
	struct cidr network[IPV__COUNT];    /* the pod network; unset = none */
	struct cidr earlier[IPV__COUNT];    /* the pod network of the previous configuration */
	struct ip loop_address[IPV__COUNT]; /* our address that may be deleted from lo, if set */
	/* The prefix length of flanneld's leftover routes, which may be deleted; 0 = keep
	 * flanneld's routes. */
	uint8_t flannel_subnet_len[IPV__COUNT];
	/* Set for an IP family that is enabled, but has no uplink or subnet now. None of the
	 * family's objects is deleted, except those of policies. */
	bool hold[FAMILY__COUNT];
	/* The subnets of peers that may be routed only through an encrypting link; sorted. */
	struct cidr *sealed;
	size_t n_sealed;
	const struct hostports_memory *hostports; /* the known host ports; NULL = none */
	/* Policy objects must not be deleted, because the wanted ones are not known yet. */
	bool keeps_policies;
	/* Set while the list of leases may be incomplete. Then only two sorts of objects are
	 * deleted: those of policies, and routes that may block the connection to the lease
	 * source. */
	bool only_urgent;
	struct ip source; /* the lease source's address; unset = unknown */
	bool uninstall;
	bool uninstall_bridge;
	/* Whether our masquerade rules and our accept rules replace flannel's, which may then be
	 * deleted. Both are false while a flanneld runs on this node. */
	bool masquerades, accepts;
};

/* Stores the subnets of the accepted peers in rule->sealed. Call it after leases_judge(). */
void adopt_leak_guard(struct adopt *rule, const struct peer *peers, size_t n, struct arena *a);

/* Returns whether the unwanted object `have` may be deleted. */
bool adopt_may_delete(const struct adopt *rule, const struct object *have);
/* Returns whether an unwanted FDB entry may be deleted. The result does not depend on a struct
 * adopt. */
bool adopt_may_delete_fdb(const struct fdb *have);

/* Returns whether the object belongs to flannel's firewall. Such objects are deleted only after a
 * dump has shown that our own rules are in force. One plan cannot both add our rules and delete
 * flannel's, because later ops still run if an op fails. */
bool adopt_is_flannel_firewall(const struct object *have);

#endif
