/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/explain.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "diag/core/doctor/doctor.h"
#include "diag/core/explain/explain.h"
#include "diag/core/netpol/mistake_kinds.h"

#define EXIT_UNKNOWN 1
#define EXIT_USAGE   2
#define REPORT_SIZE  (16u << 10)
#define N_CLOSE	     3

static const char usage[] =
	"Usage: loden explain 'ERROR TEXT'\n"
	"       loden explain ID\n"
	"       journalctl -u kubelet -b | loden explain -\n"
	"Explains an error message: its meaning, usual causes and the next command.\n"
	"Knows messages of kubelet, containerd, CRI-O, CNI plugins, flannel, kube-proxy, the "
	"kernel, kubectl, kubeadm, CoreDNS and Loden. Needs no network or agent.\n"
	"  ID  a check, as loden doctor prints it in brackets; no argument lists all\n"
	"  -   read a log, and explain each known message once\n"
	"Exit code: 0 explained, 1 unknown message, 2 usage error.\n";

static int list_checks(struct arena *a)
{
	fputs(usage, stdout);
	for (size_t g = 0; g < CHECK_GROUPS; g++) {
		const struct check_group *group = doctor_groups[g];

		if (group->n)
			printf("\n%s:\n", group->title);
		for (size_t i = 0; i < group->n; i++)
			printf("  %-22s %s\n", group->checks[i].id,
			       doctor_words(group->checks[i].cause, a));
	}
	puts("\npolicies:");
	for (enum mistake m = 0; m < MISTAKE__COUNT; m++)
		printf("  %-21s  %s\n", mistake_kinds[m].id, mistake_kinds[m].cause);
	return 0;
}

static void print_found(const struct explain *e, bool lines, struct arena *a)
{
	char *buf = arena_array(a, char, REPORT_SIZE);

	for (size_t i = 0; i < e->n_found; i++) {
		struct text t = {.buf = buf, .size_bytes = REPORT_SIZE};

		e->found[i].n = lines ? e->found[i].n : 0;
		explain_report(&e->found[i], &t, a);
		printf("%s%s", i ? "\n" : "", buf);
	}
}

static int explain_paste(const char *paste, struct arena *a)
{
	const char *id = explain_id(paste, a), *close[N_CLOSE];
	char buf[REPORT_SIZE] = "";
	struct explain e;
	size_t n;

	if (id) {
		explain_check(id, &TEXT(buf), a);
		fputs(buf, stdout);
		return 0;
	}
	explain_begin(&e, true, a);
	explain_feed(&e, paste, strlen(paste));
	explain_end(&e);
	print_found(&e, false, a);
	if (e.n_found)
		return 0;
	puts("This text is not known. To see what is wrong on this node: loden doctor");
	n = explain_close(paste, close, N_CLOSE, a);
	for (size_t i = 0; i < n; i++)
		printf("%s  %s\n", i ? "" : "Similar known messages:\n", close[i]);
	return EXIT_UNKNOWN;
}

static int explain_input(struct arena *a)
{
	static char buf[64 << 10];
	struct explain e;
	size_t n, total = 0;

	if (isatty(STDIN_FILENO))
		fputs("Paste the text, then press Enter and Ctrl-D.\n", stderr);
	explain_begin(&e, false, a);
	while ((n = fread(buf, 1, sizeof(buf), stdin)) > 0) {
		explain_feed(&e, buf, n);
		total += n;
	}
	if (ferror(stdin)) {
		fprintf(stderr, "loden explain: cannot read standard input: %s\n", strerror(errno));
		return EXIT_USAGE;
	}
	explain_end(&e);
	if (!e.n_found && total < sizeof(buf)) {
		/* A terminal may have broken the lines. */
		explain_begin(&e, true, a);
		explain_feed(&e, buf, total);
		explain_end(&e);
	}
	print_found(&e, true, a);
	if (e.n_found)
		return 0;
	puts("No line is known. To see what is wrong on this node: loden doctor");
	return EXIT_UNKNOWN;
}

static int explain_arguments(int argc, char *argv[], struct arena *a)
{
	const char *first = argc > 1 ? argv[1] : NULL;

	if (!first)
		return list_checks(a);
	if (argc == 2 && strcmp(first, "-") == 0)
		return explain_input(a);
	if (argc == 2 && (strcmp(first, "--help") == 0 || strcmp(first, "-h") == 0)) {
		fputs(usage, stdout);
		return 0;
	}
	/* A text may begin with a dash, but then it has blanks. */
	if (!first[strspn(first, " \t\n")] || (first[0] == '-' && !strpbrk(first, " \t\n"))) {
		fprintf(stderr, "loden explain: not a text: \"%s\"\nSee: loden explain --help\n",
			TEXT_ESCAPED(first));
		return EXIT_USAGE;
	}
	return explain_paste(arena_join(a, argv + 1), a);
}

int explain_main(int argc, char *argv[])
{
	struct arena arena;
	int code;

	arena_init(&arena, 0);
	code = explain_arguments(argc, argv, &arena);
	arena_fini(&arena);
	return code;
}
