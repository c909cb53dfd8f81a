/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/uninstall.h"

#include <dirent.h>
#include <errno.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/cni/files.h"
#include "agent/cni/installer.h"
#include "agent/cni/restore.h"
#include "agent/flows/store.h"
#include "agent/kube/host_port_check.h"
#include "agent/kube/policy_settings.h"
#include "agent/kube/servers.h"
#include "agent/netpol/netpol.h"
#include "agent/netpol/saved.h"
#include "agent/options/conf.h"
#include "agent/options/opts_notes.h"
#include "agent/process.h"
#include "agent/reach/earlier_loss.h"
#include "agent/source.h"
#include "agent/state/lease_record.h"
#include "agent/state/private_key.h"
#include "agent/state/protection_file.h"
#include "agent/state/recorder.h"
#include "agent/state/saved.h"
#include "core/cni/quarantine.h"
#include "core/outcome/firewall_paths.h"
#include "core/reconcile/adopt.h"
#include "core/reconcile/diff.h"
#include "core/want/names.h"
#include "diag/cmd/fix.h"
#include "model/health/worked.h"
#include "os/add_failure.h"
#include "os/kernel/flanneld.h"
#include "os/kernel/kernel.h"
#include "os/nft/hostports.h"
#include "os/ports.h"
#include "os/probe/probe_veth.h"
#include "wire/cni/merge.h"
#include "wire/etcd/keys.h"
#include "wire/server_url.h"

#define SLICE	      256
#define LINES_A_KIND  4
#define OVERLAYS_MAX  16
#define EXIT_FAILED   1
#define EXIT_USAGE    2
#define HOST_ROOT     "/host" /* where the pods of `kubectl debug node` mount the node's root */
#define KINDS_REMOVED (OBJECT_ALL & ~OBJECT_BIT(OBJECT_SYSCTL))

extern char **environ;

struct job {
	const struct opts *opts;
	struct planner_conf conf;
	struct os *os;
	struct adopt adopt;
	struct os_names names;
	char overlays[OVERLAYS_MAX][LINK_NAME_SIZE]; /* the names of our overlay interfaces */
	size_t n_overlays;
	struct link found; /* the result of the last look(); all zeroes = no such link */
	size_t removed[OBJECT__COUNT];
	size_t n_failed;
	bool pods_stay; /* pods remain on the node, so everything that they need is kept */
	bool lease;	/* --lease was given */
	bool lease_failed;
	bool cni;	    /* --cni was given */
	bool flannel_rules; /* the node has firewall rules of flannel */
};

/* --- finding what is ours --------------------------------------------------------------------- */

static void on_link(void *arg, const struct object *o)
{
	struct job *j = arg;

	if (o->kind == OBJECT_LINK)
		j->found = *o->link;
}

/* Reads the link of this name from the kernel into j->found. */
static int look(struct job *j, enum dev dev, const char *name, struct err *err)
{
	struct os_names names = j->names;
	const struct os_dump what = {OBJECT_BIT(OBJECT_LINK), on_link, j};
	struct os_taken taken;
	int r;

	j->found = (struct link){0};
	text_copy(names.dev[dev], sizeof(names.dev[dev]), name);
	kernel_set_names(j->os, &names);
	r = kernel_dump(j->os, &what, &taken, err);
	return r;
}

static bool is_marked(const struct job *j)
{
	return !strcmp(j->found.alias, j->names.link_alias);
}

static void print_unmarked(const struct job *j, const char *what, const char *name)
{
	char alias[4 * LINK_ALIAS_SIZE] = "";
	struct text t = TEXT(alias);

	text_add_escaped(&t, j->found.alias, strlen(j->found.alias));
	if (alias[0])
		printf("left     %s %s: not this agent's: its alias is \"%s\", not \"%s\"\n", what,
		       name, alias, j->names.link_alias);
	else
		printf("left     %s %s: not marked as Loden's. If nothing uses it: ip link delete "
		       "%s\n",
		       what, name, name);
}

