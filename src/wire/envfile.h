/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_ENVFILE_H
#define WIRE_ENVFILE_H
/* subnet.env: the assignments in it, and the subnets that the previous agent wrote there.
 *
 * core/want/envfile.h writes the file. wire/cni/flannel.h reads it for the CNI plugin, which needs
 * all values; the agent takes the subnets only as a hint.
 *
 * People edit the file, too. So the syntax is that of dotenv files: blank lines, # comments,
 * "export ", blanks around key and value, quotes, line ends of Unix and Windows. Variables ($X) and
 * values over several lines are not supported.
 */

#include "base/text.h"
#include "model/ip.h"

#define LIMIT_ENVFILE_BYTES 65536 /* readers refuse a longer file; Loden writes 150 bytes */

/* An assignment. Key and value point into the text and are not terminated. */
struct envfile_item {
	const char *key, *value; /* `value` is NULL for a line without '=' */
	size_t key_len, value_len;
};

/* Parses the next assignment, and moves *text past the assignment. Returns false at the end. */
bool envfile_next(const char **text, size_t *n, struct envfile_item *ret);
bool envfile_key_is(const struct envfile_item *item, const char *key);

enum envfile_part {
	ENVFILE_OURS,
	ENVFILE_THEIRS,
};

/* Appends the lines of one part of the file to `t`, unchanged. A line that sets one of the agent's
 * variables is ENVFILE_OURS. Other variables and comments, such as those for Docker, are
 * ENVFILE_THEIRS, and so is any other text after the first such variable or comment. The remaining
 * lines are corrupt. They count as ENVFILE_OURS, so that the agent replaces them. */
void envfile_pick(const char *text, size_t n, enum envfile_part part, struct text *t);

/* The values that the previous agent wrote. The networks have their host bits cleared. A network is
 * unset unless the last assignment of its variable lists exactly one valid network of its IP
 * family. */
struct envfile_previous {
	struct cidr network, subnet;
	struct cidr network6, subnet6;
	uint32_t mtu_bytes; /* 0 = absent or invalid */
};

/* Reads the previous agent's values from subnet.env. A value may be a comma-separated list. Invalid
 * entries are skipped, so the function cannot fail. */
void envfile_decode_previous(const char *text, size_t n, struct envfile_previous *ret);

#endif
