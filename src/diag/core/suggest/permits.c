/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/permits.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "diag/core/suggest/dns.h"
#include "diag/core/suggest/notes.h"
#include "diag/core/suggest/selectors.h"
#include "diag/core/suggest/verdicts.h"

/* With --ranges, the most public addresses that are listed for one port. More addresses suggest a
 * CDN, or arbitrary peers. */
#define ADDRESSES_MAX 10
/* From this many nodes on, their ipBlocks make a policy large. Each node needs up to 6, and
 * `kubectl apply` stores a copy of the policy that must fit in 256 KiB. */
#define MANY_NODES    250

/* The networks that are not public: RFC 1918, RFC 6598 (shared), RFC 3927 (link-local, which
 * includes cloud metadata services), RFC 4193 and RFC 4291. */
static const char *const private_networks[] = {
	"10.0.0.0/8",	  "100.64.0.0/10", "169.254.0.0/16", "172.16.0.0/12",
	"192.168.0.0/16", "fc00::/7",	   "fe80::/10",
};

static struct cidr cidr_of(const char *text)
{
	struct cidr c = {0};

	cidr_parse(text, &c);
	return c;
}

static bool is_private(const struct cidr *c)
{
	for (size_t i = 0; i < ARRAY_SIZE(private_networks); i++) {
		const struct cidr network = cidr_of(private_networks[i]);

		if (cidr_covers(&network, c))
			return true;
	}
	return false;
}

#define NODE_BLOCKS 3

/* Returns the i-th ipBlock of a node: its public IP, its InternalIP, or the first two addresses of
 * its subnet. The overlay interface and the bridge have these two addresses. */
static struct cidr node_block(const struct suggest_node *n, bool v6, size_t i)
{
	const struct ip *all[NODE_BLOCKS] = {&n->published[v6], &n->internal[v6],
					     &n->subnet[v6].ip};
	struct cidr block = cidr_host(all[i]);

	block.len -= all[i] == &n->subnet[v6].ip;
	return ip_is_set(all[i]) ? block : (struct cidr){0};
}

bool permits_is_node(const struct suggest_cluster *c, const struct ip *ip)
{
	for (size_t i = 0; i < c->n_nodes * NODE_BLOCKS; i++) {
		const struct cidr block =
			node_block(&c->nodes[i / NODE_BLOCKS], !ip_is_v4(ip), i % NODE_BLOCKS);

		if (cidr_contains(&block, ip))
			return true;
	}
	return false;
}

/* ---- from records ---- */

/* Returns whether this end was in another namespace that no longer exists. The draft's own
 * namespace does not count, because the user may be about to recreate it. */
static bool is_deleted_peer(const struct draft *d, const struct flow_end *e)
{
	return verdicts_is_deleted(d->cluster->store, e) && !draft_covers(d, draft_find(d, e));
}

const char *permits_obstacle(const struct draft *d, const struct flow_record *r)
{
	if (is_deleted_peer(d, &r->from) || is_deleted_peer(d, &r->to))
		return "the other end's namespace was deleted";
	if (!netpol_protocol_name(r->protocol) || !r->port)
		return "a NetworkPolicy can name only ports of TCP, UDP and SCTP";
	if (r->from.kind == FLOW_END_POD || r->to.kind == FLOW_END_POD)
		return "the Pod with this address is not known";
	return NULL;
}

static void add(struct draft *d, struct draft_permit p)
{
	d->permits = arena_room(d->a, d->permits, d->n_permits, &d->room_permits, sizeof(p));
	d->permits[d->n_permits++] = p;
}

/* Adds a permit for `peer`, with the same subject, direction and port as the permit `like`. */
static void add_implied(struct draft *d, const struct draft_permit *like, enum draft_peer peer)
{
	add(d, (struct draft_permit){
		       .subject = like->subject,
		       .direction = like->direction,
		       .peer = peer,
		       .protocol = like->protocol,
		       .port = like->port,
	       });
}

