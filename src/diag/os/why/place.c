/* SPDX-License-Identifier: Apache-2.0 */
/* Handles one watched network namespace: looks up its interfaces, and counts the packets seen
 * there. */
#include <errno.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/why/impl.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/bpf.h"
#include "wire/nl/link.h"

#define LIMIT_WATCH_TALLIES 600

const struct nl_link *watch_link(struct watch_place *p, uint32_t ifindex)
{
	static const struct nl_link none = {.name = "none"};
	struct nl_buf b = NL_REQUEST;
	struct nl_link l;

	for (size_t i = 0; i < p->n_links; i++) {
		if (p->links[i]->ifindex == ifindex)
			return p->links[i];
	}
	if (!ifindex || p->n_links == LIMIT_WATCH_LINKS ||
	    !nl_link_get(&b, ifindex, NULL, nlsock_seq(&p->route)) ||
	    nlsock_link(&p->route, &b, &l) < 0)
		return &none;
	p->links[p->n_links] = arena_new(&p->watch->arena, struct nl_link);
	*p->links[p->n_links] = l;
	return p->links[p->n_links++];
}

bool watch_is_reply(const struct packet *packet)
{
	return packet->kind != PACKET_REQUEST;
}

bool watch_is_reaction(const struct watch_place *p, const struct packet *packet)
{
	if (!p->watch->cleanup.ifindex || packet->wrapped || packet_is_later(packet))
		return false;
	return ip_eq(&packet->from, &p->watch->ask.path.from) &&
	       packet->kind == (p->watch->ask.path.protocol ? PACKET_REACTION : PACKET_ANSWER);
}

void watch_describe(const struct packet *packet, struct text *words)
{
	const uint16_t port =
		watch_is_reply(packet) && !packet->wrapped ? packet->from_port : packet->to_port;
	char from[IP_STRLEN], to[IP_STRLEN];

	text_add(words, "from %s to %s", ip_format(&packet->from, from),
		 ip_format(&packet->to, to));
	if (port)
		text_add(words, " port %u", port);
	if (packet->kind == PACKET_RESET)
		text_add(words, " reset");
	if (packet_is_later(packet) && !packet->wrapped)
		text_add(words, " later");
}

struct tally *watch_count(struct watch_place *p, const char *name, const char *words,
			  const struct packet *packet, bool numbered)
{
	struct arena *a = &p->watch->arena;
	struct tally **at = &p->tallies;

	while (*at && (strcmp((*at)->name, name) != 0 || strcmp((*at)->words, words) != 0))
		at = &(*at)->next;
	if (!*at && p->watch->n_tallies++ >= LIMIT_WATCH_TALLIES) {
		p->lost = true;
		return NULL;
	}
	if (!*at) {
		*at = arena_new(a, struct tally);
		**at = (struct tally){NULL, arena_strdup(a, name), arena_strdup(a, words),
				      .first = *packet};
	}
	(*at)->n++;
	(*at)->which |= (uint32_t)numbered << packet->number;
	return *at;
}

void watch_add(struct text *facts, const char *name, const char *value)
{
	char free_name[FACT_NAME_SIZE];
	struct fact f;

	fact_name(free_name, "%s", name);
	for (unsigned i = 2; facts_find(facts->buf, free_name, &f); i++) {
		if (strcmp(f.value, value) == 0)
			return;
		fact_name(free_name, "%.*s/%u", FACT_NAME_SIZE - 16, name, i);
	}
	facts_add(facts, free_name, "%s", value);
}

bool watch_takes(struct watch *w, const struct packet *p)
{
	if (w->run == PACKET_RUNS && p->kind == PACKET_REQUEST) {
		w->run = p->run;
		w->first_ms = clock_ms();
	}
	if (w->late && p->kind == PACKET_ANSWER)
		return false;
	return p->run == PACKET_RUNS || p->run == w->run;
}

void watch_attach(int fd, const struct sock_fprog *filter)
{
	const int room = NLSOCK_RCVBUF_BYTES;

	setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, filter, sizeof(*filter));
	setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room));
}

/* The filter is attached before bind(). The socket receives nothing before bind(), so no unfiltered
 * packet gets in. */
int watch_open_links(const struct sock_fprog *filter)
{
	const struct sockaddr_ll all = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
	int fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0)
		return -errno;
	watch_attach(fd, filter);
	return bind(fd, (const struct sockaddr *)&all, sizeof(all)) == 0 ? fd : (close(fd), -EIO);
}
