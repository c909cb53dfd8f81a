#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Prints the commands that put Loden into the flannel DaemonSets of a cluster, whatever their shape.
set -eu

image=localhost/loden:0.3.0
cpus=amd64,arm64 # of that image

usage() {
	cat <<'END'
Usage: make-patch.sh [OPTION]... [NAMESPACE/DAEMONSET]...
Reads the cluster with kubectl, and prints the commands that replace flannel by Loden, or Loden by a newer
one. It changes nothing itself. Without names it takes all DaemonSets that run flanneld.

  make-patch.sh >switch.sh     then read that file, and run it: sh switch.sh

  --back              print the commands that bring flannel back
  --image IMAGE       another image of Loden
  --backend NAME      flannel's backend, if its configuration is not in a ConfigMap
  --cni-bin-dir DIR   the nodes' directory of CNI plugins, if the DaemonSet does not show it
  --cni-conf-dir DIR  the same for CNI configurations

If Loden cannot take over, this prints no commands, says why, and exits with 1.
END
}

die() {
	printf 'make-patch.sh: %s\n' "$2" >&2
	exit "$1"
}

back=false backend='' bin_dir='' conf_dir='' names=''
while [ $# -gt 0 ]; do
	word=$1
	shift
	case $word in
	-h | --help) usage && exit ;;
	--back) back=true && continue ;;
	--*=*) value=${word#*=} ;;
	--image | --backend | --cni-bin-dir | --cni-conf-dir)
		[ $# -gt 0 ] || die 2 "$word needs a value"
		value=$1
		shift
		;;
	-*) value='' ;;
	*/*) names="$names $word" && continue ;;
	*) die 2 "$word: write NAMESPACE/DAEMONSET, such as kube-flannel/kube-flannel-ds" ;;
	esac
	case ${word%%=*}=$value in
	--image=?*) image=$value cpus=amd64,arm64 ;;
	--backend=?*) backend=$value ;;
	--cni-bin-dir=/*) bin_dir=$value ;;
	--cni-conf-dir=/*) conf_dir=$value ;;
	--cni-bin-dir=* | --cni-conf-dir=*) die 2 "${word%%=*} needs a path that begins with /" ;;
	*) die 2 "cannot use $word; see make-patch.sh --help" ;;
	esac
done
for program in kubectl jq; do
	command -v $program >/dev/null || die 2 "this needs $program, which is not in the PATH"
done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# --- what a DaemonSet shows -----------------------------------------------------------------------

cat >"$work/read.jq" <<'END'
def id: "\(.metadata.namespace)/\(.metadata.name)";
def words: (.command // []) + (.args // []);
def last_part: sub(".*/"; "");
def clean: gsub("/+"; "/") | sub("(?<c>.)/$"; "\(.c)");
def among($list): . as $it | any($list[]; . == $it);
def is_shell: (.[0] // "" | last_part | test("^(ba|a|da)?sh$"));
def image_name: .image | sub("@.*"; "") | last_part | sub(":.*"; "");
def is_flannel_image: image_name | test("(^|-)flanneld?(-(amd64|arm|arm64|ppc64le|s390x))?$");

# Loden's own manifest or chart has made this container.
def is_loden: words[:2] == ["/loden", "agent"];
# A patch has put Loden into this container.
def is_patched: any(.env[]?; .name == "FLANNELD_INSTALL_CNI");

# The index of the container that runs flanneld, by the best sign that any container has; or null.
def agent_index:
  def first_with(test): .containers | map(test) | index(true);
  first_with(is_patched or is_loden or (.command[0] // "" | last_part) == "flanneld")
  // first_with(any(words[]; test("(^|[/\\s])flanneld(\\s|$)|(^|\\s)--?kube-subnet-mgr")))
  // first_with(is_flannel_image and (.name | test("cni") | not));

# The value of the agent's flag. The input is its container.
def flag($name; $default):
  words as $words
  | [(.env[]? | select(.name == "FLANNELD_" + ($name | ascii_upcase | gsub("-"; "_"))).value),
     (range($words | length) as $i | $words[$i] | capture("^--?\($name)(=(?<value>.*))?$") | .value // $words[$i + 1])]
  | last // $default;

# Where a path of the container leads: {volume, rest}, or null.
def resolve($pod; $path):
  ($path | clean) as $path
  | [.volumeMounts[]? | (.mountPath | clean | rtrimstr("/")) as $at | select($path + "/" | startswith($at + "/"))
     | . as $mount | {at: $at, rest: ("/\(.subPath // "")/\($path[($at | length):])" | clean | ltrimstr("/")),
        volume: ($pod.volumes[] | select(.name == $mount.name))}]
  | max_by(.at | length);

def on_node($pod; $path):
  resolve($pod; $path) | if .volume.hostPath then "\(.volume.hostPath.path)/\(.rest)" | clean else null end;

# The text of a file of the container, if a ConfigMap has it; or null.
def text_of($pod; $maps; $path):
  resolve($pod; $path) as $file
  | [$file.volume | (.configMap, .projected.sources[]?.configMap) | values
     | (if .items then .items[] | select(.path == $file.rest).key else $file.rest end) as $key
     | $maps[.name][$key] | values][0];

# Without the array, jq 1.6 would also catch the errors of all that follows a try.
def json: [try (ltrimstr("\ufeff") | fromjson) catch null][0];
# Go reads the keys of JSON without regard to case.
def member($name): [objects | to_entries[] | select(.key | ascii_downcase == $name).value] | last;

# Does the pod fit a node with these labels? A label that they lack is taken to fit, if $partial.
def fits($labels; $partial):
  def holds: $labels[.key] as $value | (.values // []) as $values
    | ($partial and $value == null) or
      ({In: ($value | among($values)), NotIn: ($value | among($values) | not),
        Exists: ($value != null), DoesNotExist: ($value == null)}[.operator] != false);
  all(.nodeSelector // {} | to_entries[] | {key, operator: "In", values: [.value]}; holds)
  and any((.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms // [{}])[];
    all(.matchExpressions[]?; holds));

def may_run_on($cpu):
  fits({arch: $cpu, os: "linux"} | with_entries(.key |= "kubernetes.io/" + .)
    | . + with_entries(.key |= "beta." + .); true);
END

# --- what becomes of it ---------------------------------------------------------------------------

cat >"$work/patch.jq" <<'END'
def refuse($why): error({refused: $why});
def SAVED: "loden-flannel-template";

def FLAGS: "audit-interval bridge cni-bin-dir cni-conf-dir cni-conf-file cni-replace etcd-cafile etcd-certfile
  etcd-endpoints etcd-keyfile etcd-lease-ttl etcd-password etcd-password-file etcd-prefix etcd-username
  healthz-details healthz-ip healthz-port help iface iface-can-reach iface-regex install-cni instance
  ip-blackhole-route ip-masq ip-masq-fully-random-disable iptables-forward-rules iptables-resync ipv6-masq
  kube-annotation-prefix kube-api-url kube-subnet-mgr kubeconfig-file log_backtrace_at net-config-path no-masq
  probe proc-sys public-ip public-ipv6 run-dir sandbox set-node-network-unavailable spread-threshold state-dir
  subnet-file subnet-lease-renew-margin v version vmodule vxlan-guard vxlan-guard-stays" | [splits("\\s+")];
def PATHS: ["/opt/bin/flanneld", "/usr/local/bin/flanneld", "/usr/bin/flanneld", "/flanneld"];

# The words of a shell's command that only starts flanneld; or null. Kubernetes takes over the variables.
def without_shell:
  "\\$\\{(?<a>\\w+)\\}|\\$(?<b>[A-Za-z_]\\w*)|\\$\\((?<c>\\w+)\\)" as $variable
  | "[\\w./:=,@%+-]|\\$\\{\\w+\\}|\\$[A-Za-z_]\\w*|\\$\\(\\w+\\)" as $plain
  | "(?:\($plain)|\"(?:\($plain)|[ *?|^\\[\\]()])*\"|'[^'\"$]*')+" as $word
  | [.env[]?.name] as $known
  | words
  | if (.[1:-1] | join(" ") | test("^(-[eux]+ )*-[eux]*c[eux]*$")) | not then null else
      last | gsub("\\\\\n"; "") | sub("^\\s*(set( +-[eux]+)+[ \t]*(;|&&|\n)\\s*)*(exec +)?"; "") | sub("[\\s;]+$"; "")
      | if test("\\A\($word)([ \t]+\($word))*\\z") and all(match($variable; "g").captures[].string | values; among($known))
        then [match($word; "g").string | gsub("[\"']"; "") | gsub($variable; "$(\(.a // .b // .c))")]
        else null end
    end;

# Makes the container's command one that Loden's image has. Its flags stay.
def with_command:
  (words | map(tojson) | join(" ") | .[:200]) as $shown
  | if .command == null then
      if words | length == 0 or (.[0] | startswith("-")) then .command = PATHS[:1] else .command = .args | del(.args) end
    else . end
  | if words | is_shell then .command = (without_shell // [""]) | del(.args) else . end
  | if .command[0] | last_part != "flanneld" then
      refuse("its command does more than start flanneld, and Loden's image has no shell or other program: \($shown)\n"
        + "Move the other work to an init container, and let the command be /opt/bin/flanneld with its flags. "
        + "A flag can take a variable: --iface=$(POD_IP).")
    elif .command[0] | among(PATHS) then . else .command[0] = PATHS[0] end
  # Old versions have these flags of Go's logging.
  | (.command, .args | arrays) |= map(select(test("^--?(also)?logtostderr(=|$)") | not))
  | ([words[] | capture("^--?(?<name>[^=]+)").name] - FLAGS) as $unknown
  | if $unknown == [] then . else
      refuse("Loden does not have the flag --\($unknown[0]). Remove it from the DaemonSet, and see that flannel still works.")
    end;

def check_backend($pod; $maps; $nodes):
  flag("kube-annotation-prefix"; "flannel.alpha.coreos.com") as $prefix
  | (if any(words[]; test("^--?kube-subnet-mgr(=(1|t|true))?$"; "i")) or flag("kube-subnet-mgr"; "") == "true"
     then text_of($pod; $maps; flag("net-config-path"; "/etc/kube-flannel/net-conf.json")) | json else null end) as $net
  | [($net | objects | member("backend") | member("type") // "udp"),
     ($nodes[].metadata.annotations["\($prefix)/backend-type"] | values), ($backend | select(. != ""))]
  | map(tostring | ascii_downcase) as $all
  | ($all - ["vxlan", "host-gw"])[0] as $other
  | if $other then
      refuse("flannel has the backend \($other), and Loden has only vxlan and host-gw. Keep flannel, or first change its backend.")
    elif $all == [] then
      refuse("its backend is not known: neither a ConfigMap nor a Node shows it. If it is vxlan or host-gw, say so: --backend vxlan")
    else empty end;

# {from, to}, if the container does nothing but copy one file
def copied:
  words | select(.[0] // "" | last_part | among(["cp", "install-conf"]))
  | .[1:] | map(select(test("^-[fpva]+$") | not)) | select(length == 2) | {from: .[0], to: .[1]};

# The node's directory, if an init container only installs flannel's plugin.
def installs_plugin($pod):
  . as $container | copied | select(.from == "/flannel") | (.to | sub("/flannel$"; "")) as $to
  | $container | on_node($pod; $to) | values;

# {directory, file}, if an init container only installs a list of plugins from a file that the agent has, too,
# under the name that Loden uses.
def installs_conf($pod; $maps; $agent):
  . as $container | copied | select(.to | last_part == "10-flannel.conflist") | . as $copy
  | ($container | text_of($pod; $maps; $copy.from)) as $text
  | select(($text | json | member("plugins") and member("cniversion")) and $text == ($agent | text_of($pod; $maps; $copy.from)))
  | $container | on_node($pod; $copy.to | sub("/[^/]*$"; "")) | values | {directory: ., file: $copy.from};

# The node's directory that some container mounts at a path like this.
def mounted($pod; $like):
  [(.initContainers[]?, .containers[]) | . as $container | .volumeMounts[]?.mountPath | clean | select(test($like))
   | . as $path | $container | on_node($pod; $path) | values]
  + [.volumes[]?.hostPath.path | values | clean | select(test($like))] | .[0];

# Gives the agent this directory of the node at this path.
def mount($i; $name; $path; $directory; $type):
  .containers[$i].volumeMounts |= (. // [] | map(select(.mountPath | clean != $path)) + [{name: $name, mountPath: $path}])
  | .volumes |= (. // [] | map(select(.name != $name)) + [{name: $name, hostPath: {path: $directory, type: $type}}]);
def mount($i; $name; $path; $directory): mount($i; $name; $path; $directory; "DirectoryOrCreate");

def default_env($variable): if any(.env[]?; .name == $variable.name) then . else .env += [$variable] end;

# The values of deploy/kube-loden.yml, which explains them.
def as_agent($conf_file):
  .image = $image | .imagePullPolicy = "IfNotPresent" | del(.startupProbe)
  | reduce ({HEALTHZ_PORT: "8081", INSTALL_CNI: "true", PROC_SYS: "/host/proc/sys", VXLAN_GUARD_STAYS: "false",
      CNI_CONF_FILE: $conf_file} | to_entries[] | select(.value != "/etc/kube-flannel/cni-conf.json")) as $flag
    (.; default_env({name: ("FLANNELD_" + $flag.key), value: $flag.value}))
  | default_env({name: "NODE_NAME", valueFrom: {fieldRef: {fieldPath: "spec.nodeName"}}})
  | .livenessProbe = {exec: {command: ["/loden", "alive"]}, initialDelaySeconds: 30, periodSeconds: 60, timeoutSeconds: 10}
  | .readinessProbe = {exec: {command: ["/loden", "status"]}, initialDelaySeconds: 3, periodSeconds: 20, timeoutSeconds: 10}
  | .resources = {requests: {cpu: "10m", memory: "32Mi"}, limits: {memory: "32Mi"}}
  | .securityContext = {privileged: false, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true,
      runAsUser: 0, runAsNonRoot: false, capabilities: {drop: ["ALL"], add: ["NET_ADMIN", "NET_RAW", "DAC_OVERRIDE"]},
      seccompProfile: {type: "RuntimeDefault"}, seLinuxOptions: {type: "spc_t"}};

# From flannel's pod to {pod, notes}.
def switched($maps; $nodes):
  . as $pod | agent_index as $i
  | if any(.containers[]; .name == "calico-node" or (.image | test("calico[/-]node"))) then
      refuse("this is Canal: Calico sets up the pods and enforces their policies, and flannel only connects the nodes. "
        + "Loden does not take Calico's part. Keep Canal, or first move the cluster to plain flannel: docs/install/from-flannel.md")
    elif .hostNetwork != true then refuse("it does not have hostNetwork, so it does not make the nodes' network.")
    elif .containers[$i].lifecycle | any(.[]?; objects.exec) then
      refuse("its container has a lifecycle hook with a command, and Loden's image has no other programs. "
        + "Move that work to another container.")
    else . end
  | (.containers[$i] | with_command) as $agent
  | ($agent | [check_backend($pod; $maps; $nodes)]) as $checked
  | ($agent | flag("subnet-file"; "/run/flannel/subnet.env") | sub("/[^/]*$"; "")) as $run
  | [.initContainers[]? | installs_conf($pod; $maps; $agent)][0] as $conf
  | ([$bin_dir | select(. != "")] + [.initContainers[]? | installs_plugin($pod)]
      + [mounted($pod; "/cni/bin$|/lib(exec)?/cni$")])[0] as $bin
  | ([$conf_dir | select(. != "")][0] // $conf.directory // mounted($pod; "/cni/net\\.d$")) as $confs
  | .containers[$i] = ($agent | as_agent($conf.file // "/dev/null"))
  | .initContainers |= (. // [] | map(select([installs_plugin($pod), installs_conf($pod; $maps; $agent)] == [])))
  # In flannel's image /var/run is a link to /run. Loden's has neither.
  | if $agent | resolve($pod; $run) then . else
      mount($i; "loden-subnet"; $run; ($agent | on_node($pod; "/var" + $run))
        // refuse("no volume has \($run), so it is not known how the CNI plugins get subnet.env. Mount that directory of the node."))
    end
  | mount($i; "loden-cni-bin"; "/opt/cni/bin"; $bin // "/opt/cni/bin")
  | mount($i; "loden-cni-conf"; "/etc/cni/net.d"; $confs // "/etc/cni/net.d")
  | mount($i; "loden-run"; "/run/loden"; "/run/loden")
  | mount($i; "loden-state"; "/var/lib/loden"; "/var/lib/loden")
  | mount($i; "loden-proc-sys-net"; "/host/proc/sys/net"; "/proc/sys/net"; "Directory")
  | {pod: ., notes: [
      (select($pod.containers[$i].command == null)
        | "it has no command. If the entry point of its image does more than start flanneld, Loden will not do that."),
      (select($bin == null) | "it does not show where the CNI plugins are. Loden takes /opt/cni/bin; --cni-bin-dir names another."),
      (select($confs == null) | "it does not show where the CNI configuration is. Loden takes /etc/cni/net.d; --cni-conf-dir names another."),
      (select($conf == null) | "the CNI configuration comes from where it came before. Loden installs none."),
      ([.initContainers[].name] + [.containers[].name] - [$agent.name] | select(. != []) | "these containers stay: \(join(", "))")]};

# From a DaemonSet to {operations, notes}: a JSON patch.
def forward($maps; $nodes):
  . as $set | .spec.template as $template | $template.spec as $pod | ($pod | agent_index) as $i
  | ($cpus / ",") as $cpus
  | [$nodes[] | .metadata.labels as $labels | select($pod | fits($labels // {}; false))] as $its
  | [$its[] | select(.metadata.labels["kubernetes.io/arch"] // $cpus[0] | among($cpus) | not)][0].metadata as $odd
  | if $pod.containers[$i] | is_loden then
      refuse("Loden's own manifest or chart has made it. Upgrade with that.")
    elif any($cpus[] as $cpu | $pod | may_run_on($cpu); .) | not then
      {notes: ["stays as it is: it runs on other systems than Linux on \($cpus | join(" or "))."]}
    elif $odd then
      refuse("the node \($odd.name) has the processor \($odd.labels["kubernetes.io/arch"]), and the image is for "
        + "\($cpus | join(" and ")). Make an image for it (./dev image --arch amd64,arm64), or give such nodes a DaemonSet of their own.")
    else
      if $pod.containers[$i] | is_patched then
        {operations: [{op: "replace", path: "/spec/template/spec/containers/\($i)/image", value: $image}],
         notes: ["has Loden already, and gets the new image."]}
      else $pod | switched($maps; $its)
        | {notes, operations: [{op: "replace", path: "/spec/template/spec", value: .pod},
            (select($set.metadata.annotations == null) | {op: "add", path: "/metadata/annotations", value: {}}),
            {op: "add", path: "/metadata/annotations/\(SAVED)", value: ($template | tojson)}]}
      end
      | .operations += [{op: "add", path: "/spec/template/metadata/labels/loden-part", value: "agent"}]
      | .notes += [$set.metadata | (.labels["app.kubernetes.io/managed-by"], (.annotations // {} | keys[]
          | select(test("^(config.k8s.io/owning-inventory|argocd.argoproj.io/)")) | "Another program"))
          | values | "\(.) manages it, and may put flannel back. Change it there, too."][:1]
    end;

def backward:
  def runs_flannel: .spec | agent_index as $i | $i and (.containers[$i] | is_patched or is_loden | not);
  if .spec.template | runs_flannel then {notes: ["stays as it is: it runs flannel."]} else
    [.metadata.annotations | (.[SAVED] | json), (.["kubectl.kubernetes.io/last-applied-configuration"] | json.spec.template)
     | objects | select(runs_flannel)][0] as $template
    | if $template == null then
        refuse("flannel's pod template was not saved in it. Use kubectl rollout undo, or kubectl replace with flannel's DaemonSet.")
      else . end
    | {notes: [], operations: [{op: "replace", path: "/spec/template", value: $template},
        (select(.metadata.annotations[SAVED]) | {op: "remove", path: "/metadata/annotations/\(SAVED)"})]}
  end;

# deploy/kube-loden.yml says what each right is for. flannel's own rights stay.
def rights:
  {apiVersion: "v1", kind: "List", items: (
    [{kind: "ClusterRole", metadata: {name: "loden"}, rules: [
      {apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch"]},
      {apiGroups: [""], resources: ["nodes/status"], verbs: ["patch"]},
      {apiGroups: [""], resources: ["events"], verbs: ["create", "patch"]},
      {apiGroups: [""], resources: ["pods", "services"], verbs: ["get", "list"]},
      {apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["list"]}]}]
    + map({kind: "ClusterRoleBinding", metadata: {name: "loden:\(.namespace):\(.name)"}, subjects: [.],
        roleRef: {apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "loden"}})
    | map({apiVersion: "rbac.authorization.k8s.io/v1"} + . | .metadata.labels = {"k8s-app": "flannel"}))};

($maps | map(.items[]) | group_by(.metadata.namespace)
  | map({key: .[0].metadata.namespace, value: (map({key: .metadata.name, value: .data}) | from_entries)}) | from_entries) as $maps
| map(. as $set | .spec.template.spec.serviceAccountName as $account
  | [try (if $back then backward else forward($maps[.metadata.namespace]; $nodes[0].items) end)
    catch (objects // {refused: "its shape is not understood: \(.)"})][0]
  | . + ($set | {id: id, namespace: .metadata.namespace, name: .metadata.name,
      rolls: (.spec.updateStrategy.type != "OnDelete")})
  | if .operations == null then . else
      # The patch fails if somebody has changed the DaemonSet since it was read.
      .operations |= [{op: "test", path: "/metadata/uid", value: $set.metadata.uid},
        {op: "test", path: "/metadata/generation", value: $set.metadata.generation}] + .
      # All pods of a namespace share the account "default".
      | if $back then . elif ($account // "default") == "default" then
          .notes += ["it has no account of its own, so it gets no more rights. Events and names in loden why may be missing."]
        else .account = {kind: "ServiceAccount", namespace, name: $account} end
      | if .rolls then . else .notes += ["its strategy is OnDelete: delete its pods yourself, one after the other."] end
    end)
| {sets: ., rights: (map(.account | values) | unique | if . == [] then null else rights end)}
END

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

get all daemonsets --all-namespaces
get nodes nodes
cat "$work/read.jq" - >"$work/find.jq" <<'END'
[$names | splits(" +") | select(. != "")] as $names
| [.items[] | select(.spec.template.spec | agent_index) | select($names == [] or (id | among($names)))]
| ($names - map(id))[0] // .
END
jq -r --arg names "$names" -f "$work/find.jq" "$work/all" >"$work/sets"
case $(head -n 1 "$work/sets") in
'[') ;;
'[]') die 1 'no DaemonSet runs flanneld. k3s has flannel built in: follow docs/install/k3s.md.
If flanneld is a service of the nodes, follow docs/install/systemd.md.' ;;
*) die 1 "there is no DaemonSet $(cat "$work/sets") that runs flanneld. See: kubectl get daemonsets -A" ;;
esac
jq -r 'map(.metadata.namespace) | unique[]' "$work/sets" >"$work/namespaces"
while read -r namespace; do get maps configmaps -n "$namespace"; done <"$work/namespaces"
cat "$work/read.jq" "$work/patch.jq" >"$work/plan.jq"
jq --slurpfile maps "$work/maps" --slurpfile nodes "$work/nodes" --argjson back "$back" --arg image "$image" \
	--arg cpus "$cpus" --arg backend "$backend" --arg bin_dir "$bin_dir" --arg conf_dir "$conf_dir" \
	-f "$work/plan.jq" "$work/sets" >"$work/plan"

# shellcheck disable=SC2016 # jq's
plan '.sets[] | .id as $id | (.refused // .notes[]) | "\($id): \(.)"' >&2
[ "$(plan 'any(.sets[]; .refused)')" = false ] || die 1 'no commands were printed, and nothing has changed'
[ "$(plan 'any(.sets[]; .operations)')" = true ] || die 1 'there is nothing to do'

# JSON has no line "END", so the here-documents hold any text. Names of objects need no quotes.
patches() {
	plan '.sets[] | select(.operations) | "\(.namespace) \(.name)"' | while read -r namespace name; do
		echo "kubectl -n $namespace patch daemonset $name --type=json --patch-file /dev/stdin <<'END'"
		# shellcheck disable=SC2016 # jq's
		plan --arg id "$namespace/$name" '.sets[] | select(.id == $id).operations'
		echo END
	done
}
patches >"$work/patches"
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
