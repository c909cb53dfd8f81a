/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/trial.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "core/cni/firewall.h"
#include "core/cni/ipam.h"
#include "wire/cni/bandwidth.h"
#include "wire/cni/cni.h"
#include "wire/cni/conf.h"
#include "wire/cni/firewall.h"
#include "wire/cni/flannel.h"
#include "wire/cni/keys.h"
#include "wire/cni/links.h"
#include "wire/cni/portmap.h"
#include "wire/cni/sbr.h"
#include "wire/cni/static.h"
#include "wire/cni/tuning.h"
#include "wire/cni/vrf.h"

/* syscalls: access faccessat */

struct trial {
	const char *name; /* the name of the configuration list */
	enum cni_version version;
	cni_trial_is_ours is_ours;
	void *arg;
	struct arena *a;
	/* The plugin entry that is being validated. The flannel plugin derives its delegate from
	 * this entry. */
	const json_t *entry;
	bool is_first;
	bool has_link;	      /* an earlier plugin has created the pod's interface */
	bool builtin_plugins; /* the flannel plugin's setting, while its delegate is validated */
};

static bool runs_our_code(const struct trial *t, const char *type)
{
	return (t->builtin_plugins && cni_flannel_is_builtin(type)) || t->is_ours(t->arg, type);
}

/* Returns whether the runtime passes this capability's value for each pod. */
static bool is_given(const struct trial *t, const char *capability)
{
	return json_is_true(json_object_get(gojson_get(t->entry, "capabilities"), capability));
}

/* ---- addresses ---- */

static int try_host_local(struct trial *t, const json_t *conf, struct err *err)
{
	struct ipam_conf c;
	int r = cni_conf_ipam(conf, "", t->a, &c, err);

	return r < 0 || is_given(t, "ipRanges") ? r : ipam_check(&c, t->version, err);
}

static int try_static(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_result result;

	return cni_static_conf(conf, t->version, "", t->a, &result, err);
}

/* ---- plugins that create the pod's interface ---- */

static int try_link(struct trial *t, const json_t *conf, bool needs_ipam, struct err *err)
{
	const char *ipam = "";
	int r = cni_decode_ipam_type(conf, &ipam, err);

	if (r < 0)
		return r;
	if (t->has_link)
		return err_set(err, -EINVAL,
			       "%s: an earlier plugin creates the pod's interface already",
			       json_string_value(gojson_get(t->entry, "type")));
	t->has_link = true;
	if (!*ipam && needs_ipam)
		return err_set(err, -EINVAL, "ipam: this plugin needs one, with a \"type\"");
	if (strcmp(ipam, "host-local") == 0 && runs_our_code(t, ipam))
		return try_host_local(t, conf, err);
	if (strcmp(ipam, "static") == 0 && runs_our_code(t, ipam))
		return try_static(t, conf, err);
	return 0;
}

/* Validates a plugin that creates a veth. The MTU must be within the kernel's limits for a veth,
 * ETH_MIN_MTU and ETH_MAX_MTU. */
static int try_veth(struct trial *t, const json_t *conf, bool needs_ipam, struct err *err)
{
	uint32_t mtu_bytes = 0;
	int r = cni_conf_mtu(conf, &mtu_bytes, err);

	if (r == 0 && mtu_bytes && (mtu_bytes < 68 || mtu_bytes > UINT16_MAX))
		r = err_set(err, -EINVAL, "mtu: must be 68 to 65535, is %u", mtu_bytes);
	return r < 0 ? r : try_link(t, conf, needs_ipam, err);
}

static int try_bridge(struct trial *t, const json_t *conf, struct err *err)
{
	struct bridge_conf c;
	const char *ipam = "";
	int r = cni_conf_bridge(conf, "", t->a, &c, err);

	if (r == 0)
		r = cni_decode_ipam_type(conf, &ipam, err);
	if (r == 0 && *ipam && c.disable_iface)
		r = err_set(err, -EINVAL, "disableContainerInterface: not together with \"ipam\"");
	return r < 0 ? r : try_veth(t, conf, false, err);
}

