/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/link/attach.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>

#include "cni/delegate.h"
#include "cni/masq.h"
#include "cni/plugins.h"
#include "cni/spoof.h"
#include "os/netns.h"

#define NAME_TRIES 10 /* how many names to try for the host's end, as in the reference plugin */

bool attach_has_foreign_ipam(const struct call *c)
{
	return *c->conf.ipam_type && !plugins_find(c->conf.ipam_type);
}

/* ---- ADD ---- */

struct attach *attach_new(struct call *c)
{
	struct attach *x = arena_new(c->arena, struct attach);

	x->c = c;
	x->owner = (struct cni_plan_owner){
		.network = c->conf.name,
		.container_id = c->env.container_id,
		.ifname = c->env.ifname,
	};
	x->pod = arena_new(c->arena, struct pod);
	return x;
}

void attach_name(struct attach *x, size_t iface, const char *name, const struct mac *mac)
{
	char text[MAC_STRLEN];

	x->plan.result.ifaces[iface].name = name;
	x->plan.result.ifaces[iface].mac = arena_strdup(x->c->arena, mac_format(mac, text));
}

int attach_draw_macs(const struct attach *x, struct mac ret[CNI_PLAN_LINK__COUNT], struct err *err)
{
	uint64_t random[CNI_PLAN_LINK__COUNT];

	if (getrandom(random, sizeof(random), 0) != sizeof(random))
		return err_set(err, -errno, "getrandom: %s", strerror(errno));
	for (size_t i = 0; i < CNI_PLAN_LINK__COUNT; i++)
		ret[i] = mac_from_random(random[i]);
	ret[CNI_PLAN_HOST] = cni_plan_mark_mac(x->owner.network, x->host_name, ret[CNI_PLAN_HOST]);
	return 0;
}

/* Returns whether the interface was left by an ADD for this network that was killed before it set
 * the interface's alias. */
static bool is_unfinished(const char *network, const struct nl_link *link)
{
	const struct mac marked = cni_plan_mark_mac(network, link->name, link->mac);

	return !link->alias[0] && mac_eq(&marked, &link->mac);
}

/* Removes a leftover veth that has this attachment's name and mark. No pod uses such a veth. It
 * comes from an ADD that was killed, and still exists because a process keeps the pod's namespace
 * open. */
static int remove_stale(struct attach *x, bool *ret_removed, struct err *err)
{
	struct nl_link link;
	int r = pod_link(&x->pod->host, 0, x->host_name, &link, err);

	*ret_removed = false;
	if (r != 0 || link.kind != NL_LINK_VETH ||
	    !(cni_plan_owns(x->alias, link.alias) || is_unfinished(x->owner.network, &link)))
		return MIN(r, 0);
	*ret_removed = true;
	return pod_delete(&x->pod->host, link.ifindex, err);
}

int attach_veth(struct attach *x, attach_fn *run, struct err *err)
{
	int r = POD_NAME_TAKEN;

	cni_plan_alias(&x->owner, x->alias);
	x->pod->inherits_big_tcp = x->c->big_tcp;
	for (unsigned attempt = 0; r == POD_NAME_TAKEN && attempt < NAME_TRIES; attempt++) {
		bool removed;

		cni_plan_veth_name(&x->owner, attempt, x->host_name);
		r = run(x, err);
		if (r != POD_NAME_TAKEN)
			break;
		r = remove_stale(x, &removed, err);
		if (r < 0)
			break;
		r = removed ? run(x, err) : POD_NAME_TAKEN;
	}
	if (r == POD_NAME_TAKEN)
		r = err_set(err, -EEXIST, "failed to find a unique veth name");
	return r;
}

int attach_find(struct attach *x, const char *name, struct err *err)
{
	struct pod *p = x->pod;
	int r = pod_link(&p->inside, 0, name, &p->made, err);

	if (r != 0)
		return r < 0 ? r : err_set(err, -ENODEV, "%s was deleted meanwhile", name);
	p->index[CNI_PLAN_POD] = p->made.ifindex;
	return 0;
}

/* Creates the interface under a temporary veth name, and then renames it in the pod. The kernel
 * refuses a name that exists on the host, even if the new interface is for the pod. */
static int create_from_host(struct attach *x, const struct nl_pod_new *wanted, const char *what,
			    struct err *err)
{
	char name[LINK_NAME_SIZE];
	struct nl_pod_new l = *wanted;
	struct pod *p = x->pod;
	int r = -EEXIST;

