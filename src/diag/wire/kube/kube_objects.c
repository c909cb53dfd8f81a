/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/kube/kube_objects.h"

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "model/health/facts.h"
#include "model/kube.h"
#include "wire/gojson.h"

/* ---- requests ---- */

static const char *const resources[KUBE_REF__COUNT] = {"pods", "nodes", "services"};

const char *kube_objects_resource(enum kube_objects_ask ask, enum kube_ref_kind kind)
{
	if (ask == KUBE_OBJECTS_ENDPOINTS)
		return "endpointslices";
	return ask == KUBE_OBJECTS_SELECTED ? "pods" : resources[kind];
}

/* Returns whether the character is a letter or digit, which needs no URL encoding (RFC 3986,
 * 2.3). */
static bool is_plain(char c)
{
	const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');

	return letter || (c >= '0' && c <= '9');
}

static void add_encoded(struct text *t, const char *s)
{
	for (; *s; s++)
		text_add(t, is_plain(*s) ? "%c" : "%%%02X", (unsigned char)*s);
}

void kube_objects_path(enum kube_objects_ask ask, const struct kube_ref *t, const char *selector,
		       const struct kube_objects_page *page, struct text *ret)
{
	text_add(ret, ask == KUBE_OBJECTS_ENDPOINTS ? "/apis/discovery.k8s.io/v1" : "/api/v1");
	if (t->space[0] && ask != KUBE_OBJECTS_NAMESAKES)
		text_add(ret, "/namespaces/%s", t->space);
	text_add(ret, "/%s", kube_objects_resource(ask, t->kind));
	if (ask == KUBE_OBJECTS_ITSELF) {
		text_add(ret, "/%s", t->name);
		return;
	}
	text_add(ret, "?limit=%u", page->limit);
	if (ask == KUBE_OBJECTS_NAMESAKES)
		text_add(ret, "&fieldSelector=metadata.name%%3D%s", t->name);
	if (ask == KUBE_OBJECTS_ENDPOINTS)
		text_add(ret, "&labelSelector=kubernetes.io%%2Fservice-name%%3D%s", t->name);
	if (ask == KUBE_OBJECTS_SELECTED || ask == KUBE_OBJECTS_AT || ask == KUBE_OBJECTS_HOSTED) {
		text_add(ret, ask == KUBE_OBJECTS_AT	   ? "&fieldSelector=spec.clusterIP%%3D"
			      : ask == KUBE_OBJECTS_HOSTED ? "&fieldSelector=spec.nodeName%%3D"
							   : "&labelSelector=");
		add_encoded(ret, selector);
	}
	if (page->next[0]) {
		text_add(ret, "&continue=");
		add_encoded(ret, page->next);
	}
}

const char *kube_objects_accept(enum kube_objects_ask ask)
{
	return ask == KUBE_OBJECTS_NAMESAKES || ask == KUBE_OBJECTS_BESIDE || ask == KUBE_OBJECTS_AT
		       ? "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
		       : "application/json";
}

/* ---- answers ---- */

/* Returns `s`, or "" if it has a character that no name, label or address can have. The strings
 * appear in commands that users copy, so they must be safe even if the API server is not
 * trustworthy. */
static const char *check(const char *s)
{
	for (const char *c = s; c && *c; c++) {
		if (!is_plain(*c) && !strchr("-._/:", *c))
			return "";
	}
	return s ? s : "";
}

/* Returns the string at `key`; "" = the string is missing, or check() rejects it. */
static const char *word(const json_t *o, const char *key)
{
	return check(json_string_value(json_object_get(o, key)));
}

static const char *label(const json_t *o, const char *key)
{
	return word(json_object_get(json_object_get(o, "metadata"), "labels"), key);
}

static void add_word(struct text *t, const char *name, const char *value)
{
	if (*value)
		text_add(t, " %s %s", name, value);
}

static void add_ip(struct text *t, const char *value)
{
	struct ip ip;

	if (ip_parse(value, &ip))
		add_word(t, ip_is_v4(&ip) ? "ip4" : "ip6", value);
}

