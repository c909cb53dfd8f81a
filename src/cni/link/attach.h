/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_LINK_ATTACH_H
#define CNI_LINK_ATTACH_H
/* The shared steps of all plugins that give a pod an interface. These plugins differ only in how
 * they connect the pod.
 *
 * ADD reserves the addresses, calls the plugin to connect the pod, and sets up masquerading if
 * configured. After an error or SIGTERM, ADD deletes the link and then releases the addresses. DEL
 * does the same. DEL needs only the names of the network, the container and the interface, but no
 * prevResult and no namespace.
 *
 * An IPAM plugin that Loden does not have, such as dhcp, may need the link. So it is called in the
 * order of the reference plugins: after `create_link` at ADD, and before the link is deleted.
 *
 *	static int connect_pod(struct attach *x, struct err *err) { … }
 *
 *	struct attach *x = attach_new(c);
 *	x->conf = …;
 *	return attach_add(x, connect_pod, ret);
 */

#include "cni/call.h"
#include "cni/pod.h"

struct attach;
/* A callback that runs a plugin-specific step of ADD or DEL. */
typedef int attach_fn(struct attach *x, struct err *err);

struct attach {
	struct call *c;
	struct cni_plan_owner owner;
	const void *conf; /* the plugin's configuration */
	bool ip_masq;	  /* masquerade the pod */
	bool mac_check;	  /* the plan sets up macspoofchk (CNI_OP_MAC_CHECK) */
	bool needs_ipam;  /* a configuration without an IPAM plugin is an error */
	/* DEL deletes the interface before it calls any IPAM plugin. */
	bool deletes_link_first;
	/* Creates the pod's interface before its addresses are known. NULL if the plugin has no
	 * such separate step. */
	attach_fn *create_link;
	/* Releases the pod's interface, at DEL and after a failed ADD. If `release` is NULL, the
	 * interface is deleted. */
	attach_fn *release;

	/* The netlink sockets for the plugin's callbacks. The callbacks also fill `plan`. */
	struct pod *pod;
	const struct cni_result *ipam; /* the pod's addresses; NULL = the pod has layer 2 only */
	struct cni_plan plan;	       /* the plan, which includes the result for the runtime */

	/* The name and alias of the host's end, for plugins that create a veth pair. */
	char host_name[LINK_NAME_SIZE], alias[CNI_PLAN_ALIAS_SIZE];
	struct cni_plan link_plan; /* the plan that `create_link` has executed, if any */
};

/* Allocates a struct attach in the call's arena, because the CNI result will point into the
 * struct. */
struct attach *attach_new(struct call *c);
/* Returns whether the configuration names an IPAM plugin that Loden does not have. */
bool attach_has_foreign_ipam(const struct call *c);
/* Runs ADD. `connect_pod` must set x->pod->created as soon as it has created something that a
 * failed ADD must undo. */
int attach_add(struct attach *x, attach_fn *connect_pod, struct cni_result *ret);
/* Chooses a name for the host's end of a veth pair, and calls `run`, which creates the pair. If
 * another interface has that name, `run` is called again with a different x->host_name. */
int attach_veth(struct attach *x, attach_fn *run, struct err *err);
/* Enters the pod, and creates an interface there that has no end on the host. The interface gets
 * the name CNI_IFNAME. If l->lower is on the host, set l->netns_fd to x->pod->netns_fd. The request
 * is then sent from the host. */
int attach_create(struct attach *x, struct nl_pod_new *l, struct err *err);
/* Finds the interface `name` in the pod, and records it in x->pod. Use this for an interface that
 * attach_create() has not created. */
int attach_find(struct attach *x, const char *name, struct err *err);
/* Sets the addresses and routes of the pod's interface, and builds the CNI result. The caller need
 * not set how->ifname. `dns` replaces the IPAM plugin's DNS settings, unless `dns` is NULL. */
int attach_configure(struct attach *x, const struct cni_plan_pod *how, const struct cni_dns *dns,
		     struct err *err);
/* Sets the pod's interface up if the IPAM plugin is not one of Loden's. Some reference plugins also
 * do this before they call the IPAM plugin. */
int attach_up_for_ipam(struct attach *x, struct err *err);
/* Generates random MAC addresses for the new interfaces. The address of the host's end contains
 * Loden's mark (cni_plan_mark_mac()). */
int attach_draw_macs(const struct attach *x, struct mac ret[CNI_PLAN_LINK__COUNT], struct err *err);
/* Sets the name and MAC address of the interface at index `iface` in the CNI result. */
void attach_name(struct attach *x, size_t iface, const char *name, const struct mac *mac);

/* Runs DEL. In x->release, x->pod->netns_fd is -1 if the namespace no longer exists. */
int attach_del(struct attach *x);
/* GC for plugins with a veth pair: deletes the interfaces and rules of pods that no longer exist,
 * and calls the IPAM plugin's GC. */
int attach_gc(struct call *c);
/* Passes STATUS on to the IPAM plugin, if there is one. */
int attach_status(struct call *c);

#endif
