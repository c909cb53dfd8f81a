/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_LINK_ATTACH_H
#define CNI_LINK_ATTACH_H
/* What all plugins do that give a pod a link. They differ in one step: how they connect the pod.
 *
 * ADD reserves the addresses, calls the plugin to connect the pod, and masquerades it if asked to.
 * After an error or SIGTERM, it deletes the link and then releases the addresses. DEL does the
 * same. It needs only the names of the network, the container and the interface, but no prevResult
 * and no namespace.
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
/* A callback with a step that is specific to the plugin. */
typedef int attach_fn(struct attach *x, struct err *err);

struct attach {
	struct call *c;
	struct cni_plan_owner owner;
	const void *conf; /* the plugin's configuration */
	bool ip_masq;	  /* masquerade the pod */
	bool mac_check;	  /* the plan has CNI_OP_MAC_CHECK */
	bool needs_ipam;  /* a configuration without an IPAM plugin is an error */
	/* DEL deletes the interface before it calls any IPAM plugin. */
	bool deletes_link_first;
	/* The part of the plugin's step that needs no addresses; NULL = there is none. */
	attach_fn *create_link;
	/* Undoes that step, at DEL and after an ADD that failed. NULL: the link is deleted. */
	attach_fn *release;

	/* For the plugin's step, which also fills `plan`. */
	struct pod *pod;
	const struct cni_result *ipam; /* the pod's addresses; NULL = none: layer 2 only */
	struct cni_plan plan;	       /* with the result for the runtime */

	/* For plugins with a veth pair: its end on the host. */
	char host_name[LINK_NAME_SIZE], alias[CNI_PLAN_ALIAS_SIZE];
	struct cni_plan link_plan; /* the plan that `create_link` has executed, if any */
};

/* Allocates a struct attach in the call's arena, because the result will point into it. */
struct attach *attach_new(struct call *c);
/* Returns whether the configuration names an IPAM plugin that Loden does not have. */
bool attach_has_foreign_ipam(const struct call *c);
/* Runs ADD. `connect_pod` must set x->pod->created as soon as there is something to undo. */
int attach_add(struct attach *x, attach_fn *connect_pod, struct cni_result *ret);
/* Chooses a name for the host's end of a veth pair, and calls `run`, which creates the pair. If
 * another interface has that name, it calls `run` again with another x->host_name. */
int attach_veth(struct attach *x, attach_fn *run, struct err *err);
/* Enters the pod, and creates an interface there that has no end on the host. It gets the name
 * CNI_IFNAME. If l->lower is on the host, set l->netns_fd to x->pod->netns_fd; the request is then
 * sent from the host. */
int attach_create(struct attach *x, struct nl_pod_new *l, struct err *err);
/* Finds an interface in the pod that attach_create() has not made, and records it in x->pod. */
int attach_find(struct attach *x, const char *name, struct err *err);
/* Sets addresses and routes of the link, and makes the result. how->ifname is filled in. `dns`
 * replaces the IPAM plugin's settings; NULL: they stay. */
int attach_configure(struct attach *x, const struct cni_plan_pod *how, const struct cni_dns *dns,
		     struct err *err);
/* Sets the interface up if a foreign IPAM plugin runs next, as some reference plugins do. */
int attach_up_for_ipam(struct attach *x, struct err *err);
/* Generates random MAC addresses for the new interfaces. That of the host's end has our mark. */
int attach_draw_macs(const struct attach *x, struct mac ret[CNI_PLAN_LINK__COUNT], struct err *err);
/* Adds a link's name and MAC to the result. */
void attach_name(struct attach *x, size_t iface, const char *name, const struct mac *mac);

/* Runs DEL. In x->release, x->pod->netns_fd is -1 if the namespace no longer exists. */
int attach_del(struct attach *x);
/* GC for plugins with a veth pair: deletes the interfaces and rules of pods that no longer exist,
 * and calls the IPAM plugin's GC. */
int attach_gc(struct call *c);
/* Passes STATUS on to the IPAM plugin, if there is one. */
int attach_status(struct call *c);

#endif
