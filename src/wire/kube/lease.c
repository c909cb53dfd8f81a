/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/lease.h"

#include <errno.h>
#include <string.h>

#include "wire/backend_data.h"

/* The most bytes of a value that an error message quotes, including escapes. */
#define SHOWN_SIZE 100

#define IPV6_KEY_SINCE "0.4.0" /* the first version with LodenIPv6FromIPv4 */

/* Sets the error `node "x": <field>: <what>: "<value>"`. Returns -EINVAL. */
static int complain(struct err *err, const struct kube_node *n, const char *field, const char *what,
		    const char *value)
{
	char name[SHOWN_SIZE] = "", shown[SHOWN_SIZE] = "";
	struct text t = TEXT(name), v = TEXT(shown);

	text_add_escaped(&t, n->name, strlen(n->name));
	text_add_escaped(&v, value, strlen(value));
	return err_set(err, -EINVAL, "node \"%s\": %s: %s: \"%s\"", name, field, what, shown);
}

/* Combines the results of decoding the IPv4 and IPv6 halves of a lease. `r` and `r6` are each 0, or
 * -EINVAL with a message in `e` or `e6`. */
static int join(int r, const struct err *e, int r6, const struct err *e6, struct err *err)
{
	if (r == 0 && r6 == 0)
		return KUBE_LEASE_WHOLE;
	if (r < 0 && r6 < 0)
		return err_set(err, -EINVAL, "%s; %s", e->text, e6->text);
	return err_set(err, KUBE_LEASE_HALF, "%s", r < 0 ? e->text : e6->text);
}

/* ---- podCIDRs ---- */

static int cidr_decode(const struct kube_node *n, const char *field, const char *text,
		       struct cidr *ret, struct err *err)
{
	struct cidr c;

	if (!cidr_parse(text, &c) || !cidr_is_set(&c))
		return complain(err, n, field, "no network of the form 10.244.1.0/24", text);
	*ret = cidr_masked(&c); /* as Go's net.ParseCIDR does */
	return 0;
}

static void cidr_place(const struct cidr *c, struct cidr *v4, struct cidr *v6)
{
	if (cidr_is_set(c))
		*(ip_is_v4(&c->ip) ? v4 : v6) = *c;
}

int kube_lease_cidrs(const struct kube_node *n, struct cidr *ret, struct cidr *ret6,
		     struct err *err)
{
	struct cidr one = {0}, two = {0};
	struct err e, e2;
	int r, r2 = 0;

	if (n->n_pod_cidrs > 2) {
		char count[16];
		struct text t = TEXT(count);

		text_add(&t, "%u", n->n_pod_cidrs);
		return complain(err, n, "podCIDRs", "more than one network of each family", count);
	}
	if (n->n_pod_cidrs == 0 && !n->pod_cidr[0]) {
		complain(err, n, "podCIDR", "not assigned", "");
		return KUBE_LEASE_UNASSIGNED;
	}
	r = n->n_pod_cidrs > 0 ? cidr_decode(n, "podCIDRs", n->pod_cidrs[0], &one, &e)
			       : cidr_decode(n, "podCIDR", n->pod_cidr, &one, &e);
	if (n->n_pod_cidrs == 2) {
		r2 = cidr_decode(n, "podCIDRs", n->pod_cidrs[1], &two, &e2);
		if (r == 0 && r2 == 0 && ip_is_v4(&one.ip) == ip_is_v4(&two.ip))
			return complain(err, n, "podCIDRs", "two networks of one family",
					n->pod_cidrs[1]);
		r = join(r, &e, r2, &e2, err);
	} else if (r < 0) {
		err_set(err, r, "%s", e.text);
	}
	if (r < 0)
		return r;
	*ret = *ret6 = (struct cidr){0};
	cidr_place(&one, ret, ret6);
	cidr_place(&two, ret, ret6);
	return r;
}

