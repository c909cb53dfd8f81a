/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/tables.h"

#include <string.h>

#include "core/netpol/chains.h"

const char *const tables_sides[NETPOL_DIRECTION__COUNT] = {"in", "out"};

size_t tables_n_peer_maps(bool v6)
{
	return 8 * nft_type_bytes(v6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4) / BLOCKS_STEP;
}

static void init_shared(struct tables_ip *t, const struct nft_table *table, struct arena *a)
{
	t->shared_protocols =
		(struct nft_set){*table, "shared_protocols", {NFT_TYPE_CLASS, NFT_TYPE_PROTO}};
	t->shared_others = (struct nft_set){*table, "shared_others", {NFT_TYPE_CLASS}};
	for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
		t->shared_ports[i] =
			(struct nft_set){*table,
					 arena_printf(a, "shared_ports_%u", blocks_port_sizes[i]),
					 {NFT_TYPE_CLASS, NFT_TYPE_PROTO, NFT_TYPE_PORT}};
}

static void init_ip(struct tables_ip *t, const struct nft_table *table, struct arena *a)
{
	const enum nft_type ip = table->family == FW_IP6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4;
	const size_t n_maps = tables_n_peer_maps(table->family == FW_IP6);

	t->used = true;
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		t->all[d] = (struct nft_set){
			*table, arena_printf(a, "%s_all", tables_sides[d]), {ip, NFT_TYPE_CLASS}};
		t->protocols[d] = (struct nft_set){*table,
						   arena_printf(a, "%s_protocols", tables_sides[d]),
						   {ip, NFT_TYPE_CLASS, NFT_TYPE_PROTO}};
		t->others[d] = (struct nft_set){*table,
						arena_printf(a, "%s_others", tables_sides[d]),
						{ip, NFT_TYPE_CLASS}};
		for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
			t->ports[d][i] = (struct nft_set){
				*table,
				arena_printf(a, "%s_ports_%u", tables_sides[d],
					     blocks_port_sizes[i]),
				{ip, NFT_TYPE_CLASS, NFT_TYPE_PROTO, NFT_TYPE_PORT}};
		t->portsets[d] = (struct nft_set){*table,
						  arena_printf(a, "%s_portsets", tables_sides[d]),
						  {ip, NFT_TYPE_CLASS},
						  {NFT_TYPE_CLASS}};
		t->selected[d] = (struct nft_set){
			*table, arena_printf(a, "selected_%s", tables_sides[d]), {ip}};
	}
	for (size_t i = 0; i < n_maps; i++)
		t->peers[i] = (struct nft_set){
			*table,
			arena_printf(a, "peers%02zu_len%zu", n_maps - i, (i + 1) * BLOCKS_STEP),
			{ip},
			{NFT_TYPE_CLASS}};
	init_shared(t, table, a);
	t->logged = (struct nft_set){*table, "logged", {ip, ip}, .brief = true};
}

static void init_sources(struct tables_sources *t, struct nft_table table)
{
	t->own[IPV4] = (struct nft_set){table, "port_ip4", {NFT_TYPE_NAME, NFT_TYPE_IP4}};
	t->own[IPV6] = (struct nft_set){table, "port_ip6", {NFT_TYPE_NAME, NFT_TYPE_IP6}};
	t->ports = (struct nft_set){table, "pod_ports", {NFT_TYPE_NAME}};
	t->link_local = (struct nft_set){table, "link_local_ports", {NFT_TYPE_NAME}};
	t->logged = (struct nft_set){table, "logged_ports", {NFT_TYPE_NAME}, .brief = true};
}

void tables_init(struct tables *t, const struct tables_conf *conf, struct arena *a)
{
	struct nft_table table = {.role = NFT_ROLE_POLICY};

	*t = (struct tables){0};
	text_copy(table.name, sizeof(table.name), conf->name);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const enum nft_type ip = v6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4;

		table.family = v6 ? FW_IP6 : FW_IP;
		if (cidr_is_set(&conf->subnet[v6]))
			init_ip(&t->ip[v6], &table, a);
		table.family = FW_BRIDGE;
		t->bridge.isolated[v6] =
			(struct nft_set){table, v6 ? "isolated6" : "isolated4", {ip}};
	}
	init_sources(&t->bridge.sources, table);
	t->bridge.unicast = (struct nft_set){table, "unicast_ports", {NFT_TYPE_NAME}};
	t->bridge.logged =
		(struct nft_set){table, "logged", {NFT_TYPE_MAC, NFT_TYPE_MAC}, .brief = true};
	table.family = FW_INET;
	init_sources(&t->ptp, table);
}

