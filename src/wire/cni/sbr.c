/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/sbr.h"

#include <errno.h>

#include "wire/cni/result.h"

static int decode_gateways(const json_t *root, struct arena *a, struct ip ret[IPV__COUNT],
			   struct err *err)
{
	struct cni_strings list = {0};
	char text[IP_STRLEN];
	int r = cni_result_get_strings(root, "gateways", a, &list, err);

	if (r < 0)
		return r;
	if (list.n > IPV__COUNT)
		return err_set(err, -EINVAL,
			       "gateways list cannot contain more than 2 entries (one IPv4, one "
			       "IPv6)");
	for (size_t i = 0; i < list.n; i++) {
		struct ip gateway, *of_family;

		if (!ip_parse(list.v[i], &gateway) || !ip_is_set(&gateway))
			return err_set(err, -EINVAL, "invalid static gateway IP address: %s",
				       list.v[i]);
		of_family = &ret[ip_is_v4(&gateway) ? IPV4 : IPV6];
		if (ip_is_set(of_family))
			return err_set(err, -EINVAL,
				       "gateways list contains multiple %s addresses: %s and %s",
				       ip_is_v4(&gateway) ? "IPv4" : "IPv6",
				       ip_format(of_family, text), list.v[i]);
		*of_family = gateway;
	}
	return 0;
}

int cni_sbr_conf(const json_t *root, struct arena *a, struct cni_sbr *ret, struct err *err)
{
	struct cni_sbr c = {0};
	int32_t table = 0;
	int r;

	if ((r = gojson_get_int(root, "table", &table, err)) < 0 ||
	    (r = gojson_get_bool(root, "addSourceHints", &c.hints, err)) < 0)
		return err_wrap(err, r, "failed to parse network configuration");
	if (table < 0 || (table == 0 && gojson_get(root, "table")))
		return err_set(err, -EINVAL,
			       "failed to parse network configuration: table: %d is out of range",
			       table);
	c.table = (uint32_t)table;
	/* Skip the gateways if the configuration names a routing table, because they are then
	 * unused. */
	r = table ? 0 : decode_gateways(root, a, c.gateways, err);
	if (r == 0)
		*ret = c;
	return r;
}
