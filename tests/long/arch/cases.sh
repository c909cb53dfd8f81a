# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# What a node of each architecture must do. The node a is amd64. The node b begins as amd64, moves to the emulated
# machine with its saved files, and moves back. Each test fails if the seccomp filter refuses a call.
. "$(dirname "$0")/../../long/arch/emulated.sh"
PATH=$PATH:$BUILD/tests/netns

# start_agent NODE [PROGRAM]: with most features that make system calls
start_agent() {
	install_=''
	if [ "$1" = "$EMULATED" ]; then install_=--install-cni; else on "$1" ln -sfn "$BUILD/cni" /run/plugins; fi
	start_on "$1" "agent-$1" env "NODE_NAME=$1" "${2:-loden}" agent --kube-subnet-mgr --ip-masq --healthz-port=8081 \
		--net-config-path="$T/net-conf.json" --kubeconfig-file="$KUBE_CONF/flannel.conf" \
		--shortcut --fast-path="${FLOW_CACHE:-true}" --fast-path-packets=4 $install_
}

# add_pod POD LABELS: with servers on the ports 80 and 81. The flow history merges pods with the same label "app",
# unless they differ in "component".
add_pod() {
	pod_object default "$1" "$2"
	(
		CNI_ARGS=$(pod_args "$1")
		export CNI_ARGS
		pod_add "${1%?}" "$1"
	)
	pod_status "$1"
	for port_ in 80 81; do start_on "${1%?}" "serve-$1-$port_" ip netns exec "$1" tcp_probe serve $port_; done
}

# connects POD POD PORT: in both families, with the client's own address
connects() {
	for file_ in ip ip6; do
		[ "$(in_pod "$1" tcp_probe ask "$(cat "$T/$2.$file_")" "$3")" = "$(cat "$T/$1.$file_")" ] || return 1
	done
}

# want_dropped WHAT POD POD PORT: the connection gets no answer, in both families
want_dropped() {
	for file_ in ip ip6; do
		want_exit "$1 ($file_)" 1 in_pod "$2" tcp_probe ask "$(cat "$T/$3.$file_")" "$4"
		want_match 'by a timeout' 'Operation now in progress' "$out"
	done
}

shows() { # NODE FILTER
	[ "$(fact "$1" "$2")" = true ]
}

has_own_route() { # NODE SUBNET
	on "$1" ip route show table all | grep "^$2 .*proto 102"
}

has_flow() { # NODE REGEX
	on "$1" loden flows --all | tr -s ' ' | grep -E "^$2 "
}

# want_filtered NAME: the kernel says that this process of b has a seccomp filter
want_filtered() {
	want_match "$1 has a seccomp filter" '^Seccomp:.2$' "$(on b sh -c "cat /proc/\$(cat /run/$1.pid)/status")"
}

# save_files: b's state directory, and what its history says
save_files() {
	on b tar -C /var/lib -cf "$T/saved.tar" loden
	on b loden history --json >"$T/history"
	want_eq 'the history has events, and no damage' true "$(jq '(.events | length) > 0 and .damaged == 0' "$T/history")"
}

# want_files_read FLOW: b gets the saved files, and works from them while it cannot reach the API server
want_files_read() {
	on b tar -C /var/lib -xf "$T/saved.tar"
	want_eq 'b reads the history' "$(cat "$T/history")" "$(on b loden history --json)"
	on api ip route add blackhole 192.168.77.2
	start_agent b
	wait_for 30 'b reads the peers' shows b '.ready and .from_disk_of != null and .peers == 1'
	want_exit 'and has the route' 0 has_route b 10.244.1.0/24
	wait_for 10 'b reads the policies' as_last_known b 1
	wait_for 10 'b reads the flow history' has_flow b "$1"
	on api ip route del blackhole 192.168.77.2
	wait_for 60 'b reaches the API server' settled b
	wait_for 30 'its policies are current again' in_force b 1
}

