#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The key is in flannel's file. `loden rotate-key` replaces it with a short pause. A copy of a node, with its key, is
# named and takes nothing from it. No private key and no PSK is in anything that Loden says.
. "$(dirname "$0")/../guest/lib.sh"
. "$(dirname "$0")/wg.sh"

# says_all NODE: all that its agent and the commands print
says_all() {
	for command in status 'status --json' plan "plan $T/other.json" nodes 'nodes --json' history 'doctor --facts' \
		'bundle --keep-names' "why $(cat "$T/b1.ip") --facts"; do
		# shellcheck disable=SC2086 # several words
		on "$1" loden $command 2>&1 || :
	done
	for path in / /metrics; do
		# shellcheck disable=SC2016 # expanded by the inner shell
		on "$1" bash -c 'exec 3<>/dev/tcp/127.0.0.1/8081; printf "GET $0 HTTP/1.1\r\nHost: localhost\r\n\r\n" >&3; cat <&3' $path
	done
}

# secret KEY: notes it, in base64 and in hexadecimal. The kernel changes the first and the last byte of a private key.
secret() {
	echo "$1" | cut -c 5-36
	echo "$1" | base64 -d | od -An -j 1 -N 16 -t x1 | tr -d ' '
} >>"$T/secrets"

etcd_start
etcd_conf "$(wg_conf 4 "\"PSK\":\"$PSK\"")"
secret "$PSK"
next_psk=$(wg genpsk)
secret "$next_psk"
wg_conf 4 "\"PSK\":\"$next_psk\"" >"$T/other.json"
for n in a b; do node_add $n; done
agent_start a --healthz-port=8081 -v=10
wg genkey >"$T/given"
WIREGUARD_KEY_FILE=$T/given agent_start b
ready a b
all_ping 'at first' a1 b1
want_eq "a's key is in flannel's file" "$(key_of a)" "$(on a cat /run/flannel/wgkey | wg pubkey)"
want_eq 'as flanneld writes it' '400 44' "$(on a stat -c '%a %s' /run/flannel/wgkey)"
want_eq 'b has the key of WIREGUARD_KEY_FILE' "$(wg pubkey <"$T/given")" "$(key_of b)"
secret "$(cat "$T/given")"
secret "$(on a cat /run/flannel/wgkey)"

echo '--- a new key'
old=$(key_of a)
timed_ping b1 a1
want_exit 'rotate-key' 0 on a loden rotate-key
echo "$out" >"$T/said"
new=$(key_of a)
[ "$new" != "$old" ] || fail 'the key is the same'
secret "$(on a cat /run/flannel/wgkey)"
wait_for 10 'b has the new key, and not the old one' peers_are b "$new"
want_eq 'with its subnet' "$(subnet_of a)" "$(peer b "$new" allowed-ips)"
sleep 0.2
pause_of b1
echo "      the pause was $pause_ms ms; $lost pings were lost"
want_eq "flannel's file has the new key" "$new" "$(on a cat /run/flannel/wgkey | wg pubkey)"
agent_kill a
node_reboot a 1
agent_start a --healthz-port=8081 -v=10
ready a
want_eq 'it outlives a power cut' "$new" "$(key_of a)"
all_ping 'with the new key' a1 b1

echo "--- c has b's key"
node_add c 3
WIREGUARD_KEY_FILE=$T/given agent_start c
names_both() {
	out=$(on "$1" loden status || :)
	echo "$out"
	echo "$out" | grep -i key | grep -q '192[.]168[.]77[.][23]'
}
wait_for 10 'a names the copy' names_both a
wait_for 10 'and so does the copy' names_both c
want_eq 'b keeps its subnet' "$(subnet_of b)" "$(peer a "$(key_of b)" allowed-ips)"
all_ping 'and its traffic' a1 b1
want_eq 'the copy has no peer to greet' '' "$(must on c wg show flannel-wg peers)"
agent_stop c
node_reboot c 3
WIREGUARD_KEY_FILE=$T/given agent_start c
wait_for 20 'the copy knows it after a reboot' problem_is c "already uses this node's WireGuard key"
want_eq 'and has sent nothing' 0 "$(on c cat /sys/class/net/flannel-wg/statistics/tx_packets)"
all_ping 'b still has its traffic' a1 b1
want_exit 'the copy gets a new key' 0 on c loden rotate-key
ready c
all_ping 'and joins' a1 c1
all_ping 'beside b' a1 b1

echo '--- secrets'
on a wg set flannel-wg private-key "$T/given" peer "$(key_of b)" preshared-key "$T/given"
etcd_conf "$(cat "$T/other.json")"
etcd_conf "$(wg_conf 4 "\"PSK\":\"${next_psk%=}!\"")"
wait_for 10 'a wrong PSK is named' grep -q 'Backend.PSK' "$T/agent-a.log"
says_all a >>"$T/said"
etcdctl_ get --prefix /coreos.com/network/subnets/ >>"$T/said"
want_match 'the commands have answered' 'loden_peers' "$(cat "$T/said")"
want_eq 'no secret is in what they say, in a log or in a lease' '' "$(must cat "$T/said" "$T"/*.log | grep -aFif "$T/secrets" 2>&1)"
want_eq 'only root can read files with a secret' '' \
	"$(must_print on a sh -c "grep -rlFf $T/secrets /run /var/lib | xargs -r stat -c '%a %n'" | grep -v '^[46]00 ' || :)"
