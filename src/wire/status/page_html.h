/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_PAGE_HTML_H
#define WIRE_STATUS_PAGE_HTML_H
/* What Loden's pages share: the style, the top of the page, and escaping. */

#include "base/text.h"

enum page_html_health {
	PAGE_HTML_OK,
	PAGE_HTML_PART,
	PAGE_HTML_BAD,
	PAGE_HTML_HEALTH__COUNT,
};

extern const char page_html_style[];

/* Appends HTML-escaped text, which is also safe in a double-quoted attribute. Unprintable
 * characters become "?". */
void page_html_text(struct text *t, const char *s);
void page_html_element(struct text *t, const char *name, const char *s);

struct page_html_top {
	enum page_html_health health;
	const char *title;   /* plain text, without HTML markup */
	const char *subject; /* the name of the node or cluster; NULL = no name is shown */
	const char *head;    /* more markup for <head> */
};

/* Writes the page up to its heading. Paragraphs may follow, and then PAGE_HTML_TOP_END. */
void page_html_begin(struct text *t, const struct page_html_top *top);
#define PAGE_HTML_TOP_END "\n</div>\n</header>\n"

/* Adds the hash source that allows this inline style or script in a Content-Security-Policy. */
void page_html_hash(struct text *t, const char *content);

#endif