static bool is_dns_server(const struct draft *d, const struct draft_workload *w)
{
	return w && strcmp(w->of->namespace, DRAFT_DNS_NAMESPACE) == 0 &&
	       netpol_selects(d->dns_pods, w->labels);
}

static bool is_dns_query(const struct draft *d, const struct flow_record *r)
{
	return r->port == d->dns_port && is_dns_server(d, draft_find(d, &r->to));
}

static bool is_api_server(const struct suggest_cluster *c, const struct flow_record *r)
{
	for (size_t i = 0; r->protocol == IPPROTO_TCP && i < c->n_api_servers; i++) {
		if (ip_eq(&c->api_servers[i].ip, &r->to.ip) && c->api_servers[i].port == r->port)
			return true;
	}
	return false;
}

const struct netpol_service *permits_published_by(struct draft *d, struct draft_workload *w,
						  uint8_t protocol, uint16_t number)
{
	const struct suggest_cluster *c = d->cluster;
	const struct netpol_profile *pod = draft_pod(d, w)->profile;

	for (size_t i = 0; i < c->n_services; i++) {
		const struct netpol_service *s = &c->services[i];
		struct netpol_port port;

		if (!s->masquerades || !s->selector[0] || strcmp(s->namespace, pod->namespace) != 0)
			continue;
		if (netpol_selects(s->selector, pod->labels) &&
		    judge_port(&s->target, pod, &port) && port.protocol == protocol &&
		    port.first == number)
			return s;
	}
	return NULL;
}

/* Handles the second source address that a NodePort client can have. The client keeps its address
 * if it enters at the pod's node. Otherwise it gets the address of the entry node. A rule for that
 * second address admits clients that were never recorded, so it needs --ranges, or the question of
 * `why`. */
static void add_other_entry(struct draft *d, struct draft_workload *target,
			    const struct draft_permit *p, bool from_node)
{
	const struct netpol_service *s = permits_published_by(d, target, p->protocol, p->port);
	enum draft_list warning = DRAFT_MASQUERADED_PORTS;

	if (from_node)
		add_implied(d, p, DRAFT_NODES);
	if (!s || (!from_node && d->cluster->n_nodes <= 1))
		return;
	if (!d->cluster->allows_ranges && !d->knows_clients) {
		warning = from_node ? DRAFT_ONLY_OTHER_ENTRIES : DRAFT_ONLY_OWN_ENTRY;
	} else if (from_node && !d->knows_clients) {
		add_implied(d, p, DRAFT_ANYWHERE);
		warning = DRAFT_OPEN_PORTS;
	} else {
		add_implied(d, p, DRAFT_NODES);
	}
	draft_list(d, warning, "%s port %u (Service %s)", target->of->name, p->port, s->name);
}

void permits_add_side(struct draft *d, const struct flow_record *r, enum netpol_direction direction,
		      enum draft_evidence evidence)
{
	const bool in = direction == NETPOL_IN;
	const struct flow_end *far = in ? &r->from : &r->to;
	const struct draft_workload *peer = draft_find(d, far);
	struct draft_workload *own = draft_find(d, in ? &r->to : &r->from);
	struct draft_permit p = {.direction = direction,
				 .protocol = r->protocol,
				 .port = r->port,
				 .evidence = evidence};
	const bool is_dns = is_dns_query(d, r);
	const bool is_node = far->kind == FLOW_END_NODE;

	if (!draft_covers(d, own))
		return;
	p.subject = own->leader;
	if (peer && is_dns) {
		p.peer = in ? DRAFT_ALL_PODS : DRAFT_DNS;
	} else if (peer) {
		p.peer = DRAFT_WORKLOAD;
		p.workload = peer->leader;
	} else if (far->kind == FLOW_END_MANY) {
		p.peer = DRAFT_ANYWHERE;
	} else if (is_api_server(d->cluster, r)) {
		p.peer = DRAFT_API_SERVERS;
	} else if (is_node && permits_is_node(d->cluster, &far->ip)) {
		p.peer = DRAFT_NODES;
	} else {
		p.peer = DRAFT_ADDRESS;
		p.ip = far->ip;
	}
	add(d, p);
	if (in && !peer)
		add_other_entry(d, own, &p, is_node);
	/* A resolver repeats a query by TCP if the answer is too long. */
	if (r->port == DRAFT_DNS_PORT && r->protocol == IPPROTO_UDP) {
		p.protocol = IPPROTO_TCP;
		p.evidence = DRAFT_IMPLIED;
		add(d, p);
	}
}