/* No interface has this name. Looking it up finds our interface by its alias instead. */
#define NO_NAME "?"

static bool is_found(const struct job *j, const char *name)
{
	for (size_t i = 0; i < j->n_overlays; i++) {
		if (!strcmp(j->overlays[i], name))
			return true;
	}
	return false;
}

/* Finds a link of ours that somebody has renamed. */
static int find_renamed(struct job *j, enum dev dev, struct err *err)
{
	int r = look(j, dev, NO_NAME, err);

	if (r == 0 && j->n_overlays < OVERLAYS_MAX && j->found.dev == dev &&
	    !is_found(j, j->found.name))
		text_copy(j->overlays[j->n_overlays++], LINK_NAME_SIZE, j->found.name);
	return r;
}

/* Finds our overlay links by their alias, because flannel's links have the same names. */
static int find_overlays(struct job *j, struct err *err)
{
	struct if_nameindex *links = if_nameindex();
	int r = links ? 0 : err_set(err, -errno, "cannot list links: %s", strerror(errno));

	names_link_alias(&j->conf, j->names.link_alias);
	for (size_t i = 0; links && links[i].if_name && j->n_overlays < OVERLAYS_MAX; i++) {
		const char *name = links[i].if_name;

		if (!text_begins(name, "flannel"))
			continue;
		r = look(j, DEV_OVERLAY, name, err);
		if (r < 0)
			break;
		if (link_is_overlay(j->found.kind) && is_marked(j))
			text_copy(j->overlays[j->n_overlays++], LINK_NAME_SIZE, name);
		else if (j->found.kind != LINK_BRIDGE)
			print_unmarked(j, "link", name);
	}
	if_freenameindex(links);
	if (r == 0)
		r = find_renamed(j, DEV_OVERLAY, err);
	return r < 0 ? r : find_renamed(j, DEV_OVERLAY6, err);
}

/* Counts the links that are attached to the bridge. Nearly all of these links belong to pods. */
static size_t count_ports(const char *bridge)
{
	char path[80];
	size_t n = 0;
	DIR *dir;

	snprintf(path, sizeof(path), "/sys/class/net/%s/brif", bridge);
	dir = opendir(path);
	if (!dir)
		return 0;
	for (struct dirent *e = readdir(dir); e; e = readdir(dir))
		n += e->d_name[0] != '.';
	closedir(dir);
	return n;
}

/* Removes our alias from a bridge that stays for its pods, so another program can take it over. */
static int unmark_bridge(struct job *j, struct err *err)
{
	struct os_names names = j->names;
	struct link marked = j->found, plain = j->found;
	const struct op_failure *failures;
	struct op op = {OP_SET, {OBJECT_LINK, {&plain}}, {OBJECT_LINK, {&marked}}};
	struct plan plan = {&op, 1};
	struct arena arena;
	size_t n_failures;
	int r;

	plain.alias[0] = '\0';
	text_copy(names.dev[DEV_BRIDGE], LINK_NAME_SIZE, plain.name);
	kernel_set_names(j->os, &names);
	arena_init(&arena, 0);
	r = kernel_apply(j->os, &plan, &arena, &failures, &n_failures, err);
	if (r == 0 && n_failures) {
		printf("FAILED   bridge %s: cannot remove Loden's mark: %s\n", plain.name,
		       failures[0].text);
		j->n_failed++;
	}
	arena_fini(&arena);
	return r;
}

/* Decides whether the bridge is removed, and prints the reason if the bridge stays. */
static int judge_bridge(struct job *j, bool all, struct err *err)
{
	size_t ports;
	int r;

	if (!j->conf.bridge)
		return 0;
	r = look(j, DEV_BRIDGE, j->conf.bridge_name, err);
	if (r < 0 || j->found.dev != DEV_BRIDGE)
		return r;
	ports = count_ports(j->found.name);
	if (!is_marked(j)) {
		print_unmarked(j, "bridge", j->conf.bridge_name);
	} else if (ports && !all) {
		printf("left     bridge %s and its address: %zu pod%s still there. After the last "
		       "one: ip link delete %s\n",
		       j->conf.bridge_name, ports, ports == 1 ? " is" : "s are",
		       j->conf.bridge_name);
		j->pods_stay = true;
		return unmark_bridge(j, err);
	} else {
		text_copy(j->names.dev[DEV_BRIDGE], LINK_NAME_SIZE, j->conf.bridge_name);
		j->adopt.uninstall_bridge = true;
	}
	return 0;
}

