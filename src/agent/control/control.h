/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CONTROL_CONTROL_H
#define AGENT_CONTROL_CONTROL_H
/* Publishes the agent's status. The control socket serves `loden status` and other commands. The
 * health port serves the health endpoints and the status page. systemd gets readiness, problems and
 * watchdog notifications. This module also logs each change of readiness or of its cause.
 *
 * Protocol of <run-dir>/loden.sock (mode 0660): the client sends one line: "status", "status json",
 * "facts", "facts ADDRESS", "nodes", "nodes json", "peers", "handshakes", "plan", "plan
 * CONFIGURATION" (net-conf.json in one line), "rotate-key", "denied", "fast", "captures",
 * "addresses", "flow-history", "name ADDRESS", "pod NAMESPACE NAME UID LINK ADDRESS…" (cni/admit.h)
 * or "alive". The first line of the answer is the exit code for the client, the rest is the text to
 * print. So the client can be of another version than the agent. os/net/serve.h says how the client
 * detects a truncated answer.
 *
 * The pod network works without this module. If the socket or a port is not available, the status
 * gets a note, and the agent tries again. */

#include "agent/options/opts.h"
#include "model/health/status.h"
#include "model/reach.h"
#include "os/loop.h"
#include "os/net/serve.h"

#define CONTROL_SOCKET_NAME "loden.sock"

enum control_exit {
	CONTROL_READY = 0,
	/* For the request "plan", this code means that the agent would change something. */
	CONTROL_NOT_READY = 1,
	CONTROL_NO_AGENT = 2, /* no agent runs, or it cannot answer this request */
};

struct page_flows;

struct control_conf {
	struct loop *loop;
	const struct opts *opts; /* borrowed */
	void *arg;
	void (*status)(void *arg, struct status *ret);
	/* Passes the status to the lease source. The status may be unchanged since the last
	 * call. */
	void (*report)(void *arg, const struct status *s);
	/* Writes the facts about this node, as planner_facts() does. */
	void (*facts)(void *arg, struct text *ret);
	/* Adds facts about the node that has this address, or about all peers if `ip` is NULL. */
	void (*node_of)(void *arg, const struct ip *ip, struct text *facts);
	/* Writes the changes that the agent would make now. If `config` is not NULL, writes the
	 * changes for that net-conf.json. */
	enum control_exit (*plan)(void *arg, const char *config, FILE *ret_text);
	/* Gives the node a new key. Writes the public key, or the reason for a failure. */
	enum control_exit (*rotate_key)(void *arg, struct text *ret);
	/* Copies the probe results of peers, and returns their number. If there are none, `why`
	 * gets the reason. */
	size_t (*peers)(void *arg, struct reach_peer ret[REACH_PEERS], struct text *why);
	/* Writes a line for each other node (core/reach/survey.h). */
	void (*all_nodes)(void *arg, FILE *out);
	/* Writes "SUBNET SECONDS" for the last handshake with each node; -1 = there was none. */
	void (*handshakes)(void *arg, FILE *out);
	/* Writes the recently denied connections, as traffic_print_denied() does. */
	void (*denied)(void *arg, FILE *out);
	/* Writes the flow history, as flows_agent_export() does. */
	void (*flow_history)(void *arg, FILE *out);
	/* Writes the ids of the eBPF programs and the fast flows, as fast_agent_tell() does. */
	void (*fast)(void *arg, FILE *out);
	/* Handles the start or end of a packet capture. It prints nothing. */
	void (*captures)(void *arg, FILE *out);
	/* Writes the addresses that nodes send from, a line for each. */
	void (*addresses)(void *arg, FILE *out);
	/* Returns the name of the node with this address, as review_node_fn does. */
	const char *(*name_node)(void *arg, const struct ip *ip);
	/* Returns the flows for the status page (traffic_draw()); NULL = none. */
	const struct page_flows *(*flows)(void *arg);
	/* Returns whether a new pod's policies are in force. `pod` is the rest of the request. */
	enum control_exit (*admit)(void *arg, const char *pod, struct text *why);
};

struct control;

/* Opens the socket and the health port. Never fails, but aborts if there is no memory. */
struct control *control_new(const struct control_conf *conf);
void control_free(struct control *f);
/* Creates the socket again if its file was removed or replaced. Needs the agent's lock. */
void control_keep_socket(struct control *f);

/* Logs and reports the status. Call it when the readiness or the problem may have changed. */
void control_changed(struct control *f);
/* Calls control_changed() if the readiness or the problem has changed. It checks at most once a
 * second. Polling is needed because some conditions change without a notification. */
void control_poll(struct control *f);

#endif
