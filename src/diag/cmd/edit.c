/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/edit.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "base/encoding.h"
#include "base/text.h"
#include "os/file.h"
#include "os/shell.h"

#define LIMIT_EDIT_BYTES (8 << 20)
#define EXIT_USAGE	 2

static const struct change {
	const char *name, *words;
	int n_words;
	bool more; /* the change accepts more than `n_words` arguments */
	edit_fn *make;
} changes[] = {
	{"nft-rule", "FAMILY TABLE CHAIN RULE...", 4, true, edit_nft_rule},
	{"nft-own-tables", "", 0, false, edit_nft_own_tables},
	{"iptables-rule", "ip|ip6 TABLE CHAIN RULE...", 4, true, edit_iptables_rule},
	{"comment-out", "REGEX", 1, false, edit_comment_out},
	{"enable-cri", "", 0, false, edit_enable_cri},
	{"systemd-cgroup", "", 0, false, edit_systemd_cgroup},
	{"cni-conf-dir", "DIR", 1, false, edit_cni_conf_dir},
	{"cni-bin-dir", "DIR", 1, false, edit_cni_bin_dir},
	{"kubelet", "KEY VALUE", 2, false, edit_kubelet},
};

const char *edit_splice(const struct edit *e, const char *at, size_t n, const char *with)
{
	return arena_printf(e->a, "%.*s%s%s", (int)(at - e->text), e->text, with, at + n);
}

/* ---- the check ---- */

/* Runs the validation command e->check on `path`, and returns the exit code. The command's error
 * messages go to the user. */
static int run_check(const struct edit *e, const char *path)
{
	const int status =
		shell_run(arena_printf(e->a, "exec >/dev/null; %s", e->check), path, NULL);

	return status >= 0 && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static bool write_text(int fd, const char *text)
{
	return dprintf(fd, "%s", text) == (int)strlen(text);
}

/* Writes the changed text to a temporary copy, and validates the copy. The copy is in the file's
 * directory, because a file can refer to other files by relative paths. */
static int check_copy(struct edit *e, const char *path)
{
	const char *slash = strrchr(path, '/');
	const int n = (int)strcspn(e->check, " "), n_dir = slash ? (int)(slash + 1 - path) : 0;
	char *copy = arena_printf(e->a, "%.*s.loden-copy-XXXXXX", n_dir, path);
	_cleanup_(file_close) int fd = mkostemp(copy, O_CLOEXEC);
	int r = 0, code;

	if (fd < 0)
		return file_fail(&e->err, "write a copy of", path);
	if (!write_text(fd, e->text))
		r = file_fail(&e->err, "write a copy of", path);
	else if ((code = run_check(e, copy)) == SHELL_NOT_FOUND)
		r = err_set(&e->err, -ENOENT, "%.*s is not here to check it", n, e->check);
	else if (code != 0)
		r = err_set(&e->err, -EINVAL, "%.*s refuses the changed copy", n, e->check);
	(void)unlink(copy);
	return r;
}

/* ---- the file ---- */

/* Copies the extended attributes, which include ACLs and the SELinux label. */
static int copy_attributes(const char *path, int fd)
{
	/* The kernel's limits for extended attributes. */
	static char names[1 << 16], value[1 << 16];
	const ssize_t n = listxattr(path, names, sizeof(names));

	for (const char *name = names; n > 0 && name < names + n; name += strlen(name) + 1) {
		const ssize_t size = getxattr(path, name, value, sizeof(value));

		if (size < 0 || fsetxattr(fd, name, value, (size_t)size, 0) < 0)
			return -1;
	}
	return 0;
}

static int overwrite(const char *path, const char *text, struct err *err)
{
	_cleanup_(file_close) int fd = open(path, O_WRONLY | O_CLOEXEC);
	const off_t n = (off_t)strlen(text);

	/* Reserve the space first, so that a full disk does not leave half a file. */
	if (fd < 0 || (fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, n) < 0 && errno == ENOSPC))
		return file_fail(err, "write", path);
	if (!write_text(fd, text) || ftruncate(fd, n) < 0 || fsync(fd) < 0)
		return file_fail(err, "write", path);
	return 0;
}

