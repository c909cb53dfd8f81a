/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/service.h"

#include <string.h>

#include "base/text.h"
#include "model/kube.h"
#include "wire/kube/fields.h"

#define SYNC_METRIC "\nkubeproxy_sync_proxy_rules_last_"

struct raw_service {
	char name[SERVICE_NAME_SIZE], namespace[SERVICE_NAME_SIZE];
	char cluster_ip[IP_STRLEN], address[IP_STRLEN], protocol[8];
	struct pb_bytes spec;
	int64_t port, ready;
};

static const struct pb_want meta_fields[] = {
	PB_WANT_TEXT(OBJECT_META_NAME, struct raw_service, name),
	PB_WANT_TEXT(OBJECT_META_NAMESPACE, struct raw_service, namespace),
	PB_WANT_END,
};
static const struct pb_want service_fields[] = {
	PB_WANT_MESSAGE(RESOURCE_METADATA, meta_fields),
	PB_WANT_BYTES(RESOURCE_SPEC, struct raw_service, spec),
	PB_WANT_END,
};
static const struct pb_want spec_fields[] = {
	PB_WANT_TEXT(SERVICE_SPEC_CLUSTER_IP, struct raw_service, cluster_ip),
	PB_WANT_END,
};
static const struct pb_want port_fields[] = {
	PB_WANT_TEXT(SERVICE_PORT_PROTOCOL, struct raw_service, protocol),
	PB_WANT_INT(SERVICE_PORT_PORT, struct raw_service, port),
	PB_WANT_END,
};
static const struct pb_want endpoint_port_fields[] = {
	PB_WANT_TEXT(ENDPOINT_PORT_PROTOCOL, struct raw_service, protocol),
	PB_WANT_INT(ENDPOINT_PORT_PORT, struct raw_service, port),
	PB_WANT_END,
};
static const struct pb_want conditions_fields[] = {
	PB_WANT_INT(ENDPOINT_CONDITIONS_READY, struct raw_service, ready),
	PB_WANT_END,
};
static const struct pb_want endpoint_fields[] = {
	PB_WANT_TEXT(ENDPOINT_ADDRESSES, struct raw_service, address),
	PB_WANT_MESSAGE(ENDPOINT_CONDITIONS, conditions_fields),
	PB_WANT_END,
};

static bool is_port_of(const struct raw_service *raw, const struct service_query *query)
{
	if (query->id == SERVICE_DNS)
		return strcmp(raw->protocol, "UDP") == 0 && raw->port == SERVICE_DNS_PORT;
	if (query->id == SERVICE_SUSPECT && raw->port != query->suspect.port)
		return false;
	return strcmp(raw->protocol, "TCP") == 0;
}

bool kube_service_decode(struct pb_bytes object, const struct service_query *query,
			 struct probed_service *ret)
{
	struct raw_service raw = {0};
	struct pb_bytes port;

	if (pb_decode(service_fields, object, &raw) < 0 ||
	    pb_decode(spec_fields, raw.spec, &raw) < 0)
		return false;
	if (!kube_is_name(raw.namespace) || !kube_is_name(raw.name))
		return false;
	while (pb_next_message(&raw.spec, SERVICE_SPEC_PORTS, &port)) {
		if (pb_decode(port_fields, port, &raw) == 0 && is_port_of(&raw, query) &&
		    ip_parse(raw.cluster_ip, &ret->cluster_ip)) {
			text_copy(ret->namespace, sizeof(ret->namespace), raw.namespace);
			text_copy(ret->name, sizeof(ret->name), raw.name);
			ret->port = (uint16_t)raw.port;
			ret->is_udp = query->id == SERVICE_DNS;
			return true;
		}
	}
	return false;
}

void kube_service_decode_slice(struct pb_bytes object, struct probed_service *s)
{
	struct pb_bytes ports = object, endpoint, port;

	while (!s->target_port && pb_next_message(&ports, ENDPOINT_SLICE_PORTS, &port)) {
		struct raw_service raw = {0};

		if (pb_decode(endpoint_port_fields, port, &raw) == 0 &&
		    strcmp(raw.protocol, s->is_udp ? "UDP" : "TCP") == 0)
			s->target_port = (uint16_t)raw.port;
	}
	while (pb_next_message(&object, ENDPOINT_SLICE_ENDPOINTS, &endpoint)) {
		struct raw_service raw = {.ready = true}; /* an endpoint is ready by default */

		s->n_ready += pb_decode(endpoint_fields, endpoint, &raw) == 0 && raw.ready;
		if (!ip_is_set(&s->endpoint))
			ip_parse(raw.address, &s->endpoint);
	}
}

bool kube_service_are_metrics_cut(const char *metrics)
{
	/* Metrics are sorted by name, and kubernetes_build_info comes after all of kube-proxy's own
	 * metrics. */
	return !strstr(metrics, "\nkubernetes_build_info");
}

bool kube_service_is_proxy_unsynced(const char *metrics)
{
	const char *queued = strstr(metrics, SYNC_METRIC "queued_timestamp_seconds");

	if (!queued || kube_service_are_metrics_cut(queued))
		return false;
	/* Before kube-proxy's first sync, its sync timestamp is missing. In versions without the
	 * label ip_family, the timestamp is 0 instead. */
	return !strstr(queued, SYNC_METRIC "timestamp_seconds") ||
	       strstr(queued, SYNC_METRIC "timestamp_seconds 0\n");
}
