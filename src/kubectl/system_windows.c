/* SPDX-License-Identifier: Apache-2.0 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <io.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>
/* The next header needs windows.h. */
#include <ntsecapi.h>

#include "base/buffer.h"
#include "kubectl/system.h"

#define N_STREAMS	  3 /* the three standard streams, indexed by the descriptor number */
#define INPUT_PIPE	  0
#define PIPE_BYTES	  (1u << 20)
/* Write in small chunks, because a pipe refuses a whole write that does not fit. */
#define WRITE_BYTES	  4096u
/* The interval for polling pipes. Windows has no function that waits for an anonymous pipe. */
#define POLL_MS		  5u
#define HIGHEST_EXIT_CODE 255u

struct system_child {
	HANDLE process;
	HANDLE pipes[N_STREAMS]; /* this process's ends of the pipes; NULL = closed */
};

static volatile bool is_interrupted;
static UINT code_page_before;

/* ---- UTF-8 and UTF-16; the caller frees the results ---- */

static wchar_t *wide_of(const char *text)
{
	const int n = MultiByteToWideChar(CP_UTF8, 0, text, -1, NULL, 0);
	wchar_t *wide = MUST(calloc((size_t)n + 1, sizeof(*wide)));

	MultiByteToWideChar(CP_UTF8, 0, text, -1, wide, n);
	return wide;
}

static char *text_of(const wchar_t *wide)
{
	const int n = WideCharToMultiByte(CP_UTF8, 0, wide, -1, NULL, 0, NULL, NULL);
	char *text = MUST(calloc((size_t)n + 1, 1));

	WideCharToMultiByte(CP_UTF8, 0, wide, -1, text, n, NULL, NULL);
	return text;
}

static void free_wide(wchar_t **wide)
{
	free(*wide);
}

/* ---- this process ---- */

/* Handles Ctrl-C and similar events, in a separate thread. If the console is closed, Windows ends
 * the program once this handler returns, or after 5 s. */
static BOOL WINAPI on_interrupt(DWORD event)
{
	is_interrupted = true;
	if (event == CTRL_CLOSE_EVENT)
		Sleep(INFINITE);
	return TRUE;
}

static void restore_code_page(void)
{
	fflush(stdout);
	SetConsoleOutputCP(code_page_before);
}

static HANDLE handle_of(FILE *stream)
{
	return (HANDLE)_get_osfhandle(_fileno(stream));
}

