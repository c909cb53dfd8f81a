/* SPDX-License-Identifier: Apache-2.0 */
#include "backend/backend.h"
#include "wire/kube/lease.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define DATA  "{\"VNI\":1,\"VtepMAC\":\"c6:d2:32:6f:8f:44\"}"
#define DATA6 "{\"VNI\":1,\"VtepMAC\":\"c6:d2:32:6f:8f:45\"}"
#define V4    "10.244.1.0/24 via 192.168.64.1 mac c6:d2:32:6f:8f:44"
#define V6    "fd00:244:1::/64 via fd00:64::1 mac c6:d2:32:6f:8f:45"
#define TOO_LONG                                                                           \
	"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx" \
	"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx" \
	"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx" \
	"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"

/* "podCIDR podCIDRs…", "" = none. */
struct cidrs {
	const char *one;
	unsigned n;
	const char *two[2];
};

static void node_set_cidrs(struct kube_node *n, const struct cidrs *c)
{
	text_copy(n->pod_cidr, sizeof(n->pod_cidr), c->one);
	n->n_pod_cidrs = c->n;
	for (unsigned i = 0; i < MIN(c->n, 2); i++)
		text_copy(n->pod_cidrs[i], sizeof(n->pod_cidrs[i]), c->two[i]);
}

/* "0 <subnet> <subnet6>", or the outcome and the story. */
static const struct {
	struct cidrs cidrs;
	const char *want;
} cidr_rows[] = {
	{{"10.244.1.0/24", 0, {0}}, "0 10.244.1.0/24 -"},
	{{"fd00:1::/64", 0, {0}}, "0 - fd00:1::/64"},
	{{"", 1, {"10.244.1.0/24"}}, "0 10.244.1.0/24 -"},
	{{"10.9.9.0/24", 1, {"10.244.1.0/24"}}, "0 10.244.1.0/24 -"},
	{{"", 2, {"10.244.1.0/24", "fd00:1::/64"}}, "0 10.244.1.0/24 fd00:1::/64"},
	{{"", 2, {"fd00:1::/64", "10.244.1.0/24"}}, "0 10.244.1.0/24 fd00:1::/64"},
	/* As Go's net.ParseCIDR. */
	{{"10.244.1.7/24", 0, {0}}, "0 10.244.1.0/24 -"},
	{{"", 0, {0}}, "3 node \"n\\x0a\": podCIDR: not assigned: \"\""},
	{{"10.244.1.0", 0, {0}},
	 "-22 node \"n\\x0a\": podCIDR: no network of the form 10.244.1.0/24: \"10.244.1.0\""},
	{{"", 1, {"x\ny"}},
	 "-22 node \"n\\x0a\": podCIDRs: no network of the form 10.244.1.0/24: \"x\\x0ay\""},
	{{"", 2, {"10.244.1.0/24", "fd00::/129"}},
	 "1 node \"n\\x0a\": podCIDRs: no network of the form 10.244.1.0/24: \"fd00::/129\""},
	{{"", 2, {"10.244.1.0/33", "fd00:1::/64"}},
	 "1 node \"n\\x0a\": podCIDRs: no network of the form 10.244.1.0/24: \"10.244.1.0/33\""},
	{{"", 2, {"", "::/0"}},
	 "-22 node \"n\\x0a\": podCIDRs: no network of the form 10.244.1.0/24: \"\"; node "
	 "\"n\\x0a\": "
	 "podCIDRs: no network of the form 10.244.1.0/24: \"::/0\""},
	{{"", 2, {"10.244.1.0/24", "10.244.2.0/24"}},
	 "-22 node \"n\\x0a\": podCIDRs: two networks of one family: \"10.244.2.0/24\""},
	{{"10.244.1.0/24", 3, {"10.244.1.0/24", "fd00:1::/64"}},
	 "-22 node \"n\\x0a\": podCIDRs: more than one network of each family: \"3\""},
};

