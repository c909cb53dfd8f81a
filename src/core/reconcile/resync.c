/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reconcile/resync.h"

void resync_init(struct resync *l)
{
	*l = (struct resync){.soon_ms = RESYNC_NEVER, .audit_ms = RESYNC_NEVER};
	for (size_t i = 0; i < OBJECT__COUNT; i++)
		l->later_ms[i] = RESYNC_NEVER;
}

void resync_notice(struct resync *l, unsigned kinds, const struct culprit *who, uint64_t now_ms)
{
	unsigned by = kinds ? kinds : l->soon_kinds;

	for (size_t i = 0; who && who->pid && i < OBJECT__COUNT; i++) {
		if (by & OBJECT_BIT(i)) {
			l->who[i] = *who;
			l->who_ms[i] = now_ms;
		}
	}
	if (!kinds)
		return;
	if (!l->soon_kinds) {
		l->burst_ms = now_ms;
		l->soon_ms = RESYNC_NEVER;
	}
	l->soon_kinds |= kinds;
	if (l->soon_ms >= now_ms) /* an overdue dump is not postponed */
		l->soon_ms = MIN(l->burst_ms + RESYNC_BURST_MS, now_ms + RESYNC_SOON_MS);
}

void resync_now(struct resync *l, unsigned kinds, uint64_t now_ms)
{
	resync_later(l, kinds, now_ms);
}

void resync_later(struct resync *l, unsigned kinds, uint64_t at_ms)
{
	for (size_t i = 0; i < OBJECT__COUNT; i++) {
		if (kinds & OBJECT_BIT(i))
			l->later_ms[i] = MIN(l->later_ms[i], at_ms);
	}
}

void resync_put_off(struct resync *l, unsigned kinds, uint64_t at_ms)
{
	l->soon_kinds &= ~kinds;
	if (!l->soon_kinds)
		l->soon_ms = RESYNC_NEVER;
	resync_later(l, kinds, at_ms);
}

unsigned resync_take(struct resync *l, uint64_t now_ms)
{
	unsigned kinds = 0;

	if (l->soon_ms <= now_ms) {
		kinds = l->soon_kinds;
		l->soon_kinds = 0;
		l->soon_ms = RESYNC_NEVER;
	}
	for (size_t i = 0; i < OBJECT__COUNT; i++) {
		if (l->later_ms[i] <= now_ms) {
			kinds |= OBJECT_BIT(i);
			l->later_ms[i] = RESYNC_NEVER;
		}
	}
	return kinds;
}

uint64_t resync_next_ms(const struct resync *l)
{
	uint64_t next = MIN(l->soon_ms, l->audit_ms);

	for (size_t i = 0; i < OBJECT__COUNT; i++)
		next = MIN(next, l->later_ms[i]);
	return next;
}

void resync_dumped(struct resync *l, unsigned kinds, uint64_t now_ms)
{
	for (size_t i = 0; i < OBJECT__COUNT; i++) {
		if (kinds & OBJECT_BIT(i))
			l->dumped_ms[i] = now_ms;
	}
}

unsigned resync_recent(const struct resync *l, size_t n_peers, uint64_t interval_ms,
		       uint64_t now_ms)
{
	const uint64_t n_intervals = MIN(n_peers / RESYNC_PEERS, (size_t)RESYNC_INTERVALS_MAX);
	unsigned kinds = 0;

	for (size_t i = 0; i < OBJECT__COUNT; i++) {
		if (l->dumped_ms[i] && now_ms < l->dumped_ms[i] + n_intervals * interval_ms)
			kinds |= OBJECT_BIT(i);
	}
	return kinds & RESYNC_ANNOUNCED_KINDS;
}

struct culprit resync_who(const struct resync *l, unsigned kinds)
{
	struct culprit who = {0};
	uint64_t last = 0;

	for (size_t i = 0; i < OBJECT__COUNT; i++) {
		if ((kinds & OBJECT_BIT(i)) && l->who_ms[i] > last) {
			who = l->who[i];
			last = l->who_ms[i];
		}
	}
	return who;
}

void resync_forget_who(struct resync *l, unsigned kinds)
{
	for (size_t i = 0; i < OBJECT__COUNT; i++) {
		if (kinds & OBJECT_BIT(i))
			l->who_ms[i] = 0;
	}
}
