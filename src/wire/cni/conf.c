/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/conf.h"

#include <errno.h>
#include <string.h>

#include "wire/cni/cni.h"
#include "wire/cni/result.h"

#define BRIDGE_NAME_DEFAULT "cni0"
#define IPAM_DIR_DEFAULT    "/var/lib/cni/networks"
#define LIMIT_MTU	    (1 << 24) /* bytes; the kernel enforces a lower limit for each device */
/* Limits the number of range sets, and of ranges in one set, because ranges are compared pair by
 * pair. */
#define LIMIT_RANGES	    1024

/* ---- bridge ---- */

bool cni_conf_masq(const json_t *root)
{
	bool masq = false;

	gojson_get_bool(root, "ipMasq", &masq, NULL);
	return masq;
}

const char *cni_conf_bridge_name(const json_t *root)
{
	const char *name = BRIDGE_NAME_DEFAULT;

	gojson_get_text(root, "bridge", &name, NULL);
	return name;
}

bool cni_conf_mac_check(const json_t *root)
{
	bool check = false;

	gojson_get_bool(root, "macspoofchk", &check, NULL);
	return check;
}

int cni_conf_masq_backend(const json_t *root, struct err *err)
{
	const char *backend = "";
	int r = gojson_get_text(root, "ipMasqBackend", &backend, err);

	if (r == 0 && cni_conf_masq(root) && *backend && strcmp(backend, "iptables") != 0 &&
	    strcmp(backend, "nftables") != 0)
		r = err_set(err, -EINVAL, "unknown ipmasq backend \"%s\"", backend);
	return r;
}

int cni_conf_mtu(const json_t *root, uint32_t *ret, struct err *err)
{
	int32_t mtu_bytes = 0;
	int r = gojson_get_int(root, "mtu", &mtu_bytes, err);

	if (r == 0 && (mtu_bytes < 0 || mtu_bytes > LIMIT_MTU))
		r = err_set(err, -EINVAL, "mtu: %d is out of range", mtu_bytes);
	if (r == 0)
		*ret = (uint32_t)mtu_bytes;
	return r;
}

/* Validates the VLAN ID, and sets c->gateway to the name of the interface that gets the gateway
 * address. */
static int check_vlan(int32_t vlan, struct bridge_conf *c, struct err *err)
{
	struct text gateway = TEXT(c->gateway);

	if (vlan < 0 || vlan > PORT_VLAN_MAX)
		return err_set(err, -EINVAL, "invalid VLAN ID %d (must be between 0 and %d)", vlan,
			       PORT_VLAN_MAX);
	c->vlan = (uint16_t)vlan;
	c->filter_vlans = vlan != 0;
	text_add(&gateway, "%s", c->name);
	if (vlan)
		text_add(&gateway, ".%d", vlan);
	if (gateway.cut && c->is_gateway)
		return err_set(err, -EINVAL,
			       "bridge: \"%s\" is too long: with isGateway and vlan, an interface "
			       "is called \"%s.%d\"",
			       c->name, c->name, vlan);
	return 0;
}

static bool is_vlan(int32_t id)
{
	return id > 0 && id <= PORT_VLAN_MAX;
}

