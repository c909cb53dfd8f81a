/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out a plan (core/cni/plan.h). */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "cni/admit.h"
#include "cni/big_tcp.h"
#include "cni/call.h"
#include "cni/pod.h"
#include "cni/spoof.h"
#include "model/port.h"
#include "os/file.h"
#include "wire/nl/port.h"

#define BATCH_BYTES 8192

struct run {
	struct pod *p;
	const struct cni_plan *plan;
	const struct pod_names *names;
	/* Ops in the pod are sent as one batch. */
	struct nl_buf batch;
	uint8_t bytes[BATCH_BYTES];
	uint32_t first_seq;
	size_t first_op;
	struct err *err;
	int code; /* the error of the batch's first failed op */
};

static void describe(const struct cni_op *op, char buf[CNI_PLAN_ALIAS_SIZE])
{
	struct text t = {.buf = buf, .size_bytes = CNI_PLAN_ALIAS_SIZE};

	cni_op_format(op, &t);
}

static void on_failure(void *arg, const struct nl_ack *ack)
{
	char what[CNI_PLAN_ALIAS_SIZE] = "batch";
	struct run *r = arg;
	size_t i = r->first_op + (ack->seq - r->first_seq);

	if (r->code < 0)
		return;
	if (i < r->plan->n)
		describe(&r->plan->ops[i], what);
	r->code = pod_explain(ack->code, ack, what, r->err);
}

static int flush(struct run *r)
{
	int rc;

	if (r->batch.len == 0)
		return 0;
	rc = nlsock_batch(&r->p->inside, &r->batch, on_failure, r, r->err);
	r->batch.len = 0;
	return rc < 0 ? rc : r->code;
}

static bool encode_inside(struct run *r, const struct cni_op *op, uint32_t seq)
{
	const uint32_t ifindex = r->p->index[CNI_PLAN_POD];

	switch (op->type) {
	case CNI_OP_ARP_NOTIFY:
		return nl_pod_set_arp_notify(&r->batch, ifindex, seq);
	case CNI_OP_ADDR_ADD:
		return nl_pod_add_addr(&r->batch, ifindex, &op->cidr, op->no_prefix_route, op->dad,
				       seq);
	case CNI_OP_UP:
		return nl_pod_set_up(&r->batch, ifindex, true, seq);
	case CNI_OP_ROUTE:
		return nl_pod_add_route(&r->batch, ifindex, &op->route, seq);
	case CNI_OP_BRIDGE_ADD:
	case CNI_OP_BRIDGE_SET:
	case CNI_OP_ADDR_DEL:
	case CNI_OP_SYSCTL:
	case CNI_OP_VETH:
	case CNI_OP_PORT:
	case CNI_OP_GATEWAY:
	case CNI_OP_VLAN_DEL:
	case CNI_OP_VLAN_ADD:
	case CNI_OP_MAC_CHECK:
	case CNI_OP__COUNT:
		break;
	}
	assert(!"an op of the pod");
	return false;
}

/* Adds op i to the batch. If the op does not fit, the batch is sent first. A batch has only
 * consecutive ops, so that the sequence number of an error identifies the op. */
static int append(struct run *r, size_t i)
{
	const struct cni_op *op = &r->plan->ops[i];
	uint32_t seq = nlsock_seq(&r->p->inside);
	int rc;

	if (r->batch.len > 0 && encode_inside(r, op, seq))
		return 0;
	rc = flush(r);
	if (rc < 0)
		return rc;
	r->first_seq = seq;
	r->first_op = i;
	return encode_inside(r, op, seq) ? 0 : err_set(r->err, -EMSGSIZE, "request too large");
}

static int write_sysctl(const struct cni_op *op, struct err *err)
{
	char path[96], now[16];
	size_t n;
	int r;

	snprintf(path, sizeof(path), "/proc/sys/%s", op->path);
	if (op->must == CNI_OP_TRY) {
		file_write(path, op->value, NULL);
		return 0;
	}
	r = file_read(path, now, sizeof(now), err);
	if (r < 0)
		return op->must == CNI_OP_MUST ? r : 0;
	n = strlen(op->value);
	if (strncmp(now, op->value, n) == 0 && strcmp(now + n, "\n") == 0)
		return 0;
	return file_write(path, op->value, err);
}