static void on_firewall(void *arg, const struct object *o)
{
	struct job *j = arg;

	j->flannel_rules |= adopt_is_flannel_firewall(o);
}

/* Fails if flannel may be running: after a rollback, flannel uses the interface and the plugins
 * that still have our marks. A flannel inside another program, as in k3s, is detected only by its
 * firewall rules. Such rules cannot be leftovers, because our agent deletes flannel's old rules. */
static int refuse_beside_flannel(struct job *j, struct err *err)
{
	const struct os_dump what = {OBJECT_BIT(OBJECT_NFT_TABLE) | OBJECT_BIT(OBJECT_FW_CHAIN),
				     on_firewall, j};
	struct flanneld flanneld = {0};
	struct os_taken taken;
	int r;

	flanneld_look(&flanneld, "/proc", true, 1);
	if (flanneld.who.pid)
		return err_set(
			err, -EBUSY,
			"flanneld runs (pid %d), and may need Loden's interface and plugins. "
			"Nothing was removed",
			(int)flanneld.who.pid);
	kernel_set_names(j->os, &j->names);
	r = kernel_dump(j->os, &what, &taken, err);
	if (r == 0 && j->flannel_rules)
		return err_set(
			err, -EBUSY,
			"flannel's firewall rules are there, so flannel may run. It would need "
			"Loden's interface and plugins. Nothing was removed. If flannel is gone, "
			"reboot the node and try again");
	return r;
}

/* --- removing it ------------------------------------------------------------------------------ */

static void feed_diff(void *arg, const struct object *o)
{
	diff_feed(arg, o);
}

static bool has_failed(const struct op_failure *failures, size_t n, size_t op, struct err *ret_why)
{
	for (size_t i = 0; i < n; i++) {
		if (failures[i].op != op)
			continue;
		err_set(ret_why, 0, "%s",
			failures[i].text[0] ? failures[i].text : strerror(-failures[i].code));
		return true;
	}
	return false;
}

static void report(struct job *j, const struct plan *plan, const struct op_failure *failures,
		   size_t n_failures)
{
	for (size_t i = 0; i < plan->n; i++) {
		const struct op *op = &plan->ops[i];
		char line[OP_STRLEN] = "";
		struct text t = TEXT(line);
		struct err why;

		object_format(&op->object, kernel_devmap(j->os), &t);
		if (has_failed(failures, n_failures, i, &why)) {
			printf("FAILED   %s: %s\n", line, why.text);
			j->n_failed++;
		} else if (++j->removed[op->object.kind] <= LINES_A_KIND) {
			printf("removed  %s\n", line);
		}
	}
}

/* Removes everything of ours that belongs to the links in j->names. */
static int sweep(struct job *j, struct err *err)
{
	static const struct netstate nothing;
	const struct op_failure *failures;
	struct op ops[SLICE];
	struct arena arena;
	struct diff diff;
	const struct os_dump what = {KINDS_REMOVED, feed_diff, &diff};
	struct os_taken taken;
	size_t n, n_failures;
	int r;

	arena_init(&arena, 0);
	kernel_set_names(j->os, &j->names);
	diff_begin(&diff, &nothing, KINDS_REMOVED, &j->adopt, &arena);
	r = kernel_dump(j->os, &what, &taken, err);
	do {
		struct plan plan = {.ops = ops};

		n = plan.n = r < 0 ? 0 : diff_next(&diff, ops, SLICE);
		if (n)
			r = kernel_apply(j->os, &plan, &arena, &failures, &n_failures, err);
		if (n && r == 0)
			report(j, &plan, failures, n_failures);
	} while (n == SLICE);
	arena_fini(&arena);
	return r;
}

