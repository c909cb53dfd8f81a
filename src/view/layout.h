/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_LAYOUT_H
#define VIEW_LAYOUT_H
/* Lays out a command's output for a terminal: wraps lines with a hanging indent, and colours their
 * labels. Commands and YAML are never broken, so that users can paste them. */

#include "base/buffer.h"

/* The caller sets the first three members. */
struct layout {
	struct buffer *out;
	uint32_t columns; /* 0 = lines are not wrapped */
	bool colour;
	bool in_yaml, in_fix; /* the previous line was part of YAML, or of a suggested fix */
	size_t indent;	      /* the indent of the previous line, in columns */
};

/* Writes one line. `line` has no line feed. */
void layout_line(struct layout *l, const char *line);

#endif
