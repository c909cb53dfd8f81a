/* SPDX-License-Identifier: Apache-2.0 */
#include "os/net/tls.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>
#include <fcntl.h>
#include <limits.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/* syscalls: openat close access faccessat getdents64 */
/* syscalls (openssl): openat close read write lseek fstat newfstatat getpid getrandom */

#define NAMES_SHOWN		   8
#define ROOTS_SHOWN		   3
/* An empty passphrase. With NULL, OpenSSL would prompt for a passphrase on the terminal. */
#define NO_PASSPHRASE		   ((void *)(uintptr_t)"")
/* The numbers of TLS alerts (RFC 8446, 6). OpenSSL reports an alert as SSL_AD_REASON_OFFSET + its
 * number. */
#define ALERT_HANDSHAKE_FAILURE	   40
#define ALERT_BAD_CERTIFICATE	   42
#define ALERT_ACCESS_DENIED	   49
#define ALERT_PROTOCOL_VERSION	   70
#define ALERT_CERTIFICATE_REQUIRED 116
#define ALERT_NO_PROTOCOL	   120

struct tls {
	struct tls_conf conf;
	char host[256]; /* a name has at most 255 bytes (RFC 1035, 2.3.4) */
	SSL_CTX *ctx;
	SSL *ssl;
	bool owned;	   /* the transport owns `ssl`, and will free it */
	bool asked;	   /* the server has asked for our certificate */
	struct err why;	   /* what is wrong with the server's certificate; "" = nothing */
	struct err no_ca;  /* why the CA file could not be read; set only with conf.system_too */
	struct err roots;  /* the names of the authorities in the CA file */
	struct err client; /* a description of our client certificate, for messages */
};

/* ---- describing certificates for messages ---- */

static void add_name(struct text *t, const X509_NAME *name)
{
	BIO *out = MUST(BIO_new(BIO_s_mem()));
	char *text;
	long n;

	X509_NAME_print_ex(out, name, 0, XN_FLAG_RFC2253);
	n = BIO_get_mem_data(out, &text);
	text_add(t, "'");
	text_add_escaped(t, text, (size_t)n);
	text_add(t, "'");
	BIO_free(out);
}

static void add_time(struct text *t, const ASN1_TIME *when)
{
	char buf[40] = "an unreadable date";
	struct tm tm;

	if (ASN1_TIME_to_tm(when, &tm) == 1)
		strftime(buf, sizeof(buf), "%Y-%m-%d %H:%M UTC", &tm);
	text_add(t, "%s", buf);
}

/* Appends a DNS name or an IP address. Returns false for other kinds, such as an e-mail address. */
static bool add_alt_name(struct text *t, const char *separator, const GENERAL_NAME *name)
{
	char ip[INET6_ADDRSTRLEN];
	const ASN1_STRING *s;
	int n;

	if (name->type == GEN_DNS) {
		s = name->d.dNSName;
		text_add(t, "%s", separator);
		text_add_escaped(t, (const char *)ASN1_STRING_get0_data(s),
				 (size_t)ASN1_STRING_length(s));
		return true;
	}
	if (name->type != GEN_IPADD)
		return false;
	s = name->d.iPAddress;
	n = ASN1_STRING_length(s);
	if ((n != 4 && n != 16) ||
	    !inet_ntop(n == 4 ? AF_INET : AF_INET6, ASN1_STRING_get0_data(s), ip, sizeof(ip)))
		return false;
	text_add(t, "%s%s", separator, ip);
	return true;
}

/* Appends the names that a certificate is for: "etcd-1, 10.0.0.1". */
static void add_alt_names(struct text *t, const X509 *cert)
{
	GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);
	int n = names ? sk_GENERAL_NAME_num(names) : 0;
	int shown = 0, i;

	for (i = 0; i < n && shown < NAMES_SHOWN; i++)
		shown += add_alt_name(t, shown > 0 ? ", " : "", sk_GENERAL_NAME_value(names, i));
	if (shown == 0)
		text_add(t, "no name (the CN is ignored)");
	else if (i < n)
		text_add(t, " and more");
	GENERAL_NAMES_free(names);
}

/* ---- the server's certificate ---- */

static struct text new_text(struct err *e)
{
	e->text[0] = '\0';
	return TEXT(e->text);
}

/* Returns whether a trusted CA has this name. After a failed verification, that CA must have a
 * different key from the key that signed the server's certificate. */
