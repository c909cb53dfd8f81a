/* SPDX-License-Identifier: Apache-2.0 */
#include "os/net/h2.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/text.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/net/zone.h"
#include "os/sockaddr.h"

/* syscalls: socket connect setsockopt getsockopt ioctl close */

/* nghttp2 is not asked for more frames while this many bytes are waiting to be sent. */
#define LIMIT_OUTPUT_BYTES 65536
/* The size of a frame header: length (3 bytes), type, flags and stream ID (4 bytes). See RFC 9113,
 * 4.1. */
#define FRAME_HEAD_SIZE	   9
#define AUTHORITY_SIZE	   264 /* room for a host name and a port */
#define PROBLEM_SIZE	   400
/* How many bytes the server may send before it needs a WINDOW_UPDATE. Each update costs as much as
 * handling a watch event, and a large window needs fewer updates. The window takes no memory,
 * because all data is passed on at once. */
#define WINDOW_BYTES	   (1 << 20)
/* How long one iteration of the event loop may keep reading pending input. */
#define BATCH_US	   10000

/* The states of a connection. A connection only moves down this list, and may skip states. */
enum state {
	STATE_CONNECTING, /* the TCP or TLS handshake is in progress */
	STATE_CONNECTED,  /* the server has sent nothing yet */
	STATE_GREETED,	  /* the first bytes look like HTTP/2; SETTINGS is not complete yet */
	STATE_UP,	  /* requests can be sent */
	/* The server has sent GOAWAY, and still answers the requests under way. The Kubernetes API
	 * server sends GOAWAY together with status 401. */
	STATE_PARTING,
	STATE_DOWN,   /* conf.down() was called */
	STATE_CLOSED, /* h2_close() was called; the struct is freed after the last callback */
};

struct h2_stream {
	struct h2 *conn;
	struct h2_stream *next;
	int32_t id;
	bool cancelled;	      /* the caller has cancelled the stream, but nghttp2 still has it */
	struct h2_request on; /* the request's callbacks */
	size_t n_body, n_sent;
	uint8_t body[];
};

struct h2 {
	struct h2_conf conf;
	char authority[AUTHORITY_SIZE];
	struct event *connecting; /* waits for the TCP handshake; NULL once that is complete */
	struct tls *tls;	  /* NULL = plain text */
	struct bufferevent *transport;
	nghttp2_session *session;
	struct h2_stream *streams; /* all streams that nghttp2 has not closed yet */
	struct loop_watch *timer;
	uint64_t timer_ms; /* when the timer fires; UINT64_MAX = never */
	/* When the last complete frame was received. Single bytes do not count as progress: at one
	 * byte a second, the reply to a PING takes too long, and a watch event takes several
	 * minutes. */
	uint64_t heard_ms;
	/* The time spent on the current batch of input, without its first read. */
	uint64_t batch_us;
	bool in_batch;	/* the next read continues a batch */
	bool ping_sent; /* a PING was sent, and no frame has arrived since */
	enum state state;
	unsigned depth;		    /* how many calls on the stack are using this struct */
	char problem[PROBLEM_SIZE]; /* why the connection has failed; "" = it has not failed */
	char goodbye[PROBLEM_SIZE]; /* in STATE_PARTING: a description of the server's GOAWAY */
	struct loop_watch *parted;  /* in STATE_PARTING: the timer that ends the connection */
};

/* ---- the end of a connection ---- */

static void connecting_end(struct h2 *c)
{
	if (!c->connecting)
		return;
	close(event_get_fd(c->connecting));
	event_free(TAKE_PTR(c->connecting));
}

static void conn_free(struct h2 *c)
{
	while (c->streams) {
		struct h2_stream *s = c->streams;

		c->streams = s->next;
		free(s);
	}
	loop_watch_free(c->timer);
	loop_watch_free(c->parted);
	connecting_end(c);
	if (c->transport)
		bufferevent_free(c->transport);
	tls_destroy(c->tls);
	nghttp2_session_del(c->session);
	free(c);
}

/* enter() and leave() enclose all code that may call the owner's callbacks, which may close the
 * connection. The outermost leave() then frees the connection, because nghttp2 needs the session
 * until nghttp2's callbacks have returned. */
static void enter(struct h2 *c)
{
	c->depth++;
}

static void leave(struct h2 *c)
{
	if (--c->depth == 0 && c->state == STATE_CLOSED)
		conn_free(c);
}

