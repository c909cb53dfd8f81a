/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/servers.h"

#include <errno.h>
#include <string.h>

#include "base/encoding.h"
#include "base/text.h"
#include "os/file.h"
#include "wire/server_url.h"

#define LINE_SIZE  64	/* room for the longest line: "[IPV6-ADDRESS]:65535\n" */
#define FILE_BYTES 4096 /* the file's size limit, with room for comments */
#define HTTPS_PORT 443

bool kube_server_parse(const char *text, struct kube_server *ret)
{
	struct server_url u;

	if (server_url_parse(text, "", &u, NULL) < 0 || u.scheme != SERVER_URL_NONE || u.path[0] ||
	    !ip_is_set(&u.ip) || u.port == 0)
		return false;
	*ret = (struct kube_server){u.ip, u.port};
	return true;
}

/* Parses a line like kube_server_parse(), but also accepts the prefix https://. The port is then
 * optional. */
static bool line_parse(const char *line, struct kube_server *ret)
{
	struct server_url u;

	if (server_url_parse(line, "", &u, NULL) < 0 || u.scheme == SERVER_URL_HTTP || u.path[0] ||
	    !ip_is_set(&u.ip))
		return false;
	if (u.port == 0 && u.scheme == SERVER_URL_NONE)
		return false;
	*ret = (struct kube_server){u.ip, u.port ? u.port : HTTPS_PORT};
	return true;
}

static void complain(const char *path, const char *line, struct err *err)
{
	char shown[LINE_SIZE] = "";

	text_add_escaped(&TEXT(shown), line, strlen(line));
	err_set(err, -EINVAL,
		"%s: \"%s\" is not used: a line must be an API server's address and port, like "
		"10.0.0.1:6443",
		path, shown);
}

size_t kube_servers_read(const char *state_dir, struct kube_server ret[KUBE_SERVERS_MAX],
			 struct err *err)
{
	char path[FILE_PATH_SIZE], buf[FILE_BYTES], *rest;
	const char *text = buf;
	bool reported = false;
	size_t n = 0, len;

	if (file_read(file_in_dir(state_dir, KUBE_SERVERS_NAME, path), buf, sizeof(buf), NULL) < 0)
		return 0;
	len = strlen(buf);
	if (encoding_utf8(&text, &len, err) < 0)
		return 0;
	for (char *line = strtok_r(buf + (text - buf), "\r\n", &rest); line && n < KUBE_SERVERS_MAX;
	     line = strtok_r(NULL, "\r\n", &rest)) {
		line += strspn(line, " \t");
		line[strcspn(line, " \t")] = '\0';
		if (!*line || *line == '#')
			continue;
		if (line_parse(line, &ret[n])) {
			n++;
		} else if (!reported) {
			complain(path, line, err);
			reported = true;
		}
	}
	return n;
}

int kube_servers_write(const char *state_dir, const struct kube_server *servers, size_t n,
		       struct err *err)
{
	char path[FILE_PATH_SIZE], text[KUBE_SERVERS_MAX * LINE_SIZE] = "", old[sizeof(text)];
	char authority[SERVER_URL_AUTHORITY_SIZE], ip[IP_STRLEN];
	struct text t = TEXT(text);

	for (size_t i = 0; i < MIN(n, KUBE_SERVERS_MAX); i++) {
		server_url_authority(ip_format(&servers[i].ip, ip), servers[i].port, authority);
		text_add(&t, "%s\n", authority);
	}
	if (n == 0)
		return 0;
	if (file_read(file_in_dir(state_dir, KUBE_SERVERS_NAME, path), old, sizeof(old), NULL) ==
		    0 &&
	    strcmp(old, text) == 0)
		return 0;
	return file_replace(path, text, err);
}
