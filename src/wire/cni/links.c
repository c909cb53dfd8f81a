/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/links.h"

#include <errno.h>
#include <linux/if_link.h>
#include <string.h>

#include "base/text.h"
#include "wire/cni/cni.h"
#include "wire/cni/conf.h"
#include "wire/cni/result.h"

int cni_links_ptp(const json_t *root, struct arena *a, struct cni_ptp_conf *ret, struct err *err)
{
	struct cni_ptp_conf c = {0};
	int r;

	if ((r = gojson_get_bool(root, "ipMasq", &c.ip_masq, err)) < 0 ||
	    (r = cni_conf_mtu(root, &c.mtu_bytes, err)) < 0 ||
	    (r = cni_result_get_dns(root, a, &c.dns, &c.has_dns, err)) < 0)
		return err_wrap(err, r, "failed to load netconf");
	r = cni_conf_masq_backend(root, err);
	if (r == 0)
		*ret = c;
	return r;
}

/* ---- on top of a master ---- */

struct mode {
	const char *name;
	uint32_t mode;
};

static int decode_mode(const json_t *root, const char *kind, const struct mode *modes, size_t n,
		       struct cni_upper_conf *c, struct err *err)
{
	const char *text = "";
	int r = gojson_get_text(root, "mode", &text, err);

	if (r < 0)
		return r;
	/* The first mode in `modes` is the default. */
	c->mode_text = *text ? text : modes[0].name;
	for (size_t i = 0; i < n; i++) {
		if (strcmp(c->mode_text, modes[i].name) == 0) {
			c->mode = modes[i].mode;
			return 0;
		}
	}
	return err_set(err, -EINVAL, "unknown %s mode: \"%s\"", kind, text);
}

/* Decodes the MAC address. runtimeConfig overrides CNI_ARGS, which overrides the plugin's key. */
static int decode_mac(const json_t *root, const char *args, struct arena *a, struct mac *ret,
		      struct err *err)
{
	struct cni_arg arg = {.key = "MAC", .value = ""};
	const char *own = "", *in_runtime = "", *text;
	json_t *runtime = NULL;
	int r;

	if ((r = gojson_get_text(root, "mac", &own, err)) < 0 ||
	    (r = cni_decode_args(args, &arg, 1, a, err)) < 0 ||
	    (r = gojson_get_object(root, "runtimeConfig", &runtime, err)) < 0 ||
	    (r = gojson_get_text(runtime, "mac", &in_runtime, err)) < 0)
		return r;
	text = *in_runtime ? in_runtime : *arg.value ? arg.value : own;
	if (*text && !mac_parse(text, ret))
		return err_set(err, -EINVAL, "mac: not a MAC address: %s", text);
	return 0;
}

/* Decodes the keys that macvlan, ipvlan and vlan share. */
static int decode_upper(const json_t *root, struct arena *a, struct cni_upper_conf *c,
			struct err *err)
{
	bool has_dns;
	int r;

	c->master = "";
	if ((r = gojson_get_text(root, "master", &c->master, err)) < 0 ||
	    (r = gojson_get_bool(root, "linkInContainer", &c->in_pod, err)) < 0 ||
	    (r = gojson_get_int(root, "mtu", &c->mtu_bytes, err)) < 0 ||
	    (r = cni_result_get_dns(root, a, &c->dns, &has_dns, err)) < 0)
		return err_wrap(err, r, "failed to load netconf");
	return 0;
}

int cni_links_macvlan(const json_t *root, const char *args, struct arena *a,
		      struct cni_upper_conf *ret, struct err *err)
{
	static const struct mode modes[] = {
		{"bridge", MACVLAN_MODE_BRIDGE},
		{"private", MACVLAN_MODE_PRIVATE},
		{"vepa", MACVLAN_MODE_VEPA},
		{"passthru", MACVLAN_MODE_PASSTHRU},
	};
	struct cni_upper_conf c = {0};
	int32_t queue_len = 0;
	int r;

	if ((r = decode_upper(root, a, &c, err)) < 0 ||
	    (r = decode_mode(root, "macvlan", modes, ARRAY_SIZE(modes), &c, err)) < 0 ||
	    (r = decode_mac(root, args, a, &c.mac, err)) < 0 ||
	    (r = gojson_get_int(root, "bcqueuelen", &queue_len, err)) < 0)
		return r;
	if (queue_len < 0)
		return err_set(err, -EINVAL, "bcqueuelen: %d is out of range", queue_len);
	c.queue_len = (uint32_t)queue_len;
	*ret = c;
	return 0;
}

int cni_links_ipvlan(const json_t *root, struct arena *a, struct cni_upper_conf *ret,
		     struct err *err)
{
	static const struct mode modes[] = {
		{"l2", IPVLAN_MODE_L2},
		{"l3", IPVLAN_MODE_L3},
		{"l3s", IPVLAN_MODE_L3S},
	};
	struct cni_upper_conf c = {0};
	int r = decode_upper(root, a, &c, err);

