/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the requests that commands send to a running agent (agent/control/control.h). */
#include <string.h>
#include <sys/utsname.h>

#include "agent/control/handshakes.h"
#include "agent/control/plan.h"
#include "agent/impl.h"
#include "agent/netpol/traffic.h"
#include "agent/options/conf.h"
#include "backend/backend.h"
#include "backend/node_of.h"
#include "core/change/change.h"
#include "core/change/derived.h"
#include "core/change/preview.h"
#include "core/netpol/netpol.h"
#include "core/reach/survey.h"
#include "core/status/local_cause.h"
#include "model/health/talos.h"
#include "os/add_failure.h"
#include "os/kernel/tun.h"

/* syscalls: uname */

static bool is_talos(void)
{
	struct utsname u;

	return uname(&u) == 0 && talos_is_kernel(u.release);
}

static void add_pod_failure(const struct agent *a, struct conditions *ret)
{
	char error[CONDITION_TEXT_SIZE] = "";
	struct condition *c;

	if (!add_failure_read(a->opts->subnet_file, &TEXT(error)))
		return;
	c = conditions_add(ret, FAULT_POD_SETUP_FAILED,
			   "network setup failed for the latest pods: %s", error);
	text_add(&TEXT(c->diagnose), "loden doctor");
}

static void add_outcomes(const struct agent *a, struct status *s)
{
	if (!a->opts->kube_subnet_mgr || !a->opts->probe)
		return;
	node_pods_status(&a->own_pods, s);
	if (a->process.conf_was_removed)
		local_cause_add_runtime(a->opts->cni_conf_dir, a->own_pods.unready_ms, s);
	prober_status(&a->prober, s);
	add_ons_status(&a->add_ons.add_ons, a->opts->run_dir, s);
}

static void give_status(void *arg, struct status *ret)
{
	struct agent *a = arg;
	struct conditions *all = &ret->conditions;

	planner_status(a->planner, loop_now_ms(a->loop), ret);
	text_copy(ret->last_exit, sizeof(ret->last_exit), a->process.last_exit);
	ret->rss_bytes = process_rss_bytes();
	ret->requests = a->requests;
	memcpy(ret->n_restarts, a->n_restarts, sizeof(ret->n_restarts));
	ret->n_unheard = a->n_unheard;
	fast_agent_status(a->fast, &ret->fast);
	conditions_add_lines(all, FAULT_STATE_FILE_FAILED, saved_problem(a->saved));
	conditions_add_lines(all, FAULT_STATE_FILE_FAILED, a->key.problem);
	conditions_add_lines(all, FAULT_SETTING_IGNORED, a->opts->notes);
	protections_conditions(&a->protections, all);
	tun_conditions(all);
	tunnel_entries_conditions(a->tunnel_entries, all);
	netpol_agent_conditions(a->netpol, all);
	flows_agent_conditions(a->flows, all);
	if (a->source && a->source_ops->conditions)
		a->source_ops->conditions(a->source, all);
	cni_installer_tell(a->cni, all);
	add_pod_failure(a, all);
	add_outcomes(a, ret);
	if (a->reach)
		earlier_loss_update(&a->earlier_loss, ret);
	talos_rewrite_conditions(
		all, is_talos(),
		&ret->own.half[!ip_is_set(&ret->own.half[IPV4].public_ip)].public_ip);
	status_conclude(ret);
}

static void report_status(void *arg, const struct status *s)
{
	const struct agent *a = arg;

	if (a->source && a->source_ops->ready)
		a->source_ops->ready(a->source, s);
}

static void give_facts(void *arg, struct text *facts)
{
	const struct agent *a = arg;

	planner_facts(a->planner, loop_now_ms(a->loop), facts);
}

static void tell_node_of(void *arg, const struct ip *ip, struct text *facts)
{
	struct agent *a = arg;

	planner_node_of(a->planner, ip, facts);
}

/* Returns a second planner, which has this node's desired state for the configuration `config`.
 * After a failure it prints the reason and returns NULL. */
