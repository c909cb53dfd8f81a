/* SPDX-License-Identifier: Apache-2.0 */
#include <linux/netlink.h>
#include <stdio.h>
#include <string.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/node/handshakes.h"
#include "diag/os/node/link_list.h"
#include "diag/os/node/pod_network.h"
#include "os/file.h"

/* Adds a fact and returns true if systemd-networkd configures the interface. networkd's state file
 * for such an interface has a line NETWORK_FILE=PATH. */
static bool add_networkd(struct text *facts, const struct iface *i)
{
	char path[64], text[4096], name[FACT_NAME_SIZE], *file;

	snprintf(path, sizeof(path), "/run/systemd/netif/links/%u", i->ifindex);
	if (file_read(path, text, sizeof(text), NULL) < 0 || strstr(text, "=unmanaged\n"))
		return false;
	file = strstr(text, "\nNETWORK_FILE=");
	if (!file)
		return false;
	file = strchr(file, '=') + 1;
	snprintf(name, sizeof(name), "networkd/%s", i->name);
	facts_add(facts, name, "by %.*s", (int)strcspn(file, "\n"), file);
	return true;
}

void collect_links(struct text *facts)
{
	struct nlsock s = NLSOCK_CLOSED;
	static uint8_t rx[NLSOCK_RX_BYTES];
	struct links links = {0};
	size_t n_networkd = 0;
	struct err err = {0};
	int r = nlsock_open(&s, NETLINK_ROUTE, rx, &err);

	arena_init(&links.arena, 0);
	if (r == 0)
		r = links_read(&links, &s, &err);
	for (size_t i = 0; i < links.n; i++)
		links_add_fact(&links.v[i], facts);
	facts_end(facts, "link/", links.n, r < 0 ? err.text : NULL);
	for (size_t i = 0; i < links.n; i++)
		n_networkd += add_networkd(facts, &links.v[i].iface);
	facts_add(facts, "networkd/", "%zu", n_networkd);
	text_add(facts, "%s", pod_network()->facts);
	if (r >= 0)
		collect_routing(facts, &links, &s);
	nlsock_close(&s);
	collect_udp_port(facts, &links);
	handshakes_missing(facts);
	arena_fini(&links.arena);
}
