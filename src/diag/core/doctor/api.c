/* SPDX-License-Identifier: Apache-2.0 */
/* The API server, as this node's kubelet reaches it. */
#include <stdio.h>
#include <string.h>

#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"

#define CLOCK_LIMIT_S 60

#define CUT_OFF	  "kubelet cannot reach the API server, so this node becomes NotReady"
#define SET_CLOCK "timedatectl\n# if its NTP service is not active: timedatectl set-ntp true"

/* Does kubelet go there directly? Then what we meet is what it meets. */
static bool is_direct(struct ask *a)
{
	struct fact f;

	return cluster_joined(a) && (!facts_find(a->facts, "kubelet/proxy", &f) ||
				     f.value[0] == '?' || strcmp(f.value, "none") == 0);
}

/* ---- name and connection ---- */

static bool name_is_unknown(struct ask *a)
{
	char host[FACT_VALUE_SIZE];
	struct fact f;

	if (!is_direct(a) || !ask_fact(a, "api/name", &f) || !fact_has(&f, "not"))
		return false;
	ask_prove(a, &f);
	snprintf(host, sizeof(host), "%.*s", (int)strcspn(f.value, " "), f.value);
	ask_fill(a, "host", host);
	return true;
}

/* Is this so at all its addresses? */
static bool all_connections(struct ask *a, bool (*are)(const struct fact *f))
{
	const char *at = NULL;
	struct fact f;
	size_t n = 0;

	while (ask_next(a, &at, "api/connect/", &f)) {
		if (!are(&f))
			return false;
		ask_prove(a, &f);
		ask_fill(a, "address", f.name + strlen("api/connect/"));
		n++;
	}
	return n > 0;
}

static bool is_refused(const struct fact *f)
{
	return strcmp(f->value, "refused") == 0;
}

static bool is_lost(const struct fact *f)
{
	return text_begins(f->value, "silent") || text_begins(f->value, "unreachable");
}

static bool refuses(struct ask *a)
{
	return is_direct(a) && all_connections(a, is_refused);
}

static bool is_unreachable(struct ask *a)
{
	return is_direct(a) && all_connections(a, is_lost);
}

/* ---- TLS ---- */

static bool loses_packets(struct ask *a)
{
	struct fact f, link;

	if (!is_direct(a) || !ask_fact(a, "api/tls", &f) || !fact_has(&f, "missing") ||
	    !ask_fact(a, "api/link", &link))
		return false;
	ask_prove(a, &f);
	ask_fill(a, "link", link.value);
	return true;
}

static bool is_half_open(struct ask *a)
{
	struct fact f;

	if (!is_direct(a) || !ask_fact(a, "api/tls", &f) || !fact_has(&f, "received"))
		return false;
	ask_prove(a, &f);
	return true;
}

static bool is_silent(struct ask *a)
{
	struct fact f;

	if (!is_direct(a) || !ask_fact(a, "api/tls", &f) || strcmp(f.value, "answered") == 0 ||
	    fact_has(&f, "missing") || fact_has(&f, "received"))
		return false;
	ask_prove(a, &f);
	return true;
}

/* Dates sort as text (diag/os/doctor/certificate.h). */
static bool is_outside(struct ask *a, const char *limit, int sign)
{
	char date[FACT_VALUE_SIZE];
	struct fact cert, clock;

	if (!is_direct(a) || !ask_fact(a, "api/certificate", &cert) ||
	    !ask_fact(a, "clock", &clock) ||
	    strcmp(clock.value, fact_after(&cert, limit, date)) * sign <= 0)
		return false;
	ask_prove(a, &cert);
	ask_prove(a, &clock);
	return true;
}

static bool certificate_has_expired(struct ask *a)
{
	return is_outside(a, "until", 1);
}

static bool certificate_is_not_valid_yet(struct ask *a)
{
	return is_outside(a, "from", -1);
}

static bool certificate_is_for_others(struct ask *a)
{
	char host[FACT_VALUE_SIZE];
	struct fact f, cert;

	if (!is_direct(a) || !cluster_by_kubeadm(a) || !ask_fact(a, "api/certificate-host", &f) ||
	    !fact_has(&f, "missing") || !ask_fact(a, "api/certificate", &cert))
		return false;
	snprintf(host, sizeof(host), "%.*s", (int)strcspn(f.value, " "), f.value);
	ask_fill(a, "host", host);
	ask_prove(a, &cert);
	return true;
}

