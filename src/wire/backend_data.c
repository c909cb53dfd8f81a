/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/backend_data.h"

#include <errno.h>
#include <string.h>

static void format_member(const struct backend_member *m, uint32_t vni,
			  const struct lease_half *half, const struct offer_half *offer,
			  struct text *ret)
{
	const struct ip local = offer_local(offer);
	char buf[WG_KEY_STRLEN];

	switch (m->type) {
	case BACKEND_DATA_VNI:
		text_add(ret, "%u", vni);
		break;
	case BACKEND_DATA_MAC:
		text_add(ret, "\"%s\"", mac_format(&half->mac, buf));
		break;
	case BACKEND_DATA_KEY:
		text_add(ret, "\"%s\"", wg_key_format(&offer->key, buf));
		break;
	case BACKEND_DATA_PORT:
		text_add(ret, "%u", offer->port);
		break;
	case BACKEND_DATA_LOCAL:
		text_add(ret, "\"%s\"", ip_format(&local, (char[IP_STRLEN]){0}));
		break;
	}
}

/* Writes `text` as a JSON string. Returns the full length of the JSON string, even if `ret` is too
 * small, or 0 if the text is not UTF-8. */
static size_t quote(const char *text, size_t n, char ret[OFFER_TEXT_SIZE])
{
	json_t *string = json_stringn(text, n);

	n = string ? json_dumpb(string, ret, OFFER_TEXT_SIZE, JSON_ENCODE_ANY) : 0;
	json_decref(string);
	return n;
}

bool backend_data_is_text(uint8_t number)
{
	const struct backend *b = backend_find(number);

	return b && b->commands;
}

/* The size limit applies to the data as a quoted JSON string, because that string must fit into an
 * annotation. */
int backend_data_text_take(const char *bytes, size_t n, struct offer *ret, struct err *err)
{
	char quoted[OFFER_TEXT_SIZE];
	const size_t len = quote(bytes, n, quoted);

	if (!len || memchr(bytes, '\0', n))
		return err_set(err, -EINVAL, "no text in UTF-8");
	if (len >= OFFER_TEXT_SIZE)
		return err_set(err, -EINVAL, "%zu bytes as JSON, and %d are allowed", len,
			       OFFER_TEXT_SIZE - 1);
	memcpy(ret->text, bytes, n);
	ret->text[n] = '\0';
	return 0;
}

int backend_data_text_decode(const json_t *data, struct offer *ret, struct err *err)
{
	if (!data || json_is_null(data))
		return 0;
	if (!json_is_string(data))
		return err_set(err, -EINVAL, "no string");
	return backend_data_text_take(json_string_value(data), json_string_length(data), ret, err);
}

/* Writes the backend data as a JSON object. Writes nothing if the backend defines no members, or if
 * a required member has no value. */
static void format_members(const struct claim *c, uint8_t number, uint32_t vni, bool v6,
			   struct text *ret)
{
	const struct backend *b = backend_find(number);
	const struct offer_half *half = &c->offer.half[v6];
	const struct ip local = offer_local(half);

	if (!b || !backend_is_complete(b, &c->lease.half[v6], half))
		return;
	for (size_t i = 0; i < b->n_data; i++) {
		if (b->data[i].type == BACKEND_DATA_LOCAL && !ip_is_set(&local))
			continue;
		text_add(ret, "%s\"%s\":", i == 0 ? "{" : ",", b->data[i].name);
		format_member(&b->data[i], vni, &c->lease.half[v6], half, ret);
	}
	text_add(ret, "%s", b->n_data ? "}" : "");
}

void backend_data_format(const struct claim *c, bool v6, struct text *ret)
{
	char quoted[OFFER_TEXT_SIZE];

	if (backend_data_is_text(c->lease.backend) && c->offer.text[0] && !v6) {
		const size_t len = quote(c->offer.text, strlen(c->offer.text), quoted);

		text_add(ret, "%.*s", (int)MIN(len, sizeof(quoted)), quoted);
	}
	format_members(c, c->lease.backend, c->vni, v6, ret);
}

