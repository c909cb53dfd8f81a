/* SPDX-License-Identifier: Apache-2.0 */
#include "model/status.h"

#include <string.h>

const char *const status_restart_names[] = {
	[STATUS_RESTART_ENDED] = "ended", [STATUS_RESTART_BUSY] = "busy",
	[STATUS_RESTART_LOST] = "lost",	  [STATUS_RESTART_GONE] = "gone",
	[STATUS_RESTART_BACK] = "back",	  [STATUS_RESTART_RELIST] = "relist",
};
static_assert(ARRAY_SIZE(status_restart_names) == STATUS_RESTART__COUNT, "a name for each");

const char *const status_problem_ids[] = {NULL, "some-nodes-lost", "all-nodes-lost",
					  "pods-cut-off"};
static_assert(ARRAY_SIZE(status_problem_ids) == STATUS_PROBLEM__COUNT, "an id for each");

void status_cut_advice(char *text)
{
	static const struct {
		const char *words;
		bool ends_line;
	} advice[] = {
		{"loden nodes names them; "},		{". Try: loden ", true},
		{". loden nodes shows ", true},		{". loden status there says why"},
		{"; loden doctor prints the commands"}, {": loden doctor prints the commands"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(advice); i++) {
		for (char *at = text; (at = strstr(at, advice[i].words));) {
			const char *rest = at + (advice[i].ends_line ? strcspn(at, "\n")
								     : strlen(advice[i].words));

			memmove(at, rest, strlen(rest) + 1);
		}
	}
}
