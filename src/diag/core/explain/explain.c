/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/explain/explain.h"

#include <string.h>

#include "base/encoding.h"

/* A long line is searched in parts of PART_SIZE bytes. The last AGAIN_SIZE bytes of a part are
 * searched again with the next part. */
#define PART_SIZE  (64u << 10)
#define AGAIN_SIZE (4u << 10)
/* The known texts are indexed by their first KEY_SIZE letters. */
#define KEY_SIZE   6
#define N_KEYS	   4096
#define ANYTHING   " ... "
/* The number of bytes of a long log line that are shown before the matched error text. */
#define BEFORE	   120

const struct explain_group *const explain_groups[] = {
	&explain_kubelet, &explain_runtime, &explain_cni, &explain_flannel, &explain_proxy,
	&explain_kernel,  &explain_kubectl, &explain_dns, &explain_loden,
};

/* One known error text of a row, normalized by squeeze(). */
struct known {
	const struct explain_row *row;
	const char *text;
	const char **pieces;
	size_t n_pieces, len;
	struct known *next; /* the next known text in the same hash bucket */
	struct explain_found *found;
	size_t last_line;
	/* The number of the last search that matched only this text's first piece. */
	size_t incomplete;
};

struct explain_index {
	struct known *known, *keys[N_KEYS];
	size_t n_known;
	bool paste;
	size_t n_lines, n_looks;
	size_t n; /* the number of bytes in `line` */
	char line[PART_SIZE];
	char squeezed[PART_SIZE + 1];
	uint32_t at[PART_SIZE + 1]; /* for each byte of `squeezed`, its offset in `line` */
};

/* ---- normalizing text ---- */

/* Returns the length of the terminal colour sequence at `s`, or 0 if there is none. */
static size_t colour_len(const char *s, size_t n)
{
	size_t i = 2;

	if (n < 3 || s[0] != '\x1b' || s[1] != '[')
		return 0;
	while (i < n && ((s[i] >= '0' && s[i] <= '9') || s[i] == ';'))
		i++;
	return MIN(i + 1, n);
}

static char fold(unsigned char c)
{
	if (c <= ' ' || c >= 0x7f || c == '"' || c == '\'' || c == '`')
		return '\0';
	return (char)(c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c);
}

/* Copies `s` in lower case without spaces, quotes, backslashes and colour sequences, and adds a
 * NUL. Logs may quote a message several times, so any number of backslashes may precede a quote or
 * the "n" of an escaped line break. */
static size_t squeeze(const char *s, size_t n, char *ret_text, uint32_t *ret_at)
{
	size_t len = 0;

	for (size_t i = 0; i < n; i++) {
		char c = fold((unsigned char)s[i]);

		if (c == '\\') {
			i += i + 1 < n && (s[i + 1] == 'n' || s[i + 1] == 't');
			continue;
		}
		if (s[i] == '\x1b' && colour_len(s + i, n - i) > 0)
			i += colour_len(s + i, n - i) - 1;
		if (!c)
			continue;
		if (ret_at)
			ret_at[len] = (uint32_t)i;
		ret_text[len++] = c;
	}
	ret_text[len] = '\0';
	return len;
}

static char *squeezed(const char *s, size_t n, struct arena *a)
{
	char *text = arena_array(a, char, n + 1);

	squeeze(s, n, text, NULL);
	return text;
}

/* ---- the index ---- */

static size_t bucket_of(const char *text)
{
	uint64_t key = 0;

	memcpy(&key, text, KEY_SIZE);
	return (size_t)((key * 0x9e3779b97f4a7c15u) >> 52);
}

static void add_known(struct explain_index *x, const struct explain_row *row, const char *text,
		      struct arena *a)
{
	const size_t n = strcspn(text, "\n");
	struct known *k = &x->known[x->n_known++];
	char *line = arena_printf(a, "%.*s", (int)n, text);
	size_t room = 0, key;

