/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/agent.h"

#include <errno.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cni/bridge.h"
#include "agent/cni/hostports.h"
#include "agent/cni/keep.h"
#include "agent/conf.h"
#include "agent/confine.h"
#include "agent/front.h"
#include "agent/iface_flags.h"
#include "agent/journal.h"
#include "agent/kube/exec.h"
#include "agent/lease_record.h"
#include "agent/plan.h"
#include "agent/process.h"
#include "agent/reach.h"
#include "agent/recorder.h"
#include "agent/saved.h"
#include "agent/source.h"
#include "agent/subnet_file.h"
#include "agent/unguard.h"
#include "backend/backend.h"
#include "base/log.h"
#include "core/adopt.h"
#include "core/preview.h"
#include "core/reach/cut_off.h"
#include "core/reach/survey.h"
#include "core/want/names.h"
#include "os/kernel/ipv6.h"
#include "os/kernel/kernel.h"

#define SYSCTLS_MAX    32
#define TRIM_PAD_BYTES (16 << 10)

struct agent {
	const struct opts *opts;
	struct brain_conf conf;
	struct process process;
	struct iface_flags iface_flags;
	struct ip flags_ip, flags_ip6; /* --public-ip, --public-ipv6 */
	struct ip taken_back[2]; /* an operator had set them at the Node, and has removed them */
	struct source_hints hints;
	struct lease kept; /* of this node, in the saved state */
	struct loop *loop;
	struct os *os;
	struct sysctl sysctls[SYSCTLS_MAX]; /* borrowed by `os` */
	const struct source_ops *source_ops;
	struct source *source;	     /* NULL = not open */
	struct kube_exec *kube_exec; /* a credential plugin; NULL = none */
	struct brain *brain;
	struct front *front;
	struct saved *saved;
	struct cni_bridge *cni_bridge;
	struct cni_keep *cni; /* NULL without --install-cni */
	struct cni_hostports *hostports;
	struct ping ping;  /* until `reach` takes it */
	char no_ping[200]; /* why it is closed */
	struct reach_agent *reach;
	struct journal journal;
	struct loop_watch *timer, *signals, *kernel[OS_WATCH_FDS];
	struct arena arena; /* for one event */

	/* What updates have asked for, and what is not done yet. */
	unsigned todo; /* UPDATE_* */
	unsigned dump_kinds;
	struct lease publish;
	uint64_t wake_ms;

	struct status_requests requests;
	uint64_t n_restarts[STATUS_RESTART__COUNT], n_unheard;
};

/* ---- the kernel ---- */

/* Before each request to the kernel: which link has which role, and how our objects are marked. */
static void tell_names(struct agent *a, struct os *os, struct brain *b)
{
	const struct netstate *want = brain_want(b);
	struct os_names names = {
		.envfile_path = a->opts->subnet_file,
		.run_dir = a->opts->run_dir,
		.proc_sys = a->opts->proc_sys,
		.sysctls = a->sysctls,
		.masquerades = brain_conf_masquerades(&a->conf),
		.host_routes = a->iface_flags.uplink.direct_routing,
		.n_sysctls = MIN(want->of[OBJECT_SYSCTL].n, (size_t)SYSCTLS_MAX),
	};

	assert(want->of[OBJECT_SYSCTL].n <= SYSCTLS_MAX);
	brain_names(b, names.dev);
	names_link_alias(&a->conf, names.link_alias);
	names.leftovers = brain_seeks_leftovers(b);
	brain_networks(b, names.networks);
	brain_arrival(b, &names.arrival);
	names_table(&a->conf, names.fw_table);
	names_guard_table(&a->conf, names.guard_table);
	names_comment(&a->conf, names.fw_comment);
	for (size_t i = 0; i < names.n_sysctls; i++)
		a->sysctls[i] = *netstate_at(want, OBJECT_SYSCTL, i).sysctl;
	kernel_set_names(os, &names);
}

static struct update tell(struct agent *a, struct event ev);

static struct update apply(struct agent *a, const struct update *u)
{
	const struct op_failure *failures = NULL;
	size_t n_failures = 0;
	struct err err = {0};
	int r;

