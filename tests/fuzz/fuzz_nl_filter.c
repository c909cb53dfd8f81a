/* SPDX-License-Identifier: Apache-2.0 */
/* Rules of table filter as the kernel dumps them: Loden's, the reference plugin's, and those of
 * administrators. */

#include <stdlib.h>
#include <string.h>

#include "wire/nft/filter.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct nl_bytes rest = {data, size};
	struct filter_rule rule;
	struct arena arena;
	struct nl_msg m;

	arena_init(&arena, 0);
	while (nl_msg_next(&rest, &m)) {
		if (nft_filter_decode(&m, &arena, &rule) == 0 &&
		    (!rule.chain[0] || strlen(rule.comment) > 128))
			abort();
	}
	arena_fini(&arena);
	return 0;
}
