/* SPDX-License-Identifier: Apache-2.0 */
/* Lists host ports whose pods no longer exist. A running agent removes such ports, and detects them
 * in the same way. */
#include <linux/netlink.h>
#include <netinet/in.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/node/pod_network.h"
#include "os/kernel/kernel.h"
#include "os/nft/hostports.h"

#define LISTED_MAX 8

/* Adds a fact such as "protocol tcp port 80 at 192.168.0.1 to 10.244.1.5 family ip table
 * loden_hostports set ports_at". */
static void add_port(const struct nft_table *table, const struct hostport *p, size_t n,
		     struct text *facts)
{
	char at[IP_STRLEN], pod[IP_STRLEN];

	facts_add(facts, FACT_NAME("host-port-left/%zu", n),
		  "protocol %s port %u%s%s to %s family %s table %s set %s",
		  p->proto == IPPROTO_TCP   ? "tcp"
		  : p->proto == IPPROTO_UDP ? "udp"
					    : "sctp",
		  p->port, ip_is_set(&p->at) ? " at " : "",
		  ip_is_set(&p->at) ? ip_format(&p->at, at) : "", ip_format(&p->pod, pod),
		  fw_family_names[table->family], FACT_WORD(table->name),
		  hostport_set_names[p->set]);
}

static size_t add_ports(const struct hostports_tables *tables, const struct ifaces *node,
			struct text *facts)
{
	size_t n = 0;

	for (const struct hostport_table *t = tables->v; t < tables->v + tables->n; t++) {
		const struct cidr *network = &pod_network()->of[t->nft.family == FW_IP6].network;

		for (size_t i = 0; i < t->elements.n && n < LISTED_MAX; i++) {
			const struct hostport *p = &t->elements.v[i];

			if (p->port && hostport_is_gone(p, node, network))
				add_port(&t->nft, p, ++n, facts);
		}
	}
	return n;
}

void collect_host_ports(struct text *facts)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	static struct hostports_tables tables;
	_cleanup_(nlsock_close) struct nlsock sock = NLSOCK_CLOSED;
	_cleanup_(arena_fini) struct arena arena = {0};
	struct ifaces node = {0};
	struct err err = {0};
	struct os *os = NULL;
	int r = nlsock_open(&sock, NETLINK_NETFILTER, rx, &err);

	if (r == 0)
		r = hostports_read(&sock, &arena, &tables, &err);
	/* Read the interfaces after the host ports, because a new pod gets its interface before its
	 * host ports. */
	if (r == 0 && tables.n)
		r = kernel_open(&os, &err);
	if (os)
		r = kernel_ifaces(os, &(struct ip){{0}}, &arena, &node, &err);
	kernel_close(os);
	facts_end(facts, "host-port-left/", r == 0 ? add_ports(&tables, &node, facts) : 0,
		  r == 0 ? NULL : err.text);
}
