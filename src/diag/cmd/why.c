/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/why.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "diag/cmd/follow.h"
#include "diag/cmd/policies.h"
#include "diag/cmd/tags.h"
#include "diag/cmd/target.h"
#include "diag/core/doctor/doctor.h"
#include "diag/core/why/lookup.h"
#include "diag/core/why/member.h"
#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/distribution.h"
#include "diag/os/node/lookup.h"
#include "diag/os/node/pod.h"
#include "diag/os/node/route.h"
#include "wire/lines_json.h"

#define REPORT_SIZE (16u << 10)
#define DOCTOR_MS   1600

/* Prints the commands of all fixes as tagged lines. The plugin decides which are safe to run. */
static void tag_commands(const struct why *w, struct arena *a)
{
	for (const struct hop *h = w->hops; h < w->hops + w->n; h++) {
		for (char *rest = arena_strdup(a, h->remedy), *line;
		     (line = strsep(&rest, "\n"));) {
			if (*line && *line != '#')
				printf("@command %s\n", line);
		}
	}
}

/* Prints the report's last line, with flags for the plugin (docs/design/plugin.md). */
static void print_flags(const struct why *w, const struct names_end *client, const struct follow *r)
{
	const char *next = r->next;
	const struct hop *h = why_verdict(w);
	const bool open = w->result == HOP_UNKNOWN || h->open;

	printf("story%s%s%s", tags_node() ? " tagged" : "", open ? " open" : "",
	       w->blind ? " blind" : "");
	if (w->blind)
		printf("%s%s", names_has_sidecar(r->names, client) ? " sidecar" : "",
		       w->has_second_interface ? " second-interface" : "");
	printf("%s%s", h->judged ? " judged" : "", why_is_unexplained(w) ? " unexplained" : "");
	if (!next && h->open)
		next = h->next;
	printf("%s%s\n", next ? " next " : "", next ?: "");
}

static json_t *hop_json(const struct hop *h)
{
	static const char *const results[HOP__COUNT] = {"ok", "unknown", "broken"};
	char fix[REPORT_SIZE] = "";

	why_format_fix(h, &TEXT(fix));
	return json_pack("{s:s, s:s, s:s?, s:s?, s:o, s:o, s:o}", "result", results[h->result],
			 "stage", h->what, "cause", fault_why(h->cause)->id, "fault",
			 fault_name(why_fault(h)), "headline",
			 h->headline ? lines_json_string(h->headline) : json_null(), "evidence",
			 lines_json_string(h->text), "fix", lines_json(fix));
}

static void print_json(const struct why *w, const char *policies, int code)
{
	struct hop verdict = *why_verdict(w);
	json_t *hops = json_array(), *all;
	char *text;

	for (const struct hop *h = w->hops; h < w->hops + w->n; h++)
		json_array_append_new(hops, hop_json(h));
	verdict.result = code == EXIT_UNKNOWN ? HOP_UNKNOWN : w->result;
	all = hop_json(&verdict);
	json_object_update_new(all, json_pack("{s:i, s:o, s:o, s:o}", "version", 1, "notes",
					      lines_json(w->caveat ?: ""), "hops", hops, "policies",
					      lines_json(policies + strspn(policies, "\n"))));
	json_object_set_new(all, "cluster_policy",
			    w->cluster_policy ? lines_json_string(w->cluster_policy) : json_null());
	text = lines_json_print(all);
	puts(text);
	free(text);
}

