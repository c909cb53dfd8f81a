/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/request.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"

#define TIMEOUT_S      15
#define NODES_MAX      20
#define LIST_MAX       200
#define DURATION_MAX_S (3650 * 86400.0)
#define SEE_HELP       "See: kubectl loden --help"

static const char connection_flags[] =
	"--context\n--kubeconfig\n--cluster\n-s\n--server\n--user\n--as\n--as-group\n--as-uid\n"
	"--cache-dir\n--certificate-authority\n--client-certificate\n--client-key\n"
	"--tls-server-name\n--request-timeout\n--username\n--as-user-extra\n--kuberc\n"
	"--log-flush-frequency\n--vmodule\n--profile\n--profile-output\n";
static const char connection_switches[] =
	"--insecure-skip-tls-verify\n--disable-compression\n--match-server-version\n"
	"--warnings-as-errors\n";

struct parser {
	struct request *r;
	struct arena *a;
	struct err *err;
	struct words rest;
	const char *command; /* the words of the command's name that have been parsed so far */
	bool all_namespaces;
};

static bool is(const char *word, const char *other)
{
	return strcmp(word, other) == 0;
}

/* ---- the command's flags ---- */

static const char *find_given(const struct request *r, const char *flag)
{
	const size_t n = strlen(flag);

	for (size_t i = r->flags.n; i-- > 0;) {
		const char *given = r->flags.v[i];

		if (text_begins(given, flag) && (!given[n] || given[n] == '='))
			return given + n;
	}
	return NULL;
}

bool request_has(const struct request *r, const char *flag)
{
	return find_given(r, flag);
}

const char *request_value(const struct request *r, const char *flag)
{
	const char *rest = find_given(r, flag);

	return rest && *rest ? rest + 1 : NULL;
}

/* Finds a flag by its name in any command; NULL = there is none. */
static const struct commands_flag *find_anywhere(const char *name)
{
	const struct commands_flag *found = NULL;

	for (const struct commands_row *c = commands_table; c->name && !found; c++)
		found = commands_find_flag(c->flags, name);
	return found;
}

/* ---- values ---- */

static int check_plain(struct parser *p, const char *word)
{
	if (words_is_plain(word))
		return 0;
	return err_set(p->err, -EINVAL, "invalid argument %s. " SEE_HELP, words_quote(p->a, word));
}

static int add_flag(struct parser *p, const char *word)
{
	words_add(p->a, &p->r->flags, word);
	return check_plain(p, word);
}

/* Parses "90", "30s", "1.5h" or "1h30m" as seconds; 0 = it is not a duration. */
static unsigned seconds_of(const char *text)
{
	static const char units[] = "smhd";
	static const unsigned units_s[] = {1, 60, 3600, 86400};
	double sum_s = 0;

	if (!text[strspn(text, "0123456789")]) {
		sum_s = strtod(text, NULL);
		text = "";
	}
	while (*text) {
		const size_t n = strspn(text, "0123456789.");
		const char *unit = text[n] ? strchr(units, text[n]) : NULL;
		char *end;
		const double number = strtod(text, &end);

		if (!n || !unit || end != text + n)
			return 0;
		sum_s += number * units_s[unit - units];
		text += n + 1;
	}
	return sum_s <= DURATION_MAX_S ? (unsigned)sum_s : 0;
}

/* Adds --since as one number of minutes, hours or days, which agents of all versions accept. */
static int take_since(struct parser *p, const char *value)
{
	const char *unit = value + strspn(value, "0123456789");
	const unsigned since_s = *unit ? seconds_of(value) : 0;

	if (!since_s)
		return err_set(p->err, -EINVAL, "--since takes a duration, such as 30m, 8h or 7d");
	if (unit[1] || *unit == 's')
		value = arena_printf(p->a, "%um", (since_s + 59) / 60);
	return add_flag(p, arena_printf(p->a, "--since=%s", value));
}

static int take_output(struct parser *p, const char *name, const char *value)
{
	const bool prints_yaml = is(p->command, "policy suggest") || is(p->command, "policy allow");

	p->r->json |= is(value, "json");
	if (is(value, "json") || (is(value, "yaml") && prints_yaml))
		return 0;
	return err_set(p->err, -EINVAL, "%s takes only json", name);
}

static int take_own_value(struct parser *p, const char *name, const char *value)
{
	const char *earlier = request_value(p->r, name);

	if (is(name, "--since"))
		return take_since(p, value);
	if (is(name, "--filename") || is(name, "-f")) {
		words_add(p->a, &p->r->operands, value);
		return add_flag(p, "--filename=-");
	}
	if (is(name, "--for") && earlier)
		value = arena_printf(p->a, "%s,%s", earlier, value);
	/* The value of an unknown flag may be a secret, so replace the value before an error
	 * message can show it. */
	return add_flag(p, arena_printf(p->a, "%s=%s", name, find_anywhere(name) ? value : "-"));
}

