/* SPDX-License-Identifier: Apache-2.0 */
#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/fast/impl.h"
#include "base/log.h"
#include "os/fast/captures.h"
#include "os/kernel/legacy.h"

#define SLICE	 128 /* ring buffer records in one callback; each may query conntrack */
#define PAUSE_MS 20  /* between two slices, because pods can make any number of flows busy */

static bool asks_for_cache(const struct opts *o)
{
	return o->fast_path || (o->fast_path_external && !opts_is_given(o, "fast-path"));
}

static void log_load_problem(const struct fast_agent *f)
{
	log_warn("fast.impossible", "why=\"%s\"", f->load_problem.text);
}

struct fast_agent *fast_agent_new(const struct opts *o, int packet_fd)
{
	const bool has_flag = opts_is_given(o, "shortcut");
	const bool may_skip = has_flag ? o->shortcut : o->kube_subnet_mgr || asks_for_cache(o);
	struct fast_agent *f;

	if (!may_skip && !asks_for_cache(o))
		return NULL;
	f = MUST(calloc(1, sizeof(*f)));
	f->caches = asks_for_cache(o);
	f->external = f->caches && o->fast_path_external;
	f->shortcut = has_flag ? o->shortcut : f->caches;
	f->has_shortcut_flag = has_flag;
	f->packet_fd = packet_fd;
	f->ping = PING_CLOSED;
	f->busy_packets = (uint32_t)o->fast_path_packets;
	if (programs_load(f->caches, &f->programs, &f->load_problem) < 0) {
		if (f->caches || f->shortcut)
			log_load_problem(f);
		return f;
	}
	if (may_skip && o->probe)
		ping_open_apart(SHORTCUT_PROBE, &f->ping);
	if (f->caches)
		f->grants = MUST(calloc(1, sizeof(*f->grants)));
	return f;
}

bool fast_agent_is_loaded(const struct fast_agent *f)
{
	return f && f->programs.is_loaded;
}

void fast_agent_start(struct fast_agent *f, struct loop *loop, struct planner *pl)
{
	if (!f)
		return;
	f->loop = loop;
	f->planner = pl;
}

void fast_agent_check_captures(struct fast_agent *f)
{
	if (f && f->runs)
		changes_check_captures(f, FAST_CHECK_NOW);
}

/* ---- running ---- */

static void on_news(void *arg, int fd _unused_)
{
	struct fast_agent *f = arg;
	struct fast_tuple news;

	changes_check_captures(f, FAST_CHECK_IF_OLD);
	changes_watch_routes(f);
	for (size_t n = 0; n < SLICE && programs_next_busy(&f->programs, &news); n++) {
		if (news.protocol == FAST_NEWS_PEER)
			shortcut_prove(f, &news);
		else if (news.protocol != FAST_NEWS_CHECK && f->caches)
			fast_flows_take(f, &news);
	}
	loop_readable_pause(f->news, PAUSE_MS);
	if (f->caches)
		fast_flows_go_on(f);
}

static void stop(struct fast_agent *f)
{
	if (f->caches)
		fast_flows_stop(f);
	shortcut_stop(f);
	rules_stop(f);
	changes_listen(f, false);
	attach_stop(f);
	loop_watch_free(f->look_timer);
	loop_watch_free(f->attach_timer);
	loop_watch_free(f->count_timer);
	loop_watch_free(f->news);
	f->runs = false;
}

/* Changes the next program. After the last one, it stops all work if no level is on. */
static void on_attach_timer(void *arg)
{
	struct fast_agent *f = arg;

	if (!attach_change_one(f) && !f->caches && !f->shortcut)
		stop(f);
}

/* Reads the interfaces, and decides again. With iptables-legacy, which sends no notifications, it
 * also has the firewall read. */
static void look(void *arg)
{
	struct fast_agent *f = arg;
	struct arena arena = {0};
	struct err err = {0};
	const size_t n_before = f->inventory.n_links;
	const int r = inventory_read(&f->programs, &f->node, &arena, &f->inventory, &err);

	changes_schedule_poll(f, r == -EAGAIN);
	arena_fini(r == 0 ? &f->arena : &arena);
	if (r == 0)
		f->arena = arena;
	if (r == -EAGAIN)
		return;
	f->look_problem = r < 0 ? err : (struct err){""};
	attach_choose(f);
	if (f->rules_changed || f->inventory.n_links > n_before || legacy_is_used("/proc"))
		rules_read_soon(f);
}

static void run(struct fast_agent *f)
{
	f->runs = true;
	f->programs.table->busy = f->busy_packets;
	f->news = loop_readable(f->loop, f->programs.maps[FAST_MAP_RING], on_news, f);
	f->look_ms = UINT64_MAX;
	f->look_timer = loop_timer(f->loop, look, f);
	f->attach_timer = loop_timer(f->loop, on_attach_timer, f);
	f->count_timer = loop_timer(f->loop, attach_count_packets, f);
	changes_listen(f, true);
	rules_start(f);
	shortcut_start(f);
	if (f->caches)
		fast_flows_start(f);
}

