/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/distribution.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/text.h"
#include "diag/wire/flags.h"
#include "diag/wire/unit.h"
#include "model/health/talos.h"
#include "os/file.h"

#define ARGS_BYTES (64u << 10)
#define K3S_SOCKET "/run/k3s/containerd/containerd.sock"

/* The systemd unit of kubelet, as kubeadm's packages install it. */
#define KUBEADM_UNIT                                                                             \
	"[Service]\n"                                                                            \
	"EnvironmentFile=/var/lib/kubelet/kubeadm-flags.env\n"                                   \
	"EnvironmentFile=/etc/default/kubelet\n"                                                 \
	"EnvironmentFile=/etc/sysconfig/kubelet\n"                                               \
	"ExecStart=kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS " \
	"$KUBELET_EXTRA_ARGS\n"

/* The known distributions. Relative paths are relative to `dir`. */
static const struct row {
	const char *dir, *kubeconfig;
	/* kubelet's usual --config and --config-dir, used if its flags are not visible. */
	const char *config, *config_dir;
	const char *args;	 /* a file with kubelet's flags */
	const char *programs[2]; /* programs that embed or start kubelet */
	const char *service;
	/* If the file `server` exists, the node is a server, and its service is
	 * `server_service`. */
	const char *server, *server_service;
	const char *containerd_config, *containerd_socket;
	const char *containerd_service; /* NULL = kubelet's service starts containerd */
} rows[] = {
	{"/etc/kubernetes", "kubelet.conf", "/var/lib/kubelet/config.yaml", .service = "kubelet"},
	{"/etc/kubernetes", "kubeconfig-kubelet", "kubelet.yaml", .service = "talos",
	 .containerd_config = "/etc/cri/containerd.toml",
	 .containerd_socket = "/run/containerd/containerd.sock"},
	{"/var/lib/rancher/k3s", "agent/kubelet.kubeconfig", NULL, "agent/etc/kubelet.conf.d",
	 .programs = {"k3s-server", "k3s-agent"}, "k3s-agent", "server/tls", "k3s",
	 "agent/etc/containerd/config.toml", K3S_SOCKET},
	{"/var/lib/rancher/rke2", "agent/kubelet.kubeconfig", NULL, "agent/etc/kubelet.conf.d",
	 .programs = {"rke2"}, "rke2-agent", "server/tls", "rke2-server",
	 "agent/etc/containerd/config.toml", K3S_SOCKET},
	{"/var/lib/k0s", "kubelet.conf", "/run/k0s/kubelet/config.yaml", .programs = {"k0s"},
	 "k0sworker", "pki/ca.key", "k0scontroller", "/etc/k0s/containerd.toml",
	 "/run/k0s/containerd.sock"},
	{"/var/snap/microk8s/current", "credentials/kubelet.config", .args = "args/kubelet",
	 .programs = {"kubelite"}, "snap.microk8s.daemon-kubelite",
	 .containerd_config = "args/containerd.toml",
	 .containerd_socket = "/var/snap/microk8s/common/run/containerd.sock",
	 "snap.microk8s.daemon-containerd"},
};

struct choice {
	const struct row *row;
	const char *dir;
};

static const char *in(const struct choice *c, const char *path, struct arena *a)
{
	return !path || *path == '/' ? path : arena_printf(a, "%s/%s", c->dir, path);
}

/* ---- choosing the distribution ---- */

/* Returns the data directory of k3s, or NULL. k3s runs from DIR/data/CHECKSUM/bin, even with
 * --data-dir. */
static const char *dir_of_k3s(const struct program *p)
{
	char exe[FILE_PATH_SIZE] = "", *data = NULL;

	if (readlink(arena_printf(p->a, "/proc/%d/exe", p->process.pid), exe, sizeof(exe) - 1) < 0)
		return NULL;
	for (char *at = exe; (at = strstr(at, "/data/")); at++)
		data = at;
	return data && strstr(data, "/bin/k3s") ? arena_printf(p->a, "%.*s", (int)(data - exe), exe)
						: NULL;
}

static bool by_program(struct arena *a, struct choice *ret)
{
	struct program p;

	for (const struct row *r = rows; r < rows + ARRAY_SIZE(rows); r++) {
		for (size_t i = 0; i < ARRAY_SIZE(r->programs) && r->programs[i]; i++) {
			const char *dir;

			if (!program_find(r->programs[i], a, &p))
				continue;
			dir = program_path(&p, flags_value(p.args, "data-dir"));
			dir = dir ? dir : dir_of_k3s(&p);
			*ret = (struct choice){r, dir ? dir : r->dir};
			return true;
		}
	}
	return false;
}

