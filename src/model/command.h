/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_COMMAND_H
#define MODEL_COMMAND_H
/* One run of a command of the backend `extension`. */

#include "model/offer.h"

enum command_kind {
	COMMAND_PRE,	/* runs before this node publishes its lease */
	COMMAND_POST,	/* runs once this node has its lease */
	COMMAND_ADD,	/* runs when a peer was added */
	COMMAND_REMOVE, /* runs when a peer was removed */
	COMMAND__COUNT,
};

/* The node that a command is about. */
struct command_node {
	struct cidr subnet[IPV__COUNT];
	struct ip public_ip[IPV__COUNT];
};

struct command {
	enum command_kind kind;
	unsigned n_failures; /* how often earlier runs of this command have failed */
	struct cidr network;
	struct command_node node;
	char data[OFFER_TEXT_SIZE]; /* the BackendData that the peer has published */
};

#endif
