/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the status as text. */
#include <string.h>

#include "backend/backend.h"
#include "model/health/remedy.h"
#include "wire/status/status.h"

void status_add_age(struct text *t, const struct status *s, uint64_t at_ms)
{
	text_add_duration(t, s->now_ms - at_ms);
	text_add(t, " ago");
}

#define LABEL		 "%-10s "
#define INDENT		 11
/* No more conditions are added once the text has this many bytes. The rest of the buffer is needed
 * for the other status lines. */
#define CONDITIONS_BYTES 4000

/* Adds the conditions that `cause` explains. */
static void add_symptoms(struct text *t, const struct status *s, const struct condition *cause)
{
	const char *label = "causes";

	for (const struct condition *c = s->conditions.first; c; c = c->next) {
		if (c == cause || conditions_cause(&s->conditions, c) != cause)
			continue;
		if (t->len < CONDITIONS_BYTES)
			text_add_lines(t, INDENT, label, c->text);
		label = "";
	}
}

/* Adds the cause of the worst fault: its details, its fix, the next command, and its symptoms. */
static void add_problem(struct text *t, const struct status *s, const char *node)
{
	const struct condition *c = status_cause(s);
	const char *details;
	const int n = text_headline(c->text, &details);
	char fix[CONDITION_REMEDY_SIZE + CONDITION_NAME_SIZE + 16];
	struct text lines = TEXT(fix);

	text_add(t, LABEL "%.*s  [%s]\n", s->ready == READY_YES ? "READY, BUT" : "NOT READY", n,
		 c->text, fault_name(c->fault));
	text_add_lines(t, INDENT, "", details);
	if (node && remedy_needs_shell(c->remedy))
		text_add(&lines, "# on node %s:\n", TEXT_ESCAPED(node));
	text_add(&lines, "%s", c->remedy);
	text_add_lines(t, INDENT, "do", fix);
	text_add_lines(t, INDENT, fix[0] ? "" : "do", c->diagnose);
	add_symptoms(t, s, c);
}

static void add_verified(struct text *t, const struct status *s)
{
	if (status_problem(s))
		text_add(t, LABEL "routes and rules were verified ", "resync");
	else if (s->n_unanswering && !s->n_answering)
		text_add(t,
			 LABEL
			 "no other node has answered a probe yet; routes and rules were verified ",
			 "READY");
	else
		text_add(t, LABEL "all routes and rules are in place; checked ", "READY");
	status_add_age(t, s, s->verified_at_ms);
	text_add(t, "\n");
}

/* Adds a line for each other cause. Only the first cause in the output includes a command to run
 * next. */
static void add_other_causes(struct text *t, const struct status *s)
{
	const struct condition *shown = status_cause(s), *c = s->conditions.first;
	bool has_next_command = shown != NULL;
	const char *above = "";

	for (; c && t->len < CONDITIONS_BYTES; c = c->next) {
		const char *label = condition_is_fault(c) ? "fault" : "note";

		if (c == shown || conditions_cause(&s->conditions, c) != c)
			continue;
		text_add(t, LABEL, strcmp(label, above) ? label : "");
		if (has_next_command)
			condition_describe(c, t);
		else
			condition_format(c, t);
		text_add(t, "\n");
		add_symptoms(t, s, c);
		has_next_command |= c->diagnose[0] != '\0';
		above = label;
	}
	if (c)
		text_add_lines(t, INDENT, "", "and more, which --json lists");
}

static void add_readiness(struct text *t, const struct status *s, const char *node)
{
	if (status_problem(s))
		add_problem(t, s, node);
	else if (s->ready == READY_NO)
		text_add_lines(t, INDENT, "NOT READY", "not verified yet");
	if (s->ready == READY_YES)
		add_verified(t, s);
	add_other_causes(t, s);
}

/* Adds the outcomes, except those that nothing observes, such as Services with etcd. */
static void add_outcomes(struct text *t, const struct status *s)
{
	for (enum outcome_id id = 0; id < OUTCOME__COUNT; id++) {
		const struct outcome *o = &s->outcomes[id];

		if (o->state == OUTCOME_UNKNOWN && !o->reason)
			continue;
		text_add(t, LABEL "%s (", outcome_state_names[o->state], outcome_kinds[id].text);
		if (o->reason)
			text_add(t, "%s", o->reason);
		else
			status_add_age(t, s, o->observed_ms);
		if (!o->reason && o->observer == OUTCOME_BY_NODE)
			text_add(t, ", tested from the node");
		text_add(t, ")\n");
	}
}