	l.name = name;
	for (unsigned attempt = 0; r == -EEXIST && attempt < NAME_TRIES; attempt++) {
		struct nl_buf b = NL_REQUEST;

		cni_plan_veth_name(&x->owner, attempt, name);
		r = pod_request(&p->host, &b, nl_pod_add_link(&b, &l, nlsock_seq(&p->host)), what,
				err);
	}
	if (r < 0)
		return r;
	p->created = true;
	r = attach_find(x, name, err);
	if (r == 0) {
		const struct nl_pod_change rename = {.netns_fd = -1, .name = x->owner.ifname};
		struct nl_buf b = NL_REQUEST;
		bool fits = nl_pod_change(&b, p->made.ifindex, &rename, nlsock_seq(&p->inside));
		r = pod_request(&p->inside, &b, fits, x->owner.ifname, err);
	}
	return r < 0 ? err_wrap(err, r, "failed to rename the new link") : 0;
}

int attach_create(struct attach *x, struct nl_pod_new *l, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	struct pod *p = x->pod;
	char what[64];
	int r;

	snprintf(what, sizeof(what), "failed to create %s", nl_link_kind_names[l->kind]);
	r = pod_enter(p, err);
	if (r < 0)
		return r;
	if (l->netns_fd >= 0)
		return create_from_host(x, l, what, err);
	l->name = x->owner.ifname;
	r = pod_request(&p->inside, &b, nl_pod_add_link(&b, l, nlsock_seq(&p->inside)), what, err);
	if (r < 0)
		return r;
	p->created = true;
	return attach_find(x, l->name, err);
}

int attach_configure(struct attach *x, const struct cni_plan_pod *how, const struct cni_dns *dns,
		     struct err *err)
{
	const struct pod_names names = {.ifname = x->owner.ifname};
	struct cni_plan_pod pod = *how;

	pod.ifname = x->owner.ifname;
	cni_plan_begin(&x->plan, x->c->arena, x->ipam, 1, x->c->env.netns);
	if (dns)
		x->plan.result.dns = *dns;
	attach_name(x, 0, x->owner.ifname, &x->pod->made.mac);
	if (x->ipam)
		cni_plan_pod(&x->plan, &pod);
	else
		cni_plan_add(&x->plan, CNI_OP_UP, CNI_PLAN_POD);
	return pod_run(x->pod, &x->plan, &names, err);
}

int attach_up_for_ipam(struct attach *x, struct err *err)
{
	if (!attach_has_foreign_ipam(x->c))
		return 0;
	return attach_configure(x, &(struct cni_plan_pod){0}, NULL, err);
}

static int reserve(struct attach *x)
{
	struct cni_result *ipam = arena_new(x->c->arena, struct cni_result);
	struct call *c = x->c;
	int r;

	if (!*c->conf.ipam_type && !x->needs_ipam)
		return 0;
	r = delegate_add(c, c->conf.ipam_type, ipam);
	if (r < 0)
		return r;
	x->ipam = ipam;
	if (ipam->n_ips == 0)
		return cni_fail(c->error, CNI_CODE_PLAIN, "IPAM plugin returned missing IP config");
	for (size_t i = 0; i < ipam->n_routes; i++) {
		const struct ip *gw = &ipam->routes[i].gw;
		const bool v4 = ip_is_v4(&ipam->routes[i].dst.ip);
		char text[IP_STRLEN];

		if (ip_is_set(gw) && ip_is_v4(gw) != v4)
			return cni_fail(c->error, CNI_CODE_PLAIN,
					"ipam: the gateway %s cannot be that of an %s route",
					ip_format(gw, text), v4 ? "IPv4" : "IPv6");
	}
	return 0;
}

static int create_link(struct attach *x)
{
	struct err err = {0};

	return x->create_link && x->create_link(x, &err) < 0 ? call_fail(x->c, &err) : 0;
}

static int reserve_and_create(struct attach *x)
{
	struct err err = {0};
	int r;

	if (!attach_has_foreign_ipam(x->c)) {
		r = reserve(x);
		return r < 0 ? r : create_link(x);
	}
	r = create_link(x);
	if (r < 0)
		return r;
	/* The IPAM plugin must start in the host's namespace. */
	return pod_leave(x->pod, &err) < 0 ? call_fail(x->c, &err) : reserve(x);
}

static int masquerade(struct attach *x, struct err *err)
{
	int r = pod_leave(x->pod, err);

	return r == 0 ? masq_add(&x->owner, &x->plan.result, x->c->arena, err) : r;
}

