/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/why/reason.h"

#include <string.h>

#include "base/text.h"

static uint32_t number_after(const char *text, const char *words)
{
	const char *at = text ? strstr(text, words) : NULL;

	return at ? (uint32_t)text_number(at + strlen(words)) : 0;
}

bool reason_read_format(const char *format, struct reason_format *ret)
{
	*ret = (struct reason_format){number_after(format, "\nID: "),
				      number_after(strstr(format, " reason;"), "offset:")};
	return ret->id && ret->at_bytes;
}

bool reason_name(const char *format, uint32_t reason, char *ret, size_t size_bytes)
{
	char head[32];
	const char *at;

	text_add(&TEXT(head), "{ %u, \"", reason);
	at = strstr(format, head);
	if (!at)
		return false;
	at += strlen(head);
	ret[0] = '\0';
	text_add(&(struct text){ret, size_bytes}, "%.*s",
		 (int)strspn(at, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"), at);
	return ret[0];
}