static int add_bridge(struct run *r, const struct cni_op *op)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_link link = {0};
	bool fits;
	int rc;

	fits = nl_pod_add_bridge(&b, r->names->bridge, op->mtu_bytes, &op->mac, op->filter_vlans,
				 nlsock_seq(&r->p->host));
	rc = pod_request(&r->p->host, &b, fits, r->names->bridge, r->err);
	if (rc == -EOPNOTSUPP && op->filter_vlans)
		return err_set(r->err, rc,
			       "could not add bridge %s: this kernel's bridges have no VLANs "
			       "(CONFIG_BRIDGE_VLAN_FILTERING)",
			       r->names->bridge);
	/* Ignores EEXIST, which means that a parallel ADD has created the bridge. */
	if (rc < 0 && rc != -EEXIST)
		return err_wrap(r->err, rc, "could not add bridge");
	rc = pod_link(&r->p->host, 0, r->names->bridge, &link, r->err);
	if (rc != 0)
		return err_set(r->err, -ENODEV, "bridge %s was deleted meanwhile",
			       r->names->bridge);
	r->p->index[CNI_PLAN_BRIDGE] = link.ifindex;
	return 0;
}

/* Creates the VLAN gateway's veth pair, and attaches it to the bridge. The pair may already exist:
 * from a parallel ADD, from a killed ADD, or from before the bridge was recreated. */
static int add_gateway(struct run *r, const struct cni_op *op)
{
	const uint32_t bridge = r->p->index[CNI_PLAN_BRIDGE];
	const struct nl_pod_veth veth = {
		.host_name = r->names->gateway_port,
		.pod_name = r->names->gateway,
		.host_mac = op->mac,
		.pod_mac = op->peer_mac,
		.mtu_bytes = op->mtu_bytes,
		.master = bridge,
		.netns_fd = -1,
	};
	struct nlsock *s = &r->p->host;
	struct nl_buf b = NL_REQUEST;
	struct nl_link link = {0};
	int rc;

	rc = pod_request(s, &b, nl_pod_add_veth(&b, &veth, nlsock_seq(s)), r->names->gateway,
			 r->err);
	if (rc == 0 || rc == -EEXIST)
		rc = pod_link(s, 0, r->names->gateway, &link, r->err);
	if (rc == POD_NO_LINK)
		rc = err_set(r->err, -EEXIST, "%s: another interface has this name",
			     r->names->gateway_port);
	if (rc == 0) {
		b.len = 0;
		rc = pod_request(s, &b, nl_port_attach(&b, link.peer, bridge, nlsock_seq(s)),
				 r->names->gateway_port, r->err);
	}
	if (rc < 0)
		return err_wrap(r->err, rc, "failed to create vlan interface");
	r->p->index[CNI_PLAN_GATEWAY] = link.ifindex;
	r->p->index[CNI_PLAN_GATEWAY_PORT] = link.peer;
	return 0;
}

/* Finds out whether the name of the pod's end or of the host's end is taken, after the kernel has
 * refused a veth pair with EEXIST. */
static int whose_name(struct run *r)
{
	struct nl_link link;
	int rc;

	rc = pod_enter(r->p, r->err);
	if (rc == 0)
		rc = pod_link(&r->p->inside, 0, r->names->ifname, &link, r->err);
	if (rc == POD_NO_LINK) {
		rc = pod_leave(r->p, r->err);
		return rc < 0 ? rc : POD_NAME_TAKEN;
	}
	if (rc < 0)
		return rc;
	return err_set(r->err, -EEXIST,
		       "container veth name (\"%s\") peer provided (\"%s\") already exists",
		       r->names->ifname, r->names->host);
}

static int add_veth(struct run *r, const struct cni_op *op)
{
	const uint32_t bridge = r->p->index[CNI_PLAN_BRIDGE];
	const struct nl_pod_veth veth = {
		.host_name = r->names->host,
		.pod_name = r->names->ifname,
		.host_mac = op->mac,
		.pod_mac = op->peer_mac,
		.mtu_bytes = op->mtu_bytes,
		.master = bridge,
		.netns_fd = r->p->netns_fd,
		.gso = r->p->inherits_big_tcp ? big_tcp_sizes(&r->p->host, bridge)
					      : (struct nl_gso_sizes){0},
	};
	struct nl_buf b = NL_REQUEST;
	const uint32_t seq = nlsock_seq(&r->p->host);
	struct nl_link *made = &r->p->made;
	struct nl_ack ack;
	int rc;

	if (!nl_pod_add_veth(&b, &veth, seq))
		return err_set(r->err, -EMSGSIZE, "failed to make veth pair");
	rc = pod_create(&r->p->host, &b, seq, made, &ack);
	if (rc == -EEXIST)
		return whose_name(r);
	if (rc < 0)
		return pod_explain(rc, &ack, "failed to make veth pair", r->err);
	r->p->created = true;
	big_tcp_set_bridge(&r->p->host, bridge, veth.gso);
	/* Looks the new interface up if the kernel's reply did not contain it, as is the case
	 * before Linux 6.2. */
	rc = made->ifindex ? 0 : pod_link(&r->p->host, 0, r->names->host, made, r->err);
	if (rc != 0)
		return rc < 0 ? rc
			      : err_set(r->err, -ENODEV, "%s was deleted meanwhile",
					r->names->host);
	r->p->index[CNI_PLAN_HOST] = made->ifindex;
	r->p->index[CNI_PLAN_POD] = made->peer;
	return 0;
}

