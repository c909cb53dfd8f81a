/* SPDX-License-Identifier: Apache-2.0 */
/* Whom we believe what of a Node, and what `loden status` says of those that are wrong. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "conditions.h"

#include "agent/kube/client.h"
#include "kube_scene.h"

struct node {
	const char *name, *ip, *mac, *pod_cidrs; /* NULL = flannel's Node */
};

/* Its metadata. */
static void put(const struct node *n, unsigned version)
{
	const size_t at = meta_begin(n->name, n->name);
	char data[100];

	put_version(version);
	snprintf(data, sizeof(data), "{\"VNI\":1,\"VtepMAC\":\"%s\"}", n->mac);
	put_annotation(PREFIX "kube-subnet-manager", "true");
	put_annotation(PREFIX "backend-type", "vxlan");
	put_annotation(PREFIX "backend-data", data);
	put_annotation(PREFIX "public-ip", n->ip);
	if (n->pod_cidrs)
		put_annotation(PREFIX "loden-pod-cidrs", n->pod_cidrs);
	pb_end(&o, at);
}

static void see(const char *type, const struct node *n, unsigned version)
{
	body_begin();
	frame_begin(type, "PartialObjectMetadata");
	put(n, version);
	frame_end();
	pieces(WATCH, body_end(), 1000);
}

static const char *notes(void)
{
	static char buf[8000];
	struct text t = TEXT(buf);

	buf[0] = '\0';
	CONDITIONS_AS_TEXT(&t, source_kube.conditions(scene.source, found));
	assert_false(t.cut);
	return buf;
}

static void want_note(const char *part)
{
	if (part ? !strstr(notes(), part) : notes()[0] != '\0')
		fail_msg("notes: %s\nwanted: %s", notes(), part ? part : "none");
}

/* ---- podCIDRs ---- */

/* A Node of Loden's tells its podCIDR in its metadata: it is a peer at once, and nobody asks for
 * it. */
static void a_new_node_is_a_peer_at_once(void **state)
{
	(void)state;
	begin();
	see("ADDED", &(struct node){"c", "192.168.0.3", "02:00:00:00:00:03", "10.244.3.0/24"}, 11);
	want_told("+10.244.3.0/24; ");
	fake_loop_pass(&scene.loop, 60000);
	assert_null(find(true, "/api/v1/nodes/c"));
}

/* flannel's Nodes are asked for, one by one; a crowd of them by one list. */
static void a_crowd_is_listed(void **state)
{
	char name[] = "n-a";

	(void)state;
	begin();
	for (unsigned i = 0; i < 17; i++, name[2]++) {
		assert_null(find(true, "nodes?resourceVersion=10&resourceVersionMatch"));
		see("ADDED", &(struct node){name, "192.168.0.3", "02:00:00:00:00:03", NULL}, 11);
		fake_loop_pass(&scene.loop, 0);
		assert_true(i == 16 || find(true, "/api/v1/nodes/n-a?resourceVersion=11"));
	}
	fake_loop_pass(&scene.loop, 100);
	assert_null(find(true, "/api/v1/nodes/n-a"));
	assert_string_equal(LIST->accept, KUBE_ACCEPT);
	want_told("list; ");
}

/* Whoever may write to a Node's annotations could claim the network of another. */
static void metadata_are_no_proof(void **state)
{
	const struct node thief = {"t", "192.168.0.66", "02:00:00:00:00:66", "10.244.2.0/24"};
	const struct node early = {"u", "192.168.0.67", "02:00:00:00:00:67", "10.244.3.0/24"};
	size_t list;

	(void)state;
	begin();
	see("ADDED", &thief, 11);
	want_told("");
	reply(asked(true, "/api/v1/nodes/t"), "200", node_of("t", "10.244.9.0/24", 11));
	want_told("+10.244.9.0/24; ");
	see("MODIFIED", &thief, 12); /* what is known to be true stays */
	want_told("+10.244.9.0/24; ");
	/* A network that nobody has yet; then its owner comes. */
	see("ADDED", &early, 13);
	want_told("+10.244.3.0/24; ");
	see("ADDED", &(struct node){"c", "192.168.0.3", "02:00:00:00:00:03", NULL}, 14);
	reply(asked(true, "/api/v1/nodes/c"), "200", node_of("c", "10.244.3.0/24", 14));
	want_told("+10.244.3.0/24; ");
	fake_loop_pass(&scene.loop, 100);
	list = list_begin("NodeList", 15);
	put_item_node("a", "10.244.1.0/24", 9);
	put_item_node("c", "10.244.3.0/24", 9);
	put_item_node("u", "10.244.8.0/24", 9);
	pb_end(&o, list);
	assert_null(strstr(LIST->accept, "PartialObjectMetadata"));
	reply(LIST, "200", body_end());
	want_told("list; +10.244.1.0/24; +10.244.3.0/24; -10.244.3.0/24; +10.244.8.0/24; end; ");
}

