/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/device.h"

#include <errno.h>
#include <string.h>

#include "base/text.h"
#include "model/cni.h"
#include "wire/gojson.h"

const char *cni_device_write(const struct cni_device *d, struct arena *a)
{
	json_t *o = json_object();
	char mac[MAC_STRLEN];
	const char *text;

	json_object_set_new(o, "name", json_string_nocheck(d->name));
	json_object_set_new(o, "up", json_boolean(d->up));
	json_object_set_new(o, "virtual", json_boolean(d->is_virtual));
	if (mac_is_set(&d->mac))
		json_object_set_new(o, "mac", json_string(mac_format(&d->mac, mac)));
	text = gojson_print(o, GOJSON_COMPACT, a, NULL);
	json_decref(o);
	return text;
}

static bool parse_identity(const char *name, const char *mac, struct cni_device *d)
{
	if (!cni_ifname_ok(name) || !text_copy(d->name, sizeof(d->name), name))
		return false;
	return !*mac || mac_parse(mac, &d->mac);
}

int cni_device_read(const char *text, struct cni_device *ret, struct err *err)
{
	struct cni_device d = {0};
	const char *name = "", *mac = "";
	json_t *o = NULL;
	int r;

	r = gojson_parse(text, strlen(text), &o, err);
	if (r < 0)
		return r;
	if ((r = gojson_get_text(o, "name", &name, err)) == 0 &&
	    (r = gojson_get_bool(o, "up", &d.up, err)) == 0 &&
	    (r = gojson_get_bool(o, "virtual", &d.is_virtual, err)) == 0 &&
	    (r = gojson_get_text(o, "mac", &mac, err)) == 0 && !parse_identity(name, mac, &d))
		r = err_set(err, -EINVAL, "no interface in it");
	json_decref(o);
	if (r == 0)
		*ret = d;
	return r;
}
