#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `loden alive`, the liveness probe of the Kubernetes manifest, checks only whether the agent
# answers. It succeeds while the lease source is away or another program has the health port. It
# fails if the agent hangs or has ended.
. "$(dirname "$0")/../../support/netns/lib.sh"

node_add a
alive() {
	on a loden alive
}
want_exit 'no agent' 2 alive

# An API server that accepts connections and never answers.
on_bg a mute /usr/bin/python3 -c '
import socket, time
s = socket.create_server(("127.0.0.1", 6443))
time.sleep(1000)'
cat >"$T/kubeconfig" <<'END'
apiVersion: v1
kind: Config
clusters: [{name: c, cluster: {server: "https://127.0.0.1:6443"}}]
users: [{name: u, user: {token: t}}]
contexts: [{name: x, context: {cluster: c, user: u}}]
current-context: x
END
on_bg a port /usr/bin/python3 -m http.server 8081
both_ports_listen() {
	[ "$(on a ss -Hltn '( sport = 6443 or sport = 8081 )' | wc -l)" = 2 ]
}
wait_for 10 'a mute API server, and somebody on port 8081' both_ports_listen
echo '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}' >"$T/net-conf.json"
on_bg a agent-a env NODE_NAME=a loden agent --kube-subnet-mgr --kubeconfig-file="$T/kubeconfig" --healthz-port=8081 \
	--net-config-path="$T/net-conf.json"
wait_for 2 'alive at once' alive
want_eq 'and says nothing' '' "$(must alive)"
want_exit 'not ready' 1 on a loden status
sleep 5
want_exit 'alive, however long the server is silent' 0 alive
want_match 'the port is named' 'health endpoint: .*8081' "$(on a loden status || :)"

pid=$(on a cat /run/loden/lock)
kill -STOP "$pid"
want_exit 'an agent that hangs is not alive' 2 alive
kill -CONT "$pid"
wait_for 5 'it is again' alive
agent_stop a