/* Starts or adapts the fast path after the node or a setting has changed. */
static void reconsider(struct fast_agent *f)
{
	if (!f->has_node || !(f->runs || f->caches || f->shortcut))
		return;
	if (programs_map(&f->programs, &f->load_problem) < 0) {
		f->has_node = false;
		log_load_problem(f);
		return;
	}
	if (f->caches)
		f->grants->node = f->node;
	if (!f->runs)
		run(f);
	attach_choose(f);
	changes_poll_in(f, 0);
	f->rules_changed = true;
}

void fast_agent_free(struct fast_agent *f)
{
	if (!f)
		return;
	if (f->runs)
		stop(f);
	programs_close(&f->programs);
	ping_close(&f->ping);
	free(f->grants);
	free(f);
}

void fast_agent_set_level(struct fast_agent *f, enum fast_level level, const char *problem)
{
	bool shortcut;

	if (!f || f->has_shortcut_flag)
		return;
	err_set(&f->key_problem, 0, "%s", problem);
	shortcut = level == FAST_LEVEL_UNSET ? f->caches : level != FAST_LEVEL_OFF;
	if (level == FAST_LEVEL_UNKNOWN || shortcut == f->shortcut)
		return;
	f->shortcut = shortcut;
	if (f->shortcut && !fast_agent_is_loaded(f))
		log_load_problem(f);
	reconsider(f);
}

void fast_agent_follow(struct fast_agent *f, struct os *os)
{
	struct fast_node node;

	if (!fast_agent_is_loaded(f) || planner_phase(f->planner) != PHASE_RUN)
		return;
	node = links_node(planner_config(f->planner), planner_config_of(f->planner, LINK_WIREGUARD),
			  planner_own(f->planner), kernel_devmap(os));
	node.external = f->external;
	node.probes = f->ping.fd[IPV4] >= 0 || f->ping.fd[IPV6] >= 0;
	memcpy(node.uplink_ip, planner_uplink(f->planner)->ip, sizeof(node.uplink_ip));
	if (f->has_node && links_node_eq(&node, &f->node))
		return;
	f->node = node;
	f->has_node = true;
	reconsider(f);
}

void fast_agent_doubt(struct fast_agent *f)
{
	if (f && f->programs.table)
		fast_table_end_permits(f->programs.table);
}

void fast_agent_new_rules(struct fast_agent *f)
{
	fast_agent_doubt(f);
	if (f && f->runs)
		rules_read_soon(f);
}

/* ---- for people ---- */

void fast_agent_status(const struct fast_agent *f, struct fast_status *ret)
{
	struct shortcut_status *shortcut = &ret->shortcut;

	*ret = (struct fast_status){0};
	if (!f)
		return;
	ret->asked = f->caches;
	ret->external_asked = f->external;
	shortcut->asked = f->shortcut || f->key_problem.text[0];
	text_copy(shortcut->problem, sizeof(shortcut->problem), f->key_problem.text);
	if (!f->runs) {
		const char *why = fast_agent_is_loaded(f) ? FAST_NOT_SET_UP : f->load_problem.text;

		text_copy(ret->problem, sizeof(ret->problem), why);
		if (f->shortcut)
			text_copy(shortcut->problem, sizeof(shortcut->problem), why);
		return;
	}
	ret->paused = captures_run(&f->node.devs, f->packet_fd, false);
	links_status(f->inventory.links, f->inventory.n_links, ret);
	if (f->caches)
		fast_flows_status(f, ret);
	if (f->shortcut)
		shortcut_status(f, shortcut);
}

static void print_ip(const uint32_t words_be[4], FILE *out)
{
	const struct ip ip = fast_ip(words_be);

	fprintf(out, "%s ", ip_format(&ip, (char[IP_STRLEN]){0}));
}

void fast_agent_tell(const struct fast_agent *f, FILE *out)
{
	if (!fast_agent_is_loaded(f))
		return;
	for (size_t i = 0; i < PROGRAMS__COUNT; i++)
		fprintf(out, "%u%c", f->programs.ids[i], i + 1 < PROGRAMS__COUNT ? ' ' : '\n');
	for (size_t i = 0; f->caches && i < f->grants->n_places; i++) {
		const struct fast_direction *d;
		uint64_t n_packets;

		if (!grants_is_fast(f->grants, i, f->programs.table, loop_now_ms(f->loop),
				    &n_packets))
			continue;
		d = &f->programs.table->directions[2 * (size_t)f->grants->flows[i].slot];
		print_ip(d->key.from_be, out);
		print_ip(d->key.to_be, out);
		print_ip(d->to.to_be, out);
		fprintf(out, "%u %u %llu\n", d->to.protocol, be16toh(d->to.to_port_be),
			(unsigned long long)n_packets);
	}
}

bool fast_agent_next_flow(FILE *told, struct fast_agent_flow *ret)
{
	char line[200], from[IP_STRLEN], asked[IP_STRLEN], to[IP_STRLEN];

	while (fgets(line, sizeof(line), told)) {
		if (sscanf(line, "%45s %45s %45s %hhu %hu %llu", from, asked, to,
			   &ret->flow.protocol, &ret->flow.port, &ret->n_packets) == 6 &&
		    ip_parse(from, &ret->flow.from) && ip_parse(asked, &ret->asked) &&
		    ip_parse(to, &ret->flow.to))
			return true;
	}
	return false;
}
