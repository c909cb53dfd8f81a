/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin bandwidth: limits the rates at which a pod receives and sends. In the chain, it comes
 * after a plugin that connects the pod by a veth pair. */
#include <errno.h>
#include <string.h>

#include "base/text.h"
#include "cni/plugins.h"
#include "cni/pod.h"
#include "core/cni/bandwidth.h"
#include "os/kernel/module.h"
#include "os/netns.h"
#include "wire/cni/bandwidth.h"
#include "wire/cni/cni.h"
#include "wire/nl/shaper.h"

/* ---- requests ---- */

/* Records the first failure of a batch. */
static void on_failure(void *arg, const struct nl_ack *ack)
{
	struct nl_ack *first = arg;

	if (first->code == 0)
		*first = *ack;
}

/* Sends the messages in `b`. `module` is the kernel module that the messages need, for the error
 * message. */
static int request(struct nlsock *s, struct nl_buf *b, const char *what, const char *module,
		   struct err *err)
{
	struct nl_ack ack = {0};
	char why[240] = "";
	int r = nlsock_batch(s, b, on_failure, &ack, err);

	if (r < 0 || ack.code == 0)
		return r;
	if (ack.code == -EOPNOTSUPP || ack.code == -ENOENT)
		module_missing(module, &TEXT(why));
	return err_set(err, ack.code, "%s: %s%s%s%s%s", what, strerror(-ack.code),
		       ack.text[0] ? ": " : "", ack.text, why[0] ? ": " : "", why);
}

/* Removes the qdiscs and the ifb interface of an earlier ADD, even if that ADD did not finish.
 * `veth` is 0 if the veth is gone. */
static int clear(struct nlsock *s, uint32_t veth, const char *ifb, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack = {0};
	int r;

	if (veth) {
		nl_shaper_del(&b, veth, nlsock_seq(s));
		nl_shaper_del_ingress(&b, veth, nlsock_seq(s));
		nlsock_batch(s, &b, NULL, NULL, NULL);
	}
	b.len = 0;
	nl_shaper_del_ifb(&b, ifb, nlsock_seq(s));
	r = nlsock_request(s, &b, NULL, NULL, &ack);
	return r < 0 && r != -ENODEV ? err_set(err, r, "cannot delete %s: %s", ifb, strerror(-r))
				     : 0;
}

/* ---- the host's end of the pod's veth pair ---- */

static bool is_on_host(const struct cni_result *prev, const char *name)
{
	for (size_t i = 0; i < prev->n_ifaces; i++) {
		const struct cni_iface *f = &prev->ifaces[i];

		if ((!f->sandbox || !*f->sandbox) && f->name && strcmp(f->name, name) == 0)
			return true;
	}
	return false;
}

static int find_veth(struct call *c, struct pod *p, struct nl_link *ret, struct err *err)
{
	struct nl_link eth = {0};
	int r;

	if (c->conf.prev.n_ifaces == 0)
		return err_set(err, -EINVAL, "no interfaces provided");
	r = netns_open(c->env.netns, &p->netns_fd, err);
	if (r != 0)
		return err_wrap(err, -ENOENT, "failed to open netns \"%s\"", c->env.netns);
	r = pod_enter(p, err);
	if (r == 0)
		r = pod_link(&p->inside, 0, c->env.ifname, &eth, err);
	if (r < 0 || pod_leave(p, err) < 0)
		return -EINVAL;
	if (r == POD_NO_LINK || eth.kind != NL_LINK_VETH || eth.peer == 0)
		return err_set(err, -EINVAL, "container interface %s has no veth peer",
			       c->env.ifname);
	r = pod_link(&p->host, eth.peer, "the veth peer", ret, err);
	if (r == POD_NO_LINK)
		return err_set(err, -EINVAL, "veth peer with index %u is not in host ns", eth.peer);
	if (r == 0 && !is_on_host(&c->conf.prev, ret->name))
		return err_set(err, -EINVAL,
			       "no veth peer of container interface found in host ns");
	return r;
}

/* ---- ADD ---- */

static int limit_ingress(struct nlsock *s, uint32_t ifindex, const struct cni_bandwidth_limit *l,
			 struct err *err)
{
	const struct shaper shaper = bandwidth_shaper(l->rate_bits, l->burst_bits);
	struct nl_buf b = NL_REQUEST;

	nl_shaper_add(&b, ifindex, &shaper, nlsock_seq(s));
	return request(s, &b, "create qdisc", "sch_tbf", err);
}

