/* SPDX-License-Identifier: Apache-2.0 */
#include "os/net/dial.h"

#include <stdlib.h>
#include <string.h>

#include "base/backoff.h"
#include "base/err.h"
#include "base/log.h"
#include "base/text.h"
#include "os/net/dns.h"

#define CONNECT_TIMEOUT_MS 5000
#define LOOKUP_TIMEOUT_MS  5000
#define SILENCE_MIN_MS	   7000
#define SILENCE_EQUAL_MS   1500
/* How many connections in a row must end after the same idle time before PINGs are sent earlier.
 * Two such connections may be a coincidence. */
#define SILENCES	   3

struct dial {
	struct dial_conf conf;
	struct h2 *conn; /* the current connection; NULL = none */
	bool connected;
	size_t place;		   /* the index of the server that is connected, or is tried next */
	struct dns_lookup *lookup; /* the running lookup of the server's name; NULL = none */
	struct ip addresses[DNS_ADDRESSES_MAX];
	size_t n_addresses, address;
	size_t n_failed;   /* how many servers have failed in this round of attempts */
	char problem[600]; /* the error messages of this round of attempts */
	struct dial_unreached unreached;
	uint64_t serves_since_ms; /* when dial_well() was called; 0 = not yet */
	uint64_t silence_ms; /* the idle time after which the last working connection was lost */
	unsigned n_silences; /* how many connections in a row were lost after about silence_ms */
	struct backoff backoff;
	uint64_t random;
	struct loop_watch *timer;
};

const struct dial_place *dial_place(const struct dial *d)
{
	return &d->conf.places[d->place];
}

struct ip dial_address(const struct dial *d)
{
	return d->connected ? d->addresses[d->address] : (struct ip){{0}};
}

struct dial_unreached dial_unreached(const struct dial *d)
{
	return d->unreached;
}

/* Moves on to the next address or server, or to the next round of attempts. `served` is true if the
 * last connection has worked for DIAL_WELL_MS. */
static void go_on(struct dial *d, bool served)
{
	if (served) {
		backoff_reset(&d->backoff);
		d->n_failed = 0;
		d->problem[0] = '\0';
	} else if (++d->address < d->n_addresses) {
		loop_timer_at(d->timer, 0);
		return;
	} else {
		d->n_failed++;
	}
	d->n_addresses = 0;
	d->place = (d->place + 1) % d->conf.n_places;
	if (d->n_failed < d->conf.n_places) {
		loop_timer_at(d->timer, 0);
		return;
	}
	d->n_failed = 0;
	loop_timer_at(d->timer, loop_now_ms(d->conf.loop) +
					backoff_next_ms(&d->backoff, backoff_random(&d->random)));
	d->conf.failed(d->conf.arg, d->problem);
	d->problem[0] = '\0';
}

static void add_problem(struct dial *d, const char *problem)
{
	const struct dial_place *p = dial_place(d);
	struct text t = TEXT_MORE(d->problem);
	char ip[IP_STRLEN];

	if (!t.len)
		d->unreached.port = 0;
	text_add(&t, "%s%s", t.len ? "; " : "", p->name);
	if (!ip_is_set(&p->ip) && d->n_addresses > 0)
		text_add(&t, " (%s)", ip_format(&d->addresses[d->address], ip));
	text_add(&t, ": %s", problem);
}

/* Detects a load balancer that closes idle connections. Call it when a connection is lost. After a
 * detection, PINGs are sent earlier, but at most every 5 s, as etcd demands
 * (--grpc-keepalive-min-time). */
static void learn_silence(struct dial *d)
{
	const uint64_t before_ms = d->silence_ms, now_ms = h2_silence_ms(d->conn);
	const bool equal =
		now_ms + SILENCE_EQUAL_MS > before_ms && now_ms < before_ms + SILENCE_EQUAL_MS;

	d->silence_ms = now_ms;
	d->n_silences = equal ? d->n_silences + 1 : 1;
	if (d->n_silences < SILENCES || now_ms < SILENCE_MIN_MS || now_ms > d->conf.ping_after_ms)
		return;
	d->conf.ping_after_ms = (uint32_t)(now_ms * 3 / 4);
	log_info("dial.silence", "place=%s ended_after_s=%u ping_after_s=%u", dial_place(d)->name,
		 (unsigned)(now_ms / 1000), d->conf.ping_after_ms / 1000);
}

