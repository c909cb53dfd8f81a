/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/state/private_files.h"

#include "agent/kube/policy_settings.h"
#include "agent/state/recorder.h"
#include "os/add_failure.h"
#include "os/file.h"
#include "os/nft/hostports.h"
#include "os/ports.h"

void private_files_protect(const struct opts *o)
{
	const char *const files[][2] = {
		{o->state_dir, RECORDER_NAME},
		{o->state_dir, RECORDER_OLD_NAME},
		{o->state_dir, KUBE_SAVED_ROUTERS_NAME},
		{o->run_dir, KUBE_SAVED_ROUTERS_NAME},
		{o->run_dir, PORTS_NAME},
		{o->run_dir, HOSTPORTS_NAME},
	};
	char path[FILE_PATH_SIZE];

	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		file_make_private(file_in_dir(files[i][0], files[i][1], path));
	text_add(&TEXT(path), "%s" ADD_FAILURE_SUFFIX, o->subnet_file);
	file_make_private(path);
}
