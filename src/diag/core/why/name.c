/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/name.h"

#include <string.h>

#include "model/health/facts.h"

#define NEAR_MAX 5

/* ---- which object a name means ---- */

/* Writes an object's kind and name, such as "pod default/web". */
static void add_kube_ref(struct text *t, const struct kube_ref *of)
{
	text_add(t, "%s %s%s%s", kube_ref_kind_names[of->kind], of->space, of->space[0] ? "/" : "",
		 of->name);
}

/* Writes which objects do not exist, and which could not be looked up. For the client, Services are
 * ignored, because a Service cannot send. */
static enum name_result not_found(const struct kube_facts *api, const struct kube_ref_word *w,
				  bool sends, struct text *why)
{
	enum name_result r = NAME_NONE;
	size_t n = 0;

	for (size_t i = 0; i < w->n; i++) {
		if (sends && w->of[i].kind == KUBE_REF_SERVICE)
			continue;
		if (kube_facts_find(api, &w->of[i])->missing) {
			text_add(why, n++ ? ", no " : "there is no ");
			add_kube_ref(why, &w->of[i]);
		}
	}
	text_add(why, n ? "\n" : "");
	for (size_t i = 0; i < w->n; i++) {
		const char *error = kube_facts_find(api, &w->of[i])->error;

		if (!error || (sends && w->of[i].kind == KUBE_REF_SERVICE))
			continue;
		add_kube_ref(why, &w->of[i]);
		text_add(why, " cannot be looked up: %s\n", error);
		r = NAME_UNKNOWN;
	}
	return r;
}

enum name_result name_choose(const struct kube_facts *api, const struct kube_ref_word *w,
			     bool sends, struct kube_ref *ret, struct text *ret_why)
{
	const struct kube_ref *found[KUBE_REF_MEANINGS], *service = NULL;
	char name[KUBE_REF_SIZE];
	size_t n = 0;

	for (size_t i = 0; i < w->n; i++) {
		if (!kube_facts_find(api, &w->of[i])->exists)
			continue;
		if (sends && w->of[i].kind == KUBE_REF_SERVICE)
			service = &w->of[i];
		else
			found[n++] = &w->of[i];
	}
	if (n == 1) {
		*ret = *found[0];
		return NAME_FOUND;
	}
	if (n == 0 && !service)
		return not_found(api, w, sends, ret_why);
	if (n == 0) {
		add_kube_ref(ret_why, service);
		text_add(ret_why, " cannot be the client. Name a pod or a node\n");
		return NAME_UNCLEAR;
	}
	text_add(ret_why, "%s matches %zu objects. Use one of these:\n", found[0]->name, n);
	for (size_t i = 0; i < n; i++)
		text_add(ret_why, "  %s\n", kube_ref_format(found[i], name));
	return NAME_UNCLEAR;
}

static int fitness(const struct kube_object *pod)
{
	const bool runs = strcmp(pod->state, "Running") == 0 && kube_object_has_ip(pod);

	return 4 * runs + 2 * !pod->terminating + pod->ready;
}

bool name_pick_pod(const struct kube_facts *api, const char *deployment, struct kube_ref *ret)
{
	const struct kube_object *best = NULL;

	for (const struct kube_object *o = api->objects; o; o = o->next) {
		if (!o->exists || !text_begins(o->id, "pod/"))
			continue;
		if (deployment && strcmp(o->deployment, deployment) != 0)
			continue;
		if (!best || fitness(o) > fitness(best))
			best = o;
	}
	return best && kube_ref_parse(best->id, ret);
}

/* ---- the object's address ---- */

void name_addresses(const struct kube_facts *api, const struct kube_ref *t,
		    struct ip ret[IPV__COUNT], struct text *ret_why)
{
	const struct kube_object *o = kube_facts_find(api, t);
	const char *state = o->state;

