#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `loden why` names BPF programs and netfilter queues, and the kernel's reason for a drop. Packets of others that wait
# in a queue stay there.
. "$(dirname "$0")/why.sh"

mkdir /mnt/groups
groups=$(findmnt -nt cgroup2 -o TARGET | head -n 1)
mount --bind "$groups" /mnt/groups || rmdir /mnt/groups
watched_nodes
# hinder NODE KIND WHERE. False: this kernel cannot do it.
hinder() {
	: >"$T/hinder.log"
	on_bg "$1" hinder /usr/bin/python3 "$ROOT/tests/root/sick/hinder.py" "$2" "$3"
	wait_for 10 "$2 is set up" grep -q . "$T/hinder.log"
	grep -qx ready "$T/hinder.log" || { echo "--- left out: $2: $(cat "$T/hinder.log")" && false; }
}
has_reasons() { printf '6.8\n%s\n' "$(uname -r)" | sort -CV && why "$A" "$B:81" --facts | grep -q '^dropped/'; }

if hinder b xdp eth0; then
	want_verdict 1 '\[underlay-drop].*node 192.168.77.2.* XDP program [0-9]+ on eth0' both "$A" "$B:80"
	stop hinder
fi
if hinder a tcx flannel.1; then
	want_verdict 1 '\[lost-in-host].*ingress of flannel.1.* tcx program drop_all on flannel.1' why "$A" "$B:80"
	stop hinder
fi

echo "--- the kernel's reason"
if has_reasons; then
	in_pod a1 sysctl -qw net.ipv4.conf.eth0.drop_unicast_in_l2_multicast=1
	on a ip neigh replace "$A" lladdr ff:ff:ff:ff:ff:ff dev cni0
	# A reason counts only if it follows each packet at once, and on a busy machine it may not.
	has_reason() { why "$A" "$B:80" | grep "seen .* in pod $A, .*drop reason UNICAST_IN_L2_MULTICAST"; }
	wait_for 30 'it is named' has_reason
	on a ip neigh del "$A" dev cni0
fi

echo '--- control groups'
if group=$(mktemp -d /mnt/groups/loden-why-XXXXXX); then
	leave() { { stop member && stop hinder && rmdir "$group"; } || : && ended_ "$1"; }
	trap 'leave $?' EXIT
	on a mount --bind /mnt/groups /sys/fs/cgroup
	on_bg a member ip netns exec a1 sleep infinity
	pid_of member >"$group/cgroup.procs"
	wait_for 10 'it is in the pod' sh -c "[ \"\$(cat /proc/$(pid_of member)/comm)\" = sleep ]"
	if hinder a out "$group"; then
		want_verdict 3 '\[cgroup-program].*drop_all' why "$A" "$B:80"
		want_verdict 1 '\[lost-in-host].*in pod .* cgroup program drop_all' \
			on a sh -c "echo 0 >$group/cgroup.procs; exec loden why $A $B:80"
	fi
	stop member
	stop hinder
fi

echo '--- a netfilter queue that is bound during a run'
mkfifo "$T/end"
on b loden why --watch "$A" "$B" <"$T/end" >"$T/watched" &
watcher=$!
exec 5>"$T/end"
wait_for 10 'it watches' grep -q watching "$T/watched"
hinder b queue 7
on b iptables-legacy -I OUTPUT -p udp --dport 9 -j NFQUEUE --queue-num 7
on b bash -c 'echo >/dev/udp/127.0.0.1/9'
echo end >&5
wait $watcher
want_eq 'its packet still waits' 1 "$(on b cat /proc/net/netfilter/nfnetlink_queue | awk '{ print $3 }')"
want_no_match 'no rule stays' nftrace "$(must on b nft list ruleset)"
stop hinder
on b loden why "$B" >/dev/null
want_no_match 'and the next run takes the chains away' loden_why "$(must on b nft list tables)"

echo '--- a netfilter queue'
hinder a queue 7
on a iptables-legacy -I FORWARD -p udp --dport 9 -j NFQUEUE --queue-num 7
waiting() { on a cat /proc/net/netfilter/nfnetlink_queue | awk '{ print $3 }'; }
in_pod a1 bash -c "echo other >/dev/udp/$B/9"
want_eq 'a packet waits' 1 "$(waiting)"
want_exit 'why needs no trace to see that packets arrive' 0 why "$A" "$B:80"
want_match 'it says what it leaves out' '^\? +trace .*netfilter queue' "$out"
want_eq 'the packet still waits' 1 "$(waiting)"
on a iptables-legacy -I FORWARD -p tcp -j NFQUEUE --queue-num 7
want_verdict 1 '\[kernel-drop].*on this node, .* netfilter queue' why "$A" "$B:80"
on a nft 'add table inet y; add chain inet y c { type filter hook forward priority 1; }'
on a nft delete table inet y
want_eq 'the kernel drops them with any base chain' 0 "$(waiting)"
