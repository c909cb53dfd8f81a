/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/etcd/access.h"

#include <errno.h>
#include <string.h>

#include "base/encoding.h"
#include "base/log.h"
#include "os/file.h"

int etcd_access_from_opts(const struct opts *o, struct etcd_access *ret, struct err *err)
{
	const bool pair = o->etcd_certfile[0] && o->etcd_keyfile[0];
	struct etcd_access a = {
		.tls =
			{
				.ca_file = o->etcd_cafile,
				.system_too = !pair,
				.cert_file = pair ? o->etcd_certfile : "",
				.key_file = pair ? o->etcd_keyfile : "",
				.cert_flags = "--etcd-certfile and --etcd-keyfile",
				.port_words = "etcd's client port",
			},
		.prefix = o->etcd_prefix,
		.username = o->etcd_username,
		.password = o->etcd_password,
		.password_file = o->etcd_password_file,
	};
	int r = etcd_endpoint_parse_list(o->etcd_endpoints, &a.endpoints, err);

	if (r < 0)
		return err_wrap(err, r, "--etcd-endpoints");
	if (strlen(a.username) >= ETCD_PASSWORD_SIZE || strlen(a.password) >= ETCD_PASSWORD_SIZE)
		return err_set(err, -EINVAL,
			       "--etcd-username, --etcd-password: longer than %d characters",
			       ETCD_PASSWORD_SIZE - 1);
	switch (a.endpoints.scheme) {
	case SERVER_URL_NONE:
		a.with_tls = pair;
		break;
	case SERVER_URL_HTTP:
		a.with_tls = false;
		break;
	case SERVER_URL_HTTPS:
		a.with_tls = true;
		break;
	}
	*ret = a;
	return 0;
}

static bool has_files(const struct opts *o)
{
	return o->etcd_cafile[0] || o->etcd_certfile[0] || o->etcd_keyfile[0];
}

void etcd_access_warn(const struct opts *o, const struct etcd_access *a)
{
	if (a->endpoints.mixed)
		log_warn("etcd.schemes",
			 "why=\"--etcd-endpoints mixes http:// and https://: the first one decides "
			 "for all endpoints\" tls=%s",
			 a->with_tls ? "yes" : "no");
	if (!a->with_tls && has_files(o))
		log_warn("etcd.plain",
			 "why=\"certificate files are set but not used, because the first endpoint "
			 "%s: Loden talks to etcd without TLS. For TLS begin --etcd-endpoints with "
			 "https://\"",
			 a->endpoints.scheme == SERVER_URL_HTTP
				 ? "is http://"
				 : "has no scheme, and --etcd-certfile and --etcd-keyfile are not "
				   "both set");
	if (a->with_tls && !o->etcd_certfile[0] != !o->etcd_keyfile[0])
		log_warn("etcd.half_pair",
			 "why=\"only one of --etcd-certfile and --etcd-keyfile is set: Loden sends "
			 "no client certificate to etcd. Set both\"");
	if (!!a->username[0] != (a->password[0] || a->password_file[0]))
		log_warn("etcd.half_user",
			 "why=\"only one of --etcd-username and --etcd-password (or "
			 "--etcd-password-file) is set: Loden does not log in to etcd. Set both\"");
}

bool etcd_access_has_user(const struct etcd_access *a)
{
	return a->username[0] && (a->password[0] || a->password_file[0]);
}

/* Removes the byte-order mark that some editors write. The buffer was zeroed before the read, so
 * the length can be found even if the text contains zero bytes, as UTF-16 does. */
static int skip_mark(char ret[ETCD_PASSWORD_SIZE], struct err *err)
{
	const char *text = ret;
	size_t n = ETCD_PASSWORD_SIZE;
	int r;

	while (n > 0 && !ret[n - 1])
		n--;
	r = encoding_utf8(&text, &n, err);
	if (r == 0)
		memmove(ret, text, n + 1);
	return r;
}

