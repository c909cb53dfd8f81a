/* SPDX-License-Identifier: Apache-2.0 */
/* Leases from etcd: one snapshot of configuration and leases, then two watches that continue it.
 *
 *	LIST     the configuration, then all leases at the same revision R
 *	WATCH    both from R + 1
 *		 ─▶ WATCH after a lost connection, each from after its last revision
 *		 ─▶ LIST if revisions were compacted, etcd was restored, or a list is asked for
 *
 * Only the two ranges that flanneld reads are read: a role made for flanneld may permit no more.
 * flanneld reads leases by the prefix "<prefix>/subnets" without a slash, and so takes a key such
 * as <prefix>/subnets-meta for a broken lease. Here such a key is not read.
 *
 * An etcd is foreign if it has neither a configuration nor the lease that this node holds: it was
 * wiped, or belongs to another cluster. The source then reports the missing configuration but no
 * leases, and writes nothing. When that etcd gets a configuration, it is listed again. If etcd has
 * our lease but no configuration, that is known only at the end of the list. A second list then
 * reports the leases.
 *
 * Before the first list, the last lease of this node is read alone: it names the address by which
 * peers know the node. The agent keeps that address if it can, because leases are found by it.
 *
 * After a lost connection etcd may be another one, or restored from a backup. The header of a watch
 * then has another cluster id, or an older revision. But a member that lags behind has an older
 * revision, too, and etcd's grpc-proxy has no cluster id. So if a header looks suspicious, the
 * configuration is read once. That read needs a majority of the members, and its header decides. */
#include "agent/etcd/own_lease.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/etcd/leases.h"
#include "agent/etcd/malformed.h"
#include "agent/etcd/watch.h"
#include "agent/etcd/withdraw.h"
#include "agent/reported.h"
#include "agent/state/lease_record.h"
#include "base/log.h"
#include "wire/etcd/lease.h"

struct source {
	struct source_conf conf;
	struct etcd_access access;
	struct etcd_client *client;
	struct own_lease *own;
	struct etcd_keys keys;

	struct etcd_list *list;
	struct etcd_watch *config, *leases;
	unsigned n_up; /* how many of the watches `config` and `leases` have begun */
	bool doubtful; /* the server may be another etcd, or a restored one */
	/* A timer that starts a new list from the event loop, and not within a callback. */
	struct loop_watch *again;
	uint64_t cluster_id;
	uint64_t reported_store;
	int64_t revision; /* the revision of the last complete list; 0 = there is none */
	bool list_wanted;
	char refused[sizeof(((struct err *)0)->text)]; /* why a watch is refused; "" = no refusal */
	struct etcd_malformed malformed;

	size_t n_listed;
	bool list_reported; /* EVENT_LIST_BEGIN was sent for the list under way */
	bool config_seen;
	bool held_there; /* the last list had our lease, but no configuration */
	bool foreign;	 /* this etcd belongs to another network, or is empty */

	struct ip public_ip[IPV__COUNT]; /* this node's last published addresses */
	/* The key range of this node's last lease; "" = unknown, or already read. */
	char last_from[ETCD_KEYS_KEY_SIZE + ETCD_LEASE_KEY_SIZE],
		last_to[ETCD_KEYS_KEY_SIZE + ETCD_LEASE_KEY_SIZE];
	struct lease last;
	struct reported reported;
};

/* ---- reports ---- */

static void report(struct source *s, struct event *ev)
{
	reported_send(&s->reported, ev);
}

static void report_up(struct source *s)
{
	char name[REPORTED_NAME_SIZE];

	snprintf(name, sizeof(name), "etcd %s", etcd_client_name(s->client));
	if (!reported_up(&s->reported, name))
		return;
	s->reported.connected = etcd_client_address(s->client);
	log_info("etcd.up", "endpoint=%s revision=%lld", etcd_client_name(s->client),
		 (long long)s->revision);
	reported_send_source(&s->reported);
}