static int add(struct attach *x, attach_fn *connect_pod)
{
	struct call *c = x->c;
	struct err err = {0};
	int r;

	r = netns_open(c->env.netns, &x->pod->netns_fd, &err);
	if (r != 0)
		return cni_fail(c->error, CNI_CODE_PLAIN, "failed to open netns \"%s\": %s",
				c->env.netns, err.text);
	r = reserve_and_create(x);
	if (r < 0)
		return r;
	r = connect_pod(x, &err);
	if (r == 0)
		r = pod_wait_addresses(x->pod, &x->plan.result, &err);
	if (r == 0 && x->ip_masq)
		r = masquerade(x, &err);
	if (r == 0 && call_stopped())
		r = err_set(&err, -EINTR, "stopped by a signal");
	return r < 0 ? call_fail(c, &err) : 0;
}

static void take_back_link(struct attach *x)
{
	struct pod *p = x->pod;

	if (p->created && !p->index[CNI_PLAN_HOST] && p->index[CNI_PLAN_POD])
		pod_enter(p, NULL); /* the interface has no end on the host */
	if (p->created && x->release)
		x->release(x, NULL);
	else if (p->created && p->inside.fd >= 0)
		pod_delete(&p->inside, p->index[CNI_PLAN_POD], NULL);
	else if (p->created)
		pod_delete(&p->host, p->index[CNI_PLAN_HOST], NULL);
	pod_leave(p, NULL);
	/* Removes the firewall rules only if this ADD has created an interface. Otherwise the rules
	 * belong to an earlier ADD, whose pod may still run. */
	if (p->created && x->mac_check)
		spoof_del(&x->owner, x->c->arena, NULL);
	if (p->created && x->ip_masq)
		masq_del(&x->owner, x->c->arena, NULL);
}

static void take_back_addresses(struct attach *x)
{
	struct cni_error ignored;
	struct call c = *x->c;

	if (!x->ipam || !*c.conf.ipam_type)
		return;
	c.error = &ignored;
	pod_leave(x->pod, NULL);
	delegate_run(&c, CNI_DEL, c.conf.ipam_type);
}

/* Undoes the steps of a failed ADD in reverse order. c->error keeps the original error. */
static void take_back(struct attach *x)
{
	const bool link_came_first = attach_has_foreign_ipam(x->c) && x->create_link;

	if (link_came_first)
		take_back_addresses(x);
	take_back_link(x);
	if (!link_came_first)
		take_back_addresses(x);
}

int attach_add(struct attach *x, attach_fn *connect_pod, struct cni_result *ret)
{
	struct err err = {0};
	int r;

	if (pod_open(x->pod, &err) < 0)
		return call_fail(x->c, &err);
	r = add(x, connect_pod);
	if (r < 0)
		take_back(x);
	else
		*ret = x->plan.result;
	pod_close(x->pod);
	return r;
}

/* ---- DEL ---- */

/* Deletes the host's end of the veth, which it finds by name and alias. This is needed if the pod's
 * end cannot be found, because the pod's namespace may still exist without a path. Another
 * program's interface of the same name is not deleted. */
static int delete_on_host(struct attach *x, struct err *err)
{
	struct nl_link link;
	int r;

	cni_plan_alias(&x->owner, x->alias);
	for (unsigned attempt = 0; attempt < NAME_TRIES; attempt++) {
		cni_plan_veth_name(&x->owner, attempt, x->host_name);
		r = pod_link(&x->pod->host, 0, x->host_name, &link, err);
		if (r != 0)
			return MIN(r, 0);
		/* Also accepts a veth without an alias, because ADD may have been killed before it
		 * set the alias. */
		if (link.kind == NL_LINK_VETH &&
		    (!link.alias[0] || cni_plan_owns(x->alias, link.alias)))
			return pod_delete(&x->pod->host, link.ifindex, err);
	}
	return 0;
}

/* Deletes the interface inside the pod. Returns POD_NO_LINK if the pod has no interface named
 * CNI_IFNAME. */
static int delete_in_pod(struct attach *x, struct err *err)
{
	struct pod *p = x->pod;
	struct nl_link link;
	int r, back;

	r = pod_enter(p, err);
	if (r == 0)
		r = pod_link(&p->inside, 0, x->owner.ifname, &link, err);
	/* Also tries the temporary name, in case ADD was killed before it renamed the interface
	 * (see create_from_host()). */
	cni_plan_veth_name(&x->owner, 0, x->host_name);
	if (r == POD_NO_LINK)
		r = pod_link(&p->inside, 0, x->host_name, &link, err);
	if (r == 0)
		r = pod_delete(&p->inside, link.ifindex, err);
	back = pod_leave(p, r < 0 ? NULL : err);
	return r < 0 || back == 0 ? r : back;
}

