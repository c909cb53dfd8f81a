/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/outcome/firewall_check.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "model/firewall/fw_fix.h"
#include "os/file.h"
#include "os/nft/fw_eval.h"
#include "os/probe/kube_proxy.h"

/* The pause after a check is this many times the check's CPU time. */
#define PAUSE_SHARE 500

/* ---- one packet ---- */

/* Selects the chains that are evaluated for a packet, because DNAT may change its destination. */
enum chains {
	CHAINS_ALL,
	CHAINS_BEFORE_DNAT,
	CHAINS_AFTER_DNAT,
};

struct search {
	enum chains chains;
	struct firewall_drop *drop;
	bool has_doubt;
};

static void describe_drop(const struct fw_eval_answer *a, struct firewall_drop *ret)
{
	const struct fw_verdict_rule *rule = a->verdict.rule;
	const char *chain = rule ? rule->chain : a->chain;
	const char *iptables = fw_fix_iptables(a->family, a->table, a->chain);
	struct text place = TEXT(ret->place);

	if (!rule)
		text_add(&place, "the policy of");
	else if (iptables)
		text_add(&place, "rule %u in", rule->line);
	else
		text_add(&place, "rule handle %" PRIu64 " in", rule->handle);
	text_add(&place, " chain %s %s %s", iptables ?: a->family, TEXT_ESCAPED(a->table),
		 TEXT_ESCAPED(chain));
	if (!fw_name_is_plain(a->table) || !fw_name_is_plain(chain))
		return;
	if (iptables)
		text_add(&TEXT(ret->command), "%s -t %s -vnL %s --line-numbers", iptables, a->table,
			 chain);
	else
		text_add(&TEXT(ret->command), "nft -a list chain %s %s %s", a->family, a->table,
			 chain);
	if (strlen(ret->command) == sizeof(ret->command) - 1)
		ret->command[0] = '\0'; /* the command may be truncated */
}

static void on_answer(void *arg, const struct fw_eval_answer *a)
{
	struct search *s = arg;
	const bool counts =
		s->chains == CHAINS_ALL || a->before_dnat == (s->chains == CHAINS_BEFORE_DNAT);

	/* Ignore Loden's own tables, because they enforce NetworkPolicies, and so drop on
	 * purpose. */
	if (!counts || text_begins(a->table, "loden"))
		return;
	if (a->verdict.result != FW_DROPS)
		s->has_doubt = true;
	else if (!s->drop->place[0])
		describe_drop(a, s->drop);
}

/* Returns whether these chains pass the packet. If a rule drops the packet, describes the rule in
 * `drop`, unless `drop` is already set. */
static bool passes(struct fw_eval *firewall, struct fw_packet packet, enum chains chains,
		   struct firewall_drop *drop)
{
	struct search s = {chains, drop};

	fw_eval_follow(firewall, &packet, on_answer, &s);
	return !drop->place[0] && !s.has_doubt;
}

/* ---- the child ---- */

static void on_connection(void *arg, const struct service_attempt *attempt)
{
	const struct firewall_check *c = arg;

	firewall_paths_add_connection(&c->ends, attempt, &c->verdicts->ports);
}

static void evaluate_port(struct fw_eval *firewall, const struct firewall_ends *ends,
			  struct published_port *port)
{
	struct fw_packet to_port = firewall_paths_to_port(ends, port);

	passes(firewall, to_port, CHAINS_BEFORE_DNAT, &port->drop);
	port->passes_before_dnat = !port->drop.place[0];
	passes(firewall, firewall_paths_to_pods(ends, port), CHAINS_AFTER_DNAT, &port->drop);
	to_port.nat = true;
	port->has_rule = fw_eval_result(firewall, &to_port) != FW_PASSES;
}

/* Evaluates the published ports. Their file is read each time, because users delete it after an
 * intended change. */
static void evaluate_ports(struct firewall_check *c, struct fw_eval *firewall)
{
	struct published_ports *ports = &c->verdicts->ports;
	char path[FILE_PATH_SIZE], old[FIREWALL_PATHS_FILE_SIZE] = "", new[sizeof(old)];

	(void)file_read(file_in_dir(c->state_dir, FIREWALL_PATHS_PORTS_FILE, path), old,
			sizeof(old), NULL);
	firewall_paths_parse_ports(old, ports);
	kube_proxy_list_translated(&c->ends.address, on_connection, c);
	for (size_t i = 0; i < ports->n; i++)
		evaluate_port(firewall, &c->ends, &ports->v[i]);
	firewall_paths_format_ports(ports, &TEXT(new));
	if (strcmp(old, new) != 0)
		(void)file_replace(path, new, NULL); /* the next evaluation tries again */
}

static int evaluate(void *arg, struct err *err)
{
	struct firewall_check *c = arg;
	struct firewall_verdicts *v = c->verdicts;
	uint8_t rx[NLSOCK_RX_BYTES];
	struct arena arena = {0};
	struct nlsock sock;
	struct fw_eval firewall = {&sock, &arena};
	const int r = fw_eval_open(&firewall, rx, err);

	if (r != 0)
		return r;
	if (c->ends.internet.lookup.unicast && !c->ends.internet.is_pod_link)
		v->passes_internet = passes(&firewall, firewall_paths_to_internet(&c->ends),
					    CHAINS_ALL, &v->internet);
	if (ip_is_set(&c->ends.address))
		evaluate_ports(c, &firewall);
	return 0;
}

/* ---- the agent ---- */

static void on_evaluated(void *arg, int code, const struct err *err _unused_)
{
	struct firewall_check *c = arg;

	c->earliest_ms = loop_now_ms(c->loop) + PAUSE_SHARE * (child_cpu_ms() - c->cpu_before_ms);
	if (code == 0)
		c->fn(c->arg, c->verdicts);
	firewall_check_close(c);
}

void firewall_check_begin(struct firewall_check *c, const struct firewall_ends *ends)
{
	if (c->child || loop_now_ms(c->loop) < c->earliest_ms)
		return;
	c->verdicts = mmap(NULL, sizeof(*c->verdicts), PROT_READ | PROT_WRITE,
			   MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (c->verdicts == MAP_FAILED)
		abort();
	c->ends = *ends;
	c->cpu_before_ms = child_cpu_ms();
	child_run(&(struct child_conf){c->loop, evaluate, on_evaluated, c}, &c->child);
}

void firewall_check_close(struct firewall_check *c)
{
	child_free(TAKE_PTR(c->child));
	if (c->verdicts)
		munmap(TAKE_PTR(c->verdicts), sizeof(*c->verdicts));
}
