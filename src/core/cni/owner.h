/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_OWNER_H
#define CORE_CNI_OWNER_H
/* The comment that identifies an attachment's rules and elements in nf_tables. It has the format of
 * the reference plugins' masquerade rules, so that their DEL finds our rules, and our DEL finds
 * theirs. */

#include "core/cni/plan.h"

#define CNI_OWNER_KEY_SIZE     34  /* 16 + 1 + 16 hex digits, and the terminator */
#define CNI_OWNER_COMMENT_SIZE 129 /* nftables: 128 bytes at most (NFTNL_UDATA_COMMENT_MAXLEN) */

/* Writes the attachment's key: 16 hex digits of the SHA-512 of the network's name, "-", and 16 hex
 * digits of the SHA-512 of "interface:container". */
void cni_owner_key(const struct cni_plan_owner *o, char ret[CNI_OWNER_KEY_SIZE]);
/* Writes the prefix that the keys of all attachments of a network share, including the "-". */
void cni_owner_network_key(const char *network, char ret[CNI_OWNER_KEY_SIZE]);
/* Writes "<key>, net: <network>, if: <interface>, id: <container>", cut to fit `ret`. */
void cni_owner_comment(const struct cni_plan_owner *o, char ret[CNI_OWNER_COMMENT_SIZE]);
/* Returns whether the comment belongs to the attachment or network with this key. For an
 * attachment, only container and interface are compared, because the network may have been
 * renamed. */
bool cni_owner_has(const char *key, const char *comment);
/* Like cni_owner_has(), but returns false if the comment belongs to one of the n attachments in
 * `valid`. `comment` may be NULL. */
bool cni_owner_ends(const char *key, const char *const *valid, size_t n, const char *comment);

#endif
