/* SPDX-License-Identifier: Apache-2.0 */
/* Objects that are files: sysctls and subnet.env. */
#include <errno.h>
#include <string.h>

#include "os/kernel/kinds.h"
#include "os/subnet_env.h"

static void read_sysctl(const struct os *os, struct sysctl *s)
{
	char path[FILE_PATH_SIZE];

	kernel_sysctl_path(os, s->path, path);
	if (file_read(path, s->value, sizeof(s->value), NULL) < 0)
		s->value[0] = '\0';
	s->value[strcspn(s->value, "\n")] = '\0';
}

/* Raises a link's rp_filter in `s` to the value of conf/all, because the kernel uses the greater of
 * the two values (IN_DEV_RPFILTER). */
static void read_rp_filter_in_effect(const struct os *os, struct sysctl *s)
{
	struct sysctl all = {"net/ipv4/conf/all/rp_filter"};

	read_sysctl(os, &all);
	if (s->value[0] && strcmp(all.value, s->value) > 0)
		memcpy(s->value, all.value, sizeof(s->value));
}

int kinds_sysctl_dump(struct kernel_dump *d, struct err *err)
{
	(void)err;
	for (size_t i = 0; i < d->os->names.n_sysctls; i++) {
		struct sysctl s = d->os->names.sysctls[i];

		read_sysctl(d->os, &s);
		if (sysctl_is_rp_filter(&s))
			read_rp_filter_in_effect(d->os, &s);
		kinds_feed(d, &s);
	}
	return 0;
}

/* Dumps subnet.env. An unreadable file counts as missing, so the agent tries to write the file, and
 * that attempt reports the cause. */
int kinds_envfile_dump(struct kernel_dump *d, struct err *err)
{
	struct envfile e = {0};

	(void)err;
	if (!d->os->names.envfile_path)
		return 0;
	filewatch_arm(&d->os->envfile, d->os->names.envfile_path);
	if (subnet_env_read(d->os->names.envfile_path, &TEXT(e.text)) == 0)
		kinds_feed(d, &e);
	return 0;
}

int kinds_sysctl_apply(struct kernel_apply *run, size_t first, size_t end, struct err *err)
{
	const struct op *op = &run->plan->ops[first];
	char path[FILE_PATH_SIZE];
	struct err why = {0};
	int r = 0;

	(void)end, (void)err;
	kernel_sysctl_path(run->os, op->object.sysctl->path, path);
	if (op->verb != OP_DEL)
		r = file_write(path, op->object.sysctl->value, &why);
	if (r < 0)
		kinds_fail(run, first, r, why.text);
	return 1;
}

int kinds_envfile_apply(struct kernel_apply *run, size_t first, size_t end, struct err *err)
{
	const struct op *op = &run->plan->ops[first];
	const char *path = run->os->names.envfile_path;
	struct err why = {0};
	int r = -EINVAL;

	(void)end, (void)err;
	if (path) {
		r = subnet_env_write(path, op->verb == OP_DEL ? "" : op->object.envfile->text,
				     &why);
		/* Discards the notifications of our own change. The next dump reads the file
		 * anyway. */
		filewatch_arm(&run->os->envfile, path);
		filewatch_read(&run->os->envfile);
	}
	if (r < 0)
		kinds_fail(run, first, r, why.text);
	return 1;
}
