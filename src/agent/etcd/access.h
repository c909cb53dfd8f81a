/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_ACCESS_H
#define AGENT_ETCD_ACCESS_H
/* Derives from the flags how to connect to etcd and how to log in.
 *
 * The rules are flannel's (docs/design/flannel.md), so that every set-up that works with flannel
 * works here. The scheme of the first endpoint decides about TLS. Without a scheme, TLS is used if
 * certificate and key are both set. User and password are used only together. etcd_access_warn()
 * logs where these rules may surprise. One rule differs: flannel ignores --etcd-cafile without a
 * client certificate, while Loden trusts these CAs in addition to the system's.
 *
 * etcd 3.4.23 closes the connection without a message if plain text reaches its TLS port, or TLS
 * its plain port. */

#include "agent/options/opts.h"
#include "os/net/tls.h"
#include "wire/etcd/endpoint.h"

#define ETCD_PASSWORD_SIZE 1024

/* Strings are borrowed from the options. */
struct etcd_access {
	struct etcd_endpoints endpoints;
	bool with_tls;
	struct tls_conf tls;				 /* valid only if `with_tls` */
	const char *prefix;				 /* the prefix of our keys in etcd */
	const char *username, *password, *password_file; /* "" = none */
};

/* Reads the flags. Returns 0, or -EINVAL with the invalid flag in `err`. */
int etcd_access_from_opts(const struct opts *o, struct etcd_access *ret, struct err *err);
/* Logs which flags are set and have no effect. */
void etcd_access_warn(const struct opts *o, const struct etcd_access *a);

bool etcd_access_has_user(const struct etcd_access *a);
/* Returns the first line of the password file, which is read at each call. Without a file, returns
 * the flag's value. On failure it returns -errno, and `err` names the file, but never its
 * content. */
int etcd_access_password(const struct etcd_access *a, char ret[ETCD_PASSWORD_SIZE],
			 struct err *err);

/* Appends what an error message of etcd means and what to do. Returns false if it has no
 * explanation. `message` may be the output of an earlier call. */
bool etcd_access_explain(const struct etcd_access *a, const char *message, struct text *ret);
/* Returns whether the message means that the token is missing or no longer valid. The caller should
 * then log in again, and repeat the request. */
bool etcd_access_is_stale(const char *message);
/* Returns whether the message means that authentication is disabled in etcd, so no user is
 * needed. */
bool etcd_access_is_off(const char *message);

#endif
