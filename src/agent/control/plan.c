/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/control/plan.h"

#include <string.h>

#include "core/reconcile/diff.h"

static void feed_diff(void *arg, const struct object *o)
{
	diff_feed(arg, o);
}

int plan_print(struct os *os, struct planner *pl, FILE *out)
{
	struct arena arena;
	struct err err = {0};
	struct diff diff;
	const struct os_dump what = {OBJECT_ALL, feed_diff, &diff, .peek = true};
	struct os_taken taken;
	struct op slice[64];
	int n, n_ops = 0;

	arena_init(&arena, 0);
	diff_begin(&diff, planner_want(pl), OBJECT_ALL, planner_sweep(pl), &arena);
	if (kernel_dump(os, &what, &taken, &err) < 0) {
		fprintf(out, "Cannot read the kernel's state: %s\n", err.text);
		arena_fini(&arena);
		return -1;
	}
	do {
		n = (int)diff_next(&diff, slice, ARRAY_SIZE(slice));
		for (int i = 0; i < n; i++) {
			char line[OP_STRLEN];
			struct text t = TEXT(line);

			op_format(&slice[i], kernel_devmap(os), &t);
			fprintf(out, "would %s\n", line);
		}
		n_ops += n;
	} while (n == ARRAY_SIZE(slice));
	arena_fini(&arena);
	fprintf(out, "%d change%s.\n", n_ops, n_ops == 1 ? "" : "s");
	return n_ops;
}

void plan_print_lines(const char *label, const char *now, const char *then, FILE *out)
{
	for (size_t n; *then; then += n, then += *then == '\n') {
		n = strcspn(then, "\n");
		if (!text_has_line(now, then, n))
			fprintf(out, "%-8s %.*s\n", label, (int)n, then);
	}
}
