/* SPDX-License-Identifier: Apache-2.0 */
#include "sim.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "model/hostport.h"

#define UPLINK_INDEX 2

void sim_init(struct sim *k)
{
	struct sysctl forward = {.path = "net/ipv4/ip_forward", .value = "0"};
	struct sysctl forward6 = {.path = "net/ipv6/conf/all/forwarding", .value = "0"};

	*k = (struct sim){.last_index = UPLINK_INDEX, .ops_to_live = SIM_NEVER};
	sim_put(k, &(struct object){.kind = OBJECT_SYSCTL, .sysctl = &forward});
	sim_put(k, &(struct object){.kind = OBJECT_SYSCTL, .sysctl = &forward6});
}

void sim_fini(struct sim *k)
{
	for (int kind = 0; kind < OBJECT__COUNT; kind++)
		free(k->of[kind].items);
}

void sim_copy(struct sim *to, const struct sim *from)
{
	*to = *from;
	for (int kind = 0; kind < OBJECT__COUNT; kind++) {
		size_t bytes = from->of[kind].room * object_size((enum object_kind)kind);

		to->of[kind].items = bytes ? malloc(bytes) : NULL;
		if (bytes)
			memcpy(to->of[kind].items, from->of[kind].items, bytes);
	}
}

/* ---- storage ---- */

static struct object at(const struct sim *k, enum object_kind kind, size_t i)
{
	return (struct object){.kind = kind, .any = k->of[kind].items + i * object_size(kind)};
}

