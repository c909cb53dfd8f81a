/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/access.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/log.h"
#include "wire/proxy.h"
#include "wire/server_url.h"

#define ARENA_BYTES (8 << 20) /* kubeconfig_decode() copies 4 MiB at most */
#define EXAMPLE	    "https://10.0.0.1:6443"
#define PORT_WORDS                                                                 \
	"an API server's port, with no proxy in front of it, and does the server " \
	"run without --disable-http2-serving"
#define WITHOUT_FILES .ca_file = "", .cert_file = "", .key_file = ""

/* The paths of the kubelet's kubeconfig with kubeadm, cloud providers, k3s and RKE2. */
static const char *const kubelet_configs[] = {
	"/etc/kubernetes/kubelet.conf",
	"/var/lib/kubelet/kubeconfig",
	"/var/lib/rancher/k3s/agent/kubelet.kubeconfig",
	"/var/lib/rancher/rke2/agent/kubelet.kubeconfig",
	NULL,
};

struct load {
	const struct opts *o;
	const struct kube_host *host;
	struct kube_access *a;
	struct err *err;
};

/* ---- endpoints ---- */

static bool has_endpoint(const struct kube_access *a, const char *host, uint16_t port)
{
	for (size_t i = 0; i < a->n_endpoints; i++)
		if (a->endpoints[i].port == port && strcmp(a->endpoints[i].host, host) == 0)
			return true;
	return false;
}

/* Adds an endpoint, with its strings in `arena`. The caller fills its `tls`. `whence` is the origin
 * of the address, for the endpoint's name. Returns NULL if the server is already in the list, or
 * the list is full. */
static struct kube_endpoint *add_endpoint(struct kube_access *a, struct arena *arena,
					  const struct server_url *u, const char *whence)
{
	const bool with_tls = u->scheme == SERVER_URL_HTTPS;
	const uint16_t port = u->port ? u->port : with_tls ? 443 : 80;
	char authority[SERVER_URL_AUTHORITY_SIZE], name[SERVER_URL_AUTHORITY_SIZE];
	struct kube_endpoint *e;

	if (a->n_endpoints == KUBE_ENDPOINTS_MAX || has_endpoint(a, u->host, port))
		return NULL;
	e = &a->endpoints[a->n_endpoints++];
	server_url_authority(u->host, u->port, authority);
	server_url_authority(u->host, port, name);
	*e = (struct kube_endpoint){
		.name = arena_printf(arena, "%s (%s)", name, whence),
		.authority = arena_strdup(arena, authority),
		.host = arena_strdup(arena, u->host),
		.ip = u->ip,
		.zone = arena_strdup(arena, u->zone),
		.port = port,
		.path = arena_strdup(arena, u->path),
		.with_tls = with_tls,
	};
	e->tls_name = e->host;
	return e;
}

static void note_proxy(struct load *l)
{
	const struct kube_endpoint *e = &l->a->endpoints[0];
	const char *name = proxy_variable(
		l->host->environment, &(struct proxy_target){e->host, e->ip, e->port, e->with_tls});

	if (name)
		l->a->proxy = name;
}

/* ---- kubeconfig ---- */

static int decode_file(const char *path, struct arena *arena, struct kubeconfig *ret,
		       struct err *err)
{
	uint8_t *bytes;
	size_t n;
	int r = file_load(path, LIMIT_KUBECONFIG_BYTES, &bytes, &n, err);

	if (r < 0)
		return r;
	r = kubeconfig_decode((const char *)bytes, n, path, arena, ret, err);
	explicit_bzero(bytes, n);
	free(bytes);
	return r;
}

/* Returns PEM data that is embedded in the kubeconfig. If there is such data, sets *ret_file to a
 * name for it, for messages. */
static struct tls_pem pem_of(struct kube_access *a, const char *path, const char *key,
			     const struct kubeconfig_data *data, const char **ret_file)
{
	if (data->bytes)
		*ret_file = arena_printf(&a->arena, "%s: %s", path, key);
	return (struct tls_pem){data->bytes, data->n};
}