/* Adds the IPv4 and the IPv6 network; NULL = that family is not used. */
static void add_networks(struct text *t, const struct cidr *v4, const struct cidr *v6)
{
	char buf[CIDR_STRLEN];

	if (v4)
		text_add(t, "%s", cidr_format(v4, buf));
	if (v6)
		text_add(t, "%s%s", v4 ? " and " : "", cidr_format(v6, buf));
}

static void add_subnet(struct text *t, const struct status *s)
{
	const struct netconf *c = &s->config;

	if (!s->have_lease) {
		text_add(t, LABEL "none yet", "subnet");
	} else {
		text_add(t, LABEL, "subnet");
		add_networks(
			t,
			cidr_is_set(&s->own.half[IPV4].subnet) ? &s->own.half[IPV4].subnet : NULL,
			cidr_is_set(&s->own.half[IPV6].subnet) ? &s->own.half[IPV6].subnet : NULL);
		if (s->own.node) {
			text_add(t, s->own.ipv6_key == LEASE_KEY_USED
					    ? ", from the IPv4 podCIDR of this Node"
					    : ", podCIDR of this Node");
		} else if (s->lease_expires_s < 0) {
			text_add(t, ", reserved permanently");
		} else {
			text_add(t, ", leased for ");
			text_add_duration(t, (uint64_t)s->lease_expires_s * 1000);
		}
	}
	if (s->have_config) {
		text_add(t, ", network ");
		add_networks(t, c->enabled[IPV4] ? &c->network[IPV4] : NULL,
			     c->enabled[IPV6] ? &c->network[IPV6] : NULL);
	}
	text_add(t, "\n" LABEL "%s, %s\n", "source", s->source[0] ? s->source : "none",
		 s->source_up ? "answers" : "DOES NOT ANSWER");
}

static void add_uplink(struct text *t, const struct status *s)
{
	const struct uplink *u = &s->uplink;
	char ip[IP_STRLEN], public_ip[IP_STRLEN];

	if (!u->ifindex) {
		text_add(t, LABEL "none yet\n", "uplink");
		return;
	}
	text_add(t, LABEL "%s%s", "uplink", TEXT_ESCAPED(u->name), u->up ? "" : " (DOWN)");
	if (ip_is_set(&u->ip[IPV4]))
		text_add(t, ", %s", ip_format(&u->ip[IPV4], ip));
	if (!ip_eq(&u->ip[IPV4], &u->public_ip[IPV4]))
		text_add(t, ", advertised as %s", ip_format(&u->public_ip[IPV4], public_ip));
	if (ip_is_set(&u->ip[IPV6]))
		text_add(t, ", %s", ip_format(&u->ip[IPV6], ip));
	if (!ip_eq(&u->ip[IPV6], &u->public_ip[IPV6]))
		text_add(t, ", advertised as %s", ip_format(&u->public_ip[IPV6], public_ip));
	text_add(t, ", MTU %u\n", u->mtu_bytes);
}

static void add_backend(struct text *t, const struct status *s)
{
	char mac[MAC_STRLEN], key[WG_KEY_STRLEN];
	struct transport transport;

	if (!s->have_config)
		return;
	transport = backend_transport(&s->config);
	text_add(t, LABEL "%s", "backend", backend_name(s->config.backend));
	if (transport.kind == LINK_VXLAN)
		text_add(t, ", VNI %u", transport.vni);
	if (transport.port[netconf_leads6(&s->config)])
		text_add(t, ", port %u", transport.port[netconf_leads6(&s->config)]);
	if (s->pod_mtu_bytes[IPV4])
		text_add(t, ", MTU %u", s->pod_mtu_bytes[IPV4]);
	if (wg_key_is_set(&s->public_key))
		text_add(t, ", key %s", wg_key_format(&s->public_key, key));
	if (mac_is_set(&s->mac[IPV4]))
		text_add(t, ", MAC %s", mac_format(&s->mac[IPV4], mac));
	if (s->pod_mtu_bytes[IPV6] && mac_is_set(&s->mac[IPV6]))
		text_add(t, "; IPv6: MTU %u, MAC %s", s->pod_mtu_bytes[IPV6],
			 mac_format(&s->mac[IPV6], mac));
	text_add(t, "\n");
}

