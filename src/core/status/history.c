/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/history.h"

#include <string.h>

/* The report mentions that the clock was set back only if the step is at least this large. */
#define SET_BACK_S   120
/* How many earlier entries are searched for the same event. The limit bounds the CPU time. */
#define MERGE_WINDOW 100
#define STARTED	     "agent.start"
#define STOPPED	     "agent.stop"
#define LASTED_MAX_S 9999999
#define TIMES_MAX    999999

/* ---- key=value, as the log has it ---- */

struct value {
	const char *s; /* NULL = there is no such key */
	size_t n;
};

static bool is_key(const char *s)
{
	const size_t n = strspn(s, "abcdefghijklmnopqrstuvwxyz_");

	return n && s[n] == '=';
}

/* Returns whether a quoted value ends here. It may itself contain quotes, so only a quote before
 * the next key or at the end of the text closes it. */
static bool is_closing_quote(const char *s)
{
	return s[0] == '"' && (!s[1] || (s[1] == ' ' && is_key(s + 2)));
}

static size_t quoted_len(const char *s)
{
	size_t n = 0;

	while (s[n] && !is_closing_quote(s + n))
		n++;
	return n;
}

/* Finds the value of a key in the text, without its quotes. */
static struct value value(const char *text, const char *key)
{
	const size_t n = strlen(key);

	for (const char *s = text; (s = strstr(s, key)); s += n) {
		if ((s > text && s[-1] != ' ') || s[n] != '=')
			continue;
		s += n + 1;
		if (*s == '"')
			return (struct value){s + 1, quoted_len(s + 1)};
		return (struct value){s, strcspn(s, " ")};
	}
	return (struct value){0};
}

static bool values_eq(struct value a, struct value b)
{
	return a.n == b.n && (!a.n || !memcmp(a.s, b.s, a.n));
}

/* Returns a copy of the key's value, or "" if there is no such key. */
static const char *copy_value(const char *text, const char *key, struct arena *a)
{
	const struct value v = value(text, key);

	return v.s ? arena_printf(a, "%.*s", (int)v.n, v.s) : "";
}

/* ---- messages ---- */

static const char *describe_repair(const char *text, struct arena *a)
{
	const char *who = copy_value(text, "comm", a), *unit = copy_value(text, "unit", a),
		   *n = copy_value(text, "ops", a);
	const bool more = *n && strcmp(n, "1") != 0;

	return arena_printf(a, "repaired: %s%s%s%s%s%s%s", copy_value(text, "first", a),
			    more ? " and more" : "", *who ? "; changed by " : "", who,
			    *unit ? " (" : "", unit, *unit ? ")" : "");
}

static const char *describe_hostports(const char *text, struct arena *a)
{
	const char *by = copy_value(text, "by", a);

	by += strspn(by, "0123456789 "); /* skips the process id */
	return arena_printf(a, "repaired: host ports of pods%s%s", *by ? "; changed by " : "", by);
}

static const char *describe_removed(const char *text, struct arena *a)
{
	return arena_printf(a, "removed host port %s%s: its pod is gone",
			    copy_value(text, "first", a),
			    strcmp(copy_value(text, "n", a), "1") != 0 ? " and more" : "");
}

static const char *describe_silent(const char *text, struct arena *a)
{
	const bool small = strcmp(copy_value(text, "small", a), "answered") == 0;
	const char *name = copy_value(text, "name", a);

	return arena_printf(a, "node %s (%s) did not answer%s",
			    *name ? name : copy_value(text, "node", a),
			    copy_value(text, "subnet", a), small ? " large packets" : "");
}

/* Describes a denied packet. The log has a ClusterNetworkPolicy as TIER/NAME, and a NetworkPolicy
 * without its namespace, so a slash shows the kind. */
static const char *describe_denied(const char *text, const char *verb, struct arena *a)
{
	const char *policies = copy_value(text, "policies", a);
	const bool has_tier = policies[strcspn(policies, ",/")] == '/';
	const char *kind = has_tier ? "ClusterNetworkPolicy" : "NetworkPolicy";
	const char *who = strcmp(policies, "-") ? arena_printf(a, "%s %s", kind, policies)
						: "the NetworkPolicy rules";

	return arena_printf(a, "%s %s %s to %s %s: %s", who, verb, copy_value(text, "from", a),
			    copy_value(text, "to", a), copy_value(text, "port", a),
			    copy_value(text, "why", a));
}

