/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_OUTPUT_H
#define KUBECTL_OUTPUT_H
/* Everything that the plugin prints passes through one of these streams. They remove control
 * characters, because much of the text comes from pods. */

#include "view/layout.h"

#define OUTPUT_PROGRESS_COLUMNS 62

struct output_conf {
	/* Flags such as " --context=lab". They are inserted into printed commands, so that these
	 * reach the same cluster. */
	const char *cluster_flags;
	bool lays_out;	     /* wrap and colour the text, if the output is a terminal */
	bool shows_progress; /* show progress messages, if standard error is a terminal */
};

struct output {
	struct buffer text;  /* human-readable; line-wrapped and coloured */
	struct buffer plain; /* human-readable, but not wrapped; for tables */
	struct buffer data;  /* JSON, YAML and HTML; cluster_flags are not inserted */
	struct buffer notes; /* to standard error */
	bool is_quiet;	     /* notes are dropped */

	struct output_conf conf;
	struct layout layout;
	struct buffer laid_out, line;
	int write_errno; /* of the first failed write to standard output; 0 = none */
	char progress[OUTPUT_PROGRESS_COLUMNS + 1]; /* the message on the screen; "" = none */
	uint64_t began_ms, progress_ms;		    /* the start of the command; the last redraw */
};

/* `o` must not move afterwards. */
void output_init(struct output *o, const struct output_conf *conf);
void output_fini(struct output *o);
/* Flushes standard output. Returns the errno of its first failed write; 0 = none has failed. */
int output_flush(struct output *o);

/* Shows a progress message on a terminal, until the next output. */
void output_progress(struct output *o, const char *fmt, ...) _printf_(2, 3);
/* Redraws that message once a second, with the command's running time. Each wait calls it. */
void output_tick(struct output *o);
/* Copies text without its control characters, but keeps tabs and line feeds. Of the bytes above
 * ASCII it keeps only UTF-8 from U+00A0 on, because terminals also act on the C1 controls below
 * that. */
void output_clean(const char *text, struct buffer *out);

#endif