int etcd_access_password(const struct etcd_access *a, char ret[ETCD_PASSWORD_SIZE], struct err *err)
{
	int r;

	if (!a->password_file[0]) {
		text_copy(ret, ETCD_PASSWORD_SIZE, a->password);
		return 0;
	}
	memset(ret, 0, ETCD_PASSWORD_SIZE);
	r = file_read(a->password_file, ret, ETCD_PASSWORD_SIZE, err);
	if (r == 0)
		r = skip_mark(ret, err);
	if (r < 0)
		return err_wrap(err, r, "--etcd-password-file");
	if (r == FILE_LONGER)
		return err_set(err, -EINVAL, "--etcd-password-file: %s: longer than %d bytes",
			       a->password_file, ETCD_PASSWORD_SIZE - 1);
	ret[strcspn(ret, "\r\n")] = '\0';
	if (!ret[0])
		return err_set(err, -EINVAL, "--etcd-password-file: %s: its first line is empty",
			       a->password_file);
	return 0;
}

/* ---- etcd's messages (its api/v3rpc/rpctypes/error.go) ---- */

bool etcd_access_is_stale(const char *message)
{
	return strstr(message, "etcdserver: invalid auth token") ||
	       strstr(message, "etcdserver: revision of auth store is old") ||
	       strstr(message, "etcdserver: user name is empty");
}

bool etcd_access_is_off(const char *message)
{
	return strstr(message, "etcdserver: authentication is not enabled");
}

/* Appends the user that etcd sees: `user "flannel"`, or the user in the client certificate. */
static void add_user(const struct etcd_access *a, struct text *ret)
{
	if (etcd_access_has_user(a)) {
		text_add(ret, "user \"");
		text_add_escaped(ret, a->username, strlen(a->username));
		text_add(ret, "\"");
	} else if (a->with_tls && a->tls.cert_file[0]) {
		text_add(ret, "the user in the CN of %s", a->tls.cert_file);
	} else {
		text_add(ret, "a client without user");
	}
}

static void explain_denied(const struct etcd_access *a, struct text *ret)
{
	text_add(ret, "etcd denies ");
	add_user(a, ret);
	text_add(ret, " access to %s (permission denied). ", a->prefix);
	/* etcd also reports "permission denied" if the certificate has no CN, or if the CN is not a
	 * user. */
	if (!etcd_access_has_user(a) && a->with_tls && a->tls.cert_file[0])
		text_add(ret, "The CN must be a user of etcd. ");
	text_add(ret,
		 "Grant the access: etcdctl role grant-permission ROLE readwrite --prefix=true %s",
		 a->prefix);
}

static void explain_no_user(const struct etcd_access *a, struct text *ret)
{
	text_add(ret, "etcd requires a user, and ");
	if (etcd_access_has_user(a))
		text_add(ret, "no longer accepts the login");
	else if (a->with_tls && a->tls.cert_file[0])
		text_add(ret, "the certificate %s has no CN that names one", a->tls.cert_file);
	else
		text_add(ret, "none is set");
	text_add(ret, ": set --etcd-username and --etcd-password-file");
}

bool etcd_access_explain(const struct etcd_access *a, const char *message, struct text *ret)
{
	if (strstr(message, "etcdserver: permission denied")) {
		explain_denied(a, ret);
	} else if (strstr(message, "etcdserver: user name is empty")) {
		explain_no_user(a, ret);
	} else if (strstr(message, "etcdserver: authentication failed")) {
		text_add(ret, "etcd refuses ");
		add_user(a, ret);
		text_add(ret, ": wrong password, or no such user");
	} else if (strstr(message, "etcdserver: user name not found")) {
		text_add(ret, "etcd does not know ");
		add_user(a, ret);
		text_add(ret, ": no such user");
	} else if (strstr(message, "etcdserver: mvcc: database space exceeded")) {
		text_add(ret,
			 "etcd's database is full, and it takes no writes (alarm NOSPACE). Make "
			 "room: etcdctl compact REVISION, etcdctl defrag, etcdctl alarm disarm");
	} else if (strstr(message, "etcdserver: rpc not supported for learner")) {
		text_add(ret,
			 "this member of etcd is a learner, which does not serve clients yet. Add "
			 "other members to --etcd-endpoints, or promote it: etcdctl member promote "
			 "ID");
	} else {
		return false;
	}
	return true;
}