static size_t lower_bound(const struct sim *k, const struct object *key)
{
	size_t low = 0, high = k->of[key->kind].n;

	while (low < high) {
		size_t mid = low + (high - low) / 2;
		struct object o = at(k, key->kind, mid);

		if (object_cmp(&o, key) < 0)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

static bool has_key(const struct sim *k, size_t i, const struct object *key)
{
	struct object o;

	if (i >= k->of[key->kind].n)
		return false;
	o = at(k, key->kind, i);
	return object_cmp(&o, key) == 0;
}

/* What objects point to. It is never released, so copies of a kernel can share it. */
static struct arena kept;

/* Elements share their set. */
static const struct nft_set *keep_set(const struct nft_set *set)
{
	static const struct nft_set *last;

	if (!last || nft_set_cmp(last, set) != 0 || !nft_set_eq(last, set))
		last = object_copy(&(struct object){.kind = OBJECT_NFT_SET, .nft_set = set}, &kept);
	return last;
}

static void insert(struct sim *k, size_t i, const struct object *o)
{
	size_t size = object_size(o->kind), n = k->of[o->kind].n;
	char *items = k->of[o->kind].items;

	if (n == k->of[o->kind].room) {
		k->of[o->kind].room = n * 2 + 16;
		items = realloc(items, k->of[o->kind].room * size);
		k->of[o->kind].items = items;
	}
	memmove(items + (i + 1) * size, items + i * size, (n - i) * size);
	memcpy(items + i * size, object_nft_table(o) ? object_copy(o, &kept) : o->any, size);
	if (o->kind == OBJECT_NFT_ELEMENT)
		((struct nft_element *)(void *)items)[i].set = keep_set(o->nft_element->set);
	k->of[o->kind].n++;
}

static void erase(struct sim *k, enum object_kind kind, size_t i)
{
	size_t size = object_size(kind);
	char *items = k->of[kind].items;

	k->of[kind].n--;
	memmove(items + i * size, items + (i + 1) * size, (k->of[kind].n - i) * size);
}

const void *sim_find(const struct sim *k, const struct object *key)
{
	size_t i = lower_bound(k, key);

	return has_key(k, i, key) ? at(k, key->kind, i).any : NULL;
}

void sim_append(struct sim *k, const struct object *o)
{
	size_t i = lower_bound(k, o);

	while (has_key(k, i, o))
		i++;
	insert(k, i, o);
}

void sim_prepend(struct sim *k, const struct object *o)
{
	insert(k, lower_bound(k, o), o);
}

void sim_put(struct sim *k, const struct object *o)
{
	size_t i = lower_bound(k, o);

	if (has_key(k, i, o))
		erase(k, o->kind, i);
	insert(k, i, o);
	if (o->kind == OBJECT_LINK && !k->devs.dev[o->link->dev].ifindex) {
		k->devs.dev[o->link->dev].ifindex = ++k->last_index;
		memcpy(k->devs.dev[o->link->dev].name, o->link->name, LINK_NAME_SIZE);
	}
}

/* ---- side effects ---- */

static const struct link *find_link(const struct sim *k, enum dev dev)
{
	struct link key = {.dev = dev};

	return sim_find(k, &(struct object){.kind = OBJECT_LINK, .link = &key});
}

/* Deletes all objects of a kind on a link. */
static void lose(struct sim *k, enum object_kind kind, enum dev dev)
{
	for (size_t i = k->of[kind].n; i-- > 0;) {
		struct object o = at(k, kind, i);

		if (object_dev(&o) == dev)
			erase(k, kind, i);
	}
}

/* IPv6 addresses are lost when the link goes down (keep_addr_on_down is 0). */
static void lose_addrs6(struct sim *k, enum dev dev)
{
	for (size_t i = k->of[OBJECT_ADDR].n; i-- > 0;) {
		struct object o = at(k, OBJECT_ADDR, i);

		if (o.addr->dev == dev && !ip_is_v4(&o.addr->cidr.ip))
			erase(k, OBJECT_ADDR, i);
	}
}

static void lose_sysctls(struct sim *k, const char *link)
{
	char needle[40];
	struct text t = TEXT(needle);

	text_add(&t, "/%s/", link);
	for (size_t i = k->of[OBJECT_SYSCTL].n; i-- > 0;) {
		if (strstr(at(k, OBJECT_SYSCTL, i).sysctl->path, needle))
			erase(k, OBJECT_SYSCTL, i);
	}
}

static void put_sysctl(struct sim *k, const char *family, const char *link, const char *name,
		       const char *value)
{
	struct sysctl s = {0};
	struct text t = TEXT(s.path);

	text_add(&t, "net/%s/conf/%s/%s", family, link, name);
	text_copy(s.value, sizeof(s.value), value);
	sim_put(k, &(struct object){.kind = OBJECT_SYSCTL, .sysctl = &s});
}

/* Its ports stay, as links without a master. */
static void release_ports(struct sim *k)
{
	for (size_t i = 0; i < k->of[OBJECT_PORT].n; i++)
		((struct port *)at(k, OBJECT_PORT, i).port)->place = PORT_OFF;
}

static void link_gone(struct sim *k, enum dev dev)
{
	const struct link *l = find_link(k, dev);

	if (dev == DEV_BRIDGE)
		release_ports(k);
	lose(k, OBJECT_ROUTE, dev);
	lose(k, OBJECT_NEIGH, dev);
	lose(k, OBJECT_FDB, dev);
	lose(k, OBJECT_WG_PEER, dev);
	lose(k, OBJECT_ADDR, dev);
	k->devs.dev[dev].ifindex = 0;
	if (!l)
		return;
	lose_sysctls(k, l->name);
	erase(k, OBJECT_LINK, lower_bound(k, &(struct object){.kind = OBJECT_LINK, .link = l}));
}

static void addr_gone(struct sim *k, enum dev dev)
{
	for (size_t i = 0; i < k->of[OBJECT_ADDR].n; i++) {
		if (at(k, OBJECT_ADDR, i).addr->dev == dev)
			return;
	}
	if (dev_is_ipv6(dev))
		return;		    /* it still has its link-local address */
	lose(k, OBJECT_ROUTE, dev); /* without an address the kernel removes the device from IPv4 */
	lose(k, OBJECT_NEIGH, dev);
}

void sim_link_updown(struct sim *k, enum dev dev, bool up)
{
	struct link *l = (struct link *)find_link(k, dev);

	if (dev == DEV_UPLINK)
		k->uplink_down = !up;
	else if (!l)
		return;
	else
		l->up = up;
	if (!up) {
		lose(k, OBJECT_ROUTE, dev);
		lose(k, OBJECT_NEIGH, dev);
		lose_addrs6(k, dev);
	}
}

void sim_uplink(struct sim *k, const char *name, uint32_t mtu_bytes)
{
	k->uplink_mtu_bytes = mtu_bytes;
	k->uplink_down = false;
	if (!name) {
		link_gone(k, DEV_UPLINK);
		for (enum dev dev = DEV_OVERLAY; dev_is_overlay(dev); dev++)
			link_gone(k, dev);
		return;
	}
	k->devs.dev[DEV_UPLINK].ifindex = UPLINK_INDEX;
	text_copy(k->devs.dev[DEV_UPLINK].name, LINK_NAME_SIZE, name);
}

static enum dev *dev_of(const struct object *o)
{
	if (o->kind == OBJECT_LINK)
		return (enum dev *)&o->link->dev;
	if (o->kind == OBJECT_ADDR)
		return (enum dev *)&o->addr->dev;
	if (o->kind == OBJECT_NEIGH)
		return (enum dev *)&o->neigh->dev;
	if (o->kind == OBJECT_FDB)
		return (enum dev *)&o->fdb->dev;
	if (o->kind == OBJECT_WG_PEER)
		return (enum dev *)&o->wg_peer->dev;
	return o->kind == OBJECT_ROUTE ? (enum dev *)&o->route->dev : NULL;
}

/* Two links exchange their roles. */
static void swap_roles(struct sim *k, enum dev a, enum dev b)
{
	const uint32_t ifindex = k->devs.dev[a].ifindex;
	struct sim old;

	sim_copy(&old, k);
	for (enum object_kind kind = 0; kind < OBJECT__COUNT; kind++) {
		k->of[kind].n = 0;
		for (size_t i = 0; i < old.of[kind].n; i++) {
			const struct object o = at(&old, kind, i);
			enum dev *dev = dev_of(&o);

			if (dev && (*dev == a || *dev == b))
				*dev = *dev == a ? b : a;
			sim_append(k, &o);
		}
	}
	sim_fini(&old);
	k->devs.dev[a].ifindex = k->devs.dev[b].ifindex;
	k->devs.dev[b].ifindex = ifindex;
}

/* As os/kernel/kernel.c:kernel_roles gives them. */
static bool has_other_role(const struct link *main, const struct link *second,
			   const char *main_name, const char *second_name, bool leftovers)
{
	if (main && strcmp(main->name, main_name) == 0)
		return false;
	if (second && strcmp(second->name, second_name) == 0)
		return false;
	if ((main && strcmp(main->name, second_name) == 0) ||
	    (second && strcmp(second->name, main_name) == 0))
		return true;
	if (main_name[0])
		return !main && second && second->alias[0];
	return leftovers && main && !second && main->alias[0];
}

void sim_names(struct sim *k, char names[DEV__COUNT][LINK_NAME_SIZE], bool leftovers)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const enum dev main = dev_overlay(v6), second = dev_second(v6);

		if (has_other_role(find_link(k, main), find_link(k, second), names[main],
				   names[second], leftovers))
			swap_roles(k, main, second);
	}
	k->devs.dev[DEV_LOOP].ifindex = names[DEV_LOOP][0] ? 1 : 0;
	for (int dev = 0; dev < DEV__COUNT; dev++)
		memcpy(k->devs.dev[dev].name, names[dev], LINK_NAME_SIZE);
}