static int sweep_all(struct job *j, struct err *err)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < MAX(j->n_overlays, (size_t)1); i++) {
		j->names.dev[DEV_OVERLAY][0] = '\0';
		if (i < j->n_overlays)
			text_copy(j->names.dev[DEV_OVERLAY], LINK_NAME_SIZE, j->overlays[i]);
		r = sweep(j, err);
	}
	for (int kind = 0; kind < OBJECT__COUNT; kind++) {
		if (j->removed[kind] > LINES_A_KIND)
			printf("removed  %zu more objects of kind %s\n",
			       j->removed[kind] - LINES_A_KIND, object_kind_name(kind));
	}
	return r;
}

/* Removes a file, and prints the result. Returns false if the file is still there. */
static bool remove_file(const char *dir, const char *name)
{
	char path[FILE_PATH_SIZE];

	if (unlink(file_in_dir(dir, name, path)) == 0) {
		printf("removed  %s\n", TEXT_VALUE(path));
	} else if (errno != ENOENT) {
		printf("left     %s: %s\n", TEXT_VALUE(path), strerror(errno));
		return false;
	}
	return true;
}

/* Removes a file, and the temporary file that an interrupted replacement of it may have left. */
static void remove_saved(const char *dir, const char *name)
{
	char temporary[FILE_PATH_SIZE];

	text_add(&TEXT(temporary), ".%s.tmp", name);
	remove_file(dir, name);
	remove_file(dir, temporary);
}

static void remove_dir(const char *dir)
{
	if (rmdir(dir) == 0)
		printf("removed  %s\n", TEXT_VALUE(dir));
	else if (errno != ENOENT)
		printf("left     %s: %s\n", TEXT_VALUE(dir), strerror(errno));
}

static void print_table(void *arg, const char *table, bool v6, int r)
{
	struct job *j = arg;

	if (r == 0)
		printf("removed  host ports of pods: table %s %s\n", v6 ? "ip6" : "ip", table);
	else
		printf("FAILED   table %s %s: %s\n", v6 ? "ip6" : "ip", table, strerror(-r));
	j->n_failed += r < 0;
}

/* Removes the tables of the portmap plugin, unless pods remain. If pods remain, the plugin's DEL
 * removes their host ports later, even without an agent. */
static int remove_hostports(struct job *j, struct err *err)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	struct nlsock s = NLSOCK_CLOSED;
	int r;

	if (j->pods_stay)
		return 0;
	r = nlsock_open(&s, NETLINK_NETFILTER, rx, err);
	if (r == 0)
		r = hostports_remove(&s, print_table, j, err);
	nlsock_close(&s);
	return r == -EOPNOTSUPP || r == -EPROTONOSUPPORT || r == -EINVAL ? 0 : r;
}

/* --- the lease in etcd ------------------------------------------------------------------------ */

/* Prints the etcdctl command that deletes the remaining lease `key`. */
static void print_command(const struct opts *o, const char *key)
{
	struct etcd_keys keys;

	/* The key is quoted, because a dual-stack key contains an ampersand. */
	if (etcd_keys_make(o->etcd_prefix, &keys, NULL) == 0)
		printf("         To delete it: etcdctl --endpoints=%s del '%s%s'\n",
		       SERVER_URL_SHOWN(o->etcd_endpoints), keys.leases, key);
}

