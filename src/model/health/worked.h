/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_WORKED_H
#define MODEL_HEALTH_WORKED_H
/* Records what has ever worked on this node. A later failure of it is a fault, whereas something
 * that has never worked may be disabled on purpose. Each record is an empty file in the run
 * directory (docs/design/stored.md). */

#include "base/base.h"

enum worked_id {
	WORKED_SERVICES,
	WORKED_CLUSTER_LOCAL,  /* the default cluster domain, cluster.local, has resolved */
	WORKED_OUTSIDE_NAMES,  /* a query for an outside name was answered, even by NXDOMAIN */
	WORKED_OUTSIDE_RECORD, /* a query for an outside name has returned the name's record */
	WORKED_OUTSIDE_ADDRESS,
	WORKED_DEFAULT_ROUTE,
	WORKED_INTERNET_RULES, /* the firewall has passed pods' connections to the internet */
	/* The health check of kube-proxy has passed. Only this record is lost at a reboot. */
	WORKED_KUBE_PROXY,
	WORKED__COUNT,
};

struct worked {
	const char *run_dir;
	bool has[WORKED__COUNT];
};

static inline const char *worked_file(enum worked_id id)
{
	static const char *const names[WORKED__COUNT] = {
		[WORKED_SERVICES] = "worked-services",
		[WORKED_CLUSTER_LOCAL] = "worked-cluster-local",
		[WORKED_OUTSIDE_NAMES] = "worked-outside-names",
		[WORKED_OUTSIDE_RECORD] = "worked-outside-record",
		[WORKED_OUTSIDE_ADDRESS] = "worked-outside-address",
		[WORKED_DEFAULT_ROUTE] = "worked-default-route",
		[WORKED_INTERNET_RULES] = "worked-internet-rules",
		[WORKED_KUBE_PROXY] = "worked-kube-proxy",
	};

	return names[id];
}

#endif
