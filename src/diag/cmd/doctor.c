/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/doctor.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "agent/options/opts.h"
#include "base/hash.h"
#include "diag/cmd/doctor_dns.h"
#include "diag/cmd/fix.h"
#include "diag/cmd/path.h"
#include "diag/cmd/policies.h"
#include "diag/cmd/tags.h"
#include "diag/cmd/target.h"
#include "diag/core/doctor/doctor.h"
#include "diag/core/doctor/report.h"
#include "diag/os/doctor/collect.h"
#include "diag/os/node/agent.h"
#include "diag/wire/findings.h"
#include "model/health/remedy.h"

#define EXIT_USAGE  2
#define REPORT_SIZE (64u << 10)

static const int exits[SEVERITY__COUNT] = {
	[SEVERITY_RISK] = 1,
	[SEVERITY_FAULT] = 3,
	[SEVERITY_BROKEN] = 4,
};

static void print_json(const struct findings *f)
{
	char *text = findings_json(f);

	puts(text);
	free(text);
}

/* Prints how to check the whole node. The agent's pod has few capabilities, and sees few of the
 * node's files (docs/design/kubernetes.md). */
static void print_more(const char *arguments)
{
	if (collect_sees_node() || tags_node())
		return;
	puts("This pod sees only a part of the node. To check all, run where kubectl works:");
	target_print_debug(arguments);
}

/* Prints the tagged line for a cause and its symptoms. The line's key leaves out the details that
 * differ between nodes. */
static void print_tag(const struct finding *v, size_t n)
{
	static const enum tags_rank ranks[SEVERITY__COUNT] = {TAGS_RISK, TAGS_FAULT, TAGS_BROKEN};

	const uint64_t key = hash_text(hash_text(HASH_SEED + v->severity, v->cause), v->remedy);
	const enum tags_rank rank = v->hint ? TAGS_HINT : ranks[v->severity];
	bool fixable = false, isolates = false;
	char peer[IP_STRLEN];

	for (size_t i = 0; i < n; i++) {
		fixable |= fix_is_possible(&v[i]) && collect_sees_node();
		isolates |= fault_isolates_node(v[i].fault);
	}
	printf("@item %u key %llx%s%s%s%s", rank, (unsigned long long)key,
	       remedy_needs_shell(v->remedy) ? " commands" : "", fixable ? " fixable" : "",
	       v->needs_trace ? " open" : "", isolates ? " isolates" : "");
	if (v->is_dropping)
		fputs(" drops", stdout);
	if (v->fault == FAULT_SOME_NODES_LOST && ip_is_set(&v->peer))
		printf(" lost %s", ip_format(&v->peer, peer));
	putchar('\n');
}

static void print_item(struct finding *v, size_t n, struct text t)
{
	if (tags_node())
		print_tag(v, n);
	report(&(struct findings){v, n}, &t);
	fputs(t.buf, stdout);
}

static void print_report(const struct findings *f, bool all, struct arena *a)
{
	struct text t = {.buf = arena_array(a, char, REPORT_SIZE), .size_bytes = REPORT_SIZE};

	for (size_t first = 0, i = 1; i <= f->n; i++) {
		if (i < f->n && f->v[i].after)
			continue;
		print_item(&f->v[first], i - first, t);
		first = i;
	}
	if (tags_node())
		printf("@item %d\n", TAGS_SUMMARY);
	if (f->n_left_out)
		printf("HINT: %zu more findings about NetworkPolicies are not shown. "
		       "Use -n NAMESPACE, or --all\n",
		       f->n_left_out);
	for (size_t i = 0; all && i < f->n_unchecked; i++)
		printf("UNKNOWN: %s: cannot read %s\n", f->unchecked[i].id,
		       f->unchecked[i].missing);
	printf("%s%zu checks found nothing wrong", f->n || (all && f->n_unchecked) ? "\n" : "",
	       f->n_fine);
	if (f->n_unchecked)
		printf(", %zu could not run%s", f->n_unchecked,
		       all ? "" : " (loden doctor --all names them)");
	puts(".");
	print_more("doctor");
}

struct look {
	bool pre;
	const struct opts *opts;
	struct arena *arena;
};

static void look_again(void *arg, struct findings *ret)
{
	const struct look *l = arg;

	doctor(doctor_dns_explain(collect_all(COLLECT_MS, l->arena), l->opts, l->arena), l->pre,
	       l->arena, ret);
}

void doctor_bundle(const struct opts *o)
{
	struct findings found;
	struct arena arena;
	const char *facts;

	arena_init(&arena, 0);
	facts = doctor_dns_explain(collect_all(COLLECT_MS, &arena), o, &arena);
	doctor(facts, false, &arena, &found);
	puts("\n==== loden doctor --all");
	print_report(&found, true, &arena);
	printf("\n==== loden doctor --facts\n%s", facts);
	arena_fini(&arena);
}

