/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/chain/firewalld.h"

#include <errno.h>
#include <string.h>

#define NAME	   "org.fedoraproject.FirewallD1"
#define TIMEOUT_MS 20000 /* firewalld handles calls one at a time, each in up to a second */

int firewalld_open(struct firewalld *ret, const char *zone, struct err *err)
{
	static const struct dbus_msg_call has_owner = {
		.service = "org.freedesktop.DBus",
		.object = "/org/freedesktop/DBus",
		.interface = "org.freedesktop.DBus",
		.method = "NameHasOwner",
		.args = {NAME},
	};
	struct dbus_msg_answer answer = {0};
	int r;

	ret->zone = zone;
	r = dbus_open(&ret->bus, dbus_address(), TIMEOUT_MS, err);
	if (r == 0)
		r = dbus_call(&ret->bus, &has_owner, &answer, err);
	if (r == 0 && !answer.flag)
		r = err_set(err, FIREWALLD_NONE, "nobody owns the name " NAME " on the system bus");
	if (r != 0)
		firewalld_close(ret);
	return r == DBUS_NONE ? FIREWALLD_NONE : r;
}

void firewalld_close(struct firewalld *f)
{
	dbus_close(&f->bus);
}

static int call(struct firewalld *f, const char *method, const struct cidr *addr,
		struct dbus_msg_answer *ret, struct err *err)
{
	const struct cidr host = cidr_host(&addr->ip);
	char source[CIDR_STRLEN];
	const struct dbus_msg_call c = {
		.service = NAME,
		.object = "/org/fedoraproject/FirewallD1",
		.interface = NAME ".zone",
		.method = method,
		.args = {f->zone, cidr_format(&host, source)},
	};

	return dbus_call(&f->bus, &c, ret, err);
}

int firewalld_add(struct firewalld *f, const struct cidr *addr, struct err *err)
{
	struct dbus_msg_answer answer;
	char buf[CIDR_STRLEN];
	int r = call(f, "addSource", addr, &answer, err);

	if (r == 0 && answer.failed && !strstr(answer.text, "ZONE_ALREADY_SET"))
		r = err_set(err, -EINVAL, "%s", answer.text);
	return r < 0 ? err_wrap(err, r, "failed to add the address %s to %s zone",
				cidr_format(addr, buf), f->zone)
		     : 0;
}

int firewalld_remove(struct firewalld *f, const struct cidr *addr, struct err *err)
{
	/* Not checked: an error reply only means an unknown zone or address. */
	struct dbus_msg_answer answer;

	return call(f, "removeSource", addr, &answer, err);
}

int firewalld_has(struct firewalld *f, const struct cidr *addr, bool *ret, struct err *err)
{
	struct dbus_msg_answer answer;
	int r = call(f, "querySource", addr, &answer, err);

	if (r == 0)
		*ret = !answer.failed && answer.flag;
	return r;
}
