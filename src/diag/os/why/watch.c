/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/why/watch.h"

#include <errno.h>
#include <linux/netlink.h>
#include <linux/sockios.h>
#include <netpacket/packet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "diag/os/node/pod.h"
#include "diag/os/why/impl.h"
#include "model/firewall/own_traffic.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/bpf.h"

static void add_tally(struct watch_place *p, const struct tally *t, struct text *facts)
{
	char value[FACT_VALUE_SIZE] = "", rule[FACT_VALUE_SIZE] = "";
	const char *verb = t->rule ? nftrace_describe(p, t, &TEXT(rule)) : "";
	struct text out = TEXT(value);

	if (!verb)
		return;
	text_add(&out, "%s packets %u", verb, t->n);
	if (t->which)
		text_add(&out, " which %x", t->which);
	text_add(&out, " %s%s", t->words, rule);
	watch_add(facts, t->name, value);
}

/* ---- links ---- */

/* Builds a socket filter for the packets of the path. The result is valid until the next call. */
static const struct sock_fprog *filter_of(const struct probe_path *path, size_t skip)
{
	static struct sock_fprog filter;
	static struct sock_filter code[2 * PACKET_SIGNS_MAX * (3 * PACKET_TESTS_MAX + 3) + 1];
	struct packet_sign signs[2 * PACKET_SIGNS_MAX];
	size_t n_signs = packet_signs(path, true, false, signs);
	unsigned short n = 0;

	n_signs += skip ? 0 : packet_signs(path, false, false, signs + n_signs);
	for (const struct packet_sign *s = signs; s < signs + n_signs; s++) {
		const unsigned short first = n;
		uint32_t end = 0;

		n += 2;
		for (const struct packet_test *t = s->tests; t < s->tests + s->n; t++) {
			if (t->at < skip)
				continue;
			end = MAX(end, t->at + 4u - (uint32_t)skip);
			code[n++] = (struct sock_filter)LOAD(BPF_W, t->at - (uint32_t)skip);
			code[n++] = (struct sock_filter)BPF_STMT(BPF_ALU | BPF_AND, t->mask);
			code[n++] = (struct sock_filter)JUMP_EQ(t->value, 0, 0);
		}
		code[n++] = (struct sock_filter)RETURN(PACKET_HEAD_BYTES);
		/* Check the length first, because a load beyond the packet's end would end the
		 * whole filter. */
		code[first] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_LEN, 0);
		code[first + 1] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JGE, end, 0, 0);
		for (unsigned short i = first + 1; i < n; i += 3)
			code[i].jf = (uint8_t)(n - i - 1);
	}
	code[n++] = (struct sock_filter)RETURN(0);
	filter = (struct sock_fprog){n, code};
	return &filter;
}

void watch_filter(int fd, const struct probe_path *path, size_t skip)
{
	watch_attach(fd, filter_of(path, skip));
}

static void count_on_link(struct watch_place *p, const struct packet *packet,
			  const struct nl_link *l, uint8_t type)
{
	const bool reaction = watch_is_reaction(p, packet);
	char words[FACT_VALUE_SIZE];
	struct text t = TEXT(words);

	if (!reaction && (packet->probe || packet->kind > PACKET_RESET))
		return;
	watch_describe(packet, &t);
	if (l->master)
		text_add(&t, " on %s", FACT_WORD(watch_link(p, l->master)->name));
	if (type == PACKET_OTHERHOST)
		text_add(&t, " for-others");
	watch_count(p,
		    FACT_NAME("seen/%s/%s/%s%s/%s",
			      reaction		       ? "reaction"
			      : watch_is_reply(packet) ? "back"
						       : "there",
			      p->name, packet->wrapped ? "wrapped-" : "",
			      type == PACKET_OUTGOING ? "out" : "in", FACT_PART(l->name)),
		    words, packet, true);
}

/* Returns the time at which the last packet read from this socket was captured. The first call
 * turns timestamps on. */
static uint64_t seen_us(int fd)
{
	const uint64_t now_us = clock_us();
	struct timespec stamp, now;

	clock_gettime(CLOCK_REALTIME, &now);
	if (ioctl(fd, SIOCGSTAMPNS, &stamp) < 0)
		stamp = now;
	return now_us - (clock_in_us(&now) - clock_in_us(&stamp));
}

static void read_links(struct watch_place *p, watch_fn *fn, void *arg)
{
	uint8_t bytes[PACKET_HEAD_BYTES];

	for (size_t i = 0; i < WATCH_READS_MAX; i++) {
		struct sockaddr_ll at = {0};
		const ssize_t n = recvfrom(p->links_fd, bytes, sizeof(bytes), 0,
					   (struct sockaddr *)&at, &(socklen_t){sizeof(at)});
		const struct nl_link *l;
		struct packet packet;

		if (n < 0)
			return;
		if (!packet_read(&p->watch->ask.path, bytes, (size_t)n, &packet) ||
		    !watch_takes(p->watch, &packet))
			continue;
		p->watch->saw_any = true;
		l = watch_link(p, (uint32_t)at.sll_ifindex);
		if (!l->ifindex || l->ifindex == p->watch->cleanup.ifindex ||
		    (text_begins(l->name, OWN_TRAFFIC_WHY_VETH) && !l->master))
			continue;
		count_on_link(p, &packet, l, at.sll_pkttype);
		if (!packet.probe && packet.kind <= PACKET_ANSWER)
			reasons_note(p->watch->reasons, packet.number, seen_us(p->links_fd));
		if (fn && p->fd < 0)
			fn(arg, &packet, l, at.sll_pkttype == PACKET_OUTGOING);
	}
}

