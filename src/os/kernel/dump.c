/* SPDX-License-Identifier: Apache-2.0 */
#include <errno.h>
#include <string.h>

#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/impl.h"
#include "os/kernel/legacy.h"
#include "os/kernel/offload.h"
#include "os/subnet_env.h"

struct dump {
	struct os *os;
	const struct os_dump *what;
	enum object_kind kind; /* of the list that is being read */
	bool flannel_firewall; /* a table or chain of flannel's was found */
};

static void feed(struct dump *d, enum object_kind kind, const void *value)
{
	d->what->fn(d->what->arg, &(struct object){.kind = kind, .any = value});
}

static int on_message(void *arg, const struct nl_msg *m)
{
	struct dump *d = arg;
	struct nl_ours ours = kernel_ours(d->os);
	struct nl_object o;
	int r = nl_rt_decode(m, &ours, &o);

	if (r < 0 || r == NL_NOT_OURS)
		return MIN(r, 0);
	if (o.object.kind == d->kind)
		d->what->fn(d->what->arg, &o.object);
	return 0;
}

/* The kernel reports if a list of addresses changed while it was read. Then it is read again. */
static int dump_rt(struct dump *d, enum object_kind kind, uint32_t ifindex, bool v6,
		   struct err *err)
{
	int r = NLSOCK_INTERRUPTED;

	d->kind = kind;
	for (unsigned i = 0; r == NLSOCK_INTERRUPTED && i < LIMIT_DUMP_TRIES; i++) {
		struct nl_buf b = kernel_tx(d->os);

		nl_rt_dump(&b, kind, ifindex, v6, nlsock_seq(&d->os->request));
		r = nlsock_dump(&d->os->request, &b, on_message, d, err);
	}
	if (r == NLSOCK_INTERRUPTED)
		return err_set(err, -EAGAIN, "%s list keeps changing while it is read",
			       object_kind_names[kind]);
	return r < 0 ? err_wrap(err, r, "cannot list %s", object_kind_names[kind]) : 0;
}

/* One dump per VXLAN link: the kernel then leaves out other links, which may have thousands. */
static int dump_neigh(struct dump *d, enum object_kind kind, struct err *err)
{
	static const enum dev devs[] = {DEV_OVERLAY, DEV_OVERLAY6};

	int r = 0;

	for (size_t i = 0; i < ARRAY_SIZE(devs) && r == 0; i++) {
		uint32_t ifindex = d->os->map.dev[devs[i]].ifindex;

		if (ifindex)
			r = dump_rt(d, kind, ifindex, false, err);
	}
	return r == -ENODEV ? 0 : r; /* the link was deleted meanwhile, with its entries */
}

/* ---- all that is not a dump of rtnetlink ---- */

/* A bridge that we no longer need, if it is ours. */
static int dump_spare(struct dump *d, struct err *err)
{
	struct link spare = d->os->link[DEV_SPARE].link;

	if (!d->os->link[DEV_SPARE].ifindex || spare.kind != LINK_BRIDGE ||
	    strcmp(spare.alias, d->os->names.link_alias) != 0)
		return 0;
	if (kernel_port_any(d->os, d->os->link[DEV_SPARE].ifindex, &spare.has_ports, err) < 0)
		return -EAGAIN;
	feed(d, OBJECT_LINK, &spare);
	return 0;
}

static int dump_links(struct dump *d, struct err *err)
{
	static const enum dev devs[] = {DEV_OVERLAY, DEV_OVERLAY6, DEV_BRIDGE};

	struct link link;

	for (size_t i = 0; i < ARRAY_SIZE(devs); i++) {
		const struct nl_role *l = &d->os->link[devs[i]];

		if (!d->what->peek)
			d->os->seen[devs[i]] = *l;
		if (!l->ifindex)
			continue;
		link = l->link;
		if (link.kind == LINK_VXLAN)
			link.sums = offload_is_on(link.name) ? LINK_SUMS_CARD : LINK_SUMS_SOFTWARE;
		feed(d, OBJECT_LINK, &link);
	}
	return dump_spare(d, err);
}

