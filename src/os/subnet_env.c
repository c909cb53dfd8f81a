/* SPDX-License-Identifier: Apache-2.0 */
#include "os/subnet_env.h"

#include <stdlib.h>

#include "base/arena.h"
#include "os/file.h"
#include "wire/envfile.h"

int subnet_env_read(const char *path, struct text *ret_ours)
{
	uint8_t *bytes = NULL;
	size_t n = 0;
	int r = file_load(path, LIMIT_ENVFILE_BYTES, &bytes, &n, NULL);

	envfile_pick((const char *)bytes, n, ENVFILE_OURS, ret_ours);
	free(bytes);
	return r;
}

int subnet_env_write(const char *path, const char *ours, struct err *err)
{
	uint8_t *bytes = NULL;
	struct arena a;
	struct text t;
	size_t n = 0;
	int r;

	(void)file_load(path, LIMIT_ENVFILE_BYTES, &bytes, &n, NULL);
	arena_init(&a, 0);
	t = (struct text){.buf = arena_calloc(&a, 1, n + 1), .size_bytes = n + 1};
	envfile_pick((const char *)bytes, n, ENVFILE_THEIRS, &t);
	if (*ours || t.len)
		r = file_replace(path, arena_printf(&a, "%s%s", ours, t.buf), err);
	else
		r = file_remove(path, err);
	arena_fini(&a);
	free(bytes);
	return r;
}
