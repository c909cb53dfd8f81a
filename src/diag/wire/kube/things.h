/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_KUBE_THINGS_H
#define DIAG_WIRE_KUBE_THINGS_H
/* What the Kubernetes API says about pods, nodes and Services, as facts (model/facts.h) for
 * diag/core/why:
 *
 *	pod/shop/cart-1 Running ready ip4 10.244.2.7 ip6 fd00::7 node b
 *	pod/shop/db-0 Running ip4 10.244.2.9 node b hostname db-0 subdomain db
 *	pod/shop/cart-2 Pending node b why ImagePullBackOff
 *	node/b known published ip4 192.168.0.2 external 203.0.113.2 cidr4 10.244.2.0/24 zone west
 *	svc/shop/cart ClusterIP ip4 10.96.0.7 traffic Local proxy mine selector app=cart,tier=web
 *	port/80/TCP name http target web
 *	endpoint/http/10.244.2.7 ready port 8080 pod cart-1 node b hostname cart-1
 *	endpoint/http/10.244.2.8 ending port 8080 for-nodes a,b for-zones west
 *	pod/shop/card-1 listed
 *	env/NO_PROXY .svc,10.0.0.0/8		of a pod; a proxy itself is "*"
 *	door/node/30080/TCP svc/shop/cart NodePort port 80
 *	door/192.0.2.10/80/TCP svc/shop/cart balancer port 80 proxy-protocol
 *	door/host/5000/TCP pod/shop/cart-1 hostPort at 127.0.0.1
 *
 * "internal" has a node's first InternalIP if the agent publishes another address.
 * "network host": a pod has hostNetwork.
 * "dns" has a pod's dnsPolicy if that keeps the cluster's DNS from it.
 * A port without a name is called "-". Only the name is known of what is "listed". An endpoint is
 * "ready", "unready", or "ending": its pod terminates, and still serves.
 */

#include "base/err.h"
#include "diag/model/thing.h"

enum things_ask {
	THINGS_ITSELF,
	THINGS_NAMESAKES, /* of the same name, in all namespaces */
	THINGS_BESIDE,	  /* the names in its namespace */
	THINGS_ENDPOINTS, /* of a Service */
	THINGS_SELECTED,  /* the pods that a Service selects */
	THINGS_AT,	  /* the Services whose address is the selector; Kubernetes 1.31 */
	THINGS_DOORS,	  /* all Services, for their other addresses */
	THINGS_HOSTED,	  /* the pods on the Node that is the selector */
	THINGS_ASK__COUNT,
};

/* Of one answer. As a tree, JSON takes up to 20 times as much, and `loden why` shares 32 MiB with
 * the agent. So lists come in pages. */
#define LIMIT_THINGS_BYTES (512u << 10)
#define THINGS_PAGE_ITEMS  32

struct things_page {
	unsigned limit; /* items */
	char next[800]; /* "" = the first page; in an answer: the last one */
};

/* The path to GET. `selector`: as in the fact about the Service, for THINGS_SELECTED. */
void things_path(enum things_ask ask, const struct thing *t, const char *selector,
		 const struct things_page *page, struct text *ret);
/* "pods", "endpointslices" */
const char *things_resource(enum things_ask ask, enum thing_kind kind);
/* The header "accept". */
const char *things_accept(enum things_ask ask);

/* Reads the answer. `prefix`: of flannel's annotations (model/kube.h); if a node has published its
 * address there, it is that one. */
struct things_answer {
	const char *json;
	size_t n;
	enum thing_kind kind;
	const char *prefix;
};

int things_read(const struct things_answer *answer, struct text *facts, struct things_page *page,
		struct err *err);

#endif
