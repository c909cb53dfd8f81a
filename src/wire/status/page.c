/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/status/page.h"

#include <stdlib.h>
#include <string.h>

#include "backend/backend.h"
#include "wire/status/page_drawing.h"
#include "wire/status/page_html.h"
#include "wire/status/status.h"

#define LINE_SIZE 1024

/* ---- text ---- */

/* Adds a command, styled so that one click selects the whole command. */
static void add_command(struct text *t, const struct page *p, const char *command)
{
	char line[LINE_SIZE];

	if (p->prefix[0] && p->node[0] && condition_plugin_command(command, p->node, &TEXT(line))) {
		page_html_element(t, "code", line);
		text_add(t, "<p><small>Without the kubectl plugin:</small></p>");
	}
	text_add(t, "<code>");
	if (text_begins(command, "loden "))
		page_html_text(t, p->prefix);
	page_html_text(t, command);
	text_add(t, "</code>");
}

/* Calls `add` with each line that is not empty. */
static void each_line(struct text *t, const struct page *p, const char *lines,
		      void (*add)(struct text *t, const struct page *p, const char *line))
{
	char line[LINE_SIZE];

	for (size_t n; *lines; lines += n + (lines[n] == '\n')) {
		n = strcspn(lines, "\n");
		line[0] = '\0';
		text_add(&TEXT(line), "%.*s", (int)n, lines);
		if (line[0])
			add(t, p, line);
	}
}

static void add_sentence(struct text *t, const char *words)
{
	text_add(t, "<p>");
	page_html_text(t, words);
	text_add(t, ".</p>");
}

/* ---- does it work? ---- */

/* The page's headline. The headline contains no name and no address, so it may be shown to
 * anybody. */
struct verdict {
	enum page_html_health health;
	const char *title;
	const char *below; /* the sentence under the title; NULL = a default sentence */
};

static bool suspects_firewall(const struct status *s)
{
	const struct condition *c = s->conditions.first;

	while (c && !condition_is_about_firewall(c))
		c = c->next;
	return c != NULL;
}

/* Chooses the headline. The network "works" only if another node has answered. */
static struct verdict judge(const struct status *s)
{
	if (s->n_lossy && !s->n_answering &&
	    (s->families[FAMILY_V4].works || s->families[FAMILY_V6].works))
		return (struct verdict){
			PAGE_HTML_BAD, "This node reaches no other node",
			"None of the probed nodes answers through the pod network."};
	if (s->ready != READY_YES)
		return (struct verdict){PAGE_HTML_BAD, "The pod network does not work"};
	if (s->only_ipv6)
		return (struct verdict){PAGE_HTML_BAD, "This node reaches no other node in IPv4",
					"The probed nodes answer only in IPv6."};
	if (reach_is_cut_off(s->forward_probe[netconf_leads6(&s->config)]))
		return (struct verdict){PAGE_HTML_BAD, "Pods on this node are cut off"};
	if (s->n_lossy)
		return (struct verdict){PAGE_HTML_PART, "Pod traffic to some nodes fails",
					"Pods on this node may not reach the pods there."};
	if (status_problem(s))
		return (struct verdict){PAGE_HTML_PART, "The pod network is degraded"};
	if (suspects_firewall(s))
		return (struct verdict){PAGE_HTML_PART, "A firewall may drop pod traffic",
					"No probe has shown yet that it passes."};
	return (struct verdict){PAGE_HTML_OK, s->n_answering ? "The pod network works"
							     : "The pod network is set up"};
}

static bool is_packet_loss(const struct condition *c)
{
	return c->fault == FAULT_SOME_NODES_LOST || c->fault == FAULT_ALL_NODES_LOST;
}

/* Returns the cause that is shown below the headline, or NULL. */
static const struct condition *top_cause(const struct page *p)
{
	return p->whole ? status_cause(p->status) : NULL;
}

static void add_top(struct text *t, const struct page *p, const struct verdict *v)
{
	const struct status *s = p->status;

	page_html_begin(
		t, &(struct page_html_top){v->health, v->title, p->whole ? p->node : NULL, ""});
	if (top_cause(p))
		add_sentence(t, top_cause(p)->text);
	else if (v->below)
		page_html_element(t, "p", v->below);
	else if (v->health != PAGE_HTML_OK)
		page_html_element(t, "p", "Pods on this node may not reach other nodes.");
	else if (s->n_answering)
		page_html_element(t, "p",
				  "All routes and rules are in place, and other nodes answer.");
	else
		page_html_element(t, "p", "No other node has answered yet.");
	text_add(t, PAGE_HTML_TOP_END);
}