/* Replaces the file's content. `path` must not be a symbolic link. A file that has several hard
 * links or is a mount point is overwritten in place, so that it keeps its inode. */
static int replace(const char *path, const char *text, struct err *err)
{
	struct file_new f;
	struct stat st;
	int r;

	if (stat(path, &st) < 0)
		return file_fail(err, "read", path);
	if (st.st_nlink > 1)
		return overwrite(path, text, err);
	r = file_new_open(path, &f, err);
	if (r < 0)
		return r;
	if (fchown(f.fd, st.st_uid, st.st_gid) < 0 || copy_attributes(path, f.fd) < 0 ||
	    !write_text(f.fd, text)) {
		r = file_fail(err, "write", path);
		file_new_drop(&f);
		return r;
	}
	r = file_new_commit(&f, err);
	return r == -EBUSY ? overwrite(path, text, err) : r;
}

/* Returns whether the file's first lines mark it as generated, as k3s, k0s and Ansible do. The
 * generating program would overwrite any change. */
static bool is_generated(const char *text)
{
	char top[200];

	snprintf(top, sizeof(top), "%s", text);
	return strcasestr(top, "do not edit") || strstr(top, "k0s_managed=true");
}

static int edit(struct edit *e, const struct change *c, const char *path)
{
	const struct file_id before = file_identify(path);
	const char *old, *rest;
	struct file_id now;
	uint8_t *bytes;
	char *real;
	size_t n;
	int r = file_load(path, LIMIT_EDIT_BYTES, &bytes, &n, &e->err);

	if (r < 0)
		return r;
	rest = (const char *)bytes;
	old = e->text = arena_strdup(e->a, rest);
	r = encoding_utf8(&rest, &(size_t){n}, &e->err);
	free(bytes);
	if (r == 0 && strlen(old) != n)
		r = err_set(&e->err, -EINVAL, "it is not a text file");
	if (r < 0 || (r = c->make(e)) < 0)
		return r;
	if (e->text == old) {
		printf("%s is as it should be\n", TEXT_VALUE(path));
		return 0;
	}
	if (is_generated(old))
		return err_set(&e->err, -EINVAL, "its first lines say that a program writes it");
	if (e->check && (r = check_copy(e, path)) < 0)
		return r;
	now = file_identify(path);
	if (!file_id_eq(&before, &now))
		return err_set(&e->err, -EAGAIN, "somebody else has just changed it");
	real = realpath(path, NULL);
	r = real ? replace(real, e->text, &e->err) : file_fail(&e->err, "find", path);
	free(real);
	if (r == 0)
		printf("changed %s\n", TEXT_VALUE(path));
	return r;
}

static int usage(FILE *out)
{
	fputs("Usage: loden edit FILE CHANGE\n"
	      "The fixes of loden doctor use this to edit other programs' files. It changes a\n"
	      "copy, lets the file's own program check that, and only then replaces the file.\n"
	      "Exit code: 0 the file is as wanted, 1 it is unchanged, 2 wrong usage. Changes:\n",
	      out);
	for (size_t i = 0; i < ARRAY_SIZE(changes); i++)
		fprintf(out, "  %s%s%s\n", changes[i].name, changes[i].n_words ? " " : "",
			changes[i].words);
	return out == stdout ? 0 : EXIT_USAGE;
}

int edit_main(int argc, char *argv[])
{
	const struct change *c = NULL;
	struct arena arena;
	struct edit e = {.a = &arena};
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(changes) && argc > 2; i++) {
		if (strcmp(argv[2], changes[i].name) == 0)
			c = &changes[i];
	}
	if (!c || argc - 3 < c->n_words || (argc - 3 > c->n_words && !c->more))
		return usage(argc == 2 && strcmp(argv[1], "--help") == 0 ? stdout : stderr);
	e.words = argv + 3;
	arena_init(&arena, 0);
	r = edit(&e, c, argv[1]);
	if (r < 0)
		fprintf(stderr, "loden edit: %s is unchanged: %s\n", TEXT_VALUE(argv[1]),
			e.err.text);
	if (r < 0 && e.wish)
		fprintf(stderr, "Change it by hand, or where it comes from: %s\n", e.wish);
	arena_fini(&arena);
	return r < 0;
}
