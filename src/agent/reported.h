/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_REPORTED_H
#define AGENT_REPORTED_H
/* What a source of leases has reported, so that it reports nothing twice: whether it answers, its
 * configuration, and how many of its entries are malformed.
 *
 * reported_up() and reported_down() return whether this is news. If it is, the caller logs it in
 * its own words and calls reported_send_source().
 */

#include "agent/source.h"
#include "os/net/dial.h"

#define REPORTED_NAME_SIZE	 300
#define REPORTED_PROBLEM_SIZE	 600
#define REPORTED_COMPLAINTS_SIZE 2000

/* Zero, with conf and kind set, is ready to use. */
struct reported {
	const struct source_conf *conf; /* borrowed */
	const char *kind;		/* "etcd": its name while it does not answer */
	bool by_ipv4;			/* its leases need IPv4: IPv6 alone is refused */
	bool up;
	char name[REPORTED_NAME_SIZE];
	char problem[REPORTED_PROBLEM_SIZE]; /* "" = up, or nothing reported yet */
	struct dial_unreached unreached;

	struct uplink_hints hints;
	bool have_net;
	struct netconf net;
	char complaints[REPORTED_COMPLAINTS_SIZE]; /* about the configuration */

	size_t n_malformed; /* the owner sets it to 0 at the start of each list */
	uint64_t malformed_ms;
	unsigned n_malformed_logged;
};

/* Sends any event; sets its time. */
void reported_send(struct reported *r, struct event *ev);

bool reported_up(struct reported *r, const char *name);
bool reported_down(struct reported *r, const char *problem);
/* Sends what the last of these two calls said. */
void reported_send_source(struct reported *r);

/* Sends them if they are other ones. The receiver may call the source. */
void reported_hints(struct reported *r, const struct uplink_hints *hints);

/* Decodes a configuration. Sends it if it is another one, or else what is wrong with it. `trouble`:
 * why it could not be read; NULL = `json` has it. `where` stands in front of complaints. Returns
 * the configuration, borrowed until the next call; NULL = it is not valid. */
const struct netconf *reported_config(struct reported *r, const char *json, size_t n,
				      const char *trouble, const char *where);
void reported_config_problem(struct reported *r, const char *problem);

/* Counts a malformed entry. True: log it; of all in one minute that are the first ten. */
bool reported_malformed(struct reported *r);

#endif
