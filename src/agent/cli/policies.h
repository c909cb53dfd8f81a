/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CLI_POLICIES_H
#define AGENT_CLI_POLICIES_H
/* What commands know about NetworkPolicies. They ask the API server themselves: the agent watches
 * only what its own pods need, and nothing while no policy exists. */

#include "agent/kube/ask.h"
#include "core/netpol/mistakes.h"

struct policies {
	struct arena arena;
	struct store store, host_pods;
	struct netpol_service *services;
	size_t n_services, room_services;
	/* Set before policies_load(): the pods at the ends of these are read. */
	const struct review_flow *flows;
	size_t n_flows;
	enum netpol_mode mode; /* when they were read */
	bool profiles; /* the same: also a pod of each profile, host_pods and the Services */
};

/* 0 or -errno. */
int policies_load(struct policies *p, const struct opts *o, struct err *err);
void policies_fini(struct policies *p);
/* For mistakes_find(). It needs `profiles`. */
struct mistakes policies_mistakes(const struct policies *p, struct review *r);

/* The agent's mode; NETPOL_OFF also if no agent answers, or if it knows no policy and `any`. */
enum netpol_mode policies_mode(const struct opts *o, bool any);

/* Port 0 = a ping. */
struct netpol_flow policies_flow(const struct ip *from, const struct ip *to, uint16_t port,
				 bool udp);
/* For `loden why`. Returns what policies say about the connection; "" = nothing. */
const char *policies_explain(const struct opts *o, const struct netpol_flow *flow, struct arena *a,
			     bool *ret_denied);
/* For `loden doctor`: appends the mistakes in policies. */
void policies_check(const struct opts *o, struct findings *found, struct arena *a);

#endif