static struct planner *preview(struct agent *a, struct os *os, const char *config, FILE *out)
{
	char complaints[1000] = "";
	struct planner *pl = NULL;
	struct reconcile_uplink found = {0};
	struct netconf net;
	struct err err = {0};
	int r;

	if (conf_load_network(a->opts, config, strlen(config), &net, &TEXT(complaints)) != 0) {
		fprintf(out, "Agents would refuse this configuration:\n%s", complaints);
		return NULL;
	}
	r = reconcile_find_uplink(a, os, &net, &found, &err);
	if (r == UPLINK_HALF)
		plan_print_lines("FIRST", "", err.text, out);
	else if (r != 0)
		fprintf(out, "With this configuration: %s\n", err.text);
	if (r == 0 || r == UPLINK_HALF)
		pl = preview_new(a->planner, &a->conf, &net, &found.uplink, loop_now_ms(a->loop));
	arena_fini(&found.arena);
	if (pl && !planner_config(pl)) {
		fprintf(out, "This agent would refuse this configuration:\n%s\n",
			planner_config_problem(pl));
		planner_free(TAKE_PTR(pl));
	}
	return pl;
}

static void foretell(struct agent *a, const struct netconf *net, FILE *out)
{
	char obstacles[2000] = "", lines[3000] = "";
	struct text first = TEXT(obstacles), changes = TEXT(lines);
	size_t n_outside = 0;

	change_foretell_obstacles(a->planner, net, &first);
	derived_foretell_obstacles(a->planner, net, &first);
	plan_print_lines("FIRST", "", obstacles, out);
	if (backend_transport(net).encrypted)
		reconcile_unbind(a, true, &n_outside, NULL);
	change_foretell(a->planner, net, n_outside, &changes);
	derived_foretell(a->planner, net, &changes);
	plan_print_lines("change", "", lines, out);
}

/* Formats all conditions except the primary ones. Primary conditions are meaningless for a preview,
 * which has set nothing up. */
static void format_conditions(const struct planner *pl, uint64_t now_ms, struct text *t)
{
	_cleanup_(status_fini) struct status s = {0};

	planner_status(pl, now_ms, &s);
	for (const struct condition *c = s.conditions.first; c; c = c->next) {
		if (fault_status(c->fault)->primary)
			continue;
		condition_format(c, t);
		text_add(t, "\n");
	}
}

static void print_new_conditions(const struct agent *a, const struct planner *preview, FILE *out)
{
	char now[4000] = "", then[4000] = "";

	format_conditions(a->planner, loop_now_ms(a->loop), &TEXT(now));
	format_conditions(preview, loop_now_ms(a->loop), &TEXT(then));
	plan_print_lines("note", now, then, out);
}

/* Answers `loden plan FILE`. */
static enum control_exit tell_preview(struct agent *a, struct os *os, const char *config, FILE *out)
{
	struct planner *pl = preview(a, os, config, out);
	char lost[600] = "";
	int n;

	if (!pl)
		return CONTROL_NO_AGENT;
	preview_lost_subnets(a->planner, planner_config(pl), &TEXT(lost));
	plan_print_lines("FIRST", "", lost, out);
	foretell(a, planner_config(pl), out);
	reconcile_names(a, os, pl, planner_config(pl));
	n = plan_print(os, pl, out);
	print_new_conditions(a, pl, out);
	planner_free(pl);
	return n < 0 ? CONTROL_NO_AGENT : n > 0 ? CONTROL_NOT_READY : CONTROL_READY;
}

static enum control_exit tell_pending(struct agent *a, struct os *os, FILE *out)
{
	_cleanup_(status_fini) struct status s = {0};
	int n;

	reconcile_names(a, os, a->planner, planner_config(a->planner));
	n = plan_print(os, a->planner, out);
	if (planner_phase(a->planner) != PHASE_RUN) {
		give_status(a, &s);
		fprintf(out, "The agent is not ready, and the plan is incomplete: %s\n", s.problem);
	}
	return n == 0 ? CONTROL_READY : CONTROL_NOT_READY;
}

