/* SPDX-License-Identifier: Apache-2.0 */
#include <time.h>

#include "kubectl/answers.h"
#include "kubectl/host_pods.h"
#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "kubectl/run/status.h"
#include "view/anonymize.h"

#define BUNDLE_MORE_S	  10
#define LOG_LINES	  200
#define EARLIER_LOG_LINES 50

enum {
	FLOWS,
	EARLIER_LOG,
	LOG,
	N_PARTS
};

static const char *const part_titles[N_PARTS] = {
	[FLOWS] = "loden flows",
	[EARLIER_LOG] = "the log of the agent before",
	[LOG] = "the log of the agent",
};

struct node_parts {
	struct kubectl_call *of[N_PARTS];
};

/* Appends each agent's flows and logs to its result. */
static void add_parts(struct session *s, struct targets *t)
{
	struct node_parts *parts = arena_array(&s->a, struct node_parts, t->n);

	for (size_t i = 0; i < t->n; i++) {
		const struct agents_pod *agent = t->v[i].agent;

		if (!agent)
			continue;
		parts[i].of[FLOWS] = agents_start(s, agent, (struct call_conf){0}, WORDS("flows"));
		parts[i].of[EARLIER_LOG] = agents_start_log(s, agent, EARLIER_LOG_LINES, true);
		parts[i].of[LOG] = agents_start_log(s, agent, LOG_LINES, false);
	}
	for (size_t i = 0; i < t->n; i++) {
		for (size_t k = 0; t->v[i].agent && k < N_PARTS; k++) {
			struct kubectl_call *c = parts[i].of[k];

			call_wait(s, c);
			if (c->out.len)
				t->v[i].appendix =
					arena_printf(&s->a, "%s\n==== %s\n%s", t->v[i].appendix,
						     part_titles[k], c->out.text);
			call_release(c);
		}
	}
}

/* Returns the text with its replacements. Returns it unchanged if `an` is NULL. */
static const char *replaced(struct session *s, struct anonymize *an, enum anonymize_format format,
			    const char *text)
{
	_cleanup_(buffer_fini) struct buffer out = {0};

	if (!an || !text)
		return text;
	anonymize_write(an, format, text, &out);
	return arena_strdup(&s->a, buffer_text(&out));
}

/* Prints the output of a `kubectl get` call under a heading. Prints nothing if the resource's CRD
 * is missing, as is usual for ClusterNetworkPolicy. */
static void print_list(struct session *s, struct anonymize *an, const struct kubectl_call *list,
		       struct buffer *out)
{
	if (messages_lacks_resource(list))
		return;
	buffer_printf(out, "\n==== kubectl %s\n", arena_join(&s->a, (char *const *)list->words.v));
	if (list->code == 0)
		buffer_add_text(out, replaced(s, an, ANONYMIZE_POLICIES, buffer_text(&list->out)));
	else
		buffer_printf(out, "NOT KNOWN: %s\n",
			      replaced(s, an, ANONYMIZE_TEXT, messages_reason(list, &s->a)));
}

static void print_head(struct session *s, const struct census *census, struct buffer *out)
{
	const struct daemon_set_list *sets = &s->sets.loden;

	buffer_printf(out, "kubectl-loden " LODEN_VERSION ", %s\n", TEXT_TIME(time(NULL)));
	for (const struct listings_daemon_set *set = sets->v; set < sets->v + sets->n; set++)
		buffer_printf(out, "DaemonSet %s/%s runs %s\n", set->namespace, set->name,
			      set->image);
	if (s->request.node)
		return;
	buffer_add_line(out, "\n==== kubectl loden status");
	run_status_print(s, census, out);
}

/* All that a bundle prints, with the real names. */
struct contents {
	struct census census;
	struct buffer head;
	struct kubectl_call *policy_lists[2];
	struct targets targets;
};

static void contents_fini(struct contents *c)
{
	census_fini(&c->census);
	buffer_fini(&c->head);
}