static void allow_escape_sequences(FILE *stream)
{
	HANDLE console = handle_of(stream);
	DWORD mode;

	if (GetConsoleMode(console, &mode))
		SetConsoleMode(console, mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
}

void system_begin(int *argc, char ***argv)
{
	wchar_t **wide = MUST(CommandLineToArgvW(GetCommandLineW(), argc));

	*argv = MUST(calloc((size_t)*argc + 1, sizeof(**argv)));
	for (int i = 0; i < *argc; i++)
		(*argv)[i] = text_of(wide[i]);
	LocalFree(wide);
	for (int fd = 0; fd < N_STREAMS; fd++)
		_setmode(fd, _O_BINARY);
	setvbuf(stdout, NULL, _IOFBF, BUFSIZ); /* a console is slow, and has no buffer by default */
	allow_escape_sequences(stdout);
	allow_escape_sequences(stderr);
	code_page_before = GetConsoleOutputCP();
	SetConsoleOutputCP(CP_UTF8);
	atexit(restore_code_page);
	SetConsoleCtrlHandler(on_interrupt, TRUE);
}

bool system_is_interrupted(void)
{
	return is_interrupted;
}

void system_ignore_interrupts(void)
{
	SetConsoleCtrlHandler(NULL, TRUE); /* ignore Ctrl-C; children inherit this setting */
	is_interrupted = false;
}

uint64_t system_now_ms(void)
{
	return GetTickCount64();
}

uint32_t system_random(void)
{
	uint32_t number;

	if (!RtlGenRandom(&number, sizeof(number)))
		number = GetTickCount() ^ GetCurrentProcessId() << 16;
	return number;
}

bool system_is_terminal(FILE *stream)
{
	DWORD mode;

	return GetConsoleMode(handle_of(stream), &mode);
}

uint32_t system_columns(void)
{
	CONSOLE_SCREEN_BUFFER_INFO screen;

	if (!GetConsoleScreenBufferInfo(handle_of(stdout), &screen))
		return 0;
	return (uint32_t)(screen.srWindow.Right - screen.srWindow.Left + 1);
}

FILE *system_open(const char *path)
{
	_cleanup_(free_wide) wchar_t *wide = wide_of(path);

	return _wfopen(wide, L"rb");
}

bool system_list(const char *path, void (*on_name)(void *arg, const char *name), void *arg)
{
	_cleanup_(free_wide) wchar_t *wide = wide_of(path);
	_WDIR *dir = _wopendir(wide);

	if (!dir)
		return false;
	for (const struct _wdirent *e; on_name && (e = _wreaddir(dir));) {
		char *name = text_of(e->d_name);

		on_name(arg, name);
		free(name);
	}
	_wclosedir(dir);
	return true;
}

/* ---- starting children ---- */

static bool is_absolute(const wchar_t *path)
{
	return path[0] && (path[1] == L':' ? path[2] && wcschr(L"\\/", path[2])
					   : wcsncmp(path, L"\\\\", 2) == 0);
}

/* Finds the program `name` in the absolute directories of the PATH. Windows' own search would begin
 * with the current directory, where anybody may have left a program. The caller frees the
 * result. */
static wchar_t *find_program(const char *name)
{
	_cleanup_(free_wide) wchar_t *list = MUST(_wcsdup(_wgetenv(L"PATH") ?: L""));
	_cleanup_(free_wide) wchar_t *file = wide_of(name);
	wchar_t path[MAX_PATH], *rest = NULL;

	for (wchar_t *dir = list; (dir = wcstok_s(dir, L";\"", &rest)); dir = NULL) {
		const DWORD n = SearchPathW(dir, file, L".exe", MAX_PATH, path, NULL);

		if (is_absolute(dir) && n > 0 && n < MAX_PATH)
			return MUST(_wcsdup(path));
	}
	return NULL;
}

/* Quotes an argument for CommandLineToArgvW(): backslashes are doubled only before a quote. */
static void add_argument(struct buffer *line, const char *word)
{
	buffer_add_text(line, line->len ? " \"" : "\"");
	for (const char *c = word; *c; c++) {
		const char next = c[strspn(c, "\\")];

		if (next == '"' || next == '\0')
			buffer_add_text(line, "\\");
		buffer_add(line, c, 1);
	}
	buffer_add_text(line, "\"");
}

static wchar_t *command_line(const char *const argv[])
{
	_cleanup_(buffer_fini) struct buffer line = {0};

	for (; *argv; argv++)
		add_argument(&line, *argv);
	return wide_of(buffer_text(&line));
}

static void close_handle(HANDLE *handle)
{
	if (*handle)
		CloseHandle(TAKE_PTR(*handle));
}

static bool make_pipe(int number, HANDLE *ret_ours, HANDLE *ret_theirs)
{
	DWORD mode = PIPE_NOWAIT;
	HANDLE ends[2];

	if (!CreatePipe(&ends[0], &ends[1], NULL, PIPE_BYTES))
		return false;
	*ret_ours = ends[number == INPUT_PIPE];
	*ret_theirs = ends[number != INPUT_PIPE];
	SetHandleInformation(*ret_theirs, HANDLE_FLAG_INHERIT, HANDLE_FLAG_INHERIT);
	return number != INPUT_PIPE || SetNamedPipeHandleState(*ret_ours, &mode, NULL, NULL);
}

/* Starts the child with the handles `theirs`. Returns 0 or an errno. */
static int spawn(const char *const argv[], HANDLE const theirs[N_STREAMS], HANDLE *ret)
{
	_cleanup_(free_wide) wchar_t *program = find_program(argv[0]);
	_cleanup_(free_wide) wchar_t *line = command_line(argv);
	STARTUPINFOW streams = {
		.cb = sizeof(streams),
		.dwFlags = STARTF_USESTDHANDLES,
		.hStdInput = theirs[INPUT_PIPE] ?: handle_of(stdin),
		.hStdOutput = theirs[1 + SYSTEM_OUT],
		.hStdError = theirs[1 + SYSTEM_ERR],
	};
	PROCESS_INFORMATION child;

	if (!program)
		return ENOENT;
	if (!CreateProcessW(program, line, NULL, NULL, TRUE, 0, NULL, NULL, &streams, &child))
		return GetLastError() == ERROR_FILENAME_EXCED_RANGE ? E2BIG : ENOEXEC;
	CloseHandle(child.hThread);
	*ret = child.hProcess;
	return 0;
}

struct system_child *system_start(const char *const argv[], bool shares_input)
{
	struct system_child *c = MUST(calloc(1, sizeof(*c)));
	HANDLE theirs[N_STREAMS] = {0};
	int error = 0;

	for (int i = shares_input; !error && i < N_STREAMS; i++)
		error = make_pipe(i, &c->pipes[i], &theirs[i]) ? 0 : EMFILE;
	error = error ?: spawn(argv, theirs, &c->process);
	for (int i = 0; i < N_STREAMS; i++)
		close_handle(&theirs[i]);
	if (!error)
		return c;
	system_release(c);
	errno = error;
	return NULL;
}

/* ---- running children ---- */

void system_release(struct system_child *c)
{
	if (c->process && TerminateProcess(c->process, HIGHEST_EXIT_CODE))
		WaitForSingleObject(c->process, INFINITE);
	close_handle(&c->process);
	for (int i = 0; i < N_STREAMS; i++)
		close_handle(&c->pipes[i]);
	free(c);
}

static DWORD readable_bytes(const struct system_child *c, enum system_stream stream)
{
	DWORD n;

	return PeekNamedPipe(c->pipes[1 + stream], NULL, 0, NULL, &n, NULL) ? n : 0;
}

size_t system_read(struct system_child *c, enum system_stream stream, char *buf, size_t size_bytes)
{
	DWORD n = readable_bytes(c, stream);

	return n && ReadFile(c->pipes[1 + stream], buf, MIN(n, size_bytes), &n, NULL) ? n : 0;
}

size_t system_write(struct system_child *c, const char *bytes, size_t n)
{
	size_t n_done = 0;

	for (DWORD written = 1; written && n_done < n; n_done += written) {
		if (!WriteFile(c->pipes[INPUT_PIPE], bytes + n_done, MIN(n - n_done, WRITE_BYTES),
			       &written, NULL))
			return n;
	}
	return n_done;
}

void system_close_input(struct system_child *c)
{
	close_handle(&c->pipes[INPUT_PIPE]);
}

int system_exit_code(struct system_child *c)
{
	DWORD code = HIGHEST_EXIT_CODE;

	if (WaitForSingleObject(c->process, 0) == WAIT_TIMEOUT)
		return -1;
	GetExitCodeProcess(c->process, &code);
	return (int)MIN(code, HIGHEST_EXIT_CODE);
}

void system_wait(struct system_child *const children[], size_t n, unsigned ms)
{
	HANDLE processes[SYSTEM_CHILDREN_MAX];

	for (size_t i = 0; i < n; i++) {
		if (readable_bytes(children[i], SYSTEM_OUT) ||
		    readable_bytes(children[i], SYSTEM_ERR))
			return;
		processes[i] = children[i]->process;
	}
	if (n)
		WaitForMultipleObjects((DWORD)n, processes, FALSE, MIN(ms, POLL_MS));
	else
		Sleep(ms);
}
