/* SPDX-License-Identifier: Apache-2.0 */
#include "os/net/httpd.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/text.h"

struct httpd {
	struct httpd_conf conf;
	struct serve *serve;
};

struct answer {
	const char *status;
	const char *body;
	const char *type; /* the Content-Type; NULL = plain text */
	char *page;	  /* the same as `body` if that must be freed; otherwise NULL */
	char policy[HTTPD_POLICY_SIZE];
};

static bool path_is(const char *path, size_t n, const char *name)
{
	return n == strlen(name) && !memcmp(path, name, n);
}

/* Returns whether there is exactly one Host header, as from a browser, and that header has an IP
 * address or "localhost". Examples are "10.0.0.1:8081" and "[::1]". */
static bool host_is_no_name(const char *request)
{
	static const char header[] = "\r\nHost:";
	const char *host = strcasestr(request, header);
	char text[IP_STRLEN];
	struct ip ip;
	size_t n;

	if (!host || strcasestr(host + 1, header))
		return false;
	host += strlen(header);
	host += strspn(host, " \t");
	n = *host == '[' ? strcspn(++host, "]\r") : strcspn(host, ": \t\r");
	if (n >= sizeof(text))
		return false;
	memcpy(text, host, n);
	text[n] = '\0';
	return !strcasecmp(text, "localhost") || ip_parse(text, &ip);
}

static struct answer give_page(const struct httpd *h, const struct serve_request *r)
{
	struct answer a = {.status = "200 OK", .type = "text/html; charset=utf-8"};

	a.page = h->conf.page(h->conf.arg, host_is_no_name(r->text) && serve_is_from_root(r),
			      a.policy);
	a.body = a.page;
	return a;
}

/* Chooses the answer to a request. A valid request begins with "METHOD SP target SP HTTP/1.x CR
 * LF". */
static struct answer choose(const struct httpd *h, const struct serve_request *r)
{
	const char *request = r->text;
	const size_t method = strcspn(request, " \r\n");
	const char *target = request + method + 1;
	size_t n;

	static_assert(LIMIT_HTTPD_REQUEST_BYTES / 1024 == 32, "as the text says");
	if (r->too_long)
		return (struct answer){
			"431 Request Header Fields Too Large",
			"The request has more than 32 KiB. Delete the cookies of this "
			"host, or use a private window.\n"};
	if (method == 0 || request[method] != ' ')
		return (struct answer){"400 Bad Request", "400 Bad Request"};
	n = strcspn(target, " ?\r\n");
	if (!text_begins(target + strcspn(target, " \r\n"), " HTTP/1."))
		return (struct answer){"400 Bad Request", "400 Bad Request"};
	if (path_is(target, n, "/healthz") || path_is(target, n, "/livez"))
		return (struct answer){"200 OK", "flanneld is running"};
	if (path_is(target, n, "/metrics"))
		return (struct answer){"200 OK", h->conf.metrics(h->conf.arg),
				       h->conf.metrics_type};
	if (path_is(target, n, "/"))
		return give_page(h, r);
	if (!path_is(target, n, "/readyz"))
		return (struct answer){"404 Not Found", "404 page not found\n"};
	if (h->conf.ready(h->conf.arg))
		return (struct answer){"200 OK", "flanneld is ready"};
	return (struct answer){"503 Service Unavailable", "flanneld is not ready yet"};
}

static void answer(void *arg, const struct serve_request *request, FILE *ret_answer)
{
	const struct answer a = choose(arg, request);

	fprintf(ret_answer,
		"HTTP/1.1 %s\r\nContent-Type: %s\r\n"
		"Content-Length: %zu\r\nConnection: close\r\n",
		a.status, a.type ? a.type : "text/plain; charset=utf-8", strlen(a.body));
	if (a.page)
		fprintf(ret_answer,
			"Cache-Control: no-store\r\nReferrer-Policy: no-referrer\r\n"
			"X-Content-Type-Options: nosniff\r\nContent-Security-Policy: %s\r\n",
			a.policy);
	fprintf(ret_answer, "\r\n%s", !text_begins(request->text, "HEAD ") ? a.body : "");
	free(a.page);
}

int httpd_open(const struct httpd_conf *conf, struct httpd **ret, struct err *err)
{
	struct serve_conf serve = {.loop = conf->loop,
				   .end = "\r\n\r\n",
				   .limit_bytes = LIMIT_HTTPD_REQUEST_BYTES,
				   .fn = answer};
	struct httpd *h;
	int fd, r;

	r = serve_listen_tcp(&conf->ip, conf->port, &fd, err);
	if (r < 0)
		return r;
	h = MUST(calloc(1, sizeof(*h)));
	h->conf = *conf;
	serve.arg = h;
	h->serve = serve_open(&serve, fd);
	*ret = h;
	return 0;
}

void httpd_close(struct httpd *h)
{
	if (!h)
		return;
	serve_close(h->serve);
	free(h);
}
