/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/admission_check.h"

#include <string.h>

#include "kubectl/messages.h"
#include "wire/lines_json.h"

#define API_PATH "/apis/admissionregistration.k8s.io/v1"
/* Prints NAMESPACE/SERVICEACCOUNT for each Secret, and none of its data. */
#define TOKEN_FORMAT                                        \
	("jsonpath={range .items[*]}{.metadata.namespace}/" \
	 "{.metadata.annotations.kubernetes\\.io/service-account\\.name}{\"\\n\"}{end}")

/* The ServiceAccounts that admission.yml names. */
#define ACCOUNTS "kube-flannel/loden\nkube-flannel/flannel\nkube-system/flannel\n"

static bool is_confined(const char *account)
{
	return text_has_line(ACCOUNTS, account, strlen(account));
}

/* Returns whether the array has one of these strings. */
static bool has_any(const json_t *array, struct words wanted)
{
	for (size_t i = 0; i < json_array_size(array); i++) {
		const char *value = json_string_value(json_array_get(array, i)) ?: "";

		for (size_t k = 0; k < wanted.n; k++) {
			if (strcmp(value, wanted.v[k]) == 0)
				return true;
		}
	}
	return false;
}

static bool sees_node_status(const json_t *webhook)
{
	const json_t *rules = json_object_get(webhook, "rules");

	for (size_t i = 0; i < json_array_size(rules); i++) {
		const json_t *rule = json_array_get(rules, i);

		if (has_any(json_object_get(rule, "apiGroups"), WORDS("", "*")) &&
		    has_any(json_object_get(rule, "operations"), WORDS("UPDATE", "*")) &&
		    has_any(json_object_get(rule, "resources"),
			    WORDS("nodes/status", "nodes/*", "*/status", "*/*")))
			return true;
	}
	return false;
}

/* Each of the next three functions returns why the policies may not fit, or NULL. */

static const char *check_api(struct session *s)
{
	const struct kubectl_call *c = call_run(s, NULL, WORDS("get", "--raw", API_PATH));
	json_auto_t *api = json_loads(buffer_text(&c->out), 0, NULL);
	const json_t *resources = json_object_get(api, "resources");

	if (!resources)
		return arena_printf(&s->a, "their API cannot be read: %s",
				    messages_reason(c, &s->a));
	for (size_t i = 0; i < json_array_size(resources); i++) {
		const char *kind = lines_json_text(json_array_get(resources, i), "kind");

		if (strcmp(kind, "ValidatingAdmissionPolicy") == 0)
			return NULL;
	}
	return "they need Kubernetes 1.30";
}

static const char *check_webhooks(struct session *s)
{
	const struct kubectl_call *c =
		call_run(s, NULL, WORDS("get", "--raw", API_PATH "/mutatingwebhookconfigurations"));
	json_auto_t *list = json_loads(buffer_text(&c->out), 0, NULL);
	const json_t *items = json_object_get(list, "items");

	if (!items)
		return arena_printf(&s->a, "the mutating webhooks cannot be listed: %s",
				    messages_reason(c, &s->a));
	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *webhooks = json_object_get(json_array_get(items, i), "webhooks");

		for (size_t k = 0; k < json_array_size(webhooks); k++) {
			const json_t *webhook = json_array_get(webhooks, k);

			if (sees_node_status(webhook))
				return arena_printf(&s->a, "the webhook %s may change nodes/status",
						    TEXT_VALUE(lines_json_text(webhook, "name")));
		}
	}
	return NULL;
}

/* `own` is the ServiceAccount of flannel's DaemonSet; "" = none. */
static const char *check_tokens(struct session *s, const char *own)
{
	const struct kubectl_call *c =
		call_run(s, NULL,
			 WORDS("get", "secrets", "-A",
			       "--field-selector=type=kubernetes.io/service-account-token", "-o",
			       TOKEN_FORMAT));
	const struct words accounts = words_split(&s->a, buffer_text(&c->out), '\n');

	if (c->code != 0)
		return arena_printf(&s->a, "the Secrets with tokens cannot be listed: %s",
				    messages_reason(c, &s->a));
	for (size_t i = 0; i < accounts.n; i++) {
		if (is_confined(accounts.v[i]) || strcmp(accounts.v[i], own) == 0)
			return arena_printf(&s->a,
					    "a Secret has a token of the ServiceAccount %s, and "
					    "they would deny the writes of a program that uses it",
					    accounts.v[i]);
	}
	return NULL;
}

static void add_obstacle(struct session *s, struct words *facts, const char *obstacle)
{
	if (obstacle)
		words_add(&s->a, facts, arena_printf(&s->a, "no-admission=%s", obstacle));
}

struct words admission_check_run(struct session *s, const struct listings_daemon_set *flannel)
{
	const char *account =
		flannel ? arena_printf(&s->a, "%s/%s", flannel->namespace, flannel->account) : "";
	struct words facts = {0};

	words_add(&s->a, &facts, "admission");
	add_obstacle(s, &facts, check_api(s));
	add_obstacle(s, &facts, check_webhooks(s));
	add_obstacle(s, &facts, check_tokens(s, account));
	if (flannel && !is_confined(account))
		add_obstacle(s, &facts,
			     arena_printf(&s->a, "admission.yml lacks flannel's ServiceAccount %s",
					  account));
	return facts;
}
