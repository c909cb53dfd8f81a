/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/without_agent.h"

#include <errno.h>
#include <inttypes.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>

#include "cni/nft.h"
#include "core/cni/quarantine.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/ports.h"

/* The run directory of the agent that owns the table of core/cni/quarantine.h. */
#define RUN_DIR "/run/loden"

bool without_agent_is_due(const char *socket)
{
	const char *path = RUN_DIR "/" QUARANTINE_WAITING_NAME;
	char since[32];

	if (!text_begins(socket, RUN_DIR "/"))
		return false;
	if (file_read(path, since, sizeof(since), NULL) == 0)
		return (int64_t)clock_ms() - strtoll(since, NULL, 10) >= QUARANTINE_AFTER_MS;
	text_add(&TEXT(since), "%" PRIu64 "\n", clock_ms());
	file_replace(path, since, NULL);
	return false;
}

struct isolating {
	const char *link;
	const struct cni_result *pod;
};

static int put_chains(struct nft_change *c, void *arg, struct err *err _unused_)
{
	const struct isolating *x = arg;
	struct nft_batch *t = nft_change_batch(c, false);

	for (int to_pod = 0; to_pod < 2; to_pod++) {
		const struct quarantine q = quarantine_chains(x->link, x->pod, to_pod, c->a);

		nft_put_table(t, &q.hook.table);
		nft_put_chain(t, &q.node);
		nft_put_rules(t, &q.node);
		nft_put_chain(t, &q.hook);
		nft_put_rule(t, &q.hook, NFT_PUT_LAST, q.hook.rules);
	}
	return 0;
}

int without_agent_isolate(struct call *c, const char *link, uint64_t id,
			  const struct cni_result *pod, struct err *err)
{
	/* The result of the plugin bridge has the bridge, and then both ends of the veth pair. */
	const bool is_bridged = pod->n_ifaces == 3 && link == pod->ifaces[1].name;
	struct port port = {.place = PORT_ON, .pod = true, .owner = id};
	int r;

	port.ifindex = is_bridged ? if_nametoindex(link) : 0;
	if (!port.ifindex)
		return err_set(err, -EOPNOTSUPP, "the pod is on no bridge");
	text_copy(port.name, sizeof(port.name), link);
	for (size_t i = 0; i < pod->n_ips; i++)
		port.ip[!ip_is_v4(&pod->ips[i].address.ip)] = pod->ips[i].address.ip;
	r = ports_append(RUN_DIR, pod->ifaces[0].name, &port, err);
	return r < 0 ? r : nft_change(c->arena, put_chains, &(struct isolating){link, pod}, err);
}
