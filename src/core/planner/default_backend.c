/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/default_backend.h"

#include "core/change/derived.h"
#include "core/planner/planner.h"

/* Returns whether this backend may be the default. A backend with commands may not, because the
 * default is chosen from other nodes' leases. Other nodes must not be able to make this node run
 * commands. */
static bool may_be_default(const struct netconf *net, uint8_t backend)
{
	const struct backend *b = backend_find(backend);

	return b && !b->commands && (net->enabled[IPV4] || !b->ipv4_only);
}

void default_backend_set(struct netconf *net, uint8_t backend)
{
	if (!may_be_default(net, backend))
		return;
	backend_choose(net, backend);
	text_copy(net->backend_text, sizeof(net->backend_text), backend_name(backend));
	if (backend_find(backend)->ipv4_only)
		net->enabled[IPV6] = false;
}

struct netconf default_backend_apply(const struct planner *pl, const struct netconf *net)
{
	const struct learnt *l = &pl->learnt;
	struct netconf used = *net;

	if (net->backend_unnamed && l->have_config)
		default_backend_set(&used, l->net.backend);
	return used;
}

void default_backend_follow(struct planner *pl, const struct netconf *net)
{
	struct learnt *l = &pl->learnt;

	l->default_backend.wants_ipv6 = net->enabled[IPV6];
	if (!net->backend_unnamed)
		l->default_backend.origin = DEFAULT_BACKEND_UNUSED;
	else if (l->default_backend.origin == DEFAULT_BACKEND_UNUSED)
		l->default_backend.origin = DEFAULT_BACKEND_PENDING;
}

/* Returns the most common backend among the leases, counting only backends that may be the default.
 * Returns BACKEND_NONE if there is none. */
static uint8_t most_common(const struct learnt *l)
{
	size_t n[BACKEND__COUNT] = {0};
	uint8_t most = BACKEND_NONE;

	for (size_t i = 0; i < l->leases.n; i++) {
		const uint8_t backend = l->leases.peers[i].lease.backend;

		if (may_be_default(&l->net, backend) && ++n[backend] > n[most])
			most = backend;
	}
	return most;
}

/* Returns the backend that this node used before, or BACKEND_NONE if no such backend may be the
 * default. */
static uint8_t of_this_node(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	const struct lease *listed =
		leases_find_earlier(&l->leases, l->store_id, planner_leading_ip(pl, &l->uplink));

	/* Prefer the listed lease to the saved state, because flanneld may have run since the state
	 * was saved. There are two exceptions: leases of the backends udp and alloc look alike, and
	 * during a backend change the lease may still name the old backend. */
	if (listed && may_be_default(&l->net, listed->backend) && !change_is_on(&l->change) &&
	    !backend_is_alike(listed->backend, l->net.backend))
		return listed->backend;
	return listed || l->saved.own || pl->published.lease.backend ? l->net.backend
								     : BACKEND_NONE;
}

bool default_backend_choose(struct planner *pl, struct netconf *ret)
{
	struct learnt *l = &pl->learnt;
	enum default_backend_origin *origin = &l->default_backend.origin;
	uint8_t backend;

	if (*origin != DEFAULT_BACKEND_PENDING || !l->listed || l->listing || !l->have_uplink)
		return false;
	if ((backend = of_this_node(pl))) {
		*origin = DEFAULT_BACKEND_OF_NODE;
	} else if ((backend = most_common(l))) {
		*origin = DEFAULT_BACKEND_OF_PEERS;
	} else {
		*origin = DEFAULT_BACKEND_OF_RELEASE;
		backend = BACKEND_USUAL;
	}
	*ret = l->net;
	ret->enabled[IPV6] = l->default_backend.wants_ipv6;
	default_backend_set(ret, backend);
	derived_hold_back(pl, ret);
	return !netconf_eq(ret, &l->net);
}

void default_backend_conditions(const struct planner *pl, struct conditions *ret)
{
	static const char *const reasons[] = {
		[DEFAULT_BACKEND_OF_NODE] = "as it did before",
		[DEFAULT_BACKEND_OF_PEERS] = "as most other nodes do",
		[DEFAULT_BACKEND_OF_RELEASE] = "the default",
	};
	const struct learnt *l = &pl->learnt;
	const char *name = backend_name(l->net.backend);
	const char *reason = reasons[l->default_backend.origin];
	struct condition *c;

	if (!reason)
		return;
	if (l->default_backend.wants_ipv6 && backend_find(l->net.backend)->ipv4_only) {
		c = conditions_add(
			ret, FAULT_BACKEND_UNNAMED,
			"IPv6 stays off: the configuration has no Backend, and this node "
			"uses %s, %s. That backend has only IPv4",
			name, reason);
		c->severity = SEVERITY_FAULT;
		condition_advise(c, "Set EnableIPv6 to false, or name a backend with IPv6");
		return;
	}
	c = conditions_add(
		ret, FAULT_BACKEND_UNNAMED,
		"the configuration has no Backend, so this node uses %s, %s. flannel 0.29 "
		"would use vxlan, and earlier releases of flannel and Loden udp",
		name, reason);
	condition_advise(c, "Add this to the configuration: \"Backend\": {\"Type\": \"%s\"}", name);
}