	if (u->repair)
		journal_repair(&a->journal, u->repair);
	journal_slice(&a->journal, &u->plan, kernel_devmap(a->os));
	tell_names(a, a->os, a->brain);
	r = kernel_apply(a->os, &u->plan, &a->arena, &failures, &n_failures, &err);
	if (r < 0) { /* no op was applied: all have failed, for one reason */
		struct op_failure *all = arena_array(&a->arena, struct op_failure, u->plan.n);

		for (size_t i = 0; i < u->plan.n; i++) {
			all[i] = (struct op_failure){.op = i, .code = r};
			text_add(&TEXT(all[i].text), "%s", err.text);
		}
		failures = all;
		n_failures = u->plan.n;
	}
	journal_failures(&u->plan, kernel_devmap(a->os), failures, n_failures);
	return tell(a, (struct event){.type = EVENT_APPLIED, .applied = {failures, n_failures}});
}

static void on_object(void *arg, const struct object *o)
{
	tell(arg, (struct event){.type = EVENT_OBJECT, .object = {*o}});
}

static struct update dump(struct agent *a)
{
	const unsigned kinds = a->dump_kinds;
	const struct os_dump what = {kinds, on_object, a};
	struct event end = {.type = EVENT_DUMP_END};
	struct os_taken taken = {0};
	struct err err = {0};

	a->todo &= ~UPDATE_DUMP;
	a->dump_kinds = 0;
	tell_names(a, a->os, a->brain);
	tell(a, (struct event){.type = EVENT_DUMP_BEGIN, .dump_begin = {kinds}});
	end.dump_end.code = kernel_dump(a->os, &what, &taken, &err);
	end.dump_end.devs = kernel_devmap(a->os);
	end.dump_end.flanneld = taken.flanneld.pid ? &taken.flanneld : NULL;
	end.dump_end.exemptions = taken.exemptions;
	end.dump_end.problem = err.text;
	if (end.dump_end.code < 0)
		log_warn("dump.failed", "code=%d why=\"%s\"", end.dump_end.code, err.text);
	return tell(a, end);
}

/* ---- the circle ---- */

/* One step. The caller must apply a plan at once; all else is left to feed(). */
static struct update tell(struct agent *a, struct event ev)
{
	struct update u;

	ev.now_ms = loop_now_ms(a->loop);
	step(a->brain, &ev, &u);
	a->todo |= u.flags & ~(unsigned)UPDATE_PLAN;
	if (u.flags & UPDATE_DUMP)
		a->dump_kinds |= u.dump_kinds;
	if (u.flags & UPDATE_PUBLISH)
		a->publish = u.publish;
	if (u.dropped)
		log_warn("last_good.dropped", "why=\"%s\"", u.dropped);
	if (u.other_store)
		subnet_file_withdraw(a->opts, &a->kept, "it is from another cluster");
	a->wake_ms = u.wake_ms;
	return u;
}

static bool take_todo(struct agent *a, unsigned flag)
{
	const bool was = a->todo & flag;

	a->todo &= ~flag;
	return was;
}

static void choose_uplink(struct agent *a);

/* See core/reach/cut_off.h. */
static bool is_cut_off(struct agent *a)
{
	uint64_t nodes[REACH_PEERS];
	const size_t n = reach_agent_witnesses(a->reach, nodes);

	/* Also if there are none: the source must forget what it knew of others. */
	return a->source && a->source_ops->n_ready &&
	       a->source_ops->n_ready(a->source, nodes, n) >= CUT_OFF_NODES;
}

/* What the planner says, and what is measured. The second wins over other problems of a node that
 * is ready. */
static void judge(struct agent *a, struct status *ret)
{
	const bool cut_off = is_cut_off(a);
	char lost[sizeof(ret->problem)] = "";
	struct text notes;

	brain_status(a->brain, loop_now_ms(a->loop), ret);
	ret->n_lossy = reach_agent_problem(a->reach, &TEXT(lost));
	if (ret->ready == READY_NO || !lost[0])
		return;
	notes = TEXT_MORE(ret->notes);
	if (ret->problem[0])
		text_add(&notes, "%s\n", ret->problem);
	memcpy(ret->problem, lost, sizeof(lost));
	ret->ready = cut_off ? READY_NO : READY_YES;
}