static int try_ptp(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_ptp_conf c;
	int r = cni_links_ptp(conf, t->a, &c, err);

	return r < 0 ? r : try_veth(t, conf, true, err);
}

static int try_dummy(struct trial *t, const json_t *conf, struct err *err)
{
	return try_link(t, conf, true, err);
}

static int try_macvlan(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_upper_conf c;
	int r = cni_links_macvlan(conf, "", t->a, &c, err);

	return r < 0 ? r : try_link(t, conf, false, err);
}

/* Validates the ipvlan plugin. ipvlan needs "ipam" only if it is the first plugin, because it can
 * use the addresses of an earlier plugin. */
static int try_ipvlan(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_upper_conf c;
	int r = cni_links_ipvlan(conf, t->a, &c, err);

	return r < 0 ? r : try_link(t, conf, t->is_first, err);
}

static int try_vlan(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_upper_conf c;
	int r = cni_links_vlan(conf, t->a, &c, err);

	return r < 0 ? r : try_link(t, conf, true, err);
}

static int try_host_device(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_device_conf c;
	int r = is_given(t, "deviceID") ? 0 : cni_links_device(conf, t->a, &c, err);

	return r < 0 ? r : try_link(t, conf, false, err);
}

static int try_tap(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_tap_conf c;
	int r = cni_links_tap(conf, "", t->a, &c, err);

	return r < 0 ? r : try_link(t, conf, false, err);
}

static int try_loopback(struct trial *t, const json_t *conf, struct err *err)
{
	(void)t, (void)conf, (void)err;
	return 0;
}

/* ---- plugins that change what an earlier one has made ---- */

static int try_chained(const struct trial *t, struct err *err)
{
	return t->is_first ? err_set(err, -EINVAL,
				     "this plugin cannot be the first one: put it behind the one "
				     "that creates the pod's interface")
			   : 0;
}

static int try_portmap(struct trial *t, const json_t *conf, struct err *err)
{
	struct portmap_conf c;
	int r = cni_portmap_conf(conf, t->a, &c, err);

	return r < 0 ? r : try_chained(t, err);
}

/* Returns whether this sysctl cannot exist in a pod. In the three directories below, a pod has only
 * sysctls that the node has, too. In other directories, an interface or a module may add more. */
static bool is_unknown(struct trial *t, const char *path)
{
	const char *dir = arena_printf(t->a, "%.*s", (int)(strrchr(path, '/') - path), path);
	const bool is_fixed = !strcmp(dir, "/proc/sys/net/core") ||
			      !strcmp(dir, "/proc/sys/net/ipv4") ||
			      !strcmp(dir, "/proc/sys/net/ipv6");

	return is_fixed && access(dir, F_OK) == 0 && access(path, F_OK) < 0 && errno == ENOENT;
}

static int try_tuning(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_tuning c;
	const char *path;
	int r = cni_tuning_conf(conf, "", t->a, &c, err);

	for (size_t i = 0; r == 0 && i < c.n_sysctls; i++) {
		r = cni_tuning_path(c.sysctls[i].key, "eth0", t->a, &path, err);
		if (r == 0 && is_unknown(t, path))
			r = err_set(err, -EINVAL, "sysctl: this kernel has no %s",
				    gojson_quote(c.sysctls[i].key, t->a));
	}
	return r < 0 ? r : try_chained(t, err);
}

static int try_sbr(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_sbr c;
	int r = cni_sbr_conf(conf, t->a, &c, err);

	return r < 0 ? r : try_chained(t, err);
}

static int try_vrf(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_vrf c;
	int r = cni_vrf_conf(conf, &c, err);

	return r < 0 ? r : try_chained(t, err);
}

static int try_bandwidth(struct trial *t, const json_t *conf, struct err *err)
{
	struct cni_bandwidth c;
	int r = cni_bandwidth_conf(conf, &c, err);

	return r < 0 ? r : try_chained(t, err);
}

