/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_FIREWALL_PATHS_H
#define CORE_OUTCOME_FIREWALL_PATHS_H
/* Checks whether the node's firewall has closed a path into or out of the cluster. No probe can
 * take these paths, so the agent evaluates the rules, and sends nothing.
 *
 * A firewall may block either path on purpose, so only a path that has worked can be a fault:
 *
 *   - The path from pods to the internet has worked if the rules have ever passed it.
 *
 *   - A NodePort or host port has worked if the rules have passed it, and conntrack has shown an
 *     outside client that got a reply from it.
 *
 * A path is closed only if the rules drop the packets of all senders.
 */

#include "core/outcome/observation.h"
#include "core/outcome/outside_hosts.h"
#include "model/firewall/fw_verdict.h"

/* The maximum number of NodePorts and host ports that are remembered as having worked. A small
 * sample is enough, because a firewall that closes such ports usually closes most of them. */
#define FIREWALL_PATHS_PORTS	  8
#define FIREWALL_PATHS_LINE_SIZE  sizeof("65535/tcp\n")
#define FIREWALL_PATHS_FILE_SIZE  (FIREWALL_PATHS_PORTS * FIREWALL_PATHS_LINE_SIZE)
/* The file in the state directory that lists the ports that have worked, one on each line, such as
 * "30080/tcp". */
#define FIREWALL_PATHS_PORTS_FILE "worked-ports"

/* The addresses and interfaces of the paths from pods to the internet and from outside clients to
 * pods, in the leading IP family. */
struct firewall_ends {
	struct cidr network, subnet; /* the pod network, and this node's part of it */
	struct ip address;	     /* the node's address on the uplink */
	char uplink[LINK_NAME_SIZE];
	char pod_link[LINK_NAME_SIZE];
	struct outside_route internet;
};

/* The rule or chain policy that drops a packet. */
struct firewall_drop {
	/* Names the rule or policy, such as "rule 3 of the chain FORWARD"; "" = nothing drops the
	 * packet. */
	char place[200];
	/* A shell command that lists the chain; "" = the chain's name cannot be quoted. */
	char command[200];
};

/* A port of the node that DNAT forwards to pods. */
struct published_port {
	uint16_t number;
	bool is_udp;
	bool has_worked;
	bool has_rule; /* a DNAT rule for the port exists */
	bool passes_before_dnat;
	struct firewall_drop drop;
};

struct published_ports {
	/* The ports that have worked come first. The others are new, and were seen in conntrack. */
	struct published_port v[2 * FIREWALL_PATHS_PORTS];
	size_t n;
};

/* What one evaluation of the rules has found. */
struct firewall_verdicts {
	/* The rules accept packets from pods to the internet. False if the verdict is unknown. */
	bool passes_internet;
	struct firewall_drop internet;
	struct published_ports ports;
};

/* A zeroed struct is a valid initial state. */
struct firewall_paths {
	struct firewall_drop internet;
	struct published_port port;
	/* The number of evaluations in a row that have found each path closed. */
	unsigned n_internet_closed, n_port_closed;
};

/* ---- the packets ---- */

/* Returns a packet pattern for rule evaluation: a new connection from any pod of this node to any
 * TCP port of a public address. */
struct fw_packet firewall_paths_to_internet(const struct firewall_ends *e);
/* These return the pattern of a new connection from any client to the port: the first function
 * before DNAT, and the second after it. */
struct fw_packet firewall_paths_to_port(const struct firewall_ends *e,
					const struct published_port *p);
struct fw_packet firewall_paths_to_pods(const struct firewall_ends *e,
					const struct published_port *p);

/* ---- the ports ---- */

/* Parses the content of FIREWALL_PATHS_PORTS_FILE, and adds its ports. Skips malformed lines. */
void firewall_paths_parse_ports(const char *text, struct published_ports *ret);
/* Adds the destination port of a connection from outside the cluster to the node's address. Other
 * connections are ignored. The caller passes only those that have DNAT and a reply. */
void firewall_paths_add_connection(const struct firewall_ends *e, const struct service_attempt *a,
				   struct published_ports *ret);
/* Writes the new content of FIREWALL_PATHS_PORTS_FILE. Call it after all ports are evaluated. */
void firewall_paths_format_ports(const struct published_ports *ports, struct text *t);

/* ---- the result ---- */

/* Records one evaluation of the rules. */
void firewall_paths_take(struct firewall_paths *f, const struct firewall_verdicts *v,
			 const struct worked *worked);
/* Returns whether the last evaluation found a path closed that has worked before. */
bool firewall_paths_is_failing(const struct firewall_paths *f);
/* Adds a condition for each closed path. Call it after all probes have added their conditions. */
void firewall_paths_status(const struct firewall_paths *f, const struct worked *worked,
			   const char *state_dir, struct status *s);

#endif