static void reads_networks(void **state _unused_)
{
	for (size_t i = 0; i < ARRAY_SIZE(cidr_rows); i++) {
		struct kube_node n = {.name = "n\n"};
		char got[500], subnet[CIDR_STRLEN], subnet6[CIDR_STRLEN];
		struct cidr v4 = {.len = 99}, v6 = {.len = 99};
		struct err err = {""};
		int r;

		node_set_cidrs(&n, &cidr_rows[i].cidrs);
		r = kube_lease_cidrs(&n, &v4, &v6, &err);
		if (r == 0)
			snprintf(got, sizeof(got), "0 %s %s", cidr_format(&v4, subnet),
				 cidr_format(&v6, subnet6));
		else
			snprintf(got, sizeof(got), "%d %s", r, err.text);
		if (strcmp(got, cidr_rows[i].want) != 0)
			fail_msg("row %zu: got %s, want %s", i, got, cidr_rows[i].want);
		if (r == KUBE_LEASE_HALF)
			assert_true(cidr_is_set(&v4) != cidr_is_set(&v6));
		if (r < 0)
			assert_int_equal(v4.len, 99);
	}
}

/* Annotations over those of a good dual-stack node; NULL = as there, "-" = absent. */
static const struct {
	struct cidrs cidrs;
	const char *anns[KUBE_ANN__COUNT];
	const char *want; /* outcome and lease; " | " and the story */
} rows[] = {

#define DUAL	  {"", 2, {"10.244.1.0/24", "fd00:244:1::/64"}}
#define ANNS_IPV4 {"10.244.1.0/24", 0, {0}}
#define NONE	  {"", 0, {0}}
	{DUAL, {0}, "0 " V4 ", " V6},
	{ANNS_IPV4, {0}, "0 " V4},
	{{"fd00:244:1::/64", 0, {0}}, {0}, "0 " V6},
	/* Not flannel's, or not yet. */
	{DUAL, {[KUBE_ANN_SUBNET_MANAGER] = "-"}, "2 "},
	{DUAL, {[KUBE_ANN_SUBNET_MANAGER] = "True"}, "2 "},
	{NONE, {[KUBE_ANN_SUBNET_MANAGER] = ""}, "2 "},
	{NONE, {0}, "3  | node \"n\": podCIDR: not assigned: \"\""},
	/* A dual-stack cluster whose flannel is IPv4 only. */
	{DUAL, {[KUBE_ANN_PUBLIC_IPV6] = "-", [KUBE_ANN_BACKEND_V6_DATA] = "-"}, "0 " V4},
	{DUAL, {[KUBE_ANN_PUBLIC_IP] = "-", [KUBE_ANN_BACKEND_DATA] = "-"}, "0 " V6},
	/* What Go reads. */
	{ANNS_IPV4,
	 {[KUBE_ANN_BACKEND_DATA] =
		  " {\"x\":[], \"vtepmac\" : \"C6:D2:32:6F:8F:44\", \"VNI\":null} "},
	 "0 " V4},
	/* Halves. */
	{DUAL,
	 {[KUBE_ANN_PUBLIC_IPV6] = "-"},
	 "1 " V4 " | node \"n\": public-ipv6: the annotation is missing: \"\""},
	{DUAL,
	 {[KUBE_ANN_PUBLIC_IPV6] = "1.2.3.4"},
	 "1 " V4 " | node \"n\": public-ipv6: no IPv6 address: \"1.2.3.4\""},
	{DUAL,
	 {[KUBE_ANN_BACKEND_V6_DATA] = "null"},
	 "1 " V4 " | node \"n\": backend-v6-data: VtepMAC is no MAC address: \"null\""},
	{DUAL,
	 {[KUBE_ANN_BACKEND_V6_DATA] = "-"},
	 "1 " V4 " | node \"n\": backend-v6-data: the annotation is missing: \"\""},
	{DUAL,
	 {[KUBE_ANN_BACKEND_DATA] = "{}"},
	 "1 " V6 " | node \"n\": backend-data: VtepMAC is no MAC address: \"{}\""},
	{DUAL,
	 {[KUBE_ANN_BACKEND_DATA] = "{\"VtepMAC\":7}"},
	 "1 " V6
	 " | node \"n\": backend-data: VtepMAC is no MAC address: \"{\\x22VtepMAC\\x22:7}\""},
	{DUAL,
	 {[KUBE_ANN_PUBLIC_IP] = "fd00::1\n"},
	 "1 " V6 " | node \"n\": public-ip: no IPv4 address: \"fd00::1\\x0a\""},
	{{"", 2, {"10.244.1.0/24", "bad"}},
	 {0},
	 "1 " V4 " | node \"n\": podCIDRs: no network of the form 10.244.1.0/24: \"bad\""},
	/* Nothing is left. */
	{ANNS_IPV4,
	 {[KUBE_ANN_BACKEND_DATA] = "{"},
	 "-22  | node \"n\": backend-data: no JSON: \"{\""},
	{ANNS_IPV4,
	 {[KUBE_ANN_BACKEND_DATA] = ""},
	 "-22  | node \"n\": backend-data: no JSON: \"\""},
	{ANNS_IPV4,
	 {[KUBE_ANN_PUBLIC_IP] = "-", [KUBE_ANN_BACKEND_DATA] = "-"},
	 "-22  | node \"n\": public-ip: the annotation is missing: \"\""},
	{DUAL,
	 {[KUBE_ANN_PUBLIC_IP] = "x", [KUBE_ANN_PUBLIC_IPV6] = "y"},
	 "-22  | node \"n\": public-ip: no IPv4 address: \"x\"; node \"n\": public-ipv6: no IPv6 "
	 "address: \"y\""},
	{DUAL,
	 {[KUBE_ANN_PUBLIC_IP] = "x",
	  [KUBE_ANN_PUBLIC_IPV6] = "-",
	  [KUBE_ANN_BACKEND_V6_DATA] = "-"},
	 "-22  | node \"n\": public-ip: no IPv4 address: \"x\""},
	{{"", 2, {"10.244.1.0/24", "bad"}},
	 {[KUBE_ANN_PUBLIC_IP] = "x"},
	 "-22  | node \"n\": podCIDRs: no network of the form 10.244.1.0/24: \"bad\"; node \"n\": "
	 "public-ip: no IPv4 address: \"x\""},
	{{"bad", 0, {0}},
	 {0},
	 "-22  | node \"n\": podCIDR: no network of the form 10.244.1.0/24: \"bad\""},
	/* Other backends hold their networks, whatever they say of them. */
	{DUAL,
	 {[KUBE_ANN_BACKEND_TYPE] = "ipsec", [KUBE_ANN_BACKEND_DATA] = "null"},
	 "0 10.244.1.0/24 via -, fd00:244:1::/64 via -"},
	/* A public address is all that host-gw has to say. */
	{DUAL,
	 {[KUBE_ANN_BACKEND_TYPE] = "host-gw",
	  [KUBE_ANN_BACKEND_DATA] = "null",
	  [KUBE_ANN_BACKEND_V6_DATA] = "-"},
	 "0 10.244.1.0/24 via 192.168.64.1, fd00:244:1::/64 via fd00:64::1"},
	{ANNS_IPV4, {[KUBE_ANN_BACKEND_TYPE] = ""}, "0 10.244.1.0/24 via 192.168.64.1"},
	{ANNS_IPV4, {[KUBE_ANN_BACKEND_TYPE] = "VXLAN"}, "0 10.244.1.0/24 via -"},
	{ANNS_IPV4, {[KUBE_ANN_BACKEND_TYPE] = "-"}, "0 10.244.1.0/24 via 192.168.64.1"},
};

