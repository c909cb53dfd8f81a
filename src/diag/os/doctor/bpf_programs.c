/* SPDX-License-Identifier: Apache-2.0 */
/* Lists third-party eBPF programs on this node's interfaces, and the processes that use them:
 *
 *	other/program/1 program monitor id 31 on eth0 hook tcx-ingress passes by agent
 *	other/program/2 program filter id 35 on eth0 hook xdp unused
 *	other/lower/eth0.7 on eth0
 *
 * A process uses a program if it has a descriptor of the program, or of the program's link or maps.
 * A fact without "by" or "unused" means that the user is unknown. "passes" means that the program
 * lets every packet pass (diag/wire/bpf_code.h). */
#include <fcntl.h>
#include <linux/netlink.h>
#include <stdlib.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/process.h"
#include "diag/wire/bpf_code.h"
#include "os/bpf_call.h"
#include "os/file.h"
#include "os/kernel/nlsock.h"
#include "os/proc.h"
#include "wire/nl/between.h"
#include "wire/nl/link.h"

/* The prefix of Loden's program names (os/fast/programs.c). Loden attaches them only by tcx. */
#define OWN_PREFIX "loden_"
#define MAPS_MAX   64 /* the most maps of one program: the kernel's MAX_USED_MAPS */

#define LIMIT_PROGRAMS	   1000
#define LIMIT_INSTRUCTIONS 16384 /* the most instructions that are read from one program */

struct interface {
	struct nl_link link;
	uint32_t xdp; /* the id of the interface's XDP program; 0 = none */
};

struct attached {
	const char *link, *hook;
	uint32_t id;
	const char *name; /* the program's name; NULL = the name cannot be read */
	bool is_read;	  /* the kernel has returned the program's maps and instructions */
	bool passes;
	uint32_t maps[MAPS_MAX];
	size_t n_maps;
	const char *user; /* the name of a process that uses the program; NULL = none was found */
};

struct survey {
	struct arena arena;
	struct interface *interfaces;
	struct attached *programs;
	size_t n_interfaces, interfaces_room, n_programs, programs_room;
	struct attached filter; /* the interface and hook whose tc filters are being listed */
	bool misses_processes;
	const char *unknown; /* why the list of programs is incomplete; NULL = it is complete */
};

/* ---- programs ---- */

/* Reads the program's name, maps and instructions, which needs CAP_SYS_ADMIN. */
static void read_program(struct attached *p, enum bpf_code_hook hook, struct arena *a)
{
	static struct bpf_insn code[LIMIT_INSTRUCTIONS];
	_cleanup_(file_close) int fd = -1;
	struct bpf_prog_info info;
	union bpf_attr attr;

	memset(&attr, 0, sizeof(attr));
	attr.prog_id = p->id;
	fd = bpf_call(BPF_PROG_GET_FD_BY_ID, &attr);
	memset(&info, 0, sizeof(info));
	info.nr_map_ids = MAPS_MAX;
	info.map_ids = (uintptr_t)p->maps;
	info.xlated_prog_len = sizeof(code);
	info.xlated_prog_insns = (uintptr_t)code;
	attr.info.bpf_fd = (uint32_t)fd;
	attr.info.info_len = sizeof(info);
	attr.info.info = (uintptr_t)&info;
	if (fd < 0 || bpf_call(BPF_OBJ_GET_INFO_BY_FD, &attr) < 0)
		return;
	p->is_read = true;
	p->name = p->name ?: arena_strdup(a, info.name);
	p->n_maps = MIN(info.nr_map_ids, (uint32_t)MAPS_MAX);
	/* The kernel zeroes xlated_prog_insns if it hides the instructions. */
	if (info.xlated_prog_insns && info.xlated_prog_len <= sizeof(code))
		p->passes = bpf_code_passes_all(code, info.xlated_prog_len / sizeof(*code), hook);
}

static void add_program(struct survey *s, const struct attached *p)
{
	if (s->n_programs == LIMIT_PROGRAMS) {
		s->unknown = "there are too many";
		return;
	}
	s->programs =
		arena_room(&s->arena, s->programs, s->n_programs, &s->programs_room, sizeof(*p));
	s->programs[s->n_programs++] = *p;
}

static void list_tcx(struct survey *s, const struct nl_link *link, bool out)
{
	struct bpf_call_list found;
	const int r = bpf_call_list(link->ifindex, BPF_CALL_TCX_INGRESS + out, 0, &found);

	/* Only permission errors matter. EINVAL and ENOSYS mean that the kernel has no tcx, and
	 * ENODEV that the interface has just been deleted. */
	if (r == -EPERM || r == -EACCES)
		s->unknown = "bpf() is not permitted";
	for (size_t i = 0; i < found.n; i++) {
		struct attached p = {link->name, out ? "tcx-egress" : "tcx-ingress", found.ids[i]};

		read_program(&p, BPF_CODE_TC, &s->arena);
		if (!p.name)
			s->unknown = "only CAP_SYS_ADMIN can tell Loden's programs from others";
		else if (!text_begins(p.name, OWN_PREFIX))
			add_program(s, &p);
	}
}

static int on_filter(void *arg, const struct nl_msg *m)
{
	struct survey *s = arg;
	struct attached p = s->filter;
	struct between_tc tc;

	if (!between_decode_tc(m, &tc) || !tc.program_id)
		return 0;
	p.id = tc.program_id;
	p.name = tc.program[0] ? arena_strdup(&s->arena, tc.program) : NULL;
	read_program(&p, BPF_CODE_TC, &s->arena);
	add_program(s, &p);
	return 0;
}

