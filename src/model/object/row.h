/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_OBJECT_ROW_H
#define MODEL_OBJECT_ROW_H
/* The functions and properties of one kind of object. Each file in this folder has the row of one
 * kind; `a`, `b` and `o` are values of that kind. Functions that are marked "optional" may be NULL.
 *
 * A new kind needs:
 *
 *	model/netstate.h	its struct, and its place in enum object_kind
 *	a file here		its row, which model/object.c lists
 *	core/reconcile/adopt.c	which objects may be deleted
 *	os/kernel/kinds.c	how they are dumped and changed, with a codec in wire
 *	core/want/		the code that adds them to the wanted state
 */

#include "model/netstate.h"

struct object_place {
	enum ip_family family;
	enum dev dev;
};

struct object_row {
	const char *name;
	size_t size;
	int (*key_cmp)(const void *a, const void *b);
	/* Optional: returns the key as a number. A kind needs this if the key's text can change
	 * while the key itself stays the same. */
	uint32_t (*key_number)(const void *o);
	void (*key_format)(const void *o, const struct devmap *m, struct text *t);
	/* The next two functions are optional for a kind whose objects have a key but no value. */
	bool (*value_eq)(const void *a, const void *b);
	void (*value_format)(const void *o, const struct devmap *m, struct text *t);
	/* Optional: writes only the differences between two objects. Kinds with long values use
	 * it. */
	void (*change_format)(const void *want, const void *have, struct text *t);
	/* Optional: returns whether `have` can stay, even if it is not equal to `want`. */
	bool (*satisfied)(const void *want, const void *have);
	/* Optional: returns the object's IP family and link. The default is FAMILY_BOTH and no
	 * link. */
	struct object_place (*place)(const void *o);
	/* Optional: copies the data that `o` points to into the arena, and updates the pointers. */
	void (*copy)(void *o, struct arena *a);
	/* Optional: returns one of object_labels. The default is `name`. */
	const char *(*label)(const void *o);
	bool several; /* the kernel can hold several objects with the same key */
	/* Loden cannot create such an object, so a missing one needs no repair. */
	bool may_be_absent;
};

extern const struct object_row object_link_row, object_sysctl_row, object_addr_row, object_port_row,
	object_neigh_row, object_fdb_row, object_route_row, object_nft_table_row,
	object_nft_set_row, object_nft_element_row, object_nft_chain_row, object_fw_chain_row,
	object_envfile_row, object_wg_peer_row, object_liveness_route_row;

/* Helpers for the functions in the rows. */
int row_cmp_number(uint64_t a, uint64_t b);
void row_format_ip(const char *what, const struct ip *ip, struct text *t);
void row_format_cidr(const struct cidr *c, struct text *t);
void row_format_mac(const char *what, const struct mac *mac, struct text *t);
void row_format_escaped(const char *what, const char *s, struct text *t);
enum ip_family row_dev_family(enum dev dev);
enum ip_family row_ip_family(const struct ip *ip);
enum ip_family row_table_family(enum fw_family family);

#endif
