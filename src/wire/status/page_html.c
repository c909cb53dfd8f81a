/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/status/page_html.h"

#include <string.h>

#include "base/base64.h"
#include "base/sha512.h"

/* The Content-Security-Policy has this sheet's hash, so no other style or style attribute works. */
const char page_html_style[] =
	":root{color-scheme:light dark;--bg:#f5f6f8;--card:#fff;--ink:#1a1f26;--soft:#59636e;"
	"--line:#e1e5ea;--ok:#137a48;--part:#8f5f00;--bad:#c02718;--pass:#5b7fae}"
	"@media(prefers-color-scheme:dark){:root{--bg:#0e1216;--card:#171c22;--ink:#e7ebef;"
	"--soft:#9ba6b2;--line:#2a313a;--ok:#46bd80;--part:#e2ab45;--bad:#ff8172;--pass:#7397c6}}"
	"*{box-sizing:border-box;margin:0}"
	"body{background:var(--bg);color:var(--ink);font:1rem/1.5 system-ui,sans-serif;"
	"max-width:56rem;margin:auto;padding:1.5rem 1rem 3rem;overflow-wrap:anywhere}"
	"header{display:flex;gap:1.25rem;align-items:flex-start;padding:1rem 0 0}"
	"header svg{flex:none;width:3.5rem;height:3.5rem;padding:.8rem;border-radius:50%;"
	"background:var(--now);fill:none;stroke:var(--bg);stroke-width:3;stroke-linecap:round;"
	"stroke-linejoin:round}"
	".soft{--now:var(--soft)}.ok{--now:var(--ok)}.part{--now:var(--part)}.bad{--now:var(--bad)}"
	"h1{font-size:1.75rem;line-height:1.25}h2{font-size:1.1rem;margin:2rem 0 .6rem}"
	"h1 small{display:block;font-size:1.1rem;font-weight:400;margin-bottom:.15rem}"
	"h1 b{color:var(--ink)}h3{font-size:1rem}"
	"header p{margin-top:.4rem}small,dt,th,time,footer,.soft{color:var(--soft)}"
	"small{font-size:.875rem}"
	".card,li[class],.sums div{background:var(--card);border:1px solid var(--line);"
	"border-radius:.6rem;padding:.9rem 1.1rem}.card{overflow-x:auto}"
	"ul{list-style:none;padding:0}"
	"li[class]{border-left:.3rem solid var(--now);margin-bottom:.6rem}"
	"li[class] "
	"p+p,code+p{color:var(--soft);margin-top:.4rem}li+li:not([class]){border-top:1px solid "
	"var(--line);margin-top:.6rem;padding-top:.6rem}"
	"header p::first-letter,.more span::first-letter{text-transform:uppercase}"
	".sums{display:grid;gap:.6rem;grid-template-columns:repeat(auto-fit,minmax(9rem,1fr))}"
	".sums{margin-top:2rem}"
	".sums dd{font-size:1.5rem;font-weight:600;line-height:1.3}"
	".sums dd+dd{font-size:.875rem;font-weight:400;color:var(--soft)}"
	".facts{display:grid;grid-template-columns:auto 1fr;gap:.35rem 1.25rem}"
	"table{width:100%;border-collapse:collapse}th,td{text-align:left;vertical-align:top;"
	"padding:.5rem .75rem .5rem 0}tbody tr:not([class]){border-top:1px solid var(--line)}"
	"thead th{font-size:.875rem;font-weight:400;padding-top:0}"
	"tbody th{color:var(--ink);font-weight:400}th span,th a,td b{margin-right:.75rem}"
	"td,thead th{overflow-wrap:normal}tbody th{min-width:8.5rem}td b{color:var(--now)}"
	"td small{white-space:nowrap}"
	".more span{display:block}.same>*{padding-top:0}"
	".more td{padding:0 0 .6rem;color:var(--soft);overflow-wrap:anywhere}"
	"code{display:block;font:.875rem/1.5 ui-monospace,monospace;color:var(--ink);"
	"background:var(--bg);border-radius:.35rem;padding:.4rem .7rem;margin:.5rem 0 0;"
	"white-space:pre-wrap;user-select:all;-webkit-user-select:all}"
	".flows{display:block;width:100%;min-width:36rem;margin-bottom:1rem;font-size:14px}"
	".flows text{fill:var(--ink)}.flows .soft,.flows circle{fill:var(--soft)}"
	".flows .from{text-anchor:end}.flows .home{font-weight:700}"
	".flows path{fill:none;stroke:var(--now);stroke-width:2.5;stroke-dasharray:6 6;"
	"stroke-linecap:round}"
	".flows .pass{stroke:var(--pass);stroke-width:1.2;stroke-dasharray:none;opacity:.7}"
	".flows .pass.busy{stroke-width:2.2}td.pass b{font-weight:400}"
	".flows+table{font-size:.875rem;min-width:36rem}"
	".flows+table td+td+td{white-space:nowrap}"
	".flows+table td small{display:block;white-space:normal}"
	/* Narrow screens hide the drawing. The table below the drawing has the same information. */
	"@media(max-width:40rem){header{gap:.75rem}"
	"header svg{width:2.5rem;height:2.5rem;padding:.55rem}"
	"h1{font-size:1.4rem}.flows,.flows+table thead{display:none}.flows+table{min-width:0}"
	".flows+table tr{display:flex;flex-wrap:wrap;column-gap:.5rem;padding:.4rem 0}"
	".flows+table tr td{padding:0;overflow-wrap:anywhere}"
	".flows+table tr::after{content:'';order:1;width:100%}.flows+table td+td+td{order:2}"
	".facts{display:block}.facts dt{margin-top:.5rem}"
	"td:last-child:not([colspan]){white-space:nowrap}"
	".flows+table td:nth-last-child(2)::before{content:'count '}"
	".flows+table td:nth-child(2)::before{content:'\\2192  '}}"
	"footer{margin-top:2rem;font-size:.875rem}a{color:inherit}";

