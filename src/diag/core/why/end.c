/* SPDX-License-Identifier: Apache-2.0 */
/* How a way ends, and the remedies that several hops give. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "diag/core/why/walk.h"
#include "diag/model/kube_ref.h"
#include "model/wg_peer.h"

const char *walk_no_handshake(struct walk *w)
{
	struct fact f;

	return walk_was_probed(w) && walk_fact(w, "handshake/to", &f) && !fact_has(&f, "session")
		       ? WALK_TEXT(w, "no handshake with node %s: ", w->node)
		       : "";
}

bool walk_end(struct walk *w, const char *what, const char *remedy, const char *fmt, ...)
{
	const bool partly = (w->n_lost > 1 || w->dropped) && w->n_lost < w->n_sent;
	char text[1000];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	walk_add(w, w->unsure ? HOP_UNKNOWN : HOP_ENDS, what,
		 w->first_remedy ? w->first_remedy : remedy, "%s%s%s%s%s",
		 partly ? WALK_TEXT(w, "%u of %u packets get no answer: ", w->n_lost, w->n_sent)
			: "",
		 walk_no_handshake(w), w->nat ? w->nat : "", w->nat ? ". Then: " : "", text);
	return false;
}

bool walk_leave_open(struct walk *w, const char *open)
{
	struct hop *h = &w->ret->hops[w->ret->n - 1];

	h->open = true;
	if (open)
		h->text = WALK_TEXT(w, "%s. Not known: %s", h->text, open);
	return false;
}

void walk_ask_doctor(struct walk *w, const char *proof)
{
	w->ret->hops[w->ret->n - 1].doctor = proof;
}

/* ---- remedies ---- */

const char *walk_ask_agent(const struct walk *w)
{
	return w->agent_away
		       ? "systemctl restart loden\n"
			 "# or where it runs as a pod: kubectl -n kube-flannel get pods -o wide"
		       : WHY_UNEXPLAINED "why the agent, which sets this up, has not repaired it";
}

const char *walk_ask_there(struct walk *w)
{
	const char *to = w->to;

	if (w->far)
		return "# both nodes were watched";
	if (walk_port(w))
		to = WALK_TEXT(w, strchr(to, ':') ? "'[%s]:%u%s'" : "%s:%u%s", to, walk_port(w),
			       walk_is_udp(w) ? "/udp" : "");
	return WALK_TEXT(w, WALK_BOTH "\n# or on node %s: loden why %s %s", w->from, to, w->node,
			 w->from, to);
}

const char *walk_there(struct walk *w, const struct walk *node, const char *place,
		       const char *remedy)
{
	if (!remedy[0] || (node == w && strcmp(place, "node") == 0))
		return arena_strdup(w->a, remedy);
	return WALK_TEXT(w, "# %s:\n%s", walk_where(w, node, place), remedy);
}

/* The kernel uses the greater one of the link's setting and that of all. */
const char *walk_loosen(struct walk *w, const char *link)
{
	const char *setting = WALK_TEXT(w, "net/ipv4/conf/%s/rp_filter=2", walk_shell(w, link));

	if (walk_is(w, "/proc/sys/net/ipv4/conf/all/rp_filter", "2") ||
	    walk_is(w, WALK_TEXT(w, "/proc/sys/net/ipv4/conf/%s/rp_filter", link), "2"))
		return "# rp_filter is loose already. Has the sender a route, or an address of "
		       "this "
		       "node?\nip -brief address; ip route";
	return WALK_TEXT(w,
			 "sysctl -w %s\n"
			 "# to keep it: echo %s >>/etc/sysctl.d/99-zz-loden-rp-filter.conf",
			 setting, setting);
}

const char *walk_no_offload(struct walk *w)
{
	const bool wrapped = walk_has(w, FACT_NAME("seen/there/node/out/%s", w->overlay), NULL);

	return WALK_TEXT(w, "ethtool -K %s tx-checksum-ip-generic off",
			 walk_shell(w, wrapped ? w->overlay : walk_get(w, "route/to", "dev")));
}

const char *walk_find_mtu(struct walk *w, const char *to)
{
	struct ip ip;

	if (ip_parse(to, &ip) && wg_peer_is_relay_address(&ip))
		return "# look at the ways of both nodes to their relay, or set MTU in the "
		       "configuration's Backend";
	return WALK_TEXT(
		w,
		"# find the largest packet that arrives:\nping -c 1 -M do -s 1372 %s\n# then "
		"make that link's MTU larger, or %s",
		to,
		strcmp(to, w->node) == 0 ? "set MTU in the configuration's Backend"
					 : "give the route that MTU");
}

const char *walk_no_masq(const struct walk *w)
{
	struct fact f;

	walk_fact(w, FACT_NAME("agent/no-masq/%s", w->to), &f);
	return walk_nth(w, &f, 0);
}

const char *walk_masquerade(struct walk *w)
{
	if (*walk_no_masq(w))
		return WALK_TEXT(w, "# start the agent without %s%s", walk_no_masq(w),
				 w->to_place == PLACE_ELSEWHERE
					 ? ", or give that network a route back to the pods"
					 : "");
	if (walk_is(w, "masquerade", "true"))
		return w->agent_away ? walk_ask_agent(w)
				     : WHY_UNEXPLAINED
			       "why the agent's rule does not masquerade them";
	return "# set FLANNELD_IP_MASQ=true in /etc/loden/loden.conf, then:\n"
	       "systemctl restart loden\n"
	       "# or where it runs as a pod: add --ip-masq to its args";
}

const char *walk_find_pod(struct walk *w, const char *ip)
{
	return WALK_TEXT(w, "# does the pod run?\nkubectl get pods -A -o wide | grep -wF %s", ip);
}

const char *walk_in_pod(struct walk *w, const char *end, const char *command)
{

	struct kube_ref pod;
	struct fact f;

	walk_fact(w, FACT_NAME("named/%s", end), &f);
	if (!kube_ref_parse(walk_nth(w, &f, 0), &pod))
		return WALK_TEXT(w, "# in the pod:\n%s", command);
	return WALK_TEXT(w, "kubectl -n %s debug -it %s --profile=netadmin --image=busybox -- %s",
			 walk_shell(w, pod.space), walk_shell(w, pod.name), command);
}
