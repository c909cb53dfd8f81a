/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/process.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/collect.h"
#include "os/file.h"
#include "os/proc.h"

#define WORDS_BYTES (256u << 10)

bool process_next(void **at, struct host_process *ret)
{
	DIR *dir = *at;

	while (proc_next(&dir, "/proc", &ret->pid)) {
		*at = dir;
		if (!proc_read("/proc", ret->pid, "comm", ret->name, sizeof(ret->name)))
			continue;
		ret->name[strcspn(ret->name, "\n")] = '\0';
		return true;
	}
	proc_end(&dir);
	return false;
}

/* Returns the time from boot to the start of the process. */
static uint64_t started_s(const struct host_process *p)
{
	char text[1024], *at;

	proc_read("/proc", p->pid, "stat", text, sizeof(text));
	/* Skip the process name in parentheses, which may contain anything. */
	at = strrchr(text, ')');
	for (int field = 2; at && field < 22; field++)
		at = strchr(at + 1, ' ');
	return at ? strtoull(at, NULL, 10) / (uint64_t)sysconf(_SC_CLK_TCK) : 0;
}

uint64_t process_age_s(const struct host_process *p)
{
	const uint64_t started = started_s(p);
	char text[64];

	if (!started || file_read("/proc/uptime", text, sizeof(text), NULL) < 0)
		return 0;
	return strtoull(text, NULL, 10) - started;
}

int64_t process_started_before_s(const struct host_process *p)
{
	/* The boot time and the start time are each rounded down to seconds. */
	const int64_t rounding_s = 2;
	FILE *stat = fopen("/proc/stat", "re");
	int64_t boot_s = 0;
	char line[256];

	while (stat && !boot_s && fgets(line, sizeof(line), stat)) {
		if (text_begins(line, "btime "))
			boot_s = strtoll(line + strlen("btime "), NULL, 10);
	}
	if (stat)
		fclose(stat);
	return boot_s + (int64_t)started_s(p) + rounding_s;
}

char **process_words(const struct host_process *p, const char *file, struct arena *a)
{
	_cleanup_(file_close) int fd =
		open(arena_printf(a, "/proc/%d/%s", p->pid, file), O_RDONLY | O_CLOEXEC);
	char *text = MUST(calloc(1, WORDS_BYTES)), **words;
	const ssize_t len = fd < 0 ? 0 : file_read_fd(fd, text, WORDS_BYTES - 1);
	size_t n = 0;

	for (ssize_t i = 0; i < len; i++)
		n += text[i] == '\0';
	words = arena_array(a, char *, n + 2);
	n = 0;
	for (const char *at = text; at < text + MAX(len, 0); at += strlen(at) + 1)
		words[n++] = arena_strdup(a, at);
	free(text);
	return words;
}

/* ---- the facts about processes ---- */

/* Returns whether `p` proves that /proc is the node's, because `p` is the node's init or the
 * kernel's kthreadd. In a container, /proc has only the container's processes. */
static bool shows_the_node(const struct host_process *p)
{
	static const char *const inits[] = {
		"systemd",   "init",  "openrc-init", "runit",
		"s6-svscan", "procd", "dinit",	     "machined",
	};

	if (p->pid == 2)
		return strcmp(p->name, "kthreadd") == 0;
	for (size_t i = 0; p->pid == 1 && i < ARRAY_SIZE(inits); i++) {
		if (strcmp(p->name, inits[i]) == 0)
			return true;
	}
	return false;
}

void collect_processes(struct text *facts)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
				    ".:@+_-";
	const char *begin = facts->buf + facts->len;
	bool complete = false;
	struct host_process p;
	size_t n = 0;

	for (void *at = NULL; process_next(&at, &p);) {
		char name[FACT_NAME_SIZE];
		struct fact known;

		complete |= shows_the_node(&p);
		if (strchr(p.name, '/')) /* skip kernel threads, such as "kworker/0:1" */
			continue;
		/* Replace unusual characters, because a program can choose any name. */
		for (char *c = p.name + strspn(p.name, plain); *c; c += strspn(c, plain))
			*c = '_';
		snprintf(name, sizeof(name), "process/%s", p.name);
		if (facts_find(begin, name, &known))
			continue;
		facts_add(facts, name, "%d running for %llu s", p.pid,
			  (unsigned long long)process_age_s(&p));
		n++;
	}
	if (complete)
		facts_add(facts, "process/", "%zu", n);
	else
		facts_unknown(facts, "process/", "this container does not see the node's programs");
}