/* Writes the name of the object's fact. Returns false if the object has no valid name. */
static bool name_of(const json_t *o, enum kube_ref_kind kind, char ret[KUBE_REF_SIZE])
{
	const json_t *meta = json_object_get(o, "metadata");
	struct kube_ref t = {.kind = kind};

	return *word(meta, "name") && text_copy(t.name, sizeof(t.name), word(meta, "name")) &&
	       text_copy(t.space, sizeof(t.space), word(meta, "namespace")) &&
	       kube_ref_format(&t, ret);
}

/* Returns why a pod does not run: the reason of the first waiting container, or the scheduler's
 * reason. */
static const char *why_not(const json_t *status)
{
	static const char *const lists[] = {"initContainerStatuses", "containerStatuses"};
	const json_t *item;
	size_t i;

	for (size_t l = 0; l < ARRAY_SIZE(lists); l++) {
		json_array_foreach(json_object_get(status, lists[l]), i, item)
		{
			const json_t *waiting =
				json_object_get(json_object_get(item, "state"), "waiting");

			if (*word(waiting, "reason"))
				return word(waiting, "reason");
		}
	}
	json_array_foreach(json_object_get(status, "conditions"), i, item)
	{
		if (strcmp(word(item, "status"), "False") == 0 &&
		    strcmp(word(item, "type"), "PodScheduled") == 0)
			return word(item, "reason");
	}
	return "";
}

static bool is_ready(const json_t *status)
{
	const json_t *item;
	size_t i;

	json_array_foreach(json_object_get(status, "conditions"), i, item)
	{
		if (strcmp(word(item, "type"), "Ready") == 0)
			return strcmp(word(item, "status"), "True") == 0;
	}
	return false;
}

/* Adds the name of the pod's Deployment, which is derived because agents may not read Deployments.
 * A Deployment's ReplicaSets are named DEPLOYMENT-HASH, and the pods have that hash as a label. */
static void add_deployment(const json_t *pod, struct text *t)
{
	const json_t *owners = json_object_get(json_object_get(pod, "metadata"), "ownerReferences");
	const char *suffix = FACT_NAME("-%s", label(pod, KUBE_OBJECTS_TEMPLATE_HASH));
	const json_t *owner;
	size_t i;

	json_array_foreach(owners, i, owner)
	{
		const char *name = word(owner, "name");

		if (strcmp(word(owner, "kind"), "ReplicaSet") == 0 && text_ends(name, suffix))
			add_word(t, "deployment",
				 FACT_NAME("%.*s", (int)(strlen(name) - strlen(suffix)), name));
	}
}

static bool has_net_admin(const json_t *container)
{
	const json_t *context = json_object_get(container, "securityContext");
	const json_t *added = json_object_get(json_object_get(context, "capabilities"), "add");

	for (size_t i = 0; i < json_array_size(added); i++) {
		const char *name = check(json_string_value(json_array_get(added, i)));

		if (strcasecmp(name, "NET_ADMIN") == 0 || strcasecmp(name, "CAP_NET_ADMIN") == 0 ||
		    strcasecmp(name, "ALL") == 0)
			return true;
	}
	return json_is_true(json_object_get(context, "privileged"));
}

/* Returns whether a service mesh has marked the pod. With a CNI plugin or a proxy on the node, a
 * mesh needs no privileged container in the pod. */
static bool is_in_mesh(const json_t *pod)
{
	static const char *const marks[] = {
		"sidecar.istio.io/status",
		"linkerd.io/proxy-version",
		"consul.hashicorp.com/transparent-proxy-status",
		"kuma.io/sidecar-injected",
	};
	const json_t *anns = json_object_get(json_object_get(pod, "metadata"), "annotations");

	for (size_t i = 0; i < ARRAY_SIZE(marks); i++) {
		if (json_object_get(anns, marks[i]))
			return true;
	}
	return strcmp(word(anns, "ambient.istio.io/redirection"), "enabled") == 0;
}

