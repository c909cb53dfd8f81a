#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Times `kubectl loden status` in a cluster with one machine, and many Nodes and agents' pods of real size without one.
# First all are healthy; then each tenth has a problem and an Event. Prints lines "ms WHAT TIME", between other output.
#
#	sh tests/long/bench/kubectl.sh [NODES=5000]
KUBE_ETCD=${KUBE_ETCD:-new}
export KUBE_ETCD
. "$(dirname "$0")/../../root/kube/kubelet.sh"
PATH=$ROOT/deploy:$KUBE_BIN:$PATH
nodes=${1:-5000}

# others healthy|broken: makes them from a Node of kube-probe and the real agent's pod, or breaks them
# others renew-healthy|renew-broken: writes their reports, as copies of the real agent's
others() {
	/usr/bin/python3 - "$C" "$KUBE_HOST" "$nodes" "$1" <<'END'
import http.client, json, ssl, sys, time
tls = ssl.create_default_context(cafile=sys.argv[1] + '/ca.pem')
tls.load_cert_chain(sys.argv[1] + '/admin.pem', sys.argv[1] + '/admin.key')
server = http.client.HTTPSConnection(sys.argv[2], 6443, context=tls)
PODS, FLANNEL = '/api/v1/namespaces/kube-flannel/pods', 'flannel.alpha.coreos.com/'
LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-flannel/leases'

def ask(method, path, body=None, patch='strategic-merge-patch+json'):
    kind = patch if method == 'PATCH' else 'json'
    server.request(method, path, body and json.dumps(body), {'Content-Type': 'application/' + kind})
    answer = server.getresponse()
    text = answer.read()
    assert answer.status < 300, text
    return text

def report(node, message):
    ask('PATCH', f'/api/v1/nodes/{node}/status?fieldManager=loden', {
        'metadata': {'annotations': {FLANNEL + 'loden-version': version}},
        'status': {'conditions': [{'type': 'NetworkUnavailable', 'status': 'False', 'reason': 'FlannelIsUp', 'message': message}]}})

def renew(node, problem):
    text = json.dumps({**status, 'problem': problem, 'problem_id': None, 'conditions': []})
    ask('PATCH', f'{LEASES}/loden-{node}?fieldManager=loden', {
        'apiVersion': 'coordination.k8s.io/v1', 'kind': 'Lease',
        'metadata': {'name': f'loden-{node}', 'annotations': {'loden-status': text}},
        'spec': {'renewTime': time.strftime('%FT%T.000000Z', time.gmtime())}}, 'apply-patch+yaml')

status = json.loads(json.loads(ask('GET', LEASES + '/loden-a'))['metadata']['annotations']['loden-status'])
version = json.loads(ask('GET', '/api/v1/nodes/a'))['metadata']['annotations'][FLANNEL + 'loden-version']
pod = json.loads(ask('GET', PODS + '?fieldSelector=spec.nodeName%3Da'))['items'][0]
for i in range(1, int(sys.argv[3])):
    node, name = f'worker-{i:05}', f'kube-flannel-ds-z{i:04}'
    if sys.argv[4].startswith('renew'):
        renew(node, f'the uplink eth{i % 3} is down' if sys.argv[4] == 'renew-broken' and i % 10 == 0 else None)
    elif sys.argv[4] == 'healthy':
        report(node, 'Flannel is running on this node')
        ask('POST', PODS, {'metadata': {'name': name, **{key: pod['metadata'][key] for key in ('labels', 'ownerReferences')}},
                           'spec': {**pod['spec'], 'nodeName': node}})
        ask('PATCH', f'{PODS}/{name}/status?fieldManager=kubelet', {'status': pod['status']})
    elif i % 10 == 0:
        report(node, f'the uplink eth{i % 3} is down')
        ask('POST', '/api/v1/namespaces/default/events', {
            'metadata': {'name': f'loden-{i}'}, 'involvedObject': {'kind': 'Node', 'name': node}, 'source': {'component': 'loden'},
            'type': 'Warning', 'message': 'the uplink is down', 'lastTimestamp': time.strftime('%FT%TZ', time.gmtime())})
END
}

# timed WHAT CODE COMMAND…
timed() {
	what=$1 renewed_s=0
	shift
	for _ in 1 2 3 4 5; do
		if [ "$what" != get ] && [ $(($(date +%s) - renewed_s)) -gt 70 ]; then # a report is valid for 80 s
			renewed_s=$(date +%s)
			others "renew-$what"
		fi
		began_ms=$(date +%s%3N)
		want_exit "$what" "$@"
		echo "ms $what $(($(date +%s%3N) - began_ms))"
	done
}

tables() {
	kubectl get nodes && kubectl -n kube-flannel get pods -o wide
}

KUBE_DNS='' # CoreDNS would take CPU time from what is measured
cluster_up
image_test
image_loden
machine_add a 1
sed 's,"10.244.0.0/16","10.0.0.0/8",' "$ROOT/deploy/kube-loden.yml" | quiet kubectl apply -f -
quiet kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=10m
stop kube-controller-manager
stop kube-scheduler
kube nodes $((nodes - 1)) 1
quiet kubectl -n kube-flannel patch daemonset kube-flannel-ds --subresource=status \
	-p "{\"status\":{\"desiredNumberScheduled\":$nodes}}"
wait_for 90 'the agent reports' kubectl -n kube-flannel get lease loden-a
others healthy
timed get 0 tables
timed healthy 0 kubectl loden status
want_match 'all are there' "^ok .* and $((nodes - 4)) more" "$out"
others broken
timed broken 1 kubectl loden status
want_match 'those with a problem are counted' "^summary +$(((nodes - 1) / 10)) of $nodes nodes" "$out"
echo "$out"
want_eq "the agent's memory was enough for both" 0 "$(kubectl -n kube-flannel get pods -l loden-part=agent --field-selector spec.nodeName=a \
	-o 'jsonpath={.items[*].status.containerStatuses[*].restartCount}')"
