/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/why/connect.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <signal.h>

#include <string.h>
#include <unistd.h>

#include "diag/os/node/client.h"
#include "diag/os/node/declare.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/sockaddr.h"

#include "diag/os/node/pod.h"
#include "diag/os/why/watch.h"

/* The connect timeout of connect_tls(). It is short, because the node may have answered no other
 * probe. */
#define OPEN_MS	 500
#define LEAVE_MS 300
#define NEAR_MS	 100
#define TALK_MS	 450

#define SMALL_BYTES  536   /* the small MSS, which every host accepts (RFC 9293 3.7.1) */
#define ENOUGH_BYTES 16000 /* stop reading after this much, which is more than a jumbo frame */

static void add_answer(struct text *facts, const char *name, uint64_t from_us)
{
	facts_add(facts, name, "answer %llu",
		  (unsigned long long)MAX(clock_us() - from_us, (uint64_t)1));
}

void connect_near(const char *name, const struct ip *to, uint16_t port, struct text *facts)
{
	const uint64_t from_us = clock_us();
	_cleanup_(file_close) int fd = client_tcp(to, port, NEAR_MS);

	if (fd >= 0)
		add_answer(facts, name, from_us);
	else
		client_failed(facts, name, fd, NEAR_MS);
}

/* Creates a TLS client that accepts any certificate. Skipping verification is safe, because no data
 * is sent and no response is trusted. */
static SSL *tls_new(int fd)
{
	SSL_CTX *ctx;
	SSL *ssl;

	/* Skip the system's OpenSSL configuration. */
	OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
	signal(SIGPIPE, SIG_IGN); /* OpenSSL uses write(), which can raise SIGPIPE */
	ctx = SSL_CTX_new(TLS_client_method());
	ssl = ctx ? SSL_new(ctx) : NULL;
	if (!ssl || SSL_set_fd(ssl, fd) != 1)
		abort();
	SSL_CTX_free(ctx);
	return ssl;
}

/* Shuts TLS down, and reads until the server has closed the connection. The server then sees no
 * error. */
static void leave(SSL *ssl)
{
	const uint64_t end_ms = clock_ms() + LEAVE_MS;
	char rest[512];
	int r;

	SSL_shutdown(ssl);
	while ((r = SSL_read(ssl, rest, sizeof(rest))) > 0 || client_tls_waits(ssl, r, end_ms))
		;
}

void connect_tls(const char *name, const struct ip *to, uint16_t port, struct text *facts)
{
	const uint64_t from_us = clock_us();
	_cleanup_(file_close) int fd = client_tcp_once(to, port, OPEN_MS);
	SSL *ssl;
	int r;

	if (fd < 0) {
		client_failed(facts, name, fd, OPEN_MS);
		return;
	}
	ssl = tls_new(fd);
	while ((r = SSL_connect(ssl)) != 1 &&
	       client_tls_waits(ssl, r, clock_ms() + client_patience(CONNECT_MS)))
		;
	if (r == 1) {
		add_answer(facts, name, from_us);
		leave(ssl);
	} else if (SSL_get_error(ssl, r) == SSL_ERROR_WANT_READ ||
		   SSL_get_error(ssl, r) == SSL_ERROR_WANT_WRITE) {
		facts_add(facts, name, "stuck for %u ms%s", CONNECT_MS, client_silence(fd));
	} else {
		/* The server does not speak TLS, but it answers. */
		add_answer(facts, name, from_us);
	}
	SSL_free(ssl);
}

/* ---- a connection with a real request ---- */

struct talk {
	int fd;
	SSL *ssl;	   /* NULL = the connection uses plain HTTP */
	size_t n;	   /* bytes received */
	bool ended, plain; /* `plain`: the answer to a TLS handshake is not TLS */
	char head[16];
};

static void talk_end(struct talk *t)
{
	if (t->ssl && SSL_is_init_finished(t->ssl))
		leave(t->ssl);
	SSL_free(t->ssl);
	file_close(&t->fd);
}

static void talk_begin(struct talk *t, const struct ip *to, bool tls)
{
	char request[200] = "", buf[IP_STRLEN];
	struct text text = TEXT(request);

	t->ssl = tls ? tls_new(t->fd) : NULL;
	text_add(&text,
		 ip_is_v4(to) ? "GET / HTTP/1.0\r\nHost: %s\r\n"
			      : "GET / HTTP/1.0\r\nHost: [%s]\r\n",
		 ip_format(to, buf));
	text_add(&text, "User-Agent: loden-why\r\n\r\n");
	if (!tls)
		send(t->fd, request, text.len, MSG_NOSIGNAL);
}

/* Receives for up to `ms`, until the response is complete or long enough to have needed large
 * packets. */
