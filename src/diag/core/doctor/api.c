/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the connection from this node's kubelet to the API server. */
#include <stdio.h>
#include <string.h>

#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"

#define CLOCK_LIMIT_S 60

/* Returns whether kubelet connects to the API server without a proxy. Only then do doctor's probes
 * take the same path as kubelet's requests. */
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

/* Returns whether `are` is true for the connection to each address of the API server. */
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

/* Returns whether the node's clock is after (`sign` = 1) or before (`sign` = -1) the certificate's
 * date named `limit`. The dates can be compared as text (diag/os/doctor/certificate.h). */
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
	/* The fix makes the node leave its cluster, which a control plane node must not do. */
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

/* Returns whether kubelet uses a proxy although the API server answers directly. It is no fault if
 * a node can reach the API server only through a proxy. */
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
	{FAULT_CLOCK_WRONG, clocks_differ},
	{FAULT_API_NAME_UNKNOWN, name_is_unknown},
	{FAULT_API_REFUSES, refuses},
	{FAULT_API_UNREACHABLE, is_unreachable},
	{FAULT_API_PACKETS_LOST, loses_packets},
	{FAULT_API_HALF_OPEN, is_half_open},
	{FAULT_API_SILENT, is_silent},
	{FAULT_API_CERTIFICATE_EXPIRED, certificate_has_expired},
	{FAULT_API_CERTIFICATE_TOO_NEW, certificate_is_not_valid_yet},
	{FAULT_API_CERTIFICATE_FOR_OTHERS, certificate_is_for_others},
	{FAULT_API_OF_ANOTHER_CLUSTER, signer_is_unknown},
	{FAULT_KUBELET_REFUSED, kubelet_is_refused},
	{FAULT_NODE_DELETED, node_was_deleted},
	{FAULT_KUBELET_USES_PROXY, proxy_is_needless},
};

const struct check_group doctor_api_checks = {checks, ARRAY_SIZE(checks)};
