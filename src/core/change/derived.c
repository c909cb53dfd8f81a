/* SPDX-License-Identifier: Apache-2.0 */
#include "core/change/derived.h"

#include "core/change/named.h"
#include "core/planner/planner.h"

#define CIDR_TEXT(cidr)	 cidr_format(cidr, (char[CIDR_STRLEN]){0})
#define NODE_TEXT(lease) ip_format(&(lease)->half[IPV4].public_ip, (char[IP_STRLEN]){0})

/* ---- subnets ---- */

/* Returns this node's IPv4 subnet; unset = not known yet. */
static const struct cidr *own_subnet4(const struct learnt *l)
{
	return l->have_own ? &l->own.half[IPV4].subnet : &l->self.hints.pod_cidr[IPV4];
}

static bool has_subnet6(const struct learnt *l)
{
	return l->have_own && cidr_is_set(&l->own.half[IPV6].subnet);
}

static bool has_derived(const struct netconf *net, const struct lease *of)
{
	const struct cidr derived = netconf_ipv6_subnet(net, &of->half[IPV4].subnet);

	return cidr_is_set(&derived) && cidr_eq(&derived, &of->half[IPV6].subnet);
}

/* Returns whether the LodenIPv6FromIPv4 setting of `net` would change or remove this lease's IPv6
 * subnet. */
static bool loses_subnet(const struct netconf *net, const struct lease *of)
{
	if (!net->enabled[IPV6] || !cidr_is_set(&of->half[IPV6].subnet))
		return false;
	return netconf_derives_ipv6(net) ? !has_derived(net, of) : of->ipv6_key == LEASE_KEY_USED;
}

/* Returns whether IPv6Network is large enough to give a /64 to each podCIDR in Network, assuming
 * that all podCIDRs have the length of ours. */
static bool has_room(const struct learnt *l, const struct netconf *net, struct text *ret_why)
{
	const struct cidr *own = own_subnet4(l);
	const int fits = NETCONF_DERIVED_LEN - MAX(own->len - net->network[IPV4].len, 1);

	if (!cidr_is_set(own) || net->network[IPV6].len <= fits)
		return true;
	text_add(ret_why,
		 "IPv6Network: must be a /%d or larger, to have a /64 for each /%u "
		 "of Network %s: %s",
		 fits, own->len, CIDR_TEXT(&net->network[IPV4]), CIDR_TEXT(&net->network[IPV6]));
	return false;
}

/* ---- the other nodes ---- */

struct survey {
	struct named unaware; /* nodes whose agents do not support LodenIPv6FromIPv4 */
	struct named unread;  /* nodes whose configuration lacks LodenIPv6FromIPv4 so far */
	bool any_on;	      /* some node already has its derived IPv6 subnet */
	const struct lease *own;
	/* Of the other nodes that derive our IPv6 subnet, the one with the highest priority. */
	const struct lease *rival;
};

/* Returns whether `a` has priority over `b` for the IPv6 subnet that both derive. `b` may be
 * NULL. */
static bool goes_before(const struct netconf *net, const struct lease *a, const struct lease *b)
{
	if (!b)
		return true;
	if (has_derived(net, a) != has_derived(net, b))
		return has_derived(net, a);
	return a->since != b->since ? a->since < b->since : lease_cmp(a, b) < 0;
}

static struct survey survey(const struct learnt *l, const struct netconf *net)
{
	const struct cidr ours = netconf_ipv6_subnet(net, own_subnet4(l));
	struct survey s = {0};

	for (const struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		const struct lease *of = &p->lease;
		const struct cidr theirs = netconf_ipv6_subnet(net, &of->half[IPV4].subnet);

		s.any_on |= of->ipv6_key >= LEASE_KEY_READ && has_derived(net, of);
		if (cidr_eq(&of->half[IPV4].subnet, own_subnet4(l))) {
			s.own = of;
			continue;
		}
		if (!lease_is_of_linux(of))
			continue; /* a non-Linux node cannot run Loden, and stays IPv4-only */
		if (of->ipv6_key == LEASE_KEY_UNKNOWN)
			named_add(&s.unaware, p);
		else if (of->ipv6_key == LEASE_KEY_OFF)
			named_add(&s.unread, p);
		if (cidr_eq(&theirs, &ours) && goes_before(net, of, s.rival))
			s.rival = of;
	}
	return s;
}

