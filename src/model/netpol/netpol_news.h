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
		/* A complete list of one kind begins; each item follows as a PUT. */
		NETPOL_NEWS_BEGIN,
		NETPOL_NEWS_PUT,
		NETPOL_NEWS_GONE, /* an item was deleted; only its id and kind are read */
		NETPOL_NEWS_END,
		NETPOL_NEWS_REFUSED, /* the API server does not serve this kind */
		NETPOL_NEWS_SAVED,   /* the items so far were the saved state, which is complete */
		NETPOL_NEWS_DENIED,  /* the kernel has logged a packet */
		/* The next two events occur only for NETPOL_ISOLATING_KINDS. */
		NETPOL_NEWS_INTERRUPTED, /* changes of a kind do not arrive, until RESUMED or END */
		NETPOL_NEWS_RESUMED,
		/* The next two events give a pod's id and addresses before the Pod's status has
		 * them. */
		NETPOL_NEWS_EARLY,    /* reported by the pod's node (core/netpol/early.h) */
		NETPOL_NEWS_ATTACHED, /* reported by the CNI plugin on this node */
	} type;

	enum netpol_kind kind;
	const struct netpol_item *item;
	const struct port *port; /* for ATTACHED: the pod's interface; NULL = not known yet */
	enum netpol_mode mode;
	uint64_t limit_bytes; /* for MODE: the agent's memory limit; 0 = none */
	bool keeps_mode;      /* for MODE: the new mode cannot be read, so the current mode stays */
	bool is_saved_mode;   /* with `keeps_mode`: `mode` is the last valid one, from disk */
	bool forbidden; /* for REFUSED: RBAC forbids the request; false may mean a server failure */
	/* For MODE: why the mode could not be saved; NULL = it was saved. */
	const char *save_problem;
	const char *routers; /* for MODE: the namespaces that may use NETPOL_ROUTER, one per line */
	const char *problem; /* for MODE and REFUSED: an error message; NULL = none */
	/* For REFUSED: the namespace of the conversion webhook of this kind; NULL or "" = none. */
	const char *webhook;
	unsigned kinds;	       /* the kinds that the saved state has */
	const char *node;      /* for EARLY: the node that has sent the event; may be NULL */
	const char *namespace; /* for BEGIN, END and REFUSED; NULL = all namespaces */
	enum netpol_mode cluster_mode;	  /* for MODE: the mode of ClusterNetworkPolicies */
	const struct netpol_apart *apart; /* for BEGIN and END: excluded namespaces, or NULL */
};

#endif
