/* SPDX-License-Identifier: Apache-2.0 */
/* Random NetworkPolicies, pods and changes. After each change, these agree about each connection:
 *
 *	- a naive evaluator, which knows nothing of Loden's code,
 *	- the verdict that logs, commands and the end of old connections use,
 *	- the walk through the rules, with the elements that the plans have left,
 *	- a node that starts from nothing, or from the saved state.
 *
 * And between any two ops of a plan, each end of a connection has its old verdict or its new one.
 * When a new pod is admitted, all verdicts are right. Incremental updates leave the same elements
 * as a rebuild, also if they are cut into tiny slices and changes arrive between these.
 *
 *	policies [SEEDS]
 */
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/backoff.h"
#include "policy_node.h"
#include "wire/netpol_file.h"

#define SPACES	 3
#define PODS	 10
#define POLICIES 5
#define STEPS	 25
#define STARTS	 10
#define FLOWS	 150
#define KEYS	 2 /* of labels: "a" and "b" */
#define ABSENT	 3 /* beside the values "", "x" and "y" */

static uint64_t random_state;

static unsigned below(unsigned n)
{
	return (unsigned)(backoff_random(&random_state) >> 20) % n;
}

/* ---- the world ---- */

struct selector {
	enum {
		NO_TEST,
		IS,
		IN,
		NOT_IN,
		EXISTS,
		MISSING,
		OPS
	} op[KEYS];

	unsigned values[KEYS]; /* a bit for each; for IS the value */
};

struct peer {
	enum {
		OF_PODS,
		OF_SPACES,
		OF_BOTH,
		OF_BLOCK,
		SORTS
	} sort;

	struct selector pods, spaces;
	unsigned block, excepts; /* in `blocks`; a bit for each */
};

struct port_rule {
	bool udp, named, any;
	uint16_t first, last;
};

struct rule {
	struct peer peers[2];
	struct port_rule ports[2];
	unsigned n_peers, n_ports;
};

static struct world {
	unsigned space_labels[SPACES][KEYS];

	struct pod {
		bool exists, waits; /* for its address */
		unsigned space, labels[KEYS], host, created_s;
		uint16_t web; /* its named port; 0 = none */
	} pods[PODS];	      /* the even ones are on this node */

	struct policy {
		bool exists, isolates[2];
		unsigned space, n_rules[2];
		struct selector pods;
		struct rule rules[2][2];
	} policies[POLICIES];
} world;

static const char *const values[] = {"", "x", "y"};
static const uint16_t ports[] = {1, 31, 32, 53, 80, 1023, 1024, 2047, 2080, 65535};
static const char *const blocks[] = {
	"0.0.0.0/0",	  "10.0.0.0/14",    "10.0.1.0/24",   "10.0.2.2/31", "10.0.1.3/32",
	"192.168.0.0/17", "192.168.1.1/32", "::/0",	     "fd00::/15",   "fd00:1::/64",
	"fd00:2::2/127",  "fd00:1::3/128",  "2001:db8::/33",
};

static struct cidr block(unsigned i)
{
	struct cidr c;

	if (!cidr_parse(blocks[i], &c))
		abort();
	return c;
}

static const char *address(unsigned pod, unsigned host, bool v6, char buf[IP_STRLEN])
{
	snprintf(buf, IP_STRLEN, v6 ? "fd00:%u::%u" : "10.0.%u.%u", 1 + pod % 2, host);
	return buf;
}

static struct selector random_selector(void)
{
	struct selector s = {0};

	for (int k = 0; k < KEYS; k++) {
		s.op[k] = below(2) ? NO_TEST : below(OPS);
		s.values[k] = s.op[k] == IS ? below(3) : 1 + below(7);
	}
	return s;
}

static struct rule random_rule(void)
{
	struct rule r = {.n_peers = below(3), .n_ports = below(3)};

	for (int i = 0; i < 2; i++) {
		const unsigned a = below(ARRAY_SIZE(ports)),
			       b = below(2) ? a : below(ARRAY_SIZE(ports));

		r.peers[i] =
			(struct peer){below(SORTS), random_selector(), random_selector(),
				      below(ARRAY_SIZE(blocks)), below(1 << ARRAY_SIZE(blocks))};
		r.peers[i].excepts &= below(1 << ARRAY_SIZE(blocks));
		r.ports[i] = (struct port_rule){!below(3), !below(3), !below(6), ports[MIN(a, b)],
						ports[MAX(a, b)]};
	}
	return r;
}

