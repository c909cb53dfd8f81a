/* SPDX-License-Identifier: Apache-2.0 */
#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "agent/fast/impl.h"
#include "base/log.h"

static bool is_asked_for(const struct opts *o)
{
	return o->fast_path || (o->fast_path_external && !opts_is_given(o, "fast-path"));
}

struct fast_agent *fast_agent_new(const struct opts *o)
{
	struct fast_agent *f = is_asked_for(o) ? MUST(calloc(1, sizeof(*f))) : NULL;

	if (!f)
		return NULL;
	if (programs_load(&f->programs, &f->load_problem) < 0) {
		log_warn("fast.impossible", "why=\"%s\"", f->load_problem.text);
		return f;
	}
	f->programs.table->busy = (uint32_t)o->fast_path_packets;
	f->grants = MUST(calloc(1, sizeof(*f->grants)));
	f->rules = LINKS_ALL;
	err_set(&f->rule, 0, "the node's network is not set up yet");
	return f;
}

bool fast_agent_is_loaded(const struct fast_agent *f)
{
	return f && f->programs.table;
}

void fast_agent_start(struct fast_agent *f, struct loop *loop, struct planner *pl)
{
	if (!f)
		return;
	f->loop = loop;
	f->planner = pl;
}

void fast_agent_free(struct fast_agent *f)
{
	if (!f)
		return;
	if (f->has_node) {
		fast_flows_stop(f);
		rules_stop(f);
		attach_stop(f);
	}
	programs_close(&f->programs);
	free(f->grants);
	free(f);
}

void fast_agent_follow(struct fast_agent *f, struct os *os)
{
	struct fast_node node;

	if (!fast_agent_is_loaded(f) || planner_phase(f->planner) != PHASE_RUN)
		return;
	node = links_node(planner_config(f->planner), planner_config_of(f->planner, LINK_WIREGUARD),
			  planner_own(f->planner), kernel_devmap(os));
	if (f->has_node && links_node_eq(&node, &f->grants->node))
		return;
	f->grants->node = node;
	if (!f->has_node) {
		f->has_node = true;
		attach_start(f);
		rules_start(f);
		fast_flows_start(f);
	}
	attach_choose(f);
	attach_check_in(f, 0);
	f->rules_changed = true;
}

void fast_agent_doubt(struct fast_agent *f)
{
	if (fast_agent_is_loaded(f))
		fast_table_end_permits(f->programs.table);
}

void fast_agent_new_rules(struct fast_agent *f)
{
	fast_agent_doubt(f);
	if (f && f->has_node)
		rules_read_soon(f);
}

/* ---- for people ---- */

void fast_agent_status(const struct fast_agent *f, struct fast_status *ret)
{
	struct text problem = TEXT(ret->problem);

	*ret = (struct fast_status){.asked = f, .on = f && f->choice.on};
	if (!f)
		return;
	if (!f->programs.table)
		text_add(&problem, "%s", f->load_problem.text);
	else if (f->look_problem.text[0])
		text_add(&problem, "%s", f->look_problem.text);
	else if (f->choice.watched_bridge)
		text_add(&problem, "%s has a qdisc or a program, which must see every packet",
			 TEXT_ESCAPED(f->choice.watched_bridge->name));
	else
		text_add(&problem, "%s", f->rule.text);
	if (!f->has_node)
		return;
	memcpy(ret->n_answers, f->n_answers, sizeof(ret->n_answers));
	links_status(f->inventory.links, f->inventory.n_links, ret);
	grants_status(f->grants, f->programs.table, loop_now_ms(f->loop), ret);
}

static void print_ip(const uint32_t words_be[4], FILE *out)
{
	const struct ip ip = fast_ip(words_be);

	fprintf(out, "%s ", ip_format(&ip, (char[IP_STRLEN]){0}));
}

void fast_agent_tell(const struct fast_agent *f, FILE *out)
{
	if (!fast_agent_is_loaded(f))
		return;
	fprintf(out, "%u %u %u\n", f->programs.ids[PROGRAMS_ENTER],
		f->programs.ids[PROGRAMS_ENTER_UPLINK], f->programs.ids[PROGRAMS_LEAVE]);
	for (size_t i = 0; i < f->grants->n_places; i++) {
		const struct fast_direction *d;
		uint64_t n_packets;

		if (!grants_is_fast(f->grants, i, f->programs.table, loop_now_ms(f->loop),
				    &n_packets))
			continue;
		d = &f->programs.table->directions[2 * (size_t)f->grants->flows[i].slot];
		print_ip(d->key.from_be, out);
		print_ip(d->key.to_be, out);
		print_ip(d->to.to_be, out);
		fprintf(out, "%u %u %llu\n", d->to.protocol, be16toh(d->to.to_port_be),
			(unsigned long long)n_packets);
	}
}

bool fast_agent_next_flow(FILE *told, struct fast_agent_flow *ret)
{
	char line[200], from[IP_STRLEN], asked[IP_STRLEN], to[IP_STRLEN];

	while (fgets(line, sizeof(line), told)) {
		if (sscanf(line, "%45s %45s %45s %hhu %hu %llu", from, asked, to,
			   &ret->flow.protocol, &ret->flow.port, &ret->n_packets) == 6 &&
		    ip_parse(from, &ret->flow.from) && ip_parse(asked, &ret->asked) &&
		    ip_parse(to, &ret->flow.to))
			return true;
	}
	return false;
}
