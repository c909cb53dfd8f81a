/* SPDX-License-Identifier: Apache-2.0 */
#include "missed.h"

const char sentence[] =
	"If conntrack has missed a window of a connection, it calls the next packet "
	"invalid, unless the entry is liberal.";

void prove(void)
{
	const struct missed c = missed_open();

	missed_pour(&c, 50);
	check(!missed_carries(&c, 300), "the next packet has passed");
	check(!missed_entry(&c, true).liberal, "it was liberal before");
	check(missed_carries(&c, 10000), "no packet passes");
	check(missed_entry(&c, false).is_scaled, "it looks like one that was picked up");
}