/* Returns whether the pod has a mesh's proxy, or a container that may redirect the packets of
 * another container. */
static bool has_sidecar(const json_t *pod)
{
	static const char proxies[] = "istio-proxy\nlinkerd-proxy\nconsul-dataplane\nkuma-sidecar\n"
				      "envoy\nenvoy-sidecar";
	static const char *const lists[] = {"initContainers", "containers"};
	const json_t *spec = json_object_get(pod, "spec"), *container;
	bool may_redirect = false;
	size_t i, n = 0;

	for (size_t l = 0; l < ARRAY_SIZE(lists); l++) {
		json_array_foreach(json_object_get(spec, lists[l]), i, container)
		{
			const char *name = word(container, "name");

			may_redirect |= has_net_admin(container) ||
					(*name && text_has_line(proxies, name, strlen(name)));
			n++;
		}
	}
	return is_in_mesh(pod) || (may_redirect && n > 1);
}

static void read_pod(const json_t *pod, struct text *t)
{
	const json_t *status = json_object_get(pod, "status"), *item;
	const json_t *spec = json_object_get(pod, "spec");
	const char *policy = word(spec, "dnsPolicy");
	size_t i;

	text_add(t, "%s%s", *word(status, "phase") ? word(status, "phase") : "Unknown",
		 is_ready(status) ? " ready" : "");
	json_array_foreach(json_object_get(status, "podIPs"), i, item) add_ip(t, word(item, "ip"));
	add_word(t, "node", word(spec, "nodeName"));
	if (json_is_true(json_object_get(spec, "hostNetwork")))
		text_add(t, " network host");
	else if (has_sidecar(pod))
		text_add(t, " sidecar");
	add_word(t, "why", why_not(status));
	json_array_foreach(json_object_get(status, "containerStatuses"), i, item)
	{
		if (!json_is_true(json_object_get(item, "ready")))
			add_word(t, "ended",
				 word(json_object_get(json_object_get(item, "lastState"),
						      "terminated"),
				      "reason"));
	}
	add_deployment(pod, t);
	if (*word(json_object_get(pod, "metadata"), "deletionTimestamp"))
		text_add(t, " terminating");
	add_word(t, "hostname", word(spec, "hostname"));
	add_word(t, "subdomain", word(spec, "subdomain"));
	/* Add the policy only if it bypasses cluster DNS, as in kubelet's getPodDNSType(). */
	if (strcmp(policy, "ClusterFirstWithHostNet") != 0 &&
	    (strcmp(policy, "ClusterFirst") != 0 ||
	     json_is_true(json_object_get(spec, "hostNetwork"))))
		add_word(t, "dns", policy);
}

/* Writes a Node's fact. The addresses that the Node's agent has published are listed before the
 * addresses from kubelet. */
static void read_node(const json_t *node, const char *prefix, struct text *t)
{
	const json_t *anns = json_object_get(json_object_get(node, "metadata"), "annotations");
	const json_t *item;
	const char *internal = NULL, *published[IPV__COUNT], *derived;
	char key[KUBE_PREFIX_SIZE + 32];
	size_t i;

	text_add(&TEXT(key), "%s%s", prefix, kube_ann_suffixes[KUBE_ANN_IPV6_SUBNET]);
	derived = strchr(word(anns, key), ':') ? word(anns, key) : "";
	text_add(t, "known");
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		key[0] = '\0';
		text_add(&TEXT(key), "%s%s", prefix,
			 kube_ann_suffixes[v6 ? KUBE_ANN_PUBLIC_IPV6 : KUBE_ANN_PUBLIC_IP]);
		published[v6] = word(anns, key);
		if (*published[v6])
			text_add(t, " published");
		add_ip(t, published[v6]);
	}
	json_array_foreach(json_object_get(json_object_get(node, "status"), "addresses"), i, item)
	{
		if (strcmp(word(item, "type"), "InternalIP") == 0) {
			add_ip(t, word(item, "address"));
			internal = internal ? internal : word(item, "address");
		}
		if (strcmp(word(item, "type"), "ExternalIP") == 0)
			add_word(t, "external", word(item, "address"));
	}
	json_array_foreach(json_object_get(json_object_get(node, "spec"), "podCIDRs"), i, item)
	{
		const char *cidr = check(json_string_value(item));

		if (!strchr(cidr, ':') || !*derived)
			add_word(t, strchr(cidr, ':') ? "cidr6" : "cidr4", cidr);
	}
	add_word(t, "cidr6", derived);
	if (internal && (*published[IPV4] || *published[IPV6]) &&
	    strcmp(internal, published[strchr(internal, ':') != NULL]) != 0)
		add_word(t, "internal", internal);
	add_word(t, "zone", label(node, "topology.kubernetes.io/zone"));
}

