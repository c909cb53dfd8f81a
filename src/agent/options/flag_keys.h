/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OPTIONS_FLAG_KEYS_H
#define AGENT_OPTIONS_FLAG_KEYS_H
/* Finds the ConfigMap's keys that are not in effect: unknown keys, and FLANNELD_ keys.
 *
 * A container gets the FLANNELD_ keys as variables, but only when it starts. All keys are also
 * files beside net-conf.json, which kubelet updates. Keys that an argument overrides are left
 * out. */

#include "agent/options/opts.h"
#include "model/health/condition.h"

/* Bit i stands for row i of opts_table. The struct starts zeroed. */
struct flag_keys {
	uint64_t passed;  /* the variable once matched the key, so the container gets the key */
	uint64_t pending; /* the container gets the key, and the key has changed since the start */
	uint64_t ignored; /* the key has never matched the variable */
	/* Names the unknown keys, each with the nearest known key; "" = there is none. */
	char unknown[CONDITION_TEXT_SIZE];
};

/* Compares the files with the environment. Call it at the start, and after each change. */
void flag_keys_read(struct flag_keys *k, const struct opts *o);

/* Adds conditions that name the keys. The conditions leave out the values, which may be
 * passwords. */
void flag_keys_conditions(const struct flag_keys *k, struct conditions *ret);

#endif
