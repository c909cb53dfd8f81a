/* SPDX-License-Identifier: Apache-2.0 */
/* kubelet, and what can stop it on this node. */
#include "diag/core/doctor/cluster.h"

#include <stdio.h>
#include <string.h>

#include "diag/core/doctor/check.h"
#include "model/ip.h"

#define NOT_READY "This node becomes NotReady, and Services send nothing to its pods any more"

/* ---- for several checks ---- */

bool cluster_joined(struct ask *a)
{
	struct fact f;

	if (!ask_fact(a, "kubelet/kubeconfig", &f) || strcmp(f.value, "none") == 0)
		return false;
	if (a->n_words == 0 && ask_fact(a, "kubelet/service", &f)) {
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

/* Sets {in} to where a kubelet setting comes from ("file", "flag" or "none"), and {file} to the
 * path of that file. */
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
	/* systemd keeps restarting kubelet, so its process may exist for a moment. */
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

/* ---- does it fit its surroundings? ---- */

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

/* ---- does this node learn of others? ---- */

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

/* The fix that changes a kubelet setting. It needs the words that name_place() sets. */
#define SET(key, flag, value)                                                           \
	"{in=file}loden edit {file} kubelet " key " " value "\n"                        \
	"{in=flag}# change kubelet's flag to --" flag "=" value ". Its flags are in:\n" \
	"{in=none}# give kubelet the flag --" flag "=" value ". Its flags are in:\n"    \
	"{in=flag}systemctl cat kubelet\n"                                              \
	"{in=none}systemctl cat kubelet\n"                                              \
	"{in=flag}# then: systemctl daemon-reload; systemctl restart kubelet\n"         \
	"{in=none}# then: systemctl daemon-reload; systemctl restart kubelet\n"         \
	"{in=file}systemctl restart kubelet"
#define ALLOW_SWAP   "# let kubelet run with swap:\n" SET("failSwapOn", "fail-swap-on", "false")
#define USE_RESOLVED SET("resolvConf", "resolv-conf", "/run/systemd/resolve/resolv.conf")

static const struct check checks[] = {
	{
		.id = "source-silent",
		.severity = SEVERITY_FAULT,
		.after = "uplink-no-carrier open-connections-dropped api-name-unknown api-refuses "
			 "api-unreachable api-packets-lost api-half-open api-silent "
			 "api-certificate-expired api-certificate-too-new service-address-dead",
		.found = source_is_silent,
		.cause = "This node receives no cluster updates: {problem}",
		.effect = "Pods here do not reach nodes that are new, or have another subnet now",
		.remedy = "{server=unreachable}# start that server, or make it reachable "
			  "from this node\n"
			  "{server=other errors}# if the token is refused (401), delete this "
			  "node's agent pod, or renew its kubeconfig.\n"
			  "{server=other errors}# For other errors, check that server and its log",
	},
	{
		.id = "swap-stops-kubelet",
		.severity = SEVERITY_BROKEN,
		.found = swap_stops_it,
		.cause = "kubelet does not start, because swap is on",
		.effect = NOT_READY,
		.remedy = ALLOW_SWAP,
	},
	{
		.id = "swap-on",
		.severity = SEVERITY_RISK,
		.found = swap_will_stop_it,
		.cause = "Swap is on, and kubelet does not start with swap",
		.effect = "kubelet still runs, but after a restart it will not",
		.remedy = ALLOW_SWAP,
	},
	{
		.id = "kubelet-certificate-expired",
		.severity = SEVERITY_BROKEN,
		.after = "clock-wrong",
		.found = certificate_has_expired,
		.cause = "kubelet's certificate has expired",
		.effect = NOT_READY,
		.remedy = "{service=kubelet}# on a control plane node:\n"
			  "{service=kubelet}kubeadm kubeconfig user --org=system:nodes "
			  "--client-name={who} >kubelet-loden.conf\n"
			  "{service=kubelet}# copy that file to this node, as "
			  "/etc/kubernetes/kubelet.conf, then:\n" CLUSTER_RESTART,
	},
	{
		.id = "kubelet-not-running",
		.severity = SEVERITY_BROKEN,
		.after = "swap-stops-kubelet kubelet-certificate-expired "
			 "runtime-down containerd-without-cri disk-full disk-read-only",
		.found = is_down,
		.cause = "kubelet is not running",
		.effect = NOT_READY,
		.remedy = "{init=systemd}systemctl enable --now {service}\n"
			  "{init=talos}talosctl service kubelet start\n"
			  "# if it exits again, check its log:\n"
			  "{init=systemd}journalctl -u {service} -n 30 --no-pager\n"
			  "{init=talos}talosctl logs kubelet --tail 30",
	},
	{
		.id = "kubelet-silent",
		.severity = SEVERITY_FAULT,
		.after = "runtime-down containerd-without-cri disk-slow memory-short",
		.found = is_ill,
		.cause = "kubelet is running, but fails its health check",
		.effect = "No pod starts or terminates here, and soon this node is NotReady",
		.remedy = CLUSTER_RESTART,
	},
	{
		.id = "node-renamed",
		.severity = SEVERITY_FAULT,
		.found = was_renamed,
		.cause = "This machine is now called {new}, but the cluster knows it as {old}",
		.effect = "kubelet may not write to a Node of another name, so this node becomes "
			  "NotReady",
		.remedy = "{in=none}hostnamectl set-hostname {old}\n"
			  "{in=none}systemctl restart kubelet\n"
			  "{in=flag}# change kubelet's flag to --hostname-override={old},\n"
			  "{in=flag}# and restart kubelet. Its flags are in:\n"
			  "{in=flag}systemctl cat kubelet",
	},
	{
		.id = "dns-asks-itself",
		.severity = SEVERITY_RISK,
		.found = dns_asks_itself,
		.cause = "kubelet gives pods the nameserver 127.0.0.53, which only this node can "
			 "reach",
		.effect = "If CoreDNS runs on this node, it forwards queries to itself, and exits "
			  "with \"Loop detected\"",
		.remedy = USE_RESOLVED "\n# on a machine with kubectl:\n"
				       "kubectl -n kube-system rollout restart deployment coredns",
	},
};

const struct check_group doctor_cluster_checks = {"cluster", checks, ARRAY_SIZE(checks)};
