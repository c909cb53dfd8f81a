/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin host-device: moves an interface of the host into the pod, and back at DEL.
 *
 * A pod can give its interface any name and alias, so a file on the host records the original
 * state. ADD writes the file before it moves the interface, and DEL removes the file at the end.
 * With the file, DEL finds the interface wherever a killed call or the kernel has left the
 * interface. When a namespace ends, the kernel returns a physical device to the host under the name
 * that the device had in the pod. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cni/delegate.h"
#include "cni/link/attach.h"
#include "cni/link/check.h"
#include "cni/plugins.h"
#include "os/file.h"
#include "wire/cni/device.h"
#include "wire/cni/links.h"

/* The directory of the files that record each device's original state. It is in /run because a
 * reboot returns all devices to the host. */
#define DIR_OF_RECORDS "/run/cni/host-device"
#define PCI	       "/sys/bus/pci/devices"
#define AUXILIARY      "/sys/bus/auxiliary/devices"
#define LIMIT_RECORD   4096

/* Returns the path of the file that records the device's original state. The file name joins
 * network, container and interface with colons, which none of these names can contain. */
static const char *record_path(const struct attach *x)
{
	return arena_printf(x->c->arena, DIR_OF_RECORDS "/%s:%s:%s", x->owner.network,
			    x->owner.container_id, x->owner.ifname);
}

/* ---- finding the device that is configured ---- */

/* Returns the name of the first interface in a sysfs directory, or NULL if there is none. */
static const char *first_in(const char *dir, struct arena *a)
{
	const char *name = NULL;
	DIR *d = opendir(dir);

	for (struct dirent *e; d && !name && (e = readdir(d));) {
		if (e->d_name[0] != '.')
			name = arena_strdup(a, e->d_name);
	}
	if (d)
		closedir(d);
	return name;
}

/* Returns the first interface of a PCI device. For a virtio device, sysfs has the interfaces one
 * directory further down. */
static const char *first_of_pci(const char *id, struct arena *a)
{
	const char *dir = arena_printf(a, PCI "/%s", id);
	const char *name = first_in(arena_printf(a, "%s/net", dir), a);
	DIR *d = name ? NULL : opendir(dir);

	for (struct dirent *e; d && !name && (e = readdir(d));) {
		if (strncmp(e->d_name, "virtio", 6) == 0)
			name = first_in(arena_printf(a, "%s/%s/net", dir, e->d_name), a);
	}
	if (d)
		closedir(d);
	return name;
}

/* Returns whether a userspace driver, as for DPDK, has taken the PCI device. Such a device has no
 * network interface. */
static bool is_userspace(const char *pci_id, struct arena *a)
{
	static const char *const drivers[] = {"vfio-pci", "uio_pci_generic", "igb_uio"};
	char target[PATH_MAX] = "";
	const char *name;

	if (!*pci_id ||
	    readlink(arena_printf(a, PCI "/%s/driver", pci_id), target, sizeof(target) - 1) < 0)
		return false;
	name = strrchr(target, '/') ? strrchr(target, '/') + 1 : target;
	for (size_t i = 0; i < ARRAY_SIZE(drivers); i++) {
		if (strcmp(name, drivers[i]) == 0)
			return true;
	}
	return false;
}

static int find_by_mac(struct attach *x, const struct mac *mac, struct nl_link *ret,
		       struct err *err)
{
	struct nl_link *links;
	size_t n;
	int r = pod_links(&x->pod->host, x->c->arena, &links, &n, err);

	for (size_t i = 0; r == 0 && i < n; i++) {
		if (mac_eq(&links[i].mac, mac)) {
			*ret = links[i];
			return 0;
		}
	}
	return r < 0 ? r : POD_NO_LINK;
}