void h2_close(struct h2 *c)
{
	if (!c)
		return;
	c->state = STATE_CLOSED;
	enter(c);
	leave(c);
}

static void timer_at(struct h2 *c, uint64_t at_ms)
{
	c->timer_ms = at_ms;
	loop_timer_at(c->timer, at_ms);
}

/* Records why the connection fails. Only the first problem is kept, because later problems follow
 * from the first. */
_printf_(2, 3) static void set_problem(struct h2 *c, const char *fmt, ...)
{
	va_list ap;

	if (c->problem[0])
		return;
	if (c->state == STATE_PARTING) {
		text_copy(c->problem, sizeof(c->problem), c->goodbye);
		return;
	}
	va_start(ap, fmt);
	vsnprintf(c->problem, sizeof(c->problem), fmt, ap);
	va_end(ap);
}

static void set_problem_errno(struct h2 *c, int code)
{
	const char *why = strerror(code);

	/* Converts the first letter to lower case, because the text goes into the middle of a
	 * line. */
	set_problem(c, "%c%s", tolower((unsigned char)why[0]), why + 1);
}

/* Ends the connection, and calls `down` once. c->problem must be set. Call this function only
 * between enter() and leave(). */
static void go_down(struct h2 *c)
{
	if (c->state >= STATE_DOWN)
		return;
	c->state = STATE_DOWN;
	if (c->transport)
		bufferevent_disable(c->transport, EV_READ | EV_WRITE);
	connecting_end(c);
	timer_at(c, UINT64_MAX);
	c->conf.down(c->conf.arg, c->problem);
}

/* ---- callbacks of nghttp2 ---- */

static struct h2_stream *stream_find(nghttp2_session *session, int32_t id)
{
	struct h2_stream *s = nghttp2_session_get_stream_user_data(session, id);

	return s && !s->cancelled && s->conn->state != STATE_CLOSED ? s : NULL;
}

static int on_header(nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name,
		     size_t n_name _unused_, const uint8_t *value, size_t n_value _unused_,
		     uint8_t flags _unused_, void *arg _unused_)
{
	struct h2_stream *s = stream_find(session, frame->hd.stream_id);

	/* nghttp2 ends both strings with a NUL byte. */
	if (s)
		s->on.header(s->on.arg, (const char *)name, (const char *)value);
	return 0;
}

static int on_data(nghttp2_session *session, uint8_t flags _unused_, int32_t id,
		   const uint8_t *bytes, size_t n, void *arg _unused_)
{
	struct h2_stream *s = stream_find(session, id);

	if (s)
		s->on.data(s->on.arg, bytes, n);
	return 0;
}

/* Ends our side of a stream that was kept open, after the server has ended its side. */
static void finish(struct h2_stream *s)
{
	s->cancelled = true;
	nghttp2_submit_rst_stream(s->conn->session, NGHTTP2_FLAG_NONE, s->id, NGHTTP2_NO_ERROR);
	s->on.end(s->on.arg, NULL);
}

static int on_stream_close(nghttp2_session *session, int32_t id, uint32_t code, void *arg)
{
	struct h2_stream *s = nghttp2_session_get_stream_user_data(session, id);
	struct h2 *c = arg;
	char problem[PROBLEM_SIZE];

	if (!s)
		return 0;
	for (struct h2_stream **at = &c->streams; *at; at = &(*at)->next)
		if (*at == s) {
			*at = s->next;
			break;
		}
	if (c->state == STATE_PARTING && code == NGHTTP2_REFUSED_STREAM)
		text_copy(problem, sizeof(problem), c->goodbye);
	else
		snprintf(problem, sizeof(problem), "the server aborted the request (%s)",
			 nghttp2_http2_strerror(code));
	if (!s->cancelled && c->state != STATE_CLOSED)
		s->on.end(s->on.arg, code == NGHTTP2_NO_ERROR ? NULL : problem);
	free(s);
	return 0;
}

/* Returns whether a request is in progress. Watches, which never end, count only with
 * `with_watches`. */
static bool is_waiting(const struct h2 *c, bool with_watches)
{
	for (const struct h2_stream *s = c->streams; s; s = s->next)
		if (!s->cancelled && (with_watches || !s->on.endless))
			return true;
	return false;
}

static void on_parted(void *arg)
{
	struct h2 *c = arg;

	enter(c);
	set_problem(c, "the server ended the connection");
	go_down(c);
	leave(c);
}