static int dump_sysctls(struct dump *d)
{
	for (size_t i = 0; i < d->os->names.n_sysctls; i++) {
		struct sysctl s = d->os->names.sysctls[i];
		char path[FILE_PATH_SIZE];

		kernel_sysctl_path(d->os, s.path, path);
		if (file_read(path, s.value, sizeof(s.value), NULL) < 0)
			s.value[0] = '\0';
		s.value[strcspn(s.value, "\n")] = '\0';
		feed(d, OBJECT_SYSCTL, &s);
	}
	return 0;
}

/* A file that cannot be read counts as missing: the attempt to write it then tells the reason. */
static int dump_envfile(struct dump *d)
{
	struct envfile e = {0};

	if (!d->os->names.envfile_path)
		return 0;
	filewatch_arm(&d->os->envfile, d->os->names.envfile_path);
	if (subnet_env_read(d->os->names.envfile_path, &TEXT(e.text)) == 0)
		feed(d, OBJECT_ENVFILE, &e);
	return 0;
}

static void on_firewall(void *arg, const struct object *o)
{
	struct dump *d = arg;

	d->flannel_firewall |= o->kind == OBJECT_FW_TABLE
				       ? fw_is_flannel_table(o->fw_table->family, o->fw_table->name)
				       : o->fw_chain->owner == FW_OWNER_FLANNEL;
	d->what->fn(d->what->arg, o);
}

static int dump_firewall(struct dump *d, enum object_kind kind, struct err *err)
{
	int r = nft_dump(d->os->nft, &d->os->names, OBJECT_BIT(kind), on_firewall, d, err);

	if (r == 0 && kind == OBJECT_FW_CHAIN)
		legacy_dump("/proc", d->what->fn, d->what->arg);
	return r;
}

static int dump_kind(struct dump *d, enum object_kind kind, struct err *err)
{
	int r;

	switch (kind) {
	case OBJECT_LINK:
		return dump_links(d, err);
	case OBJECT_SYSCTL:
		return dump_sysctls(d);
	case OBJECT_PORT:
		return kernel_port_dump(d->os, d->what, err);
	case OBJECT_ADDR:
		return dump_rt(d, kind, 0, false, err);
	case OBJECT_NEIGH:
	case OBJECT_FDB:
		return dump_neigh(d, kind, err);
	case OBJECT_ROUTE:
		r = dump_rt(d, kind, 0, false, err);
		return r == 0 && cidr_is_set(&d->os->names.networks[IPV6])
			       ? dump_rt(d, kind, 0, true, err)
			       : r;
	case OBJECT_FW_TABLE:
	case OBJECT_FW_CHAIN:
		return dump_firewall(d, kind, err);
	case OBJECT_GUARD_PEER:
	case OBJECT_GUARD:
		return nft_dump(d->os->nft, &d->os->names, OBJECT_BIT(kind), d->what->fn,
				d->what->arg, err);
	case OBJECT_ENVFILE:
		return dump_envfile(d);
	case OBJECT__COUNT:
		break;
	}
	assert(!"kind");
	return 0;
}

int kernel_dump(struct os *os, const struct os_dump *what, struct os_taken *ret_taken,
		struct err *err)
{
	struct dump d = {.os = os, .what = what};
	int r = kernel_roles(os, err);

	for (enum object_kind k = 0; k < OBJECT__COUNT && r == 0; k++) {
		if (what->kinds & OBJECT_BIT(k))
			r = dump_kind(&d, k, err);
	}
	if (r < 0)
		return r;
	if (what->kinds & (OBJECT_BIT(OBJECT_FW_TABLE) | OBJECT_BIT(OBJECT_FW_CHAIN)))
		flanneld_look(&os->flanneld, "/proc", d.flannel_firewall, clock_ms());
	*ret_taken = (struct os_taken){os->flanneld.who};
	if (os->names.masquerades && (what->kinds & OBJECT_BIT(OBJECT_FW_CHAIN))) {
		os->exemptions = *nft_exemptions(os->nft);
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			legacy_exemptions("/proc", &os->names.networks[v6], &os->exemptions);
		ret_taken->exemptions = &os->exemptions;
	}
	return 0;
}
