/* SPDX-License-Identifier: Apache-2.0 */
#include "os/fast/programs.h"

#include <linux/capability.h>
#include <stdlib.h>
#include <sys/mman.h>

#include "bpf/code.h"
#include "os/bpf_call.h"
#include "os/file.h"

/* syscalls: munmap close */

#define LOOPBACK	1	  /* the interface index of lo */
#define ATTACH_IN_FRONT (1u << 3) /* BPF_F_BEFORE of Linux 6.6 */
#define LOG_BYTES	(4u << 20)

#define CODE(name) {code_##name, sizeof(code_##name)}

static const char *const names[PROGRAMS__COUNT] = {"loden_enter", "loden_uplink", "loden_overlay",
						   "loden_leave", "loden_lookahead"};

/* The code of each program. sources[0] is built without the flow cache, and sources[1] with it. */
static const struct source {
	const uint64_t *code;
	size_t size_bytes;
} sources[2][PROGRAMS__COUNT] = {
	{CODE(shortcut_enter), CODE(shortcut_enter_uplink), CODE(shortcut_leave_overlay),
	 CODE(shortcut_leave)},
	{CODE(flows_enter), CODE(flows_enter_uplink), CODE(flows_leave_overlay), CODE(flows_leave),
	 CODE(flows_look_ahead)},
};

static size_t table_bytes(const struct programs *p)
{
	return p->caches ? sizeof(struct fast_table) : offsetof(struct fast_table, used_buckets);
}

static size_t page_bytes(void)
{
	return (size_t)sysconf(_SC_PAGESIZE);
}

/* ---- loading ---- */

static int make_map(const struct programs *p, enum fast_map which)
{
	const size_t cpu_bytes = p->caches ? sizeof(struct fast_cpu) : sizeof(struct shortcut_cpu);

	const struct {
		const char *name;
		uint32_t type, value_bytes, n, flags;
	} maps[FAST_MAP__COUNT] = {
		{"loden_table", BPF_MAP_TYPE_ARRAY, (uint32_t)table_bytes(p), 1, BPF_F_MMAPABLE},
		{"loden_cpu", BPF_MAP_TYPE_PERCPU_ARRAY, (uint32_t)cpu_bytes, 1},
		{"loden_busy", BPF_MAP_TYPE_RINGBUF, 0, FAST_RING_BYTES},
	};
	union bpf_attr attr;

	memset(&attr, 0, sizeof(attr));
	attr.map_type = maps[which].type;
	attr.key_size = maps[which].value_bytes ? sizeof(uint32_t) : 0;
	attr.value_size = maps[which].value_bytes;
	attr.max_entries = maps[which].n;
	attr.map_flags = maps[which].flags;
	text_copy(attr.map_name, sizeof(attr.map_name), maps[which].name);
	return bpf_call(BPF_MAP_CREATE, &attr);
}

/* Replaces the map placeholders in the code with descriptors. The table's placeholder becomes the
 * address of the map's only value. */
static void put_maps(const struct programs *p, struct bpf_insn *code, size_t n)
{
	for (struct bpf_insn *i = code; i + 1 < code + n; i++) {
		if (i->code != (BPF_LD | BPF_IMM | BPF_DW) ||
		    (uint32_t)i[1].imm != FAST_MAP_MARK >> 32)
			continue;
		i->src_reg = (uint8_t)i->imm == FAST_MAP_TABLE ? BPF_PSEUDO_MAP_VALUE
							       : BPF_PSEUDO_MAP_FD;
		i->imm = p->maps[(uint8_t)i->imm];
		i[1].imm = 0;
	}
}

/* Loads the program again with the verifier's log, and reports why the verifier has rejected the
 * program. The reason is in the second to last line of the log. The last line has only
 * statistics. */
static int explain(union bpf_attr *attr, int code, struct err *err)
{
	char *log = MUST(calloc(1, LOG_BYTES)), *line;

	attr->log_level = 1;
	attr->log_buf = (uintptr_t)log;
	attr->log_size = LOG_BYTES;
	file_close(&(int){bpf_call(BPF_PROG_LOAD, attr)});
	line = strstr(log, "\nprocessed ");
	if (line) {
		*line = '\0';
		line = strrchr(log, '\n');
	}
	err_set(err, code, "the kernel refuses the program %s: %s", attr->prog_name,
		line ? TEXT_ESCAPED(line + 1) : strerror(-code));
	free(log);
	return code;
}