	k->row = row;
	k->text = line;
	while (line) {
		char *end = strstr(line, ANYTHING);
		const size_t len = end ? (size_t)(end - line) : strlen(line);

		k->pieces = arena_room(a, k->pieces, k->n_pieces, &room, sizeof(*k->pieces));
		k->pieces[k->n_pieces] = squeezed(line, len, a);
		k->len += strlen(k->pieces[k->n_pieces++]);
		line = end ? end + strlen(ANYTHING) : NULL;
	}
	assert(strlen(k->pieces[0]) >= KEY_SIZE);
	key = bucket_of(k->pieces[0]);
	k->next = x->keys[key];
	x->keys[key] = k;
}

static size_t count_texts(void)
{
	size_t n = 0;

	for (size_t g = 0; g < ARRAY_SIZE(explain_groups); g++) {
		for (size_t i = 0; i < explain_groups[g]->n; i++) {
			n++;
			for (const char *c = explain_groups[g]->rows[i].texts; *c; c++)
				n += *c == '\n';
		}
	}
	return n;
}

void explain_begin(struct explain *e, bool paste, struct arena *a)
{
	const size_t n = count_texts();
	struct explain_index *x = arena_new(a, struct explain_index);

	*e = (struct explain){.found = arena_array(a, struct explain_found, n), .index = x};
	x->known = arena_array(a, struct known, n);
	x->paste = paste;
	for (size_t g = 0; g < ARRAY_SIZE(explain_groups); g++) {
		for (size_t i = 0; i < explain_groups[g]->n; i++) {
			const struct explain_row *row = &explain_groups[g]->rows[i];

			for (const char *text = row->texts; text;
			     text = strchr(text, '\n') ? strchr(text, '\n') + 1 : NULL)
				add_known(x, row, text, a);
		}
	}
	assert(x->n_known == n);
}

/* ---- finding texts ---- */

/* Returns whether the known text `k` begins at `text`. If a later piece of `k` is missing, it is
 * missing for the rest of the search, so that result is cached. Without the cache, a line that
 * repeats the first piece would take very long. */
static bool is_at(struct known *k, const char *text, size_t look)
{
	if (k->incomplete == look || !text_begins(text, k->pieces[0]))
		return false;
	text += strlen(k->pieces[0]);
	for (size_t i = 1; i < k->n_pieces; i++) {
		text = strstr(text, k->pieces[i]);
		if (!text) {
			k->incomplete = look;
			return false;
		}
		text += strlen(k->pieces[i]);
	}
	return true;
}

static bool is_better(const struct known *a, const struct known *b)
{
	if (!b || a->row->vague != b->row->vague)
		return !b || a->row->vague < b->row->vague;
	return a->len > b->len;
}

static struct known *find(const struct explain_index *x, size_t n, size_t *ret_at)
{
	struct known *best = NULL;

	for (size_t i = 0; i + KEY_SIZE <= n; i++) {
		for (struct known *k = x->keys[bucket_of(x->squeezed + i)]; k; k = k->next) {
			if (is_better(k, best) && is_at(k, x->squeezed + i, x->n_looks)) {
				best = k;
				*ret_at = x->at[i];
			}
		}
	}
	return best;
}

/* Returns the length in bytes of the UTF-8 character at x->line[i], or 1 if the character is
 * invalid. Sets *ret_plain to whether the character can be printed unchanged. */
static size_t character(const struct explain_index *x, size_t i, bool *ret_plain)
{
	char c[5] = "";

	memcpy(c, x->line + i, MIN(x->n - i, sizeof(c) - 1));
	*ret_plain = (c[0] >= ' ' && c[0] < 0x7f) || text_plain_len(c);
	return MAX(encoding_utf8_len((unsigned char *)c, strlen(c)), (size_t)1);
}

/* Copies the part of the line around the match. Tabs and line breaks become spaces. Any other
 * character that is not plain text becomes a question mark, or it could control the terminal. */