/* Tells those who wait for the network: the CNI configuration can be installed, and the source
 * can report it. */
static void tell_ready(struct agent *a)
{
	const bool source = a->source && a->source_ops->ready;
	struct status s;

	if (!source && !a->cni)
		return;
	judge(a, &s);
	if (s.ready == READY_YES)
		cni_keep_ready(a->cni);
	if (source)
		a->source_ops->ready(a->source, s.ready, s.problem);
}

/* Handles an event and all that follows from it. publish() and relist() can call feed() again, so
 * they come after everything that this event still needs. */
static void feed(struct agent *a, struct event ev)
{
	struct update u = tell(a, ev);
	bool dumped = false;

	for (;;) {
		if (u.flags & UPDATE_PLAN) {
			u = apply(a, &u);
			continue;
		}
		journal_end(&a->journal);
		if (!(a->todo & UPDATE_DUMP))
			break;
		u = dump(a);
		dumped = true;
	}
	arena_reset(&a->arena);
	if (dumped)
		malloc_trim(TRIM_PAD_BYTES); /* free() returns only memory at the end of the heap */
	loop_timer_at(a->timer, a->wake_ms);
	recorder_write(false);
	if (take_todo(a, UPDATE_UPLINK))
		choose_uplink(a);
	if (a->source && take_todo(a, UPDATE_PUBLISH)) {
		const struct lease publish = a->publish;

		a->source_ops->publish(a->source, &publish);
	}
	if (a->source && take_todo(a, UPDATE_RELIST))
		a->source_ops->relist(a->source);
	if (take_todo(a, UPDATE_STATUS)) {
		front_changed(a->front);
		tell_ready(a);
	}
}

/* Collects the addresses that peers may know this node by: the one in use, those of the source and
 * of the saved state, and the one that the link of the overlay sends from, ours or flannel's. */
static void know_self(struct agent *a, const struct ifaces *ifaces)
{
	struct uplink_flags *p = &a->iface_flags.uplink;
	struct envfile_previous previous;

	p->last = brain_uplink(a->brain);
	for (int v6 = 0; v6 < 2; v6++) {
		struct ip last = {0};

		if (p->last)
			last = p->last->public_ip[v6];
		p->known[v6][0] = last;
		p->known[v6][1] = a->hints.published[v6];
		p->known[v6][2] = a->kept.half[v6].public_ip;
		p->known[v6][3] = ifaces->tunnel[v6];
		for (size_t i = 0; i < ADDRESS_KNOWN_MAX; i++) {
			if (ip_eq(&p->known[v6][i], &a->taken_back[v6]))
				p->known[v6][i] = (struct ip){0};
		}
		p->internal[v6] = a->hints.internal[v6];
	}
	conf_previous(a->opts, &previous);
	p->pods[0] = previous.subnet;
	p->pods[1] = previous.subnet6;
}

static void explain_no_ipv6(const char *link, struct err *err)
{
	struct text t = TEXT(err->text);

	t.len = strlen(t.buf);
	ipv6_explain_off("/proc/sys", link, &t);
}

/* As uplink_choose(), with the ifaces of now, which are in `arena`. */
static int find_uplink(struct agent *a, struct os *os, struct arena *arena,
		       struct ifaces *ret_ifaces, struct uplink *ret, struct err *err)
{
	int r;

	tell_names(a, os, a->brain);
	r = kernel_ifaces(os, &a->iface_flags.uplink.can_reach, arena, ret_ifaces, err);
	if (r < 0)
		return r;
	know_self(a, ret_ifaces);
	r = uplink_choose(&a->iface_flags.uplink, ret_ifaces, ret, err);
	if (r == 0 || r == UPLINK_HALF)
		kernel_ifaces_segment(os, ret->ifindex, &ret->segment);
	if (r == UPLINK_HALF && !ip_is_set(&ret->ip[IPV6]))
		explain_no_ipv6(ret->name, err);
	else if (r == UPLINK_NONE && !a->iface_flags.uplink.enabled[IPV4])
		explain_no_ipv6("all", err);
	return r;
}