static int find_device(struct attach *x, struct nl_link *ret, struct err *err)
{
	const struct cni_device_conf *conf = x->conf;
	struct arena *a = x->c->arena;
	const char *name = conf->device;
	int r = POD_NO_LINK;

	if (!*name && mac_is_set(&conf->mac))
		r = find_by_mac(x, &conf->mac, ret, err);
	else if (!*name && *conf->kernel_path)
		name = first_in(arena_printf(a, "%s/net", conf->kernel_path), a);
	else if (!*name && *conf->pci_id)
		name = first_of_pci(conf->pci_id, a);
	else if (!*name)
		name = first_in(arena_printf(a, AUXILIARY "/%s/net", conf->auxiliary_id), a);
	if (name && *name)
		r = pod_link(&x->pod->host, 0, name, ret, err);
	return r == POD_NO_LINK
		       ? err_set(err, -ENODEV, "failed to find host device: Link not found")
		       : r;
}

/* ---- moving ---- */

/* Returns whether `link` is the device that ADD has moved into the pod. A pod can fake a virtual
 * device, but gains nothing, because the name on the host comes from the host's record of the
 * device. */
static bool is_device(const struct cni_device *d, const struct nl_link *link)
{
	return link->is_virtual == d->is_virtual && mac_eq(&link->permanent_mac, &d->mac) &&
	       (mac_is_set(&d->mac) || strcmp(link->alias, d->name) == 0);
}

/* Finds the device in the namespace of `s`. Returns POD_NO_LINK if the device is not there. */
static int find_moved(struct attach *x, struct nlsock *s, const struct cni_device *d,
		      struct nl_link *ret, struct err *err)
{
	struct nl_link *links;
	const struct nl_link *found = NULL;
	size_t n;
	int r = pod_links(s, x->c->arena, &links, &n, err);

	if (r < 0)
		return r;
	/* If two devices have the same MAC address, prefers the device whose alias is the original
	 * name. */
	for (size_t i = 0; i < n; i++) {
		if (is_device(d, &links[i]) && (!found || strcmp(links[i].alias, d->name) == 0))
			found = &links[i];
	}
	if (!found)
		return POD_NO_LINK;
	*ret = *found;
	return 0;
}

static int change(struct nlsock *s, const struct nl_link *link, const struct nl_pod_change *c,
		  struct err *err)
{
	struct nl_buf b = NL_REQUEST;

	return pod_request(s, &b, nl_pod_change(&b, link->ifindex, c, nlsock_seq(s)), link->name,
			   err);
}

/* Moves the device out of the pod. The original name is restored first, if that name is free in the
 * pod. Otherwise the host briefly sees the device under the name that it had in the pod, and udev
 * may react to that name. */
static int move_out(struct attach *x, const struct cni_device *d, const struct nl_link *link,
		    struct err *err)
{
	const struct nl_pod_change rename = {.netns_fd = -1, .name = d->name};
	const struct nl_pod_change move = {
		.netns_fd = x->pod->host_fd,
		.name = d->name,
		.alias = "",
		.up = d->up,
	};
	struct nlsock *s = &x->pod->inside;
	struct nl_link other;
	struct nl_buf b = NL_REQUEST;
	int r = pod_link(&x->pod->host, 0, d->name, &other, err);

	if (r < 0)
		return r;
	if (r == 0)
		return err_set(err, -EEXIST,
			       "the host has another interface with the name %s. Rename that one",
			       d->name);
	pod_request(s, &b, nl_pod_set_up(&b, link->ifindex, false, nlsock_seq(s)), "", NULL);
	change(s, link, &rename, NULL);
	return change(s, link, &move, err);
}

/* Restores the name and alias of a device that is already on the host, because ADD was killed early
 * or the pod's namespace has ended. */
static int restore(struct attach *x, const struct cni_device *d, const struct nl_link *link,
		   struct err *err)
{
	const struct nl_pod_change back = {
		.netns_fd = -1,
		.name = strcmp(link->name, d->name) == 0 ? NULL : d->name,
		.alias = strcmp(link->alias, d->name) == 0 ? "" : NULL,
		.up = d->up,
	};

