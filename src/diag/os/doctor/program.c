/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/program.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/text.h"
#include "diag/wire/unit.h"
#include "os/file.h"
#include "wire/proxy.h"

#define UNIT_BYTES   (64u << 10)
#define STATUS_BYTES 512 /* how much of /proc/PID/status is read; enough for the line "Uid:" */

/* ---- a running program ---- */

/* Returns whether the process is in another network namespace. Pods, and the nodes of kind or
 * minikube, can run their own kubelet or containerd. */
static bool is_elsewhere(const struct host_process *p)
{
	struct stat own, its;
	char path[48];

	snprintf(path, sizeof(path), "/proc/%d/ns/net", p->pid);
	return stat("/proc/self/ns/net", &own) == 0 && stat(path, &its) == 0 &&
	       own.st_ino != its.st_ino;
}

bool program_read(const struct host_process *p, struct arena *a, struct program *ret)
{
	char dir[FILE_PATH_SIZE] = "", **args = process_words(p, "cmdline", a);

	if (!args[0])
		return false;
	if (readlink(arena_printf(a, "/proc/%d/cwd", p->pid), dir, sizeof(dir) - 1) < 0)
		dir[0] = '\0';
	*ret = (struct program){
		.process = *p,
		.args = args,
		.environment = process_words(p, "environ", a),
		.dir = arena_strdup(a, dir),
		.a = a,
	};
	return true;
}

bool program_next(void **at, const char *name, struct arena *a, struct program *ret)
{
	struct host_process p;

	while (process_next(at, &p)) {
		if (strcmp(p.name, name) == 0 && !is_elsewhere(&p) && program_read(&p, a, ret))
			return true;
	}
	return false;
}

bool program_find(const char *name, struct arena *a, struct program *ret)
{
	struct program p;
	bool found = false;

	for (void *at = NULL; program_next(&at, name, a, &p); found = true) {
		if (!found || process_age_s(&p.process) > process_age_s(&ret->process))
			*ret = p;
	}
	return found;
}

bool program_is_of_node(const struct program *p)
{
	const int pid = p->process.pid;
	char status[STATUS_BYTES];
	struct stat own, its;

	if (!pid)
		return true;
	/* The first number after "Uid:" is the real user ID, which a setuid program does not
	 * change. */
	if (file_read(arena_printf(p->a, "/proc/%d/status", pid), status, sizeof(status), NULL) <
		    0 ||
	    !strstr(status, "\nUid:\t0\t"))
		return false;
	if (stat("/", &own) < 0 || stat(arena_printf(p->a, "/proc/%d/root", pid), &its) < 0)
		return false;
	return own.st_dev == its.st_dev && own.st_ino == its.st_ino;
}

/* ---- a program that systemd would start ---- */

/* The directories of unit files, in order of precedence (systemd.unit(5)). */
static const char *const unit_dirs[] = {
	"/etc/systemd/system",	   "/run/systemd/system", "/usr/local/lib/systemd/system",
	"/usr/lib/systemd/system", "/lib/systemd/system",
};

static bool read_into(struct unit *u, const char *path, void (*read)(struct unit *, const char *))
{
	uint8_t *text;
	size_t n;

	if (file_load(path, UNIT_BYTES, &text, &n, NULL) < 0)
		return false;
	read(u, (const char *)text);
	free(text);
	return true;
}

/* Returns the next drop-in file after `last`, in name order across all directories, or NULL. */
static const char *next_drop_in(const struct program_files *f, const char *last)
{
	const char *next = NULL;

	for (size_t i = 0; i < f->n; i++) {
		const char *name = strrchr(f->paths[i], '/');

		if ((!last || strcmp(name, strrchr(last, '/')) > 0) &&
		    (!next || strcmp(name, strrchr(next, '/')) < 0))
			next = f->paths[i];
	}
	return next;
}

void program_of_unit(const char *name, const char *usual, struct arena *a, struct program *ret)
{
	struct program_files drop_ins = {.n = 0};
	struct unit u = {.a = a};
	bool found = false;

	for (size_t i = 0; i < ARRAY_SIZE(unit_dirs); i++) {
		const char *path = arena_printf(a, "%s/%s.service", unit_dirs[i], name);

		found = found || read_into(&u, path, unit_read);
		program_files_walk(&drop_ins, arena_printf(a, "%s.d", path), ".conf", a);
	}
	if (!found)
		unit_read(&u, usual);
	for (const char *path = NULL; (path = next_drop_in(&drop_ins, path));)
		read_into(&u, path, unit_read);
	for (size_t i = 0; i < u.files.n; i++)
		read_into(&u, u.files.v[i], unit_read_variables);
	*ret = (struct program){
		.args = unit_command(&u),
		.environment = u.variables.v ? u.variables.v : arena_new(a, char *),
		.dir = u.dir ? u.dir : "",
		.a = a,
	};
}

/* ---- a program's settings ---- */

const char *program_variable(const struct program *p, const char *name)
{
	const char *value = proxy_environment(p->environment, name);

	return *value ? value : NULL;
}

const char *program_path(const struct program *p, const char *path)
{
	if (!path || !*path || *path == '/')
		return path;
	return arena_printf(p->a, "%s/%s", strcmp(p->dir, "/") == 0 ? "" : p->dir, path);
}

const char *program_beside(const char *file, const char *path, struct arena *a)
{
	const char *slash = strrchr(file, '/');

	if (!*path || *path == '/' || !slash)
		return path;
	return arena_printf(a, "%.*s/%s", (int)(slash - file), file, path);
}

/* ---- a program's files ---- */

void program_files_add(struct program_files *f, const char *path, struct arena *a)
{
	for (size_t i = 0; i < f->n; i++) {
		if (strcmp(f->paths[i], path) == 0)
			return;
	}
	if (f->n == PROGRAM_FILES_MAX)
		f->partial = true;
	else
		f->paths[f->n++] = arena_strdup(a, path);
}

static int is_entry(const struct dirent *e)
{
	return strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0;
}

static int by_name(const struct dirent **a, const struct dirent **b)
{
	return strcmp((*a)->d_name, (*b)->d_name);
}

void program_files_walk(struct program_files *f, const char *dir, const char *ending,
			struct arena *a)
{
	struct dirent **entries = NULL;
	const int n = scandir(dir, &entries, is_entry, by_name);

	f->partial |= n < 0 && errno != ENOENT;
	for (int i = 0; i < n; i++) {
		const char *path =
			arena_printf(a, "%s%s%s", dir, dir[strlen(dir) - 1] == '/' ? "" : "/",
				     entries[i]->d_name);
		struct stat st;

		if (lstat(path, &st) == 0 && S_ISDIR(st.st_mode))
			program_files_walk(f, path, ending, a);
		else if (text_ends(path, ending))
			program_files_add(f, path, a);
		free(entries[i]);
	}
	free(entries);
}
