#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Doctor queries only the outside name that the agent has in --probe-name.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../../support/netns/certs.sh"
. "$(dirname "$0")/kubeadm.sh"

restart_agent() {
	agent_stop a
	agent_start a "$@"
	wait_for 10 'a is ready' on a loden status
}
# want_names WHAT NAMES [FLAG]: doctor queries these names outside the cluster
want_names() {
	: >"$T/queries"
	must_print on a loden doctor ${3:+"$3"} >"$T/printed"
	want_match "$1: the cluster name is queried" 'query.* kubernetes.default.svc' "$(cat "$T/queries")"
	want_eq 'and the outside name' "$2" \
		"$(sed -n '/kubernetes.default.svc/d; s/.*query\[A*\] \([^ ]*\) .*/\1/p' "$T/queries" | sort -u | paste -sd ' ')"
}

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
kubeadm_node a
on a sh -ec 'echo "clusterDNS: [10.96.0.10]" >>/var/lib/kubelet/config.yaml
	echo 192.168.77.253 api.lan >>/etc/hosts
	echo nameserver 192.168.77.253 >/etc/resolv.conf
	ip route replace default via 192.168.77.254'
# This server is both cluster DNS and the node's own nameserver.
on_bg api dns dnsmasq -k -u root -C /dev/null --pid-file= --no-resolv --no-hosts --log-queries \
	"--log-facility=$T/queries" --address=/#/203.0.113.5
on a nft 'table ip proxy { chain c { type nat hook output priority -100; ip daddr 10.96.0.10 dnat to 192.168.77.253; }; }'
wait_for 10 'the server listens' on api sh -c 'ss -Hlun | grep -q :53'

agent_start a
wait_for 10 'a is ready' on a loden status
want_names 'the default' example.com
restart_agent --probe-name=wiki.corp.example.
want_names "the agent's flag" wiki.corp.example
want_names "the command's own flag" git.corp.example --probe-name=git.corp.example
export FLANNELD_PROBE_NAME=off
restart_agent
unset FLANNELD_PROBE_NAME
want_names "off in the agent's environment" ''
agent_stop a
want_names 'off without an agent' '' --probe-name=off