void status_format_change(const struct status *s, struct text *t)
{
	const struct status_change *c = &s->change;

	text_add(t, "from %s to %s, started ", c->from, c->to);
	status_add_age(t, s, c->begin_ms);
	text_add(t, "; %zu peer(s) on %s, %zu on %s; ", c->n_by_new, c->to, c->n_by_old, c->from);
	if (c->n_awaited)
		text_add(t, "waiting for %zu", c->n_awaited);
	else
		text_add(t, "waiting for no peer");
}

void status_format_leak_guard(const struct status *s, struct text *t)
{
	char since[40] = "";
	struct text when = TEXT(since);

	if (s->sealed_ms) {
		text_add(&when, ", since ");
		status_add_age(&when, s, s->sealed_ms);
	}
	if (s->leak_guard == STATUS_LEAK_GUARD_WHOLE)
		text_add(t,
			 "enforced for pod traffic between nodes%s; %llu unencrypted packet%s "
			 "dropped",
			 since, (unsigned long long)s->n_held_back, s->n_held_back == 1 ? "" : "s");
	else if (s->leak_guard == STATUS_LEAK_GUARD_LATER)
		text_add(t,
			 "NOT ENFORCED YET: packets to %zu peer(s) leave unencrypted, and "
			 "unencrypted ones are accepted until %s is removed",
			 s->change.n_by_old, s->change.from);
	else if (s->leak_guard == STATUS_LEAK_GUARD_ROUTE)
		text_add(t,
			 "NOT ENFORCED: this kernel has no nf_tables, so unencrypted packets are "
			 "accepted, and a stray route lets them out");
	else
		text_add(t,
			 "NOT ENFORCED YET: the route and the rules that drop unencrypted packets "
			 "are not all in place");
}

/* Lists other policy enforcers that have rules here. Their programs may no longer run. */
static void add_enforcers(const struct netpol_status *p, struct text *t)
{
	size_t n = 0;

	for (size_t i = 0; i < FW_ENFORCERS; i++) {
		if (p->others & 1u << i)
			text_add(t, "%s%s", n++ ? ", " : ". Another enforcer has rules here (",
				 fw_enforcers[i].name);
	}
	text_add(t, "): %s",
		 p->mode == NETPOL_ON
			 ? "a connection must pass these, too"
			 : "they apply in audit, too, and their drops may be missing here");
}

unsigned long long status_denied(const struct netpol_status *p)
{
	unsigned long long n = 0;

	for (size_t i = 0; i < NETPOL_DROP__COUNT; i++)
		n += i == NETPOL_DROP_MULTICAST ? 0 : p->n_dropped[i];
	return n;
}

static void add_audited_tiers(const struct netpol_status *p, struct text *t)
{
	text_add(t,
		 ". %zu ClusterNetworkPolic%s only audited, and would have denied %llu "
		 "connection%s. To enforce %s, set the key cluster-network-policy to \"on\"%s",
		 p->n_cluster_policies, p->n_cluster_policies == 1 ? "y is" : "ies are",
		 (unsigned long long)p->n_audited, p->n_audited == 1 ? "" : "s",
		 p->n_cluster_policies == 1 ? "it" : "them",
		 p->mode == NETPOL_ON ? "" : ", and network-policy, too");
}

void status_format_netpol(const struct netpol_status *p, struct text *t)
{
	const size_t n_tiered = p->cluster_mode == NETPOL_ON ? p->n_cluster_policies : 0;
	const bool any = p->known && (p->n_policies || n_tiered);
	const bool audits_tiers = p->known && p->n_cluster_policies > n_tiered;
	const bool may_have_tiers = audits_tiers || (p->known && p->cluster_unknown);
	const char *pending = p->is_stale ? ", AS LAST KNOWN" : ", NOT IN FORCE YET";
	const unsigned long long n = status_denied(p);
	const unsigned long long n_multicast = p->n_dropped[NETPOL_DROP_MULTICAST];

	text_add(t, "%s; ", netpol_mode_names[p->mode]);
	if (any && n_tiered)
		text_add(t, "%zu ClusterNetworkPolic%s and %zu NetworkPolic%s, ", n_tiered,
			 n_tiered == 1 ? "y" : "ies", p->n_policies,
			 p->n_policies == 1 ? "y" : "ies");
	else if (any)
		text_add(t, "%zu in the cluster, ", p->n_policies);
	if (any)
		text_add(t, "%zu pod%s isolated here%s; %llu %s%s %sdropped", p->n_isolated,
			 p->n_isolated == 1 ? "" : "s", p->in_force ? "" : pending, n,
			 p->mode == NETPOL_ON ? "packet" : "connection", n == 1 ? "" : "s",
			 p->mode == NETPOL_ON ? "" : "would have been ");
	else if (p->stopped)
		text_add(t, "stopped, and a note says why");
	else if (may_have_tiers)
		text_add(t, "the cluster has no NetworkPolicy");
	else
		text_add(t, p->known ? "the cluster has none" : "they are not known yet");
	if (any && n_multicast)
		text_add(t, ", and %llu multicast packet%s to isolated pods", n_multicast,
			 n_multicast == 1 ? "" : "s");
	if (p->lag_ms >= 1000)
		text_add(t, "; changes pending for %llu s", (unsigned long long)p->lag_ms / 1000);
	if (p->others)
		add_enforcers(p, t);
	else if (any && p->mode == NETPOL_AUDIT)
		text_add(t, ". To enforce them, set the key network-policy of the ConfigMap to "
			    "\"on\"");
	if (audits_tiers)
		add_audited_tiers(p, t);
}

