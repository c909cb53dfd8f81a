/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PORTS_H
#define OS_PORTS_H
/* The ports of the pods' bridge and the interfaces of ptp pods, as the agent last saw them. When
 * the bridge was deleted, or a link was taken off it, this says which links to put back.
 *
 * The table is also written to a file in the run directory, for an agent that starts after the
 * bridge was deleted. A reboot removes the file together with the links. It has a line per link:
 *
 *	12 veth1234abcd on cni0 hairpin
 *
 * While policies exist, the pod's id and its addresses follow the name; "-" is none:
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
	char bridge[LINK_NAME_SIZE]; /* "" = there is none */

	struct ports_list {
		struct port *v; /* sorted by ifindex */
		size_t n, room;
	} known, next; /* next: of the dump that is under way */

	struct port pending; /* name, owner and addresses of a new link; the next dump takes it */
};

/* Reads the file of an earlier agent, once for each name of a bridge. `dir` NULL = no file. */
void ports_open(struct ports *p, const char *dir, const char *bridge);
void ports_close(struct ports *p);

/* For each dump of all links: begin, each link once, end. ports_end() replaces the table, and
 * writes the file if something differs. */
void ports_begin(struct ports *p);
/* NULL = it is not ours. */
struct port *ports_link(struct ports *p, const struct port *seen, const char *alias);
void ports_end(struct ports *p, const char *dir);

/* Applies `pending` without a dump, for a link on the bridge or of ptp, and writes the file. */
const struct port *ports_put(struct ports *p, const struct port *seen, const char *dir);

/* Does a notification about one link differ from the table? */
bool ports_is_news(const struct ports *p, const struct port *seen);

#endif