static void choose_uplink(struct agent *a)
{
	struct event ev = {.type = EVENT_UPLINK};
	struct ifaces ifaces;
	struct uplink uplink;
	struct err err = {0};
	struct arena arena;
	int r;

	arena_init(&arena, 0);
	r = find_uplink(a, a->os, &arena, &ifaces, &uplink, &err);
	if (r >= 0) {
		ev.uplink.ifaces = &ifaces;
		ev.uplink.n_shortcuts = ifaces.n_shortcuts;
	}
	if (r == 0 || r == UPLINK_HALF)
		ev.uplink.uplink = &uplink;
	if (r != 0)
		ev.uplink.problem = err.text;
	feed(a, ev);
	arena_fini(&arena);
}

/* The parts of the configuration that matter for the uplink. */
static void use_conf(struct agent *a, const struct netconf *conf)
{
	a->iface_flags.uplink.enabled[IPV4] = conf->enabled[IPV4];
	a->iface_flags.uplink.enabled[IPV6] = conf->enabled[IPV6];
	a->iface_flags.uplink.direct_routing = backend_transport(conf).by_routes;
	a->iface_flags.uplink.no_overlay = !backend_transport(conf).link[IPV4][0];
}

static void on_source(void *arg, const struct event *ev)
{
	struct agent *a = arg;

	if (ev->type == EVENT_CONFIG && ev->config.conf)
		use_conf(a, ev->config.conf);
	if (ev->type == EVENT_OWN && ev->own.state == OWN_HELD)
		lease_record_save(a->opts, ev->own.lease);
	feed(a, *ev);
	if (ev->type == EVENT_OWN && brain_own(a->brain))
		subnet_file_check(a->opts, brain_own(a->brain));
	saved_event(a->saved, ev);
}

/* An address at the Node wins over the flags, as with flannel. */
static void use_public_ip(struct agent *a, const struct ip *ip, const struct ip *ip6)
{
	const struct ip before[2] = {a->iface_flags.uplink.public_ip[IPV4],
				     a->iface_flags.uplink.public_ip[IPV6]};

	a->iface_flags.uplink.public_ip[IPV4] = ip_is_set(ip) ? *ip : a->flags_ip;
	a->iface_flags.uplink.public_ip[IPV6] = ip_is_set(ip6) ? *ip6 : a->flags_ip6;
	for (int v6 = 0; v6 < 2; v6++) {
		const struct ip *now = &a->iface_flags.uplink.public_ip[v6];

		if (ip_is_set(now))
			a->taken_back[v6] = (struct ip){0};
		else if (ip_is_set(&before[v6]))
			a->taken_back[v6] = before[v6];
	}
	saved_operator_ip(a->saved, ip, ip6);
}

static void on_public_ip(void *arg, const struct ip *ip, const struct ip *ip6)
{
	use_public_ip(arg, ip, ip6);
	choose_uplink(arg);
}

static void on_hints(void *arg, const struct source_hints *hints)
{
	struct agent *a = arg;

	a->hints = *hints;
	choose_uplink(a);
}

static void on_bridge(void *arg, const struct cni_bridge_found *found)
{
	feed(arg, (struct event){.type = EVENT_BRIDGE, .bridge = {found->name, found->used}});
}

static void on_timer(void *arg)
{
	feed(arg, (struct event){.type = EVENT_TIMER});
}

static void on_kernel(void *arg, int fd)
{
	struct os_notice n = {.kinds = OBJECT_ALL,
			      .uplink = true}; /* after a failure: look at all */
	struct agent *a = arg;
	int r = kernel_watch_read(a->os, fd, &n);

	if (r < 0)
		log_warn("kernel.unheard", "why=\"%s\"", strerror(-r));
	a->n_unheard += n.lost;
	if (r != 0 && (n.hostports || (n.kinds & OBJECT_BIT(OBJECT_FW_TABLE))))
		cni_hostports_changed(a->hostports, n.hostports || n.lost,
				      n.who.pid ? &n.who : NULL);
	if (r != 0)
		feed(a, (struct event){
				.type = EVENT_NOTICE,
				.notice = {n.kinds, n.uplink, n.host, n.who.pid ? &n.who : NULL}});
}