/* ---- numbers that are also in /metrics ---- */

static void add_sums(struct text *t, const struct status *s)
{
	text_add(t, "<dl class=\"sums\">\n<div><dt>Other nodes</dt><dd>%zu</dd><dd>",
		 s->n_peers + s->n_refused);
	if (s->n_lossy)
		text_add(t, "not all are reachable");
	else if (s->n_refused)
		text_add(t, "%zu set up, %zu without a route", s->n_verified, s->n_refused);
	else if (!s->n_peers)
		text_add(t, "none known yet");
	else if (s->n_verified == s->n_peers)
		text_add(t, "all set up");
	else
		text_add(t, "%zu set up", s->n_verified);
	text_add(t, "</dd></div>\n<div><dt>Repairs</dt><dd>%llu</dd><dd>in ",
		 (unsigned long long)s->n_repairs);
	text_add_duration(t, s->now_ms - s->started_ms);
	text_add(t, "</dd></div>\n<div><dt>Last check</dt><dd>");
	if (s->verified_at_ms)
		status_add_age(t, s, s->verified_at_ms);
	else
		text_add(t, "never");
	text_add(t,
		 "</dd><dd>of routes and rules</dd></div>\n"
		 "<div><dt>Agent</dt><dd>%s</dd><dd>version",
		 LODEN_VERSION);
	if (s->rss_bytes)
		text_add(t, ", %.1f MB of memory", (double)s->rss_bytes / 1e6);
	text_add(t, "</dd></div>\n");
	if (s->netpol.mode != NETPOL_OFF && (s->netpol.n_policies || s->netpol.n_cluster_policies))
		text_add(t, "<div><dt>Policy drops</dt><dd>%llu</dd><dd>%s</dd></div>\n",
			 status_denied(&s->netpol),
			 s->netpol.mode == NETPOL_ON ? "packets dropped" : "would be dropped");
	if (s->fast.asked)
		text_add(t, "<div><dt>Flow cache</dt><dd>%zu</dd><dd>%s</dd></div>\n",
			 s->fast.n_flows, s->fast.on ? "cached flows" : "flows: it is off");
	text_add(t, "</dl>\n");
}

/* ---- what is wrong, and what to do ---- */

static void add_remedy_line(struct text *t, const struct page *p, const char *line)
{
	if (line[0] == '#')
		page_html_element(t, "p", line + strspn(line, "# "));
	else
		add_command(t, p, line);
}

/* Returns whether the heading or the peer table already has the condition's text. */
static bool is_shown_elsewhere(const struct page *p, const struct condition *c)
{
	return is_packet_loss(c) || c == top_cause(p);
}

/* Returns whether the condition gets its own entry on the page. The condition must be a root cause,
 * and have a fix or a text that is not shown elsewhere. */
static bool has_entry(const struct page *p, const struct condition *c)
{
	return conditions_cause(&p->status->conditions, c) == c &&
	       (c->remedy[0] || !is_shown_elsewhere(p, c));
}

/* Adds a cause with its fix, and then its symptoms. */
static void add_cause(struct text *t, const struct page *p, const struct condition *c)
{
	const struct conditions *all = &p->status->conditions;
	/* Hide the diagnosis command of a mere note while the node has a fault, because the command
	 * would distract from the fault. */
	const bool is_urgent = condition_is_fault(c) || !top_cause(p) || c == top_cause(p);

	text_add(t, "<li class=\"%s\" data-condition=\"%s\">",
		 c->severity == SEVERITY_BROKEN ? "bad" : "part", fault_status(c->fault)->id);
	if (c->fault == FAULT_FIREWALL_MAY_DROP)
		page_html_element(t, "h3", "A firewall on this node may block pod traffic");
	if (!is_shown_elsewhere(p, c))
		add_sentence(t, c->text);
	each_line(t, p, c->remedy, add_remedy_line);
	/* For packet loss, the peer table already shows the diagnosis command. */
	if (c->diagnose[0] && is_urgent && !is_packet_loss(c))
		add_command(t, p, c->diagnose);
	for (const struct condition *symptom = all->first; symptom; symptom = symptom->next) {
		if (symptom == c || is_packet_loss(symptom) || conditions_cause(all, symptom) != c)
			continue;
		text_add(t, "<p><small>It causes: ");
		page_html_text(t, symptom->text);
		text_add(t, ".</small></p>");
	}
	text_add(t, "</li>\n");
}