	return back.name || back.alias ? change(&x->pod->host, link, &back, err) : 0;
}

/* ---- DEL ---- */

/* Moves a device back to the host after the reference plugin has moved it into the pod. Such a
 * device has no record on the host, but its alias is its old name. A pod can also set the alias, so
 * only a physical device or the configured device is accepted. */
static int release_unknown(struct attach *x, struct err *err)
{
	struct cni_device d = {0};
	struct nl_link link, other;
	const char *device = "";
	int r;

	if (x->pod->netns_fd < 0)
		return 0;
	gojson_get_text(x->c->root, "device", &device, NULL);
	r = pod_enter(x->pod, err);
	if (r == 0)
		r = pod_link(&x->pod->inside, 0, x->owner.ifname, &link, err);
	if (r != 0)
		return MIN(r, 0);
	if (!cni_ifname_ok(link.alias) || !text_copy(d.name, sizeof(d.name), link.alias) ||
	    (link.is_virtual && strcmp(link.alias, device) != 0) ||
	    pod_link(&x->pod->host, 0, d.name, &other, NULL) == 0)
		return 0;
	return move_out(x, &d, &link, err);
}

static int release_known(struct attach *x, const struct cni_device *d, struct err *err)
{
	struct pod *p = x->pod;
	struct nl_link link = {0};
	int r = POD_NO_LINK;

	if (p->netns_fd >= 0) {
		r = pod_enter(p, err);
		if (r == 0)
			r = find_moved(x, &p->inside, d, &link, err);
		if (r == 0)
			return move_out(x, d, &link, err);
	}
	if (r == POD_NO_LINK)
		r = find_moved(x, &p->host, d, &link, err);
	if (r == 0)
		return restore(x, d, &link, err);
	/* A missing virtual device is not an error, because the kernel deletes such a device
	 * together with its namespace. */
	if (r < 0 || d->is_virtual)
		return MIN(r, 0);
	return err_set(err, -EBUSY,
		       "it is still in a network namespace that some process uses, and comes back "
		       "when that process ends. If the device was removed, delete %s",
		       record_path(x));
}

static int release(struct attach *x, struct err *err)
{
	const char *path = record_path(x);
	struct cni_device d = {0};
	char text[LIMIT_RECORD];
	int r = file_read(path, text, sizeof(text), err);

	if (r == -ENOENT)
		return release_unknown(x, err);
	if (r == 0)
		r = cni_device_read(text, &d, err);
	if (r < 0)
		return err_wrap(err, r, "cannot read %s", path);
	r = release_known(x, &d, err);
	return r < 0 ? err_wrap(err, r, "cannot give \"%s\" back to the host", d.name)
		     : file_remove(path, err);
}

static int host_device_del(struct call *c)
{
	struct attach *x = attach_new(c);

	x->release = release;
	return attach_del(x);
}

/* ---- ADD ---- */

/* Writes the record of the device's original state atomically, so that a killed ADD leaves a
 * complete file or no file. */
static int write_record(struct attach *x, const struct cni_device *d, struct err *err)
{
	_cleanup_(file_close) int dir = -1;
	const char *path = record_path(x);
	int r = file_make_dir(DIR_OF_RECORDS, 0700, err);

	if (r == 0)
		r = file_remove(path, err);
	if (r < 0)
		return r;
	dir = open(DIR_OF_RECORDS, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir < 0)
		return file_fail(err, "open", DIR_OF_RECORDS);
	r = file_create(dir, strrchr(path, '/') + 1, 0600, cni_device_write(d, x->c->arena), err);
	return MIN(r, 0);
}

