/* SPDX-License-Identifier: Apache-2.0 */
/* Disks on which each new pod needs room. */
#include <string.h>

#include "diag/core/doctor/check.h"

#define FULL_KIB 256

typedef bool disk_fn(const struct fact *disk);

static bool find_disk(struct ask *a, disk_fn *is_it)
{
	const char *at = NULL;
	struct fact disk;
	bool found = false;

	while (ask_next(a, &at, "disk/", &disk)) {
		if (!is_it(&disk))
			continue;
		ask_prove(a, &disk);
		ask_fill_once(a, "dir", disk.name + strlen("disk"));
		found = true;
	}
	return found;
}

static bool is_full(const struct fact *disk)
{
	return fact_has(disk, "rw") && fact_number(disk, "free") < FULL_KIB;
}

static bool lacks_inodes(const struct fact *disk)
{
	return fact_has(disk, "rw") && fact_has(disk, "inodes") && !is_full(disk);
}

/* These are written for each pod. */
static bool is_read_only(const struct fact *disk)
{
	return fact_has(disk, "ro") &&
	       (text_begins(disk->name, "disk/var/") || text_begins(disk->name, "disk/run/"));
}

static bool disk_full(struct ask *a)
{
	return find_disk(a, is_full);
}

static bool inodes_used_up(struct ask *a)
{
	return find_disk(a, lacks_inodes);
}

static bool disk_read_only(struct ask *a)
{
	return find_disk(a, is_read_only);
}

static const struct check checks[] = {
	{
		.id = "disk-full",
		.severity = SEVERITY_FAULT,
		.pre = true,
		.found = disk_full,
		.cause = "The file system of {dir} is full",
		.effect = "New pods do not start, and files that are written now are truncated",
		.remedy = "# find what uses the space. If it is the journal: journalctl "
			  "--vacuum-size=100M\n"
			  "du -xhd 4 \"$(findmnt -no TARGET -T {dir})\" | sort -h | tail -n 20",
	},
	{
		.id = "inodes-used-up",
		.severity = SEVERITY_FAULT,
		.pre = true,
		.found = inodes_used_up,
		.cause = "The file system of {dir} has no free inodes",
		.effect = "New pods do not start, although there seems to be space",
		.remedy = "# find the directories with the most files:\n"
			  "du -x --inodes -d 4 \"$(findmnt -no TARGET -T {dir})\" | sort -n | tail "
			  "-n 20",
	},
	{
		.id = "disk-read-only",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = disk_read_only,
		.cause = "The file system of {dir} is read-only",
		.effect = "No pod starts or terminates",
		.remedy = "# the kernel does this after a disk error. Check its log:\n"
			  "dmesg | grep -i -e 'I/O error' -e 'remounting'\n"
			  "# only if it shows no error: mount -o remount,rw \"$(findmnt -no TARGET "
			  "-T {dir})\"",
	},
};

const struct check_group doctor_disks_checks = {"disks", checks, ARRAY_SIZE(checks)};
