/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/kube/kube_ports.h"

#include <netinet/in.h>
#include <string.h>

#include "wire/kube/fields.h"
#include "wire/kube/netpol.h"

#define LIST_SIZE 4096
#define PORT_SIZE 400 /* the size of one port's line, enough for the longest valid port name */

struct lists {
	struct arena *a;
	struct text declared, probed, named;
};

static struct pb_bytes field(struct pb_bytes message, uint32_t number)
{
	struct pb_bytes value;

	return pb_next_message(&message, number, &value) ? value : (struct pb_bytes){0};
}

static uint16_t port_at(struct pb_bytes message, uint32_t number)
{
	struct pb_field f;

	while (message.n && pb_next(&message, &f) > 0) {
		if (f.number == number && f.value <= UINT16_MAX)
			return (uint16_t)f.value;
	}
	return 0;
}

/* Returns a string field; "" = the field is absent, or fails kube_netpol_is_word(). */
static const char *word_at(struct lists *l, struct pb_bytes message, uint32_t number)
{
	const struct pb_bytes word = field(message, number);

	if (!word.n || !kube_netpol_is_word(word))
		return "";
	return arena_printf(l->a, "%.*s", (int)word.n, (const char *)word.p);
}

static void add_line(struct text *list, const char *line)
{
	if (list->len + strlen(line) + 1 < list->size_bytes)
		text_add(list, "%s\n", line);
}

static void add_port(struct text *list, uint8_t protocol, uint16_t number)
{
	char line[PORT_SIZE];

	text_add(&TEXT(line), "%u/%u", number, protocol);
	if (number)
		add_line(list, line);
}

static uint8_t protocol_of(const char *name)
{
	if (strcmp(name, "UDP") == 0)
		return IPPROTO_UDP;
	return strcmp(name, "SCTP") == 0 ? IPPROTO_SCTP : IPPROTO_TCP;
}

static void add_container_port(struct lists *l, struct pb_bytes port)
{
	const char *name = word_at(l, port, CONTAINER_PORT_NAME);
	const uint8_t protocol = protocol_of(word_at(l, port, CONTAINER_PORT_PROTOCOL));
	char line[PORT_SIZE];

	add_port(&l->declared, protocol, port_at(port, CONTAINER_PORT_CONTAINER_PORT));
	text_add(&TEXT(line), "%s/%u %u", name, protocol,
		 port_at(port, CONTAINER_PORT_CONTAINER_PORT));
	if (name[0])
		add_line(&l->named, line);
}

/* Adds the port of a kubelet probe or hook. `target` is an IntOrString. */
static void add_probed(struct lists *l, struct pb_bytes target)
{
	const char *name = word_at(l, target, INT_OR_STRING_STR_VAL);
	uint16_t number = port_at(target, INT_OR_STRING_INT_VAL);

	if (name[0])
		number = netpol_resolve(netpol_sorted(l->named.buf, l->a),
					arena_printf(l->a, "%s/%u", name, IPPROTO_TCP));
	add_port(&l->probed, IPPROTO_TCP, number);
}

/* Adds the port of a ProbeHandler, or of a LifecycleHandler, which has the same field numbers. */
static void add_handler(struct lists *l, struct pb_bytes handler)
{
	add_probed(l, field(field(handler, PROBE_HANDLER_HTTP_GET), HTTP_GET_ACTION_PORT));
	add_probed(l, field(field(handler, PROBE_HANDLER_TCP_SOCKET), TCP_SOCKET_ACTION_PORT));
}

static void add_container(struct lists *l, struct pb_bytes container)
{
	static const uint32_t probes[] = {CONTAINER_LIVENESS_PROBE, CONTAINER_READINESS_PROBE,
					  CONTAINER_STARTUP_PROBE};
	const struct pb_bytes lifecycle = field(container, CONTAINER_LIFECYCLE);
	struct pb_bytes port;

	for (struct pb_bytes rest = container; pb_next_message(&rest, CONTAINER_PORTS, &port);)
		add_container_port(l, port);
	for (size_t i = 0; i < ARRAY_SIZE(probes); i++) {
		const struct pb_bytes handler = field(field(container, probes[i]), PROBE_HANDLER);

		add_handler(l, handler);
		add_port(&l->probed, IPPROTO_TCP,
			 port_at(field(handler, PROBE_HANDLER_GRPC), GRPC_ACTION_PORT));
	}
	add_handler(l, field(lifecycle, LIFECYCLE_POST_START));
	add_handler(l, field(lifecycle, LIFECYCLE_PRE_STOP));
}

static struct text new_list(struct arena *a)
{
	return (struct text){arena_array(a, char, LIST_SIZE), LIST_SIZE};
}

struct pod_ports kube_ports_decode(struct pb_bytes pod, struct arena *a)
{
	struct lists l = {a, new_list(a), new_list(a), new_list(a)};
	struct pb_bytes container;

	for (struct pb_bytes spec = field(pod, RESOURCE_SPEC);
	     pb_next_message(&spec, POD_SPEC_CONTAINERS, &container);)
		add_container(&l, container);
	/* Of the init containers, only sidecars keep running. */
	for (struct pb_bytes spec = field(pod, RESOURCE_SPEC);
	     pb_next_message(&spec, POD_SPEC_INIT_CONTAINERS, &container);) {
		if (strcmp(word_at(&l, container, CONTAINER_RESTART_POLICY), "Always") == 0)
			add_container(&l, container);
	}
	return (struct pod_ports){l.declared.buf, l.probed.buf, netpol_sorted(l.named.buf, a)};
}