/* Prints the result, with the policies' verdict and doctor's findings. Returns the exit code. */
static int print_result(struct why *w, int code, const struct names_end *client, struct follow *r)
{
	struct text t = {arena_array(&r->arena, char, REPORT_SIZE), REPORT_SIZE};
	const char *policies = "";
	struct findings found;

	if (r->flow.flow.protocol)
		policies = policies_explain(r->opts, &r->flow, &r->arena, w);
	if (w->result == HOP_ENDS)
		code = EXIT_ENDS;
	if (why_verdict(w)->cause == FAULT_POLICY_DENIED)
		r->next = NULL;
	why_adapt_fixes(w, distribution_is_talos(&r->arena), &r->arena);
	if (why_needs_doctor(w)) {
		doctor(collect_all(DOCTOR_MS, &r->arena), false, &r->arena, &found);
		why_add_findings(w, &found, &r->arena);
	}
	if (tags_node())
		w->head = arena_printf(&r->arena, "%s (this node: %s)", w->head, tags_node());
	why_report(w, &t);
	if (tags_node() && code == EXIT_ARRIVES && r->n_words == 2 && !r->json)
		printf(w->blind ? "OK: a probe with the address of %s reaches %s\n"
				: "OK: %s reaches %s\n",
		       TEXT_VALUE(r->words[0]), TEXT_VALUE(r->words[1]));
	if (r->json)
		print_json(w, policies, code);
	else
		printf("%s%s", t.buf, policies);
	if (tags_node())
		tag_commands(w, &r->arena);
	if (r->far)
		print_flags(w, client, r);
	return code;
}

/* ---- the name ---- */

/* Follows the path to an address from DNS. */
static int follow_found(struct names_end ends[2], const struct ip *ip, const char *port, bool udp,
			struct follow *r)
{
	struct kube_ref_word word = {*ip, .udp = udp};

	text_copy(word.port, sizeof(word.port), port);
	memset(&ends[1], 0, offsetof(struct names_end, facts) + 1);
	ends[1].word = word;
	r->result = NULL, r->second = NULL, r->behind = NULL;
	return names_find(r->names, &ends[1], false, &TEXT((char[8]){""})) < 0
		       ? EXIT_UNKNOWN
		       : follow_one(ends, r);
}

/* Returns the DNS name by which a program would connect to the destination. The result's `name` is
 * NULL if there is no such name. Nodes do not use the cluster DNS. */
static struct lookup_name name_of(struct names_end ends[2], bool in_pod, struct follow *r)
{
	const struct names_end *to = &ends[1];
	const struct ip internal = names_internal(to);
	const bool v6 = ip_is_set(&ends[0].ip[IPV6]) && !ip_is_set(&ends[0].ip[IPV4]);
	const bool is_plain_pod =
		to->kube_ref.kind == KUBE_REF_POD && !kube_ref_domain(r->typed ?: "");
	struct lookup_name n = {LOOKUP_OUTSIDE, r->typed, r->typed && ends[0].node[0],
				.policy = names_dns_policy(&ends[0])};

	if (to->outside)
		return n;
	n.kind = to->kube_ref.kind == KUBE_REF_NODE ? LOOKUP_NODE : LOOKUP_SERVICE;
	if (is_plain_pod || (n.kind == LOOKUP_NODE ? !to->word.port[0] : !in_pod))
		n.name = NULL;
	else if (names_is_service(to) && !n.name && !n.policy[0] &&
		 (!ip_is_set(&to->address) || to->word.udp))
		n.name =
			arena_printf(&r->arena, "%s.%s.svc", to->kube_ref.name, to->kube_ref.space);
	if (names_is_service(to) && ends[0].node[0] &&
	    strcmp(ends[0].kube_ref.space, to->kube_ref.space) != 0)
		n.space = arena_strdup(&r->arena, to->kube_ref.space);
	n.meant = names_is_service(to)	 ? names_service_ip(to, v6)
		  : ip_is_set(&internal) ? internal
					 : to->ip[v6];
	return n;
}

/* Returns the path to trace next, or NULL. If the queries for an external name reach the cluster
 * DNS, the next path starts at the DNS pod. If the queries are lost without a known cause, the next
 * path leads to the DNS server. */
