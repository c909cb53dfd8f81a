/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/protections.h"

#include "backend/backend.h"

static const struct {
	const char *name, *words;
} rows[PROTECTION__COUNT] = {
	[PROTECTION_POLICIES] = {"network-policy", "the enforcement of NetworkPolicies"},
	[PROTECTION_CLUSTER_POLICIES] = {"cluster-network-policy",
					 "the enforcement of ClusterNetworkPolicies"},
	[PROTECTION_ENCRYPTION] = {"encryption", "the encryption of pod traffic"},
	[PROTECTION_PSK] = {"psk", "the use of WireGuard's PSK"},
};

/* ---- the record ---- */

static void add_setting(struct protection_settings *s, enum protection id, bool is_on)
{
	s->known |= 1u << id;
	if (is_on)
		s->on |= 1u << id;
}

void protections_of_modes(enum netpol_mode mode, enum netpol_mode cluster_mode,
			  struct protection_settings *s)
{
	add_setting(s, PROTECTION_POLICIES, mode == NETPOL_ON);
	add_setting(s, PROTECTION_CLUSTER_POLICIES, mode == NETPOL_ON && cluster_mode == NETPOL_ON);
}

void protections_of_network(const struct netconf *net, struct protection_settings *s)
{
	const struct transport t = backend_transport(net);

	add_setting(s, PROTECTION_ENCRYPTION, t.encrypted);
	add_setting(s, PROTECTION_PSK, t.psk != NULL);
}

bool protections_update(struct protections *p, struct protection_settings s, uint64_t now_ms)
{
	const struct protections was = *p;
	const unsigned lost = p->active & s.known & ~s.on;

	if (now_ms - p->ended_ms >= PROTECTIONS_REPORTED_MS)
		p->ended = 0;
	if (lost)
		p->ended_ms = now_ms;
	p->active = (p->active & ~lost) | s.on;
	p->ended = (p->ended | lost) & ~s.on;
	return p->active != was.active || p->ended != was.ended;
}

/* ---- messages ---- */

void protections_describe(unsigned bits, struct text *t)
{
	const char *separator = "";

	for (enum protection id = 0; id < PROTECTION__COUNT; id++) {
		if (!(bits & 1u << id))
			continue;
		text_add(t, "%s%s", separator, rows[id].words);
		separator = " and ";
	}
}

void protections_conditions(const struct protections *p, struct conditions *ret)
{
	char ended[CONDITION_TEXT_SIZE] = "";

	if (!p->ended)
		return;
	protections_describe(p->ended, &TEXT(ended));
	conditions_add(ret, FAULT_PROTECTION_ENDED, "a change of the settings has ended %s", ended);
}

/* ---- the saved text ---- */

void protections_format(const struct protections *p, struct text *t)
{
	for (enum protection id = 0; id < PROTECTION__COUNT; id++) {
		if (p->active & 1u << id)
			text_add(t, "%s active\n", rows[id].name);
		else if (p->ended & 1u << id)
			text_add(t, "%s ended\n", rows[id].name);
	}
}

static bool has_state(const char *text, enum protection id, const char *state)
{
	char line[PROTECTIONS_TEXT_SIZE];
	struct text t = TEXT(line);

	text_add(&t, "%s %s", rows[id].name, state);
	return text_has_line(text, line, t.len);
}

struct protections protections_parse(const char *text, uint64_t now_ms)
{
	struct protections p = {.ended_ms = now_ms};

	for (enum protection id = 0; id < PROTECTION__COUNT; id++) {
		if (has_state(text, id, "active"))
			p.active |= 1u << id;
		else if (has_state(text, id, "ended"))
			p.ended |= 1u << id;
	}
	return p;
}
