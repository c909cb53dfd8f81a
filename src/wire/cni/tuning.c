/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/tuning.h"

#include <errno.h>
#include <string.h>

#include "wire/cni/cni.h"

#define DIR_DEFAULT "/run/cni/tuning"
#define ROOT	    "/proc/sys"
#define BLANKS	    " \t\n"
#define NETWORK	    "network" /* a key in the file with old settings, not in the configuration */

/* ---- settings of the link ---- */

const char *const cni_tuning_keys[NL_SETTING__COUNT] = {
	[NL_SETTING_MAC] = "mac",	[NL_SETTING_PROMISC] = "promisc",
	[NL_SETTING_MTU] = "mtu",	[NL_SETTING_ALLMULTI] = "allmulti",
	[NL_SETTING_TXQLEN] = "txQLen",
};

static int get_number(const json_t *o, enum nl_setting which, uint32_t *v, struct err *err)
{
	int32_t n = (int32_t)*v;
	int r = gojson_get_int(o, cni_tuning_keys[which], &n, err);

	if (r == 0 && n < 0)
		return err_set(err, -EINVAL, "%s: %d is out of range", cni_tuning_keys[which], n);
	*v = (uint32_t)n;
	return r;
}

/* Copies the link settings that `o` has. The MAC stays text, because the result shows the MAC as it
 * was configured. */
static int decode_link(const json_t *o, const char **mac, struct nl_settings *s, struct err *err)
{
	int r;

	if ((r = gojson_get_text(o, cni_tuning_keys[NL_SETTING_MAC], mac, err)) < 0 ||
	    (r = gojson_get_bool(o, cni_tuning_keys[NL_SETTING_PROMISC], &s->promisc, err)) < 0 ||
	    (r = get_number(o, NL_SETTING_MTU, &s->mtu_bytes, err)) < 0 ||
	    (r = gojson_get_bool(o, cni_tuning_keys[NL_SETTING_ALLMULTI], &s->allmulti, err)) < 0 ||
	    (r = get_number(o, NL_SETTING_TXQLEN, &s->txqlen, err)) < 0)
		return r;
	for (int i = 0; i < NL_SETTING__COUNT; i++) {
		if (gojson_get(o, cni_tuning_keys[i]))
			s->has |= 1u << i;
	}
	return 0;
}

static int decode_mac(const char *text, struct nl_settings *s, struct err *err)
{
	if (*text && !mac_parse(text, &s->mac))
		return err_set(err, -EINVAL,
			       "invalid args %s for MAC addr: address %s: invalid MAC address",
			       text, text);
	s->has &= ~(1u << NL_SETTING_MAC);
	s->has |= (unsigned)(*text != '\0') << NL_SETTING_MAC;
	return 0;
}

void cni_tuning_show(const struct nl_settings *s, enum nl_setting which, struct text *t)
{
	char mac[MAC_STRLEN];

	if (which == NL_SETTING_MAC)
		text_add(t, "%s", mac_format(&s->mac, mac));
	else if (which == NL_SETTING_PROMISC || which == NL_SETTING_ALLMULTI)
		text_add(t, "%s",
			 (which == NL_SETTING_PROMISC ? s->promisc : s->allmulti) ? "true"
										  : "false");
	else
		text_add(t, "%u", which == NL_SETTING_MTU ? s->mtu_bytes : s->txqlen);
}

/* ---- sysctls ---- */

/* jansson reports a duplicate key as an error. The error's position is directly after the key,
 * which is how this function finds the key. */
int cni_tuning_refuse_twice(const json_t *root, const char *text, size_t n, struct err *err)
{
	json_t *again, *value;
	json_error_t why;
	const char *key;

	again = json_loadb(text, n, JSON_REJECT_DUPLICATES, &why);
	json_decref(again);
	if (again || json_error_code(&why) != json_error_duplicate_key)
		return 0;
	json_object_foreach(gojson_get(root, "sysctl"), key, value)
	{
		const size_t len = strlen(key) + 2, end = (size_t)MAX(why.position, 0);

		if (end >= len && end <= n && text[end - len] == '"' &&
		    memcmp(text + end - len + 1, key, len - 2) == 0)
			return err_set(err, -EINVAL, "duplicated sysctl keys are not allowed");
	}
	return 0;
}

/* Adds the sysctls of `o` to `t`. A sysctl that `t` already has gets the new value. */
static int decode_sysctls(const json_t *o, struct arena *a, struct cni_tuning *t, size_t *room,
			  struct err *err)
{
	json_t *sysctls = NULL, *value;
	const char *key;
	int r = gojson_get_object(o, "sysctl", &sysctls, err);

	if (r < 0)
		return r;
	json_object_foreach(sysctls, key, value)
	{
		struct cni_sysctl one = {.key = key, .value = ""};
		size_t i = 0;

		r = gojson_text(value, &one.value, err);
		if (r < 0)
			return err_wrap(err, r, "sysctl: %s", key);
		while (i < t->n_sysctls && strcmp(t->sysctls[i].key, key) != 0)
			i++;
		if (i == t->n_sysctls)
			t->sysctls = arena_room(a, t->sysctls, t->n_sysctls++, room, sizeof(one));
		t->sysctls[i] = one;
	}
	return 0;
}