static void node_set_anns(struct kube_node *n, const char *const anns[KUBE_ANN__COUNT])
{
	static const char *const good[KUBE_ANN__COUNT] = {
		[KUBE_ANN_SUBNET_MANAGER] = "true",    [KUBE_ANN_BACKEND_TYPE] = "vxlan",
		[KUBE_ANN_BACKEND_DATA] = DATA,	       [KUBE_ANN_BACKEND_V6_DATA] = DATA6,
		[KUBE_ANN_PUBLIC_IP] = "192.168.64.1", [KUBE_ANN_PUBLIC_IPV6] = "fd00:64::1",
	};

	for (unsigned i = 0; i < KUBE_ANN__COUNT; i++) {
		const char *value = anns[i] ? anns[i] : good[i];

		if (value && strcmp(value, "-") != 0)
			kube_anns_set(&n->anns, (enum kube_ann)i, value);
	}
}

static void reads_leases(void **state _unused_)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct kube_node n = {.name = "n", .created_s = 12};
		struct lease l = {.since = 99}, untouched = l;
		char got[900], text[LEASE_STRLEN] = "";
		struct err err = {""};
		int r;

		node_set_cidrs(&n, &rows[i].cidrs);
		node_set_anns(&n, rows[i].anns);
		r = kube_lease_decode(&n, &l, &err);
		if (r == KUBE_LEASE_WHOLE || r == KUBE_LEASE_HALF) {
			lease_format(&l, text);
			assert_int_equal(l.since, 12);
		} else {
			assert_memory_equal(&l, &untouched, sizeof(l));
		}
		snprintf(got, sizeof(got), "%d %s%s%s", r, text, err.text[0] ? " | " : "",
			 err.text);
		if (strcmp(got, rows[i].want) != 0)
			fail_msg("row %zu: got\n%s, want\n%s", i, got, rows[i].want);
	}
}