/* Writes the request that sets the alias and the bridge port flags of the veth's end on the
 * host. */
static bool encode_port(struct run *r, struct nl_buf *b, const struct cni_op *op, uint32_t seq)
{
	const struct port port = {
		.place = PORT_ON,
		.hairpin = op->hairpin,
		.isolated = op->isolated,
	};
	char alias[PORT_ALIAS_SIZE] = "";
	struct text t = TEXT(alias);

	text_add(&t, "%s%s", r->names->alias, op->routed ? PORT_ROUTED : "");
	if (r->names->bridge)
		port_mark(&port, r->names->bridge, &t);
	if (op->has_vlans)
		text_add(&t, "%s", PORT_VLANS);
	return nl_pod_set_port(b, r->p->index[op->link], t.cut ? r->names->alias : alias,
			       op->hairpin, op->isolated, seq);
}

/* Writes the netlink request for an op on the host that needs only a single request. */
static bool encode_on_host(struct run *r, const struct cni_op *op, struct nl_buf *b, uint32_t seq)
{
	const uint32_t ifindex = r->p->index[op->link];

	switch (op->type) {
	case CNI_OP_BRIDGE_SET:
		return nl_pod_set_bridge(b, ifindex, op->promisc, &op->mac, seq);
	case CNI_OP_ADDR_DEL:
		return nl_pod_del_addr(b, ifindex, &op->cidr, seq);
	case CNI_OP_ADDR_ADD:
		return nl_pod_add_addr(b, ifindex, &op->cidr, op->no_prefix_route, op->dad, seq);
	case CNI_OP_PORT:
		return encode_port(r, b, op, seq);
	case CNI_OP_VLAN_DEL:
		return nl_port_del_vlans(b, ifindex, &op->vlans, seq);
	case CNI_OP_VLAN_ADD:
		return nl_port_add_vlans(b, ifindex, &op->vlans, seq);
	case CNI_OP_UP:
		return nl_pod_set_up(b, ifindex, true, seq);
	case CNI_OP_ROUTE:
		return nl_pod_add_route(b, ifindex, &op->route, seq);
	case CNI_OP_BRIDGE_ADD:
	case CNI_OP_VETH:
	case CNI_OP_GATEWAY:
	case CNI_OP_SYSCTL:
	case CNI_OP_MAC_CHECK:
	case CNI_OP_ARP_NOTIFY:
	case CNI_OP__COUNT:
		break;
	}
	assert(!"an op of the host with one request");
	return false;
}

static int run_on_host(struct run *r, const struct cni_op *op)
{
	struct nlsock *s = &r->p->host;
	struct nl_buf b = NL_REQUEST;
	char what[CNI_PLAN_ALIAS_SIZE];
	int rc;

	if (op->type == CNI_OP_BRIDGE_ADD)
		return add_bridge(r, op);
	if (op->type == CNI_OP_VETH)
		return add_veth(r, op);
	if (op->type == CNI_OP_GATEWAY)
		return add_gateway(r, op);
	if (op->type == CNI_OP_SYSCTL)
		return write_sysctl(op, r->err);
	if (op->type == CNI_OP_MAC_CHECK)
		return spoof_add(r->names->owner, r->names->host, &op->mac, r->plan->a, r->err);
	describe(op, what);
	rc = pod_request(s, &b, encode_on_host(r, op, &b, nlsock_seq(s)), what, r->err);
	/* Ignores the error if a parallel call has already added or deleted the same address on the
	 * bridge. */
	if ((op->type == CNI_OP_ADDR_ADD && rc == -EEXIST) ||
	    (op->type == CNI_OP_ADDR_DEL && rc == -EADDRNOTAVAIL))
		rc = 0;
	return rc;
}

int pod_run(struct pod *p, const struct cni_plan *plan, const struct pod_names *names,
	    struct err *err)
{
	struct run r = {.p = p, .plan = plan, .names = names, .err = err};
	int rc = 0;

	r.batch = NL_BUF(r.bytes);
	for (size_t i = 0; rc == 0 && i < plan->n; i++) {
		const struct cni_op *op = &plan->ops[i];

		if (call_stopped())
			return err_set(err, -EINTR, "stopped by a signal");
		if (op->link == CNI_PLAN_POD && p->created && p->host_fd < 0)
			admit_ask(names->admit, names->host, &plan->result);
		if (op->link == CNI_PLAN_POD)
			rc = pod_enter(p, err);
		if (rc < 0)
			return rc;
		if (op->link != CNI_PLAN_POD)
			rc = run_on_host(&r, op);
		else if (op->type != CNI_OP_SYSCTL)
			rc = append(&r, i);
		else if ((rc = flush(&r)) == 0)
			rc = write_sysctl(op, err);
	}
	return rc != 0 ? rc : flush(&r);
}
