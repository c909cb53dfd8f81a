/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_MODEL_POLICY_CASES_H
#define TESTS_MODEL_POLICY_CASES_H
/* The node with which each case of policy_cases.c and policy_files.c begins. */

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "../unit/conditions.h"
#include "policy_node.h"
#include "wire/kube/netpol.h"

#define WEB_TO_DB                                  \
	"{podSelector: {matchLabels: {app: db}}, " \
	"ingress: [{from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: 80}]}]}"

#define assert_has(text, part)                                       \
	do {                                                         \
		if (!strstr(text, part))                             \
			fail_msg("no \"%s\" in:\n%s", part, (text)); \
	} while (0)

static struct node n;
static struct arena arena;
static char words[8000];
static uint64_t db, web;

static inline struct netpol_flow flow(const char *from, const char *to, uint16_t port)
{
	return (struct netpol_flow){node_ip(from), node_ip(to), port ? IPPROTO_TCP : IPPROTO_ICMP,
				    port};
}

static inline bool passes(const char *from, const char *to, uint16_t port)
{
	const struct netpol_flow f = flow(from, to, port);

	node_settle(&n);
	return node_passes(&n, &f);
}

static inline const char *notes(void)
{

	words[0] = '\0';
	CONDITIONS_AS_TEXT(&TEXT(words), netpol_conditions(&n.np, found));
	return words;
}

/* "" = it may start. */
static inline const char *admits(uint64_t id)
{
	words[0] = '\0';
	netpol_admits(&n.np, id, &TEXT(words));
	return words;
}

static inline void add_port(const char *ip, uint64_t owner)
{
	n.ports[n.n_ports] = (struct port){.ifindex = 10 + (uint32_t)n.n_ports,
					   .pod = true,
					   .ip = {node_ip(ip)},
					   .owner = owner};
	n.n_ports++;
}

/* db is here, web on another node. */
static inline int setup(void **state)
{
	(void)state;
	node_init(&n, NETPOL_ON);
	node_put_policy(&n, "shop", "db", WEB_TO_DB);
	node_put_namespace(&n, "shop", "team=shop");
	db = node_put_pod(&n, &(struct node_pod){"shop", "db", "app=db,pod-template-hash=1",
						 "http=80", "10.0.1.2"});
	web = node_put_pod(
		&n, &(struct node_pod){"shop", "web", "app=web", NULL, "10.0.2.2", .far = true});
	node_list(&n, ~0u);
	node_settle(&n);
	return 0;
}

static inline int teardown(void **state)
{
	(void)state;
	node_fini(&n);
	arena_fini(&arena);
	return 0;
}

static inline void begin_without_policies(void **state, enum netpol_mode mode)
{
	teardown(state);
	node_init(&n, mode);
	node_list(&n, NETPOL_BIT(NETPOL_OWN_POD));
	node_settle(&n);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

#endif
