/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/etcd/lease.h"

#include <errno.h>
#include <string.h>

#include "base/text.h"
#include "wire/backend_data.h"
#include "wire/gojson.h"

/* The most bytes of an invalid key or value that an error message quotes, including escapes. A key
 * and a value of this size fit into one struct err. */
#define SHOWN_SIZE 130

#define ALSO_KEY "LodenAlso"

static const char *const data_keys[IPV__COUNT] = {"BackendData", "BackendV6Data"};

void etcd_lease_key_format(const struct lease *l, struct text *ret)
{
	char ip[IP_STRLEN];

	text_add(ret, "%s-%u", ip_format(&l->half[IPV4].subnet.ip, ip), l->half[IPV4].subnet.len);
	if (cidr_is_set(&l->half[IPV6].subnet))
		text_add(ret, "&%s-%u", ip_format(&l->half[IPV6].subnet.ip, ip),
			 l->half[IPV6].subnet.len);
}

/* Parses "<address>-<length>" of one family. flannel reads lengths of 5 bits for IPv4 and 7 bits
 * for IPv6, so 32 and 128 are invalid. */
static bool part_parse(const char *text, bool v4, struct cidr *ret)
{
	const char *dash = strchr(text, '-');
	char ip[IP_STRLEN];
	unsigned len = 0;
	struct cidr c, masked;

	if (!dash || (size_t)(dash - text) >= sizeof(ip) || !dash[1] || strlen(dash + 1) > 3)
		return false;
	memcpy(ip, text, (size_t)(dash - text));
	ip[dash - text] = '\0';
	dash++;
	if (!text_take_number(&dash, v4 ? 31 : 127, &len) || *dash)
		return false;
	if (!v4 && strspn(ip, "0123456789abcdef:") != strlen(ip))
		return false;
	if (!ip_parse(ip, &c.ip) || !ip_is_set(&c.ip) || ip_is_v4(&c.ip) != v4)
		return false;
	c.len = (uint8_t)len;
	masked = cidr_masked(&c);
	if (!cidr_eq(&c, &masked))
		return false;
	*ret = c;
	return true;
}

int etcd_lease_key_parse(struct pb_bytes key, struct lease *ret, struct err *err)
{
	char text[ETCD_LEASE_KEY_SIZE];
	struct cidr subnet, subnet6 = {0};
	char *part6;

	if (key.n >= sizeof(text))
		return err_set(err, -EINVAL, "too long for a lease's key");
	if (key.n > 0)
		memcpy(text, key.p, key.n);
	text[key.n] = '\0';
	if (strlen(text) != key.n)
		return err_set(err, -EINVAL, "no text");
	part6 = strchr(text, '&');
	if (part6)
		*part6++ = '\0';
	if (!part_parse(text, true, &subnet))
		return err_set(err, -EINVAL, "no subnet of the form 10.5.52.0-24");
	if (part6 && !part_parse(part6, false, &subnet6))
		return err_set(err, -EINVAL,
			       "no IPv6 subnet of the form fd00:12:13::-56 after '&'");
	ret->half[IPV4].subnet = subnet;
	ret->half[IPV6].subnet = subnet6;
	return 0;
}

void etcd_lease_value_format(const struct claim *c, struct text *ret)
{
	const struct lease *l = &c->lease;
	const struct lease_half *v4 = &l->half[IPV4], *v6 = &l->half[IPV6];
	char ip[IP_STRLEN];

	text_add(ret, "{\"PublicIP\":\"%s\",\"PublicIPv6\":",
		 ip_is_set(&v4->public_ip) ? ip_format(&v4->public_ip, ip) : "0.0.0.0");
	if (ip_is_set(&v6->public_ip))
		text_add(ret, "\"%s\"", ip_format(&v6->public_ip, ip));
	else
		text_add(ret, "null");
	if (l->backend != BACKEND_NONE && backend_type(l->backend)[0])
		text_add(ret, ",\"BackendType\":\"%s\"", backend_type(l->backend));
	for (int i = 0; i < IPV__COUNT; i++) {
		char data[ETCD_LEASE_VALUE_SIZE] = "";

		backend_data_format(c, i, &TEXT(data));
		if (data[0])
			text_add(ret, ",\"%s\":%s", data_keys[i], data);
	}
	if (l->changes) {
		text_add(ret, ",\"" ALSO_KEY "\":");
		backend_data_format_also(c, ret);
	}
	text_add(ret, "}");
}