static void read_ports(const json_t *spec, struct text *facts)
{
	const json_t *item;
	size_t i;

	json_array_foreach(json_object_get(spec, "ports"), i, item)
	{
		const json_t *target = json_object_get(item, "targetPort");
		char name[FACT_NAME_SIZE] = "", number[16] = "";

		text_add(&TEXT(name), "port/%d/%.8s",
			 (int)json_integer_value(json_object_get(item, "port")),
			 word(item, "protocol"));
		text_add(&TEXT(number), "%d", (int)json_integer_value(target));
		facts_add(facts, name, "name %s target %s",
			  *word(item, "name") ? word(item, "name") : "-",
			  json_is_string(target) ? word(item, "targetPort") : number);
	}
}

/* Returns whether the Service's load balancer uses the PROXY protocol. Each cloud has its own
 * annotation for this protocol. */
static bool has_proxy_protocol(const json_t *service)
{
	const json_t *item;
	const char *key;

	json_object_foreach(json_object_get(json_object_get(service, "metadata"), "annotations"),
			    key, item)
	{
		if ((strstr(key, "proxy-protocol") || strstr(key, "proxyprotocol")) &&
		    json_string_value(item) && strcmp(json_string_value(item), "false") != 0)
			return true;
	}
	return false;
}

static void read_frontends(const json_t *service, const char *name, struct text *facts)
{
	const json_t *spec = json_object_get(service, "spec"), *port, *item;
	const json_t *balancer =
		json_object_get(json_object_get(service, "status"), "loadBalancer");
	size_t p, i;

	json_array_foreach(json_object_get(spec, "ports"), p, port)
	{
		const int number = (int)json_integer_value(json_object_get(port, "port"));
		const int on_node = (int)json_integer_value(json_object_get(port, "nodePort"));
		const char *protocol = word(port, "protocol");

		json_array_foreach(json_object_get(balancer, "ingress"), i, item)
		{
			facts_add(
				facts,
				FACT_NAME("door/%.45s/%d/%.8s", word(item, "ip"), number, protocol),
				"%s balancer port %d%s", name, number,
				has_proxy_protocol(service) ? " proxy-protocol" : "");
		}
		json_array_foreach(json_object_get(spec, "externalIPs"), i, item)
		{
			facts_add(facts,
				  FACT_NAME("door/%.45s/%d/%.8s", check(json_string_value(item)),
					    number, protocol),
				  "%s external port %d", name, number);
		}
		if (on_node)
			facts_add(facts, FACT_NAME("door/node/%d/%.8s", on_node, protocol),
				  "%s NodePort port %d", name, number);
	}
}

static void read_host_ports(const json_t *pod, const char *name, struct text *facts)
{
	const json_t *spec = json_object_get(pod, "spec"), *container, *port;
	size_t c, p;

	if (json_is_true(json_object_get(spec, "hostNetwork")) ||
	    strcmp(word(json_object_get(pod, "status"), "phase"), "Running") != 0)
		return;
	json_array_foreach(json_object_get(spec, "containers"), c, container)
	{
		json_array_foreach(json_object_get(container, "ports"), p, port)
		{
			const int number =
				(int)json_integer_value(json_object_get(port, "hostPort"));

			if (number)
				facts_add(facts,
					  FACT_NAME("door/host/%d/%.8s", number,
						    word(port, "protocol")),
					  "%s hostPort%s%s", name,
					  *word(port, "hostIP") ? " at " : "",
					  word(port, "hostIP"));
		}
	}
}