/* Deletes the lease in etcd. Returns false if the lease may still exist. */
static bool withdraw(const struct job *j, const struct opts *o, const struct lease_record *record)
{
	const struct source_withdrawal w = {
		.opts = o,
		.key = record->key,
		.public_ip = record->public_ip,
		.seed = j->conf.seed,
	};
	struct err err;
	int r = source_etcd.withdraw(&w, &err);

	if (r < 0) {
		printf("FAILED   lease %s: %s\n", record->key, err.text);
		print_command(o, record->key);
		return false;
	}
	switch ((enum source_withdraw)r) {
	case SOURCE_WITHDRAW_DONE:
		printf("removed  lease %s\n", record->key);
		break;
	case SOURCE_WITHDRAW_NONE:
		printf("none     lease %s: no longer in etcd\n", record->key);
		break;
	case SOURCE_WITHDRAW_FOREIGN:
		printf("left     lease %s: no longer this node's: %s\n", record->key, err.text);
		break;
	case SOURCE_WITHDRAW_RESERVATION:
		printf("left     lease %s: a reservation, which never expires\n", record->key);
		print_command(o, record->key);
		break;
	}
	return true;
}

/* Deletes the lease if --lease was given, and otherwise reports that the lease stays. Call it
 * before the network is removed, so that peers stop sending to this node. */
static void handle_lease(struct job *j, struct opts *o)
{
	struct lease_record record;
	struct err err;
	int r = lease_record_load(o, &record, &err);

	if (r == -ENOENT) {
		if (j->lease)
			printf("none     lease: no agent has saved one in %s\n", o->state_dir);
	} else if (r < 0) {
		printf("%s   lease: %s\n", j->lease ? "FAILED" : "left  ", err.text);
		j->lease_failed = j->lease;
	} else if (j->lease) {
		j->lease_failed = !withdraw(j, o, &record);
	} else {
		printf("left     lease %s: without --lease it stays until it expires\n",
		       record.key);
		print_command(o, record.key);
	}
}

/* --- files ------------------------------------------------------------------------------------ */

/* Returns whether any CNI configuration file exists, and stores its path in `ret_name`. */
static bool find_conf(const struct opts *o, char ret_name[FILE_PATH_SIZE])
{
	DIR *dir = opendir(o->cni_conf_dir);
	bool found = false;

	if (!dir)
		return false;
	for (struct dirent *e = readdir(dir); e && !found; e = readdir(dir)) {
		found = cni_merge_is_conf(e->d_name);
		if (found)
			file_in_dir(o->cni_conf_dir, e->d_name, ret_name);
	}
	closedir(dir);
	return found;
}

/* Removes our conflist, or restores the original from its backup. Returns false on failure. */
static bool remove_conflist(const struct opts *o, const char *conflist, bool is_there)
{
	char path[FILE_PATH_SIZE];
	/* flannel's own conflist has the same file name as ours. So the conflist counts as ours
	 * only if the installed flannel plugin has Loden's mark. */
	const bool has_plugin = install_is_ours(file_in_dir(o->cni_bin_dir, "flannel", path));

	if (!is_there && !has_plugin)
		printf("none     no " CNI_FILES_CONFLIST " in %s, and no plugin flannel of Loden's "
		       "in %s. Are they elsewhere? Then give --cni-conf-dir and --cni-bin-dir\n",
		       TEXT_VALUE(o->cni_conf_dir), TEXT_VALUE(o->cni_bin_dir));
	if (is_there && !has_plugin) {
		printf("left     %s: %s has no plugin flannel of Loden's. Are the plugins "
		       "elsewhere? Then give --cni-bin-dir\n",
		       TEXT_VALUE(conflist), TEXT_VALUE(o->cni_bin_dir));
		return true;
	}
	if (install_backup_look(conflist) == INSTALL_BACKUP_FILE)
		return cni_restore_conflist(o->cni_conf_dir, cni_installer_print_restored);
	if (is_there && access(file_in_dir(o->cni_conf_dir, CNI_FILES_RECORD, path), F_OK) < 0) {
		printf("left     %s: nothing shows that Loden has installed it\n",
		       TEXT_VALUE(conflist));
		return true;
	}
	(void)unlink(install_backup_path(conflist, path)); /* the backup may be an empty file */
	return remove_file(o->cni_conf_dir, CNI_FILES_CONFLIST) &&
	       remove_file(o->cni_conf_dir, CNI_FILES_RECORD);
}