void kube_lease_take_managed(struct kube_node *node, const char *fields)
{
	static const char set[] = "\"f:podCIDRs\":{\".\":{}";
	static const char before[] = ",\"v:\\\"", after[] = "\\\"\":{}";
	const char *at = strstr(fields, set);
	char cidrs[sizeof(node->managed_cidrs)] = "";
	struct text t = TEXT(cidrs);

	if (!at)
		return;
	at += strlen(set);
	while (text_begins(at, before)) {
		const char *value = at + strlen(before);
		const size_t n = strcspn(value, "\\");

		if (!text_begins(value + n, after))
			return;
		text_add(&t, "%s%.*s", t.len ? "," : "", (int)n, value);
		at = value + n + strlen(after);
	}
	if (*at == '}' && !t.cut)
		text_copy(node->managed_cidrs, sizeof(cidrs), cidrs);
}

int kube_lease_metadata_cidrs(const struct kube_node *n, struct cidr *ret, struct cidr *ret6)
{
	const char *text = kube_anns_get(&n->anns, KUBE_ANN_POD_CIDRS) ?: n->managed_cidrs;
	struct kube_node repeated = {0};

	while (*text) {
		const size_t len = strcspn(text, ",");
		struct text t = {.buf = repeated.pod_cidrs[repeated.n_pod_cidrs],
				 .size_bytes = sizeof(repeated.pod_cidrs[0])};

		if (repeated.n_pod_cidrs++ == ARRAY_SIZE(repeated.pod_cidrs))
			return KUBE_LEASE_UNASSIGNED;
		text_add(&t, "%.*s", (int)len, text);
		text += len + (text[len] == ',');
	}
	return kube_lease_cidrs(&repeated, ret, ret6, NULL) == KUBE_LEASE_WHOLE
		       ? KUBE_LEASE_WHOLE
		       : KUBE_LEASE_UNASSIGNED;
}

void kube_lease_annotate_cidrs(const struct kube_node *n, struct kube_anns *ret)
{
	char repeated[KUBE_ANN_SIZE] = "";
	struct text t = TEXT(repeated);

	text_add(&t, "%s", n->n_pod_cidrs > 0 ? n->pod_cidrs[0] : n->pod_cidr);
	if (n->n_pod_cidrs > 1)
		text_add(&t, ",%s", n->pod_cidrs[1]);
	kube_anns_set(ret, KUBE_ANN_POD_CIDRS, repeated);
}

/* ---- annotations ---- */

void kube_lease_take_annotation(struct kube_node *n, const char *suffix, const char *value,
				bool cut)
{
	if (strcmp(suffix, KUBE_NEW_PODS) == 0 && !cut)
		text_copy(n->new_pods, sizeof(n->new_pods), value);
	for (unsigned i = 0; i < KUBE_ANN__COUNT; i++) {
		if (strcmp(suffix, kube_ann_suffixes[i]) != 0)
			continue;
		kube_anns_set(&n->anns, (enum kube_ann)i, value);
		if (cut)
			n->anns.cut |= KUBE_ANN_BIT(i);
	}
}

/* The annotations for the IPv4 half and for the IPv6 half of a lease. */
static const struct half {
	bool v6;
	enum kube_ann ip, overwrite, data;
} halves[] = {
	{false, KUBE_ANN_PUBLIC_IP, KUBE_ANN_PUBLIC_IP_OVERWRITE, KUBE_ANN_BACKEND_DATA},
	{true, KUBE_ANN_PUBLIC_IPV6, KUBE_ANN_PUBLIC_IPV6_OVERWRITE, KUBE_ANN_BACKEND_V6_DATA},
};

#define BLANKS " \t\r\n"

/* Copies the text without the blanks around it. NULL becomes "". */
static void trim(const char *text, char ret[KUBE_ANN_SIZE])
{
	size_t n;

	text_copy(ret, KUBE_ANN_SIZE, text ? text + strspn(text, BLANKS) : "");
	for (n = strlen(ret); n > 0 && strchr(BLANKS, ret[n - 1]); n--)
		ret[n - 1] = '\0';
}

static bool is_address(const char *text, bool v6, struct ip *ret)
{
	return ip_parse(text, ret) && ip_is_v4(ret) != v6;
}

int kube_lease_address(const struct kube_anns *anns, enum kube_ann ann, bool v6, struct ip *ret)
{
	char text[KUBE_ANN_SIZE];
	struct ip ip = {0};

	trim(kube_anns_get(anns, ann), text);
	if (anns->cut & KUBE_ANN_BIT(ann) || (text[0] && !is_address(text, v6, &ip)))
		return -EINVAL;
	*ret = ip;
	return 0;
}

