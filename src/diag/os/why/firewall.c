/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/why/firewall.h"

#include "diag/os/node/collect.h"
#include "diag/os/node/firewall.h"

static const struct fw_question *asked;
static size_t n_asked;

static void follow_all(struct text *facts)
{
	static struct firewall fw;

	firewall_open(&fw);
	for (size_t i = 0; i < n_asked; i++) {
		struct firewall_list l = {facts, asked[i].group};

		firewall_follow(&fw, &asked[i].packet, &l);
		facts_end(facts, FACT_NAME("firewall/%s/", l.name), l.n, fw.unknown);
	}
}

/* Reads the rules in a child process, which can be killed after FIREWALL_MS. The time for one
 * netlink dump grows with the square of the number of chains, and only a signal can interrupt a
 * dump. */
void firewall_read(const struct fw_question *questions, size_t n, struct text *facts)
{
	struct fact end;

	asked = questions;
	n_asked = n;
	if (n)
		collect_within(follow_all, FIREWALL_MS, facts);
	for (size_t i = 0; i < n; i++) {
		const char *list = FACT_NAME("firewall/%s/", questions[i].group);

		if (!facts_find(facts->buf, list, &end))
			facts_unknown(facts, list,
				      "the rules are too many for the time that there is");
	}
}
