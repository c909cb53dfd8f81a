/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/context.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "kubectl/messages.h"
#include "kubectl/session.h"

/* ---- the login ---- */

/* Collects kubectl's standard error during a login, because the user must see prompts and
 * errors. */
struct login {
	struct session *s;
	struct buffer lines;
	/* kubectl's message about an outage. It is printed only if the last attempt fails. */
	const char *failure;
};

static void on_error_line(void *arg, const char *line)
{
	struct login *l = arg;

	if (messages_is_outage(line))
		l->failure = arena_printf(&l->s->a, ": %s", line);
	else if (!messages_is_log(line))
		buffer_add_line(&l->s->output.notes, line);
}

/* Forwards kubectl's standard error. A prompt such as "Password: " is printed at once, although it
 * has no line feed. */
static void on_error_bytes(void *arg, const char *bytes, size_t n)
{
	struct login *l = arg;

	buffer_add(&l->lines, bytes, n);
	if (n && (bytes[n - 1] == ':' || bytes[n - 1] == ' '))
		buffer_fini(&l->lines);
}

/* Requests /version with the user's terminal and kuberc, so that a login can happen. kubectl's
 * --request-timeout limits the request, but lets the credential plugin finish. */
static int request_version(struct session *s)
{
	struct login l = {s, {.on_line = on_error_line, .arg = &l}, ""};
	const struct call_conf conf = {
		.waits_for_user = true, .on_bytes[SYSTEM_ERR] = on_error_bytes, .arg = &l};
	const char *limit = arena_printf(&s->a, "--request-timeout=%us", s->request.timeout_s);
	struct kubectl_call *c = call_start(
		s, conf, WORDS("get", "--raw=/version", "--output=", limit, s->request.kuberc));

	call_wait(s, c);
	buffer_fini(&l.lines);
	s->saw_outage |= *l.failure != 0;
	return c->code == 0 ? 0 : session_fail(s, "kubectl cannot reach the cluster%s", l.failure);
}

/* Logs in, and lets the credential plugin prompt the user. If the request times out during the
 * prompt, the request is repeated once. */
static int log_in(struct session *s)
{
	const uint64_t outlasted_ms = system_now_ms() + (s->request.timeout_s + 1) * 1000ull;
	const int r = request_version(s);

	return r < 0 && system_now_ms() > outlasted_ms ? request_version(s) : r;
}

/* Copies the context to a private file, with `interactiveMode: IfAvailable`. With `interactiveMode:
 * Always`, kubectl refuses each call that has standard input, even if the credential plugin has
 * cached its token. */
static void write_relaxed(struct session *s)
{
	const char *dir = getenv("TMPDIR") ?: getenv("TEMP") ?: "/tmp";
	char *path = arena_printf(&s->lasting, "%s/kubectl-loden-XXXXXX", dir);
	const struct kubectl_call *c =
		call_run(s, NULL, WORDS("config", "view", "--minify", "--flatten", "-o", "json"));
	json_auto_t *config = json_loads(buffer_text(&c->out), 0, NULL);
	const json_t *user = json_array_get(json_object_get(config, "users"), 0);
	json_t *exec = json_object_get(json_object_get(user, "user"), "exec");
	const int fd = exec ? mkstemp(path) : -1;
	FILE *file;

	if (fd < 0)
		return;
	s->context.relaxed = path;
	json_object_set_new(exec, "interactiveMode", json_string("IfAvailable"));
	file = MUST(fdopen(fd, "w"));
	json_dumpf(config, file, 0);
	fclose(file);
}

/* ---- the context ---- */

/* Parses the output of `config view`. Returns whether the context's user has a credential
 * plugin. */
static bool take_config(struct session *s, const char *json)
{
	json_auto_t *config = json_loads(json, 0, NULL);
	const json_t *context = json_array_get(json_object_get(config, "contexts"), 0);
	const json_t *user = json_array_get(json_object_get(config, "users"), 0);
	const char *name = listings_text_at(context, "name");
	const char *mode = listings_text_at(user, "user.exec.interactiveMode");
	struct arena *a = &s->lasting;

	if (*name && !s->context.namespace)
		words_add(a, &s->request.connection, arena_printf(a, "--context=%s", name));
	s->context.namespace = arena_strdup(a, listings_text_at(context, "context.namespace"));
	s->context.needs_terminal = strcmp(mode, "Always") == 0;
	return listings_at(user, "user.exec");
}

int context_open(struct session *s)
{
	static char no_kuberc[] = "KUBERC=off";
	const struct kubectl_call *c;
	bool may_log_in;
	int r;

	if (s->context.is_open)
		return 0;
	/* `config view --minify` fails without a kubeconfig, as in a pod. It also ignores
	 * --user. */
	c = call_run(s, NULL, WORDS("config", "view", "--minify", "-o", "json", s->request.kuberc));
	if (c->start_error && c->start_error != ENOENT)
		return session_fail(
			s,
			"cannot start kubectl: %s. Check the kubectl in the PATH, or in "
			"KUBECTL_PATH",
			strerror(c->start_error));
	if (c->code == CALL_NOT_STARTED)
		return session_fail(s,
				    "this needs kubectl in the PATH, or its path in KUBECTL_PATH");
	if (c->code == CALL_KILLED)
		return session_fail(s, "cannot read the kubeconfig: %s", messages_reason(c, &s->a));
	may_log_in = take_config(s, buffer_text(&c->out)) || s->request.names_user;
	r = may_log_in ? log_in(s) : 0;
	if (r < 0)
		return r;
	/* Turn off the kuberc, because its defaults change kubectl's output. But a kuberc can also
	 * forbid a credential plugin. So the kuberc is turned off only if no credential plugin
	 * exists, or if the kuberc has allowed that plugin. */
	if (c->code == 0)
		putenv(no_kuberc);
	else
		words_add(&s->lasting, &s->request.connection, s->request.kuberc);
	if (s->context.needs_terminal && !s->request.names_user)
		write_relaxed(s);
	s->context.is_open = true;
	return 0;
}

/* Finds kubectl's default namespace, by a client-side dry run that creates a NetworkPolicy. */
static int ask_for_namespace(struct session *s)
{
	_cleanup_(buffer_fini) struct buffer policy = {0};
	const struct kubectl_call *c;

	buffer_add_line(&policy, "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy");
	c = call_run(s, &policy,
		     WORDS("create", "--dry-run=client", "--validate=false", "-f", "-", "-o",
			   "jsonpath={.metadata.namespace}"));
	if (!words_is_name(buffer_text(&c->out)))
		return session_fail(s, "cannot find the default namespace: %s. Name one with -n",
				    messages_reason(c, &s->a));
	s->request.namespace = arena_strdup(&s->lasting, c->out.text);
	return 0;
}

int context_choose_namespace(struct session *s)
{
	const bool is_in_pod = getenv("KUBERNETES_SERVICE_HOST");

	if (!s->request.namespace && *s->context.namespace)
		s->request.namespace = s->context.namespace;
	return !s->request.namespace && is_in_pod ? ask_for_namespace(s) : 0;
}
