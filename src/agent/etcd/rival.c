/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/etcd/rival.h"

#include "os/kernel/flanneld.h"

/* An agent gives up the lease after this many writes by another machine, each within ROUND_MS of
 * the last. An agent that found the lease in etcd starts its count at 1, so that the older holder
 * keeps the lease. */
#define ROUNDS_MAX	  3
#define ROUND_MS	  5000
/* How long the status reports a write by another machine. flanneld writes its lease once a day. */
#define WRITE_REPORTED_MS (24 * 3600 * 1000)
#define FOUND_NEWS_MS	  (3600 * 1000)

void etcd_rival_found(struct etcd_rival *r, bool known, uint64_t now_ms)
{
	r->n_rounds = 1;
	r->round_ms = now_ms;
	if (!known)
		r->found_ms = now_ms;
}

bool etcd_rival_wrote(struct etcd_rival *r, uint64_t now_ms)
{
	if (now_ms - r->round_ms > ROUND_MS)
		r->n_rounds = 0;
	r->round_ms = r->written_ms = now_ms;
	return ++r->n_rounds >= ROUNDS_MAX;
}

bool etcd_rival_is_here(uint64_t now_ms)
{
	struct flanneld f = {0};

	flanneld_look(&f, "/proc", true, now_ms);
	return f.who.pid != 0;
}

static void add_shared(const struct lease *l, const char *did, struct text *t)
{
	char ip[IP_STRLEN], subnet[CIDR_STRLEN];

	text_add(t,
		 "another machine has the same address %s and %s this node's lease %s. Give each "
		 "machine its own address, with --iface or --public-ip",
		 ip_format(&l->half[IPV4].public_ip, ip), did,
		 cidr_format(&l->half[IPV4].subnet, subnet));
}

void etcd_rival_problem(const struct lease *l, struct text *t)
{
	add_shared(l, "has taken", t);
}

void etcd_rival_conditions(const struct etcd_rival *r, const struct lease *l, uint64_t now_ms,
			   struct conditions *ret)
{
	char ip[IP_STRLEN], shared[CONDITION_TEXT_SIZE];
	struct condition *c;

	if (r->written_ms && now_ms - r->written_ms < WRITE_REPORTED_MS) {
		add_shared(l, "has written to", &TEXT(shared));
		conditions_add(
			ret, FAULT_LEASE_DUPLICATE,
			"%s (last %u min ago). A flannel that runs on this node under another "
			"name does the same",
			shared, (unsigned)((now_ms - r->written_ms) / 60000));
	} else if (r->found_ms && now_ms - r->found_ms < FOUND_NEWS_MS) {
		c = conditions_add(
			ret, FAULT_LEASE_DUPLICATE,
			"this node took over a lease that etcd already had for its address %s. If "
			"another machine uses that address, its pods are cut off",
			ip_format(&l->half[IPV4].public_ip, ip));
		condition_advise(c,
				 "give each machine its own address, with --iface or --public-ip");
	}
}
