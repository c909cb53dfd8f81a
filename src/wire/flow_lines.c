/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/flow_lines.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "base/encoding.h"
#include "wire/kube/netpol.h"

#define VERSION	  1
#define WORD_SIZE (LIMIT_WORKLOAD_LABELS + 1)
#define SHOWN_MAX 40
#define ID_DIGITS 16

static const char *const type_names[] = {
	[FLOW_LINE_PERIOD] = "flows", [FLOW_LINE_WORKLOAD] = "workload", [FLOW_LINE_ENTRY] = "flow",
	[FLOW_LINE_GAP] = "gap",      [FLOW_LINE_END] = "end",
};
static const char *const end_names[] = {
	[FLOW_END_WORKLOAD] = "w", [FLOW_END_NODE] = "node", [FLOW_END_POD] = "pod",
	[FLOW_END_OUTSIDE] = "ip", [FLOW_END_MANY] = "many",
};
static const char *const side_names[FLOW_SIDE__COUNT] = {
	[FLOW_SIDE_ONLY] = "only", [FLOW_SIDE_CLIENT] = "client", [FLOW_SIDE_SERVER] = "server"};
static const char *const answer_names[] = {"silent", "answered"};

/* ---- writing ---- */

static void format_end(enum flow_end_kind kind, const union flow_id *id, struct text *t)
{
	char ip[IP_STRLEN];

	if (kind == FLOW_END_WORKLOAD)
		text_add(t, " w/%0*" PRIx64, ID_DIGITS, id->workload);
	else if (kind != FLOW_END_MANY && !ip_is_set(&id->ip))
		text_add(t, " %s/::", end_names[kind]);
	else
		text_add(t, " %s/%s", end_names[kind], ip_format(&id->ip, ip));
}

static void format_entry(const struct flow_entry *e, struct text *t)
{
	const struct flow_key *k = &e->key;

	format_end(k->from_kind, &k->from, t);
	format_end(k->to_kind, &k->to, t);
	if (k->many_ports)
		text_add(t, " %u many", k->protocol);
	else
		text_add(t, " %u %u", k->protocol, k->port);
	text_add(t, " %s %s %s %" PRIu64 " %u %u", flow_verdict_names[k->verdict],
		 side_names[k->side], answer_names[e->answered], e->count, e->first_s, e->last_s);
}

static void format_workload(const struct flow_line *line, struct text *t)
{
	const struct workload *w = &line->workload;

	text_add(t, " %s %s %s %u ", w->namespace, w->kind, w->name, line->to_s);
	for (const char *c = w->labels; *c; c++)
		text_add(t, "%c", *c == ' ' ? '=' : *c == '\n' ? ',' : *c);
	text_add(t, "%s", w->labels[0] ? "" : "-");
}

void flow_lines_format(const struct flow_line *line, struct text *t)
{
	text_add(t, "%s", type_names[line->type]);
	switch (line->type) {
	case FLOW_LINE_PERIOD:
		text_add(t, " %d %u %u", VERSION, line->from_s, line->to_s);
		break;
	case FLOW_LINE_WORKLOAD:
		format_workload(line, t);
		break;
	case FLOW_LINE_ENTRY:
		format_entry(&line->entry, t);
		break;
	case FLOW_LINE_GAP:
		text_add(t, " %s %u %u", flow_gap_names[line->reason], line->from_s, line->to_s);
		if (line->recorded_s)
			text_add(t, " %u", line->recorded_s);
		break;
	case FLOW_LINE_END:
		break;
	}
	text_add(t, "\n");
}

/* ---- reading ---- */

struct reader {
	const char *rest;
	char word[WORD_SIZE];
	bool broken;
};

/* Takes the text up to one of the characters in `ends`, and skips that character. */
static const char *take_until(struct reader *r, const char *ends)
{
	const size_t n = strcspn(r->rest, ends);

	r->broken |= n == 0 || n >= WORD_SIZE;
	text_add(&TEXT(r->word), "%.*s", (int)MIN(n, (size_t)WORD_SIZE), r->rest);
	r->rest += n + (r->rest[n] != '\0');
	return r->word;
}

static const char *take_word(struct reader *r)
{
	return take_until(r, " \r\n");
}

static unsigned find(struct reader *r, const char *word, const char *const *names, unsigned n)
{
	for (unsigned i = 0; i < n; i++) {
		if (strcmp(word, names[i]) == 0)
			return i;
	}
	r->broken = true;
	return 0;
}

#define TAKE_ONE_OF(r, names) find(r, take_word(r), names, ARRAY_SIZE(names))

static uint64_t number_of(struct reader *r, const char *word, uint64_t max)
{
	r->broken |= word[strspn(word, "0123456789")] || text_number(word) > max;
	return text_number(word);
}

static uint32_t take_time(struct reader *r)
{
	return (uint32_t)number_of(r, take_word(r), UINT32_MAX);
}

static bool is_name(const char *text, size_t n)
{
	return kube_netpol_is_word((struct pb_bytes){(const uint8_t *)text, n});
}