/* Adds the causes and their fixes, beginning with the cause of the worst fault. Suggests `loden
 * doctor` if the agent knows no fix. */
static void add_trouble(struct text *t, const struct page *p, const struct verdict *v)
{
	const struct condition *cause = status_cause(p->status);
	/* For lost packets, the table of peers already shows the command to run. */
	const bool only_peers = p->status->n_lossy && p->status->problem_id != FAULT_PODS_CUT_OFF;
	const bool has_fix = cause && cause->remedy[0];
	const bool needs_doctor = v->health != PAGE_HTML_OK && !has_fix && !only_peers;
	const struct condition *c = p->status->conditions.first;
	bool has_task;

	while (c && !has_entry(p, c))
		c = c->next;
	if (!c && !needs_doctor)
		return;
	/* Use the heading "What to do" only if the section has a fault, a fix or a command. Readers
	 * would otherwise mistake an unrelated note for the fix. */
	has_task = needs_doctor || has_fix || condition_is_fault(c);
	text_add(t, "<section>\n<h2>%s</h2>\n<ul>\n",
		 v->health != PAGE_HTML_OK && has_task ? "What to do" : "Worth knowing");
	if (cause && has_entry(p, cause))
		add_cause(t, p, cause);
	for (; c; c = c->next) {
		if (c != cause && has_entry(p, c))
			add_cause(t, p, c);
	}
	if (needs_doctor) {
		text_add(t, "<li class=\"soft\"><p>To find the cause, check the whole node:</p>");
		add_command(t, p, "loden doctor");
		text_add(t, "</li>\n");
	}
	text_add(t, "</ul>\n</section>\n");
}

/* ---- the paths to other nodes ---- */

/* The path to one peer. Paths with the same fault share one explanation on the page. */
struct path {
	const struct reach_peer *peer;
	char why[240]; /* "" = there is no fault */
};

/* Sorts the worst state first, then by fault, name and address. */
static int by_fault(const void *one, const void *other)
{
	static const int ranks[REACH__COUNT] = {
		[REACH_SILENT] = 0, [REACH_SMALL] = 1, [REACH_UNKNOWN] = 2, [REACH_ANSWERS] = 3};
	const struct path *a = one, *b = other;

	return ranks[a->peer->state] - ranks[b->peer->state] ?: strcmp(b->why, a->why) ?:
		strverscmp(a->peer->name, b->peer->name) ?: ip_cmp(&a->peer->node, &b->peer->node);
}

static bool is_same(const struct path *a, const struct path *b)
{
	return a->why[0] && a->peer->state == b->peer->state && strcmp(a->why, b->why) == 0;
}

static void add_name(struct text *t, const struct page *p, const struct reach_peer *peer)
{
	const bool linked = p->port && (peer->version[0] || peer->request_ms),
		   v6 = !ip_is_v4(&peer->node);
	char node[IP_STRLEN], subnet[CIDR_STRLEN];

	ip_format(&peer->node, node);
	if (linked)
		text_add(t, "<a href=\"http://%s%s%s:%u/\">", v6 ? "[" : "", node, v6 ? "]" : "",
			 p->port);
	else
		text_add(t, "<span>");
	page_html_text(t, peer->name[0] ? peer->name : node);
	text_add(t, "</%s> <small>%s%s%s%s%s</small>", linked ? "a" : "span",
		 peer->name[0] ? node : "", peer->name[0] ? ", " : "",
		 cidr_format(&peer->subnet, subnet), peer->version[0] ? ", version " : "",
		 peer->version);
}