static void on_signal(void *arg, int fd)
{
	struct agent *a = arg;

	(void)fd;
	process_stopping(&a->process);
	loop_stop(a->loop);
}

/* ---- questions from front ---- */

static void give_status(void *arg, struct status *ret)
{
	struct agent *a = arg;
	const char *problem = saved_problem(a->saved);
	struct text notes;

	judge(a, ret);
	text_copy(ret->last_exit, sizeof(ret->last_exit), a->process.last_exit);
	ret->rss_bytes = process_rss_bytes();
	ret->requests = a->requests;
	memcpy(ret->n_restarts, a->n_restarts, sizeof(ret->n_restarts));
	ret->n_unheard = a->n_unheard;
	notes = TEXT_MORE(ret->notes);
	if (problem[0])
		text_add(&notes, "%s\n", problem);
	if (a->source && a->source_ops->notes)
		a->source_ops->notes(a->source, &notes);
	text_add(&notes, "%s", a->opts->notes);
	reach_agent_notes(a->reach, &notes);
	cni_keep_tell(a->cni, ret);
}

static void on_measured(void *arg, const struct reach_needs *needs)
{
	struct agent *a = arg;

	if (needs)
		feed(a, (struct event){.type = EVENT_NEEDS, .needs = needs});
	front_changed(a->front);
	tell_ready(a);
}

static void tell_node_of(void *arg, const struct ip *ip, struct text *facts)
{
	struct agent *a = arg;

	brain_node_of(a->brain, ip, facts);
}

/* Another brain, which wants what this node would need with the configuration `config`. */
static struct brain *preview(struct agent *a, struct os *os, const char *config, FILE *out)
{
	const struct uplink_flags iface_flags = a->iface_flags.uplink;
	char complaints[1000] = "";
	struct brain *b = NULL;
	struct ifaces ifaces;
	struct uplink uplink;
	struct netconf net;
	struct err err = {0};
	struct arena arena;
	int r;

	if (conf_decode_network(a->opts, config, strlen(config), &net, &TEXT(complaints)) != 0) {
		fprintf(out, "Agents would refuse this configuration:\n%s", complaints);
		return NULL;
	}
	arena_init(&arena, 0);
	use_conf(a, &net);
	r = find_uplink(a, os, &arena, &ifaces, &uplink, &err);
	if (r != 0)
		fprintf(out, "With this configuration: %s\n", err.text);
	if (r == 0 || r == UPLINK_HALF)
		b = preview_new(a->brain, &a->conf, &net, &uplink, loop_now_ms(a->loop));
	a->iface_flags.uplink = iface_flags;
	arena_fini(&arena);
	return b;
}

/* `loden plan FILE`. It has its own view of the kernel, because the agent's knows our links by the
 * names of the present configuration. */
static enum front_exit tell_preview(struct agent *a, const char *config, FILE *out)
{
	struct status now, then;
	struct brain *b = NULL;
	struct err err = {0};
	struct os *os = NULL;
	int n = -1;

	if (kernel_open(&os, &err) < 0)
		fprintf(out, "Cannot read the kernel's state: %s\n", err.text);
	else
		b = preview(a, os, config, out);
	if (b) {
		tell_names(a, os, b);
		n = plan_print(os, b, out);
		brain_status(a->brain, loop_now_ms(a->loop), &now);
		brain_status(b, loop_now_ms(a->loop), &then);
		plan_print_notes(now.notes, then.notes, out);
		brain_free(b);
	}
	kernel_close(os);
	return n < 0 ? FRONT_NO_AGENT : n > 0 ? FRONT_NOT_READY : FRONT_READY;
}

static enum front_exit tell_plan(void *arg, const char *config, FILE *out)
{
	struct agent *a = arg;
	struct status s;
	int n;

	if (config)
		return tell_preview(a, config, out);
	tell_names(a, a->os, a->brain);
	n = plan_print(a->os, a->brain, out);
	if (brain_phase(a->brain) != PHASE_RUN) {
		give_status(a, &s);
		fprintf(out, "The agent is not ready, and the plan not complete: %s\n", s.problem);
	}
	return n == 0 ? FRONT_READY : FRONT_NOT_READY;
}