static bool has_name(const struct tls *tls, const X509_NAME *wanted)
{
	const STACK_OF(X509_OBJECT) *all =
		X509_STORE_get0_objects(SSL_CTX_get_cert_store(tls->ctx));

	for (int i = 0; i < sk_X509_OBJECT_num(all); i++) {
		const X509 *cert = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(all, i));

		if (cert && X509_NAME_cmp(X509_get_subject_name(cert), wanted) == 0)
			return true;
	}
	return false;
}

static void explain_unknown_ca(struct text *t, const struct tls *tls, X509 *cert)
{
	const X509_NAME *issuer = X509_get_issuer_name(cert);
	const bool system = !tls->conf.ca_file[0] || tls->conf.system_too;

	if (X509_NAME_cmp(X509_get_subject_name(cert), issuer) == 0) {
		text_add(t, " is self-signed, and is not in ");
	} else {
		text_add(t, " is signed by ");
		add_name(t, issuer);
		text_add(t, ", which is not in ");
	}
	if (tls->conf.ca_file[0])
		text_add(t, "%s", tls->conf.ca_file);
	if (system)
		text_add(t, "%s",
			 tls->conf.ca_file[0] ? " nor among the system's authorities"
					      : "the system's authorities");
	if (tls->no_ca.text[0])
		text_add(t, "; %s", tls->no_ca.text);
	else if (has_name(tls, issuer))
		text_add(t, "; another one of the same name is: was the CA replaced?");
	else if (tls->roots.text[0])
		text_add(t, "; in it: %s", tls->roots.text);
}

static void explain(struct tls *tls, int code, int depth, X509 *cert)
{
	struct text t = new_text(&tls->why);

	text_add(&t, depth == 0 ? "the server's certificate " : "the CA's certificate ");
	if (cert)
		add_name(&t, X509_get_subject_name(cert));
	switch (code) {
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
	case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
	case X509_V_ERR_CERT_SIGNATURE_FAILURE:
	case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
	case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
		explain_unknown_ca(&t, tls, cert);
		break;
	case X509_V_ERR_CERT_HAS_EXPIRED:
		text_add(&t, " expired on ");
		add_time(&t, X509_get0_notAfter(cert));
		break;
	case X509_V_ERR_CERT_NOT_YET_VALID:
		text_add(&t, " is not valid before ");
		add_time(&t, X509_get0_notBefore(cert));
		text_add(&t, ": is this node's clock right?");
		break;
	case X509_V_ERR_HOSTNAME_MISMATCH:
	case X509_V_ERR_IP_ADDRESS_MISMATCH:
		text_add(&t, " is not for %s: it is for ", tls->host);
		add_alt_names(&t, cert);
		break;
	default:
		text_add(&t, " is not valid: %s", X509_verify_cert_error_string(code));
		break;
	}
}

static int on_verify(int ok, X509_STORE_CTX *chain)
{
	SSL *ssl = X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx());
	struct tls *t = SSL_get_app_data(ssl);

	if (!ok)
		explain(t, X509_STORE_CTX_get_error(chain), X509_STORE_CTX_get_error_depth(chain),
			X509_STORE_CTX_get_current_cert(chain));
	return ok;
}

/* ---- files ---- */

/* Skips a byte-order mark, which would hide the first "-----BEGIN" from OpenSSL. */
static FILE *skip_mark(FILE *f)
{
	const int c = getc(f);

	if (c == 0xef) {
		getc(f);
		getc(f);
	} else if (c != EOF) {
		ungetc(c, f);
	}
	return f;
}

/* Opens a PEM file for reading, or its content in `pem` if that is set. On failure it returns NULL,
 * and sets *ret_code and `err`. */
static BIO *pem_open(const char *path, const struct tls_pem *pem, int *ret_code, struct err *err)
{
	BIO *bio;
	int fd = -1;

	if (pem->bytes) {
		bio = BIO_new_mem_buf(pem->bytes, (int)pem->n);
	} else {
		fd = open(path, O_RDONLY | O_CLOEXEC);
		if (fd < 0) {
			*ret_code = err_set(err, -errno, "%s: %s", path, strerror(errno));
			return NULL;
		}
		bio = BIO_new_fp(skip_mark(fdopen(fd, "r")), BIO_CLOSE);
	}
	if (!bio)
		abort();
	return bio;
}

/* Returns the text of OpenSSL's newest error, and clears OpenSSL's error queue. */
static const char *newest_error(void)
{
	unsigned long code = ERR_peek_last_error();
	const char *reason = ERR_reason_error_string(code);

	ERR_clear_error();
	return reason ? reason : "there is none in it";
}

