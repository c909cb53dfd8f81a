/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_NAME_H
#define DIAG_CORE_WHY_NAME_H
/* Which object in the cluster a name means, as the facts of diag/wire/kube/kube_objects.h say. What
 * is not there has the fact "pod/default/web none". */

#include "diag/model/kube_facts.h"

enum name_result {
	NAME_FOUND = 0,
	NAME_NONE,    /* there is no such object */
	NAME_UNCLEAR, /* more than one, or one that cannot be meant */
	NAME_UNKNOWN, /* the API server did not say */
};

/* `sends`: packets come from there, so no Service is meant. `ret_why`: what to tell people, unless
 * it was found. */
enum name_result name_choose(const struct kube_facts *api, const struct kube_ref_word *w,
			     bool sends, struct kube_ref *ret, struct text *ret_why);

/* The best of the pods in `api` to send probes from or to: one that stays, is ready, and has an
 * address. `deployment`: only its pods count; NULL = all do. False: there is none. */
bool name_pick_pod(const struct kube_facts *api, const char *deployment, struct kube_ref *ret);

/* Both unset: it has no address, and `ret_why` says why. */
void name_addresses(const struct kube_facts *api, const struct kube_ref *t,
		    struct ip ret[IPV__COUNT], struct text *ret_why);

/* After NAME_NONE: the names of similar objects that the facts have. Nothing if there are none. */
void name_near(const struct kube_facts *api, const struct kube_ref_word *w, struct text *ret);

#endif
