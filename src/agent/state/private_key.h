/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_PRIVATE_KEY_H
#define AGENT_STATE_PRIVATE_KEY_H
/* Loads and saves the node's WireGuard private key. Only os/kernel/wireguard.c gets the private
 * key. Core knows only the public key.
 *
 * The key comes from the first of these sources that has one:
 *
 *	1. flannel's file, /run/flannel/wgkey or $WIREGUARD_KEY_FILE
 *	2. the key of the link
 *	3. <state-dir>/wgkey, a copy for the time after a reboot. Its second line names the
 *	   machine, so that a clone of the disk does not use it
 *	4. a new one
 *
 * The key in flannel's file is rotated if the copy shows that it was used under another Node name.
 * Other nodes would still assign the key to that Node. */

#include "agent/options/opts.h"
#include "model/offer.h"

#define PRIVATE_KEY_DIR	 "/run/flannel"
#define PRIVATE_KEY_NAME "wgkey"

struct private_key {
	struct wg_key key; /* unset = not loaded */
	char problem[300]; /* the last problem with a key file; "" = none */
};

/* Returns the path of flannel's key file. */
const char *private_key_path(void);
/* Loads the key unless it is loaded, and writes the missing files. `link` is the WireGuard link. */
void private_key_load(struct private_key *k, const struct opts *o, const char *link);
/* Generates and saves a new key. If it returns -errno, the old key stays. */
int private_key_rotate(struct private_key *k, const struct opts *o, struct err *err);

#endif