void permits_add_record(struct draft *d, const struct flow_record *r, enum draft_evidence evidence)
{
	if (!is_dns_query(d, r)) /* permits_add_dns() allows DNS queries for the whole namespace */
		permits_add_side(d, r, NETPOL_OUT, evidence);
	permits_add_side(d, r, NETPOL_IN, evidence);
}

void permits_add_dns(struct draft *d, struct draft_workload *w)
{
	const bool is_server = is_dns_server(d, w);

	if (is_server)
		selectors_choose(d, w);
	for (int tcp = 0; tcp < 2; tcp++) {
		struct draft_permit p = {.direction = NETPOL_OUT,
					 .peer = DRAFT_DNS,
					 .protocol = tcp ? IPPROTO_TCP : IPPROTO_UDP,
					 .port = d->dns_port};

		if (!dns_is_denied(d, w, p.protocol))
			add(d, p);
		if (!w && d->cluster->n_dns_cache)
			add(d, (struct draft_permit){.direction = NETPOL_OUT,
						     .peer = DRAFT_DNS_CACHE,
						     .protocol = p.protocol,
						     .port = DRAFT_DNS_PORT});
		if (!is_server)
			continue;
		p.subject = w->leader;
		p.direction = NETPOL_IN;
		add_implied(d, &p, DRAFT_ALL_PODS);
		add_implied(d, &p, DRAFT_NODES);
	}
}

bool permits_admit_nodes(const struct draft *d, const struct draft_workload *w, uint8_t protocol,
			 uint16_t port)
{
	for (size_t i = 0; w->leader && i < d->n_permits; i++) {
		const struct draft_permit *p = &d->permits[i];
		const bool admits_nodes = p->direction == NETPOL_IN && p->peer == DRAFT_NODES;

		if (admits_nodes && p->subject == w->leader && p->protocol == protocol &&
		    p->port == port)
			return true;
	}
	return false;
}

/* ---- sorting and merging ---- */

/* Compares two workloads by their place in the sorted array. NULL comes last. */
static int compare_workloads(const struct draft_workload *a, const struct draft_workload *b)
{
	return a && b ? (a > b) - (a < b) : !a - !b;
}

static int compare_sides(const struct draft_permit *a, const struct draft_permit *b)
{
	return compare_workloads(a->subject, b->subject) ?: (int)a->direction - (int)b->direction;
}

static int compare_peers(const struct draft_permit *a, const struct draft_permit *b)
{
	return (int)a->peer - (int)b->peer ?: compare_workloads(a->workload, b->workload) ?:
		ip_cmp(&a->ip, &b->ip);
}

static int by_port(const void *one, const void *other)
{
	const struct draft_permit *a = one, *b = other;

	return compare_sides(a, b) ?: a->port - b->port ?: a->protocol - b->protocol;
}

static int by_peer(const void *a, const void *b)
{
	return compare_sides(a, b) ?: compare_peers(a, b) ?: by_port(a, b);
}

bool permits_share_side(const struct draft_permit *a, const struct draft_permit *b)
{
	return compare_sides(a, b) == 0;
}

bool permits_share_peer(const struct draft_permit *a, const struct draft_permit *b)
{
	return compare_sides(a, b) == 0 && compare_peers(a, b) == 0;
}

static void merge_equal(struct draft *d)
{
	size_t n = 0;

	qsort(d->permits, d->n_permits, sizeof(*d->permits), by_peer);
	for (const struct draft_permit *p = d->permits; p < d->permits + d->n_permits; p++) {
		if (!n || by_peer(&d->permits[n - 1], p) != 0) {
			d->permits[n++] = *p;
			continue;
		}
		d->permits[n - 1].evidence = MAX(d->permits[n - 1].evidence, p->evidence);
	}
	d->n_permits = n;
}

