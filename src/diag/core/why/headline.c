/* SPDX-License-Identifier: Apache-2.0 */
/* Fills the headline of a cause with the names that the user typed. */
#include <string.h>

#include "diag/core/why/hop.h"

static const char *port_name(struct walk *w, unsigned port)
{
	return port ? FMT(w, "%s port %u", w->q.udp || w->e.reverse_udp ? "UDP" : "TCP", port)
		    : "ping";
}

/* Returns whether the node sent the lost probes, because they could not take the pod's path. */
static bool is_from_node(const struct walk *w)
{
	return w->r.unsure && w->r.lossy && !w->r.on_path;
}

static const char *blocked_traffic(struct walk *w)
{
	const char *to = phrase_name(w, &w->q.to);

	if (w->r.overlay_blocked)
		return "the overlay traffic";
	if (w->e.reversed)
		return FMT(w, "the return path to %s (probed by ping)", to);
	return FMT(w, "%s to %s", port_name(w, w->q.port), to);
}

/* Returns the value of one placeholder in a headline template. `name` points behind the "{". */
static const char *value_of(struct walk *w, const char *name)
{
	const struct sighting *s = &w->r.last;
	const bool other_end = w->e.reversed && !w->r.lossy;
	const struct ip *server = w->r.dnat.netns == NETNS_NODE ? &w->r.dnat.to : &w->q.to;
	const struct walk *node = w->r.site ? w->r.site : s->node;
	const char *const values[][2] = {
		{"from}", is_from_node(w) ? w->here : phrase_name(w, &w->q.from)},
		{"to}", phrase_name(w, &w->q.to)},
		{"server}", phrase_name(w, other_end ? &w->q.from : server)},
		{"here}", w->here},
		{"peer}", FMT(w, "node %s", phrase_peer(w))},
		{"where}",
		 phrase_place(w, node ? node : w, w->r.site ? w->r.site_netns : s->netns)},
		{"traffic}", port_name(w, other_end ? w->e.reverse_port : w->q.port)},
		{"port}", port_name(w, s->port)},
		{"blocked}", blocked_traffic(w)},
		{"loss}", FMT(w, "%u of %u", w->r.n_lost, w->r.n_sent)},
	};

	for (size_t i = 0; i < ARRAY_SIZE(values); i++)
		if (text_begins(name, values[i][0]))
			return values[i][1];
	return w->r.subject ? w->r.subject : "?";
}

const char *hop_headline(struct walk *w, enum fault cause)
{
	const char *rest = fault_why(cause)->headline, *done = "";

	for (const char *open; (open = strchr(rest, '{')); rest = strchr(open, '}') + 1)
		done = FMT(w, "%s%.*s%s", done, (int)(open - rest), rest, value_of(w, open + 1));
	return FMT(w, "%s%s%s", done, rest, is_from_node(w) ? " (not tested from the pod)" : "");
}
