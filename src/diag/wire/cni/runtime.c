/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/cni/runtime.h"

#include <errno.h>
#include <string.h>

#include "diag/wire/toml.h"

/* The TOML table with the CNI settings, for each of containerd's configuration formats 1, 2 and
 * 3. */
static const char *const tables[] = {
	"plugins/cri/",
	"plugins/io.containerd.grpc.v1.cri/",
	"plugins/io.containerd.cri.v1.runtime/",
};

/* The settings of one configuration file. */
struct part {
	struct cni_runtime r;
	const char *path;
	unsigned version; /* containerd's format version; 0 = the file sets none */

	struct table {
		bool there;
		/* `one` has conf_dir and bin_dir, and `several` has bin_dirs. */
		struct cni_runtime_dirs one, several;
	} of[ARRAY_SIZE(tables)];
};

static const char *after(const char *path, const char *begin)
{
	const size_t n = strlen(begin);

	return strncmp(path, begin, n) == 0 ? path + n : NULL;
}

static char *keep(struct part *p, const char *value)
{
	p->r.lost |= !value;
	return arena_strdup(p->r.a, value ? value : "");
}

/* ---- directories ---- */

/* Copies a directory's path without trailing slashes, which CRI-O's paths usually have. */
static const char *keep_dir(struct part *p, const char *value)
{
	char *dir = keep(p, value);

	for (size_t n = strlen(dir); n > 1 && dir[n - 1] == '/'; n--)
		dir[n - 1] = '\0';
	p->r.lost |= *dir != '/';
	return dir;
}

static void set_conf(struct part *p, struct cni_runtime_dirs *d, const char *value)
{
	d->conf = keep_dir(p, value);
	d->conf_in = p->path;
}

static void add_bin(struct part *p, struct cni_runtime_dirs *d, const char *value)
{
	if (value && !*value)
		return;
	d->bins_in = p->path;
	if (d->n_bins == CNI_RUNTIME_DIRS)
		p->r.lost = true;
	else
		d->bins[d->n_bins++] = keep_dir(p, value);
}

/* Overrides the directories in `to` with those that `from` sets. */
static void merge(struct cni_runtime_dirs *to, const struct cni_runtime_dirs *from)
{
	if (from->conf_in) {
		to->conf = from->conf;
		to->conf_in = from->conf_in;
	}
	if (from->bins_in) {
		memcpy(to->bins, from->bins, sizeof(to->bins));
		to->n_bins = from->n_bins;
		to->bins_in = from->bins_in;
	}
}

static bool differ(const struct cni_runtime_dirs *a, const struct cni_runtime_dirs *b)
{
	bool differ = a->n_bins != b->n_bins || strcmp(a->conf, b->conf) != 0;

	for (size_t i = 0; i < a->n_bins && !differ; i++)
		differ = strcmp(a->bins[i], b->bins[i]) != 0;
	return differ;
}

/* ---- containerd ---- */

static void set_loopback(struct cni_runtime *r, const char *value)
{
	r->has_loopback_key = true;
	r->has_internal_loopback = !value || strcmp(value, "false") != 0;
}

static void on_table(struct part *p, struct table *t, const char *key, const char *value)
{
	t->there = true;
	if (strcmp(key, "cni/conf_dir") == 0)
		set_conf(p, &t->one, value);
	else if (strcmp(key, "cni/bin_dir") == 0)
		add_bin(p, &t->one, value);
	else if (strcmp(key, "cni/bin_dirs") == 0)
		add_bin(p, &t->several, value);
	else if (strcmp(key, "cni/use_internal_loopback") == 0)
		set_loopback(&p->r, value);
}

static bool serves_kubelet(const char *plugin)
{
	return strcmp(plugin, "cri") == 0 || strcmp(plugin, "io.containerd.grpc.v1.cri") == 0 ||
	       after(plugin, "io.containerd.cri.v1.");
}

static void on_containerd(void *arg, const char *path, const char *value)
{
	struct part *p = arg;

	if (strcmp(path, "version") == 0) {
		if (value && value[0] >= '0' && value[0] <= '9' && !value[1])
			p->version = (unsigned)(value[0] - '0');
		else
			p->r.lost = true;
	} else if (strcmp(path, "disabled_plugins") == 0) {
		if (value && serves_kubelet(value))
			p->r.cri_off_in = p->path;
	} else if (strcmp(path, "imports") == 0) {
		if (value && p->r.n_imports < CNI_RUNTIME_IMPORTS)
			p->r.imports[p->r.n_imports++] = keep(p, value);
		else
			p->r.lost = true;
	} else if (strcmp(path, "grpc/address") == 0 ||
		   strcmp(path, "plugins/io.containerd.server.v1.grpc/address") == 0) {
		if (value && *value)
			p->r.socket = keep(p, value);
	}
	for (size_t i = 0; i < ARRAY_SIZE(tables); i++) {
		if (after(path, tables[i]))
			on_table(p, &p->of[i], after(path, tables[i]), value);
	}
}

