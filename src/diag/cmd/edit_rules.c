/* SPDX-License-Identifier: Apache-2.0 */
/* The changes of `loden edit` for files with firewall rules, and for files with a setting on each
 * line. */
#include <errno.h>
#include <regex.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "diag/cmd/edit.h"

#define NFT_CHECK  "nft -c -f \"$1\""
#define TABLES_MAX 4096 /* the buffer for the commands that delete the file's tables, in bytes */

/* ---- nftables.conf ---- */

/* A statement in nftables.conf, or the head of a block. */
struct statement {
	/* `end` points to the ";", line break, brace or comment after the statement. */
	const char *at, *end;
	int depth;	    /* the number of blocks that enclose the statement */
	char words[4][256]; /* the first four words of the statement */
};

/* Advances to the next statement, and returns false at the end of the text. Before the first call,
 * set s->end to the start of the text. The "}" that ends a block counts as a statement. Elements of
 * a set count as statements in a block. */
static bool next_statement(struct statement *s)
{
	const char *c = s->end;
	char head[sizeof(s->words)];

	s->depth += s->at && *c == '{';
	c += s->at && *c == '{';
	for (c += strspn(c, " \t\r\n;"); *c == '#'; c += strspn(c, " \t\r\n;"))
		c += strcspn(c, "\n");
	s->at = c;
	if (*c == '}') {
		s->depth--;
		c++;
	}
	for (bool quoted = false; *s->at != '}' && *c && (quoted || !strchr(";\n{}#", *c)); c++) {
		quoted ^= *c == '"';
		c += c[0] == '\\' && c[1] == '\n';
	}
	s->end = c;
	memset(s->words, 0, sizeof(s->words));
	snprintf(head, sizeof(head), "%.*s", (int)MIN(c - s->at, (long)sizeof(head)), s->at);
	(void)sscanf(head, "%255s %255s %255s %255s", s->words[0], s->words[1], s->words[2],
		     s->words[3]);
	return *s->at;
}

static bool is(const struct statement *s, int i, const char *word)
{
	return strcmp(s->words[i], word) == 0;
}

/* Returns "FAMILY NAME" if the statement opens a table, or else NULL. */
static const char *table_of(struct edit *e, const struct statement *s)
{
	const int i = is(s, 0, "add");

	if (s->depth || *s->end != '{' || !is(s, i, "table"))
		return NULL;
	return s->words[i + 2][0] ? arena_printf(e->a, "%s %s", s->words[i + 1], s->words[i + 2])
				  : arena_printf(e->a, "ip %s", s->words[i + 1]);
}

static bool opens_chain(const struct statement *s, const char *chain)
{
	return s->depth == 1 && *s->end == '{' && is(s, 0, "chain") && is(s, 1, chain);
}

static bool is_declaration(const struct statement *s)
{
	return is(s, 0, "}") || is(s, 0, "define") || is(s, 0, "table") || is(s, 1, "table");
}

/* Moves `s` to the chain's first rule, or to the end of the chain if it has no rule. */
static bool find_chain(struct edit *e, const char *table, const char *chain, struct statement *s)
{
	const char *in = NULL;

	do {
		if (!next_statement(s))
			return false;
		in = s->depth ? in : table_of(e, s);
	} while (!in || strcmp(in, table) != 0 || !opens_chain(s, chain));
	while (next_statement(s) &&
	       (is(s, 0, "type") || is(s, 0, "policy") || is(s, 0, "comment"))) {
		/* Skips a set, as in "devices = { … } priority 0". */
		while (*s->end == '{' && next_statement(s)) {
			while (*s->at != '}' && next_statement(s))
				;
			next_statement(s);
		}
	}
	return *s->at;
}

int edit_nft_rule(struct edit *e)
{
	const char *table = arena_printf(e->a, "%s %s", e->words[0], e->words[1]);
	const char *chain = e->words[2], *rule = arena_join(e->a, e->words + 3), *line;
	struct statement s = {.end = e->text};

	e->wish = arena_printf(e->a, "make \"%s\" the first rule of chain %s in table %s", rule,
			       chain, table);
	e->check = NFT_CHECK;
	if (!find_chain(e, table, chain, &s))
		return err_set(&e->err, -EINVAL, "it has no block for this chain");
	if (text_begins(s.at, rule) && s.at + strlen(rule) == s.end)
		return 0;
	for (line = s.at; line[-1] == ' ' || line[-1] == '\t';)
		line--;
	e->text = edit_splice(e, s.at, 0,
			      line[-1] != '\n'
				      ? arena_printf(e->a, "%s; ", rule)
				      : arena_printf(e->a, "%s%s\n%.*s", *s.at == '}' ? "\t" : "",
						     rule, (int)(s.at - line), line));
	return 0;
}

