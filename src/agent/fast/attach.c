/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the programs on the links that should have them. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/fast/impl.h"
#include "base/log.h"
#include "os/clock.h"

#define PAUSE_MS       100 /* between two notifications of one kind; and until a plugin is done */
/* The pause between two reads of link notifications. It is short, because tcpdump starts to capture
 * about 10 ms after it turns promiscuous mode on. */
#define LINKS_PAUSE_MS 5
/* The interfaces are also polled, because attaching a tcx program causes no notification. */
#define LOOK_BUSY_MS   5000
#define LOOK_IDLE_MS   30000
#define BUSY_MS	       1000

/* ---- programs ---- */

static struct fast_link *find_link(const struct fast_agent *f, uint32_t ifindex)
{
	for (size_t i = 0; i < f->inventory.n_links; i++) {
		if (f->inventory.links[i].ifindex == ifindex)
			return &f->inventory.links[i];
	}
	return NULL;
}

/* Detaches one program that is unwanted or out of order, and returns whether it did. attach_one()
 * attaches the second kind again. */
static bool detach_one(struct fast_agent *f)
{
	for (struct fast_attachment *at = f->attached; at < f->attached + f->n_attached; at++) {
		struct fast_link *l = find_link(f, at->ifindex);

		if (l && l->wants[at->side] && l->in_place[at->side])
			continue;
		if (l)
			l->in_place[at->side] = false;
		close(at->fd);
		*at = f->attached[--f->n_attached];
		return true;
	}
	return false;
}

static void attach(struct fast_agent *f, struct fast_link *l, enum fast_side side)
{
	const int fd = programs_attach(&f->programs, l, side);

	l->in_place[side] = l->wants[side] = fd >= 0;
	if (fd < 0) {
		l->alone = fd == -ENODEV ? FAST_ALONE_NOT : FAST_ALONE_REFUSED;
		return;
	}
	if (f->n_attached == f->attached_room) {
		f->attached_room = 2 * f->attached_room + 16;
		f->attached =
			MUST(reallocarray(f->attached, f->attached_room, sizeof(*f->attached)));
	}
	f->attached[f->n_attached++] = (struct fast_attachment){l->ifindex, side, fd};
}

static bool attach_one(struct fast_agent *f)
{
	for (struct fast_link *l = f->inventory.links;
	     l < f->inventory.links + f->inventory.n_links; l++) {
		const enum fast_side side =
			l->wants[FAST_OUT] && !l->in_place[FAST_OUT] ? FAST_OUT : FAST_IN;

		if (l->wants[side] && !l->in_place[side]) {
			attach(f, l, side);
			return true;
		}
	}
	return false;
}

/* Detaches or attaches one program, and then pauses: each change blocks the agent, and every other
 * program that changes interfaces. */
static void change_one(void *arg)
{
	struct fast_agent *f = arg;
	const uint64_t began_ms = clock_ms();

	if (!detach_one(f) && !attach_one(f)) {
		fast_rest_if_off(f);
		return;
	}
	fast_agent_doubt(f);
	loop_timer_at(f->attach_timer, loop_now_ms(f->loop) + 2 * (clock_ms() - began_ms));
}

static void choose_for_cache(struct fast_agent *f, bool was_on)
{
	struct fast_status s;

	if (f->grants->external_on && !f->choice.external)
		loop_timer_at(f->visit_timer, f->visit_ms = 0);
	f->programs.table->caches = f->choice.on;
	f->programs.table->external = f->grants->external_on = f->choice.external;
	if (!f->choice.on)
		f->programs.table->alive_until_ns = 0;
	if (f->choice.on == was_on)
		return;
	fast_agent_doubt(f);
	fast_agent_status(f, &s);
	if (s.on)
		log_info("fast.on", "packets=%u", f->programs.table->busy);
	else
		log_warn("fast.off", "why=\"%s\"", s.problem);
}

void attach_choose(struct fast_agent *f)
{
	const enum links_obstacle rules =
		f->look_problem.text[0] ? LINKS_ALL | LINKS_TUNNEL : f->rules;
	const bool was_on = f->choice.on;

	f->choice = links_choose(&f->node, f->caches ? rules : LINKS_ALL, f->inventory.ipsec,
				 f->inventory.links, f->inventory.n_links);
	fast_table_set_node(f->programs.table, &f->node, f->choice.by_hand);
	shortcut_choose(f, rules);
	if (f->caches)
		choose_for_cache(f, was_on);
	loop_timer_at(f->attach_timer, 0);
}