static struct tls_conf tls_of(struct kube_access *a, const char *path)
{
	const struct kubeconfig *c = &a->config;
	struct tls_conf tls = {
		.ca_file = c->ca_file,
		.cert_file = c->cert_file,
		.key_file = c->key_file,
		.cert_flags =
			arena_printf(&a->arena, "client-certificate and client-key in %s", path),
		.port_words = PORT_WORDS,
		.insecure = c->insecure,
	};

	tls.ca_pem = pem_of(a, path, "certificate-authority-data", &c->ca_data, &tls.ca_file);
	tls.cert_pem = pem_of(a, path, "client-certificate-data", &c->cert_data, &tls.cert_file);
	tls.key_pem = pem_of(a, path, "client-key-data", &c->key_data, &tls.key_file);
	if (!tls.cert_file[0]) /* a key without certificate is ignored */
		tls.key_file = "";
	return tls;
}

static enum kube_auth auth_of(const struct kubeconfig *c)
{
	if (c->token_file[0])
		return KUBE_AUTH_TOKEN_FILE;
	if (c->token[0])
		return KUBE_AUTH_TOKEN;
	if (c->username[0] || c->password[0])
		return KUBE_AUTH_BASIC;
	return c->exec.command[0] ? KUBE_AUTH_EXEC : KUBE_AUTH_NONE;
}

static int check_config(const struct kubeconfig *c, const char *path, struct err *err)
{
	char user[100] = "";
	struct text t = TEXT(user);

	text_add_escaped(&t, c->user, strlen(c->user));
	if (c->unsupported[0])
		return err_set(err, -ENOTSUP,
			       "%s: user \"%s\": %s is not supported: use a token, a "
			       "client certificate or exec",
			       path, user, c->unsupported);
	if ((c->cert_file[0] || c->cert_data.bytes) && !c->key_file[0] && !c->key_data.bytes)
		return err_set(err, -EINVAL,
			       "%s: user \"%s\": client-certificate without a "
			       "client-key",
			       path, user);
	if (!kube_access_is_token(c->token))
		return err_set(err, -EINVAL, "%s: user \"%s\": token: not a valid bearer token",
			       path, user);
	if (strlen(c->username) + strlen(c->password) > KUBE_AUTHORIZATION_SIZE / 4)
		return err_set(err, -EINVAL, "%s: user \"%s\": username and password are too long",
			       path, user);
	if (c->tls_server_name[0] && !server_url_is_host(c->tls_server_name))
		return err_set(err, -EINVAL,
			       "%s: tls-server-name: must be a host name or an "
			       "address",
			       path);
	if (auth_of(c) == KUBE_AUTH_EXEC && strcmp(c->exec.interactive_mode, "Always") == 0)
		return err_set(err, -EINVAL,
			       "%s: user \"%s\": exec: interactiveMode: must not be Always: the "
			       "agent has no terminal",
			       path, user);
	return 0;
}

/* Sets the scheme of a server URL that has none to https if anything about TLS is set, as in
 * client-go (rest/url_utils.go). */
static void default_scheme(const struct kubeconfig *c, struct server_url *u)
{
	const bool with_tls = c->insecure || c->ca_file[0] || c->ca_data.bytes || c->cert_file[0] ||
			      c->cert_data.bytes;

	if (u->scheme == SERVER_URL_NONE && with_tls)
		u->scheme = SERVER_URL_HTTPS;
}

static int server_of(struct load *l, const char *path, struct server_url *ret)
{
	const struct kubeconfig *c = &l->a->config;
	char cluster[100] = "";
	struct text t = TEXT(cluster);
	int r;

	if (l->o->kube_api_url[0]) {
		r = server_url_parse(l->o->kube_api_url, EXAMPLE, ret, l->err);
		return r < 0 ? err_wrap(l->err, r, "--kube-api-url") : 0;
	}
	text_add_escaped(&t, c->cluster, strlen(c->cluster));
	if (!c->server[0])
		return err_set(l->err, -EINVAL, "%s: cluster \"%s\": has no server", path, cluster);
	r = server_url_parse(c->server, EXAMPLE, ret, l->err);
	return r < 0 ? err_wrap(l->err, r, "%s: cluster \"%s\": server", path, cluster) : 0;
}