static int delete_link(struct attach *x, struct err *err)
{
	int r = x->pod->netns_fd >= 0 ? delete_in_pod(x, err) : POD_NO_LINK;

	if (r == POD_NO_LINK)
		r = delete_on_host(x, err);
	return r < 0 ? err_wrap(err, r, "failed to delete \"%s\"", x->owner.ifname) : 0;
}

/* Opens the pod's namespace. It is not an error if the namespace no longer exists. */
static int open_netns(struct attach *x, struct err *err)
{
	const char *path = x->c->env.netns;
	int r = *path ? netns_open(path, &x->pod->netns_fd, err) : 0;

	return r < 0 ? err_wrap(err, r, "failed to open netns \"%s\"", path) : 0;
}

int attach_del(struct attach *x)
{
	struct call *c = x->c;
	const bool ipam_first = attach_has_foreign_ipam(c) && !x->deletes_link_first;
	struct err err = {0};
	int r;

	/* If the IPAM plugin's DEL fails, the interface is kept. The runtime's next DEL needs the
	 * interface to release the lease. */
	r = ipam_first ? delegate_run(c, CNI_DEL, c->conf.ipam_type) : 0;
	if (r < 0)
		return r;
	if (x->ip_masq && masq_del(&x->owner, x->c->arena, &err) < 0)
		return call_fail(c, &err);
	r = pod_open(x->pod, &err);
	if (r == 0)
		r = open_netns(x, &err);
	if (r == 0)
		r = x->release ? x->release(x, &err) : delete_link(x, &err);
	pod_close(x->pod);
	/* Removes the MAC check only after the interface is gone, so that the pod can never send
	 * unchecked packets. */
	if (r == 0 && x->mac_check)
		r = spoof_del(&x->owner, x->c->arena, &err);
	if (r < 0)
		return call_fail(c, &err);
	return *c->conf.ipam_type && !ipam_first ? delegate_run(c, CNI_DEL, c->conf.ipam_type) : 0;
}

/* ---- GC ---- */

static bool belongs_to(const struct cni_plan_owner *owner, const struct nl_link *link)
{
	char alias[CNI_PLAN_ALIAS_SIZE], name[LINK_NAME_SIZE];

	for (unsigned attempt = 0; !link->alias[0] && attempt < NAME_TRIES; attempt++) {
		cni_plan_veth_name(owner, attempt, name);
		if (strcmp(name, link->name) == 0)
			return true;
	}
	cni_plan_alias(owner, alias);
	return cni_plan_owns(alias, link->alias);
}

static bool is_stale(const char *network, const struct call_valid *valid,
		     const struct nl_link *link)
{
	bool stale = cni_plan_is_of(network, link->alias) || is_unfinished(network, link);

	for (size_t i = 0; stale && i < valid->n; i++) {
		const struct cni_plan_owner owner = {network, valid->v[i].container_id,
						     valid->v[i].ifname};

		stale = !belongs_to(&owner, link);
	}
	return stale;
}

/* Deletes the veths of attachments that no longer exist. A veth lives as long as the pod's
 * namespace, which a process may keep open. */
static int delete_stale(const struct call *c, struct pod *p, const struct call_valid *valid,
			struct err *err)
{
	struct nl_link *links = NULL;
	size_t n = 0;
	int r = pod_links(&p->host, c->arena, &links, &n, err);

	for (size_t i = 0; r == 0 && i < n; i++) {
		if (links[i].kind == NL_LINK_VETH && is_stale(c->conf.name, valid, &links[i]))
			r = pod_delete(&p->host, links[i].ifindex, err);
	}
	return r;
}

int attach_gc(struct call *c)
{
	struct pod *p = arena_new(c->arena, struct pod);
	struct call_valid valid;
	struct err err = {0};
	int r;

	r = call_decode_valid(c, &valid);
	if (r < 0)
		return r;
	if (valid.known) {
		r = pod_open(p, &err);
		if (r == 0)
			r = masq_gc(c->conf.name, &valid, c->arena, &err);
		if (r == 0)
			r = delete_stale(c, p, &valid, &err);
		pod_close(p);
	}
	return r < 0 ? call_fail(c, &err) : delegate_gc_ipam(c);
}

/* ---- STATUS ---- */

int attach_status(struct call *c)
{
	return *c->conf.ipam_type ? delegate_run(c, CNI_STATUS, c->conf.ipam_type) : 0;
}
