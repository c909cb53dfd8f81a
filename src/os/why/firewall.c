/* SPDX-License-Identifier: Apache-2.0 */
#include "os/why/firewall.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/legacy.h"
#include "os/nft/card.h"
#include "os/nft/read.h"

#define TOO_SLOW "the rules are too many for the time that there is"

struct reader {
	const char *group;
	const struct fw_packet *packet;
	struct text *facts;
	size_t n_facts;
	char unknown[FACT_VALUE_SIZE]; /* why a chain leaves the answer open; "" = none does */
};

static void add_fact(struct reader *r, const char *family, const char *table, const char *chain,
		     const char *value)
{
	char name[FACT_NAME_SIZE] = "";

	text_add(&TEXT(name), "firewall/%s/%s/%s/%s", r->group, family, FACT_PART(table),
		 FACT_PART(chain));
	facts_add(r->facts, name, "%s", value);
	r->n_facts++;
}

static void add_unknown(struct reader *r, const char *table, const char *chain)
{
	text_add(&TEXT(r->unknown), "chain %s %s: " FW_WALK_UNKNOWN, FACT_WORD(table),
		 FACT_WORD(chain));
}

static void on_fate(void *arg, const struct nft_fate *fate)
{
	const struct fw_dropper *d = fate->dropper;
	char value[FACT_VALUE_SIZE] = "";
	struct text t = TEXT(value);

	if (fate->unknown) {
		add_unknown(arg, fate->chain->table, fate->chain->chain);
		return;
	}
	text_add(&t, "drops");
	if (fate->chain->drops && d->rule.n_packets)
		text_add(&t, " packets %" PRIu64, d->rule.n_packets);
	if (fate->by[0]) {
		text_add(&t, " handle %" PRIu64 " in %s", d->handle, FACT_WORD(fate->by));
		text_add(&t, d->port ? ": udp dport %u " : ": ", d->port);
		fw_rule_format(&d->rule, &t);
	} else {
		text_add(&t, " policy");
	}
	add_fact(arg, fw_family_names[fate->chain->family], fate->chain->table, fate->chain->chain,
		 fate->chain->drops ? value : "passes");
}

static void on_legacy(void *arg, const struct legacy_fate *fate)
{
	struct reader *r = arg;
	char value[FACT_VALUE_SIZE] = "";
	struct text t = TEXT(value);

	if (fate->unknown) {
		add_unknown(r, fate->table, fate->chain);
		return;
	}
	text_add(&t, "drops");
	if (fate->n_packets)
		text_add(&t, " packets %" PRIu64, fate->n_packets);
	if (fate->rule)
		text_add(&t, " handle %" PRIu64 " in %s: (more)", fate->rule, FACT_WORD(fate->by));
	else
		text_add(&t, " policy");
	add_fact(r, r->packet->v6 ? "legacy6" : "legacy", fate->table, fate->chain,
		 fate->drops ? value : "passes");
}

static void read_cards(struct reader *r, struct nlsock *s, const struct fw_packet *p)
{
	struct nft_card_drop d;
	char value[500] = "drops policy";

	if (!nft_card_drops(s, p, &d))
		return;
	if (d.handle)
		text_add(&TEXT(value), "drops handle %" PRIu64 " in %s: (more)", d.handle,
			 FACT_WORD(d.chain));
	add_fact(r, "netdev", d.table, d.chain, value);
}

static int read_nft(struct reader *r, const struct fw_packet *p, struct err *err)
{
	static uint8_t rx[NLSOCK_RX_BYTES], set_rx[NLSOCK_RX_BYTES];
	struct nlsock sock = NLSOCK_CLOSED, set_sock = NLSOCK_CLOSED;
	static struct nft_read rd;
	int code = nlsock_open(&sock, NETLINK_NETFILTER, rx, err);

	if (code == 0)
		code = nlsock_open(&set_sock, NETLINK_NETFILTER, set_rx, err);
	nft_read_init(&rd, &sock);
	if (code == 0)
		code = nft_read_fates(&rd, &set_sock, p, on_fate, r, err);
	if (code == 0)
		read_cards(r, &sock, p);
	nft_read_fini(&rd);
	nlsock_close(&sock);
	nlsock_close(&set_sock);
	return code;
}

static void read_all(const char *group, const struct fw_packet *packet, const char *name,
		     struct text *facts)
{
	struct reader r = {.group = group, .packet = packet, .facts = facts};
	struct fw_packet p = *packet;
	struct err err = {0};

	p.iif_index = p.iif[0] ? if_nametoindex(p.iif) : 0;
	p.oif_index = p.oif[0] ? if_nametoindex(p.oif) : 0;
	if (read_nft(&r, &p, &err) < 0 || legacy_fates("/proc", &p, on_legacy, &r, &err) < 0)
		facts_unknown(facts, name, err.text);
	else if (r.unknown[0])
		facts_unknown(facts, name, r.unknown);
	else
		facts_add(facts, name, "%zu", r.n_facts);
}

/* A child reads, because the time of one dump grows with the square of the chains, and only a
 * signal ends it. */
void firewall_read(const char *group, const struct fw_packet *packet, struct text *facts)
{
	static uint64_t spent_ms;
	static char found[32 << 10];
	const uint64_t start_ms = clock_ms();
	struct text t = TEXT(found);
	char name[FACT_NAME_SIZE];
	int ends[2] = {-1, -1};
	ssize_t n = 0;
	pid_t pid;

	snprintf(name, sizeof(name), "firewall/%s/", group);
	if (spent_ms >= FIREWALL_MS) {
		facts_unknown(facts, name, TOO_SLOW);
		return;
	}
	pid = pipe2(ends, O_CLOEXEC) < 0 ? -1 : fork();
	if (pid == 0) {
		read_all(group, packet, name, &t);
		_exit(t.cut || write(ends[1], found, t.len) < 0);
	}
	if (pid < 0)
		facts_unknown(facts, name, strerror(errno));
	file_close(&ends[1]);
	if (pid > 0) {
		if (poll(&(struct pollfd){ends[0], POLLIN}, 1, (int)(FIREWALL_MS - spent_ms)) > 0)
			n = file_read_fd(ends[0], found, sizeof(found));
		kill(pid, SIGKILL);
		waitpid(pid, NULL, 0);
		if (n > 0)
			text_add(facts, "%.*s", (int)n, found);
		else
			facts_unknown(facts, name, TOO_SLOW);
	}
	file_close(&ends[0]);
	spent_ms += clock_ms() - start_ms;
}