static void on_goaway(struct h2 *c, const nghttp2_goaway *frame)
{
	char why[60] = "", words[PROBLEM_SIZE];
	struct text t = TEXT(why);

	text_add_escaped(&t, (const char *)frame->opaque_data, frame->opaque_data_len);
	snprintf(words, sizeof(words), "the server ended the connection (%s%s%s)",
		 nghttp2_http2_strerror(frame->error_code), why[0] ? ": " : "", why);
	if (frame->error_code != NGHTTP2_NO_ERROR || !is_waiting(c, false)) {
		set_problem(c, "%s", words);
	} else if (c->state < STATE_PARTING) {
		c->state = STATE_PARTING;
		text_copy(c->goodbye, sizeof(c->goodbye), words);
		c->parted = loop_timer(c->conf.loop, on_parted, c);
	}
}

/* Schedules the next PING for ping_after_ms after the last received frame. */
static void ping_later(struct h2 *c)
{
	c->ping_sent = false;
	timer_at(c, c->heard_ms + c->conf.ping_after_ms);
}

static int on_frame(nghttp2_session *session, const nghttp2_frame *frame, void *arg)
{
	struct h2_stream *s = stream_find(session, frame->hd.stream_id);
	struct h2 *c = arg;

	c->heard_ms = loop_now_ms(c->conf.loop);
	if (c->ping_sent)
		ping_later(c);
	if (s && s->on.keep_open && frame->hd.flags & NGHTTP2_FLAG_END_STREAM &&
	    (frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA))
		finish(s);
	if (frame->hd.type == NGHTTP2_GOAWAY)
		on_goaway(c, &frame->goaway);
	if (frame->hd.type == NGHTTP2_SETTINGS && c->state < STATE_UP) {
		c->state = STATE_UP;
		ping_later(c);
		c->conf.up(c->conf.arg);
	}
	return 0;
}

static ssize_t on_body_wanted(nghttp2_session *session _unused_, int32_t id _unused_, uint8_t *buf,
			      size_t n, uint32_t *flags, nghttp2_data_source *source,
			      void *arg _unused_)
{
	struct h2_stream *s = source->ptr;
	size_t left = s->n_body - s->n_sent;

	if (left == 0 && s->on.keep_open)
		return NGHTTP2_ERR_DEFERRED;
	n = MIN(n, left);
	memcpy(buf, s->body + s->n_sent, n);
	s->n_sent += n;
	if (s->n_sent == s->n_body && !s->on.keep_open)
		*flags |= NGHTTP2_DATA_FLAG_EOF;
	return (ssize_t)n;
}

