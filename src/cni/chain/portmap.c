/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin portmap: forwards ports of the node to the pod.
 *
 * Host ports are elements of nf_tables sets (model/hostport.h), and each element names its
 * attachment. So DEL needs no addresses, and GC needs no files. Each verb reads all host port
 * tables, computes their new content, and changes them in one batch. For a pod without host ports,
 * the plugin does nothing. */
#include "cni/chain/portmap.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "cni/nft.h"
#include "cni/plugins.h"
#include "core/cni/hostport_rules.h"
#include "core/cni/owner.h"
#include "os/file.h"
#include "os/kernel/conntrack.h"
#include "os/nft/hostports.h"
#include "wire/cni/cni.h"
#include "wire/cni/portmap.h"
#include "wire/nft/set.h"

/* The file whose lock serializes the plugin's calls. Each network namespace has its own instance of
 * this file, and only root can open it. Nothing is written to the file. */
#define LOCK_FILE "/proc/sys/net/ipv4/route/flush"

struct mapping {
	struct call *c;
	struct portmap_conf conf;
	struct pod node;
	char owner[CNI_OWNER_COMMENT_SIZE];
	/* The owner key of the set elements to remove: the attachment's key, or for GC the
	 * network's key. */
	char key[CNI_OWNER_KEY_SIZE];
	struct call_valid valid; /* for GC: the attachments whose elements stay */
	/* For ADD and CHECK: tables with the pod's elements. */
	struct hostport_table want[IPV__COUNT];
	struct ifaces addresses[IPV__COUNT]; /* for ADD: the node's addresses */
	struct hostports_route route;	     /* for ADD: the route to the pod, for route_localnet */
	struct hostports_tables have, next;
	/* Removing a guard element takes two batches (see guard()). `again` requests the second
	 * batch, and `is_second` is true while that batch runs. */
	bool again, is_second;
};

/* ---- the desired content of the tables ---- */

static struct hostport_table *find(struct hostports_tables *all, const struct nft_table *table)
{
	for (size_t i = 0; i < all->n; i++) {
		if (nft_table_cmp(&all->v[i].nft, table) == 0)
			return &all->v[i];
	}
	return NULL;
}

/* Reads the host port tables into x->have, and adds an entry for each missing table that the pod
 * needs. */
static int read_tables(struct mapping *x, struct nft_change *c, struct err *err)
{
	const int r = hostports_read(c->s, c->a, &x->have, err);

	for (struct hostport_table *t = x->have.v; r == 0 && t < x->have.v + x->have.n; t++) {
		for (size_t i = 0; i < t->rules.n; i++)
			hostport_rules_learn(t, t->rules.v[i].chain, &t->rules.v[i].rule, c->a);
	}
	for (const struct hostport_table *w = x->want; r == 0 && w < x->want + IPV__COUNT; w++) {
		struct hostport_table *t = find(&x->have, &w->nft);

		if (!w->elements.n)
			continue;
		if (!t && x->have.n == HOSTPORT_TABLES_MAX)
			return err_set(err, -ENOSPC, "more than %d tables " HOSTPORT_TABLE "*",
				       HOSTPORT_TABLES_MAX);
		if (!t) {
			t = &x->have.v[x->have.n++];
			*t = (struct hostport_table){.nft = w->nft};
		}
		t->entry = w->entry;
	}
	return r;
}

/* Returns whether the new pod needs a guard element, and the pod's interface is the only interface
 * that already has a guard. The routes of other pods then need no lookup. */
static bool joins_the_guard(const struct mapping *x)
{
	bool guarded = false, needs = false;

	for (size_t i = 0; i < x->want[IPV4].elements.n; i++)
		needs |= hostports_needs_localnet(&x->want[IPV4].elements.v[i]);
	for (const struct hostport_table *t = x->have.v; t < x->have.v + x->have.n; t++) {
		if (t->nft.family != FW_IP)
			continue;
		if (t->guards_all || nft_table_cmp(&t->nft, &x->want[IPV4].nft) != 0)
			return false;
		for (size_t i = 0; i < t->elements.n; i++) {
			if (t->elements.v[i].set != HOSTPORT_GUARDED)
				continue;
			if (strcmp(t->elements.v[i].link, x->route.link) != 0)
				return false;
			guarded = true;
		}
	}
	return x->route.added && needs && guarded;
}

/* Updates the guards: the set elements that protect an interface on which route_localnet is on.
 * Removing a guard takes two batches. The first batch removes the interface's last pod, so that the
 * agent no longer restores route_localnet there. Then route_localnet is cleared, and the second
 * batch removes the guard. */