static const char *next_path(const struct lookup_name *n, const struct ip *server, bool udp,
			     const char *port, struct follow *r)
{
	const struct hop *verdict = why_verdict(n->path);

	if (n->kind == LOOKUP_OUTSIDE && r->endpoint &&
	    (verdict->judged || verdict->result == HOP_OK))
		return arena_printf(&r->arena, "%s %s%s%s", r->endpoint, n->name, *port ? ":" : "",
				    port);
	return !verdict->open
		       ? NULL
		       : arena_printf(&r->arena, ip_is_v4(server) ? "%s %s:53%s" : "%s [%s]:53%s",
				      r->words[0], ip_format(server, (char[IP_STRLEN]){""}),
				      udp ? "/udp" : "");
}

/* Resolves the destination's name as the client would, and returns the exit code. An external name
 * is resolved before the probes are sent. Any other name is resolved after the probes have
 * arrived. */
static int look_up(struct names_end ends[2], struct follow *r)
{
	const struct ip *from = &ends[0].ip[!ip_is_set(&ends[0].ip[IPV4])];
	const bool in_pod = r->n_words == 2 && !route_link_with(from);
	const char *space = !in_pod && ends[0].node[0] && !*names_dns_policy(&ends[0])
				    ? ends[0].kube_ref.space
				    : NULL;
	const struct kube_ref_word word = ends[1].word;
	struct lookup_name n = name_of(ends, in_pod || space || (ends[0].node[0] && r->typed), r);
	struct text facts = {arena_array(&r->arena, char, REPORT_SIZE), REPORT_SIZE};
	struct why *result = r->result ? r->result : arena_new(&r->arena, struct why);
	_cleanup_(pod_netns_close) struct pod_netns pod = {.fd = -1};
	const char *alias = names_alias(&ends[1], &r->arena);
	struct kube_ref member, service;
	struct ip found;
	const struct lookup *lookup;
	bool udp = true;
	int code;

	if (!r->result && in_pod && follow_is_elsewhere(&ends[0], &r->arena))
		return follow_elsewhere(from, r);
	if (n.name && in_pod && pod_may_enter())
		pod_find(from, &pod);
	if (n.name && (pod.fd >= 0 || !in_pod)) {
		const bool external = n.kind == LOOKUP_OUTSIDE;
		struct lookup_ask ask = {n.name, pod.fd, space};

		ask.v6 = ip_is_set(&n.meant) ? !ip_is_v4(&n.meant) : in_pod && !ip_is_v4(from);
		ask.spares = external && strcmp(n.policy, "Default") == 0;
		ask.all = external || text_number(word.port) == 53;
		ask.any = !space && (external || !in_pod || n.policy[0]);
		lookup_name(&ask, &facts);
	}
	if (r->raw)
		fputs(facts.buf, stdout);
	lookup = lookup_parse(facts.buf, &r->arena);
	if (lookup_is_unknown(lookup) && !names_is_service(&ends[1]) &&
	    kube_ref_member(n.name, ends[0].kube_ref.space, &member, &service))
		n.member = member_explain(names_member(r->names, &member, &service), &member,
					  &service, &r->arena);
	r->is_untrusted = in_pod;
	found = lookup_suspect(lookup, in_pod, &udp);
	if (ip_is_set(&found)) {
		follow_found(ends, &found, "53", udp, r);
		n.path = r->result;
		if (n.path && names_is_service(&ends[1]))
			r->next = next_path(&n, &found, udp, word.port, r);
	}
	found = lookup_stranger(lookup, &n.meant);
	if (ip_is_set(&found) && text_number(word.port)) {
		const struct review_flow flow = r->flow;

		follow_found(ends, &found, word.port, word.udp, r);
		n.path = r->result, r->flow = flow;
	}
	result->head = result->head ? result->head : alias;
	found = lookup_judge(lookup, &n, result);
	if (n.name && !pod_may_enter())
		result->blind = "its hosts file and its resolv.conf";
	r->result = r->raw ? NULL : result;
	if (n.kind != LOOKUP_OUTSIDE || !ip_is_set(&found))
		return follow_exit(result);
	code = follow_found(ends, &found, word.port, word.udp, r);
	if (r->result)
		r->result->head =
			arena_printf(&r->arena, "%s%s%s. %s", alias ? alias : "", alias ? "\n" : "",
				     result->hops[0].text, r->result->head);
	return code;
}