/* ---- looking ---- */

void attach_check_in(struct fast_agent *f, uint64_t ms)
{
	f->look_ms = MIN(f->look_ms, loop_now_ms(f->loop) + ms);
	loop_timer_about(f->look_timer, f->look_ms, ms == LOOK_IDLE_MS ? ms : 0);
}

/* Returns whether packets are using the fast path. Only they cause frequent checks for captures. */
static bool is_busy(const struct fast_agent *f)
{
	return (f->caches && f->grants->n_granted) ||
	       (f->shortcut && loop_now_ms(f->loop) < f->checked_ms + BUSY_MS);
}

/* Reads the interfaces, and decides again. With iptables-legacy, which sends no notifications, it
 * also has the firewall read. */
static void look(void *arg)
{
	struct fast_agent *f = arg;
	struct arena arena = {0};
	struct err err = {0};
	const size_t n_before = f->inventory.n_links;
	const int r = inventory_read(&f->programs, &f->node.devs, &arena, &f->inventory, &err);

	f->look_ms = UINT64_MAX;
	attach_check_in(f, r == -EAGAIN ? PAUSE_MS : is_busy(f) ? LOOK_BUSY_MS : LOOK_IDLE_MS);
	attach_watch_routes(f);
	arena_fini(r == 0 ? &f->arena : &arena);
	if (r == 0)
		f->arena = arena;
	if (r == -EAGAIN)
		return;
	f->look_problem = r < 0 ? err : (struct err){""};
	attach_choose(f);
	if (f->rules_changed || f->inventory.n_links > n_before || rules_are_silent())
		rules_read_soon(f);
}

static void on_news(void *arg, int fd _unused_)
{
	struct fast_listener *l = arg;
	struct fast_agent *f = l->agent;

	inventory_drain(&l->sock);
	fast_agent_doubt(f);
	if (l->news == INVENTORY_LINKS)
		fast_check_captures(f, FAST_CHECK_STARTING);
	if (l->news != INVENTORY_ROUTES)
		attach_check_in(f, PAUSE_MS);
	loop_readable_pause(l->watch, l->news == INVENTORY_LINKS ? LINKS_PAUSE_MS : PAUSE_MS);
}

/* Opens or closes a socket for notifications. Without one, changes apply when the permits
 * expire. */
static void hear(struct fast_agent *f, enum inventory_news news, bool wanted)
{
	struct fast_listener *l = &f->listeners[news];

	if (wanted && !l->agent && inventory_listen(news, &l->sock) == 0) {
		l->agent = f;
		l->news = news;
		l->watch = loop_readable(f->loop, l->sock.fd, on_news, l);
	} else if (!wanted && l->agent) {
		loop_watch_free(l->watch);
		nlsock_close(&l->sock);
		*l = (struct fast_listener){0};
	}
}

void attach_watch_routes(struct fast_agent *f)
{
	const bool wanted = is_busy(f);

	hear(f, INVENTORY_ROUTES, wanted);
	if (wanted)
		attach_check_in(f, LOOK_BUSY_MS);
}

void attach_start(struct fast_agent *f)
{
	f->look_ms = UINT64_MAX;
	f->look_timer = loop_timer(f->loop, look, f);
	f->attach_timer = loop_timer(f->loop, change_one, f);
	hear(f, INVENTORY_LINKS, true);
	hear(f, INVENTORY_IPSEC, true);
}

void attach_stop(struct fast_agent *f)
{
	for (enum inventory_news news = 0; news < INVENTORY_NEWS__COUNT; news++)
		hear(f, news, false);
	loop_watch_free(f->look_timer);
	loop_watch_free(f->attach_timer);
	for (size_t i = 0; i < f->n_attached; i++)
		close(f->attached[i].fd);
	free(TAKE_PTR(f->attached));
	f->n_attached = f->attached_room = 0;
	f->inventory = (struct inventory){0};
	arena_fini(&f->arena);
}