/* Removes the CNI plugins that have our mark, but keeps our flannel plugin if the original has no
 * backup. Releases before 0.5.0 made none. On an overlay file system, removing our plugin would
 * then hide the OS image's original permanently. */
static void remove_plugins(struct job *j, const char *dir)
{
	char path[FILE_PATH_SIZE], backup[FILE_PATH_SIZE];

	for (size_t i = 0; i < CNI_KEYS__COUNT; i++) {
		const char *name = cni_keys_plugin_names[i];
		const bool is_ours = install_is_ours(file_in_dir(dir, name, path));
		const enum install_backup before = install_backup_look(path);

		if (is_ours && before == INSTALL_BACKUP_UNKNOWN && !strcmp(name, "flannel"))
			printf("left     %s: it may have replaced a plugin of which there is no "
			       "backup. It also works with flanneld\n",
			       TEXT_VALUE(path));
		else if (is_ours && !remove_file(dir, name))
			j->n_failed++;
		else if (before == INSTALL_BACKUP_EMPTY)
			(void)unlink(install_backup_path(path, backup));
	}
}

static void remove_cni_files(struct job *j)
{
	const struct opts *o = j->opts;
	char conflist[FILE_PATH_SIZE], other[FILE_PATH_SIZE];
	const bool is_there =
		access(file_in_dir(o->cni_conf_dir, CNI_FILES_CONFLIST, conflist), F_OK) == 0;

	if (!j->cni || j->pods_stay) {
		if (is_there)
			printf("left     %s and the plugins in %s: the container runtime needs "
			       "them to remove pods. After the last pod: loden uninstall --cni\n",
			       TEXT_VALUE(conflist), TEXT_VALUE(o->cni_bin_dir));
		return;
	}
	if (!remove_conflist(o, conflist, is_there) ||
	    !cni_restore_plugins(o->cni_bin_dir, cni_installer_print_restored)) {
		j->n_failed++;
		return;
	}
	if (find_conf(o, other)) {
		printf("left     the plugins in %s: %s may need them. If you do not need that "
		       "file, delete it, and run this command again\n",
		       TEXT_VALUE(o->cni_bin_dir), TEXT_VALUE(other));
		return;
	}
	remove_plugins(j, o->cni_bin_dir);
	/* Also cleans the other standard plugin directory, because the manifests install into
	 * both. */
	if (!strcmp(o->cni_bin_dir, CNI_FILES_USUAL_DIR))
		remove_plugins(j, CNI_FILES_DEBIAN_DIR);
	else if (!strcmp(o->cni_bin_dir, CNI_FILES_DEBIAN_DIR))
		remove_plugins(j, CNI_FILES_USUAL_DIR);
}

/* Reports the node's directories that are not mounted, if this command runs in a container. */
static void print_unreached(const struct opts *o)
{
	const char *const dirs[] = {o->run_dir, o->state_dir, o->cni_conf_dir, o->cni_bin_dir};
	bool any = false;

	if (!getenv("KUBERNETES_SERVICE_HOST") && access("/loden-cni", F_OK) < 0)
		return;
	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
		if (access(dirs[i], F_OK) == 0)
			continue;
		printf("unknown  %s: this container cannot reach the node's directory\n",
		       TEXT_VALUE(dirs[i]));
		any = true;
	}
	if (any)
		puts("         If the node's root directory is at " HOST_ROOT
		     ", as with kubectl debug: loden uninstall --host");
}

/* Removes the private key. It also removes flannel's key file if that file holds the same key. Only
 * the equal key shows that Loden has written that file. */