static const char *version_of(const struct agent *a, uint64_t node)
{
	return a->source && a->source_ops->version ? a->source_ops->version(a->source, node) : "";
}

static size_t give_peers(void *arg, struct reach_peer ret[REACH_PEERS], struct text *why)
{
	const struct agent *a = arg;
	const size_t n = reach_agent_peers(a->reach, ret);

	for (size_t i = 0; i < n; i++)
		text_copy(ret[i].version, sizeof(ret[i].version), version_of(a, ret[i].id));
	if (!a->reach)
		text_add(why, "This agent does not measure the ways to other nodes: %s\n",
			 a->no_ping);
	else if (!n)
		text_add(why, "No other node is known yet.\n");
	if (a->source && a->source_ops->absent)
		a->source_ops->absent(a->source, why);
	return n;
}

static void tell_all_nodes(void *arg, FILE *out)
{
	const struct agent *a = arg;
	const struct uplink *uplink = brain_uplink(a->brain);
	struct brain_keep know;

	if (!brain_keep_version(a->brain) || !uplink)
		return;
	brain_keep(a->brain, &know);
	for (size_t i = 0; i < know.n; i++) {
		const struct peer *peer = &know.peers[i];

		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			char line[200] = "";

			if (survey_write(know.conf, peer, v6, backend_mtu(know.conf, uplink, v6),
					 version_of(a, peer->lease.node), &TEXT(line)))
				fputs(line, out);
		}
	}
}

/* ---- start and end ---- */

static int open_source(struct agent *a, const struct saved_state *found, struct err *err)
{
	const struct opts *o = a->opts;
	struct envfile_previous previous;
	struct status s;
	struct source_conf conf = {
		.loop = a->loop,
		.fn = on_source,
		.public_ip = on_public_ip,
		.hints = on_hints,
		.arg = a,
		.seed = a->conf.seed ^ 1,
		.opts = o,
		.kube_exec = a->kube_exec,
		.requests = &a->requests,
		.n_restarts = a->n_restarts,
		.renew_margin_min = (uint32_t)o->subnet_lease_renew_margin_min,
		.lease_ttl_s = (uint32_t)o->etcd_lease_ttl_s,
		.known = found->leases,
		.n_known = found->event.saved.n,
		.operator_ip = found->operator_ip,
		.operator_ip6 = found->operator_ip6,
	};

	conf_previous(o, &previous);
	conf.previous = previous.subnet;
	conf.previous6 = previous.subnet6;
	give_status(a, &s);
	/* The saved state wins, because a reboot deletes subnet.env. */
	if (s.have_lease && s.uplink.ifindex) {
		conf.previous = s.own.half[IPV4].subnet;
		conf.previous6 = s.own.half[IPV6].subnet;
	}
	a->source_ops = o->kube_subnet_mgr ? &source_kube : &source_etcd;
	return a->source_ops->open(&conf, &a->source, err);
}

/* Starts from the saved state, before the source answers. */
static int start(struct agent *a, struct err *err)
{
	struct saved_state found = {0};
	int r;

	if (saved_load(a->opts, &found)) {
		a->kept = found.own;
		use_conf(a, &found.conf);
		use_public_ip(a, &found.operator_ip, &found.operator_ip6);
		feed(a, found.event);
	}
	r = open_source(a, &found, err);
	saved_state_free(&found);
	return r;
}

