/* SPDX-License-Identifier: Apache-2.0 */
/* Dumps and changes links. Links are changed one at a time, because other objects need the index of
 * a new link. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "os/kernel/kinds.h"
#include "os/kernel/module.h"
#include "os/kernel/offload.h"
#include "os/kernel/port_user.h"
#include "os/kernel/tun.h"

/* Reports our earlier bridge (DEV_SPARE) to the dump if that bridge has our alias. The CNI
 * configuration now names another bridge. */
static int dump_spare(struct kernel_dump *d, struct err *err)
{
	struct link spare = d->os->link[DEV_SPARE].link;

	if (!d->os->link[DEV_SPARE].ifindex || spare.kind != LINK_BRIDGE ||
	    strcmp(spare.alias, d->os->names.link_alias) != 0)
		return 0;
	if (kernel_port_any(d->os, d->os->link[DEV_SPARE].ifindex, &spare.has_ports, err) < 0)
		return -EAGAIN;
	kinds_feed(d, &spare);
	return 0;
}

int kinds_link_dump(struct kernel_dump *d, struct err *err)
{
	struct link link;
	int r;

	for (enum dev dev = DEV_OVERLAY; dev <= DEV_BRIDGE; dev++) {
		const struct nl_role *l = &d->os->link[dev];

		if (!d->what->peek)
			d->os->seen[dev] = *l;
		if (!l->ifindex)
			continue;
		link = l->link;
		if (link.kind == LINK_VXLAN)
			link.sums = offload_is_on(link.name) ? LINK_SUMS_CARD : LINK_SUMS_SOFTWARE;
		if (link.kind == LINK_TUN)
			tun_describe(l->ifindex, &link);
		r = link.kind == LINK_WIREGUARD ? kinds_wg_link_read(d->os, &link, err) : 0;
		if (r < 0 && r != -ENODEV)
			return r;
		if (r == 0)
			kinds_feed(d, &link);
	}
	return dump_spare(d, err);
}

static int request(struct os *os, struct nl_buf *b, int encoded, struct nl_ack *ret_ack)
{
	*ret_ack = (struct nl_ack){.code = encoded};
	return encoded < 0 ? encoded : nlsock_request(&os->request, b, NULL, NULL, ret_ack);
}

static int change_link(struct os *os, const struct link *l, const struct link *old,
		       struct nl_ack *ret_ack)
{
	struct nl_buf b = kernel_tx(os);
	uint32_t ifindex = os->map.dev[l->dev].ifindex;

	return request(os, &b, nl_link_set(&b, l, old, ifindex, nlsock_seq(&os->request)), ret_ack);
}

/* Gives a new link our alias, and sets the link up. */
static int finish_link(struct os *os, const struct link *l, const struct link *old,
		       struct nl_ack *ret_ack, struct err *err)
{
	int r = kernel_roles(os, err);

	if (r == 0 && l->kind == LINK_WIREGUARD)
		r = kinds_wg_link_set(os, l, NULL, ret_ack);
	return r < 0 ? r : change_link(os, l, old, ret_ack);
}

static int create_link(struct os *os, const struct link *l, struct nl_ack *ret_ack, struct err *err)
{
	struct nl_buf b = kernel_tx(os);
	int r;

	r = request(os, &b, nl_link_create(&b, l, &os->map, nlsock_seq(&os->request)), ret_ack);
	if (r == -ENODEV && ret_ack->seq == 0)
		snprintf(ret_ack->text, sizeof(ret_ack->text),
			 "its lower interface does not exist");
	return r < 0 ? r : finish_link(os, l, NULL, ret_ack, err);
}

static int delete_link(struct os *os, const struct link *l, struct nl_ack *ret_ack)
{
	struct nl_buf b = kernel_tx(os);

	if (os->map.dev[l->dev].ifindex == 0)
		return 0;
	return request(os, &b,
		       nl_link_del(&b, os->map.dev[l->dev].ifindex, nlsock_seq(&os->request)),
		       ret_ack);
}

