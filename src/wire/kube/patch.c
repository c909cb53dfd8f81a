/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/patch.h"

#include <jansson.h>
#include <string.h>

#include "model/health/status_report.h"

/* Returns a JSON string. Text that is not UTF-8 is escaped, because JSON must be UTF-8. */
static json_t *text_json(const char *s)
{
	char buf[4 * KUBE_ANN_SIZE] = "";
	struct text t = TEXT(buf);
	json_t *v = json_string(s);

	if (v)
		return v;
	text_add_escaped(&t, s, strlen(s));
	return json_string(buf);
}

static void print(json_t *o, struct text *ret)
{
	const size_t room = ret->size_bytes - ret->len - 1;
	const size_t n = json_dumpb(o, ret->buf + ret->len, room, JSON_COMPACT);

	if (n > room)
		ret->cut = true;
	else
		ret->len += n;
	ret->buf[ret->len] = '\0';
	json_decref(o);
}

void kube_patch_annotations(const char *prefix, const struct kube_anns *anns, unsigned bits,
			    struct text *ret)
{
	json_t *annotations = json_object();

	for (unsigned i = 0; i < KUBE_ANN__COUNT; i++) {
		const char *value = kube_anns_get(anns, (enum kube_ann)i);
		char key[KUBE_PREFIX_SIZE + 32];
		struct text k = TEXT(key);

		if (!(bits & KUBE_ANN_BIT(i)) || !value)
			continue;
		text_add(&k, "%s%s", prefix, kube_ann_suffixes[i]);
		json_object_set_new(annotations, key, text_json(value));
	}
	print(json_pack("{s:{s:o}}", "metadata", "annotations", annotations), ret);
}

void kube_patch_new_pods(const char *prefix, const char *value, struct text *ret)
{
	char key[KUBE_PREFIX_SIZE + sizeof(KUBE_NEW_PODS)];

	text_add(&TEXT(key), "%s" KUBE_NEW_PODS, prefix);
	print(json_pack("{s:{s:{s:s}}}", "metadata", "annotations", key, value), ret);
}

void kube_patch_condition(const struct kube_patch_condition *c, struct text *ret)
{
	json_t *condition = json_object();

	json_object_set_new(condition, "type", json_string("NetworkUnavailable"));
	json_object_set_new(condition, "status", json_string(c->unavailable ? "True" : "False"));
	json_object_set_new(condition, "lastHeartbeatTime", json_string(TEXT_TIME(c->now_s)));
	json_object_set_new(condition, "lastTransitionTime",
			    json_string(TEXT_TIME(c->transition_s)));
	json_object_set_new(condition, "reason", text_json(c->reason));
	json_object_set_new(condition, "message", text_json(c->message));
	print(json_pack("{s:{s:[o]}}", "status", "conditions", condition), ret);
}

/* Uses the Node's name as the uid of involvedObject, as kubelet does. `kubectl describe node` lists
 * Events whose uid is the Node's name or its UID. */
void kube_patch_event(const struct kube_patch_event *e, struct text *ret)
{
	json_t *event = json_pack("{s:s, s:s, s:{s:s, s:s}, s:{s:s, s:s, s:s}, s:{s:s, s:s}, s:s}",
				  "apiVersion", "v1", "kind", "Event", "metadata", "name", e->name,
				  "namespace", KUBE_EVENT_NAMESPACE, "involvedObject", "kind",
				  "Node", "name", e->node, "uid", e->node, "source", "component",
				  "loden", "host", e->node, "type", "Warning");

	if (e->problem_id)
		json_object_set_new(json_object_get(event, "metadata"), "labels",
				    json_pack("{s:s}", "problem", e->problem_id));
	json_object_set_new(event, "reason", text_json(e->reason));
	json_object_set_new(event, "message", text_json(e->message));
	json_object_set_new(event, "firstTimestamp", json_string(TEXT_TIME(e->first_s)));
	if (e->last_s)
		json_object_set_new(event, "lastTimestamp", json_string(TEXT_TIME(e->last_s)));
	json_object_set_new(event, "count", json_integer(e->count));
	print(event, ret);
}

char *kube_patch_report(const char *node, const char *uid, const char *summary, int64_t now_s)
{
	const char *now = TEXT_TIME(now_s);
	json_t *owner = json_pack("{s:s, s:s, s:o, s:o}", "apiVersion", "v1", "kind", "Node",
				  "name", text_json(node), "uid", text_json(uid));
	json_t *metadata = json_pack("{s:s+, s:[o], s:{s:s}}", "name", STATUS_REPORT_PREFIX, node,
				     "ownerReferences", owner, "annotations",
				     STATUS_REPORT_ANNOTATION, summary);
	/* renewTime must have microseconds. */
	json_t *spec = json_pack("{s:s%+, s:i}", "renewTime", now, strcspn(now, "Z"), ".000000Z",
				 "leaseDurationSeconds", STATUS_REPORT_VALID_S);
	json_auto_t *lease =
		json_pack("{s:s, s:s, s:o, s:o}", "apiVersion", "coordination.k8s.io/v1", "kind",
			  "Lease", "metadata", metadata, "spec", spec);

	return MUST(json_dumps(lease, JSON_COMPACT));
}
