/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/suggest.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/flow_input.h"
#include "diag/cmd/policies.h"
#include "diag/cmd/suggesting.h"
#include "diag/cmd/tags.h"
#include "diag/cmd/target.h"
#include "diag/core/suggest/drops.h"
#include "diag/os/doctor/dns_cache.h"
#include "diag/os/node/pod_network.h"
#include "diag/wire/suggested.h"

#define EXIT_CANNOT 2
#define OUTPUT_SIZE (8u << 20) /* only the pages that are written use memory */

struct asked {
	struct arena *a;
	struct opts o;
	struct flow_query query;
	bool json;
	struct flow_history history;
	struct suggest_cluster cluster;
	struct ip dns_cache[DNS_CACHE_ADDRESSES_MAX];
	struct policies policies;
	struct templates templates;
};

static int ask_cluster(const struct opts *o, struct asked *all, struct err *err)
{
	struct suggest_cluster *c = &all->cluster;
	struct kube_ask *ask = NULL;
	int r;

	if (!cidr_is_set(&pod_network()->of[IPV4].network) &&
	    !cidr_is_set(&pod_network()->of[IPV6].network))
		return err_set(
			err, -ENODATA,
			"this agent does not know the pod network. See: kubectl loden status");
	c->n_dns_cache = dns_cache_addresses(all->dns_cache);
	c->dns_cache = all->dns_cache;
	r = kube_ask_new(o, &ask, err) ?: suggesting_ask_nodes(ask, c, all->a, err);
	r = r ?: suggesting_ask_api_servers(ask, c, all->a, err);
	kube_ask_free(ask);
	r = r ?: policies_load(&all->policies, o, err);
	c->store = &all->policies.store;
	c->services = all->policies.services;
	c->n_services = all->policies.n_services;
	return r;
}

static int explain_overflow(const struct suggestion *s, struct err *err)
{
	return err_set(err, -E2BIG,
		       "no policies are printed, because some ports had more peers than the flow "
		       "history keeps. To allow a range of addresses there, add --ranges. The "
		       "ports: %s",
		       TEXT_ESCAPED(s->overflowed_ports));
}

static int print(const struct suggestion *s, bool json, struct err *err)
{
	static char buf[OUTPUT_SIZE];
	struct text out = TEXT(buf);

	(json ? suggested_json : suggested_yaml)(s, &out);
	if (out.cut)
		return err_set(err, -E2BIG,
			       "the policies exceed %u MiB. Choose a shorter time with --since",
			       OUTPUT_SIZE >> 20);
	fputs(buf, stdout);
	out = TEXT(buf);
	suggested_notes(s, &out);
	fputs(buf, stderr);
	return 0;
}

/* Reads the flags that suggest-policies and allow-drops share, the flow history on standard input,
 * and the cluster's objects. */
static int load(int argc, char *argv[], struct flow_query_flags *flags, struct asked *all,
		struct err *err)
{
	const char *namespace = flags->namespace = opts_take_value(&argc, argv, "namespace");
	const struct view_filter whole_namespace = {.namespace = namespace};
	struct combine c = {.a = all->a, .filter = &whole_namespace, .keeps_context = true};
	int r;

	flags->since = opts_take_value(&argc, argv, "since");
	all->json = opts_take(&argc, argv, "json");
	all->cluster.allows_internet = opts_take(&argc, argv, "internet");
	all->cluster.allows_ranges = opts_take(&argc, argv, "ranges");
	r = opts_parse_command(argc, argv, NULL, &all->o, err)
		    ?: flow_query_parse(flags, (uint32_t)time(NULL), all->a, &all->query, err);
	if (r < 0)
		return r;
	if (!namespace || !*namespace)
		return err_set(err, -EINVAL, "name the namespace with -n NAMESPACE");
	target_choose(&all->o);
	c.since_s = all->query.since_s;
	c.keeps_pods = flags->from || flags->to;
	r = flow_input_read(stdin, &c, &all->history, err) ?: flow_query_check(&all->history, err);
	all->templates = (struct templates){all->a, arena_printf(all->a, "%s\n", namespace)};
	all->cluster.templates = &all->templates;
	r = r ?: ask_cluster(&all->o, all, err);
	return r ?: policies_load_templates(&all->templates, &all->history, &all->o, err);
}

