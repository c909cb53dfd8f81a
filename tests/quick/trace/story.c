/* SPDX-License-Identifier: Apache-2.0 */
#include "story.h"
#include "conf.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "core/change/change.h"
#include "core/change/derived.h"
#include "offer_copy.h"

/* ---- life ---- */

void story_init(struct story *s, FILE *out)
{
	*s = (struct story){.out = out};
	s->conf = (struct planner_conf){
		.seed = 1,
		.masq = {true, true},
		.forward_rules = true,
		.bridge = true,
		.bridge_name = "cni0",
		.spread_threshold = 256,
		.audit_ms = 30000,
		.audit_scales = true,
	};
	sim_init(&s->kernel);
}

void story_fini(struct story *s)
{
	if (s->running)
		rig_fini(&s->rig);
	sim_fini(&s->kernel);
}

static void start(struct story *s)
{
	struct uplink uplink = s->rig.uplink;
	struct cidr subnet = s->rig.subnet, subnet6 = s->rig.subnet6;
	const struct ifaces *ifaces = s->rig.ifaces;

	rig_init(&s->rig, &s->conf, &s->kernel);
	s->rig.ifaces = ifaces;
	s->rig.uplink = uplink;
	s->rig.subnet = subnet;
	s->rig.subnet6 = subnet6;
	s->rig.hooks = story_hooks(s);
	s->rig.shows_own = s->conf.probes;
	s->n_addrs = 0;
	s->rig.now_ms = 1000;
	s->running = true;
}

/* ---- the words ---- */

void story_join(const struct words *w, size_t i, char *buf, size_t size)
{
	struct text t = {.buf = buf, .size_bytes = size};

	buf[0] = '\0';
	for (; i < w->n; i++)
		text_add(&t, "%s%s", t.len ? " " : "", w->word[i]);
}

static const char *do_agent(struct story *s, const struct words *w)
{
	const char *instance = words_after(w, "instance");

	if (words_has(w, "no-bridge"))
		s->conf.bridge = false;
	if (words_has(w, "no-masq"))
		s->conf.masq[IPV4] = s->conf.masq[IPV6] = false;
	if (words_has(w, "exempt"))
		s->conf.n_no_masq = cidr_parse(words_after(w, "exempt"), s->conf.no_masq);
	if (words_has(w, "no-forward"))
		s->conf.forward_rules = false;
	if (words_has(w, "blackhole"))
		s->conf.blackhole_route = true;
	if (words_has(w, "vxlan-guard"))
		s->conf.vxlan_guard = true;
	s->conf.probes = words_has(w, "changes");
	s->conf.allow_commands = words_has(w, "allow-extension");
	s->conf.spread_threshold = words_number(w, "scopes-above", s->conf.spread_threshold);
	s->conf.source_ports.n = (uint16_t)words_number(w, "source-ports", 0);
	text_copy(s->conf.instance, sizeof(s->conf.instance), instance ? instance : "");
	return s->running ? "the agent runs already" : NULL;
}

