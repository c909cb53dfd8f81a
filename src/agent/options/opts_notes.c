/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/options/opts_notes.h"

#include <string.h>

#include "agent/options/opts_names.h"
#include "wire/server_url.h"

/* Returns the flag in a word such as --iface or -iface=eth0. *ret_value is the text after '=', or
 * NULL. */
static const struct opts_row *flag_of(const char *word, const char **ret_value)
{
	const char *name = word + strspn(word, "-");
	const size_t n = strcspn(name, "=");

	*ret_value = name[n] ? name + n + 1 : NULL;
	return name == word ? NULL : opts_find(name, n);
}

static void add_argument(const char *word, bool *secret, struct text *ret)
{
	const char *value;
	const struct opts_row *row = flag_of(word, &value);

	if (!row && word[0] == '-') /* a misspelt flag */
		row = opts_names_meant(word + strspn(word, "-"),
				       strcspn(word + strspn(word, "-"), "="));
	text_add(ret, " ");
	if (*secret)
		text_add(ret, "***");
	else if (row && row->secret && value)
		text_add(ret, "--%s=***", row->name);
	else
		text_add_value(ret, SERVER_URL_SHOWN(word));
	*secret = row && row->secret && !value;
}

void opts_notes_arguments(int argc, char *const argv[], const struct opts *o, struct text *ret)
{
	const char *word = o->n_read < argc ? argv[o->n_read] : "--", *value;
	const struct opts_row *row = flag_of(argv[o->n_read - 1], &value);
	const bool last = o->n_read + 1 >= argc;
	bool secret = false, meant = false;

	if (last && !strcmp(word, "--"))
		return;
	/* "--ip-masq true" sets --ip-masq. If nothing follows, "true" does no harm. */
	if (row && (row->type != OPTS_BOOL || value || !opts_bool(word, &meant)))
		row = NULL;
	if (row && meant && last)
		return;
	text_add(ret, "no effect:");
	for (int i = o->n_read; i < argc; i++)
		add_argument(argv[i], &secret, ret);
	text_add(ret, ": flags end at the first word that is not a flag; ");
	if (row)
		text_add(ret, "write --%s=%s\n", row->name, word);
	else {
		text_add(ret, "remove ");
		text_add_value(ret, SERVER_URL_SHOWN(word));
		text_add(ret, "\n");
	}
}

/* Returns whether "NAME=value" has this name. */
static bool is_name(const char *variable, const char *name)
{
	const size_t n = strcspn(variable, "=");

	return strlen(name) == n && !memcmp(variable, name, n);
}

/* Returns what follows "FLANNELD_"; NULL = the variable has another prefix. */
static const char *name_of(const char *variable)
{
	const size_t n = strlen(OPTS_ENV_PREFIX);

	return strncmp(variable, OPTS_ENV_PREFIX, n) ? NULL : variable + n;
}

/* Returns the flag for a variable that lacks the D, such as FLANNEL_IFACE for FLANNELD_IFACE.
 * Returns NULL if that flag is set, because unit files use such variables of their own, as in
 * --iface=$FLANNEL_IFACE. */
static const struct opts_row *lacks_d(const char *variable, const struct opts *o)
{
	const struct opts_row *row;
	char right[OPTS_ENV_NAME_SIZE];

	if (!text_begins(variable, "FLANNEL_"))
		return NULL;
	row = opts_names_meant(variable + 8, strcspn(variable + 8, "="));
	if (!row || ((o->given | o->emptied) & 1ull << (row - opts_table)))
		return NULL;
	opts_env_name(row, right);
	return is_name(variable + 8, name_of(right)) ? row : NULL;
}

void opts_notes_variables(char *const environment[], const struct opts *o, struct text *ret)
{
	for (; *environment; environment++) {
		const char *variable = *environment, *name = name_of(variable);
		const struct opts_row *row = lacks_d(variable, o);
		const size_t n = strcspn(variable, "=");
		char right[OPTS_ENV_NAME_SIZE] = "";

		/* An empty variable counts as unset. */
		if ((!name && !row) || !variable[n] || !variable[n + 1] ||
		    opts_names_is_service(variable))
			continue;
		if (name)
			row = opts_names_meant(name, strcspn(name, "="));
		if (row)
			opts_env_name(row, right);
		if (is_name(variable, right))
			continue;
		text_add_escaped(ret, variable, n);
		text_add(ret, ": there is no such variable");
		if (row)
			text_add(ret, "; did you mean %s?", right);
		text_add(ret, "\n");
	}
}
