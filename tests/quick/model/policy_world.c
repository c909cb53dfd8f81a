/* SPDX-License-Identifier: Apache-2.0 */
#include "policy_world.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/backoff.h"

#define PRIORITIES 3

struct world world;
static uint64_t random_state;

unsigned below(unsigned n)
{
	return (unsigned)(backoff_random(&random_state) >> 20) % n;
}

static const char *const values[] = {"", "x", "y"};
const uint16_t ports[PORTS] = {1, 31, 32, 53, 80, 1023, 1024, 2047, 2080, 65535};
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

const char *address(unsigned pod, unsigned host, bool v6, char buf[IP_STRLEN])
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

bool is_free(const struct ip *ip)
{
	const struct cidr subnet = block(ip_is_v4(ip) ? 2 : 9);

	return contains(&subnet, ip) && !pod_at(ip);
}

/* The addresses in the status of the Nodes. Node i has the subnets of pod i. */
static const char *const node_addresses[NODES][IPV__COUNT] = {{"192.168.1.1", "2001:db8::1"},
							      {"192.168.200.1", "fd01::1"}};

static bool is_text(const struct ip *ip, const char *text)
{
	const struct ip other = node_ip(text);

	return ip_eq(ip, &other);
}

/* Is it in the pod network, and neither a pod's nor a node's? */
static bool is_unknown(const struct ip *ip)
{
	const struct cidr network = {node_ip(ip_is_v4(ip) ? "10.0.0.0" : "fd00::"), 16};
	char buf[IP_STRLEN];

	for (unsigned i = 0; i < 2 * NODES; i++) {
		if (is_text(ip, address(i / 2, i % 2, !ip_is_v4(ip), buf)))
			return false;
	}
	return contains(&network, ip) && !pod_at(ip);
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
	for (unsigned i = 0; p->sort == OF_NODES && i < NODES; i++) {
		if (is_text(ip, node_addresses[i][!ip_is_v4(ip)]))
			return selects(&p->pods, world.node_labels[i]);
	}
	if (p->sort == OF_NODES)
		return false;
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

/* `assume`: an unknown pod has the labels and named ports that the rule asks for. */
static bool tier_rule_matches(const struct rule *r, const struct netpol_flow *f, bool out,
			      bool assume)
{
	const struct ip *far = out ? &f->to : &f->from;
	const bool may_be_any = assume && is_unknown(far);
	const struct pod *target = pod_at(&f->to);
	const bool has_ports = f->protocol != IPPROTO_ICMP && f->protocol != IPPROTO_GRE;
	bool peer = false, port = !r->n_ports;

	for (const struct peer *p = r->peers; p < r->peers + r->n_peers; p++)
		peer |= peer_matches(p, 0, far) || (may_be_any && p->sort <= OF_BOTH);
	for (const struct port_rule *p = r->ports; p < r->ports + r->n_ports; p++) {
		if (!p->named || p->any)
			port |= port_matches(p, f);
		else if (target)
			port |= f->protocol == IPPROTO_TCP && target->web == f->port;
		else
			port |= may_be_any && out && has_ports;
	}
	return peer && port;
}

/* `next`: whether the later tiers allow it. */
static bool tier_allows(const struct netpol_flow *f, bool out, bool baseline, bool next)
{
	for (unsigned i = 0; i < PRIORITIES * TIERS; i++) {
		const struct cluster_policy *p = &world.tiers[i % TIERS];

		if (!p->exists || p->baseline != baseline || p->priority != i / TIERS ||
		    !peer_matches(&p->subject, 0, out ? &f->from : &f->to))
			continue;
		for (const struct rule *r = p->rules[out]; r < p->rules[out] + p->n_rules[out];
		     r++) {
			if (tier_rule_matches(r, f, out, false))
				return r->action == PASS ? next : r->action == ACCEPT;
			if (r->action == DENY && tier_rule_matches(r, f, out, true))
				return false;
			if (r->action == PASS && tier_rule_matches(r, f, out, true) && !next)
				return false;
		}
	}
	return next;
}

bool side_allows(const struct netpol_flow *f, bool out)
{
	const struct pod *pod = pod_at(out ? &f->from : &f->to);
	bool isolated = false, allowed = false;

	if (!pod || (pod - world.pods) % 2)
		return true;
	if (is_text(&f->from, ip_is_v4(&f->from) ? "10.0.1.1" : "fd00:1::1"))
		return true; /* the node reaches its own pods */
	for (const struct policy *p = world.policies; p < world.policies + POLICIES; p++) {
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
	return tier_allows(f, out, false, isolated ? allowed : tier_allows(f, out, true, true));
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

uint64_t tell_pod(struct node *n, unsigned i)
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

static void write_tier_peer(const struct peer *p, struct text *t)
{
	text_add(t, "{");
	if (p->sort == OF_BLOCK) {
		text_add(t, "networks: ['%s']", blocks[p->block]);
	} else if (p->sort == OF_BOTH) {
		text_add(t, "pods: {");
		write_selector("podSelector", &p->pods, t);
		write_selector("namespaceSelector", &p->spaces, t);
		text_add(t, "}");
	} else if (p->sort == OF_NODES) {
		write_selector("nodes", &p->pods, t);
	} else {
		write_selector("namespaces", &p->spaces, t);
	}
	text_add(t, "}, ");
}

static void write_tier_rule(const struct rule *r, bool out, struct text *t)
{
	static const char *const actions[ACTIONS] = {"Accept", "Deny", "Pass"};

	text_add(t, "{action: %s, %s: [", actions[r->action], out ? "to" : "from");
	for (unsigned i = 0; i < r->n_peers; i++)
		write_tier_peer(&r->peers[i], t);
	text_add(t, "], protocols: [");
	for (const struct port_rule *p = r->ports; p < r->ports + r->n_ports; p++) {
		const char *protocol = p->udp ? "udp" : "tcp";

		if (p->any)
			text_add(t, "{%s: {}}, ", protocol);
		else if (p->named)
			text_add(t, "{destinationNamedPort: web}, ");
		else if (p->first == p->last)
			text_add(t, "{%s: {destinationPort: {number: %u}}}, ", protocol, p->first);
		else
			text_add(t, "{%s: {destinationPort: {range: {start: %u, end: %u}}}}, ",
				 protocol, p->first, p->last);
	}
	text_add(t, "]}, ");
}

static void tell_tier(struct node *n, unsigned i)
{
	const struct cluster_policy *p = &world.tiers[i];
	char name[20], spec[12000];
	struct text t = TEXT(spec);

	snprintf(name, sizeof(name), "c%u", i);
	if (!p->exists) {
		node_delete(n, node_cluster_policy_id(name), NETPOL_CLUSTER_POLICY);
		return;
	}
	text_add(&t, "{tier: %s, priority: %u, subject: ", p->baseline ? "Baseline" : "Admin",
		 p->priority);
	write_tier_peer(&p->subject, &t);
	for (int out = 0; out < 2; out++) {
		text_add(&t, "%s: [", out ? "egress" : "ingress");
		for (unsigned k = 0; k < p->n_rules[out]; k++)
			write_tier_rule(&p->rules[out][k], out, &t);
		text_add(&t, "], ");
	}
	text_add(&t, "}");
	node_put_cluster_policy(n, name, spec);
}

/* As the agent does, it lists them whenever they are needed again. */
static void tell_nodes(struct node *n)
{
	for (unsigned i = 0; i < NODES; i++) {
		char name[20], subnets[100], ips[100];

		snprintf(name, sizeof(name), "node%u", i);
		snprintf(subnets, sizeof(subnets), "4=10.0.%u.0/24,6=fd00:%u::/64", i + 1, i + 1);
		snprintf(ips, sizeof(ips), "InternalIP=%s,InternalIP=%s", node_addresses[i][IPV4],
			 node_addresses[i][IPV6]);
		node_put_node(n, name, labels_of(world.node_labels[i], (char[20]){0}), subnets,
			      ips);
	}
	node_list(n, NETPOL_BIT(NETPOL_NODE) & ~n->np.listed);
}

/* The policy in "other" keeps the tables there. */
void tell_all(struct node *n)
{
	node_init(n, NETPOL_ON);
	node_set_modes(n, NETPOL_ON, world.has_tiers ? NETPOL_ON : NETPOL_OFF);
	node_put_policy(n, "other", "other", "{}");
	for (unsigned i = POLICIES; i-- > 0;)
		tell_policy(n, i);
	for (unsigned i = 0; i < SPACES; i++)
		tell_space(n, i);
	for (unsigned i = PODS; i-- > 0;)
		tell_pod(n, i);
	for (unsigned i = TIERS; i-- > 0;)
		tell_tier(n, i);
	tell_nodes(n);
	node_list(n, ~0u);
	node_settle(n);
}

/* ---- changes ---- */

unsigned later_s(void)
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

static struct peer random_tier_peer(bool is_egress)
{
	static const unsigned sorts[] = {OF_SPACES, OF_BOTH, OF_BLOCK, OF_BLOCK, OF_NODES};
	static const struct selector all;

	return (struct peer){sorts[below(is_egress ? ARRAY_SIZE(sorts) : 2)], random_selector(),
			     below(2) ? random_selector() : all, below(ARRAY_SIZE(blocks))};
}

static void change_tier(unsigned i)
{
	struct cluster_policy *p = &world.tiers[i];

	*p = (struct cluster_policy){below(5),
				     !below(3),
				     below(PRIORITIES),
				     {below(4), below(4)},
				     random_tier_peer(false)};
	for (int k = 0; k < 6; k++) {
		struct rule *r = &p->rules[k / 3][k % 3];

		*r = random_rule();
		r->action = below(ACTIONS);
		r->n_peers = 1 + below(2);
		r->peers[0] = random_tier_peer(k / 3);
		r->peers[1] = random_tier_peer(k / 3);
	}
}

static void change_cluster(struct node *n)
{
	const unsigned i = below(TIERS);

	if (below(5)) {
		change_tier(i);
		tell_tier(n, i);
	} else {
		world.node_labels[below(NODES)][below(KEYS)] = below(4);
	}
	tell_nodes(n);
}

unsigned change(struct node *n)
{
	const unsigned what = below(8), i = below(what < 3 ? POLICIES : what < 7 ? PODS : SPACES);

	if (world.has_tiers && !below(3)) {
		change_cluster(n);
		return PODS;
	}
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

void change_rules(struct node *n)
{
	const bool is_tier = world.has_tiers && !below(6);
	const unsigned i = below(is_tier ? TIERS : POLICIES);

	if (is_tier) {
		change_tier(i);
		tell_tier(n, i);
		tell_nodes(n);
	} else {
		change_policy(i);
		tell_policy(n, i);
	}
}

void world_begin(unsigned seed, bool has_tiers)
{
	random_state = (2 * seed + 1) * 0x9e3779b97f4a7c15u;
	memset(&world, 0, sizeof(world));
	for (unsigned i = 0; i < 4 * PODS; i++) {
		world.pods[i % PODS].space = i % PODS % SPACES;
		change_pod(i % PODS);
		world.policies[i % POLICIES].space = i % POLICIES % SPACES;
		change_policy(i % POLICIES);
	}
	world.has_tiers = has_tiers;
	for (unsigned i = 0; has_tiers && i < TIERS; i++)
		change_tier(i);
}