static int limit_egress(struct nlsock *s, const struct nl_link *veth,
			const struct bandwidth_ifb *ifb, const struct cni_bandwidth_limit *l,
			struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_link link = {0};
	int r;

	/* Sends both requests in one call, so that a killed plugin leaves no ifb without its
	 * alias. */
	nl_shaper_add_ifb(&b, ifb->name, &ifb->mac, veth->mtu_bytes, nlsock_seq(s));
	nl_shaper_set_alias(&b, ifb->name, ifb->alias, nlsock_seq(s));
	r = request(s, &b, "adding link", "ifb", err);
	if (r == 0)
		r = pod_link(s, 0, ifb->name, &link, err);
	if (r != 0)
		return r < 0 ? r : err_set(err, -ENODEV, "%s was deleted meanwhile", ifb->name);
	r = limit_ingress(s, link.ifindex, l, err);
	if (r < 0)
		return err_wrap(err, r, "create ifb qdisc");
	b.len = 0;
	nl_shaper_add_ingress(&b, veth->ifindex, nlsock_seq(s));
	r = request(s, &b, "create ingress qdisc", "sch_ingress", err);
	if (r < 0)
		return r;
	b.len = 0;
	nl_shaper_redirect(&b, veth->ifindex, link.ifindex, nlsock_seq(s));
	return request(s, &b, "add filter", "cls_u32 or act_mirred", err);
}

static void append_iface(struct call *c, const struct bandwidth_ifb *ifb)
{
	struct cni_result *r = &c->conf.prev;
	struct cni_iface *all = arena_array(c->arena, struct cni_iface, r->n_ifaces + 1);
	char mac[MAC_STRLEN];

	memcpy(all, r->ifaces, r->n_ifaces * sizeof(*all));
	all[r->n_ifaces++] = (struct cni_iface){
		.name = arena_printf(c->arena, "%s", ifb->name),
		.mac = arena_printf(c->arena, "%s", mac_format(&ifb->mac, mac)),
	};
	r->ifaces = all;
}

static int limit(struct call *c, struct pod *p, const struct cni_bandwidth *conf, struct err *err)
{
	struct nl_link veth = {0};
	struct bandwidth_ifb ifb;
	int r;

	bandwidth_ifb(c->conf.name, c->env.container_id, &ifb);
	r = find_veth(c, p, &veth, err);
	if (r == 0)
		r = clear(&p->host, veth.ifindex, ifb.name, err);
	if (r < 0)
		return r;
	if (conf->ingress.rate_bits)
		r = limit_ingress(&p->host, veth.ifindex, &conf->ingress, err);
	if (r == 0 && conf->egress.rate_bits)
		r = limit_egress(&p->host, &veth, &ifb, &conf->egress, err);
	if (r == 0 && call_stopped())
		r = err_set(err, -EINTR, "stopped by a signal");
	if (r < 0)
		clear(&p->host, veth.ifindex, ifb.name, NULL);
	else if (conf->egress.rate_bits)
		append_iface(c, &ifb);
	return r;
}

/* Decodes the configuration for ADD and CHECK, which need the result of earlier plugins. */
static int decode(struct call *c, struct cni_bandwidth *ret, struct err *err)
{
	int r = cni_bandwidth_conf(c->root, ret, err);

	if (r < 0)
		return r;
	r = cni_decode_prev(c->root, c->arena, &c->conf, err);
	if (r < 0)
		return err_wrap(err, r, "could not parse prevResult");
	return c->conf.has_prev ? 0 : err_set(err, -EINVAL, "must be called as chained plugin");
}

static int bandwidth_add(struct call *c, struct cni_result *ret)
{
	struct pod *p = arena_new(c->arena, struct pod);
	struct cni_bandwidth conf;
	struct err err = {0};
	int r;

	r = decode(c, &conf, &err);
	if (r == 0 && (conf.ingress.rate_bits || conf.egress.rate_bits)) {
		r = pod_open(p, &err);
		if (r == 0)
			r = limit(c, p, &conf, &err);
		pod_close(p);
	}
	if (r < 0)
		return call_fail(c, &err);
	*ret = c->conf.prev;
	return 0;
}

/* ---- the other verbs ---- */

static int bandwidth_del(struct call *c)
{
	struct pod *p = arena_new(c->arena, struct pod);
	struct bandwidth_ifb ifb;
	struct err err = {0};
	int r;

	bandwidth_ifb(c->conf.name, c->env.container_id, &ifb);
	r = pod_open(p, &err);
	if (r == 0)
		r = clear(&p->host, 0, ifb.name, &err);
	pod_close(p);
	return r < 0 ? call_fail(c, &err) : 0;
}

struct search {
	uint32_t ifindex;
	bool found;
	struct nl_shaper shaper;
};

static int on_qdisc(void *arg, const struct nl_msg *m)
{
	struct search *s = arg;
	struct nl_shaper shaper;

	if (nl_shaper_decode(m, &shaper) == 0 && shaper.ifindex == s->ifindex) {
		s->shaper = shaper;
		s->found = true;
	}
	return 0;
}