static void what_was_cut_is_never_used(void **state _unused_)
{
	const char *const anns[KUBE_ANN__COUNT] = {[KUBE_ANN_BACKEND_DATA] = TOO_LONG};
	struct kube_node n = {.name = "n", .pod_cidr = "10.244.1.0/24"};
	struct lease l = {0};
	struct err err = {""};

	node_set_anns(&n, anns);
	assert_int_equal(kube_lease_decode(&n, &l, &err), -EINVAL);
	assert_string_equal(err.text, "node \"n\": backend-data: too long: \"\"");
}

/* The networks of a Node whose metadata alone was read. */
static void takes_networks_from_elsewhere(void **state _unused_)
{
	const char *const anns[KUBE_ANN__COUNT] = {0};
	struct kube_node n = {.name = "n", .metadata_only = true, .created_s = -1};
	struct cidr subnet, subnet6;
	char text[LEASE_STRLEN];
	struct lease l;

	node_set_anns(&n, anns);
	assert_int_equal(kube_lease_cidrs(&n, &subnet, &subnet6, NULL), KUBE_LEASE_UNASSIGNED);
	assert_true(cidr_parse("10.244.1.0/24", &subnet));
	assert_true(cidr_parse("fd00:244:1::/64", &subnet6));
	assert_int_equal(kube_lease_of(&n, &subnet, &subnet6, &l, NULL, NULL), KUBE_LEASE_WHOLE);
	assert_string_equal(lease_format(&l, text), V4 ", " V6);
	assert_int_equal(l.since, 0);
	kube_anns_set(&n.anns, KUBE_ANN_SUBNET_MANAGER, "false");
	assert_int_equal(kube_lease_of(&n, &subnet, &subnet6, &l, NULL, NULL), KUBE_LEASE_IGNORED);
}

/* It is in the annotation of IPv4, also with IPv6 alone. */
static void a_text_is_a_json_string(void **state _unused_)
{
	static const struct {
		const char *data, *want; /* NULL = refused */
	} texts[] = {{"\"a\\u003c\"", "a<"}, {"", ""}, {"null", ""}, {"a"}, {"7"}, {TOO_LONG}};
	struct lease l = {.backend = BACKEND_EXTENSION};
	struct kube_node n = {.name = "n"};
	struct offer offer = {.text = "x"};
	struct cidr subnet6;

	assert_true(cidr_parse("fd00:244:1::/64", &subnet6));
	assert_true(ip_parse("fd00:64::1", &l.half[IPV6].public_ip));
	kube_lease_annotations(&(struct claim){l, offer}, &(struct kube_anns){0}, &n.anns);
	assert_string_equal(kube_anns_get(&n.anns, KUBE_ANN_BACKEND_DATA), "\"x\"");
	assert_string_equal(kube_anns_get(&n.anns, KUBE_ANN_BACKEND_V6_DATA), "null");
	assert_null(kube_anns_get(&n.anns, KUBE_ANN_PUBLIC_IP));
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		kube_anns_set(&n.anns, KUBE_ANN_BACKEND_DATA, texts[i].data);
		assert_int_equal(kube_lease_of(&n, &(struct cidr){0}, &subnet6, &l, &offer, NULL),
				 texts[i].want ? KUBE_LEASE_WHOLE : -EINVAL);
		if (texts[i].want)
			assert_string_equal(offer.text, texts[i].want);
	}
}