/* ---- what two Nodes must not share ---- */

static void who_shares_what_is_named(void **state)
{
	struct node b = {"b", "10.0.2.15", "02:00:00:00:00:02", NULL};

	(void)state;
	begin(); /* all Nodes of this server are 192.168.0.1 */
	want_note("Node b publishes this node's address 192.168.0.1, too");
	want_note("--iface or --public-ip");
	see("MODIFIED", &b, 11);
	want_note(NULL);
	/* Cloned machines. */
	b.mac = "02:00:00:00:00:01";
	see("MODIFIED", &b, 12);
	want_note("Node b has this node's VTEP MAC 02:00:00:00:00:01, too");
	want_note("rm -f /etc/machine-id /var/lib/dbus/machine-id; systemd-machine-id-setup");
	see("DELETED", &b, 13);
	want_note(NULL);
}

/* A node that joins learns its own address when all others are known already. */
static void who_joins_finds_out(void **state)
{
	const struct node b = {"b", "10.0.2.15", "02:00:00:00:00:02", NULL};
	const struct node a = {"a", "10.0.2.15", "02:00:00:00:00:01", NULL};
	size_t at;

	(void)state;
	begin();
	see("MODIFIED", &b, 11);
	want_note(NULL);
	body_begin();
	frame_begin("MODIFIED", "Node");
	put(&a, NEWEST + 1);
	at = pb_begin(&o, 2);
	pb_put_text(&o, 7, "10.244.1.0/24");
	pb_end(&o, at);
	frame_end();
	pieces(WATCH_MINE, body_end(), 1000);
	fake_loop_pass(&scene.loop, 0);
	at = list_begin("PartialObjectMetadataList", 12);
	{
		const size_t item = pb_begin(&o, 2);

		put(&b, 12);
		pb_end(&o, item);
	}
	pb_end(&o, at);
	reply(LIST, "200", body_end());
	want_note("Node b publishes this node's address 10.0.2.15, too");
}

/* ---- Nodes that cannot be read ---- */

/* However they came, and however many: the first few by name. */
static void malformed_nodes_are_named(void **state)
{
	static const char *const names[] = {"c", "d", "e", "f", "g", "h"};
	size_t list;

	(void)state;
	begin();
	see("MODIFIED", &(struct node){"b", "here", "02:00:00:00:00:02", NULL}, 11);
	want_note("node \"b\": public-ip: no IPv4 address: \"here\"");
	see("MODIFIED", &(struct node){"b", "192.168.0.2", "02:00:00:00:00:02", NULL}, 12);
	want_note(NULL);
	see("ADDED", &(struct node){"c", "192.168.0.3", "02:00:00:00:00:03", NULL}, 13);
	reply(asked(true, "/api/v1/nodes/c"), "200", node_of("c", "10.244.3.0", 14));
	want_note("node \"c\": podCIDRs: no network of the form 10.244.1.0/24: \"10.244.3.0\"");
	source_kube.relist(scene.source);
	fake_loop_pass(&scene.loop, 0);
	list = list_begin("NodeList", 15);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		put_item_node(names[i], "none", 15);
	pb_end(&o, list);
	reply(LIST, "200", body_end());
	want_note("node \"c\"");
	want_note("node \"f\"");
	want_note("\nmore Nodes cannot be read; the log names them\n");
	assert_null(strstr(notes(), "node \"g\""));
	/* The next list knows nothing of them. */
	source_kube.relist(scene.source);
	fake_loop_pass(&scene.loop, 0);
	reply(LIST, "200", list_of("a", "10.244.1.0/24", 16));
	want_note(NULL);
}