/* ---- the naive evaluator ---- */

static bool selects(const struct selector *s, const unsigned labels[KEYS])
{
	for (int k = 0; k < KEYS; k++) {
		const bool has = labels[k] != ABSENT,
			   listed = has && (s->values[k] >> labels[k] & 1);
		const bool holds[OPS] = {true, labels[k] == s->values[k], listed, !listed, has,
					 !has};

		if (!holds[s->op[k]])
			return false;
	}
	return true;
}

static bool contains(const struct cidr *c, const struct ip *ip)
{
	for (unsigned bit = 0; bit < c->len + (ip_is_v4(&c->ip) ? 96u : 0); bit++) {
		if ((c->ip.b[bit / 8] ^ ip->b[bit / 8]) & 0x80 >> bit % 8)
			return false;
	}
	return ip_is_v4(&c->ip) == ip_is_v4(ip);
}

static bool is_exception(const struct peer *p, unsigned i)
{
	const struct cidr outer = block(p->block), inner = block(i);

	return (p->excepts >> i & 1) && inner.len > outer.len && contains(&outer, &inner.ip);
}

static const struct pod *pod_at(const struct ip *ip)
{
	const struct pod *best = NULL;
	char buf[IP_STRLEN];

	for (unsigned i = 0; i < PODS; i++) {
		const struct pod *p = &world.pods[i];
		const struct ip has = node_ip(address(i, p->host, !ip_is_v4(ip), buf));

		if (p->exists && !p->waits && ip_eq(&has, ip) &&
		    (!best || p->created_s > best->created_s))
			best = p;
	}
	return best;
}

static bool peer_matches(const struct peer *p, unsigned space, const struct ip *ip)
{
	const struct pod *pod = pod_at(ip);
	struct cidr c = block(p->block);
	bool within = contains(&c, ip);

	for (unsigned i = 0; p->sort == OF_BLOCK && i < ARRAY_SIZE(blocks); i++) {
		c = block(i);
		within = within && !(is_exception(p, i) && contains(&c, ip));
	}
	if (p->sort == OF_BLOCK)
		return within;
	return pod &&
	       (p->sort == OF_PODS ? pod->space == space
				   : selects(&p->spaces, world.space_labels[pod->space])) &&
	       (p->sort == OF_SPACES || selects(&p->pods, pod->labels));
}

static bool port_matches(const struct port_rule *p, const struct netpol_flow *f)
{
	const struct pod *target = pod_at(&f->to);

	if (f->protocol != (p->udp ? IPPROTO_UDP : IPPROTO_TCP))
		return false;
	if (p->named && !p->any)
		return target && !p->udp && target->web && target->web == f->port;
	return p->any || (p->first <= f->port && f->port <= p->last);
}

static bool side_allows(const struct netpol_flow *f, bool out)
{
	const struct pod *pod = pod_at(out ? &f->from : &f->to);
	bool isolated = false, allowed = false;

	for (const struct policy *p = world.policies;
	     pod && (pod - world.pods) % 2 == 0 && p < world.policies + POLICIES; p++) {
		if (!p->exists || p->space != pod->space || !p->isolates[out] ||
		    !selects(&p->pods, pod->labels))
			continue;
		isolated = true;
		for (const struct rule *r = p->rules[out]; r < p->rules[out] + p->n_rules[out];
		     r++) {
			bool peer = !r->n_peers, port = !r->n_ports;

			for (unsigned i = 0; i < r->n_peers; i++)
				peer |= peer_matches(&r->peers[i], p->space,
						     out ? &f->to : &f->from);
			for (unsigned i = 0; i < r->n_ports; i++)
				port |= port_matches(&r->ports[i], f);
			allowed |= peer && port;
		}
	}
	return !isolated || allowed;
}

/* ---- the world as the API server has it ---- */

