/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/leases.h"

#include <stdlib.h>
#include <string.h>

#include "agent/kube/agentless.h"
#include "agent/kube/fetch.h"
#include "agent/kube/names.h"
#include "agent/kube/nodes.h"
#include "agent/kube/remarks.h"
#include "backend/backend.h"
#include "base/hash.h"
#include "base/log.h"
#include "model/reach.h"
#include "wire/kube/lease.h"

/* Up to this many Nodes are fetched one by one, even if they are most of the cluster. */
#define FETCHES_MIN	 16
/* How many requests per ms all agents of a cluster send together, when they fetch a Node that has
 * joined. */
#define FETCHES_PER_MS	 10
#define LIMIT_KUBE_NODES 65536

struct asked {
	uint64_t id;
	bool has_changed; /* the Node has changed since kube_leases_ask_ready() first named it */
	bool needs_fetch;
	char version[KUBE_VERSION_SIZE]; /* the oldest resourceVersion that a fetch may return */
};

struct kube_leases {
	struct kube_leases_conf conf;
	struct kube_watch *watch;
	struct kube_nodes nodes;

	bool watching;	 /* a watch continues the list */
	bool listing;	 /* a list has begun, and its end is not reported yet */
	bool list_ended; /* the list is read; only queued fetches are missing */
	bool listed_once;

	struct kube_fetch *fetch;

	struct lease self; /* our own lease; node 0 = not known yet */
	struct ip relay;   /* Backend.Relay; unset = none */
	/* The Nodes whose readiness kube_leases_ask_ready() has requested; id 0 = unused. */
	struct asked asked[REACH_PEERS];

	struct kube_remarks wrong; /* Nodes that cannot be read, at least in part */
	struct kube_remarks twins; /* Nodes with our address, VTEP MAC or subnet */
	struct kube_agentless agentless;
	struct kube_names names;
};

static void bad(struct kube_leases *t, uint64_t id, const char *problem)
{
	kube_remarks_put(&t->wrong, id, problem);
	t->conf.bad(t->conf.arg, problem);
}

/* ---- Nodes with our address, VTEP MAC or subnet ---- */

static const struct ip *first_ip(const struct lease *l)
{
	return ip_is_set(&l->half[IPV4].public_ip) ? &l->half[IPV4].public_ip
						   : &l->half[IPV6].public_ip;
}

static const struct mac *first_mac(const struct lease *l)
{
	return mac_is_set(&l->half[IPV4].mac) ? &l->half[IPV4].mac : &l->half[IPV6].mac;
}

static const struct cidr *first_subnet(const struct lease *l)
{
	return &l->half[!cidr_is_set(&l->half[IPV4].subnet)].subnet;
}

/* Returns whether no other node may have the lease's address. With WireGuard, nodes behind NAT can
 * share an address, and the planner reports the duplicates that are not allowed. */
static bool has_unique_ip(const struct lease *l)
{
	return ip_is_set(first_ip(l)) && l->backend != BACKEND_WIREGUARD &&
	       l->also != BACKEND_WIREGUARD;
}

static void sum(struct kube_known *k, const struct lease *l)
{
	k->ip_sum = k->mac_sum = 0;
	if (has_unique_ip(l))
		k->ip_sum = (uint32_t)hash_bytes(HASH_SEED, first_ip(l), sizeof(struct ip));
	if (mac_is_set(first_mac(l)))
		k->mac_sum = (uint32_t)hash_bytes(HASH_SEED, first_mac(l), sizeof(struct mac));
}

