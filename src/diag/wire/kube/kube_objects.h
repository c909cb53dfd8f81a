/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_KUBE_KUBE_OBJECTS_H
#define DIAG_WIRE_KUBE_KUBE_OBJECTS_H
/* Converts the Kubernetes API's pods, nodes and Services to facts (model/health/facts.h) for
 * diag/core/why:
 *
 *	pod/shop/cart-1 Running ready ip4 10.244.2.7 ip6 fd00::7 node b
 *	pod/shop/db-0 Running ip4 10.244.2.9 node b hostname db-0 subdomain db
 *	pod/shop/web-7d9f-x2 Running ip4 10.244.2.5 node b deployment web terminating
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
 * "sidecar": a pod seems to have a proxy that intercepts its connections.
 * "dns" has a pod's dnsPolicy if the pod does not use the cluster DNS.
 * A port without a name is called "-". Of a "listed" object, only the name is known. An endpoint is
 * "ready", "unready", or "ending": its pod terminates, and still serves.
 */

#include "base/err.h"
#include "diag/model/kube_ref.h"

enum kube_objects_ask {
	KUBE_OBJECTS_ITSELF,
	KUBE_OBJECTS_NAMESAKES, /* objects of the same name, in all namespaces */
	/* The names of all objects of the same kind in the object's namespace. */
	KUBE_OBJECTS_BESIDE,
	KUBE_OBJECTS_ENDPOINTS, /* the EndpointSlices of a Service */
	KUBE_OBJECTS_SELECTED,	/* the pods that a Service selects */
	KUBE_OBJECTS_AT, /* the Services whose ClusterIP is `selector`; needs Kubernetes 1.31 */
	KUBE_OBJECTS_FRONTENDS, /* all Services, to find their NodePorts and external addresses */
	KUBE_OBJECTS_HOSTED,	/* the pods on the Node that `selector` names */
	KUBE_OBJECTS_ASK__COUNT,
};

/* The size limit for one response. Parsed JSON takes up to 20 times as much memory, and `loden why`
 * shares 32 MiB with the agent. So lists are requested in pages. */
#define LIMIT_KUBE_OBJECTS_BYTES (512u << 10)
#define KUBE_OBJECTS_PAGE_ITEMS	 32

/* Every pod of a Deployment has this label. */
#define KUBE_OBJECTS_TEMPLATE_HASH "pod-template-hash"

struct kube_objects_page {
	unsigned limit; /* the maximum number of items on the page */
	/* The continue token. In a request, "" selects the first page. In a response, "" marks the
	 * last page. */
	char next[800];
};

/* Writes the URL path to GET. For KUBE_OBJECTS_SELECTED, `selector` has the same form as in the
 * Service's fact. */
void kube_objects_path(enum kube_objects_ask ask, const struct kube_ref *t, const char *selector,
		       const struct kube_objects_page *page, struct text *ret);
/* Returns the name of the resource, such as "pods" or "endpointslices". */
const char *kube_objects_resource(enum kube_objects_ask ask, enum kube_ref_kind kind);
/* Returns the value of the Accept header. */
const char *kube_objects_accept(enum kube_objects_ask ask);

/* A response for kube_objects_read(). `prefix` is the prefix of flannel's annotations
 * (model/kube.h). A Node's address in these annotations takes precedence over the addresses in its
 * status. */
struct kube_objects_answer {
	const char *json;
	size_t n;
	enum kube_ref_kind kind;
	const char *prefix;
};

int kube_objects_read(const struct kube_objects_answer *answer, struct text *facts,
		      struct kube_objects_page *page, struct err *err);

#endif
