/* SPDX-License-Identifier: Apache-2.0 */
/* A kubectl that answers by the rules of tests/quick/kubectl/README.md, on Linux and Windows.
 *
 * RECORDED_KUBECTL names a directory. The rules are in its file "rules". Each call leaves there
 * call.N with its arguments, each ended by NUL, input.N with what it has read, and end.N once it
 * has answered. Calls run side by side, so they share no file that they write. */

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#ifdef _WIN32
# include <windows.h>
#else
# define O_BINARY 0
#endif

#define CAPTURES_MAX 9
#define POLL_US	     10000
#define HANG_POLLS   60000 /* so that it does not outlive a test that was killed */
#define EXIT_BROKEN  99

struct capture {
	const char *text;
	size_t len;
};

static struct capture captures[CAPTURES_MAX];
static const char *directory;
static FILE *input_log;

static void *must(void *p)
{
	if (p)
		return p;
	perror("recorded kubectl");
	exit(EXIT_BROKEN);
}

/* On Windows, makes the arguments UTF-8 and the standard streams binary. */
static char **portable_arguments(char *argv[])
{
#ifdef _WIN32
	int argc;
	wchar_t **wide = must(CommandLineToArgvW(GetCommandLineW(), &argc));

	argv = must(calloc((size_t)argc + 1, sizeof(*argv)));
	for (int i = 0; i < argc; i++) {
		const int size = WideCharToMultiByte(CP_UTF8, 0, wide[i], -1, NULL, 0, NULL, NULL);

		argv[i] = must(malloc((size_t)size));
		WideCharToMultiByte(CP_UTF8, 0, wide[i], -1, argv[i], size, NULL, NULL);
	}
	for (int fd = 0; fd <= STDERR_FILENO; fd++)
		setmode(fd, O_BINARY);
#endif
	return argv;
}

/* ---- the directory ---- */

static const char *path_of(const char *name, unsigned number)
{
	static char path[4096];

	snprintf(path, sizeof(path), number ? "%s/%s.%u" : "%s/%s", directory, name, number);
	return path;
}

/* Creates the first of NAME.1, NAME.2, … that does not exist, and returns its number. */
static unsigned take_number(const char *name)
{
	for (unsigned number = 1;; number++) {
		const int fd = open(path_of(name, number), O_WRONLY | O_CREAT | O_EXCL, 0600);

		if (fd >= 0) {
			close(fd);
			return number;
		}
		if (errno != EEXIST)
			must(NULL);
	}
}

static unsigned log_call(char *const args[])
{
	const unsigned number = take_number("call");
	FILE *f = must(fopen(path_of("call", number), "wb"));

	for (; *args; args++)
		fwrite(*args, 1, strlen(*args) + 1, f);
	fclose(f);
	input_log = must(fopen(path_of("input", number), "wb"));
	return number;
}

/* Returns the next line without its end, valid until the next call; NULL = there is none. */
static const char *next_line(FILE *f, FILE *copy)
{
	static char *line;
	static size_t room;
	size_t n = 0;
	int c;

	do {
		c = getc(f);
		if (n == room)
			line = must(realloc(line, room = 2 * room + 256));
		if (copy && c != EOF)
			putc(c, copy);
		line[n++] = (char)(c == EOF || c == '\n' ? '\0' : c);
	} while (c != EOF && c != '\n');
	return c == EOF && n == 1 ? NULL : line;
}

/* ---- rules ---- */

/* Returns what follows the keyword; NULL = the line has another one. */
static const char *after(const char *line, const char *keyword)
{
	const size_t n = strlen(keyword);

	if (strncmp(line, keyword, n) != 0 || (line[n] && line[n] != ' '))
		return NULL;
	return line + n + (line[n] == ' ');
}

/* Each * captures as little as it can. */
static bool matches(const char *glob, const char *text, size_t n_captured)
{
	for (; *glob != '*'; glob++, text++) {
		if (!*glob || *glob != *text)
			return *glob == *text;
	}
	for (size_t len = 0; len == 0 || text[len - 1]; len++) {
		if (n_captured < CAPTURES_MAX)
			captures[n_captured] = (struct capture){text, len};
		if (matches(glob + 1, text + len, n_captured + 1))
			return true;
	}
	return false;
}

