/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_PAGE_DRAWING_H
#define WIRE_STATUS_PAGE_DRAWING_H
/* Draws connections as SVG: sources on the left, targets on the right, and a line for each pair. */

#include "base/text.h"
#include "model/flows/flow_history.h"

#define PAGE_DRAWING_LINES_MAX ((size_t)500)

struct page_drawing_line {
	const char *from, *to; /* "shop/web", or any other name */
	enum flow_verdict verdict;
	uint64_t count;
};

/* The CSS class for each verdict. "Allowed" is not green, because an allowed connection may
 * fail. */
extern const char *const page_drawing_classes[FLOW_VERDICT__COUNT];

/* Adds the drawing, with the sources in the order of `lines`. Names in `namespace` (NULL = none)
 * are bold, and are shown without the namespace. */
void page_drawing_add(struct text *t, const struct page_drawing_line *lines, size_t n,
		      const char *namespace);

/* JavaScript that defines redraw(svg, shown). That function keeps only the lines whose index is in
 * the Set `shown`, and closes the gaps between the remaining rows. */
extern const char page_drawing_script[];

#endif