static size_t ip_sets(const struct tables_ip *t, const struct nft_set **ret)
{
	size_t n = 0;

	ret[n++] = &t->shared_protocols;
	ret[n++] = &t->shared_others;
	for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
		ret[n++] = &t->shared_ports[i];
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		ret[n++] = &t->all[d];
		ret[n++] = &t->protocols[d];
		ret[n++] = &t->others[d];
		for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
			ret[n++] = &t->ports[d][i];
		ret[n++] = &t->portsets[d];
	}
	/* Longer prefixes are added first and deleted last, so a shorter one never matches
	 * instead. */
	for (size_t i = TABLES_PEER_MAPS; i-- > 0;) {
		if (t->peers[i].name)
			ret[n++] = &t->peers[i];
	}
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++)
		ret[n++] = &t->selected[d];
	return n;
}

static size_t source_sets(const struct tables_sources *t, const struct nft_set **ret)
{
	const struct nft_set *const sets[] = {&t->own[IPV4], &t->own[IPV6], &t->link_local,
					      &t->ports};

	memcpy(ret, sets, sizeof(sets));
	return ARRAY_SIZE(sets);
}

static size_t bridge_sets(const struct tables_bridge *t, const struct nft_set **ret)
{
	size_t n = 0;

	ret[n++] = &t->isolated[IPV4];
	ret[n++] = &t->isolated[IPV6];
	n += source_sets(&t->sources, ret + n);
	ret[n++] = &t->unicast;
	return n;
}

size_t tables_filled_sets(const struct tables *t, const struct tables_conf *conf,
			  const struct nft_set **ret)
{
	size_t n = 0;

	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		n += t->ip[v6].used ? ip_sets(&t->ip[v6], ret + n) : 0;
	n += mac_is_set(&conf->bridge_mac) ? bridge_sets(&t->bridge, ret + n) : 0;
	return n + (conf->ptp ? source_sets(&t->ptp, ret + n) : 0);
}

bool tables_prefix(const struct tables *t, const struct nft_element *e, struct cidr *ret)
{
	const bool v6 = e->set->table.family == FW_IP6;

	if (!tables_set_has_members(e->set))
		return false;
	ret->ip = ip_from_bytes(e->bytes, nft_set_bytes(e->set->key));
	ret->len = (uint8_t)((e->set - t->ip[v6].peers + 1) * BLOCKS_STEP);
	return true;
}

bool tables_has_liveness_routes(const struct tables_conf *conf, bool v6)
{
	return !conf->audit && (mac_is_set(&conf->bridge_mac) || conf->ptp) &&
	       conf->subnet[v6].len >= 8 * LIVENESS_ROUTE_HEAD_BYTES(v6);
}

enum netpol_drop tables_counts(const struct nft_chain *c)
{
	enum netpol_drop why = 0;

	while (why < NETPOL_DROP__COUNT && strcmp(c->name, chains_counters[why]) != 0)
		why++;
	return why;
}

/* Adds a table with its sets to `ret`, and makes it the table of the next chains. */
static void begin_table(struct chains *w, const struct nft_set *const *sets, size_t n,
			struct netstate *ret)
{
	struct nft_set *copies = netstate_append(ret, OBJECT_NFT_SET, n, w->a);

	w->table = sets[0]->table;
	*(struct nft_table *)netstate_append(ret, OBJECT_NFT_TABLE, 1, w->a) = w->table;
	for (size_t i = 0; i < n; i++)
		copies[i] = *sets[i];
}

void tables_want(const struct tables *t, const struct tables_conf *conf, struct arena *a,
		 struct netstate *ret)
{
	const struct nft_set *sets[TABLES_SETS_MAX];
	struct chains w = {.conf = conf, .a = a};
	size_t n;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!t->ip[v6].used)
			continue;
		n = ip_sets(&t->ip[v6], sets);
		sets[n++] = &t->ip[v6].logged;
		begin_table(&w, sets, n, ret);
		if (conf->judges)
			chains_want_ip(&w, &t->ip[v6], v6);
	}
	if (mac_is_set(&conf->bridge_mac)) {
		n = bridge_sets(&t->bridge, sets);
		sets[n++] = &t->bridge.logged;
		sets[n++] = &t->bridge.sources.logged;
		begin_table(&w, sets, n, ret);
		chains_want_bridge(&w, &t->bridge);
	}
	if (conf->ptp) {
		n = source_sets(&t->ptp, sets);
		sets[n++] = &t->ptp.logged;
		begin_table(&w, sets, n, ret);
		chains_want_ptp(&w, &t->ptp);
	}
	ret->of[OBJECT_NFT_CHAIN].items = w.chains;
	ret->of[OBJECT_NFT_CHAIN].n = w.n_chains;
}