static void compare(struct kube_leases *t, const struct lease *l, const char *node)
{
	const struct ip *ip = first_ip(l);
	const struct mac *mac = first_mac(l);
	char words[sizeof(((struct err *)0)->text)] = "", shown[IP_STRLEN], shown_mac[MAC_STRLEN];
	char subnet[CIDR_STRLEN];
	struct text t_ = TEXT(words);

	if (l->node == t->self.node || t->self.node == 0)
		return;
	if (has_unique_ip(l) && ip_eq(ip, first_ip(&t->self)))
		text_add(
			&t_,
			"Node %s publishes this node's address %s, too. Packets for one of the two "
			"reach the other: give each node its own address, with --iface or "
			"--public-ip (kubectl get nodes -o wide shows it as INTERNAL-IP). If %s is "
			"NotReady because it is an old name of this machine, remove that Node",
			node, ip_format(ip, shown), node);
	else if (mac_is_set(mac) && mac_eq(mac, first_mac(&t->self)))
		text_add(&t_,
			 "Node %s has this node's VTEP MAC %s, too. Packets for one of the two "
			 "reach the other: one machine is a copy of the other, with the same "
			 "machine id. On the copy: rm -f /etc/machine-id /var/lib/dbus/machine-id; "
			 "systemd-machine-id-setup; reboot",
			 node, mac_format(mac, shown_mac));
	else if (cidr_eq(first_subnet(l), first_subnet(&t->self)))
		text_add(
			&t_,
			"Node %s has this node's podCIDR %s, too. Pods of both get the same "
			"addresses, so the newer node must join again: drain it, stop its kubelet, "
			"remove its Node once that is NotReady, and start kubelet",
			node, cidr_format(first_subnet(l), subnet));
	kube_remarks_put(&t->twins, l->node, words[0] ? words : NULL);
}

void kube_leases_self(struct kube_leases *t, const struct lease *l)
{
	struct kube_known self;
	bool found = false;

	if (l->node == t->self.node && ip_eq(first_ip(l), first_ip(&t->self)) &&
	    mac_eq(first_mac(l), first_mac(&t->self)))
		return;
	t->self = *l;
	t->twins = (struct kube_remarks){0};
	sum(&self, l);
	for (size_t i = 0; i < t->nodes.known.n && !found; i++) {
		const struct kube_known *k = map_at(&t->nodes.known, i);
		const bool has_our_ip = k->ip_sum && k->ip_sum == self.ip_sum;
		const bool has_our_mac = k->mac_sum && k->mac_sum == self.mac_sum;
		const bool is_alike = has_our_ip || has_our_mac ||
				      cidr_eq(k->told ? &k->subnet : &k->subnet6, first_subnet(l));

		found = k->id != l->node && (k->told || k->told6) && is_alike;
	}
	/* Another Node shares our address, MAC or subnet. Only a list shows that Node's name. */
	if (found)
		kube_watch_relist(t->watch, KUBE_WATCH_META, 0);
}

void kube_leases_conditions(const struct kube_leases *t, struct conditions *ret)
{
	kube_remarks_report(&t->twins, FAULT_NODE_IDENTITY_SHARED,
			    "more Nodes have this node's address, VTEP MAC or podCIDR", ret);
	kube_remarks_report(&t->wrong, FAULT_LEASES_MALFORMED,
			    "more Nodes cannot be read; the log names them", ret);
	kube_agentless_report(&t->agentless, ret);
}

void kube_leases_agentless(const struct kube_leases *t, struct text *ret)
{
	_cleanup_(conditions_clear) struct conditions found = {0};

	kube_agentless_report(&t->agentless, &found);
	conditions_format(&found, ret);
}

/* ---- Nodes become leases ---- */

/* Sends an event with the key of a lease, if that lease was reported before. */
static void report_key(struct kube_leases *t, enum event_type type, const struct kube_known *k)
{
	struct lease key = {.node = k->id};
	struct event ev = {.type = type, .gone = {&key, kube_nodes_find(&t->nodes, k->id)}};

	if (!k->told && !k->told6)
		return;
	if (k->told)
		key.half[IPV4].subnet = k->subnet;
	if (k->told6)
		key.half[IPV6].subnet = k->subnet6;
	reported_send(t->conf.reported, &ev);
}

/* Reports a Node's lease as unchanged during a list, so that core keeps the peer. This is for Nodes
 * that cannot be read. */
