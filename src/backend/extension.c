/* SPDX-License-Identifier: Apache-2.0 */
/* The extension backend: commands from the configuration set up the routes between nodes
 * (core/planner/commands.h). */
#include "backend/backend.h"

#define AT(kind) ((size_t)(kind) * NETCONF_TEXT_SIZE)

static_assert(AT(COMMAND__COUNT) <= BACKEND_CONF_BYTES, "");

static const struct netconf_key keys[COMMAND__COUNT] = {
	[COMMAND_PRE] = {"PreStartupCommand", NETCONF_TEXT, AT(COMMAND_PRE), "\"\"",
			 "Runs first. Its output is published as the data of this node"},
	[COMMAND_POST] = {"PostStartupCommand", NETCONF_TEXT, AT(COMMAND_POST), "\"\"",
			  "Runs when this node has its lease, with the variables NETWORK, SUBNET, "
			  "IPV6SUBNET, PUBLIC_IP and PUBLIC_IPV6"},
	[COMMAND_ADD] =
		{"SubnetAddCommand", NETCONF_TEXT, AT(COMMAND_ADD), "\"\"",
		 "Runs for each other node, with these variables for that node, and its data "
		 "as standard input. It runs again after each start of the agent"},
	[COMMAND_REMOVE] = {"SubnetRemoveCommand", NETCONF_TEXT, AT(COMMAND_REMOVE), "\"\"",
			    "The same, when a node is gone"},
};

static void transport(const struct netconf *net, struct transport *ret)
{
	(void)net;
	ret->unrouted = true;
	ret->own_address = true;
}

const struct backend backend_extension = {
	.name = "extension",
	.help = "Your commands set up the routes between nodes. They run as root, so the agent "
		"needs --allow-extension. There is no shell: a command is split at white space, "
		"and then $NAME and ${NAME} are replaced in each word. Loden's image has no other "
		"programs",
	.keys = keys,
	.n_keys = ARRAY_SIZE(keys),
	.commands = true,
	.transport = transport,
};
