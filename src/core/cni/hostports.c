/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/hostports.h"

#include <string.h>

#include "core/cni/owner.h"

void hostports_pod(const struct cni_result *r, const char *ifname, struct cidr ret[IPV__COUNT])
{
	memset(ret, 0, IPV__COUNT * sizeof(*ret));
	for (size_t i = 0; i < r->n_ips; i++) {
		const struct cni_ip *ip = &r->ips[i];
		struct cidr *first = &ret[!ip_is_v4(&ip->address.ip)];
		bool known = ip->iface >= 0 && (size_t)ip->iface < r->n_ifaces;
		const struct cni_iface *iface = known ? &r->ifaces[ip->iface] : NULL;

		if (cidr_is_set(first))
			continue;
		if (iface &&
		    (strcmp(iface->name, ifname) != 0 || !iface->sandbox || !iface->sandbox[0]))
			continue;
		*first = ip->address;
	}
}

static void want_port(const struct portmap_port *port, const struct ip *pod, const char *owner,
		      struct hostports *ret)
{
	const bool v6 = !ip_is_v4(pod);
	bool any = ip_is_any(&port->at);

	if ((port->only_v6 && !v6) || (ip_is_set(&port->at) && ip_is_v4(&port->at) == v6))
		return; /* for the other family */
	ret->v[ret->n++] = (struct hostport){
		.set = any ? HOSTPORT_ANY : HOSTPORT_AT,
		.proto = port->proto,
		.port = port->host,
		.pod = *pod,
		.pod_port = port->pod,
		.owner = owner,
	};
	if (!any)
		ret->v[ret->n - 1].at = port->at;
}

/* Without masquerading, the pod would answer itself, and answers to 127.0.0.1 would stay in the
 * pod. */
static void want_masquerade(const struct portmap_conf *c, const struct ip *pod, const char *owner,
			    struct hostports *ret)
{
	struct hostport p = {.set = HOSTPORT_HAIRPIN, .at = *pod, .pod = *pod, .owner = owner};

	if (!c->snat)
		return;
	if (c->masquerade_all) {
		p.set = HOSTPORT_MASQUERADE;
		p.at = (struct ip){0};
	}
	ret->v[ret->n++] = p;
	if (c->masquerade_all || !ip_is_v4(pod))
		return;
	p.at = ip_from_v4(0x7f000001);
	ret->v[ret->n++] = p;
}

void hostports_want(const struct portmap_conf *c, const struct ip *pod, const char *owner,
		    struct arena *a, struct hostports *ret)
{
	*ret = (struct hostports){.v = arena_array(a, struct hostport, c->n_ports + 2)};
	for (size_t i = 0; i < c->n_ports; i++)
		want_port(&c->ports[i], pod, owner, ret);
	if (ret->n)
		want_masquerade(c, pod, owner, ret);
	hostport_sort(ret);
}

void hostports_plan(struct hostports *have, const struct hostports *want, const char *key,
		    bool services, struct arena *a, struct hostports_change *ret)
{
	*ret = (struct hostports_change){
		.gone.v = arena_array(a, struct hostport, have->n),
		.new.v = arena_array(a, struct hostport, want->n),
	};
	hostport_sort(have);
	for (size_t i = 0; i < have->n; i++) {
		const struct hostport *h = &have->v[i], *w = hostport_find(want, h);
		bool mine = h->set == HOSTPORT_SERVICE ? services : cni_owner_has(key, h->owner);

		if (w ? !hostport_eq(w, h) : mine)
			ret->gone.v[ret->gone.n++] = *h;
	}
	for (size_t i = 0; i < want->n; i++) {
		const struct hostport *h = hostport_find(have, &want->v[i]);

		if (!h || !hostport_eq(h, &want->v[i]))
			ret->new.v[ret->new.n++] = want->v[i];
	}
}

void hostports_missing(struct hostports *have, const struct hostports *want, struct arena *a,
		       struct hostports *ret)
{
	*ret = (struct hostports){.v = arena_array(a, struct hostport, want->n)};
	hostport_sort(have);
	for (size_t i = 0; i < want->n; i++) {
		if (!hostport_find(have, &want->v[i]))
			ret->v[ret->n++] = want->v[i];
	}
}

void hostports_stale(const struct hostports *have, const char *network, const char *const *valid,
		     size_t n, struct arena *a, struct hostports *ret)
{
	*ret = (struct hostports){.v = arena_array(a, struct hostport, have->n)};
	for (size_t i = 0; i < have->n; i++) {
		const struct hostport *h = &have->v[i];
		bool lives = !cni_owner_has(network, h->owner);

		for (size_t j = 0; j < n && !lives; j++)
			lives = cni_owner_has(valid[j], h->owner);
		if (!lives)
			ret->v[ret->n++] = *h;
	}
}