static bool by_flag(const char *kubeconfig, struct arena *a, struct choice *ret)
{
	for (size_t i = 0; kubeconfig && i < ARRAY_SIZE(rows); i++) {
		*ret = (struct choice){&rows[i], rows[i].dir};
		if (strcmp(kubeconfig, in(ret, rows[i].kubeconfig, a)) == 0)
			return true;
	}
	return false;
}

/* Chooses the distribution with the newest kubeconfig, because another installation may have left
 * an old kubeconfig. A kubeconfig in a directory that only root can read counts as the oldest. */
static struct choice by_file(struct arena *a)
{
	struct choice newest = {rows, rows->dir};
	time_t at = -1;
	struct stat st;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct choice c = {&rows[i], rows[i].dir};

		st.st_mtime = 0;
		if ((stat(in(&c, c.row->kubeconfig, a), &st) < 0 && errno != EACCES) ||
		    st.st_mtime <= at)
			continue;
		newest = c;
		at = st.st_mtime;
	}
	return newest;
}

/* ---- kubelet's flags ---- */

/* Reads kubelet's flags from the arguments file of MicroK8s. The file has one flag on each line,
 * and may use snap variables. */
static void read_args(const struct choice *c, struct program *p)
{
	struct unit u = {.a = p->a};
	char *text, *rest, *line;
	struct text t;
	size_t n;

	if (file_load(in(c, c->row->args, p->a), ARGS_BYTES, (uint8_t **)&text, &n, NULL) < 0)
		return;
	t = (struct text){.buf = arena_array(p->a, char, 2 * ARGS_BYTES),
			  .size_bytes = 2 * ARGS_BYTES};
	text_add(&t,
		 "[Service]\nEnvironment=SNAP_DATA=%s SNAP_COMMON=/var/snap/microk8s/common\n"
		 "ExecStart=kubelet",
		 c->dir);
	for (line = strtok_r(text, "\r\n", &rest); line; line = strtok_r(NULL, "\r\n", &rest)) {
		const char *bare = strstr(line, "$SNAP_");
		const size_t name = bare ? strspn(bare + 1, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") : 0;

		if (line[strspn(line, " \t")] == '#')
			continue;
		if (bare)
			text_add(&t, " %.*s${%.*s}%s", (int)(bare - line), line, (int)name,
				 bare + 1, bare + 1 + name);
		else
			text_add(&t, " %s", line);
	}
	free(text);
	unit_read(&u, t.buf);
	p->args = unit_command(&u);
}

/* Adds the distribution's usual --config or --config-dir if kubelet's flags name no file at all.
 * Such flags must be incomplete. */
static void add_usual(const struct choice *c, struct program *p)
{
	const struct row *r = c->row;
	char **args;
	size_t n = 0;

	if (flags_value(p->args, "kubeconfig config config-dir") || !(r->config || r->config_dir))
		return;
	while (p->args[n])
		n++;
	args = arena_array(p->a, char *, n + 2);
	args[0] = arena_printf(p->a, "--config%s=%s", r->config ? "" : "-dir",
			       in(c, r->config ? r->config : r->config_dir, p->a));
	memcpy(args + 1, p->args, n * sizeof(*args));
	p->args = args;
}

static const char *kubeconfig_of(const struct program *kubelet)
{
	return program_path(kubelet, flags_value(kubelet->args, "kubeconfig"));
}

void distribution_find(struct arena *a, struct distribution *ret)
{
	char **none = arena_new(a, char *);
	struct program p = {.args = none, .environment = none, .dir = "", .a = a};
	const bool runs = program_find("kubelet", a, &p);
	struct choice c;

	if (!by_flag(kubeconfig_of(&p), a, &c) && !by_program(a, &c))
		c = kubeconfig_of(&p) ? (struct choice){rows, rows->dir} : by_file(a);
	if (!runs && c.row == rows)
		program_of_unit("kubelet", KUBEADM_UNIT, a, &p);
	else if (!runs && c.row->args)
		read_args(&c, &p);
	add_usual(&c, &p);
	*ret = (struct distribution){
		.kubelet = p,
		.kubeconfig = kubeconfig_of(&p) ? kubeconfig_of(&p) : in(&c, c.row->kubeconfig, a),
		.service = c.row->server && access(in(&c, c.row->server, a), F_OK) == 0
				   ? c.row->server_service
				   : c.row->service,
		.dir = c.dir,
		.containerd_config = in(&c, c.row->containerd_config, a),
		.containerd_socket = c.row->containerd_socket,
	};
	ret->containerd_service =
		c.row->containerd_service ? c.row->containerd_service : ret->service;
}

bool distribution_is_talos(struct arena *a)
{
	struct distribution d;
	struct utsname u;

	if (uname(&u) == 0 && talos_is_kernel(u.release))
		return true;
	distribution_find(a, &d);
	return strcmp(d.service, "talos") == 0;
}