static int try_firewall(struct trial *t, const json_t *conf, struct err *err)
{
	enum firewall_policy policy;
	struct cni_firewall c;
	int r = cni_firewall_conf(conf, &c, err);

	if (r == 0 && !firewall_policy_parse(c.policy, &policy))
		r = err_set(err, -EINVAL,
			    "ingressPolicy: must be \"open\", \"same-bridge\" or \"isolated\": %s",
			    gojson_quote(c.policy, t->a));
	return r < 0 ? r : try_chained(t, err);
}

/* ---- the list ---- */

static int try_flannel(struct trial *t, const json_t *conf, struct err *err);

/* Each plugin in CNI_PLUGINS needs a try_ function in this file, or the build fails. */
#define ROW(id, symbol, name, always, since) {name, try_##symbol, since},

static const struct {
	const char *name;
	int (*try)(struct trial *t, const json_t *conf, struct err *err);
	enum cni_version since;
} plugins[] = {CNI_PLUGINS(ROW)};

static int try_plugin(struct trial *t, const json_t *conf, struct err *err)
{
	const char *type = "";
	int r = gojson_get_text(conf, "type", &type, err);

	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(plugins); i++) {
		/* The plugin flannel is always ours. */
		if (strcmp(plugins[i].name, type) != 0 ||
		    (i != CNI_KEYS_FLANNEL && !runs_our_code(t, type)))
			continue;
		if (t->version < plugins[i].since)
			return err_set(
				err, -EINVAL,
				"%s needs \"cniVersion\": \"%s\" or newer, but the list has %s",
				type, cni_version_names[plugins[i].since],
				cni_version_names[t->version]);
		return plugins[i].try(t, conf, err);
	}
	return r;
}

static int try_flannel(struct trial *t, const json_t *conf, struct err *err)
{
	/* Any values will do for this subnet.env, because the agent writes a correct one.
	 * 198.51.100.0/24 is reserved for documentation. */
	const struct flannel_env env = {.subnet = {ip_from_v4(0xc6336400), 24}, .mtu_bytes = 1450};
	struct cni_flannel c;
	json_t *delegate = NULL;
	int r;

	if (conf != t->entry)
		return err_set(err, -EINVAL, "the plugin flannel cannot be its own delegate");
	r = cni_flannel_conf(conf, &c, err);
	if (r == 0)
		r = cni_flannel_delegate(&c, t->name, cni_version_names[t->version], &env,
					 &delegate, err);
	if (r == 0) {
		const bool is_second = t->has_link;

		t->builtin_plugins = c.builtin_plugins;
		r = try_plugin(t, delegate, err);
		t->builtin_plugins = false;
		if (r < 0 && !is_second)
			err_wrap(err, r, "delegate");
	}
	json_decref(delegate);
	return r;
}

/* Returns the newest CNI version that the list offers, which is the one that a runtime uses. */
static enum cni_version version_of(const json_t *root)
{
	const json_t *several = json_object_get(root, "cniVersions");
	enum cni_version newest = CNI_0_1_0, version;

	for (size_t i = 0; i <= json_array_size(several); i++) {
		const char *text = json_string_value(i ? json_array_get(several, i - 1)
						       : json_object_get(root, "cniVersion"));

		if (text && cni_version_parse(text, &version))
			newest = MAX(newest, version);
	}
	return newest;
}

int cni_trial_run(const json_t *root, cni_trial_is_ours is_ours, void *arg, struct err *err)
{
	const json_t *entries = json_object_get(root, "plugins");
	struct arena a;
	struct trial t = {
		.name = "", .version = version_of(root), .is_ours = is_ours, .arg = arg, .a = &a};
	int r = gojson_get_text(root, "name", &t.name, err);

	arena_init(&a, 0);
	for (size_t i = 0; r == 0 && i < json_array_size(entries); i++) {
		t.entry = json_array_get(entries, i);
		t.is_first = i == 0;
		r = try_plugin(&t, t.entry, err);
		if (r < 0)
			err_wrap(err, r, "plugins[%zu]", i);
		arena_reset(&a);
	}
	arena_fini(&a);
	return r;
}
