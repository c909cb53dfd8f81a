/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin tuning: sets sysctls of the pod, and settings of its interface.
 *
 * Before it changes a setting, ADD saves the old value in a file on the host:
 * "<container>_<interface>.json" in dataDir. DEL restores the old values and removes the file.
 * Sysctls end with the pod's namespace, so only an ADD that fails restores the sysctls. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cni/chain/inside.h"
#include "cni/plugins.h"
#include "cni/pod.h"
#include "os/file.h"
#include "wire/cni/allowlist.h"
#include "wire/cni/cni.h"
#include "wire/cni/tuning.h"

#define ALLOWLIST	"/etc/cni/tuning/allowlist.conf"
#define LIMIT_ALLOWLIST (1 << 20)
#define LIMIT_SAVED	1024
/* The most bytes of a sysctl's value; the kernel writes at most a page. */
#define LIMIT_VALUE	4096

/* The permissions of directory and file, as in the reference plugin. */
#define DIR_MODE  0600
#define FILE_MODE 0600

/* ---- the link ---- */

struct target {
	struct inside in;
	uint32_t ifindex;
	struct nl_settings now;
};

static int on_link(void *arg, const struct nl_msg *m)
{
	struct target *t = arg;
	struct nl_link link;
	const int r = nl_link_decode(m, &link);

	if (r == 0) {
		t->ifindex = link.ifindex;
		t->now = nl_settings_of(&link);
	}
	return MIN(r, 0);
}

/* Enters the pod, and reads the settings of its interface. If the interface does not exist,
 * t->ifindex is 0. */
static int enter(struct call *c, struct target *t, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;
	int r;

	*t = (struct target){0};
	r = inside_enter(c->env.netns, c->arena, &t->in, err);
	if (r != 0)
		return r;
	nl_link_get(&b, 0, c->env.ifname, nlsock_seq(&t->in.sock));
	r = nlsock_request(&t->in.sock, &b, on_link, t, &ack);
	return r < 0 && r != -ENODEV
		       ? err_set(err, r, "failed to get \"%s\": %s", c->env.ifname, strerror(-r))
		       : 0;
}

/* Applies all settings in `s`, and continues after a failure. `err` describes the first failure. */
static int set_link(struct target *t, const struct nl_settings *s, struct err *err)
{
	int first = 0;

	for (int i = 0; i < NL_SETTING__COUNT; i++) {
		struct nl_buf b = NL_REQUEST;
		char what[40] = "";
		bool fits;
		int r;

		if (!nl_settings_has(s, (enum nl_setting)i))
			continue;
		text_add(&TEXT(what), "cannot set %s", cni_tuning_keys[i]);
		fits = nl_settings_put(&b, t->ifindex, s, (enum nl_setting)i,
				       nlsock_seq(&t->in.sock));
		r = pod_request(&t->in.sock, &b, fits, what, first ? NULL : err);
		first = first ? first : r;
	}
	return first;
}

/* ---- the file with old settings ---- */

static const char *file_name(const char *container_id, const char *ifname, struct arena *a)
{
	return arena_printf(a, "%s_%s.json", container_id, ifname);
}

static int save(const char *dir, const char *name, const char *text, struct err *err)
{
	_cleanup_(file_close) int fd = -1;
	int r = file_make_dir(dir, DIR_MODE, err);

	if (r < 0)
		return r;
	fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return file_fail(err, "open", dir);
	/* Removes a file left by an earlier ADD that had no DEL. */
	unlinkat(fd, name, 0);
	r = file_create(fd, name, FILE_MODE, text, err);
	return r == FILE_EXISTS ? err_set(err, -EEXIST, "%s/%s exists", dir, name) : r;
}

/* Loads the saved settings. If the file is missing or invalid, the settings are empty and
 * *ret_network is "". */
static struct nl_settings load(const char *dir, const char *name, struct arena *a,
			       const char **ret_network)
{
	char path[FILE_PATH_SIZE], text[LIMIT_SAVED];
	struct nl_settings s = {0};

	*ret_network = "";
	if (file_read(file_in_dir(dir, name, path), text, sizeof(text), NULL) == 0)
		cni_tuning_load(text, a, &s, ret_network);
	return s;
}

/* ---- ADD ---- */

struct adding {
	struct cni_tuning conf;
	struct target target;
	struct nl_settings old;
	const char **old_values; /* the old value of each sysctl; NULL = unknown, or not changed */
	const char *dir, *name;	 /* the directory and name of the file with the old settings */
};

static int decode(struct call *c, struct cni_tuning *conf, struct err *err)
{
	int r = cni_tuning_refuse_twice(c->root, c->text, c->n, err);

	if (r == 0)
		r = cni_tuning_conf(c->root, c->env.args, c->arena, conf, err);
	if (r == 0)
		r = cni_decode_prev(c->root, c->arena, &c->conf, err);
	if (r == 0 && !c->conf.has_prev)
		r = err_set(err, -EINVAL, "Required prevResult missing");
	return r;
}

