/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_SERVER_URL_H
#define WIRE_SERVER_URL_H
/* A server's URL as people write it: "https://etcd-1:2379", "[fd00::1]:6443", "https://api/k8s". */

#include "base/err.h"
#include "model/ip.h"
#include "model/link.h"

#define SERVER_URL_HOST_SIZE	  256 /* a DNS name has at most 255 bytes (RFC 1035, 2.3.4) */
#define SERVER_URL_AUTHORITY_SIZE (SERVER_URL_HOST_SIZE + 8)
#define SERVER_URL_PATH_SIZE	  256

enum server_url_scheme {
	SERVER_URL_NONE,
	SERVER_URL_HTTP,
	SERVER_URL_HTTPS,
};

struct server_url {
	enum server_url_scheme scheme;
	char host[SERVER_URL_HOST_SIZE]; /* a name, or a normalized address without brackets */
	struct ip ip;			 /* unset = the host is a name */
	/* The zone of a link-local address, such as "eth0" or "2"; "" = none. */
	char zone[LINK_NAME_SIZE];
	uint16_t port;			 /* 0 = the URL has no port */
	char path[SERVER_URL_PATH_SIZE]; /* "" or "/k8s/c-1": no slash at the end */
};

/* Parses a URL, ignoring white space around it and the case of the scheme. Returns 0 or -EINVAL.
 * The error message shows the escaped `text`, unless `text` may contain a password. The message may
 * also show `example`, which must be a valid URL. */
int server_url_parse(const char *text, const char *example, struct server_url *ret,
		     struct err *err);

/* Masks credentials in a URL, or in a list of URLs, for display. *** replaces the text between the
 * scheme and the last "@", and the text after "?". The result is valid until the end of the
 * enclosing block. */
#define SERVER_URL_SHOWN_SIZE 300
#define SERVER_URL_SHOWN(s)   server_url_shown((s), (char[SERVER_URL_SHOWN_SIZE]){0})
const char *server_url_shown(const char *text, char ret[SERVER_URL_SHOWN_SIZE]);

/* Formats "10.0.0.1:6443" or "[fd00::1]:6443", or only the host if `port` is 0. */
void server_url_authority(const char *host, uint16_t port, char ret[SERVER_URL_AUTHORITY_SIZE]);

/* Returns whether `host` is a host name or an address. A TLS certificate cannot be valid for any
 * other text. */
bool server_url_is_host(const char *host);

#endif
