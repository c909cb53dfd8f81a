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
#include "diag/cmd/where.h"
#include "diag/core/doctor/doctor.h"
#include "diag/core/why/lookup.h"
#include "diag/core/why/member.h"
#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/route.h"
#include "diag/os/why/lookup.h"
#include "diag/os/why/pod.h"

#define REPORT_SIZE (16u << 10)
#define DOCTOR_MS   1600

/* The plugin decides which of them are safe to run. */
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

static void tell(struct why *w, struct follow *r)
{
	struct text t = {arena_array(&r->arena, char, REPORT_SIZE), REPORT_SIZE};
	bool denied = false;
	const char *policies = r->flow.flow.protocol
				       ? policies_explain(r->opts, &r->flow, &r->arena, &denied)
				       : "";
	struct findings found;

	if (denied)
		why_unmask(w, &r->arena);
	if (why_needs_doctor(w)) {
		doctor(collect_all_within(DOCTOR_MS, &r->arena), false, &r->arena, &found);
		why_add_findings(w, &found, &r->arena);
	}
	why_report(w, &t);
	if (!r->next && why_verdict(w)->open)
		r->next = why_verdict(w)->next;
	printf("%s%s", t.buf, policies);
	if (tags_node())
		tag_commands(w, &r->arena);
	if (r->far)
		printf("story%s%s%s%s%s%s%s\n", tags_node() ? " tagged" : "",
		       w->result == HOP_UNKNOWN || why_verdict(w)->open ? " open" : "",
		       w->blind ? " blind" : "", why_verdict(w)->judged ? " judged" : "",
		       why_is_unexplained(w) ? " unexplained" : "", r->next ? " next " : "",
		       r->next ? r->next : "");
}

/* ---- the name ---- */

/* The story of the way to an address that DNS has led to. */
static int follow_found(struct names_end ends[2], const struct ip *ip, const char *port, bool udp,
			struct follow *r)
{
	struct kube_ref_word word = {*ip, .udp = udp};

	text_copy(word.port, sizeof(word.port), port);
	memset(&ends[1], 0, offsetof(struct names_end, facts) + 1);
	ends[1].word = word;
	r->story = NULL, r->second = NULL, r->behind = NULL;
	return names_find(r->names, &ends[1], false, &TEXT((char[8]){""})) < 0
		       ? EXIT_UNKNOWN
		       : follow_one(ends, r);
}

/* What a program would be given for B; its name is NULL if there is none. Nodes do not use the
 * cluster's DNS. */
static struct lookup_name name_of(struct names_end ends[2], bool in_pod, struct follow *r)
{
	const struct names_end *to = &ends[1];
	const struct ip internal = names_internal(to);
	const bool v6 = ip_is_set(&ends[0].ip[IPV6]) && !ip_is_set(&ends[0].ip[IPV4]);
	struct lookup_name n = {LOOKUP_OUTSIDE, r->typed, r->typed && ends[0].node[0],
				.policy = names_dns_policy(&ends[0])};

	if (to->outside)
		return n;
	n.kind = to->kube_ref.kind == KUBE_REF_NODE ? LOOKUP_NODE : LOOKUP_SERVICE;
	if ((n.kind == LOOKUP_NODE ? !to->word.port[0] : !in_pod) ||
	    (to->kube_ref.kind == KUBE_REF_POD && (!n.name || !kube_ref_domain(n.name))))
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

/* If the cluster's DNS gets the queries, it is its turn to ask. Else its node must watch. */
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

/* Before anything is sent to a name outside; else after the packets have arrived. */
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
	struct why *story = r->story ? r->story : arena_new(&r->arena, struct why);
	_cleanup_(pod_netns_close) struct pod_netns pod = {.fd = -1};
	const char *alias = names_alias(&ends[1], &r->arena);
	struct kube_ref member, service;
	struct ip found;
	const struct lookup *lookup;
	bool udp = true;
	int code;

	if (!r->story && in_pod && follow_is_elsewhere(&ends[0], &r->arena))
		return where_print(r->opts, from, r->words, r->n_words), EXIT_UNKNOWN;
	if (n.name && in_pod && pod_may_enter())
		pod_find(from, &pod);
	if (n.name && (pod.fd >= 0 || !in_pod))
		lookup_name(&(struct lookup_ask){n.name, pod.fd, space,
						 ip_is_set(&n.meant) ? !ip_is_v4(&n.meant)
								     : in_pod && !ip_is_v4(from),
						 .spares = n.kind == LOOKUP_OUTSIDE &&
							   strcmp(n.policy, "Default") == 0,
						 .all = n.kind == LOOKUP_OUTSIDE ||
							text_number(word.port) == 53,
						 .any = !space && (n.kind == LOOKUP_OUTSIDE ||
								   !in_pod || n.policy[0])},
			    &facts);
	if (r->raw)
		fputs(facts.buf, stdout);
	lookup = lookup_parse(facts.buf, &r->arena);
	if (lookup_is_unknown(lookup) && !names_is_service(&ends[1]) &&
	    kube_ref_member(n.name, ends[0].kube_ref.space, &member, &service))
		n.member = member_explain(names_member(r->names, &member, &service), &member,
					  &service, &r->arena);
	found = lookup_suspect(lookup, &udp);
	if (ip_is_set(&found)) {
		follow_found(ends, &found, "53", udp, r);
		n.path = r->story;
		n.by_service = n.path && names_is_service(&ends[1]);
		if (n.by_service)
			r->next = next_path(&n, &found, udp, word.port, r);
	}
	found = lookup_stranger(lookup, &n.meant);
	if (ip_is_set(&found) && text_number(word.port)) {
		const struct review_flow flow = r->flow;

		follow_found(ends, &found, word.port, word.udp, r);
		n.path = r->story, r->flow = flow;
	}
	story->head = story->head ? story->head : alias;
	found = lookup_judge(lookup, &n, story);
	if (n.name && !pod_may_enter())
		story->blind = "its hosts file and its resolv.conf";
	r->story = r->raw ? NULL : story;
	if (n.kind != LOOKUP_OUTSIDE || !ip_is_set(&found))
		return follow_exit(story);
	code = follow_found(ends, &found, word.port, word.udp, r);
	if (r->story)
		r->story->head =
			arena_printf(&r->arena, "%s%s%s. %s", alias ? alias : "", alias ? "\n" : "",
				     story->hops[0].text, r->story->head);
	return code;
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
	if (ends[1].alias[0]) /* programs ask for the Service's own name */
		ends[1].outside = false, r->typed = NULL;
	/* A doubt about the answer does not hide that a name which was typed is not found. */
	if (r->story && (goes_on || ends[1].alias[0]) &&
	    (code == EXIT_ARRIVES || (code == EXIT_UNKNOWN && r->typed && !ends[1].word.udp &&
				      why_verdict(r->story)->judged)))
		code = look_up(ends, r);
	if (code == EXIT_ARRIVES && r->story && proxy) {
		why_add_proxy(r->story, proxy, host, &r->arena);
		code = EXIT_UNKNOWN;
	}
	if (r->story && for_pings)
		r->story->caveat = arena_printf(
			&r->arena,
			"That is an address of the Service %s/%s. It answers only on its ports, "
			"and not to pings, so its first port is asked",
			for_pings->space, for_pings->name);
	if (r->story)
		tell(r->story, r);
	return code;
}

