/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/status/metrics.h"

#include <ctype.h>
#include <limits.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/commit.h"

#define NOW_MS 1000000

static const char *format(const struct status *s)
{
	static char text[METRICS_MAX];
	struct text t = TEXT(text);

	text[0] = '\0';
	metrics_format(s, &t);
	assert_false(t.cut);
	return text;
}

/* --- as Prometheus reads it: every line is checked
 * ---------------------------------------------- */

static const char *skip_name(const char *s)
{
	assert_true(isalpha((unsigned char)*s) || *s == '_');
	while (isalnum((unsigned char)*s) || *s == '_')
		s++;
	return s;
}

static const char *skip_labels(const char *s)
{
	do {
		s = skip_name(s + 1);
		assert_memory_equal(s, "=\"", 2);
		for (s += 2; *s != '"'; s++) {
			assert_true(*s >= 0x20 && *s < 0x7f);
			if (*s == '\\') {
				s++;
				assert_true(*s == '\\' || *s == '"' || *s == 'n');
			}
		}
		s++;
	} while (*s == ',');
	assert_int_equal(*s, '}');
	return s + 1;
}

/* What a line is about, and where it ends. Comments come in pairs, before all samples of their
 * name. */
static const char *check_line(const char *s, char name[64], bool *typed)
{
	const char *begin = s;
	char *end;

	if (!strncmp(s, "# HELP ", 7)) {
		snprintf(name, 64, "%.*s", (int)(skip_name(s + 7) - (s + 7)), s + 7);
		*typed = false;
		return s + strcspn(s, "\n");
	}
	if (!strncmp(s, "# TYPE ", 7)) {
		char wanted[2][100];
		size_t n = strcspn(s, "\n");

		snprintf(wanted[0], sizeof(wanted[0]), "# TYPE %s gauge", name);
		snprintf(wanted[1], sizeof(wanted[1]), "# TYPE %s counter", name);
		assert_true((n == strlen(wanted[0]) && !memcmp(s, wanted[0], n)) ||
			    (n == strlen(wanted[1]) && !memcmp(s, wanted[1], n)));
		*typed = true;
		return s + n;
	}
	s = skip_name(s);
	assert_true(*typed);
	assert_int_equal(s - begin, strlen(name));
	assert_memory_equal(begin, name, strlen(name));
	if (*s == '{')
		s = skip_labels(s);
	assert_int_equal(*s, ' ');
	assert_true(isdigit((unsigned char)s[1]));
	strtod(s + 1, &end);
	return end;
}

static void check(const char *text)
{
	char name[64] = "";
	bool typed = false;

	while (*text) {
		text = check_line(text, name, &typed);
		assert_int_equal(*text, '\n');
		text++;
	}
}

/* --- cases
 * -------------------------------------------------------------------------------------- */

static struct status running(void)
{
	return (struct status){
		.ready = READY_YES,
		.outcomes =
			{[OUTCOME_POD_TO_POD] = {OUTCOME_OK}, [OUTCOME_DNS] = {OUTCOME_FAILING}},
		.now_ms = NOW_MS,
		.started_ms = NOW_MS - 300000,
		.verified_at_ms = NOW_MS - 1250,
		.source_up = true,
		.source_seen_ms = NOW_MS,
		.uplink = {.ifindex = 2, .name = "eth0", .up = true},
		.families = {[FAMILY_V4] = {.enabled = true, .works = true},
			     [FAMILY_V6] = {.enabled = true}},
		.n_peers = 7,
		.n_verified = 5,
		.n_refused = 1,
		.n_lossy = 2,
		.forward_probe = {REACH_FORWARD_PROBE_NO_PATH_IN},
		.n_heals = 2,
		.heals = {{.label = 0}, {.label = 7, .actor = "a\\b\"c\n\xff", .n = 3}},
		.n_contested = {[7] = 2},
		.n_sweeps = 4,
		.last_exit = "SIGTERM",
		.n_uplinks = 3,
		.requests = {2, {{200, 8}, {0, 1}}},
		.n_restarts = {[STATUS_RESTART_GONE] = 2},
		.n_unheard = 9,
		.rss_bytes = 4194304,
	};
}