static void add_peer(struct text *t, const struct page *p, const struct reach_peer *peer, bool same)
{
	static const struct {
		const char *class, *says;
	} states[REACH__COUNT] = {
		[REACH_UNKNOWN] = {"soft", "not known"},
		[REACH_ANSWERS] = {"ok", "arrive"},
		[REACH_SMALL] = {"part", "only small ones"},
		[REACH_SILENT] = {"bad", "lost"},
	};

	text_add(t, "<tr%s><th scope=\"row\">", same ? " class=\"same\"" : "");
	add_name(t, p, peer);
	text_add(t, "</th><td class=\"%s\"><b>%s</b>", states[peer->state].class,
		 states[peer->state].says);
	if (peer->took_us)
		text_add(t, " <small>after %u.%02u ms</small>", peer->took_us / 1000,
			 peer->took_us % 1000 / 10);
	if (peer->handshake.state != REACH_HANDSHAKE_UNKNOWN) {
		text_add(t, " <small>handshake ");
		reach_format_handshake(&peer->handshake, t);
		text_add(t, "</small>");
	}
	text_add(t, "</td><td>");
	if (peer->since_ms)
		text_add_duration(t, p->status->now_ms - peer->since_ms);
	else
		text_add(t, "start");
	text_add(t, "</td></tr>\n");
}

/* Adds the row that explains the fault of `n` paths, which begin at `first`. */
static void add_fault(struct text *t, const struct page *p, const struct path *first, size_t n)
{
	const struct condition *cause = top_cause(p);
	const bool is_explained = cause && fault_explains(cause->fault, FAULT_SOME_NODES_LOST);
	char to[IP_STRLEN], command[IP_STRLEN + 16] = "";

	if (is_explained && first->peer->state == REACH_SILENT)
		return;
	text_add(t, "<tr class=\"more\"><td colspan=\"3\"><span>%s%s.",
		 n > 1 ? "for each of these, " : "", first->why);
	if (first->peer->state >= REACH_SMALL && n > 1 && n == p->n_peers && p->status->n_peers > 1)
		text_add(t, " All have this fault, so check this node first.");
	text_add(t, "</span>");
	if (first->peer->state >= REACH_SMALL) {
		text_add(&TEXT(command), "loden why %s", ip_format(&first->peer->to, to));
		add_command(t, p, command);
	}
	text_add(t, "</td></tr>\n");
}

static void add_table(struct text *t, const struct page *p)
{
	struct path paths[REACH_PEERS] = {0};
	const size_t n = MIN(p->n_peers, (size_t)REACH_PEERS);

	for (size_t i = 0; i < n; i++) {
		paths[i].peer = &p->peers[i];
		reach_explain(&p->peers[i], p->status->now_ms, &TEXT(paths[i].why));
	}
	qsort(paths, n, sizeof(*paths), by_fault);
	text_add(t, "<table>\n<thead><tr><th scope=\"col\">Node</th><th scope=\"col\">Packets"
		    "</th><th scope=\"col\">Since</th></tr></thead>\n<tbody>\n");
	for (size_t i = 0, first = 0; i < n; i++) {
		add_peer(t, p, paths[i].peer, i > first);
		if (i + 1 < n && is_same(&paths[i], &paths[i + 1]))
			continue;
		if (paths[i].why[0])
			add_fault(t, p, &paths[first], i + 1 - first);
		first = i + 1;
	}
	text_add(t, "</tbody>\n</table>\n");
}

static void add_peers(struct text *t, const struct page *p)
{
	text_add(t, "<section>\n"
		    "<h2>Connectivity to other nodes</h2>\n"
		    "<div class=\"card\">\n");
	if (p->n_peers)
		add_table(t, p);
	else
		page_html_element(t, "p", p->no_peers);
	text_add(t, "</div>\n</section>\n");
}

/* ---- who talks to whom ---- */

static enum flow_verdict verdict_of(const struct page *p, const struct page_flow *f)
{
	if (!f->denied)
		return FLOW_ALLOWED;
	return p->status->netpol.mode == NETPOL_ON ? FLOW_DROPPED : FLOW_WOULD_DROP;
}

static void add_drawing(struct text *t, const struct page *p)
{
	struct page_drawing_line lines[PAGE_FLOWS_MAX];

	for (size_t i = 0; i < p->flows->n; i++) {
		const struct page_flow *f = &p->flows->v[i];

		lines[i] = (struct page_drawing_line){f->from, f->to, verdict_of(p, f), f->n};
	}
	page_drawing_add(t, lines, p->flows->n, NULL);
}