static bool is_public(const struct draft_permit *p)
{
	const struct cidr host = cidr_host(&p->ip);

	return p->peer == DRAFT_ADDRESS && !is_private(&host);
}

/* Returns whether the permit's address is among those that the peer DRAFT_INTERNET covers. */
static bool is_on_internet(const struct suggest_cluster *c, const struct draft_permit *p)
{
	for (size_t i = 0; i < c->n_api_servers; i++) {
		if (ip_eq(&c->api_servers[i].ip, &p->ip))
			return false;
	}
	return is_public(p) && ip_is_global_unicast(&p->ip) && !permits_is_node(c, &p->ip);
}

/* Replaces the public target addresses in the permits of one port by DRAFT_INTERNET. A target in
 * the cluster keeps its own permit. */
static void open_internet(struct draft *d, struct draft_permit *first,
			  const struct draft_permit *end)
{
	bool has_public = false, has_private = false;

	for (const struct draft_permit *p = first; p < end; p++) {
		has_public |= is_on_internet(d->cluster, p);
		has_private |= p->peer == DRAFT_ADDRESS && !is_public(p);
	}
	for (struct draft_permit *p = first; p < end; p++) {
		const bool are_further_public =
			p->peer == DRAFT_ANYWHERE && has_public && !has_private;

		if (is_on_internet(d->cluster, p) || are_further_public) {
			p->peer = DRAFT_INTERNET;
			p->ip = (struct ip){0};
		}
	}
}

/* Replaces the addresses in the permits of one port by a range, if there are many. Addresses that
 * were not recorded count as public if all recorded addresses are public. */
static void widen(struct draft *d, struct draft_permit *first, const struct draft_permit *end)
{
	size_t n_addresses = 0, n_public = 0;
	bool has_many = false, for_service = false;
	enum draft_peer range;

	for (const struct draft_permit *p = first; p < end; p++) {
		n_addresses += p->peer == DRAFT_ADDRESS;
		n_public += is_public(p);
		has_many |= p->peer == DRAFT_ANYWHERE && p->evidence != DRAFT_IMPLIED;
		for_service |= p->peer == DRAFT_ANYWHERE && p->evidence == DRAFT_IMPLIED;
	}
	if (!has_many && n_public <= ADDRESSES_MAX)
		return;
	range = has_many && (!n_public || n_public < n_addresses) ? DRAFT_ANYWHERE : DRAFT_INTERNET;
	range = for_service ? DRAFT_ANYWHERE : range;
	draft_list(d, DRAFT_RANGES, "%s %s port %u (%s)", first->subject->of->name,
		   netpol_direction_names[first->direction], first->port,
		   range == DRAFT_INTERNET ? "all public ones" : "all outside the pod network");
	for (struct draft_permit *p = first; p < end; p++) {
		if (is_on_internet(d->cluster, p) || p->peer == DRAFT_ANYWHERE) {
			p->peer = range;
			p->ip = (struct ip){0};
		}
	}
}

/* Removes the permits for addresses that the history has not kept, and names their ports as the
 * suggestion's obstacle. A list of the other addresses would cut off these peers. */
static void refuse_ranges(struct draft *d)
{
	struct suggestion_notes *ports = arena_new(d->a, struct suggestion_notes);
	size_t n = 0;

	for (const struct draft_permit *p = d->permits; p < d->permits + d->n_permits; p++) {
		if (p->peer != DRAFT_ANYWHERE)
			d->permits[n++] = *p;
		else
			notes_add(ports,
				  arena_printf(d->a, "%s %s port %u", p->subject->of->name,
					       netpol_direction_names[p->direction], p->port),
				  d->a);
	}
	d->n_permits = n;
	d->result->overflowed_ports = ports->n ? notes_join(ports, d->a) : NULL;
}

