/* SPDX-License-Identifier: Apache-2.0 */
/* What lies between the point where a packet was last seen and the next one. */
#include <string.h>

#include "diag/core/why/between.h"

/* One of the facts "between/PLACE/SIDE/NAME". */
struct obstacle {
	const char *text, *remedy;
	bool proven; /* no packet passes it */
};

static struct obstacle of_port(struct walk *w, const char *port, const struct fact *f)
{
	const char *sh = walk_shell(w, port),
		   *show = WALK_TEXT(w, "bridge -d link show dev %s", sh);
	const char *state = walk_after(w, f, "held");

	if (state[0])
		return (struct obstacle){
			WALK_TEXT(w, "the port %s does not forward: its STP state is %s", port,
				  state),
			WALK_TEXT(w,
				  "# the pods' bridge needs no STP:\n"
				  "ip link set dev %s type bridge stp_state 0\n"
				  "bridge link set dev %s state 3",
				  walk_shell(w, w->bridge), sh),
			true};
	if (fact_has(f, "mtu"))
		return (struct obstacle){w->large_bytes > fact_number(f, "mtu")
						 ? WALK_TEXT(w, "the port %s with the MTU %u", port,
							     (unsigned)fact_number(f, "mtu"))
						 : NULL,
					 show};
	if (fact_has(f, "isolated"))
		return (struct obstacle){w->to_place == PLACE_POD
						 ? WALK_TEXT(w, "the isolated port %s", port)
						 : NULL,
					 "bridge -d link"};
	return (struct obstacle){WALK_TEXT(w,
					   fact_has(f, "locked")
						   ? "the locked port %s"
						   : "the port %s, which gets no broadcasts",
					   port),
				 show};
}

/* Why the kernel does not answer ARP for an address that it has: net/ipv4/arp.c, arp_process(). */
static struct obstacle of_answers(struct walk *w, const struct sighting *s, const char *link,
				  const struct fact *f)
{
	const unsigned ignore = (unsigned)fact_number(f, "arp_ignore");
	const char *name = ignore ? "arp_ignore" : "arp_filter";
	const char *of = fact_has(f, "all") ? "all" : link;

	if (fact_has(f, "noarp"))
		return (struct obstacle){
			WALK_TEXT(w, "ARP is turned off on %s", link),
			WALK_TEXT(w, "ip link set dev %s arp on", walk_shell(w, link)), true};
	if (ignore == 1 && fact_says(&s->fact, "local", link))
		return (struct obstacle){0};
	return (struct obstacle){
		WALK_TEXT(w, "net.ipv4.conf.%s.%s is %u", of, name, MAX(ignore, 1u)),
		WALK_TEXT(w, "sysctl -w net/ipv4/conf/%s/%s=0", walk_shell(w, of), name),
		ignore == 8 || (ignore && ignore < 3 && !fact_says(&s->fact, "local", link))};
}

static struct obstacle of_link(struct walk *w, const char *side, const char *link,
			       const struct fact *f)
{
	const char *kind = walk_nth(w, f, 1), *program = walk_after(w, f, "program");

	if (fact_has(f, "vlans"))
		return (struct obstacle){WALK_TEXT(w, "the VLAN filter of %s", link),
					 "bridge vlan"};
	if (fact_has(f, "xdp"))
		return (struct obstacle){WALK_TEXT(w, "the XDP program %s on %s", kind, link),
					 WALK_TEXT(w, "ip link show dev %s", walk_shell(w, link))};
	if (fact_has(f, "tcx"))
		return (struct obstacle){
			WALK_TEXT(w, "the tcx program %s on %s", program[0] ? program : kind, link),
			WALK_TEXT(w, "bpftool net show dev %s", walk_shell(w, link))};
	if (fact_has(f, "cgroup"))
		return (struct obstacle){
			WALK_TEXT(w, "the cgroup program %s", program[0] ? program : kind),
			"bpftool cgroup tree"};
	if (fact_has(f, "queue"))
		return (struct obstacle){
			WALK_TEXT(w, "the tc queue %s on %s (%u dropped so far)", kind, link,
				  (unsigned)fact_number(f, "dropped")),
			WALK_TEXT(w, "tc -s qdisc show dev %s", walk_shell(w, link))};
	return (struct obstacle){WALK_TEXT(w, "the tc filter %s%s%s on %s", kind,
					   program[0] ? " " : "", program, link),
				 WALK_TEXT(w, "tc -s filter show dev %s %s", walk_shell(w, link),
					   strcmp(side, "in") == 0 ? "ingress" : "egress")};
}

