/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_NAME_H
#define DIAG_CORE_WHY_NAME_H
/* Finds the object that a name means, from the facts of diag/wire/kube/kube_objects.h. An object
 * that does not exist has a fact such as "pod/default/web none". */

#include "diag/model/kube_facts.h"

enum name_result {
	NAME_FOUND = 0,
	NAME_NONE,    /* there is no such object */
	NAME_UNCLEAR, /* several objects match, or the client's name matches only a Service */
	NAME_UNKNOWN, /* the lookup at the API server has failed */
};

/* Chooses the object that the word means. `sends` is set for the client, which cannot be a Service.
 * Unless the object is found, `ret_why` gets a message for the user. */
enum name_result name_choose(const struct kube_facts *api, const struct kube_ref_word *w,
			     bool sends, struct kube_ref *ret, struct text *ret_why);

/* Chooses the best pod in `api` as a source or target of probes. It prefers a pod that runs with an
 * address, is not terminating, and is ready. If `deployment` is not NULL, only that Deployment's
 * pods count. Returns false if there is no pod. */
bool name_pick_pod(const struct kube_facts *api, const char *deployment, struct kube_ref *ret);

/* Gets the object's address in each IP family. If the object has no address, both entries of `ret`
 * are unset, and `ret_why` gets the reason. */
void name_addresses(const struct kube_facts *api, const struct kube_ref *t,
		    struct ip ret[IPV__COUNT], struct text *ret_why);

/* Writes the names in `api` that are similar to the word. Call it after name_choose() has returned
 * NAME_NONE. */
void name_near(const struct kube_facts *api, const struct kube_ref_word *w, struct text *ret);

#endif