/* Answers `loden plan`. It runs in a child process, so it opens its own netlink sockets. */
static enum control_exit tell_plan(void *arg, const char *config, FILE *out)
{
	enum control_exit code;
	struct err err;
	struct os *os;

	if (kernel_open(&os, &err) < 0) {
		fprintf(out, "Cannot read the kernel's state: %s\n", err.text);
		return CONTROL_NO_AGENT;
	}
	code = config ? tell_preview(arg, os, config, out) : tell_pending(arg, os, out);
	kernel_close(os);
	return code;
}

/* Gives the node a new WireGuard key. It refuses while the lease source is down: other nodes could
 * not learn the key, and this node would be cut off. */
static enum control_exit rotate_key(void *arg, struct text *ret)
{
	char key[WG_KEY_STRLEN];
	struct agent *a = arg;
	struct err err = {0};
	_cleanup_(status_fini) struct status s = {0};

	give_status(a, &s);
	if (!wg_key_is_set(&s.public_key))
		err_set(&err, 0, "%s",
			s.have_config && backend_transport(&s.config).encrypted
				? s.problem
				: "only the backend wireguard has one");
	else if (!s.source_up || s.saved_at[0])
		err_set(&err, 0, "%s does not answer, so other nodes would not learn a new one",
			a->opts->kube_subnet_mgr ? "the API server" : "etcd");
	else if (private_key_rotate(&a->key, a->opts, &err) == 0)
		reconcile_feed(a, (struct event){.type = EVENT_KEY});
	if (err.text[0]) {
		text_add(ret, "This node's key is not changed: %s\n", err.text);
		return CONTROL_NOT_READY;
	}
	wg_key_format(&s.public_key, key);
	status_fini(&s);
	give_status(a, &s);
	if (strcmp(key, wg_key_format(&s.public_key, (char[WG_KEY_STRLEN]){0})) == 0) {
		text_add(ret, "The new key is saved, but not in use yet: %s\n", s.problem);
		return CONTROL_NOT_READY;
	}
	text_add(ret, "This node's new public key is %s\n", wg_key_format(&s.public_key, key));
	return CONTROL_READY;
}

static const char *version_of(const struct agent *a, uint64_t node)
{
	return a->source && a->source_ops->version ? a->source_ops->version(a->source, node) : "";
}

const char *answers_name(const struct agent *a, uint64_t node)
{
	return a->source && a->source_ops->node_name ? a->source_ops->node_name(a->source, node)
						     : "";
}

static size_t give_peers(void *arg, struct reach_peer ret[REACH_PEERS], struct text *why)
{
	const struct agent *a = arg;
	const size_t n = reach_agent_peers(a->reach, ret);
	struct arena arena = {0};
	struct reach_handshakes last = handshakes_read(planner_config(a->planner), &arena);

	reach_handshakes_give(&last, ret, n);
	arena_fini(&arena);
	for (size_t i = 0; i < n; i++) {
		text_copy(ret[i].version, sizeof(ret[i].version), version_of(a, ret[i].id));
		text_copy(ret[i].name, sizeof(ret[i].name), answers_name(a, ret[i].id));
	}
	if (!a->reach)
		text_add(why, "This agent does not probe other nodes: %s\n", a->no_ping);
	else if (!n)
		text_add(why, "No other node is known yet.\n");
	if (a->source && a->source_ops->absent)
		a->source_ops->absent(a->source, why);
	return n;
}

static void tell_all_nodes(void *arg, FILE *out)
{
	const struct agent *a = arg;
	const struct uplink *uplink = planner_uplink(a->planner);
	struct planner_snapshot know;

	if (!planner_snapshot_version(a->planner) || !uplink)
		return;
	planner_snapshot(a->planner, &know);
	for (size_t i = 0; i < know.n; i++) {
		const struct peer *peer = &know.peers[i];
		const struct netconf *net = peer->second && know.second ? know.second : know.conf;

		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			char line[200] = "";

			if (survey_write(net, peer, v6, backend_mtu(net, uplink, v6),
					 version_of(a, peer->lease.node), &TEXT(line)))
				fputs(line, out);
		}
	}
}

