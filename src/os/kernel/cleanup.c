/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/cleanup.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "model/firewall/own_traffic.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/netns.h"
#include "os/probe/veth.h"
#include "wire/nft/msg.h"
#include "wire/nft/put.h"
#include "wire/nl/shaper.h"

#define TABLE		"loden_why_"
#define DIGITS		7
#define UP_MS		500
#define FOUND_MAX	32
/* The veth's MTU. It is too small for IPv6, so the kernel itself sends nothing on the veth. */
#define INLET_MTU_BYTES 1000

/* Returns the MAC address for one end of the veth. The address is high, because a bridge adopts the
 * lowest address of its ports. */
static struct mac mac_of(uint32_t number, uint8_t end)
{
	return (struct mac){{0xfe, 0xff, (uint8_t)(0xf0 | end), (uint8_t)(number >> 16),
			     (uint8_t)(number >> 8), (uint8_t)number}};
}

/* Takes the lock of the run with this number, and returns the lock's descriptor. Returns -1 if that
 * run is still active. */
static int lock(uint32_t number)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	snprintf(name.sun_path + 1, sizeof(name.sun_path) - 1, TABLE "%07x", number);
	if (fd >= 0 && bind(fd, (struct sockaddr *)&name, sizeof(name)) < 0)
		file_close(&fd);
	return fd;
}

/* ---- sweeping ---- */

struct sweep {
	uint32_t own; /* the number of a run that has ended but still holds its lock; 0 = none */
	struct nft_table tables[FOUND_MAX];
	uint32_t links[FOUND_MAX];
	size_t n_tables, n_links;
};

/* Returns the run number in an object's name if that run has ended, and otherwise 0. */
static uint32_t ended(const struct sweep *s, const char *name, const char *prefix, const char *end)
{
	_cleanup_(file_close) int fd = -1;
	uint32_t number = 0;

	if (!text_begins(name, prefix))
		return 0;
	name += strlen(prefix);
	for (size_t i = 0; i < DIGITS; i++) {
		if (text_hex_digit(*name) < 0)
			return 0;
		number = number * 16 + (uint32_t)text_hex_digit(*name++);
	}
	if (strcmp(name, end) != 0)
		return 0;
	fd = lock(number);
	return fd >= 0 || number == s->own ? number : 0;
}

static int on_table(void *arg, const struct nl_msg *m)
{
	struct sweep *s = arg;
	struct nft_table *t = &s->tables[s->n_tables];
	struct nft_msg msg;

	if (s->n_tables < FOUND_MAX && nft_msg_decode_any(m, &msg) && msg.type == NFT_IS_TABLE &&
	    !msg.table.owned && ended(s, msg.table.name, TABLE, "")) {
		t->family = msg.table.family;
		s->n_tables += text_copy(t->name, sizeof(t->name), msg.table.name);
	}
	return 0;
}

static int on_link(void *arg, const struct nl_msg *m)
{
	struct sweep *s = arg;
	struct nl_link l;
	struct mac mac;

	if (nl_link_decode(m, &l) != 0 || l.kind != NL_LINK_VETH || s->n_links == FOUND_MAX)
		return 0;
	mac = mac_of(ended(s, l.name, OWN_TRAFFIC_WHY_VETH, "a"), 0);
	if (text_begins(l.name, OWN_TRAFFIC_WHY_VETH) && mac_eq(&l.mac, &mac))
		s->links[s->n_links++] = l.ifindex;
	return 0;
}

bool cleanup_has_queue(void)
{
	char text[16] = "";

	return file_read(CLEANUP_QUEUES, text, sizeof(text), NULL) >= 0 && text[0];
}

static void sweep(uint32_t own)
{
	uint8_t rx[NLSOCK_RX_BYTES];
	struct nlsock sock = NLSOCK_CLOSED;
	struct nl_buf b = NL_REQUEST;
	struct sweep s = {.own = own};
	struct nl_ack ack;

	if (nlsock_open(&sock, NETLINK_ROUTE, rx, NULL) == 0 && nl_link_dump(&b, nlsock_seq(&sock)))
		nlsock_dump(&sock, &b, on_link, &s, NULL);
	for (size_t i = 0; i < s.n_links; i++) {
		b.len = 0;
		nl_pod_del(&b, s.links[i], nlsock_seq(&sock));
		nlsock_request(&sock, &b, NULL, NULL, &ack);
	}
	nlsock_close(&sock);
	b.len = 0;
	if (nlsock_open(&sock, NETLINK_NETFILTER, rx, NULL) == 0 &&
	    nft_msg_get_tables(&b, nlsock_seq(&sock)))
		nlsock_dump(&sock, &b, on_table, &s, NULL);
	for (size_t i = 0; i < s.n_tables; i++) {
		struct nft_batch t;

		b.len = 0;
		t = nft_batch_begin(&b, nlsock_seq(&sock), 0);
		if (cleanup_has_queue())
			nft_put_del_rule(&t, &(struct nft_chain){s.tables[i]}, 0);
		else
			nft_put_del_table(&t, &s.tables[i]);
		if (nft_batch_end(&t))
			nlsock_transact(&sock, &b, &ack, NULL);
	}
	nlsock_close(&sock);
}

