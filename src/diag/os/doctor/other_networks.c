/* SPDX-License-Identifier: Apache-2.0 */
/* Collects what other pod networks have on this node: agent pods, eBPF programs, and routes. */
#include <errno.h>
#include <glob.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/node/link_list.h"
#include "diag/os/node/pod_network.h"
#include "model/other_network.h"
#include "wire/nl/between.h"
#include "wire/nl/rt.h"

/* How long a rollout may take between the end of a DaemonSet's pod and the start of the next. */
#define ROLLOUT_GAP_S 3
#define LIMIT_ROUTES  1000

struct survey {
	struct text *facts;
	struct nlsock sock;
	struct links links;
	const char *hook; /* "ingress" or "egress": the tc hook whose filters are being listed */
	size_t n_filters, n_routes;
};

/* ---- agent pods ---- */

struct pod_count {
	/* Pods with a log directory. kubelet deletes the logs up to a minute after the pod. */
	size_t n_logged;
	/* Pods that are also in /var/lib/kubelet/pods. Always 0 if kubelet has another root
	 * directory. */
	size_t n_active;
};

static struct pod_count count_pods(const char *pattern)
{
	struct pod_count count = {0};
	glob_t logs = {0};

	glob(FACT_NAME("/var/log/pods/*_%s_*", pattern), GLOB_NOSORT, NULL, &logs);
	for (; count.n_logged < logs.gl_pathc; count.n_logged++) {
		const char *uid = strrchr(logs.gl_pathv[count.n_logged], '_') + 1;

		count.n_active += access(FACT_NAME("/var/lib/kubelet/pods/%s", uid), F_OK) == 0;
	}
	globfree(&logs);
	return count;
}

/* Counts the agent pods of the pod network `n`, including pods that crash or wait for their
 * image. */
static size_t count_agents(const struct other_network *n, struct pod_count all)
{
	size_t sum = 0;

	for (const char *const *name = n->daemon_sets; *name; name++) {
		const struct pod_count count = count_pods(FACT_NAME("%s-?????", *name));

		sum += all.n_active ? count.n_active : count.n_logged;
	}
	return sum;
}

static bool has_links(const struct survey *s, const struct other_network *n)
{
	for (size_t i = 0; i < s->links.n; i++) {
		const char *name = s->links.v[i].iface.name;

		if (other_network_has_link(n, name) || other_network_has_pod_link(n, name))
			return true;
	}
	return false;
}

static void add_agents(const struct survey *s)
{
	const struct pod_count all = count_pods("*");
	bool has_waited = false;

	for (const struct other_network *n = other_network_table; n < OTHER_NETWORKS_END; n++) {
		const char *name = FACT_NAME("other/agent-pods/%s", n->id);
		size_t n_agents = count_agents(n, all);

		if (!all.n_logged) {
			facts_unknown(s->facts, name, "kubelet has no pods in /var/log/pods");
			continue;
		}
		if (!n_agents && !has_waited && has_links(s, n)) {
			sleep(ROLLOUT_GAP_S);
			has_waited = true;
			n_agents = count_agents(n, all);
		}
		facts_add(s->facts, name, "%zu", n_agents);
	}
}

/* ---- eBPF programs ---- */

static void add_pins(struct text *facts)
{
	for (const struct other_network *n = other_network_table; n < OTHER_NETWORKS_END; n++) {
		const char *name = FACT_NAME("other/pins/%s", n->id);

		if (!n->pins)
			continue;
		if (access(n->pins, F_OK) == 0)
			facts_add(facts, name, "%s", n->pins);
		else if (errno == ENOENT)
			facts_add(facts, name, "none");
		else
			facts_unknown(facts, name, strerror(errno));
	}
}

static int on_filter(void *arg, const struct nl_msg *m)
{
	struct survey *s = arg;
	struct between_tc tc;

	if (between_decode_tc(m, &tc) && tc.program[0])
		facts_add(s->facts, FACT_NAME("other/filter/%zu", ++s->n_filters),
			  "program %s on %s hook %s pref %u", FACT_WORD(tc.program),
			  links_name(&s->links, tc.ifindex), s->hook, tc.priority);
	return 0;
}

/* Lists the tc filters with eBPF programs. Before Linux 6.6, Cilium uses tc filters instead of tcx
 * links. */