static bool signer_is_unknown(struct ask *a)
{
	struct fact f;

	if (!is_direct(a) || !cluster_by_kubeadm(a) ||
	    !ask_is(a, "api/certificate-signer", "unknown"))
		return false;
	/* A control plane node must not be told to leave its cluster. */
	if (ask_runs(a, "kube-apiserver") || ask_runs(a, "etcd") || a->missing.len)
		return false;
	if (ask_fact(a, "kubelet/kubeconfig", &f))
		ask_prove(a, &f);
	return true;
}

/* ---- answers ---- */

static bool is_far(long long s)
{
	return s > CLOCK_LIMIT_S || s < -CLOCK_LIMIT_S;
}

static bool clocks_differ(struct ask *a)
{
	struct fact here, there;

	if (!is_direct(a) || !ask_fact(a, "api/date", &there) || !ask_fact(a, "clock", &here) ||
	    !is_far(text_unix_time(here.value) - text_unix_time(there.value)))
		return false;
	ask_prove(a, &here);
	ask_prove(a, &there);
	return true;
}

static bool kubelet_is_refused(struct ask *a)
{
	char who[FACT_VALUE_SIZE];

	if (!is_direct(a) || !cluster_by_kubeadm(a) || !cluster_begins(a, "api/node", "401"))
		return false;
	ask_fill(a, "who", cluster_word(a, "kubelet/certificate", "of", who));
	return true;
}

static bool node_was_deleted(struct ask *a)
{
	return is_direct(a) && cluster_begins(a, "api/node", "404");
}

/* Some nodes have no other way: it must be needless. */
static bool proxy_is_needless(struct ask *a)
{
	struct fact f;

	if (!cluster_by_kubeadm(a) || !ask_fact(a, "kubelet/proxy", &f) ||
	    strcmp(f.value, "none") == 0 || strcmp(f.value, "proxy-url") == 0 ||
	    !ask_is(a, "api/tls", "answered"))
		return false;
	ask_prove(a, &f);
	ask_fill(a, "variable", f.value);
	return true;
}