static struct obstacle describe(struct walk *w, const struct sighting *s, const char *side,
				const char *name, const struct fact *f)
{
	if (strcmp(side, "ipsec") == 0)
		return (struct obstacle){
			WALK_TEXT(w, "the IPsec policy \"%s\" that %s", name, f->value),
			"ip xfrm policy"};
	if (strcmp(side, "arp") == 0)
		return (struct obstacle){
			WALK_TEXT(w, "the table arp %s %s", name, walk_where(w, s->node, s->place)),
			"nft list ruleset arp"};
	if (strcmp(side, "port") == 0)
		return of_port(w, name, f);
	return strcmp(side, "answers") == 0 ? of_answers(w, s, name, f) : of_link(w, side, name, f);
}

/* What is proven stands first. */
static void add_obstacle(struct obstacle t, struct kube_objects *ret)
{
	struct text said, remedy;

	if (t.proven && !ret->proven)
		*ret = (struct kube_objects){.proven = true};
	said = TEXT_MORE(ret->said), remedy = TEXT_MORE(ret->remedy);
	if (!t.text || strstr(ret->said, t.text))
		return;
	text_add(&said, "%s%s",
		 !said.len							 ? ""
		 : ret->proven && !t.proven && !strstr(ret->said, ". There is ") ? ". There is "
										 : "; ",
		 t.text);
	if (!strstr(ret->remedy, t.remedy))
		text_add(&remedy, "%s%s",
			 remedy.len ? "\n"
			 : t.proven || text_begins(t.remedy, "sysctl") || t.remedy[0] == '#'
				 ? ""
				 : "# to see it:\n",
			 t.remedy);
}

void between_add_obstacles(struct walk *w, const struct sighting *s, const char *side,
			   const char *link, struct kube_objects *ret)
{
	const char *list = WALK_TEXT(w, "between/%s/%s/", s->place, side);
	char name[WALK_WORD_SIZE];
	struct fact f;

	for (const char *at = s->node->facts; facts_next(&at, list, &f);) {
		struct obstacle t;

		text_add(&TEXT(name), "%.*s", (int)strcspn(f.name + strlen(list), "/"),
			 f.name + strlen(list));
		if ((link && strcmp(link, name) != 0) ||
		    (fact_has(&f, "unmet") && walk_is_on(s, "pod")) ||
		    (fact_has(&f, "tcx") && walk_has(s->node, "way/fast", walk_nth(w, &f, 1))))
			continue;
		t = describe(w, s, side, name, &f);
		t.proven &= link != NULL;
		add_obstacle(t, ret);
		ret->at_socket |= strcmp(side, "cgroup") == 0;
	}
}

void between_add_bridge(struct walk *w, struct walk *node, const char *port,
			struct kube_objects *ret)
{
	const struct sighting s = {node, "node"};

	between_add_obstacles(w, &s, "port", port, ret);
	between_add_obstacles(w, &s, "bridge", node->bridge, ret);
}

const char *between_port_of(struct walk *w, struct walk *node, const char *address)
{
	struct fact f;

	return walk_fact(node, strcmp(address, node->from) == 0 ? "port/from" : "port/to", &f) &&
			       (strcmp(address, node->from) == 0 || strcmp(address, node->to) == 0)
		       ? arena_strdup(w->a, f.value)
		       : NULL;
}

const char *between_before_links(struct walk *w, struct walk *node)
{
	struct kube_objects found = {0};

	between_add_obstacles(w, &(struct sighting){node, "node"}, "before", NULL, &found);
	return arena_strdup(w->a, found.said);
}

