/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/doctor/chain.h"

#include <stdio.h>
#include <string.h>

#include "model/firewall/fw_fix.h"

static bool read_part(const char **path, char *ret, size_t size_bytes)
{
	const size_t n = strcspn(*path, "/");
	char name[FACT_VALUE_SIZE];
	const bool plain = fw_name_is_whole(fact_unescape(*path, n, name));

	snprintf(ret, size_bytes, "%.*s", (int)n, plain ? name : *path);
	*path += n + ((*path)[n] == '/');
	return plain;
}

static void read_place(const char *path, struct chain_place *ret)
{
	*ret = (struct chain_place){.plain = true};
	ret->plain &= read_part(&path, ret->family, sizeof(ret->family));
	ret->plain &= read_part(&path, ret->table, sizeof(ret->table));
	ret->plain &= read_part(&path, ret->chain, sizeof(ret->chain));
	ret->iptables = fw_fix_iptables(ret->family, ret->table, ret->chain);
}

/* The second part of the fact's name is the kind of packets, which is skipped. Names that begin
 * with "firewall/bridge/" have no such part, because "bridge" is already the chain's family. */
struct chain_place chain_of(const struct fact *f)
{
	const char *path = strchr(f->name, '/') + 1;
	struct chain_place c;

	if (!text_begins(path, "bridge/"))
		path += strcspn(path, "/") + (strchr(path, '/') != NULL);
	read_place(path, &c);
	return c;
}