static void session_open(struct h2 *c)
{
	/* Disables server push, and limits the headers to 8 KiB. Neither etcd nor the API server
	 * needs more. */
	const nghttp2_settings_entry settings[] = {
		{NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
		{NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, 8192},
		/* The window of each stream. */
		{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, WINDOW_BYTES},
	};
	nghttp2_session_callbacks *calls;

	if (nghttp2_session_callbacks_new(&calls) != 0)
		abort();
	nghttp2_session_callbacks_set_on_header_callback(calls, on_header);
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(calls, on_data);
	nghttp2_session_callbacks_set_on_stream_close_callback(calls, on_stream_close);
	nghttp2_session_callbacks_set_on_frame_recv_callback(calls, on_frame);
	if (nghttp2_session_client_new(&c->session, calls, c) != 0)
		abort();
	nghttp2_session_callbacks_del(calls);
	if (nghttp2_submit_settings(c->session, NGHTTP2_FLAG_NONE, settings,
				    ARRAY_SIZE(settings)) != 0 ||
	    nghttp2_session_set_local_window_size(c->session, NGHTTP2_FLAG_NONE, 0, WINDOW_BYTES) !=
		    0)
		abort();
}

/* ---- sending and receiving ---- */

/* Moves nghttp2's frames into the transport, up to LIMIT_OUTPUT_BYTES. */
static void flush(struct h2 *c)
{
	struct evbuffer *out;
	const uint8_t *bytes;
	ssize_t n;

	if (c->state >= STATE_DOWN)
		return;
	out = bufferevent_get_output(c->transport);
	while (evbuffer_get_length(out) < LIMIT_OUTPUT_BYTES) {
		n = nghttp2_session_mem_send(c->session, &bytes);
		if (n == 0)
			break;
		if (n < 0 || evbuffer_add(out, bytes, (size_t)n) < 0)
			abort();
	}
}

/* Sends pending frames now if that is safe, and otherwise leaves the sending to on_readable().
 * nghttp2 must not be asked to send during its own callbacks. After a GOAWAY, nghttp2 would refuse
 * a new request, and so run a callback inside h2_send(). */
static void flush_soon(struct h2 *c)
{
	if (c->depth == 0 && c->state != STATE_PARTING)
		flush(c);
}

/* Stores the TLS error as the connection's problem, if the connection has ended before it was
 * up. */
static void take_tls_problem(struct h2 *c)
{
	struct text t = TEXT(c->problem);

	if (!c->tls || c->state >= STATE_UP || c->problem[0])
		return;
	if (!tls_problem(c->tls, c->transport, &t))
		c->problem[0] = '\0';
}

/* Sets the problem for a server that has sent nothing. A server without ALPN (RFC 7301) may still
 * speak HTTP/2, so missing ALPN is not an error by itself. But if the server is silent, missing
 * ALPN is the likely cause. */
static void set_problem_silent(struct h2 *c, const char *what)
{
	if (c->tls && !tls_is_for_h2(c->tls))
		set_problem(c,
			    "%s, and has not agreed to HTTP/2 in the TLS handshake (ALPN): is this "
			    "%s?",
			    what, c->conf.tls->port_words);
	else
		set_problem(c, "%s", what);
}

/* Checks that the server first sends a SETTINGS frame on stream 0 (RFC 9113, 3.4). If other data
 * arrives, the error message quotes that data. `last` is true if no more data will arrive. */
static void check_preface(struct h2 *c, struct evbuffer *in, bool last)
{
	uint8_t head[64];
	size_t n = (size_t)evbuffer_copyout(in, head, sizeof(head));
	char shown[100] = "";
	struct text t = TEXT(shown);

	if (c->state >= STATE_GREETED || (n < FRAME_HEAD_SIZE && !last))
		return;
	if (n >= FRAME_HEAD_SIZE && head[0] == 0 && head[3] == NGHTTP2_SETTINGS &&
	    memcmp(head + 5, "\0\0\0\0", 4) == 0) {
		c->state = STATE_GREETED;
		return;
	}
	if (n == 0) {
		take_tls_problem(c);
		/* etcd closes the connection without an answer if plain text arrives at its TLS
		 * port. */
		set_problem_silent(c,
				   c->tls ? "the server closed the connection without an answer"
					  : "the server closed the connection without an answer: "
					    "if it expects TLS, write https://");
		return;
	}
	/* These bytes begin a TLS alert record (RFC 8446, 5.1). */
	if (head[0] == 0x15 && head[1] == 0x03) {
		set_problem(c, "the server speaks TLS: write https://");
		return;
	}
	for (size_t i = 0; i < n; i++)
		if (head[i] == '\r' || head[i] == '\n')
			n = i;
	text_add_escaped(&t, (const char *)head, n);
	set_problem(c, "not HTTP/2: the server answered \"%s\"%s", shown,
		    n >= 7 && memcmp(head, "HTTP/1.", 7) == 0
			    ? ": it, or a proxy in between, speaks only HTTP/1.1"
			    : "");
}

static void receive(struct h2 *c, struct evbuffer *in)
{
	struct evbuffer_iovec piece;
	ssize_t n;

	while (!c->problem[0] && c->state != STATE_CLOSED &&
	       evbuffer_peek(in, -1, NULL, &piece, 1) > 0) {
		n = nghttp2_session_mem_recv(c->session, piece.iov_base, piece.iov_len);
		if (n < 0)
			set_problem(c, "HTTP/2: %s", nghttp2_strerror((int)n));
		else
			evbuffer_drain(in, (size_t)n);
	}
}

/* Schedules another read in this iteration of the loop, while input is pending and the batch has
 * time left. libevent by itself reads only one TLS record in each iteration. If each iteration also
 * did other work, input would queue up without bound.
 *
 * The time of the first read does not count: its callback may do the work that has become due since
 * the last batch, such as a reconcile pass over all peers. */
static void continue_batch(struct h2 *c, uint64_t spent_us)
{
	const int fd = bufferevent_getfd(c->transport);
	int n_waiting = 0;

	c->batch_us = c->in_batch ? c->batch_us + spent_us : 0;
	c->in_batch =
		c->batch_us < BATCH_US && ioctl(fd, FIONREAD, &n_waiting) == 0 && n_waiting > 0;
	if (c->in_batch)
		event_base_active_by_fd(loop_base(c->conf.loop), fd, EV_READ);
}

static void on_readable(struct bufferevent *transport, void *arg)
{
	struct evbuffer *in = bufferevent_get_input(transport);
	const uint64_t began_us = clock_us();
	struct h2 *c = arg;

	enter(c);
	check_preface(c, in, false);
	if (c->state >= STATE_GREETED)
		receive(c, in);
	flush(c);
	if (c->state == STATE_PARTING && !is_waiting(c, false))
		set_problem(c, "the server ended the connection");
	/* After a protocol error, nghttp2 sends a GOAWAY and is done. */
	if (!nghttp2_session_want_read(c->session) && !nghttp2_session_want_write(c->session))
		set_problem(c, "HTTP/2: protocol error of the server");
	if (c->problem[0])
		go_down(c);
	if (c->state == STATE_UP)
		continue_batch(c, clock_us() - began_us);
	leave(c);
}

static void on_writable(struct bufferevent *transport _unused_, void *arg)
{
	struct h2 *c = arg;

	/* In flush(), nghttp2 may refuse a request, and the request's callback may then close the
	 * connection. */
	enter(c);
	flush(c);
	leave(c);
}

/* Begins HTTP/2 once the transport is connected. */
static void begin(struct h2 *c)
{
	/* A later state means that the TLS handshake has timed out. */
	if (c->state < STATE_CONNECTED)
		c->state = STATE_CONNECTED;
	bufferevent_enable(c->transport, EV_READ);
	flush(c);
}

static void on_transport(struct bufferevent *transport, short what, void *arg)
{
	int code = errno;
	struct h2 *c = arg;

	enter(c);
	if (what & BEV_EVENT_CONNECTED) {
		tls_settled(c->tls);
		begin(c);
	} else if (what & BEV_EVENT_EOF) {
		if (c->state >= STATE_CONNECTED)
			check_preface(c, bufferevent_get_input(transport), true);
		take_tls_problem(c);
		set_problem(c, "the server closed the connection");
	} else {
		take_tls_problem(c);
		/* After ECONNRESET, checks what the server has sent. A reset means that the server
		 * has closed the connection with our data unread. */
		if (c->state >= STATE_CONNECTED && code == ECONNRESET)
			check_preface(c, bufferevent_get_input(transport), true);
		set_problem_errno(c, code ? code : ECONNRESET);
	}
	if (c->problem[0])
		go_down(c);
	leave(c);
}

/* ---- time ---- */

/* Handles a silent server when the timer fires: sends a PING, keeps waiting, or fails the
 * connection. */
static void check_silence(struct h2 *c)
{
	uint64_t now_ms = loop_now_ms(c->conf.loop);

	if (!is_waiting(c, true)) {
		timer_at(c, UINT64_MAX);
	} else if (c->ping_sent) {
		set_problem(c, "timed out: the server no longer answers");
	} else if (now_ms < c->heard_ms + c->conf.ping_after_ms) {
		ping_later(c);
	} else {
		if (nghttp2_submit_ping(c->session, NGHTTP2_FLAG_NONE, NULL) != 0)
			abort();
		flush(c);
		c->ping_sent = true;
		timer_at(c, now_ms + c->conf.ping_timeout_ms);
	}
}

static void on_timer(void *arg)
{
	struct h2 *c = arg;

	enter(c);
	if (c->problem[0])
		; /* h2_open() has failed, and has set the problem */
	else if (c->state >= STATE_UP)
		check_silence(c);
	else if (c->state >= STATE_CONNECTED)
		set_problem_silent(c, "timed out: connected, but the server sends nothing");
	else
		set_problem(c, "timed out: %s",
			    c->connecting ? "no TCP connection"
					  : "connected, but no TLS handshake");
	if (c->problem[0])
		go_down(c);
	leave(c);
}

/* ---- opening a connection, requests ---- */

/* Returns a socket whose connect() is in progress. On failure it sets c->problem, and returns
 * -1. */
static int tcp_connect(struct h2 *c)
{
	union sockaddr_ip to;
	const socklen_t size = sockaddr_fill(&c->conf.ip, c->conf.port, &to);
	int one = 1;
	int fd;

	if (!ip_is_v4(&c->conf.ip) && c->conf.zone && c->conf.zone[0])
		to.v6.sin6_scope_id = zone_ifindex(c->conf.zone);
	fd = socket(to.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0 || (connect(fd, &to.any, size) < 0 && errno != EINPROGRESS)) {
		set_problem_errno(c, errno);
		file_close(&fd);
		return -1;
	}
	/* Turns Nagle's algorithm off. Requests are small and wait for their answers, so a delay
	 * gains nothing. */
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	return fd;
}

/* Creates the bufferevent for the socket, with or without TLS. Sending and receiving then work the
 * same for both. */
static void transport_new(struct h2 *c, int fd)
{
	struct event_base *base = loop_base(c->conf.loop);

	if (c->tls)
		c->transport = tls_transport(c->tls, base, fd);
	else
		c->transport = bufferevent_socket_new(base, fd, BEV_OPT_CLOSE_ON_FREE);
	if (!c->transport)
		abort();
	bufferevent_setcb(c->transport, on_readable, on_writable, on_transport, c);
	if (!c->tls)
		begin(c);
}

static void on_connected(evutil_socket_t fd, short what _unused_, void *arg)
{
	struct h2 *c = arg;
	socklen_t size = sizeof(int);
	int code = 0;

	enter(c);
	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &code, &size) < 0)
		code = errno;
	if (code == 0) {
		event_free(TAKE_PTR(c->connecting));
		transport_new(c, fd);
	} else {
		set_problem_errno(c, code);
		go_down(c);
	}
	leave(c);
}

