/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the API server that this node's kubelet uses, in four steps: name lookup, connection, TLS
 * and request. If a step fails, the facts of the later steps are unknown. */
#include <errno.h>
#include <ifaddrs.h>
#include <netinet/in.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "diag/os/doctor/api_server.h"
#include "diag/os/doctor/certificate.h"
#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/kubelet.h"
#include "diag/os/node/client.h"
#include "diag/wire/k3s.h"
#include "os/clock.h"

#define CONNECT_MS 500
#define ANSWER_MS  1300

#define K3S_RESPONSE_BYTES (256u << 10)

struct api {
	struct text *facts;
	struct kubelet k;
	struct arena arena;
	struct api_server at;
	const struct api_server_place *place; /* the address that has accepted the connection */
	bool known_ca;
};

/* ---- connections ---- */

static bool same_address(const struct sockaddr *a, const struct sockaddr *b)
{
	const struct sockaddr_in *a4 = (const void *)a, *b4 = (const void *)b;
	const struct sockaddr_in6 *a6 = (const void *)a, *b6 = (const void *)b;

	if (!a || a->sa_family != b->sa_family)
		return false;
	return a->sa_family == AF_INET
		       ? a4->sin_addr.s_addr == b4->sin_addr.s_addr
		       : a->sa_family == AF_INET6 &&
				 memcmp(&a6->sin6_addr, &b6->sin6_addr, sizeof(a6->sin6_addr)) == 0;
}

/* Adds a fact with the interface that has the connection's source address. */
static void add_link(struct text *facts, int fd)
{
	struct sockaddr_storage own = {0};
	socklen_t size = sizeof(own);
	struct ifaddrs *all = NULL;

	getsockname(fd, (struct sockaddr *)&own, &size);
	if (getifaddrs(&all) < 0)
		return;
	for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
		if (!same_address(i->ifa_addr, (const struct sockaddr *)&own))
			continue;
		facts_add(facts, "api/link", "%s", i->ifa_name);
		break;
	}
	freeifaddrs(all);
}

/* Connects to the first address of the API server that accepts. Returns the socket, or -errno. */
static int connect_any(struct api *api)
{
	int fd = -EINVAL;

	for (size_t i = 0; i < api->at.n; i++) {
		const struct api_server_place *p = &api->at.places[i];
		const unsigned wait_ms = CONNECT_MS / (unsigned)api->at.n;
		char ip[IP_STRLEN], at[SERVER_URL_AUTHORITY_SIZE], name[FACT_NAME_SIZE];

		server_url_authority(ip_format(&p->ip, ip), p->port, at);
		snprintf(name, sizeof(name), "api/connect/%.100s", at);
		fd = client_tcp(&p->ip, p->port, wait_ms);
		if (fd >= 0) {
			facts_add(api->facts, name, "connected");
			add_link(api->facts, fd);
			api->place = p;
			break;
		}
		client_failed(api->facts, name, fd, wait_ms);
	}
	facts_add(api->facts, "api/connect/", "%zu", api->at.n);
	return fd;
}

/* ---- TLS ---- */

static int on_verify(int ok, X509_STORE_CTX *chain)
{
	SSL *ssl = X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx());
	struct api *api = SSL_get_app_data(ssl);

	switch (ok ? X509_V_OK : X509_STORE_CTX_get_error(chain)) {
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
	case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
	case X509_V_ERR_CERT_SIGNATURE_FAILURE:
	case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
	case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
		api->known_ca = false;
		break;
	default:
		break;
	}
	return 1;
}

static BIO *open_pem(const struct kubeconfig_data *data, const char *path)
{
	return data->bytes ? BIO_new_mem_buf(data->bytes, (int)data->n) : BIO_new_file(path, "r");
}

/* Loads the kubeconfig's certificate authorities as trusted. Returns false if there are none. */
static bool load_ca(const struct kubeconfig *c, SSL_CTX *ctx)
{
	BIO *pem = open_pem(&c->ca_data, c->ca_file);
	X509 *cert;
	int n = 0;

	while (pem && (cert = PEM_read_bio_X509(pem, NULL, NULL, NULL))) {
		n += X509_STORE_add_cert(SSL_CTX_get_cert_store(ctx), cert);
		X509_free(cert);
	}
	BIO_free(pem);
	return n > 0;
}