static int collect(struct session *s, struct contents *c)
{
	const struct call_conf usual = {0};
	struct targets *t = &c->targets;
	int r = targets_choose_worst(s, CENSUS_STATUS, &c->census, t);

	/* With tags, a node keeps the real names. */
	r = r ?: host_pods_run(s, t, &(struct host_pods_spec){WORDS("bundle"), .is_tagged = true});
	if (r < 0)
		return r;
	targets_visit(s, t,
		      &(struct targets_visit){WORDS("bundle"), .extra_s = BUNDLE_MORE_S,
					      .is_tagged = true});
	output_progress(&s->output, "Reading logs, flows and NetworkPolicies");
	c->policy_lists[0] =
		call_start(s, usual, WORDS("get", "networkpolicies", "-A", "-o", "yaml"));
	c->policy_lists[1] =
		call_start(s, usual, WORDS("get", "clusternetworkpolicies", "-o", "yaml"));
	add_parts(s, t);
	print_head(s, &c->census, &c->head);
	for (size_t i = 0; i < ARRAY_SIZE(c->policy_lists); i++)
		call_wait(s, c->policy_lists[i]);
	return 0;
}

/* Returns the node's output, warnings and appendix, without tags. */
static const char *text_of(struct session *s, const struct targets_node *n)
{
	_cleanup_(buffer_fini) struct buffer text = {0};

	answers_add_untagged(targets_text(n, &s->a), &text);
	return arena_strdup(&s->a, buffer_text(&text));
}

static void learn_names(struct session *s, const struct contents *c, struct anonymize *an)
{
	const struct map *nodes = &c->census.records.by_name;

	for (size_t i = 0; i < nodes->n; i++)
		anonymize_add_name(an, ((const struct node_record *)map_at(nodes, i))->name);
	anonymize_learn(an, ANONYMIZE_TEXT, buffer_text(&c->head));
	for (size_t i = 0; i < ARRAY_SIZE(c->policy_lists); i++)
		anonymize_learn(an, ANONYMIZE_POLICIES, buffer_text(&c->policy_lists[i]->out));
	for (const struct targets_node *n = c->targets.v; n < c->targets.v + c->targets.n; n++) {
		anonymize_add_name(an, n->name);
		anonymize_learn(an, ANONYMIZE_TEXT, text_of(s, n));
	}
}

/* Prints the bundle with the replacements of `an`, which may be NULL. It goes to the stream for
 * data, because the other streams insert the name of the user's context. */
static void print_contents(struct session *s, const struct contents *c, struct anonymize *an)
{
	_cleanup_(buffer_fini) struct buffer cluster = {0};
	struct targets shown = {arena_array(&s->a, struct targets_node, c->targets.n),
				c->targets.n};

	buffer_add_text(&cluster, replaced(s, an, ANONYMIZE_TEXT, buffer_text(&c->head)));
	if (an)
		buffer_add_line(&cluster, "\n" ANONYMIZE_NOTICE);
	for (size_t i = 0; i < ARRAY_SIZE(c->policy_lists); i++)
		print_list(s, an, c->policy_lists[i], &cluster);
	for (size_t i = 0; i < shown.n; i++) {
		const struct targets_node *n = &c->targets.v[i];

		shown.v[i] = (struct targets_node){
			.name = replaced(s, an, ANONYMIZE_TEXT, n->name),
			.output = replaced(s, an, ANONYMIZE_TEXT, text_of(s, n)),
			.warnings = "",
			.exit_code = n->exit_code,
			.failures = replaced(s, an, ANONYMIZE_TEXT, n->failures),
			.appendix = "",
		};
	}
	if (s->request.json) {
		targets_print_all_json(s, &shown, false, cluster.text);
	} else {
		buffer_add_text(&s->output.data, cluster.text);
		targets_print(s, &shown, &s->output.data);
	}
}

int run_bundle(struct session *s)
{
	_cleanup_(anonymize_fini) struct anonymize an = {0};
	_cleanup_(contents_fini) struct contents c = {0};
	const bool keeps_names = request_has(&s->request, "--keep-names");
	const int r = collect(s, &c);

	if (r < 0)
		return r;
	if (!keeps_names)
		learn_names(s, &c, &an);
	print_contents(s, &c, keeps_names ? NULL : &an);
	return targets_conclude(s, &c.targets);
}
