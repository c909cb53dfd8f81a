/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin firewall: lets a pod's packets through the node's firewall.
 *
 * It adds accept rules for iptables' chain FORWARD (core/cni/firewall.h). If firewalld runs, the
 * pod's addresses are also added to a zone. DEL and GC read the addresses from the accept rules. */
#include <errno.h>
#include <string.h>

#include "cni/chain/firewalld.h"
#include "cni/nft.h"
#include "cni/plugins.h"
#include "core/cni/firewall.h"
#include "core/cni/owner.h"
#include "wire/cni/cni.h"
#include "wire/cni/firewall.h"

struct firewall {
	struct call *c;
	struct cni_firewall conf;
	char key[CNI_OWNER_KEY_SIZE], comment[CNI_OWNER_COMMENT_SIZE];
	struct nft_table table;	 /* the table filter of the IP family that is being processed */
	struct firewall_pod pod; /* the pod, with its addresses of the table's IP family */
	/* For GC, the attachments that still exist; otherwise NULL. */
	const struct call_valid *valid;
	struct firewalld *firewalld; /* for DEL and GC; NULL = firewalld is not used */
};

/* ---- table filter ---- */

/* Reads the rules of the first `n_chains` chains in firewall_chains. */
static int read_rules(const struct firewall *f, struct nft_change *c, size_t n_chains,
		      struct nft_rules *ret, struct err *err)
{
	int r = 0;

	*ret = (struct nft_rules){0};
	for (size_t i = 0; r == 0 && i < n_chains; i++)
		r = list_rules(c->s, &f->table, firewall_chains[i], c->a, ret, err);
	return r;
}

static struct nft_chain chain_of(const struct firewall *f, const char *name)
{
	const bool base = strcmp(name, "FORWARD") == 0;

	return (struct nft_chain){f->table, name, base ? NFT_CHAIN_FILTER : NFT_CHAIN_REGULAR,
				  .hook = FW_HOOK_FORWARD};
}

/* Writes the plan into a batch. Also creates the table and the chains of new rules, if these do not
 * exist yet. */
static void put(const struct firewall *f, struct nft_change *c, const struct firewall_change *plan)
{
	struct nft_batch *t = nft_change_batch(c, plan->shared);
	const struct nft_chain pods = chain_of(f, firewall_chains[0]);

	for (size_t i = 0; i < plan->n_gone; i++)
		nft_put_del_rule(t, &pods, plan->gone[i]);
	for (size_t i = 0; i < plan->add.n; i++) {
		const struct nft_rule *rule = &plan->add.v[i].rule;
		const struct nft_chain in = chain_of(f, plan->add.v[i].chain);
		const struct nft_chain to = chain_of(f, rule->chain ? rule->chain : "");

		nft_put_table(t, &f->table);
		nft_put_chain(t, &in);
		if (rule->chain)
			nft_put_chain(t, &to);
		nft_put_rule(t, &in, rule->action == NFT_DO_ACCEPT ? NFT_PUT_LAST : NFT_PUT_FIRST,
			     rule);
	}
}

/* Selects an IP family: sets f->table to the family's table, and f->pod to the pod's addresses of
 * this family in prevResult. */