/* Decodes an element of vlanTrunk, and marks its VLANs in `set`. */
static int decode_trunk_item(const json_t *item, bool set[PORT_VLAN_MAX + 2], struct err *err)
{
	int32_t min = 0, max = 0, id = 0;
	bool has_min, has_max;
	int r;

	if ((r = gojson_check_object(item, err)) < 0 ||
	    (r = gojson_get_int(item, "minID", &min, err)) < 0 ||
	    (r = gojson_get_int(item, "maxID", &max, err)) < 0 ||
	    (r = gojson_get_int(item, "id", &id, err)) < 0)
		return err_wrap(err, r, "failed to load netconf: vlanTrunk");
	has_min = gojson_get(item, "minID");
	has_max = gojson_get(item, "maxID");
	if (has_min != has_max)
		return err_set(err, -EINVAL,
			       "minID and maxID should be configured simultaneously, %s is missing",
			       has_min ? "maxID" : "minID");
	if (has_min && !is_vlan(min))
		return err_set(err, -EINVAL, "incorrect trunk minID parameter");
	if (has_max && !is_vlan(max))
		return err_set(err, -EINVAL, "incorrect trunk maxID parameter");
	if (max < min)
		return err_set(err, -EINVAL, "minID is greater than maxID in trunk parameter");
	if (gojson_get(item, "id") && !is_vlan(id))
		return err_set(err, -EINVAL, "incorrect trunk id parameter");
	for (int32_t i = min; has_min && i <= max; i++)
		set[i] = true;
	set[id] |= id > 0;
	return 0;
}

static int decode_trunk(const json_t *root, struct arena *a, struct bridge_conf *c, struct err *err)
{
	bool set[PORT_VLAN_MAX + 2] = {false}; /* the extra false entry ends the last range */
	struct port_vlans *ranges;
	json_t *items = NULL;
	int r;

	r = gojson_get_array(root, "vlanTrunk", &items, err);
	if (r < 0)
		return err_wrap(err, r, "failed to load netconf");
	c->filter_vlans |= items != NULL;
	for (size_t i = 0; r == 0 && i < json_array_size(items); i++)
		r = decode_trunk_item(json_array_get(items, i), set, err);
	if (r < 0 || json_array_size(items) == 0)
		return r;
	/* Ranges are never adjacent, so there are at most half as many ranges as VLAN IDs. */
	ranges = arena_array(a, struct port_vlans, PORT_VLAN_MAX / 2);
	for (uint16_t i = 1; i <= PORT_VLAN_MAX; i++) {
		if (set[i] && !set[i - 1])
			ranges[c->n_trunk].first = i;
		if (set[i] && !set[i + 1])
			ranges[c->n_trunk++].last = i;
	}
	c->trunk = ranges;
	return 0;
}

/* Decodes localTraffic, a key that the reference plugin does not have. */
static int decode_local_traffic(const json_t *root, struct bridge_conf *c, struct err *err)
{
	const char *text = local_traffic_names[LOCAL_TRAFFIC_AUTO];
	int r = gojson_get_text(root, "localTraffic", &text, err);

	if (r < 0)
		return r;
	for (int i = 0; i < LOCAL_TRAFFIC__COUNT; i++) {
		if (strcmp(text, local_traffic_names[i]) != 0)
			continue;
		c->local_traffic = (enum local_traffic)i;
		if (c->local_traffic == LOCAL_TRAFFIC_ROUTED && !c->is_gateway)
			return err_set(err, -EINVAL,
				       "localTraffic: \"routed\" needs isGateway or "
				       "isDefaultGateway");
		return 0;
	}
	return err_set(err, -EINVAL, "localTraffic: must be auto, bridged or routed: \"%s\"", text);
}

/* Decodes the pod's MAC address. runtimeConfig overrides args.cni, which overrides CNI_ARGS. */
static int decode_mac(const json_t *root, const char *args, struct arena *a, struct mac *ret,
		      struct err *err)
{
	struct cni_arg arg = {.key = "MAC", .value = ""};
	json_t *asked = NULL, *runtime = NULL;
	const char *text, *in_args = "", *in_runtime = "";
	int r;

	if ((r = cni_decode_args(args, &arg, 1, a, err)) < 0 ||
	    (r = cni_decode_asked(root, &asked, &runtime, err)) < 0 ||
	    (r = gojson_get_text(asked, "mac", &in_args, err)) < 0 ||
	    (r = gojson_get_text(runtime, "mac", &in_runtime, err)) < 0)
		return r;
	text = *in_runtime ? in_runtime : *in_args ? in_args : arg.value;
	if (*text && !mac_parse(text, ret))
		return err_set(err, -EINVAL, "mac: not a MAC address: %s", text);
	return 0;
}

