/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_LOOP_H
#define OS_LOOP_H
/* The event loop: libevent behind three small objects, with one thread.
 *
 * Programs do not see libevent, whose `struct event` has the name of core's. Only os/net uses it
 * directly, through loop_base(). A callback may free its own object or any other.
 */

#include "base/base.h"

struct event_base;
struct loop;
struct loop_watch;

typedef void loop_fd_fn(void *arg, int fd);
typedef void loop_fire_fn(void *arg);

/* Never NULL. Also ignores SIGPIPE for the whole process: a write to a closed connection then
 * returns an error. */
struct loop *loop_new(void);
void loop_free(struct loop *l);
struct event_base *loop_base(struct loop *l);

/* Monotonic milliseconds. While the loop runs, they change only between two wake-ups. */
uint64_t loop_now_ms(struct loop *l);

/* Runs until loop_stop(). */
void loop_run(struct loop *l);
void loop_stop(struct loop *l);

/* Calls `fn` whenever `fd` is readable, until loop_watch_free(). The caller closes `fd`. */
struct loop_watch *loop_readable(struct loop *l, int fd, loop_fd_fn *fn, void *arg);
/* It is not called for so long. That bounds the wake-ups that others can cause. */
void loop_readable_pause(struct loop_watch *w, uint64_t ms);
/* A timer, which fires once for each loop_timer_at(). */
struct loop_watch *loop_timer(struct loop *l, loop_fire_fn *fn, void *arg);
/* `at_ms` is a time of loop_now_ms(). A past time fires at once, UINT64_MAX disarms the timer. */
void loop_timer_at(struct loop_watch *w, uint64_t at_ms);
/* For work that can wait: fires with the first other wake-up from `at_ms` on, and by itself only
 * after `slack_ms` more. */
void loop_timer_about(struct loop_watch *w, uint64_t at_ms, uint64_t slack_ms);
void loop_watch_free(struct loop_watch *w);

#endif
