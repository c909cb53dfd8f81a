/* SPDX-License-Identifier: Apache-2.0 */
/* Suggested policies, for random histories: they allow each answered connection that no policy has
 * dropped, and nothing else between workloads. Without --ranges, they allow no other outside
 * address. The order of the input does not matter. */
#include "../unit/suggest_scene.h"

#define ROUNDS	    400
#define N_WORKLOADS 8
#define N_PORTS	    3

static uint64_t seed;

static unsigned pick(unsigned n)
{
	seed = seed * 6364136223846793005u + 1442695040888963407u;
	return (unsigned)(seed >> 33) % n;
}

#define ONE_OF(array) (array)[pick(ARRAY_SIZE(array))]

static const struct {
	uint8_t protocol;
	uint16_t number;
} ports[N_PORTS] = {{IPPROTO_TCP, 80}, {IPPROTO_UDP, 80}, {IPPROTO_TCP, 443}};

/* Workloads with the same namespace and stable labels cannot be told apart. */
static struct flow_end ends[N_WORKLOADS];
static const char *identities[N_WORKLOADS];

static void make_workload(size_t i)
{
	static const char *const keys[] = {"app", "app.kubernetes.io/name", "tier", "version"};
	static const char *const values[] = {"a", "on", "1e3", ""};
	static const char *const kinds[] = {"Deployment", "CronJob"};
	const char *namespace = i && pick(4) == 0 ? "ops" : "shop", *labels = "";

	for (size_t k = 0; k < ARRAY_SIZE(keys); k++) {
		const char *value = pick(3) == 0 ? ONE_OF(values) : NULL;
		const bool is_unstable =
			value && strcmp(keys[k], "version") == 0 && strcmp(value, "1e3") == 0;

		if (value && !is_unstable)
			labels = arena_printf(&arena, "%s%s %s\n", labels, keys[k], value);
	}
	identities[i] = arena_printf(&arena, "%s %s", namespace, labels);
	ends[i] = workload(namespace, kinds[i % 2], arena_printf(&arena, "w%zu", i / 2),
			   arena_printf(&arena, "%shelm.sh/chart c%zu\n", labels, i));
}

static struct flow_end any_end(void)
{
	const struct flow_end others[] = {node("a", "10.244.1.0"), node("a", "192.168.77.1"),
					  node("b", "fd77::2"),	   outside("192.168.1.5"),
					  outside("203.0.113.7"),  MANY};

	return pick(4) ? ONE_OF(ends) : ONE_OF(others);
}

static void make_record(void)
{
	const struct flow_end one = ONE_OF(ends), other = any_end();
	const unsigned port = pick(N_PORTS);
	struct flow_record *r = pick(2) ? saw(one, other, 0) : saw(other, one, 0);

	r->protocol = ports[port].protocol;
	r->port = ports[port].number;
	r->verdict = pick(5) ? FLOW_ALLOWED : FLOW_WOULD_DROP + pick(2);
	r->answered = r->verdict != FLOW_DROPPED && pick(6);
}

static bool deserves_rule(const struct flow_record *r)
{
	return r->verdict == FLOW_ALLOWED && r->answered;
}

static bool is_like(const struct flow_end *e, size_t i)
{
	for (size_t k = 0; k < N_WORKLOADS; k++) {
		if (ends[k].workload == e->workload)
			return strcmp(identities[k], identities[i]) == 0;
	}
	return false;
}

static bool was_seen(size_t from, size_t to, size_t port)
{
	for (const struct flow_record *r = history.records; r < history.records + history.n_records;
	     r++) {
		const bool on_port =
			r->protocol == ports[port].protocol && r->port == ports[port].number;

		if (deserves_rule(r) && on_port && is_like(&r->from, from) && is_like(&r->to, to))
			return true;
	}
	return false;
}

static void check_pair(size_t from, size_t to)
{
	if (!text_begins(identities[from], "shop") && !text_begins(identities[to], "shop"))
		return;
	for (size_t p = 0; p < N_PORTS; p++) {
		if (allows_protocol(ends[from], ends[to], ports[p].protocol, ports[p].number) !=
		    was_seen(from, to, p))
			fail_msg("wrong verdict from %s to %s, port %zu:\n%s", identities[from],
				 identities[to], p, yaml);
	}
}

static struct flow_end sample_of(struct flow_end e)
{
	return e.kind == FLOW_END_MANY ? outside("198.51.100.1") : e;
}

static void check_strangers(void)
{
	const struct flow_end strangers[] = {outside("192.168.77.50"), outside("198.51.100.1"),
					     outside("2001:db8::1")};

	for (size_t i = 0; i < (size_t)N_WORKLOADS * N_PORTS; i++) {
		const struct flow_end own = ends[i / N_PORTS], stranger = ONE_OF(strangers);
		const uint8_t protocol = ports[i % N_PORTS].protocol;
		const uint16_t port = ports[i % N_PORTS].number;

		if (!text_begins(identities[i / N_PORTS], "shop"))
			continue;
		assert_false(allows_protocol(own, stranger, protocol, port));
		assert_false(allows_protocol(stranger, own, protocol, port));
	}
}

static void shuffle(void)
{
	for (size_t i = 1; i < history.n_records; i++) {
		struct flow_record *other = &history.records[pick(i + 1)], r = *other;

		*other = history.records[i];
		history.records[i] = r;
	}
	for (size_t i = 0; i < N_WORKLOADS; i++)
		history.workloads[i] = ends[N_WORKLOADS - 1 - i].workload;
}

static void they_allow_what_was_seen_and_no_more(void **state)
{
	for (unsigned round = 0; round < ROUNDS; round++) {
		const char *first;

		seed = round;
		begin_scene(state);
		make_dual_stack();
		for (size_t i = 0; i < N_WORKLOADS; i++)
			make_workload(i);
		for (unsigned n = pick(40); n > 0; n--)
			make_record();
		suggest_for("shop");
		check_strangers();
		cluster.allows_ranges = result->overflowed_ports;
		suggest_for("shop");
		for (const struct flow_record *r = history.records;
		     r < history.records + history.n_records; r++) {
			if (deserves_rule(r) &&
			    !allows_protocol(sample_of(r->from), sample_of(r->to), r->protocol,
					     r->port))
				fail_msg("round %u denies record %td:\n%s", round,
					 r - history.records, yaml);
		}
		for (size_t i = 0; i < (size_t)N_WORKLOADS * N_WORKLOADS; i++)
			check_pair(i / N_WORKLOADS, i % N_WORKLOADS);
		first = arena_strdup(&arena, strstr(yaml, "\n---\n"));
		shuffle();
		suggest_for("shop");
		assert_string_equal(strstr(yaml, "\n---\n"), first);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(they_allow_what_was_seen_and_no_more, end_scene)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
