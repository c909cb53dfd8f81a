/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_REPORTED_H
#define AGENT_REPORTED_H
/* Remembers what a lease source has reported, so that it reports nothing twice: whether it is up,
 * its configuration, and how many of its entries are malformed.
 *
 * reported_up() and reported_down() return whether the state has changed. If so, the caller logs
 * the change and calls reported_send_source(). */

#include "agent/source.h"
#include "os/net/dial.h"

#define REPORTED_NAME_SIZE	 300
#define REPORTED_PROBLEM_SIZE	 600
#define REPORTED_COMPLAINTS_SIZE 2000

/* To initialize it, set `conf` and `kind`, and zero the rest. */
struct reported {
	const struct source_conf *conf; /* borrowed */
	const char *kind;		/* "etcd"; the name while the source is down */
	/* The source's leases need IPv4, so an IPv6-only network is refused. */
	bool by_ipv4;
	bool up;
	char name[REPORTED_NAME_SIZE];
	/* Why the source is down. "" = it is up, or has reported nothing yet. */
	char problem[REPORTED_PROBLEM_SIZE];
	struct ip connected;
	struct dial_unreached unreached;

	struct uplink_hints hints;
	bool have_net;
	struct netconf net;
	char complaints[REPORTED_COMPLAINTS_SIZE]; /* about the configuration */

	/* The number of malformed entries. The source resets the count at the start of each
	 * list. */
	size_t n_malformed;
	uint64_t malformed_ms;
	unsigned n_malformed_logged;
};

/* Sets the time of an event, and sends it to the agent. */
void reported_send(struct reported *r, struct event *ev);

bool reported_up(struct reported *r, const char *name);
bool reported_down(struct reported *r, const char *problem);
/* Sends EVENT_SOURCE with the state from the last reported_up() or reported_down(). */
void reported_send_source(struct reported *r);

/* Sends the hints if they have changed. The receiver may call back into the source. */
void reported_hints(struct reported *r, const struct uplink_hints *hints);

/* Decodes the configuration in `json`, and sends it if it has changed. For an invalid
 * configuration, sends the problem instead, prefixed by `where`. If `trouble` is not NULL, it says
 * why the configuration could not be read. Returns the configuration, borrowed until the next call,
 * or NULL if it is invalid. */
const struct netconf *reported_config(struct reported *r, const char *json, size_t n,
				      const char *trouble, const char *where);
void reported_config_problem(struct reported *r, const char *problem);

/* Counts a malformed entry. Returns whether to log it, which is true for the first ten in a
 * minute. */
bool reported_malformed(struct reported *r);

#endif