/* Prints a doctor command for the user to run next. The command reaches the same agent, and works
 * even if `loden` is not in the PATH. */
static void print_hint(const char *lead, const char *same_flags, const char *flags)
{
	if (tags_node())
		printf("%s: kubectl loden doctor %s%s %s\n", lead, tags_node(), same_flags, flags);
	else
		printf("%s: %s doctor%s %s\n", lead, TEXT_SHELL(program_invocation_name),
		       same_flags, flags);
}

static void offer_fix(const struct findings *found, const char *same_flags)
{
	const struct finding *worst = NULL;
	char lead[80];

	for (size_t i = 0; i < found->n; i++) {
		const struct finding *f = &found->v[i];

		if (fix_is_possible(f) && (!worst || f->severity > worst->severity))
			worst = f;
	}
	if (!worst || !collect_sees_node() || tags_node())
		return;
	text_add(&TEXT(lead), "FIXABLE (%s): to preview the automatic fix",
		 finding_severity_names[worst->severity]);
	print_hint(lead, same_flags, "--fix");
}

/* Previews the automatic fixes, or with `yes` applies them. Returns the exit code. */
static int do_fix(const struct findings *found, bool yes, const char *allowed, struct look *look,
		  const char *same_flags)
{
	char flags[100] = "";
	bool done = true;

	if (yes)
		done = fix_run(found, allowed, look_again, look, &TEXT(flags));
	else
		fix_preview(found, allowed, &TEXT(flags));
	if (flags[0] && collect_sees_node())
		print_hint("To run this", same_flags, flags);
	print_more(arena_printf(look->arena, "doctor %s", flags[0] ? flags : "--fix"));
	return done ? 0 : exits[SEVERITY_FAULT];
}

int doctor_main(int argc, char *argv[])
{
	const bool fix = opts_take(&argc, argv, "fix"), yes = opts_take(&argc, argv, "yes");
	const char *allowed = opts_take_value(&argc, argv, "allow");
	const char *n = opts_take_value(&argc, argv, "n");
	const char *namespace = opts_take_value(&argc, argv, "namespace") ?: n;
	const bool json = opts_take(&argc, argv, "json"), pre = opts_take(&argc, argv, "pre"),
		   all = opts_take(&argc, argv, "all"), raw = opts_take(&argc, argv, "facts");
	struct findings found;
	struct arena arena;
	const char *facts;
	struct opts o;
	struct err err;
	char same_flags[1024] = "";
	struct text same = TEXT(same_flags);
	int code;

	text_add(&same, "%s", pre ? " --pre" : "");
	for (int i = 1; i < argc; i++)
		text_add(&same, " %s", TEXT_SHELL(argv[i]));
	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0) {
		fprintf(stderr, "loden doctor: %s\nSee: loden doctor --help\n", err.text);
		return EXIT_USAGE;
	}
	if (namespace && !*namespace) {
		fputs("loden doctor: -n needs the name of a namespace\n", stderr);
		return EXIT_USAGE;
	}
	if (o.help) {
		puts("Usage: loden doctor [--pre] [-n NAMESPACE] [--json | --all | --facts]\n"
		     "       loden doctor --fix [--yes] "
		     "[--allow=firewall,bridge-netfilter,leftovers]\n"
		     "Finds problems on this node, and shows the commands that fix them.\n"
		     "Changes the node only with --fix --yes.\n"
		     "  --pre            check a machine that has not joined a cluster yet\n"
		     "  --all            also list the checks that could not run, and more "
		     "policy findings\n"
		     "  -n NAMESPACE     of the NetworkPolicies, check only those that affect it\n"
		     "  --json           print the findings as JSON\n"
		     "  --facts          print the collected data\n"
		     "  --fix            preview the automatic fixes; with --yes, apply them\n"
		     "  --allow=LIST     also apply fixes that affect other programs\n"
		     "  --run-dir DIR    select one of several agents; so does --instance NAME\n"
		     "Exit code: 0 nothing found or only hints, 1 risk, 3 fault, 4 pods are cut "
		     "off.");
		return 0;
	}
	target_choose(&o);
	agent_place.pre = pre;
	arena_init(&arena, 0);
	facts = doctor_dns_explain(collect_all(COLLECT_MS, &arena), &o, &arena);
	doctor(facts, pre, &arena, &found);
	if (!pre && !raw && !fix) {
		path_explain_silence(facts, &found, &arena);
		policies_check(&o, &(struct policies_scope){namespace, all}, &found, &arena);
	}
	code = found.n && !raw && !found.v[0].hint ? exits[found.v[0].severity] : 0;
	if (raw) {
		fputs(facts, stdout);
	} else if (json) {
		print_json(&found);
	} else if (fix) {
		code = do_fix(&found, yes, allowed ?: "", &(struct look){pre, &o, &arena},
			      same_flags);
	} else {
		print_report(&found, all, &arena);
		offer_fix(&found, same_flags);
	}
	arena_fini(&arena);
	return code;
}
