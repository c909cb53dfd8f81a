/* SPDX-License-Identifier: Apache-2.0 */
/* Collects kubelet's settings, and what can prevent kubelet from running on this node. */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/certificate.h"
#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/kubelet.h"
#include "diag/os/node/client.h"
#include "diag/os/node/lookup.h"
#include "diag/wire/flags.h"
#include "os/file.h"
#include "wire/proxy.h"
#include "wire/server_url.h"

#define HEALTHZ_PORT 10248
#define HEALTHZ_MS   800

/* ---- files ---- */

/* Adds a fact that lists the swap devices and swap files. */
static void add_swaps(struct text *facts)
{
	char text[4096], names[FACT_VALUE_SIZE] = "", *rest;
	struct text t = TEXT(names);
	int r = file_read("/proc/swaps", text, sizeof(text), NULL);

	if (r < 0 && r != -ENOENT) {
		facts_unknown(facts, "/proc/swaps", strerror(-r));
		return;
	}
	if (r < 0) /* the file is missing if the kernel has no swap support */
		text[0] = '\0';
	strtok_r(text, "\n", &rest);
	for (char *line; (line = strtok_r(NULL, "\n", &rest));)
		text_add(&t, "%s%.*s", t.len ? " " : "", (int)strcspn(line, " \t"), line);
	facts_add(facts, "/proc/swaps", "%s", names[0] ? names : "none");
}

static void add_is_there(struct text *facts, const char *path)
{
	facts_add(facts, path, access(path, F_OK) == 0 ? "is there" : "none");
}

/* ---- kubelet's settings ---- */

/* Adds a kubelet setting as the fact `name`. The fact NAME/in holds where the setting comes from:
 * "flag", a file, or "none". Returns false if the setting is unknown. */
static bool add_setting(struct text *facts, const char *name, const struct kubelet *k,
			enum kubelet_config_key key)
{
	const struct kubelet_config_value *v = &k->settings.of[key];
	char place[FACT_NAME_SIZE];

	if (!v->text) {
		facts_unknown(facts, name, k->err.text);
		return false;
	}
	facts_add(facts, name, "%s", *v->text ? v->text : "none");
	snprintf(place, sizeof(place), "%s/in", name);
	facts_add(facts, place, "%s", v->file ? FACT_WORD(v->file) : v->by_flag ? "flag" : "none");
	return true;
}

/* Adds the node's nameservers, which kubelet gives to pods with `dnsPolicy: Default`, such as
 * CoreDNS. */
static void add_nameservers(struct text *facts, const struct kubelet *k)
{
	const char *path = k->settings.of[KUBELET_CONFIG_RESOLV_CONF].text;
	struct resolv_conf conf;
	size_t n = 0;

	if (!add_setting(facts, "kubelet/resolv-conf", k, KUBELET_CONFIG_RESOLV_CONF))
		return;
	if (!resolv_conf_read(path, &conf) && *path) {
		facts_unknown(facts, "kubelet/nameserver/", "the file cannot be read");
		return;
	}
	for (; n < RESOLV_CONF_SERVERS_MAX && conf.servers[n][0]; n++)
		facts_add(facts, FACT_NAME("kubelet/nameserver/%zu", n + 1), "%s", conf.servers[n]);
	facts_add(facts, "kubelet/nameserver/", "%zu", n);
}

/* Adds the name that kubelet uses for its Node object. */
static void add_name(struct text *facts, const struct kubelet *k)
{
	char *const *args = k->of.kubelet.args;
	const char *set = flags_value(args, "hostname-override");
	const char *cloud = flags_value(args, "cloud-provider");
	char host[256] = "";

	if (cloud && *cloud && strcmp(cloud, "external") != 0) {
		facts_unknown(facts, "kubelet/name", "the cloud provider names the node");
		return;
	}
	if (set && *set)
		(void)text_copy(host, sizeof(host), set);
	else
		gethostname(host, sizeof(host) - 1);
	for (char *c = host; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	facts_add(facts, "kubelet/name", "%s", host);
	facts_add(facts, "kubelet/name/in", set && *set ? "flag" : "none");
}

/* Adds a fact about whether kubelet would use a proxy to reach its API server. */
static void add_proxy(struct text *facts, const struct kubelet *k)
{
	const char *variable = NULL;
	struct proxy_target to;
	struct server_url u;

	if (k->conf.proxy_url[0]) {
		facts_add(facts, "kubelet/proxy", "proxy-url");
		return;
	}
	if (!k->of.kubelet.process.pid || !k->of.kubelet.environment[0] ||
	    server_url_parse(k->conf.server, "", &u, NULL) < 0) {
		facts_unknown(facts, "kubelet/proxy", "no process of kubelet can be read");
		return;
	}
	to = (struct proxy_target){u.host, u.ip, u.port ? u.port : 443, true};
	variable = proxy_variable(k->of.kubelet.environment, &to);
	facts_add(facts, "kubelet/proxy", "%s", variable ? variable : "none");
}

/* Queries kubelet's /healthz. If kubelet's files cannot be read, the default port is used: kubelet
 * cannot start without its files, and the failed query then reveals the problem. */
static void add_health(struct text *facts, const struct kubelet *k)
{
	const char *address = k->settings.of[KUBELET_CONFIG_HEALTHZ_ADDRESS].text;
	const char *port = k->settings.of[KUBELET_CONFIG_HEALTHZ_PORT].text;
	const long number = port ? strtol(port, NULL, 0) : HEALTHZ_PORT;
	struct ip ip;

	if (number <= 0 || number > UINT16_MAX)
		facts_unknown(facts, "kubelet/healthz", "kubelet's healthzPort is off");
	else if (address && ip_parse(address, &ip) && !ip_is_any(&ip) &&
		 strcmp(address, "127.0.0.1") != 0)
		facts_unknown(facts, "kubelet/healthz", "kubelet does not listen on 127.0.0.1");
	else
		client_http(facts, "kubelet/healthz", (uint16_t)number, "/healthz", HEALTHZ_MS);
}

void collect_cluster(struct text *facts)
{
	struct kubelet k;
	struct arena a;
	struct err err;
	int r;

	arena_init(&a, 0);
	r = kubelet_read(&a, &k, &err);
	if (r == KUBELET_NONE) {
		facts_add(facts, "kubelet/kubeconfig", "none");
		return;
	}
	if (r < 0) {
		facts_unknown(facts, "kubelet/kubeconfig", err.text);
		return;
	}
	facts_add(facts, "kubelet/kubeconfig", "%s server %s", k.of.kubeconfig, k.conf.server);
	facts_add(facts, "kubelet/service", "%s", k.of.service);
	certificate_clock(facts);
	kubelet_identity(&k, &a, facts);
	add_swaps(facts);
	add_is_there(facts, "/run/systemd/resolve/resolv.conf");
	add_setting(facts, "kubelet/fail-swap-on", &k, KUBELET_CONFIG_FAIL_SWAP_ON);
	add_name(facts, &k);
	add_proxy(facts, &k);
	add_nameservers(facts, &k);
	add_health(facts, &k);
}