static int run_suggest(int argc, char *argv[], struct asked *all, struct err *err)
{
	struct flow_query_flags flags = {0};
	const struct suggestion *s;
	const int r = load(argc, argv, &flags, all, err);

	if (r != 0)
		return r;
	s = suggest(&all->history, &all->cluster, flags.namespace, all->a);
	if (!s)
		return err_set(err, -ENOENT,
			       "the flow history has no workload in the namespace \"%s\". "
			       "See: kubectl loden flows -A",
			       TEXT_ESCAPED(flags.namespace));
	return s->overflowed_ports ? explain_overflow(s, err) : print(s, all->json, err);
}

/* ---- policy allow ---- */

static int find_service(const struct suggest_cluster *c, struct view_end *end, struct err *err)
{
	if (end->by != VIEW_SERVICE)
		return 0;
	for (const struct netpol_service *s = c->services; s < c->services + c->n_services; s++) {
		if (s->selector[0] && strcmp(s->name, end->name) == 0 &&
		    strcmp(s->namespace, end->namespace) == 0)
			end->selector = s->selector;
	}
	return end->selector ? 0 : flow_query_no_service(end, err);
}

#define MORE_ARE_MANAGED 1

/* Fetches the policies that `s` extends, because the store does not have their metadata. If another
 * program manages some of these policies, this function adds them to *managed, and returns
 * MORE_ARE_MANAGED. */
static int ask_existing(struct asked *all, struct suggestion *s, const char **managed,
			struct err *err)
{
	const char *managed_before = *managed;
	struct kube_ask *ask = NULL;
	int r = kube_ask_new(&all->o, &ask, err);

	for (size_t i = 0; r == 0 && i < s->n_policies; i++) {
		struct suggestion_policy *p = &s->policies[i];

		if (!p->extends)
			continue;
		r = kube_ask_policy(ask, s->namespace, p->name, all->a, &p->existing, err);
		if (r == 0 && !suggested_can_extend(p->existing))
			r = err_set(err, -EAGAIN,
				    "cannot read the NetworkPolicy %s, which may just have been "
				    "deleted. Try again",
				    p->name);
		if (r == 0 && suggested_is_managed(p->existing))
			*managed = arena_printf(all->a, "%s%s\n", *managed, p->name);
	}
	kube_ask_free(ask);
	return r == 0 && *managed != managed_before ? MORE_ARE_MANAGED : r;
}

static int explain_no_rules(const struct suggestion *s, struct err *err)
{
	const struct suggestion_notes *left_out = &s->notes[SUGGESTION_LEFT_OUT];

	if (left_out->n)
		return err_set(err, -ENOENT, "no chosen drop gets a rule. The first is %s",
			       TEXT_ESCAPED(left_out->v[0]));
	return err_set(err, -ENOENT,
		       "no recorded drop matches in the namespace %s. Choose another with -n, or "
		       "see: kubectl loden flows --dropped",
		       TEXT_VALUE(s->namespace));
}

static int run_allow(int argc, char *argv[], struct asked *all, struct err *err)
{
	struct view_filter *chosen = &all->query.filter;
	struct flow_query_flags flags = {0};
	const char *managed = "";
	struct suggestion *s;
	int r;

	flags.from = opts_take_value(&argc, argv, "from");
	flags.to = opts_take_value(&argc, argv, "to");
	flags.port = opts_take_value(&argc, argv, "port");
	r = load(argc, argv, &flags, all, err) ?: find_service(&all->cluster, &chosen->from, err);
	r = r ?: find_service(&all->cluster, &chosen->to, err);
	if (r != 0)
		return r;
	do {
		s = drops_allow(&all->history, &all->cluster, chosen, managed, all->a);
		if (s->overflowed_ports)
			return explain_overflow(s, err);
		r = s->n_policies ? ask_existing(all, s, &managed, err) : explain_no_rules(s, err);
	} while (r == MORE_ARE_MANAGED);
	return r ?: print(s, all->json, err);
}

/* ---- the commands ---- */

typedef int run_fn(int argc, char *argv[], struct asked *all, struct err *err);

static int run_main(int argc, char *argv[], run_fn *run)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct asked all = {&a, .policies.profiles = true};
	struct err err;
	int r;

	if (tags_node())
		puts("@begin");
	r = run(argc, argv, &all, &err);
	if (r == 0 && tags_node())
		puts("@end");
	if (r != 0)
		fprintf(stderr, "%s\n", err.text);
	policies_fini(&all.policies);
	templates_fini(&all.templates);
	return r != 0 ? EXIT_CANNOT : 0;
}

int suggest_main(int argc, char *argv[])
{
	return run_main(argc, argv, run_suggest);
}

int suggest_allow_main(int argc, char *argv[])
{
	return run_main(argc, argv, run_allow);
}
