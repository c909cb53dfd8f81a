/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the interfaces on the path, and forwarding between them. */
#include "diag/core/why/step.h"

static enum hop_flow check_up(struct walk *w, const char *name)
{
	const struct interface_state *l = evidence_link(&w->e, name);
	const bool overlay = SAME(name, w->q.overlay);
	const char *problem =
		overlay && w->e.agent_problem[0] ? FMT(w, ": %s", w->e.agent_problem) : "";

	if (!l->known || l->up)
		return CONTINUE;
	w->r.subject = name;
	if (l->none)
		return hop_fault(w, FAULT_INTERFACE_MISSING, FIX_BY_AGENT, "%s does not exist%s",
				 name, problem);
	return hop_fault(w, FAULT_INTERFACE_DOWN,
			 overlay ? FIX_BY_AGENT : WHY_FIX(w->a, FAULT_INTERFACE_DOWN, "link", name),
			 "%s is down%s", name, problem);
}

/* Checks that the overlay interface is up, and has the MAC address in this node's lease. Other
 * nodes send to that address. */
static enum hop_flow check_overlay(struct walk *w)
{
	const struct address_info *own = evidence_address(w->e.leases, &w->q.from);
	const struct mac *mac = &evidence_link(&w->e, w->q.overlay)->mac;

	if (w->q.to_place != PLACE_PEER_POD)
		return CONTINUE;
	if (check_up(w, w->q.overlay) == STOP)
		return STOP;
	if (!own->ours || !mac_is_set(mac) || !mac_is_set(&own->mac) || mac_eq(mac, &own->mac))
		return CONTINUE;
	return hop_fault(w, FAULT_VTEP_MAC_MISMATCH, FIX_BY_AGENT,
			 "%s has %s, but other nodes send to %s", w->q.overlay, MAC(w, *mac),
			 MAC(w, own->mac));
}

/* Returns the fix for a pod's veth. A veth that goes down loses its IPv6 routes and addresses. */
static const char *fix_veth(struct walk *w, enum fault fault, const char *veth)
{
	struct template_values values = {0};

	template_set(&values, "link", veth);
	FOR_EACH(pod, w->e.ptp_pods) {
		if (!pod->unrouted || !SAME(pod->dev, veth))
			continue;
		template_set(&values, "gateway", ADDR(w, pod->gateway));
		template_set(&values, "address", ADDR(w, pod->ip));
	}
	if (template_get(&values, "address"))
		template_set(&values, "routes", "lost");
	return why_fix(w->a, fault, &values);
}

static enum hop_flow check_veth(struct walk *w, const struct pod_evidence *pod, const struct ip *ip)
{
	const struct interface_state *l = evidence_link(&w->e, pod->veth);
	const unsigned overlay_mtu = evidence_link(&w->e, w->q.overlay)->mtu;
	const bool is_ptp = evidence_is_ptp(&w->e, pod->veth),
		   needs_bridge = !l->master[0] && !is_ptp;
	const char *bridge = w->e.route.from.dev, *others = "";
	const char *address = ADDR(w, *ip);
	const enum fault down = is_ptp ? FAULT_PTP_LINK_DOWN : FAULT_VETH_DOWN;

	if (!l->known)
		return CONTINUE;
	w->r.subject = phrase_name(w, ip);
	if (!l->up)
		return hop_fault(w, down, fix_veth(w, down, pod->veth), "%s (pod %s) is down",
				 pod->veth, address);
	if (!l->running)
		return hop_fault(w, FAULT_VETH_DOWN, "", "it is down inside pod %s", address);
	if (evidence_address(w->e.ptp_pods, ip)->unrouted)
		return hop_fault(w, FAULT_PTP_ROUTE_MISSING,
				 fix_veth(w, FAULT_PTP_ROUTE_MISSING, pod->veth),
				 "no route leads to the ptp pod %s on %s", address, pod->veth);
	if (w->q.from_place == PLACE_POD && needs_bridge && !SAME(bridge, pod->veth))
		return hop_fault(
			w, FAULT_VETH_DETACHED,
			WHY_FIX(w->a, FAULT_VETH_DETACHED, "link", pod->veth, "bridge", bridge),
			"%s (pod %s) is not a port of %s", pod->veth, address, bridge);
	/* A veth drops packets that exceed its peer's MTU, and sends no ICMP error. */
	if (pod->mtu <= l->mtu)
		return CONTINUE;
	if (overlay_mtu && pod->mtu > overlay_mtu)
		others = FMT(w, "# check other pods too: they need MTU %u\n", overlay_mtu);
	return hop_fault(w, FAULT_VETH_MTU_MISMATCH,
			 FMT(w,
			     "ip link set dev %s mtu %u\n"
			     "%s# for new pods, fix \"mtu\" in /etc/cni/net.d",
			     phrase_shell(w, pod->veth), pod->mtu, others),
			 "pod %s has MTU %u inside, and %u on %s", address, pod->mtu, l->mtu,
			 pod->veth);
}

static enum hop_flow check_bridge(struct walk *w)
{
	const bool is_ptp = evidence_is_ptp(&w->e, w->e.client.veth);

	if (w->q.from_place == PLACE_POD && !is_ptp && check_up(w, w->e.route.from.dev) == STOP)
		return STOP;
	if (check_veth(w, &w->e.client, &w->q.from) == STOP)
		return STOP;
	return check_veth(w, &w->e.server, &w->q.to);
}

/* Reports that forwarding is off. The fix for IPv6 is left to the agent: IPv6 forwarding removes
 * default routes learned from router advertisements, unless the uplink is prepared. */
static enum hop_flow report_forwarding(struct walk *w, const char *sysctl)
{
	const char *seen = FMT(w, "/proc/sys/%s is 0", sysctl);

	if (w->q.v6)
		return hop_fault(w, FAULT_FORWARDING_OFF, FIX_BY_AGENT, "%s", seen);
	if (!WALK_SYSCTL(w, "net/ipv4/ip_forward")) {
		hop_fault(w, FAULT_FORWARDING_OFF, FIX_OF_FAULT, "%s", seen);
		/* Doctor may find a sysctl file that turns forwarding off. */
		hop_last(w)->doctor.fault = FAULT_FORWARDING_OFF;
		return STOP;
	}
	if (SAME(sysctl, FMT(w, "net/ipv4/conf/%s/forwarding", w->q.uplink)))
		return hop_fault(w, FAULT_UPLINK_FORWARDING_OFF,
				 WHY_FIX(w->a, FAULT_UPLINK_FORWARDING_OFF, "link", w->q.uplink),
				 "%s", seen);
	return hop_fault(
		w, FAULT_FORWARDING_OFF,
		FMT(w,
		    "sysctl -w %s=1\n# to persist it, add that setting to a file in /etc/sysctl.d",
		    phrase_shell(w, sysctl)),
		"%s", seen);
}

static enum hop_flow check_forwarding(struct walk *w)
{
	const char *family = w->q.v6 ? "net/ipv6/conf/" : "net/ipv4/conf/";

	if (w->q.from_place == PLACE_NODE || w->q.to_place & (PLACE_NODE | PLACE_POD))
		return CONTINUE;
	FOR_EACH(s, w->e.sysctls)
		if (text_begins(s->name, family) && text_ends(s->name, "/forwarding") &&
		    SAME(s->text, "0"))
			return report_forwarding(w, s->name);
	return CONTINUE;
}

enum hop_flow step_interfaces(struct walk *w)
{
	return STEPS(w, check_forwarding, check_bridge, check_overlay);
}