/* ---- the command line ---- */

static int help(void)
{
	puts("Usage: loden why [A] B[:PORT[/udp]] [--facts] [--kubeconfig-file FILE]\n"
	     "Why can these two not talk? Sends packets from A to B, watches them, and says where\n"
	     "they end and what to do. Without A it is this node. It sends pings; with PORT, TCP;\n"
	     "with PORT/udp, DNS queries. On the usual ports of HTTP and TLS it also makes one "
	     "request.\n"
	     "A and B are addresses, or names in the cluster:\n"
	     "  web-7d9f, shop/web-7d9f          a pod; the namespace is \"default\" if none is "
	     "given\n"
	     "  node-1                           a node\n"
	     "  shop/cart:80, cart.shop          B can be a Service: which of its endpoints "
	     "answer?\n"
	     "  www.example.org:443              B can be a name outside. Each name is looked up "
	     "as A would\n"
	     "  pod/NAME, node/NAME, svc/NAME    if a name means several things\n"
	     "With PORT, A can be a client outside of the cluster. Then this node seems to "
	     "receive\n"
	     "its packets, as those for a NodePort, a hostPort or a load balancer.\n"
	     "Names are looked up in the Kubernetes API, as the agent logs in there.\n"
	     "--facts prints what was read and seen. --run-dir or --instance chooses an agent.\n"
	     "kubectl loden why watches both nodes. On B's it runs --watch, which watches until\n"
	     "its input ends. On A's it runs --far, which sends, and reads what that has seen;\n"
	     "--typed=B at the end says how the user has written B.\n"
	     "Exit code: 0 packets arrive, 1 they do not, 2 wrong usage, 3 not known.");
	return 0;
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
		if (code == EXIT_ENDS && ends[1].outside)
			fputs(complaint, stdout);
	}
	if (code == EXIT_UNKNOWN && r->story && n == 2 && !r->far && !collect_sees_node()) {
		puts("\nThe agent's pod cannot look into other "
		     "pods. This can, where kubectl works:");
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
	r.far = opts_take(&argc, argv, "far");
	if (argc > 1 && text_begins(argv[argc - 1], "--typed="))
		typed = argv[--argc] + strlen("--typed=");
	opts_flags_first(argc, argv);
	if (opts_parse(argc, argv, &o, &err) < 0)
		return follow_usage(err.text, NULL);
	if (o.help)
		return help();
	n = argc - o.n_read;
	if (n > 2)
		return follow_usage("this is one address too many: ", argv[o.n_read + 2]);
	for (int i = 0; i < n; i++) {
		struct kube_ref_word *w = &ends[2 - n + i].word;

		if (kube_ref_read(argv[o.n_read + i], w, &err) < 0)
			return follow_usage(err.text, NULL);
		/* NodeLocal DNSCache listens in 169.254.0.0/16. */
		if (ip_is_set(&w->ip) && !ip_is_global_unicast(&w->ip) &&
		    !(ip_is_v4(&w->ip) && ip_is_link_local(&w->ip)) &&
		    !(i == n - 1 && ip_is_loopback(&w->ip)))
			return follow_usage(
				"this is no address of one pod or machine, and multicast is not "
				"followed: ",
				argv[o.n_read + i]);
	}
	if (geteuid() != 0) {
		fputs("loden why: this needs root. Try: sudo loden why\n", stderr);
		return EXIT_UNKNOWN;
	}
	if (n == 0)
		return follow_usage("give the address or the name that cannot be reached", NULL);
	if (ends[0].word.port[0])
		return follow_usage("a port belongs to the second address, not to the first", NULL);
	typed = typed ? typed : argv[argc - 1];
	text_add(&TEXT(host), "%.*s", (int)strcspn(typed, ":"), typed);
	r.typed = ip_is_set(&ends[1].word.ip) || strchr(host, '/') ? NULL : host;
	target_choose(&o);
	r.opts = &o;
	r.words = argv + o.n_read;
	r.n_words = n;
	return find_and_follow(ends, &r);
}