static int agent_open(struct agent *a, struct err *err)
{
	const struct front_conf front = {.loop = a->loop,
					 .opts = a->opts,
					 .arg = a,
					 .status = give_status,
					 .holder = tell_node_of,
					 .plan = tell_plan,
					 .peers = give_peers,
					 .all_nodes = tell_all_nodes};
	int fds[OS_WATCH_FDS], r;
	bool locked;

	r = process_lock(&a->process, a->opts->run_dir, err);
	locked = r == 0;
	if (r > 0)
		return r;
	if (r < 0) /* pods need the network, also if the directory cannot be written */
		log_warn("agent.no_lock", "why=\"%s\"", err->text);
	else
		process_last_exit_log(&a->process);
	if (process_state_dir(a->opts->state_dir, err) != 0)
		log_warn("agent.no_state_dir", "why=\"%s\"", err->text);
	if (locked)
		recorder_open(a->opts->state_dir);
	r = process_signals(&a->process, err);
	if (r < 0)
		return r;
	r = kernel_open(&a->os, err);
	if (r < 0)
		return r;
	if (a->conf.vxlan_guard && !kernel_has_nf_tables(a->os)) {
		log_warn("guard.impossible", "why=\"this kernel has no nf_tables: anybody who "
					     "reaches the VXLAN port can send to pods\"");
		a->conf.vxlan_guard = false;
	}
	a->brain = brain_new(&a->conf);
	a->signals = loop_readable(a->loop, a->process.signal_fd, on_signal, a);
	kernel_watch_fds(a->os, fds);
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		a->kernel[i] = fds[i] < 0 ? NULL : loop_readable(a->loop, fds[i], on_kernel, a);
	a->saved = saved_new(a->loop, a->opts, a->brain);
	a->front = front_new(&front);
	a->cni = cni_keep_new(a->loop, a->opts, a->front);
	a->cni_bridge = cni_bridge_new(a->loop, a->opts, on_bridge, a);
	a->hostports = cni_hostports_new(a->loop);
	a->reach = reach_agent_new(a->loop, &a->ping, a->brain, on_measured, a);
	if (!a->reach)
		on_measured(a, &(struct reach_needs){.measured = true});
	r = start(a, err);
	return r < 0 ? AGENT_BAD_OPTION : 0;
}

static void agent_close(struct agent *a)
{
	recorder_write(true);
	if (a->source)
		a->source_ops->close(a->source);
	kube_exec_free(a->kube_exec);
	front_free(a->front);
	cni_keep_free(a->cni);
	cni_bridge_free(a->cni_bridge);
	cni_hostports_free(a->hostports);
	reach_agent_free(a->reach);
	ping_close(&a->ping);
	saved_free(a->saved);
	for (size_t i = 0; i < ARRAY_SIZE(a->kernel); i++)
		loop_watch_free(a->kernel[i]);
	loop_watch_free(a->signals);
	loop_watch_free(a->timer);
	kernel_close(a->os);
	brain_free(a->brain);
	arena_fini(&a->arena);
	loop_free(a->loop);
	process_fini(&a->process);
	iface_flags_fini(&a->iface_flags);
}

static void open_ping(struct agent *a)
{
	struct err err = {0};

	a->ping = PING_CLOSED;
	if (!a->opts->probe)
		text_copy(a->no_ping, sizeof(a->no_ping), "--probe=false");
	else if (ping_open(&a->ping, &err) < 0)
		text_copy(a->no_ping, sizeof(a->no_ping), err.text);
}

int agent_run(const struct opts *o, struct err *err)
{
	struct agent a = {.opts = o, .process = PROCESS_INIT, .journal.verbose = o->verbosity > 0};
	int r;

	if (conf_from_opts(o, &a.conf, err) < 0)
		return AGENT_BAD_OPTION;
	if (iface_flags_init(&a.iface_flags, o, err) < 0) {
		iface_flags_fini(&a.iface_flags);
		return AGENT_BAD_OPTION;
	}
	if (o->kube_subnet_mgr && kube_exec_new(o, &a.kube_exec, err) < 0) {
		iface_flags_fini(&a.iface_flags);
		return AGENT_BAD_OPTION;
	}
	a.flags_ip = a.iface_flags.uplink.public_ip[IPV4];
	a.flags_ip6 = a.iface_flags.uplink.public_ip[IPV6];
	open_ping(&a); /* before the sandbox, which takes the right to do it */
	confine_agent(o);
	arena_init(&a.arena, 0);
	a.loop = loop_new();
	a.timer = loop_timer(a.loop, on_timer, &a);
	r = agent_open(&a, err);
	if (r == 0)
		loop_run(a.loop);
	if (r == 0 && !o->vxlan_guard_stays) {
		tell_names(&a, a.os, a.brain);
		unguard(a.os, &a.arena);
	}
	agent_close(&a);
	return r;
}