/* Replaces "flush ruleset" by commands that delete only the file's own tables. Each table is
 * declared before it is deleted, because at boot it does not exist. */
int edit_nft_own_tables(struct edit *e)
{
	struct statement s = {.end = e->text}, flush = {0};
	char buf[TABLES_MAX] = "";
	struct text lines = TEXT(buf);

	e->wish = "in place of \"flush ruleset\", write for each of your own tables: "
		  "table FAMILY NAME; delete table FAMILY NAME";
	e->check = NFT_CHECK;
	while (next_statement(&s)) {
		const char *table = table_of(e, &s);

		if (table) {
			table = arena_printf(e->a, "table %s; delete table %s\n", table, table);
			if (!strstr(buf, table))
				text_add(&lines, "%s", table);
		} else if (is(&s, 0, "flush") && is(&s, 1, "ruleset") && !flush.at && !buf[0]) {
			flush = s;
		} else if (flush.at && !s.depth && !is_declaration(&s)) {
			return err_set(&e->err, -EINVAL,
				       "it has \"%s\", so its tables are not known for certain",
				       TEXT_ESCAPED(s.words[0]));
		}
	}
	if (lines.cut)
		return err_set(&e->err, -EINVAL, "it has too many tables");
	if (!flush.at)
		return err_set(&e->err, -EINVAL, "it does not begin with \"flush ruleset\"");
	e->text = edit_splice(e, flush.at, (size_t)(flush.end - flush.at) + (*flush.end == '\n'),
			      buf);
	return 0;
}

/* ---- files of lines ---- */

static const char *next_line(const char *line)
{
	line += strcspn(line, "\n");
	return line + (*line == '\n');
}

static bool is_line(const char *line, const char *text)
{
	return text_begins(line, text) && strchr(" \t\r\n", line[strlen(text)]);
}

/* Inserts a rule into a file in the format of iptables-save: "*TABLE", chains, rules, "COMMIT". */
int edit_iptables_rule(struct edit *e)
{
	const char *table = arena_printf(e->a, "*%s", e->words[1]), *line = e->text;
	const char *rule = arena_printf(e->a, "-A %s\n", arena_join(e->a, e->words + 2));

	e->wish = arena_printf(e->a, "make \"%.*s\" the first rule below %s", (int)strlen(rule) - 1,
			       rule, table);
	e->check = strcmp(e->words[0], "ip6") == 0 ? "ip6tables-restore --test <\"$1\""
						   : "iptables-restore --test <\"$1\"";
	while (*line && !is_line(line, table))
		line = next_line(line);
	do
		line = next_line(line);
	while (*line && strchr(":#\r\n", line[strspn(line, " \t")]));
	if (!*line)
		return err_set(&e->err, -EINVAL, "it does not have this table");
	if (!text_begins(line, rule))
		e->text = edit_splice(e, line, 0, rule);
	return 0;
}

/* Comments out the matching lines of a file in sysctl.d or modprobe.d. No program checks these
 * files, but a comment is always valid in them. */
int edit_comment_out(struct edit *e)
{
	struct text new = {.size_bytes = 3 * strlen(e->text) + 4};
	bool found = false, continued = false;
	regex_t regex;

	e->wish = arena_printf(e->a, "put a # before each line that begins with %s", e->words[0]);
	if (regcomp(&regex,
		    arena_printf(e->a, "^(\xef\xbb\xbf)?[[:blank:]]*(%s)([[:space:]]|$)",
				 e->words[0]),
		    REG_EXTENDED | REG_NOSUB) != 0)
		return err_set(&e->err, -EINVAL, "this is no regular expression");
	new.buf = arena_array(e->a, char, new.size_bytes);
	for (const char *at = e->text; *at; at = next_line(at)) {
		const int n = (int)(next_line(at) - at);
		const char *line = arena_printf(e->a, "%.*s", n, at);
		const bool hit = continued || regexec(&regex, line, 0, NULL, 0) == 0;

		text_add(&new, "%s%s", hit ? "# " : "", line);
		continued = hit && strstr(line, "\\\n");
		found |= hit;
	}
	regfree(&regex);
	if (!found)
		return err_set(&e->err, -EINVAL, "it has no such line");
	e->text = new.buf;
	return 0;
}