static const char *describe_dropped(const char *text, struct arena *a)
{
	return describe_denied(text, "dropped", a);
}

static const char *describe_would_drop(const char *text, struct arena *a)
{
	return describe_denied(text, "would drop", a);
}

static const char *describe_start(const char *text, struct arena *a)
{
	const char *instead = copy_value(text, "instead", a);

	return arena_printf(a, "agent started%s, version %s%s%s", copy_value(text, "after", a),
			    copy_value(text, "version", a), *instead ? " instead of " : "",
			    instead);
}

/* Returns the message for an entry, from the function or the template of its kind. */
static const char *format_message(const struct history_kind *kind, const char *text,
				  struct arena *a)
{
	const char *message = "", *rest = kind->words;

	if (kind->describe)
		return kind->describe(text, a);
	for (const char *open; (open = strchr(rest, '{')); rest = open + strcspn(open, "}") + 1) {
		const char *key = arena_printf(a, "%.*s", (int)strcspn(open + 1, "}"), open + 1);

		message = arena_printf(a, "%s%.*s%s", message, (int)(open - rest), rest,
				       copy_value(text, key, a));
	}
	return arena_printf(a, "%s%s", message, rest);
}

static const struct history_kind kinds[] = {
	{"plan.repair", .keys = {"comm", "unit"}, .describe = describe_repair},
	{"hostports.removed", .keys = {"first"}, .describe = describe_removed},
	{"hostports.restored", .describe = describe_hostports},
	{"cni.installed", .keys = {"file"}, .words = "installed {file}: {why}"},
	{"node.silent", .end = "node.answers", .keys = {"node"}, .describe = describe_silent},
	{"pods.cut_off", .end = "pods.forwarded", .keys = {"family"},
	 .words = "this node did not forward its pods' connections ({family})"},
	{"policy.dropped", .keys = {"policies", "direction"}, .is_per_namespace = true,
	 .describe = describe_dropped},
	{"policy.would_drop", .keys = {"policies", "direction"}, .is_per_namespace = true,
	 .describe = describe_would_drop},
	{"policy.ended",
	 .words = "a change of NetworkPolicies or labels ended connections: {connections}"},
	{"policy.given_up", .words = "the NetworkPolicy rules were removed: {why}"},
	{"protection.ended", .keys = {"what"}, .words = "a change of the settings ended {what}"},
	{"kube.down", .end = "kube.up", .words = "the API server did not answer: {problem}"},
	{"etcd.down", .end = "etcd.up", .words = "etcd did not answer: {problem}"},
	/* A repair makes a node unready for some milliseconds, which is not worth an entry. */
	{"agent.unready", .end = "agent.ready", .keys = {"problem"}, .min_duration_ms = 5000,
	 .words = "NOT READY: {problem}"},
	{STOPPED, .words = "agent stopped by {sender_comm} ({signal})"},
	{STARTED, .keys = {"after", "number"}, .describe = describe_start},
	{"agent.cannot_start", .keys = {"why"}, .words = "agent could not start: {why}"},
};

const struct history_kind *history_find(const char *event)
{
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		if (!strcmp(kinds[i].begin, event) ||
		    (kinds[i].end && !strcmp(kinds[i].end, event)))
			return &kinds[i];
	}
	return NULL;
}

/* Returns the first word in the value of the key "first", such as "route.add". Repairs are merged
 * by this word, so repairs of different routes share an entry, but a repair of a link gets its
 * own. */
static struct value first_operation(const char *text)
{
	struct value v = value(text, "first");

	if (v.s)
		v.n = MIN(v.n, strcspn(v.s, " "));
	return v;
}

/* Returns the namespace of the pod whose policies have denied a packet. Denials are merged by this
 * namespace, and not by peer or port, so that a port scan cannot fill the history. */
static struct value denying_namespace(const char *text)
{
	const bool is_egress =
		values_eq(value(text, "direction"), (struct value){"egress", strlen("egress")});
	struct value pod = value(text, is_egress ? "from" : "to");
	const char *slash = pod.s ? memchr(pod.s, '/', pod.n) : NULL;

	pod.n = slash ? (size_t)(slash - pod.s) : 0;
	return pod;
}

bool history_is_same_subject(const struct history_kind *kind, const char *a, const char *b)
{
	for (size_t i = 0; i < ARRAY_SIZE(kind->keys) && kind->keys[i]; i++) {
		if (!values_eq(value(a, kind->keys[i]), value(b, kind->keys[i])))
			return false;
	}
	if (kind->is_per_namespace && !values_eq(denying_namespace(a), denying_namespace(b)))
		return false;
	return values_eq(first_operation(a), first_operation(b));
}

