/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	(void)a, (void)b;
	return 0;
}

static bool value_eq(const void *a, const void *b)
{
	const struct envfile *x = a, *y = b;

	return strcmp(x->text, y->text) == 0;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	(void)o, (void)m;
	text_add(t, "subnet.env");
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct envfile *e = o;
	const char *line = e->text;

	(void)m;
	if (!*line)
		text_add(t, "absent");
	while (*line) {
		size_t n = strcspn(line, "\n");

		text_add(t, line == e->text ? "" : " ");
		text_add_escaped(t, line, n);
		line += n + (line[n] == '\n');
	}
}

const struct object_row object_envfile_row = {
	.name = "envfile",
	.size = sizeof(struct envfile),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
};