/* network CIDR [vni N] … */
static bool take_config(const struct words *w, struct netconf *ret)
{
	struct netconf net = netconf_defaults();
	char complaints[400];

	backend_choose(&net, words_backend(w));
	text_copy(net.backend_text, sizeof(net.backend_text), backend_name(net.backend));
	net.backend_unnamed = words_has(w, "unnamed");
	net.enabled[IPV6] = words_has(w, "network6");
	net.enabled[IPV4] = words_has(w, "network");
	net.given = words_has(w, "kube");
	net.ipv6_from_ipv4 = words_has(w, "from-ipv4");
	if (net.enabled[IPV4] && !cidr_parse(words_after(w, "network"), &net.network[IPV4]))
		return false;
	if (net.enabled[IPV6] && !cidr_parse(words_after(w, "network6"), &net.network[IPV6]))
		return false;
	if (net.backend == BACKEND_VXLAN) {
		conf_set(&net, "VNI", words_number(w, "vni", 1));
		conf_set(&net, "Port", words_number(w, "port", 0));
		conf_set(&net, "MTU", words_number(w, "mtu", 0));
		conf_set(&net, "Learning", words_has(w, "learning"));
		conf_set(&net, "DirectRouting", words_has(w, "direct"));
	}
	if (net.backend == BACKEND_IPIP)
		conf_set(&net, "DirectRouting", words_has(w, "direct"));
	if (net.backend == BACKEND_UDP && words_has(w, "port"))
		conf_set(&net, "Port", words_number(w, "port", 0));
	for (size_t i = 0; net.backend == BACKEND_EXTENSION && i < COMMAND__COUNT; i++) {
		const char *word = (const char *[]){"pre", "post", "add", "remove"}[i];

		if (words_has(w, word))
			strcpy((char *)net.backend_conf + backend_extension.keys[i].offset, word);
	}
	if (net.backend == BACKEND_WIREGUARD) {
		conf_set(&net, "PersistentKeepaliveInterval", words_number(w, "keepalive", 0));
		if (words_after(w, "relay"))
			ip_parse(words_after(w, "relay"), conf_at(&net, "Relay"));
		if (words_after(w, "mode"))
			conf_set_text(&net, "Mode", words_after(w, "mode"));
	}
	*ret = net;
	return netconf_derive(ret, &TEXT(complaints)) == 0;
}

static const char *do_config(struct story *s, const struct words *w)
{
	struct netconf net;
	char complaints[400];

	if (w->n > 1 && strcmp(w->word[1], "invalid") == 0) {
		story_join(w, 2, complaints, sizeof(complaints));
		rig_feed(&s->rig,
			 (struct event){.type = EVENT_CONFIG, .config = {NULL, complaints}});
		return NULL;
	}
	if (!take_config(w, &net))
		return "config [network CIDR] [network6 CIDR] …, or it is invalid";
	rig_feed(&s->rig, (struct event){.type = EVENT_CONFIG, .config = {&net, NULL}});
	return NULL;
}

static const char *do_own(struct story *s, const struct words *w)
{
	char why[200];
	bool taken = w->n > 1 && strcmp(w->word[1], "taken") == 0;
	bool lost = w->n > 1 && strcmp(w->word[1], "lost") == 0;

	if (taken || lost) {
		story_join(w, 2, why, sizeof(why));
		rig_feed(&s->rig, (struct event){.type = EVENT_OWN,
						 .own = {.state = taken ? OWN_TAKEN : OWN_LOST,
							 .problem = why}});
		return NULL;
	}
	s->rig.subnet6 = (struct cidr){0};
	if (w->n < 2 || !cidr_parse(w->word[1], &s->rig.subnet) ||
	    (words_after(w, "and") && !cidr_parse(words_after(w, "and"), &s->rig.subnet6)))
		return "own CIDR [and CIDR] [node N], own taken WHY, own lost WHY";
	if (!ip_is_v4(&s->rig.subnet.ip)) {
		s->rig.subnet6 = s->rig.subnet;
		s->rig.subnet = (struct cidr){0};
	}
	s->rig.published.node = words_number(w, "node", 0);
	if (s->rig.is_published)
		rig_own(&s->rig);
	return NULL;
}

static const char *do_source(struct story *s, const struct words *w)
{
	char why[200] = "";

	if (w->n < 3)
		return "source up NAME, source down NAME WHY";
	story_join(w, 3, why, sizeof(why));
	rig_feed(&s->rig,
		 (struct event){.type = EVENT_SOURCE,
				.source = {strcmp(w->word[1], "up") == 0, w->word[2], why}});
	return NULL;
}

static const char *do_unreached(struct story *s, const struct words *w)
{
	struct event ev = {.type = EVENT_SOURCE, .source = {false, "etcd", "no connection"}};

	if (w->n != 3 || !ip_parse(w->word[1], &ev.source.unreached))
		return "unreached ADDRESS PORT";
	ev.source.unreached_port = (uint16_t)text_number(w->word[2]);
	rig_feed(&s->rig, ev);
	return NULL;
}

