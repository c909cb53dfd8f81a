/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/call.h"

#include <signal.h>

#include "core/cni/owner.h"

int call_fail(struct call *c, const struct err *err)
{
	return cni_fail(c->error, CNI_CODE_PLAIN, "%s", err->text);
}

int call_decode(struct call *c)
{
	const char *version = NULL;
	struct err err = {0};
	struct text details;
	int r;

	r = cni_decode_name(c->root, &c->conf.name, c->error);
	if (r == 0)
		r = cni_decode_version(c->root, &version, c->error);
	if (r < 0)
		return r;
	if (!cni_version_parse(version, &c->conf.version) || c->conf.version < c->since) {
		r = cni_fail(c->error, CNI_CODE_VERSION, "incompatible CNI versions");
		details = TEXT(c->error->details);
		text_add(&details, "config is \"%s\", plugin supports [", version);
		for (size_t i = c->since; i < CNI_VERSION__COUNT; i++)
			text_add(&details, "%s\"%s\"", i > c->since ? " " : "",
				 cni_version_names[i]);
		text_add(&details, "]");
		return r;
	}
	c->conf.ipam_type = "";
	r = cni_decode_ipam_type(c->root, &c->conf.ipam_type, &err);
	/* DEL ignores an invalid IPAM type, because no ADD can have succeeded with it. */
	if (c->env.verb == CNI_DEL)
		return 0;
	return r < 0 ? cni_fail(c->error, CNI_CODE_PLAIN, "failed to load netconf: %s", err.text)
		     : 0;
}

int call_decode_valid(struct call *c, struct call_valid *ret)
{
	struct call_valid valid = {0};
	struct err err = {0};

	if (cni_decode_attachments(c->root, c->arena, &valid.v, &valid.n, &valid.known, &err) < 0)
		return call_fail(c, &err);
	valid.keys = arena_array(c->arena, const char *, valid.n);
	for (size_t i = 0; i < valid.n; i++) {
		const struct cni_plan_owner owner = {c->conf.name, valid.v[i].container_id,
						     valid.v[i].ifname};
		char key[CNI_OWNER_KEY_SIZE];

		cni_owner_key(&owner, key);
		valid.keys[i] = arena_strdup(c->arena, key);
	}
	*ret = valid;
	return 0;
}

static volatile sig_atomic_t stopped;

static void on_signal(int signo)
{
	(void)signo;
	stopped = 1;
}

void call_catch_signals(void)
{
	/* SA_RESTART is not set, so that a signal also interrupts a wait for a lock. */
	const struct sigaction stop = {.sa_handler = on_signal};
	const struct sigaction ignore = {.sa_handler = SIG_IGN};

	sigaction(SIGTERM, &stop, NULL);
	sigaction(SIGINT, &stop, NULL);
	sigaction(SIGHUP, &stop, NULL);
	sigaction(SIGPIPE, &ignore, NULL);
}

bool call_stopped(void)
{
	return stopped;
}