/* Adds the proxy variables of the pod's first container. A proxy's URL is written as "*", because
 * the URL can contain a password. NO_PROXY is also written as "*" if its value is not in the spec,
 * contains "$", or is too long. */
static void read_proxies(const json_t *pod, struct text *facts)
{
	static const char names[] =
		"HTTP_PROXY\nHTTPS_PROXY\nNO_PROXY\nhttp_proxy\nhttps_proxy\nno_proxy";
	const json_t *first = json_array_get(
			     json_object_get(json_object_get(pod, "spec"), "containers"), 0),
		     *item;
	size_t i;

	json_array_foreach(json_object_get(first, "env"), i, item)
	{
		const char *name = json_string_value(json_object_get(item, "name"));
		const char *value = json_string_value(json_object_get(item, "value"));

		if (!name || !*name || !text_has_line(names, name, strlen(name)) ||
		    (!value && !json_object_get(item, "valueFrom")))
			continue;
		facts_add(facts, FACT_NAME("env/%s", name), "%s",
			  strcasecmp(name, "no_proxy") == 0 && value && !strchr(value, '$') &&
					  strlen(value) < FACT_VALUE_SIZE / 2
				  ? value
				  : "*");
	}
}

static void read_service(const json_t *service, struct text *t)
{
	const json_t *spec = json_object_get(service, "spec"), *item;
	const char *key, *comma = " selector ";
	size_t i;

	text_add(t, "%s", *word(spec, "type") ? word(spec, "type") : "ClusterIP");
	json_array_foreach(json_object_get(spec, "clusterIPs"), i, item)
		add_ip(t, json_string_value(item) ? json_string_value(item) : "");
	add_word(t, "alias", word(spec, "externalName"));
	if (strcmp(word(spec, "internalTrafficPolicy"), "Local") == 0)
		add_word(t, "traffic", "Local");
	add_word(t, "proxy", label(service, "service.kubernetes.io/service-proxy-name"));
	json_object_foreach((json_t *)json_object_get(spec, "selector"), key, item)
	{
		if (!*check(key))
			continue;
		text_add(t, "%s%s=%s", comma, key, check(json_string_value(item)));
		comma = ",";
	}
}

/* Returns an endpoint's state. As in kube-proxy, "ready" and "serving" count as true if they are
 * absent. */
static const char *state_of(const json_t *conditions)
{
	if (!json_is_false(json_object_get(conditions, "ready")))
		return "ready";
	return !json_is_false(json_object_get(conditions, "serving")) &&
			       json_is_true(json_object_get(conditions, "terminating"))
		       ? "ending"
		       : "unready";
}

static void add_hints(struct text *t, const char *name, const json_t *list)
{
	const json_t *item;
	size_t i;

	json_array_foreach(list, i, item)
	{
		if (i == 0)
			text_add(t, " %s ", name);
		text_add(t, "%s%s", i ? "," : "", *word(item, "name") ? word(item, "name") : "-");
	}
}