static void report_same(struct kube_leases *t, struct kube_known *k)
{
	if (!t->listing || k->listed)
		return;
	k->listed = k->told || k->told6;
	report_key(t, EVENT_LEASE_SAME, k);
}

static void put(struct kube_leases *t, struct kube_known *k, const struct lease *l,
		const struct offer *offer)
{
	struct event ev = {.type = EVENT_LEASE_PUT, .put = {l, offer}};
	bool told = cidr_is_set(&l->half[IPV4].subnet), told6 = cidr_is_set(&l->half[IPV6].subnet);

	if (k->told != told || k->told6 != told6) /* the lease's key has changed */
		report_key(t, EVENT_LEASE_GONE, k);
	k->told = told;
	k->told6 = told6;
	k->listed = true;
	reported_send(t->conf.reported, &ev);
}

static void forget(struct kube_leases *t, uint64_t id)
{
	struct kube_known *k = kube_nodes_find(&t->nodes, id);
	struct kube_known was;

	kube_remarks_put(&t->wrong, id, NULL);
	kube_remarks_put(&t->twins, id, NULL);
	kube_agentless_put(&t->agentless, id, NULL);
	kube_names_put(&t->names, id, NULL);
	if (!k)
		return;
	was = *k;
	kube_nodes_remove(&t->nodes, id);
	report_key(t, EVENT_LEASE_GONE, &was);
}

static void fetch(struct kube_leases *t, const struct kube_node *n);

/* Returns whether the Node must be fetched, because it publishes an address of a family whose
 * podCIDR is not known. */
static bool lacks_cidrs(const struct kube_known *k, const struct kube_node *n)
{
	if (k->refetch || k->whole || k->from_metadata)
		return k->refetch;
	return (!cidr_is_set(&k->subnet) && n->anns.present & KUBE_ANN_BIT(KUBE_ANN_PUBLIC_IP)) ||
	       (!cidr_is_set(&k->subnet6) && n->anns.present & KUBE_ANN_BIT(KUBE_ANN_PUBLIC_IPV6));
}

static bool is_other(const struct cidr *a, const struct cidr *b)
{
	return cidr_is_set(a) && !cidr_eq(a, b);
}

static void set_cidrs(struct kube_leases *t, struct kube_known *k, const struct kube_known *to)
{
	if (is_other(&k->subnet, &to->subnet) || is_other(&k->subnet6, &to->subnet6)) {
		report_key(t, EVENT_LEASE_GONE, k);
		k->told = k->told6 = false;
	}
	k->subnet = to->subnet;
	k->subnet6 = to->subnet6;
	k->derived = to->derived;
}

/* Replaces the IPv6 podCIDR in `k` by the subnet that the Node's agent has derived, if any. */
static void prefer_derived(struct kube_known *k, const struct kube_node *n)
{
	const struct cidr derived = kube_lease_derived(&n->anns);

	if (!cidr_is_set(&k->subnet) || !cidr_is_set(&derived) || cidr_eq(&k->subnet6, &derived))
		return;
	k->subnet6 = derived;
	k->derived = true;
}

/* Updates the Node's derived IPv6 subnet, which unlike a podCIDR can change or be withdrawn. After
 * such a change, the whole Node is fetched, because its IPv6 podCIDR is no longer known and is
 * needed to check its metadata. */
static void take_derived(struct kube_leases *t, struct kube_known *k, const struct kube_node *n)
{
	const struct cidr derived = kube_lease_derived(&n->anns);
	struct kube_known to = *k;

	if (k->derived && !cidr_eq(&k->subnet6, &derived)) {
		to.subnet6 = (struct cidr){0};
		to.derived = false;
		k->refetch = true;
	}
	prefer_derived(&to, n);
	set_cidrs(t, k, &to);
}

/* Lists whole Nodes again if the confirmed podCIDRs of `k` overlap unconfirmed ones of another
 * Node. The list shows which podCIDRs each Node really has. */