int cni_conf_bridge(const json_t *root, const char *args, struct arena *a, struct bridge_conf *ret,
		    struct err *err)
{
	const char *name = BRIDGE_NAME_DEFAULT;
	struct bridge_conf c = {0};
	int32_t vlan = 0;
	int r;

	if ((r = gojson_get_text(root, "bridge", &name, err)) < 0 ||
	    (r = gojson_get_bool(root, "isGateway", &c.is_gateway, err)) < 0 ||
	    (r = gojson_get_bool(root, "isDefaultGateway", &c.is_default_gateway, err)) < 0 ||
	    (r = gojson_get_bool(root, "forceAddress", &c.force_address, err)) < 0 ||
	    (r = cni_conf_mtu(root, &c.mtu_bytes, err)) < 0 ||
	    (r = gojson_get_bool(root, "hairpinMode", &c.hairpin, err)) < 0 ||
	    (r = gojson_get_bool(root, "promiscMode", &c.promisc, err)) < 0 ||
	    (r = gojson_get_bool(root, "portIsolation", &c.isolated, err)) < 0 ||
	    (r = gojson_get_bool(root, "disableContainerInterface", &c.disable_iface, err)) < 0 ||
	    (r = gojson_get_bool(root, "ipMasq", &c.ip_masq, err)) < 0 ||
	    (r = gojson_get_bool(root, "enabledad", &c.dad, err)) < 0 ||
	    (r = gojson_get_bool(root, "macspoofchk", &c.mac_check, err)) < 0 ||
	    (r = gojson_get_int(root, "vlan", &vlan, err)) < 0 ||
	    (r = gojson_get_bool(root, "preserveDefaultVlan", &c.keep_default_vlan, err)) < 0 ||
	    (r = cni_result_get_dns(root, a, &c.dns, &c.has_dns, err)) < 0)
		return err_wrap(err, r, "failed to load netconf");
	if (!cni_ifname_ok(name))
		return err_set(err, -EINVAL,
			       "failed to load netconf: bridge: \"%s\" cannot name an interface",
			       name);
	text_copy(c.name, sizeof(c.name), name);
	c.is_gateway |= c.is_default_gateway;
	if ((r = check_vlan(vlan, &c, err)) < 0 || (r = decode_trunk(root, a, &c, err)) < 0 ||
	    (r = cni_conf_masq_backend(root, err)) < 0 ||
	    (r = decode_mac(root, args, a, &c.mac, err)) < 0)
		return r;
	if (c.hairpin && c.promisc)
		return err_set(err, -EINVAL,
			       "cannot set hairpin mode and promiscuous mode at the same time");
	r = decode_local_traffic(root, &c, err);
	if (r < 0)
		return err_wrap(err, r, "failed to load netconf");
	*ret = c;
	return 0;
}

/* ---- host-local ---- */

static int decode_range(const json_t *o, struct ipam_range *ret, struct err *err)
{
	struct ipam_range range = {0};
	int r;

	if (!json_is_object(o))
		return err_set(err, -EINVAL, "must be an object, is %s", gojson_type_name(o));
	if ((r = cni_result_get_cidr(o, "subnet", &range.subnet, err)) < 0 ||
	    (r = cni_result_get_ip(o, "rangeStart", &range.start, err)) < 0 ||
	    (r = cni_result_get_ip(o, "rangeEnd", &range.end, err)) < 0 ||
	    (r = cni_result_get_ip(o, "gateway", &range.gateway, err)) < 0)
		return r;
	*ret = range;
	return 0;
}

