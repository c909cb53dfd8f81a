/* SPDX-License-Identifier: Apache-2.0 */
/* What TCP connections have shown: to the port that was asked about, and to the other node's
 * kubelet where pings prove nothing. */
#include <string.h>

#include "core/why/walk.h"

#define KUBELET "its kubelet (port 10250)"

unsigned walk_port(const struct walk *w)
{
	struct fact f;

	return walk_fact(w, "way/port", &f) ? (unsigned)text_number(f.value) : 0;
}

/* ---- the port ---- */

bool walk_connects(const struct walk *w, struct fact *ret)
{
	return walk_fact(w, "connect/to", ret) && fact_has(ret, "answer");
}

bool walk_connection(struct walk *w, const struct fact *f)
{
	const unsigned port = walk_port(w), us = (unsigned)fact_number(f, "answer");

	if (us)
		return walk_add(w, HOP_OK, "arrives", "",
				"%s accepts connections to port %u after %u.%u ms", w->to, port,
				us / 1000, us / 100 % 10);
	w->pings_in_doubt = false;
	if (fact_has(f, "refused"))
		return walk_blame(w, "port",
				  "# which ports are open? In the pod, or on the node:\nss -ltn",
				  WALK_TEXT(w, "%s refuses connections to port %u", w->to, port),
				  "no program listens there, or only on 127.0.0.1");
	return walk_blame(
		w, "port", "kubectl get networkpolicies -A",
		WALK_TEXT(w, "%s answers pings, but not connections to port %u", w->to, port),
		"a NetworkPolicy or a firewall there drops them");
}

/* ---- the other node's kubelet ---- */

bool walk_meets_kubelet(const struct walk *w)
{
	struct fact f;

	return walk_fact(w, "tls/node", &f) && (fact_has(&f, "answer") || fact_has(&f, "refused"));
}

bool walk_tls(struct walk *w)
{
	struct fact f;
	unsigned us;

	if (!walk_fact(w, "tls/node", &f))
		return true;
	us = (unsigned)fact_number(&f, "answer");
	if (fact_has(&f, "answer"))
		return walk_add(w, HOP_OK, "TCP", "", "%s: " KUBELET " answers after %u.%u ms",
				w->node, us / 1000, us / 100 % 10);
	if (!fact_has(&f, "stuck"))
		return true; /* there may be no kubelet, or a firewall that knows who may ask it */
	return walk_add(w, HOP_ENDS, "TCP",
			WALK_TEXT(w,
				  "# does a large packet arrive? If not, find the largest:\n"
				  "ping -c 3 -M do -s 1472 %s",
				  w->node),
			strstr(f.value, "missing")
				? "%s: " KUBELET " accepts connections, but then large packets get "
				  "lost: a link between the nodes has a smaller MTU"
				: "%s: " KUBELET " accepts connections, but TLS gets no answer: a "
				  "link between the nodes has a smaller MTU, or a firewall there "
				  "lets only the first packets pass",
			w->node);
}
