/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/cluster.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/check.h"
#include "cli/deniers.h"
#include "cli/merge.h"
#include "cli/report.h"
#include "cli/summary.h"
#include "cli/terminal.h"
#include "diag/cmd/kube_ask.h"
#include "diag/cmd/target.h"
#include "diag/cmd/where.h"
#include "view/node_facts.h"
#include "wire/kube/netpol.h"

#define EXIT_USAGE 2
#define WAIT_S	   120 /* the default lifetime of a temporary pod of the kubectl plugin */

static int list_pods(const struct opts *o, const char *space, const char *selector)
{
	struct kube_ask *ask = NULL;
	struct err err;
	int r = kube_ask_new(o, &ask, &err);

	if (r == 0)
		r = kube_ask_pods(ask, space, selector, stdout, &err);
	kube_ask_free(ask);
	if (r < 0)
		fprintf(stderr, "%s\n", err.text);
	return r < 0 ? CLUSTER_CANNOT : 0;
}

static void print_node(void *out, const struct kube_node *n)
{
	node_facts_write(n, out);
}

/* Prints the selector terms of the Service `object`, if the Service is listed in `names`. That
 * array ends with NULL. */
static void print_selector(void *names, struct pb_bytes object)
{
	_cleanup_(arena_fini) struct arena a = {0};
	_cleanup_(buffer_fini) struct buffer copy = {0};
	struct netpol_service *service;
	const char *id, *terms;

	if (!kube_netpol_service(object, &a, &service))
		return;
	id = arena_printf(&a, "%s/%s", service->namespace, service->name);
	terms = service->selector;
	for (char *const *name = names; *name; name++) {
		for (char *term;
		     strcmp(*name, id) == 0 && (term = buffer_next_line(&copy, &terms));)
			printf("selector %s %s\n", id, term);
	}
}

static int list_nodes(const struct opts *o, char *services[])
{
	struct kube_ask *ask = NULL;
	struct err err;
	int r = kube_ask_new(o, &ask, &err)
			?: kube_ask_nodes(ask, print_node, terminal_stdout(), &err);

	if (r == 0 && *services)
		r = kube_ask_objects(ask, "/api/v1/services?resourceVersion=0", "Service",
				     print_selector, services, &err);
	kube_ask_free(ask);
	if (r < 0)
		fprintf(stderr, "%s\n", err.text);
	else
		puts("end");
	return r < 0 ? CLUSTER_CANNOT : 0;
}

int cluster_main(int argc, char *argv[])
{
	const char *what = argc > 1 ? argv[1] : "";
	struct opts o;

	if (strcmp(what, "check") == 0)
		return check_main(argc - 1, argv + 1);
	if (strcmp(what, "merge") == 0)
		return merge_main(argc, argv);
	if (strcmp(what, "wait") == 0)
		return (int)sleep(WAIT_S);
	opts_parse(1, argv, &o, NULL);
	target_choose(&o);
	if (strcmp(what, "overview") == 0 || strcmp(what, "status") == 0)
		return summary_status(&o, argc, argv);
	if (strcmp(what, "order") == 0)
		return summary_order(&o);
	if (strcmp(what, "nodes") == 0)
		return list_nodes(&o, argv + 2);
	if (strcmp(what, "records") == 0)
		return report_records(&o);
	if (strcmp(what, "deniers") == 0)
		return deniers_main(&o);
	if (strcmp(what, "pods") == 0 && argc == 4)
		return list_pods(&o, argv[2], argv[3]);
	if ((strcmp(what, "resolve") == 0 || strcmp(what, "where") == 0) && argc == 5)
		return where_tell(&o, argv[2], argv + 3);
	fputs("loden cluster: this command is for the plugin. Run: kubectl loden\n", stderr);
	return EXIT_USAGE;
}
