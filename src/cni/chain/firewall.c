/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin firewall: lets a pod's packets through the node's firewall.
 *
 * The accepts stand in iptables' chain FORWARD (core/cni/firewall.h). If firewalld runs, it gets
 * the addresses, too. DEL and GC read them from the accepts. */
#include <errno.h>
#include <linux/netlink.h>
#include <string.h>

#include "cni/chain/firewalld.h"
#include "cni/nft.h"
#include "cni/plugins.h"
#include "core/cni/firewall.h"
#include "core/cni/owner.h"
#include "os/kernel/module.h"
#include "os/kernel/nlsock.h"
#include "wire/cni/cni.h"
#include "wire/cni/firewall.h"
#include "wire/nft/filter.h"
#include "wire/nft/missing.h"
#include "wire/nft/msg.h"

#define LIMIT_ATTEMPTS 100 /* other programs change nf_tables, too */

static uint8_t rx[NLSOCK_RX_BYTES];

struct firewall {
	struct call *c;
	struct cni_firewall conf;
	struct nlsock nft;
	char key[CNI_OWNER_KEY_SIZE], comment[CNI_OWNER_COMMENT_SIZE];
	struct firewall_pod pod; /* with the addresses of one family */
	const char **keys;	 /* GC: of all attachments that exist */
	size_t n_keys;
};

/* ---- reading ---- */

struct reading {
	struct arena *a;
	struct firewall_rules rules;
	size_t room;
	uint32_t generation;
};

static int on_generation(void *arg, const struct nl_msg *m)
{
	struct reading *x = arg;
	struct nft_msg msg;

	if (nft_msg_decode(m, &msg) && msg.type == NFT_IS_GEN)
		x->generation = msg.gen.id;
	return 0;
}

static int on_rule(void *arg, const struct nl_msg *m)
{
	struct reading *x = arg;
	struct firewall_rules *have = &x->rules;

	have->v = arena_room(x->a, have->v, have->n, &x->room, sizeof(*have->v));
	if (nft_filter_decode(m, x->a, &have->v[have->n]) == 0)
		have->n++;
	return 0;
}

/* Reads the first `n_chains` of firewall_chains. What changes meanwhile has another generation. */
static int read_rules(struct firewall *f, enum fw_family family, size_t n_chains,
		      struct reading *ret, struct err *err)
{
	uint8_t bytes[512];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack;
	int r;

	*ret = (struct reading){.a = f->c->arena};
	nft_msg_get_gen(&b, nlsock_seq(&f->nft));
	r = nlsock_request(&f->nft, &b, on_generation, ret, &ack);
	if (r < 0)
		return err_set(err, r, "cannot read nf_tables: %s", strerror(-r));
	for (size_t i = 0; r >= 0 && i < n_chains; i++) {
		b = NL_BUF(bytes);
		nft_msg_get_rules(&b, nlsock_seq(&f->nft), family, NFT_FILTER_TABLE,
				  firewall_chains[i]);
		r = nlsock_dump(&f->nft, &b, on_rule, ret, err);
		if (r == -ENOENT)
			r = 0;
	}
	return MIN(r, 0);
}

/* ---- changing ---- */

/* OUTDATED: the rules have changed since they were read. */
#define OUTDATED 1

static int send_change(struct firewall *f, enum fw_family family, uint32_t generation,
		       const struct firewall_change *c, struct err *err)
{
	const struct nft_filter_change change = {
		.family = family,
		.generation = c->shared ? generation : 0,
		.add = c->add.v,
		.n_add = c->add.n,
		.gone_chain = firewall_chains[0],
		.gone = c->gone,
		.n_gone = c->n_gone,
	};
	char module[NFT_MODULE_SIZE], why[240] = "";
	struct nl_buf b = {.size_bytes = nft_filter_bytes(&change)};
	struct nl_ack ack;
	int r;

	if (c->add.n == 0 && c->n_gone == 0)
		return 0;
	b.bytes = arena_array(f->c->arena, uint8_t, b.size_bytes);
	if (!nft_filter_put(&b, nlsock_seq(&f->nft), &change))
		return err_set(err, -EMSGSIZE, "too many addresses");
	r = nlsock_transact(&f->nft, &b, &ack, err);
	if (ack.code == 0)
		return r;
	if (nft_missing(&b, &ack, module)) {
		module_missing(module, &TEXT(why));
		return err_set(err, -EOPNOTSUPP, "%s", why);
	}
	if (ack.code == -ERESTART || ack.code == -ENOENT)
		return OUTDATED;
	return err_set(err, ack.code, "cannot change table filter: %s%s%s", strerror(-ack.code),
		       ack.text[0] ? ": " : "", ack.text);
}

/* The addresses of one family in prevResult. */
static void find_addrs(struct firewall *f, enum fw_family family)
{
	const struct cni_result *prev = &f->c->conf.prev;
	struct cidr *addrs = arena_array(f->c->arena, struct cidr, prev->n_ips);

	f->pod.addrs = addrs;
	f->pod.n_addrs = 0;
	for (size_t i = 0; i < prev->n_ips; i++) {
		if (ip_is_v4(&prev->ips[i].address.ip) == (family == FW_IP))
			addrs[f->pod.n_addrs++] = prev->ips[i].address;
	}
}

