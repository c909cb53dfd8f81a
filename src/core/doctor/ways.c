/* SPDX-License-Identifier: Apache-2.0 */
#include "core/doctor/ways.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "model/ip.h"

#define POD_NETWORK "/run/flannel/subnet.env/FLANNEL_NETWORK"

static bool begins(const char *s, const char *with)
{
	return strncmp(s, with, strlen(with)) == 0;
}

static bool is_way_out(struct ask *a, const char *link)
{
	char name[FACT_NAME_SIZE];
	const char *at = a->facts;
	struct fact f;

	while (facts_next(&at, "peer/", &f)) {
		if (fact_says(&f, "by", link) || fact_says(&f, "to", link))
			return true;
	}
	for (at = a->facts; facts_next(&at, "network/", &f);) {
		if (fact_says(&f, "uplink", link))
			return true;
	}
	text_add(&TEXT(name), "default-route/%s", link);
	return !ask_fact(a, "uplink", &f) || strcmp(f.value, link) == 0 ||
	       facts_find(a->facts, name, &f);
}

bool ways_need(struct ask *a, const char *link)
{
	const char *at = a->facts;
	struct fact f;

	while (facts_next(&at, "link/", &f)) {
		if (fact_says(&f, "on", link) && is_way_out(a, f.name + strlen("link/")))
			return true;
	}
	return is_way_out(a, link);
}

bool ways_end_without_carrier(struct ask *a)
{
	struct fact uplink, link;
	char name[FACT_NAME_SIZE];

	if (!ask_fact(a, "uplink", &uplink) || strcmp(uplink.value, "none") == 0)
		return false;
	snprintf(name, sizeof(name), "link/%.64s", uplink.value);
	if (!ask_fact(a, name, &link) || fact_has(&link, "running"))
		return false;
	snprintf(name, sizeof(name), "default-route/%.64s", uplink.value);
	ask_prove(a, &link);
	if (ask_fact(a, name, &link))
		ask_prove(a, &link);
	ask_word(a, "link", uplink.value);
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

/* Finds an address whose neighbours are reached by another link. One of both must be the uplink:
 * storage networks have such pairs on purpose. */
static bool find_crossing(struct ask *a, char link[FACT_VALUE_SIZE], char other[FACT_VALUE_SIZE])
{
	struct fact f, same, uplink;
	const char *at = NULL;
	struct cidr cidr;

	ask_fact(a, "uplink", &uplink);
	while (ask_next(a, &at, "addr/", &f)) {
		fact_after(&f, "on", link);
		fact_after(&f, "by", other);
		if (!other[0] || strcmp(link, other) == 0 ||
		    (strcmp(link, uplink.value) != 0 && strcmp(other, uplink.value) != 0) ||
		    !cidr_parse(f.name + strlen("addr/"), &cidr) ||
		    !find_addr(a, other, &cidr, &same))
			continue;
		ask_prove(a, &same);
		ask_prove(a, &f);
		ask_word(a, "link", link);
		ask_word(a, "other", other);
		return true;
	}
	return false;
}

bool ways_cross_in_one_network(struct ask *a)
{
	char link[FACT_VALUE_SIZE], other[FACT_VALUE_SIZE];

	return find_crossing(a, link, other);
}

/* The kernel uses the greater one of both settings. 1: drop packets whose answers would leave by
 * another link. */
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

bool ways_cross_and_drop(struct ask *a)
{
	char link[FACT_VALUE_SIZE], other[FACT_VALUE_SIZE];

	return find_crossing(a, link, other) && is_strict(a, link);
}

/* The other node may use the same link as this one, so only dropped packets are a proof. */
bool ways_back_differ(struct ask *a)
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
		ask_word(a, "peer", peer.name + strlen("peer/"));
		ask_word(a, "link", link);
		ask_word(a, "other", fact_after(&peer, "by", other));
		return true;
	}
	return false;
}

/* ---- other routing tables ---- */