static void relist_on_overlap(struct kube_leases *t, const struct kube_known *k)
{
	const struct kube_known *other = kube_nodes_sharing(&t->nodes, k, t->listing);

	if (other && !other->whole)
		kube_watch_relist(t->watch, KUBE_WATCH_FULL, t->nodes.known.n);
}

/* Uses the copy of the podCIDRs in the Node's metadata. If the copy contradicts what is known, the
 * whole Node is fetched instead. A kubelet may write its Node's metadata, so the copy proves
 * nothing. */
static void take_metadata_cidrs(struct kube_leases *t, struct kube_known *k,
				const struct kube_node *n)
{
	struct kube_known repeated = {.id = k->id, .derived = k->derived};
	bool is_valid;

	if (k->whole || k->refetch)
		return;
	is_valid = kube_lease_metadata_cidrs(n, &repeated.subnet, &repeated.subnet6) ==
		   KUBE_LEASE_WHOLE;
	if (!is_valid && !k->from_metadata)
		return;
	prefer_derived(&repeated, n);
	if (!is_valid || is_other(&k->subnet, &repeated.subnet) ||
	    is_other(&k->subnet6, &repeated.subnet6)) {
		k->from_metadata = false;
		fetch(t, n);
	} else if (cidr_is_set(&k->subnet) || cidr_is_set(&k->subnet6) ||
		   !kube_nodes_sharing(&t->nodes, &repeated, t->listing)) {
		k->from_metadata = true;
		set_cidrs(t, k, &repeated);
	}
}

/* Stores the podCIDRs of a whole Node in `k`. Returns 0, or -1 if the Node has no usable
 * podCIDR. */
static int take_cidrs(struct kube_leases *t, struct kube_known *k, const struct kube_node *n)
{
	struct kube_known sure = {0};
	struct err err = {""};
	int r = kube_lease_cidrs(n, &sure.subnet, &sure.subnet6, &err);

	if (r != KUBE_LEASE_WHOLE)
		bad(t, k->id, err.text);
	if (r < 0 || r == KUBE_LEASE_UNASSIGNED)
		return -1;
	prefer_derived(&sure, n);
	set_cidrs(t, k, &sure);
	k->whole = true;
	k->refetch = false;
	if (!t->listing)
		relist_on_overlap(t, k);
	return 0;
}

/* Fetches the Nodes whose readiness is needed. The fetches wait for an empty queue, because a
 * request that is under way may miss the latest change. */
static void fetch_asked(struct kube_leases *t)
{
	if (!t->watching || t->listing || kube_fetch_n(t->fetch) ||
	    !kube_client_is_up(t->conf.client))
		return;
	for (struct asked *a = t->asked; a < t->asked + REACH_PEERS; a++) {
		const char *name = a->needs_fetch ? kube_names_ask(&t->names, a->id) : "";

		if (!*name)
			continue;
		a->needs_fetch = false;
		kube_fetch_add(t->fetch, name, a->version, 0);
	}
}

static struct asked *find_asked(struct kube_leases *t, uint64_t id)
{
	for (struct asked *a = t->asked; a < t->asked + REACH_PEERS; a++) {
		if (a->id == id)
			return a;
	}
	return NULL;
}

static void take_readiness(struct kube_leases *t, uint64_t id, const struct kube_node *n)
{
	struct asked *a = find_asked(t, id);
	struct event ev = {.type = EVENT_NODE_READY, .ready.node = id};

	if (!a)
		return;
	if (n->metadata_only) {
		a->has_changed |= !t->listing;
		a->needs_fetch = true;
		text_copy(a->version, sizeof(a->version), n->resource_version);
		fetch_asked(t);
		return;
	}
	if (a->needs_fetch) /* a newer version of the Node will be fetched */
		return;
	if (n->not_ready)
		ev.ready.readiness = REACH_NOT_READY;
	else if (n->ready && a->has_changed)
		ev.ready.readiness = REACH_READY;
	reported_send(t->conf.reported, &ev);
}