static void cut_out(const struct explain_index *x, size_t at, char ret_line[EXPLAIN_LINE_SIZE])
{
	struct text t = {.buf = ret_line, .size_bytes = EXPLAIN_LINE_SIZE - strlen("...")};
	size_t i = x->n < t.size_bytes || at < BEFORE ? 0 : at - BEFORE;

	text_add(&t, "%s", i ? "..." : "");
	while (i && i < at &&
	       /* Skips the continuation bytes of a UTF-8 character. */
	       ((unsigned char)x->line[i] & 0xc0) == 0x80)
		i++;
	while (i < x->n && !t.cut) {
		const char c = x->line[i];
		bool plain;
		const size_t len = character(x, i, &plain);

		if (t.len + len >= t.size_bytes)
			t.cut = true;
		else if (plain)
			text_add(&t, "%.*s", (int)len, x->line + i);
		else
			text_add(&t, c == '\t' || c == '\n' || c == '\r' ? " " : "?");
		i += len;
	}
	while (t.len && ret_line[t.len - 1] == ' ')
		ret_line[--t.len] = '\0';
	if (t.cut)
		memcpy(ret_line + t.len, "...", sizeof("..."));
}

static struct explain_found *found_before(const struct explain *e, const struct explain_row *row)
{
	for (size_t i = 0; i < e->n_found; i++) {
		if (e->found[i].row == row)
			return &e->found[i];
	}
	return NULL;
}

static void look(struct explain *e)
{
	struct explain_index *x = e->index;
	size_t n = squeeze(x->line, x->n, x->squeezed, x->at), at = 0;
	struct known *k;

	x->n_looks++;
	k = find(x, n, &at);
	if (!k || k->last_line == x->n_lines + 1)
		return;
	k->last_line = x->n_lines + 1;
	if (!k->found)
		k->found = found_before(e, k->row);
	if (!k->found) {
		k->found = &e->found[e->n_found++];
		*k->found = (struct explain_found){
			.row = k->row, .text = k->text, .target = target_find(x->squeezed)};
		cut_out(x, at, k->found->line);
	}
	k->found->n++;
}

void explain_feed(struct explain *e, const char *bytes, size_t n)
{
	struct explain_index *x = e->index;

	while (n > 0) {
		const size_t room = MIN(n, PART_SIZE - x->n);
		const char *end = x->paste ? NULL : memchr(bytes, '\n', room);
		const size_t take = end ? (size_t)(end - bytes) : room;

		memcpy(x->line + x->n, bytes, take);
		x->n += take;
		bytes += take + (end != NULL);
		n -= take + (end != NULL);
		if (end) {
			look(e);
			x->n_lines++;
			x->n = 0;
		} else if (x->n == PART_SIZE) {
			look(e);
			memmove(x->line, x->line + PART_SIZE - AGAIN_SIZE, AGAIN_SIZE);
			x->n = AGAIN_SIZE;
		}
	}
}

void explain_end(struct explain *e)
{
	look(e);
	e->index->n = 0;
}

/* ---- similar texts ---- */

#define RARE 2 /* a word is rare if at most this many known texts contain it */

static size_t texts_with(const struct explain_index *x, const char *word)
{
	size_t n = 0;

	for (size_t i = 0; i < x->n_known; i++) {
		for (size_t j = 0; j < x->known[i].n_pieces; j++) {
			if (strstr(x->known[i].pieces[j], word)) {
				n++;
				break;
			}
		}
	}
	return n;
}

static bool shares_rare_word(const struct explain_index *x, const struct known *k,
			     const char *paste, struct arena *a)
{
	static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-";

	for (const char *c = k->text; *c;) {
		const size_t n = strspn(c, letters);
		const char *word = squeezed(c, n, a);

		if (n >= KEY_SIZE && strstr(paste, word) && texts_with(x, word) <= RARE)
			return true;
		c += n + (c[n] != '\0');
	}
	return false;
}

size_t explain_close(const char *paste, const char **ret_texts, size_t max, struct arena *a)
{
	const char *text = squeezed(paste, strlen(paste), a);
	struct explain e;
	size_t n = 0;

	explain_begin(&e, true, a);
	for (size_t i = 0; i < e.index->n_known && n < max; i++) {
		if (shares_rare_word(e.index, &e.index->known[i], text, a))
			ret_texts[n++] = e.index->known[i].text;
	}
	return n;
}
