/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_ANONYMIZE_H
#define VIEW_ANONYMIZE_H
/* Replaces the names and addresses in a support bundle (docs/reference/diagnostics.md).
 *
 * A list of the names would never be complete: logs mention deleted pods, and other programs'
 * rules mention anything. So a word stays only if it is a number, or a word of Loden's own messages
 * (vocabulary.sh). Each other word becomes "name-N". A tenant may also have chosen one of Loden's
 * words. So first pass all texts to anonymize_learn(), which finds words in the place of a name. */

#include "base/buffer.h"
#include "view/anonymize_ip.h"

#define ANONYMIZE_NOTICE                                                      \
	"Names and addresses are replaced, except those of the pod network. " \
	"--keep-names keeps them."

enum anonymize_format {
	ANONYMIZE_TEXT,
	/* Policies as kubectl prints them in YAML. Only the words of their schema stay, and
	 * annotations are removed. */
	ANONYMIZE_POLICIES,
};

/* Equal words and addresses get equal replacements in all texts. Start with a zeroed struct. */
struct anonymize {
	struct map words; /* maps a word's hash to what is known about it */
	unsigned n_replaced;
	struct anonymize_ip addresses;
};

void anonymize_fini(struct anonymize *an);

/* Notes that this is a name, such as that of a node. */
void anonymize_add_name(struct anonymize *an, const char *name);
/* Notes the names in the text, and the pod network if the text has doctor's facts. */
void anonymize_learn(struct anonymize *an, enum anonymize_format format, const char *text);
/* Appends the text with its replacements. */
void anonymize_write(struct anonymize *an, enum anonymize_format format, const char *text,
		     struct buffer *out);

#endif