#define TABLE_MAIN  254
#define TABLE_LOCAL 255

/* nm-cloud-setup: tables and priorities of its rules. */
#define CLOUD_FIRST 30200
#define CLOUD_LAST  30799

enum taker {
	TAKER_NONE,
	TAKER_TAILSCALE,
	TAKER_CLOUD_SETUP,
	TAKER_OTHER,
};

/* Who sends packets to a pod elsewhere than to our bridge or overlay? */
static enum taker who_takes(struct ask *a, const struct fact *way)
{
	const uint64_t table = fact_number(way, "table");
	char link[FACT_VALUE_SIZE];

	fact_after(way, "by", link);
	if (!link[0] || !table || table == TABLE_MAIN || table == TABLE_LOCAL ||
	    ask_is_our_link(a, link))
		return TAKER_NONE;
	if (begins(link, "tailscale"))
		return TAKER_TAILSCALE;
	return table >= CLOUD_FIRST && table <= CLOUD_LAST ? TAKER_CLOUD_SETUP : TAKER_OTHER;
}

static bool takes_pods(struct ask *a, enum taker who)
{
	char link[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, "way/", &f)) {
		if (who_takes(a, &f) != who)
			continue;
		ask_prove(a, &f);
		ask_word(a, "link", fact_after(&f, "by", link));
		return true;
	}
	return false;
}

/* Some machine of the VPN offers a route to the cluster's or the nodes' network. */
bool ways_lead_into_tailscale(struct ask *a)
{
	char by[FACT_VALUE_SIZE], on[FACT_VALUE_SIZE];
	const char *at = NULL;
	bool found = takes_pods(a, TAKER_TAILSCALE);
	struct cidr cidr;
	struct fact f;

	if (found && facts_find(a->facts, POD_NETWORK, &f))
		ask_word(a, "network", f.value);
	while (ask_next(a, &at, "addr/", &f)) {
		if (!begins(fact_after(&f, "by", by), "tailscale") ||
		    begins(fact_after(&f, "on", on), "tailscale") ||
		    !cidr_parse(f.name + strlen("addr/"), &cidr))
			continue;
		ask_prove(a, &f);
		cidr = cidr_masked(&cidr);
		ask_word(a, "network", cidr_format(&cidr, on));
		found = true;
	}
	return found;
}

bool ways_follow_cloud_setup(struct ask *a)
{
	return takes_pods(a, TAKER_CLOUD_SETUP);
}

bool ways_follow_other_table(struct ask *a)
{
	struct fact network;

	if (!takes_pods(a, TAKER_OTHER) || !ask_fact(a, POD_NETWORK, &network))
		return false;
	ask_word(a, "network", network.value);
	return true;
}

/* ---- MTU ---- */

/* Does the overlay of this network make packets that are too large for a peer? */
static bool is_too_large(struct ask *a, const struct fact *net)
{
	char word[FACT_VALUE_SIZE];
	struct fact overlay, peer;
	const char *at = NULL;

	if (!fact_after(net, "link", word)[0] ||
	    !facts_find(a->facts, FACT_NAME("link/%s", word), &overlay))
		return false;
	while (ask_next(a, &at, "peer/", &peer)) {
		if (!strchr(peer.name, ':') != !strchr(net->name, ':') ||
		    fact_has(&peer, "direct") ||
		    fact_number(&peer, "mtu") >=
			    fact_number(&overlay, "mtu") + fact_number(net, "overhead"))
			continue;
		ask_prove(a, &overlay);
		ask_prove(a, &peer);
		ask_word(a, "peer", peer.name + strlen("peer/"));
		ask_word(a, "mtu", fact_after(&peer, "mtu", word));
		return true;
	}
	return false;
}

bool ways_are_narrow(struct ask *a)
{
	const char *at = NULL;
	struct fact net;

	ask_fact(a, "link/", &net);
	while (ask_next(a, &at, "network/", &net)) {
		if (is_too_large(a, &net))
			return true;
	}
	return false;
}
