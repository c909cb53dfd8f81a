/* SPDX-License-Identifier: Apache-2.0 */
/* Notices packet captures and changes of interfaces, routes and IPsec, and ends the permits. */
#include "agent/fast/impl.h"
#include "os/clock.h"
#include "os/fast/captures.h"

/* The pause between two reads of one kind of notification. It gives a CNI plugin time to finish. */
#define PAUSE_MS       100
/* The pause between two reads of link notifications. It is short, because tcpdump starts to capture
 * about 10 ms after it turns promiscuous mode on. */
#define LINKS_PAUSE_MS 5
/* The interfaces are also polled, because attaching a tcx program causes no notification. */
#define LOOK_BUSY_MS   5000
#define LOOK_IDLE_MS   30000
#define BUSY_MS	       1000
/* The interval between checks for packet captures. Without a check, the shortcut stops after twice
 * this time. */
#define CHECK_MS       500

void changes_check_captures(struct fast_agent *f, enum fast_check how)
{
	struct fast_table *t = f->programs.table;
	const uint64_t now_ms = clock_ms();

	if (how == FAST_CHECK_IF_OLD && now_ms < f->checked_ms + CHECK_MS / 2)
		return;
	f->checked_ms = now_ms;
	f->captured = captures_run(&f->node.devs, f->packet_fd, how == FAST_CHECK_STARTING);
	t->shortcut.check_ns = (now_ms + CHECK_MS) * 1000000;
	t->shortcut.until_ns = f->captured ? 0 : (now_ms + 2ull * CHECK_MS) * 1000000;
	if (f->captured) {
		t->alive_until_ns = 0;
		fast_table_end_permits(f->programs.table);
	}
}

void changes_poll_in(struct fast_agent *f, uint64_t ms)
{
	f->look_ms = MIN(f->look_ms, loop_now_ms(f->loop) + ms);
	loop_timer_about(f->look_timer, f->look_ms, ms == LOOK_IDLE_MS ? ms : 0);
}

/* Returns whether packets are using the fast path. The shortcut counts as in use if captures were
 * checked for recently, because only traffic causes frequent checks. */
static bool is_busy(const struct fast_agent *f)
{
	return (f->grants && f->grants->n_granted) ||
	       (f->asked.shortcut && loop_now_ms(f->loop) < f->checked_ms + BUSY_MS);
}

static void on_news(void *arg, int fd _unused_)
{
	struct fast_listener *l = arg;
	struct fast_agent *f = l->agent;

	inventory_drain(&l->sock);
	fast_table_end_permits(f->programs.table);
	if (l->news == INVENTORY_LINKS)
		changes_check_captures(f, FAST_CHECK_STARTING);
	if (l->news != INVENTORY_ROUTES)
		changes_poll_in(f, PAUSE_MS);
	loop_readable_pause(l->watch, l->news == INVENTORY_LINKS ? LINKS_PAUSE_MS : PAUSE_MS);
}

/* Opens or closes a socket for notifications. Without the socket, a change takes effect only when
 * the permits expire. */
static void set_listener(struct fast_agent *f, enum inventory_news news, bool wanted)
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

void changes_watch_routes(struct fast_agent *f)
{
	const bool wanted = is_busy(f);

	set_listener(f, INVENTORY_ROUTES, wanted);
	if (wanted)
		changes_poll_in(f, LOOK_BUSY_MS);
}

void changes_schedule_poll(struct fast_agent *f, bool is_retry)
{
	f->look_ms = UINT64_MAX;
	changes_poll_in(f, is_retry ? PAUSE_MS : is_busy(f) ? LOOK_BUSY_MS : LOOK_IDLE_MS);
	changes_watch_routes(f);
}

void changes_listen(struct fast_agent *f, bool on)
{
	set_listener(f, INVENTORY_LINKS, on);
	set_listener(f, INVENTORY_IPSEC, on);
	set_listener(f, INVENTORY_ROUTES, false);
}