static void guard(struct mapping *x, struct arena *a)
{
	const bool joins = joins_the_guard(x);
	struct hostports_route *routes = NULL;
	struct hostports unneeded;
	size_t n = 0, room = 0;

	routes = arena_room(a, routes, n, &room, sizeof(*routes));
	routes[0] = x->route;
	n += x->route.added;
	for (const struct hostport_table *t = x->have.v; t < x->have.v + x->have.n; t++) {
		for (size_t i = 0; i < t->elements.n; i++) {
			const struct hostport *p = &t->elements.v[i];

			if (p->set != HOSTPORT_GUARDED && (joins || !hostports_needs_localnet(p)))
				continue;
			routes = arena_room(a, routes, n, &room, sizeof(*routes));
			routes[n] = n ? routes[n - 1] : (struct hostports_route){0};
			n += portmap_route(&x->node, p, &routes[n]);
		}
	}
	unneeded = hostports_guard(x->next.v, x->next.n, routes, n, a);
	x->again = unneeded.n && !x->is_second;
	for (size_t i = 0; x->again && i < x->next.n; i++) {
		struct hostport_table *t = &x->next.v[i];

		if (t->nft.family == FW_IP)
			t->elements = hostport_merge(&t->elements, &unneeded, a);
	}
	for (size_t i = 0; !x->again && i < unneeded.n; i++)
		/* Errors are ignored, because the interface may be gone. */
		hostports_set_localnet(unneeded.v[i].link, false, NULL);
}

/* ---- the batch ---- */

static void put_elements(struct nft_batch *b, const struct nft_set *sets, bool del,
			 const struct hostports *list, struct arena *a)
{
	struct nft_element *e = arena_array(a, struct nft_element, list->n);

	for (size_t i = 0; i < list->n; i++)
		e[i] = hostport_nft_element(&sets[list->v[i].set], &list->v[i], a);
	nft_set_put_elements(b, del, e, list->n);
}

/* Writes the changes of one table. A table whose elements do not change is skipped, unless the pod
 * needs that table. */
static void put_table(struct nft_batch *b, const struct hostport_table *have,
		      const struct hostport_table *next, bool needed, struct arena *a)
{
	const struct hostports gone = hostport_minus(&have->elements, &next->elements, a);
	const struct hostports new = hostport_minus(&next->elements, &have->elements, a);
	struct nft_chain chains[HOSTPORT_RULES_CHAINS];
	const size_t n = hostport_rules_chains(next, a, chains);
	struct nft_set sets[HOSTPORT__COUNT];
	bool stands = true;

	if (!needed && !gone.n && !new.n)
		return;
	for (size_t i = 0; i < n; i++)
		stands &= hostport_rules_stand(have, &chains[i]);
	if (!stands)
		nft_put_table(b, &next->nft);
	for (enum hostport_set set = 0; set < HOSTPORT__COUNT; set++) {
		sets[set] = hostport_nft_set(&next->nft, set);
		if (!stands)
			nft_set_put(b, &sets[set]);
	}
	for (size_t i = 0; !stands && i < n; i++) {
		if (!have->rules.n || !hostport_rules_stand(have, &chains[i])) {
			nft_put_chain(b, &chains[i]);
			nft_put_rules(b, &chains[i]);
		}
	}
	put_elements(b, sets, true, &gone, a);
	put_elements(b, sets, false, &new, a);
}

static int change(struct nft_change *c, void *arg, struct err *err)
{
	struct mapping *x = arg;
	const int r = read_tables(x, c, err);
	struct hostport_table *needed[IPV__COUNT] = {0};
	bool deletes = false;
	struct nft_batch *b;

	if (r < 0)
		return r;
	x->next.n = x->have.n;
	for (size_t i = 0; i < x->have.n; i++) {
		x->next.v[i] = x->have.v[i];
		hostports_drop(&x->next.v[i], x->key, x->valid.keys, x->valid.n, c->a);
	}
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct hostport_table *t = needed[v6] = find(&x->next, &x->want[v6].nft);

		if (!t)
			continue;
		t->elements = hostport_merge(&t->elements, &x->want[v6].elements, c->a);
		hostports_follow(t, &x->addresses[v6], c->a);
	}
	guard(x, c->a);
	/* A batch with deletions must fail if the ruleset has changed meanwhile. An element is
	 * deleted by its key, which another pod may have taken over. */
	for (size_t i = 0; i < x->have.n; i++)
		deletes |= hostport_minus(&x->have.v[i].elements, &x->next.v[i].elements, c->a).n;
	b = nft_change_batch(c, deletes);
	for (size_t i = 0; i < x->have.n; i++)
		put_table(b, &x->have.v[i], &x->next.v[i],
			  &x->next.v[i] == needed[IPV4] || &x->next.v[i] == needed[IPV6], c->a);
	return 0;
}