static const char *do_rotate(struct story *s, const struct words *w _unused_)
{
	struct link *links = (struct link *)(void *)s->kernel.of[OBJECT_LINK].items;

	s->kernel.key += 10;
	for (size_t i = 0; i < s->kernel.of[OBJECT_LINK].n; i++)
		links[i].wireguard.keyed = false;
	rig_feed(&s->rig, (struct event){.type = EVENT_KEY});
	return NULL;
}

static const char *do_store(struct story *s, const struct words *w)
{
	if (w->n != 2 && !(w->n == 3 && words_has(w, "node")))
		return "store NUMBER [node]";
	rig_feed(&s->rig, (struct event){.type = EVENT_STORE,
					 .store = {.id = strtoul(w->word[1], NULL, 10),
						   .of_node = w->n == 3}});
	return NULL;
}

static const char *do_bridge(struct story *s, const struct words *w)
{
	if (w->n < 2)
		return "bridge NAME|any [used]";
	rig_feed(&s->rig, (struct event){.type = EVENT_BRIDGE,
					 .bridge = {words_has(w, "any") ? "" : w->word[1],
						    words_has(w, "used")}});
	return NULL;
}

static struct lease *find_peer(struct story *s, const struct lease *key)
{
	for (size_t i = 0; i < s->n_peers; i++) {
		if (lease_cmp(&s->peers[i], key) == 0)
			return &s->peers[i];
	}
	return NULL;
}

static void set_peer(struct story *s, const struct lease *l)
{
	struct lease *p = find_peer(s, l);

	if (!p && s->n_peers < STORY_PEERS_MAX)
		p = &s->peers[s->n_peers++];
	if (p)
		*p = *l;
}

/* What an earlier run left: our own lease, and the peers as a list would have them now. */
static const char *do_disk(struct story *s, const struct words *w)
{
	struct ip given[IPV__COUNT] = {story_ip(w, "given")};
	struct netconf net;
	struct lease own;

	if (!words_lease(w, 1, &own) || !take_config(w, &net))
		return "disk CIDR via ADDRESS mac MAC … network CIDR … [store N] [expired]";
	set_peer(s, &own);
	rig_feed(&s->rig, (struct event){.type = EVENT_SAVED,
					 .saved = {
						 .conf = &net,
						 .leases = s->peers,
						 .n = s->n_peers,
						 .own = &own,
						 .given = given,
						 .expires_s = words_has(w, "expired") ? 0 : 3600,
						 .store_id = words_number(w, "store", 0),
						 .when = "yesterday",
					 }});
	return NULL;
}

static const char *do_peer(struct story *s, const struct words *w)
{
	struct lease l;

	if (!words_lease(w, 1, &l))
		return "peer CIDR via ADDRESS mac MAC";
	set_peer(s, &l);
	return NULL;
}

/* peers 5..9: 10.244.5.0/24 via 192.168.1.5 mac 02:00:00:00:00:05, and so on. */
static const char *do_peers(struct story *s, const struct words *w)
{
	unsigned from, to;

	if (w->n < 2 || sscanf(w->word[1], "%u..%u", &from, &to) != 2)
		return "peers FROM..TO";
	for (unsigned i = from; i <= to; i++) {
		struct lease l = {
			.half[IPV4].subnet = {ip_from_v4(0x0af40000 + (i << 8)), 24},
			.half[IPV4].public_ip = ip_from_v4(0xc0a80100 + i),
			.backend = BACKEND_VXLAN,
			.half[IPV4].mac = {{2, 0, 0, 0, (uint8_t)(i >> 8), (uint8_t)i}},
		};

		set_peer(s, &l);
	}
	return NULL;
}

static const char *do_list(struct story *s, const struct words *w)
{
	rig_list(&s->rig, s->peers, s->n_peers, words_number(w, "malformed", 0));
	return NULL;
}