static void tell_handshakes(void *arg, FILE *out)
{
	const struct agent *a = arg;
	struct arena arena = {0};
	const struct reach_handshakes all = handshakes_read(planner_config(a->planner), &arena);
	char subnet[CIDR_STRLEN];

	for (size_t i = 0; i < all.n; i++)
		fprintf(out, "%s %lld%s\n", cidr_format(&all.of[i].subnet, subnet),
			all.of[i].last.state == REACH_HANDSHAKE_MADE ? all.of[i].last.age_s : -1ll,
			all.of[i].last.relayed ? " relay" : "");
	arena_fini(&arena);
}

static void tell_denied(void *arg, FILE *out)
{
	const struct agent *a = arg;

	traffic_print_denied(a->netpol, out);
}

static void tell_flow_history(void *arg, FILE *out)
{
	const struct agent *a = arg;

	flows_agent_export(a->flows, out);
}

static void check_captures(void *arg, FILE *out _unused_)
{
	const struct agent *a = arg;

	fast_agent_check_captures(a->fast);
}

static void tell_fast(void *arg, FILE *out)
{
	const struct agent *a = arg;

	fast_agent_tell(a->fast, out);
}

static bool sends_from(const struct lease *l, const struct ip *ip)
{
	const struct lease_half *h = &l->half[!ip_is_v4(ip)];
	const struct ip bridge = node_of_gateway(&h->subnet, false);

	return ip_eq(ip, &h->public_ip) || ip_eq(ip, &h->subnet.ip) || ip_eq(ip, &bridge);
}

static void print_addresses(const struct lease *l, FILE *out)
{
	char buf[IP_STRLEN];

	for (const struct lease_half *h = l->half; h < l->half + IPV__COUNT; h++) {
		const struct ip all[] = {h->public_ip, h->subnet.ip,
					 node_of_gateway(&h->subnet, false)};

		for (size_t i = 0; cidr_is_set(&h->subnet) && i < ARRAY_SIZE(all); i++)
			fprintf(out, "%s\n", ip_format(&all[i], buf));
	}
}

static void tell_addresses(void *arg, FILE *out)
{
	const struct agent *a = arg;
	struct planner_snapshot know = {0};

	if (planner_snapshot_version(a->planner))
		planner_snapshot(a->planner, &know);
	if (know.own)
		print_addresses(know.own, out);
	for (size_t i = 0; i < know.n; i++)
		print_addresses(&know.peers[i].lease, out);
}

const char *answers_node_at(void *arg, const struct ip *ip)
{
	const struct agent *a = arg;
	struct planner_snapshot know = {0};

	if (planner_snapshot_version(a->planner))
		planner_snapshot(a->planner, &know);
	if (know.own && sends_from(know.own, ip))
		return answers_name(a, know.own->node);
	for (size_t i = 0; i < know.n; i++) {
		if (sends_from(&know.peers[i].lease, ip))
			return answers_name(a, know.peers[i].lease.node);
	}
	return "";
}

const char *answers_pod_at(void *arg, const struct ip *ip)
{
	const struct agent *a = arg;
	struct planner_snapshot know = {0};

	if (a->source && a->source_ops->pod_name && planner_snapshot_version(a->planner))
		planner_snapshot(a->planner, &know);
	for (size_t i = 0; i < know.n; i++) {
		const struct lease *l = &know.peers[i].lease;
		const struct cidr *subnet = &l->half[!ip_is_v4(ip)].subnet;

		if (cidr_is_set(subnet) && cidr_contains(subnet, ip) && !sends_from(l, ip))
			return a->source_ops->pod_name(a->source, l->node, ip);
	}
	return "";
}

/* Replaces the address in `end` by the name of its pod, once a lookup has found the name. */
static void name_pod(void *arg, char *end, size_t size)
{
	struct ip ip;
	const char *name = ip_parse(end, &ip) ? answers_pod_at(arg, &ip) : NULL;

	if (name && name[0])
		snprintf(end, size, "%s", name);
}