void kube_leases_ask_ready(struct kube_leases *t, const uint64_t *ids, size_t n)
{
	struct asked now[REACH_PEERS] = {0};

	for (size_t i = 0; i < MIN(n, (size_t)REACH_PEERS); i++) {
		const struct asked *known = find_asked(t, ids[i]);
		const struct asked new = {.id = ids[i], .needs_fetch = true, .version = "0"};

		now[i] = known ? *known : new;
	}
	memcpy(t->asked, now, sizeof(now));
	fetch_asked(t);
}

size_t kube_leases_cluster_size(const struct kube_leases *t)
{
	return t->listed_once ? MAX(t->nodes.known.n + t->agentless.n, (size_t)1) : 0;
}

const char *kube_leases_version(const struct kube_leases *t, uint64_t id)
{
	const struct kube_known *k = kube_nodes_find(&t->nodes, id);

	return t->nodes.versions[k ? k->version : 0];
}

const char *kube_leases_name(struct kube_leases *t, uint64_t id)
{
	return kube_names_ask(&t->names, id);
}

/* Reports the new pods that a Node announces. It accepts only addresses in that Node's subnets. */
static void take_new_pods(struct kube_leases *t, const struct kube_known *k,
			  const struct kube_node *n)
{
	const char *text = n->new_pods;
	struct netpol_item pod;
	const struct netpol_news news = {NETPOL_NEWS_EARLY, NETPOL_POD, &pod, .node = n->name};
	const struct netconf *net = &t->conf.reported->net;
	struct cidr subnet6 = k->subnet6;

	if (netconf_derives_ipv6(net))
		subnet6 = netconf_ipv6_subnet(net, &k->subnet);
	else if (k->derived) /* an annotation alone proves nothing */
		subnet6 = (struct cidr){0};
	while (*text && netpol_early_next(&text, &pod)) {
		if ((!ip_is_set(&pod.ip[IPV4]) || cidr_contains(&k->subnet, &pod.ip[IPV4])) &&
		    (!ip_is_set(&pod.ip[IPV6]) || cidr_contains(&subnet6, &pod.ip[IPV6])))
			reported_send(t->conf.reported,
				      &(struct event){.type = EVENT_NETPOL, .netpol = &news});
	}
}

static bool publishes_relay(const struct kube_leases *t, const struct lease *l)
{
	return ip_is_set(&t->relay) && ip_eq(&t->relay, &l->half[IPV4].public_ip);
}