/* Deletes what is in a table, or in a set. */
static void empty(struct sim *k, const struct object *of)
{
	for (enum object_kind kind = OBJECT__COUNT; kind-- > of->kind + 1;) {
		for (size_t i = k->of[kind].n; (OBJECT_BIT(kind) & OBJECT_NFT_KINDS) && i-- > 0;) {
			const struct object o = at(k, kind, i);

			if (of->kind == OBJECT_NFT_TABLE
				    ? nft_table_cmp(object_nft_table(&o), of->nft_table) == 0
				    : kind == OBJECT_NFT_ELEMENT &&
					      nft_set_cmp(o.nft_element->set, of->nft_set) == 0)
				erase(k, kind, i);
		}
	}
}

unsigned sim_announced(const struct object *o)
{
	const struct nft_table *table = object_nft_table(o);

	return table && table->role != NFT_ROLE_OTHERS ? OBJECT_NFT_KINDS : OBJECT_BIT(o->kind);
}

bool sim_del(struct sim *k, const struct object *key)
{
	size_t i = lower_bound(k, key);
	struct object o;

	if (!has_key(k, i, key))
		return false;
	o = at(k, key->kind, i);
	if (key->kind == OBJECT_LINK) {
		link_gone(k, o.link->dev);
	} else if (key->kind == OBJECT_ADDR) {
		enum dev dev = o.addr->dev;

		erase(k, key->kind, i);
		addr_gone(k, dev);
	} else {
		if (key->kind == OBJECT_NFT_TABLE || key->kind == OBJECT_NFT_SET)
			empty(k, &o);
		erase(k, key->kind, i);
	}
	return true;
}