static int take_value(struct parser *p, const char *name, const char *value)
{
	const bool names_cluster = text_has_line(connection_flags, name, strlen(name));
	struct request *r = p->r;

	if (names_cluster)
		r->cluster_flags = arena_printf(p->a, "%s %s=%s", r->cluster_flags, name,
						words_quote(p->a, value));
	r->names_user |= is(name, "--user");
	if (is(name, "--kuberc")) {
		r->kuberc = arena_printf(p->a, "%s=%s", name, value);
	} else if (names_cluster || is(name, "--token") || is(name, "--password")) {
		words_add(p->a, &r->connection, arena_printf(p->a, "%s=%s", name, value));
	} else if (is(name, "-n") || is(name, "--namespace")) {
		r->namespace = value;
		return check_plain(p, value);
	} else if (is(name, "--loden-namespace")) {
		r->loden_namespace = value;
		return check_plain(p, value);
	} else if (is(name, "-o") || is(name, "--output")) {
		return take_output(p, name, value);
	} else if (!is(name, "--timeout")) {
		return take_own_value(p, name, value);
	} else if (!(r->given_timeout_s = seconds_of(value))) {
		return err_set(p->err, -EINVAL, "--timeout takes a duration, such as 30s or 2m");
	}
	return 0;
}

/* ---- words ---- */

static const char *peek(const struct parser *p)
{
	return p->rest.n ? p->rest.v[0] : "";
}

static const char *next(struct parser *p)
{
	p->rest.n--;
	return *p->rest.v++;
}

static bool needs_second_word(const char *command)
{
	for (const struct commands_row *c = commands_table; c->name; c++) {
		if (text_begins(c->name, command) && c->name[strlen(command)] == ' ')
			return true;
	}
	return false;
}

static void take_word(struct parser *p, const char *word)
{
	if (!*p->command && is(word, "help"))
		p->r->wants_help = true;
	else if (!*p->command)
		p->command = word;
	else if (needs_second_word(p->command))
		p->command = arena_printf(p->a, "%s %s", p->command, word);
	else
		words_add(p->a, &p->r->operands, word);
}

/* Parses the flag -v, and returns whether `word` is that flag. A log level, as kubectl takes it, is
 * accepted and ignored. */
static bool take_verbose(struct parser *p, const char *word)
{
	const bool stands_alone = is(word, "-v") || is(word, "--v");
	const bool has_level = text_begins(word, "--v=") ||
			       (text_begins(word, "-v") && strspn(word + 2, "=0123456789"));

	if (stands_alone && strlen(peek(p)) == 1 && strchr("0123456789", *peek(p)))
		next(p);
	p->r->is_verbose |= stands_alone || has_level;
	return stands_alone || has_level;
}

/* Parses a flag without a value that all commands accept. Returns false for any other word. */
static bool take_switch(struct parser *p, const char *word)
{
	if (is(word, "-h") || is(word, "--help"))
		p->r->wants_help = true;
	else if (is(word, "--version"))
		p->command = "version";
	else if (is(word, "--json"))
		p->r->json = true;
	else if (is(word, "--allow-partial"))
		p->r->allows_partial = true;
	else if (is(word, "-A") || is(word, "--all-namespaces"))
		p->all_namespaces = true;
	else if (text_has_line(connection_switches, word, strcspn(word, "=")))
		words_add(p->a, &p->r->connection, word);
	else
		return take_verbose(p, word);
	return true;
}

static int take_argument(struct parser *p, const char *word)
{
	const bool is_long = text_begins(word, "--");
	const bool is_letter = word[0] == '-' && strspn(word + 1, "nsof") > 0;
	const size_t n_name = is_long ? strcspn(word, "=") : 2;
	const struct commands_flag *own = find_anywhere(word);
	const bool value_follows = *peek(p) && !text_begins(peek(p), "--");

	if (take_switch(p, word))
		return 0;
	if (own && !own->value)
		return add_flag(p, own->name);
	if (!is_long && !is_letter) {
		if (*word == '-' && word[1] && !strchr(word, ' '))
			return add_flag(p, word);
		take_word(p, word);
		return 0;
	}
	if (!word[n_name])
		return value_follows ? take_value(p, word, next(p)) : add_flag(p, word);
	if (is(word + n_name, "="))
		return err_set(p->err, -EINVAL, "%.*s needs a value", (int)n_name, word);
	return take_value(p, arena_printf(p->a, "%.*s", (int)n_name, word),
			  word + n_name + (word[n_name] == '='));
}

/* Parses one argument. A Boolean flag may also be written as --wait=true or --wait=false. */
static int take_with_boolean(struct parser *p, const char *word)
{
	const char *name = arena_printf(p->a, "%.*s", (int)strcspn(word, "="), word);
	const char *value = word + strlen(name);
	const struct commands_flag *f =
		find_anywhere(name) ?: commands_find_flag(commands_common_flags, name);

	if (!f || f->value)
		return take_argument(p, word);
	if (!is(value, "=false"))
		return take_argument(p, is(value, "=true") ? name : word);
	if (request_has(p->r, f->name))
		return err_set(p->err, -EINVAL, "%s is both true and false", f->name);
	return 0;
}

/* ---- checks ---- */

struct similar {
	const char *typed, *best;
	size_t n_edits;
};