struct ip kube_lease_node_address(const struct kube_node *n, bool v6)
{
	struct ip ip = {{0}};

	kube_lease_address(&n->anns, v6 ? KUBE_ANN_PUBLIC_IPV6 : KUBE_ANN_PUBLIC_IP, v6, &ip);
	return ip_is_set(&ip) ? ip : n->internal_ip[v6];
}

static bool annotation_is(const struct kube_node *n, enum kube_ann ann, const struct ip *ip)
{
	struct ip said;

	return kube_lease_address(&n->anns, ann, false, &said) == 0 && ip_eq(&said, ip);
}

bool kube_lease_node_has(const struct kube_node *n, const struct ip *ip)
{
	return ip_eq(&n->internal_ip[IPV4], ip) || ip_eq(&n->external_ip[IPV4], ip) ||
	       annotation_is(n, KUBE_ANN_PUBLIC_IP_OVERWRITE, ip) ||
	       annotation_is(n, KUBE_ANN_NODE_PUBLIC_IP, ip);
}

void kube_lease_version(const struct kube_anns *anns, char ret[REACH_VERSION_SIZE])
{
	const char *text = kube_anns_get(anns, KUBE_ANN_VERSION);
	size_t n = text ? strspn(text, "0123456789abcdefghijklmnopqrstuvwxyz.+~-") : 0;

	ret[0] = '\0';
	if (n > 0 && n < REACH_VERSION_SIZE && (!text[n] || text[n] == ','))
		text_add(&(struct text){.buf = ret, .size_bytes = REACH_VERSION_SIZE}, "%.*s",
			 (int)n, text);
}

struct cidr kube_lease_derived(const struct kube_anns *anns)
{
	const char *text = kube_anns_get(anns, KUBE_ANN_IPV6_SUBNET);
	struct cidr subnet;

	if (!text || !cidr_parse(text, &subnet) || subnet.len != NETCONF_DERIVED_LEN)
		return (struct cidr){0};
	return cidr_masked(&subnet);
}

static enum lease_ipv6_key ipv6_key_decode(const struct kube_anns *anns)
{
	const char *subnet = kube_anns_get(anns, KUBE_ANN_IPV6_SUBNET);
	char version[REACH_VERSION_SIZE];

	/* Check the agent's version first, because the IPv6 subnet's annotation stays on the Node
	 * after a rollback to an older version. */
	kube_lease_version(anns, version);
	if (strverscmp(version, IPV6_KEY_SINCE) < 0)
		return LEASE_KEY_UNKNOWN;
	return subnet && subnet[0] ? LEASE_KEY_READ : LEASE_KEY_OFF;
}

static int value_get(const struct kube_node *n, enum kube_ann ann, const char **ret,
		     struct err *err)
{
	const char *field = kube_ann_suffixes[ann];

	if (n->anns.cut & KUBE_ANN_BIT(ann))
		return complain(err, n, field, "too long", n->anns.value[ann]);
	*ret = kube_anns_get(&n->anns, ann);
	return *ret ? 0 : complain(err, n, field, "the annotation is missing", "");
}

static int data_decode(const struct kube_node *n, enum kube_ann ann, uint8_t backend,
		       struct lease_half *ret, struct offer_half *ret_offer, struct err *err)
{
	const char *text = "";
	struct err why;
	json_t *data;
	int r = value_get(n, ann, &text, err);

	if (r < 0)
		return r;
	/* Discard the message of gojson_parse(). That message quotes the input, which complain()
	 * would then quote a second time. */
	if (gojson_parse(text, strlen(text), &data, NULL) < 0)
		return complain(err, n, kube_ann_suffixes[ann], "no JSON", text);
	r = backend_data_decode(backend, json_is_object(data) ? data : NULL, ret, ret_offer, &why);
	json_decref(data);
	return r < 0 ? complain(err, n, kube_ann_suffixes[ann], why.text, text) : 0;
}

