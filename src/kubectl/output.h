/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_OUTPUT_H
#define KUBECTL_OUTPUT_H
/* All that the plugin prints passes one of these streams. They remove control characters, because
 * much of the text comes from pods. */

#include "view/layout.h"

#define OUTPUT_PROGRESS_COLUMNS 62

struct output_conf {
	/* Such as " --context=lab". Printed commands get them, so that they reach this cluster. */
	const char *cluster_flags;
	bool lays_out;	     /* on a terminal */
	bool shows_progress; /* on a terminal */
};

struct output {
	struct buffer text;  /* human-readable; line-wrapped and coloured */
	struct buffer plain; /* the same, for tables that must keep their lines */
	struct buffer data;  /* JSON, YAML and HTML, whose commands stay as they are */
	struct buffer notes; /* to standard error */
	bool is_quiet;	     /* notes are dropped */

	struct output_conf conf;
	struct layout layout;
	struct buffer laid_out, line;
	int write_errno; /* of the first failed write to standard output; 0 = none */
	char progress[OUTPUT_PROGRESS_COLUMNS + 1]; /* that is on the screen; "" = none */
	uint64_t began_ms, progress_ms;		    /* of the command; of the last drawing */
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
 * ASCII it keeps only UTF-8 from U+00A0 on, because terminals also obey the controls below that. */
void output_clean(const char *text, struct buffer *out);

#endif