static const char *take_name(struct reader *r, struct arena *a)
{
	const char *word = take_word(r);

	r->broken |= !is_name(word, strlen(word));
	return arena_strdup(a, word);
}

static const char *take_labels(struct reader *r, struct arena *a)
{
	char *labels = arena_strdup(a, take_word(r));

	if (strcmp(labels, "-") == 0)
		return "";
	for (char *key = labels; *key && !r->broken;) {
		char *equals = strchr(key, '='), *comma = equals ? strchr(equals, ',') : NULL;

		if (!comma || equals == key) {
			r->broken = true;
			break;
		}
		r->broken |= !is_name(key, (size_t)(equals - key)) ||
			     !is_name(equals + 1, (size_t)(comma - equals - 1));
		*equals = ' ';
		*comma = '\n';
		key = comma + 1;
	}
	return labels;
}

static enum flow_end_kind take_end(struct reader *r, union flow_id *ret)
{
	const enum flow_end_kind kind =
		find(r, take_until(r, "/"), end_names, ARRAY_SIZE(end_names));
	const char *word = take_word(r);

	if (kind == FLOW_END_WORKLOAD) {
		r->broken |= strlen(word) != ID_DIGITS;
		for (; *word; word++) {
			r->broken |= text_hex_digit(*word) < 0;
			ret->workload = ret->workload << 4 | (text_hex_digit(*word) & 0xf);
		}
	} else if (kind != FLOW_END_MANY) {
		r->broken |= !ip_parse(word, &ret->ip);
	}
	return kind;
}

static void take_entry(struct reader *r, struct flow_entry *e)
{
	struct flow_key *k = &e->key;

	k->from_kind = take_end(r, &k->from);
	k->to_kind = take_end(r, &k->to);
	k->protocol = (uint8_t)number_of(r, take_word(r), UINT8_MAX);
	k->many_ports = strcmp(take_word(r), "many") == 0;
	k->port = k->many_ports ? 0 : (uint16_t)number_of(r, r->word, UINT16_MAX);
	k->verdict = TAKE_ONE_OF(r, flow_verdict_names);
	k->side = TAKE_ONE_OF(r, side_names);
	e->answered = TAKE_ONE_OF(r, answer_names);
	e->count = number_of(r, take_word(r), INT64_MAX);
	e->first_s = take_time(r);
	e->last_s = take_time(r);
}

bool flow_lines_parse(const char *text, struct arena *a, struct flow_line *ret)
{
	struct reader r = {text};
	struct flow_line line;

	memset(&line, 0, sizeof(line)); /* also zeroes the unused bytes of unions */
	line.type = TAKE_ONE_OF(&r, type_names);
	switch (line.type) {
	case FLOW_LINE_PERIOD:
		r.broken |= take_time(&r) != VERSION;
		line.from_s = take_time(&r);
		line.to_s = take_time(&r);
		break;
	case FLOW_LINE_WORKLOAD:
		line.workload.namespace = take_name(&r, a);
		line.workload.kind = take_name(&r, a);
		line.workload.name = take_name(&r, a);
		line.to_s = take_time(&r);
		line.workload.labels = take_labels(&r, a);
		break;
	case FLOW_LINE_ENTRY:
		take_entry(&r, &line.entry);
		break;
	case FLOW_LINE_GAP:
		line.reason = TAKE_ONE_OF(&r, flow_gap_names);
		line.from_s = take_time(&r);
		line.to_s = take_time(&r);
		line.recorded_s = strspn(r.rest, "0123456789") ? take_time(&r) : 0;
		break;
	case FLOW_LINE_END:
		break;
	}
	if (!r.broken)
		memcpy(ret, &line, sizeof(line));
	return !r.broken;
}

/* ---- the key of the ConfigMap ---- */

int flow_lines_retention(const char *text, size_t n, uint32_t *ret_s, struct err *err)
{
	static const char around[] = " \t\r\n\"'";
	char value[SHOWN_MAX + 1] = "";
	uint64_t seconds;

	if (encoding_utf8(&text, &n, err) < 0)
		return err_wrap(err, -EINVAL, FLOW_HISTORY_KEY);
	for (; n && memchr(around, text[0], sizeof(around) - 1); n--)
		text++;
	while (n && memchr(around, text[n - 1], sizeof(around) - 1))
		n--;
	text_add(&TEXT(value), "%.*s", (int)MIN(n, (size_t)SHOWN_MAX), text);
	/* YAML turns an unquoted off into "false". */
	if (!n || !strcasecmp(value, "off") || !strcasecmp(value, "false") || !strcmp(value, "0")) {
		*ret_s = 0;
		return 0;
	}
	seconds = text_duration_s(value);
	if (seconds < FLOW_RETENTION_MIN_S || seconds > FLOW_RETENTION_MAX_S)
		return err_set(
			err, -EINVAL,
			FLOW_HISTORY_KEY
			": it must be off, or a duration from 10m to 90d, such as 7d: \"%s\"",
			TEXT_ESCAPED(value));
	*ret_s = (uint32_t)seconds;
	return 0;
}
