/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/reported.h"

#include <string.h>

#include "agent/options/conf.h"
#include "base/text.h"

#define MALFORMED_LOGGED    10
#define MALFORMED_LOGGED_MS 60000

void reported_send(struct reported *r, struct event *ev)
{
	ev->now_ms = loop_now_ms(r->conf->loop);
	r->conf->fn(r->conf->arg, ev);
}

bool reported_up(struct reported *r, const char *name)
{
	if (r->up && strcmp(r->name, name) == 0)
		return false;
	r->up = true;
	r->problem[0] = '\0';
	text_add(&TEXT(r->name), "%s", name);
	return true;
}

bool reported_down(struct reported *r, const char *problem)
{
	if (strcmp(r->problem, problem) == 0)
		return false;
	r->up = false;
	text_add(&TEXT(r->problem), "%s", problem);
	return true;
}

void reported_send_source(struct reported *r)
{
	struct event ev = {.type = EVENT_SOURCE, .source.up = r->up};

	ev.source.name = r->up ? r->name : r->kind;
	ev.source.problem = r->up ? NULL : r->problem;
	ev.source.connected = r->connected;
	ev.source.unreached = r->unreached.ip;
	ev.source.unreached_port = r->up ? 0 : r->unreached.port;
	reported_send(r, &ev);
}

void reported_hints(struct reported *r, const struct uplink_hints *hints)
{
	if (memcmp(&r->hints, hints, sizeof(*hints)) == 0)
		return;
	r->hints = *hints;
	reported_send(r, &(struct event){.type = EVENT_HINTS, .hints = hints});
}

void reported_config_problem(struct reported *r, const char *problem)
{
	struct event ev = {.type = EVENT_CONFIG, .config.problem = r->complaints};

	if (strcmp(r->complaints, problem) == 0)
		return;
	text_add(&TEXT(r->complaints), "%s", problem);
	reported_send(r, &ev);
}

const struct netconf *reported_config(struct reported *r, const char *json, size_t n,
				      const char *trouble, const char *where)
{
	char buf[REPORTED_COMPLAINTS_SIZE] = "", problem[REPORTED_COMPLAINTS_SIZE];
	struct text complaints = TEXT(buf), words = TEXT(problem);
	struct netconf net = {0};
	struct event ev = {.type = EVENT_CONFIG, .config.conf = &r->net};

	if (trouble)
		text_add(&complaints, "%s", trouble);
	else
		conf_load_network(r->conf->opts, json, n, &net, &complaints);
	if (r->by_ipv4 && netconf_leads6(&net))
		text_add(&complaints,
			 "EnableIPv4: must be true, because leases in %s need IPv4 (with "
			 "--kube-subnet-mgr a network can have IPv6 alone): false",
			 r->kind);
	if (buf[0]) {
		text_add(&words, "%s: %s", where, buf);
		reported_config_problem(r, problem);
		return NULL;
	}
	if (!r->have_net || !netconf_eq(&r->net, &net) || r->complaints[0]) {
		r->net = net;
		r->have_net = true;
		r->complaints[0] = '\0';
		reported_send(r, &ev);
	}
	return &r->net;
}

bool reported_malformed(struct reported *r)
{
	uint64_t now_ms = loop_now_ms(r->conf->loop);

	r->n_malformed++;
	if (now_ms - r->malformed_ms >= MALFORMED_LOGGED_MS) {
		r->malformed_ms = now_ms;
		r->n_malformed_logged = 0;
	}
	return r->n_malformed_logged++ < MALFORMED_LOGGED;
}