static void say_obstacle(const struct learnt *l, const struct netconf *net, const struct survey *s,
			 struct text *t)
{
	const struct cidr ours = netconf_ipv6_subnet(net, own_subnet4(l));

	if (!has_room(l, net, t) || !s->rival || !goes_before(net, s->rival, s->own))
		return;
	text_add(t,
		 "the IPv6 subnet %s belongs to the node at %s. Its podCIDR %s gives the same "
		 "subnet as this node's %s. Recreate this Node with a podCIDR of the same length",
		 CIDR_TEXT(&ours), NODE_TEXT(s->rival), CIDR_TEXT(&s->rival->half[IPV4].subnet),
		 CIDR_TEXT(own_subnet4(l)));
}

/* ---- deciding ---- */

bool derived_accept(struct planner *pl, const struct netconf *net, struct text *ret_why)
{
	struct learnt *l = &pl->learnt;
	/* The node has rebooted if there is a saved state but no subnet.env. No old pods are left
	 * then. */
	const bool has_rebooted = l->saved.own && !pl->conf.previous_mtu_bytes;

	if (netconf_derives_ipv6(net) && !has_room(l, net, ret_why))
		return false;
	if (!l->have_own || !loses_subnet(net, &l->own))
		return true;
	if (has_rebooted) {
		l->own.half[IPV6].subnet = (struct cidr){0};
		return true;
	}
	text_add(ret_why,
		 "pods on this node would lose their IPv6 subnet %s. Restore " NETCONF_FROM_IPV4
		 " and IPv6Network, or drain and reboot the node",
		 CIDR_TEXT(&l->own.half[IPV6].subnet));
	return false;
}

void derived_hold_back(struct planner *pl, struct netconf *net)
{
	struct learnt *l = &pl->learnt;
	const bool is_on = l->have_config && netconf_derives_ipv6(&l->net) &&
			   cidr_eq(&l->net.network[IPV6], &net->network[IPV6]);

	l->ipv6_waits = netconf_derives_ipv6(net) && !is_on && !has_subnet6(l);
	if (l->ipv6_waits)
		net->enabled[IPV6] = false;
}

bool derived_is_due(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	char obstacle[CONDITION_TEXT_SIZE] = "";
	struct survey s;

	if (!l->ipv6_waits || l->change.third.backend)
		return false;
	if (has_subnet6(l) && has_derived(&l->net, &l->own))
		return true;
	if (!l->listed || l->listing || !cidr_is_set(own_subnet4(l)))
		return false;
	leases_settle(&l->leases);
	s = survey(l, &l->net);
	say_obstacle(l, &l->net, &s, &TEXT(obstacle));
	return !obstacle[0] && (s.any_on || (!s.unaware.n && !s.unread.n));
}

struct netconf derived_release(struct planner *pl)
{
	struct netconf net = pl->learnt.net;

	/* Clear the IPv6 MAC address, so that it is chosen again. It may have been chosen before
	 * the list of leases showed which MAC address peers already use for this node. */
	if (!pl->wanted.mac_decided[DEV_OVERLAY6])
		pl->wanted.mac[DEV_OVERLAY6] = (struct mac){0};
	pl->learnt.ipv6_waits = false;
	net.enabled[IPV6] = true;
	return net;
}

void derived_claim(const struct planner *pl, struct lease *ret)
{
	const struct learnt *l = &pl->learnt;

	if (netconf_derives_ipv6(&l->net))
		ret->half[IPV6].subnet = netconf_ipv6_subnet(&l->net, own_subnet4(l));
	if (cidr_is_set(&ret->half[IPV6].subnet))
		ret->ipv6_key = LEASE_KEY_USED;
	else if (l->ipv6_waits)
		ret->ipv6_key = LEASE_KEY_READ;
}

bool derived_see_own(const struct planner *pl, struct lease *own)
{
	const struct learnt *l = &pl->learnt;

	if (!l->ipv6_waits && !netconf_derives_ipv6(&l->net))
		return false;
	if (has_derived(&l->net, own))
		return !has_subnet6(l);
	own->half[IPV6].subnet = (struct cidr){0};
	return false;
}

/* ---- the status ---- */