/* All ten, as "suffix=value ". */
static void print_anns(const struct kube_anns *a, char *buf, size_t size)
{
	struct text t = {.buf = buf, .size_bytes = size};

	buf[0] = '\0';
	for (unsigned i = 0; i < KUBE_ANN__COUNT; i++)
		if (kube_anns_get(a, (enum kube_ann)i))
			text_add(&t, "%s=%s ", kube_ann_suffixes[i], a->value[i]);
}

static void publishes_what_flannel_would(void **state _unused_)
{
	struct kube_anns have = {0}, anns;
	char got[600];
	struct lease l = {
		.backend = BACKEND_VXLAN,
		.half[IPV4].public_ip = ip_from_v4(0xc0a84001),
		.half[IPV4].mac = {{0xc6, 0xd2, 0x32, 0x6f, 0x8f, 0x44}},
	};

	kube_lease_annotations(&(struct claim){l, .vni = 1}, &have, &anns);
	print_anns(&anns, got, sizeof(got));
	assert_string_equal(got, "kube-subnet-manager=true backend-type=vxlan backend-data=" DATA
				 " public-ip=192.168.64.1 ");
	assert_true(ip_parse("fd00:64::1", &l.half[IPV6].public_ip));
	l.half[IPV6].mac = (struct mac){{0xc6, 0xd2, 0x32, 0x6f, 0x8f, 0x45}};
	kube_anns_set(&have, KUBE_ANN_PUBLIC_IP_OVERWRITE, "203.0.113.9");
	kube_anns_set(&have, KUBE_ANN_PUBLIC_IPV6_OVERWRITE, "");
	kube_lease_annotations(&(struct claim){l, .vni = 1}, &have, &anns);
	print_anns(&anns, got, sizeof(got));
	assert_string_equal(got, "kube-subnet-manager=true backend-type=vxlan backend-data=" DATA
				 " backend-v6-data=" DATA6
				 " public-ip=203.0.113.9 public-ipv6=fd00:64::1 ");
	/* host-gw has no data, and flannel writes that as null. */
	l.backend = BACKEND_HOST_GW;
	have = (struct kube_anns){0};
	kube_lease_annotations(&(struct claim){l, .vni = 1}, &have, &anns);
	print_anns(&anns, got, sizeof(got));
	assert_string_equal(got, "kube-subnet-manager=true backend-type=host-gw backend-data=null "
				 "backend-v6-data=null public-ip=192.168.64.1 "
				 "public-ipv6=fd00:64::1 ");
	/* IPv6 alone says nothing of IPv4. */
	l.half[IPV4] = (struct lease_half){0};
	kube_lease_annotations(&(struct claim){l, .vni = 1}, &have, &anns);
	assert_null(kube_anns_get(&anns, KUBE_ANN_PUBLIC_IP));
	assert_null(kube_anns_get(&anns, KUBE_ANN_BACKEND_DATA));
}

/* What people write on a Node: blanks around it go, and nonsense is not passed on. */
static void overwrites_as_people_write_them(void **state _unused_)
{
	static const struct {
		const char *overwrite, *was, *want;
	} writings[] = {
		{" 203.0.113.9", "192.168.0.1", "203.0.113.9"},
		{"203.0.113.9\r\n", "192.168.0.1", "203.0.113.9"},
		{" ", "203.0.113.9", "192.168.0.1"},
		{"203.0.113", "203.0.113.9", "203.0.113.9"},
		{"\"203.0.113.7\"", "203.0.113.9", "203.0.113.9"},
		{"2001:db8::1", "203.0.113.9", "203.0.113.9"},
		{"here", "there", "192.168.0.1"},
		{"here", NULL, "192.168.0.1"},
	};
	const struct lease l = {.half[IPV4].public_ip = ip_from_v4(0xc0a80001),
				.half[IPV4].mac = {{2}}};

	for (size_t i = 0; i < ARRAY_SIZE(writings); i++) {
		struct kube_anns have = {0}, anns;

		kube_anns_set(&have, KUBE_ANN_PUBLIC_IP_OVERWRITE, writings[i].overwrite);
		if (writings[i].was)
			kube_anns_set(&have, KUBE_ANN_PUBLIC_IP, writings[i].was);
		kube_lease_annotations(&(struct claim){l, .vni = 1}, &have, &anns);
		assert_string_equal(kube_anns_get(&anns, KUBE_ANN_PUBLIC_IP), writings[i].want);
	}
}