/* Decodes backend data that is plain text. Without data, flannel writes an empty annotation. */
static int text_decode(const struct kube_node *n, struct offer *ret, struct err *err)
{
	const char *field = kube_ann_suffixes[KUBE_ANN_BACKEND_DATA];
	const char *text = kube_anns_get(&n->anns, KUBE_ANN_BACKEND_DATA);
	struct err why;
	json_t *data;
	int r;

	if (n->anns.cut & KUBE_ANN_BIT(KUBE_ANN_BACKEND_DATA))
		return value_get(n, KUBE_ANN_BACKEND_DATA, &text, err);
	if (!text || !text[0])
		return 0;
	if (gojson_parse(text, strlen(text), &data, NULL) < 0)
		return complain(err, n, field, "no JSON", text);
	r = backend_data_text_decode(data, ret, &why);
	json_decref(data);
	return r < 0 ? complain(err, n, field, why.text, text) : 0;
}

/* Decodes the annotations of a lease's IPv4 or IPv6 half. The caller has set half->subnet. If the
 * half is missing or bad, its subnet becomes unset. A missing half is no error. */
static int half_decode(const struct kube_node *n, const struct half *h, uint8_t backend,
		       struct lease_half *half, struct offer *offer, struct err *err)
{
	struct offer_half offered = {0};
	struct lease_half found = {.subnet = half->subnet};
	const char *text = "";
	int r;

	if (!cidr_is_set(&half->subnet))
		return 0;
	*half = (struct lease_half){0};
	if (!(n->anns.present & (KUBE_ANN_BIT(h->ip) | KUBE_ANN_BIT(h->data))))
		return 0;
	r = value_get(n, h->ip, &text, err);
	if (r == 0 && (kube_lease_address(&n->anns, h->ip, h->v6, &found.public_ip) < 0 ||
		       !ip_is_set(&found.public_ip)))
		r = complain(err, n, kube_ann_suffixes[h->ip],
			     h->v6 ? "no IPv6 address" : "no IPv4 address", text);
	if (r == 0 && backend_data_exists(backend))
		r = data_decode(n, h->data, backend, &found, &offered, err);
	if (r < 0)
		return r;
	found.overwritten = kube_lease_is_overwritten(&n->anns, h->v6, &(struct ip){0});
	*half = found;
	offer->half[h->v6] = offered;
	return 0;
}

bool kube_lease_is_overwritten(const struct kube_anns *anns, bool v6, const struct ip *ip)
{
	struct ip said;

	if (kube_lease_address(anns, halves[v6].overwrite, v6, &said) < 0)
		return true;
	return ip_is_set(&said) && !ip_eq(&said, ip);
}

static void also_decode(const struct kube_node *n, struct lease *l, struct offer *offer)
{
	const char *text = kube_anns_get(&n->anns, KUBE_ANN_ALSO);
	json_t *also;

	l->changes = text && strcmp(text, "{}") == 0; /* skip parsing this usual value */
	if (!text || l->changes || gojson_parse(text, strlen(text), &also, NULL) < 0)
		return;
	backend_data_decode_also(also, l, offer);
	json_decref(also);
}

static bool is_managed(const struct kube_node *n)
{
	const char *text = kube_anns_get(&n->anns, KUBE_ANN_SUBNET_MANAGER);

	return text && strcmp(text, "true") == 0;
}

int kube_lease_of(const struct kube_node *n, const struct cidr *subnet, const struct cidr *subnet6,
		  struct lease *ret, struct offer *ret_offer, struct err *err)
{
	struct offer offer = {0};
	struct lease l = {
		.half = {{.subnet = *subnet}, {.subnet = *subnet6}},
		.backend = backend_of_type(kube_anns_get(&n->anns, KUBE_ANN_BACKEND_TYPE)),
		.since = (uint64_t)MAX(0, n->created_s),
		.windows = n->windows,
		.ipv6_key = ipv6_key_decode(&n->anns),
	};
	struct err e, e6;
	int r = 0, r6 = 0;

