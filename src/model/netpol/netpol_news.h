/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETPOL_NETPOL_NEWS_H
#define MODEL_NETPOL_NETPOL_NEWS_H
/* What the source of NetworkPolicies reports. */

#include "model/netpol/netpol.h"

struct netpol_apart;
struct port;

struct netpol_news {
	enum netpol_news_type {
		NETPOL_NEWS_MODE,
		NETPOL_NEWS_BEGIN, /* a complete list of a kind; each item follows as PUT */
		NETPOL_NEWS_PUT,
		NETPOL_NEWS_GONE, /* only id and kind of the item are read */
		NETPOL_NEWS_END,
		NETPOL_NEWS_REFUSED, /* the API server does not serve this kind */
		NETPOL_NEWS_SAVED,   /* the items so far were the saved state, which is complete */
		NETPOL_NEWS_DENIED,  /* the kernel has logged a packet */
		/* Only for NETPOL_ISOLATING_KINDS: */
		NETPOL_NEWS_INTERRUPTED, /* changes of a kind do not arrive, until RESUMED or END */
		NETPOL_NEWS_RESUMED,
		/* Id and addresses of a pod, before its status has them: */
		NETPOL_NEWS_EARLY,    /* from its node (core/netpol/early.h) */
		NETPOL_NEWS_ATTACHED, /* from its plugin, on this node */
	} type;

	enum netpol_kind kind;
	const struct netpol_item *item;
	const struct port *port; /* of an attached pod; NULL = unknown until the next dump */
	enum netpol_mode mode;
	uint64_t limit_bytes; /* with the mode: the agent's memory limit; 0 = none */
	bool keeps_mode;      /* the new mode cannot be read */
	bool is_saved_mode;   /* with `keeps_mode`: `mode` is the last valid one, from disk */
	bool forbidden;	      /* of a refusal: RBAC forbids it; other refusals may be failures */
	bool is_connected;    /* of an interruption: the API server is reachable */
	const char *save_problem; /* with the mode: why it is not saved; NULL = it is */
	const char *routers; /* with the mode: namespaces in which NETPOL_ROUTER counts, as lines */
	const char *problem; /* with the mode, or a refusal; NULL = none */
	unsigned kinds;	     /* the kinds that the saved state has */
	const char *node;    /* that has sent NETPOL_NEWS_EARLY; may be NULL */
	const char *namespace;		  /* of BEGIN, END and REFUSED; NULL = all */
	enum netpol_mode cluster_mode;	  /* with the mode: that of ClusterNetworkPolicies */
	const struct netpol_apart *apart; /* of BEGIN and END: namespaces left out, or NULL */
};

#endif