void derived_say_obstacle(const struct planner *pl, struct text *t)
{
	const struct learnt *l = &pl->learnt;
	struct survey s;

	if (!l->listed || l->change.third.backend)
		return;
	s = survey(l, &l->net);
	say_obstacle(l, &l->net, &s, t);
}

static bool lacks_pod_cidr6(const struct learnt *l)
{
	const struct cidr *pod_cidr = l->self.hints.pod_cidr;

	return cidr_is_set(&pod_cidr[IPV4]) && !cidr_is_set(&pod_cidr[IPV6]);
}

#define NO_POD_CIDR6                                                                               \
	"this Node has no IPv6 podCIDR, and Kubernetes cannot add one. To derive the IPv6 subnet " \
	"from the IPv4 podCIDR, add \"" NETCONF_FROM_IPV4 "\": true to net-conf.json"

void derived_say_no_subnet(const struct planner *pl, struct text *t)
{
	const struct learnt *l = &pl->learnt;

	if (netconf_derives_ipv6(&l->net))
		text_add(t, "the API server has not stored this node's IPv6 subnet yet");
	else if (lacks_pod_cidr6(l))
		text_add(t, NO_POD_CIDR6);
	else
		text_add(t, "this node's lease %s has no IPv6 subnet",
			 CIDR_TEXT(&l->own.half[IPV4].subnet));
}

static struct condition *add_wait(const struct learnt *l, const struct named *who, const char *why,
				  struct conditions *ret)
{
	struct condition *c = conditions_add(ret, FAULT_IPV6_WAITS, "IPv6 waits for ");
	struct text t = TEXT_MORE(c->text);

	c->peer = who->first[0]->lease.half[IPV4].public_ip;
	named_format(&l->net, who, &t);
	text_add(&t, ": %s", why);
	return c;
}

#define UNAWARE "flannel or a Loden before 0.4.0 runs there, which lacks " NETCONF_FROM_IPV4

static void add_waits(const struct learnt *l, struct conditions *ret)
{
	const struct survey s = survey(l, &l->net);

	if (s.any_on)
		return;
	if (s.unaware.n)
		condition_advise(add_wait(l, &s.unaware, UNAWARE, ret),
				 "Upgrade it, or delete the Node if it no longer exists");
	if (s.unread.n)
		condition_advise(
			add_wait(l, &s.unread, "the new configuration is not in use there yet",
				 ret),
			"The file can take two minutes to arrive. After that, see the status "
			"of that node, or delete the Node if it no longer exists");
}

void derived_conditions(const struct planner *pl, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	const uint32_t n_pods = l->bridge.ports.n_ipv4_only;

	if (l->net.ipv6_from_ipv4 && !l->net.given)
		conditions_add(ret, FAULT_SETTING_IGNORED,
			       NETCONF_FROM_IPV4 " has no effect: etcd leases the IPv6 subnets");
	if (l->ipv6_waits && l->listed)
		add_waits(l, ret);
	if (netconf_derives_ipv6(&l->net) && has_subnet6(l) && n_pods)
		condition_advise(conditions_add(ret, FAULT_PODS_WITHOUT_IPV6,
						"%u pod(s) on this node have only an IPv4 address",
						n_pods),
				 "A pod gets an IPv6 address when it is recreated");
}

/* ---- loden plan ---- */

void derived_preview(const struct planner *now, const struct netconf *net, struct planner *ret,
		     struct lease *ret_own)
{
	if (!netconf_derives_ipv6(net))
		return;
	ret->learnt.self.hints.pod_cidr[IPV4] = *own_subnet4(&now->learnt);
	ret_own->half[IPV6].subnet = netconf_ipv6_subnet(net, own_subnet4(&now->learnt));
}

static void foretell_lost_subnets(const struct learnt *l, const struct netconf *net, struct text *t)
{
	struct named losers = {0};

	for (const struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		if (loses_subnet(net, &p->lease))
			named_add(&losers, p);
	}
	if (!losers.n)
		return;
	text_add(t, "running pods would lose their IPv6 subnet on ");
	named_format(net, &losers, t);
	text_add(t, ", so these nodes refuse this configuration. Keep " NETCONF_FROM_IPV4
		    " and IPv6Network as they are\n");
}