static const struct page_flows *give_flows(void *arg)
{
	/* Static, so that the picture takes no memory until it is used. */
	static struct traffic_picture picture;
	const struct agent *a = arg;

	picture.node = answers_node_at;
	picture.arg = arg;
	if (!traffic_draw(&picture, planner_netpol(a->planner), a->netpol))
		return NULL;
	for (struct page_flow *f = picture.flows.v; f < picture.flows.v + picture.flows.n; f++) {
		name_pod(arg, f->from, sizeof(f->from));
		name_pod(arg, f->to, sizeof(f->to));
	}
	return &picture.flows;
}

void answers_new_pods(void *arg, const char *new_pods)
{
	const struct agent *a = arg;

	a->source_ops->new_pods(a->source, new_pods);
}

uint64_t answers_subjects(void *arg, const struct netpol_subject *subject)
{
	const struct agent *a = arg;

	return a->source_ops->ask_subjects(a->source, subject);
}

/* Answers whether the policies of a new pod are enforced. The policy engine runs at once, so the
 * first answer is nearly always yes. The addresses in the request are used if the interface is
 * neither a port of our bridge nor a ptp interface. */
static enum control_exit admit(void *arg, const char *request, struct text *why)
{
	char namespace[64], name[254], uid[64], link[LINK_NAME_SIZE],
		ips[IPV__COUNT][IP_STRLEN] = {""};
	struct agent *a = arg;
	struct netpol *np = planner_netpol(a->planner);
	struct netpol_pod_name who = {namespace, name};
	struct netpol_item pod = {0};
	bool admitted;
	struct ip ip;

	if (sscanf(request, "%63s %253s %63s %15s %45s %45s", namespace, name, uid, link, ips[0],
		   ips[1]) < 4) {
		text_add(why, "the request is not: pod NAMESPACE NAME UID LINK ADDRESS");
		return CONTROL_NOT_READY;
	}
	for (size_t i = 0; i < IPV__COUNT; i++) {
		if (ip_parse(ips[i], &ip))
			pod.ip[!ip_is_v4(&ip)] = ip;
	}
	who.uid = strcmp(uid, "-") ? uid : "";
	if (netpol_exempts(np, &who)) {
		refusals_answer(&np->refused_pods, namespace, name, "", loop_now_ms(a->loop));
		return CONTROL_READY;
	}
	pod.id = netpol_find_pod(np, &who);
	if (netpol_holds_back(np, pod.id)) {
		/* Run a reconcile pass, which notifies the lease source that a pod is waiting. */
		reconcile_feed(a, (struct event){.type = EVENT_TIMER});
	} else if (pod.id) {
		const struct netpol_news news = {
			NETPOL_NEWS_ATTACHED, NETPOL_OWN_POD, &pod,
			kernel_port_set_owner(a->os, link, pod.id, pod.ip)};

		reconcile_feed(a, (struct event){.type = EVENT_NETPOL, .netpol = &news});
		netpol_sync_run(a);
	}
	admitted = netpol_admits(np, pod.id, why);
	refusals_answer(&np->refused_pods, namespace, name, why->buf, loop_now_ms(a->loop));
	if (!admitted)
		return CONTROL_NOT_READY;
	if (netpol_agent_start_pod(a->netpol, &pod))
		return CONTROL_READY;
	text_add(why, "the agent is deleting the connections of an earlier pod with this address");
	return CONTROL_NOT_READY;
}

struct control_conf answers_control(struct agent *a)
{
	return (struct control_conf){
		.loop = a->loop,
		.opts = a->opts,
		.arg = a,
		.status = give_status,
		.report = report_status,
		.facts = give_facts,
		.node_of = tell_node_of,
		.plan = tell_plan,
		.rotate_key = rotate_key,
		.peers = give_peers,
		.all_nodes = tell_all_nodes,
		.handshakes = tell_handshakes,
		.denied = tell_denied,
		.flow_history = tell_flow_history,
		.fast = tell_fast,
		.captures = check_captures,
		.addresses = tell_addresses,
		.name_node = answers_node_at,
		.flows = give_flows,
		.admit = admit,
	};
}
