/* SPDX-License-Identifier: Apache-2.0 */
#include "os/why/node_of.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "backend/node_of.h"
#include "os/doctor/agent.h"
#include "os/file.h"
#include "wire/netconf.h"
#include "wire/peers_file.h"

static void read_network(struct pb_bytes json, struct text *facts)
{
	char complaints[200] = "";
	struct netconf net;

	if (netconf_decode((const char *)json.p, json.n, &net, &TEXT(complaints)) == 0)
		node_of_network(&net, facts);
}

static bool read_saved(const char *path, const struct ip *ip, struct text *facts)
{
	struct peers_file f;
	uint8_t *bytes;
	struct lease l;
	char when[32];
	time_t written;
	struct tm tm;
	size_t n;
	bool known;

	if (file_load(path, LIMIT_PEERS_FILE_BYTES, &bytes, &n, NULL) < 0)
		return false;
	known = peers_file_decode((struct pb_bytes){bytes, n}, &f, NULL) == 0;
	if (known) {
		written = (time_t)f.written_s;
		strftime(when, sizeof(when), "%F %H:%M", localtime_r(&written, &tm));
		facts_add(facts, "saved", "%s", when);
		read_network(f.netconf, facts);
		if (node_of_has(&f.own, ip)) {
			node_of_fact(ip, &f.own, PEER_OURS, facts);
		} else {
			while (peers_file_next(&f, &l) && !node_of_has(&l, ip))
				l = (struct lease){0};
			node_of_fact(ip, node_of_has(&l, ip) ? &l : NULL, PEER_OK, facts);
		}
	}
	free(bytes);
	return known;
}

void node_of_ask(const struct ip *ip, struct text *facts)
{
	char name[FACT_NAME_SIZE], buf[IP_STRLEN], request[64], path[FILE_PATH_SIZE];

	snprintf(request, sizeof(request), "facts %s\n", ip_format(ip, buf));
	if (agent_ask(request, facts) == 0 ||
	    read_saved(file_in_dir(agent_place.state_dir, "peers", path), ip, facts) ||
	    read_saved(file_in_dir(agent_place.run_dir, "peers", path), ip, facts))
		return;
	snprintf(name, sizeof(name), "holder/%s", ip_format(ip, buf));
	facts_unknown(facts, name, "no agent answers, and there is no saved state");
}
