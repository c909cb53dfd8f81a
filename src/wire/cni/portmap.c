/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/portmap.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <strings.h>

#include "wire/cni/conditions.h"
#include "wire/cni/result.h"

static const char *const conditions_keys[IPV__COUNT] = {"conditionsV4", "conditionsV6"};

static int check_port(const json_t *o, const char *key, const char *what, uint16_t *ret,
		      struct err *err)
{
	int32_t n = 0;
	int r = gojson_get_int(o, key, &n, err);

	if (r < 0)
		return r;
	if (n <= 0 || n > UINT16_MAX)
		return err_set(err, -EINVAL, "Invalid %s port number: %d", what, n);
	*ret = (uint16_t)n;
	return 0;
}

static int decode_protocol(const json_t *o, uint8_t *ret, struct err *err)
{
	const char *text = "";
	int r = gojson_get_text(o, "protocol", &text, err);

	if (r < 0)
		return r;
	if (strcasecmp(text, "tcp") == 0)
		*ret = IPPROTO_TCP;
	else if (strcasecmp(text, "udp") == 0)
		*ret = IPPROTO_UDP;
	else if (strcasecmp(text, "sctp") == 0)
		*ret = IPPROTO_SCTP;
	else
		return err_set(err, -EINVAL, "protocol: must be tcp, udp or sctp: \"%s\"", text);
	return 0;
}

static int decode_port(const json_t *o, struct portmap_port *ret, struct err *err)
{
	const char *at = "";
	int r;

	if ((r = gojson_check_object(o, err)) < 0)
		return err_wrap(err, r, "portMappings");
	if ((r = check_port(o, "containerPort", "container", &ret->pod, err)) < 0 ||
	    (r = check_port(o, "hostPort", "host", &ret->host, err)) < 0 ||
	    (r = decode_protocol(o, &ret->proto, err)) < 0)
		return r;
	r = cni_result_get_ip(o, "hostIP", &ret->at, err);
	/* The hostIP "::" decodes to an unset address, so record separately that it selects IPv6
	 * only. */
	ret->only_v6 = gojson_get_text(o, "hostIP", &at, NULL) == 0 && *at && !ip_is_set(&ret->at);
	return r;
}

static int decode_ports(const json_t *root, struct arena *a, struct portmap_conf *c,
			struct err *err)
{
	json_t *runtime = NULL, *list = NULL;
	int r;

	if ((r = gojson_get_object(root, "runtimeConfig", &runtime, err)) < 0 ||
	    (r = gojson_get_array(runtime, "portMappings", &list, err)) < 0)
		return r;
	c->n_ports = json_array_size(list);
	c->ports = arena_array(a, struct portmap_port, c->n_ports);
	for (size_t i = 0; i < c->n_ports; i++) {
		r = decode_port(json_array_get(list, i), &c->ports[i], err);
		if (r < 0)
			return r;
	}
	return 0;
}

/* Validates the keys for the backend and for packet marks, although they have no effect in
 * Loden. */
static int check_backend(const json_t *root, const struct cni_strings conditions[IPV__COUNT],
			 struct err *err)
{
	const char *backend = "", *chain = "", *wrong = NULL;
	bool nft, has_bit = gojson_get(root, "markMasqBit") != NULL;
	int32_t bit = 0;
	int r;

	if ((r = gojson_get_text(root, "backend", &backend, err)) < 0 ||
	    (r = gojson_get_text(root, "externalSetMarkChain", &chain, err)) < 0 ||
	    (r = gojson_get_int(root, "markMasqBit", &bit, err)) < 0)
		return r;
	if (has_bit && gojson_get(root, "externalSetMarkChain"))
		return err_set(err, -EINVAL, "Cannot specify externalSetMarkChain and markMasqBit");
	if (bit < 0 || bit > 31)
		return err_set(err, -EINVAL, "MasqMarkBit must be between 0 and 31");
	if (!gojson_get(root, "backend"))
		return 0;
	nft = strcmp(backend, "nftables") == 0;
	if (!nft && strcmp(backend, "iptables") != 0)
		return err_set(err, -EINVAL, "unrecognized backend \"%s\"", backend);
	if (nft && *chain)
		wrong = "externalSetMarkChain";
	for (int v6 = 0; v6 < IPV__COUNT && !wrong; v6++) {
		if (conditions[v6].n && cni_conditions_are_iptables(&conditions[v6]) == nft)
			wrong = conditions_keys[v6];
	}
	return wrong ? err_set(err, -EINVAL,
			       "%s backend was requested but configuration contains %s-specific "
			       "options [%s]",
			       backend, nft ? "iptables" : "nftables", wrong)
		     : 0;
}

int cni_portmap_conf(const json_t *root, struct arena *a, struct portmap_conf *ret, struct err *err)
{
	struct cni_strings conditions[IPV__COUNT] = {{0}};
	struct portmap_conf c = {.snat = true};
	int r;

	if ((r = gojson_get_bool(root, "snat", &c.snat, err)) < 0 ||
	    (r = gojson_get_bool(root, "masqAll", &c.masquerade_all, err)) < 0)
		return r;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		r = cni_result_get_strings(root, conditions_keys[v6], a, &conditions[v6], err);
		if (r < 0)
			return r;
	}
	if ((r = check_backend(root, conditions, err)) < 0 ||
	    (r = decode_ports(root, a, &c, err)) < 0)
		return r;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		r = cni_conditions_decode(&conditions[v6], v6, a, &c.conditions[v6], err);
		if (r < 0)
			return err_wrap(err, r, "%s", conditions_keys[v6]);
	}
	*ret = c;
	return 0;
}
