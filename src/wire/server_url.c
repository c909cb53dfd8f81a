/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/server_url.h"

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "base/text.h"

/* Parses an optional port, such as ":2379". *ret_rest then points to the URL's path. */
static bool port_parse(const char *text, uint16_t *ret, const char **ret_rest)
{
	unsigned port = 0;

	*ret = 0;
	*ret_rest = text;
	if (*text != ':')
		return true;
	text++;
	text_take_number(&text, UINT16_MAX, &port);
	*ret = (uint16_t)port;
	*ret_rest = text;
	return port > 0;
}

/* Copies a URL's path. Returns false for characters that RFC 3986, 3.3 does not allow. */
static bool path_parse(const char *text, char ret[SERVER_URL_PATH_SIZE])
{
	static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "0123456789-._~!$&'()*+,;=:@/%";
	size_t n = strlen(text);

	if ((n > 0 && *text != '/') || text[strspn(text, allowed)])
		return false;
	while (n > 0 && text[n - 1] == '/')
		n--;
	if (n >= SERVER_URL_PATH_SIZE)
		return false;
	memcpy(ret, text, n);
	ret[n] = '\0';
	return true;
}

/* Extracts the host from "[fd00::1]:2379", "10.0.0.1:2379" or "localhost". *ret_rest points to the
 * text after the host. */
static bool host_split(const char *text, char *ret_host, size_t size, const char **ret_rest)
{
	bool bracket = *text == '[';
	size_t n;

	text += bracket;
	n = strcspn(text, bracket ? "]" : ":/");
	if (n == 0 || n >= size || (bracket && text[n] != ']'))
		return false;
	memcpy(ret_host, text, n);
	ret_host[n] = '\0';
	*ret_rest = text + n + bracket;
	return true;
}

/* Returns whether `host` has only the characters of a host name (RFC 1123, 2.1). Underscores are
 * also accepted, because DNS allows them and people use them. */
static bool is_name(const char *host)
{
	static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "0123456789-._";

	return *host && !host[strspn(host, allowed)];
}

bool server_url_is_host(const char *host)
{
	struct ip ip;

	return strlen(host) < SERVER_URL_HOST_SIZE && (ip_parse(host, &ip) || is_name(host));
}

/* Splits the zone off an address such as "fe80::1%eth0", or "fe80::1%25eth0" as RFC 6874 writes it
 * in a URL. */
static bool zone_split(char *host, char ret[LINK_NAME_SIZE])
{
	char *zone = strchr(host, '%');

	ret[0] = '\0';
	if (!zone)
		return true;
	*zone++ = '\0';
	if (text_begins(zone, "25") && zone[2])
		zone += 2;
	return *zone && strchr(host, ':') && text_copy(ret, LINK_NAME_SIZE, zone);
}

static enum server_url_scheme scheme_of(const char *text, const char **ret_rest)
{
	if (strncasecmp(text, "https://", 8) == 0) {
		*ret_rest = text + 8;
		return SERVER_URL_HTTPS;
	}
	*ret_rest = strncasecmp(text, "http://", 7) == 0 ? text + 7 : text;
	return *ret_rest == text ? SERVER_URL_NONE : SERVER_URL_HTTP;
}

/* Masks everything between the scheme and the last "@", because a password may contain commas and
 * slashes. */
const char *server_url_shown(const char *text, char ret[SERVER_URL_SHOWN_SIZE])
{
	struct text t = {.buf = ret, .size_bytes = SERVER_URL_SHOWN_SIZE};
	const char *at = strrchr(text, '@'), *scheme = strstr(text, "://"), *rest = at ? at : text;
	const size_t n = strcspn(rest, "?");

	if (!at && !rest[n])
		return text;
	if (at && scheme && scheme < at)
		text_add(&t, "%.*s://", (int)(scheme - text), text);
	text_add(&t, "%s%.*s%s", at ? "***" : "", (int)n, rest, rest[n] ? "?***" : "");
	return ret;
}

/* Sets the error "TEXT: PROBLEM". The text is escaped, because it may be untrusted. */
static int fail(struct err *err, const char *text, const char *problem)
{
	char shown[200] = "";
	struct text t = TEXT(shown);

	text_add_escaped_whole(&t, SERVER_URL_SHOWN(text));
	return err_set(err, -EINVAL, "%s: %s", shown, problem);
}

static int fail_host(struct err *err, const char *text, const char *host)
{
	char problem[200] = "";
	struct text t = TEXT(problem);

	text_add_escaped_whole(&t, SERVER_URL_SHOWN(host));
	text_add(&t, " is neither an address nor a host name");
	return fail(err, text, problem);
}

static int fail_form(struct err *err, const char *text, const char *example)
{
	char problem[100];

	text_add(&TEXT(problem), "must look like %s", example);
	return fail(err, text, problem);
}

static int parse(const char *text, const char *example, struct server_url *ret, struct err *err)
{
	struct server_url u = {0};
	char ip[IP_STRLEN];
	const char *rest = "";

	u.scheme = scheme_of(text, &rest);
	if (strchr(text, '@'))
		return err_set(err, -EINVAL, "remove user and password from the URL");
	if (u.scheme == SERVER_URL_NONE && strstr(text, "://"))
		return fail(err, text, "the scheme must be http or https");
	if (!host_split(rest, u.host, sizeof(u.host), &rest) || !zone_split(u.host, u.zone) ||
	    !port_parse(rest, &u.port, &rest) || !path_parse(rest, u.path))
		return fail_form(err, text, example);
	if (ip_parse(u.host, &u.ip))
		text_copy(u.host, sizeof(u.host), ip_format(&u.ip, ip));
	else if (!is_name(u.host))
		return fail_host(err, text, u.host);
	*ret = u;
	return 0;
}

#define BLANKS " \t\n\v\f\r"

int server_url_parse(const char *text, const char *example, struct server_url *ret, struct err *err)
{
	char trimmed[SERVER_URL_HOST_SIZE + SERVER_URL_PATH_SIZE + 50] = "";
	size_t n;

	text += strspn(text, BLANKS);
	n = strlen(text);
	while (n > 0 && strchr(BLANKS, text[n - 1]))
		n--;
	if (n >= sizeof(trimmed))
		return err_set(err, -EINVAL, "a URL of %zu characters is too long", n);
	memcpy(trimmed, text, n);
	trimmed[n] = '\0';
	return parse(trimmed, example, ret, err);
}

void server_url_authority(const char *host, uint16_t port, char ret[SERVER_URL_AUTHORITY_SIZE])
{
	struct text t = {.buf = ret, .size_bytes = SERVER_URL_AUTHORITY_SIZE};

	text_add(&t, strchr(host, ':') ? "[%s]" : "%s", host);
	if (port != 0)
		text_add(&t, ":%u", port);
}