static int list_programs(struct survey *s, const struct interface *i, struct nlsock *sock,
			 struct err *err)
{
	int r = 0;

	if (i->xdp) {
		struct attached p = {i->link.name, "xdp", i->xdp};

		read_program(&p, BPF_CODE_XDP, &s->arena);
		add_program(s, &p);
	}
	for (int out = 0; out < 2 && r >= 0; out++) {
		struct nl_buf b = NL_REQUEST;

		list_tcx(s, &i->link, out);
		s->filter = (struct attached){i->link.name, out ? "tc-egress" : "tc-ingress"};
		between_get_filters(&b, nlsock_seq(sock), i->link.ifindex, out);
		r = nlsock_dump(sock, &b, on_filter, s, err);
	}
	return r;
}

static int on_link(void *arg, const struct nl_msg *m)
{
	struct survey *s = arg;
	struct between_link more;
	struct nl_link link;

	if (nl_link_decode(m, &link) != 0 || !between_decode_link(m, &more))
		return 0;
	s->interfaces = arena_room(&s->arena, s->interfaces, s->n_interfaces, &s->interfaces_room,
				   sizeof(*s->interfaces));
	s->interfaces[s->n_interfaces++] = (struct interface){link, more.xdp};
	return 0;
}

/* ---- the processes that use the programs ---- */

/* Returns the number after `key` in a file of /proc/PID/fdinfo, or 0. */
static uint32_t id_in(const char *fdinfo, const char *key)
{
	const char *at = strstr(fdinfo, key);

	return at ? (uint32_t)strtoul(at + strlen(key), NULL, 10) : 0;
}

static void match_descriptor(struct survey *s, const struct host_process *process, const char *fd)
{
	char fdinfo[1024];
	uint32_t program, map;

	proc_read("/proc", process->pid, FACT_NAME("fdinfo/%s", fd), fdinfo, sizeof(fdinfo));
	program = id_in(fdinfo, "\nprog_id:");
	map = id_in(fdinfo, "\nmap_id:");
	for (struct attached *p = s->programs; p < s->programs + s->n_programs; p++) {
		bool uses = program == p->id;

		for (size_t i = 0; i < p->n_maps; i++)
			uses |= map == p->maps[i];
		if (uses && !p->user)
			p->user = arena_strdup(&s->arena, process->name);
	}
}

static void search_process(struct survey *s, const struct host_process *process)
{
	DIR *dir = opendir(FACT_NAME("/proc/%d/fd", process->pid));

	if (!dir) {
		s->misses_processes |= errno != ENOENT && errno != ESRCH;
		return;
	}
	for (const struct dirent *e; (e = readdir(dir));) {
		char target[32] = "";

		if (readlinkat(dirfd(dir), e->d_name, target, sizeof(target) - 1) < 0)
			s->misses_processes |= errno == EACCES || errno == EPERM;
		else if (text_begins(target, "anon_inode:bpf"))
			match_descriptor(s, process, e->d_name);
	}
	closedir(dir);
}

/* ---- facts ---- */

static void add_fact(const struct survey *s, size_t i, struct text *facts)
{
	const struct attached *p = &s->programs[i];
	char value[FACT_VALUE_SIZE];
	struct text t = TEXT(value);

	text_add(&t, "program %s id %u on %s hook %s",
		 FACT_WORD(p->name && p->name[0] ? p->name : "unnamed"), p->id, p->link, p->hook);
	if (p->passes)
		text_add(&t, " passes");
	if (p->user)
		text_add(&t, " by %s", FACT_WORD(p->user[0] ? p->user : "unnamed"));
	else if (p->is_read && !s->misses_processes)
		text_add(&t, " unused");
	facts_add(facts, FACT_NAME("other/program/%zu", i + 1), "%s", value);
}

/* Adds a fact with the parent interface of each VLAN, macvlan or ipvlan interface. */
static void add_lower_interfaces(const struct survey *s, struct text *facts)
{
	const struct interface *end = s->interfaces + s->n_interfaces;

	for (const struct interface *upper = s->interfaces; upper < end; upper++) {
		if (upper->link.kind == NL_LINK_VETH || upper->link.peer_elsewhere)
			continue;
		for (const struct interface *lower = s->interfaces; lower < end; lower++) {
			if (lower != upper && lower->link.ifindex == upper->link.peer)
				facts_add(facts, FACT_NAME("other/lower/%s", upper->link.name),
					  "on %s", lower->link.name);
		}
	}
}

void collect_bpf_programs(struct text *facts)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	_cleanup_(nlsock_close) struct nlsock sock = NLSOCK_CLOSED;
	struct err err = {"the interfaces keep changing"};
	struct nl_buf b = NL_REQUEST;
	struct host_process process;
	struct survey s = {0};
	int r = nlsock_open(&sock, NETLINK_ROUTE, rx, &err);

	if (r == 0) {
		nl_link_dump(&b, nlsock_seq(&sock));
		r = nlsock_dump(&sock, &b, on_link, &s, &err);
	}
	for (size_t i = 0; r >= 0 && i < s.n_interfaces; i++)
		r = list_programs(&s, &s.interfaces[i], &sock, &err);
	if (s.n_programs) {
		for (void *at = NULL; process_next(&at, &process);)
			search_process(&s, &process);
		add_lower_interfaces(&s, facts);
	}
	for (size_t i = 0; i < s.n_programs; i++)
		add_fact(&s, i, facts);
	facts_end(facts, "other/program/", s.n_programs, r < 0 ? err.text : s.unknown);
	arena_fini(&s.arena);
}
