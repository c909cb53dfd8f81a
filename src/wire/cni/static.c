/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/static.h"

#include <errno.h>
#include <string.h>

#include "wire/cni/cni.h"
#include "wire/cni/result.h"

/* ---- ipam.addresses ---- */

static int decode_address(const json_t *o, struct cni_ip *ret, struct err *err)
{
	struct cni_ip ip = {.iface = -1};
	const char *text = "";
	int r;

	if ((r = gojson_check_object(o, err)) < 0)
		return err_wrap(err, r, "addresses");
	if ((r = gojson_get_text(o, "address", &text, err)) < 0 ||
	    (r = cni_result_get_ip(o, "gateway", &ip.gateway, err)) < 0)
		return r;
	if (!cidr_parse(text, &ip.address))
		return err_set(err, -EINVAL,
			       "the 'address' field is expected to be in CIDR notation, got: '%s'",
			       text);
	*ret = ip;
	return 0;
}

/* ---- CNI_ARGS ---- */

/* Removes and returns the next item of a comma-separated list, without blanks; NULL at the end. */
static const char *next_item(const char **list, struct arena *a)
{
	const char *begin = *list, *end;

	if (!begin)
		return NULL;
	end = begin + strcspn(begin, ",");
	*list = *end ? end + 1 : NULL;
	begin += strspn(begin, " \t");
	while (end > begin && strchr(" \t", end[-1]))
		end--;
	return arena_printf(a, "%.*s", (int)(end - begin), begin);
}

static size_t count_items(const char *list)
{
	size_t n = 1;

	for (; *list; list++)
		n += *list == ',';
	return n;
}

/* Appends the addresses of the argument IP in CNI_ARGS. Each address gets as its gateway the last
 * address of the argument GATEWAY that lies in its subnet. Addresses from the configuration keep
 * their own gateways. */
static int append_args(const char *ips, const char *gateways, struct arena *a,
		       struct cni_result *result, struct err *err)
{
	const size_t first = result->n_ips;
	const char *item;
	struct ip gateway;

	for (const char *rest = *ips ? ips : NULL; (item = next_item(&rest, a));) {
		struct cni_ip *ip = &result->ips[result->n_ips++];

		ip->iface = -1;
		if (!cidr_parse(item, &ip->address))
			return err_set(err, -EINVAL,
				       "the 'ip' field is expected to be in CIDR notation, got: "
				       "'%s'",
				       item);
	}
	for (const char *rest = *gateways ? gateways : NULL; (item = next_item(&rest, a));) {
		if (!ip_parse(item, &gateway))
			return err_set(err, -EINVAL, "invalid gateway address: %s", item);
		for (size_t i = first; i < result->n_ips; i++) {
			if (cidr_contains(&result->ips[i].address, &gateway))
				result->ips[i].gateway = gateway;
		}
	}
	return 0;
}

/* ---- the whole configuration ---- */

/* Decodes the addresses of the configuration, then those of CNI_ARGS. `used` is false if the
 * runtime requests other addresses. The configured addresses are then not validated. */
static int decode_configured(const json_t *ipam, const char *args, bool used, struct arena *a,
			     struct cni_result *result, struct err *err)
{
	struct cni_arg asked[] = {{.key = "IP", .value = ""}, {.key = "GATEWAY", .value = ""}};
	json_t *addresses = NULL;
	int r;

	if ((r = gojson_get_array(ipam, "addresses", &addresses, err)) < 0 ||
	    (r = cni_decode_args(args, asked, ARRAY_SIZE(asked), a, err)) < 0)
		return r;
	result->n_ips = json_array_size(addresses);
	result->ips = arena_array(a, struct cni_ip, result->n_ips + count_items(asked[0].value));
	r = append_args(asked[0].value, asked[1].value, a, result, err);
	for (size_t i = 0; r == 0 && used && i < json_array_size(addresses); i++)
		r = decode_address(json_array_get(addresses, i), &result->ips[i], err);
	return r;
}

/* Decodes the addresses that the runtime requests. They replace the configured addresses. */
static int decode_asked(const struct cni_strings *ips, struct arena *a, struct cni_result *result,
			struct err *err)
{
	result->n_ips = ips->n;
	result->ips = arena_array(a, struct cni_ip, ips->n);
	for (size_t i = 0; i < ips->n; i++) {
		result->ips[i].iface = -1;
		if (!cidr_parse(ips->v[i], &result->ips[i].address))
			return err_set(err, -EINVAL,
				       "an entry in the 'ips' field is NOT in CIDR notation, got: "
				       "'%s'",
				       ips->v[i]);
	}
	return 0;
}

/* Checks the number of addresses: CNI 0.1.0 and 0.2.0 allow only one address for each family. */
static int check_number(const struct cni_result *result, enum cni_version version, struct err *err)
{
	size_t n[IPV__COUNT] = {0};

	for (size_t i = 0; i < result->n_ips; i++)
		n[ip_is_v4(&result->ips[i].address.ip) ? IPV4 : IPV6]++;
	if (version >= CNI_0_3_0 || (n[IPV4] <= 1 && n[IPV6] <= 1))
		return 0;
	return err_set(err, -EINVAL,
		       "CNI version %s does not support more than 1 address per family",
		       cni_version_names[version]);
}

int cni_static_conf(const json_t *root, enum cni_version version, const char *args, struct arena *a,
		    struct cni_result *ret, struct err *err)
{
	json_t *ipam = NULL, *asked = NULL, *runtime = NULL;
	struct cni_strings in_args = {0}, in_runtime = {0}, *ips;
	struct cni_result result = {0};
	bool any;
	int r;

	if ((r = gojson_get_object(root, "ipam", &ipam, err)) < 0)
		return r;
	if (!ipam)
		return err_set(err, -EINVAL, "IPAM config missing 'ipam' key");
	if ((r = cni_decode_asked(root, &asked, &runtime, err)) < 0 ||
	    (r = cni_result_get_strings(asked, "ips", a, &in_args, err)) < 0 ||
	    (r = cni_result_get_strings(runtime, "ips", a, &in_runtime, err)) < 0 ||
	    (r = cni_result_get_routes(ipam, a, &result.routes, &result.n_routes, err)) < 0 ||
	    (r = cni_result_get_dns(ipam, a, &result.dns, &any, err)) < 0)
		return r;
	ips = in_runtime.n > 0 ? &in_runtime : &in_args;
	r = decode_configured(ipam, args, ips->n == 0, a, &result, err);
	if (r == 0 && ips->n > 0)
		r = decode_asked(ips, a, &result, err);
	if (r == 0)
		r = check_number(&result, version, err);
	if (r == 0)
		*ret = result;
	return r;
}
