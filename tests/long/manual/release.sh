#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# unsanitized: a release has no sanitizers
# timeout: 3600
# seldom: it builds the plugin for five platforms, and waits for ten rollouts
# A release is usable by itself. It is made for amd64, and served by a registry and a web server. A laptop that cannot
# see the clone then runs each block of its notes as it stands, against a stock cluster of two nodes.
#
# Stand-ins: sudo only runs its command, and a Mac is a uname that says so. flannel's image is that of guides.sh.
[ "$(uname -m)" = x86_64 ] || { echo 'skip: a release is made on amd64' && exit 77; }
for program in skopeo docker-registry rpmbuild shasum; do
	command -v $program >/dev/null || { echo "skip: no $program" && exit 77; }
done
PREVIOUS=8797412c PREVIOUS_VERSION=0.7.0
if [ -z "${LODEN_SANDBOX:-}" ] && [ "$(id -u)" = 0 ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" $PREVIOUS || exit
	"$(dirname "$0")/../../support/peers/build.sh" helm || { echo 'skip: Helm could not be built' && exit 77; }
	# This downloads the plugin's compiler, which the sandbox cannot.
	[ -n "${LODEN_MISSING:-}" ] || LODEN_OUTPUT=build/plugin-cache/first "$(dirname "$0")/../../../dev" plugin linux-amd64 ||
		{ echo 'skip: the plugin could not be built with zig' && exit 77; }
fi
. "$(dirname "$0")/../../root/kube/kubelet.sh"
. "$(dirname "$0")/../../root/kube/laptop.sh"
[ -e /proc/sys/net/bridge ] || skip 'the module br_netfilter is not loaded'

VERSION=$(loden version | sed -n '1s/loden //p')
REPOSITORY=http://192.168.77.254:8080/Owner/loden
SERVED=$T/www/Owner/loden/releases/download/v$VERSION

# --- the laptop -----------------------------------------------------------------------------------

# without_clone COMMAND…: the clone is an empty folder, and /usr/local/bin is the laptop's own
without_clone() {
	# shellcheck disable=SC2016 # expanded by the inner shell
	unshare --mount sh -ec 'mount -t tmpfs tmpfs "$1"; mount --bind "$2" /usr/local/bin; shift 2; exec "$@"' \
		hide "$ROOT" "$LAPTOP/installed" "$@"
}

# paste_in COMMANDS: runs them in the laptop's terminal, which keeps its folder and variables. Like a terminal, it
# goes on after a failure, and its result is that of the last command.
paste_in() {
	without_clone timeout 900 env -i /bin/bash -c ". $LAPTOP/terminal
$1
code=\$?
{ declare -p PATH HOME TMPDIR KUBECONFIG pod_network 2>/dev/null; echo \"cd \$PWD\"; } >$LAPTOP/terminal
exit \$code" </dev/null
}

# open_terminal FOLDER [PATH]: in a new folder
open_terminal() {
	mkdir "$LAPTOP/$1"
	echo "export PATH=${2:+$2:}$LAPTOP/bin:/usr/local/bin HOME=$LAPTOP TMPDIR=$LAPTOP/tmp
		export KUBECONFIG=$KUBE_CONF/admin.conf; cd $LAPTOP/$1" >"$LAPTOP/terminal"
}

# follow REGEX [EXIT_CODE]: runs the block of the notes that matches
follow() {
	block=$(grep -lz -- "$1" "$T/notes"/* || :)
	[ -f "$block" ] || fail "the notes must have exactly one block with: $1"
	echo "$block" >>"$T/followed"
	want_exit "notes, line ${block##*/}: $1" "${2:-0}" paste_in "$(cat "$block")"
	printf '%s\n' "$out" | sed 's/^/	/'
	want_no_match 'the laptop has all programs' 'not found$' "$out"
}

# --- the cluster ----------------------------------------------------------------------------------

rolled_out() {
	want_exit "$1" 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=5m
}

# agents_run IMAGE VERSION
agents_run() {
	want_eq "the agents have the image $1" "$1" \
		"$(kubectl -n kube-flannel get daemonset kube-flannel-ds -o 'jsonpath={..containers[0].image}')"
	for node in a b; do
		agent=$(kubectl -n kube-flannel get pods -l loden-part=agent --field-selector "spec.nodeName=$node" -o name)
		want_match "$node runs $2" "^loden $2\$" "$(kubectl -n kube-flannel exec "$agent" -- /loden version)"
	done
}

start_pods() {
	for pod in a1 b1; do
		quiet kubectl run $pod --image=localhost/test:1 --port=7 --expose --command \
			--overrides="{\"spec\":{\"nodeName\":\"${pod%?}\",\"terminationGracePeriodSeconds\":1}}" \
			-- nc -ll -p 7 -e busybox cat
	done
	want_exit 'a pod starts on each node' 0 kubectl wait --for=condition=Ready pod/a1 pod/b1 --timeout=5m
	for pod in a1 b1; do name_pod $pod; done
}

release_works() {
	agents_run "$IMAGE" "$VERSION"
	wait_for 60 'a pod reaches a Service on the other node by its name' echoes a1 b1
	follow 'kubectl loden status'
}

# remove_network: leaves no pod with an address, and nothing of Loden, by the steps of docs/install/remove.md
remove_network() {
	quiet kubectl delete pod/a1 pod/b1 service/a1 service/b1 --timeout=2m
	quiet kubectl -n kube-system scale deployment/coredns --replicas=0
	wait_for 60 'CoreDNS has ended' prints_no . kubectl -n kube-system get pods -l k8s-app=kube-dns -o name
	want_exit 'the agents are deleted' 0 "$@"
	want_exit 'and their namespace' 0 kubectl delete namespace kube-flannel --ignore-not-found --timeout=5m
	want_exit 'the nodes are cleaned up' 0 paste_in 'kubectl apply -f build/manifests/kubeadm-remove.yml &&
		kubectl -n kube-system rollout status daemonset/loden-remove --timeout=5m &&
		kubectl delete --cascade=foreground -f build/manifests/kubeadm-remove.yml'
	quiet kubectl -n kube-system scale deployment/coredns --replicas=2
}

unset HTTP_PROXY HTTPS_PROXY http_proxy https_proxy
KUBE_ADMISSION=no cluster_up
# A new cluster has nothing of flannel.
quiet kubectl delete namespace/kube-flannel clusterrole/flannel clusterrolebinding/flannel
laptop_up

echo '--- the owner publishes'
want_exit 'the release is made' 0 env LODEN_OUTPUT="$T/made" nice "$ROOT/dev" release --arch amd64 \
	--push "$REGISTRY/owner/loden" --insecure --repository "$REPOSITORY"
mkdir -p "${SERVED%/*}" "$T/notes"
mv "$T/made/release" "$SERVED"
rm -r "$T/made"
busybox httpd -f -p 192.168.77.254:8080 -h "$T/www" >"$T/httpd.log" 2>&1 &
wait_for 10 'the web server has the notes' \
	curl -fsS -o "$T/notes.md" "$REPOSITORY/releases/download/v$VERSION/release-notes.md"
awk -v into="$T/notes" -f "$ROOT/tests/long/manual/blocks.awk" "$T/notes.md"

skopeo inspect --tls-verify=false "docker://$REGISTRY/owner/loden:$VERSION" >"$T/image.json"
IMAGE=$REGISTRY/owner/loden@$(jq -r .Digest "$T/image.json")
want_eq 'the image names its source' "$REPOSITORY" "$(jq -r '.Labels["org.opencontainers.image.source"]' "$T/image.json")"
want_match 'and its commit' "^$(git -C "$ROOT" rev-parse HEAD)(-dirty)?\$" \
	"$(jq -r '.Labels["org.opencontainers.image.revision"]' "$T/image.json")"
for chart in "$SERVED"/*-chart.tgz; do
	name=$(basename "$chart" -chart.tgz)
	want_exit "Helm pulls the chart $name" 0 \
		helm pull "oci://$REGISTRY/owner/loden/charts/$name" --plain-http --destination "$T"
	want_exit 'it is the released file' 0 cmp "$T/$name-$VERSION.tgz" "$chart"
done

image_test
image_flannel
machine_add a 1
machine_add b 2
wait_for 60 'the Nodes exist' kubectl get nodes a b

rm -r "$LAPTOP/clone" "$LAPTOP/bin/kubectl"
mkdir "$LAPTOP/installed" "$LAPTOP/mac"
cp "$KUBE_BIN/kubectl" "$LODEN_PEERS/helm" "$LAPTOP/bin"
laptop_install curl install jq mkdir sha256sum uname
printf '#!/bin/sh\nexec "$@"\n' | install /dev/stdin "$LAPTOP/bin/sudo"
want_eq 'the laptop sees no clone' '' "$(must without_clone ls -A "$ROOT")"

echo '--- a damaged download installs nothing'
open_terminal damaged
mv "$SERVED" "$T/intact"
cp -R "$T/intact" "$SERVED"
for file in "$SERVED"/*.tar.gz; do gzip </dev/null >>"$file"; done # tar still accepts them
follow 'sudo install' 1
want_match 'the checksum is why' 'linux-amd64.tar.gz: FAILED' "$out"
follow 'loden-manifests.tar.gz' 1
want_eq 'nothing is unpacked' '' "$(must find "$LAPTOP/installed" "$LAPTOP/damaged" -mindepth 1 ! -name '*.gz' ! -name 'SHA*')"
rm -r "$SERVED"
mv "$T/intact" "$SERVED"

echo '--- the plugin on a Mac, which has shasum'
printf '#!/bin/sh\necho Darwin arm64\n' | install /dev/stdin "$LAPTOP/mac/uname"
ln -s "$(command -v shasum)" "$LAPTOP/mac"
ln -s /bin/false "$LAPTOP/mac/sha256sum"
open_terminal of-mac "$LAPTOP/mac"
follow 'sudo install'
want_match 'it is for that system' 'Mach-O 64-bit arm64' "$(file -b "$LAPTOP/installed/kubectl-loden")"

echo '--- the plugin and the manifests on Linux'
open_terminal of-linux
follow 'sudo install'
want_eq 'kubectl finds the plugin' "kubectl-loden $VERSION" "$(paste_in 'kubectl loden version' | head -n 1)"
follow 'loden-manifests.tar.gz'

echo '--- a new cluster with kubectl'
want_exit 'the nodes are NotReady' 0 kubectl wait --for=condition=Ready=False nodes --all --timeout=1m
follow '^pod_network='
follow '/kubeadm.yml'
for byte in 1 2; do
	want_match "192.168.77.$byte has pulled the image" "^192.168.77.$byte .*GET /v2/owner/loden/blobs/" \
		"$(cat "$T/registry.log")"
done
start_pods
release_works

echo '--- an upgrade with kubectl'
image_released $PREVIOUS
for node in a b; do machine_image $node "$T/images/$PREVIOUS.tar"; done
quiet kubectl apply -f "$ROOT/build/released/$PREVIOUS/deploy/kube-loden.yml" -l 'loden-part!=config'
rolled_out 'the previous release runs'
agents_run localhost/loden:$PREVIOUS_VERSION $PREVIOUS_VERSION
follow kubeadm-upgrade.yml
release_works
remove_network paste_in 'kubectl delete -f build/manifests/kubeadm.yml -f build/manifests/admission.yml'

echo '--- a new cluster with Helm'
follow 'install loden oci://'
start_pods
release_works

echo '--- an upgrade with Helm'
# No earlier revision exists, so the release goes back by the steps of docs/upgrading.md.
previous_chart=$ROOT/build/released/$PREVIOUS/deploy/helm
helm get values loden -o json >"$T/values.json"
want_exit "the previous release's chart is installed" 0 helm upgrade loden "$previous_chart" -f "$T/values.json"
rolled_out 'and runs'
agents_run localhost/loden:$PREVIOUS_VERSION $PREVIOUS_VERSION
follow 'upgrade loden oci://'
release_works
remove_network paste_in 'helm -n kube-flannel uninstall loden'

echo '--- a migration with kubectl'
for node in a b; do on $node sysctl -qw net.bridge.bridge-nf-call-iptables=1; done
kube_flannel_manifest >"$T/flannel.yml"
want_exit 'flannel is installed' 0 kubectl apply -f "$T/flannel.yml"
rolled_out 'and runs'
start_pods
wait_for 60 'pods work with flannel' echoes a1 b1
follow 'kubectl loden check'
want_match 'Loden fits' "^Loden $VERSION fits" "$out"
follow 'make-patch.sh'
follow '^sh switch.sh'
release_works

echo '--- a migration with Helm'
want_exit 'flannel is back' 0 paste_in 'build/manifests/make-patch.sh --back >back.sh && sh back.sh'
quiet kubectl delete -f "$T/flannel.yml"
quiet kubectl create namespace kube-flannel
want_exit "flannel's chart is installed" 0 helm install flannel "$LODEN_PEERS/flannel-deploy/chart" \
	--set-string flannel.image.repository=localhost/flannel,flannel.image.tag=1 \
	--set-string flannel.flannel_cni.image.repository=localhost/flannel,flannel.flannel_cni.image.tag=1
rolled_out 'and runs'
follow 'upgrade flannel oci://'
release_works

want_eq 'each block of the notes has run' "$(printf '%s\n' "$T/notes"/* | sort)" "$(sort -u "$T/followed")"