static int load_one(struct programs *p, enum programs_name which, struct err *err)
{
	const struct source *source = &sources[p->caches][which];
	struct bpf_insn *code = MUST(malloc(source->size_bytes));
	const size_t n = source->size_bytes / sizeof(*code);
	union bpf_attr attr;
	int r;

	memcpy(code, source->code, source->size_bytes);
	put_maps(p, code, n);
	memset(&attr, 0, sizeof(attr));
	attr.prog_type = BPF_PROG_TYPE_SCHED_CLS;
	attr.insns = (uintptr_t)code;
	attr.insn_cnt = (uint32_t)n;
	attr.license = (uintptr_t)"Apache-2.0";
	text_copy(attr.prog_name, sizeof(attr.prog_name), names[which]);
	r = bpf_call(BPF_PROG_LOAD, &attr);
	if (r < 0)
		explain(&attr, r, err);
	free(code);
	p->fds[which] = MAX(r, -1);
	p->ids[which] = bpf_call_info(r).id;
	return MIN(r, 0);
}

/* Loads the maps and programs without CAP_PERFMON and CAP_SYS_ADMIN, with which the kernel would
 * skip its Spectre mitigations. So the kernel treats the programs alike, whether the agent runs as
 * full root or in the manifest's pod. */
static int load_guarded(struct programs *p, struct err *err)
{
	struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct had[2] = {0}, less[2];
	const enum programs_name n_programs = p->caches ? PROGRAMS__COUNT : PROGRAMS_OF_HOOKS;
	const bool known = syscall(SYS_capget, &head, had) == 0;
	int r = 0;

	memcpy(less, had, sizeof(less));
	less[CAP_TO_INDEX(CAP_PERFMON)].effective &= ~CAP_TO_MASK(CAP_PERFMON);
	less[CAP_TO_INDEX(CAP_SYS_ADMIN)].effective &= ~CAP_TO_MASK(CAP_SYS_ADMIN);
	if (!known || !(had[CAP_TO_INDEX(CAP_BPF)].effective & CAP_TO_MASK(CAP_BPF)) ||
	    syscall(SYS_capset, &head, less) < 0)
		return err_set(err, -EPERM,
			       "the agent lacks the capability BPF. Add it to the "
			       "container's capabilities, or to those of the service");
	for (enum fast_map m = 0; r >= 0 && m < FAST_MAP__COUNT; m++) {
		r = make_map(p, m);
		p->maps[m] = MAX(r, -1);
	}
	if (r < 0)
		err_set(err, r, "the kernel refuses a map of BPF: %s%s", strerror(-r),
			r == -EPERM || r == -EACCES
				? ". A security module, or a user namespace, forbids it"
				: "");
	for (enum programs_name n = 0; r >= 0 && n < n_programs; n++)
		r = load_one(p, n, err);
	syscall(SYS_capset, &head, had);
	return r;
}

static void *map_memory(int fd, size_t size_bytes, int protection, size_t offset)
{
	void *memory = mmap(NULL, size_bytes, protection, MAP_SHARED, fd, (off_t)offset);

	return memory == MAP_FAILED ? NULL : memory;
}

void programs_close(struct programs *p)
{
	if (!p->is_loaded)
		return;
	if (p->table)
		munmap(p->table, table_bytes(p));
	if (p->ring_tail)
		munmap(p->ring_tail, page_bytes());
	if (p->ring_head)
		munmap(p->ring_head, page_bytes() + 2 * (size_t)FAST_RING_BYTES);
	for (size_t i = 0; i < PROGRAMS__COUNT; i++)
		file_close(&p->fds[i]);
	for (size_t i = 0; i < FAST_MAP__COUNT; i++)
		file_close(&p->maps[i]);
	*p = (struct programs){0};
}

int programs_load(bool caches, struct programs *ret, struct err *err)
{
	struct programs p = {true, caches, .fds = {-1, -1, -1, -1, -1}, .maps = {-1, -1, -1}};
	int r;

	if (!CODE_IS_BUILT)
		return err_set(err, -ENOTSUP,
			       "this loden was built without eBPF programs. Build it with clang "
			       "and -Dfast_path=enabled (docs/building.md)");
	r = bpf_call_list(LOOPBACK, BPF_CALL_TCX_INGRESS, 0, &(struct bpf_call_list){0});
	if (r == -EINVAL)
		return err_set(err, r, "this kernel has no tcx. Linux has it from 6.6 on");
	if (r < 0)
		return err_set(
			err, r,
			"the system call bpf() fails: %s. A container needs the capability "
			"BPF, and a seccomp profile that allows the call (docs/fast-path.md). A "
			"systemd service needs CapabilityBoundingSet=CAP_BPF and "
			"SystemCallFilter=bpf",
			strerror(-r));
	r = load_guarded(&p, err);
	/* The table is still empty, so this trial sends nothing. */
	if (r == 0 && caches && (r = programs_look_ahead(&p)) < 0)
		err_set(err, r,
			"the kernel refuses BPF_PROG_TEST_RUN, which the flow cache needs: %s. "
			"Allow it in the seccomp profile or security module",
			strerror(-r));
	if (r < 0)
		programs_close(&p);
	else
		*ret = p;
	return r;
}

