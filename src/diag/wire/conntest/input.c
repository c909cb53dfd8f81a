/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/conntest/input.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>

#include "diag/model/kube_ref.h"
#include "diag/model/record.h"
#include "wire/lines_json.h"

#define NAME_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._/:@[]"

struct reader {
	struct conntest_input in;
	struct arena *a;
	size_t nodes_room;
};

static char *take_word(char **line)
{
	char *word = *line;

	*line += strcspn(word, " ");
	if (**line)
		*(*line)++ = '\0';
	return word;
}

static struct conntest_item *item(struct reader *r, const char *key)
{
	struct conntest_item *i = r->in.items;

	while (i && strcmp(i->key, key) != 0)
		i = i->next;
	if (i)
		return i;
	i = arena_new(r->a, struct conntest_item);
	*i = (struct conntest_item){key, .error = "", .policy_mode = "", .next = r->in.items};
	return r->in.items = i;
}

/* ---- JSON ---- */

static const char *text_at(struct reader *r, const json_t *o, const char *key)
{
	return arena_strdup(r->a, lines_json_text(o, key));
}

/* Reads an array of addresses, or of objects with the key "ip". */
static void read_ips(const json_t *o, const char *key, struct ip ret[IPV__COUNT])
{
	const json_t *list = json_object_get(o, key);
	struct ip ip;

	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *one = json_array_get(list, i);

		if (ip_parse(json_string_value(json_object_get(one, "ip") ?: one) ?: "", &ip))
			ret[!ip_is_v4(&ip)] = ip;
	}
}

/* Records a NetworkPolicy that the test has not created. The test's own are "isolated" and
 * "open". */
static void read_policy(struct reader *r, const char *name, const json_t *spec)
{
	if (strcmp(name, "isolated") == 0 || strcmp(name, "open") == 0)
		return;
	r->in.has_other_policy = true;
	if (json_array_size(json_object_get(spec, "ingress")))
		r->in.other_ingress = name;
}

/* Returns the step of pod startup that an Event with this reason blocks, counted from 1, or 0 for a
 * harmless reason. An unknown reason counts as the last step, which starts the containers. */
static unsigned step_of(const char *reason)
{
	static const char harmless[] = "FailedToRetrieveImagePullSecret\nDNSConfigForming\n"
				       "MissingClusterDNS\nCheckLimitsForResolvConf";
	static const char *const steps[] = {"FailedScheduling", "NetworkNotReady", "FailedMount",
					    "FailedCreatePodSandBox"};
	unsigned i = 0;

	if (*reason && text_has_line(harmless, reason, strlen(reason)))
		return 0;
	while (i < ARRAY_SIZE(steps) && strcmp(steps[i], reason) != 0)
		i++;
	return i + 1;
}

/* Records the first Warning Event of the furthest step of a pod's startup. Warnings about earlier
 * steps are outdated, because the pod has passed those steps. Later warnings about the same step,
 * such as BackOff, are less informative. */
static void read_event(struct reader *r, const json_t *event, struct conntest_item *i)
{
	const unsigned step = step_of(lines_json_text(event, "reason"));

	if (strcmp(lines_json_text(event, "type"), "Warning") != 0 || step <= i->error_step)
		return;
	i->error = text_at(r, event, "message");
	i->error_step = step;
}

static void read_object(struct reader *r, const json_t *o)
{
	const json_t *spec = json_object_get(o, "spec"), *status = json_object_get(o, "status");
	const json_t *port = json_array_get(json_object_get(spec, "ports"), 0);
	const json_t *subject = json_object_get(o, "involvedObject"); /* only an Event has this */
	const char *kind = text_at(r, subject ?: o, "kind");
	const char *name = text_at(r, subject ?: json_object_get(o, "metadata"), "name");
	struct conntest_item *i = item(r, arena_printf(r->a, "%s/%s", kind, name));

	if (subject) {
		read_event(r, o, i);
	} else if (strcmp(kind, "NetworkPolicy") == 0) {
		i->exists = true;
		read_policy(r, name, spec);
	} else if (strcmp(kind, "Pod") != 0) {
		i->exists = true;
		i->node_port = (uint16_t)json_integer_value(json_object_get(port, "nodePort"));
		read_ips(spec, "clusterIPs", i->ip);
	} else {
		i->exists = strcmp(text_at(r, status, "phase"), "Running") == 0;
		i->detail = text_at(r, status, "phase");
		read_ips(status, "podIPs", i->ip);
		read_ips(status, "hostIPs", i->node_ip);
	}
}

/* Reads the cause of a failed check from a JSON object. `keys` names the three members that hold
 * the cause's id, headline and fix. */
static struct conntest_cause *read_cause(struct reader *r, const json_t *o,
					 const char *const keys[3])
{
	struct conntest_cause *c = arena_new(r->a, struct conntest_cause);
	const json_t *fix = json_object_get(o, keys[2]);

	*c = (struct conntest_cause){text_at(r, o, keys[0]), text_at(r, o, keys[1]),
				     text_at(r, o, "evidence"), ""};
	for (size_t i = 0; i < json_array_size(fix); i++)
		c->fix = arena_printf(r->a, "%s%s\n", c->fix,
				      json_string_value(json_array_get(fix, i)) ?: "");
	return c;
}