static void on_failed(void *arg, const char *problem)
{
	struct source *s = arg;

	if (!reported_down(&s->reported, problem))
		return;
	s->reported.unreached = etcd_client_unreached(s->client);
	log_warn("etcd.down", "problem=\"%s\"", s->reported.problem);
	reported_send_source(&s->reported);
}

/* Reports etcd's cluster id. Call it before reporting any content of this etcd, because the saved
 * state may come from another cluster. */
static void report_store(struct source *s, const struct etcd_header *header)
{
	struct event ev = {.type = EVENT_STORE, .store.id = header->cluster_id};

	if (header->cluster_id == 0 || header->cluster_id == s->reported_store)
		return;
	s->reported_store = header->cluster_id;
	report(s, &ev);
}

static void config_missing(struct source *s)
{
	char problem[2 * ETCD_KEYS_KEY_SIZE + SERVER_URL_AUTHORITY_SIZE + 300];
	struct text t = TEXT(problem);

	text_add(
		&t,
		"etcd %s has no key %s, so Loden writes no new lease there. If this etcd belongs "
		"to another cluster, correct --etcd-endpoints or --etcd-prefix. If not, create the "
		"key, for example: etcdctl put %s "
		"'{\"Network\":\"10.244.0.0/16\",\"Backend\":{\"Type\":\"vxlan\"}}'",
		etcd_client_name(s->client), s->keys.config, s->keys.config);
	own_lease_net(s->own, NULL);
	reported_config_problem(&s->reported, problem);
}

static void take_config(struct source *s, const struct etcd_kv *kv, bool broken)
{
	char where[ETCD_KEYS_KEY_SIZE + 10], trouble[60];
	const struct netconf *net;

	snprintf(where, sizeof(where), "etcd key %s", s->keys.config);
	snprintf(trouble, sizeof(trouble), "the value is longer than %d bytes",
		 LIMIT_ETCD_KV_BYTES);
	net = reported_config(&s->reported, (const char *)kv->value.p, kv->value.n,
			      broken ? trouble : NULL, where);
	if (net)
		own_lease_net(s->own, net);
}

/* Returns the key without the prefix that all leases share; empty if it has another prefix. */
static struct pb_bytes lease_key(const struct source *s, struct pb_bytes key)
{
	const size_t n = strlen(s->keys.leases);

	if (key.n < n || memcmp(key.p, s->keys.leases, n) != 0)
		return (struct pb_bytes){key.p, 0};
	return (struct pb_bytes){key.p + n, key.n - n};
}

/* Decodes a lease. If it is malformed, reports that and returns false; the caller skips it. */
static bool lease_decode(struct source *s, struct pb_bytes key, const struct etcd_kv *kv,
			 bool broken, struct lease *ret, struct offer *ret_offer)
{
	char shown[100] = "";
	struct text t = TEXT(shown);
	struct err err;

	if (!broken && etcd_lease_decode(key, kv->value, ret, ret_offer, &err) == 0) {
		etcd_malformed_gone(&s->malformed, key);
		ret->since = (uint64_t)kv->create_revision;
		return true;
	}
	if (broken) {
		text_add_escaped(&t, (const char *)key.p, key.n);
		err_set(&err, 0, "bad value: too long: key \"%s\"", shown);
	}
	etcd_malformed_put(&s->malformed, key, err.text);
	if (reported_malformed(&s->reported))
		log_warn("lease.malformed", "problem=\"%s\"", err.text);
	return false;
}

/* ---- the snapshot ---- */

static void watches_start(struct source *s);

static void report_list_begin(struct source *s)
{
	struct event ev = {.type = EVENT_LIST_BEGIN};

	if (!s->list_reported)
		report(s, &ev);
	s->list_reported = true;
}

/* Reports that the list contains a lease that cannot be read, so that core keeps the peer
 * unchanged. */
