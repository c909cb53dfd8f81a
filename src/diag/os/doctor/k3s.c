/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether the flags and files of this node's k3s disable its network policy controller:
 *
 *	k3s/policies disabled in /etc/rancher/k3s/config.yaml
 *
 * The value begins with "none" without k3s, and with "agent" on an agent, which ignores its own
 * setting. "edited" says that a file is newer than the process, which reads it only at its start.
 * diag/os/doctor/api.c asks the running server for the same setting. */
#include "diag/wire/k3s.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/program.h"
#include "diag/wire/flags.h"
#include "os/file.h"

#define FACT	     "k3s/policies"
#define USUAL_CONFIG "/etc/rancher/k3s/config.yaml"
#define UNIT	     "/etc/systemd/system/k3s.service"
#define CONFIG_BYTES (1u << 20)

struct reading {
	struct arena *a;
	int64_t started_s; /* when the k3s process started, as Unix time */
	enum k3s_policies policies;
	const char *place; /* the file or command line that has set `policies` */
	bool is_edited;
	struct err err;
};

/* Returns the arguments from the subcommand "server" on, or NULL if the process has no such
 * subcommand. */
static char **server_args(char **args)
{
	for (; *args; args++) {
		if (strcmp(*args, "server") == 0 || text_ends(*args, "k3s server"))
			return args;
	}
	return NULL;
}

/* Finds a running k3s process, and prefers a server to an agent. */
static bool find_k3s(struct arena *a, struct program *ret, bool *ret_is_server)
{
	static const char *const names[] = {"k3s-server", "k3s", "k3s-agent"};
	bool found = false;
	struct program p;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		for (void *at = NULL; program_next(&at, names[i], a, &p);) {
			if (!program_is_of_node(&p) || (found && *ret_is_server))
				continue;
			*ret = p;
			*ret_is_server = strcmp(names[i], "k3s-server") == 0 || server_args(p.args);
			found = true;
		}
	}
	return found;
}

static void note_edit(struct reading *r, const char *path)
{
	struct stat st;

	r->is_edited |= stat(path, &st) == 0 && st.st_ctime > r->started_s;
}

static int read_file(struct reading *r, const char *path)
{
	enum k3s_policies policies;
	uint8_t *bytes;
	size_t n;
	int result = file_load(path, CONFIG_BYTES, &bytes, &n, &r->err);

	if (result < 0)
		return result == -ENOENT || result == -EISDIR ? 0 : result;
	note_edit(r, path);
	result = k3s_read_file((const char *)bytes, n, path, r->a, &policies, &r->err);
	free(bytes);
	if (result == 0 && policies != K3S_POLICIES_UNSET) {
		r->policies = policies;
		r->place = arena_strdup(r->a, path);
	}
	return result;
}

static bool is_drop_in(const char *path)
{
	const char *ending = strrchr(path, '.');

	return strcasecmp(ending, ".yaml") == 0 || strcasecmp(ending, ".yml") == 0;
}

/* Reads the configuration file `path`, and then the drop-in files in PATH.d in name order. The last
 * file that sets disable-network-policy takes precedence. */
static int read_files(struct reading *r, const char *path)
{
	const char *dir = arena_printf(r->a, "%s.d", path);
	struct program_files files = {.n = 0};
	int result = read_file(r, path);

	note_edit(r, dir);
	program_files_walk(&files, dir, "", r->a);
	if (files.partial)
		return err_set(&r->err, -EIO, "%s cannot be listed", dir);
	for (size_t i = 0; result == 0 && i < files.n; i++) {
		const bool is_nested = strchr(files.paths[i] + strlen(dir) + 1, '/');

		if (!is_nested && is_drop_in(files.paths[i]))
			result = read_file(r, files.paths[i]);
	}
	return result;
}

/* Takes the flags from k3s's systemd unit if k3s has erased them from its command line. */
static void recover_flags(struct reading *r, struct program *k3s)
{
	struct program_files drop_ins = {.n = 0};
	char **args = server_args(k3s->args);
	struct program unit;

	r->place = "its command line";
	if (args && args[1] && args[1][0])
		return;
	program_of_unit("k3s", "", r->a, &unit);
	if (!server_args(unit.args))
		return;
	*k3s = unit;
	r->place = "k3s.service";
	note_edit(r, UNIT);
	program_files_walk(&drop_ins, UNIT ".d", ".conf", r->a);
	for (size_t i = 0; i < drop_ins.n; i++)
		note_edit(r, drop_ins.paths[i]);
}

static int read_server(struct reading *r, struct program *k3s)
{
	char *none[] = {NULL}, **args;
	const char *config;

	r->started_s = process_started_before_s(&k3s->process);
	recover_flags(r, k3s);
	args = server_args(k3s->args) ?: none;
	r->policies = k3s_read_flags(args);
	if (r->policies != K3S_POLICIES_UNSET)
		return 0;
	config = program_variable(k3s, "K3S_CONFIG_FILE") ?: flags_value(args, "config c");
	if (config && strstr(config, "://"))
		return err_set(&r->err, -EINVAL, "k3s gets its configuration from a URL");
	return read_files(r, config ? program_path(k3s, config) : USUAL_CONFIG);
}

void collect_k3s(struct text *facts)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct reading r = {&a};
	bool is_server = false;
	struct program k3s;

	if (!find_k3s(&a, &k3s, &is_server))
		facts_add(facts, FACT, "none");
	else if (!is_server)
		facts_add(facts, FACT, "agent");
	else if (read_server(&r, &k3s) < 0)
		facts_unknown(facts, FACT, r.err.text);
	else if (r.policies == K3S_POLICIES_DISABLED)
		facts_add(facts, FACT, "disabled%s in %s", r.is_edited ? " edited" : "", r.place);
	else
		facts_add(facts, FACT, "enabled");
}
