/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/admit.h"

#include <errno.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cni/without_agent.h"
#include "model/kube.h"
#include "model/netpol/netpol.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/net/ask.h"
#include "os/netns.h"

#define PAUSE_MAX_MS 64
/* The agent's first response line if the pod must still wait (agent/control/control.h). */
#define NOT_YET	     '1'

/* Returns `text` for use as one word of the request. Returns "-" if `text` is missing or contains
 * white space. */
static const char *word(const char *text)
{
	return text && text[0] && !strpbrk(text, " \n") ? text : "-";
}

/* Returns the node's end of the pod's veth: the last interface in the result that is outside the
 * pod. */
static const char *link_of(const struct cni_result *result)
{
	const char *link = NULL;

	for (size_t i = 0; i < result->n_ifaces; i++) {
		if (!result->ifaces[i].sandbox || !result->ifaces[i].sandbox[0])
			link = result->ifaces[i].name;
	}
	return link;
}

static void send_request(struct admit *a)
{
	a->fd = ask_socket(a->env->policy_socket, a->request,
			   a->env->policy_waits ? ADMIT_MS / 1000 : 0);
}

void admit_ask(struct admit *a, const char *link, const struct cni_result *result)
{
	struct cni_arg args[] = {{"K8S_POD_NAMESPACE"}, {"K8S_POD_NAME"}, {"K8S_POD_UID"}};
	char request[sizeof(a->request)], ip[IP_STRLEN];
	struct text t = TEXT(request);

	if (!a)
		return;
	cni_decode_args(arena_printf(a->c->arena, "IgnoreUnknown=1;%s",
				     a->c->env.args ? a->c->env.args : ""),
			args, ARRAY_SIZE(args), a->c->arena, NULL);
	if (!args[0].value || !args[1].value)
		return;
	/* A static pod may never get a Pod with its id. */
	if (args[2].value && !kube_uid_is_static(args[2].value))
		a->id = netpol_id(args[0].value, args[2].value);
	text_add(&t, "pod %s %s %s %s", word(args[0].value), word(args[1].value),
		 word(args[2].value), word(link));
	for (size_t i = 0; i < MIN(result->n_ips, (size_t)IPV__COUNT); i++)
		text_add(&t, " %s", ip_format(&result->ips[i].address.ip, ip));
	text_add(&t, "\n");
	if (strcmp(a->request, request) == 0)
		return;
	text_copy(a->request, sizeof(a->request), request);
	file_close(&a->fd);
	send_request(a);
}

/* Reads the agent's response, and returns whether the pod may start. An agent that does not
 * understand the request enforces no policies, so its error response counts as approval. */
static bool is_admitted(struct admit *a, struct err *why)
{
	char answer[sizeof(why->text)] = "";
	const int code = MIN(a->fd, 0);
	const bool answers = !code && file_read_fd(a->fd, answer, sizeof(answer) - 1) >= 2;

	file_close(&a->fd);
	if (!answers)
		err_set(why, 0, "no agent answers at %s%s%s", a->env->policy_socket,
			code ? ": " : "", code ? strerror(-code) : "");
	else if (answer[0] == NOT_YET)
		err_set(why, 0, "%.*s", (int)strcspn(answer + 2, "\n"), answer + 2);
	else
		return true;
	return false;
}

static bool has_no_agent(const struct admit *a)
{
	return a->fd == -ENOENT || a->fd == -ECONNREFUSED;
}

/* Isolates the pod if the agent has been missing for long. Returns whether the pod may start. An
 * agent that has started meanwhile may have missed the pod, and so must approve it. `failure` is
 * set if the pod could not be isolated. */
static bool starts_in_quarantine(struct call *c, const struct cni_result *result,
				 struct err *failure)
{
	struct admit *a = c->admit;

	if (!has_no_agent(a) || !without_agent_is_due(a->env->policy_socket))
		return false;
	if (netns_enter(a->host_fd, failure) < 0 ||
	    without_agent_isolate(c, link_of(result), a->id, result, failure) < 0)
		return false;
	send_request(a);
	return has_no_agent(a);
}

int admit_pod(struct call *c, const struct cni_result *result)
{
	const uint64_t end_ms = clock_ms() + ADMIT_MS;
	struct admit *a = c->admit;
	struct err why, quarantine = {""};

	admit_ask(a, link_of(result), result);
	if (!a || !a->request[0] || !a->env->policy_waits)
		return 0;
	if (starts_in_quarantine(c, result, &quarantine))
		return 0;
	for (long ms = 1; !is_admitted(a, &why); ms = MIN(2 * ms, PAUSE_MAX_MS)) {
		if (clock_ms() >= end_ms || call_stopped())
			return cni_fail(
				c->error, CNI_CODE_TRY_AGAIN,
				"the pod's NetworkPolicies are not in force, so it may not start "
				"yet: %s%s%s. See loden status on this node",
				why.text, quarantine.text[0] ? ". Its quarantine has failed: " : "",
				quarantine.text);
		nanosleep(&(struct timespec){.tv_nsec = ms * 1000000}, NULL);
		send_request(a);
	}
	return 0;
}