static void report_same(struct source *s, struct pb_bytes key)
{
	struct lease l = {0};
	struct event ev = {.type = EVENT_LEASE_SAME, .gone.lease = &l};

	if (etcd_lease_key_parse(key, &l, NULL) < 0)
		return;
	report_list_begin(s);
	report(s, &ev);
}

static void on_config_kv(void *arg, const struct etcd_kv *kv, bool broken)
{
	struct source *s = arg;

	s->config_seen = true;
	report_store(s, etcd_list_header(s->list));
	take_config(s, kv, broken);
}

static void on_lease_kv(void *arg, const struct etcd_kv *kv, bool broken)
{
	struct source *s = arg;
	struct offer offer;
	struct event ev = {.type = EVENT_LEASE_PUT, .put.offer = &offer};
	struct pb_bytes key;
	struct lease l;

	if (kv->key.n == 0 || s->n_listed == LIMIT_ETCD_LEASES)
		return;
	key = lease_key(s, kv->key);
	own_lease_saw(s->own, kv);
	if (!s->config_seen && !s->held_there)
		return;
	if (!lease_decode(s, key, kv, broken, &l, &offer)) {
		report_same(s, key);
		return;
	}
	report_list_begin(s);
	s->n_listed++;
	ev.put.lease = &l;
	report(s, &ev);
}

static void report_list_end(struct source *s)
{
	struct event ev = {
		.type = EVENT_LIST_END,
		.list_end = {.n_malformed = s->reported.n_malformed},
	};

	report_list_begin(s);
	log_info("etcd.listed", "leases=%zu malformed=%zu revision=%lld", s->n_listed,
		 s->reported.n_malformed, (long long)s->revision);
	report(s, &ev);
}

/* Finishes a list. Returns true if a second list is needed: the leases were skipped because there
 * is no configuration, but ours is among them. */
static bool list_ended(struct source *s)
{
	bool held_there = !s->config_seen && own_lease_is_listed(s->own);
	bool again = held_there && !s->held_there;

	if (!s->config_seen)
		config_missing(s);
	s->held_there = held_there;
	s->foreign = !s->config_seen && !held_there;
	if (!s->foreign && !again)
		report_list_end(s);
	return again;
}

/* Returns whether the list succeeded. If not, the function has scheduled a new list, or
 * disconnected from the endpoint. */
static bool has_listed(struct source *s, enum grpc_code code, const char *problem)
{
	s->list = NULL;
	if (code == GRPC_OUT_OF_RANGE)
		loop_timer_at(s->again, 0); /* etcd compacted the list's revision */
	else if (code != GRPC_OK)
		etcd_client_fail(s->client, problem);
	return code == GRPC_OK;
}

static void on_leases_done(void *arg, const struct etcd_header *header, enum grpc_code code,
			   const char *problem)
{
	struct source *s = arg;

	if (!has_listed(s, code, problem))
		return;
	s->cluster_id = header->cluster_id;
	s->revision = header->revision;
	etcd_watch_set_revision(s->config, header->revision);
	etcd_watch_set_revision(s->leases, header->revision);
	if (list_ended(s)) {
		loop_timer_at(s->again, 0);
		return;
	}
	own_lease_list_end(s->own);
	watches_start(s);
}

static void on_config_done(void *arg, const struct etcd_header *header, enum grpc_code code,
			   const char *problem)
{
	struct source *s = arg;
	const struct etcd_list_conf leases = {
		.from = s->keys.leases,
		.to = s->keys.end,
		.revision = header->revision,
		.kv = on_lease_kv,
		.done = on_leases_done,
		.arg = s,
	};

	/* The agent may have closed the connection when it received the configuration. */
	if (has_listed(s, code, problem) && etcd_client_is_up(s->client))
		s->list = etcd_list_start(s->client, &leases);
}