/* Reads up to the first step of the rule that answers. False: none does. */
static bool find_rule(FILE *rules, const char *call)
{
	const char *line;

	for (unsigned number = 1; (line = next_line(rules, NULL)); number++) {
		char counter[32], *glob;

		if (after(line, "when") && matches(after(line, "when"), call, 0))
			return true;
		if (!after(line, "first"))
			continue;
		const unsigned long times = strtoul(after(line, "first"), &glob, 10);

		snprintf(counter, sizeof(counter), "line%u", number);
		if (*glob && matches(glob + 1, call, 0) && take_number(counter) <= times)
			return true;
	}
	return false;
}

/* Replaces %{1} to %{9} by the captures, and %{x1b} by that byte. */
static void print(FILE *stream, const char *text, const char *end)
{
	while (*text) {
		const char *mark = strstr(text, "%{") ?: text + strlen(text);

		fwrite(text, 1, (size_t)(mark - text), stream);
		if (!*mark)
			break;
		if (mark[2] == 'x')
			putc((int)strtoul(mark + 3, NULL, 16), stream);
		else if (mark[2] >= '1' && mark[2] <= '9')
			fwrite(captures[mark[2] - '1'].text ?: "", 1, captures[mark[2] - '1'].len,
			       stream);
		text = (char *)must(strchr(mark, '}')) + 1;
	}
	fputs(end, stream);
	fflush(stream);
}

/* Reads the standard input up to this line, or with "" to its end. */
static void read_input(const char *until)
{
	char *wanted = must(strdup(until));

	for (const char *line; (line = next_line(stdin, input_log));) {
		if (*wanted && strcmp(line, wanted) == 0)
			break;
	}
	fflush(input_log);
	free(wanted);
}

static void wait_for_file(const char *path)
{
	for (unsigned polls = 0; access(path, F_OK) != 0; polls++) {
		if (polls == HANG_POLLS)
			exit(EXIT_BROKEN);
		usleep(POLL_US);
	}
}

/* Takes the steps of a rule, and returns its exit code. */
static int answer(FILE *rules)
{
	for (const char *line, *rest; (line = next_line(rules, NULL));) {
		if ((rest = after(line, "out")))
			print(stdout, rest, "\n");
		else if ((rest = after(line, "part")))
			print(stdout, rest, "");
		else if ((rest = after(line, "err")))
			print(stderr, rest, "\n");
		else if ((rest = after(line, "warn")))
			print(stderr, rest, "");
		else if ((rest = after(line, "read")))
			read_input(rest);
		else if ((rest = after(line, "hang")))
			wait_for_file(path_of("interrupt", (unsigned)strtoul(rest, NULL, 10)));
		else if ((rest = after(line, "exit")))
			return (int)strtol(rest, NULL, 10);
		else
			break;
	}
	return 0;
}

/* Returns the arguments on one line. */
static const char *join(char *const args[])
{
	static char *line;
	size_t size = 1;

	for (size_t i = 0; args[i]; i++)
		size += strlen(args[i]) + 1;
	line = must(calloc(1, size));
	for (size_t i = 0, n = 0; args[i]; i++)
		n += (size_t)snprintf(line + n, size - n, "%s%s", i ? " " : "", args[i]);
	for (char *c = line; (c = strchr(c, '\n'));)
		*c = ' ';
	return line;
}

int main(int argc, char *argv[])
{
	char *const *args = portable_arguments(argv) + (argc > 0);
	unsigned number;
	FILE *rules;
	bool is_known;
	int code;

	directory = must(getenv("RECORDED_KUBECTL"));
	rules = must(fopen(path_of("rules", 0), "rb"));
	number = log_call(args);
	is_known = find_rule(rules, join(args));
	code = is_known ? answer(rules) : EXIT_BROKEN;
	fclose(must(fopen(path_of(is_known ? "end" : "unknown", number), "wb")));
	fclose(rules);
	return code;
}