	ret[IPV4] = ret[IPV6] = (struct ip){0};
	if (strcmp(state, "Succeeded") == 0 || strcmp(state, "Failed") == 0) {
		/* Do not use the address of a terminated pod, because another pod may have it by
		 * now. */
		add_kube_ref(ret_why, t);
		text_add(ret_why, " has terminated (%s)\n", state);
		return;
	}
	memcpy(ret, o->ip, sizeof(o->ip));
	if (kube_object_has_ip(o))
		return;
	add_kube_ref(ret_why, t);
	text_add(ret_why, " has no IP address");
	if (t->kind != KUBE_REF_POD) {
		text_add(ret_why, "\n");
		return;
	}
	text_add(ret_why, " yet: it is %s%s. To see why:\nkubectl -n %s describe pod %s\n", state,
		 o->waiting[0] ? FACT_NAME(" (%s)", o->waiting) : "", t->space, t->name);
}

/* ---- similar names ---- */

struct near {
	char names[NEAR_MAX][KUBE_REF_SIZE];
	size_t distance[NEAR_MAX], n;
};

/* Inserts a name, so that the most similar names come first. */
static void insert(struct near *near, const char *name, size_t distance)
{
	size_t i = near->n;

	for (size_t j = 0; j < near->n; j++) {
		if (strcmp(near->names[j], name) == 0)
			return; /* the same name can appear in two lists */
	}
	while (i && near->distance[i - 1] > distance)
		i--;
	if (i == NEAR_MAX)
		return;
	near->n = MIN(near->n + 1, (size_t)NEAR_MAX);
	for (size_t j = near->n - 1; j > i; j--) {
		memcpy(near->names[j], near->names[j - 1], KUBE_REF_SIZE);
		near->distance[j] = near->distance[j - 1];
	}
	text_copy(near->names[i], KUBE_REF_SIZE, name);
	near->distance[i] = distance;
}

/* Returns how much two names differ, or SIZE_MAX if they are not similar. "web" is similar to
 * "web-7d9f-x2x". It is similar to "shop-web" as well, because a Helm chart may add its release
 * name as a prefix. */
static size_t distance(const char *typed, const char *name)
{
	const size_t n = strlen(typed);

	if (strncmp(typed, name, n) == 0 && (!name[n] || name[n] == '-'))
		return name[n] ? 1 : 0;
	if (text_ends(name, FACT_NAME("-%s", typed)) || text_ends(typed, FACT_NAME("-%s", name)))
		return 1;
	return text_distance(typed, n, name);
}

/* If the word has a port, explains which DNS name reaches a Service or pod with the same name. A
 * word with a port is probably copied from a program's configuration, and DNS accepts fewer forms
 * of a name than kubectl. */
static void add_namesake(const struct kube_facts *api, const struct kube_ref_word *w,
			 struct text *ret)
{
	const struct kube_ref *meant = w->of;
	struct kube_ref t;

	while (meant < w->of + w->n && meant->kind != KUBE_REF_SERVICE)
		meant++;
	for (size_t i = 0; w->port[0] && meant < w->of + w->n && i < api->n_listed; i++) {
		if (!kube_ref_parse(api->listed[i], &t) || strcmp(t.name, meant->name) != 0)
			continue;
		if (t.kind == KUBE_REF_SERVICE)
			text_add(ret,
				 "Service %s is in namespace %s. Pods in other namespaces "
				 "must use %s.%s\n",
				 t.name, t.space, t.name, t.space);
		else if (t.kind == KUBE_REF_POD && strcmp(t.space, meant->space) == 0)
			text_add(ret,
				 "%s is a pod, and pod names alone do not resolve. Give it a "
				 "hostname, and a headless Service as its subdomain. Then use "
				 "%s.SERVICE.%s\n",
				 t.name, t.name, t.space);
		else
			continue;
		return;
	}
}

void name_near(const struct kube_facts *api, const struct kube_ref_word *w, struct text *ret)
{
	struct near near = {.n = 0};
	struct kube_ref t;

	add_namesake(api, w, ret);
	for (size_t k = 0; k < api->n_listed; k++) {
		size_t least = SIZE_MAX;

		if (!kube_ref_parse(api->listed[k], &t))
			continue;
		for (size_t i = 0; i < w->n; i++) {
			if (w->of[i].kind == t.kind)
				least = MIN(least, distance(w->of[i].name, t.name));
		}
		if (least != SIZE_MAX)
			insert(&near, api->listed[k], least);
	}
	for (size_t i = 0; i < near.n; i++)
		text_add(ret, "%s  %s\n", i ? "" : "Did you mean one of these?\n", near.names[i]);
}