static void list_start(struct source *s)
{
	const struct etcd_list_conf config = {
		.from = s->keys.config,
		.kv = on_config_kv,
		.done = on_config_done,
		.arg = s,
	};

	s->reported.n_malformed = 0;
	s->malformed = (struct etcd_malformed){0};
	s->n_listed = 0;
	s->list_reported = s->config_seen = false;
	s->revision = 0;
	s->list_wanted = false;
	own_lease_list_begin(s->own);
	s->list = etcd_list_start(s->client, &config);
}

/* ---- the watches ---- */

static void count_restart(struct source *s, enum status_restart reason)
{
	if (s->conf.n_restarts)
		s->conf.n_restarts[reason]++;
}

/* Schedules a new list. The list begins later, from the event loop, because this function may be
 * called from a list or a watch. */
static void list_again(struct source *s, enum status_restart reason, const char *why)
{
	if (s->list_wanted) /* the other watch has already requested a list */
		return;
	log_info("etcd.list_again", "why=\"%s\"", why);
	if (etcd_client_is_up(s->client))
		count_restart(s, reason);
	s->list_wanted = true;
	loop_timer_at(s->again, 0);
}

static void on_config_event(void *arg, const struct etcd_event *ev, bool broken)
{
	struct source *s = arg;

	if (ev->deleted)
		config_missing(s);
	else if (s->foreign)
		list_again(s, STATUS_RESTART_RELIST, "etcd has a configuration now");
	else
		take_config(s, &ev->kv, broken);
}

static void on_lease_put(struct source *s, const struct etcd_kv *kv, bool broken)
{
	struct offer offer;
	struct event ev = {.type = EVENT_LEASE_PUT, .put.offer = &offer};
	struct lease l;

	/* A lease that cannot be read changes nothing: the peer stays as it was. */
	if (lease_decode(s, lease_key(s, kv->key), kv, broken, &l, &offer)) {
		ev.put.lease = &l;
		report(s, &ev);
	}
	own_lease_saw(s->own, kv);
}

static void on_lease_deleted(struct source *s, const struct etcd_kv *kv)
{
	struct lease l = {0};
	struct event ev = {.type = EVENT_LEASE_GONE, .gone.lease = &l};
	const struct pb_bytes key = lease_key(s, kv->key);

	etcd_malformed_gone(&s->malformed, key);
	if (etcd_lease_key_parse(key, &l, NULL) < 0)
		return;
	report(s, &ev);
	own_lease_saw_gone(s->own, kv);
}

static void on_lease_event(void *arg, const struct etcd_event *ev, bool broken)
{
	struct source *s = arg;

	if (s->foreign || ev->kv.key.n == 0)
		return;
	if (ev->deleted)
		on_lease_deleted(s, &ev->kv);
	else
		on_lease_put(s, &ev->kv, broken);
}

/* Starts a new list after etcd was replaced or restored. The known configuration is dropped,
 * because it does not apply to that etcd. */
static void list_other_etcd(struct source *s, const char *why)
{
	own_lease_net(s->own, NULL);
	list_again(s, STATUS_RESTART_BACK, why);
}

static void on_compacted(void *arg)
{
	list_again(arg, STATUS_RESTART_GONE, "etcd has compacted the last known revision");
}

static void on_refused(void *arg, const char *problem)
{
	struct source *s = arg;

	text_copy(s->refused, sizeof(s->refused), problem);
	loop_timer_at(s->again, 0);
}

static void watches_work(struct source *s)
{
	etcd_client_confirm(s->client);
	report_up(s);
	own_lease_synced(s->own, true);
}

static void on_checked(void *arg, const struct etcd_header *header, enum grpc_code code,
		       const char *problem)
{
	struct source *s = arg;

	if (!has_listed(s, code, problem))
		return;
	if (header->cluster_id != s->cluster_id)
		list_other_etcd(s, "this is another etcd cluster than before");
	else if (header->revision < etcd_watch_revision(s->config) ||
		 header->revision < etcd_watch_revision(s->leases))
		list_other_etcd(s, "etcd's data is older than before: restored from a backup");
	else
		watches_work(s);
}