const char *between_unmet_program(struct walk *w)
{
	struct fact f;

	for (const char *at = w->facts; facts_next(&at, "between/pod/cgroup/", &f);) {
		if (fact_has(&f, "unmet"))
			return of_link(w, "cgroup", "", &f).text;
	}
	return NULL;
}

/* Without the trace nothing says which queue has got them. */
static void add_queues(struct walk *w, struct kube_objects *ret)
{
	const char *list = WALK_TEXT(w, "counted/%s/queued/", w->last.place);
	struct fact f;

	for (const char *at = w->last.node->facts; !ret->proven && facts_next(&at, list, &f);) {
		if (text_number(f.value) >= w->n_lost)
			add_obstacle(
				(struct obstacle){
					WALK_TEXT(w,
						  "the netfilter queue %s (%s packets meanwhile)",
						  f.name + strlen(list), f.value),
					"cat /proc/net/netfilter/nfnetlink_queue"},
				ret);
	}
}

void between_find_obstacles(struct walk *w, struct kube_objects *ret)
{
	const struct sighting *s = &w->last;
	const bool blind = !walk_is(s->node, WALK_TEXT(w, "traced/%s", s->place), "yes");
	const struct sighting node = {s->node, "node"};
	const char *in = walk_after(w, &s->fact, "in"), *out = walk_after(w, &s->fact, "out");
	struct fact port;

	between_add_causes(w, ret);

	if (walk_is_at(s, "in") && fact_says(&s->fact, "on", s->node->bridge))
		between_add_bridge(w, s->node, s->link, ret);
	if (walk_is_on(s, "node") &&
	    ((walk_is_at(s, "out") && strcmp(s->link, s->node->bridge) == 0) ||
	     (walk_is_at(s, WALK_ROUTING) && w->to_place == PLACE_POD)))
		between_add_bridge(w, s->node,
				   between_port_of(w, s->node, walk_after(w, &s->fact, "to")), ret);
	if (walk_is_at(s, "in"))
		between_add_obstacles(w, s, "in", s->link, ret);
	/* A bridge calls the hook before its own link gets the packet. */
	if (walk_is_at(s, "prerouting-end") && strcmp(in, s->node->bridge) == 0)
		between_add_obstacles(w, s, "in", in, ret);
	if (walk_is_at(s, "postrouting-end") && strcmp(out, s->node->bridge) != 0)
		between_add_obstacles(w, s, "out", out, ret);
	else if (walk_is_at(s, "postrouting-end\nout") ||
		 (walk_is_at(s, "in") && (blind || !s->hooked)))
		between_add_obstacles(w, s, "out", NULL, ret);
	if (walk_is_at(s, "out") && !walk_is_on(s, "node"))
		between_add_obstacles(w, &node, "before", NULL, ret);
	/* A pod keeps its packets while its ARP gets no answer. */
	if (walk_is_at(s, "postrouting-end") && walk_is_on(s, "pod") &&
	    walk_fact(w, "port/from", &port))
		between_add_obstacles(w, &node, "in", port.value, ret);
	if (walk_is_at(s, "postrouting-end") && !ret->said[0])
		between_add_obstacles(w, &node, "arp", NULL, ret);
	if (!walk_is_at(s, WALK_HOOKS "\nin") || blind)
		between_add_obstacles(w, s, "ipsec", NULL, ret);
	if (walk_is_at(s, "input-end") && !s->wrapped)
		between_add_obstacles(w, s, "cgroup", "in", ret);
	if (walk_is_at(s, "postrouting-end") && !s->wrapped && !in[0] &&
	    (!walk_is_on(s, "node") || w->from_place == PLACE_NODE))
		between_add_obstacles(w, s, "cgroup", "out", ret);
	add_queues(w, ret);
}

bool between_end(struct walk *w, const char *what, const struct sighting *s, const char *seen,
		 const struct kube_objects *found)
{
	walk_end(w, what, walk_there(w, s->node, s->place, found->remedy), "%s. %s: %s", seen,
		 found->proven ? "The cause" : "What lies there", found->said);
	return !found->proven && walk_leave_open(w, NULL);
}