static bool last_is(int lib, int reason)
{
	unsigned long code = ERR_peek_last_error();

	return ERR_GET_LIB(code) == lib && ERR_GET_REASON(code) == reason;
}

/* Trusts all certificates in a PEM file. Returns the number of certificates added. */
static int add_all(X509_STORE *store, BIO *pem)
{
	STACK_OF(X509_INFO) *all = PEM_X509_INFO_read_bio(pem, NULL, NULL, NO_PASSPHRASE);
	int n = 0;

	for (int i = 0; i < sk_X509_INFO_num(all); i++) {
		X509 *cert = sk_X509_INFO_value(all, i)->x509;

		n += cert && X509_STORE_add_cert(store, cert) == 1;
	}
	sk_X509_INFO_pop_free(all, X509_INFO_free);
	return n;
}

static int load_ca(struct tls *t, struct err *err)
{
	const STACK_OF(X509_OBJECT) * all;
	const char *path = t->conf.ca_file;
	struct text names = new_text(&t->roots);
	int r = 0, n;
	BIO *pem = pem_open(path, &t->conf.ca_pem, &r, err);

	if (!pem)
		return r;
	n = add_all(SSL_CTX_get_cert_store(t->ctx), pem);
	BIO_free(pem);
	if (n == 0)
		return err_set(err, -EINVAL, "%s: not a CA's certificate in PEM form: %s", path,
			       newest_error());
	all = X509_STORE_get0_objects(SSL_CTX_get_cert_store(t->ctx));
	for (int i = 0; i < MIN(sk_X509_OBJECT_num(all), ROOTS_SHOWN); i++) {
		const X509 *cert = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(all, i));

		text_add(&names, i > 0 ? ", " : "");
		if (cert)
			add_name(&names, X509_get_subject_name(cert));
	}
	if (sk_X509_OBJECT_num(all) > ROOTS_SHOWN)
		text_add(&names, " and more");
	return 0;
}

/* The places where Go finds the system's authorities (crypto/x509, root_linux.go): the first of
 * these files that exists, and all files of the directories, whatever their names are. */
static const char *const system_files[] = {
	"/etc/ssl/certs/ca-certificates.crt",
	"/etc/pki/tls/certs/ca-bundle.crt",
	"/etc/ssl/ca-bundle.pem",
	"/etc/pki/tls/cacert.pem",
	"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
	"/etc/ssl/cert.pem",
};
#define SYSTEM_DIRS "/etc/ssl/certs:/etc/pki/tls/certs"

static const char *environment(const char *name, const char *otherwise)
{
	const char *value = getenv(name);

	return value && *value ? value : otherwise;
}

static bool add_file(X509_STORE *store, const char *path)
{
	static const struct tls_pem in_file = {0};
	BIO *pem = pem_open(path, &in_file, &(int){0}, NULL);

	if (pem)
		add_all(store, pem);
	BIO_free(pem);
	return pem;
}

static void add_dir(X509_STORE *store, const char *path)
{
	DIR *dir = opendir(path);
	char file[PATH_MAX];

	for (struct dirent *e; dir && (e = readdir(dir));) {
		/* Skips hashed names such as "5ed36f99.0", which are links to other files of this
		 * directory. */
		const bool hashed =
			strspn(e->d_name, "0123456789abcdef") == 8 && e->d_name[8] == '.';

		if (e->d_name[0] != '.' && !hashed &&
		    (size_t)snprintf(file, sizeof(file), "%s/%s", path, e->d_name) < sizeof(file))
			add_file(store, file);
	}
	if (dir)
		closedir(dir);
}

static void add_system(X509_STORE *store)
{
	const char *file = environment("SSL_CERT_FILE", NULL);
	char dirs[PATH_MAX], *rest;

	if (file)
		add_file(store, file);
	for (size_t i = 0; !file && i < ARRAY_SIZE(system_files); i++)
		if (add_file(store, system_files[i]))
			break;
	if (text_copy(dirs, sizeof(dirs), environment("SSL_CERT_DIR", SYSTEM_DIRS)))
		for (char *dir = strtok_r(dirs, ":", &rest); dir; dir = strtok_r(NULL, ":", &rest))
			add_dir(store, dir);
	ERR_clear_error();
}

/* Reads all of the system's CAs, once. OpenSSL calls this function if it has not found a CA by its
 * hash. */
