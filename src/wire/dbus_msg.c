/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/dbus_msg.h"

#include <errno.h>
#include <string.h>

#include "base/text.h"

#if __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
# define BYTE_ORDER_MARK 'l'
#else
# define BYTE_ORDER_MARK 'B'
#endif

#define VERSION	      1
#define NO_AUTO_START 2

enum type {
	TYPE_CALL = 1,
	TYPE_RETURN = 2,
	TYPE_ERROR = 3,
};

enum field {
	FIELD_PATH = 1,
	FIELD_INTERFACE = 2,
	FIELD_MEMBER = 3,
	FIELD_ERROR_NAME = 4,
	FIELD_REPLY_SERIAL = 5,
	FIELD_DESTINATION = 6,
	FIELD_SIGNATURE = 8,
};

/* ---- addresses ---- */

/* Copies a value up to ',' or ';', and decodes %XX escapes. */
static bool copy_value(const char *s, char *dst, size_t size)
{
	size_t n = 0;

	for (; *s && *s != ',' && *s != ';'; s++) {
		char c = *s;

		if (c == '%') {
			if (text_hex_digit(s[1]) < 0 || text_hex_digit(s[2]) < 0)
				return false;
			c = (char)(text_hex_digit(s[1]) << 4 | text_hex_digit(s[2]));
			s += 2;
		}
		if (!c || n + 1 >= size)
			return false;
		dst[n++] = c;
	}
	dst[n] = '\0';
	return n > 0;
}

bool dbus_msg_socket(const char *address, char ret[DBUS_MSG_SOCKET_SIZE])
{
	const char *key = address;
	bool is_unix = false;

	for (; *key; key += strcspn(key, ",;")) {
		key += *key == ',';
		if (key == address || *key == ';') {
			key += *key == ';';
			is_unix = text_begins(key, "unix:");
			key += is_unix ? 5 : 0;
		}
		if (is_unix && text_begins(key, "path="))
			return copy_value(key + 5, ret, DBUS_MSG_SOCKET_SIZE);
		if (is_unix && text_begins(key, "abstract=")) {
			ret[0] = '@';
			return copy_value(key + 9, ret + 1, DBUS_MSG_SOCKET_SIZE - 1);
		}
	}
	return false;
}

/* ---- writing ---- */

struct writer {
	uint8_t *buf;
	size_t size, n;
	bool full;
};

static void put(struct writer *w, size_t align, const void *value, size_t n)
{
	const size_t at = (w->n + align - 1) / align * align;

	if (w->full || at + n > w->size) {
		w->full = true;
		return;
	}
	memset(w->buf + w->n, 0, at - w->n);
	if (n > 0)
		memcpy(w->buf + at, value, n);
	w->n = at + n;
}

static void put_u32(struct writer *w, uint32_t v)
{
	put(w, 4, &v, sizeof(v));
}

static void put_string(struct writer *w, const char *s)
{
	put_u32(w, (uint32_t)strlen(s));
	put(w, 1, s, strlen(s) + 1);
}

/* Writes a signature. Unlike a string, a signature has a length field of one byte. */
static void put_signature(struct writer *w, const char *s)
{
	const uint8_t n = (uint8_t)strlen(s);

	put(w, 1, &n, 1);
	put(w, 1, s, (size_t)n + 1);
}

static void put_field(struct writer *w, enum field field, const char *type, const char *value)
{
	const uint8_t code = (uint8_t)field;

	put(w, 8, &code, 1);
	put_signature(w, type);
	if (*type == 'g')
		put_signature(w, value);
	else
		put_string(w, value);
}

static void set_u32(struct writer *w, size_t at, size_t v)
{
	const uint32_t u = (uint32_t)v;

	if (!w->full)
		memcpy(w->buf + at, &u, sizeof(u));
}

size_t dbus_msg_put(const struct dbus_msg_call *c, uint32_t serial, uint8_t *buf, size_t size)
{
	const uint8_t start[4] = {BYTE_ORDER_MARK, TYPE_CALL, NO_AUTO_START, VERSION};
	const char *signature = !c->args[0] ? "" : !c->args[1] ? "s" : "ss";
	struct writer w = {.buf = buf, .size = size};
	size_t body;

	put(&w, 1, start, sizeof(start));
	put_u32(&w, 0); /* the length of the body */
	put_u32(&w, serial);
	put_u32(&w, 0); /* the length of the fields */
	put_field(&w, FIELD_PATH, "o", c->object);
	put_field(&w, FIELD_INTERFACE, "s", c->interface);
	put_field(&w, FIELD_MEMBER, "s", c->method);
	put_field(&w, FIELD_DESTINATION, "s", c->service);
	if (*signature)
		put_field(&w, FIELD_SIGNATURE, "g", signature);
	set_u32(&w, 12, w.n - DBUS_MSG_HEAD_BYTES);
	put(&w, 8, NULL, 0);
	body = w.n;
	for (size_t i = 0; i < ARRAY_SIZE(c->args) && c->args[i]; i++)
		put_string(&w, c->args[i]);
	set_u32(&w, 4, w.n - body);
	return w.full ? 0 : w.n;
}