/* Returns whether to test name resolution. A name that the user typed is tested even after an
 * uncertain reply, because the reply must not hide a DNS failure. */
static bool needs_lookup(int code, bool udp, const struct follow *r)
{
	return code == EXIT_ARRIVES ||
	       (code == EXIT_UNKNOWN && r->typed && !udp && why_verdict(r->result)->judged);
}

static int follow_ends(struct names_end ends[2], struct follow *r)
{
	const bool goes_on =
		!ends[1].outside && (r->n_words == 1 || !follow_is_elsewhere(&ends[0], &r->arena));
	const struct kube_ref *for_pings =
		ends[1].for_pings && r->behind ? &r->behind->kube_ref : NULL;
	const char *host = NULL, *proxy = names_proxy(ends, r->typed, &r->arena, &host);
	int code;

	if (names_is_service(&ends[1]) && r->watch)
		return follow_usage("--watch needs the address of an endpoint", NULL);
	code = follow_all(ends, ends[1].outside ? look_up : follow_one, goes_on, r);
	if (ends[1].alias[0]) /* programs look up the Service's name, not its externalName */
		ends[1].outside = false, r->typed = NULL;
	if (r->result && (goes_on || ends[1].alias[0]) && needs_lookup(code, ends[1].word.udp, r))
		code = look_up(ends, r);
	if (code == EXIT_ARRIVES && r->result && proxy) {
		why_add_proxy(r->result, proxy, host, &r->arena);
		code = EXIT_UNKNOWN;
	}
	if (r->result && for_pings)
		r->result->caveat = arena_printf(&r->arena,
						 "Service %s/%s has this address, and does not "
						 "answer pings, so its first port was probed",
						 for_pings->space, for_pings->name);
	return r->result ? print_result(r->result, code, &ends[0], r) : code;
}

/* ---- the command line ---- */

static int help(void)
{
	puts("Usage: loden why [A] B[:PORT[/udp]] [--json | --facts] [--kubeconfig-file FILE]\n"
	     "Traces probes from A to B, and shows where they fail and how to fix it.\n"
	     "Run it on A's node; without A, this node is the client. It sends pings, TCP with\n"
	     "PORT, or DNS queries with PORT/udp, and one request to common HTTP and TLS ports.\n"
	     "A and B are IP addresses or names, which are looked up in the Kubernetes API:\n"
	     "  web-7d9f, shop/web-7d9f   a pod, in the namespace default or shop\n"
	     "  node-1                    a node\n"
	     "  shop/cart:80, cart.shop   a Service and its endpoints (B only)\n"
	     "  www.example.org:443       an external name, resolved as A would (B only)\n"
	     "  pod/X, node/X, svc/X      for an ambiguous name\n"
	     "With PORT, A can be an external client of a NodePort, hostPort or load balancer.\n"
	     "  --json            print the result, cause id, evidence, fix and hops as JSON\n"
	     "  --facts           print the collected data\n"
	     "  --run-dir DIR     select one of several agents; so does --instance NAME\n"
	     "kubectl loden why traces on both nodes, with --watch, --far and --typed=B.\n"
	     "Exit code: 0 the connection works, 1 it fails, 2 wrong usage, 3 unknown.");
	return 0;
}

static bool needs_privileges(const struct follow *r)
{
	if (r->far || r->json || !r->result || collect_sees_node())
		return false;
	return why_verdict(r->result)->cause != FAULT_CLIENT_ELSEWHERE;
}