static const char *do_command(struct story *s, const struct words *w)
{
	struct event ev = {.type = EVENT_COMMAND, .command.data = words_after(w, "data")};
	char why[200];

	if (!s->command_runs)
		return "no command runs";
	story_join(w, 2, why, sizeof(why));
	ev.command.problem = words_has(w, "fails") ? why : NULL;
	s->command_runs = false;
	rig_feed(&s->rig, ev);
	return NULL;
}

static const char *do_put(struct story *s, const struct words *w)
{
	struct offer offer = {0};
	struct lease l;

	if (!words_lease(w, 1, &l))
		return "put CIDR via ADDRESS mac MAC";
	if (words_after(w, "data"))
		text_copy(offer.text, sizeof(offer.text), words_after(w, "data"));
	set_peer(s, &l);
	if (offer.text[0])
		rig_feed(&s->rig, (struct event){.type = EVENT_LEASE_PUT, .put = {&l, &offer}});
	else
		rig_put(&s->rig, &l);
	return NULL;
}

/* gone: the source says so; unpeer: it only no longer stands in the next list. */
static const char *do_gone(struct story *s, const struct words *w)
{
	struct lease l = {0}, *p;

	if (w->n < 2)
		return "gone CIDR|all";
	if (strcmp(w->word[1], "all") == 0) {
		s->n_peers = 0;
		return NULL;
	}
	if (!cidr_parse(w->word[1], &l.half[IPV4].subnet) ||
	    (words_after(w, "and") && !cidr_parse(words_after(w, "and"), &l.half[IPV6].subnet)))
		return "gone CIDR [and CIDR] [node N]";
	if (!ip_is_v4(&l.half[IPV4].subnet.ip)) {
		l.half[IPV6].subnet = l.half[IPV4].subnet;
		l.half[IPV4].subnet = (struct cidr){0};
	}
	l.node = words_number(w, "node", 0);
	p = find_peer(s, &l);
	if (p)
		*p = s->peers[--s->n_peers];
	if (strcmp(w->word[0], "gone") == 0)
		rig_feed(&s->rig, (struct event){.type = EVENT_LEASE_GONE,
						 .gone = {&l, words_has(w, "replaced")}});
	return NULL;
}

/* ---- other hands on the kernel ---- */

static void notice(struct story *s, unsigned kinds, const struct words *w)
{
	struct culprit who = {0};
	bool known = false;

	for (size_t i = 0; i + 2 < w->n; i++) {
		if (strcmp(w->word[i], "by") == 0) {
			known = true;
			who.pid = (uint32_t)strtoul(w->word[i + 1], NULL, 10);
			text_copy(who.comm, sizeof(who.comm), w->word[i + 2]);
			if (w->word[i + 3])
				text_copy(who.unit, sizeof(who.unit), w->word[i + 3]);
		}
	}
	if (s->running && !words_has(w, "quietly"))
		rig_feed(&s->rig,
			 (struct event){.type = EVENT_NOTICE,
					.notice = {.kinds = kinds, .who = known ? &who : NULL}});
}

static bool do_kernel_object(struct story *s, const struct words *w)
{
	const char *verb = w->word[1];
	struct words_object o;
	struct object b;

	if (!words_object(w, 2, &o))
		return false;
	b = words_borrow(&o);
	if (strcmp(verb, "add") == 0)
		sim_put(&s->kernel, &b);
	else if (strcmp(verb, "append") == 0)
		sim_append(&s->kernel, &b);
	else if (strcmp(verb, "prepend") == 0)
		sim_prepend(&s->kernel, &b);
	else if (strcmp(verb, "del") == 0)
		sim_del(&s->kernel, &b);
	else
		return false;
	notice(s, sim_announced(&b), w);
	return true;
}