static void add_flow(struct text *t, const struct page *p, const struct page_flow *f)
{
	const bool on = p->status->netpol.mode == NETPOL_ON;

	text_add(t, "<tr>");
	page_html_element(t, "td", f->from);
	page_html_element(t, "td", f->to);
	page_html_element(t, "td", f->port);
	if (f->n)
		text_add(t, "<td>%zu</td>", f->n);
	else
		text_add(t, "<td>none</td>");
	text_add(t, "<td class=\"%s\"><b>%s</b>", page_drawing_classes[verdict_of(p, f)],
		 f->ended    ? "ended"
		 : f->denied ? (on ? "denied" : "would be dropped")
			     : (f->policies[0] ? "allowed" : "no policy"));
	page_html_element(t, "small", f->policies);
	text_add(t, "</td></tr>\n");
}

static void add_flows(struct text *t, const struct page *p)
{
	const struct page_flows *all = p->flows;

	text_add(t, "<section>\n"
		    "<h2>Pod connections</h2>\n"
		    "<div class=\"card\">\n");
	if (all->n) {
		add_drawing(t, p);
		text_add(t,
			 "<table>\n<thead><tr><th scope=\"col\">From</th><th scope=\"col\">To</th>"
			 "<th scope=\"col\">Port</th><th scope=\"col\">Connections</th>"
			 "<th scope=\"col\">Policies</th></tr></thead>\n<tbody>\n");
		for (size_t i = 0; i < all->n; i++)
			add_flow(t, p, &all->v[i]);
		text_add(t, "</tbody>\n</table>\n");
	}
	if (all->problem[0]) {
		text_add(t, "<p>Connections are not known: ");
		page_html_text(t, all->problem);
		text_add(t, "</p>");
	} else if (!all->n) {
		page_html_element(t, "p", "No pod of this node has a connection now.");
	}
	if (all->n) {
		text_add(t,
			 "<p><small>%sPolicies are not evaluated for remote pods that appear only "
			 "by address. To list all connections by name:</small></p>",
			 all->more ? "There are more. " : "");
		add_command(t, p, "loden flows");
	}
	text_add(t, "</div>\n</section>\n");
}

/* ---- repairs ---- */

static void add_repairs(struct text *t, const struct status *s)
{
	if (!s->n_recent)
		return;
	text_add(t, "<section>\n<h2>Latest repairs</h2>\n<ul class=\"card\">\n");
	for (size_t i = 0; i < s->n_recent; i++) {
		const struct repair *r = &s->recent[i];

		text_add(t, "<li><time>");
		status_add_age(t, s, r->at_ms);
		text_add(t, "</time>");
		if (r->who.pid || r->who.comm[0]) {
			text_add(t, ", changed by ");
			if (r->who.comm[0]) {
				page_html_element(t, "b", TEXT_ESCAPED(r->who.comm));
				text_add(t, " ");
			}
			text_add(t, "<small>pid %u%s", r->who.pid, r->who.unit[0] ? ", " : "");
			page_html_text(t, TEXT_ESCAPED(r->who.unit));
			text_add(t, "</small>");
		}
		text_add(t, "<p>");
		page_html_text(t, r->what);
		if (r->n_ops > 1)
			text_add(t, " and %u more", r->n_ops - 1);
		text_add(t, "</p></li>\n");
	}
	text_add(t, "</ul>\n</section>\n");
}

/* ---- this node ---- */

/* Adds a term and its text, unless `text` is "". */
static void add_fact(struct text *t, const char *name, const char *text)
{
	if (!text[0])
		return;
	page_html_element(t, "dt", name);
	page_html_element(t, "dd", text);
	text_add(t, "\n");
}

static void add_fact_lines(struct text *t, const char *label, char *lines)
{
	for (char *rest = lines, *end; (end = strchr(rest, '\n')); rest = end + 1) {
		*end = '\0';
		add_fact(t, rest == lines ? label : "", rest);
	}
}

static void add_fast(struct text *t, const struct fast_status *f)
{
	char lines[STATUS_FAST_SIZE];

	if (f->shortcut.asked) {
		status_format_shortcut(f, &TEXT(lines));
		add_fact_lines(t, "Shortcut", lines);
	}
	if (f->asked) {
		status_format_flow_cache(f, &TEXT(lines));
		add_fact_lines(t, "Flow cache", lines);
	}
}

