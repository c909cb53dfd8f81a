/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/outcome/worked_files.h"

#include <unistd.h>

#include "os/file.h"

/* syscalls: access faccessat */

static bool exists(const char *dir, enum worked_id id)
{
	char path[FILE_PATH_SIZE];

	return access(file_in_dir(dir, worked_file(id), path), F_OK) == 0;
}

/* Creates or removes the file. After a failure, the next update tries again. */
static void set(const char *dir, enum worked_id id, bool wanted)
{
	char path[FILE_PATH_SIZE];

	if (exists(dir, id) == wanted)
		return;
	file_in_dir(dir, worked_file(id), path);
	(void)(wanted ? file_replace(path, "", NULL) : file_remove(path, NULL));
}

void worked_files_open(struct worked_files *w, const char *run_dir, const char *state_dir)
{
	*w = (struct worked_files){.worked.run_dir = run_dir, .state_dir = state_dir};
	for (enum worked_id id = 0; id < WORKED__COUNT; id++)
		worked_files_update(w, id, exists(state_dir, id));
}

void worked_files_update(struct worked_files *w, enum worked_id id, bool works)
{
	w->worked.has[id] = works || exists(w->worked.run_dir, id);
	set(w->worked.run_dir, id, w->worked.has[id]);
	/* Keep no copy for kube-proxy: after a reboot, another service proxy may have replaced
	 * kube-proxy. */
	if (id != WORKED_KUBE_PROXY)
		set(w->state_dir, id, w->worked.has[id]);
}
