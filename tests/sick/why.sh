# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# For tests of `loden why`: nodes with pods, and what the command says on node a.
. "$(dirname "$0")/../netns/pods.sh"

# two_nodes BACKEND: nodes a and b, each with an agent, and pods a1 and b1
two_nodes() {
	etcd_start
	etcd_conf "${WHY_CONF:-"{\"Network\":\"10.244.0.0/16\",\"Backend\":{\"Type\":\"$1\"}}"}"
	for node in a b; do
		node_add "$node"
		[ -z "${WHY_DUAL:-}" ] || dual_stack "$node" "$([ "$node" = a ] && echo 1 || echo 2)"
		agent_start "$node"
	done
	for node in a b; do
		wait_for 10 "$node is ready" on "$node" loden status
		pod_add "$node" "${node}1"
	done
}

# ends HOP REGEX A B: the way from A to B ends at this hop
ends() {
	hop_=$1 regex_=$2
	shift 2
	want_exit "why: $hop_: $regex_" 1 on a loden why "$@"
	want_match "it ends there" "^ENDS +$hop_ +.*$regex_" "$out"
}

# arrives WHAT A B: packets arrive, and the command says so
arrives() {
	what_=$1
	shift
	want_exit "why: $what_" 0 on a loden why "$@"
	want_match 'and an answer came' '^ok +arrives .* answers after' "$out"
}

# goes_on WHAT A B: the tables of this node do not end the way
goes_on() {
	what_=$1
	shift
	out=$(on a loden why "$@") || :
	want_no_match "$what_" '^ENDS' "$out"
}

# remedy: runs the commands that the last answer gives
remedy() {
	printf '%s\n' "$out" | sed -n 's/^ \{6\}\(do\|  \) \{9\}//p' >"$T/remedy"
	want_match 'there is a remedy' . "$(cat "$T/remedy")"
	on a sh -e <"$T/remedy"
}
