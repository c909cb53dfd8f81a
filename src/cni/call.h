/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CALL_H
#define CNI_CALL_H
/* One call of a CNI plugin: its environment, its configuration, its error.
 *
 * A plugin may leave work to another one: flannel to bridge, bridge to host-local. If that is in
 * this program, too, it is called as a function, with a copy of this struct that has another
 * configuration. Memory is freed only when the process ends.
 */

#include "model/cni.h"
#include "wire/cni/cni.h"
#include "wire/gojson.h"

struct call {
	struct cni_env env;
	struct cni_conf conf;
	enum cni_version since; /* the oldest version that the plugin supports */
	json_t *root;		/* the configuration */
	const char *text;	/* the same as text, for plugins that are other programs; n bytes */
	size_t n;
	/* Set by the flannel plugin for its delegate. If it is set, the subnet is the node's
	 * own. */
	const char *subnet_file;
	struct admit *admit;  /* set by flannel while policies exist (cni/admit.h) */
	bool big_tcp;	      /* set by flannel from its key bigTCP */
	bool builtin_plugins; /* set by flannel from its key builtinPlugins */
	struct arena *arena;
	struct cni_error *error; /* set by the function that returns < 0 */
};

/* Sets c->error to the text of `err`, with the general error code. Returns -EINVAL. */
int call_fail(struct call *c, const struct err *err);
/* Sets c->conf from c->root: name, version, type of the IPAM plugin. */
int call_decode(struct call *c);

/* The attachments that still exist, which the runtime passes to GC. */
struct call_valid {
	struct cni_attachment *v;
	const char **keys; /* each attachment's key in rule comments (core/cni/owner.h) */
	size_t n;
	bool known; /* false: there is no list, and GC deletes only what has certainly ended */
};

/* Decodes that list from the configuration. Returns 0, or a negative number with c->error set. */
int call_decode_valid(struct call *c, struct call_valid *ret);

/* From now on SIGTERM, SIGINT and SIGHUP interrupt waits (EINTR) and make call_stopped() true. A
 * plugin that creates something checks call_stopped() between two steps, and undoes its work. */
void call_catch_signals(void);
bool call_stopped(void);

#endif