	if (r == 0)
		r = decode_mode(root, "ipvlan", modes, ARRAY_SIZE(modes), &c, err);
	if (r == 0)
		*ret = c;
	return r;
}

int cni_links_vlan(const json_t *root, struct arena *a, struct cni_upper_conf *ret, struct err *err)
{
	struct cni_upper_conf c = {0};
	int32_t id = 0;
	int r;

	if ((r = decode_upper(root, a, &c, err)) < 0 ||
	    (r = gojson_get_int(root, "vlanId", &id, err)) < 0)
		return r;
	if (!*c.master)
		return err_set(err, -EINVAL,
			       "\"master\" field is required. It specifies the host interface name "
			       "to create the VLAN for");
	if (id < 0 || id > 4094)
		return err_set(err, -EINVAL,
			       "invalid VLAN ID %d (must be between 0 and 4095 inclusive)", id);
	c.mode = (uint32_t)id;
	c.mode_text = arena_printf(a, "%d", id);
	*ret = c;
	return 0;
}

/* ---- host-device ---- */

/* Decodes a device ID. The ID becomes part of a sysfs path, so "/" and a leading "." are
 * refused. */
static int get_id(const json_t *o, const char *key, const char **ret, struct err *err)
{
	int r = gojson_get_text(o, key, ret, err);

	if (r == 0 && (strchr(*ret, '/') || **ret == '.'))
		r = err_set(err, -EINVAL, "%s: not the ID of a device: %s", key, *ret);
	return r;
}

int cni_links_device(const json_t *root, struct arena *a, struct cni_device_conf *ret,
		     struct err *err)
{
	struct cni_device_conf c = {
		.device = "",
		.kernel_path = "",
		.pci_id = "",
		.auxiliary_id = "",
	};
	json_t *runtime = NULL;
	const char *mac = "";
	bool has_dns;
	int r;

	if ((r = gojson_get_text(root, "device", &c.device, err)) < 0 ||
	    (r = gojson_get_text(root, "hwaddr", &mac, err)) < 0 ||
	    (r = gojson_get_text(root, "kernelpath", &c.kernel_path, err)) < 0 ||
	    (r = get_id(root, "pciBusID", &c.pci_id, err)) < 0 ||
	    (r = gojson_get_object(root, "runtimeConfig", &runtime, err)) < 0 ||
	    (r = get_id(runtime, "deviceID", &c.auxiliary_id, err)) < 0 ||
	    (r = cni_result_get_dns(root, a, &c.dns, &has_dns, err)) < 0)
		return err_wrap(err, r, "failed to load netconf");
	if (*mac && !mac_parse(mac, &c.mac))
		return err_set(err, -EINVAL, "hwaddr: not a MAC address: %s", mac);
	if (*c.kernel_path &&
	    (!text_begins(c.kernel_path, "/sys/devices/") || strstr(c.kernel_path, "/..")))
		return err_set(err, -EINVAL,
			       "kernel device path \"%s\" must be absolute and begin with "
			       "/sys/devices/",
			       c.kernel_path);
	if (!*c.device && !*mac && !*c.kernel_path && !*c.pci_id && !*c.auxiliary_id)
		return err_set(err, -EINVAL,
			       "specify either \"device\", \"hwaddr\", \"kernelpath\" or "
			       "\"pciBusID\"");
	*ret = c;
	return 0;
}

/* ---- tap ---- */

int cni_links_tap(const json_t *root, const char *args, struct arena *a, struct cni_tap_conf *ret,
		  struct err *err)
{
	struct cni_tap_conf c = {
		.bridge = "",
		.has_owner = gojson_get(root, "owner") != NULL,
		.has_group = gojson_get(root, "group") != NULL,
	};
	const char *context = "";
	bool has_dns;
	int r;

	if ((r = gojson_get_bool(root, "multiQueue", &c.multi_queue, err)) < 0 ||
	    (r = gojson_get_int(root, "owner", &c.owner, err)) < 0 ||
	    (r = gojson_get_int(root, "group", &c.group, err)) < 0 ||
	    (r = gojson_get_text(root, "bridge", &c.bridge, err)) < 0 ||
	    (r = gojson_get_text(root, "selinuxContext", &context, err)) < 0 ||
	    (r = cni_conf_mtu(root, &c.mtu_bytes, err)) < 0 ||
	    (r = cni_result_get_dns(root, a, &c.dns, &has_dns, err)) < 0)
		return err_wrap(err, r, "failed to load netconf");
	if (*context)
		return err_set(err, -EINVAL,
			       "selinuxContext: not supported yet by this tap plugin");
	if (c.owner < 0 || c.group < 0)
		return err_set(err, -EINVAL, "%s: must not be negative",
			       c.owner < 0 ? "owner" : "group");
	r = decode_mac(root, args, a, &c.mac, err);
	if (r == 0)
		*ret = c;
	return r;
}