static void write_selector(const char *key, const struct selector *s, struct text *t)
{
	static const char *const ops[OPS] = {[IN] = "In", "NotIn", "Exists", "DoesNotExist"};

	text_add(t, "%s: {matchLabels: {", key);
	for (int k = 0; k < KEYS; k++) {
		if (s->op[k] == IS)
			text_add(t, "%c: '%s', ", 'a' + k, values[s->values[k]]);
	}
	text_add(t, "}, matchExpressions: [");
	for (int k = 0; k < KEYS; k++) {
		if (!ops[s->op[k]])
			continue;
		text_add(t, "{key: %c, operator: %s, values: [", 'a' + k, ops[s->op[k]]);
		for (unsigned v = 0; v < ABSENT && s->op[k] <= NOT_IN; v++) {
			if (s->values[k] >> v & 1)
				text_add(t, "'%s', ", values[v]);
		}
		text_add(t, "]}, ");
	}
	text_add(t, "]}, ");
}

static void write_peer(const struct peer *p, struct text *t)
{
	text_add(t, "{");
	if (p->sort == OF_PODS || p->sort == OF_BOTH)
		write_selector("podSelector", &p->pods, t);
	if (p->sort == OF_SPACES || p->sort == OF_BOTH)
		write_selector("namespaceSelector", &p->spaces, t);
	if (p->sort == OF_BLOCK) {
		text_add(t, "ipBlock: {cidr: '%s', except: [", blocks[p->block]);
		for (unsigned i = ARRAY_SIZE(blocks); i-- > 0;) {
			if (is_exception(p, i))
				text_add(t, "'%s', ", blocks[i]);
		}
		text_add(t, "]}");
	}
	text_add(t, "}, ");
}

static void write_rule(const struct rule *r, bool out, struct text *t)
{
	text_add(t, "{%s: [", out ? "to" : "from");
	for (unsigned i = 0; i < r->n_peers; i++)
		write_peer(&r->peers[i], t);
	text_add(t, "], ports: [");
	for (const struct port_rule *p = r->ports; p < r->ports + r->n_ports; p++) {
		text_add(t, "{%s", p->udp ? "protocol: UDP, " : "");
		if (!p->any)
			text_add(t,
				 p->named	       ? "port: web"
				 : p->first == p->last ? "port: %u"
						       : "port: %u, endPort: %u",
				 p->first, p->last);
		text_add(t, "}, ");
	}
	text_add(t, "]}, ");
}

static const char *labels_of(const unsigned labels[KEYS], char buf[20])
{
	struct text t = {buf, 20};

	buf[0] = '\0';
	for (int k = 0; k < KEYS; k++) {
		if (labels[k] != ABSENT)
			text_add(&t, "%c=%s,", 'a' + k, values[labels[k]]);
	}
	return buf;
}

static const char *const space_names[SPACES] = {"n0", "n1", "n2"};

static void tell_space(struct node *n, unsigned i)
{
	node_put_namespace(n, space_names[i], labels_of(world.space_labels[i], (char[20]){0}));
}

static uint64_t tell_pod(struct node *n, unsigned i)
{
	const struct pod *p = &world.pods[i];
	char name[20], web[20], ip[IP_STRLEN], ip6[IP_STRLEN];

	snprintf(name, sizeof(name), "p%u", i);
	snprintf(web, sizeof(web), p->web ? "web=%u" : "other=80", p->web);
	return node_put_pod(n, &(struct node_pod){space_names[p->space], name,
						  labels_of(p->labels, (char[20]){0}), web,
						  p->waits ? NULL : address(i, p->host, false, ip),
						  p->waits ? NULL : address(i, p->host, true, ip6),
						  .phase = p->exists ? NULL : "Succeeded",
						  .created_s = p->created_s, .far = i % 2});
}

static void tell_policy(struct node *n, unsigned i)
{
	const struct policy *p = &world.policies[i];
	char name[20], spec[8000];
	struct text t = TEXT(spec);

	snprintf(name, sizeof(name), "q%u", i);
	if (!p->exists) {
		node_delete(n, node_put_policy(n, space_names[p->space], name, "{}"),
			    NETPOL_POLICY);
		return;
	}
	text_add(&t, "{policyTypes: [%s %s], ", p->isolates[0] ? "Ingress," : "",
		 p->isolates[1] ? "Egress" : "");
	write_selector("podSelector", &p->pods, &t);
	for (int out = 0; out < 2; out++) {
		text_add(&t, "%s: [", out ? "egress" : "ingress");
		for (unsigned k = 0; k < p->n_rules[out]; k++)
			write_rule(&p->rules[out][k], out, &t);
		text_add(&t, "], ");
	}
	text_add(&t, "}");
	node_put_policy(n, space_names[p->space], name, spec);
}