/* ---- files ---- */

void history_format(const struct history_entry *e, struct text *t)
{
	text_add(t, "%010lld %07u %06u %c %s %s\n", (long long)e->at_s,
		 MIN(e->lasted_s, (uint32_t)LASTED_MAX_S), MIN(e->times, (uint32_t)TIMES_MAX),
		 e->open ? '+' : '-', e->event, e->text);
}

/* Reads a number of exactly `digits` digits, and the space after it. */
static bool take_number(const char **s, size_t digits, int64_t *ret)
{
	*ret = 0;
	for (size_t i = 0; i < digits; i++, (*s)++) {
		if (**s < '0' || **s > '9')
			return false;
		*ret = *ret * 10 + (**s - '0');
	}
	return *(*s)++ == ' ';
}

static bool parse(char *line, struct history_entry *ret)
{
	const char *s = line;
	int64_t lasted_s, times;
	char *space;

	if (!take_number(&s, 10, &ret->at_s) || !take_number(&s, 7, &lasted_s) ||
	    !take_number(&s, 6, &times) || (*s != '+' && *s != '-') || s[1] != ' ' || !times)
		return false;
	ret->lasted_s = (uint32_t)lasted_s;
	ret->times = (uint32_t)times;
	ret->open = *s == '+';
	line += HISTORY_HEAD_BYTES;
	space = strchr(line, ' ');
	if (!space)
		return false;
	*space = '\0';
	ret->event = line;
	ret->text = space + 1;
	return true;
}

/* Appends an entry. If its kind has a minimum duration, the entry was written after that delay, so
 * it is inserted by its start time instead. */
static void add(struct history *h, const struct history_entry *e, struct arena *a)
{
	const bool waited = history_find(e->event)->min_duration_ms > 0;
	size_t i = h->n;

	h->v = arena_room(a, h->v, i, &h->room, sizeof(*h->v));
	h->n++;
	for (; waited && i && h->v[i - 1].at_s > e->at_s; i--)
		h->v[i] = h->v[i - 1];
	h->v[i] = *e;
}

/* Returns the format version in a file's first line; -1 = this is no such line. */
static int version(const char *line)
{
	static const char name[] = "loden history ";

	return text_begins(line, name) ? (int)MIN(text_number(line + strlen(name)), 1000u) : -1;
}

void history_read(char *file, size_t n, struct history *h, struct arena *a)
{
	char *end;

	for (char *line = file; line < file + n; line = end + 1) {
		struct history_entry e = {0};

		end = memchr(line, '\n', (size_t)(file + n - line));
		if (!end)
			end = file + n;
		*end = '\0';
		if (line == file && version(line) > HISTORY_VERSION) {
			h->newer = true;
			return;
		}
		if (line == file && version(line) == HISTORY_VERSION)
			continue;
		for (char *c = line; c < end; c++) {
			if ((unsigned char)*c < ' ' || *c == 0x7f)
				*c = '?';
		}
		if (!parse(line, &e))
			h->n_damaged += line < end;
		else if (history_find(e.event))
			add(h, &e, a);
	}
}

/* ---- restarts and repeats ---- */

/* Returns why the agent had to start, as a phrase for the message. `before` is the text of the
 * previous start. `stopped` says whether that agent logged its own end, which it cannot do in a
 * crash or a power failure. */
static const char *why_started(const char *text, const char *before, bool stopped)
{
	if (!before)
		return "";
	if (!values_eq(value(text, "boot"), value(before, "boot")))
		return stopped ? " after a reboot"
			       : " after this machine lost power, was reset or crashed";
	return stopped ? "" : " after it was killed or had crashed";
}

/* Adds three keys to each entry for a start of the agent: `after` is the reason, `instead` is the
 * previous version if that differs, and `number` keeps separate starts from being merged. */
static void explain_starts(struct history *h, struct arena *a)
{
	const char *before = NULL, *text, *instead;
	bool stopped = false;

	for (size_t i = 0; i < h->n; i++) {
		struct history_entry *e = &h->v[i];

		if (strcmp(e->event, STARTED) != 0) {
			stopped |= !strcmp(e->event, STOPPED) ||
				   !strcmp(e->event, "agent.cannot_start");
			continue;
		}
		text = e->text;
		instead = before && !values_eq(value(text, "version"), value(before, "version"))
				  ? copy_value(before, "version", a)
				  : "";
		/* Starts after a crash share the number 0, so they merge into one entry. */
		e->text = arena_printf(a, "after=\"%s\" instead=\"%s\" number=%zu %s",
				       why_started(text, before, stopped), instead,
				       before && !stopped && !*instead ? 0 : i + 1, text);
		before = text;
		stopped = false;
	}
}

