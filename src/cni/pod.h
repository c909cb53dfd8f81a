/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_POD_H
#define CNI_POD_H
/* Netlink requests of a plugin, on the host and in the pod.
 *
 * pod_enter() moves the process into the pod's namespace, pod_leave() back. In between, /proc/sys
 * is the pod's, but the socket `host` still belongs to the host.
 */

#include "base/arena.h"
#include "core/cni/plan.h"
#include "os/kernel/nlsock.h"
#include "wire/nl/pod.h"

struct pod {
	int netns_fd; /* the pod's network namespace, closed by pod_close(); -1 = none */
	int host_fd;  /* the host's namespace, while the process is in the pod */
	struct nlsock host, inside;
	/* The index of each interface of the plan; 0 = not known yet. */
	uint32_t index[CNI_PLAN_LINK__COUNT];
	bool created;	       /* an interface was created that DEL must delete */
	bool inherits_big_tcp; /* a new veth pair inherits BIG TCP (cni/big_tcp.h) */
	struct nl_link made;   /* the new interface; for a veth pair, the host's end */
};

/* Initializes `p`, and opens a netlink socket in the host's namespace. */
int pod_open(struct pod *p, struct err *err);
void pod_close(struct pod *p);
/* Enters the pod's namespace, and opens a netlink socket there. Does nothing if the process is
 * already in the pod. */
int pod_enter(struct pod *p, struct err *err);
/* Returns to the host's namespace. Does nothing if the process is already there. */
int pod_leave(struct pod *p, struct err *err);

/* Sends the netlink request in `b`. Pass the result of the request's encoder as `fits`: if it is
 * false, the call fails with -EMSGSIZE. An error message begins with `what`. */
int pod_request(struct nlsock *s, struct nl_buf *b, bool fits, const char *what, struct err *err);
/* Sets `err` to `what` and the kernel's error message. Returns `code`. */
int pod_explain(int code, const struct nl_ack *ack, const char *what, struct err *err);
/* Sends a request that creates an interface, with sequence number `seq`, and stores the interface
 * in *ret. ret->ifindex is 0 if the kernel's reply does not include the interface. */
int pod_create(struct nlsock *s, struct nl_buf *b, uint32_t seq, struct nl_link *ret,
	       struct nl_ack *ret_ack);

/* pod_link() reads an interface by its index, or by its name if `ifindex` is 0. It returns
 * POD_NO_LINK if there is no such interface. */
#define POD_NO_LINK 1
int pod_link(struct nlsock *s, uint32_t ifindex, const char *name, struct nl_link *ret,
	     struct err *err);

/* Lists all interfaces in the socket's namespace. */
int pod_links(struct nlsock *s, struct arena *a, struct nl_link **ret, size_t *ret_n,
	      struct err *err);

struct pod_addrs {
	struct cidr *v;
	size_t n;
};

int pod_addrs(struct nlsock *s, uint32_t ifindex, bool v6, struct arena *a, struct pod_addrs *ret,
	      struct err *err);
int pod_routes(struct nlsock *s, struct arena *a, struct nl_route **ret, size_t *ret_n,
	       struct err *err);

/* Returns whether the host's firewall sees the packets that a bridge forwards between its ports. */
bool pod_is_filtered(bool v6);

/* pod_run() executes a plan, and enters the pod to do so. It returns POD_NAME_TAKEN, and creates no
 * veth pair, if another interface has the name of the host's end. After an error, p->created shows
 * whether the pair exists. */
#define POD_NAME_TAKEN 2

struct pod_names {
	const char *bridge; /* the name of the pod's bridge; NULL = none */
	const char *host, *ifname, *alias;
	const char *gateway, *gateway_port; /* interface names for CNI_OP_GATEWAY */
	const struct cni_plan_owner *owner; /* the attachment, for CNI_OP_MAC_CHECK */
	/* If not NULL, pod_run() sends this admission request to the agent before it configures the
	 * pod. */
	struct admit *admit;
};

int pod_run(struct pod *p, const struct cni_plan *plan, const struct pod_names *names,
	    struct err *err);

/* Waits until the host's end of the veth pair is operational, which means that the pod's end is up.
 * `what` is the name for the host's end in an error message. */
int pod_wait_up(struct pod *p, const char *what, struct nl_link *ret, struct err *err);

/* Waits until duplicate address detection has finished for the pod's IPv6 addresses. A duplicate is
 * an error. Call it after pod_wait_up(). */
int pod_wait_dad(struct pod *p, const char *ifname, struct err *err);

/* Enters the pod, and waits until the pod accepts packets for its IPv6 addresses. A kernel worker
 * adds the local routes of these addresses, and can be late on a busy node. If the interface has no
 * carrier, this does not wait. */
int pod_wait_addresses(struct pod *p, const struct cni_result *result, struct err *err);

/* Announces the pod's IPv4 addresses on the bridge by gratuitous ARP. Call it after pod_wait_up().
 * `mac` is the MAC address of the pod interface. Errors are ignored, because neighbours can still
 * send ARP requests. */
void pod_announce(struct pod *p, const struct mac *mac);

/* Deletes an interface. For a veth pair, both ends are deleted. Afterwards no request to the kernel
 * finds the interface, and its name can be used again. Also succeeds if there was no such
 * interface. `s` must belong to the current namespace, and is replaced with a new socket. */
int pod_delete(struct nlsock *s, uint32_t ifindex, struct err *err);

#endif