/* The policy in "other" keeps the tables there. */
static void tell_all(struct node *n)
{
	node_init(n, NETPOL_ON);
	node_put_policy(n, "other", "other", "{}");
	for (unsigned i = POLICIES; i-- > 0;)
		tell_policy(n, i);
	for (unsigned i = 0; i < SPACES; i++)
		tell_space(n, i);
	for (unsigned i = PODS; i-- > 0;)
		tell_pod(n, i);
	node_list(n, ~0u);
	node_settle(n);
}

/* ---- changes ---- */

static unsigned later_s(void)
{
	static unsigned clock_s;

	return clock_s += 10; /* the planner may make a pod a little younger */
}

static void change_pod(unsigned i)
{
	struct pod *p = &world.pods[i];
	const unsigned what = p->exists ? below(4) : 0;

	if (what == 0) {
		p->exists = !p->exists;
		p->host = 2 + below(4);
		p->created_s = later_s();
	} else if (what == 1) {
		p->web = below(3) ? ports[below(ARRAY_SIZE(ports))] : 0;
	} else {
		p->labels[below(KEYS)] = below(4);
	}
}

static void change_policy(unsigned i)
{
	struct policy *p = &world.policies[i];
	const unsigned sides = 1 + below(3);

	*p = (struct policy){below(5),
			     {sides & 1, sides & 2},
			     p->space,
			     {below(3), below(3)},
			     random_selector()};
	for (int k = 0; k < 4; k++)
		p->rules[k / 2][k % 2] = random_rule();
}

/* Returns the pod that has changed; PODS = none. */
static unsigned change(struct node *n)
{
	const unsigned what = below(8), i = below(what < 3 ? POLICIES : what < 7 ? PODS : SPACES);

	if (what < 3) {
		change_policy(i);
		tell_policy(n, i);
	} else if (what < 7) {
		change_pod(i);
		tell_pod(n, i);
	} else {
		world.space_labels[i][below(KEYS)] = below(4);
		tell_space(n, i);
	}
	return what >= 3 && what < 7 ? i : PODS;
}

/* ---- the laws ---- */

static struct netpol_flow flows[FLOWS];
static unsigned before[FLOWS], after[FLOWS]; /* the ends that deny, a bit for each */
static size_t n_allowed, n_judged;
static unsigned seed;

static void must(bool holds, const char *law, const struct netpol_flow *f)
{
	char from[IP_STRLEN], to[IP_STRLEN];

	if (holds)
		return;
	printf("seed %u: %s: %s to %s, protocol %u, port %u\n", seed, law,
	       ip_format(&f->from, from), ip_format(&f->to, to), f->protocol, f->port);
	exit(1);
}

static struct ip random_address(bool v6)
{
	static const char *const outside[][3] = {{"192.168.1.1", "192.168.200.1", "10.3.0.1"},
						 {"2001:db8::1", "2001:db8:8000::1", "fd01::1"}};
	char buf[IP_STRLEN];

	return node_ip(below(5) ? address(below(3), 2 + below(4), v6, buf) : outside[v6][below(3)]);
}

static void judge_naively(unsigned *ret)
{
	for (size_t i = 0; i < FLOWS; i++)
		ret[i] = 2u * !side_allows(&flows[i], true) + !side_allows(&flows[i], false);
}

/* Is it an address of this node that no pod has? */
static bool is_free(const struct ip *ip)
{
	const struct cidr subnet = block(ip_is_v4(ip) ? 2 : 9);

	return contains(&subnet, ip) && !pod_at(ip);
}

/* A pod that talks to itself may be the old one at one end, and the new one at the other. */
static void between_ops(struct node *n)
{
	for (int k = 0; k < 8; k++) {
		const size_t i = below(FLOWS);

		must(before[i] != after[i] || is_free(&flows[i].from) || is_free(&flows[i].to) ||
			     ip_eq(&flows[i].from, &flows[i].to) ||
			     node_passes(n, &flows[i]) == !after[i],
		     "a verdict changes in the middle of a plan", &flows[i]);
	}
}

