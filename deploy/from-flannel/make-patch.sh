#!/usr/bin/env sh
# SPDX-License-Identifier: Apache-2.0
# Prints the commands that put Loden into the flannel DaemonSets of a cluster, whatever their shape.
# Refuses CRLF line ends, with which this variable gets a carriage return.
crlf=''
[ -z "$crlf" ] || { echo "$0 has CRLF line ends. Convert them to LF, as dos2unix does." >&2 && exit 2; } # no CR here
set -eu

image=localhost/loden:0.8.0
cpus=amd64,arm64 # of that image

usage() {
	cat <<'END'
Usage: make-patch.sh [OPTION]... [NAMESPACE/DAEMONSET]...
Reads the cluster with kubectl, and prints the commands that replace flannel by Loden, or Loden by a newer
one. It changes nothing itself. Without names it takes all DaemonSets that run flanneld.

  make-patch.sh >switch.sh     then read that file, and run it: sh switch.sh

  --back                print the commands that bring flannel back
  --no-canary           leave out the canary, a small pod on each node; delete it if it runs
  --no-handover         with wireguard: stop flanneld before Loden starts, although traffic then leaves unencrypted
  --image IMAGE         another image of Loden
  --backend NAME        flannel's backend, if its configuration is not in a ConfigMap
  --allow-extension     let the agents run the commands of the backend extension; needs --image
  --cni-bin-dir DIR     the nodes' directory of CNI plugins, if the DaemonSet does not show it
  --cni-conf-dir DIR    the same for CNI configurations
  --cni-conf-file FILE  the container's file that Loden installs as 10-flannel.conflist; /dev/null: none

If Loden cannot take over, this prints no commands, says why, and exits with 1.
END
}

die() {
	printf 'make-patch.sh: %s\n' "$2" >&2
	exit "$1"
}