static int check_limit(struct nlsock *s, uint32_t ifindex, const struct cni_bandwidth_limit *l,
		       struct err *err)
{
	const struct shaper want = bandwidth_shaper(l->rate_bits, l->burst_bits);
	struct search have = {.ifindex = ifindex};
	struct nl_buf b = NL_REQUEST;
	int r;

	if (!l->rate_bits)
		return 0;
	/* Accepts an interrupted dump, because the pod's interfaces do not change meanwhile. */
	nl_shaper_dump(&b, nlsock_seq(s));
	r = nlsock_dump(s, &b, on_qdisc, &have, err);
	if (r < 0)
		return r;
	if (!have.found)
		return err_set(err, -ENOENT, "Failed to find qdisc");
	if (have.shaper.shaper.rate_bytes != want.rate_bytes)
		return err_set(err, -EINVAL, "Rate doesn't match");
	if (have.shaper.shaper.queue_bytes != want.queue_bytes)
		return err_set(err, -EINVAL, "Limit doesn't match");
	if (!bandwidth_same_burst(&want, have.shaper.burst_ticks))
		return err_set(err, -EINVAL, "Buffer doesn't match");
	return 0;
}

static int check(struct call *c, struct pod *p, const struct cni_bandwidth *conf, struct err *err)
{
	struct nl_link veth = {0}, link = {0};
	struct bandwidth_ifb ifb;
	int r;

	r = find_veth(c, p, &veth, err);
	if (r == 0)
		r = check_limit(&p->host, veth.ifindex, &conf->ingress, err);
	if (r < 0 || !conf->egress.rate_bits)
		return r;
	bandwidth_ifb(c->conf.name, c->env.container_id, &ifb);
	r = pod_link(&p->host, 0, ifb.name, &link, err);
	if (r == POD_NO_LINK)
		return err_set(err, -ENODEV, "get ifb device: there is no %s", ifb.name);
	return r < 0 ? r : check_limit(&p->host, link.ifindex, &conf->egress, err);
}

static int bandwidth_check(struct call *c)
{
	struct pod *p = arena_new(c->arena, struct pod);
	struct cni_bandwidth conf;
	struct err err = {0};
	int r;

	r = decode(c, &conf, &err);
	if (r == 0)
		r = pod_open(p, &err);
	if (r < 0)
		return call_fail(c, &err);
	r = check(c, p, &conf, &err);
	pod_close(p);
	return r < 0 ? call_fail(c, &err) : 0;
}

/* ---- GC ---- */

struct sweep {
	struct call *c;
	const struct cni_attachment *valid;
	size_t n_valid;
	const char **gone; /* names of ifbs to delete */
	size_t n, room;
};

static bool is_valid(const struct sweep *w, const char *name)
{
	struct bandwidth_ifb ifb;

	for (size_t i = 0; i < w->n_valid; i++) {
		bandwidth_ifb(w->c->conf.name, w->valid[i].container_id, &ifb);
		if (strcmp(ifb.name, name) == 0)
			return true;
	}
	return false;
}

static int on_ifb(void *arg, const struct nl_msg *m)
{
	struct sweep *w = arg;
	struct nl_link link;

	if (nl_link_decode(m, &link) != 0 ||
	    strncmp(link.name, BANDWIDTH_IFB_PREFIX, strlen(BANDWIDTH_IFB_PREFIX)) != 0 ||
	    !cni_plan_is_of(w->c->conf.name, link.alias) || is_valid(w, link.name))
		return 0;
	w->gone = arena_room(w->c->arena, w->gone, w->n, &w->room, sizeof(*w->gone));
	w->gone[w->n++] = arena_printf(w->c->arena, "%s", link.name);
	return 0;
}

static int bandwidth_gc(struct call *c)
{
	struct pod *p = arena_new(c->arena, struct pod);
	struct sweep w = {.c = c};
	struct cni_attachment *valid;
	struct nl_buf b = NL_REQUEST;
	struct err err = {0};
	bool known = false;
	int r, worst;

	r = cni_decode_attachments(c->root, c->arena, &valid, &w.n_valid, &known, &err);
	if (r < 0 || !known)
		return r < 0 ? call_fail(c, &err) : 0;
	w.valid = valid;
	r = pod_open(p, &err);
	if (r == 0) {
		/* An interrupted dump may miss an ifb, which the next GC then finds. */
		nl_shaper_dump_ifbs(&b, nlsock_seq(&p->host));
		r = nlsock_dump(&p->host, &b, on_ifb, &w, &err);
	}
	worst = MIN(r, 0);
	for (size_t i = 0; i < w.n; i++) {
		r = clear(&p->host, 0, w.gone[i], &err);
		worst = MIN(worst, r);
	}
	pod_close(p);
	return worst < 0 ? call_fail(c, &err) : 0;
}

const struct cni_plugin bandwidth_plugin = {
	.add = bandwidth_add,
	.del = bandwidth_del,
	.check = bandwidth_check,
	.gc = bandwidth_gc,
};
