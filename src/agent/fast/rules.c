/* SPDX-License-Identifier: Apache-2.0 */
/* Finds a rule that must see every packet. The rules of 10,000 Services take a second to read, so a
 * child does it. */
#include <errno.h>
#include <linux/netlink.h>

#include "agent/fast/impl.h"
#include "os/kernel/legacy.h"
#include "os/nft/fw_eval.h"

#define PAUSE_MS    200
#define RETRY_MS    1000
#define PAUSE_SHARE 50 /* the next read waits so many times the last one's processor time */

static void find_addresses(struct planner *pl, struct ip ret[2][IPV__COUNT])
{
	struct planner_snapshot know = {0};

	if (planner_snapshot_version(pl))
		planner_snapshot(pl, &know);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		ret[0][v6] = ret[1][v6] = planner_uplink(pl)->ip[v6];
		for (size_t i = know.n; i-- > 0;) {
			if (know.peers[i].state[v6] == PEER_OK)
				ret[1][v6] = know.peers[i].lease.half[v6].public_ip;
		}
	}
}

static const char *advice(const struct fw_eval_answer *a, enum links_obstacle obstacle)
{
	if (obstacle == LINKS_OUTER)
		return "VXLAN packet. Put it after a rule that accepts that port";
	if (a->before_conntrack)
		return "packet. Move it to the filter table, after a rule that accepts established "
		       "connections";
	return "packet. Put it after a rule that accepts established connections";
}

static void name(const struct fw_eval_answer *a, enum links_obstacle obstacle, struct err *err)
{
	err_set(err, 0, "%s %llu of chain %s in table %s %s has \"%s\", so it must see every %s",
		a->by_line ? "rule" : "the rule with handle",
		(unsigned long long)(a->by_line ? a->verdict.rule->line : a->verdict.rule->handle),
		TEXT_ESCAPED(a->verdict.rule->chain), a->family, TEXT_ESCAPED(a->table),
		TEXT_ESCAPED(a->verdict.unread), advice(a, obstacle));
}

/* Runs in the child. Returns bits of enum links_obstacle, and names the first rule; or -errno. */
static int read_rules(void *arg, struct err *err)
{
	struct fast_agent *f = arg;
	struct ip addresses[2][IPV__COUNT] = {0};
	uint8_t rx[NLSOCK_RX_BYTES];
	struct links_packet *packets;
	struct arena arena = {0};
	struct nlsock sock;
	struct fw_eval fw_eval = {&sock, &arena, .without_nat = true};
	struct fw_eval_answer answer;
	unsigned found = LINKS_FREE;
	size_t n;
	int r = nlsock_open(&sock, NETLINK_NETFILTER, rx, err);

	if (r == 0)
		r = fw_eval_list(&fw_eval, err);
	if (r == 0)
		r = fw_eval_list_legacy(&fw_eval, err);
	if (r < 0)
		return err_wrap(err, r, "the firewall cannot be read");
	find_addresses(f->planner, addresses);
	n = links_packets(&f->grants->node, f->inventory.links, f->inventory.n_links, addresses,
			  &arena, &packets);
	for (size_t i = 0; i < n && !(found & LINKS_ALL); i++) {
		if (found & packets[i].obstacle)
			continue;
		r = fw_eval_find_watcher(&fw_eval, &packets[i].packet, &answer);
		if (r < 0)
			return err_set(
				err, r,
				"the firewall cannot be read: the chain %s of the table %s %s",
				TEXT_ESCAPED(answer.chain), answer.family,
				TEXT_ESCAPED(answer.table));
		if (r > 0 && !found)
			name(&answer, packets[i].obstacle, err);
		if (r > 0)
			found |= packets[i].obstacle;
	}
	return (int)found;
}

static void on_read(void *arg, int code, const struct err *err)
{
	struct fast_agent *f = arg;

	f->reader = NULL;
	f->read_ms = loop_now_ms(f->loop) + (code < 0 ? RETRY_MS : PAUSE_MS) +
		     PAUSE_SHARE * (child_cpu_ms() - f->cpu_before_ms);
	/* Rules that change while they are read get a second try. */
	f->n_failed = code < 0 ? f->n_failed + 1 : 0;
	if (f->n_failed != 1) {
		f->rules = code < 0 ? LINKS_ALL : (enum links_obstacle)code;
		f->rule = code == LINKS_FREE ? (struct err){""} : *err;
		attach_choose(f);
	}
	if (code < 0 || f->rules_changed)
		rules_read_soon(f);
}

static void start_reader(void *arg)
{
	struct fast_agent *f = arg;
	struct err err;

	f->rules_changed = false;
	f->cpu_before_ms = child_cpu_ms();
	f->reader = child_start(&(struct child_conf){f->loop, read_rules, on_read, f}, &err);
	if (!f->reader)
		on_read(f, -EAGAIN, &err);
}

void rules_read_soon(struct fast_agent *f)
{
	f->rules_changed = true;
	if (!f->reader && f->inventory.n_links)
		loop_timer_at(f->rules_timer, f->read_ms);
}

bool rules_are_silent(void)
{
	return legacy_is_used("/proc");
}

void rules_start(struct fast_agent *f)
{
	f->rules_timer = loop_timer(f->loop, start_reader, f);
}

void rules_stop(struct fast_agent *f)
{
	child_free(f->reader);
	loop_watch_free(f->rules_timer);
}