/* Loads kubelet's client certificate and key into `ctx`, if they can be read. */
static void load_client(const struct kubeconfig *c, SSL_CTX *ctx)
{
	BIO *cert_pem = open_pem(&c->cert_data, c->cert_file);
	BIO *key_pem = open_pem(&c->key_data, c->key_file);
	char nobody[] = ""; /* an empty passphrase; with NULL, OpenSSL would prompt for one */
	X509 *cert = cert_pem ? PEM_read_bio_X509(cert_pem, NULL, NULL, NULL) : NULL;
	EVP_PKEY *key = key_pem ? PEM_read_bio_PrivateKey(key_pem, NULL, NULL, nobody) : NULL;

	if (cert && key && SSL_CTX_use_certificate(ctx, cert) == 1)
		SSL_CTX_use_PrivateKey(ctx, key);
	X509_free(cert);
	EVP_PKEY_free(key);
	BIO_free(cert_pem);
	BIO_free(key_pem);
}

static SSL *tls_new(struct api *api, int fd)
{
	SSL_CTX *ctx;
	SSL *ssl;
	struct ip ip;

	/* Do not load the system's OpenSSL configuration, as in os/net/tls.c. */
	OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
	ctx = MUST(SSL_CTX_new(TLS_client_method()));
	SSL_CTX_set_security_level(ctx, 1);
	X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(ctx), X509_V_FLAG_PARTIAL_CHAIN);
	api->known_ca = true;
	if (load_ca(&api->k.conf, ctx))
		SSL_CTX_set_verify(ctx, SSL_VERIFY_PEER, on_verify);
	load_client(&api->k.conf, ctx);
	ssl = SSL_new(ctx);
	if (!ssl || SSL_set_fd(ssl, fd) != 1)
		abort();
	SSL_set_app_data(ssl, api);
	if (!ip_parse(api->at.host, &ip))
		SSL_set_tlsext_host_name(ssl, api->at.host);
	return ssl;
}

/* Returns whether the certificate is valid for the host. Like Go, this accepts a wildcard such as
 * "*.lan". OpenSSL alone accepts only wildcards with at least two dots. */
static bool is_for(X509 *cert, const char *host)
{
	char pattern[SERVER_URL_HOST_SIZE + 1];
	const char *dot = strchr(host, '.');
	struct ip ip;

	if (ip_parse(host, &ip))
		return X509_check_ip_asc(cert, host, 0) == 1;
	snprintf(pattern, sizeof(pattern), "*%s", dot ? dot : "");
	return X509_check_host(cert, host, 0, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, NULL) == 1 ||
	       X509_check_host(cert, pattern, 0, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, NULL) == 1;
}

/* Waits as client_tls_waits() does. Each wait gets the full timeout again. */
static bool waits(SSL *ssl, int r)
{
	return client_tls_waits(ssl, r, clock_ms() + client_patience(ANSWER_MS));
}

static bool shake_hands(struct api *api, SSL *ssl)
{
	X509 *cert;
	bool silent;
	int r;

	while ((r = SSL_connect(ssl)) != 1 && waits(ssl, r))
		;
	silent = SSL_get_error(ssl, r) == SSL_ERROR_WANT_READ ||
		 SSL_get_error(ssl, r) == SSL_ERROR_WANT_WRITE;
	cert = SSL_get1_peer_certificate(ssl);
	if (cert) {
		certificate_fact(api->facts, "api/certificate", cert);
		facts_add(api->facts, "api/certificate-host", "%s %s", api->at.host,
			  is_for(cert, api->at.host) ? "is in it" : "missing");
		if (SSL_get_verify_mode(ssl) == SSL_VERIFY_NONE)
			facts_unknown(api->facts, "api/certificate-signer",
				      "kubelet's kubeconfig has no authority that can be read");
		else
			facts_add(api->facts, "api/certificate-signer", "%s",
				  api->known_ca ? "known" : "unknown");
		X509_free(cert);
	}
	if (r == 1)
		facts_add(api->facts, "api/tls", "answered");
	else if (silent)
		facts_add(api->facts, "api/tls", "silent for %u ms%s", ANSWER_MS,
			  client_silence(SSL_get_fd(ssl)));
	else
		facts_add(api->facts, "api/tls", "ended by the server");
	return r == 1;
}

/* ---- a request ---- */

/* Adds the response's Date header as the fact "api/date". Converts "Sun, 20 Dec 2026 07:41:03 GMT"
 * (RFC 9110, 5.6.7) to the date format of certificate.h. */
