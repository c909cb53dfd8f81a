/* SPDX-License-Identifier: Apache-2.0 */
/* Checks for interfaces that cannot carry traffic. */
#include <stdio.h>
#include <string.h>

#include "diag/core/doctor/check.h"

/* Returns whether a WireGuard interface uses the overlay's UDP port. The fact's value is then like
 * "by wireguard wg0". */
static bool wireguard_holds_port(struct ask *a)
{
	char link[FACT_VALUE_SIZE];
	const char *at = a->facts;
	struct fact user;

	while (facts_next(&at, "udp/", &user)) {
		if (!fact_after(&user, "wireguard", link)[0])
			continue;
		ask_prove(a, &user);
		ask_fill(a, "link", link);
		ask_fill(a, "port", user.name + strlen("udp/"));
		return true;
	}
	return false;
}

/* Returns whether another interface uses the overlay's UDP port. A VXLAN interface for all VNIs,
 * such as Cilium's, cannot share its port while it is up. */
static bool link_holds_port(struct ask *a)
{
	char ours[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact link;
	bool found = false;

	if (!ask_network(a, "port", ours))
		return false;
	if (wireguard_holds_port(a))
		return true;
	while (ask_next(a, &at, "link/", &link)) {
		if (!fact_has(&link, "external") || !fact_has(&link, "up") ||
		    !fact_says(&link, "port", ours))
			continue;
		ask_prove(a, &link);
		ask_fill(a, "link", link.name + strlen("link/"));
		found = true;
	}
	ask_fill(a, "port", ours);
	return found;
}

/* Returns whether a program uses the overlay's UDP port. The fact's value is then like "by program
 * dnsmasq process 812". */
static bool program_holds_port(struct ask *a)
{
	char ours[FACT_VALUE_SIZE], word[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact net, user;

	while (ask_next(a, &at, "network/", &net)) {
		if (!fact_after(&net, "port", ours)[0] ||
		    !ask_fact(a, FACT_NAME("udp/%s", ours), &user) || !fact_has(&user, "program"))
			continue;
		ask_prove(a, &user);
		ask_fill(a, "port", ours);
		ask_fill(a, "program", fact_after(&user, "program", word));
		ask_fill(a, "process", fact_after(&user, "process", word));
		return true;
	}
	return false;
}

static bool uplink_has_no_carrier(struct ask *a)
{
	struct fact uplink, link;
	char name[FACT_NAME_SIZE];

	if (!ask_uplink(a, &uplink))
		return false;
	snprintf(name, sizeof(name), "link/%.64s", uplink.value);
	if (!ask_fact(a, name, &link) || fact_has(&link, "running"))
		return false;
	snprintf(name, sizeof(name), "default-route/%.64s", uplink.value);
	ask_prove(a, &link);
	if (ask_fact(a, name, &link))
		ask_prove(a, &link);
	ask_fill(a, "link", uplink.value);
	return true;
}

/* ---- two links in one network ---- */

/* Finds the address of `link` that shares a network with `cidr`. */
static bool find_addr(struct ask *a, const char *link, const struct cidr *cidr, struct fact *ret)
{
	char on[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct cidr other;

	while (ask_next(a, &at, "addr/", ret)) {
		if (strcmp(fact_after(ret, "on", on), link) == 0 &&
		    cidr_parse(ret->name + strlen("addr/"), &other) && cidr_overlaps(cidr, &other))
			return true;
	}
	return false;
}

/* Finds an address on `link` whose neighbours are routed through `other`. Either `link` or `other`
 * must be the uplink, because storage networks have such pairs of interfaces on purpose. */
static bool find_crossing(struct ask *a, char link[FACT_VALUE_SIZE], char other[FACT_VALUE_SIZE])
{
	struct fact f, same, uplink;
	const char *at = NULL;
	struct cidr cidr;

	ask_fact(a, "uplink", &uplink);
	while (ask_next(a, &at, "addr/", &f)) {
		fact_after(&f, "on", link);
		fact_after(&f, "by", other);
		if (!other[0] || strcmp(link, other) == 0)
			continue;
		if (strcmp(link, uplink.value) != 0 && strcmp(other, uplink.value) != 0)
			continue;
		if (!cidr_parse(f.name + strlen("addr/"), &cidr) ||
		    !find_addr(a, other, &cidr, &same))
			continue;
		ask_prove(a, &same);
		ask_prove(a, &f);
		ask_fill(a, "link", link);
		ask_fill(a, "other", other);
		return true;
	}
	return false;
}

static bool links_share_network(struct ask *a)
{
	char link[FACT_VALUE_SIZE], other[FACT_VALUE_SIZE];

	return find_crossing(a, link, other);
}

/* Returns whether rp_filter is strict (1) on the interface. Strict mode drops packets whose replies
 * would leave by another interface. The kernel uses the maximum of the interface's setting and the
 * setting for "all". */
static bool is_strict(struct ask *a, const char *link)
{
	char name[FACT_NAME_SIZE];
	struct fact own, all;

	snprintf(name, sizeof(name), "/proc/sys/net/ipv4/conf/%.64s/rp_filter", link);
	if (!ask_fact(a, name, &own) ||
	    !ask_fact(a, "/proc/sys/net/ipv4/conf/all/rp_filter", &all) ||
	    strcmp(own.value, "2") == 0 || strcmp(all.value, "2") == 0)
		return false;
	ask_prove(a, strcmp(own.value, "1") == 0 ? &own : &all);
	return strcmp(own.value, "1") == 0 || strcmp(all.value, "1") == 0;
}

static bool answers_are_dropped(struct ask *a)
{
	char link[FACT_VALUE_SIZE], other[FACT_VALUE_SIZE];

	return find_crossing(a, link, other) && is_strict(a, link);
}

/* Returns whether strict rp_filter drops a peer's packets. The peer may send to the interface that
 * this node replies on, so only a nonzero drop counter proves a drop. */
static bool peer_is_dropped(struct ask *a)
{
	char link[FACT_VALUE_SIZE], other[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact peer, dropped;

	while (ask_next(a, &at, "peer/", &peer)) {
		if (!fact_after(&peer, "to", link)[0])
			continue;
		if (!is_strict(a, link) ||
		    !ask_fact(a, "/proc/net/netstat/IPReversePathFilter", &dropped) ||
		    strcmp(dropped.value, "0") == 0)
			return false;
		ask_prove(a, &peer);
		ask_prove(a, &dropped);
		ask_fill(a, "peer", peer.name + strlen("peer/"));
		ask_fill(a, "link", link);
		ask_fill(a, "other", fact_after(&peer, "by", other));
		return true;
	}
	return false;
}

static const struct check checks[] = {
	{FAULT_UPLINK_NO_CARRIER, uplink_has_no_carrier, .pre = true},
	{FAULT_PORT_HELD_BY_LINK, link_holds_port, .pre = true, .overlay = true},
	{FAULT_PORT_HELD_BY_PROGRAM, program_holds_port, .pre = true, .overlay = true},
	{FAULT_TWO_LINKS_ONE_NETWORK, links_share_network, .pre = true},
	{FAULT_ANSWERS_DROPPED, answers_are_dropped, .pre = true},
	{FAULT_OTHER_WAY_BACK, peer_is_dropped},
};

const struct check_group doctor_links_checks = {checks, ARRAY_SIZE(checks)};
