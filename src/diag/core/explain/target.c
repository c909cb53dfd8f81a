/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/explain/target.h"

#include <string.h>

#include "base/text.h"

#define DNS_PORT 53

/* The words that precede a destination in error messages, the most reliable first. */
static const struct mark {
	const char *before;
	const char *port; /* the text between address and port; NULL = no port follows */
	bool udp;	  /* the protocol may be UDP, for which `loden why` can probe only DNS */
} marks[] = {
	{"dialtcp", ":"},	    /* Go */
	{"dialudp", ":", true},	    /* Go */
	{"->", ":", true},	    /* Go: "read udp FROM->TO" */
	{"upstream:", ":"},	    /* nginx */
	{"upstream:http://", ":"},  /* nginx */
	{"upstream:https://", ":"}, /* nginx */
	{"connectto", "port"},	    /* curl, nc */
	{"connecttohost", "port"},  /* ssh */
	{"remotehost(", NULL},	    /* busybox */
	{"errorto", "#", true},	    /* dig */
	{"gethttp://", ":"},	    /* Go, when the request times out */
	{"gethttps://", ":"},	    /* Go, when the request times out */
	{"posthttps://", ":"},	    /* Go, when the request times out */
};

/* Parses an IPv4 address, or an IPv6 address in brackets, and moves `at` past it. */
static bool take_ip(const char **at, struct ip *ret)
{
	const bool v6 = **at == '[';
	const char *begin = *at + v6;
	const size_t n = strspn(begin, v6 ? "0123456789abcdef:." : "0123456789.");
	char text[IP_STRLEN] = "";

	if (n >= sizeof(text) || (v6 && begin[n] != ']'))
		return false;
	memcpy(text, begin, n);
	*at = begin + n + v6;
	return ip_parse(text, ret) && ip_is_set(ret);
}

static uint32_t port_at(const char *at, const struct mark *m)
{
	uint32_t port = 0;

	if (!m->port || !text_begins(at, m->port))
		return 0;
	at += strlen(m->port);
	return text_take_number(&at, UINT16_MAX, &port) && (!m->udp || port == DNS_PORT) ? port : 0;
}

static struct target target_of(const struct ip *ip, uint32_t port, const char *protocol)
{
	struct target t = {.ip = *ip};
	char buf[IP_STRLEN];

	ip_format(ip, buf);
	if (ip_is_loopback(ip))
		return t;
	if (!port)
		text_add(&TEXT(t.word), "%s", buf);
	else if (ip_is_v4(ip))
		text_add(&TEXT(t.word), "%s:%u%s", buf, port, protocol);
	else
		text_add(&TEXT(t.word), "'[%s]:%u%s'", buf, port, protocol);
	return t;
}

struct target target_find(const char *line)
{
	for (const struct mark *m = marks; m < marks + ARRAY_SIZE(marks); m++) {
		for (const char *at = line; (at = strstr(at, m->before));) {
			struct ip ip;

			at += strlen(m->before);
			if (take_ip(&at, &ip))
				return target_of(&ip, port_at(at, m), m->udp ? "/udp" : "");
		}
	}
	return (struct target){0};
}
