/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_THING_H
#define DIAG_MODEL_THING_H
/* Things in the cluster that people name, as kubectl and DNS write them.
 *
 *	10.244.2.7, 10.244.2.7:8080		an address; a port may end with /udp or /tcp
 *	web-7d9f				a node, or a pod or Service in "default"
 *	shop/cart, shop/cart:80			a pod or a Service in the namespace shop
 *	pod/shop/cart, svc/cart, node/a		only that
 *	cart.shop, cart.shop.svc.cluster.local	a Service
 *	db-0.db.shop.svc			a pod of a StatefulSet
 */

#include "base/err.h"
#include "base/text.h"
#include "model/ip.h"

enum thing_kind {
	THING_POD,
	THING_NODE,
	THING_SERVICE,
	THING__COUNT,
};

#define THING_SPACE_SIZE 64  /* a DNS label: 63 */
#define THING_NAME_SIZE	 254 /* a DNS subdomain: 253 */
#define THING_SIZE	 (THING_SPACE_SIZE + THING_NAME_SIZE + 8)
#define THING_PORT_SIZE	 16 /* "65535", or a name: 15 (RFC 6335) */

struct thing {
	enum thing_kind kind;
	char space[THING_SPACE_SIZE]; /* "" for nodes */
	char name[THING_NAME_SIZE];
};

/* "pod", "node", "Service" */
extern const char *const thing_kind_names[THING__COUNT];

/* "pod/shop/cart-1", "node/a": means only this thing. Also the name of the fact about it. */
const char *thing_format(const struct thing *t, char ret[THING_SIZE]);
/* The reverse. */
bool thing_parse(const char *text, struct thing *ret);

/* Reads "db-0.db", "db-0.db.shop" or "db-0.db.shop.svc…" as a pod's name under a Service. `space`
 * is that of the sender. False: it has another form. */
bool thing_member(const char *name, const char *space, struct thing *ret_pod,
		  struct thing *ret_service);

#define THING_MEANINGS 3

/* What a word can mean. */
struct thing_word {
	struct ip ip;		    /* set: an address, and nothing else */
	char port[THING_PORT_SIZE]; /* a number or a name; "" = none is given */
	bool udp;		    /* "/udp" follows it */
	struct thing of[THING_MEANINGS];
	bool spaceless[THING_MEANINGS]; /* the word names no namespace, so it is "default" */
	size_t n;
};

/* 0, or -EINVAL: it is neither an address nor a name. */
int thing_read(const char *word, struct thing_word *ret, struct err *err);

#endif