/* Handles a Node that was listed, added, changed or fetched. `n` may have only its metadata. */
static void take(struct kube_leases *t, const struct kube_node *n)
{
	uint64_t id = kube_uid_id(n->uid);
	uint64_t anns = kube_anns_hash(&n->anns);
	const char *manager = kube_anns_get(&n->anns, KUBE_ANN_SUBNET_MANAGER);
	char version[REACH_VERSION_SIZE];
	struct kube_known *k;
	struct offer offer;
	struct lease l;
	struct err err = {""};
	int r;

	if (!manager || strcmp(manager, "true") != 0) {
		forget(t, id); /* neither flannel nor Loden runs on this Node */
		if (strcmp(n->name, t->conf.node) != 0)
			kube_agentless_put(&t->agentless, id, n->windows ? NULL : n->name);
		return;
	}
	kube_agentless_put(&t->agentless, id, NULL);
	kube_names_put(&t->names, id, n->name);
	take_readiness(t, id, n);
	k = t->nodes.known.n < LIMIT_KUBE_NODES ? kube_nodes_add(&t->nodes, id)
						: kube_nodes_find(&t->nodes, id);
	if (!k)
		return;
	take_new_pods(t, k, n);
	/* A Node that was restored from a backup begins with stale managedFields. */
	if (n->metadata_only && !k->whole)
		anns = hash_text(anns, n->managed_cidrs);
	/* Skip a change that leaves the annotations as they were. Nearly all changes are heartbeats
	 * of kubelets. */
	if (n->metadata_only && !t->listing && k->anns == anns)
		return;
	k->anns = 0;
	kube_lease_version(&n->anns, version);
	k->version = kube_nodes_version(&t->nodes, version);
	kube_remarks_put(&t->wrong, id, NULL);
	if (n->metadata_only) {
		take_derived(t, k, n);
		take_metadata_cidrs(t, k, n);
	}
	if (!n->metadata_only) {
		if (take_cidrs(t, k, n) != 0) {
			report_same(t, k);
			return;
		}
	} else if (lacks_cidrs(k, n)) {
		fetch(t, n);
		if (!cidr_is_set(&k->subnet) && !cidr_is_set(&k->subnet6))
			return;
	}
	r = kube_lease_of(n, &k->subnet, &k->subnet6, &l, &offer, &err);
	if (err.text[0])
		bad(t, id, err.text);
	if (r != KUBE_LEASE_WHOLE && r != KUBE_LEASE_HALF) {
		report_same(t, k);
		return;
	}
	l.node = id;
	if (k->derived)
		l.ipv6_key = LEASE_KEY_USED;
	l.relay_confirmed = publishes_relay(t, &l) && kube_lease_node_has(n, &t->relay);
	/* While the relay is unconfirmed, fetch the whole Node at each change, because its
	 * status.addresses may confirm the relay. */
	if (!publishes_relay(t, &l) || l.relay_confirmed) {
		k->anns = anns;
	} else if (n->metadata_only) {
		fetch(t, n);
		report_same(t, k);
		return;
	}
	sum(k, &l);
	compare(t, &l, n->name);
	put(t, k, &l, &offer);
}

/* ---- the list, the watch ---- */

static void complete(struct kube_leases *t)
{
	fetch_asked(t);
	if (t->watching && !t->listing)
		t->conf.complete(t->conf.arg);
}

static void list_end(struct kube_leases *t)
{
	struct event ev = {
		.type = EVENT_LIST_END,
		.list_end = {.n_malformed = t->conf.reported->n_malformed},
	};

	if (!t->listing || !t->list_ended || kube_fetch_n(t->fetch) > 0)
		return;
	t->listing = false;
	t->listed_once = true;
	kube_nodes_sweep(&t->nodes);
	kube_remarks_sweep(&t->wrong);
	kube_remarks_sweep(&t->twins);
	log_info("kube.listed", "leases=%zu malformed=%zu", t->nodes.known.n,
		 ev.list_end.n_malformed);
	reported_send(t->conf.reported, &ev);
	complete(t);
}

static void on_begin(void *arg)
{
	struct event ev = {.type = EVENT_LIST_BEGIN};
	struct kube_leases *t = arg;

	kube_nodes_unlist(&t->nodes);
	kube_remarks_unlist(&t->wrong);
	kube_remarks_unlist(&t->twins);
	kube_agentless_clear(&t->agentless);
	kube_fetch_clear(t->fetch);
	t->conf.reported->n_malformed = 0;
	t->listing = true;
	t->list_ended = false;
	reported_send(t->conf.reported, &ev);
}

static void on_node(void *arg, const struct kube_node *n)
{
	take(arg, n);
}

static void on_bad(void *arg, const struct kube_node *n, const char *problem)
{
	struct kube_leases *t = arg;
	const uint64_t id = kube_uid_id(n->uid);
	struct kube_known *k = kube_nodes_find(&t->nodes, id);

	bad(t, id, problem);
	if (k)
		report_same(t, k);
}

static void on_gone(void *arg, const struct kube_node *n)
{
	forget(arg, kube_uid_id(n->uid));
}

static void on_listed(void *arg)
{
	struct kube_leases *t = arg;

	t->list_ended = true;
	list_end(t);
}

static void on_watching(void *arg)
{
	struct kube_leases *t = arg;

	t->watching = true;
	complete(t);
}

/* ---- Nodes that have joined ---- */

static void on_fetched(void *arg, const struct kube_node *n)
{
	take(arg, n);
}