static void check_answer(const struct node *n, const struct local_pods *own,
			 const struct netpol_flow *f, bool allowed)
{
	const struct netpol_flow back = {f->to, f->from, f->protocol, 40000};

	if (f->protocol == IPPROTO_TCP && local_pods_is_answer(own, &back, f->port))
		must(node_passes_later(n, &back, f->port) == (allowed && node_passes(n, &back)),
		     "an answer does not need both directions", f);
}

static void check(struct node *n, const char *law)
{
	const struct local_pods *own = netpol_own(&n->np);

	for (size_t i = 0; i < FLOWS; i++) {
		must(own && local_pods_judge(own, &flows[i]).denied == (after[i] != 0),
		     "the verdict is not the naive one", &flows[i]);
		must(node_passes(n, &flows[i]) == !after[i], law, &flows[i]);
		check_answer(n, own, &flows[i], !after[i]);
		n_allowed += !after[i];
		n_judged++;
	}
}

/* ---- new pods ---- */

/* Returns the id of a Pod that takes the place of this one. */
static uint64_t schedule(struct node *n, unsigned i)
{
	world.pods[i].exists = false;
	tell_pod(n, i);
	world.pods[i].exists = world.pods[i].waits = true;
	world.pods[i].labels[below(KEYS)] = below(4);
	return tell_pod(n, i);
}

static void attach(struct node *n, unsigned i, uint64_t id)
{
	struct port port = {100 + (uint32_t)n->n_ports, .pod = true, .owner = id};
	struct pod *p = &world.pods[i];

	p->waits = false;
	p->host = 2 + below(4);
	p->created_s = later_s();
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		port.ip[v6] = node_ip(address(i, p->host, v6, (char[IP_STRLEN]){0}));
	node_attach(n, &port);
}

/* Two pods start, and something may change just before. At the end their links go, so that again
 * their status counts. */
static void start_pods(struct node *n)
{
	const unsigned first = 2 * below(PODS / 2), pods[] = {first, (first + 2) % PODS};
	const uint64_t ids[] = {schedule(n, pods[0]), schedule(n, pods[1])};

	if (below(2))
		node_settle(n);
	if (below(2))
		change(n);
	for (int k = 0; k < 2 && world.pods[pods[k]].exists; k++) {
		attach(n, pods[k], ids[k]);
		judge_naively(after);
		for (size_t i = 0; i < FLOWS; i++)
			must(node_passes(n, &flows[i]) == !after[i],
			     "a pod is admitted before its policies", &flows[i]);
	}
	node_settle(n);
	judge_naively(after);
	check(n, "the build after a start is wrong");
	n->n_ports = 0;
	for (int k = 0; k < 2; k++) {
		world.pods[pods[k]].exists &= !world.pods[pods[k]].waits;
		world.pods[pods[k]].waits = false;
		tell_pod(n, pods[k]);
	}
	node_settle(n);
}

/* ---- a life ---- */

static void on_saved(void *n, const struct netpol_item *item)
{
	node_tell(n, (struct netpol_news){NETPOL_NEWS_PUT, item->kind, item});
}

static void check_reboot(const struct node *n)
{
	static uint8_t bytes[1 << 16];
	static struct node again;
	struct arena a = {0};
	struct pb_bytes part = netpol_file_head(&a);
	const struct netpol_item *item = &(struct netpol_item){0};
	size_t n_bytes = 0;

	for (size_t at = 0;; part = item ? netpol_file_item(item, &a)
					 : netpol_file_tail(netpol_needs(&n->np), &a)) {
		memcpy(bytes + n_bytes, part.p, part.n);
		n_bytes += part.n;
		if (!item)
			break;
		item = netpol_next_to_save(&n->np, &at);
	}
	memset(&again, 0, sizeof(again));
	node_tell(&again, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_ON});
	node_tell(&again,
		  (struct netpol_news){NETPOL_NEWS_SAVED,
				       .kinds = netpol_file_read((struct pb_bytes){bytes, n_bytes},
								 on_saved, &again)});
	node_settle(&again);
	check(&again, "the saved state gives other rules");
	node_fini(&again);
	arena_fini(&a);
}