/* Deletes the stale conntrack entries of the removed ports, and of all ports in the configuration.
 * The configured ports are included because an earlier call may have been killed before this step,
 * or the reference plugin may have set up the ports. */
static void forget_connections(struct mapping *x, bool v6)
{
	struct arena *a = x->c->arena;
	const struct ip any = v6 ? (struct ip){0} : ip_from_v4(0);
	struct hostports changed = hostports_want(&x->conf, &any, "", NULL, a), now = {0};
	bool used = !x->c->conf.prev.n_ips;

	for (size_t i = 0; i < x->c->conf.prev.n_ips; i++)
		used |= ip_is_v4(&x->c->conf.prev.ips[i].address.ip) != v6;
	if (!used)
		changed.n = 0;
	for (size_t i = 0; i < x->have.n; i++) {
		const struct hostports *next = &x->next.v[i].elements;
		struct hostports gone;

		if ((x->have.v[i].nft.family == FW_IP6) != v6)
			continue;
		gone = hostport_minus(&x->have.v[i].elements, next, a);
		changed = hostport_merge(&changed, &gone, a);
		now = hostport_merge(&now, next, a);
	}
	conntrack_forget(nft_socket(), v6, &changed, &now, a);
}

/* Takes a lock that serializes calls, because a guard element and the sysctl route_localnet cannot
 * change in one batch. If locking fails, the call continues without the lock. */
static int lock(void)
{
	const int fd = open(LOCK_FILE, O_WRONLY | O_CLOEXEC);

	if (fd >= 0)
		flock(fd, LOCK_EX);
	return fd;
}

static int run_once(struct mapping *x, struct err *err)
{
	int fd = lock(), r;

	/* The agent recognizes the plugin's changes by this process name, and does not revert these
	 * changes. */
	prctl(PR_SET_NAME, HOSTPORT_PLUGIN);
	if (x->route.added) /* stays true only if the node has a route to the pod */
		x->route.added =
			portmap_route(&x->node, &(struct hostport){.pod = x->route.pod}, &x->route);
	r = nft_change(x->c->arena, change, x, err);
	if (r < 0)
		err_wrap(err, r, "cannot change the host ports in nf_tables");
	if (r == 0 && x->route.added && !x->route.localnet &&
	    (r = hostports_set_localnet(x->route.link, true, err)) < 0)
		err_wrap(err, r, "unable to enable route_localnet");
	file_close(&fd);
	for (int v6 = 0; r == 0 && v6 < IPV__COUNT; v6++)
		forget_connections(x, v6);
	return r;
}

static int run(struct mapping *x, struct err *err)
{
	const int r = run_once(x, err);

	if (r < 0 || !x->again)
		return r;
	x->is_second = true;
	x->route.ifindex = 0; /* forces a new read of route_localnet, which may have changed */
	x->conf.n_ports = 0;  /* the ports' conntrack entries are already deleted */
	return run_once(x, err);
}

/* ---- the verbs ---- */

/* Decodes the configuration into a new struct mapping, and sets c->conf.prev. */
static int decode(struct call *c, struct mapping **ret, struct err *err)
{
	const struct cni_plan_owner owner = {c->conf.name, c->env.container_id, c->env.ifname};
	struct mapping *x = *ret = arena_new(c->arena, struct mapping);
	const int r = cni_decode_prev(c->root, c->arena, &c->conf, err);

	x->c = c;
	cni_owner_comment(&owner, x->owner);
	cni_owner_key(&owner, x->key);
	return r == 0 ? cni_portmap_conf(c->root, c->arena, &x->conf, err) : r;
}

/* Computes the pod's set elements in x->want. If `node` is not NULL, it also looks up the pod's
 * bridge and the node's addresses. */