static int decode_set(const json_t *array, struct arena *a, struct ipam_set *ret, struct err *err)
{
	struct ipam_set set = {.n = json_array_size(array)};
	int r;

	if (!json_is_array(array))
		return err_set(err, -EINVAL, "must be an array of ranges, is %s",
			       gojson_type_name(array));
	if (set.n > LIMIT_RANGES)
		return err_set(err, -EINVAL, "%zu ranges, more than %d", set.n, LIMIT_RANGES);
	set.ranges = arena_array(a, struct ipam_range, set.n);
	for (size_t i = 0; i < set.n; i++) {
		r = decode_range(json_array_get(array, i), &set.ranges[i], err);
		if (r < 0)
			return err_wrap(err, r, "[%zu]", i);
	}
	*ret = set;
	return 0;
}

/* Appends the range sets in `array` to c->sets. Each set is an array of ranges. The caller has made
 * c->sets large enough. */
static int append_sets(const json_t *array, const char *key, struct arena *a, struct ipam_conf *c,
		       struct err *err)
{
	for (size_t i = 0; i < json_array_size(array); i++) {
		int r = decode_set(json_array_get(array, i), a, &c->sets[c->n_sets], err);

		if (r < 0)
			return err_wrap(err, r, "%s[%zu]", key, i);
		c->n_sets++;
	}
	return 0;
}

/* Decodes the range sets in this order: runtimeConfig, the single range (the older form),
 * ipam.ranges. */
static int decode_sets(const json_t *ipam, const json_t *runtime, struct arena *a,
		       struct ipam_conf *c, struct err *err)
{
	json_t *ranges = NULL, *runtime_ranges = NULL;
	struct ipam_range single = {0};
	int r;

	if ((r = gojson_get_array(ipam, "ranges", &ranges, err)) < 0 ||
	    (r = gojson_get_array(runtime, "ipRanges", &runtime_ranges, err)) < 0 ||
	    (r = decode_range(ipam, &single, err)) < 0)
		return r;
	if (json_array_size(ranges) + json_array_size(runtime_ranges) > LIMIT_RANGES)
		return err_set(err, -EINVAL, "ranges: more than %d sets", LIMIT_RANGES);
	c->sets = arena_array(a, struct ipam_set,
			      json_array_size(ranges) + json_array_size(runtime_ranges) + 1);
	r = append_sets(runtime_ranges, "ipRanges", a, c, err);
	if (r < 0)
		return r;
	if (cidr_is_set(&single.subnet)) {
		struct ipam_set *set = &c->sets[c->n_sets++];

		*set = (struct ipam_set){.ranges = arena_new(a, struct ipam_range), .n = 1};
		set->ranges[0] = single;
	}
	return append_sets(ranges, "ranges", a, c, err);
}

/* Appends a requested address to `c`, unless `c` already has that address. A prefix length is
 * ignored. */
static int append_ip(const char *text, struct ipam_conf *c, struct err *err)
{
	struct cidr with_len;
	struct ip ip;

	if (cidr_parse(text, &with_len))
		ip = with_len.ip;
	else if (!ip_parse(text, &ip))
		return err_set(err, -EINVAL, "invalid IP address %s", text);
	for (size_t i = 0; i < c->n_requested; i++) {
		if (ip_eq(&c->requested[i], &ip))
			return 0;
	}
	c->requested[c->n_requested++] = ip;
	return 0;
}

static int decode_requested(const json_t *root, const char *args, struct arena *a,
			    struct ipam_conf *c, struct err *err)
{
	struct cni_arg arg = {.key = "IP", .value = ""};
	struct cni_strings ips[2] = {0};
	json_t *asked = NULL, *runtime = NULL;
	int r;

	if ((r = cni_decode_args(args, &arg, 1, a, err)) < 0 ||
	    (r = cni_decode_asked(root, &asked, &runtime, err)) < 0 ||
	    (r = cni_result_get_strings(asked, "ips", a, &ips[0], err)) < 0 ||
	    (r = cni_result_get_strings(runtime, "ips", a, &ips[1], err)) < 0)
		return r;
	c->requested = arena_array(a, struct ip, 1 + ips[0].n + ips[1].n);
	r = *arg.value ? append_ip(arg.value, c, err) : 0;
	if (r < 0)
		return err_wrap(err, r, "ARGS: error parsing value of pair %s",
				gojson_quote(arena_printf(a, "IP=%s", arg.value), a));
	for (size_t i = 0; i < ARRAY_SIZE(ips); i++) {
		for (size_t j = 0; r == 0 && j < ips[i].n; j++)
			r = append_ip(ips[i].v[j], c, err);
	}
	return r;
}

