/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/names.h"

#include <stdio.h>

#include "model/hostport.h"

#include "backend/backend.h"

void names_link_alias(const struct planner_conf *conf, char ret[LINK_ALIAS_SIZE])
{
	snprintf(ret, LINK_ALIAS_SIZE, "loden%s%s", conf->instance[0] ? ":" : "", conf->instance);
}

void names_table(const struct planner_conf *conf, enum nft_role role, char ret[FW_NAME_SIZE])
{
	static const char *const ends[NFT_ROLE__COUNT] = {[NFT_ROLE_FIREWALL] = "",
							  [NFT_ROLE_GUARD] = "_peers",
							  [NFT_ROLE_LEAK_GUARD] = "_seal",
							  [NFT_ROLE_POLICY] = "_policy",
							  [NFT_ROLE_FLOWS] = "_flows"};

	text_copy(ret, FW_NAME_SIZE, role == NFT_ROLE_HOSTPORTS ? HOSTPORT_TABLE "*" : "");
	if (ends[role])
		snprintf(ret, FW_NAME_SIZE, "loden%s%.16s%s", conf->instance[0] ? "-" : "",
			 conf->instance, ends[role]);
}

void names_comment(const struct planner_conf *conf, char ret[FW_COMMENT_SIZE])
{
	snprintf(ret, FW_COMMENT_SIZE, "loden%s%s: flanneld forward", conf->instance[0] ? "-" : "",
		 conf->instance);
}

void names_link(const struct planner_conf *conf, const struct netconf *net, enum dev dev,
		char ret[LINK_NAME_SIZE])
{
	const struct transport t = backend_transport(net);
	const char *name = "";

	switch (dev) {
	case DEV_OVERLAY:
	case DEV_OVERLAY6:
	case DEV_SECOND:
	case DEV_SECOND6:
		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			if (net->enabled[v6] && t.dev[v6] == dev)
				name = t.link[v6];
		}
		break;
	case DEV_BRIDGE:
		name = conf->bridge ? conf->bridge_name : "";
		break;
	case DEV_SPARE:
		name = conf->bridge ? conf->spare_name : "";
		break;
	case DEV_NONE:
	case DEV_UPLINK:
	case DEV_LOOP:
	case DEV__COUNT:
		break;
	}
	text_copy(ret, LINK_NAME_SIZE, name);
}