# Those that QEMU's user mode cannot run (check.sh).
cases_unit() {
	cp "$ROOT/build/$ARCH-root"/usr/lib/*/libcmocka.so.0 "$T"
	allow_crash test_os_sandbox SIGABRT # it checks that abort() works
	for unit in os_sandbox os_plugin agent_process; do
		cp "$ROOT/build/$ARCH/tests/quick/unit/test_$unit" "$T"
		want_exit "the unit test $unit" 0 on b env "LD_LIBRARY_PATH=$T" "$T/test_$unit"
	done
}

cases_begin() {
	echo '--- b is amd64'
	policy_cluster
	echo 7d >"$T/flow-history"
	for node in a b; do start_agent $node; done
	for node in a b; do wait_for 20 "$node is ready" settled $node; done
	policy default db '{podSelector: {matchLabels: {app: db}},
		ingress: [{from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: 80}, {port: 5000}]}]}'
	add_pod a1 '"app":"web"'
	add_pod a2 ''
	add_pod b9 '"app":"db","component":"first"'
	wait_for 10 'a1 reaches b9' connects a1 b9 80
	wait_for 20 'b records it' has_flow b 'default/pod/a1 default/pod/b9 80/tcp'
	api DELETE /api/v1/namespaces/default/pods/b9 >/dev/null
	agent_stop b
	save_files
	for port in 80 81; do stop serve-b9-$port; done
	node_del b

	echo "--- b is $ARCH, on a kernel for $KERNEL"
	emulated_add b 2
	on b uname -mr
	want_files_read 'default/pod/a1 default/pod/b9 80/tcp'
	want_filtered agent-b
	[ "$ARCH" != "$KERNEL" ] || cases_unit
}

cases_pods() {
	echo '--- pods'
	add_pod b1 '"app":"db"'
	add_pod b2 ''
	all_ping 'without a policy' a2 b2
	wait_for 10 'b2 connects to a2' connects b2 a2 80

	echo '--- a repair'
	for subnet in 10.244.1.0/24 fd00:10:244:1::/64; do
		on b ip route del $subnet
		wait_for 5 "the route to $subnet is back" has_own_route b $subnet
	done
	all_ping 'after the repair' a2 b2
}

cases_policy() {
	echo '--- a NetworkPolicy'
	wait_for 10 'the allowed pod connects' connects a1 b1 80
	want_dropped 'another port is dropped' a1 b1 81
	want_dropped 'a pod of the other node is dropped' a2 b1 80
	want_dropped 'a pod of the same node is dropped' b2 b1 80
	wait_for 20 'the flow history has it' has_flow b 'default/pod/a2 default/pod/b1 80/tcp [0-9]+ DENIED'
	pod_patch a2 '{"metadata":{"labels":{"app":"web","component":"second"}}}'
	wait_for 10 'a label lets a2 in' connects a2 b1 80
}

cases_fast_path() {
	echo '--- the fast path'
	want_eq 'it is on' 'true ' "$(fact b '.fast_path | "\(.on) \(.problem)"')"
	start_on b flows ip netns exec b1 flow_probe serve 5000
	wait_for 30 'it carries a stream without a wrong byte' streams_fast
	on b loden status | grep 'flow cache'

	echo '--- only the shortcut'
	emulated_stop agent-b
	FLOW_CACHE=false start_agent b
	wait_for 30 'b is ready' settled b
	wait_for 30 'it carries a stream without a wrong byte' skips_overlay stream
	wait_for 30 'and IPv6 connections' skips_overlay connect_often
}

# A kernel without fast unaligned access refuses the programs.
cases_no_fast_path() {
	echo '--- no fast path'
	want_match 'the status says why' 'flow cache +OFF: the kernel refuses .*misaligned' "$(on b loden status)"
	start_on b flows ip netns exec b1 flow_probe serve 5000
	wait_for 10 'a stream passes without it' in_pod a1 flow_probe tcp "$(cat "$T/b1.ip")" 5000 2
}

connect_often() {
	for _ in $(seq 60); do in_pod a1 tcp_probe ask "$(cat "$T/b1.ip6")" 80 || return; done
}

stream() {
	in_pod a1 flow_probe tcp "$(cat "$T/b1.ip")" 5000 10 2>"$T/stream.out" ||
		grep -q 'refused' "$T/stream.out" || fail "the stream is damaged: $(cat "$T/stream.out")"
}

streams_fast() {
	stream
	shows b '.fast_path.packets > 1000'
}

# skips_overlay COMMAND: whether b's NIC sends many more packets than its VXLAN interfaces while the command runs
skips_overlay() {
	before_=$(sent_past_overlay)
	"$1" && [ $(($(sent_past_overlay) - before_)) -gt 100 ]
}

sent_past_overlay() {
	on b cat /proc/net/dev | awk '$1 == "eth0:" { n += $11 } $1 ~ /^flannel/ { n -= $11 } END { print n }'
}

cases_commands() {
	echo '--- commands'
	want_match 'metrics' '^loden_' "$(on b wget -qO- http://127.0.0.1:8081/metrics)"
	want_exit 'why: it arrives' 0 on b loden why "$(cat "$T/b2.ip")" "$(cat "$T/a2.ip"):80"
	want_exit 'why: it is dropped' 1 on b loden why "$(cat "$T/b2.ip")" "$(cat "$T/b1.ip"):80"
	want_match 'by the policy' 'default/db' "$out"
	want_eq 'doctor finds only that the machine has no NTP client' clock-not-kept \
		"$(on b loden doctor --json | jq -r '.findings[].id')"
}

# The forwarder of the backend udp is a second process, with a filter of its own.
cases_etcd_and_udp() {
	echo '--- etcd by its name, and the backend udp'
	emulated_stop agent-b
	save_files
	pod_del b b1
	pod_del b b2
	want_exit 'uninstall' 0 on b loden uninstall
	on b sh -c 'rm -rf /var/lib/loden /var/lib/cni'
	etcd_start
	etcd_conf '{"Network":"10.245.0.0/16","Backend":{"Type":"udp"}}'
	node_add c 3
	on c ln -s "$BUILD/cni" /run/plugins
	agent_start c
	start_on b agent-b loden agent --etcd-endpoints=http://etcd.test:2379 --install-cni
	for node in b c; do wait_for 30 "$node is ready" settled $node; done
	pod_add b b3
	pod_add c c1
	all_ping 'by udp' b3 c1
	start_on b flows ip netns exec b3 flow_probe serve 5000
	wait_for 10 'a stream passes' in_pod c1 flow_probe tcp "$(cat "$T/b3.ip")" 5000 2
	# shellcheck disable=SC2016 # expanded there
	want_match 'the forwarder has a second filter' '^Seccomp_filters:.2$' \
		"$(on b sh -c 'cat "$(grep -ls "^Name:.loden-forwarder" /proc/[0-9]*/status)"')"
	emulated_stop agent-b
	on b cp /var/lib/loden/lease.env "$T"
}

cases_end() {
	echo '--- b is amd64 again'
	emulated_del
	node_add b 2
	dual_stack b 2
	forget_neighbours_
	want_files_read 'default/pod/a2 default/pod/b1 80/tcp'
	agent_stop b
	on b cp "$T/lease.env" /var/lib/loden
	on b sh -c "echo 192.168.77.254 etcd.test >$T/hosts && mount --bind $T/hosts /etc/hosts"
	want_exit 'b reads its lease in etcd' 0 on b loden uninstall --lease
	want_eq 'and deletes it' '' "$(lease_of 192.168.77.2)"
}