static bool do_kernel_link(struct story *s, const struct words *w)
{
	const char *verb = w->word[1];
	enum dev dev;

	if (w->n < 3 || !words_dev(w->word[2], &dev))
		return false;
	if (strcmp(verb, "down") == 0 || strcmp(verb, "flap") == 0)
		sim_link_updown(&s->kernel, dev, false);
	if (strcmp(verb, "up") == 0 || strcmp(verb, "flap") == 0)
		sim_link_updown(&s->kernel, dev, true);
	/* Neighbours are announced, routes are not. */
	notice(s, OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_NEIGH), w);
	return true;
}

/* Somebody's rule comes to stand first: a blanket drop, or one that picks somebody out. */
static bool do_kernel_rule(struct story *s, const struct words *w, bool blanket)
{
	struct fw_chain key = {.family = FW_IP, .table = "filter", .chain = "FORWARD"};
	struct fw_chain *c = (struct fw_chain *)sim_find(
		&s->kernel, &(struct object){.kind = OBJECT_FW_CHAIN, .fw_chain = &key});

	if (!c)
		return false;
	c->n_before++;
	c->drops |= blanket;
	c->has_blanket_drop |= blanket;
	c->drops_before_ours |= blanket && c->n_ours > 0;
	notice(s, OBJECT_BIT(OBJECT_FW_CHAIN), w);
	return true;
}

/* The guards dropped so many more; nobody is told. */
static bool do_kernel_strays(struct story *s, const struct words *w)
{
	const bool clear = strcmp(w->word[1], "clear") == 0;
	const struct nft_chain key = clear ? (struct nft_chain){{FW_IP, "loden_seal"}, "in"}
					   : (struct nft_chain){{FW_IP, "loden_peers"}, "input"};
	const struct nft_chain *c =
		sim_find(&s->kernel, &(struct object){OBJECT_NFT_CHAIN, {&key}});

	if ((!clear && strcmp(w->word[1], "strays") != 0) || !c)
		return false;
	c->rules[c->n_rules - 1].n_packets += strtoul(w->word[2], NULL, 0);
	return true;
}

static const char *do_flanneld(struct story *s, const struct words *w)
{
	uint32_t pid = words_number(w, "pid", 0);

	if (w->n < 2 || (strcmp(w->word[1], "ends") != 0 && !pid))
		return "flanneld pid N | ends";
	s->rig.flanneld = (struct culprit){.pid = pid, .comm = "flanneld"};
	if (words_after(w, "unit"))
		text_copy(s->rig.flanneld.unit, sizeof(s->rig.flanneld.unit),
			  words_after(w, "unit"));
	return NULL;
}

static const char *do_kernel(struct story *s, const struct words *w)
{
	enum object_kind kind;

	if (w->n < 3)
		return "kernel VERB WHAT …";
	if (strcmp(w->word[1], "drops-first") == 0 || strcmp(w->word[1], "policy-first") == 0) {
		if (!do_kernel_rule(s, w, w->word[1][0] == 'd'))
			return "there is no such chain";
	} else if (strcmp(w->word[1], "flush") == 0 && words_kind(w->word[2], &kind)) {
		sim_flush(&s->kernel, kind);
		notice(s, OBJECT_BIT(kind) & OBJECT_NFT_KINDS ? OBJECT_NFT_KINDS : OBJECT_BIT(kind),
		       w);
	} else if (!do_kernel_strays(s, w) && !do_kernel_object(s, w) && !do_kernel_link(s, w)) {
		return "kernel add|append|prepend|del OBJECT, down|up|flap DEV, flush KIND, "
		       "drops-first CHAIN, policy-first CHAIN, strays|clear N";
	}
	return NULL;
}

