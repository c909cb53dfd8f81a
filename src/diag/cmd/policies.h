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
	bool any_policy; /* in the cluster */
	uint8_t *needed; /* a Bloom filter of addresses and namespaces */
	/* The endpoints of the Service "kubernetes". They are loaded only with `profiles`, and only
	 * if a check needs them. */
	struct netpol_flow api_servers[LIMIT_MISTAKES_API_SERVERS];
	size_t n_api_servers;
	struct index terminating; /* with `profiles`: hashes of namespaces that are being deleted */
	/* policies_load() sets `cluster_mode`. The caller sets the other three before that call. */
	enum netpol_mode cluster_mode;	/* the agent's effective mode */
	bool enforces_tiers;		/* ClusterNetworkPolicies are judged as in the mode on */
	const struct netpol_flow *only; /* no other connection is judged; may be NULL */
	bool profiles; /* also load all policies and Services, a pod of each profile, host_pods */
};

/* Reads this node's subnets, and gets the denied packets from the agent. */
void policies_begin(struct policies *p, const struct opts *o);
/* Makes policies_load() keep the pods at the ends of this flow, in addition to those of this node.
 * It also keeps their namespaces, and the policies there. */
void policies_need(struct policies *p, const struct netpol_flow *f);
void policies_need_namespace(struct policies *p, const char *name);
bool policies_can_judge(const struct policies *p, const struct netpol_flow *f);
/* Lists the needed objects from the API server into the store. Returns 0 or -errno. */
int policies_load(struct policies *p, const struct opts *o, struct err *err);
/* Lists all Pods, also those that have ended, and fills `t` with them. 0 or -errno. */
int policies_load_templates(struct templates *t, struct flow_history *h, const struct opts *o,
			    struct err *err);
/* Returns -EADDRINUSE if two Pods have the address of an end of `f`, and their Node's annotation
 * does not show which one owns it. If `f` is NULL, it checks all addresses. */
int policies_check_addresses(const struct policies *p, const struct netpol_flow *f,
			     struct err *err);
void policies_fini(struct policies *p);
struct review policies_review(struct policies *p);
/* Does the same as policies_review(), but allocates in `a`, which can be freed before `p`. */
struct review policies_review_in(const struct policies *p, struct arena *a);
/* Returns the input for mistakes_find(). `p` must have been loaded with `profiles`. */
struct mistakes policies_mistakes(const struct policies *p, struct review *r);

/* Returns the agent's mode; NETPOL_OFF if no agent answers or, with `any`, if it has no policy. */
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
	bool all;	       /* more than the ten most important risks and hints */
};

/* For `loden doctor`: appends the mistakes in policies, the kinds that Loden ignores, and a hint
 * if no admission policy confines the agent. */
void policies_check(const struct opts *o, const struct policies_scope *scope,
		    struct findings *found, struct arena *a);

#endif
