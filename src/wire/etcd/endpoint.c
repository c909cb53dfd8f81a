/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/etcd/endpoint.h"

#include <errno.h>
#include <string.h>

#include "base/text.h"

#define DEFAULT_PORT 2379
#define SEPARATORS   ",\r\n"

static int parse_one(const char *item, struct etcd_endpoint *ret,
		     enum server_url_scheme *ret_scheme, struct err *err)
{
	static const char example[] = "https://etcd-1:2379";
	struct etcd_endpoint e = {0};
	struct server_url u;
	int r;

	r = server_url_parse(item, example, &u, err);
	if (r < 0)
		return r;
	if (u.path[0])
		return err_set(err, -EINVAL, "%s: must look like %s", TEXT_ESCAPED(item), example);
	memcpy(e.host, u.host, sizeof(e.host));
	e.ip = u.ip;
	memcpy(e.zone, u.zone, sizeof(e.zone));
	e.port = u.port ? u.port : DEFAULT_PORT;
	server_url_authority(e.host, e.port, e.authority);
	*ret = e;
	*ret_scheme = u.scheme;
	return 0;
}

int etcd_endpoint_parse_list(const char *list, struct etcd_endpoints *ret, struct err *err)
{
	struct etcd_endpoints all = {0};
	enum server_url_scheme scheme = SERVER_URL_NONE;
	char item[300];

	if (strchr(list, '@')) /* do not print the list: a password may contain a comma */
		return err_set(err, -EINVAL,
			       "remove user and password from the endpoint: use --etcd-username "
			       "and --etcd-password-file");
	for (const char *p = list + strspn(list, SEPARATORS); *p; p += strspn(p, SEPARATORS)) {
		const size_t n = strcspn(p, SEPARATORS);
		int r;

		if (n >= sizeof(item))
			return err_set(err, -EINVAL, "an endpoint of %zu characters is too long",
				       n);
		memcpy(item, p, n);
		item[n] = '\0';
		p += n;
		if (!item[strspn(item, " \t")])
			continue;
		if (all.n == ETCD_ENDPOINTS_MAX)
			return err_set(err, -EINVAL, "more than %d endpoints", ETCD_ENDPOINTS_MAX);
		r = parse_one(item, &all.of[all.n], &scheme, err);
		if (r < 0)
			return r;
		if (all.n == 0)
			all.scheme = scheme;
		all.mixed = all.mixed || scheme != all.scheme;
		all.n++;
	}
	if (all.n == 0)
		return err_set(err, -EINVAL, "no endpoint is given");
	*ret = all;
	return 0;
}
