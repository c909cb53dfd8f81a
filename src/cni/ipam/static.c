/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin static: returns the addresses, routes and DNS settings of the configuration. It
 * reserves nothing. */
#include "wire/cni/static.h"
#include "cni/plugins.h"
#include "wire/cni/cni.h"

static int static_add(struct call *c, struct cni_result *ret)
{
	struct err err = {0};

	if (cni_static_conf(c->root, c->conf.version, c->env.args, c->arena, ret, &err) < 0)
		return call_fail(c, &err);
	return 0;
}

static int static_del(struct call *c)
{
	(void)c;
	return 0;
}

/* Fails if prevResult has the configured address with a different gateway. An address that is
 * missing from prevResult is accepted. */
static int compare(struct call *c, const struct cni_ip *want, const struct cni_ip *have)
{
	char text[IP_STRLEN];

	if (!ip_eq(&want->address.ip, &have->address.ip) || !ip_is_set(&want->gateway) ||
	    ip_eq(&want->gateway, &have->gateway))
		return 0;
	return cni_fail(c->error, CNI_CODE_PLAIN, "static: Failed to match addr %s on interface %s",
			ip_format(&have->address.ip, text), c->env.ifname);
}

static int static_check(struct call *c)
{
	struct cni_result want;
	struct err err = {0};
	int r;

	r = static_add(c, &want);
	if (r < 0)
		return r;
	if (cni_decode_prev(c->root, c->arena, &c->conf, &err) < 0)
		return call_fail(c, &err);
	if (!c->conf.has_prev)
		return cni_fail(c->error, CNI_CODE_PLAIN, "Required prevResult missing");
	for (size_t i = 0; r == 0 && i < want.n_ips; i++) {
		for (size_t j = 0; r == 0 && j < c->conf.prev.n_ips; j++)
			r = compare(c, &want.ips[i], &c->conf.prev.ips[j]);
	}
	return r;
}

const struct cni_plugin static_plugin = {
	.add = static_add,
	.del = static_del,
	.check = static_check,
};
