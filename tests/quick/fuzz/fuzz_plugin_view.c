/* SPDX-License-Identifier: Apache-2.0 */
/* What agents print, as the kubectl plugin merges and shows it. No control character passes, and
 * its JSON is valid. */
#include <stdlib.h>
#include <string.h>

#include "kubectl/output.h"
#include "view/anonymize.h"
#include "view/flow_rows.h"
#include "view/merge.h"
#include "view/node_records.h"
#include "view/peer_rows.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool holds)
{
	if (!holds)
		abort();
}

/* Cleans a line, and lays it out. */
static void on_line(void *layout, const char *line)
{
	_cleanup_(buffer_fini) struct buffer clean = {0};
	json_auto_t *utf8 = NULL;

	output_clean(line, &clean);
	for (const uint8_t *c = (const uint8_t *)buffer_text(&clean); *c; c++) {
		require(*c == '\t' || (*c >= ' ' && *c != 0x7f));
		require(*c != 0xc2 || c[1] >= 0xa0);
	}
	utf8 = json_string(buffer_text(&clean));
	require(utf8);
	layout_line(layout, buffer_text(&clean));
	buffer_clear(((struct layout *)layout)->out);
}

static void merge_twice(const char *text, struct merge_conf conf)
{
	_cleanup_(merge_fini) struct merge m = {conf};

	for (int i = 0; i < 2; i++) {
		merge_node(&m, i ? "b" : "a");
		merge_text(&m, text);
	}
	merge_print(&m);
}

static void merge_as_json(const char *text, const json_t *answer, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer out = {0};
	_cleanup_(buffer_fini) struct buffer clean = {0};
	_cleanup_(merge_fini) struct merge m = {.conf.out = &out};
	const json_t *rows = json_object_get(answer, "flows");
	const struct flow_row tagged = flow_rows_from_tag(arena_strdup(a, text));
	json_auto_t *all = NULL;

	merge_result(&m, &(struct merge_result){"a", 0, text, text});
	merge_row(&m, &tagged);
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const struct flow_row row = flow_rows_from_json(json_array_get(rows, i), i % 2);

		merge_row(&m, &row);
	}
	merge_print_json(&m, true, text);
	output_clean(out.text, &clean);
	all = json_loads(clean.text, 0, NULL);
	require(json_array_size(json_object_get(all, "nodes")) == 1);
}

/* No text makes a bundle keep a later name or address. */
static void hide_names(const char *text, enum anonymize_format format, struct arena *a)
{
	_cleanup_(anonymize_fini) struct anonymize an = {0};
	_cleanup_(buffer_fini) struct buffer out = {0};

	text = arena_printf(a, "%s\nzyzzyva 2001:db8:1234:5678:9abc::1\n", text);
	anonymize_learn(&an, format, text);
	anonymize_write(&an, format, text, &out);
	require(!strstr(buffer_text(&out), "zyzzyva") &&
		!strstr(buffer_text(&out), "5678:9abc::1\n"));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_(arena_fini) struct arena a = {0};
	_cleanup_(buffer_fini) struct buffer laid_out = {0};
	struct layout layout = {&laid_out, .columns = 40, .colour = true};
	_cleanup_(buffer_fini) struct buffer out = {.on_line = on_line, .arg = &layout};
	_cleanup_(node_records_fini) struct node_records names = {0};
	const char *text = memcpy(arena_array(&a, char, size + 1), data, size);
	json_auto_t *answer = json_loads(text, 0, NULL);
	struct ip ip;

	ip_parse("10.0.0.2", &ip);
	node_records_add_address(&names, "b", &ip);
	merge_twice(text, (struct merge_conf){&out, .namespace = "shop"});
	merge_twice(text, (struct merge_conf){&out, .joins_text = true});
	merge_twice(text, (struct merge_conf){&out, .last_rank = TAGS_UNKNOWN});
	merge_as_json(text, answer, &a);
	hide_names(text, ANONYMIZE_TEXT, &a);
	hide_names(text, ANONYMIZE_POLICIES, &a);
	peer_rows_is_isolated(answer);
	peer_rows_print(answer, "a", &names, true, &out);
	return 0;
}
