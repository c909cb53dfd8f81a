/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_LOOP_H
#define OS_LOOP_H
/* The event loop: a single-threaded wrapper around libevent.
 *
 * libevent's headers are hidden, because core also defines a `struct event`. Only os/net uses
 * libevent directly, through loop_base(). A callback may free its own watch or any other. */

#include "base/base.h"

struct event_base;
struct loop;
struct loop_watch;

typedef void loop_fd_fn(void *arg, int fd);
typedef void loop_fire_fn(void *arg);

/* Creates a loop, and never returns NULL. Also ignores SIGPIPE for the whole process, so that a
 * write to a closed connection returns an error. */
struct loop *loop_new(void);
void loop_free(struct loop *l);
struct event_base *loop_base(struct loop *l);

/* Returns the monotonic time. While the loop runs, the value is constant during one iteration. */
uint64_t loop_now_ms(struct loop *l);

/* Runs the loop until loop_stop() is called. */
void loop_run(struct loop *l);
void loop_stop(struct loop *l);

/* Calls `fn` whenever `fd` is readable, until loop_watch_free(). The caller closes `fd`. */
struct loop_watch *loop_readable(struct loop *l, int fd, loop_fd_fn *fn, void *arg);
/* Suspends the watch's callback for `ms`. This limits the wake-ups that other processes can
 * cause. */
void loop_readable_pause(struct loop_watch *w, uint64_t ms);
/* Creates a timer, which fires once for each loop_timer_at(). */
struct loop_watch *loop_timer(struct loop *l, loop_fire_fn *fn, void *arg);
/* Sets the timer to `at_ms`, a time of loop_now_ms(). A past time fires at once, and UINT64_MAX
 * disarms the timer. */
void loop_timer_at(struct loop_watch *w, uint64_t at_ms);
/* Sets the timer for work that can wait. From `at_ms` on, the timer fires when the loop wakes up
 * for another reason. It fires at the latest at `at_ms` + `slack_ms`. */
void loop_timer_about(struct loop_watch *w, uint64_t at_ms, uint64_t slack_ms);
void loop_watch_free(struct loop_watch *w);

#endif
