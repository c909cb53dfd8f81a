/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_DOCTOR_HONEST_H
#define TESTS_DOCTOR_HONEST_H
/* The law for what `loden why` says: "ok" means seen, and a cause means proven.
 *
 * - A sentence that is ok, or ends the way, has no word of doubt before "Not known".
 * - Without what was sent and seen, nothing is ok.
 * - Without sightings, no place is blamed. Without the trace or a counter, no rule is.
 * - Rules that were only read never end a way.
 *
 * The functions print each breach, and return how many there are. */

/* Judges the facts again, without some of them. */
int honest_hold_story(const char *facts);
/* The first point for each sentence in the sources, and that the law can fail. */
int honest_hold_sources(void);

#endif