static size_t n_chains(const struct firewall *f)
{
	return f->pod.policy == FIREWALL_OPEN ? 2 : FIREWALL_CHAINS;
}

static int add_family(struct firewall *f, enum fw_family family, struct err *err)
{
	struct firewall_change change;
	struct reading have;
	int r = OUTDATED;

	find_addrs(f, family);
	if (f->pod.n_addrs == 0)
		return 0;
	for (int i = 0; r == OUTDATED && i < LIMIT_ATTEMPTS; i++) {
		r = read_rules(f, family, n_chains(f), &have, err);
		if (r < 0)
			return r;
		firewall_plan_add(&f->pod, &have.rules, f->c->arena, &change);
		r = send_change(f, family, have.generation, &change, err);
	}
	return r == OUTDATED ? err_set(err, -EAGAIN, "other programs change nf_tables all the time")
			     : r;
}

/* Plans what to delete from one family's rules: firewall_plan_del(), or for GC. */
typedef void plan_fn(struct firewall *f, const struct firewall_rules *have,
		     struct firewall_change *ret);

static int remove_family(struct firewall *f, enum fw_family family, plan_fn *plan,
			 struct firewalld *firewalld, struct err *err)
{
	struct firewall_change change;
	struct reading have;
	int r = OUTDATED;

	find_addrs(f, family);
	for (int i = 0; r == OUTDATED && i < LIMIT_ATTEMPTS; i++) {
		r = read_rules(f, family, 1, &have, err);
		if (r < 0)
			return r;
		plan(f, &have.rules, &change);
		/* First, because the next DEL finds the addresses only by the rules. */
		for (size_t k = 0; r == 0 && firewalld && k < change.n_addrs; k++)
			r = firewalld_remove(firewalld, &change.addrs[k], err);
		if (r == 0)
			r = send_change(f, family, have.generation, &change, err);
	}
	return r == OUTDATED ? err_set(err, -EAGAIN, "other programs change nf_tables all the time")
			     : r;
}

static int remove_all(struct firewall *f, plan_fn *plan, struct err *err)
{
	struct firewalld firewalld = {.bus = DBUS_CLOSED};
	bool runs = f->conf.backend != CNI_FIREWALL_IPTABLES &&
		    firewalld_open(&firewalld, f->conf.zone, NULL) == 0;
	int worst = 0;

	for (int v6 = 0; v6 < 2; v6++) {
		int r = remove_family(f, v6 ? FW_IP6 : FW_IP, plan, runs ? &firewalld : NULL, err);

		/* Without nf_tables there are no rules. */
		if (!nft_is_unsupported(r))
			worst = MIN(worst, r);
	}
	firewalld_close(&firewalld);
	return worst;
}

/* ---- the verbs ---- */

static int begin(struct firewall *f, struct call *c, struct err *err)
{
	const struct cni_plan_owner owner = {
		.network = c->conf.name,
		.container_id = c->env.container_id ? c->env.container_id : "",
		.ifname = c->env.ifname ? c->env.ifname : "",
	};

	f->c = c;
	cni_owner_key(&owner, f->key);
	cni_owner_comment(&owner, f->comment);
	f->pod = (struct firewall_pod){
		.key = f->key,
		.comment = f->comment,
		.admin_chain = f->conf.admin_chain,
	};
	return nlsock_open(&f->nft, NETLINK_NETFILTER, rx, err);
}

static int find_policy(struct firewall *f, struct err *err)
{
	const struct cni_result *prev = &f->c->conf.prev;

	if (!firewall_policy_parse(f->conf.policy, &f->pod.policy))
		return err_set(err, -EINVAL, "unknown ingress policy: %s",
			       gojson_quote(f->conf.policy, f->c->arena));
	if (f->pod.policy == FIREWALL_OPEN)
		return 0;
	if (prev->n_ifaces == 0)
		return err_set(err, -EINVAL,
			       "interface needs to be set for ingress policy \"%s\", make sure to "
			       "chain \"firewall\" plugin with \"bridge\"",
			       f->conf.policy);
	f->pod.bridge = prev->ifaces[0].name ? prev->ifaces[0].name : "";
	if (!*f->pod.bridge)
		return err_set(err, -EINVAL, "got empty bridge name");
	return cni_ifname_ok(f->pod.bridge)
		       ? 0
		       : err_set(err, -EINVAL, "\"%s\" cannot name a bridge", f->pod.bridge);
}

/* For ADD and CHECK, which need a result of earlier plugins. */
static int decode(struct firewall *f, struct call *c, struct err *err)
{
	int r = cni_firewall_conf(c->root, &f->conf, err);

	if (r < 0)
		return r;
	r = cni_decode_prev(c->root, c->arena, &c->conf, err);
	if (r < 0)
		return err_wrap(err, r, "could not parse prevResult");
	if (!c->conf.has_prev)
		return err_set(err, -EINVAL, "missing prevResult from earlier plugin");
	r = begin(f, c, err);
	return r < 0 ? r : find_policy(f, err);
}

