/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/handshakes.h"

#include <string.h>
#include <time.h>

#include "diag/os/node/pod_network.h"
#include "os/kernel/wireguard.h"

/* How long a handshake is valid: REJECT_AFTER_TIME, drivers/net/wireguard/messages.h. */
#define SESSION_S  180
/* The most idle peers that are listed. The same limit applies to unanswered peers. */
#define LISTED_MAX 8

struct search {
	const char *name;
	struct ip ip;
	struct text *facts;
	size_t n[2];
};

static int each_peer(const char *link, void (*fn)(void *arg, const struct wg_peer *p),
		     struct search *s, uint16_t *ret_port)
{
	struct nl_wg_reader r = {.fn = fn, .arg = s};
	int code;

	/* Call pod_network() only if facts are written. Otherwise this would recurse: pod_network()
	 * calls handshakes_avoid(), which calls this function. */
	for (int v6 = 0; v6 < IPV__COUNT && s && s->facts; v6++)
		r.networks[v6] = pod_network()->of[v6].network;
	code = wireguard_read(link, &r, &(struct err){0});
	if (ret_port)
		*ret_port = r.link.port;
	explicit_bzero(&r.link, sizeof(r.link));
	return code;
}

static bool is_unanswered(const struct wg_peer *p)
{
	return !p->handshake_s && p->tx_bytes >= 2 * WG_REQUEST_BYTES;
}

static void add_peer(const char *name, const struct wg_peer *p, struct text *facts)
{
	char ip[IP_STRLEN];

	ip_format(&p->endpoint, ip);
	if (wg_peer_age_s(p, time(NULL)) <= SESSION_S)
		facts_add(facts, name, "session %u at %s", (unsigned)wg_peer_age_s(p, time(NULL)),
			  ip);
	else
		facts_add(facts, name, "%s at %s", is_unanswered(p) ? "unanswered" : "idle", ip);
}

static void on_holder(void *arg, const struct wg_peer *p)
{
	struct search *s = arg;
	const struct cidr *allowed = &p->allowed[!ip_is_v4(&s->ip)];

	if (cidr_is_set(allowed) && cidr_contains(allowed, &s->ip) && !s->n[0]++)
		add_peer(s->name, p, s->facts);
}

void handshakes_of(const char *name, const char *link, const struct ip *ip, struct text *facts)
{
	struct search s = {name, *ip, facts};

	if (pod_network()->encrypted && each_peer(link, on_holder, &s, NULL) == 0 && !s.n[0])
		facts_add(facts, name, "none");
}

static void on_missing(void *arg, const struct wg_peer *p)
{
	const struct cidr *subnet = &p->allowed[!cidr_is_set(&p->allowed[IPV4])];
	struct search *s = arg;
	size_t *n = &s->n[is_unanswered(p)];
	char buf[CIDR_STRLEN];

	if (wg_peer_age_s(p, time(NULL)) <= SESSION_S || !cidr_is_set(subnet) || *n == LISTED_MAX)
		return;
	add_peer(FACT_NAME("handshake/%s", cidr_format(subnet, buf)), p, s->facts);
	++*n;
}

void handshakes_missing(struct text *facts)
{
	const struct pod_network_family *of = pod_network()->of;
	struct search s = {.facts = facts};
	const char *unknown = NULL;

	if (!pod_network()->encrypted)
		return;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const bool again = v6 && strcmp(of[IPV4].overlay, of[IPV6].overlay) == 0;

		if (of[v6].overlay[0] && !again &&
		    each_peer(of[v6].overlay, on_missing, &s, NULL) < 0)
			unknown = "the WireGuard link cannot be read";
	}
	facts_end(facts, "handshake/", s.n[0] + s.n[1], unknown);
}

static void on_endpoint(void *arg, const struct wg_peer *p)
{
	struct search *s = arg;

	s->n[!ip_is_v4(&p->endpoint)] += ip_is_set(&p->endpoint);
}

bool handshakes_avoid(const char *link, bool v6)
{
	struct search s = {0};

	return each_peer(link, on_endpoint, &s, NULL) == 0 && s.n[!v6] && !s.n[v6];
}

uint16_t handshakes_port(const char *link)
{
	uint16_t port = 0;

	each_peer(link, NULL, NULL, &port);
	return port;
}