static int ip_decode(json_t *object, const char *name, bool v4, struct ip *ret, struct err *err)
{
	const char *text = NULL;
	struct ip ip;
	int r = gojson_get_text(object, name, &text, err);

	if (r < 0 || !text)
		return r;
	if (!ip_parse(text, &ip) || ip_is_v4(&ip) != v4)
		return err_set(err, -EINVAL, "%s is no IPv%d address", name, v4 ? 4 : 6);
	*ret = ip;
	return 0;
}

static int data_decode(json_t *object, bool v6, struct lease *ret, struct offer *ret_offer,
		       struct err *err)
{
	json_t *data = NULL;
	struct err why;
	int r = gojson_get_object(object, data_keys[v6], &data, err);

	if (r < 0 || !data)
		return r;
	r = backend_data_decode(ret->backend, data, &ret->half[v6], &ret_offer->half[v6], &why);
	return r < 0 ? err_set(err, r, "%s.%s", data_keys[v6], why.text) : 0;
}

static int object_decode(json_t *object, struct lease *ret, struct offer *ret_offer,
			 struct err *err)
{
	struct offer offer = {0};
	struct lease l = {0};
	const json_t *type;
	int r;

	if (!json_is_object(object))
		return err_set(err, -EINVAL, "no JSON object");
	r = ip_decode(object, "PublicIP", true, &l.half[IPV4].public_ip, err);
	if (r == 0)
		r = ip_decode(object, "PublicIPv6", false, &l.half[IPV6].public_ip, err);
	if (r < 0)
		return r;
	if (!ip_is_set(&l.half[IPV4].public_ip) && !ip_is_set(&l.half[IPV6].public_ip))
		return err_set(err, -EINVAL, "PublicIP is missing");
	type = gojson_get(object, "BackendType");
	if (!type || json_is_string(type))
		l.backend = backend_of_type(json_string_value(type));
	if (backend_data_is_text(l.backend) &&
	    backend_data_text_decode(gojson_get(object, data_keys[IPV4]), &offer, err) < 0)
		return err_wrap(err, -EINVAL, "%s", data_keys[IPV4]);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		/* Ignore the backend data if the backend defines no JSON members. */
		if (r == 0 && backend_data_exists(l.backend))
			r = data_decode(object, v6, &l, &offer, err);
		l.half[v6].subnet = ret->half[v6].subnet;
	}
	backend_data_decode_also(gojson_get(object, ALSO_KEY), &l, &offer);
	if (r == 0)
		*ret = l;
	if (r == 0 && ret_offer)
		*ret_offer = offer;
	return r;
}

static int value_decode(struct pb_bytes value, struct lease *ret, struct offer *ret_offer,
			struct err *err)
{
	json_t *object;
	int r = gojson_parse((const char *)value.p, value.n, &object, NULL);

	/* Discard the message of gojson_parse(), which quotes the input. etcd_lease_decode()
	 * already adds the input to the error. */
	if (r < 0)
		return err_set(err, -EINVAL, "no JSON object");
	r = object_decode(object, ret, ret_offer, err);
	json_decref(object);
	return r;
}

int etcd_lease_value_decode(struct pb_bytes value, struct lease *ret, struct err *err)
{
	return value_decode(value, ret, NULL, err);
}

int etcd_lease_decode(struct pb_bytes key, struct pb_bytes value, struct lease *ret,
		      struct offer *ret_offer, struct err *err)
{
	char key_text[SHOWN_SIZE] = "", value_text[SHOWN_SIZE] = "";
	struct text shown_key = TEXT(key_text), shown_value = TEXT(value_text);
	const char *what = "key";
	struct lease l = {0};
	struct err why;
	int r = etcd_lease_key_parse(key, &l, &why);

	if (r == 0) {
		what = "value";
		r = value_decode(value, &l, ret_offer, &why);
	}
	if (r < 0) {
		text_add_escaped(&shown_key, (const char *)key.p, key.n);
		text_add_escaped(&shown_value, (const char *)value.p, value.n);
		return err_set(err, r, "bad %s: %s: key \"%s\", value \"%s\"", what, why.text,
			       key_text, value_text);
	}
	*ret = l;
	return 0;
}