/* Merges one file into the result. Each version of containerd merges differently:
 *	1.x		The last `version` selects the table. A later table replaces the whole
 *			earlier one. bin_dirs and format 3 are not supported.
 *	2.0 to 2.2	The keys of all files are merged. Old tables count only in old formats, and
 *			the new table takes precedence.
 *	2.3		Each file's old tables are converted to the new table before merging. */
static void join(struct part *p)
{
	struct cni_runtime_dirs first = CNI_RUNTIME_USUAL, second = CNI_RUNTIME_USUAL;
	struct cni_runtime *r = &p->r;

	r->version = p->version ? p->version : r->version;
	r->newest = MAX(r->newest, p->version);
	for (size_t i = 0; i < ARRAY_SIZE(tables); i++) {
		struct table *t = &p->of[i];

		if (i < ARRAY_SIZE(r->whole) && t->there)
			r->whole[i] = t->one;
		if (i == 0 && p->version > 1)
			continue;
		r->lost |= t->one.bins_in && t->several.bins_in;
		r->has_bin_dirs |= t->several.bins_in != NULL;
		merge(&t->one, &t->several);
		merge(i < 2 ? &r->old_keys : &r->new_keys, &t->one);
		merge(&r->dirs, &t->one);
	}
	merge(&first, &r->whole[r->version > 1]);
	if (r->version < 3)
		merge(&second, &r->old_keys);
	merge(&second, &r->new_keys);
	r->unsure =
		r->lost || differ(&r->dirs, &second) || (r->newest < 3 && differ(&r->dirs, &first));
	r->needs_default = r->unsure || r->has_bin_dirs || r->has_internal_loopback;
	r->needs_default |= !second.bins_in || (r->newest < 3 && !first.bins_in);
}

int cni_runtime_containerd(const char *text, size_t n, const char *path, struct cni_runtime *r,
			   struct err *err)
{
	struct part p = {.r = *r, .path = path};
	int code;

	p.r.n_imports = 0;
	code = toml_read(text, n, on_containerd, &p, err);
	if (code != 0)
		return code;
	join(&p);
	*r = p.r;
	return 0;
}

/* The format version of the default configuration shows how this containerd merges files. Format 2
 * means containerd 1.x, and format 3 means containerd 2.0 to 2.2. */
int cni_runtime_containerd_default(const char *text, size_t n, struct cni_runtime *r,
				   struct err *err)
{
	struct cni_runtime built_in = CNI_RUNTIME(r->a);
	struct cni_runtime_dirs dirs;
	int code = cni_runtime_containerd(text, n, "", &built_in, err);

	if (code != 0)
		return code;
	if (built_in.lost || !built_in.dirs.bins_in || built_in.version < 2)
		return err_set(err, -EINVAL, "it names no directory for CNI plugins");
	dirs = built_in.dirs;
	dirs.conf_in = dirs.bins_in = NULL;
	if (built_in.version == 2) {
		merge(&dirs, &r->whole[r->version > 1]);
	} else if (built_in.version == 3) {
		r->lost |= r->has_bin_dirs && !built_in.has_bin_dirs;
		if (r->version < 3)
			merge(&dirs, &r->old_keys);
		merge(&dirs, &r->new_keys);
	} else {
		merge(&dirs, &r->dirs);
	}
	r->dirs = dirs;
	r->has_internal_loopback &= built_in.has_loopback_key;
	r->unsure = r->lost;
	r->needs_default = false;
	return 0;
}

/* ---- CRI-O ---- */

static void on_crio(void *arg, const char *path, const char *value)
{
	struct part *p = arg;

	if (strcmp(path, "crio/network/network_dir") == 0)
		set_conf(p, &p->of[0].one, value);
	else if (strcmp(path, "crio/network/plugin_dirs") == 0)
		add_bin(p, &p->of[0].one, value);
	else if (strcmp(path, "crio/network/plugin_dir") == 0)
		p->r.last_bin = value && !*value ? NULL : keep_dir(p, value);
	else if (strcmp(path, "crio/network/cni_default_network") == 0)
		p->r.network = keep(p, value);
	else if (strcmp(path, "crio/api/listen") == 0)
		p->r.socket = keep(p, value);
}

int cni_runtime_crio(const char *text, size_t n, const char *path, struct cni_runtime *r,
		     struct err *err)
{
	struct part p = {.r = *r, .path = path};
	int code = toml_read(text, n, on_crio, &p, err);

	if (code != 0)
		return code;
	merge(&p.r.dirs, &p.of[0].one);
	p.r.unsure = p.r.lost;
	*r = p.r;
	return 0;
}

void cni_runtime_crio_finish(struct cni_runtime *r)
{
	if (!r->last_bin)
		return;
	if (r->dirs.n_bins == CNI_RUNTIME_DIRS)
		r->unsure = true;
	else
		r->dirs.bins[r->dirs.n_bins++] = r->last_bin;
}