static int on_authority_wanted(X509_LOOKUP *lookup, X509_LOOKUP_TYPE type, const X509_NAME *name,
			       X509_OBJECT *ret)
{
	X509_STORE *store = X509_LOOKUP_get_store(lookup);
	X509_OBJECT *found;
	X509 *cert;

	if (type != X509_LU_X509 || X509_LOOKUP_get_method_data(lookup))
		return 0;
	X509_LOOKUP_set_method_data(lookup, store); /* marks the CAs as read */
	add_system(store);
	found = X509_OBJECT_retrieve_by_subject(X509_STORE_get0_objects(store), type, name);
	cert = found ? X509_OBJECT_get0_X509(found) : NULL;
	if (!cert || X509_OBJECT_set1_X509(ret, cert) != 1)
		return 0;
	X509_free(cert); /* releases our reference, because the caller takes its own */
	return 1;
}

/* Makes OpenSSL trust the system's CAs. A CA is first looked up by its hash, which reads only one
 * file. Only if that fails are all CA files read. */
static void load_system(SSL_CTX *ctx)
{
	static X509_LOOKUP_METHOD *all;

	if (!all) {
		all = X509_LOOKUP_meth_new("all of the system's authorities");
		if (!all || X509_LOOKUP_meth_set_get_by_subject(all, on_authority_wanted) != 1)
			abort();
	}
	SSL_CTX_load_verify_dir(ctx, environment("SSL_CERT_DIR", SYSTEM_DIRS));
	if (!X509_STORE_add_lookup(SSL_CTX_get_cert_store(ctx), all))
		abort();
	ERR_clear_error();
}

/* OpenSSL's passphrase callback. It only records that a passphrase is needed, because nobody can
 * type in a passphrase. */
static int no_passphrase(char *buf _unused_, int size _unused_, int rw _unused_, void *arg)
{
	bool *asked = arg;

	*asked = true;
	return 0;
}

static void describe_client(struct tls *t)
{
	const X509 *cert = SSL_CTX_get0_certificate(t->ctx);
	struct text words = new_text(&t->client);

	add_name(&words, X509_get_subject_name(cert));
	text_add(&words, " (%s; signed by ", t->conf.cert_file);
	add_name(&words, X509_get_issuer_name(cert));
	text_add(&words, X509_cmp_current_time(X509_get0_notAfter(cert)) < 0 ? "; expired on "
									     : "; valid until ");
	add_time(&words, X509_get0_notAfter(cert));
	text_add(&words, ")");
}

/* Loads our client certificate, and the intermediate certificates that follow it in the file. */
static bool use_chain(SSL_CTX *ctx, BIO *pem)
{
	X509 *cert = PEM_read_bio_X509_AUX(pem, NULL, NULL, NO_PASSPHRASE);
	bool ok = cert && SSL_CTX_use_certificate(ctx, cert) == 1;

	X509_free(cert);
	while (ok && (cert = PEM_read_bio_X509(pem, NULL, NULL, NO_PASSPHRASE))) {
		ok = SSL_CTX_add0_chain_cert(ctx, cert) == 1;
		if (!ok)
			X509_free(cert);
	}
	if (!ok || !last_is(ERR_LIB_PEM, PEM_R_NO_START_LINE))
		return false;
	ERR_clear_error();
	return true;
}

/* Loads our private key. Sets *ret_passphrase to true if the key needs a passphrase. */
static bool use_key(SSL_CTX *ctx, BIO *pem, bool *ret_passphrase)
{
	EVP_PKEY *key = PEM_read_bio_PrivateKey(pem, NULL, no_passphrase, ret_passphrase);
	bool ok = key && SSL_CTX_use_PrivateKey(ctx, key) == 1;

	EVP_PKEY_free(key);
	return ok;
}

