/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/names.h"

#include <stdlib.h>
#include <string.h>

#include "base/base.h"

static struct kube_name *find(struct kube_names *t, uint64_t id)
{
	for (size_t i = 0; i < KUBE_NAMES_MAX; i++) {
		if (t->of[i].id == id)
			return &t->of[i];
	}
	return NULL;
}

static void forget(struct kube_name *k)
{
	free(TAKE_PTR(k->name));
	k->id = k->asked = 0;
}

void kube_names_put(struct kube_names *t, uint64_t id, const char *name)
{
	struct kube_name *k = find(t, id) ?: find(t, 0);

	if (k && !name) {
		forget(k);
	} else if (k && !k->name) {
		k->id = id;
		k->name = MUST(strdup(name));
	}
}

static struct kube_name *least_wanted(struct kube_names *t)
{
	struct kube_name *k = &t->of[0];

	for (size_t i = 1; i < KUBE_NAMES_MAX; i++)
		k = t->of[i].asked < k->asked ? &t->of[i] : k;
	return k;
}

const char *kube_names_ask(struct kube_names *t, uint64_t id)
{
	struct kube_name *k = find(t, id);

	if (!k) {
		k = find(t, 0) ?: least_wanted(t);
		forget(k);
		k->id = id;
	}
	k->asked = ++t->n_asked;
	return k->name ?: "";
}

void kube_names_fini(struct kube_names *t)
{
	for (size_t i = 0; i < KUBE_NAMES_MAX; i++)
		forget(&t->of[i]);
}