/* Checks the sysctls against the allowlist. If the allowlist file does not exist, all sysctls are
 * allowed. */
static int check_allowed(struct call *c, const struct cni_tuning *conf, struct err *err)
{
	uint8_t *list = NULL;
	size_t n;
	int r = file_load(ALLOWLIST, LIMIT_ALLOWLIST, &list, &n, err);

	if (r < 0)
		return r == -ENOENT ? 0 : r;
	for (size_t i = 0; r == 0 && i < conf->n_sysctls; i++)
		r = cni_allowlist_check((const char *)list, conf->sysctls[i].key, c->arena, err);
	free(list);
	return r;
}

static int set_sysctls(struct call *c, struct adding *x, struct err *err)
{
	x->old_values = arena_array(c->arena, const char *, x->conf.n_sysctls);
	for (size_t i = 0; i < x->conf.n_sysctls; i++) {
		const struct cni_sysctl *s = &x->conf.sysctls[i];
		char old[LIMIT_VALUE];
		const char *path;
		int r = cni_tuning_path(s->key, c->env.ifname, c->arena, &path, err);

		if (r == 0 && file_read(path, old, sizeof(old), NULL) == 0)
			x->old_values[i] = arena_strdup(c->arena, old);
		if (r == 0)
			r = file_write(path, s->value, err);
		if (r < 0)
			return r;
	}
	return 0;
}

/* Saves the old values of the settings that will change. Promiscuous mode is saved whenever it is
 * on, so that CHECK does not report a promiscuous mode that was on before ADD. */
static int save_old(struct call *c, struct adding *x, struct err *err)
{
	x->old = x->target.now;
	x->old.has &= x->conf.link.has | (unsigned)x->old.promisc << NL_SETTING_PROMISC;
	if (!x->old.has)
		return 0;
	return save(x->dir, x->name, cni_tuning_save(&x->old, c->conf.name, c->arena), err);
}

static void undo(struct call *c, struct adding *x)
{
	char path[FILE_PATH_SIZE];
	const char *sysctl;

	set_link(&x->target, &x->old, NULL);
	file_remove(file_in_dir(x->dir, x->name, path), NULL);
	for (size_t i = x->old_values ? x->conf.n_sysctls : 0; i-- > 0;) {
		if (x->old_values[i] && cni_tuning_path(x->conf.sysctls[i].key, c->env.ifname,
							c->arena, &sysctl, NULL) == 0)
			file_write(sysctl, x->old_values[i], NULL);
	}
}

/* Copies prevResult to *ret, with the interface's new MAC address if the configuration sets one. */
static void update_result(struct call *c, const struct cni_tuning *conf, struct cni_result *ret)
{
	*ret = c->conf.prev;
	for (size_t i = 0; *conf->mac && i < ret->n_ifaces; i++) {
		if (strcmp(ret->ifaces[i].name, c->env.ifname) == 0)
			ret->ifaces[i].mac = conf->mac;
	}
}

static int tuning_add(struct call *c, struct cni_result *ret)
{
	struct adding x = {.name = file_name(c->env.container_id, c->env.ifname, c->arena)};
	struct err err = {0};

	if (cni_tuning_dir(c->root, &x.dir, &err) < 0 || decode(c, &x.conf, &err) < 0 ||
	    check_allowed(c, &x.conf, &err) < 0 || enter(c, &x.target, &err) != 0)
		return call_fail(c, &err);
	if (x.conf.link.has && !x.target.ifindex)
		return cni_fail(c->error, CNI_CODE_PLAIN, "failed to get \"%s\": Link not found",
				c->env.ifname);
	if (set_sysctls(c, &x, &err) < 0 || save_old(c, &x, &err) < 0 ||
	    set_link(&x.target, &x.conf.link, &err) < 0 ||
	    (call_stopped() && err_set(&err, -EINTR, "stopped by a signal") < 0)) {
		undo(c, &x);
		return call_fail(c, &err);
	}
	update_result(c, &x.conf, ret);
	return 0;
}

/* ---- DEL ---- */

static int tuning_del(struct call *c)
{
	const char *name = file_name(c->env.container_id, c->env.ifname, c->arena), *dir, *network;
	char path[FILE_PATH_SIZE];
	struct nl_settings old;
	struct err err = {0};
	struct target t;

	/* If the configuration is invalid, ADD has also failed, so there is nothing to undo. */
	if (cni_tuning_dir(c->root, &dir, &err) < 0)
		return 0;
	old = load(dir, name, c->arena, &network);
	/* Ignores errors. An interface that is gone, or that rejects its old settings, must not
	 * block the pod's deletion. */
	if (old.has && enter(c, &t, NULL) == 0 && t.ifindex)
		set_link(&t, &old, NULL);
	return file_remove(file_in_dir(dir, name, path), &err) < 0 ? call_fail(c, &err) : 0;
}

/* ---- CHECK ---- */