static void add_node(struct text *t, const struct page *p)
{
	const struct status *s = p->status;
	char subnets[200] = "", networks[200] = "", addresses[200] = "", backend[100] = "";
	struct text of_pods = TEXT(subnets), of_all = TEXT(networks), ours = TEXT(addresses);
	char buf[CIDR_STRLEN], leak_guard[200] = "", change[200] = "", policies[300] = "",
			       source[sizeof(s->source) + 60] = "";
	struct text of_source = TEXT(source);

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct cidr *subnet = &s->own.half[v6].subnet;
		const struct ip *ip = &s->uplink.public_ip[v6];

		if (s->have_lease && cidr_is_set(subnet))
			text_add(&of_pods, "%s%s", of_pods.len ? ", " : "",
				 cidr_format(subnet, buf));
		if (s->have_config && s->config.enabled[v6])
			text_add(&of_all, "%s%s", of_all.len ? ", " : "",
				 cidr_format(&s->config.network[v6], buf));
		if (ip_is_set(ip))
			text_add(&ours, "%s%s", ours.len ? ", " : "", ip_format(ip, buf));
	}
	if (s->have_config)
		text_add(&TEXT(backend), "%s, MTU %u", backend_name(s->config.backend),
			 MAX(s->pod_mtu_bytes[IPV4], s->pod_mtu_bytes[IPV6]));
	if (s->change.from[0])
		status_format_change(s, &TEXT(change));
	if (s->leak_guard != STATUS_LEAK_GUARD_NONE)
		status_format_leak_guard(s, &TEXT(leak_guard));
	if (s->netpol.mode != NETPOL_OFF)
		status_format_netpol(&s->netpol, &TEXT(policies));
	if (s->source[0])
		text_add(&of_source, "%s, %s", s->source,
			 s->source_up ? "answers" : "does not answer");
	if (s->source[0] && !s->source_up && s->source_seen_ms) {
		text_add(&of_source, "; it last did ");
		status_add_age(&of_source, s, s->source_seen_ms);
	}
	text_add(t, "<section>\n<h2>This node</h2>\n<dl class=\"card facts\">\n");
	add_fact(t, "Address", addresses[0] ? addresses : "none yet");
	add_fact(t, "Interface", s->uplink.ifindex ? TEXT_ESCAPED(s->uplink.name) : "");
	add_fact(t, "Pod subnet", subnets[0] ? subnets : "none yet");
	add_fact(t, "Cluster pod network", networks);
	add_fact(t, "Backend", backend);
	add_fact(t, "Change", change);
	add_fact(t, "Encryption", leak_guard);
	add_fact(t, "NetworkPolicies", policies);
	add_fast(t, &s->fast);
	add_fact(t, "Subnet source", source);
	add_fact(t, "Last exit", s->last_exit);
	text_add(t, "</dl>\n</section>\n");
}

void page_format(const struct page *p, struct text *t)
{
	const struct verdict v = judge(p->status);
	/* On the full page of an unhealthy node, the summary numbers follow the problems and
	 * peers. */
	const bool sums_first = !p->whole || v.health == PAGE_HTML_OK;

	add_top(t, p, &v);
	if (sums_first)
		add_sums(t, p->status);
	if (p->whole) {
		add_trouble(t, p, &v);
		add_peers(t, p);
		if (!sums_first)
			add_sums(t, p->status);
		if (p->flows)
			add_flows(t, p);
		add_repairs(t, p->status);
		add_node(t, p);
	} else {
		text_add(t, "<section>\n<h2>Details</h2>\n<p class=\"card\">Names, addresses and "
			    "causes are shown only to root on the node, at localhost, or through "
			    "kubectl port-forward.</p>\n</section>\n");
	}
	text_add(t,
		 "<footer>As of %s. <a href=\"/\">Refresh</a> &middot; <a "
		 "href=\"/metrics\">Metrics</a></footer>\n"
		 "</body>\n"
		 "</html>\n",
		 p->time);
}

void page_policy(char ret[PAGE_POLICY_SIZE])
{
	struct text t = {.buf = ret, .size_bytes = PAGE_POLICY_SIZE};

	text_add(&t, "default-src 'none'; style-src ");
	page_html_hash(&t, page_html_style);
	text_add(&t,
		 "; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
}