bool backend_data_exists(uint8_t number)
{
	const struct backend *b = backend_find(number);

	return b && b->n_data > 0;
}

/* Decodes one member. Returns NULL, or the expected type if the value is invalid. */
static const char *decode_member(const struct backend_member *m, const json_t *data,
				 struct lease_half *half, struct offer_half *offer)
{
	const char *text = "";
	uint64_t number = 0;
	struct ip local;

	switch (m->type) {
	case BACKEND_DATA_VNI:
		if (gojson_get(data, m->name) && gojson_get_u64(data, m->name, &number, NULL) == 0)
			half->vni_mark = lease_vni_mark((uint32_t)number);
		break;
	case BACKEND_DATA_MAC:
		if (gojson_get_text(data, m->name, &text, NULL) < 0 || !mac_parse(text, &half->mac))
			return "MAC address";
		break;
	case BACKEND_DATA_KEY:
		if (gojson_get_text(data, m->name, &text, NULL) < 0 ||
		    !wg_key_parse(text, strlen(text), &offer->key))
			return "key of 32 bytes in base64";
		break;
	case BACKEND_DATA_PORT:
		if (gojson_get_u64(data, m->name, &number, NULL) < 0 || number > UINT16_MAX)
			return "port";
		offer->port = (uint16_t)number;
		break;
	case BACKEND_DATA_LOCAL: /* optional: the node is reachable without this address */
		if (gojson_get_text(data, m->name, &text, NULL) == 0 && ip_parse(text, &local))
			offer_set_local(offer, &local);
		break;
	}
	return NULL;
}

int backend_data_decode(uint8_t number, const json_t *data, struct lease_half *ret,
			struct offer_half *ret_offer, struct err *err)
{
	const struct backend *b = backend_find(number);

	for (size_t i = 0; b && i < b->n_data; i++) {
		const char *wanted = decode_member(&b->data[i], data, ret, ret_offer);

		if (wanted)
			return err_set(err, -EINVAL, "%s is no %s", b->data[i].name, wanted);
	}
	return 0;
}

/* ---- the other backend during a change ---- */

static const char *const also_keys[IPV__COUNT] = {"Data", "V6Data"};

void backend_data_format_also(const struct claim *c, struct text *ret)
{
	text_add(ret, "{");
	if (c->lease.also)
		text_add(ret, "\"Type\":\"%s\"", backend_name(c->lease.also));
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		char data[OFFER_TEXT_SIZE] = "";

		format_members(c, c->lease.also, c->also_vni, v6, &TEXT(data));
		if (data[0])
			text_add(ret, ",\"%s\":%s", also_keys[v6], data);
	}
	text_add(ret, "%s}", c->lease.also && c->lease.drained ? ",\"Drained\":true" : "");
}

void backend_data_decode_also(const json_t *also, struct lease *l, struct offer *offer)
{
	const uint8_t number = backend_named(json_string_value(gojson_get(also, "Type")), false);

	l->changes = json_is_object(also);
	l->also = number;
	l->drained = number && json_is_true(gojson_get(also, "Drained"));
	for (int v6 = 0; v6 < IPV__COUNT && number; v6++) {
		const json_t *data = gojson_get(also, also_keys[v6]);
		struct offer_half offered = offer->half[v6];
		struct lease_half half = l->half[v6];

		half.vni_mark = 0;
		if (!json_is_object(data) ||
		    backend_data_decode(number, data, &half, &offered, NULL) < 0)
			continue;
		l->also_mark = half.vni_mark;
		/* Keep the main backend's data. flannel may have replaced Loden on the node, and
		 * flannel does not update or remove the record of the other backend. */
		if (number == l->backend || !ip_is_set(&half.public_ip))
			continue;
		l->half[v6].mac = half.mac;
		offer->half[v6] = offered;
	}
}