void sim_flush(struct sim *k, enum object_kind kind)
{
	while (k->of[kind].n) {
		struct object o = at(k, kind, k->of[kind].n - 1);

		sim_del(k, &o);
	}
}

/* ---- ops ---- */

static int fail(struct text *why, int code, const char *text)
{
	text_add(why, "%s", text);
	return code;
}

/* The kernel refuses a VXLAN link with a larger MTU than its lower link allows
 * (vxlan_change_mtu). */
static bool is_too_wide(const struct sim *k, const struct link *want)
{
	return want->kind == LINK_VXLAN &&
	       want->mtu_bytes > k->uplink_mtu_bytes - (dev_is_ipv6(want->dev) ? 70 : 50);
}

static void give_key(const struct sim *k, struct link *l)
{
	if (l->kind == LINK_WIREGUARD)
		l->wireguard.public_key = sim_key(k->key);
}

static int link_make(struct sim *k, const struct link *want, struct text *why)
{
	const struct object o = {.kind = OBJECT_LINK, .link = want};

	if (find_link(k, want->dev))
		return fail(why, -EEXIST, "File exists");
	if (want->kind == LINK_VXLAN && !k->devs.dev[want->vxlan.lower].ifindex)
		return fail(why, -ENODEV, "No such device");
	if (is_too_wide(k, want))
		return fail(why, -EINVAL, "Invalid argument");
	sim_put(k, &o);
	give_key(k, (struct link *)find_link(k, want->dev));
	put_sysctl(k, "ipv4", want->name, "forwarding", "0");
	put_sysctl(k, "ipv4", want->name, "rp_filter", "1");
	/* Only where it matters, so that other stories need not show it. */
	if (sim_find(k, &(struct object){OBJECT_NFT_TABLE,
					 {&(struct nft_table){.name = HOSTPORT_TABLE}}}))
		put_sysctl(k, "ipv4", want->name, "route_localnet", "0");
	put_sysctl(k, "ipv6", want->name, "accept_ra", "1");
	put_sysctl(k, "ipv6", want->name, "disable_ipv6", "0");
	return 0;
}

static int link_op(struct sim *k, const struct op *op, struct text *why)
{
	const struct link *want = op->object.link;
	struct link *have = (struct link *)find_link(k, want->dev);
	struct link_ports source_ports;

	if (op->verb == OP_DEL || op->verb == OP_RECREATE) {
		if (!have)
			return fail(why, -ENODEV, "No such device");
		link_gone(k, want->dev);
	}
	if (op->verb == OP_DEL)
		return 0;
	if (op->verb != OP_SET)
		return link_make(k, want, why);
	if (!have)
		return fail(why, -ENODEV, "No such device");
	if (is_too_wide(k, want))
		return fail(why, -EINVAL, "Invalid argument");
	if (!mac_eq(&have->mac, &want->mac))
		lose(k, OBJECT_NEIGH, want->dev);
	source_ports = have->vxlan.source_ports; /* the kernel cannot change them */
	*have = *want;
	have->vxlan.source_ports = source_ports;
	give_key(k, have);
	return 0;
}

static int needs_link(const struct sim *k, enum dev dev, bool up, struct text *why)
{
	const struct link *l = find_link(k, dev);

	if ((dev == DEV_UPLINK || dev == DEV_LOOP) && k->devs.dev[dev].ifindex)
		return up && k->uplink_down ? fail(why, -ENETDOWN, "Network is down") : 0;
	if (!l)
		return fail(why, -ENODEV, "No such device");
	return up && !l->up ? fail(why, -ENETDOWN, "Network is down") : 0;
}