/* Ends each open entry at the next stop or start of the agent, and marks it as cut. The agent that
 * opened the entry was gone by then, so it could not record the real end. */
static void cut_by_restarts(struct history *h)
{
	int64_t next_s = 0;

	for (size_t i = h->n; i-- > 0;) {
		struct history_entry *e = &h->v[i];

		if (!strcmp(e->event, STARTED) || !strcmp(e->event, STOPPED))
			next_s = e->at_s;
		if (!e->open || !next_s)
			continue;
		e->open = false;
		e->cut = true;
		e->lasted_s = (uint32_t)MAX(next_s - e->at_s, 0);
	}
}

/* Returns the entry among the first `n` that `e` repeats; NULL = none. */
static struct history_entry *find_same(struct history *h, size_t n, const struct history_entry *e)
{
	const struct history_kind *kind = history_find(e->event);
	const size_t stop = n - MIN(n, (size_t)MERGE_WINDOW);

	if (!strcmp(e->event, STOPPED))
		return NULL;
	for (size_t i = n; i-- > stop;) {
		struct history_entry *o = &h->v[i];
		const int64_t gap_s = e->at_s - (o->at_s + o->lasted_s);

		if (!strcmp(o->event, e->event) && history_is_same_subject(kind, o->text, e->text))
			return gap_s < HISTORY_GAP_S && e->at_s >= o->at_s ? o : NULL;
	}
	return NULL;
}

void history_explain(struct history *h, struct arena *a)
{
	size_t n = 0;

	explain_starts(h, a);
	cut_by_restarts(h);
	for (size_t i = 0; i < h->n; i++) {
		struct history_entry e = h->v[i], *same = find_same(h, n, &e);

		if (same) {
			same->lasted_s =
				MAX(same->lasted_s, (uint32_t)(e.at_s - same->at_s) + e.lasted_s);
			same->times += e.times;
			same->open = e.open;
			same->cut = e.cut;
			continue;
		}
		e.words = format_message(history_find(e.event), e.text, a);
		h->v[n++] = e;
	}
	h->n = n;
}

size_t history_since(struct history *h, int64_t since_s, int64_t now_s)
{
	const size_t n_all = h->n;
	bool reached = false;

	h->n = 0;
	for (size_t i = 0; i < n_all; i++) {
		const bool is_past = h->v[i].at_s <= now_s;
		const bool lasts = is_past && h->v[i].at_s + h->v[i].lasted_s >= since_s;

		/* Once an entry is in the time range, keep all entries after it, even if a wrong
		 * clock has made them look older. */
		reached |= is_past && h->v[i].at_s >= since_s;
		if (reached || lasts || h->v[i].open)
			h->v[h->n++] = h->v[i];
	}
	return n_all - h->n;
}

/* ---- the report ---- */

void history_report(const struct history *h, void (*local)(int64_t at_s, struct history_time *ret),
		    struct text *t)
{
	struct history_time day = {0}, at;

	for (size_t i = 0; i < h->n; i++) {
		const struct history_entry *e = &h->v[i];
		char buf[40] = "";
		struct text lasted = TEXT(buf);

		local(e->at_s, &at);
		if (i && e->at_s + SET_BACK_S <= h->v[i - 1].at_s)
			text_add(t, "(the clock was set back)\n");
		if (at.day != day.day || at.month != day.month || at.year != day.year)
			text_add(t, "%04d-%02d-%02d %s\n", at.year, at.month, at.day, at.zone);
		day = at;
		if (e->times > 1)
			text_add(&lasted, "%u times in ", e->times);
		if (e->open)
			text_add(&TEXT(buf), "ongoing");
		else if (e->cut)
			text_add(&TEXT(buf), "until restart");
		else if (e->lasted_s || e->times > 1)
			text_add_duration(&lasted, MAX(e->lasted_s, 1u) * 1000ull);
		text_add(t, "%02d:%02d:%02d  %-18s %s\n", at.hour, at.minute, at.second, buf,
			 e->words);
	}
}