static void compare(struct similar *s, const char *meant)
{
	const size_t n = strlen(s->typed);
	const bool is_short_form = n > 2 && text_begins(meant, s->typed);
	const size_t n_edits = is_short_form ? 1 : text_distance(s->typed, n, meant);

	if (n_edits < s->n_edits)
		*s = (struct similar){s->typed, meant, n_edits};
}

static const char *suggestion(const struct similar *s, struct arena *a)
{
	return s->best ? arena_printf(a, " Did you mean %s?", s->best) : "";
}

static int refuse_command(struct parser *p)
{
	struct similar s = {p->command, .n_edits = SIZE_MAX};

	for (const struct commands_row *c = commands_table; c->name; c++)
		compare(&s, c->name);
	return err_set(p->err, -EINVAL, "unknown command %s.%s " SEE_HELP,
		       words_quote(p->a, p->command), suggestion(&s, p->a));
}

static int check_flag(struct parser *p, const char *given)
{
	const struct commands_row *c = p->r->command;
	const char *name = arena_printf(p->a, "%.*s", (int)strcspn(given, "="), given);
	const struct commands_flag *f = commands_find_flag(c->flags, name)
						?: commands_find_flag(commands_common_flags, name);
	const bool has_value = strchr(given, '=');
	struct similar s = {name, .n_edits = SIZE_MAX};

	if (f && has_value == (f->value != NULL))
		return 0;
	if (f || text_has_line(connection_flags, name, strlen(name)))
		return err_set(p->err, -EINVAL, "%s %s value", name,
			       has_value ? "takes no" : "needs a");
	for (f = c->flags; f && f->name; f++)
		compare(&s, f->name);
	for (f = commands_common_flags; f->name; f++)
		compare(&s, f->name);
	return err_set(p->err, -EINVAL, "%s has no flag %s.%s See: kubectl loden %s --help",
		       c->name, name, suggestion(&s, p->a), c->name);
}

static size_t most_operands(enum commands_operands kind)
{
	switch (kind) {
	case COMMANDS_NOTHING:
		return 0;
	case COMMANDS_NODE:
	case COMMANDS_FILE:
		return 1;
	case COMMANDS_ENDS:
		return 2;
	case COMMANDS_FILES:
	case COMMANDS_TEXT:
		break;
	}
	return SIZE_MAX;
}

static int check_operands(struct parser *p)
{
	struct request *r = p->r;
	const enum commands_operands kind = r->command->operands;
	const bool are_names = kind == COMMANDS_NODE || kind == COMMANDS_ENDS;
	const size_t most = most_operands(kind);

	if (r->operands.n > most)
		return err_set(p->err, -EINVAL, "too many arguments: %s",
			       words_quote(p->a, r->operands.v[most]));
	for (size_t i = 0; are_names && i < r->operands.n; i++) {
		if (check_plain(p, r->operands.v[i]) < 0)
			return -EINVAL;
	}
	r->node = kind == COMMANDS_NODE && r->operands.n ? r->operands.v[0]
							 : request_value(r, "--node");
	if (r->node && text_begins(r->node, "node/"))
		r->node += strlen("node/");
	if (r->node && !words_is_name(r->node))
		return err_set(p->err, -EINVAL, "invalid node name: %s", r->node);
	return 0;
}

static int check_command(struct parser *p)
{
	struct request *r = p->r;

	if (!r->command)
		return refuse_command(p);
	for (size_t i = 0; i < r->flags.n; i++) {
		if (check_flag(p, r->flags.v[i]) < 0)
			return -EINVAL;
	}
	if (check_operands(p) < 0)
		return -EINVAL;
	if (r->command->needs_one_namespace && p->all_namespaces)
		return err_set(p->err, -EINVAL, "%s takes one namespace, and not -A", p->command);
	r->maybe_loden_namespace = r->command->needs_one_namespace ? NULL : r->namespace;
	r->namespace = p->all_namespaces ? NULL : r->namespace;
	r->timeout_s = r->given_timeout_s ?: TIMEOUT_S;
	if (r->json)
		words_add(p->a, &r->flags, "--json");
	return 0;
}

static unsigned limit(const char *variable, unsigned usual)
{
	const char *value = getenv(variable);

	return value ? (unsigned)text_number(value) : usual;
}

int request_parse(struct words words, struct arena *a, struct request *ret, struct err *err)
{
	struct parser p = {.r = ret, .a = a, .err = err, .rest = words, .command = ""};

	*ret = (struct request){
		.cluster_flags = "",
		.nodes_max = limit("LODEN_TEST_NODES_MAX", NODES_MAX),
		.list_max = limit("LODEN_TEST_LIST_MAX", LIST_MAX),
		.job_s = limit("LODEN_TEST_JOB_S", 0),
	};
	while (p.rest.n && !is(peek(&p), "--")) {
		if (take_with_boolean(&p, next(&p)) < 0)
			return -EINVAL;
	}
	for (size_t i = 1; i < p.rest.n; i++)
		take_word(&p, p.rest.v[i]);
	if (!*p.command && !ret->wants_help && ret->is_verbose)
		p.command = "version";
	ret->command = commands_find(p.command);
	return ret->wants_help || !*p.command ? 0 : check_command(&p);
}