static const char *do_refuse(struct story *s, const struct words *w)
{
	static const struct {
		const char *name;
		int code;
		const char *text;
	} codes[] = {
		{"EPERM", -EPERM, "Operation not permitted"},
		{"EADDRINUSE", -EADDRINUSE, "Address already in use"},
		{"EEXIST", -EEXIST, "File exists"},
		{"EINVAL", -EINVAL, "Invalid argument"},
		{"EROFS", -EROFS, "Read-only file system"},
	};
	struct sim_fault *f = &s->kernel.faults[s->kernel.n_faults];

	if (w->n == 2 && strcmp(w->word[1], "nothing") == 0) {
		s->kernel.n_faults = 0;
		return NULL;
	}
	for (size_t i = 0; w->n > 2 && i < ARRAY_SIZE(codes); i++) {
		if (strcmp(w->word[1], codes[i].name) == 0) {
			f->code = codes[i].code;
			text_copy(f->text, sizeof(f->text), codes[i].text);
			story_join(w, 2, f->needle, sizeof(f->needle));
			s->kernel.n_faults++;
			return NULL;
		}
	}
	return "refuse EPERM|EADDRINUSE|EEXIST|EINVAL|EROFS PLAN-LINE, refuse nothing";
}

static const char *do_wait(struct story *s, const struct words *w)
{
	if (w->n != 2)
		return "wait MILLISECONDS";
	rig_run(&s->rig, s->rig.now_ms + strtoul(w->word[1], NULL, 10));
	return NULL;
}

static const char *untold(struct story *s, char *const *lines, size_t n)
{
	FILE *out = s->out;
	const char *wrong = NULL;

	s->out = fopen("/dev/null", "w");
	for (size_t i = 0; i < n && !wrong; i++)
		wrong = story_line(s, lines[i]);
	fclose(s->out);
	s->out = out;
	s->status[0] = s->notes[0] = '\0';
	return wrong;
}

/* The usual beginning, not told: a node that has been running for a while with n peers. */
static const char *do_cluster(struct story *s, const struct words *w)
{
	char peers[32];
	char *lines[] = {(char[]){"source up etcd"},
			 (char[]){"config network 10.244.0.0/16"},
			 (char[]){"uplink eth0 192.168.0.1"},
			 (char[]){"own 10.244.0.0/24"},
			 peers,
			 (char[]){"list"},
			 (char[]){"wait 100"}};

	if (w->n != 2)
		return "cluster PEERS";
	snprintf(peers, sizeof(peers), "peers 1..%s", w->word[1]);
	return untold(s, lines, ARRAY_SIZE(lines));
}

/* The same with both families and one peer. */
static const char *do_dual_cluster(struct story *s, const struct words *w)
{
	char *lines[] = {
		(char[]){"source up etcd"},
		(char[]){"config network 10.244.0.0/16 network6 fd00:10:244::/56"},
		(char[]){"uplink eth0 192.168.0.1 and 2001:db8::1"},
		(char[]){"own 10.244.0.0/24 and fd00:10:244::/64"},
		(char[]){"peer 10.244.1.0/24 via 192.168.0.2 mac 02:00:00:00:00:02 and "
			 "fd00:10:244:1::/64 via6 2001:db8::2 mac6 02:00:00:00:06:02"},
		(char[]){"list"},
		(char[]){"wait 100"},
	};

	(void)w;
	return untold(s, lines, ARRAY_SIZE(lines));
}

/* alone: the source is not there to give us our lease. A reboot takes the kernel's objects
 * along. */
/* What the agent that ends has saved, as the next one reads it. */
static struct event saved_by(struct planner *pl, struct arena *a)
{
	struct netconf *conf = arena_array(a, struct netconf, 2);
	struct planner_snapshot keep;
	const struct offer **offers;
	struct lease *leases;

	planner_snapshot(pl, &keep);
	leases = arena_array(a, struct lease, keep.n + 1);
	offers = arena_array(a, const struct offer *, keep.n);
	for (size_t i = 0; i < keep.n; i++) {
		struct offer *offer = arena_new(a, struct offer);

		*offer = offer_copy(offers_at(keep.offers, keep.peers[i].offer));
		offers[i] = offer;
		leases[i] = keep.peers[i].lease;
	}
	leases[keep.n] = *keep.own;
	conf[0] = *keep.conf;
	if (keep.second)
		conf[1] = *keep.second;
	return (struct event){.type = EVENT_SAVED,
			      .saved = {
				      .conf = conf,
				      .second = keep.second ? &conf[1] : NULL,
				      .leases = leases,
				      .n = keep.n,
				      .own = &leases[keep.n],
				      .expires_s = 3600,
				      .when = "just now",
				      .offers = offers,
				      .pods_mtu_bytes = keep.pods_mtu_bytes,
			      }};
}