back=false canary=true handover=true allow_extension=false own_image=false
backend='' bin_dir='' conf_dir='' conf_file='' names=''
while [ $# -gt 0 ]; do
	word=$1
	shift
	case $word in
	-h | --help) usage && exit ;;
	--back) back=true canary=false && continue ;;
	--no-canary) canary=false && continue ;;
	--no-handover) handover=false && continue ;;
	--allow-extension) allow_extension=true && continue ;;
	--*=*) value=${word#*=} ;;
	--image | --backend | --cni-bin-dir | --cni-conf-dir | --cni-conf-file)
		[ $# -gt 0 ] || die 2 "$word needs a value"
		value=$1
		shift
		;;
	-*) value='' ;;
	*/*) names="$names $word" && continue ;;
	*) die 2 "$word: write NAMESPACE/DAEMONSET, such as kube-flannel/kube-flannel-ds" ;;
	esac
	case ${word%%=*}=$value in
	--image=?*) image=$value cpus=amd64,arm64,$cpus own_image=true ;;
	--backend=?*) backend=$value ;;
	--cni-bin-dir=/*) bin_dir=$value ;;
	--cni-conf-dir=/*) conf_dir=$value ;;
	--cni-conf-file=/*) conf_file=$value ;;
	--cni-bin-dir=* | --cni-conf-dir=* | --cni-conf-file=*) die 2 "${word%%=*} needs a path that begins with /" ;;
	*) die 2 "cannot use $word; see make-patch.sh --help" ;;
	esac
done
[ $allow_extension = false ] || [ $own_image = true ] ||
	die 2 '--allow-extension needs --image, with an image that has the programs of your commands'
for program in kubectl jq; do
	command -v $program >/dev/null || die 2 "this needs $program, which is not in the PATH"
done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# jq_source NAME…: prints these files of the folder jq. deploy/manifests.sh embeds them here.
jq_source() {
	for name; do cat "$(dirname "$0")/jq/$name.jq"; done
}

# --- reading the cluster, and printing ------------------------------------------------------------

# get FILE ARGUMENT…
get() {
	file=$work/$1
	shift
	kubectl get "$@" -o json >>"$file" || die 2 "kubectl get $* has failed"
}

# plan [OPTION…] FILTER: what jq makes of the plan
plan() {
	jq -r "$@" "$work/plan"
}

# ask FILE FILTER [OPTION…]: what jq makes of the file, with the functions of read.jq
ask() {
	file=$work/$1 filter=$2
	shift 2
	jq -r "$@" "$(jq_source read) $filter" "$file"
}

get all daemonsets --all-namespaces
get nodes nodes
ask all '[.items[] | select(is_canary | not) | select(.spec.template.spec | agent_index)]' >"$work/flannels"
# shellcheck disable=SC2016 # jq's
ask flannels '[$names | splits(" +") | select(. != "")] as $names | map(select($names == [] or (id | among($names))))
	| ($names - map(id))[0] // .' --arg names "$names" >"$work/sets"
case $(head -n 1 "$work/sets") in
'[') ;;
'[]')
	get pods pods --all-namespaces
	pod=$(ask pods '[.items[] | select(.spec | .hostNetwork and agent_index) | id][0] | values')
	[ -z "$pod" ] || die 1 "the Pod $pod runs flanneld, but no DaemonSet does, and this script changes only DaemonSets.
Replace such Pods by a DaemonSet with the same spec, and run this script again. A static Pod ends when you take its
file out of kubelet's folder, often /etc/kubernetes/manifests. Nothing has changed."
	die 1 'no DaemonSet runs flanneld. k3s has flannel built in: follow docs/install/k3s.md.
If flanneld is a service of the nodes, follow docs/install/systemd.md.'
	;;
*) die 1 "there is no DaemonSet $(cat "$work/sets") that runs flanneld. See: kubectl get daemonsets -A" ;;
esac
jq -r 'map(.metadata.namespace) | unique[]' "$work/sets" >"$work/namespaces"
while read -r namespace; do get maps configmaps -n "$namespace"; done <"$work/namespaces"
# On which nodes does each DaemonSet run? That includes those that were not named.
ask flannels 'map(.metadata.namespace) | unique[]' >"$work/namespaces"
while read -r namespace; do get pods pods -n "$namespace"; done <"$work/namespaces"
# shellcheck disable=SC2016 # jq's
ask pods '.items[] | select(.spec.nodeName and .metadata.deletionTimestamp == null) | .spec.nodeName as $node
	| .metadata.ownerReferences[]?.uid as $uid | $sets[0][] | select(.metadata.uid == $uid) | {node: $node, id: id}' \
	--slurpfile sets "$work/flannels" >"$work/daemons"
jq_source manifest read pod plan >"$work/plan.jq"
jq --slurpfile maps "$work/maps" --slurpfile nodes "$work/nodes" --argjson back "$back" --arg image "$image" \
	--argjson allow_extension $allow_extension --argjson handover $handover \
	--arg cpus "$cpus" --arg backend "$backend" --arg bin_dir "$bin_dir" --arg conf_dir "$conf_dir" \
	--arg conf_file "$conf_file" --slurpfile daemons "$work/daemons" -f "$work/plan.jq" "$work/sets" >"$work/plan"

# shellcheck disable=SC2016 # jq's
plan '.sets[] | .id as $id | (.refused // .notes[]) | "\($id): \(.)"' >&2
[ "$(plan 'any(.sets[]; .refused)')" = false ] || die 1 'no commands were printed, and nothing has changed'
[ "$(plan 'any(.sets[]; .operations)')" = true ] || die 1 'there is nothing to do'

# JSON has no line "END", so the here-documents hold any text. Names of objects need no quotes.
# shellcheck disable=SC2016 # jq's
patches() { # operations|after
	plan --arg key "$1" '.sets[] | select(.[$key]) | "\(.namespace) \(.name)"' | while read -r namespace name; do
		echo "kubectl -n $namespace patch daemonset $name --type=json --patch-file /dev/stdin <<'END'"
		plan --arg id "$namespace/$name" --arg key "$1" '.sets[] | select(.id == $id)[$key]'
		echo END
	done
}
patches operations >"$work/patches"
sed 's/^kubectl .* --type=json/& --dry-run=server/' "$work/patches" | sh -e >/dev/null 2>"$work/said" ||
	die 1 "the API server would refuse the patch. No commands were printed, and nothing has changed:
$(cat "$work/said")"

echo '# Made by make-patch.sh. Run it with sh.'
echo 'set -e'
if [ "$(plan '.rights != null')" = true ]; then
	echo "kubectl apply -f - <<'END'"
	plan .rights
	echo END
fi
cat "$work/patches"
plan '.sets[] | select(.operations and .rolls) | "kubectl -n \(.namespace) rollout status daemonset/\(.name)"'
patches after
# The canary comes last, so that its failure cannot stop a migration or a rollback.
# shellcheck disable=SC2016 # jq's
if [ $canary = true ]; then
	plan --arg apply "kubectl apply -f - <<'END'" '.sets[].canary.objects | values | $apply, ., "END"'
else
	plan '.sets[] | select(.canary) | "kubectl -n \(.namespace) delete daemonset \(.canary.name) --ignore-not-found"'
	# The canaries of other DaemonSets need it.
	[ -n "$names" ] || echo 'kubectl delete priorityclass loden-canary --ignore-not-found'
fi