static int load_client(struct tls *t, struct err *err)
{
	const char *cert = t->conf.cert_file, *key = t->conf.key_file;
	BIO *cert_pem, *key_pem;
	bool passphrase = false;
	int r = 0;

	cert_pem = pem_open(cert, &t->conf.cert_pem, &r, err);
	key_pem = cert_pem ? pem_open(key, &t->conf.key_pem, &r, err) : NULL;
	if (!key_pem) {
		BIO_free(cert_pem);
		return r;
	}
	if (!use_chain(t->ctx, cert_pem))
		r = err_set(err, -EINVAL, "%s: not a certificate in PEM form: %s", cert,
			    newest_error());
	else if (use_key(t->ctx, key_pem, &passphrase))
		describe_client(t);
	else if (passphrase)
		r = err_set(
			err, -EINVAL,
			"%s: has a passphrase, which nobody can type in here: store it without one",
			key);
	else if (last_is(ERR_LIB_X509, X509_R_KEY_VALUES_MISMATCH))
		r = err_set(err, -EINVAL, "%s: is not the key of the certificate %s", key, cert);
	else
		r = err_set(err, -EINVAL, "%s: not a private key in PEM form: %s", key,
			    newest_error());
	ERR_clear_error();
	BIO_free(cert_pem);
	BIO_free(key_pem);
	return r;
}

/* ---- the connection ---- */

static int on_cert_wanted(SSL *ssl, void *arg _unused_)
{
	struct tls *t = SSL_get_app_data(ssl);

	t->asked = true;
	return 1;
}

static SSL_CTX *ctx_new(bool insecure)
{
	SSL_CTX *ctx;

	/* Ignores the system's openssl.cnf, because that file may load modules, which a static
	 * program cannot do. */
	OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
	ctx = SSL_CTX_new(TLS_client_method());
	if (!ctx || SSL_CTX_set_min_proto_version(ctx, TLS1_2_VERSION) != 1)
		abort();
	/* Accepts RSA keys of 1,024 bits or more, as Go does. */
	SSL_CTX_set_security_level(ctx, 1);
	SSL_CTX_set_options(ctx,
			    SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_NO_TICKET);
	/* Frees the buffers of an idle connection, which saves 34 kB. */
	SSL_CTX_set_mode(ctx, SSL_MODE_RELEASE_BUFFERS);
	SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF);
	SSL_CTX_set_verify(ctx, insecure ? SSL_VERIFY_NONE : SSL_VERIFY_PEER,
			   insecure ? NULL : on_verify);
	SSL_CTX_set_cert_cb(ctx, on_cert_wanted, NULL);
	X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(ctx), X509_V_FLAG_PARTIAL_CHAIN);
	return ctx;
}

/* Creates the SSL object, and sets the host name or address that the server's certificate must
 * have. */
static void ssl_new(struct tls *t)
{
	static const uint8_t alpn[] = {2, 'h', '2'};
	char pattern[sizeof(t->host)];
	const char *dot;
	uint8_t ip[16];

	t->ssl = SSL_new(t->ctx);
	if (!t->ssl || SSL_set_alpn_protos(t->ssl, alpn, sizeof(alpn)) != 0)
		abort();
	SSL_set_app_data(t->ssl, t);
	if (inet_pton(AF_INET, t->host, ip) == 1 || inet_pton(AF_INET6, t->host, ip) == 1) {
		if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(t->ssl), t->host) != 1)
			abort();
		return;
	}
	SSL_set_hostflags(t->ssl, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS |
					  X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
	if (SSL_set1_host(t->ssl, t->host) != 1 || SSL_set_tlsext_host_name(t->ssl, t->host) != 1)
		abort();
	/* As in Go, a certificate for "*.lan" is valid for "etcd.lan", and a certificate for "*" is
	 * valid for "etcd". OpenSSL itself accepts only patterns with two dots. */
	dot = strchr(t->host, '.');
	if ((size_t)snprintf(pattern, sizeof(pattern), "*%s", dot ? dot : "") < sizeof(pattern) &&
	    SSL_add1_host(t->ssl, pattern) != 1)
		abort();
}

int tls_new(const struct tls_conf *conf, const char *host, struct tls **ret, struct err *err)
{
	struct tls *t = MUST(calloc(1, sizeof(*t)));
	int r = 0;

	t->conf = *conf;
	if (!text_copy(t->host, sizeof(t->host), host))
		abort();
	/* Removes a trailing dot, because names in certificates have none. */
	if (t->host[0] && t->host[strlen(t->host) - 1] == '.')
		t->host[strlen(t->host) - 1] = '\0';
	t->ctx = ctx_new(conf->insecure);
	if (conf->ca_file[0])
		r = load_ca(t, conf->system_too ? &t->no_ca : err);
	if (!conf->ca_file[0] || conf->system_too) {
		load_system(t->ctx);
		r = 0;
	}
	if (r == 0 && conf->cert_file[0])
		r = load_client(t, err);
	if (r < 0) {
		tls_destroy(t);
		return r;
	}
	ssl_new(t);
	*ret = t;
	return 0;
}

