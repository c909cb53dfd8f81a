#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The last release writes its history and its flow history. This version opens both whole, and adds what is new in it.
# After a rollback the release opens them again. Commits as arguments replace the last release.
# KEEP=FOLDER copies the releases' files there, as for tests/quick/unit/agent/histories.
[ $# != 0 ] || set -- 8797412c
if [ -z "${LODEN_SANDBOX:-}" ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" "$@" || exit
fi
. "$(dirname "$0")/../kube/policies.sh"
STATE=/var/lib/loden

# start PROGRAMS: the agent in this directory
start() {
	PATH=$1:$PATH kube_agent_start a --ip-masq
	wait_for 20 'the agent is ready' on a "$1/loden" status
}

# events PROGRAMS: what their `loden history` finds in the files
events() {
	must on a "$1/loden" history --json | jq -c '.damaged, (.events | group_by(.event)[] | [.[0].event, (map(.times) | add)])'
}

saved() { on a cat $STATE/flows; }
exported() { on a "$1/loden" flows --export; }

# records FILE: its flows, except those of the tasks, and without their last time
records() { awk '$1 == "flow" && $5 != 81 { $NF = ""; print }' "$1" | sort; }
task_connections() { awk '$1 == "flow" && $5 == 81 { n += $9; rows++ } END { print n + 0, "in", rows + 0 }'; }

has_all_traffic() { # PROGRAMS
	exported "$1" >"$T/export" && [ "$(task_connections <"$T/export")" = '2 in 2' ] &&
		grep ' 80 allowed ' "$T/export" && grep ' 80 dropped ' "$T/export"
}

has_merged_tasks() { [ "$(exported "$BUILD" | task_connections)" = '2 in 1' ]; }
has_run_round() { [ "$(exported "$BUILD" | head -n 1)" != "$(saved | head -n 1)" ]; }
# What an agent fixes while it starts is no repair, so this may take several attempts.
has_repaired() {
	! on a grep plan.repair $STATE/history || return 0
	on a ip link set flannel.1 down
	return 1
}

connects() { in_pod "$1" timeout "${3:-20}" bash -c ": </dev/tcp/$(cat "$T/a1.ip")/$2"; }
is_dropped() { ! connects "$1" 80 0.5 && on a grep "policy.dropped from=$2/" $STATE/history; }

write_flows() { # PROGRAMS
	want_exit 'a client connects' 0 connects a2 80
	for task in a5 a6; do
		pod shop $task "\"app\":\"task\",\"run\":\"$task\""
		want_exit 'a task connects' 0 connects $task 81
	done
	wait_for 20 'a packet is dropped' is_dropped a3 first
	wait_for 20 'the release has recorded all' has_all_traffic "$1"
	for task in a5 a6; do pod_end $task; done
}

# Adds more gaps to the file than a history keeps, as nightly reboots do.
add_gaps() {
	now=$(date +%s)
	saved | awk -v now="$now" '
		$1 == "flows" { $3 = now - 86400 }
		{ print }
		$1 == "flows" { for (i = 80; i > 10; i--) print "gap not-running", now - 1000 * i, now - 1000 * i + 100 }' >"$T/gaps"
	on a cp "$T/gaps" $STATE/flows
}

# opens_whole WHAT PROGRAMS FILE: they start, and have each record of the saved file
opens_whole() {
	start "$2"
	must exported "$2" >"$T/export"
	want_eq "$1 has each record" "$(records "$3")" "$(records "$T/export")"
	want_match "$1 has the connections of the tasks" '^2 in' "$(task_connections <"$T/export")"
	want_no_match "$1 finds no damage" 'flows.saved_' "$(agent_log a)"
}

check_flows() { # PROGRAMS
	saved >"$T/old"
	opens_whole 'this version' "$BUILD" "$T/old"
	wait_for 20 'it merges the ended tasks' has_merged_tasks
	agent_stop a
	add_gaps
	start "$BUILD"
	wait_for 20 'it has run a round' has_run_round
	wait_for 20 'one namespace has a drop' is_dropped a3 first
	wait_for 20 'another has one by a policy with the same name' is_dropped a4 second
	want_match 'the history has it' 'default-deny dropped second/a4' "$(on a loden history)"
	agent_stop a
	saved >"$T/new"
	want_eq 'it has joined gaps' true "$(awk '$1 == "gap" && NF == 5 { print "true"; exit }' "$T/new")"
	opens_whole 'after a rollback, the release' "$1" "$T/new"
	want_match 'it has the app' '^workload shop Pod task_[0-9a-f]{8} .*app=task' "$(cat "$T/export")"
	want_match 'and can list it' 'shop/pod/task_' "$(on a "$1/loden" flows --since=1h)"
	agent_stop a
}

policy_cluster
echo 7d >"$T/flow-history"
quiet kubectl apply --validate=false -f "$ROOT/deploy/from-flannel/rights.yml"
start "$BUILD"
for name in shop first second; do namespace $name ''; done
pod shop a1 '"app":"db"'
pod shop a2 '"app":"web"'
pod first a3 ''
pod second a4 ''
for name in first second; do policy $name default-deny '{podSelector: {}, policyTypes: [Egress]}'; done
agent_stop a

for release; do
	echo "--- $release"
	old=$ROOT/build/released/$release/build
	has_flows=$(find "$old/../src" -name "flow_lines.c" | wc -l)
	on a sh -c "rm -f $STATE/flows $STATE/history*; nft delete table ip loden_flows; nft delete table ip6 loden_flows; :"
	quiet on a conntrack --flush
	start "$old"
	wait_for 20 'the release records a repair' has_repaired
	[ "$has_flows" = 0 ] || write_flows "$old"
	agent_stop a
	if [ -n "${KEEP:-}" ]; then
		mkdir -p "$KEEP/$release"
		on a cat $STATE/history >"$KEEP/$release/history"
		[ "$has_flows" = 0 ] || saved >"$KEEP/$release/flows"
	fi
	want_match 'the release reads its history' 'plan.repair' "$(events "$old")"
	want_eq 'this version finds the same events' "$(events "$old")" "$(events "$BUILD")"
	if [ "$has_flows" = 0 ]; then
		start "$BUILD"
		agent_stop a
	else
		check_flows "$old"
	fi
	want_eq 'the release finds the events of this version' "$(events "$BUILD")" "$(events "$old")"
	want_exit 'no version has put the history aside' 1 on a test -e $STATE/history.old
done