/* Deletes exactly this one of several in a slot. */
static int del_exact(struct sim *k, const struct object *o, struct text *why)
{
	for (size_t i = lower_bound(k, o); has_key(k, i, o); i++) {
		struct object have = at(k, o->kind, i);

		if (object_eq(&have, o)) {
			erase(k, o->kind, i);
			return 0;
		}
	}
	return fail(why, -ESRCH, "No such process");
}

static int plain_op(struct sim *k, const struct op *op, int gone_code, struct text *why)
{
	if (op->verb == OP_DEL)
		return sim_del(k, &op->object) ? 0 : fail(why, gone_code, "No such thing");
	if (op->object.kind == OBJECT_NEIGH && op->object.neigh->dev == DEV_BRIDGE) {
		struct neigh proxy = *op->object.neigh;

		proxy.ours = true;
		sim_put(k, &(struct object){OBJECT_NEIGH, {&proxy}});
		return 0;
	}
	sim_put(k, &op->object);
	return 0;
}

static int wg_peer_op(struct sim *k, const struct op *op, struct text *why)
{
	const struct wg_peer *have = sim_find(k, &op->object);
	struct wg_peer p = *op->object.wg_peer;
	const int r = needs_link(k, p.dev, false, why);

	if (r || op->verb == OP_DEL)
		return r ? r : plain_op(k, op, -ENOENT, why);
	p.endpoint = wg_peer_endpoint(&p);
	p.house = p.relay = 0;
	if (have && p.need != WG_NEED_ENDPOINT && p.need != WG_NEED_ALL &&
	    !wg_peer_is_astray(&p, have)) {
		p.endpoint = have->endpoint;
		p.port = have->port;
	}
	if (have && p.need < WG_NEED_RESET) {
		p.rx_bytes = have->rx_bytes;
		p.tx_bytes = have->tx_bytes;
		p.handshake_s = have->handshake_s;
	}
	p.need = WG_NEED_NOTHING;
	sim_put(k, &(struct object){OBJECT_WG_PEER, {&p}});
	return 0;
}

static int route_op(struct sim *k, const struct op *op, struct text *why)
{
	const struct route *r = op->object.route;
	int e = 0;

	if (op->verb == OP_DEL)
		return del_exact(k, &op->object, why);
	assert(!r->nhid);
	if (r->type == ROUTE_UNICAST)
		e = needs_link(k, r->dev, true, why);
	return e ? e : plain_op(k, op, -ESRCH, why);
}

static int chain_op(struct sim *k, const struct op *op, struct text *why)
{
	struct fw_chain *have = (struct fw_chain *)sim_find(k, &op->object);
	const struct fw_chain *want = op->object.fw_chain;

	if (!have)
		return fail(why, -ENOENT, "No such file or directory");
	if (have->owner == FW_OWNER_FLANNEL)
		return plain_op(k, op, -ENOENT, why);
	have->n_ours = 0;
	for (size_t i = 0; op->verb != OP_DEL && i < want->n_ours; i++) {
		if (fw_chain_takes(&want->ours[i], have->has_blanket_drop, have->policy_drop))
			have->ours[have->n_ours++] = want->ours[i];
	}
	have->ours_extra = have->overrides_drop = false;
	if (have->drops_before_ours)
		have->n_before = 0; /* it is the first rule of all */
	have->drops_before_ours = false;
	return 0;
}

/* As wire/nft/ops.h writes it. */
static int nft_op(struct sim *k, const struct op *op, struct text *why)
{
	const struct object *o = &op->object;
	const struct object table = {OBJECT_NFT_TABLE, {object_nft_table(o)}};

	if (op->verb != OP_DEL && !sim_find(k, &table))
		sim_put(k, &table);
	if (op->verb != OP_DEL && o->kind == OBJECT_NFT_ELEMENT) {
		const struct object set = {OBJECT_NFT_SET, {o->nft_element->set}};
		const struct nft_set *have = sim_find(k, &set);

		if (have && !nft_set_eq(have, set.nft_set))
			return fail(why, -EEXIST, "File exists");
		if (!have)
			sim_put(k, &set);
	}
	if (op->verb == OP_SET && o->kind == OBJECT_NFT_SET)
		empty(k, o);
	return plain_op(k, op, -ENOENT, why);
}

