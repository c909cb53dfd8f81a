/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_FACTS_H
#define MODEL_HEALTH_FACTS_H
/* Facts about a node, as text: a line each, "NAME VALUE".
 *
 *	/proc/sys/net/ipv4/ip_forward 1
 *	link/eth0 up mtu 1500 mac 02:00:00:00:00:01
 *	link/ 1
 *	/etc/ufw/ufw.conf ? permission denied
 *
 * A name has no blanks. It is the file that the fact comes from, or a path that begins with the
 * kind of object. A list ends with a line that has its members' common prefix and their number. The
 * list is then complete, so a member that is not listed does not exist. A value that begins with
 * "? " says why the fact could not be read. A fact that nobody wrote is unknown, too.
 *
 * diag/model/facts_table.c declares all facts, and the words that checks look for.
 *
 * Users and other programs choose the names of links, chains and files. A byte that a terminal
 * cannot show, or that would end a word, is written as \xNN. So the name stays whole, and facts are
 * safe to print.
 */

#include "base/text.h"
#include "model/ip.h"

/* The name of a cluster object needs up to 326 bytes (diag/model/kube_ref.h). */
#define FACT_NAME_SIZE	336
#define FACT_VALUE_SIZE 1024 /* a longer value is cut */

struct fact {
	char name[FACT_NAME_SIZE], value[FACT_VALUE_SIZE];
};

/* Writes a fact. It removes spaces at both ends of the value, and turns line breaks into spaces. */
void facts_add(struct text *facts, const char *name, const char *fmt, ...) _printf_(3, 4);
void facts_unknown(struct text *facts, const char *name, const char *why);
/* Ends a list of `n` members. `why_not` is the reason why the list is incomplete; NULL =
 * complete. */
void facts_end(struct text *facts, const char *list, size_t n, const char *why_not);

/* Formats a fact's name as printf() does. The result is valid until the end of the block. */
#define FACT_NAME(...) fact_name((char[FACT_NAME_SIZE]){0}, __VA_ARGS__)
const char *fact_name(char ret[FACT_NAME_SIZE], const char *fmt, ...) _printf_(2, 3);

/* FACT_WORD() escapes spaces, so that a name is one word of a value. FACT_PART() also escapes
 * slashes, so that it is one part of a fact's name. The result is valid until the end of the
 * block. */
#define FACT_WORD(s) fact_escape((char[FACT_VALUE_SIZE]){0}, (s), " \\")
#define FACT_PART(s) fact_escape((char[FACT_VALUE_SIZE]){0}, (s), " \\/")
const char *fact_escape(char ret[FACT_VALUE_SIZE], const char *s, const char *also);
/* Returns the unescaped form of the `n` bytes at `word`. */
const char *fact_unescape(const char *word, size_t n, char ret[FACT_VALUE_SIZE]);

/* Finds a fact by its name. */
bool facts_find(const char *facts, const char *name, struct fact *ret);
/* Finds the next fact whose name begins with `prefix` and is longer than `prefix`. Start with *at =
 * facts. */
bool facts_next(const char **at, const char *prefix, struct fact *ret);

/* Returns whether the value has this keyword. A value can be a list of words: "up mtu 1500". A key
 * whose value users choose needs a row in model/health/facts.c, so that an interface called "up" is
 * not read as a keyword. */
bool fact_has(const struct fact *f, const char *word);
/* Returns the word that follows `word` in the fact's value; "" = there is none. */
const char *fact_after(const struct fact *f, const char *word, char ret[FACT_VALUE_SIZE]);
/* Returns the rest of the fact's value after `word`, including blanks; "" = nothing follows. */
const char *fact_rest(const struct fact *f, const char *word);
/* Parse the word after `word` as a number or an address. They return 0 or unset on failure. */
uint64_t fact_number(const struct fact *f, const char *word);
struct ip fact_ip(const struct fact *f, const char *word);
/* Returns whether `next` is the word that follows `word`. */
bool fact_says(const struct fact *f, const char *word, const char *next);

#endif
