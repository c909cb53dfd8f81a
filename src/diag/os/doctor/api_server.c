/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/api_server.h"

#include <jansson.h>
#include <string.h>

#include "diag/os/node/client.h"
#include "model/health/facts.h"
#include "os/file.h"
#include "os/net/dns.h"

#define NAME_MS 350 /* the timeout of each of the two DNS lookups */

static void add_place(struct api_server *s, const struct ip *ip, uint16_t port)
{
	if (s->n < API_SERVER_PLACES_MAX)
		s->places[s->n++] = (struct api_server_place){*ip, port};
}

/* Adds the API servers behind the local load balancer of a k3s or RKE2 agent. kubelet connects to
 * that load balancer. A file lists the servers: {"ServerAddresses":["10.0.0.1:6443"], …}. */
static void find_balanced(const struct kubelet *k, struct api_server *s)
{
	static const char *const files[] = {"agent/etc/k3s-agent-load-balancer.json",
					    "agent/etc/rke2-api-server-agent-load-balancer.json"};
	char path[FILE_PATH_SIZE];
	struct server_url u;

	for (size_t i = 0; i < ARRAY_SIZE(files) && ip_is_loopback(&s->url.ip); i++) {
		json_t *root = json_load_file(file_in_dir(k->of.dir, files[i], path), 0, NULL);
		json_t *item;
		size_t at;

		json_array_foreach(json_object_get(root, "ServerAddresses"), at, item)
		{
			const char *text = json_string_value(item);

			if (text && server_url_parse(text, "", &u, NULL) == 0 && ip_is_set(&u.ip))
				add_place(s, &u.ip, u.port);
		}
		json_decref(root);
	}
}

struct lookup {
	struct api_server *server;
	struct loop *loop;
	struct err problem;
};

static void on_name(void *arg, const struct ip *found, size_t n, const char *problem)
{
	struct lookup *l = arg;

	for (size_t i = 0; i < n; i++)
		add_place(l->server, &found[i], l->server->url.port);
	err_set(&l->problem, 0, "%s", problem ? problem : "");
	loop_stop(l->loop);
}

/* Resolves the API server's name. Tries twice, because one packet may get lost. */
static bool look_up(struct text *facts, struct api_server *s)
{
	struct lookup l = {.server = s, .loop = loop_new()};
	const struct dns_conf conf = {
		.loop = l.loop,
		.host = s->url.host,
		.timeout_ms = client_patience(NAME_MS),
		.done = on_name,
		.arg = &l,
	};
	bool timed_out = false;

	for (int i = 0; i < 2 && !s->n; i++) {
		struct dns_lookup *lookup = dns_lookup_new(&conf);

		loop_run(l.loop);
		timed_out = dns_lookup_timed_out(lookup);
		dns_lookup_free(lookup);
	}
	if (s->n)
		facts_add(facts, "api/name", "%s is known", s->url.host);
	else if (timed_out) /* not a failure: kubelet waits much longer for DNS */
		facts_unknown(facts, "api/name", "the nameservers have not answered in time");
	else
		facts_add(facts, "api/name", "%s not found: %s", s->url.host, l.problem.text);
	return s->n > 0;
}

bool api_server_find(struct text *facts, const struct kubelet *k, struct api_server *s)
{
	if (server_url_parse(k->conf.server, "", &s->url, NULL) < 0)
		return false;
	if (!s->url.port)
		s->url.port = s->url.scheme == SERVER_URL_HTTP ? 80 : 443;
	text_copy(s->host, sizeof(s->host),
		  *k->conf.tls_server_name ? k->conf.tls_server_name : s->url.host);
	find_balanced(k, s);
	if (s->n) {
		facts_add(facts, "api/name", "%s has servers behind it", s->url.host);
		return true;
	}
	if (!ip_is_set(&s->url.ip))
		return look_up(facts, s);
	facts_add(facts, "api/name", "%s is an address", s->url.host);
	add_place(s, &s->url.ip, s->url.port);
	return true;
}