/* podCIDRs as the Node's own agent repeats them. */
static void cidrs_in_metadata(void **state _unused_)
{
	static const struct {
		const char *annotation, *want;
	} texts[] = {
		{"10.244.1.0/24", "10.244.1.0/24 -"},
		{"10.244.1.0/24,fd00:244:1::/64", "10.244.1.0/24 fd00:244:1::/64"},
		{"fd00:244:1::/64", "- fd00:244:1::/64"},
		{"", "none"},
		{",", "none"},
		{"10.244.1.0", "none"},
		{"10.244.1.0/24,x", "none"},
		{"10.244.1.0/24,10.244.2.0/24", "none"},
		{"10.244.1.0/24,fd00::/64,10.244.2.0/24", "none"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		char got[2 * CIDR_STRLEN + 2] = "", cidr[CIDR_STRLEN], cidr6[CIDR_STRLEN];
		struct kube_node n = {.name = "n"}, whole = {.name = "n"};
		struct text t = TEXT(got);
		struct cidr c, c6;

		kube_anns_set(&n.anns, KUBE_ANN_POD_CIDRS, texts[i].annotation);
		if (kube_lease_metadata_cidrs(&n, &c, &c6) != KUBE_LEASE_WHOLE) {
			assert_string_equal(texts[i].want, "none");
			continue;
		}
		text_add(&t, "%s %s", cidr_is_set(&c) ? cidr_format(&c, cidr) : "-",
			 cidr_is_set(&c6) ? cidr_format(&c6, cidr6) : "-");
		assert_string_equal(got, texts[i].want);
		/* And as it is written. */
		if (cidr_is_set(&c))
			cidr_format(&c, whole.pod_cidrs[whole.n_pod_cidrs++]);
		if (cidr_is_set(&c6))
			cidr_format(&c6, whole.pod_cidrs[whole.n_pod_cidrs++]);
		kube_lease_annotate_cidrs(&whole, &whole.anns);
		assert_string_equal(kube_anns_get(&whole.anns, KUBE_ANN_POD_CIDRS),
				    texts[i].annotation);
	}
}

#define SET	     "{\"f:spec\":{\"f:podCIDRs\":{\".\":{}"
#define MEMBER(cidr) ",\"v:\\\"" cidr "\\\"\":{}"
#define LONG_MEMBER  MEMBER("fd00:1111:2222:3333:4444:5555:6666:7700/120")

static void managed_fields_name_the_pod_cidrs(void **state _unused_)
{
	static const struct {
		const char *fields, *want;
	} cases[] = {
		{SET MEMBER("10.1.1.0/24") "}}}", "10.1.1.0/24"},
		{SET MEMBER("10.1.1.0/24") MEMBER("fd00::/64") "}}}", "10.1.1.0/24,fd00::/64"},
		{SET "}}}", ""},
		/* The text is cut, so a network may be missing. */
		{SET MEMBER("10.1.1.0/24"), ""},
		{SET MEMBER("10.1.1.0/24") ",\"v:\\\"fd00", ""},
		{SET LONG_MEMBER LONG_MEMBER LONG_MEMBER "}}}", ""},
		/* This manager may own only a part of the set. */
		{"{\"f:spec\":{\"f:podCIDRs\":{\"v:\\\"10.1.1.0/24\\\"\":{}}}}", ""},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct kube_node n = {.name = "n"};
		struct cidr c, c6;

		kube_lease_take_managed(&n, cases[i].fields);
		assert_string_equal(n.managed_cidrs, cases[i].want);
		assert_int_equal(kube_lease_metadata_cidrs(&n, &c, &c6),
				 *cases[i].want ? KUBE_LEASE_WHOLE : KUBE_LEASE_UNASSIGNED);
	}
}

/* Anybody may write the annotation, and tables and pages show it. */
static void versions(void **state _unused_)
{
	static const struct {
		const char *value, *want;
	} texts[] = {
		{"0.2.0, commit 0123456789ab", "0.2.0"},
		{"0.3.0~rc1", "0.3.0~rc1"},
		{"0.2.0 and more", ""},
		{"<b>0.2.0</b>", ""},
		{"1234567890.234567", ""},
		{"", ""},
	};
	struct kube_anns anns = {0};
	char got[REACH_VERSION_SIZE];

	kube_lease_version(&anns, got);
	assert_string_equal(got, "");
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		kube_anns_set(&anns, KUBE_ANN_VERSION, texts[i].value);
		kube_lease_version(&anns, got);
		assert_string_equal(got, texts[i].want);
	}
}