static const char golden[] =
	"# HELP loden_build_info Version and commit of the agent, as labels. The value is always "
	"1\n"
	"# TYPE loden_build_info gauge\n"
	"loden_build_info{version=\"" LODEN_VERSION "\",commit=\"%s\"} 1\n"
	"# HELP loden_last_exit_info Why the previous "
	"agent ended: the signal that stopped it, or "
	"that it was killed, crashed or lost power. "
	"The value is always 1\n"
	"# TYPE loden_last_exit_info gauge\n"
	"loden_last_exit_info{reason=\"SIGTERM\"} 1\n"
	"# HELP loden_ready 1 if the node is ready, "
	"else 0. /readyz says the same\n"
	"# TYPE loden_ready gauge\n"
	"loden_ready 1\n"
	"# HELP loden_conditions Conditions that loden "
	"status shows, by id and severity: risk, fault "
	"or broken. A condition that does not hold has "
	"no series\n"
	"# TYPE loden_conditions gauge\n"
	"# HELP loden_outcome_ok 1 if the outcome is ok, 0 if it is failing: pod_to_pod, services, "
	"dns, new_pods, unique_addresses or outside. An unknown outcome has no series\n"
	"# TYPE loden_outcome_ok gauge\n"
	"loden_outcome_ok{outcome=\"pod_to_pod\"} 1\n"
	"loden_outcome_ok{outcome=\"dns\"} 0\n"
	"# HELP loden_family_works 1 if the pod "
	"network works for this IP family, ipv4 or ipv6, "
	"else 0. A family that is not configured has "
	"no series\n"
	"# TYPE loden_family_works gauge\n"
	"loden_family_works{family=\"ipv4\"} 1\n"
	"loden_family_works{family=\"ipv6\"} 0\n"
	"# HELP loden_uplink_up 1 if the interface to "
	"other nodes exists and is up, else 0\n"
	"# TYPE loden_uplink_up gauge\n"
	"loden_uplink_up 1\n"
	"# HELP loden_uplink_changes_total How often "
	"the agent changed to another interface or "
	"address\n"
	"# TYPE loden_uplink_changes_total counter\n"
	"loden_uplink_changes_total 3\n"
	"# HELP loden_peers Other nodes, by state. "
	"verified: set up; unverified: not yet set up; "
	"refused: without a route, and loden status "
	"says why\n"
	"# TYPE loden_peers gauge\n"
	"loden_peers{state=\"verified\"} 5\n"
	"loden_peers{state=\"unverified\"} 2\n"
	"loden_peers{state=\"refused\"} 1\n"
	"# HELP loden_nodes_lossy Probed nodes with "
	"packet loss. Each node probes only a few "
	"others\n"
	"# TYPE loden_nodes_lossy gauge\n"
	"loden_nodes_lossy 2\n"
	"# HELP loden_pods_cut_off 1 if this node does "
	"not forward new connections from or to its "
	"pods, 0 if it does. Absent while that is not "
	"known, as without pods\n"
	"# TYPE loden_pods_cut_off gauge\n"
	"loden_pods_cut_off{family=\"ipv4\"} 1\n"
	"# HELP loden_backend_change_peers Peers by "
	"the backend in use, new or old. Only during a "
	"change of backend or VNI\n"
	"# TYPE loden_backend_change_peers gauge\n"
	"# HELP loden_never_in_clear 1 if the route "
	"and the rules that drop unencrypted pod "
	"traffic between nodes are in place, else 0. "
	"Only with a backend that encrypts\n"
	"# TYPE loden_never_in_clear gauge\n"
	"# HELP loden_held_back_packets_total Pod "
	"packets that were dropped because they were "
	"unencrypted, inbound or outbound\n"
	"# TYPE loden_held_back_packets_total counter\n"
	"# HELP loden_policy_in_force 1 if all "
	"NetworkPolicies are known, their changes arrive, and their rules "
	"are in place, else 0. Absent with the mode "
	"off\n"
	"# TYPE loden_policy_in_force gauge\n"
	"# HELP loden_policies NetworkPolicies and ClusterNetworkPolicies that the agent knows. "
	"Absent with the mode off\n"
	"# TYPE loden_policies gauge\n"
	"# HELP loden_policy_lag_seconds Age of the "
	"oldest change of a NetworkPolicy or pod that "
	"the agent has received, but not yet applied. "
	"Absent with the mode off\n"
	"# TYPE loden_policy_lag_seconds gauge\n"
	"# HELP loden_policy_denied_total Packets that "
	"NetworkPolicies have dropped, or with the "
	"mode audit would have. ingress, egress: no "
	"rule allows it; address: it is not from or to "
	"the pod's own address; ended: a change has "
	"forbidden its connection; multicast: a copy "
	"for an isolated pod\n"
	"# TYPE loden_policy_denied_total counter\n"
	"# HELP loden_fast_path_on 1 if the flow cache "
	"works, else 0. All its metrics are absent "
	"unless it is turned on\n"
	"# TYPE loden_fast_path_on gauge\n"
	"# HELP loden_fast_flows Flows whose packets "
	"use the flow cache now\n"
	"# TYPE loden_fast_flows gauge\n"
	"# HELP loden_fast_external_on 1 if the flow cache accelerates external traffic, else 0. "
	"Absent without --fast-path-external\n"
	"# TYPE loden_fast_external_on gauge\n"
	"# HELP loden_fast_external_flows Cached flows with one end outside the pod network. "
	"Absent without --fast-path-external\n"
	"# TYPE loden_fast_external_flows gauge\n"
	"# HELP loden_fast_packets_total Packets that "
	"have used the flow cache. A merged packet "
	"counts once\n"
	"# TYPE loden_fast_packets_total counter\n"
	"# HELP loden_fast_bytes_total Bytes of these "
	"packets\n"
	"# TYPE loden_fast_bytes_total counter\n"
	"# HELP loden_fast_busy_flows_total How often "
	"a flow was busy, by outcome. One that stays "
	"on the normal path counts each second\n"
	"# TYPE loden_fast_busy_flows_total counter\n"
	"# HELP loden_fast_links_alone Interfaces that "
	"are not accelerated, wholly or "
	"in part\n"
	"# TYPE loden_fast_links_alone gauge\n"
	"# HELP loden_shortcut_on 1 if the shortcut works and is not paused, else 0. Absent "
	"unless it is turned on\n"
	"# TYPE loden_shortcut_on gauge\n"
	"# HELP loden_shortcut_peers Busy peers, by the result of the shortcut's probes. failed: "
	"they pass only on the normal path\n"
	"# TYPE loden_shortcut_peers gauge\n"
	"# HELP loden_handshakes WireGuard peers at "
	"the last check. made: there has been a "
	"handshake; unanswered: packets go there, and "
	"none comes back\n"
	"# TYPE loden_handshakes gauge\n"
	"# HELP loden_heals_total Repairs, by the kind "
	"of object and by the program that made the "
	"change. The actor is empty if that program is "
	"not known\n"
	"# TYPE loden_heals_total counter\n"
	"loden_heals_total{kind=\"link\",actor=\"\"} "
	"0\n"
	"loden_heals_total{kind=\"route\",actor=\"a\\\\x5cb\\\\x22c\\\\x0a\\\\xff\"} 3\n"
	"# HELP loden_contested Objects that another "
	"program changes repeatedly. The agent repairs "
	"them with backoff\n"
	"# TYPE loden_contested gauge\n"
	"loden_contested{kind=\"link\"} 0\n"
	"loden_contested{kind=\"sysctl\"} 0\n"
	"loden_contested{kind=\"addr\"} 0\n"
	"loden_contested{kind=\"port\"} 0\n"
	"loden_contested{kind=\"guard_peer\"} 0\n"
	"loden_contested{kind=\"neigh\"} 0\n"
	"loden_contested{kind=\"fdb\"} 0\n"
	"loden_contested{kind=\"route\"} 2\n"
	"loden_contested{kind=\"fw_table\"} 0\n"
	"loden_contested{kind=\"fw_chain\"} 0\n"
	"loden_contested{kind=\"guard\"} 0\n"
	"loden_contested{kind=\"envfile\"} 0\n"
	"loden_contested{kind=\"hostport\"} 0\n"
	"loden_contested{kind=\"nexthop\"} 0\n"
	"loden_contested{kind=\"wg_peer\"} 0\n"
	"loden_contested{kind=\"policy\"} 0\n"
	"# HELP loden_swept_total Objects that the "
	"agent deleted because they were no longer "
	"needed\n"
	"# TYPE loden_swept_total counter\n"
	"loden_swept_total 4\n"
	"# HELP loden_verified_age_seconds Time since "
	"the agent last checked the kernel and found "
	"no difference\n"
	"# TYPE loden_verified_age_seconds gauge\n"
	"loden_verified_age_seconds 1.250\n"
	"# HELP loden_api_sync_age_seconds Time since "
	"the API server or etcd last answered. It is 0 "
	"while the server answers\n"
	"# TYPE loden_api_sync_age_seconds gauge\n"
	"loden_api_sync_age_seconds 0.000\n"
	"# HELP loden_api_requests_total Requests to "
	"the Kubernetes API server, by the status code "
	"of the answer. none: no answer came\n"
	"# TYPE loden_api_requests_total counter\n"
	"loden_api_requests_total{code=\"200\"} 8\n"
	"loden_api_requests_total{code=\"none\"} 1\n"
	"# HELP loden_api_watch_restarts_total "
	"Restarts of watches of the API server or "
	"etcd, by reason. ended: the watch reached its "
	"time limit; busy: the server was overloaded; "
	"lost: the connection broke, or the agent "
	"changed to another server; gone: the server "
	"no longer had the changes; back: the server "
	"had older data, or that of another cluster; "
	"relist: the agent needed a complete list\n"
	"# TYPE loden_api_watch_restarts_total "
	"counter\n"
	"loden_api_watch_restarts_total{reason=\"ended\"} 0\n"
	"loden_api_watch_restarts_total{reason=\"busy\"} 0\n"
	"loden_api_watch_restarts_total{reason=\"lost\"} 0\n"
	"loden_api_watch_restarts_total{reason=\"gone\"} 2\n"
	"loden_api_watch_restarts_total{reason=\"back\"} 0\n"
	"loden_api_watch_restarts_total{reason=\"relist\"} 0\n"
	"# HELP loden_netlink_enobufs_total How often "
	"the kernel dropped notifications because they "
	"came too fast. The agent then checks "
	"everything\n"
	"# TYPE loden_netlink_enobufs_total counter\n"
	"loden_netlink_enobufs_total 9\n"
	"# HELP loden_rss_bytes Resident memory of the "
	"agent\n"
	"# TYPE loden_rss_bytes gauge\n"
	"loden_rss_bytes 4194304\n";

