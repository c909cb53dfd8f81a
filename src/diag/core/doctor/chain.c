/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/doctor/chain.h"

#include <stdio.h>
#include <string.h>

#include "model/fw.h"

static bool read_part(const char **path, char *ret, size_t size_bytes)
{
	const size_t n = strcspn(*path, "/");
	char name[FACT_VALUE_SIZE];
	const bool plain = fw_name_is_whole(fact_unescape(*path, n, name));

	snprintf(ret, size_bytes, "%.*s", (int)n, plain ? name : *path);
	*path += n + ((*path)[n] == '/');
	return plain;
}

static bool is_in(const char *lines, const char *word)
{
	return text_has_line(lines, word, strlen(word));
}

static void read_place(const char *path, struct chain_place *ret)
{
	static const char *const programs[][2] = {
		{"ip", "iptables"},
		{"ip6", "ip6tables"},
		{"legacy", "iptables-legacy"},
		{"legacy6", "ip6tables-legacy"},
	};

	*ret = (struct chain_place){.plain = true};
	ret->plain &= read_part(&path, ret->family, sizeof(ret->family));
	ret->plain &= read_part(&path, ret->table, sizeof(ret->table));
	ret->plain &= read_part(&path, ret->chain, sizeof(ret->chain));
	if (!is_in("filter\nmangle\nraw\nsecurity\nnat", ret->table) ||
	    !is_in("PREROUTING\nINPUT\nFORWARD\nOUTPUT\nPOSTROUTING", ret->chain))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(programs); i++) {
		if (strcmp(ret->family, programs[i][0]) == 0)
			ret->iptables = programs[i][1];
	}
}

/* The list "firewall/bridge/" is named after its family. */
struct chain_place chain_of(const struct fact *f)
{
	const char *path = strchr(f->name, '/') + 1;
	struct chain_place c;

	if (!text_begins(path, "bridge/"))
		path += strcspn(path, "/") + (strchr(path, '/') != NULL);
	read_place(path, &c);
	return c;
}