void cleanup_sweep(void)
{
	sweep(0);
}

/* ---- a run ---- */

/* Runs in the child: waits until the pipe closes, and then deletes the run's objects. setsid()
 * keeps the terminal's signals away. The standard streams are closed, so that no reader waits for
 * their end. */
static void tidy_up(uint32_t number, int alive, const int places[2])
{
	char byte;

	setsid();
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		close(fd);
	while (read(alive, &byte, 1) < 0 && errno == EINTR)
		;
	sweep(number);
	for (size_t i = 0; i < 2; i++) {
		if (places[i] >= 0 && netns_enter(places[i], NULL) == 0)
			sweep(number);
	}
	_exit(0);
}

void cleanup_begin(struct cleanup *o, const int places[2])
{
	int ends[2];

	*o = (struct cleanup){.number = arc4random_uniform((1u << 4 * DIGITS) - 1) + 1};
	if (pipe2(ends, O_CLOEXEC) < 0 || (o->pid = fork()) < 0)
		abort();
	close(ends[o->pid == 0]);
	if (o->pid == 0)
		tidy_up(o->number, ends[0], places);
	o->alive = ends[1];
}

void cleanup_lock(struct cleanup *o)
{
	assert(o->n_locks < (int)ARRAY_SIZE(o->locks));
	o->locks[o->n_locks++] = lock(o->number);
}

void cleanup_end(struct cleanup *o)
{
	close(o->alive);
	waitpid(o->pid, NULL, 0);
	while (o->n_locks)
		file_close(&o->locks[--o->n_locks]);
}

void cleanup_table_name(const struct cleanup *o, char ret[FW_NAME_SIZE])
{
	snprintf(ret, FW_NAME_SIZE, TABLE "%07x", o->number);
}

/* ---- the link ---- */

static uint8_t link_rx[NLSOCK_RX_BYTES];

static int join(struct nlsock *s, const struct nl_pod_veth *v, uint32_t *ret,
		struct nl_link *ret_port)
{
	const uint64_t end_ms = clock_ms() + UP_MS;
	struct nl_buf b = NL_REQUEST;
	struct nl_link port = {0};
	int r = veth_add(s, v, v->mtu_bytes, &port);

	for (*ret = port.peer; r == 0 && !port.operational; usleep(1000)) {
		nl_link_get(&b, 0, v->host_name, nlsock_seq(s));
		r = clock_ms() < end_ms ? nlsock_link(s, &b, &port) : -ETIMEDOUT;
	}
	*ret_port = port;
	return r;
}

static int add_pair(struct cleanup *o, struct nlsock *s, uint32_t bridge, uint32_t mtu_bytes,
		    struct nl_link *ret_port)
{
	char names[2][LINK_NAME_SIZE];

	for (int i = 0; i < 2; i++)
		text_add(&TEXT(names[i]), OWN_TRAFFIC_WHY_VETH "%07x%c", o->number, 'a' + i);
	return join(s,
		    &(struct nl_pod_veth){
			    .host_name = names[0],
			    .pod_name = names[1],
			    .host_mac = mac_of(o->number, 0),
			    .pod_mac = mac_of(o->number, 1),
			    .mtu_bytes = mtu_bytes,
			    .master = bridge,
			    .netns_fd = -1,
		    },
		    &o->ifindex, ret_port);
}

int cleanup_add_link(struct cleanup *o, uint32_t bridge, struct mac *ret_bridge)
{
	_cleanup_(nlsock_close) struct nlsock s = NLSOCK_CLOSED;
	struct nl_buf b = NL_REQUEST;
	struct nl_link l = {0};
	int r = nlsock_open(&s, NETLINK_ROUTE, link_rx, NULL);

	nl_link_get(&b, bridge, "", nlsock_seq(&s));
	if (r < 0 || (r = nlsock_link(&s, &b, &l)) < 0)
		return r;
	if (l.kind != NL_LINK_BRIDGE)
		return -EOPNOTSUPP;
	*ret_bridge = l.mac;
	return add_pair(o, &s, bridge, l.mtu_bytes, &l);
}

int cleanup_add_inlet(struct cleanup *o, uint32_t link, bool v6, struct mac *ret_to)
{
	_cleanup_(nlsock_close) struct nlsock s = NLSOCK_CLOSED;
	struct nl_buf b = NL_REQUEST;
	struct nl_link port = {0};
	int r = nlsock_open(&s, NETLINK_ROUTE, link_rx, NULL);

	if (r < 0 || (r = add_pair(o, &s, 0, INLET_MTU_BYTES, &port)) < 0)
		return r;
	*ret_to = port.mac;
	nl_shaper_add_ingress(&b, port.ifindex, nlsock_seq(&s));
	r = nlsock_link(&s, &b, NULL);
	if (r < 0)
		return r;
	nl_shaper_hand_over(&b, port.ifindex, link, v6, 0, nlsock_seq(&s));
	return nlsock_link(&s, &b, NULL);
}
