/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_EDIT_H
#define DIAG_CMD_EDIT_H
/* `loden edit FILE CHANGE [WORD]…`: how a remedy changes a file of another program.
 *
 * The change is made in a copy. The file's own program checks the copy, and only then it replaces
 * the file. If the change is not certain, the file stays, and the message says what to change.
 */

#include "base/arena.h"
#include "base/err.h"

int edit_main(int argc, char *argv[]);

/* ---- for the changes ---- */

struct edit {
	struct arena *a;
	const char *text; /* of the file; a change replaces it, unless all is as wanted */
	char **words;	  /* behind the name of the change */
	/* Set by the change: */
	const char *wish;  /* the change for people: "add … to …" */
	const char *check; /* a shell command that checks the file "$1"; NULL = there is none */
	struct err err;
};

/* 0, or -EINVAL: `err` says why the change is not safe. */
typedef int edit_fn(struct edit *e);

/* The text, with `with` in place of the `n` bytes at `at`. */
const char *edit_splice(const struct edit *e, const char *at, size_t n, const char *with);

/* edit_rules.c */
edit_fn edit_nft_rule, edit_nft_own_tables, edit_iptables_rule, edit_comment_out;
/* edit_settings.c */
edit_fn edit_enable_cri, edit_systemd_cgroup, edit_cni_conf_dir, edit_cni_bin_dir, edit_kubelet;

#endif