static void add_repairs(struct text *t, const struct status *s)
{
	if (s->last_exit[0])
		text_add(t, LABEL "%s\n", "last exit", s->last_exit);
	text_add(t, LABEL "%llu since start ", "repairs", (unsigned long long)s->n_repairs);
	status_add_age(t, s, s->started_ms);
	text_add(t, "%s\n", s->n_recent ? "; latest first:" : "");
	for (size_t i = 0; i < s->n_recent; i++) {
		const struct repair *r = &s->recent[i];

		text_add(t, LABEL, "");
		status_add_age(t, s, r->at_ms);
		text_add(t, ": %s", r->what);
		if (r->n_ops > 1)
			text_add(t, " and %u more", r->n_ops - 1);
		/* In a pod the agent cannot read the names of the host's processes. */
		if (r->who.pid && !r->who.comm[0])
			text_add(t, "; by pid %u", r->who.pid);
		if (r->who.comm[0]) {
			text_add(t, "; by ");
			text_add_escaped(t, r->who.comm, strlen(r->who.comm));
			/* Add "..." to a name of the maximum length, because the kernel truncates
			 * process names. */
			text_add(t, "%s (pid %u",
				 strlen(r->who.comm) == sizeof(r->who.comm) - 1 ? "..." : "",
				 r->who.pid);
			if (r->who.unit[0]) {
				text_add(t, ", ");
				text_add_escaped(t, r->who.unit, strlen(r->who.unit));
			}
			text_add(t, ")");
		}
		text_add(t, "\n");
	}
}

/* Replaces control characters by '?'. Problems quote what servers have answered, and control
 * characters in such an answer could move the cursor of a terminal. */
static void drop_control(char *c)
{
	for (; *c; c++) {
		if (((unsigned char)*c < ' ' && *c != '\n') || *c == 0x7f)
			*c = '?';
	}
}

void status_format(const struct status *s, const char *node, struct text *t)
{
	char *begin = t->buf + t->len;

	add_readiness(t, s, node);
	add_outcomes(t, s);
	add_subnet(t, s);
	add_uplink(t, s);
	add_backend(t, s);
	if (s->change.from[0]) {
		text_add(t, LABEL, "change");
		status_format_change(s, t);
		text_add(t, "\n");
	}
	if (s->leak_guard != STATUS_LEAK_GUARD_NONE) {
		text_add(t, LABEL, "encryption");
		status_format_leak_guard(s, t);
		text_add(t, "\n");
	}
	if (s->netpol.mode != NETPOL_OFF) {
		text_add(t, LABEL, "policies");
		status_format_netpol(&s->netpol, t);
		text_add(t, "\n");
	}
	if (s->fast.shortcut.asked) {
		char lines[STATUS_FAST_SIZE];

		status_format_shortcut(&s->fast, &TEXT(lines));
		text_add_lines(t, INDENT, "shortcut", lines);
	}
	if (s->fast.asked) {
		char lines[STATUS_FAST_SIZE];

		status_format_flow_cache(&s->fast, &TEXT(lines));
		text_add_lines(t, INDENT, "flow cache", lines);
	}
	text_add(t, LABEL "%zu, %zu of them verified", "peers", s->n_peers, s->n_verified);
	if (s->saved_at[0])
		text_add(t, "; from the saved state of %s", s->saved_at);
	text_add(t, "\n");
	add_repairs(t, s);
	drop_control(begin);
}