static void choose(struct firewall *f, enum fw_family family)
{
	const struct cni_result *prev = &f->c->conf.prev;
	struct cidr *addrs = arena_array(f->c->arena, struct cidr, prev->n_ips);

	f->table = (struct nft_table){family, "filter", .role = NFT_ROLE_OTHERS};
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

/* Runs `fn` for each IP family in which the pod has an address. ADD and CHECK use this. */
static int for_families(struct firewall *f, nft_change_fn *fn, struct err *err)
{
	int r = 0;

	for (int v6 = 0; r == 0 && v6 < IPV__COUNT; v6++) {
		choose(f, v6 ? FW_IP6 : FW_IP);
		if (f->pod.n_addrs)
			r = nft_change(f->c->arena, fn, f, err);
	}
	return r;
}

static int add_rules(struct nft_change *c, void *arg, struct err *err)
{
	const struct firewall *f = arg;
	struct firewall_change plan;
	struct nft_rules have;
	const int r = read_rules(f, c, n_chains(f), &have, err);

	firewall_plan_add(&f->pod, &have, c->a, &plan);
	put(f, c, &plan);
	return r;
}

static int remove_rules(struct nft_change *c, void *arg, struct err *err)
{
	const struct firewall *f = arg;
	struct firewall_change plan;
	struct nft_rules have;
	int r = read_rules(f, c, 1, &have, err);

	if (f->valid)
		firewall_plan_gc(f->c->conf.name, f->valid->keys, f->valid->n, &have, c->a, &plan);
	else
		firewall_plan_del(&f->pod, &have, c->a, &plan);
	/* Removes the addresses from firewalld before the rules are deleted, because a repeated DEL
	 * can find the addresses only in the rules. */
	for (size_t i = 0; r == 0 && f->firewalld && i < plan.n_addrs; i++)
		r = firewalld_remove(f->firewalld, &plan.addrs[i], err);
	put(f, c, &plan);
	return r;
}

static int remove_all(struct firewall *f, struct err *err)
{
	struct firewalld firewalld = {.bus = DBUS_CLOSED};
	int worst = 0;

	if (f->conf.backend != CNI_FIREWALL_IPTABLES &&
	    firewalld_open(&firewalld, f->conf.zone, NULL) == 0)
		f->firewalld = &firewalld;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		int r;

		choose(f, v6 ? FW_IP6 : FW_IP);
		r = nft_change(f->c->arena, remove_rules, f, err);
		/* Without nf_tables there are no rules. */
		if (!nft_is_unsupported(r))
			worst = MIN(worst, r);
	}
	f->firewalld = NULL;
	firewalld_close(&firewalld);
	return worst;
}

/* ---- the verbs ---- */

static void begin(struct firewall *f, struct call *c)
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

/* Decodes the configuration for ADD and CHECK, which need the result of earlier plugins. */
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
	begin(f, c);
	return find_policy(f, err);
}

/* Calls fn() for each address of the pod, if firewalld is in use. */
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

static int firewall_add(struct call *c, struct cni_result *ret)
{
	struct firewall *f = arena_new(c->arena, struct firewall);
	struct err err = {0};
	int r;

	r = decode(f, c, &err);
	if (r < 0)
		return call_fail(c, &err);
	r = for_families(f, add_rules, &err);
	if (r < 0 && r != -EOPNOTSUPP)
		err_wrap(&err, r, "cannot change table filter");
	if (r == 0)
		r = for_firewalld(f, firewalld_add, &err);
	if (r == 0 && call_stopped())
		r = err_set(&err, -EINTR, "stopped by a signal");
	if (r < 0) {
		remove_all(f, NULL);
		return call_fail(c, &err);
	}
	*ret = c->conf.prev;
	return 0;
}

static int firewall_del(struct call *c)
{
	struct firewall *f = arena_new(c->arena, struct firewall);
	struct err err = {0};

	/* Ignores decoding errors, because the rules can be found by the attachment's name. */
	if (cni_firewall_conf(c->root, &f->conf, NULL) < 0)
		f->conf = (struct cni_firewall){.zone = "trusted"};
	if (cni_decode_prev(c->root, c->arena, &c->conf, NULL) < 0)
		c->conf.prev = (struct cni_result){0};
	begin(f, c);
	return remove_all(f, &err) < 0 ? call_fail(c, &err) : 0;
}

static int check_rules(struct nft_change *c, void *arg, struct err *err)
{
	const struct firewall *f = arg;
	const struct nft_listed *missing;
	struct nft_rules have;
	char buf[256] = "";
	const int r = read_rules(f, c, n_chains(f), &have, err);

	missing = firewall_missing(&f->pod, &have, c->a);
	if (r < 0 || !missing)
		return r;
	firewall_format(&missing->rule, &TEXT(buf));
	return err_set(err, -ESRCH, "expected %s rule %s not found", missing->chain, buf);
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
		r = for_families(f, check_rules, &err);
	if (r == 0)
		r = for_firewalld(f, check_source, &err);
	return r < 0 ? call_fail(c, &err) : 0;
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
	f->valid = &valid;
	r = cni_firewall_conf(c->root, &f->conf, &err);
	begin(f, c);
	if (r == 0)
		r = remove_all(f, &err);
	f->valid = NULL;
	return r < 0 ? call_fail(c, &err) : 0;
}

const struct cni_plugin firewall_plugin = {
	.add = firewall_add,
	.del = firewall_del,
	.check = firewall_check,
	.gc = firewall_gc,
};