/* Calls fn() for each address of the pod, if firewalld is to have them. */
static int for_firewalld(struct firewall *f,
			 int (*fn)(struct firewalld *to, const struct cidr *addr, struct err *err),
			 struct err *err)
{
	struct firewalld firewalld = {.bus = DBUS_CLOSED};
	int r;

	if (f->conf.backend == CNI_FIREWALL_IPTABLES)
		return 0;
	r = firewalld_open(&firewalld, f->conf.zone, err);
	if (r != 0)
		return f->conf.backend == CNI_FIREWALL_FIREWALLD
			       ? err_wrap(err, -ENOENT, "firewalld does not run")
			       : 0;
	for (size_t i = 0; r == 0 && i < f->c->conf.prev.n_ips; i++)
		r = fn(&firewalld, &f->c->conf.prev.ips[i].address, err);
	firewalld_close(&firewalld);
	return r;
}

static void plan_del(struct firewall *f, const struct firewall_rules *have,
		     struct firewall_change *ret)
{
	firewall_plan_del(&f->pod, have, f->c->arena, ret);
}

static int firewall_add(struct call *c, struct cni_result *ret)
{
	struct firewall *f = arena_new(c->arena, struct firewall);
	struct err err = {0};
	int r;

	r = decode(f, c, &err);
	if (r < 0)
		return call_fail(c, &err);
	r = add_family(f, FW_IP, &err);
	if (r == 0)
		r = add_family(f, FW_IP6, &err);
	if (r == 0)
		r = for_firewalld(f, firewalld_add, &err);
	if (r == 0 && call_stopped())
		r = err_set(&err, -EINTR, "stopped by a signal");
	if (r < 0) {
		remove_all(f, plan_del, NULL);
		return call_fail(c, &err);
	}
	*ret = c->conf.prev;
	return 0;
}

static int firewall_del(struct call *c)
{
	struct firewall *f = arena_new(c->arena, struct firewall);
	struct err err = {0};
	int r;

	/* What cannot be decoded is not needed: the rules have the attachment's name. */
	if (cni_firewall_conf(c->root, &f->conf, NULL) < 0)
		f->conf = (struct cni_firewall){.zone = "trusted"};
	if (cni_decode_prev(c->root, c->arena, &c->conf, NULL) < 0)
		c->conf.prev = (struct cni_result){0};
	r = begin(f, c, &err);
	if (r == -EPROTONOSUPPORT)
		return 0;
	if (r == 0)
		r = remove_all(f, plan_del, &err);
	return r < 0 ? call_fail(c, &err) : 0;
}

static int check_family(struct firewall *f, enum fw_family family, struct err *err)
{
	const struct filter_rule *missing;
	struct reading have;
	char buf[256] = "";
	int r;

	find_addrs(f, family);
	if (f->pod.n_addrs == 0)
		return 0;
	r = read_rules(f, family, n_chains(f), &have, err);
	if (r < 0)
		return r;
	missing = firewall_missing(&f->pod, &have.rules, f->c->arena);
	if (!missing)
		return 0;
	firewall_format(missing, &TEXT(buf));
	return err_set(err, -ENOENT, "expected %s rule %s not found", missing->chain, buf);
}

static int check_source(struct firewalld *firewalld, const struct cidr *addr, struct err *err)
{
	char buf[CIDR_STRLEN];
	bool has = false;
	int r = firewalld_has(firewalld, addr, &has, err);

	return r < 0 || has ? r
			    : err_set(err, -ENOENT, "failed to find the address %s in %s zone",
				      cidr_format(addr, buf), firewalld->zone);
}

static int firewall_check(struct call *c)
{
	struct firewall *f = arena_new(c->arena, struct firewall);
	struct err err = {0};
	int r;

	r = decode(f, c, &err);
	if (r == 0)
		r = check_family(f, FW_IP, &err);
	if (r == 0)
		r = check_family(f, FW_IP6, &err);
	if (r == 0)
		r = for_firewalld(f, check_source, &err);
	return r < 0 ? call_fail(c, &err) : 0;
}

/* ---- GC ---- */

static void plan_gc(struct firewall *f, const struct firewall_rules *have,
		    struct firewall_change *ret)
{
	firewall_plan_gc(f->c->conf.name, f->keys, f->n_keys, have, f->c->arena, ret);
}

static int firewall_gc(struct call *c)
{
	struct firewall *f = arena_new(c->arena, struct firewall);
	struct call_valid valid;
	struct err err = {0};
	int r;

	r = call_decode_valid(c, &valid);
	if (r < 0 || !valid.known)
		return r;
	f->keys = valid.keys;
	f->n_keys = valid.n;
	r = cni_firewall_conf(c->root, &f->conf, &err);
	if (r == 0)
		r = begin(f, c, &err);
	if (r == 0)
		r = remove_all(f, plan_gc, &err);
	return r < 0 ? call_fail(c, &err) : 0;
}

const struct cni_plugin firewall_plugin = {
	.add = firewall_add,
	.del = firewall_del,
	.check = firewall_check,
	.gc = firewall_gc,
};
