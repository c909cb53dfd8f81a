/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_REPORT_MAP_H
#define VIEW_REPORT_MAP_H
/* The report's map: for each namespace a drawing and a table of the connections of its workloads.
 * Namespaces with drops come first. */

#include "base/arena.h"
#include "base/text.h"
#include "model/flows/flow_history.h"

struct report_map;

/* Builds the map for the namespace `only`; NULL = all. The result is in `a`, and borrows from
 * `h`. */
const struct report_map *report_map_new(const struct flow_history *h, const char *only,
					struct arena *a);
void report_map_add_tiles(const struct report_map *m, struct text *t);
void report_map_add(const struct report_map *m, struct text *t);

/* The script that filters the map in the browser. The page must also include
 * page_drawing_script. */
extern const char report_map_script[];

#endif
