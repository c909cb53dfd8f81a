/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/extension.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "backend/backend.h"
#include "base/log.h"
#include "os/plugin.h"
#include "wire/backend_data.h"
#include "wire/command.h"

#define OUTPUT_BYTES (64 << 10)

struct extension {
	struct plugin *plugin;
	struct netconf net;
	struct command command; /* the running command */
	extension_done_fn *done;
	void *arg;
};

/* ---- in the keeper ---- */

/* Returns "NAME=SUBNET". An unset subnet has the same text as in flannel. */
static char *subnet_variable(const char *name, const struct cidr *c, bool v6, struct arena *a)
{
	char buf[CIDR_STRLEN];

	return arena_printf(a, "%s=%s", name,
			    cidr_is_set(c) ? cidr_format(c, buf)
			    : v6	   ? "::/0"
					   : "0.0.0.0/0");
}

static char *ip_variable(const char *name, const struct ip *ip, bool v6, struct arena *a)
{
	char buf[IP_STRLEN];

	return arena_printf(a, "%s=%s", name,
			    ip_is_set(ip) ? ip_format(ip, buf)
			    : v6	  ? "<nil>"
					  : "0.0.0.0");
}

/* Returns the command's environment: the variables that describe `c`, and then those of the agent's
 * variables that have other names. */
static char **environment_of(const struct command *c, struct arena *a)
{
	size_t n_agent = 0, n_ours = 0, n;
	char **ret;

	while (environ[n_agent])
		n_agent++;
	ret = arena_array(a, char *, n_agent + 6);
	if (c->kind != COMMAND_PRE) {
		ret[n_ours++] = subnet_variable("NETWORK", &c->network, false, a);
		ret[n_ours++] = subnet_variable("SUBNET", &c->node.subnet[IPV4], false, a);
		ret[n_ours++] = subnet_variable("IPV6SUBNET", &c->node.subnet[IPV6], true, a);
		ret[n_ours++] = ip_variable("PUBLIC_IP", &c->node.public_ip[IPV4], false, a);
		ret[n_ours++] = ip_variable("PUBLIC_IPV6", &c->node.public_ip[IPV6], true, a);
	}
	n = n_ours;
	for (char **v = environ; *v; v++) {
		bool replaced = false;

		for (size_t i = 0; i < n_ours; i++)
			replaced |= strncmp(*v, ret[i], strcspn(ret[i], "=") + 1) == 0;
		if (!replaced)
			ret[n++] = *v;
	}
	return ret;
}

static void choose(void *menu, void *order, struct arena *a, struct plugin_program *ret)
{
	const struct command *c = order;
	char **environment = environment_of(c, a);
	const char *text = (unsigned)c->kind < COMMAND__COUNT ? backend_command(menu, c->kind) : "";

	*ret = (struct plugin_program){
		.argv = (const char *const *)command_parse(text, environment, a),
		.environment = environment,
		.input = arena_printf(a, "%.*s\n", (int)sizeof(c->data), c->data),
	};
}

/* ---- in the agent ---- */

int extension_new(const struct opts *o, struct extension **ret, struct err *err)
{
	static const struct plugin_menu menu = {sizeof(struct netconf), sizeof(struct command),
						choose};
	const struct plugin_conf conf = {.deadline_ms = (uint32_t)o->extension_timeout_s * 1000,
					 .output_bytes = OUTPUT_BYTES,
					 .menu = &menu};
	struct plugin *plugin;
	int r;

	*ret = NULL;
	if (!o->allow_extension)
		return 0;
	r = plugin_new(&conf, &plugin, err);
	if (r < 0)
		return r;
	*ret = MUST(calloc(1, sizeof(**ret)));
	(*ret)->plugin = plugin;
	return 0;
}

void extension_free(struct extension *e)
{
	if (e)
		plugin_free(e->plugin);
	free(e);
}

struct extension *extension_fix(struct extension *e, const struct netconf *net)
{
	if (!e || !backend_find(net->backend)->commands) {
		extension_free(e);
		return NULL;
	}
	e->net = *net;
	plugin_send(e->plugin, net, sizeof(*net));
	return e;
}

/* Logs the result of a command. The command line is left out, because it may contain a secret. */
static void log_run(const struct extension *e, const char *output, size_t n, const char *problem)
{
	const struct command *c = &e->command;
	const struct cidr *subnet = &c->node.subnet[!cidr_is_set(&c->node.subnet[IPV4])];
	char what[100] = "", shown[TEXT_SHOWN_SIZE] = "", buf[CIDR_STRLEN];
	struct text t = TEXT(what);

	text_add(&t, "key=%s", backend_command_key(&e->net, c->kind));
	if (cidr_is_set(subnet))
		text_add(&t, " subnet=%s", cidr_format(subnet, buf));
	text_add_escaped(&TEXT(shown), output, n);
	if (!problem)
		log_info("command.ran", "%s output=\"%s\"", what, shown);
	/* Log the 1st, 2nd, 4th, 8th … failure. */
	else if ((c->n_failures & (c->n_failures + 1)) == 0)
		log_warn("command.failed", "%s times=%u why=\"%s\"", what, c->n_failures + 1,
			 problem);
}

static const char *hint_for(const struct extension *e)
{
	if (command_expects_shell(backend_command(&e->net, e->command.kind)))
		return ". There is no shell, so |, &&, ; and quotes are plain text: put the "
		       "command into a script";
	if (plugin_was_not_found(e->plugin) && getenv("POD_NAME"))
		return ". Loden's image has no other programs";
	return "";
}

static void on_answer(void *arg, const char *output, size_t n, const char *problem)
{
	struct extension *e = arg;
	struct event ev = {.type = EVENT_COMMAND};
	struct offer offer = {0};
	struct err err;

	n = command_trim(&output, n);
	if (problem) {
		err_set(&err, 0, "%.170s%s", problem, hint_for(e));
		problem = err.text;
	} else if (e->command.kind == COMMAND_PRE) {
		ev.command.data = offer.text;
		if (backend_data_text_take(output, n, &offer, &err) < 0) {
			err_wrap(&err, 0, "wrote data that cannot be published");
			problem = err.text;
		}
	}
	ev.command.problem = problem;
	log_run(e, output, n, problem);
	e->done(e->arg, &ev);
}

void extension_run(struct extension *e, const struct command *c, struct loop *loop,
		   extension_done_fn *done, void *arg)
{
	e->command = *c;
	e->done = done;
	e->arg = arg;
	plugin_send(e->plugin, c, sizeof(*c));
	plugin_run(e->plugin, loop, on_answer, e);
}
