/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/runnable.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "os/file.h"

#define HEAD_BYTES 4096 /* the header, and the table of segments, which follows it */

const char *const runnable_names[RUNNABLE__COUNT] = {
	"fine", "missing", "damaged", "foreign", "not-executable", "noexec",
};

/* What kernels of these machines run. */
static const struct {
	const char *machine; /* as uname says; its beginning */
	uint16_t elf[2];
} machines[] = {
	{"x86_64", {EM_X86_64, EM_386}}, {"aarch64", {EM_AARCH64, EM_ARM}},
	{"armv", {EM_ARM, EM_ARM}},	 {"riscv64", {EM_RISCV, EM_RISCV}},
	{"i686", {EM_386, EM_386}},	 {"ppc64le", {EM_PPC64, EM_PPC64}},
	{"s390x", {EM_S390, EM_S390}},
};

static const char *elf_name(uint16_t machine)
{
	switch (machine) {
	case EM_X86_64:
		return "amd64";
	case EM_AARCH64:
		return "arm64";
	case EM_ARM:
		return "arm";
	case EM_386:
		return "386";
	case EM_RISCV:
		return "riscv64";
	case EM_PPC64:
		return "ppc64le";
	case EM_S390:
		return "s390x";
	}
	return "another architecture";
}

static bool is_foreign(uint16_t elf, struct text *seen)
{
	struct utsname name;

	if (uname(&name) < 0)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(machines); i++) {
		if (!text_begins(name.machine, machines[i].machine))
			continue;
		if (elf == machines[i].elf[0] || elf == machines[i].elf[1])
			return false;
		text_add(seen, "for %s, this machine is %s", elf_name(elf), name.machine);
		return true;
	}
	return false;
}

/* The end of the last segment that is loaded. Tables behind it may be missing. */
static uint64_t loaded_end(const uint8_t *head, size_t n)
{
	Elf64_Ehdr all;
	uint64_t end = 0;

	memcpy(&all, head, sizeof(all));
	if (head[EI_CLASS] != ELFCLASS64 || all.e_phentsize != sizeof(Elf64_Phdr))
		return 0;
	for (size_t i = 0; i < all.e_phnum; i++) {
		Elf64_Phdr one;
		size_t at = all.e_phoff + i * sizeof(one);

		if (all.e_phoff > n || at + sizeof(one) > n)
			break;
		memcpy(&one, head + at, sizeof(one));
		if (one.p_type == PT_LOAD)
			end = MAX(end, one.p_offset + one.p_filesz);
	}
	return end;
}

static enum runnable_state look_inside(const uint8_t *head, size_t n, uint64_t size,
				       struct text *seen)
{
	Elf64_Ehdr all; /* e_machine has the same place in files of 32 bits */

	if (n >= 2 && memcmp(head, "#!", 2) == 0)
		return RUNNABLE_FINE;
	if (n < sizeof(all) || memcmp(head, ELFMAG, SELFMAG) != 0) {
		text_add(seen, n == 0 ? "0 bytes" : "no program");
		return RUNNABLE_DAMAGED;
	}
	memcpy(&all, head, sizeof(all));
	if (is_foreign(all.e_machine, seen))
		return RUNNABLE_FOREIGN;
	if (loaded_end(head, n) > size) {
		text_add(seen, "cut off after %llu bytes", (unsigned long long)size);
		return RUNNABLE_DAMAGED;
	}
	return RUNNABLE_FINE;
}

enum runnable_state runnable_look(const char *path, struct text *seen)
{
	_cleanup_(file_close) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	uint8_t head[HEAD_BYTES];
	struct statvfs fs;
	struct stat st;
	enum runnable_state inside;
	ssize_t n;

	if (fd < 0)
		return errno == ENOENT ? RUNNABLE_MISSING : RUNNABLE_FINE;
	if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return RUNNABLE_FINE;
	n = file_read_fd(fd, head, sizeof(head));
	if (n < 0)
		return RUNNABLE_FINE;
	inside = look_inside(head, (size_t)n, (uint64_t)st.st_size, seen);
	if (inside != RUNNABLE_FINE)
		return inside;
	if (!(st.st_mode & 0111)) {
		text_add(seen, "mode %04o", st.st_mode & 07777);
		return RUNNABLE_NOT_EXECUTABLE;
	}
	return fstatvfs(fd, &fs) == 0 && (fs.f_flag & ST_NOEXEC) ? RUNNABLE_NOEXEC : RUNNABLE_FINE;
}