static void on_checked_kv(void *arg _unused_, const struct etcd_kv *kv _unused_,
			  bool broken _unused_)
{
}

static void check(struct source *s)
{
	const struct etcd_list_conf config = {
		.from = s->keys.config,
		.kv = on_checked_kv,
		.done = on_checked,
		.arg = s,
	};

	s->list = etcd_list_start(s->client, &config);
}

static void on_watch_up(void *arg, const struct etcd_header *header)
{
	struct source *s = arg;

	s->doubtful |= header->cluster_id != s->cluster_id ||
		       header->revision < etcd_watch_revision(s->config) ||
		       header->revision < etcd_watch_revision(s->leases);
	if (++s->n_up < 2 || s->list_wanted)
		return;
	if (s->doubtful)
		check(s);
	else
		watches_work(s);
}

/* Starts both watches, each after the last revision that it has passed on. */
static void watches_start(struct source *s)
{
	s->n_up = 0;
	s->doubtful = false;
	etcd_watch_start(s->config);
	etcd_watch_start(s->leases);
}

/* ---- by which address peers know this node ---- */

static void report_hints(struct source *s, const struct lease *l)
{
	const struct uplink_hints hints = {
		.published = {l->half[IPV4].public_ip, l->half[IPV6].public_ip}};

	reported_hints(&s->reported, &hints);
}

/* Sets the key range of this node's last lease. subnet.env is preferred to our lease record,
 * because flannel also writes subnet.env. If the lease has an IPv6 subnet, subnet.env gives only a
 * prefix of the key. */
static void find_last_key(struct source *s)
{
	const struct lease previous = {.half[IPV4].subnet = s->conf.previous};
	char key[ETCD_LEASE_KEY_SIZE] = "";
	struct opts opts = *s->conf.opts;
	struct lease_record record;

	if (cidr_is_set(&previous.half[IPV4].subnet))
		etcd_lease_key_format(&previous, &TEXT(key));
	else if (lease_record_load(&opts, &record, NULL) == 0)
		text_copy(key, sizeof(key), record.key);
	if (!key[0])
		return;
	text_add(&TEXT(s->last_from), "%s%s", s->keys.leases, key);
	text_add(&TEXT(s->last_to), "%s", s->last_from);
	s->last_to[strlen(s->last_to) - 1]++;
}

static void on_last_kv(void *arg, const struct etcd_kv *kv, bool broken)
{
	struct source *s = arg;
	struct lease l = {0};

	if (!broken && etcd_lease_value_decode(kv->value, &l, NULL) == 0)
		s->last = l;
}

static void on_last_done(void *arg, const struct etcd_header *header _unused_, enum grpc_code code,
			 const char *problem)
{
	struct source *s = arg;

	s->list = NULL;
	if (code != GRPC_OK) {
		etcd_client_fail(s->client, problem);
		return;
	}
	s->last_from[0] = '\0';
	if (ip_is_set(&s->last.half[IPV4].public_ip))
		report_hints(s, &s->last);
	/* After the hints, the agent may have changed its address and closed the connection.
	 * on_up() then starts the list. */
	if (etcd_client_is_up(s->client))
		list_start(s);
}

static void last_start(struct source *s)
{
	const struct etcd_list_conf list = {
		.from = s->last_from,
		.to = s->last_to,
		.kv = on_last_kv,
		.done = on_last_done,
		.arg = s,
	};

	s->list = etcd_list_start(s->client, &list);
}

static void begin(struct source *s)
{
	if (s->last_from[0])
		last_start(s);
	else
		list_start(s);
}

/* ---- connecting, opening and closing ---- */

static void on_up(void *arg)
{
	struct source *s = arg;

	if (s->revision == 0 || s->list_wanted)
		begin(s);
	else
		watches_start(s);
}

