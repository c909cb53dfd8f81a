/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/etcd/keys.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"

/* Removes empty parts, "." and ".." like Go's path.Clean(), because flannel builds its keys with
 * path.Join(). A leading slash is kept, but never added. */
static void clean(const char *path, struct text *ret)
{
	const size_t root = *path == '/';

	text_add(ret, "%s", root ? "/" : "");
	for (size_t n; *path; path += n) {
		path += strspn(path, "/");
		n = strcspn(path, "/");
		if (n == 0 || (n == 1 && *path == '.'))
			continue;
		if (n == 2 && !memcmp(path, "..", 2)) {
			while (ret->len > root && ret->buf[--ret->len] != '/')
				;
			ret->buf[ret->len] = '\0';
			continue;
		}
		text_add(ret, "%s%.*s", ret->len > root ? "/" : "", (int)n, path);
	}
}

int etcd_keys_make(const char *prefix, struct etcd_keys *ret, struct err *err)
{
	char path[ETCD_PREFIX_MAX + 1] = "";
	struct text t = TEXT(path);

	clean(prefix, &t);
	if (t.cut || t.len == 0)
		return err_set(err, -EINVAL, "--etcd-prefix: must have 1 to %d characters",
			       ETCD_PREFIX_MAX);
	if (t.len == 1 && path[0] == '/')
		path[0] = '\0'; /* each key begins with its own slash */
	snprintf(ret->config, sizeof(ret->config), "%s/config", path);
	snprintf(ret->leases, sizeof(ret->leases), "%s/subnets/", path);
	/* '0' follows '/' in ASCII, so "subnets0" is the first key after all keys that begin with
	 * "subnets/". */
	snprintf(ret->end, sizeof(ret->end), "%s/subnets0", path);
	return 0;
}