/* Creates a TUN interface. An existing interface with the same role is deleted first. */
static int make_tun(struct os *os, const struct link *l, struct text *why, struct nl_ack *ret_ack,
		    struct err *err)
{
	struct link made = {.kind = LINK_TUN};
	int r = tun_bind(l, why);

	if (r < 0)
		return r;
	delete_link(os, l, ret_ack); /* frees the name */
	*ret_ack = (struct nl_ack){0};
	r = tun_create(l, r, why);
	memcpy(made.name, l->name, sizeof(made.name));
	return r < 0 ? r : finish_link(os, l, &made, ret_ack, err);
}

static int set_link(struct os *os, const struct op *op, struct nl_ack *ret_ack)
{
	const struct link *l = op->object.link, *old = op->old.link;
	struct link down = *old;
	int r;

	if (os->map.dev[l->dev].ifindex == 0)
		return -ENODEV;
	r = l->sums && l->sums != old->sums ? offload_set(l->name, l->sums == LINK_SUMS_CARD) : 0;
	if (r == 0 && l->kind == LINK_WIREGUARD)
		r = kinds_wg_link_set(os, l, old, ret_ack);
	if (r == 0)
		r = change_link(os, l, old, ret_ack);
	if (r != -EBUSY || strcmp(l->name, old->name) == 0)
		return r;
	/* Sets the link down first, because before Linux 6.2 only a link that is down can be
	 * renamed. */
	down.up = false;
	r = change_link(os, &down, old, ret_ack);
	return r < 0 ? r : change_link(os, l, &down, ret_ack);
}

/* Records a failed link op. The kernel reports only that the UDP port is in use, or that the kind
 * of link is not supported. So this function adds who uses the port, or which module is missing. */
static void fail_link(struct kernel_apply *run, size_t i, int code, const char *words)
{
	const struct link *l = run->plan->ops[i].object.link;
	const enum op_verb verb = run->plan->ops[i].verb;
	struct nl_buf b = kernel_tx(run->os);
	char who[OP_WHY_SIZE] = "";

	if (code == -EOPNOTSUPP && (verb == OP_ADD || verb == OP_RECREATE))
		module_missing(link_kind_names[l->kind], &TEXT(who));
	else if (code == -EADDRINUSE || (code == -EEXIST && l->kind == LINK_VXLAN))
		port_user_name(&run->os->request, &b, &run->os->map, l, "/proc", &TEXT(who));
	else if (l->kind == LINK_IPIP && code == -EEXIST)
		text_add(&TEXT(who),
			 "another ipip interface takes all packets to this address. Find it with: "
			 "ip tunnel | grep 'remote any'. Then delete it, or give it a remote "
			 "address");
	kinds_fail(run, i, code, who[0] ? who : words);
}

int kinds_link_apply(struct kernel_apply *run, size_t i, size_t end, struct err *err)
{
	const struct op *op = &run->plan->ops[i];
	const struct link *l = op->object.link;
	struct nl_ack ack = {0};
	char why[OP_WHY_SIZE] = "";
	int r = 0;

	(void)end;
	switch (op->verb) {
	case OP_ADD:
	case OP_RECREATE:
		if (l->kind == LINK_TUN) {
			r = make_tun(run->os, l, &TEXT(why), &ack, err);
			break;
		}
		if (op->verb == OP_RECREATE)
			r = delete_link(run->os, l, &ack);
		if (r == 0 || r == -ENODEV)
			r = create_link(run->os, l, &ack, err);
		break;
	case OP_SET:
		r = set_link(run->os, op, &ack);
		break;
	case OP_DEL:
		r = delete_link(run->os, l, &ack);
		break;
	case OP__COUNT:
		assert(!"verb");
	}
	if (r < 0)
		fail_link(run, i, r, why[0] ? why : ack.text);
	r = kernel_roles(run->os, err);
	run->os->seen[l->dev] = run->os->link[l->dev];
	return r < 0 ? r : 1;
}