	if (!is_managed(n))
		return KUBE_LEASE_IGNORED;
	if (backend_data_is_text(l.backend) && text_decode(n, &offer, err) < 0)
		return -EINVAL;
	if (l.backend != BACKEND_NONE) {
		r = half_decode(n, &halves[IPV4], l.backend, &l.half[IPV4], &offer, &e);
		r6 = half_decode(n, &halves[IPV6], l.backend, &l.half[IPV6], &offer, &e6);
		also_decode(n, &l, &offer);
	}
	if (l.backend == BACKEND_NONE || cidr_is_set(&l.half[IPV4].subnet) ||
	    cidr_is_set(&l.half[IPV6].subnet)) {
		*ret = l;
		if (ret_offer)
			*ret_offer = offer;
		return join(r, &e, r6, &e6, err);
	}
	if (r == 0 && r6 == 0)
		return complain(err, n, kube_ann_suffixes[KUBE_ANN_PUBLIC_IP],
				"the annotation is missing", "");
	if (r < 0 && r6 < 0)
		return join(r, &e, r6, &e6, err);
	return err_set(err, -EINVAL, "%s", r < 0 ? e.text : e6.text);
}

int kube_lease_decode(const struct kube_node *n, struct lease *ret, struct err *err)
{
	struct cidr subnet, subnet6;
	struct err e, e2;
	int r, r2;

	if (!is_managed(n))
		return KUBE_LEASE_IGNORED;
	r = kube_lease_cidrs(n, &subnet, &subnet6, &e);
	if (r < 0 || r == KUBE_LEASE_UNASSIGNED)
		return err_set(err, r, "%s", e.text);
	r2 = kube_lease_of(n, &subnet, &subnet6, ret, NULL, &e2);
	if (r == KUBE_LEASE_HALF && r2 == KUBE_LEASE_WHOLE)
		return err_set(err, r, "%s", e.text);
	if (r == KUBE_LEASE_HALF)
		return err_set(err, r2, "%s; %s", e.text, e2.text);
	return r2 == KUBE_LEASE_WHOLE ? 0 : err_set(err, r2, "%s", e2.text);
}

/* ---- annotations of our Node ---- */

static void half_publish(const struct half *h, const struct claim *c, const struct kube_anns *have,
			 struct kube_anns *ret)
{
	const struct lease_half *l = &c->lease.half[h->v6];
	char ip[IP_STRLEN], data[KUBE_ANN_SIZE] = "", said[KUBE_ANN_SIZE];
	struct text t = TEXT(data);
	struct ip was;

	/* Plain-text backend data is in the IPv4 annotation, whichever families the node has. */
	if (!ip_is_set(&l->public_ip) && (h->v6 || !backend_data_is_text(c->lease.backend)))
		return;
	backend_data_format(c, h->v6, &t);
	kube_anns_set(ret, h->data, data[0] ? data : "null"); /* flannel also writes "null" */
	if (!ip_is_set(&l->public_ip))
		return;
	trim(kube_anns_get(have, h->overwrite), said);
	if (kube_lease_address(have, h->overwrite, h->v6, &was) < 0)
		trim(kube_anns_get(have, h->ip), said);
	kube_anns_set(ret, h->ip,
		      is_address(said, h->v6, &was) ? said : ip_format(&l->public_ip, ip));
}

static void ipv6_key_publish(const struct lease *l, const struct kube_anns *have,
			     struct kube_anns *ret)
{
	char subnet[CIDR_STRLEN];

	if (l->ipv6_key == LEASE_KEY_USED)
		kube_anns_set(ret, KUBE_ANN_IPV6_SUBNET,
			      cidr_format(&l->half[IPV6].subnet, subnet));
	else if (l->ipv6_key == LEASE_KEY_READ)
		kube_anns_set(ret, KUBE_ANN_IPV6_SUBNET, KUBE_IPV6_PENDING);
	else if (have->present & KUBE_ANN_BIT(KUBE_ANN_IPV6_SUBNET))
		kube_anns_set(ret, KUBE_ANN_IPV6_SUBNET, "");
}

void kube_lease_annotations(const struct claim *c, const struct kube_anns *have,
			    struct kube_anns *ret)
{
	char also[KUBE_ANN_SIZE];

	*ret = (struct kube_anns){0};
	backend_data_format_also(c, &TEXT(also));
	if (c->lease.changes)
		kube_anns_set(ret, KUBE_ANN_ALSO, also);
	ipv6_key_publish(&c->lease, have, ret);
	kube_anns_set(ret, KUBE_ANN_SUBNET_MANAGER, "true");
	kube_anns_set(ret, KUBE_ANN_BACKEND_TYPE, backend_type(c->lease.backend));
	for (size_t i = 0; i < ARRAY_SIZE(halves); i++)
		half_publish(&halves[i], c, have, ret);
}
