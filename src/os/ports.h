/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PORTS_H
#define OS_PORTS_H
/* The ports of the pods' bridge and the interfaces of ptp pods, as the agent last saw them. When
 * the bridge was deleted, or a link was taken off it, the table shows which links to put back.
 *
 * The table is also written to a file in the run directory, for an agent that starts after the
 * bridge was deleted. A reboot removes the file together with the links. Each link has a line:
 *
 *	12 veth1234abcd on cni0 hairpin
 *
 * Unless the policy mode is off, the pod's id and its addresses follow the name ("-" = no address):
 *
 *	12 veth1234abcd pod 9f3c0a7755e1d2b3 10.244.1.5 - on cni0 hairpin
 *
 * The line of a ptp pod ends in "ptp" instead.
 */

#include "base/err.h"
#include "model/port.h"

#define PORTS_NAME "ports"

struct ports {
	bool is_open;
	char bridge[LINK_NAME_SIZE]; /* the name of the pods' bridge; "" = none */

	struct ports_list {
		struct port *v; /* sorted by ifindex */
		size_t n, room;
	} known, next; /* `known` is the current table, and the dump in progress fills `next` */

	/* The name, owner and addresses of a new interface. The next dump copies them into the
	 * table. */
	struct port pending;
};

/* Loads the table of ports from the file of an earlier agent, unless the table is already open for
 * this bridge. If `dir` is NULL, no file is read. */
void ports_open(struct ports *p, const char *dir, const char *bridge);
void ports_close(struct ports *p);

/* For each dump of all interfaces, call ports_begin(), ports_link() for each interface, and
 * ports_end(). ports_end() replaces the table, and writes the file if something has changed. */
void ports_begin(struct ports *p);
/* Adds the interface to the new table, and returns its entry. Returns NULL if the interface does
 * not belong in the table. */
struct port *ports_link(struct ports *p, const struct port *seen, const char *alias);
void ports_end(struct ports *p, const char *dir);

/* Adds or updates one bridge port or ptp interface without a dump. It also copies the data of
 * p->pending into the table, and writes the file. */
const struct port *ports_put(struct ports *p, const struct port *seen, const char *dir);

/* Adds a port to the file, for the next agent. Call it only while no agent runs. */
int ports_append(const char *dir, const char *bridge, const struct port *port, struct err *err);

/* Returns whether the interface `seen`, from a notification, differs from its entry in the
 * table. */
bool ports_is_news(const struct ports *p, const struct port *seen);

#endif
