/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_STORE_H
#define CORE_NETPOL_STORE_H
/* Holds the watched policies, Namespaces, Pods and Nodes, and finds them by id and by address. A
 * pod takes about 130 bytes. Pods with the same namespace, labels and named ports share one copy of
 * these, their profile. Pointers to items are valid until the store changes. */

#include "base/map.h"
#include "model/netpol/netpol.h"
#include "model/netpol/netpol_watches.h"

/* The name of a namespace as the key of a map. */
struct store_key {
	char name[NETPOL_NAMESPACE_SIZE];
};

struct store_key store_key(const char *namespace);

/* The policies of one namespace, sorted by name. ClusterNetworkPolicies are sorted by tier and
 * priority first. A list never changes: when a policy does, the store makes a new list. */
struct store_policies {
	const struct netpol_item **v;
	size_t n;
	struct netpol_item items[];
};

/* The memory that the policies and pods of one namespace use. */
struct store_usage {
	struct store_key key;
	size_t n_of[NETPOL_KIND__COUNT];
	size_t bytes, policy_bytes; /* the memory of all items, and of the policies alone */
	size_t cluster_bytes;	    /* the memory of the Namespace object itself */
	size_t selector_bytes, label_bytes;
	/* The cached result of store_hold_policies(). NULL = not requested since a policy last
	 * changed. */
	struct store_policies *policies;
};

/* A zeroed struct is an empty store. */
struct store {
	struct map items[NETPOL_KIND__COUNT];
	struct index by_address[NETPOL_KIND__COUNT];
	struct map profiles, usages;
	size_t n, n_of[NETPOL_KIND__COUNT], n_profiles;
	size_t bytes;
	size_t cluster_bytes; /* the sum of store_cluster_bytes() over all items */
	/* The memory of replaced and deleted items that are still referenced. The store only
	 * increases this number, and its owner must reduce it. */
	size_t held_bytes;
	size_t n_flawed;     /* the number of items for which store_is_flawed() is true */
	uint32_t serial;     /* the serial number of the newest profile */
	size_t n_need_nodes; /* the number of ClusterNetworkPolicies that need Nodes */

	/* The store's owner sets the next two fields. The verdicts of ClusterNetworkPolicies need
	 * them. */
	struct cidr network[IPV__COUNT]; /* the pod network */
	bool audits_tiers; /* ClusterNetworkPolicies are only audited, and not enforced */
};

void store_fini(struct store *s);

size_t store_bytes(const struct store *s);
/* Returns an upper bound of the memory that a Namespace, a Node or a ClusterNetworkPolicy takes.
 * Returns 0 for other kinds of items, and for NULL. */
size_t store_cluster_bytes(const struct netpol_item *item);

/* store_put() adds or replaces an item, and store_delete() deletes one. Both return whether the
 * store has changed. A replaced pod keeps its addresses if `item` has none. Addresses that were
 * announced (`told`) are also kept until the Pod's status changes. A pod's creation time never
 * decreases. */
bool store_put(struct store *s, const struct netpol_item *item);
bool store_delete(struct store *s, uint64_t id);
/* Returns whether the item is a mirror Pod with the id of another object. A mirror Pod's id comes
 * from an annotation, which can name any object of the namespace. Such a Pod is not stored, and its
 * deletion must not delete the other object. */
bool store_is_impostor(const struct store *s, const struct netpol_item *item);

/* Returns the item with this id, or NULL. */
const struct netpol_item *store_find(const struct store *s, uint64_t id);
/* Returns the Pod with this address, or NULL. If several Pods have the address, the newest is
 * returned. */
const struct netpol_item *store_pod_at(const struct store *s, const struct ip *ip);
const struct netpol_item *store_node_at(const struct store *s, const struct ip *ip);
/* Returns the labels of a namespace, or NULL if it is not known. */
const char *store_namespace(const struct store *s, const char *name);
/* Returns the item counts and the memory use of a namespace. It never returns NULL. */
const struct store_usage *store_usage(const struct store *s, const char *namespace);

/* Iterates over the items of these kinds, and returns NULL at the end. *at begins as 0. */
const struct netpol_item *store_next(const struct store *s, unsigned kinds, size_t *at);
/* Iterates like map_previous(), so the store may change between calls. If `namespace` is NULL, it
 * covers all namespaces. */
struct netpol_item *store_previous(const struct store *s, enum netpol_kind kind,
				   const char *namespace, size_t *at);

/* store_hold() takes references to the memory that an item points to, and store_release() drops
 * them. A copy of the item stays valid between the two calls, even if the store changes. */
void store_hold(const struct netpol_item *item);
void store_release(const struct netpol_item *item);
/* Returns a new reference to the policies of a namespace, or NULL if it has none. */
struct store_policies *store_hold_policies(const struct store *s, const char *namespace);
void store_release_policies(struct store_policies *list);
/* Compares pointers to policies for qsort(): by namespace, and then as in struct store_policies. */
int store_compare_policies(const void *a, const void *b);

static inline bool store_has_policies(const struct store *s)
{
	return s->n_of[NETPOL_POLICY] || s->n_of[NETPOL_CLUSTER_POLICY];
}

/* Returns whether the item is a policy that Loden does not fully understand, or an object whose
 * labels are too large to be stored. */
bool store_is_flawed(const struct netpol_item *item);

/* Returns whether the pod has more than 4 KiB of labels and named ports. */
bool store_is_bulky(const struct netpol_item *pod);
/* Returns a copy of the item without labels and named ports. The copy points to `profile`, which
 * this function fills in. */
struct netpol_item store_cut(const struct netpol_item *item, struct netpol_profile *profile);

/* Returns the key of an address in an index. */
uint64_t store_hash_ip(const struct ip *ip);

#endif