static int from_kubeconfig(struct load *l)
{
	const char *path = l->o->kubeconfig_file;
	struct kube_access *a = l->a;
	struct server_url url = {0};
	struct kube_endpoint *e;
	int r = decode_file(path, &a->arena, &a->config, l->err);

	if (r == 0)
		r = check_config(&a->config, path, l->err);
	if (r == 0)
		r = server_of(l, path, &url);
	if (r < 0)
		return err_wrap(l->err, r, "--kubeconfig-file");
	default_scheme(&a->config, &url);
	e = add_endpoint(a, &a->arena, &url, l->o->kube_api_url[0] ? "--kube-api-url" : path);
	a->from = path;
	if (e->with_tls) {
		e->tls = tls_of(a, path);
		if (a->config.tls_server_name[0])
			e->tls_name = a->config.tls_server_name;
		a->auth = auth_of(&a->config);
		a->token_file = a->config.token_file;
	}
	note_proxy(l);
	if (a->config.proxy_url[0])
		a->proxy = "proxy-url in the kubeconfig";
	return 0;
}

/* ---- --kube-api-url alone ---- */

static int from_url(struct load *l)
{
	struct server_url url = {0};
	struct kube_endpoint *e;
	int r = server_url_parse(l->o->kube_api_url, EXAMPLE, &url, l->err);

	if (r < 0)
		return err_wrap(l->err, r, "--kube-api-url");
	e = add_endpoint(l->a, &l->a->arena, &url, "--kube-api-url");
	e->tls = (struct tls_conf){WITHOUT_FILES,
				   .cert_flags = "--kubeconfig-file with a client-certificate",
				   .port_words = PORT_WORDS};
	note_proxy(l);
	return 0;
}

/* ---- in a pod ---- */

static const char *variable(const struct load *l, const char *name)
{
	return proxy_environment(l->host->environment, name);
}

/* Builds the server's URL from KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT. The host is a
 * name or an address. An IPv6 address has no brackets in that variable. */
static int service_of(struct load *l, struct server_url *ret)
{
	const char *host = variable(l, "KUBERNETES_SERVICE_HOST");
	const char *port = variable(l, "KUBERNETES_SERVICE_PORT");
	char authority[SERVER_URL_AUTHORITY_SIZE + 16];
	struct text t = TEXT(authority);

	if (!*host || !*port)
		return err_set(l->err, -EINVAL,
			       "%s is not set, so this is not a pod: set "
			       "--kubeconfig-file or --kube-api-url",
			       *host ? "KUBERNETES_SERVICE_PORT" : "KUBERNETES_SERVICE_HOST");
	text_add(&t, strchr(host, ':') && *host != '[' ? "[%s]:%s" : "%s:%s", host, port);
	if (t.cut || server_url_parse(authority, "10.96.0.1:443", ret, l->err) < 0 ||
	    ret->path[0] || ret->scheme != SERVER_URL_NONE)
		return err_wrap(l->err, -EINVAL,
				"KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT");
	ret->scheme = SERVER_URL_HTTPS;
	return 0;
}

void kube_access_look_again(struct kube_access *a)
{
	const struct kube_endpoint *service = &a->endpoints[0];
	struct kube_server servers[KUBE_SERVERS_MAX];
	struct err trouble = {""};
	const size_t n = a->state_dir ? kube_servers_read(a->state_dir, servers, &trouble) : 0;

	if (trouble.text[0] && strcmp(trouble.text, a->servers_trouble.text) != 0)
		log_warn("kube.servers_file", "why=\"%s\"", trouble.text);
	a->servers_trouble = trouble;
	if (n == 0) /* without a file, the known servers stay */
		return;
	a->n_endpoints = a->n_fixed;
	arena_reset(&a->remembered);
	for (size_t i = 0; i < n; i++) {
		struct server_url url = {
			.scheme = SERVER_URL_HTTPS, .ip = servers[i].ip, .port = servers[i].port};
		struct kube_endpoint *e;

		ip_format(&url.ip, url.host);
		e = add_endpoint(a, &a->remembered, &url, "remembered");
		if (!e)
			continue;
		e->tls = service->tls;
		e->tls_name = service->tls_name;
	}
}