int cni_tuning_path(const char *key, const char *ifname, struct arena *a, const char **ret,
		    struct err *err)
{
	char *slashed = arena_strdup(a, key), *at;
	const char *path = ROOT;
	bool leads_out = false;

	for (char *p = slashed; *p; p++)
		*p = *p == '.' ? '/' : *p;
	/* Substitute IFNAME only now, because an interface name may contain dots. */
	at = strstr(slashed, "IFNAME");
	if (at)
		slashed = arena_printf(a, "%.*s%s%s", (int)(at - slashed), slashed, ifname,
				       at + strlen("IFNAME"));
	for (const char *part = slashed; *part;) {
		const size_t n = strcspn(part, "/");

		leads_out |= n > 0 && strspn(part, ".") == n;
		if (n > 0)
			path = arena_printf(a, "%s/%.*s", path, (int)n, part);
		part += n + (part[n] == '/');
	}
	if (leads_out || !text_begins(path, ROOT "/net/"))
		return err_set(err, -EINVAL, "invalid net sysctl key: %s",
			       gojson_quote(slashed, a));
	*ret = path;
	return 0;
}

bool cni_tuning_same(const char *x, const char *y)
{
	for (;;) {
		size_t n;

		x += strspn(x, BLANKS);
		y += strspn(y, BLANKS);
		n = strcspn(x, BLANKS);
		if (n != strcspn(y, BLANKS) || memcmp(x, y, n) != 0)
			return false;
		if (n == 0)
			return true;
		x += n;
		y += n;
	}
}

/* ---- the configuration ---- */

int cni_tuning_dir(const json_t *root, const char **ret, struct err *err)
{
	const char *dir = "";
	int r = gojson_get_text(root, "dataDir", &dir, err);

	if (r < 0)
		return err_wrap(err, r, "failed to load netconf");
	*ret = *dir ? dir : DIR_DEFAULT;
	return 0;
}

int cni_tuning_conf(const json_t *root, const char *args, struct arena *a, struct cni_tuning *ret,
		    struct err *err)
{
	struct cni_arg arg = {.key = "MAC", .value = ""};
	json_t *asked = NULL, *runtime = NULL;
	struct cni_tuning t = {.mac = ""};
	const char *runtime_mac = "";
	size_t room = 0;
	int r;

	if ((r = decode_link(root, &t.mac, &t.link, err)) < 0 ||
	    (r = decode_sysctls(root, a, &t, &room, err)) < 0 ||
	    (r = cni_decode_asked(root, &asked, &runtime, err)) < 0 ||
	    (r = gojson_get_text(runtime, cni_tuning_keys[NL_SETTING_MAC], &runtime_mac, err)) < 0)
		return err_wrap(err, r, "failed to load netconf");
	r = cni_decode_args(args, &arg, 1, a, err);
	if (r < 0)
		return r;
	t.mac = *runtime_mac ? runtime_mac : *arg.value ? arg.value : t.mac;
	if ((r = decode_link(asked, &t.mac, &t.link, err)) < 0 ||
	    (r = decode_sysctls(asked, a, &t, &room, err)) < 0)
		return err_wrap(err, r, "failed to load netconf: args.cni");
	/* In the configuration, promisc false and an MTU of 0 mean "not set". */
	if (!t.link.promisc)
		t.link.has &= ~(1u << NL_SETTING_PROMISC);
	if (!t.link.mtu_bytes)
		t.link.has &= ~(1u << NL_SETTING_MTU);
	r = decode_mac(t.mac, &t.link, err);
	if (r == 0)
		*ret = t;
	return r;
}

/* ---- the file ---- */

/* Writes the same JSON as the reference plugin, plus the name of the network. */
const char *cni_tuning_save(const struct nl_settings *s, const char *network, struct arena *a)
{
	const char *text = arena_printf(a, "{\n \"" NETWORK "\": \"%s\"", network);

	for (int i = 0; i < NL_SETTING__COUNT; i++) {
		const char *quote = i == NL_SETTING_MAC ? "\"" : "";
		char value[MAC_STRLEN] = "";

		if (!nl_settings_has(s, (enum nl_setting)i))
			continue;
		cni_tuning_show(s, (enum nl_setting)i, &TEXT(value));
		text = arena_printf(a, "%s,\n \"%s\": %s%s%s", text, cni_tuning_keys[i], quote,
				    value, quote);
	}
	return arena_printf(a, "%s\n}", text);
}

int cni_tuning_load(const char *text, struct arena *a, struct nl_settings *ret,
		    const char **ret_network)
{
	const char *mac = "", *network = "";
	struct nl_settings s = {0};
	json_t *root;
	int r;

	r = gojson_parse(text, strlen(text), &root, NULL);
	if (r < 0)
		return r;
	if ((r = decode_link(root, &mac, &s, NULL)) == 0 && (r = decode_mac(mac, &s, NULL)) == 0 &&
	    (r = gojson_get_text(root, NETWORK, &network, NULL)) == 0) {
		*ret = s;
		*ret_network = arena_strdup(a, network);
	}
	json_decref(root);
	return r;
}
