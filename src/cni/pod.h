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
	int netns_fd; /* the pod's namespace, owned; -1 = none */
	int host_fd;  /* the host's namespace, while the process is in the pod */
	struct nlsock host, inside;
	uint32_t index[CNI_PLAN_LINK__COUNT]; /* of links that are known; 0 = none yet */
	bool created;			      /* an interface was created that DEL must delete */
	bool inherits_big_tcp;		      /* a new veth pair inherits BIG TCP (cni/big_tcp.h) */
	struct nl_link made;		      /* the new link; of a veth, the host's end */
};

/* Opens the host's socket. */
int pod_open(struct pod *p, struct err *err);
void pod_close(struct pod *p);
/* Enters the pod and opens a socket there. Does nothing if the process is there. */
int pod_enter(struct pod *p, struct err *err);
/* Returns to the host. Does nothing if the process is there. */
int pod_leave(struct pod *p, struct err *err);

/* Sends the message in `b`. `fits` is the result of the function that wrote it, and `what` begins
 * the error's text. */
int pod_request(struct nlsock *s, struct nl_buf *b, bool fits, const char *what, struct err *err);
/* Sets `err` to `what` and the kernel's error message. Returns `code`. */
int pod_explain(int code, const struct nl_ack *ack, const char *what, struct err *err);
/* Sends a request that creates an interface, with sequence number `seq`, and stores the interface
 * in *ret. Its index is 0 if the kernel's reply does not include it. */
int pod_create(struct nlsock *s, struct nl_buf *b, uint32_t seq, struct nl_link *ret,
	       struct nl_ack *ret_ack);

/* Reads a link, by its name if `ifindex` is 0. POD_NO_LINK: there is none. */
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

/* pod_run() executes a plan, and enters the pod for that. It returns POD_NAME_TAKEN, and creates no
 * veth pair, if another interface has the name of the host's end. After an error, p->created shows
 * whether the pair exists. */
#define POD_NAME_TAKEN 2

struct pod_names {
	const char *bridge; /* NULL = none */
	const char *host, *ifname, *alias;
	const char *gateway, *gateway_port; /* for CNI_OP_GATEWAY */
	const struct cni_plan_owner *owner; /* for CNI_OP_MAC_CHECK */
	struct admit *admit; /* its request is sent before the work in the pod; may be NULL */
};

int pod_run(struct pod *p, const struct cni_plan *plan, const struct pod_names *names,
	    struct err *err);

/* Waits until the host's end is operational, that is, until the pod's end is up. `what` names it in
 * the error's text. */
int pod_wait_up(struct pod *p, const char *what, struct nl_link *ret, struct err *err);

/* Waits until duplicate address detection has finished for the pod's IPv6 addresses. A duplicate is
 * an error. Call it after pod_wait_up(). */
int pod_wait_dad(struct pod *p, const char *ifname, struct err *err);

/* Enters the pod, and waits until it accepts packets for its IPv6 addresses. A kernel worker adds
 * their local routes, which can be late on a busy node. If the interface has no carrier, this does
 * not wait. */
int pod_wait_addresses(struct pod *p, const struct cni_result *result, struct err *err);

/* Announces the pod's IPv4 addresses on the bridge by gratuitous ARP. Call it after pod_wait_up().
 * `mac` is the MAC address of the pod interface. Errors are ignored, because neighbours can still
 * send ARP requests. */
void pod_announce(struct pod *p, const struct mac *mac);

/* Deletes an interface; for a veth, both ends. Afterwards no request to the kernel finds them, and
 * their names can be used again. Also succeeds if there was no such interface. `s` must belong to
 * the current namespace, and is replaced with a new socket. */
int pod_delete(struct nlsock *s, uint32_t ifindex, struct err *err);

#endif
