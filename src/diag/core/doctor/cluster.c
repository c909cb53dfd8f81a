/* SPDX-License-Identifier: Apache-2.0 */
/* Checks kubelet, and the problems on this node that can stop kubelet. */
#include "diag/core/doctor/cluster.h"

#include <stdio.h>
#include <string.h>

#include "diag/core/doctor/check.h"
#include "model/ip.h"

/* ---- for several checks ---- */

bool cluster_joined(struct ask *a)
{
	struct fact f;

	if (!ask_fact(a, "kubelet/kubeconfig", &f) || strcmp(f.value, "none") == 0)
		return false;
	if (a->values.n == 0 && ask_fact(a, "kubelet/service", &f)) {
		ask_fill(a, "service", f.value);
		ask_fill(a, "init", strcmp(f.value, "talos") == 0 ? "talos" : "systemd");
	}
	return true;
}

bool cluster_by_kubeadm(struct ask *a)
{
	struct fact f;

	return cluster_joined(a) && ask_fact(a, "kubelet/service", &f) &&
	       strcmp(f.value, "kubelet") == 0;
}

bool cluster_has_pod_network(const struct ask *a)
{
	const char *at = a->facts;
	struct fact f;

	return facts_next(&at, "/run/flannel/subnet.env/", &f);
}

bool cluster_is_expected(const struct ask *a)
{
	struct fact f;

	if (facts_find(a->facts, "kubelet/kubeconfig", &f) && strcmp(f.value, "none") != 0)
		return true;
	return !cluster_has_pod_network(a);
}

bool cluster_begins(struct ask *a, const char *name, const char *value)
{
	struct fact f;

	if (!ask_fact(a, name, &f) || !text_begins(f.value, value))
		return false;
	ask_prove(a, &f);
	return true;
}

const char *cluster_word(struct ask *a, const char *name, const char *word,
			 char ret[FACT_VALUE_SIZE])
{
	struct fact f;

	ret[0] = '\0';
	return ask_fact(a, name, &f) ? fact_after(&f, word, ret) : ret;
}

bool cluster_lacks(struct ask *a, const char *component)
{
	if (ask_runs(a, "k3s-server") || ask_runs(a, "k3s-agent") || ask_runs(a, "kubelite"))
		return false;
	return !ask_runs(a, component) && !a->missing.len;
}

/* ---- does kubelet run? ---- */

static bool is_down(struct ask *a)
{
	return cluster_joined(a) && cluster_begins(a, "kubelet/healthz", "refused") &&
	       cluster_lacks(a, "kubelet");
}

static bool is_ill(struct ask *a)
{
	struct fact f;

	if (!cluster_joined(a) || !ask_fact(a, "kubelet/healthz", &f) ||
	    (!text_begins(f.value, "silent") && f.value[0] != '5'))
		return false;
	ask_prove(a, &f);
	return true;
}

/* Sets {in} to the origin of a kubelet setting: "file", "flag" or "none". For a file, {file} is its
 * path. */
static void name_place(struct ask *a, const char *setting)
{
	struct fact f = {.value = "none"};

	facts_find(a->facts, setting, &f);
	ask_fill(a, "in", f.value[0] == '/' ? "file" : f.value);
	ask_fill(a, "file", f.value);
}

static bool refuses_swap(struct ask *a)
{
	struct fact swaps;

	if (!cluster_by_kubeadm(a) || !ask_fact(a, "/proc/swaps", &swaps) ||
	    strcmp(swaps.value, "none") == 0 || !ask_is(a, "kubelet/fail-swap-on", "true"))
		return false;
	ask_prove(a, &swaps);
	name_place(a, "kubelet/fail-swap-on/in");
	return true;
}

static bool swap_stops_it(struct ask *a)
{
	/* Test the health endpoint instead of the process. systemd keeps restarting kubelet, so the
	 * process may exist for a moment. */
	return refuses_swap(a) && cluster_begins(a, "kubelet/healthz", "refused");
}

static bool swap_will_stop_it(struct ask *a)
{
	return refuses_swap(a) && cluster_begins(a, "kubelet/healthz", "200");
}

static bool certificate_has_expired(struct ask *a)
{
	char text[FACT_VALUE_SIZE];
	struct fact cert, clock;

	if (!cluster_joined(a) || !ask_fact(a, "kubelet/certificate", &cert) ||
	    !ask_fact(a, "clock", &clock) ||
	    strcmp(fact_after(&cert, "until", text), clock.value) >= 0)
		return false;
	ask_prove(a, &cert);
	ask_prove(a, &clock);
	ask_fill(a, "who", fact_after(&cert, "of", text));
	return true;
}

/* ---- does kubelet's configuration fit the node? ---- */

static bool was_renamed(struct ask *a)
{
	static const char prefix[] = "system:node:";
	char who[FACT_VALUE_SIZE];
	struct fact cert, name;

	if (!cluster_by_kubeadm(a) || !ask_fact(a, "kubelet/certificate", &cert) ||
	    !ask_fact(a, "kubelet/name", &name))
		return false;
	fact_after(&cert, "of", who);
	if (!text_begins(who, prefix) || strcmp(who + strlen(prefix), name.value) == 0)
		return false;
	ask_prove(a, &cert);
	ask_prove(a, &name);
	ask_fill(a, "old", who + strlen(prefix));
	ask_fill(a, "new", name.value);
	name_place(a, "kubelet/name/in");
	return true;
}

/* Returns whether kubelet gives pods the stub resolver of systemd-resolved as a nameserver. In the
 * CoreDNS pod, that loopback address is CoreDNS itself. */
static bool dns_asks_itself(struct ask *a)
{
	const char *at = NULL;
	struct fact path, server;

	if (!cluster_by_kubeadm(a) || !ask_fact(a, "kubelet/resolv-conf", &path))
		return false;
	while (ask_next(a, &at, "kubelet/nameserver/", &server)) {
		if (strcmp(server.value, "127.0.0.53") != 0 &&
		    strcmp(server.value, "127.0.0.54") != 0)
			continue;
		ask_prove(a, &path);
		ask_prove(a, &server);
		name_place(a, "kubelet/resolv-conf/in");
		return ask_is(a, "/run/systemd/resolve/resolv.conf", "is there");
	}
	return false;
}

/* ---- does this node learn about other nodes? ---- */

static bool source_is_silent(struct ask *a)
{
	struct fact source;

	if (!ask_fact(a, "agent/source", &source) || strcmp(source.value, "none") == 0)
		return false;
	ask_prove(a, &source);
	ask_fill(a, "problem", source.value);
	ask_fill(a, "server",
		 facts_find(a->facts, "agent/source/unreached", &source) ? "unreachable"
									 : "other errors");
	return true;
}

static const struct check checks[] = {
	{FAULT_SOURCE_UNAVAILABLE, source_is_silent},
	{FAULT_SWAP_STOPS_KUBELET, swap_stops_it},
	{FAULT_SWAP_ON, swap_will_stop_it},
	{FAULT_KUBELET_CERTIFICATE_EXPIRED, certificate_has_expired},
	{FAULT_KUBELET_NOT_RUNNING, is_down},
	{FAULT_KUBELET_SILENT, is_ill},
	{FAULT_NODE_RENAMED, was_renamed},
	{FAULT_DNS_ASKS_ITSELF, dns_asks_itself},
};

const struct check_group doctor_cluster_checks = {checks, ARRAY_SIZE(checks)};
