/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_OUTPUT_H
#define KUBECTL_OUTPUT_H
/* The plugin's output streams. Everything that the plugin prints passes through them. The streams
 * remove control characters, because much of the text comes from pods. */

#include "view/layout.h"

#define OUTPUT_PROGRESS_COLUMNS 62

struct output_conf {
	/* Flags such as " --context=lab". They are inserted into printed commands, so that the
	 * commands reach the same cluster. */
	const char *cluster_flags;
	bool lays_out;	     /* wrap and colour the text, if the output is a terminal */
	bool shows_progress; /* show progress messages, if standard error is a terminal */
};

struct output {
	struct buffer text;  /* text for people, which is line-wrapped and coloured */
	struct buffer plain; /* text for people that is not wrapped, such as tables */
	struct buffer data;  /* JSON, YAML and HTML; cluster_flags are not inserted */
	struct buffer notes; /* messages for standard error */
	bool is_quiet;	     /* discard everything that is written to `notes` */

	struct output_conf conf;
	struct layout layout;
	struct buffer laid_out, line;
	int write_errno; /* the errno of the first failed write to standard output; 0 = none */
	/* The progress message that is on the screen; "" = none. */
	char progress[OUTPUT_PROGRESS_COLUMNS + 1];
	/* When the command started, and when the progress was last redrawn. */
	uint64_t began_ms, progress_ms;
};

/* Initializes the streams. `o` must not be moved afterwards, because the streams point to it. */
void output_init(struct output *o, const struct output_conf *conf);
void output_fini(struct output *o);
/* Flushes standard output. Returns the errno of the first write that has failed, or 0. */
int output_flush(struct output *o);

/* Shows a progress message on a terminal, until the next output. */
void output_progress(struct output *o, const char *fmt, ...) _printf_(2, 3);
/* Redraws the progress message once a second, with the command's running time. Call this regularly
 * while waiting. */
void output_tick(struct output *o);
/* Copies text without control characters, except tabs and line feeds. Non-ASCII bytes are kept only
 * as valid UTF-8 from U+00A0 up, because terminals act on the C1 controls below U+00A0. */
void output_clean(const char *text, struct buffer *out);

#endif
