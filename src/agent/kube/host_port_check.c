/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/host_port_check.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "os/child.h"
#include "os/file.h"
#include "os/nft/fw_eval.h"

#define LINE_BYTES  17
#define LIMIT_PORTS ((size_t)LIMIT_NODE_PODS * NODE_POD_HOST_PORTS * IPV__COUNT)
#define RULES_BYTES (LIMIT_PORTS * sizeof(struct host_port_rule))
#define PAUSE_MS    500
/* The pause after a check is this many times the check's CPU time. */
#define PAUSE_SHARE 500

struct host_port_check {
	struct loop *loop;
	struct node_pods *pods;
	void (*ask_status)(void *arg);
	void *arg;
	char path[FILE_PATH_SIZE];
	struct loop_watch *timer;
	struct child *child;
	struct host_port_rule *rules; /* shared with the child; NULL before the first check */
	bool is_hurried;	      /* a check was requested after the child started */
	uint64_t earliest_ms, cpu_before_ms;
};

static void load(struct host_port_check *c)
{
	uint8_t *bytes = NULL;
	size_t n = 0;

	if (file_load(c->path, LIMIT_PORTS * LINE_BYTES, &bytes, &n, NULL) != 0)
		return;
	for (size_t at = 0; at + LINE_BYTES <= n; at += LINE_BYTES)
		host_ports_restore(&c->pods->host_ports, strtoull((char *)bytes + at, NULL, 16));
	free(bytes);
}

/* Saves which host ports have had rules, if that has changed. Errors are ignored, because the next
 * agent then only lacks this list. */
static void save(const struct host_port_check *c, struct arena *a)
{
	const struct host_ports *ports = &c->pods->host_ports;
	const size_t size_bytes = (ports->all.n + 1) * LINE_BYTES + 1;
	struct text t = {.buf = arena_array(a, char, size_bytes), .size_bytes = size_bytes};
	char *old = arena_array(a, char, size_bytes);

	for (size_t i = 0; i < ports->all.n; i++) {
		if (host_ports_at(ports, i)->had_rule || c->rules[i].exists)
			text_add(&t, "%016" PRIx64 "\n", host_ports_at(ports, i)->id);
	}
	(void)file_read(c->path, old, size_bytes, NULL);
	if (strcmp(old, t.buf) != 0)
		file_replace(c->path, t.buf, NULL);
}

static void on_answer(void *arg, const struct fw_eval_answer *a)
{
	struct host_port_rule *ret = arg;
	const struct fw_verdict_rule *rule = a->verdict.rule;

	if (!a->diverts || ret->exists)
		return;
	ret->exists = true;
	if (rule && (text_begins(rule->chain, "CNI-DN-") || strcmp(a->table, "cni_hostport") == 0))
		ret->portmap_to = fw_verdict_dnat_target(&a->verdict);
}

/* Evaluates the NAT rules for the host ports. Runs in the child process. */
static int evaluate(void *arg, struct err *err)
{
	const struct host_port_check *c = arg;
	const struct host_ports *ports = &c->pods->host_ports;
	uint8_t rx[NLSOCK_RX_BYTES];
	struct arena arena = {0};
	struct nlsock sock;
	struct fw_eval firewall = {&sock, &arena};
	const int r = fw_eval_open(&firewall, rx, err);

	for (size_t i = 0; r == 0 && i < ports->all.n; i++) {
		const struct fw_packet packet = host_ports_packet(host_ports_at(ports, i));

		c->rules[i] = (struct host_port_rule){0};
		fw_eval_follow(&firewall, &packet, on_answer, &c->rules[i]);
	}
	if (r == 0)
		save(c, &arena);
	return r;
}

static void on_evaluated(void *arg, int code, const struct err *err _unused_)
{
	struct host_port_check *c = arg;
	const uint64_t now_ms = loop_now_ms(c->loop);
	uint64_t wait_ms = HOST_PORTS_EVERY_MS;

	if (code == 0)
		wait_ms = host_ports_judge(&c->pods->host_ports, c->rules, now_ms);
	c->earliest_ms = now_ms + PAUSE_MS + PAUSE_SHARE * (child_cpu_ms() - c->cpu_before_ms);
	loop_timer_at(c->timer, MAX(c->earliest_ms, c->is_hurried ? 0 : now_ms + wait_ms));
	if (c->ask_status)
		c->ask_status(c->arg);
}

static void on_time(void *arg)
{
	struct host_port_check *c = arg;

	if (!node_pods_list_host_ports(c->pods) || !c->pods->host_ports.all.n)
		return;
	if (!c->rules)
		c->rules = mmap(NULL, RULES_BYTES, PROT_READ | PROT_WRITE,
				MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (c->rules == MAP_FAILED)
		abort();
	c->is_hurried = false;
	c->cpu_before_ms = child_cpu_ms();
	child_run(&(struct child_conf){c->loop, evaluate, on_evaluated, c}, &c->child);
}

struct host_port_check *host_port_check_new(const struct source_conf *conf)
{
	struct host_port_check *c = MUST(calloc(1, sizeof(*c)));

	c->loop = conf->loop;
	c->pods = conf->own_pods;
	c->ask_status = conf->ask_status;
	c->arg = conf->arg;
	c->timer = loop_timer(c->loop, on_time, c);
	file_in_dir(conf->opts->state_dir, HOST_PORT_CHECK_NAME, c->path);
	load(c);
	return c;
}

void host_port_check_free(struct host_port_check *c)
{
	child_free(c->child);
	loop_watch_free(c->timer);
	if (c->rules)
		munmap(c->rules, RULES_BYTES);
	host_ports_fini(&c->pods->host_ports);
	free(c);
}

void host_port_check_hurry(struct host_port_check *c)
{
	c->is_hurried = true;
	if (!c->child)
		loop_timer_at(c->timer, c->earliest_ms);
}