/* Whose published address is the operator's word: of a peer, and of ourselves at 192.168.0.1. */
static void knows_overwrites(void **state _unused_)
{
	static const struct {
		const char *value; /* NULL = absent */
		bool peers, ours;
	} words[] = {
		{NULL, false, false},	     {"", false, false},       {"192.168.0.1", true, false},
		{"203.0.113.9", true, true}, {"nonsense", true, true},
	};
	struct cidr subnet, subnet6;
	struct ip ours;

	assert_true(cidr_parse("10.244.1.0/24", &subnet));
	assert_true(cidr_parse("fd00:244:1::/64", &subnet6));
	assert_true(ip_parse("192.168.0.1", &ours));
	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		struct kube_node n = {.name = "n"};
		struct lease l;
		struct err err;

		kube_anns_set(&n.anns, KUBE_ANN_SUBNET_MANAGER, "true");
		kube_anns_set(&n.anns, KUBE_ANN_BACKEND_TYPE, "vxlan");
		kube_anns_set(&n.anns, KUBE_ANN_PUBLIC_IP, "192.168.0.7");
		kube_anns_set(&n.anns, KUBE_ANN_PUBLIC_IPV6, "2001:db8::7");
		kube_anns_set(&n.anns, KUBE_ANN_BACKEND_DATA,
			      "{\"VtepMAC\":\"02:00:00:00:00:01\"}");
		kube_anns_set(&n.anns, KUBE_ANN_BACKEND_V6_DATA,
			      "{\"VtepMAC\":\"02:00:00:00:00:02\"}");
		if (words[i].value)
			kube_anns_set(&n.anns, KUBE_ANN_PUBLIC_IP_OVERWRITE, words[i].value);
		assert_int_equal(kube_lease_of(&n, &subnet, &subnet6, &l, NULL, &err), 0);
		assert_int_equal(l.half[IPV4].overwritten, words[i].peers);
		assert_false(l.half[IPV6].overwritten);
		assert_int_equal(kube_lease_is_overwritten(&n.anns, false, &ours), words[i].ours);
		assert_false(kube_lease_is_overwritten(&n.anns, true, &ours));
		kube_anns_set(&n.anns, KUBE_ANN_PUBLIC_IPV6_OVERWRITE, "2001:db8::8");
		assert_int_equal(kube_lease_of(&n, &subnet, &subnet6, &l, NULL, &err), 0);
		assert_true(l.half[IPV6].overwritten);
	}
}

static void only_others_confirm_an_address(void **state _unused_)
{
	struct kube_node n[5] = {0};
	struct ip ip, other;

	assert_true(ip_parse("203.0.113.7", &ip) && ip_parse("203.0.113.8", &other));
	kube_anns_set(&n[0].anns, KUBE_ANN_PUBLIC_IP, "203.0.113.7");
	kube_anns_set(&n[1].anns, KUBE_ANN_PUBLIC_IP_OVERWRITE, "203.0.113.7");
	kube_anns_set(&n[2].anns, KUBE_ANN_NODE_PUBLIC_IP, "203.0.113.7");
	n[3].internal_ip[IPV4] = n[4].external_ip[IPV4] = ip;
	for (size_t i = 0; i < ARRAY_SIZE(n); i++) {
		assert_int_equal(kube_lease_node_has(&n[i], &ip), i > 0);
		assert_false(kube_lease_node_has(&n[i], &other));
	}
}