void tls_destroy(struct tls *t)
{
	if (!t)
		return;
	if (!t->owned)
		SSL_free(t->ssl);
	SSL_CTX_free(t->ctx);
	free(t);
}

struct bufferevent *tls_transport(struct tls *t, struct event_base *base, int fd)
{
	struct bufferevent *transport = MUST(bufferevent_openssl_socket_new(
		base, fd, t->ssl, BUFFEREVENT_SSL_CONNECTING, BEV_OPT_CLOSE_ON_FREE));

	t->owned = true;
	/* Treat a connection that is closed without a TLS alert as an end of file, as without TLS.
	 * HTTP/2 notices if something is missing. By default, OpenSSL treats such a close as an
	 * error, after which the handshake seems unfinished. */
	SSL_set_options(t->ssl, SSL_OP_IGNORE_UNEXPECTED_EOF);
	bufferevent_openssl_set_allow_dirty_shutdown(transport, 1);
	return transport;
}

void tls_settled(struct tls *t)
{
	X509_STORE *empty = MUST(X509_STORE_new());

	/* Frees the old store, and takes ownership of `empty`. */
	SSL_CTX_set_cert_store(t->ctx, empty);
	t->no_ca.text[0] = '\0';
}

bool tls_is_for_h2(const struct tls *t)
{
	const unsigned char *name;
	unsigned n;

	SSL_get0_alpn_selected(t->ssl, &name, &n);
	return n > 0;
}

/* ---- why a handshake failed ---- */

static void explain_client(const struct tls *t, struct text *ret)
{
	if (t->client.text[0])
		text_add(ret, "the server does not accept our certificate %s", t->client.text);
	else
		text_add(ret, "the server asks for a client certificate: give %s",
			 t->conf.cert_flags);
}

static void explain_alert(const struct tls *t, int alert, struct text *ret)
{
	if (alert == ALERT_CERTIFICATE_REQUIRED || (alert == ALERT_HANDSHAKE_FAILURE && t->asked) ||
	    (alert >= ALERT_BAD_CERTIFICATE && alert <= ALERT_ACCESS_DENIED))
		explain_client(t, ret);
	else if (alert == ALERT_PROTOCOL_VERSION)
		text_add(ret, "the server speaks neither TLS 1.2 nor 1.3");
	else if (alert == ALERT_NO_PROTOCOL)
		text_add(ret, "the server does not speak HTTP/2 over TLS: is this %s?",
			 t->conf.port_words);
	else
		text_add(ret, "the server ended the TLS handshake");
	text_add(ret, " (TLS alert %d, %s)", alert, SSL_alert_desc_string_long(alert));
}

bool tls_problem(struct tls *t, struct bufferevent *transport, struct text *ret)
{
	unsigned long code = 0;
	int reason;

	/* Takes the oldest error, which is the cause. libevent returns the newest first. */
	for (unsigned long e; (e = bufferevent_get_openssl_error(transport)) != 0;)
		code = ERR_GET_LIB(e) != 0 ? e : code;
	reason = ERR_GET_REASON(code);
	if (t->why.text[0]) {
		text_add(ret, "%s", t->why.text);
	} else if (ERR_GET_LIB(code) == ERR_LIB_SSL && reason >= SSL_AD_REASON_OFFSET) {
		explain_alert(t, reason - SSL_AD_REASON_OFFSET, ret);
	} else if (ERR_GET_LIB(code) == ERR_LIB_SSL &&
		   (reason == SSL_R_WRONG_VERSION_NUMBER || reason == SSL_R_HTTP_REQUEST)) {
		text_add(ret, "the server does not speak TLS: if it is plain HTTP, write http://");
	} else if (ERR_GET_LIB(code) == ERR_LIB_SSL && reason == SSL_R_UNSUPPORTED_PROTOCOL) {
		text_add(ret, "the server speaks neither TLS 1.2 nor 1.3");
	} else if (code != 0) {
		text_add(ret, "TLS: %s", ERR_reason_error_string(code));
	} else if (t->asked) {
		/* Assumes that the client certificate is the cause. The server's alert may have
		 * been lost when the connection closed. */
		explain_client(t, ret);
		text_add(ret, " (it closed the connection after it had asked for one)");
	} else if (!SSL_is_init_finished(t->ssl)) {
		text_add(ret,
			 "the server closed the connection in the TLS handshake: if it is plain "
			 "HTTP, write http://");
	} else {
		return false;
	}
	return true;
}