static void talk_on(struct talk *t, unsigned ms)
{
	const uint64_t end_ms = clock_ms() + ms;
	char buf[4096];
	int r;

	if (t->ssl) {
		while ((r = SSL_connect(t->ssl)) != 1 && client_tls_waits(t->ssl, r, end_ms))
			;
		t->ended = SSL_get_error(t->ssl, r) != SSL_ERROR_WANT_READ;
		t->plain = r != 1 && ERR_GET_REASON(ERR_peek_error()) == SSL_R_WRONG_VERSION_NUMBER;
		ERR_clear_error();
		t->n = BIO_number_read(SSL_get_rbio(t->ssl));
	}
	while (!t->ssl && !t->ended && client_wait(t->fd, POLLIN, end_ms)) {
		const ssize_t n = recv(t->fd, buf, sizeof(buf), 0);

		if (n > 0 && !t->n)
			memcpy(t->head, buf, MIN((size_t)n, sizeof(t->head) - 1));
		t->n += (size_t)MAX(n, (ssize_t)0);
		t->ended = n <= 0 || t->n > ENOUGH_BYTES;
	}
}

/* Opens another connection from the source `from`, or with a small MSS if `from` is NULL. Returns
 * the socket, or -1. */
static int open_other(const struct ip *from, const struct ip *to, uint16_t port)
{
	union sockaddr_ip address, own;
	const socklen_t n = sockaddr_fill(to, port, &address);
	int fd = socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	const int r =
		from ? bind(fd, &own.any, sockaddr_fill(from, 0, &own))
		     : setsockopt(fd, IPPROTO_TCP, TCP_MAXSEG, &(int){SMALL_BYTES}, sizeof(int));
	bool started;

	declare_socket(fd, to, port);
	started = r == 0 && (connect(fd, &address.any, n) == 0 || errno == EINPROGRESS);
	if (!started || !client_wait(fd, POLLOUT, clock_ms() + LEAVE_MS) ||
	    getpeername(fd, &own.any, &(socklen_t){sizeof(own)}) < 0)
		file_close(&fd);
	return fd;
}

static const char *flaw_of(const SSL *ssl, const struct ip *to)
{
	X509 *cert = ssl ? SSL_get0_peer_certificate(ssl) : NULL;

	if (cert && (X509_cmp_current_time(X509_get0_notAfter(cert)) < 0 ||
		     X509_cmp_current_time(X509_get0_notBefore(cert)) > 0))
		return " expired";
	return cert && X509_check_ip_asc(cert, ip_format(to, (char[IP_STRLEN]){""}), 0) != 1
		       ? " misnamed"
		       : "";
}

static void talk(int fd, const struct ip *to, uint16_t port, bool tls, struct text *facts)
{
	_cleanup_(talk_end) struct talk usual = {fd}, small = {-1};
	char value[40] = "";
	struct text t = TEXT(value);

	talk_begin(&usual, to, tls);
	talk_on(&usual, client_patience(TALK_MS));
	small.fd = usual.ended ? -1 : open_other(NULL, to, port);
	if (small.fd >= 0) {
		talk_begin(&small, to, tls);
		talk_on(&small, TALK_MS);
		/* If the server is only slow, it has answered the first connection by now. */
		talk_on(&usual, NEAR_MS);
	}
	if (!usual.ended && small.n > usual.n + SMALL_BYTES)
		text_add(&t, "small %d", SMALL_BYTES);
	else if (usual.plain)
		text_add(&t, "plain");
	else if (text_begins(usual.head, "HTTP/1."))
		text_add(&t, "answer status %u", (unsigned)text_number(usual.head + 9));
	else if (usual.n || small.n)
		text_add(&t, "answer%s", flaw_of(usual.ssl, to));
	else if (usual.ended)
		text_add(&t, "closed");
	else
		text_add(&t, client_stall(fd) == CLIENT_STALL_UNACKED ? "unconfirmed" : "stuck");
	facts_add(facts, "connect/talk", "%s%s", tls ? "tls " : "", value);
}

void connect_whole(const struct ip *from, const struct ip *to, uint16_t port, int pod_fd,
		   struct text *facts)
{
	const bool tls = port == 443 || port == 6443 || port == 8443 || port == 10250;
	const uint64_t from_us = clock_us();
	int fd;

	if (!pod_netns_enter(pod_fd))
		return;
	fd = client_tcp(to, port, CONNECT_MS);
	if (fd >= 0)
		add_answer(facts, "connect/whole", from_us);
	if (fd < 0) {
		client_failed(facts, "connect/whole", fd, CONNECT_MS);
		fd = open_other(from, to, port);
		facts_add(facts, "connect/bound", fd < 0 ? "silent" : "answer");
	} else if (tls || port == 80 || port == 8080) {
		talk(fd, to, port, tls, facts);
		fd = -1;
	} else if (client_wait(fd, POLLIN, clock_ms() + NEAR_MS) &&
		   recv(fd, (char[4096]){0}, 4096, 0) <= 0) {
		facts_add(facts, "connect/talk", "closed unasked");
	}
	file_close(&fd);
	pod_netns_enter(-1);
}
