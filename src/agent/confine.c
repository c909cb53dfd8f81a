/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/confine.h"

#include <errno.h>
#include <limits.h>
#include <linux/capability.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

#include "agent/state/private_key.h"
#include "backend/backend.h"
#include "base/log.h"
#include "os/file.h"
#include "os/landlock.h"

/* syscalls: readlink readlinkat getcwd faccessat2 */

#define PRIVILEGED_PORTS 1024 /* binding a lower port needs a capability, ip(7) */

const struct sandbox_call confine_calls[] = {
#include "agent/calls.h"
};
const size_t confine_calls_n = ARRAY_SIZE(confine_calls);
static_assert(ARRAY_SIZE(confine_calls) <= SANDBOX_CALLS_MAX, "the filter has room for all");

uint64_t confine_capabilities(const struct opts *o)
{
	uint64_t keep = 1ull << CAP_NET_ADMIN;

	if (o->healthz_port > 0 && o->healthz_port < PRIVILEGED_PORTS)
		keep |= 1ull << CAP_NET_BIND_SERVICE;
	if (o->etcd_keyfile[0] || o->etcd_certfile[0] || o->etcd_cafile[0] ||
	    o->etcd_password_file[0] || o->kubeconfig_file[0])
		keep |= 1ull << CAP_DAC_READ_SEARCH;
	/* The CNI directories may belong to another user: Kubespray gives them to its user kube. */
	if (o->install_cni)
		keep |= 1ull << CAP_DAC_OVERRIDE;
	return keep;
}

void confine_agent(const struct opts *o, bool attaches)
{
	const struct sandbox s = {confine_capabilities(o), confine_calls, confine_calls_n,
				  attaches};
	struct err err = {0};

	if (!o->sandbox)
		log_warn("sandbox.off", "why=\"--sandbox=false\"");
	else if (sandbox_enter(&s, &err) != 0)
		log_warn("sandbox.partly", "why=\"%s\"", err.text);
}

static char *parent_of(const char *path, struct arena *a)
{
	const char *slash = strrchr(path, '/');

	return slash ? arena_printf(a, "%.*s", (int)MAX(slash - path, 1), path)
		     : arena_strdup(a, ".");
}

/* Returns the real path of `path`, or of its nearest ancestor that exists, with a final slash. */
static const char *resolve(const char *path, struct arena *a)
{
	char real[PATH_MAX];

	while (!realpath(path, real)) {
		const char *parent = parent_of(path, a);

		if (strcmp(parent, path) == 0)
			return "/";
		path = parent;
	}
	return arena_printf(a, "%s%s", real, real[1] ? "/" : "");
}

/* Returns whether a process that writes below `dir` could change the CNI files, or their
 * sources. */
static bool holds_cni_files(const char *dir, const struct opts *o, struct arena *a)
{
	const char *guarded[] = {o->cni_bin_dir, o->cni_conf_dir, parent_of(o->cni_conf_file, a),
				 "/proc/self/exe"};
	const char *real = resolve(dir, a);

	for (size_t i = 0; i < ARRAY_SIZE(guarded); i++) {
		if (text_begins(resolve(guarded[i], a), real))
			return true;
	}
	return false;
}

/* Returns the directory that needs a Landlock rule to make `dir` writable. Returns NULL if such a
 * rule would make CNI files writable. The parent of `dir` is preferred, so that the agent can
 * recreate a removed directory. But a rule for the parent does not cover a `dir` that is a symbolic
 * link to another place. */
static const char *find_grant(const char *dir, const struct opts *o, struct arena *a)
{
	const char *parent = resolve(parent_of(dir, a), a);
	const bool is_below_parent = text_begins(resolve(dir, a), parent);

	if (is_below_parent && !holds_cni_files(parent, o, a))
		return parent;
	(void)file_make_dir(dir, 0755, NULL);
	return holds_cni_files(dir, o, a) ? NULL : dir;
}

static int limit_writes(const struct opts *o, struct arena *a, struct err *err)
{
	const char *own[] = {o->run_dir, o->state_dir, parent_of(o->subnet_file, a),
			     parent_of(private_key_path(), a)};
	const char *grants[ARRAY_SIZE(own) + 2] = {arena_printf(a, "%s/net", o->proc_sys),
						   "/dev/net"};

	for (size_t i = 0; i < ARRAY_SIZE(own); i++) {
		grants[i + 2] = find_grant(own[i], o, a);
		if (!grants[i + 2])
			return err_set(
				err, -EINVAL,
				"the agent's directory %s contains CNI files or this program",
				TEXT_VALUE(own[i]));
	}
	return landlock_limit_writes(grants, ARRAY_SIZE(grants), err);
}

void confine_writes(const struct opts *o)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct err err = {0};

	if (o->sandbox && o->install_cni && limit_writes(o, &a, &err) < 0)
		log_warn("cni.unprotected",
			 "why=\"the agent keeps write access to the CNI files: %s\"", err.text);
}

void confine_to_backend(const struct netconf *net)
{
	const struct sandbox s = {0, confine_calls, confine_calls_n};
	struct err err = {0};

	if (sandbox_is_entered() && backend_transport(net).kind != LINK_TUN &&
	    sandbox_refuse_forwarder(&s, &err) != 0)
		log_warn("sandbox.wider", "why=\"%s\"", err.text);
}