static int run(struct sim *k, const struct op *op, struct text *why)
{
	int r = 0;

	switch (op->object.kind) {
	case OBJECT_LINK:
		return link_op(k, op, why);
	case OBJECT_SYSCTL:
		if (!sim_find(k, &op->object))
			return fail(why, -ENOENT, "No such file or directory");
		return plain_op(k, op, -ENOENT, why);
	case OBJECT_ADDR:
		if (op->verb != OP_DEL)
			r = needs_link(k, op->object.addr->dev, false, why);
		return r ? r : plain_op(k, op, -EADDRNOTAVAIL, why);
	case OBJECT_PORT:
		r = needs_link(k, DEV_BRIDGE, false, why);
		return r ? r : plain_op(k, op, -ENODEV, why);
	case OBJECT_NEIGH:
		if (op->verb != OP_DEL)
			r = needs_link(k, op->object.neigh->dev, true, why);
		return r ? r : plain_op(k, op, -ENOENT, why);
	case OBJECT_FDB:
		if (op->verb == OP_DEL)
			return del_exact(k, &op->object, why);
		r = needs_link(k, op->object.fdb->dev, false, why);
		return r ? r : plain_op(k, op, -ENOENT, why);
	case OBJECT_WG_PEER:
		return wg_peer_op(k, op, why);
	case OBJECT_ROUTE:
		return route_op(k, op, why);
	case OBJECT_FW_CHAIN:
		return chain_op(k, op, why);
	case OBJECT_NFT_TABLE:
	case OBJECT_NFT_SET:
	case OBJECT_NFT_ELEMENT:
	case OBJECT_NFT_CHAIN:
		return nft_op(k, op, why);
	case OBJECT_LIVENESS_ROUTE:
	case OBJECT_ENVFILE:
	case OBJECT__COUNT:
		break;
	}
	return plain_op(k, op, -ENOENT, why);
}

int sim_op(struct sim *k, const struct op *op, struct text *why)
{
	char line[OP_STRLEN];
	struct text t = TEXT(line);

	k->n_ops++;
	if (k->n_faults)
		op_format(op, &k->devs, &t);
	if (k->n_ops >= k->fail_at && k->n_ops - k->fail_at < k->fail_n)
		return fail(why, k->fail_code, strerror(-k->fail_code));
	for (size_t i = 0; i < k->n_faults; i++) {
		if (strstr(line, k->faults[i].needle))
			return fail(why, k->faults[i].code, k->faults[i].text);
	}
	return run(k, op, why);
}

bool sim_apply(struct sim *k, const struct plan *plan, struct op_failure *failures,
	       size_t *ret_n_failures)
{
	size_t n = 0;

	for (size_t i = 0; i < plan->n; i++) {
		struct op_failure *f = &failures[n];
		struct text why = TEXT(f->text);

		if (!k->ops_to_live)
			return false;
		if (k->ops_to_live != SIM_NEVER)
			k->ops_to_live--;
		f->text[0] = '\0';
		f->op = i;
		f->code = sim_op(k, &plan->ops[i], &why);
		n += f->code != 0;
	}
	*ret_n_failures = n;
	return true;
}

void sim_dump(const struct sim *k, unsigned kinds, sim_object_fn *fn, void *arg)
{
	for (int kind = 0; kind < OBJECT__COUNT; kind++) {
		for (size_t i = 0; (kinds & OBJECT_BIT(kind)) && i < k->of[kind].n; i++) {
			struct object o = at(k, (enum object_kind)kind, i);

			fn(arg, &o);
		}
	}
}

void sim_print(const struct sim *k, struct text *t)
{
	for (int kind = 0; kind < OBJECT__COUNT; kind++) {
		for (size_t i = 0; i < k->of[kind].n; i++) {
			struct object o = at(k, (enum object_kind)kind, i);

			object_format(&o, &k->devs, t);
			text_add(t, "\n");
		}
	}
}
