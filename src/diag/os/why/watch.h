/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_WATCH_H
#define DIAG_OS_WHY_WATCH_H
/* Watches the packets of a path (diag/wire/why/packet.h) in up to three network namespaces, called
 * places: "pod" is the sender's, "node" is this node's, and "target" is the receiving pod's.
 *
 * "seen/" shows where the packets of the first probe were seen ("there"), and their answers
 * ("back"). "which" has a bit for each packet. The trace cannot tell encapsulated packets apart.
 *	seen/there/node/in/cni0 packets 32 which ffffffff from 10.244.1.5 to 10.244.2.7 port 80
 *	seen/there/node/forward packets 32 which ffffffff from … in cni0 out flannel.1 mark 16384
 *	seen/there/node/forward-end …
 *	seen/back/node/wrapped-in/eth0 …
 *	traced/node yes
 *	traced/nothing yes		the sender is on another node, and no probe has come
 * If a probe veth sends in place of a pod, "seen/reaction/" and "met/reaction/" describe what the
 * pod itself sends in reaction. "met/neighbour/" has the rules that drop IPv6 neighbour discovery.
 * The other "met/" facts have the rules that gave a verdict on a packet of any probe. For
 * iptables-legacy, "counted" is the increase of the counter of a rule that can match the packets.
 *	met/there/ip/filter/FORWARD drops packets 32 which ffffffff probe 0 place node hook forward
 *		from … chain STRICT handle 12 selective uses set,REJECT text …
 *	met/there/legacy/nat/PREROUTING translates counted 32 probe 0 place node … rule 3
 * Other things on the packets' path, and the drop counters that have risen:
 *	between/node/in/eth0 filter bpf priority 49152 program cil_from_netdev
 *	between/node/ipsec/out encrypts from 0.0.0.0/0 to 10.0.0.0/8
 *	between/pod/cgroup/out cgroup 57 unmet program sd_fw_egress
 *	counted/node/IPReversePathFilter 32
 * For each end of the path, the pod's route, and the addresses of the listening sockets by port:
 *	route/target/out unicast 0.0.0.0/1 dev tun0 table 254
 *	listens/target/80 127.0.0.1
 *	listens/target/ all
 *	gone/10.244.2.3 yes		a NAT destination that no pod on the bridge has
 * How many packets the kernel has dropped for a reason, and which probes were seen just before:
 *	dropped/TC_INGRESS packets 27 which ffffff
 * ARP and neighbour discovery about the two ends. "local" names the interface of this place that
 * has the address:
 *	heard/node/10.244.1.1 question for 10.244.1.1 by 10.244.1.5 in veth1 on cni0 local cni0
 * All hosts that have answered a struct watch_arp_query, or "silent":
 *	arp/pod 02:00:00:00:00:02 on veth1 02:00:00:00:00:99 on veth2 */

#include <poll.h>

#include "diag/wire/why/packet.h"
#include "model/health/facts.h"
#include "os/kernel/cleanup.h"
#include "wire/nl/decode.h"

/* Answers that take longer than this are ignored, because TCP retransmits a lost answer after one
 * second. */
#define WATCH_ANSWERS_MS 900

/* Called for each probe packet that is seen on an interface of this node. */
typedef void watch_fn(void *arg, const struct packet *p, const struct nl_link *link, bool leaves);

/* An ARP or neighbour discovery query that finds all hosts with the address `ip`. The query is sent
 * on the node's interface `ifindex`. */
struct watch_arp_query {
	const char *name; /* the name of the fact for the result; NULL = this query is unused */
	struct ip ip;
	uint32_t ifindex;
};

#define WATCH_ARP_QUERIES 3

/* The interfaces by which packets are expected to come in or leave. */
enum watch_link_role {
	WATCH_LINK_ROUTE_TO,   /* the interface of the route to the target */
	WATCH_LINK_ROUTE_FROM, /* the interface of the route back to the sender */
	WATCH_LINK_ROUTE_NODE, /* the interface of the route to the target's node */
	WATCH_LINK_POD_FROM,   /* the node's end of the sending pod's veth */
	WATCH_LINK_POD_TO,     /* the node's end of the target pod's veth */
	WATCH_LINK__COUNT,
};

struct watch_ask {
	struct watch_arp_query arp_queries[WATCH_ARP_QUERIES];
	struct probe_path path;
	/* The network namespaces of the sending pod and the target pod; -1 = none. */
	int pod_fd, target_fd;
	/* If set, the real destinations of the sender's other flows to the path's port are listed,
	 * as facts such as "flows/10.244.2.7 PORT". */
	bool flows;
	/* The address of the node at the other end of the path. UDP packets of `outer_port` to and
	 * from this address are counted, as the facts "outer/out 3" and "outer/in 0". */
	struct ip outer;
	uint16_t outer_port; /* the overlay's UDP port; 0 = count no overlay packets */
	bool receives;	     /* the sender is on another node */
	uint32_t links[WATCH_LINK__COUNT]; /* the ifindex for each role; 0 = none */
	unsigned ms;			   /* the time after which the trace rules expire */
};

struct watch *watch_begin(const struct watch_ask *ask);
struct cleanup *watch_cleanup(struct watch *w);
/* Returns whether nftrace is turned on in the sender's network namespace. */
bool watch_is_marked(const struct watch *w);
/* Records the send time of packet `number` of the first probe. Call this just before sending. */
void watch_sends(struct watch *w, unsigned number);
/* Returns the number that identifies this run of `loden why` in its probe packets. */
uint8_t watch_run(const struct watch *w);
/* Returns whether the packet should be counted. Returns false for a packet of an earlier run, and
 * for a late answer. */
bool watch_takes(struct watch *w, const struct packet *p);
/* Waits up to `ms` for packets and trace messages, and processes them. Returns as soon as a packet
 * or message has arrived, or a descriptor of `more` is ready. */
void watch_wait(struct watch *w, struct pollfd *more, size_t n, unsigned ms, watch_fn *fn,
		void *arg);
/* Stops watching, adds the facts, and frees `w`. With `all`, also adds the facts that are only
 * needed to explain a loss. */
void watch_end(struct watch *w, bool all, struct text *facts);

/* Attaches a socket filter that passes only packets of the path. `skip` is the number of header
 * bytes that this socket omits from its packets. */
void watch_filter(int fd, const struct probe_path *path, size_t skip);
#endif