static void add_filters(struct survey *s)
{
	struct err err = {0};
	int r = 0;

	for (size_t i = 0; i < s->links.n; i++) {
		for (int out = 0; out < 2 && r >= 0; out++) {
			struct nl_buf b = NL_REQUEST;

			s->hook = out ? "egress" : "ingress";
			between_get_filters(&b, nlsock_seq(&s->sock), s->links.v[i].iface.ifindex,
					    out);
			r = nlsock_dump(&s->sock, &b, on_filter, s, &err);
		}
	}
	facts_end(s->facts, "other/filter/", s->n_filters, r < 0 ? err.text : NULL);
}

/* ---- routes ---- */

/* Returns the leased subnet that covers `dst`, or NULL. */
static const struct cidr *find_subnet(const struct pod_network_family *net, const struct cidr *dst)
{
	for (size_t i = 0; i < net->n_peers; i++) {
		if (cidr_covers(&net->peers[i].subnet, dst))
			return &net->peers[i].subnet;
	}
	return cidr_is_set(&net->subnet) && cidr_covers(&net->subnet, dst) ? &net->subnet : NULL;
}

static bool leads_to_node(const struct pod_network_family *net, const struct cidr *dst)
{
	for (size_t i = 0; i < net->n_peers; i++) {
		if (cidr_contains(dst, &net->peers[i].ip))
			return true;
	}
	return cidr_contains(dst, &net->ip);
}

static bool is_foreign(const struct nl_route *route)
{
	return route->table == RT_TABLE_MAIN && !route->cloned &&
	       route->protocol != RTPROT_KERNEL && route->protocol != ROUTE_PROTO_LODEN;
}

/* Adds a fact for a route that another program has created, if its destination is inside the pod
 * network. */
static int on_route(void *arg, const struct nl_msg *m)
{
	char value[FACT_VALUE_SIZE] = "", cidr[CIDR_STRLEN];
	const struct pod_network_family *net;
	struct text t = TEXT(value);
	const struct cidr *subnet;
	struct survey *s = arg;
	struct nl_route route;

	if (nl_route_decode(m, &route) != 0 || !is_foreign(&route) || s->n_routes == LIMIT_ROUTES)
		return 0;
	net = &pod_network()->of[route.v6];
	if (!cidr_covers(&net->network, &route.dst) || leads_to_node(net, &route.dst))
		return 0;
	subnet = find_subnet(net, &route.dst);
	if (route.protocol == RTPROT_BOOT && (!subnet || subnet->len == route.dst.len))
		return 0; /* flanneld has created this route */
	text_add(&t, "to %s proto %u", cidr_format(&route.dst, cidr), route.protocol);
	if (route.type == RTN_UNICAST)
		text_add(&t, " by %s", links_name(&s->links, route.oif));
	if (subnet && subnet->len < route.dst.len)
		text_add(&t, " inside %s", cidr_format(subnet, cidr));
	if (subnet == &net->subnet && route.type == RTN_UNICAST && !ip_is_set(&route.via))
		text_add(&t, " local");
	facts_add(s->facts, FACT_NAME("other/route/%zu", ++s->n_routes), "%s", value);
	return 0;
}

static void add_routes(struct survey *s)
{
	const char *unknown = pod_network()->unknown;
	struct err err = {0};

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct nl_buf b = NL_REQUEST;

		if (pod_network()->unrouted || !cidr_is_set(&pod_network()->of[v6].network))
			continue;
		nl_rt_dump(&b, OBJECT_ROUTE, 0, v6, nlsock_seq(&s->sock));
		if (nlsock_dump(&s->sock, &b, on_route, s, &err) < 0)
			unknown = err.text;
	}
	if (s->n_routes == LIMIT_ROUTES)
		unknown = "there are too many";
	facts_end(s->facts, "other/route/", s->n_routes, unknown);
}

void collect_other_networks(struct text *facts)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	struct survey s = {.facts = facts, .sock = NLSOCK_CLOSED};

	add_pins(facts);
	arena_init(&s.links.arena, 0);
	if (nlsock_open(&s.sock, NETLINK_ROUTE, rx, NULL) == 0 &&
	    links_read(&s.links, &s.sock, NULL) >= 0) {
		add_filters(&s);
		add_routes(&s);
		add_agents(&s);
	}
	nlsock_close(&s.sock);
	arena_fini(&s.links.arena);
}