static void foretell_waits(const struct learnt *l, const struct netconf *net, struct text *t)
{
	const struct survey s = survey(l, net);
	const size_t len = t->len;

	say_obstacle(l, net, &s, t);
	if (t->len > len)
		text_add(t, "\n");
	if (s.any_on || !s.unaware.n)
		return;
	text_add(t, "upgrade ");
	named_format(net, &s.unaware, t);
	text_add(t, ": " UNAWARE ". Until then, no node turns IPv6 on\n");
}

static bool has_only_ipv4_blocks(const struct netpol_side *side)
{
	bool has[IPV__COUNT] = {false};

	for (const struct netpol_rule *r = side->rules; r < side->rules + side->n; r++) {
		for (size_t i = 0; i < r->n_peers; i++)
			has[!ip_is_v4(&r->peers[i].block.ip)] |= r->peers[i].is_block;
	}
	return has[IPV4] && !has[IPV6];
}

/* Writes `lead` and the names of the policies of this kind that have ipBlocks only for IPv4.
 * Returns whether there are any. */
static bool name_ipv4_policies(const struct store *store, enum netpol_kind kind, const char *lead,
			       struct text *t)
{
	const struct netpol_item *item;
	size_t n = 0;

	for (size_t at = 0; (item = store_next(store, NETPOL_BIT(kind), &at));) {
		const struct netpol_side *of = item->policy->of;

		if (!has_only_ipv4_blocks(&of[NETPOL_IN]) && !has_only_ipv4_blocks(&of[NETPOL_OUT]))
			continue;
		if (n++ >= NAMED_MAX)
			continue;
		text_add(t, "%s", n > 1 ? ", " : lead);
		if (kind == NETPOL_POLICY)
			text_add(t, "%s/", TEXT_ESCAPED(item->profile->namespace));
		text_add(t, "%s", TEXT_ESCAPED(item->name));
	}
	if (n > NAMED_MAX)
		text_add(t, " and %zu more", n - NAMED_MAX);
	return n > 0;
}

static void foretell_policies(const struct store *store, struct text *t)
{
	if (name_ipv4_policies(store, NETPOL_POLICY,
			       "NetworkPolicies have an ipBlock only for IPv4: ", t))
		text_add(t,
			 ". They do not allow the same connections over IPv6, which new pods may "
			 "try first. Add the IPv6 ranges\n");
	if (name_ipv4_policies(store, NETPOL_CLUSTER_POLICY,
			       "ClusterNetworkPolicies have networks only for IPv4: ", t))
		text_add(t,
			 ". These rules do not match over IPv6, so new pods could bypass a Deny. "
			 "Add the IPv6 ranges\n");
}

void derived_foretell_obstacles(struct planner *pl, const struct netconf *net, struct text *t)
{
	struct learnt *l = &pl->learnt;

	if (planner_phase(pl) != PHASE_RUN || !net->enabled[IPV6])
		return;
	leases_settle(&l->leases);
	if (l->net.enabled[IPV6])
		foretell_lost_subnets(l, net, t);
	else if (loses_subnet(net, &l->own))
		text_add(t,
			 "pods here may still have addresses in %s, so this node refuses this "
			 "configuration. Recreate them, and restart the agent\n",
			 CIDR_TEXT(&l->own.half[IPV6].subnet));
	if (l->net.enabled[IPV6] && has_subnet6(l))
		return;
	if (netconf_derives_ipv6(net))
		foretell_waits(l, net, t);
	else if (lacks_pod_cidr6(l))
		text_add(t, NO_POD_CIDR6 "\n");
	foretell_policies(&l->netpol.store, t);
}

void derived_foretell(const struct planner *pl, const struct netconf *net, struct text *t)
{
	const struct learnt *l = &pl->learnt;
	const struct cidr subnet = netconf_ipv6_subnet(net, own_subnet4(l));

	if (planner_phase(pl) != PHASE_RUN || !netconf_derives_ipv6(net) || has_subnet6(l))
		return;
	text_add(t,
		 "new pods on this node also get an address in %s, once all nodes have read this "
		 "configuration. Running pods keep IPv4 alone. No agent restarts\n",
		 CIDR_TEXT(&subnet));
	text_add(t, "firewalls between the nodes must let ");
	change_say_port(net, t);
	text_add(t, " through, also over IPv6\n");
}
