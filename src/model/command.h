/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_COMMAND_H
#define MODEL_COMMAND_H
/* One run of a command of the backend `extension`. */

#include "model/offer.h"

enum command_kind {
	COMMAND_PRE,	/* before this node publishes its lease */
	COMMAND_POST,	/* once this node has its lease */
	COMMAND_ADD,	/* a peer was added */
	COMMAND_REMOVE, /* a peer was removed */
	COMMAND__COUNT,
};

/* The node that a command is about. */
struct command_node {
	struct cidr subnet[IPV__COUNT];
	struct ip public_ip[IPV__COUNT];
};

struct command {
	enum command_kind kind;
	unsigned n_failures; /* of earlier runs */
	struct cidr network;
	struct command_node node;
	char data[OFFER_TEXT_SIZE]; /* of a peer */
};

#endif