static void a_busy_server_is_named(void **state)
{
	(void)state;
	begin();
	see("MODIFIED", &(struct node){"b", "192.168.0.2", "02:00:00:00:00:02", NULL}, 11);
	see("ADDED", &(struct node){"c", "192.168.0.3", "02:00:00:00:00:03", NULL}, 12);
	header(asked(true, "/api/v1/nodes/c"), ":status", "429");
	want_note("the API server is busy (429 Too Many Requests): Loden waits and tries again");
	fake_loop_pass(&scene.loop, 61000);
	want_note(NULL);
}

/* ---- what this node says, and what others do ---- */

#define EVENTS "/api/v1/namespaces/default/events/loden-"

static bool writes_event(void)
{
	return find(true, EVENTS) != NULL;
}

static void a_problem_becomes_an_event(void **state)
{
	static const uint8_t denied[] = "{\"message\":\"denied\"}";
	char first[sizeof(((struct h2_stream *)0)->path)];

	(void)state;
	begin();
	scene.opts.set_node_network_unavailable = false;
	source_kube.ready(scene.source,
			  &(struct status){.ready = true, .problem = "packets get lost"});
	fake_loop_pass(&scene.loop, 29000);
	assert_false(writes_event());
	fake_loop_pass(&scene.loop, 2000);
	text_copy(first, sizeof(first), asked(true, EVENTS)->path);
	reply(asked(true, EVENTS), "403", (struct pb_bytes){denied, sizeof(denied) - 1});
	assert_non_null(strstr(scene.logged, "the ServiceAccount may not create Events: denied"));
	scene.logged[0] = '\0';
	fake_loop_pass(&scene.loop, 580000);
	assert_false(writes_event());
	fake_loop_pass(&scene.loop, 30000);
	assert_string_equal(asked(true, EVENTS)->path, first); /* it is counted up */
	reply(asked(true, EVENTS), "403", body_end());
	assert_string_equal(scene.logged, ""); /* once */
	source_kube.ready(scene.source, &(struct status){.ready = true, .problem = ""});
	fake_loop_pass(&scene.loop, 3600000);
	assert_false(writes_event());
}

static struct pb_bytes node_with(const char *ready)
{
	size_t at, status, condition;

	body_begin();
	at = wrap_begin("Node");
	put_node("b", "10.244.2.0/24", 12);
	status = pb_begin(&o, 3);
	condition = pb_begin(&o, 4);
	pb_put_text(&o, 1, "Ready");
	pb_put_text(&o, 2, ready);
	pb_end(&o, condition);
	pb_end(&o, status);
	pb_end(&o, at);
	return body_end();
}

/* A silent node counts as Ready only after a change. */
static void which_nodes_are_ready(void **state)
{
	const uint64_t b = kube_uid_id("b");

	(void)state;
	begin();
	pieces(WATCH, event_of("MODIFIED", "b", 11), 1000);
	assert_null(find(true, "/nodes/b")); /* nobody asks */
	source_kube.ask_ready(scene.source, &b, 1);
	reply(asked(true, "/nodes/b"), "200", node_with("True")); /* older than the silence */
	pieces(WATCH, event_of("MODIFIED", "b", 12), 1000);
	pieces(WATCH, event_of("MODIFIED", "b", 13), 1000);
	reply(asked(true, "/nodes/b"), "200", node_with("True")); /* older than the last change */
	assert_null(strstr(scene.told, "down"));
	reply(asked(true, "/nodes/b"), "200", node_with("Unknown"));
	assert_non_null(strstr(scene.told, "down"));
	assert_null(strstr(scene.told, "ready"));
	pieces(WATCH, event_of("MODIFIED", "b", 14), 1000);
	reply(asked(true, "/nodes/b"), "200", node_with("True"));
	assert_non_null(strstr(scene.told, "ready"));
	source_kube.ask_ready(scene.source, &b, 0);
	pieces(WATCH, event_of("MODIFIED", "b", 15), 1000);
	assert_null(find(true, "/nodes/b"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_new_node_is_a_peer_at_once, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_crowd_is_listed, set_up, tear_down),
		cmocka_unit_test_setup_teardown(metadata_are_no_proof, set_up, tear_down),
		cmocka_unit_test_setup_teardown(who_shares_what_is_named, set_up, tear_down),
		cmocka_unit_test_setup_teardown(who_joins_finds_out, set_up, tear_down),
		cmocka_unit_test_setup_teardown(malformed_nodes_are_named, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_busy_server_is_named, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_problem_becomes_an_event, set_up, tear_down),
		cmocka_unit_test_setup_teardown(which_nodes_are_ready, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
