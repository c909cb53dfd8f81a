# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# What policy.sh and policy-scale.sh share.

# awake COMMAND…: runs it while no processor sleeps. A virtual processor may need milliseconds to wake, which is
# more than the command measures. The loops run only when nothing else wants to.
awake() {
	for n in $(seq "$(nproc)"); do
		on_bg p "awake-$n" chrt --idle 0 sh -c 'while :; do :; done'
	done
	"$@"
	for n in $(seq "$(nproc)"); do
		stop "awake-$n"
	done
}

# kube-network-policies on the node k. --v=2 is what flannel's chart gives it.
# shellcheck disable=SC2034 # for the benches
KNP="env KUBERNETES_SERVICE_HOST=$KUBE_HOST KUBERNETES_SERVICE_PORT=6443 $LODEN_PEERS/netpol
	--hostname-override=k --v=2 --nfqueue-id=100 --metrics-bind-address=127.0.0.1:9080 --disable-nri"

knp_listens() {
	on k grep -q '^ *100 ' /proc/net/netfilter/nfnetlink_queue
}

# Some kernels lack the expression "queue" of nf_tables, so iptables feeds the queue.
knp_feed() {
	on k iptables -I FORWARD -m conntrack --ctstate NEW -j NFQUEUE --queue-num 100
}