static void read_status(struct reader *r, const json_t *o, struct conntest_item *agent)
{
	const json_t *conditions = json_object_get(o, "conditions");
	const json_t *policies = json_object_get(o, "network_policy");
	const json_t *tiers = json_object_get(policies, "cluster");
	struct cidr network;

	agent->policy_mode = text_at(r, policies, "mode");
	agent->has_cluster_policies = strcmp(text_at(r, tiers, "mode"), "on") == 0 &&
				      json_integer_value(json_object_get(tiers, "policies")) > 0;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (cidr_parse(text_at(r, o, v6 ? "network6" : "network"), &network))
			agent->ip[v6] = network.ip;
	}
	for (size_t i = 0; i < json_array_size(conditions) && !agent->cause; i++) {
		const json_t *c = json_array_get(conditions, i);

		if (text_begins(text_at(r, c, "id"), "policy-"))
			agent->cause = read_cause(r, c, (const char *[]){"id", "text", "remedy"});
	}
}

static void read_why(struct reader *r, const json_t *o, struct conntest_item *check)
{
	struct conntest_cause *c = read_cause(r, o, (const char *[]){"cause", "headline", "fix"});
	const char *result = text_at(r, o, "result"), *policy = text_at(r, o, "cluster_policy");

	if (strcmp(result, "broken") != 0)
		c->id = "";
	if (*policy && strcmp(c->id, "policy-denied") == 0)
		c->denied_by = policy;
	if (*policy && strcmp(result, "ok") == 0)
		c->accepted_by = policy;
	check->cause = c;
}

static void read_json(struct reader *r, const char *kind, const char *key, const char *text)
{
	json_t *o = json_loads(text, 0, NULL);
	const json_t *objects = strcmp(kind, "objects") == 0 ? json_object_get(o, "items") : NULL;

	if (!o)
		item(r, key)->error = "its output is not JSON";
	else if (strcmp(kind, "status") == 0)
		read_status(r, o, item(r, key));
	else if (strcmp(kind, "why") == 0)
		read_why(r, o, item(r, key));
	for (size_t i = 0; i < json_array_size(objects); i++)
		read_object(r, json_array_get(objects, i));
	json_decref(o);
}

/* ---- lines ---- */

static bool is_name(const char *word)
{
	return *word && !word[strspn(word, NAME_BYTES)];
}

static bool read_target(struct reader *r, const char *word)
{
	struct kube_ref_word w;
	const char *port = w.port;
	uint32_t number;

	if (strchr(word, '/') || kube_ref_read(word, &w, NULL) < 0)
		return false;
	if (!text_take_number(&port, UINT16_MAX, &number) || *port || !number)
		return false;
	r->in.target_port = (uint16_t)number;
	r->in.target = ip_is_set(&w.ip) ? ip_format(&w.ip, arena_array(r->a, char, IP_STRLEN))
					: arena_printf(r->a, "%.*s", (int)strcspn(word, ":"), word);
	return true;
}

static void read_node(struct reader *r, const char *name, char *rest)
{
	const bool ready = text_begins(take_word(&rest), "Ready");
	const bool control_plane = strstr(take_word(&rest), "control-plane");
	struct conntest_input *in = &r->in;

	in->nodes = arena_room(r->a, in->nodes, in->n_nodes, &r->nodes_room, sizeof(*in->nodes));
	in->nodes[in->n_nodes++] =
		(struct conntest_node){name, ready, control_plane, strcmp(rest, "agent") == 0};
}

static void read_result(struct conntest_item *check, char *rest)
{
	const char *word = take_word(&rest);

	check->result = record_enum(word, strlen(word), conntest_results, CONNTEST__COUNT);
	check->destination = take_word(&rest);
	check->detail = rest;
	check->exists =
		strcmp(word, conntest_results[check->result]) == 0 && is_name(check->destination);
}

/* Applies one line of the input. Returns false if `key` is invalid. */
static bool read_line(struct reader *r, const char *kind, const char *key, char *rest)
{
	struct conntest_input *in = &r->in;

	if (strcmp(kind, "namespace") == 0)
		in->space = key;
	else if (strcmp(kind, "owner") == 0)
		in->owner_uid = key;
	else if (strcmp(kind, "image") == 0)
		in->image = key;
	else if (strcmp(kind, "secret") == 0 && in->n_secrets == ARRAY_SIZE(in->secrets))
		return false;
	else if (strcmp(kind, "secret") == 0)
		in->secrets[in->n_secrets++] = key;
	else if (strcmp(kind, "target") == 0)
		return read_target(r, key);
	else if (strcmp(kind, "node") == 0)
		read_node(r, key, rest);
	else if (strcmp(kind, "result") == 0)
		read_result(item(r, key), rest);
	else if (strcmp(kind, "error") == 0)
		item(r, key)->error = rest;
	else if (text_has_line("status\nobjects\nwhy", kind, strlen(kind)))
		read_json(r, kind, key, rest);
	else
		return true;
	return is_name(key);
}

int conntest_input_read(const char *text, struct arena *a, struct conntest_input *ret,
			struct err *err)
{
	struct reader r = {{.space = "", .owner_uid = "", .image = "", .target = ""}, a};

	for (char *next = arena_strdup(a, text); *next;) {
		char *line = next;
		const char *kind, *key;

		next += strcspn(next, "\n");
		if (*next)
			*next++ = '\0';
		kind = take_word(&line);
		key = take_word(&line);
		r.in.no_policy |= strcmp(kind, "no-policy") == 0;
		if (read_line(&r, kind, key, line))
			continue;
		return err_set(err, -EINVAL, "invalid %s \"%s\"%s", kind, TEXT_ESCAPED(key),
			       strcmp(kind, "target") == 0 ? ": write it as HOST:PORT" : "");
	}
	*ret = r.in;
	return 0;
}