void permits_finish(struct draft *d)
{
	if (!d->n_permits)
		return;
	merge_equal(d);
	qsort(d->permits, d->n_permits, sizeof(*d->permits), by_port);
	for (size_t first = 0, i = 1; i <= d->n_permits; i++) {
		if (i < d->n_permits && by_port(&d->permits[first], &d->permits[i]) == 0)
			continue;
		if (d->cluster->allows_internet && d->permits[first].direction == NETPOL_OUT)
			open_internet(d, &d->permits[first], &d->permits[i]);
		if (d->cluster->allows_ranges)
			widen(d, &d->permits[first], &d->permits[i]);
		first = i;
	}
	if (!d->cluster->allows_ranges)
		refuse_ranges(d);
	merge_equal(d);
}

/* ---- as peers of a rule ---- */

static void append(struct draft *d, struct suggestion_rule *r, struct netpol_peer peer)
{
	for (size_t i = 0; peer.is_block && !peer.n_except && i < r->n_peers; i++) {
		if (cidr_eq(&r->peers[i].block, &peer.block))
			return;
	}
	r->peers = arena_room(d->a, r->peers, r->n_peers, &r->room_peers, sizeof(peer));
	r->peers[r->n_peers++] = peer;
}

static void append_block(struct draft *d, struct suggestion_rule *r, struct cidr block)
{
	if (cidr_is_set(&block))
		append(d, r, (struct netpol_peer){.is_block = true, .block = block});
}

static void append_pods(struct draft *d, struct suggestion_rule *r, const char *namespace,
			const char *selector)
{
	struct netpol_peer peer = {.pods = selector};

	if (strcmp(namespace, d->result->namespace) != 0)
		peer.namespaces =
			arena_printf(d->a, "kubernetes.io/metadata.name In %s\n", namespace);
	append(d, r, peer);
}

/* The `except` list of an ipBlock that covers all addresses. */
struct exceptions {
	bool v6;
	struct cidr *v;
	size_t n, room;
};

/* Adds a network to the exceptions, unless the network is of the other IP family or is already
 * covered. */
static void except(struct exceptions *e, struct cidr network, struct arena *a)
{
	if (!cidr_is_set(&network) || ip_is_v4(&network.ip) == e->v6)
		return;
	for (size_t i = 0; i < e->n; i++) {
		if (cidr_covers(&e->v[i], &network))
			return;
	}
	e->v = arena_room(a, e->v, e->n, &e->room, sizeof(network));
	e->v[e->n++] = network;
}

static void except_host(struct exceptions *e, const struct ip *ip, struct arena *a)
{
	if (ip_is_set(ip))
		except(e, cidr_host(ip), a);
}

/* Adds the public addresses of nodes and API servers to the exceptions. */
static void except_cluster(struct draft *d, struct exceptions *e)
{
	const struct suggest_cluster *c = d->cluster;
	const size_t n_private = e->n;

	for (size_t i = 0; i < c->n_nodes && e->n - n_private <= MANY_NODES; i++) {
		except_host(e, &c->nodes[i].published[e->v6], d->a);
		except_host(e, &c->nodes[i].internal[e->v6], d->a);
	}
	if (e->n - n_private > MANY_NODES) {
		e->n = n_private;
		draft_note(d, SUGGESTION_WARNINGS,
			   "The nodes have over %d public addresses, so the rules for the internet "
			   "allow the nodes, too. Add their networks to except.",
			   MANY_NODES);
	} else if (e->n > n_private) {
		draft_note(d, SUGGESTION_WARNINGS,
			   "The rules for the internet except the public addresses of the nodes. A "
			   "new node needs its own exception.");
	}
	for (size_t i = 0; i < c->n_api_servers; i++)
		except_host(e, &c->api_servers[i].ip, d->a);
}