int cni_conf_ipam(const json_t *root, const char *args, struct arena *a, struct ipam_conf *ret,
		  struct err *err)
{
	struct ipam_conf c = {.data_dir = IPAM_DIR_DEFAULT, .resolv_conf = ""};
	json_t *ipam = NULL, *runtime = NULL;
	int r;

	r = gojson_get_object(root, "ipam", &ipam, err);
	if (r < 0)
		return r;
	if (!ipam)
		return err_set(err, -EINVAL, "IPAM config missing 'ipam' key");
	if ((r = gojson_get_object(root, "runtimeConfig", &runtime, err)) < 0 ||
	    (r = cni_conf_ipam_dir(root, &c.data_dir, err)) < 0 ||
	    (r = gojson_get_text(ipam, "resolvConf", &c.resolv_conf, err)) < 0 ||
	    (r = cni_result_get_routes(ipam, a, &c.routes, &c.n_routes, err)) < 0 ||
	    (r = decode_requested(root, args, a, &c, err)) < 0 ||
	    (r = decode_sets(ipam, runtime, a, &c, err)) < 0)
		return r;
	*ret = c;
	return 0;
}

int cni_conf_ipam_dir(const json_t *root, const char **ret, struct err *err)
{
	const char *dir = "";
	json_t *ipam = NULL;
	int r;

	if ((r = gojson_get_object(root, "ipam", &ipam, err)) < 0 ||
	    (r = gojson_get_text(ipam, "dataDir", &dir, err)) < 0)
		return r;
	*ret = *dir ? dir : IPAM_DIR_DEFAULT;
	return 0;
}

/* ---- resolv.conf ---- */

/* Copies the next word of a line. Returns NULL at the end of the line. */
static char *next_word(const char **s, const char *end, struct arena *a)
{
	const char *begin = *s;
	char *word;

	while (begin < end && memchr(" \t\r\v\f", *begin, 5))
		begin++;
	*s = begin;
	while (*s < end && !memchr(" \t\r\v\f", **s, 5))
		(*s)++;
	if (*s == begin)
		return NULL;
	word = arena_calloc(a, 1, (size_t)(*s - begin) + 1);
	memcpy(word, begin, (size_t)(*s - begin));
	return word;
}

static void append(struct cni_strings *list, const char *word, struct arena *a)
{
	list->v = arena_room(a, list->v, list->n, &list->room, sizeof(*list->v));
	list->v[list->n++] = word;
}

static void resolv_line(const char *s, const char *end, struct arena *a, struct cni_dns *dns)
{
	const char *key = next_word(&s, end, a);
	const char *word = next_word(&s, end, a);
	struct cni_strings *list;

	if (!word || *key == '#' || *key == ';')
		return;
	if (strcmp(key, "nameserver") == 0) {
		append(&dns->nameservers, word, a);
	} else if (strcmp(key, "domain") == 0) {
		dns->domain = word;
	} else if (strcmp(key, "search") == 0 || strcmp(key, "options") == 0) {
		list = *key == 's' ? &dns->search : &dns->options;
		for (; word; word = next_word(&s, end, a))
			append(list, word, a);
	}
}

void cni_conf_resolv(const char *text, size_t n, struct arena *a, struct cni_dns *ret)
{
	const char *end = text + n;

	*ret = (struct cni_dns){0};
	while (text < end) {
		const char *newline = memchr(text, '\n', (size_t)(end - text));
		const char *line_end = newline ? newline : end;

		resolv_line(text, line_end, a, ret);
		text = newline ? newline + 1 : end;
	}
}