static int move_in(struct attach *x, const struct nl_link *link, struct err *err)
{
	const struct nl_pod_change move = {
		.netns_fd = x->pod->netns_fd,
		.name = x->owner.ifname,
		/* The alias keeps the old name, so that the reference plugin can also move the
		 * device back. */
		.alias = link->name,
	};
	struct cni_device d = {
		.up = link->up,
		.is_virtual = link->is_virtual,
		.mac = link->permanent_mac,
	};
	struct nl_link other;
	int r;

	text_copy(d.name, sizeof(d.name), link->name);
	r = pod_enter(x->pod, err);
	if (r == 0)
		r = pod_link(&x->pod->inside, 0, x->owner.ifname, &other, err);
	if (r == 0)
		r = err_set(err, -EEXIST, "the pod already has an interface \"%s\"",
			    x->owner.ifname);
	if (r == POD_NO_LINK)
		r = write_record(x, &d, err);
	if (r < 0)
		return r;
	x->pod->created = true;
	r = change(&x->pod->host, link, &move, err);
	return r == 0 ? attach_find(x, x->owner.ifname, err) : r;
}

static int create_link(struct attach *x, struct err *err)
{
	struct nl_link link = {0};
	int r = find_device(x, &link, err);

	if (r < 0)
		return r;
	r = move_in(x, &link, err);
	return r < 0 ? err_wrap(err, r, "failed to move link") : attach_up_for_ipam(x, err);
}

static int connect_pod(struct attach *x, struct err *err)
{
	const struct cni_device_conf *conf = x->conf;

	if (x->create_link)
		return attach_configure(x, &(struct cni_plan_pod){0}, &conf->dns, err);
	cni_plan_begin(&x->plan, x->c->arena, x->ipam, 1, x->c->env.netns);
	x->plan.result.dns = conf->dns;
	x->plan.result.ifaces[0].name = x->owner.ifname;
	return 0;
}

/* Decodes the configuration, and finds out whether runtimeConfig.deviceID names a PCI device or an
 * auxiliary device. */
static int decode(struct call *c, struct cni_device_conf *ret, struct err *err)
{
	int r = cni_links_device(c->root, c->arena, ret, err);

	if (r < 0 || !*ret->auxiliary_id)
		return r;
	if (access(arena_printf(c->arena, PCI "/%s", ret->auxiliary_id), F_OK) == 0) {
		ret->pci_id = ret->auxiliary_id;
		ret->auxiliary_id = "";
		return 0;
	}
	ret->pci_id = "";
	if (access(arena_printf(c->arena, AUXILIARY "/%s", ret->auxiliary_id), F_OK) == 0)
		return 0;
	return err_set(err, -ENODEV, "runtime config DeviceID %s not found or unsupported",
		       ret->auxiliary_id);
}

static int host_device_add(struct call *c, struct cni_result *ret)
{
	struct cni_device_conf *conf = arena_new(c->arena, struct cni_device_conf);
	struct attach *x = attach_new(c);
	struct err err = {0};

	if (decode(c, conf, &err) < 0)
		return call_fail(c, &err);
	x->conf = conf;
	x->create_link = is_userspace(conf->pci_id, c->arena) ? NULL : create_link;
	x->release = release;
	return attach_add(x, connect_pod, ret);
}

/* ---- CHECK ---- */

static int compare(struct link_check *x, struct err *err)
{
	const struct cni_device_conf *conf = x->conf;
	int r;

	if (is_userspace(conf->pci_id, x->c->arena))
		return 0;
	r = check_pod_link(x, NL_LINK_OTHER, err);
	return r == 0 ? check_routing(x, err) : r;
}

static int host_device_check(struct call *c)
{
	struct cni_device_conf conf;
	struct err err = {0};

	if (decode(c, &conf, &err) < 0)
		return call_fail(c, &err);
	return check_run(c, &conf, false, compare);
}

const struct cni_plugin host_device_plugin = {
	.add = host_device_add,
	.del = host_device_del,
	.check = host_device_check,
	.status = attach_status,
	.gc = delegate_gc_ipam,
};
