/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_LOOK_H
#define CORE_LOOK_H
/* Decides when to look at the kernel next, and at which kinds of objects. Remembers which process
 * changed them.
 *
 * A notice asks for a look 1 ms later. If more notices come meanwhile, the look waits for them, but
 * at most 5 ms after the first. A kind can also be due at a later time, such as when a refused
 * object is tried again. And every audit interval ± 20 % all kinds are due, because the kernel does
 * not announce every change.
 */

#include "model/status.h"

#define LOOK_SOON_MS  1
#define LOOK_BURST_MS 5
#define LOOK_NEVER    UINT64_MAX

struct look {
	unsigned soon_kinds; /* after notices */
	uint64_t soon_ms, burst_ms;
	uint64_t later_ms[OBJECT__COUNT];
	uint64_t audit_ms;
	/* Who changed a kind last, since it was last looked at; who_ms 0 = not known. */
	struct culprit who[OBJECT__COUNT];
	uint64_t who_ms[OBJECT__COUNT];
};

void look_init(struct look *l);
/* These kinds may have changed. `who` NULL = not known. kinds 0: it only says who changed the kinds
 * of the notices before. */
void look_notice(struct look *l, unsigned kinds, const struct culprit *who, uint64_t now_ms);
void look_now(struct look *l, unsigned kinds, uint64_t now_ms);
/* At the latest at that time. */
void look_later(struct look *l, unsigned kinds, uint64_t at_ms);
/* The same, but the notices so far need no earlier look. */
void look_put_off(struct look *l, unsigned kinds, uint64_t at_ms);
/* The kinds that are due, which are then taken as looked at. Ignores the audit. */
unsigned look_take(struct look *l, uint64_t now_ms);
/* When the next kind is due, or the audit. */
uint64_t look_next_ms(const struct look *l);
/* The last process that changed one of these kinds; all zero if not known. */
struct culprit look_who(const struct look *l, unsigned kinds);
/* These kinds were dumped: later differences are not the work of earlier processes. */
void look_forget_who(struct look *l, unsigned kinds);

#endif
