/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OUTCOME_WORKED_FILES_H
#define AGENT_OUTCOME_WORKED_FILES_H
/* Records in files which outcomes have ever worked (struct worked), so that neither a restart nor a
 * reboot hides an outage. The file in the run directory is authoritative, and users delete it after
 * an intended change. The state directory has a copy, from which the file is restored after a
 * reboot. */

#include "model/health/worked.h"

struct worked_files {
	struct worked worked;
	const char *state_dir;
};

void worked_files_open(struct worked_files *w, const char *run_dir, const char *state_dir);
/* Sets worked.has[id] if the outcome `works` now or its file exists, and updates the files. */
void worked_files_update(struct worked_files *w, enum worked_id id, bool works);

#endif