static void connecting_begin(struct h2 *c, int fd)
{
	c->connecting = event_new(loop_base(c->conf.loop), fd, EV_WRITE, on_connected, c);
	if (!c->connecting || event_add(c->connecting, NULL) < 0)
		abort();
}

struct h2 *h2_open(const struct h2_conf *conf)
{
	struct h2 *c = MUST(calloc(1, sizeof(*c)));
	struct err err;
	int fd = -1;

	c->conf = *conf;
	if (!text_copy(c->authority, sizeof(c->authority), conf->authority))
		abort();
	c->conf.authority = c->authority;
	c->timer = loop_timer(conf->loop, on_timer, c);
	session_open(c);
	if (conf->tls && tls_new(conf->tls, conf->host, &c->tls, &err) < 0)
		set_problem(c, "%s", err.text);
	else
		fd = tcp_connect(c);
	if (fd >= 0) {
		connecting_begin(c, fd);
		timer_at(c, loop_now_ms(conf->loop) + conf->connect_timeout_ms);
	} else {
		timer_at(c, 0);
	}
	return c;
}

static nghttp2_nv header_nv(const char *name, const char *value)
{
	return (nghttp2_nv){
		.name = (uint8_t *)name,
		.namelen = strlen(name),
		.value = (uint8_t *)value,
		.valuelen = strlen(value),
	};
}