/* ---- all places ---- */

static void add_place(struct watch *w, const char *name, int fd)
{
	struct watch_place *p = &w->places[w->n_places];

	if (!pod_netns_enter(fd))
		return;
	w->n_places++;
	*p = (struct watch_place){
		.watch = w,
		.name = name,
		.fd = fd,
		.route = NLSOCK_CLOSED,
		.nft = NLSOCK_CLOSED,
		.trace = NLSOCK_CLOSED,
	};
	cleanup_lock(&w->cleanup);
	nlsock_open(&p->route, NETLINK_ROUTE, w->rx, NULL);
	p->links_fd = watch_open_links(filter_of(&w->ask.path, 0));
	seen_us(p->links_fd);
	neighbours_begin(p);
	nftrace_begin(p);
	counters_begin(p);
	pod_netns_enter(-1);
}

struct watch *watch_begin(const struct watch_ask *ask)
{
	struct watch *w = calloc(1, sizeof(*w));

	if (!w)
		abort();
	w->ask = *ask;
	w->run = ask->receives ? PACKET_RUNS : clock_ms() / 1000 % PACKET_RUNS;
	arena_init(&w->arena, 0);
	cleanup_begin(&w->cleanup, (int[]){ask->pod_fd, ask->target_fd});
	cleanup_table_name(&w->cleanup, w->table);
	w->reasons = reasons_begin();
	outer_begin(w);
	if (ask->pod_fd >= 0)
		add_place(w, "pod", ask->pod_fd);
	add_place(w, "node", -1);
	if (ask->target_fd >= 0)
		add_place(w, "target", ask->target_fd);
	neighbours_ask(w);
	return w;
}

struct cleanup *watch_cleanup(struct watch *w)
{
	return &w->cleanup;
}

bool watch_is_marked(const struct watch *w)
{
	return w->n_places && w->places[0].marked == 0;
}

void watch_sends(struct watch *w, unsigned number)
{
	reasons_note(w->reasons, number, clock_us());
}

uint8_t watch_run(const struct watch *w)
{
	return w->run;
}

void watch_wait(struct watch *w, struct pollfd *more, size_t n, unsigned ms, watch_fn *fn,
		void *arg)
{
	struct pollfd all[PROBES_MAX + 1 + 3 * ARRAY_SIZE(w->places)];
	size_t n_all = 0;

	assert(n <= PROBES_MAX + 1);
	for (; n_all < n; n_all++)
		all[n_all] = more[n_all];
	for (struct watch_place *p = w->places; p < w->places + w->n_places; p++) {
		all[n_all++] = (struct pollfd){p->links_fd, POLLIN};
		all[n_all++] = (struct pollfd){p->neighbours_fd, POLLIN};
		all[n_all++] = (struct pollfd){p->trace.fd, POLLIN};
	}
	poll(all, n_all, (int)(w->first_ms && !w->late ? MIN(ms, 20u) : ms));
	for (size_t i = 0; i < n; i++)
		more[i] = all[i];
	for (struct watch_place *p = w->places; p < w->places + w->n_places; p++) {
		read_links(p, fn, arg);
		neighbours_read(p);
		nftrace_read(p);
	}
	reasons_read(w->reasons);
	w->late = w->first_ms && clock_ms() > w->first_ms + WATCH_ANSWERS_MS;
}

static void end_place(struct watch_place *p, bool all, struct text *facts)
{
	const char *traced = FACT_NAME("traced/%s", p->name);
	const int r = p->links_fd < 0 ? p->links_fd : p->marked;
	unsigned counts[2] = {0}; /* a struct tpacket_stats: received and dropped packets */

	getsockopt(p->links_fd, SOL_PACKET, PACKET_STATISTICS, counts,
		   &(socklen_t){sizeof(counts)});
	if (r == -EBUSY)
		facts_unknown(facts, traced,
			      "a program uses a netfilter queue, "
			      "and would lose packets when the trace ends");
	else if (r < 0)
		facts_unknown(facts, traced, strerror(-r));
	else if (p->lost || counts[1])
		facts_unknown(facts, traced, "more came than could be read");
	else
		facts_add(facts, traced, "yes");
	for (const struct tally *t = p->tallies; t; t = t->next)
		add_tally(p, t, facts);
	all &= pod_netns_enter(p->fd);
	neighbours_end(p, all, facts);
	if (all) {
		counters_end(p, facts);
		endpoint_read(p, facts);
	}
	if (all || p->fd < 0)
		obstacles_read(p, facts);
	if (p->watch->ask.flows && p->fd < 0)
		counters_add_flows(p, facts);
	if (all || p->fd >= 0)
		programs_of_cgroups(p, facts);
	nlsock_close(&p->nft);
	pod_netns_enter(-1);
	file_close(&p->links_fd);
	nlsock_close(&p->trace);
	nlsock_close(&p->route);
}

void watch_end(struct watch *w, bool all, struct text *facts)
{
	watch_wait(w, NULL, 0, 0, NULL, NULL);
	for (size_t i = 0; i < w->n_places; i++)
		end_place(&w->places[i], all, facts);
	if (w->ask.receives && !w->saw_any)
		facts_add(facts, "traced/nothing", "yes");
	reasons_end(w->reasons, all, facts);
	outer_end(w, facts);
	cleanup_end(&w->cleanup);
	arena_fini(&w->arena);
	free(w);
}