static void on_lost(void *arg)
{
	struct source *s = arg;

	count_restart(s, STATUS_RESTART_LOST);
	own_lease_synced(s->own, false);
}

static void on_again(void *arg)
{
	struct source *s = arg;
	char refused[sizeof(s->refused)];

	if (!etcd_client_is_up(s->client))
		return;
	if (s->refused[0]) {
		memcpy(refused, s->refused, sizeof(refused));
		s->refused[0] = '\0';
		etcd_client_fail(s->client, refused);
		return;
	}
	own_lease_synced(s->own, false);
	etcd_watch_stop(s->config);
	etcd_watch_stop(s->leases);
	etcd_list_cancel(TAKE_PTR(s->list));
	begin(s);
}

static void report_own(void *arg, const struct event *own)
{
	struct event ev = *own;
	struct lease held = {0};

	if (ev.own.state == OWN_HELD)
		held = *ev.own.lease;
	report(arg, &ev);
	if (ev.own.state == OWN_HELD)
		report_hints(arg, &held);
}

static void etcd_close(struct source *s)
{
	if (!s)
		return;
	own_lease_free(s->own);
	etcd_list_cancel(s->list);
	etcd_watch_free(s->config);
	etcd_watch_free(s->leases);
	etcd_client_free(s->client);
	loop_watch_free(s->again);
	free(s);
}

static int etcd_open(const struct source_conf *conf, struct source **ret, struct err *err)
{
	struct source *s = MUST(calloc(1, sizeof(*s)));
	int r;

	s->conf = *conf;
	s->reported = (struct reported){.conf = &s->conf, .kind = "etcd", .by_ipv4 = true};
	r = etcd_access_from_opts(conf->opts, &s->access, err);
	if (r == 0)
		r = etcd_keys_make(conf->opts->etcd_prefix, &s->keys, err);
	if (r < 0) {
		free(s);
		return r;
	}
	etcd_access_warn(conf->opts, &s->access);
	find_last_key(s);
	s->client = etcd_client_new(&(struct etcd_client_conf){
		.loop = conf->loop,
		.access = &s->access,
		.seed = conf->seed,
		.up = on_up,
		.lost = on_lost,
		.failed = on_failed,
		.arg = s,
	});
	s->config = etcd_watch_new(&(struct etcd_watch_conf){
		.client = s->client,
		.from = s->keys.config,
		.event = on_config_event,
		.up = on_watch_up,
		.compacted = on_compacted,
		.refused = on_refused,
		.arg = s,
	});
	s->leases = etcd_watch_new(&(struct etcd_watch_conf){
		.client = s->client,
		.from = s->keys.leases,
		.to = s->keys.end,
		.event = on_lease_event,
		.up = on_watch_up,
		.compacted = on_compacted,
		.refused = on_refused,
		.arg = s,
	});
	s->own = own_lease_new(&(struct own_lease_conf){
		.source = &s->conf,
		.client = s->client,
		.from = s->keys.leases,
		.to = s->keys.end,
		.report = report_own,
		.arg = s,
	});
	s->again = loop_timer(conf->loop, on_again, s);
	*ret = s;
	return 0;
}

static void etcd_publish(struct source *s, const struct claim *c)
{
	if (source_has_moved(s->public_ip, c))
		etcd_client_fail(s->client, SOURCE_MOVED);
	own_lease_publish(s->own, c);
}

static void etcd_relist(struct source *s)
{
	list_again(s, STATUS_RESTART_RELIST, "the agent needs a complete list");
}

static void etcd_conditions(const struct source *s, struct conditions *ret)
{
	own_lease_conditions(s->own, ret);
	etcd_malformed_conditions(&s->malformed, s->keys.leases, ret);
}

const struct source_ops source_etcd = {
	.name = "etcd",
	.open = etcd_open,
	.close = etcd_close,
	.publish = etcd_publish,
	.relist = etcd_relist,
	.conditions = etcd_conditions,
	.withdraw = etcd_withdraw,
};