int programs_map(struct programs *p, struct err *err)
{
	const int ring = p->maps[FAST_MAP_RING];
	int r = 0;

	if (p->table)
		return 0;
	p->table = map_memory(p->maps[FAST_MAP_TABLE], table_bytes(p), PROT_READ | PROT_WRITE, 0);
	p->ring_tail = map_memory(ring, page_bytes(), PROT_READ | PROT_WRITE, 0);
	/* The data is mapped twice in a row, so that a record that wraps around is contiguous. */
	p->ring_head = map_memory(ring, page_bytes() + 2 * (size_t)FAST_RING_BYTES, PROT_READ,
				  page_bytes());
	if (!p->table || !p->ring_tail || !p->ring_head) {
		r = err_set(err, -errno, "cannot map the table: %s", strerror(errno));
		programs_close(p);
	}
	return r;
}

/* ---- links ---- */

static enum programs_name program_of(const struct fast_link *l, enum fast_side side)
{
	if (side == FAST_OUT)
		return l->role == FAST_OVERLAY ? PROGRAMS_LEAVE_OVERLAY : PROGRAMS_LEAVE;
	return l->role == FAST_UPLINK ? PROGRAMS_ENTER_UPLINK : PROGRAMS_ENTER;
}

int programs_attach(const struct programs *p, const struct fast_link *l, enum fast_side side)
{
	union bpf_attr attr;

	memset(&attr, 0, sizeof(attr));
	attr.link_create.prog_fd = (uint32_t)p->fds[program_of(l, side)];
	attr.link_create.target_ifindex = l->ifindex;
	attr.link_create.attach_type = BPF_CALL_TCX_INGRESS + side;
	attr.link_create.flags = side == FAST_OUT ? ATTACH_IN_FRONT : 0;
	return bpf_call(BPF_LINK_CREATE, &attr);
}

void programs_look(const struct programs *p, struct fast_link *l)
{
	l->programs = false;
	for (enum fast_side side = 0; side < FAST_SIDES; side++) {
		const uint32_t id = p->ids[program_of(l, side)];
		struct bpf_call_list found;

		bpf_call_list(l->ifindex, BPF_CALL_TCX_INGRESS + side, 0, &found);
		l->in_place[side] = found.n && found.ids[side == FAST_IN ? found.n - 1 : 0] == id;
		l->programs |= found.n > l->in_place[side];
	}
}

int programs_look_ahead(const struct programs *p)
{
	const uint8_t frame[FAST_LOOKAHEAD_FRAME_BYTES] = {0};
	union bpf_attr attr;

	memset(&attr, 0, sizeof(attr));
	attr.test.prog_fd = (uint32_t)p->fds[PROGRAMS_LOOK_AHEAD];
	attr.test.data_in = (uintptr_t)frame;
	attr.test.data_size_in = sizeof(frame);
	return bpf_call(BPF_PROG_TEST_RUN, &attr);
}

/* ---- the ring: Documentation/bpf/ringbuf.rst ---- */

bool programs_next_busy(struct programs *p, struct fast_tuple *ret)
{
	/* The ring's head and tail have the size of the kernel's long, which may be wider than this
	 * program's long. A 32-bit kernel reads only the lower half of the tail, and writes only
	 * the lower half of the head. */
	uint64_t *tail = (void *)p->ring_tail;
	const uint32_t *head = (const void *)p->ring_head;
	const uint8_t *record = p->ring_head + page_bytes() + *tail % FAST_RING_BYTES;

	static_assert(sizeof(*ret) % 8 == 0, "records have no padding");
	if ((uint32_t)*tail == __atomic_load_n(head, __ATOMIC_ACQUIRE) ||
	    __atomic_load_n((const uint32_t *)(const void *)record, __ATOMIC_ACQUIRE) &
		    BPF_RINGBUF_BUSY_BIT)
		return false;
	memcpy(ret, record + BPF_RINGBUF_HDR_SZ, sizeof(*ret));
	/* Advances the tail. The kernel wakes the reader for a new record only if it sees that all
	 * earlier records were consumed. */
	__atomic_store_n(tail, *tail + BPF_RINGBUF_HDR_SZ + sizeof(*ret), __ATOMIC_SEQ_CST);
	return true;
}
