#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `loden why` does not say ok if somebody else answers, or if a program's connection gets nothing.
. "$(dirname "$0")/why.sh"

watched_nodes
# server NODE NAME PORT CODE [COMMAND…]: runs that Python code with each connection c
server() {
	node_=$1 name_=$2 port_=$3 code_=$4
	shift 4
	on_bg "$node_" "$name_" "$@" /usr/bin/python3 -c "import socket, ssl, threading
def serve(c): $code_
s = socket.create_server(('::', $port_), family=socket.AF_INET6, dualstack_ipv6=True)
while True: threading.Thread(target=serve, args=s.accept()[:1]).start()"
	wait_for 10 "$name_ listens" on "$node_" "$@" sh -c "ss -Hltn | grep -q :$port_"
}
nat() { on "$1" nft "add table ip n; delete table ip n; table ip n { chain c { type nat hook $2 priority -110; $3; }; }"; }

echo '--- a rule takes the port of a program on the node'
nat b prerouting "ip daddr 192.168.77.2 tcp dport 81 dnat to $B:80"
want_verdict 0 "^Another host replies for 192.168.77.2: rule .* $B port 80" both 192.168.77.1 192.168.77.2:81
server b host 81 'c.close()'
want_verdict 3 "\[port-shadowed].*port 81 on node .* $B" \
	both 192.168.77.1 192.168.77.2:81

echo '--- a pod does not see who asks'
nat a postrouting "ip saddr $A masquerade"
want_match 'a line says so' "pod IP $A: rule handle . in chain ip n c" "$(why "$A" "$B:80")"

echo '--- localhost'
nat a output "ip daddr 192.168.77.1 tcp dport 30080 dnat to $B:80"
want_verdict 1 '\[port-on-other-address].*127.0.0.1' why 192.168.77.1 localhost:30080
want_verdict 1 '\[port-closed].*TCP port 30081' why 127.0.0.1:30081
server a own 30081 'c.recv(9)'
want_exit 'a program there' 0 why 127.0.0.1:30081
want_verdict 2 'this address is the pod itself' why "$A" 127.0.0.1:30081

echo '--- the pod to which NAT leads is entered'
pod_add a a2
nat a output "ip daddr 192.168.77.1 tcp dport 30082 dnat to $(cat "$T/a2.ip"):80"
in_pod a2 nft 'table ip x { chain c { type filter hook input priority 0; tcp dport 80 drop; }; }'
want_verdict 1 '\[firewall-drop].*chain ip x c .*in pod' why 192.168.77.1:30082

echo '--- an ipset lacks the pod'
on a sh -ec "ipset create KUBE-DST-C hash:ip; iptables-nft -N KUBE-NWPLCY-B
	iptables-nft -A KUBE-NWPLCY-B -m set --match-set KUBE-DST-C dst -j ACCEPT
	iptables-nft -I FORWARD -p tcp --dport 83 -j DROP; iptables-nft -I FORWARD -j KUBE-NWPLCY-B"
want_verdict 1 '\[firewall-drop].*KUBE-NWPLCY-B.* @KUBE-DST-C$' why "$A" "$B:83"

echo '--- a tunnel does not send'
on a sh -ec 'ip link add vpn up type vxlan id 9 remote 192.168.77.254 dstport 51820; ip address add 10.8.0.2/24 dev vpn
	ip neigh add 10.8.0.1 lladdr 02:00:00:00:00:01 dev vpn'
rule a output 'udp dport 51820 meta mark set 0xca6c; meta mark & 0x8000 != 0 drop'
want_verdict 1 '\[tx-errors].*TX errors on vpn.* chain inet x c drops its outer' why "$A" 10.8.0.1:80
rule

echo "--- a program's connection"
server b page 8080 'c.recv(999); c.sendall(b"HTTP/1.0 404 No\r\n\r\n" + bytes(20000)); c.close()' ip netns exec b1
want_exit 'a page' 0 why "$A" "$B:8080"
want_match 'and its status' '^ok +HTTP .* 404' "$out"
rule b forward "tcp sport 8080 meta length > 1000 drop"
want_verdict 1 '\[mtu-black-hole].*GET / .* 536' why "$A" "$B:8080"
rule b forward "tcp dport 8080 @ih,0,32 0x47455420 drop"
want_verdict 1 '\[payload-filtered].*GET /' why "$A" "$B:8080"
rule
server b closes 443 'c.recv(999); c.close()' ip netns exec b1
want_verdict 3 '\[connection-closed].*TLS' why "$A" "$B:443"
server b hangs 8443 'threading.Event().wait(9)' ip netns exec b1
want_verdict 3 '\[request-timeout].*TLS' why "$A" "$B:8443"
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=b1 -keyout "$T/tls.pem" -out "$T/tls.pem" 2>/dev/null
server b tls 6443 "x = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER); x.load_cert_chain('$T/tls.pem'); x.wrap_socket(c, True).recv(9)" \
	ip netns exec b1
want_exit 'a server of TLS' 0 why "$A" "$B:6443"
on a nft "table ip api { chain c { type nat hook prerouting priority -100;
	ip daddr 10.96.0.1 tcp dport 443 dnat to $B:6443 comment \"default/kubernetes:https\"; }; }"
want_verdict 3 '\[tls-certificate].*lacks this IP' why "$A" 10.96.0.1:443
on a nft delete table ip api
rule b forward "tcp sport 6443 meta length > 1000 drop"
want_verdict 1 '\[mtu-black-hole].*TLS' why "$A" "$B:6443"
rule
server b ends 82 'c.close()' ip netns exec b1
want_verdict 3 '\[connection-closed].*at once' why "$A" "$B:82"
stop page KILL
stop tls KILL
openssl x509 -in "$T/tls.pem" -signkey "$T/tls.pem" -days -1 -out "$T/old.pem"
server b old 6443 "x = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER); x.load_cert_chain('$T/old.pem', '$T/tls.pem'); \
	x.wrap_socket(c, True).recv(9)" ip netns exec b1
want_verdict 3 '\[tls-certificate].*expired' why "$A" "$B:6443"
server b gate 8080 'c.recv(999); c.sendall(b"HTTP/1.0 502 No\r\n\r\n"); c.close()' ip netns exec b1
want_verdict 3 '\[http-error].*502' why "$A" "$B:8080"

echo '--- pings are not enough'
rule a forward 'meta l4proto tcp drop'
want_verdict 3 '\[firewall-drop].*ping works.* chain inet x c .* TCP port 9' why "$A" "$B"
rule a forward 'tcp dport 80 tcp sport & 31 == 3 drop'
want_verdict 1 '\[firewall-drop].* 1 of [0-9]+ .* chain inet x c' why "$A" "$B:80"
rule

echo '--- two machines have the address, and the right one has answered last'
node_add twin 9
on twin ip address add 192.168.77.2/32 dev eth0
on a ip neigh replace 192.168.77.2 dev eth0 lladdr "$(on b cat /sys/class/net/eth0/address)"
want_verdict 3 '\[duplicate-host-ip].*192.168.77.2' why "$A" "$B:80"
