/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the file systems on which each new pod needs space. */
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

/* Returns whether a directory below /var or /run is read-only. Each new pod needs to write
 * there. */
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
	{FAULT_DISK_FULL, disk_full, .pre = true},
	{FAULT_INODES_USED_UP, inodes_used_up, .pre = true},
	{FAULT_DISK_READ_ONLY, disk_read_only, .pre = true},
};

const struct check_group doctor_disks_checks = {checks, ARRAY_SIZE(checks)};
