/* SPDX-License-Identifier: Apache-2.0 */
/* Reads why the kernel has dropped packets, from the tracepoint skb:kfree_skb
 * (diag/wire/why/reason.h). Any number of programs can listen to the tracepoint without side
 * effects. Listening needs CAP_PERFMON, which the agent's pod does not have.
 *
 * A record does not identify the packet. So a drop is attributed to the probe packets that were
 * sent or seen just before it. */
#include <fcntl.h>
#include <linux/mount.h>
#include <linux/perf_event.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "diag/os/why/impl.h"
#include "diag/wire/why/reason.h"
#include "os/clock.h"
#include "os/file.h"

/* The size of each CPU's perf ring buffer. The size must be a power of two, and a multiple of the
 * page size. */
#define RING_BYTES	 (64u << 10)
#define AFTER_US	 2000
#define LIMIT_PROCESSORS 256
#define LIMIT_EVENTS	 4096
#define LIMIT_REASONS	 256

struct reasons {
	char text[16 << 10];
	struct reason_format format;

	struct ring {
		int fd;
		struct perf_event_mmap_page *head;
	} rings[LIMIT_PROCESSORS];

	size_t n_rings;

	struct event {
		uint64_t us;
		uint32_t what; /* in `drops` the drop reason, in `moments` the packet's number */
	} drops[LIMIT_EVENTS], moments[LIMIT_EVENTS];

	size_t n_drops, n_moments;
};

/* Creates a detached mount of tracefs, which no other process sees. Returns -1 before Linux 6.1,
 * where a new mount would reset the file modes of the existing mounts. */
static int mount_tracing(void)
{
	_cleanup_(file_close) int fs = -1;
	struct utsname u;

	if (uname(&u) < 0 || strverscmp(u.release, "6.1") < 0)
		return -1;
	fs = (int)syscall(SYS_fsopen, "tracefs", FSOPEN_CLOEXEC);
	syscall(SYS_fsconfig, fs, FSCONFIG_CMD_CREATE, NULL, NULL, 0);
	return (int)syscall(SYS_fsmount, fs, FSMOUNT_CLOEXEC, MOUNT_ATTR_RDONLY);
}

static bool read_format(struct reasons *r)
{
	_cleanup_(file_close) int dir = -1,
				  fd = open("/sys/kernel/tracing/events/skb/kfree_skb/format",
					    O_RDONLY | O_CLOEXEC);

	if (fd < 0 && (dir = mount_tracing()) >= 0)
		fd = openat(dir, "events/skb/kfree_skb/format", O_RDONLY | O_CLOEXEC);
	return fd >= 0 && file_read_fd(fd, r->text, sizeof(r->text) - 1) > 0 &&
	       reason_read_format(r->text, &r->format);
}

static size_t mapped_bytes(void)
{
	return (size_t)getpagesize() + RING_BYTES;
}

struct reasons *reasons_begin(void)
{
	struct reasons *r = MUST(calloc(1, sizeof(*r)));
	const long n =
		read_format(r) ? MIN(sysconf(_SC_NPROCESSORS_CONF), (long)LIMIT_PROCESSORS) : 0;
	struct perf_event_attr attr = {.type = PERF_TYPE_TRACEPOINT,
				       .size = sizeof(attr),
				       .config = r->format.id,
				       .sample_period = 1,
				       .sample_type = PERF_SAMPLE_TIME | PERF_SAMPLE_RAW,
				       .use_clockid = 1,
				       .clockid = CLOCK_MONOTONIC};

	for (long cpu = 0; cpu < n; cpu++) {
		struct ring *ring = &r->rings[r->n_rings];

		ring->fd =
			(int)syscall(SYS_perf_event_open, &attr, -1, cpu, -1, PERF_FLAG_FD_CLOEXEC);
		ring->head =
			mmap(NULL, mapped_bytes(), PROT_READ | PROT_WRITE, MAP_SHARED, ring->fd, 0);
		if (ring->head != MAP_FAILED)
			r->n_rings++;
		else
			file_close(&ring->fd);
	}
	return r;
}

void reasons_note(struct reasons *r, unsigned number, uint64_t us)
{
	if (r->n_moments < LIMIT_EVENTS)
		r->moments[r->n_moments++] = (struct event){us, number};
}

/* Copies bytes out of the ring buffer. A record can wrap around the end of the buffer. */
static void copy(const struct ring *ring, uint64_t at, void *ret, size_t n)
{
	const uint8_t *bytes = (const uint8_t *)ring->head + getpagesize();

	for (size_t i = 0; i < n; i++)
		((uint8_t *)ret)[i] = bytes[(at + i) % RING_BYTES];
}

void reasons_read(struct reasons *r)
{
	for (struct ring *ring = r->rings; ring < r->rings + r->n_rings; ring++) {
		const uint64_t end = __atomic_load_n(&ring->head->data_head, __ATOMIC_ACQUIRE);

		struct {
			struct perf_event_header h;
			uint64_t ns;
		} sample; /* followed by a 4-byte length and the tracepoint's record */

		for (uint64_t at = ring->head->data_tail; at < end; at += sample.h.size) {
			struct event *drop = &r->drops[r->n_drops];

			copy(ring, at, &sample, sizeof(sample));
			if (sample.h.type != PERF_RECORD_SAMPLE || !r->n_moments ||
			    r->n_drops == LIMIT_EVENTS)
				continue;
			drop->us = sample.ns / 1000;
			copy(ring, at + sizeof(sample) + 4 + r->format.at_bytes, &drop->what, 4);
			r->n_drops++;
		}
		__atomic_store_n(&ring->head->data_tail, end, __ATOMIC_RELEASE);
	}
}

void reasons_end(struct reasons *r, bool all, struct text *facts)
{
	uint32_t which[LIMIT_REASONS] = {0}, n[LIMIT_REASONS] = {0};
	char name[64];

	for (const struct event *d = r->drops; d < r->drops + r->n_drops; d++) {
		/* Skip the drop reasons of subsystems, such as WLAN. */
		if (d->what >= LIMIT_REASONS)
			continue;
		n[d->what]++;
		for (const struct event *m = r->moments; m < r->moments + r->n_moments; m++)
			which[d->what] |= (uint32_t)(d->us - m->us < AFTER_US) << m->what;
	}
	for (uint32_t i = 0; all && i < LIMIT_REASONS; i++) {
		if (which[i] && reason_name(r->text, i, name, sizeof(name)))
			facts_add(facts, FACT_NAME("dropped/%s", name), "packets %u which %x", n[i],
				  which[i]);
	}
	for (struct ring *ring = r->rings; ring < r->rings + r->n_rings; ring++) {
		munmap(ring->head, mapped_bytes());
		close(ring->fd);
	}
	free(r);
}