static int check_sysctl(struct call *c, const struct cni_sysctl *s, struct err *err)
{
	char now[LIMIT_VALUE];
	const char *path;
	int r = cni_tuning_path(s->key, c->env.ifname, c->arena, &path, err);

	if (r < 0)
		return r;
	r = file_read(path, now, sizeof(now), err);
	/* Ignores an unreadable sysctl, because some are write-only, such as
	 * net.ipv4.route.flush. */
	if (r < 0)
		return r == -ENOENT ? r : 0;
	now[strcspn(now, "\n")] = '\0';
	if (cni_tuning_same(s->value, now))
		return 0;
	return err_set(err, -EINVAL,
		       "Error: Tuning configured value of %s is %s, current value is %s", path,
		       s->value, now);
}

static int check_setting(struct call *c, const struct nl_settings *want,
			 const struct nl_settings *now, enum nl_setting which, struct err *err)
{
	static const char *const names[NL_SETTING__COUNT] = {
		[NL_SETTING_MAC] = "Ethernet",
		[NL_SETTING_MTU] = "MTU",
		[NL_SETTING_ALLMULTI] = "all-multicast mode",
		[NL_SETTING_TXQLEN] = "Transmit Queue Length",
	};
	char wanted[MAC_STRLEN] = "", is[MAC_STRLEN] = "";

	cni_tuning_show(want, which, &TEXT(wanted));
	cni_tuning_show(now, which, &TEXT(is));
	if (strcmp(wanted, is) == 0)
		return 0;
	if (which == NL_SETTING_PROMISC)
		return err_set(err, -EINVAL,
			       "Error: Tuning link %s configured promisc is %s, current value is "
			       "%d",
			       c->env.ifname, wanted, now->promisc);
	return err_set(err, -EINVAL, "Error: Tuning configured %s of %s is %s, current value is %s",
		       names[which], c->env.ifname, wanted, is);
}

static int tuning_check(struct call *c)
{
	const char *dir, *network;
	struct cni_tuning conf = {0};
	struct err err = {0};
	struct target t;
	int r;

	if (cni_tuning_dir(c->root, &dir, &err) < 0 || decode(c, &conf, &err) < 0 ||
	    enter(c, &t, &err) != 0)
		return call_fail(c, &err);
	r = 0;
	for (size_t i = 0; r == 0 && i < conf.n_sysctls; i++)
		r = check_sysctl(c, &conf.sysctls[i], &err);
	if (r == 0 && !t.ifindex)
		r = err_set(&err, -ENODEV, "Cannot find container link %s", c->env.ifname);
	/* Expects promiscuous mode only if the configuration enables it, or if it was on before
	 * ADD. */
	conf.link.promisc |= load(dir, file_name(c->env.container_id, c->env.ifname, c->arena),
				  c->arena, &network)
				     .promisc;
	conf.link.has |= 1u << NL_SETTING_PROMISC;
	for (int i = 0; r == 0 && i < NL_SETTING__COUNT; i++) {
		if (nl_settings_has(&conf.link, (enum nl_setting)i))
			r = check_setting(c, &conf.link, &t.now, (enum nl_setting)i, &err);
	}
	return r < 0 ? call_fail(c, &err) : 0;
}

/* ---- GC ---- */

/* Removes the network's files whose names are not in `valid`. The reference plugin's files name no
 * network, so they are kept. */
static int sweep(struct call *c, const char *path, const char **valid, size_t n, struct err *err)
{
	DIR *dir = opendir(path);
	int r = 0;

	if (!dir)
		return errno == ENOENT ? 0 : file_fail(err, "open", path);
	for (const struct dirent *e = readdir(dir); e; e = readdir(dir)) {
		char file[FILE_PATH_SIZE];
		const char *network;
		bool lives = false;

		for (size_t i = 0; i < n && !lives; i++)
			lives = strcmp(valid[i], e->d_name) == 0;
		if (lives)
			continue;
		load(path, e->d_name, c->arena, &network);
		if (strcmp(network, c->conf.name) == 0 &&
		    file_remove(file_in_dir(path, e->d_name, file), err) < 0)
			r = -EIO;
	}
	closedir(dir);
	return r;
}

static int tuning_gc(struct call *c)
{
	struct cni_attachment *valid;
	const char *dir, **names;
	struct err err = {0};
	bool known;
	size_t n;

	if (cni_tuning_dir(c->root, &dir, &err) < 0 ||
	    cni_decode_attachments(c->root, c->arena, &valid, &n, &known, &err) < 0)
		return call_fail(c, &err);
	names = arena_array(c->arena, const char *, n);
	for (size_t i = 0; i < n; i++)
		names[i] = file_name(valid[i].container_id, valid[i].ifname, c->arena);
	return known && sweep(c, dir, names, n, &err) < 0 ? call_fail(c, &err) : 0;
}

const struct cni_plugin tuning_plugin = {
	.add = tuning_add,
	.del = tuning_del,
	.check = tuning_check,
	.gc = tuning_gc,
};
