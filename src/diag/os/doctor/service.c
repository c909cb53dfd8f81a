/* SPDX-License-Identifier: Apache-2.0 */
/* Checks kube-proxy's health, and whether this node reaches the Service of the API server. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/kubelet.h"
#include "diag/os/doctor/process.h"
#include "diag/os/node/client.h"
#include "os/file.h"
#include "wire/proxy.h"

#define CONNECT_MS 600
#define PROXY_PORT 10256 /* the port of kube-proxy's /healthz */
#define PROXY_MS   100

/* Returns whether the process is in a pod's cgroup, which kubelet creates. The pods of a cluster
 * that runs in a container do not count: their cgroups are below that container's cgroup. */
static bool is_of_pod(const struct host_process *p)
{
	char path[48], text[4096];

	snprintf(path, sizeof(path), "/proc/%d/cgroup", p->pid);
	return file_read(path, text, sizeof(text), NULL) >= 0 && strstr(text, ":/kubepods") != NULL;
}

static bool take_address(char *const environment[], struct ip *ret_ip, uint16_t *ret_port)
{
	const char *port = proxy_environment(environment, "KUBERNETES_SERVICE_PORT");

	*ret_port = *port ? (uint16_t)strtoul(port, NULL, 10) : 443;
	return ip_parse(proxy_environment(environment, "KUBERNETES_SERVICE_HOST"), ret_ip);
}

/* Finds the address of the Service "kubernetes" in the environment of this process, or of any pod.
 * kubelet puts that address into each container's environment. */
static bool find_address(struct ip *ret_ip, uint16_t *ret_port, struct host_process *ret)
{
	if (take_address(environ, ret_ip, ret_port)) {
		*ret = (struct host_process){.pid = getpid(), .name = "loden"};
		return true;
	}
	for (void *at = NULL; process_next(&at, ret);) {
		_cleanup_(arena_fini) struct arena a = {0};

		if (is_of_pod(ret) &&
		    take_address(process_words(ret, "environ", &a), ret_ip, ret_port))
			return true;
	}
	return false;
}

static void add_api_service(struct text *facts)
{
	char ip[IP_STRLEN];
	struct host_process p;
	struct ip to;
	uint16_t port;
	int fd;

	if (!find_address(&to, &port, &p)) {
		facts_unknown(facts, "service/kubernetes",
			      "no pod runs here that knows its address");
		return;
	}
	facts_add(facts, "service/kubernetes", "%s port %u in the environment of %s",
		  ip_format(&to, ip), port, p.name);
	fd = client_tcp(&to, port, CONNECT_MS);
	if (fd < 0)
		client_failed(facts, "service/kubernetes/connect", fd, CONNECT_MS);
	else
		facts_add(facts, "service/kubernetes/connect", "connected");
	file_close(&fd);
}

void collect_service(struct text *facts)
{
	struct kubelet k;
	struct arena a;
	struct err err;

	arena_init(&a, 0);
	if (kubelet_read(&a, &k, &err) == KUBELET_NONE)
		return;
	client_http(facts, "kube-proxy/healthz", PROXY_PORT, "/healthz", PROXY_MS);
	add_api_service(facts);
}