/* Closes a connection that has failed or is unusable, and moves on to the next attempt. */
static void leave(struct dial *d, const char *why)
{
	char problem[sizeof(((struct err *)0)->text)];
	bool served = d->serves_since_ms &&
		      loop_now_ms(d->conf.loop) - d->serves_since_ms >= DIAL_WELL_MS;
	bool was_connected = d->connected;

	text_copy(problem, sizeof(problem), why); /* copied, because `why` may point into d->conn */
	log_debug("dial.left", "place=%s problem=\"%s\"", dial_place(d)->name, problem);
	d->connected = false;
	d->serves_since_ms = 0;
	h2_close(TAKE_PTR(d->conn));
	if (was_connected)
		d->conf.broken(d->conf.arg, problem);
	if (!served)
		add_problem(d, problem);
	if (!was_connected && !d->unreached.port)
		d->unreached =
			(struct dial_unreached){d->addresses[d->address], dial_place(d)->port};
	go_on(d, served);
}

static void on_up(void *arg)
{
	struct dial *d = arg;

	d->connected = true;
	d->conf.connected(d->conf.arg);
}

static void on_down(void *arg, const char *problem)
{
	struct dial *d = arg;

	if (d->serves_since_ms)
		learn_silence(d);
	leave(d, problem);
}

static void connect_to(struct dial *d)
{
	const struct dial_place *p = dial_place(d);

	d->conn = h2_open(&(struct h2_conf){
		.loop = d->conf.loop,
		.ip = d->addresses[d->address],
		.zone = p->zone,
		.port = p->port,
		.authority = p->authority,
		.tls = p->tls,
		.host = p->proves,
		.connect_timeout_ms = CONNECT_TIMEOUT_MS,
		.ping_after_ms = d->conf.ping_after_ms,
		.ping_timeout_ms = d->conf.ping_timeout_ms,
		.up = on_up,
		.down = on_down,
		.arg = d,
	});
}

static void on_addresses(void *arg, const struct ip *addresses, size_t n, const char *problem)
{
	struct dial *d = arg;

	if (n == 0) {
		add_problem(d, problem);
		dns_lookup_free(TAKE_PTR(d->lookup));
		go_on(d, false);
		return;
	}
	memcpy(d->addresses, addresses, n * sizeof(*addresses));
	d->n_addresses = n;
	dns_lookup_free(TAKE_PTR(d->lookup));
	connect_to(d);
}

static void on_timer(void *arg)
{
	struct dial *d = arg;
	const struct dial_place *p = dial_place(d);

	if (d->n_addresses == 0) {
		d->address = 0;
		if (!ip_is_set(&p->ip)) {
			d->lookup = dns_lookup_new(&(struct dns_conf){
				.loop = d->conf.loop,
				.host = p->host,
				.timeout_ms = LOOKUP_TIMEOUT_MS,
				.done = on_addresses,
				.arg = d,
			});
			return;
		}
		d->addresses[0] = p->ip;
		d->n_addresses = 1;
	}
	connect_to(d);
}

struct dial *dial_new(const struct dial_conf *conf)
{
	struct dial *d = MUST(calloc(1, sizeof(*d)));

	d->conf = *conf;
	d->random = conf->seed | 1; /* the random state must not be 0 */
	d->timer = loop_timer(conf->loop, on_timer, d);
	loop_timer_at(d->timer, 0);
	return d;
}

void dial_free(struct dial *d)
{
	if (!d)
		return;
	h2_close(d->conn);
	dns_lookup_free(d->lookup);
	loop_watch_free(d->timer);
	free(d);
}

void dial_set_places(struct dial *d, const struct dial_place *places, size_t n)
{
	assert(!d->conn && n > 0);
	d->conf.places = places;
	d->conf.n_places = n;
	d->place = 0;
}

struct h2 *dial_conn(const struct dial *d)
{
	return d->connected ? d->conn : NULL;
}

void dial_well(struct dial *d)
{
	if (!d->serves_since_ms)
		d->serves_since_ms = loop_now_ms(d->conf.loop);
}

void dial_leave(struct dial *d, const char *problem)
{
	if (d->connected)
		leave(d, problem);
}
