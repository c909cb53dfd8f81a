/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CALL_H
#define CNI_CALL_H
/* One call of a CNI plugin: its environment, its configuration, its error.
 *
 * A plugin may delegate work to another plugin: flannel to bridge, bridge to host-local. A delegate
 * that is part of this program is called as a function. It gets a copy of this struct with its own
 * configuration. Memory is freed only when the process ends. */

#include "model/cni.h"
#include "wire/cni/cni.h"
#include "wire/gojson.h"

struct call {
	struct cni_env env;
	struct cni_conf conf;
	enum cni_version since; /* the oldest CNI version that the plugin supports */
	json_t *root;		/* the plugin's configuration, parsed */
	/* The configuration as JSON text of `n` bytes, for delegates that are separate programs. */
	const char *text;
	size_t n;
	/* The path of subnet.env. The flannel plugin sets it for its delegate, which then knows
	 * that the configured subnet is the node's pod subnet. */
	const char *subnet_file;
	/* Set by the flannel plugin unless the policy mode is off (cni/admit.h). */
	struct admit *admit;
	bool big_tcp; /* the flannel plugin's key bigTCP */
	/* The flannel plugin's key builtinPlugins. Without that key, needs_builtin() in
	 * cni/flannel.c decides. */
	bool builtin_plugins;
	struct arena *arena;
	struct cni_error *error; /* a function that fails stores its error here */
};

/* Sets c->error to the text of `err`, with the general error code. Returns -EINVAL. */
int call_fail(struct call *c, const struct err *err);
/* Decodes the network's name, the CNI version and the IPAM type from c->root into c->conf. */
int call_decode(struct call *c);

/* The attachments that still exist, which the runtime passes to GC. */
struct call_valid {
	struct cni_attachment *v;
	const char **keys; /* each attachment's key in rule comments (core/cni/owner.h) */
	size_t n;
	/* False if the runtime has passed no list. GC then deletes only the leftovers of pods that
	 * have certainly ended. */
	bool known;
};

/* Decodes the list of existing attachments from the configuration of a GC call. Returns 0, or a
 * negative number with c->error set. */
int call_decode_valid(struct call *c, struct call_valid *ret);

/* After call_catch_signals(), SIGTERM, SIGINT and SIGHUP interrupt waits (EINTR) and make
 * call_stopped() true. A plugin that creates something checks call_stopped() between two steps, and
 * undoes its work if that is true. */
void call_catch_signals(void);
bool call_stopped(void);

#endif