static int want(struct mapping *x, struct pod *node, struct err *err)
{
	struct arena *a = x->c->arena;
	struct cidr pod[IPV__COUNT];
	int r = 0;

	hostports_pod(&x->c->conf.prev, x->c->env.ifname, pod);
	for (int v6 = 0; r == 0 && v6 < IPV__COUNT; v6++) {
		struct hostports elements = {0};

		if (cidr_is_set(&pod[v6]))
			elements = hostports_want(
				&x->conf, &pod[v6].ip, x->owner,
				node ? portmap_bridge(node, x->c, &pod[v6]) : NULL, a);
		if (!elements.n)
			continue;
		x->want[v6] = hostport_rules_table(&x->conf.conditions[v6], v6, a);
		x->want[v6].elements = elements;
		if (!v6)
			x->route = (struct hostports_route){pod[v6].ip, .added = x->conf.snat};
		if (node)
			r = portmap_addresses(node, v6, a, &x->addresses[v6], err);
	}
	return r;
}

/* Removes the host ports whose owner is x->key. It is used by DEL, by GC, and after a failed
 * ADD. */
static int clean(struct mapping *x, struct err *err)
{
	int r = pod_open(&x->node, err);

	x->want[IPV4] = x->want[IPV6] = (struct hostport_table){0};
	x->route.added = false;
	if (r == 0)
		r = run(x, err);
	pod_close(&x->node);
	return nft_is_unsupported(r) ? 0 : r;
}

static int portmap_add(struct call *c, struct cni_result *ret)
{
	struct err err = {0};
	struct mapping *x;
	int r;

	if (decode(c, &x, &err) < 0) {
		err_wrap(&err, -EINVAL, "failed to parse config");
		return call_fail(c, &err);
	}
	if (!c->conf.has_prev)
		return cni_fail(c->error, CNI_CODE_PLAIN, "must be called as chained plugin");
	*ret = c->conf.prev;
	if (!x->conf.n_ports)
		return 0;
	r = pod_open(&x->node, &err);
	if (r == 0)
		r = want(x, &x->node, &err);
	if (r == 0)
		r = run(x, &err);
	pod_close(&x->node);
	if (r == 0 && call_stopped())
		r = err_set(&err, -EINTR, "stopped by a signal");
	if (r == 0)
		return 0;
	clean(x, NULL);
	return call_fail(c, &err);
}

static int portmap_del(struct call *c)
{
	struct err err = {0};
	struct mapping *x;

	/* Skips the cleanup only if the configuration is valid and has no ports. An invalid
	 * configuration may have been valid at ADD. */
	if (decode(c, &x, NULL) == 0 && !x->conf.n_ports)
		return 0;
	portmap_remove_reference(c->conf.name, c->env.container_id, c->arena);
	return clean(x, &err) < 0 ? call_fail(c, &err) : 0;
}

static int check(struct nft_change *c, void *arg, struct err *err)
{
	struct mapping *x = arg;
	const int r = read_tables(x, c, err);

	for (const struct hostport_table *w = x->want; r == 0 && w < x->want + IPV__COUNT; w++) {
		const struct hostport_table *t = find(&x->have, &w->nft);
		struct nft_chain chains[HOSTPORT_RULES_CHAINS];
		struct hostports missing;

		if (!t)
			continue;
		for (size_t i = hostport_rules_chains(t, c->a, chains); i > 0; i--) {
			if (!hostport_rules_stand(t, &chains[i - 1]))
				return err_set(err, -ESRCH,
					       "the nf_tables table %s is missing or was changed",
					       t->nft.name);
		}
		missing = hostport_minus(&w->elements, &t->elements, c->a);
		if (missing.n)
			return err_set(err, -ESRCH, "host port %u does not lead to the pod",
				       missing.v[0].port ? missing.v[0].port
							 : w->elements.v[0].port);
	}
	return r;
}

static int portmap_check(struct call *c)
{
	struct err err = {0};
	struct mapping *x;

	if (decode(c, &x, &err) < 0)
		return call_fail(c, &err);
	if (!c->conf.has_prev)
		return cni_fail(c->error, CNI_CODE_PLAIN, "Required prevResult missing");
	if (!x->conf.n_ports)
		return 0;
	want(x, NULL, NULL);
	return nft_change(c->arena, check, x, &err) < 0 ? call_fail(c, &err) : 0;
}

static int portmap_gc(struct call *c)
{
	struct err err = {0};
	struct mapping *x;
	int r;

	/* Errors are ignored: GC must work with an invalid configuration. */
	(void)decode(c, &x, NULL);
	r = call_decode_valid(c, &x->valid);
	if (r < 0 || !x->valid.known)
		return r;
	cni_owner_network_key(c->conf.name, x->key);
	return clean(x, &err) < 0 ? call_fail(c, &err) : 0;
}

const struct cni_plugin portmap_plugin = {
	.add = portmap_add,
	.del = portmap_del,
	.check = portmap_check,
	.gc = portmap_gc,
};
