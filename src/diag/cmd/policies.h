/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_POLICIES_H
#define DIAG_CMD_POLICIES_H
/* Loads NetworkPolicies and related objects for commands. Commands query the API server themselves,
 * because the agent watches only what its own pods need, and nothing while no policy exists. */

#include "agent/netpol/traffic.h"
#include "diag/cmd/kube_ask.h"
#include "diag/core/netpol/mistakes.h"
#include "diag/core/suggest/templates.h"
#include "diag/core/why/outcome.h"

struct policies {
	struct arena arena;
	struct store store, host_pods;
	struct netpol_service *services;
	size_t n_services, room_services;
	struct cidr subnet[IPV__COUNT];
	char routers[NETPOL_ROUTERS_SIZE];
	struct traffic_packets packets;
	/* A Bloom filter of the addresses and namespaces whose objects are loaded. */
	uint8_t *needed;
	/* The endpoints of the Service "kubernetes". They are loaded only if `profiles` is set and
	 * a check needs them. */
	struct netpol_flow api_servers[LIMIT_MISTAKES_API_SERVERS];
	size_t n_api_servers;
	/* Hashes of the namespaces that are being deleted; needs `profiles`. */
	struct index terminating;
	/* policies_load() sets `cluster_mode`. The caller sets `enforces_tiers`, `only` and
	 * `profiles` before calling it. */
	enum netpol_mode cluster_mode; /* the agent's effective mode */
	/* Judge ClusterNetworkPolicies as enforced, even if the agent only audits them. */
	bool enforces_tiers;
	const struct netpol_flow *only; /* the only connection that will be judged; NULL = any */
	/* In addition, load all policies, all Services, one pod of each profile, and
	 * `host_pods`. */
	bool profiles;
};

/* Reads this node's subnets, and gets the denied packets from the agent. */
void policies_begin(struct policies *p, const struct opts *o);
/* Makes policies_load() keep the source pod and the destination pod of this flow, with their
 * namespaces and the policies of those namespaces. This node's pods are kept as well, unless `only`
 * is set. */
void policies_need(struct policies *p, const struct netpol_flow *f);
void policies_need_namespace(struct policies *p, const char *name);
bool policies_can_judge(const struct policies *p, const struct netpol_flow *f);
/* Lists the needed objects from the API server into the store. Returns 0 or -errno. */
int policies_load(struct policies *p, const struct opts *o, struct err *err);
/* Lists all Pods, including terminated ones, and adds them to `t`. Returns 0 or -errno. */
int policies_load_templates(struct templates *t, struct flow_history *h, const struct opts *o,
			    struct err *err);
/* Returns -EADDRINUSE if two Pods have the source or destination address of `f`, and their Node's
 * annotation does not show which Pod owns the address. If `f` is NULL, all addresses are
 * checked. */
int policies_check_addresses(const struct policies *p, const struct netpol_flow *f,
			     struct err *err);
void policies_fini(struct policies *p);
struct review policies_review(struct policies *p);
/* Does the same as policies_review(), but allocates in `a`, which can be freed before `p`. */
struct review policies_review_in(const struct policies *p, struct arena *a);
/* Returns the input for mistakes_find(). `p` must have been loaded with `profiles`. */
struct mistakes policies_mistakes(const struct policies *p, struct review *r);

/* Returns the agent's policy mode. Returns NETPOL_OFF if no agent answers, or if `any` is set and
 * the agent has no policy. */
enum netpol_mode policies_mode(const struct opts *o, bool any);

/* Returns the flow between two addresses. Port 0 means a ping. */
struct review_flow policies_flow(const struct ip *from, const struct ip *to, uint16_t port,
				 bool udp);
/* Returns how the policies judge the connection, for `loden why`; "" = there is nothing to report.
 * A denial becomes the verdict of `w`. */
const char *policies_explain(const struct opts *o, const struct review_flow *flow, struct arena *a,
			     struct why *w);

struct policies_scope {
	const char *namespace; /* NULL = all */
	bool all;	       /* report more than only the ten most important risks and hints */
};

/* Appends the findings of `loden doctor` about policies: mistakes in policies, policy kinds that
 * Loden ignores, and a hint if no admission policy confines the agent. */
void policies_check(const struct opts *o, const struct policies_scope *scope,
		    struct findings *found, struct arena *a);

#endif
