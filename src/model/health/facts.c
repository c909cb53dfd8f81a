/* SPDX-License-Identifier: Apache-2.0 */
#include "model/health/facts.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define BLANKS " \t\r\n"

static void add_escaped(struct text *t, const char *s, const char *also)
{
	for (size_t n; *s; s += MAX(n, (size_t)1)) {
		n = strchr(also, *s) ? 0 : text_visible_len(s);
		if (n)
			text_add(t, "%.*s", (int)n, s);
		else
			text_add(t, "\\x%02x", (unsigned char)*s);
	}
}

const char *fact_escape(char ret[FACT_VALUE_SIZE], const char *s, const char *also)
{
	ret[0] = '\0';
	add_escaped(&(struct text){.buf = ret, .size_bytes = FACT_VALUE_SIZE}, s, also);
	return ret;
}

/* Returns the byte that "\xNN" stands for; 0 = `s` begins with no valid escape. Letters are never
 * escaped, so an interface that is called \x65th0 does not become eth0. */
static char escaped_byte(const char *s, size_t n)
{
	static const char digits[] = "0123456789abcdef";
	long byte;

	if (n < 4 || s[0] != '\\' || s[1] != 'x' || strspn(s + 2, digits) < 2)
		return 0;
	byte = (strchr(digits, s[2]) - digits) * 16 + (strchr(digits, s[3]) - digits);
	return byte <= ' ' || byte > '~' || byte == '/' || byte == '\\' ? (char)byte : 0;
}

const char *fact_unescape(const char *word, size_t n, char ret[FACT_VALUE_SIZE])
{
	size_t len = 0;

	for (size_t i = 0; i < n && len < FACT_VALUE_SIZE - 1; len++) {
		const char byte = escaped_byte(word + i, n - i);

		ret[len] = byte ? byte : word[i];
		i += byte ? 4 : 1;
	}
	ret[len] = '\0';
	return ret;
}

void facts_add(struct text *facts, const char *name, const char *fmt, ...)
{
	char value[FACT_VALUE_SIZE];
	va_list args;
	size_t n;

	va_start(args, fmt);
	vsnprintf(value, sizeof(value), fmt, args);
	va_end(args);
	for (char *blank = value; (blank = strpbrk(blank, BLANKS)); blank++)
		*blank = ' ';
	for (n = strlen(value); n && value[n - 1] == ' ';)
		value[--n] = '\0';
	add_escaped(facts, name, " ");
	text_add(facts, " ");
	add_escaped(facts, value + strspn(value, " "), "");
	text_add(facts, "\n");
}

void facts_unknown(struct text *facts, const char *name, const char *why)
{
	facts_add(facts, name, "? %s", why);
}

void facts_end(struct text *facts, const char *list, size_t n, const char *why_not)
{
	if (why_not)
		facts_unknown(facts, list, why_not);
	else
		facts_add(facts, list, "%zu", n);
}

const char *fact_name(char ret[FACT_NAME_SIZE], const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(ret, FACT_NAME_SIZE, fmt, args);
	va_end(args);
	return ret;
}

static const char *skip_line(const char *line)
{
	const char *end = strchr(line, '\n');

	return end ? end + 1 : line + strlen(line);
}

/* Copies the line at `line`, and returns where the next one begins. */
static const char *read_line(const char *line, struct fact *ret)
{
	size_t n = strcspn(line, "\n"), name = strcspn(line, " \n");
	const char *value = line + name + (name < n);

	snprintf(ret->name, sizeof(ret->name), "%.*s", (int)name, line);
	snprintf(ret->value, sizeof(ret->value), "%.*s", (int)(line + n - value), value);
	return skip_line(line);
}

bool facts_find(const char *facts, const char *name, struct fact *ret)
{
	size_t n = strlen(name);

	while (*facts) {
		if (strncmp(facts, name, n) == 0 && (facts[n] == ' ' || facts[n] == '\n')) {
			read_line(facts, ret);
			return true;
		}
		facts = skip_line(facts);
	}
	return false;
}

bool facts_next(const char **at, const char *prefix, struct fact *ret)
{
	size_t n = strlen(prefix);

	while (**at) {
		const char *line = *at;

		if (strncmp(line, prefix, n) == 0 && line[n] != ' ' && line[n] != '\n') {
			*at = read_line(line, ret);
			return true;
		}
		*at = skip_line(line);
	}
	return false;
}

/* For each kind of fact, the positions in its value that hold names chosen by users. A word in such
 * a position never counts as a keyword. */
static const struct grammar {
	const char *prefix;
	const char *name_keys; /* keywords that are followed by a name, one per line */
	const char *last_key;  /* the keyword after which the rest is free text */
	bool begins_with_name;
} grammars[] = {
	{"network/", "link\nuplink\nbridge"},
	{"transport/", "link\nuplink\nbridge"},
	{"link/", "on"},
	{"addr/", "on\nby"},
	{"way/", "by\ndev"},
	{"route/", "dev"},
	{"peer/", "by\nto"},
	{"other/", "program\non\nby"},
	{"k3s/", "", "in"},
	{"udp/", "program\nlink\nwireguard"},
	{"firewall/", "chain\nof\nzone\ntable", "text"},
	{"dns/", "search"},
	{"host-port-left/", "table\nset"},
	{"/etc/", "", "tables"},
	{"cni/conf/", "", "invalid:"},
	{"api/name", "", .begins_with_name = true},
	{"api/certificate-host", "", .begins_with_name = true},
	{"", ""},
};

/* Finds a keyword in the fact's value. Returns NULL if the keyword is missing. */
static const char *find_word(const struct fact *f, const char *word)
{
	const struct grammar *g = grammars;
	bool is_name;

	while (!text_begins(f->name, g->prefix))
		g++;
	is_name = g->begins_with_name;
	for (const char *at = f->value; *at; at += strspn(at, " ")) {
		const size_t len = strcspn(at, " ");

		if (!is_name && text_has_line(word, at, len))
			return at;
		if (!is_name && g->last_key && text_has_line(g->last_key, at, len))
			break;
		is_name = !is_name && text_has_line(g->name_keys, at, len);
		at += len;
	}
	return NULL;
}

bool fact_has(const struct fact *f, const char *word)
{
	return find_word(f, word) != NULL;
}

const char *fact_rest(const struct fact *f, const char *word)
{
	const char *at = find_word(f, word);

	return at ? at + strlen(word) + strspn(at + strlen(word), " ") : "";
}

const char *fact_after(const struct fact *f, const char *word, char ret[FACT_VALUE_SIZE])
{
	const char *at = fact_rest(f, word);

	snprintf(ret, FACT_VALUE_SIZE, "%.*s", (int)strcspn(at, " "), at);
	return ret;
}

uint64_t fact_number(const struct fact *f, const char *word)
{
	char value[FACT_VALUE_SIZE];

	return text_number(fact_after(f, word, value));
}

struct ip fact_ip(const struct fact *f, const char *word)
{
	char value[FACT_VALUE_SIZE];
	struct ip ip = {0};

	ip_parse(fact_after(f, word, value), &ip);
	return ip;
}

bool fact_says(const struct fact *f, const char *word, const char *next)
{
	char value[FACT_VALUE_SIZE];

	return next[0] && strcmp(fact_after(f, word, value), next) == 0;
}
