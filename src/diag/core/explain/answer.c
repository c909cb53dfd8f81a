/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/explain/answer.h"

#include <string.h>

#include "diag/core/explain/explain.h"
#include "diag/core/explain/ids.h"

#define N_CLOSE	    3
#define PIECE_BYTES (64u << 10)

static const char usage[] =
	"Usage: loden explain 'ERROR TEXT'\n"
	"       loden explain ID\n"
	"       journalctl -u kubelet -b | loden explain -\n"
	"Explains an error message: its meaning, usual causes and the next command.\n"
	"Knows messages of kubelet, containerd, CRI-O, CNI plugins, flannel, kube-proxy, the "
	"kernel, kubectl, kubeadm, CoreDNS and Loden. Needs no network or agent.\n"
	"  ID  an id that status, doctor or why prints in brackets; no argument lists all\n"
	"  -   read a log, and explain each known message once\n"
	"For an id, \"ids\" lists the ids of that fault in each command, \"causes\" its symptoms, "
	"\"covers\" its special cases, and \"within\" the more general fault.\n"
	"Exit code: 0 explained, 1 unknown message, 2 usage error.\n";

static void print_found(const struct explain *e, bool lines, struct arena *a, struct buffer *out)
{
	char *buf = arena_array(a, char, EXPLAIN_REPORT_SIZE);

	for (size_t i = 0; i < e->n_found; i++) {
		struct text t = {.buf = buf, .size_bytes = EXPLAIN_REPORT_SIZE};

		e->found[i].n = lines ? e->found[i].n : 0;
		explain_report(&e->found[i], &t, a);
		buffer_printf(out, "%s%s", i ? "\n" : "", buf);
	}
}

static enum answer_exit explain_paste(const char *paste, struct arena *a, struct buffer *out)
{
	const char *close[N_CLOSE];
	struct explain e;
	size_t n;

	if (explain_ids(paste, out, a))
		return ANSWER_EXPLAINED;
	explain_begin(&e, true, a);
	explain_feed(&e, paste, strlen(paste));
	explain_end(&e);
	print_found(&e, false, a, out);
	if (e.n_found)
		return ANSWER_EXPLAINED;
	buffer_add_line(out,
			"This text is not known. To see what is wrong on this node: loden doctor");
	n = explain_close(paste, close, N_CLOSE, a);
	for (size_t i = 0; i < n; i++)
		buffer_printf(out, "%s  %s\n", i ? "" : "Similar known messages:\n", close[i]);
	return ANSWER_UNKNOWN;
}

enum answer_exit answer_log(answer_read_fn *read, void *arg, struct buffer *out)
{
	_cleanup_(arena_fini) struct arena a = {0};
	char *buf = arena_array(&a, char, PIECE_BYTES);
	struct explain e;
	size_t total = 0;

	explain_begin(&e, false, &a);
	for (size_t n; (n = read(arg, buf, PIECE_BYTES)) > 0; total += n)
		explain_feed(&e, buf, n);
	explain_end(&e);
	if (!e.n_found && total < PIECE_BYTES) {
		/* Search again with the whole input as one message, because a terminal may have
		 * wrapped the lines. */
		explain_begin(&e, true, &a);
		explain_feed(&e, buf, total);
		explain_end(&e);
	}
	print_found(&e, true, &a, out);
	if (e.n_found)
		return ANSWER_EXPLAINED;
	buffer_add_line(out, "No line is known. To see what is wrong on this node: loden doctor");
	return ANSWER_UNKNOWN;
}

enum answer_exit answer_words(char *const words[], struct buffer *out, struct buffer *errors)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const char *first = words[0];

	if (!first) {
		buffer_add_text(out, usage);
		ids_list(out, &a);
		return ANSWER_EXPLAINED;
	}
	if (!words[1] && (strcmp(first, "--help") == 0 || strcmp(first, "-h") == 0)) {
		buffer_add_text(out, usage);
		return ANSWER_EXPLAINED;
	}
	/* Refuse empty input and unknown flags. An error message that begins with a dash differs
	 * from a flag by having spaces. */
	if (!first[strspn(first, " \t\n")] || (first[0] == '-' && !strpbrk(first, " \t\n"))) {
		buffer_printf(errors,
			      "loden explain: not a text: \"%s\"\nSee: loden explain --help\n",
			      TEXT_ESCAPED(first));
		return ANSWER_USAGE;
	}
	return explain_paste(arena_join(&a, words), &a, out);
}
