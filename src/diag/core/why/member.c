/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/member.h"

#include <string.h>

#include "diag/core/why/walk.h"

#define SET_NAME "# set the StatefulSet's serviceName to %s, or the pod's hostname and subdomain"

struct member {
	struct walk w;
	const struct kube_ref *pod, *service;
	struct fact of_pod, of_service;
};

static struct hop cause(const char *remedy, const char *text)
{
	return (struct hop){HOP_ENDS, "DNS", text, remedy};
}

static bool is_there(const struct fact *f)
{
	return strcmp(f->value, "none") != 0;
}

static bool has_address(const struct fact *f)
{
	return fact_has(f, "ip4") || fact_has(f, "ip6");
}

static const char *describe_pod(struct member *m, const char *name)
{
	return WALK_TEXT(&m->w, "kubectl -n %s describe pod %s", m->pod->space, name);
}

/* With publishNotReadyAddresses all endpoints are ready. */
static struct hop not_ready(struct member *m, const struct fact *endpoint)
{
	const char *pod = walk_after(&m->w, endpoint, "pod");

	if (!pod[0])
		return cause("", "its endpoint is not ready");
	return cause(WALK_TEXT(&m->w,
			       "# if the pods must find each other to get Ready, set "
			       "publishNotReadyAddresses in the Service\n%s",
			       describe_pod(m, pod)),
		     WALK_TEXT(&m->w,
			       "the pod %s is not Ready, and the Service %s lacks "
			       "publishNotReadyAddresses",
			       pod, m->service->name));
}

/* The pod is there, and no endpoint has that hostname. */
static struct hop no_endpoint(struct member *m)
{
	struct walk *w = &m->w;
	const char *pod = m->pod->name, *service = m->service->name;
	const char *subdomain = walk_after(w, &m->of_pod, "subdomain");
	const char *hostname = walk_after(w, &m->of_pod, "hostname");

	if (!is_there(&m->of_service) && !subdomain[0]) /* it may be a name outside */
		return (struct hop){0};
	if (!is_there(&m->of_service) && strcmp(subdomain, service) == 0)
		return cause(
			"# make a headless Service of that name, which selects the pod",
			WALK_TEXT(w, "the pod %s has that subdomain, but there is no Service %s/%s",
				  pod, m->pod->space, service));
	if (!subdomain[0])
		return cause(
			WALK_TEXT(w, SET_NAME, service),
			WALK_TEXT(w,
				  "the pod %s has no subdomain, which a StatefulSet takes from "
				  "its serviceName. So it has no name under the Service %s",
				  pod, service));
	if (strcmp(subdomain, service) != 0)
		return cause(
			WALK_TEXT(w, "# ask for %s.%s, which needs a headless Service %s",
				  hostname[0] ? hostname : pod, subdomain, subdomain),
			WALK_TEXT(w,
				  "the subdomain of the pod %s, a StatefulSet's serviceName, is "
				  "%s. So it has no name under the Service %s%s",
				  pod, subdomain, service,
				  has_address(&m->of_service) ? ", which is not headless, either"
							      : ""));
	if (strcmp(hostname, pod) != 0)
		return cause("# set the pod's hostname to the name that is asked for",
			     WALK_TEXT(w, "the spec of the pod %s has %s%s", pod,
				       hostname[0] ? "the hostname " : "no hostname", hostname));
	if (walk_has(w, "unselected", NULL))
		return cause(
			WALK_TEXT(w, "kubectl -n %s get pods %s --show-labels", m->pod->space, pod),
			WALK_TEXT(w, "the pod %s lacks the labels %s, which the Service %s selects",
				  pod, walk_after(w, &m->of_service, "selector"), service));
	if (!has_address(&m->of_pod))
		return cause(describe_pod(m, pod),
			     WALK_TEXT(w, "the pod %s is %s, and has no address", pod,
				       walk_nth(w, &m->of_pod, 0)));
	return (struct hop){0};
}

struct hop member_explain(const char *facts, const struct kube_ref *pod,
			  const struct kube_ref *service, struct arena *a)
{
	struct member m = {{.facts = facts, .a = a}, pod, service};
	struct fact f, named = {0};
	char name[KUBE_REF_SIZE];

	if (!walk_fact(&m.w, kube_ref_format(pod, name), &m.of_pod) ||
	    !walk_fact(&m.w, kube_ref_format(service, name), &m.of_service))
		return (struct hop){0};
	while (facts_next(&facts, "endpoint/", &f)) {
		if (fact_says(&f, "hostname", pod->name) && !text_begins(named.value, "ready"))
			named = f;
	}
	if (named.value[0])
		return text_begins(named.value, "ready") ? (struct hop){0} : not_ready(&m, &named);
	if (is_there(&m.of_pod))
		return no_endpoint(&m);
	if (!is_there(&m.of_service) || has_address(&m.of_service))
		return (struct hop){0};
	return cause(WALK_TEXT(&m.w, "kubectl -n %s get pods -o wide", pod->space),
		     WALK_TEXT(&m.w,
			       "there is no pod %s/%s, and no endpoint of the Service %s has that "
			       "hostname",
			       pod->space, pod->name, service->name));
}