static void remove_key(const struct opts *o)
{
	char path[FILE_PATH_SIZE], ours[400], flannels[400];

	if (file_read(file_in_dir(o->state_dir, PRIVATE_KEY_NAME, path), ours, sizeof(ours),
		      NULL) == 0 &&
	    file_read(PRIVATE_KEY_DIR "/" PRIVATE_KEY_NAME, flannels, sizeof(flannels), NULL) ==
		    0 &&
	    strncmp(ours, flannels, WG_KEY_STRLEN - 1) == 0)
		remove_file(PRIVATE_KEY_DIR, PRIVATE_KEY_NAME);
	remove_saved(o->state_dir, PRIVATE_KEY_NAME);
}

static void remove_files(struct job *j)
{
	static const char *const names[] = {"loden.sock", "last-exit", "last-exit.new", "lock"};
	static const char *const saved[] = {
		SAVED_NAME,	   PORTS_NAME,		 HOSTPORTS_NAME,	 NETPOL_PODS_NAME,
		NETPOL_AUDIT_NAME, NETPOL_OUTDATED_NAME, QUARANTINE_WAITING_NAME};
	static const char *const keys[] = {KUBE_SAVED_RETENTION_NAME, KUBE_SAVED_MODE_NAME,
					   KUBE_SAVED_CLUSTER_NAME, KUBE_SAVED_ROUTERS_NAME};
	const struct opts *o = j->opts;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		remove_file(o->run_dir, names[i]);
	for (size_t i = 0; i < ARRAY_SIZE(saved); i++)
		remove_saved(o->run_dir, saved[i]);
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		remove_file(o->run_dir, keys[i]);
		remove_file(o->state_dir, keys[i]);
	}
	remove_file(o->run_dir, EARLIER_LOSS_NAME);
	for (enum worked_id id = 0; id < WORKED__COUNT; id++) {
		remove_file(o->run_dir, worked_file(id));
		remove_file(o->state_dir, worked_file(id));
	}
	remove_dir(o->run_dir);
	remove_saved(o->state_dir, SAVED_NAME);
	remove_saved(o->state_dir, NETPOL_SAVED_NAME);
	remove_saved(o->state_dir, FLOWS_STORE_NAME);
	add_failure_clear(o->subnet_file);
	remove_key(o);
	remove_saved(o->state_dir, PROTECTION_FILE_NAME);
	remove_file(o->state_dir, KUBE_SERVERS_NAME);
	remove_saved(o->state_dir, HOST_PORT_CHECK_NAME);
	remove_saved(o->state_dir, FIREWALL_PATHS_PORTS_FILE);
	remove_file(o->state_dir, RECORDER_NAME);
	remove_file(o->state_dir, RECORDER_OLD_NAME);
	if (!j->lease_failed) {
		remove_file(o->state_dir, LEASE_RECORD_NAME);
		remove_dir(o->state_dir);
	} else {
		printf("left     %s/" LEASE_RECORD_NAME
		       ": needed when you run loden uninstall --lease again\n",
		       o->state_dir);
	}
	fix_remove_files();
	remove_cni_files(j);
	printf("left     sysctls such as net.ipv4.ip_forward: other programs may need them\n");
}

/* Removes the probe veth that a killed agent leaves behind. */
static void remove_probe_veth(const struct job *j)
{
	struct probe_veth s;

	probe_veth_open(&s, j->conf.instance, false);
	if (probe_veth_detach(&s))
		printf("removed  link %s\n", s.name);
}

static int uninstall(struct job *j, struct opts *o, bool all, struct err *err)
{
	struct envfile_previous previous;
	int r = kernel_open(&j->os, err);

	if (r < 0)
		return r;
	conf_previous(j->opts, &previous);
	j->names = (struct os_names){.envfile_path = j->opts->subnet_file,
				     .networks = {previous.network, previous.network6},
				     .dev[DEV_LOOP] = "lo"};
	for (enum nft_role role = 0; role < NFT_ROLE_OTHERS; role++)
		names_table(&j->conf, role, j->names.tables[role]);
	names_comment(&j->conf, j->names.fw_comment);
	j->adopt = (struct adopt){.uninstall = true,
				  .network[IPV4] = previous.network,
				  .network[IPV6] = previous.network6,
				  .loop_address = {previous.subnet.ip, previous.subnet6.ip}};
	if (j->cni)
		r = refuse_beside_flannel(j, err);
	if (r == 0) {
		remove_probe_veth(j);
		handle_lease(j, o);
		r = find_overlays(j, err);
	}
	if (r == 0)
		r = judge_bridge(j, all, err);
	if (r == 0)
		r = sweep_all(j, err);
	if (r == 0)
		r = remove_hostports(j, err);
	kernel_close(j->os);
	return r;
}