static const struct check checks[] = {
	{
		.id = "clock-wrong",
		.severity = SEVERITY_RISK,
		.after = "clock-not-kept time-servers-silent",
		.found = clocks_differ,
		.cause = "The clocks of this node and of the API server differ",
		.effect = "Certificates and tokens are refused: they seem too old or too new",
		.remedy =
			"# synchronize the clocks of this node and the control plane:\n" SET_CLOCK,
	},
	{
		.id = "api-name-unknown",
		.severity = SEVERITY_BROKEN,
		.after = "uplink-no-carrier",
		.found = name_is_unknown,
		.cause = "This node cannot resolve {host}, its API server",
		.effect = CUT_OFF,
		.remedy = "# the nameservers of this node, and what they answer:\n"
			  "cat /etc/resolv.conf\n"
			  "getent hosts {host}\n"
			  "# if they do not know it, add {host} with its address to /etc/hosts",
	},
	{
		.id = "api-refuses",
		.severity = SEVERITY_BROKEN,
		.found = refuses,
		.cause = "The API server at {address} refuses connections",
		.effect = CUT_OFF,
		.remedy = "# on that machine, see why it exited; with k3s: journalctl -u k3s -n "
			  "20\n"
			  "crictl logs --tail 20 \"$(crictl ps -a -q --name kube-apiserver | head "
			  "-n 1)\"",
	},
	{
		.id = "api-unreachable",
		.severity = SEVERITY_BROKEN,
		.after = "uplink-no-carrier kube-firewall-damaged ufw-off-but-drops "
			 "open-connections-dropped",
		.found = is_unreachable,
		.cause = "Nothing answers at {address}, the address of the API server",
		.effect = CUT_OFF,
		.remedy = "# on that machine: check its addresses, and that its firewall allows "
			  "the port\n"
			  "ip -br address\n"
			  "nft list ruleset",
	},
	{
		.id = "api-packets-lost",
		.severity = SEVERITY_BROKEN,
		.found = loses_packets,
		.cause = "Large packets from the API server do not reach this node",
		.effect = CUT_OFF,
		.remedy = "ip link show dev {link}\n"
			  "# a hop on the path has a smaller MTU than this interface. Make them "
			  "equal\n"
			  "# in this node's network configuration",
	},
	{
		.id = "api-half-open",
		.severity = SEVERITY_BROKEN,
		.after = "open-connections-dropped",
		.found = is_half_open,
		.cause = "Connections to the API server are established, but no data from this "
			 "node arrives",
		.effect = CUT_OFF,
		.remedy = "# a firewall accepts new connections, and drops what follows: let it "
			  "accept established ones.\n"
			  "# Check the API server's machine, and firewalls in between",
	},
	{
		.id = "api-silent",
		.severity = SEVERITY_BROKEN,
		.after = "disk-slow memory-short",
		.found = is_silent,
		.cause = "The API server accepts connections, but does not answer",
		.effect = CUT_OFF,
		.remedy = "# on its machine: check for CPU, memory or I/O pressure\n"
			  "head /proc/pressure/*\n"
			  "# if this address is a load balancer, check its backends",
	},
	{
		.id = "api-certificate-expired",
		.severity = SEVERITY_BROKEN,
		.after = "clock-wrong",
		.found = certificate_has_expired,
		.cause = "The API server's certificate has expired",
		.effect = CUT_OFF,
		.remedy = "# on each control plane node; with k3s, only restart k3s:\n"
			  "kubeadm certs renew all\n"
			  "crictl stop $(crictl ps -q --name "
			  "'^(etcd|kube-(apiserver|controller-manager|scheduler))$')",
	},
	{
		.id = "api-certificate-too-new",
		.severity = SEVERITY_BROKEN,
		.after = "clock-wrong",
		.found = certificate_is_not_valid_yet,
		.cause = "By this node's clock, the API server's certificate is not valid yet",
		.effect = CUT_OFF,
		.remedy = SET_CLOCK,
	},
	{
		.id = "api-certificate-for-others",
		.severity = SEVERITY_BROKEN,
		.found = certificate_is_for_others,
		.cause = "The API server's certificate is not valid for {host}, the name that "
			 "kubelet uses",
		.effect = CUT_OFF,
		.remedy = "# on the machine of the API server:\n"
			  "mv /etc/kubernetes/pki/apiserver.crt /etc/kubernetes/pki/apiserver.key "
			  "\"$(mktemp -d /root/loden-XXXXXX)\" && "
			  "kubeadm init phase certs apiserver --apiserver-cert-extra-sans={host} "
			  "--service-cidr=\"$(sed -n 's/.*--service-cluster-ip-range=//p' "
			  "/etc/kubernetes/manifests/kube-apiserver.yaml)\" && "
			  "crictl stop $(crictl ps -q --name kube-apiserver)",
	},
	{
		.id = "api-of-another-cluster",
		.severity = SEVERITY_BROKEN,
		.found = signer_is_unknown,
		.cause = "The API server belongs to a different cluster: an unknown CA signed its "
			 "certificate",
		.effect = CUT_OFF,
		.remedy =
			"# on a control plane node:\n"
			"kubeadm token create --print-join-command\n"
			"# if this is a worker that should join that cluster, run: kubeadm reset\n"
			"# That deletes the pods of this node.\n"
			"# Then run, here, the command that was printed there",
	},
	{
		.id = "kubelet-refused",
		.severity = SEVERITY_BROKEN,
		.after = "clock-wrong kubelet-certificate-expired "
			 "api-of-another-cluster",
		.found = kubelet_is_refused,
		.cause = "The API server does not accept kubelet's certificate",
		.effect = CUT_OFF,
		.remedy = "# on a control plane node:\n"
			  "kubeadm kubeconfig user --org=system:nodes --client-name={who} "
			  ">kubelet-loden.conf\n"
			  "# copy that file to this node, as /etc/kubernetes/kubelet.conf, then:\n"
			  "systemctl restart kubelet",
	},
	{
		.id = "node-deleted",
		.severity = SEVERITY_BROKEN,
		.found = node_was_deleted,
		.cause = "The cluster has no Node for this machine: it was deleted",
		.effect = "No pods start here, and those that run are not in the cluster's network",
		.remedy = "# kubelet registers it again when it starts:\n" CLUSTER_RESTART,
	},
	{
		.id = "kubelet-uses-proxy",
		.severity = SEVERITY_RISK,
		.found = proxy_is_needless,
		.cause = "kubelet talks to the API server through the HTTP proxy of {variable}",
		.effect = "The proxy is not needed, and if it fails, this node becomes NotReady",
		.remedy = "mkdir -p /etc/systemd/system/kubelet.service.d\n"
			  "printf '[Service]\\nUnsetEnvironment=HTTPS_PROXY https_proxy\\n' "
			  ">/etc/systemd/system/kubelet.service.d/90-loden-no-proxy.conf\n"
			  "systemctl daemon-reload\n"
			  "systemctl restart kubelet",
	},
};

const struct check_group doctor_api_checks = {"API server", checks, ARRAY_SIZE(checks)};