static void check_rebuild(const struct node *n)
{
	static struct node fresh;

	tell_all(&fresh);
	must(fresh.n_elements == n->n_elements, "a rebuild has other elements", flows);
	for (size_t i = 0; i < n->n_elements; i++)
		must(nft_element_eq(&fresh.elements[i], &n->elements[i]),
		     "a rebuild has other elements", flows);
	must(fresh.np.engine->matchers.by_hash.n == n->np.engine->matchers.by_hash.n &&
		     fresh.np.engine->classes.bytes == n->np.engine->classes.bytes,
	     "matchers or classes are left over", flows);
	node_fini(&fresh);
}

/* No verdict depends on a pod in a namespace that is not watched. */
static void check_scope(const struct node *n)
{
	const struct local_pods *own = netpol_own(&n->np);
	const struct netpol_item *pod;
	struct scope scope = {0};
	struct work work = {0};

	for (size_t i = 0; i < own->n; i++)
		scope_require(&scope, own->store, &own->v[i], &work);
	scope.all = scope.all_used;
	for (size_t i = 0; i < FLOWS; i++) {
		for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
			const struct ip *far = d == NETPOL_IN ? &flows[i].from : &flows[i].to;
			const struct local_pod *p =
				local_pods_at(own, d == NETPOL_IN ? &flows[i].to : &flows[i].from);
			struct judge_reason unknown;

			pod = local_pods_item_at(own, far);
			if (!p || !pod || pod->kind != NETPOL_POD ||
			    scope_has(&scope, pod->profile->namespace))
				continue;
			unknown = judge_flow(&p->pod, d, &(struct judge_peer){*far}, &flows[i]);
			must(judge_denies(&unknown) == (after[i] != 0),
			     "a pod outside of the scope matters", &flows[i]);
		}
	}
	scope_fini(&scope);
}

static unsigned n_interruptions;

static void interrupt(struct node *n)
{
	if (n_interruptions && !below(1 + 200 / (unsigned)n->slice)) {
		n_interruptions--;
		change(n);
	}
}

static void change_during_updates(struct node *n)
{
	n->slice = 1 + below(100);
	n_interruptions = below(8);
	n->after_job = interrupt;
	change(n);
	node_settle(n);
	n->after_job = NULL;
	judge_naively(after);
	check(n, "a change during an update is lost");
	check_rebuild(n);
}

static void live(void)
{
	static const uint8_t protocols[] = {IPPROTO_TCP, IPPROTO_TCP,  IPPROTO_TCP,
					    IPPROTO_UDP, IPPROTO_SCTP, IPPROTO_ICMP};
	static struct node n;

	random_state = (2 * seed + 1) * 0x9e3779b97f4a7c15u;
	memset(&world, 0, sizeof(world));
	for (unsigned i = 0; i < 4 * PODS; i++) {
		world.pods[i % PODS].space = i % PODS % SPACES;
		change_pod(i % PODS);
		world.policies[i % POLICIES].space = i % POLICIES % SPACES;
		change_policy(i % POLICIES);
	}
	for (size_t i = 0; i < FLOWS; i++)
		flows[i] = (struct netpol_flow){random_address(i % 2), random_address(i % 2),
						protocols[below(ARRAY_SIZE(protocols))],
						ports[below(ARRAY_SIZE(ports))]};
	tell_all(&n);
	n.after_op = between_ops;
	for (int step = 0; step < STEPS; step++) {
		judge_naively(before);
		change(&n);
		judge_naively(after);
		node_settle(&n);
		check(&n, "the rules do not give the naive verdict");
		check_scope(&n);
	}
	n.after_op = NULL;
	for (int step = 0; step < STARTS; step++)
		change_during_updates(&n);
	for (int step = 0; step < STARTS; step++)
		start_pods(&n);
	judge_naively(after);
	check_rebuild(&n);
	check_reboot(&n);
	node_fini(&n);
}

int main(int argc, char *argv[])
{
	const unsigned seeds = argc > 1 ? (unsigned)text_number(argv[1]) : 15;

	for (seed = 0; seed < seeds; seed++)
		live();
	printf("%zu connections, %zu of them allowed\n", n_judged, n_allowed);

	/* A world that allows all, or nothing, would show nothing. */
	return n_allowed < n_judged / 10 || n_allowed > n_judged / 100 * 95;
}