static int find_and_follow(struct names_end ends[2], struct follow *r)
{
	static struct names_end behind;
	const int n = r->n_words;
	struct names *names = names_new(r->opts);
	char complaint[2000] = "";
	int code = 0;

	for (int i = 2 - n; i < 2 && code == 0; i++)
		code = names_find(names, &ends[i],
				  i == 0 || (r->watch && ip_is_set(&ends[i].word.ip)),
				  &TEXT(complaint));
	if (code == 0 && !r->watch && names_find_frontend(names, &ends[1], &behind))
		r->behind = &behind;
	r->names = names;
	arena_init(&r->arena, 0);
	if (ends[1].alias[0])
		r->typed = arena_strdup(&r->arena, ends[1].alias);

	if (code < 0) {
		fprintf(stderr, "loden why: %s", complaint);
		code = code == -EINVAL ? EXIT_USAGE : EXIT_UNKNOWN;
	} else {
		code = follow_ends(ends, r);
		if (code == EXIT_ENDS && ends[1].outside && !r->json)
			fputs(complaint, stdout);
	}
	if (code == EXIT_UNKNOWN && n == 2 && needs_privileges(r)) {
		puts("\nThe agent pod cannot inspect other pods. To retry from a privileged pod:");
		target_print_debug(arena_printf(&r->arena, "why %s %s", TEXT_SHELL(r->words[0]),
						TEXT_SHELL(r->words[1])));
	}
	arena_fini(&r->arena);
	names_free(names);
	return code;
}

int why_main(int argc, char *argv[])
{
	static struct names_end ends[2];
	struct follow r = {.raw = opts_take(&argc, argv, "facts")};
	const char *typed = NULL;
	char host[KUBE_REF_NAME_SIZE] = "";
	struct opts o;
	struct err err;
	int n;

	r.watch = opts_take(&argc, argv, "watch");
	r.json = opts_take(&argc, argv, "json");
	r.far = opts_take(&argc, argv, "far");
	if (argc > 1 && text_begins(argv[argc - 1], "--typed="))
		typed = argv[--argc] + strlen("--typed=");
	opts_flags_first(argc, argv);
	if (opts_parse(argc, argv, &o, &err) < 0)
		return follow_usage(err.text, NULL);
	if (o.help)
		return help();
	n = argc - o.n_read;
	if (r.json && r.raw)
		return follow_usage("--json and --facts exclude each other", NULL);
	if (n > 2)
		return follow_usage("too many arguments: ", argv[o.n_read + 2]);
	for (int i = 0; i < n; i++) {
		struct kube_ref_word *w = &ends[2 - n + i].word;

		if (kube_ref_read(argv[o.n_read + i], w, &err) < 0)
			return follow_usage(err.text, NULL);
		if (!ip_is_set(&w->ip) || (i == n - 1 && ip_is_loopback(&w->ip)))
			continue;
		/* Accept IPv4 link-local addresses, because NodeLocal DNSCache listens in
		 * 169.254.0.0/16. */
		if (!ip_is_global_unicast(&w->ip) &&
		    !(ip_is_v4(&w->ip) && ip_is_link_local(&w->ip)))
			return follow_usage("not a unicast address of a pod or host: ",
					    argv[o.n_read + i]);
	}
	if (geteuid() != 0) {
		fputs("loden why: this needs root. Try: sudo loden why\n", stderr);
		return EXIT_UNKNOWN;
	}
	if (n == 0)
		return follow_usage("give the address or the name that cannot be reached", NULL);
	if (ends[0].word.port[0])
		return follow_usage("only the second address takes a port", NULL);
	typed = typed ? typed : argv[argc - 1];
	text_add(&TEXT(host), "%.*s", (int)strcspn(typed, ":"), typed);
	r.typed = ip_is_set(&ends[1].word.ip) || strchr(host, '/') ? NULL : host;
	target_choose(&o);
	r.opts = &o;
	r.words = argv + o.n_read;
	r.n_words = n;
	return find_and_follow(ends, &r);
}