/* ---- reading ---- */

static uint32_t u32_at(const uint8_t *p)
{
	uint32_t v;

	memcpy(&v, p, sizeof(v));
	return v;
}

size_t dbus_msg_length(const uint8_t head[DBUS_MSG_HEAD_BYTES])
{
	const uint32_t body = u32_at(head + 4), fields = u32_at(head + 12);

	if (head[0] != BYTE_ORDER_MARK || head[3] != VERSION || body > LIMIT_DBUS_MSG ||
	    fields > LIMIT_DBUS_MSG)
		return 0;
	return DBUS_MSG_HEAD_BYTES + (fields + 7) / 8 * 8 + body;
}

struct reader {
	const uint8_t *p;
	size_t n, at;
	bool bad;
};

/* Consumes and returns the next n bytes, or NULL if fewer are left. */
static const uint8_t *take(struct reader *r, size_t align, size_t n)
{
	const size_t at = (r->at + align - 1) / align * align;

	if (r->bad || at > r->n || n > r->n - at) {
		r->bad = true;
		return NULL;
	}
	r->at = at + n;
	return r->p + at;
}

static uint8_t get_u8(struct reader *r)
{
	const uint8_t *p = take(r, 1, 1);

	return p ? *p : 0;
}

static uint32_t get_u32(struct reader *r)
{
	const uint8_t *p = take(r, 4, 4);

	return p ? u32_at(p) : 0;
}

/* Reads a string of n bytes and its terminator. */
static const char *get_text(struct reader *r, size_t n)
{
	const char *s = (const char *)take(r, 1, n);
	const uint8_t *terminator = take(r, 1, 1); /* taken separately, as n + 1 may overflow */

	if (!s || !terminator || *terminator || strlen(s) != n) {
		r->bad = true;
		return "";
	}
	return s;
}

struct fields {
	uint32_t reply_serial;
	const char *error, *signature;
};

static void get_field(struct reader *r, struct fields *f)
{
	enum field code;
	const char *type, *text = "";
	uint32_t number = 0;

	take(r, 8, 0);
	code = (enum field)get_u8(r);
	type = get_text(r, get_u8(r));
	if (strcmp(type, "u") == 0)
		number = get_u32(r);
	else if (strcmp(type, "s") == 0 || strcmp(type, "o") == 0)
		text = get_text(r, get_u32(r));
	else if (strcmp(type, "g") == 0)
		text = get_text(r, get_u8(r));
	else
		r->bad = true;
	if (code == FIELD_REPLY_SERIAL)
		f->reply_serial = number;
	else if (code == FIELD_ERROR_NAME)
		f->error = text;
	else if (code == FIELD_SIGNATURE)
		f->signature = text;
}

int dbus_msg_get(const uint8_t *bytes, size_t n, struct dbus_msg_answer *ret)
{
	struct reader r = {.p = bytes, .n = n, .at = DBUS_MSG_HEAD_BYTES};
	struct fields f = {.error = "", .signature = ""};
	struct text text;
	size_t end;

	if (n < DBUS_MSG_HEAD_BYTES || dbus_msg_length(bytes) != n)
		return -EBADMSG;
	if (bytes[1] != TYPE_RETURN && bytes[1] != TYPE_ERROR)
		return DBUS_MSG_OTHER;
	end = DBUS_MSG_HEAD_BYTES + u32_at(bytes + 12);
	while (!r.bad && r.at < end)
		get_field(&r, &f);
	if (r.at != end)
		return -EBADMSG;
	take(&r, 8, 0);
	*ret = (struct dbus_msg_answer){
		.serial = f.reply_serial,
		.failed = bytes[1] == TYPE_ERROR,
	};
	text = TEXT(ret->text);
	if (*f.signature == 's')
		text_add(&text, "%s", get_text(&r, get_u32(&r)));
	else if (*f.signature == 'b')
		ret->flag = get_u32(&r) != 0;
	if (ret->failed && text.len == 0)
		text_add(&text, "%s", f.error);
	return r.bad ? -EBADMSG : 0;
}