static const struct {
	const char *class, *icon, *color;
} healths[PAGE_HTML_HEALTH__COUNT] = {
	[PAGE_HTML_OK] = {"ok", "M4 13l5 5L20 7", "137a48"},
	[PAGE_HTML_PART] = {"part", "M12 4v10M12 20v0", "b87a00"},
	[PAGE_HTML_BAD] = {"bad", "M6 6l12 12M18 6L6 18", "c02718"},
};

void page_html_text(struct text *t, const char *s)
{
	for (size_t n; *s; s += MAX(n, 1u)) {
		n = strchr(" \n\\", *s) ? 1 : text_plain_len(s);
		if (strchr("<>&\"", *s))
			text_add(t, "&#%d;", *s);
		else
			text_add(t, "%.*s", (int)MAX(n, 1u), n ? s : "?");
	}
}

void page_html_element(struct text *t, const char *name, const char *s)
{
	text_add(t, "<%s>", name);
	page_html_text(t, s);
	text_add(t, "</%s>", name);
}

void page_html_begin(struct text *t, const struct page_html_top *top)
{
	text_add(t, "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
		    "<meta name=\"viewport\" content=\"width=device-width\">\n<title>");
	if (top->subject) {
		page_html_text(t, top->subject);
		text_add(t, ": ");
	}
	text_add(t,
		 "%s</title>\n<link rel=\"icon\" href=\"data:image/svg+xml,"
		 "%%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 8 8'%%3E"
		 "%%3Ccircle cx='4' cy='4' r='4' fill='%%23%s'/%%3E%%3C/svg%%3E\">\n"
		 "<style>%s</style>\n%s</head>\n<body>\n<header class=\"%s\">\n"
		 "<svg viewBox=\"0 0 24 24\" aria-hidden=\"true\"><path d=\"%s\"/></svg>\n<div>\n"
		 "<h1><small>Loden%s",
		 top->title, healths[top->health].color, page_html_style, top->head,
		 healths[top->health].class, healths[top->health].icon, top->subject ? " on " : "");
	if (top->subject)
		page_html_element(t, "b", top->subject);
	text_add(t, "</small>%s</h1>\n", top->title);
}

void page_html_hash(struct text *t, const char *content)
{
	char hash[BASE64_ENCODED_SIZE(SHA512_BYTES)];
	uint8_t bytes[SHA512_BYTES];

	sha512(content, strlen(content), bytes);
	base64_encode(bytes, sizeof(bytes), hash);
	text_add(t, "'sha512-%s'", hash);
}
