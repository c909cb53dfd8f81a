/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the file that sets IP forwarding at boot. systemd-sysctl reads the files of all directories
 * in name order, and the last setting takes effect (sysctl.d(5)). */
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/collect.h"
#include "os/file.h"

#define LIMIT_FILES 256
#define LIMIT_BYTES (256u << 10)
#define BLANKS	    " \t\r"
#define BOM	    "\xef\xbb\xbf" /* the byte-order mark that editors on Windows write */

/* The directories in order of precedence. If several have a file of the same name, only the first
 * file is read. */
static const char *const dirs[] = {
	"/etc/sysctl.d",     "/run/sysctl.d", "/usr/local/lib/sysctl.d",
	"/usr/lib/sysctl.d", "/lib/sysctl.d",
};

struct files {
	char paths[LIMIT_FILES][FILE_PATH_SIZE];
	size_t n;
};

struct setting {
	char value[16], path[FILE_PATH_SIZE]; /* both are "" if no file sets the sysctl */
	unsigned line;
};

static const char *base(const char *path)
{
	return strrchr(path, '/') + 1;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(base(a), base(b));
}

static void add_dir(struct files *f, const char *dir)
{
	struct dirent *e;
	DIR *d = opendir(dir);

	while (d && (e = readdir(d)) && f->n < LIMIT_FILES) {
		size_t len = strlen(e->d_name), i = 0;

		if (len < 6 || strcmp(e->d_name + len - 5, ".conf") != 0)
			continue;
		while (i < f->n && strcmp(base(f->paths[i]), e->d_name) != 0)
			i++;
		if (i == f->n)
			file_in_dir(dir, e->d_name, f->paths[f->n++]);
	}
	if (d)
		closedir(d);
}

/* Returns whether the key sets IPv4 forwarding. "net/ipv4/ip_forward" and "-net.ipv4.ip_forward"
 * are the same key. Modifies `key`. */
static bool is_forwarding(char *key)
{
	key += *key == '-';
	key[strcspn(key, BLANKS)] = '\0';
	for (char *c = key; *c; c++)
		*c = *c == '/' ? '.' : *c;
	return strcmp(key, "net.ipv4.ip_forward") == 0 ||
	       strcmp(key, "net.ipv4.conf.all.forwarding") == 0;
}

static void read_file(const char *path, struct setting *ret)
{
	char buf[256], *key, *value;
	unsigned line = 0;
	uint8_t *text;
	size_t n, len;

	if (file_load(path, LIMIT_BYTES, &text, &n, NULL) < 0)
		return;
	for (const char *at = (char *)text; *at; at += len + (at[len] == '\n')) {
		len = strcspn(at, "\n");
		line++;
		snprintf(buf, sizeof(buf), "%.*s", (int)len, at);
		key = buf + (line == 1 && text_begins(buf, BOM) ? strlen(BOM) : 0);
		key += strspn(key, BLANKS);
		value = strchr(key, '=');
		if (!value)
			continue;
		*value++ = '\0';
		if (!is_forwarding(key))
			continue;
		value += strspn(value, BLANKS);
		snprintf(ret->value, sizeof(ret->value), "%.*s", (int)strcspn(value, BLANKS),
			 value);
		text_copy(ret->path, sizeof(ret->path), path);
		ret->line = line;
	}
	free(text);
}

static void add_setting(struct text *facts, const char *name, const struct setting *s)
{
	if (s->path[0])
		facts_add(facts, name, "%s by line %u of %s", s->value, s->line, s->path);
	else
		facts_add(facts, name, "none");
}

void collect_sysctl_files(struct text *facts)
{
	static const char old[] = "/etc/sysctl.conf";
	const struct file_id old_id = file_identify(old);
	static struct files files;
	struct setting read = {0}, unread = {0};
	/* Debian 12 and others have a symlink to /etc/sysctl.conf in sysctl.d. Without the symlink,
	 * systemd does not read /etc/sysctl.conf. Other init systems read that file last. */
	const bool systemd = access("/run/systemd/system", F_OK) == 0;
	bool linked = false;

	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++)
		add_dir(&files, dirs[i]);
	qsort(files.paths, files.n, sizeof(files.paths[0]), by_name);
	for (size_t i = 0; i < files.n; i++) {
		const struct file_id id = file_identify(files.paths[i]);

		linked |= old_id.inode && file_id_eq(&id, &old_id);
		read_file(files.paths[i], &read);
	}
	if (!linked)
		read_file(old, systemd ? &unread : &read);
	add_setting(facts, "sysctl.d/net.ipv4.ip_forward", &read);
	add_setting(facts, "sysctl.conf-unread/net.ipv4.ip_forward", &unread);
}