/* Adds the server that the node's kubelet uses. A kubeconfig that cannot be read is skipped. */
static void add_kubelets(struct load *l)
{
	for (const char *const *path = l->host->kubelet_configs; *path; path++) {
		struct arena arena;
		struct kubeconfig c;
		struct server_url url = {0};
		struct kube_endpoint *e = NULL;

		arena_init(&arena, ARENA_BYTES);
		if (decode_file(*path, &arena, &c, NULL) == 0 &&
		    server_url_parse(c.server, "", &url, NULL) == 0)
			default_scheme(&c, &url);
		else
			url.scheme = SERVER_URL_NONE;
		if (url.scheme == SERVER_URL_HTTPS)
			e = add_endpoint(l->a, &l->a->arena, &url, *path);
		if (e)
			e->tls = l->a->endpoints[0].tls;
		if (e && c.tls_server_name[0] && server_url_is_host(c.tls_server_name))
			e->tls_name = arena_strdup(&l->a->arena, c.tls_server_name);
		arena_fini(&arena);
		if (e)
			return;
	}
}

static int from_pod(struct load *l)
{
	struct kube_access *a = l->a;
	struct server_url url = {0};
	int r = service_of(l, &url);

	if (r < 0)
		return r;
	add_endpoint(a, &a->arena, &url, "KUBERNETES_SERVICE_HOST")->tls = (struct tls_conf){
		.ca_file = arena_printf(&a->arena, "%s/ca.crt", l->host->account_dir),
		.cert_file = "",
		.key_file = "",
		.cert_flags = "--kubeconfig-file with a client-certificate",
		.port_words = PORT_WORDS,
	};
	a->state_dir = l->o->state_dir;
	a->auth = KUBE_AUTH_TOKEN_FILE;
	a->token_file = arena_printf(&a->arena, "%s/token", l->host->account_dir);
	add_kubelets(l);
	a->n_fixed = a->n_endpoints;
	kube_access_look_again(a);
	note_proxy(l);
	return 0;
}

/* ---- any of these ---- */

int kube_access_load(const struct opts *o, const struct kube_host *host, struct kube_access *ret,
		     struct err *err)
{
	struct load l = {o, host, ret, err};
	int r;

	*ret = (struct kube_access){
		.from = "",
		.proxy = "",
		.token_file = "",
		.config = {.token = "",
			   .token_file = "",
			   .username = "",
			   .password = "",
			   .user = "",
			   .cert_file = "",
			   .exec.command = ""},
	};
	arena_init(&ret->arena, ARENA_BYTES);
	arena_init(&ret->remembered, 0);
	if (o->kubeconfig_file[0])
		r = from_kubeconfig(&l);
	else if (o->kube_api_url[0])
		r = from_url(&l);
	else
		r = from_pod(&l);
	if (r < 0)
		arena_fini(&ret->arena);
	return r;
}

int kube_access_from_opts(const struct opts *o, struct kube_access *ret, struct err *err)
{
	const struct kube_host host = {environ, KUBE_ACCOUNT_DIR, kubelet_configs};

	return kube_access_load(o, &host, ret, err);
}

void kube_access_warn(const struct kube_access *a)
{
	const struct kube_endpoint *e = &a->endpoints[0];
	const struct kubeconfig *c = &a->config;

	if (e->with_tls && e->tls.insecure)
		log_warn("kube.insecure",
			 "server=%s why=\"insecure-skip-tls-verify is set in %s: Loden does not "
			 "check the server's certificate. An attacker who takes its place gets the "
			 "credentials and controls the routes\"",
			 e->authority, a->from);
	if (!e->with_tls)
		log_warn("kube.plain",
			 "server=%s why=\"not https://: others on the network can read and change "
			 "what the API server answers%s\"",
			 e->authority,
			 auth_of(c) != KUBE_AUTH_NONE ? "; Loden sends no credentials there" : "");
}