int uninstall_main(int argc, char *argv[])
{
	struct process process = PROCESS_INIT;
	struct job j = {0};
	char complaints[2048] = "";
	struct text bad = TEXT(complaints);
	bool all = opts_take(&argc, argv, "all"), host = opts_take(&argc, argv, "host");
	struct opts o;
	struct err err;
	int r;

	j.lease = opts_take(&argc, argv, "lease");
	j.cni = opts_take(&argc, argv, "cni");
	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0) {
		fprintf(stderr, "loden uninstall: %s\nSee: loden uninstall --help\n", err.text);
		return EXIT_USAGE;
	}
	if (o.help) {
		puts("Usage: loden uninstall [--all] [--cni] [--host] [--lease]\n"
		     "                       [the agent's flags]\n"
		     "Removes what Loden has set up on this node. Stop the agent first. If it\n"
		     "ran with --run-dir, --state-dir, --instance, --bridge or --subnet-file,\n"
		     "give the same here.\n"
		     "  --all    also remove the bridge if pods are on it\n"
		     "  --cni    also remove the CNI configuration and Loden's plugins, unless\n"
		     "           pods or another configuration need them, and restore the\n"
		     "           files that they replaced. Changes nothing if flannel runs\n"
		     "  --host   in a container: the node's root directory is at " HOST_ROOT "\n"
		     "  --lease  also delete the lease of this node's subnet in etcd. Otherwise\n"
		     "           it stays, and a node that comes back gets the same subnet. Has\n"
		     "           etcd moved? Then give --etcd-endpoints, too.");
		return 0;
	}
	/* Refuses misspelled variables: with a typo in FLANNELD_INSTANCE, another agent's network
	 * would be removed. */
	opts_notes_variables(environ, &o, &bad);
	if (bad.len) {
		fprintf(stderr, "loden uninstall: %sNothing was done.\n", complaints);
		return EXIT_USAGE;
	}
	/* Reports a variable with an invalid value and uses the default, as the agent does. */
	if (opts_env(environ, &o, &bad) > 0)
		fprintf(stderr, "loden uninstall: %s", complaints);
	if (conf_from_opts(&o, &j.conf, &err) < 0) {
		fprintf(stderr, "loden uninstall: %s\n", err.text);
		return EXIT_USAGE;
	}
	j.opts = &o;
	if (host && (chroot(HOST_ROOT) < 0 || chdir("/") < 0)) {
		fprintf(stderr, "loden uninstall: --host: cannot enter " HOST_ROOT ": %s\n",
			strerror(errno));
		return EXIT_FAILED;
	}
	if (!host)
		print_unreached(&o);
	/* Takes the agent's lock. Without a run directory no agent runs, so no lock is needed. */
	r = access(o.run_dir, F_OK) < 0 ? 0 : process_lock(&process, o.run_dir, &err);
	if (r == 1)
		fprintf(stderr,
			"loden uninstall: the agent still runs (pid %s). Stop it first: "
			"%s\n",
			process.holder, host ? "delete its DaemonSet" : "systemctl stop loden");
	if (r == 0)
		r = uninstall(&j, &o, all, &err);
	if (r < 0)
		fprintf(stderr, "loden uninstall: %s%s\n", err.text,
			r == -EPERM || r == -EACCES ? ". Try: sudo loden uninstall" : "");
	if (r == 0)
		remove_files(&j);
	process_fini(&process);
	return r != 0 || j.n_failed || j.lease_failed ? EXIT_FAILED : 0;
}