static void add_date(struct text *facts, const char *answer)
{
	static const char months[] = "JanFebMarAprMayJunJulAugSepOctNovDec";
	const char *at = strcasestr(answer, "\r\nDate: ");
	char month[4], *found;
	int day, year, h, m, s;

	if (!at || sscanf(at + strlen("\r\nDate: "), "%*3s, %d %3s %d %d:%d:%d", &day, month, &year,
			  &h, &m, &s) != 6)
		return;
	found = strstr(months, month);
	if (found)
		facts_add(facts, "api/date", "%04d-%02d-%02dT%02d:%02d:%02dZ", year,
			  (int)(found - months) / 3 + 1, day, h, m, s);
}

/* Requests this node's Node object from the API server, as kubelet does. */
static void ask(struct api *api, SSL *ssl)
{
	static const char prefix[] = "system:node:";
	const char *who = kubelet_identity(&api->k, &api->arena, NULL);
	const bool known = text_begins(who, prefix);
	char text[4096] = "";
	size_t len = 0;
	int r;

	snprintf(
		text, sizeof(text),
		"GET %s%s%s HTTP/1.1\r\nHost: %s\r\nUser-Agent: loden\r\nConnection: close\r\n\r\n",
		api->at.url.path, known ? "/api/v1/nodes/" : "/livez",
		known ? who + strlen(prefix) : "", api->at.url.host);
	if (SSL_write(ssl, text, (int)strlen(text)) <= 0)
		return;
	text[0] = '\0';
	while (len < sizeof(text) - 1 && !strstr(text, "\r\n\r\n")) {
		r = SSL_read(ssl, text + len, (int)(sizeof(text) - 1 - len));
		if (r <= 0 && !waits(ssl, r))
			break;
		len += (size_t)MAX(r, 0);
		text[len] = '\0';
	}
	if (!text_begins(text, "HTTP/1.1 ")) {
		facts_unknown(api->facts, "api/node", "the API server has not answered in time");
		return;
	}
	add_date(api->facts, text);
	if (text[9] == '5' || text_begins(text + 9, "429"))
		facts_unknown(api->facts, "api/node", "the API server cannot answer now");
	else if (known)
		facts_add(api->facts, "api/node", "%.3s for %s", text + 9, who + strlen(prefix));
}

/* Queries whether the k3s server has disabled the network policy controller, as k3s agents do when
 * they start. kubelet's certificate is authorized for this request. HTTP/1.0 avoids a chunked
 * response. */
static enum k3s_policies ask_k3s(struct api *api)
{
	static const char request[] =
		"GET " K3S_CONFIG_PATH " HTTP/1.0\r\nUser-Agent: loden\r\n\r\n";
	const uint64_t end_ms = clock_ms() + client_patience(CONNECT_MS + ANSWER_MS);
	const int fd = client_tcp(&api->place->ip, api->place->port, CONNECT_MS);
	char *response = arena_array(&api->arena, char, K3S_RESPONSE_BYTES);
	size_t len = 0;
	SSL *ssl;
	int r;

	if (fd < 0)
		return K3S_POLICIES_UNSET;
	ssl = tls_new(api, fd);
	while ((r = SSL_connect(ssl)) != 1 && client_tls_waits(ssl, r, end_ms))
		;
	if (r != 1 || SSL_get_verify_result(ssl) != X509_V_OK ||
	    SSL_write(ssl, request, sizeof(request) - 1) <= 0)
		return K3S_POLICIES_UNSET;
	while (len < K3S_RESPONSE_BYTES - 1) {
		r = SSL_read(ssl, response + len, (int)(K3S_RESPONSE_BYTES - 1 - len));
		if (r <= 0 && !client_tls_waits(ssl, r, end_ms))
			break;
		len += (size_t)MAX(r, 0);
	}
	return k3s_read_response(response);
}

static void add_k3s(struct api *api)
{
	const enum k3s_policies policies = ask_k3s(api);

	if (policies == K3S_POLICIES_UNSET)
		facts_unknown(api->facts, "api/k3s-policies",
			      "the server has not sent its settings");
	else
		facts_add(api->facts, "api/k3s-policies", "%s",
			  policies == K3S_POLICIES_DISABLED ? "disabled" : "enabled");
}

void collect_api(struct text *facts)
{
	struct api api = {.facts = facts};
	struct err err;
	SSL *ssl;
	int fd;

	arena_init(&api.arena, 0);
	if (kubelet_read(&api.arena, &api.k, &err) != 0 || !api_server_find(facts, &api.k, &api.at))
		return;
	fd = connect_any(&api);
	if (fd < 0 || api.at.url.scheme == SERVER_URL_HTTP)
		return;
	ssl = tls_new(&api, fd);
	if (!shake_hands(&api, ssl))
		return;
	ask(&api, ssl);
	if (text_begins(api.k.of.service, "k3s"))
		add_k3s(&api);
}
