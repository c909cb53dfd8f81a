/* SPDX-License-Identifier: Apache-2.0 */
/* Checks for network managers that take over the interfaces of the pod network. */
#include <string.h>

#include "diag/core/doctor/check.h"

/* Returns whether the interface is the pod bridge, the overlay, or the interface of a pod. */
static bool is_of_pods(struct ask *a, const char *link)
{
	char bridge[FACT_VALUE_SIZE];
	struct fact f;

	return ask_is_our_link(a, link) || (facts_find(a->facts, FACT_NAME("link/%s", link), &f) &&
					    ask_is_our_link(a, fact_after(&f, "on", bridge)));
}

static bool networkd_takes_links(struct ask *a)
{
	const char *at = NULL, *file;
	struct fact f;

	while (ask_next(a, &at, "networkd/", &f)) {
		file = fact_rest(&f, "by");
		if (!file[0] || !is_of_pods(a, f.name + strlen("networkd/")))
			continue;
		ask_prove(a, &f);
		ask_fill(a, "link", f.name + strlen("networkd/"));
		ask_fill(a, "file", file);
		return true; /* one interface is enough to prove the fault */
	}
	return false;
}

/* Returns whether a DHCP client has given an address to an interface of the pod network. Loden's
 * addresses are permanent, and pod veths have no address. So a dynamic address comes from a DHCP
 * client. So does 169.254.x.x, which a client chooses if it finds no server. */
static bool has_leases(struct ask *a)
{
	const char *at = NULL;
	char link[FACT_VALUE_SIZE];
	struct fact f;

	while (ask_next(a, &at, "addr/", &f)) {
		if (!is_of_pods(a, fact_after(&f, "on", link)) ||
		    (!fact_has(&f, "dynamic") && !text_begins(f.name, "addr/169.254.")))
			continue;
		ask_prove(a, &f);
		ask_fill(a, "link", link);
		return true;
	}
	return false;
}

static bool dhcpcd_takes_links(struct ask *a)
{
	return has_leases(a) && ask_runs(a, "dhcpcd");
}

static bool network_manager_takes_links(struct ask *a)
{
	return has_leases(a) && !ask_runs(a, "dhcpcd") && ask_runs(a, "NetworkManager");
}

static const struct check checks[] = {
	{FAULT_NETWORKD_TAKES_POD_LINKS, networkd_takes_links, .fix = ""},
	{FAULT_DHCPCD_TAKES_POD_LINKS, dhcpcd_takes_links},
	{FAULT_NM_TAKES_POD_LINKS, network_manager_takes_links, .fix = ""},
};

const struct check_group doctor_managers_checks = {checks, ARRAY_SIZE(checks)};