static void all_that_the_status_says(void **state)
{
	char want[sizeof(golden) + 20];
	struct status s = running();

	(void)state;
	snprintf(want, sizeof(want), golden, commit_id);
	assert_string_equal(format(&s), want);
	check(want);
}

static void what_is_not_known_has_no_sample(void **state)
{
	struct status s = {.now_ms = NOW_MS, .started_ms = NOW_MS - 30050};
	const char *text = format(&s);

	(void)state;
	check(text);
	assert_non_null(strstr(text, "\nloden_ready 0\n"));
	assert_non_null(strstr(text, "\nloden_uplink_up 0\n"));
	assert_non_null(strstr(text, "\nloden_api_sync_age_seconds 30.050\n"));
	assert_null(strstr(text, "\nloden_verified_age_seconds "));
	assert_null(strstr(text, "\nloden_family_works"));
	assert_null(strstr(text, "\nloden_rss_bytes "));
	assert_null(strstr(text, "\nloden_last_exit_info{"));
	s.source_seen_ms = NOW_MS - 20000;
	assert_non_null(strstr(format(&s), "\nloden_api_sync_age_seconds 20.000\n"));
}

static void the_most_there_can_be_fits(void **state)
{
	struct status s = running();

	(void)state;
	s.n_peers = SIZE_MAX;
	s.n_verified = 0;
	s.n_refused = SIZE_MAX;
	s.n_sweeps = s.now_ms = s.rss_bytes = s.n_unheard = s.n_uplinks = UINT64_MAX;
	s.source_seen_ms = s.verified_at_ms = 1;
	memset(s.last_exit, '\\', sizeof(s.last_exit) - 1);
	s.n_heals = STATUS_HEALS_MAX;
	for (size_t i = 0; i < STATUS_HEALS_MAX; i++) {
		s.heals[i] = (struct status_heals){.label = 4, .n = UINT64_MAX};
		memset(s.heals[i].actor, '\\', sizeof(s.heals[i].actor) - 1);
	}
	for (size_t i = 0; i < OBJECT_LABELS; i++)
		s.n_contested[i] = SIZE_MAX;
	s.requests.n = STATUS_CODES_MAX;
	for (size_t i = 0; i < STATUS_CODES_MAX; i++) {
		s.requests.of[i].code = UINT_MAX;
		s.requests.of[i].n = UINT64_MAX;
	}
	memset(s.n_restarts, 0xff, sizeof(s.n_restarts));
	s.fast =
		(struct fast_status){.asked = true, .n_packets = UINT64_MAX, .n_bytes = UINT64_MAX};
	memset(s.fast.n_answers, 0xff, sizeof(s.fast.n_answers));
	check(format(&s));
}

static void the_fast_path(void **state)
{
	struct status s = running();

	(void)state;
	s.fast = (struct fast_status){true,
				      true,
				      .n_flows = 2,
				      .external_asked = true,
				      .n_external_flows = 1,
				      .n_packets = 30,
				      .n_bytes = 4000,
				      .n_answers[FAST_FULL] = 5,
				      .n_alone[FAST_ALONE_IPSEC] = 6,
				      .shortcut = {true, true, .peers[SHORTCUT_FAILED].n = 7}};
	check(format(&s));
	for (const char *const *line =
		     (const char *[]){"_path_on 1\n", "_flows 2\n", "_packets_total 30\n",
				      "_bytes_total 4000\n", "{answer=\"full\"} 5\n",
				      "{reason=\"ipsec\"} 6\n", "_external_on 0\n",
				      "_external_flows 1\n", "shortcut_on 1\n",
				      "{result=\"failed\"} 7\n", NULL};
	     *line; line++)
		assert_non_null(strstr(format(&s), *line));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_that_the_status_says),
		cmocka_unit_test(what_is_not_known_has_no_sample),
		cmocka_unit_test(the_most_there_can_be_fits),
		cmocka_unit_test(the_fast_path),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
