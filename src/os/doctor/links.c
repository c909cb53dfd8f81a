/* SPDX-License-Identifier: Apache-2.0 */
#include <linux/netlink.h>
#include <stdio.h>
#include <string.h>

#include "os/doctor/collect.h"
#include "os/doctor/link_list.h"
#include "os/doctor/pod_network.h"
#include "os/file.h"

/* "up running mtu 1450 kind other on cni0 isolated" */
static void add_link(struct text *facts, const struct links *l, const struct node_link *link)
{
	const struct iface *i = &link->iface;
	const struct link_vxlan *vxlan = &link->link.vxlan;
	char name[FACT_NAME_SIZE], more[160] = "";
	struct text t = TEXT(more);

	snprintf(name, sizeof(name), "link/%s", i->name);
	if (link->link.kind == LINK_VXLAN)
		text_add(&t, " vni %u port %u%s", vxlan->vni, vxlan->port,
			 vxlan->external ? " external" : "");
	if (i->master)
		text_add(&t, " on %s%s", links_name(l, i->master), i->isolated ? " isolated" : "");
	facts_add(facts, name, "%s%s mtu %u kind %s%s", i->up ? "up" : "down",
		  i->running ? " running" : "", i->mtu_bytes, link_kind_names[link->link.kind],
		  more);
}

/* systemd-networkd's state of a link, in a file of lines KEY=VALUE. It has a NETWORK_FILE if some
 * file tells networkd to configure the link. */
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
		add_link(facts, &links, &links.v[i]);
	if (r < 0)
		facts_unknown(facts, "link/", err.text);
	else
		facts_add(facts, "link/", "%zu", links.n);
	for (size_t i = 0; i < links.n; i++)
		n_networkd += add_networkd(facts, &links.v[i].iface);
	facts_add(facts, "networkd/", "%zu", n_networkd);
	text_add(facts, "%s", pod_network()->facts);
	if (r >= 0)
		links_routing(facts, &links, &s);
	nlsock_close(&s);
	links_udp_port(facts, &links);
	arena_fini(&links.arena);
}