static void on_fetched_all(void *arg)
{
	list_end(arg);
	fetch_asked(arg);
}

/* Returns whether one list costs the server less than the pending requests. A Node in a list costs
 * about a quarter of a request for that Node. */
static bool is_list_cheaper(const struct kube_leases *t)
{
	return kube_fetch_n(t->fetch) >= MAX((size_t)FETCHES_MIN, t->nodes.known.n / 4);
}

static void fetch(struct kube_leases *t, const struct kube_node *n)
{
	if (is_list_cheaper(t)) {
		kube_fetch_clear(t->fetch);
		kube_watch_relist(t->watch, KUBE_WATCH_FULL, t->nodes.known.n);
	} else {
		kube_fetch_add(t->fetch, n->name, n->resource_version,
			       t->listing ? 0 : t->nodes.known.n / FETCHES_PER_MS);
	}
}

/* ---- connection and lifecycle ---- */

void kube_leases_up(struct kube_leases *t)
{
	kube_watch_up(t->watch);
}

void kube_leases_lost(struct kube_leases *t)
{
	t->watching = false;
	kube_watch_lost(t->watch);
	/* A new list finds the Nodes that were still to be fetched. */
	if (t->listing || kube_fetch_n(t->fetch) > 0)
		kube_watch_relist(t->watch, KUBE_WATCH_META, 0);
	kube_fetch_clear(t->fetch);
}

void kube_leases_relist(struct kube_leases *t)
{
	kube_watch_relist(t->watch, KUBE_WATCH_META, 0);
}

void kube_leases_net(struct kube_leases *t, const struct netconf *net)
{
	const struct ip relay = backend_transport(net).relay;

	if (ip_is_set(&relay) && !ip_eq(&relay, &t->relay))
		kube_leases_relist(t);
	t->relay = relay;
}

struct kube_watch *kube_leases_watch(struct kube_leases *t)
{
	return t->watch;
}

static void know(struct kube_leases *t, const struct lease *l)
{
	struct kube_known *k;

	if (l->node == 0)
		return;
	k = kube_nodes_add(&t->nodes, l->node);
	k->subnet = l->half[IPV4].subnet;
	k->subnet6 = l->half[IPV6].subnet;
	k->derived = l->ipv6_key == LEASE_KEY_USED;
	k->told = cidr_is_set(&l->half[IPV4].subnet);
	k->told6 = cidr_is_set(&l->half[IPV6].subnet);
	sum(k, l);
}

struct kube_leases *kube_leases_new(const struct kube_leases_conf *conf)
{
	struct kube_leases *t = MUST(calloc(1, sizeof(*t)));
	const struct kube_watch_conf watch = {
		.loop = conf->source->loop,
		.client = conf->client,
		.metadata = true,
		.n_agents = &t->nodes.known.n,
		.seed = conf->source->seed,
		.n_restarts = conf->source->n_restarts,
		.begin = on_begin,
		.node = on_node,
		.gone = on_gone,
		.listed = on_listed,
		.watching = on_watching,
		.bad = on_bad,
		.arg = t,
	};

	t->conf = *conf;
	for (size_t i = 0; i < conf->source->n_known; i++)
		know(t, &conf->source->known[i]);
	t->fetch = kube_fetch_new(&(struct kube_fetch_conf){
		.loop = conf->source->loop,
		.client = conf->client,
		.seed = conf->source->seed,
		.node = on_fetched,
		.bad = on_bad,
		.idle = on_fetched_all,
		.arg = t,
	});
	t->watch = kube_watch_new(&watch, t->nodes.known.n > 0 ? KUBE_WATCH_META : KUBE_WATCH_FULL);
	return t;
}

void kube_leases_free(struct kube_leases *t)
{
	if (!t)
		return;
	kube_fetch_free(t->fetch);
	kube_watch_free(t->watch);
	kube_nodes_fini(&t->nodes);
	kube_names_fini(&t->names);
	kube_agentless_clear(&t->agentless);
	free(t);
}
