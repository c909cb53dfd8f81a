/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the credentials of agent/kube/access.h up to date, and explains why they were refused. */
#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/kube/access.h"
#include "base/base64.h"
#include "base/hash.h"
#include "base/log.h"

/* The credential plugin runs again EXEC_EARLY_S before its answer expires, but at least
 * EXEC_PAUSE_S after its last run. */
#define EXEC_EARLY_S 60
#define EXEC_PAUSE_S 30

bool kube_access_is_token(const char *token)
{
	if (strlen(token) > KUBE_AUTHORIZATION_SIZE - sizeof("Bearer "))
		return false;
	for (; *token; token++)
		if ((unsigned char)*token <= ' ' || (unsigned char)*token >= 0x7f)
			return false;
	return true;
}

static void forget_token(struct kube_access *a)
{
	if (a->token)
		explicit_bzero(a->token, strlen(a->token));
	free(a->token);
	a->token = NULL;
}

void kube_access_fini(struct kube_access *a)
{
	if (a->exec)
		kube_exec_forget(a->exec);
	loop_watch_free(a->again);
	forget_token(a);
	arena_fini(&a->remembered);
	arena_fini(&a->arena);
}

/* ---- the credentials ---- */

static int read_token(struct kube_access *a, struct err *err)
{
	uint8_t *bytes;
	size_t n, from = 0;
	char *token;
	int r = file_load(a->token_file, KUBE_AUTHORIZATION_SIZE, &bytes, &n, err);

	if (r < 0)
		return r;
	while (n > 0 && isspace(bytes[n - 1]))
		n--;
	while (from < n && isspace(bytes[from]))
		from++;
	token = MUST(strndup((const char *)bytes + from, n - from));
	if (!*token || strlen(token) != n - from || !kube_access_is_token(token))
		r = err_set(err, -EINVAL, "%s: %s", a->token_file,
			    n == 0 ? "empty" : "not a valid bearer token");
	explicit_bzero(bytes, n);
	free(bytes);
	if (r < 0) {
		free(token);
		return r;
	}
	forget_token(a);
	a->token = token;
	return 0;
}

/* Returns the token, and reads its file again if the file has changed. The file's id is taken
 * before the read, so a change in between causes another read next time. */
static const char *fresh_token(struct kube_access *a)
{
	const struct file_id id = file_identify(a->token_file);

	if (a->token && file_id_eq(&id, &a->token_id))
		return a->token;
	a->token_trouble.text[0] = '\0';
	if (read_token(a, &a->token_trouble) == 0)
		a->token_id = id;
	return a->token ? a->token : a->config.token;
}

/* ---- the credential plugin ---- */

/* Sets the plugin's client certificate for new connections, and returns whether it has changed. The
 * strings of `c` are borrowed until the plugin's next answer replaces them. */
static bool use_certificate(struct kube_access *a, const struct exec_credential *c)
{
	const char *whose = kube_exec_name(a->exec);
	uint8_t sum[SHA512_BYTES];

	for (size_t i = 0; i < a->n_endpoints; i++) {
		struct tls_conf *tls = &a->endpoints[i].tls;

		tls->cert_file = c->cert[0] ? whose : "";
		tls->key_file = tls->cert_file;
		tls->cert_pem = (struct tls_pem){c->cert, strlen(c->cert)};
		tls->key_pem = (struct tls_pem){c->key, strlen(c->key)};
	}
	sha512(c->cert, strlen(c->cert), sum);
	if (memcmp(sum, a->cert_sum, sizeof(sum)) == 0)
		return false;
	memcpy(a->cert_sum, sum, sizeof(sum));
	return true;
}

static void on_exec(void *arg, const char *problem)
{
	static const struct exec_credential none = {.token = "", .cert = "", .key = ""};
	struct kube_access *a = arg;
	const struct exec_credential *c = kube_exec_credential(a->exec);
	int64_t valid_s = kube_exec_valid_s(a->exec);
	const uint64_t trouble = problem ? hash_text(HASH_SEED, problem) : 0;

	if (problem && trouble != a->exec_trouble)
		log_warn("kube.exec", "why=\"%s\"", problem);
	a->exec_trouble = trouble;
	if (problem || valid_s < EXEC_EARLY_S + EXEC_PAUSE_S)
		valid_s = EXEC_EARLY_S + EXEC_PAUSE_S;
	loop_timer_at(a->again,
		      valid_s == INT64_MAX
			      ? UINT64_MAX
			      : loop_now_ms(a->loop) + (uint64_t)(valid_s - EXEC_EARLY_S) * 1000);
	if (!problem && !a->config.cert_file[0] && !a->config.cert_data.bytes &&
	    use_certificate(a, c ? c : &none))
		a->changed(a->arg);
}

static void ask(void *arg)
{
	struct kube_access *a = arg;

	kube_exec_ask(a->exec, a->loop, on_exec, a);
}

