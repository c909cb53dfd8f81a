/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_KUBE_REF_H
#define DIAG_MODEL_KUBE_REF_H
/* Parses the names that users give for objects in the cluster, in the forms of kubectl and DNS:
 *
 *	10.244.2.7, 10.244.2.7:8080		an address; a port may end with /udp or /tcp
 *	web-7d9f				a node, or a pod or Service in "default"
 *	shop/cart, shop/cart:80			a pod or a Service in the namespace shop
 *	pod/shop/cart, svc/cart, node/a		an object of exactly this kind
 *	cart.shop, cart.shop.svc.cluster.local	a Service
 *	db-0.db.shop.svc			a pod of a StatefulSet
 */

#include "base/err.h"
#include "base/text.h"
#include "model/ip.h"

enum kube_ref_kind {
	KUBE_REF_POD,
	KUBE_REF_NODE,
	KUBE_REF_SERVICE,
	KUBE_REF__COUNT,
};

#define KUBE_REF_SPACE_SIZE 64	/* a DNS label of up to 63 bytes, and a NUL */
#define KUBE_REF_NAME_SIZE  254 /* a DNS subdomain of up to 253 bytes, and a NUL */
#define KUBE_REF_SIZE	    (KUBE_REF_SPACE_SIZE + KUBE_REF_NAME_SIZE + 8)
/* A number, or a port name of up to 15 bytes (RFC 6335), and a NUL. */
#define KUBE_REF_PORT_SIZE  16

struct kube_ref {
	enum kube_ref_kind kind;
	char space[KUBE_REF_SPACE_SIZE]; /* the namespace; "" for a node */
	char name[KUBE_REF_NAME_SIZE];
};

/* The names of the kinds in messages: "pod", "node" and "Service". */
extern const char *const kube_ref_kind_names[KUBE_REF__COUNT];

/* Formats a name such as "pod/shop/cart-1" or "node/a", which means only this object. The fact
 * about the object has the same name. */
const char *kube_ref_format(const struct kube_ref *t, char ret[KUBE_REF_SIZE]);
/* Parses a name that kube_ref_format() has written. Returns false unless the name means exactly one
 * object. */
bool kube_ref_parse(const char *text, struct kube_ref *ret);

/* Parses "db-0.db", "db-0.db.shop" or "db-0.db.shop.svc…" as a pod's DNS name under a Service.
 * `space` is the client's namespace. Returns false if the name has another form. */
bool kube_ref_member(const char *name, const char *space, struct kube_ref *ret_pod,
		     struct kube_ref *ret_service);

/* Returns what follows "svc" in the DNS name of a Service or of its pod, or NULL if the name has
 * another form. */
const char *kube_ref_domain(const char *name);

#define KUBE_REF_MEANINGS 3

/* The address or the objects that a command-line argument can mean. */
struct kube_ref_word {
	struct ip ip;		       /* if set, the word is an address and names no object */
	char port[KUBE_REF_PORT_SIZE]; /* a number or a name; "" = none is given */
	bool udp;		       /* the port is followed by "/udp" */
	struct kube_ref of[KUBE_REF_MEANINGS];
	/* The word gives no namespace for this entry of `of`, so "default" is assumed. */
	bool spaceless[KUBE_REF_MEANINGS];
	size_t n;
};

/* Parses a command-line argument. Returns 0, or -EINVAL if it is neither an address nor a name. */
int kube_ref_read(const char *word, struct kube_ref_word *ret, struct err *err);

#endif
