/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/netpol_discovery.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>

#include "wire/lines_json.h"

static json_t *load(struct pb_bytes json)
{
	return json.n ? json_loadb((const char *)json.p, json.n, 0, NULL) : NULL;
}

static const char *text_at(const json_t *list, size_t i, const char *key)
{
	return lines_json_text(json_array_get(list, i), key);
}

/* Validates an API version or a namespace, which are used in request paths and in messages. */
static bool is_dns_label(const char *text)
{
	const size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-");

	return n && n < KUBE_NETPOL_DISCOVERY_VERSION_SIZE && !text[n];
}

int kube_netpol_discovery_read_group(struct pb_bytes json,
				     struct kube_netpol_discovery_versions *ret)
{
	json_t *group = load(json);
	const json_t *list = json_object_get(group, "versions");
	struct kube_netpol_discovery_versions found = {
		.n = MIN(json_array_size(list), (size_t)LIMIT_KUBE_GROUP_VERSIONS)};
	bool is_valid = json_is_array(list);

	for (size_t i = 0; i < found.n; i++) {
		is_valid &= is_dns_label(text_at(list, i, "version"));
		text_copy(found.v[i], sizeof(found.v[i]), text_at(list, i, "version"));
	}
	json_decref(group);
	if (!is_valid)
		return -EBADMSG;
	*ret = found;
	return 0;
}

int kube_netpol_discovery_read_version(struct pb_bytes json)
{
	json_t *version = load(json);
	const json_t *list = json_object_get(version, "resources");
	int r = json_is_array(list) ? 0 : -EBADMSG;

	for (size_t i = 0; i < json_array_size(list); i++)
		r |= strcmp(text_at(list, i, "name"), "clusternetworkpolicies") == 0;
	json_decref(version);
	return r;
}

void kube_netpol_discovery_read_webhook(struct pb_bytes json, struct text *ret)
{
	json_t *crd = load(json);
	const char *namespace = "";

	if (json_unpack(crd, "{s:{s:{s:{s:{s:{s:s}}}}}}", "spec", "conversion", "webhook",
			"clientConfig", "service", "namespace", &namespace) == 0 &&
	    is_dns_label(namespace))
		text_add(ret, "%s", namespace);
	json_decref(crd);
}