void kube_access_start(struct kube_access *a, struct kube_exec *exec, struct loop *loop,
		       void (*changed)(void *arg), void *arg)
{
	if (a->auth != KUBE_AUTH_EXEC || !exec)
		return;
	a->exec = exec;
	a->loop = loop;
	a->changed = changed;
	a->arg = arg;
	sha512("", 0, a->cert_sum);
	a->again = loop_timer(loop, ask, a);
	ask(a);
}

bool kube_access_is_ready(const struct kube_access *a, struct text *ret)
{
	if (!a->exec || kube_exec_credential(a->exec))
		return true;
	if (kube_exec_problem(a->exec)[0])
		text_add(ret, "%s", kube_exec_problem(a->exec));
	else
		text_add(ret, "%s has not answered yet", kube_exec_name(a->exec));
	return false;
}

void kube_access_renew(struct kube_access *a)
{
	a->token_id = (struct file_id){0};
	if (a->exec)
		ask(a);
}

static const char *exec_token(const struct kube_access *a)
{
	const struct exec_credential *c = a->exec ? kube_exec_credential(a->exec) : NULL;

	return c && kube_access_is_token(c->token) ? c->token : "";
}

static void add_basic(const struct kube_access *a, struct text *ret)
{
	char pair[KUBE_AUTHORIZATION_SIZE / 4 + 2], text[BASE64_ENCODED_SIZE(sizeof(pair))];
	struct text t = TEXT(pair);

	text_add(&t, "%s:%s", a->config.username, a->config.password);
	base64_encode(pair, t.len, text);
	text_add(ret, "Basic %s", text);
	explicit_bzero(pair, sizeof(pair));
	explicit_bzero(text, sizeof(text));
}

void kube_access_authorization(struct kube_access *a, char ret[KUBE_AUTHORIZATION_SIZE])
{
	struct text t = {.buf = ret, .size_bytes = KUBE_AUTHORIZATION_SIZE};
	const char *token = "";

	ret[0] = '\0';
	switch (a->auth) {
	case KUBE_AUTH_NONE:
	case KUBE_AUTH__COUNT:
		return;
	case KUBE_AUTH_EXEC:
		token = exec_token(a);
		break;
	case KUBE_AUTH_BASIC:
		add_basic(a, &t);
		return;
	case KUBE_AUTH_TOKEN:
		token = a->config.token;
		break;
	case KUBE_AUTH_TOKEN_FILE:
		token = fresh_token(a);
		break;
	}
	if (*token)
		text_add(&t, "Bearer %s", token);
}

/* ---- what went wrong ---- */

/* Returns whether the kubeconfig names a credential plugin that cannot be run, because it was added
 * after the agent's start. */
static bool lacks_plugin(const struct kube_access *a)
{
	return a->auth == KUBE_AUTH_EXEC && !a->exec;
}

static void add_credentials(const struct kube_access *a, struct text *ret)
{
	const enum kube_auth auth = lacks_plugin(a) ? KUBE_AUTH_NONE : a->auth;

	switch (auth) {
	case KUBE_AUTH_NONE:
		text_add(ret, "the certificate %s", a->endpoints[0].tls.cert_file);
		break;
	case KUBE_AUTH_TOKEN:
		text_add(ret, "the token in %s", a->from);
		break;
	case KUBE_AUTH_TOKEN_FILE:
		text_add(ret, "the token %s", a->token_file);
		break;
	case KUBE_AUTH_BASIC:
		text_add(ret, "username and password in %s", a->from);
		break;
	case KUBE_AUTH_EXEC:
		text_add(ret, "the answer of %s", kube_exec_name(a->exec));
		break;
	case KUBE_AUTH__COUNT:
		break;
	}
}

void kube_access_explain(const struct kube_access *a, unsigned http_status, struct text *ret)
{
	const bool cert = a->endpoints[0].with_tls && a->endpoints[0].tls.cert_file[0];

	if (http_status != 401 && http_status != 403)
		return;
	if ((a->auth == KUBE_AUTH_NONE || lacks_plugin(a)) && !cert) {
		text_add(ret, "; Loden sent no credentials: ");
		if (!a->endpoints[0].with_tls)
			text_add(ret, "it sends none over http://");
		else if (lacks_plugin(a))
			text_add(ret, "restart it to use the credential plugin in %s", a->from);
		else if (a->from[0])
			text_add(ret, "%s has none for its user", a->from);
		else
			text_add(ret, "set --kubeconfig-file");
		return;
	}
	text_add(ret, "; Loden logs in with ");
	add_credentials(a, ret);
	if (a->token_trouble.text[0])
		text_add(ret, " (%s)", a->token_trouble.text);
	if (a->exec && kube_exec_problem(a->exec)[0])
		text_add(ret, " (%s)", kube_exec_problem(a->exec));
	text_add(ret, http_status == 401
			      ? ", which may have expired, or belong to another cluster"
			      : ", which must be allowed to get, list and watch nodes, to patch "
				"nodes/status, and to get pods");
}

void kube_access_explain_proxy(const struct kube_access *a, struct text *ret)
{
	if (a->proxy[0])
		text_add(ret,
			 "; %s is set, but Loden uses no proxy: the API server must be reachable "
			 "without one",
			 a->proxy);
}
