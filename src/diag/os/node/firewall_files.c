/* SPDX-License-Identifier: Apache-2.0 */
/* Collects facts about the files from which services load firewall rules. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/node/firewall.h"
#include "os/file.h"

#define LIMIT_RULES_BYTES (8 << 20)
#define BLANKS		  " \t\r"

/* Returns whether systemd starts the service at boot. */
static bool is_enabled(const char *service)
{
	static const char *const targets[] = {"sysinit", "basic", "multi-user", "network-pre"};

	for (size_t i = 0; i < ARRAY_SIZE(targets); i++) {
		char path[200] = "";
		struct text t = TEXT(path);

		text_add(&t, "/etc/systemd/system/%s.target.wants/%s.service", targets[i], service);
		if (faccessat(AT_FDCWD, path, F_OK, AT_SYMLINK_NOFOLLOW) == 0)
			return true;
	}
	return false;
}

/* Returns the next line that is neither empty nor a comment, without its leading blanks. */
static char *next_line(char **rest)
{
	char *line;

	while ((line = strsep(rest, "\n"))) {
		line += strspn(line, BLANKS);
		line[strcspn(line, "\r")] = '\0';
		if (line[0] && line[0] != '#')
			return line;
	}
	return NULL;
}

/* ---- rules of iptables-save ---- */

static void read_saved(struct text *facts, const char *path, char *text, const char *service)
{
	static const char *const of_others[] = {"KUBE-", "CNI-", "cali-", "CILIUM_"};
	size_t n = 0, n_others = 0;

	for (char *line; (line = next_line(&text));) {
		if (!text_begins(line, "-A "))
			continue;
		n++;
		for (size_t i = 0; i < ARRAY_SIZE(of_others); i++) {
			if (strstr(line, of_others[i])) {
				n_others++;
				break;
			}
		}
	}
	facts_add(facts, path, "%zu rules, kubernetes %zu, %s %s", n, n_others,
		  is_enabled(service) ? "loaded-by" : "ignored-by", service);
}

/* ---- /etc/nftables.conf ---- */

/* Appends the family and name from a line such as "table inet filter {". The default family is
 * "ip". */
static void add_table(struct text *tables, char *line)
{
	char name[FACT_VALUE_SIZE];
	int n_first;

	line += strlen("table ");
	line += strspn(line, BLANKS);
	line[strcspn(line, "{;#")] = '\0';
	for (size_t n = strlen(line); n && strchr(BLANKS, line[n - 1]);)
		line[--n] = '\0';
	n_first = (int)strcspn(line, BLANKS);
	if (line[n_first])
		text_add(&TEXT(name), "%.*s %s", n_first, line,
			 line + n_first + strspn(line + n_first, BLANKS));
	else
		text_add(&TEXT(name), "ip %s", line);
	text_add(tables, "%s%s", tables->len ? "; " : "", name);
}

static void read_nftables(struct text *facts, const char *path, char *text, const char *service)
{
	static const char *const hooks[] = {"input", "forward", "output"};
	char tables[300] = "", seen[60] = "";
	struct text t = TEXT(tables), s = TEXT(seen);
	bool flushes = false;

	for (char *line; (line = next_line(&text));) {
		const char *hook = strstr(line, " hook ");

		flushes |= text_begins(line, "flush ruleset");
		for (size_t i = 0; hook && i < ARRAY_SIZE(hooks); i++) {
			if (text_begins(hook + strlen(" hook "), hooks[i]) &&
			    !strstr(seen, hooks[i]))
				text_add(&s, " %s", hooks[i]);
		}
		if (text_begins(line, "table ") && strchr(line, '{'))
			add_table(&t, line);
	}
	facts_add(facts, path, "%s%s %s%s tables %s", flushes ? "flush-ruleset " : "",
		  is_enabled(service) ? "loaded-by" : "ignored-by", service, seen, tables);
}

/* ---- UFW ---- */

static void read_ufw(struct text *facts, const char *path, char *text, const char *service)
{
	const char *enabled = "?";

	(void)service;
	for (char *line; (line = next_line(&text));) {
		if (text_begins(line, "ENABLED="))
			enabled = line + strlen("ENABLED=");
	}
	facts_add(facts, path, "enabled=%s", enabled);
}

void firewall_files(struct text *facts)
{
	static const struct {
		const char *path, *service;
		void (*read)(struct text *facts, const char *path, char *text, const char *service);
	} files[] = {
		{"/etc/ufw/ufw.conf", "ufw", read_ufw},
		{"/etc/nftables.conf", "nftables", read_nftables},
		{"/etc/sysconfig/nftables.conf", "nftables", read_nftables},
		{"/etc/iptables/rules.v4", "netfilter-persistent", read_saved},
		{"/etc/iptables/rules.v6", "netfilter-persistent", read_saved},
		{"/etc/sysconfig/iptables", "iptables", read_saved},
		{"/etc/sysconfig/ip6tables", "ip6tables", read_saved},
	};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		uint8_t *bytes = NULL;
		struct err err = {0};
		size_t n;
		int r = file_load(files[i].path, LIMIT_RULES_BYTES, &bytes, &n, &err);

		if (r == -ENOENT || r == -ENOTDIR)
			facts_add(facts, files[i].path, "none");
		else if (r < 0)
			facts_unknown(facts, files[i].path, strerror(-r));
		else if (memchr(bytes, '\0', n))
			facts_unknown(facts, files[i].path, "it is no text");
		else
			files[i].read(facts, files[i].path, (char *)bytes, files[i].service);
		free(bytes);
	}
}
