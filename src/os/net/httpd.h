/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_HTTPD_H
#define OS_NET_HTTPD_H
/* The agent's HTTP server. It serves /healthz and /readyz with the same answers as flanneld
 * (docs/design/flannel.md). It also serves /metrics, and a status page at /.
 *
 * Any method of HTTP/1.x is accepted, with one request per connection. /healthz and /livez return
 * 200 as long as the loop runs. /readyz calls `ready` each time, so it can go back to 503. In
 * flanneld, /readyz never goes back. */

#include "os/net/serve.h"

/* The size limit of a request. A longer request gets status 431. The limit is high because browsers
 * send the cookies of all programs on localhost. */
#define LIMIT_HTTPD_REQUEST_BYTES (32 << 10)

typedef bool httpd_ready_fn(void *arg);
/* Returns the text for /metrics, which must stay valid until the next call. */
typedef const char *httpd_metrics_fn(void *arg);
/* httpd_page_fn returns an HTML document, which the caller frees, and its Content-Security-Policy.
 * `here` means that the request comes from root on this machine, and that its Host header is an IP
 * address or localhost. Another site could point any other name to this machine (DNS
 * rebinding). */
#define HTTPD_POLICY_SIZE 300
typedef char *httpd_page_fn(void *arg, bool here, char ret_policy[HTTPD_POLICY_SIZE]);

struct httpd;

struct httpd_conf {
	struct loop *loop;
	struct ip ip;
	uint16_t port;
	httpd_ready_fn *ready;
	const char *metrics_type; /* Content-Type of the text from metrics() */
	httpd_metrics_fn *metrics;
	httpd_page_fn *page;
	void *arg;
};

/* Starts the server. Returns -errno if the address cannot be used. */
int httpd_open(const struct httpd_conf *conf, struct httpd **ret, struct err *err);
/* Stops the server. Accepts NULL. */
void httpd_close(struct httpd *h);

#endif