static void read_endpoint(const json_t *endpoint, const json_t *port, struct text *facts)
{
	const json_t *hints = json_object_get(endpoint, "hints");
	const json_t *pod = json_object_get(endpoint, "targetRef");
	char name[FACT_NAME_SIZE] = "", value[FACT_VALUE_SIZE] = "";
	const int number = (int)json_integer_value(json_object_get(port, "port"));
	struct text t = TEXT(value);

	text_add(&TEXT(name), "endpoint/%s/%s", *word(port, "name") ? word(port, "name") : "-",
		 json_string_value(json_array_get(json_object_get(endpoint, "addresses"), 0)));
	text_add(&t, "%s", state_of(json_object_get(endpoint, "conditions")));
	if (number)
		text_add(&t, " port %d", number);
	if (number)
		add_word(&t, "protocol", word(port, "protocol"));
	if (strcmp(word(pod, "kind"), "Pod") == 0)
		add_word(&t, "pod", word(pod, "name"));
	add_word(&t, "node", word(endpoint, "nodeName"));
	add_word(&t, "hostname", word(endpoint, "hostname"));
	add_hints(&t, "for-nodes", json_object_get(hints, "forNodes"));
	add_hints(&t, "for-zones", json_object_get(hints, "forZones"));
	facts_add(facts, name, "%s", value);
}

static void read_slice(const json_t *slice, struct text *facts)
{
	const json_t *ports = json_object_get(slice, "ports"), *item;
	struct ip ip;
	size_t i;

	json_array_foreach(json_object_get(slice, "endpoints"), i, item)
	{
		const char *address =
			json_string_value(json_array_get(json_object_get(item, "addresses"), 0));

		if (!address || !ip_parse(address, &ip))
			continue; /* skip endpoints of the addressType FQDN */
		read_endpoint(item, json_array_get(ports, 0), facts);
		for (size_t p = 1; p < json_array_size(ports); p++)
			read_endpoint(item, json_array_get(ports, p), facts);
	}
}

static void read_item(const json_t *o, const char *list, enum kube_ref_kind kind,
		      const char *prefix, struct text *facts)
{
	char name[KUBE_REF_SIZE], value[FACT_VALUE_SIZE] = "";
	struct text t = TEXT(value);

	if (strcmp(list, "EndpointSliceList") == 0) {
		read_slice(o, facts);
		return;
	}
	if (strcmp(list, "ServiceList") == 0) {
		if (name_of(o, KUBE_REF_SERVICE, name))
			read_frontends(o, name, facts);
		return;
	}
	if (text_begins(list, "PartialObject"))
		text_add(&t, "listed");
	else if (strcmp(list, "PodList") == 0 || kind == KUBE_REF_POD)
		read_pod(o, &t);
	else if (kind == KUBE_REF_NODE)
		read_node(o, prefix, &t);
	else
		read_service(o, &t);
	if (name_of(o, strcmp(list, "PodList") == 0 ? KUBE_REF_POD : kind, name))
		facts_add(facts, name, "%s", value);
	if (strcmp(list, "PodList") == 0 && name_of(o, KUBE_REF_POD, name))
		read_host_ports(o, name, facts);
	if (kind == KUBE_REF_POD && !*list)
		read_proxies(o, facts);
	if (kind == KUBE_REF_SERVICE && !*list) {
		read_ports(json_object_get(o, "spec"), facts);
		if (name_of(o, kind, name))
			read_frontends(o, name, facts);
	}
}

int kube_objects_read(const struct kube_objects_answer *answer, struct text *facts,
		      struct kube_objects_page *page, struct err *err)
{
	const json_t *items, *item;
	const char *next;
	json_t *root;
	size_t i;
	int r = gojson_parse(answer->json, answer->n, &root, err);

	if (r < 0)
		return err_wrap(err, r, "the API server's answer");
	items = json_object_get(root, "items");
	json_array_foreach(items, i, item)
		read_item(item, word(root, "kind"), answer->kind, answer->prefix, facts);
	next = json_string_value(json_object_get(json_object_get(root, "metadata"), "continue"));
	if (!text_copy(page->next, sizeof(page->next), next ? next : ""))
		r = err_set(err, -EBADMSG,
			    "the API server's answer has a \"continue\" that is too long");
	else if (!items && !json_is_object(json_object_get(root, "metadata")))
		r = err_set(err, -EBADMSG, "the API server's answer is not a Kubernetes object");
	else if (!items)
		read_item(root, "", answer->kind, answer->prefix, facts);
	json_decref(root);
	return r;
}