struct h2_stream *h2_send(struct h2 *c, const struct h2_request *req)
{
	struct h2_stream *s = MUST(calloc(1, sizeof(*s) + req->n_body));
	nghttp2_data_provider body = {.source.ptr = s, .read_callback = on_body_wanted};
	nghttp2_nv headers[4 + H2_HEADERS_MAX];
	size_t n = 0;

	assert((c->state == STATE_UP || c->state == STATE_PARTING) &&
	       req->n_headers <= H2_HEADERS_MAX);
	s->conn = c;
	s->on = *req;
	s->n_body = req->n_body;
	if (req->n_body > 0)
		memcpy(s->body, req->body, req->n_body);
	headers[n++] = header_nv(":method", req->method);
	headers[n++] = header_nv(":scheme", c->tls ? "https" : "http");
	headers[n++] = header_nv(":path", req->path);
	headers[n++] = header_nv(":authority", c->authority);
	for (size_t i = 0; i < req->n_headers; i++)
		headers[n++] = header_nv(req->headers[i].name, req->headers[i].value);
	s->id = nghttp2_submit_request(c->session, NULL, headers, n, req->n_body > 0 ? &body : NULL,
				       s);
	if (s->id < 0)
		abort();
	s->next = c->streams;
	c->streams = s;
	if (c->timer_ms == UINT64_MAX)
		timer_at(c, loop_now_ms(c->conf.loop) + c->conf.ping_after_ms);
	flush_soon(c);
	return s;
}

void h2_cancel(struct h2_stream *s)
{
	struct h2 *c = s->conn;

	s->cancelled = true;
	nghttp2_submit_rst_stream(c->session, NGHTTP2_FLAG_NONE, s->id, NGHTTP2_CANCEL);
	flush_soon(c);
	if (c->state == STATE_PARTING && !is_waiting(c, false))
		loop_timer_at(c->parted, 0);
}

uint64_t h2_silence_ms(const struct h2 *c)
{
	return loop_now_ms(c->conf.loop) - c->heard_ms;
}