static const char *do_restart(struct story *s, const struct words *w)
{
	struct arena a = {0};
	struct event saved = {0};

	if (words_has(w, "saved"))
		saved = saved_by(s->rig.planner, &a);
	rig_fini(&s->rig);
	if (strcmp(w->word[0], "reboot") == 0) {
		sim_fini(&s->kernel);
		sim_init(&s->kernel);
	}
	if (words_has(w, "alone"))
		s->rig.subnet = (struct cidr){0};
	start(s);
	s->status[0] = '\0';
	if (words_has(w, "saved"))
		rig_feed(&s->rig, saved);
	arena_fini(&a);
	return NULL;
}

static const char *do_show(struct story *s, const struct words *w)
{
	static char buf[1 << 16];
	struct text t = TEXT(buf);

	(void)w;
	buf[0] = '\0';
	sim_print(&s->kernel, &t);
	for (const char *p = buf; *p; p += strcspn(p, "\n") + 1)
		fprintf(s->out, "  has %.*s\n", (int)strcspn(p, "\n"), p);
	return NULL;
}

static const char *do_foretell(struct story *s, const struct words *w)
{
	char lines[2000] = "";
	struct text t = TEXT(lines);
	struct netconf net;

	if (!take_config(w, &net))
		return "foretell network CIDR …";
	change_foretell_obstacles(s->rig.planner, &net, &t);
	derived_foretell_obstacles(s->rig.planner, &net, &t);
	for (const char *p = lines; *p; p += strcspn(p, "\n") + 1)
		fprintf(s->out, "  FIRST %.*s\n", (int)strcspn(p, "\n"), p);
	lines[0] = '\0';
	t = TEXT(lines);
	change_foretell(s->rig.planner, &net, words_number(w, "connections", 0), &t);
	derived_foretell(s->rig.planner, &net, &t);
	for (const char *p = lines; *p; p += strcspn(p, "\n") + 1)
		fprintf(s->out, "  change %.*s\n", (int)strcspn(p, "\n"), p);
	return NULL;
}

static const struct {
	const char *name;
	const char *(*run)(struct story *s, const struct words *w);
} commands[] = {
	{"agent", do_agent},
	{"config", do_config},
	{"uplink", story_uplink},
	{"own", do_own},
	{"source", do_source},
	{"unreached", do_unreached},
	{"peer", do_peer},
	{"peers", do_peers},
	{"list", do_list},
	{"put", do_put},
	{"command", do_command},
	{"gone", do_gone},
	{"unpeer", do_gone},
	{"kernel", do_kernel},
	{"refuse", do_refuse},
	{"wait", do_wait},
	{"restart", do_restart},
	{"show", do_show},
	{"cluster", do_cluster},
	{"flanneld", do_flanneld},
	{"reboot", do_restart},
	{"disk", do_disk},
	{"store", do_store},
	{"rotate-key", do_rotate},
	{"dual-cluster", do_dual_cluster},
	{"bridge", do_bridge},
	{"needs", story_needs},
	{"probes", story_probes},
	{"ready", story_ready},
	{"addresses", story_addresses},
	{"hints", story_hints},
	{"portmap", story_portmap},
	{"pods", story_pods},
	{"echo", story_echo},
	{"foretell", do_foretell},
};

const char *story_line(struct story *s, char *line)
{
	struct words w;
	const char *wrong;

	words_split(line, &w);
	if (!w.n)
		return NULL;
	for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
		if (strcmp(w.word[0], commands[i].name) != 0)
			continue;
		if (!s->running && commands[i].run != do_agent && commands[i].run != do_kernel)
			start(s);
		wrong = commands[i].run(s, &w);
		story_tell(s);
		return wrong;
	}
	return "unknown word";
}