static void append_range(struct draft *d, struct suggestion_rule *r, enum draft_peer range)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct exceptions e = {v6};

		if (!cidr_is_set(&d->cluster->network[v6]))
			continue;
		for (size_t i = 0; range != DRAFT_ANYWHERE && i < ARRAY_SIZE(private_networks); i++)
			except(&e, cidr_of(private_networks[i]), d->a);
		except(&e, d->cluster->network[v6], d->a);
		if (range == DRAFT_INTERNET)
			except_cluster(d, &e);
		append(d, r,
		       (struct netpol_peer){.is_block = true,
					    .block = cidr_of(v6 ? "::/0" : "0.0.0.0/0"),
					    .except = e.v,
					    .n_except = e.n});
	}
}

static void append_nodes(struct draft *d, struct suggestion_rule *r)
{
	const struct suggest_cluster *c = d->cluster;

	if (c->n_nodes > MANY_NODES)
		draft_note(d, SUGGESTION_WARNINGS,
			   "With more than %d nodes, a policy may be too large for kubectl apply. "
			   "Add --server-side.",
			   MANY_NODES);
	for (size_t kind = 0; kind < (size_t)IPV__COUNT * NODE_BLOCKS; kind++) {
		const bool v6 = kind / NODE_BLOCKS;

		for (size_t i = 0; i < c->n_nodes && cidr_is_set(&c->network[v6]); i++)
			append_block(d, r, node_block(&c->nodes[i], v6, kind % NODE_BLOCKS));
	}
}

const char *permits_add_peer(struct draft *d, const struct draft_permit *p,
			     struct suggestion_rule *rule)
{
	const struct workload *w;
	char ip[IP_STRLEN];

	switch (p->peer) {
	case DRAFT_DNS:
		append_pods(d, rule, DRAFT_DNS_NAMESPACE, d->dns_pods);
		return "DNS";
	case DRAFT_DNS_CACHE:
		for (size_t i = 0; i < d->cluster->n_dns_cache; i++)
			append_block(d, rule, cidr_host(&d->cluster->dns_cache[i]));
		return "NodeLocal DNSCache";
	case DRAFT_ALL_PODS:
		append(d, rule, (struct netpol_peer){.namespaces = ""});
		return "All pods, as DNS clients";
	case DRAFT_WORKLOAD:
		w = p->workload->of;
		selectors_warn(d, p->workload);
		append_pods(d, rule, w->namespace, p->workload->selector);
		return arena_printf(d->a, "%s %s/%s", w->kind, w->namespace, w->name);
	case DRAFT_API_SERVERS:
		for (size_t i = 0; i < d->cluster->n_api_servers; i++)
			append_block(d, rule, cidr_host(&d->cluster->api_servers[i].ip));
		return "The API server";
	case DRAFT_NODES:
		if (p->direction == NETPOL_IN)
			draft_note(
				d, SUGGESTION_WARNINGS,
				"A node's ipBlock admits every client that the node masquerades, "
				"as for a NodePort, and its hostNetwork pods.");
		draft_note(d, SUGGESTION_WARNINGS,
			   "Some rules list the nodes. A new node needs its own ipBlocks.");
		append_nodes(d, rule);
		return p->direction == NETPOL_IN ? "Nodes, hostNetwork pods and masqueraded clients"
						 : "Nodes and hostNetwork pods";
	case DRAFT_ADDRESS:
		if (p->direction == NETPOL_IN && is_public(p))
			draft_list(d, DRAFT_PUBLIC_CLIENTS, "%s from %s", p->subject->of->name,
				   ip_format(&p->ip, ip));
		else if (is_on_internet(d->cluster, p))
			draft_list(d, DRAFT_PUBLIC_TARGETS, "%s to %s", p->subject->of->name,
				   ip_format(&p->ip, ip));
		append_block(d, rule, cidr_host(&p->ip));
		return arena_strdup(d->a, ip_format(&p->ip, ip));
	case DRAFT_INTERNET:
		append_range(d, rule, p->peer);
		return "The internet: all public addresses outside the cluster";
	case DRAFT_ANYWHERE:
		break;
	}
	append_range(d, rule, p->peer);
	return "Addresses outside the pod network";
}
