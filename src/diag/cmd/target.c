/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/target.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/options/conf.h"
#include "core/want/names.h"
#include "diag/os/doctor/program.h"
#include "diag/os/node/agent.h"
#include "diag/os/node/collect.h"
#include "os/agent_socket.h"
#include "os/file.h"

/* The PATH for fixes on the node. The image's own PATH does not find the node's programs. */
#define NODE_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

static struct arena arena; /* holds the strings of the agents' flags */

/* ---- which agent ---- */

static void read_variables(char *const environment[], struct opts *o)
{
	opts_env(environment, o, &(struct text){.buf = (char[1]){""}, .size_bytes = 1});
}

/* Reads the flags and environment variables of a process such as "loden agent --flag" or "flanneld
 * --flag". Returns false if the process is not an agent. */
static bool read_agent(const struct program *p, struct opts *ret)
{
	char **words = p->args;
	int n = 0;

	if (words[0] && words[1] && strcmp(words[1], "agent") == 0)
		words++;
	else if (strcmp(p->process.name, "loden") == 0)
		return false;
	while (words[n])
		n++;
	if (n == 0 || opts_parse(n, words, ret, NULL) < 0)
		return false;
	read_variables(p->environment, ret);
	ret->run_dir = program_path(p, ret->run_dir);
	ret->state_dir = program_path(p, ret->state_dir);
	ret->subnet_file = program_path(p, ret->subnet_file);
	return true;
}

bool target_agent(struct opts *ret, char *const **ret_environment, int *ret_pid)
{
	const struct host_process process = {.pid = agent_pid()};
	struct program p;

	if (!process.pid || !program_read(&process, &arena, &p) || !read_agent(&p, ret))
		return false;
	*ret_environment = p.environment;
	*ret_pid = process.pid;
	return true;
}

static bool find_instance(const char *instance, struct opts *ret)
{
	static const char *const names[] = {"loden", "flanneld"};
	struct program p;
	struct opts o;
	bool found = false;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		for (void *at = NULL; program_next(&at, names[i], &arena, &p);) {
			if (!read_agent(&p, &o) || strcmp(o.instance, instance) != 0)
				continue;
			*ret = o;
			found = true;
		}
	}
	return found;
}

void target_choose(struct opts *o)
{
	char *const *environment;
	struct planner_conf conf;
	struct opts its;
	int pid;

	read_variables(environ, o);
	if (collect_enter_node()) {
		setenv("PATH", NODE_PATH, true);
		if (text_begins(o->kubeconfig_file, "/host/"))
			o->kubeconfig_file += strlen("/host");
	}
	if (*o->instance && !opts_is_given(o, "run-dir") && find_instance(o->instance, &its))
		o->run_dir = its.run_dir;
	agent_place = (struct agent_place){o->run_dir, o->state_dir, o->subnet_file};
	if (target_agent(&its, &environment, &pid)) {
		/* An agent without --instance derives its instance name from its --run-dir. */
		agent_place.is_another = *o->instance && strcmp(o->instance, its.instance) != 0 &&
					 (*its.instance || !opts_is_given(o, "run-dir"));
		if (!*o->instance)
			o->instance = its.instance;
		if (!opts_is_given(o, "state-dir") && !agent_place.is_another)
			agent_place.state_dir = o->state_dir = its.state_dir;
		if (!opts_is_given(o, "subnet-file") && !agent_place.is_another)
			agent_place.subnet_file = its.subnet_file;
		if (!opts_is_given(o, "probe-name") && !agent_place.is_another)
			o->probe_name = its.probe_name;
	}
	conf_probe_name(o, agent_place.probe_name, NULL);
	if (conf_from_opts(o, &conf, NULL) != 0)
		return;
	text_copy(agent_place.bridge, sizeof(agent_place.bridge), conf.bridge_name);
	names_table(&conf, NFT_ROLE_FIREWALL, agent_place.table);
}

const char *target_name_node(const struct opts *o, const struct ip *ip, char ret[KUBE_NAME_SIZE])
{
	char request[IP_STRLEN + 8], buf[IP_STRLEN];
	FILE *answer;
	int code;

	text_add(&TEXT(request), "name %s\n", ip_format(ip, buf));
	answer = agent_socket_ask(o->run_dir, request, &code, NULL);
	if (!answer || code != 0 || !fgets(ret, KUBE_NAME_SIZE, answer))
		ret[0] = '\0';
	if (answer)
		fclose(answer);
	return ret;
}

/* ---- commands to run outside the agent's pod ---- */

/* Returns `name` if it has only the characters that Kubernetes allows in names, or else `other`. */
static const char *name_or(const char *name, const char *other)
{
	return name && *name && !name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789.-")]
		       ? name
		       : other;
}

/* Returns the jsonpath index of this container in its pod. The container's name comes from the path
 * …/pods/UID/containers/NAME/NUMBER, which kubelet mounts at /dev/termination-log. */
static const char *own_container(void)
{
	static char text[32 << 10];
	char *line, *name = NULL;

	if (file_read("/proc/self/mountinfo", text, sizeof(text), NULL) < 0 ||
	    !(line = strstr(text, " /dev/termination-log ")))
		return "0";
	*line = '\0';
	line = strrchr(text, ' ');
	if (line && (name = strstr(line, "/containers/"))) {
		name += strlen("/containers/");
		name[strcspn(name, "/")] = '\0';
	}
	return name_or(name, NULL) ? arena_printf(&arena, "?(@.name==\"%s\")", name) : "0";
}

/* The debug pod starts in the agent's namespace, where Pod Security allows privileged pods. The
 * printed commands read the pod's output from its log, because kubectl loses what a pod writes
 * before kubectl has attached. */
void target_print_debug(const char *arguments)
{
	const char *space = name_or(getenv("POD_NAMESPACE"), "kube-flannel");
	const char *pod = name_or(getenv("POD_NAME"), NULL);
	const char *node = name_or(getenv("NODE_NAME"), NULL);

	if (!node) {
		printf("  kubectl loden %s\n", arguments);
		return;
	}
	if (text_begins(arguments, "doctor"))
		printf("  kubectl loden %s %s\nor without the plugin:\n", arguments, node);
	printf("  image=$(kubectl -n %s get %s%s -o 'jsonpath=%s')\n", space,
	       pod ? "pod/" : "daemonset/", pod ? pod : "kube-flannel-ds",
	       arena_printf(&arena, "{..spec.containers[%s].image}", own_container()));
	printf("  pod=$(kubectl -n %s debug node/%s --profile=sysadmin --image=\"$image\" -- "
	       "/loden %s | grep -o 'node-debugger-[^ ]*')\n",
	       space, node, arguments);
	printf("  kubectl -n %s wait \"pod/$pod\" --timeout=2m "
	       "--for='jsonpath={..state.terminated.reason}' >/dev/null\n",
	       space);
	printf("  kubectl -n %s logs \"pod/$pod\"; kubectl -n %s delete \"pod/$pod\"\n", space,
	       space);
}
