/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_EDIT_H
#define DIAG_CMD_EDIT_H
/* `loden edit FILE CHANGE [WORD]…`, with which a fix changes a file of another program.
 *
 * The change is made in a copy. The copy replaces the file only after the file's own program has
 * checked it. If the change is not certain to be right, the file stays as it is, and a message says
 * what to change. */

#include "base/arena.h"
#include "base/err.h"

int edit_main(int argc, char *argv[]);

/* ---- for the functions that implement a CHANGE ---- */

struct edit {
	struct arena *a;
	const char *text; /* the file's content; an edit_fn replaces it with the edited content */
	char **words;	  /* the arguments after the name of the change */
	/* The edit_fn sets the following fields. */
	const char *wish;  /* describes the change to the user: "add … to …" */
	const char *check; /* a shell command that validates the file "$1"; NULL = no validation */
	struct err err;
};

/* Edits e->text. Returns 0, or -EINVAL with the reason in e->err if the change is not safe. */
typedef int edit_fn(struct edit *e);

/* Returns a copy of e->text in which `with` replaces the `n` bytes at `at`. */
const char *edit_splice(const struct edit *e, const char *at, size_t n, const char *with);

/* Defined in edit_rules.c. */
edit_fn edit_nft_rule, edit_nft_own_tables, edit_iptables_rule, edit_comment_out;
/* Defined in edit_settings.c. */
edit_fn edit_enable_cri, edit_systemd_cgroup, edit_cni_conf_dir, edit_cni_bin_dir, edit_kubelet;

#endif