static void reads_derived_subnets(void **state _unused_)
{
	static const struct {
		const char *version, *value; /* NULL = absent */
		enum lease_ipv6_key key;
		const char *subnet;
	} cases[] = {
		{NULL, NULL, LEASE_KEY_UNKNOWN, "-"},
		{"0.3.0, commit 0fb26e20", "pending", LEASE_KEY_UNKNOWN, "-"},
		{"0.3.0", "fd00:1::/64", LEASE_KEY_UNKNOWN, "fd00:1::/64"},
		{"0.4.0, commit 0123", NULL, LEASE_KEY_OFF, "-"},
		{"0.10.0", "", LEASE_KEY_OFF, "-"},
		{"0.4.0", "pending", LEASE_KEY_READ, "-"},
		{"1.0.0", "fd00:1::5/64", LEASE_KEY_READ, "fd00:1::/64"},
		{"0.4.0", "fd00::/8", LEASE_KEY_READ, "-"},
		{"0.4.0", "10.244.1.0/24", LEASE_KEY_READ, "-"},
	};
	struct cidr subnet, derived;
	char buf[CIDR_STRLEN];

	assert_true(cidr_parse("10.244.1.0/24", &subnet));
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct kube_node n = {.name = "n"};
		struct lease l;

		kube_anns_set(&n.anns, KUBE_ANN_SUBNET_MANAGER, "true");
		kube_anns_set(&n.anns, KUBE_ANN_BACKEND_TYPE, "host-gw");
		kube_anns_set(&n.anns, KUBE_ANN_PUBLIC_IP, "192.168.0.7");
		if (cases[i].version)
			kube_anns_set(&n.anns, KUBE_ANN_VERSION, cases[i].version);
		if (cases[i].value)
			kube_anns_set(&n.anns, KUBE_ANN_IPV6_SUBNET, cases[i].value);
		derived = kube_lease_derived(&n.anns);
		assert_string_equal(cidr_is_set(&derived) ? cidr_format(&derived, buf) : "-",
				    cases[i].subnet);
		assert_int_equal(kube_lease_of(&n, &subnet, &derived, &l, NULL, NULL), 0);
		assert_int_equal(l.ipv6_key, cases[i].key);
	}
}

static void publishes_derived_subnets(void **state _unused_)
{
	struct claim c = {.lease.backend = BACKEND_HOST_GW};
	struct kube_anns none = {0}, pending, used, off;

	kube_lease_annotations(&c, &none, &off);
	assert_null(kube_anns_get(&off, KUBE_ANN_IPV6_SUBNET));
	c.lease.ipv6_key = LEASE_KEY_READ;
	kube_lease_annotations(&c, &off, &pending);
	assert_string_equal(kube_anns_get(&pending, KUBE_ANN_IPV6_SUBNET), "pending");
	c.lease.ipv6_key = LEASE_KEY_USED;
	assert_true(cidr_parse("fd00:1::/64", &c.lease.half[IPV6].subnet));
	kube_lease_annotations(&c, &pending, &used);
	assert_string_equal(kube_anns_get(&used, KUBE_ANN_IPV6_SUBNET), "fd00:1::/64");
	c.lease.ipv6_key = LEASE_KEY_OFF;
	kube_lease_annotations(&c, &used, &off);
	assert_string_equal(kube_anns_get(&off, KUBE_ANN_IPV6_SUBNET), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(publishes_derived_subnets),
		cmocka_unit_test(reads_derived_subnets),
		cmocka_unit_test(knows_overwrites),
		cmocka_unit_test(only_others_confirm_an_address),
		cmocka_unit_test(overwrites_as_people_write_them),
		cmocka_unit_test(cidrs_in_metadata),
		cmocka_unit_test(managed_fields_name_the_pod_cidrs),
		cmocka_unit_test(versions),
		cmocka_unit_test(reads_networks),
		cmocka_unit_test(reads_leases),
		cmocka_unit_test(a_text_is_a_json_string),
		cmocka_unit_test(what_was_cut_is_never_used),
		cmocka_unit_test(takes_networks_from_elsewhere),
		cmocka_unit_test(publishes_what_flannel_would),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
