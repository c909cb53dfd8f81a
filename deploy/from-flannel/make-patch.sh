#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Prints the commands that put Loden into the flannel DaemonSets of a cluster, whatever their shape.
set -eu

image=localhost/loden:0.6.0
cpus=amd64,arm64 # of that image

usage() {
	cat <<'END'
Usage: make-patch.sh [OPTION]... [NAMESPACE/DAEMONSET]...
Reads the cluster with kubectl, and prints the commands that replace flannel by Loden, or Loden by a newer
one. It changes nothing itself. Without names it takes all DaemonSets that run flanneld.

  make-patch.sh >switch.sh     then read that file, and run it: sh switch.sh

  --back                print the commands that bring flannel back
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

back=false allow_extension=false own_image=false backend='' bin_dir='' conf_dir='' conf_file='' names=''
while [ $# -gt 0 ]; do
	word=$1
	shift
	case $word in
	-h | --help) usage && exit ;;
	--back) back=true && continue ;;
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

# Does the container have one of these flags? A variable counts, whatever its value.
def has_flag($names):
  any(words[]; test("^--?(\($names))(=|$)"))
  or any(.env[]?.name; ascii_downcase | gsub("_"; "-") | test("^flanneld-(\($names))$"));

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
  .os.name != "windows" and all(., .containers[]; .securityContext.windowsOptions.hostProcess != true)
  and fits({arch: $cpu, os: "linux"} | with_entries(.key |= "kubernetes.io/" + .)
    | . + with_entries(.key |= "beta." + .); true);
END

# --- what becomes of it ---------------------------------------------------------------------------

cat >"$work/patch.jq" <<'END'
def refuse($why): error({refused: $why});
def SAVED: "loden-flannel-template";
def STRATEGY: "loden-flannel-strategy";
def restoring:
  [{op: "replace", path: "/spec/updateStrategy", value: .}, {op: "remove", path: "/metadata/annotations/\(STRATEGY)"}];

def FLAGS: "allow-extension audit-interval bridge cni-bin-dir cni-conf-dir cni-conf-file cni-replace etcd-cafile etcd-certfile
  etcd-endpoints etcd-keyfile etcd-lease-ttl etcd-password etcd-password-file etcd-prefix etcd-username extension-timeout
  fast-path fast-path-external fast-path-packets healthz-details healthz-ip healthz-port help iface iface-can-reach
  iface-regex install-cni instance ip-blackhole-route ip-masq ip-masq-fully-random-disable iptables-forward-rules
  iptables-resync ipv6-masq kube-annotation-prefix kube-api-url kube-subnet-mgr kubeconfig-file log_backtrace_at
  net-config-path network-policy no-masq probe proc-sys public-ip public-ipv6 run-dir sandbox set-node-network-unavailable
  shortcut spread-threshold state-dir subnet-file subnet-lease-renew-margin v version vmodule vxlan-guard
  vxlan-guard-stays vxlan-source-ports" | [splits("\\s+")];
def BACKENDS: ["vxlan", "host-gw", "wireguard", "ipip", "udp", "alloc", "extension"];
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
  (words | map(tojson) | join(" ") | if length > 200 then .[:200] + "..." else . end) as $shown
  | if .command == null then
      if words | length == 0 or (.[0] | startswith("-")) then .command = PATHS[:1] else .command = .args | del(.args) end
    else . end
  | if words | is_shell then .command = (without_shell // [""]) | del(.args) else . end
  | if .command[0] | last_part != "flanneld" then
      refuse("its command does more than start flanneld, and Loden's image has no shell or other program: \($shown)\n"
        + "Move the other work to an init container, and let the command be /opt/bin/flanneld with its flags. "
        + "A flag can take a variable of the container: --iface=$(POD_IP), with POD_IP from status.podIP.")
    elif .command[0] | among(PATHS) then . else .command[0] = PATHS[0] end
  # Old versions have these flags of Go's logging.
  | (.command, .args | arrays) |= map(select(test("^--?(also)?logtostderr(=|$)") | not))
  | ([words[] | capture("^--?(?<name>[^=]+)").name] - FLAGS) as $unknown
  | if $unknown == [] then . else
      refuse("Loden does not have the flag --\($unknown[0]). Remove it from the DaemonSet, and see that flannel still works.")
    end;

# Where do the subnets come from? The input is flannel's container.
def check_source:
  [.image | sub("@.*"; "") | last_part | capture(":v?0\\.(?<minor>[0-9]+)\\.").minor | tonumber][0] as $minor
  | if has_flag("kube-subnet-mgr") or .envFrom then empty
    elif .command == null and (.args[0] // "-" | startswith("-")) and (has_flag("etcd-endpoints") | not) then
      refuse("it has no command, and neither --kube-subnet-mgr nor --etcd-endpoints. The entry point of its image may add "
        + "flags, and Loden would not get them. On a node, `pgrep -a flanneld` shows them. Write that line as the command.")
    elif $minor and $minor < 18 then
      refuse("flannel 0.\($minor) keeps its data in etcd's API v2, and Loden has only v3. First move to flannel 0.18 or later.")
    else empty end;

# The backend of a configuration without one depends on flannel's version. The input is what the Nodes publish.
def unnamed_backend: if . == [] or any(. == "") then "udp" else .[0] end;

# The backend, in lower case. With udp and alloc the annotation of a Node is empty.
def backend_of($pod; $maps; $nodes):
  flag("kube-annotation-prefix"; "flannel.alpha.coreos.com") as $prefix
  | (if any(words[]; test("^--?kube-subnet-mgr(=(1|t|true))?$"; "i")) or flag("kube-subnet-mgr"; "") == "true"
     then text_of($pod; $maps; flag("net-config-path"; "/etc/kube-flannel/net-conf.json")) | json else null end) as $net
  | [$nodes[].metadata.annotations["\($prefix)/backend-type"] | values] as $published
  | [($net | objects | member("backend") | member("type") // ($published | unnamed_backend)),
     ($published[] | select(. != "")), ($backend | select(. != ""))]
  | map(tostring | ascii_downcase) as $all
  | ($all - BACKENDS)[0] as $other
  | if $other then
      refuse("flannel has the backend \($other), which Loden does not have. Keep flannel, or first change its backend"
        + ({ipsec: " to wireguard, which encrypts, too", "tencent-vpc": " to vxlan"}[$other] // "") + ".")
    elif $all == [] then
      refuse("its backend is not known: neither a ConfigMap nor a Node shows it. Name it, for example: --backend vxlan")
    elif $all[0] == "extension" and ($allow_extension | not) then
      refuse("its backend extension runs commands as root, and Loden's image has no other programs. Make an image that "
        + "has them (docs/backends/extension.md), and add: --image IMAGE --allow-extension")
    else $all[0] end;

# {from, to}, if the container does nothing but copy one file
def copied:
  words | select(.[0] // "" | last_part | among(["cp", "install-conf"]))
  | .[1:] | map(select(test("^-[fpva]+$") | not)) | select(length == 2) | {from: .[0], to: .[1]};

# The node's directory, if an init container only installs flannel's plugin.
def installs_plugin($pod):
  . as $container | copied | select(.from == "/flannel") | (.to | sub("/flannel$"; "")) as $to
  | $container | on_node($pod; $to) | values;

def is_list: json | member("plugins") and member("cniversion");

# {directory, file}, if an init container only installs a list of plugins from a file that the agent has, too,
# under the name that Loden uses.
def installs_conf($pod; $maps; $agent):
  . as $container | copied | select(.to | last_part == "10-flannel.conflist") | . as $copy
  | ($container | text_of($pod; $maps; $copy.from)) as $text
  | select(($text | is_list) and $text == ($agent | text_of($pod; $maps; $copy.from)))
  | $container | on_node($pod; $copy.to | sub("/[^/]*$"; "")) | values | {directory: ., file: $copy.from};

# The node's directory that some container mounts at a path like this.
def mounted($pod; $like):
  [(.initContainers[]?, .containers[]) | . as $container | .volumeMounts[]?.mountPath | clean | select(test($like))
   | . as $path | $container | on_node($pod; $path) | values]
  + [.volumes[]?.hostPath.path | values | clean | select(test($like))] | .[0];

# If only flannel's container reaches the node's CNI configuration, the entry point of its image installs it.
# This gives the file that Loden installs instead. The input is the pod.
def conf_of_entry_point($maps; $i):
  . as $pod | "/etc/kube-flannel/cni-conf.json" as $file
  | def reaches: any(.volumeMounts[]? | select(.readOnly | not) | .name as $name
      | .mountPath, ($pod.volumes[] | select(.name == $name).hostPath.path | values); clean | test("(/etc/cni|/cni/net\\.d)$"));
    select(.containers[$i] | .command == null and reaches)
  | select(any(.initContainers[]?, del(.containers[$i]).containers[]; reaches) | not)
  | if .containers[$i] | text_of($pod; $maps; $file) | is_list then $file else
      refuse("the entry point of its image seems to install the CNI configuration, and \($file) is no list of plugins. "
        + "Name such a file of the container with --cni-conf-file. If new nodes get theirs elsewhere: --cni-conf-file /dev/null")
    end;

# Gives the agent this directory of the node at this path.
def mount($i; $name; $path; $directory; $type):
  .containers[$i].volumeMounts |= (. // [] | map(select(.mountPath | clean != $path)) + [{name: $name, mountPath: $path}])
  | .volumes |= (. // [] | map(select(.name != $name)) + [{name: $name, hostPath: {path: $directory, type: $type}}]);
def mount($i; $name; $path; $directory): mount($i; $name; $path; $directory; "DirectoryOrCreate");

def default_env($variable): if any(.env[]?; .name == $variable.name) then . else .env += [$variable] end;

# The values of deploy/kube-loden.yml, which explains them.
def as_agent($file):
  .image = $image | .imagePullPolicy = "IfNotPresent" | del(.startupProbe)
  | reduce ({HEALTHZ_PORT: "8081", INSTALL_CNI: "true", PROC_SYS: "/host/proc/sys", VXLAN_GUARD_STAYS: "false",
      CNI_CONF_FILE: $file} | to_entries[] | select(.value != "/etc/kube-flannel/cni-conf.json")) as $flag
    (.; default_env({name: ("FLANNELD_" + $flag.key), value: $flag.value}))
  | default_env({name: "NODE_NAME", valueFrom: {fieldRef: {fieldPath: "spec.nodeName"}}})
  | .livenessProbe = {exec: {command: ["/loden", "alive"]}, initialDelaySeconds: 30, periodSeconds: 60, timeoutSeconds: 10}
  | .readinessProbe = {exec: {command: ["/loden", "status"]}, initialDelaySeconds: 3, periodSeconds: 20, timeoutSeconds: 10}
  | .resources = {requests: {cpu: "10m", memory: "32Mi"}, limits: {memory: "32Mi"}}
  | .securityContext = {privileged: false, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true,
      runAsUser: 0, runAsNonRoot: false, capabilities: {drop: ["ALL"], add: ["NET_ADMIN", "NET_RAW", "DAC_OVERRIDE", "BPF"]},
      seccompProfile: {type: "RuntimeDefault"}, seLinuxOptions: {type: "spc_t"}};

# Gives the pod the init container of deploy/kube-loden.yml, if its plugins are in the usual directory.
def with_second_directory($bin):
  if $bin != "/opt/cni/bin" then . else
    .volumes += [{name: "cni-parent", hostPath: {path: "/usr/lib"}}]
    | .initContainers += [{name: "add-cni-plugins", image: $image, imagePullPolicy: "IfNotPresent",
        command: ["/loden", "install-cni", "--optional", "--cni-bin-dir=/host/usr/lib/cni"],
        resources: {requests: {cpu: "10m", memory: "32Mi"}, limits: {memory: "32Mi"}},
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, runAsUser: 0, runAsNonRoot: false,
          capabilities: {drop: ["ALL"], add: ["DAC_OVERRIDE"]}, seccompProfile: {type: "RuntimeDefault"},
          seLinuxOptions: {type: "spc_t"}},
        volumeMounts: [{name: "cni-parent", mountPath: "/host/usr/lib"}]}]
  end;

# What only one backend needs. The input is the pod with Loden; $was is flannel's container.
def for_backend($type; $i; $was):
  . as $pod
  | if $type == "udp" then mount($i; "loden-tun"; "/dev/net/tun"; "/dev/net/tun"; "CharDevice")
    # The commands keep the capabilities and the memory that they had.
    elif $type == "extension" then .containers[$i] |= (. + ($was | {resources, securityContext})
      | default_env({name: "FLANNELD_ALLOW_EXTENSION", value: "true"}))
    # In flannel's image /var/run is a link to /run. Loden's has neither.
    elif $type == "wireguard" then
      (.containers[$i].env[] | select(.name == "WIREGUARD_KEY_FILE").value | strings) |= (. as $path
        | [$path, ($path | sub("^/var/run/"; "/run/"), sub("^/run/"; "/var/run/"))
           | . as $form | select($pod.containers[$i] | resolve($pod; $form))][0] // $path)
    else . end;

# From flannel's pod to {pod, type, notes}.
def switched($maps; $nodes):
  . as $pod | agent_index as $i
  | if any(.containers[]; .name == "calico-node" or (.image | test("calico[/-]node")) or (image_name | test("(^|-)calico$"))) then
      refuse("this is Canal: Calico sets up the pods and enforces their policies, and flannel only connects the nodes. "
        + "Loden does not take Calico's part, and without Calico nothing enforces the network policies. "
        + "Keep Canal, or see the alternatives in docs/install/from-flannel.md.")
    elif .hostNetwork != true then refuse("it does not have hostNetwork, so it does not make the nodes' network.")
    elif .containers[$i].lifecycle | any(.[]?; objects.exec) then
      refuse("its container has a lifecycle hook with a command, and Loden's image has no other programs. "
        + "Move that work to another container.")
    else . end
  | (.containers[$i] | with_command) as $agent
  | [(.containers[$i] | check_source), ($agent | backend_of($pod; $maps; $nodes))][0] as $type
  | ($agent | flag("subnet-file"; "/run/flannel/subnet.env") | sub("/[^/]*$"; "")) as $run
  | [.initContainers[]? | installs_conf($pod; $maps; $agent)][0] as $conf
  | [select($conf_file == "") | conf_of_entry_point($maps; $i)][0] as $guess
  | ([$conf_file | select(. != "")][0] // $conf.file // $guess // "/dev/null") as $file
  | if $conf_file == "" or $file == "/dev/null" or ($agent | text_of($pod; $maps; $file) | is_list) then . else
      refuse("--cni-conf-file: no ConfigMap gives its container a list of plugins with a cniVersion at \($file).")
    end
  | ([$bin_dir | select(. != "")] + [.initContainers[]? | installs_plugin($pod)]
      + [mounted($pod; "/cni/bin$|/lib(exec)?/cni$")])[0] as $bin
  | ([$conf_dir | select(. != "")][0] // $conf.directory // mounted($pod; "/cni/net\\.d$")) as $confs
  | .containers[$i] = ($agent | as_agent($file))
  | .initContainers |= (. // []
      | map(select([installs_plugin($pod), (select($file != "/dev/null") | installs_conf($pod; $maps; $agent))] == [])))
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
  | mount($i; "loden-run-netns"; "/host/run/netns"; "/var/run/netns") | .containers[$i].volumeMounts[-1].readOnly = true
  | for_backend($type; $i; $agent)
  | with_second_directory($bin // "/opt/cni/bin")
  | {pod: ., type: $type, notes: [
      (select($pod.containers[$i].command == null) | $agent
        | "it has no command, and Loden does not run the entry point of its image. If that adds flags, first write them "
          + "into args. On a node, `pgrep -a flanneld` shows them.",
          (select(has_flag("iface|iface-regex|iface-can-reach") | not)
            | "without --iface, Loden takes the link of the default route, and its address. See that flannel has the same"
              + ([$nodes[].metadata | {name, address: (.annotations["flannel.alpha.coreos.com/public-ip"] | values)}
                  | ": on the node \(.name) it has \(.address)"][0] // "") + "."),
          (select(has_flag("ip-masq") | not) | "without --ip-masq, Loden does not masquerade what pods send out of the cluster.")),
      (select($guess) | "only its own container reaches the CNI configuration, so the entry point seems to install it. "
        + "Loden installs \($file) as 10-flannel.conflist; --cni-conf-file names another file, or /dev/null."),
      (select($bin == null) | "it does not show where the CNI plugins are. Loden takes /opt/cni/bin; --cni-bin-dir names another."),
      (select($confs == null) | "it does not show where the CNI configuration is. Loden takes /etc/cni/net.d; --cni-conf-dir names another."),
      (select($file == "/dev/null") | "the CNI configuration comes from where it came before. Loden installs none."),
      ([.initContainers[].name] + [.containers[].name] - [$agent.name, "add-cni-plugins"] | select(. != []) | "these containers stay: \(join(", "))")]};

# flanneld deletes its WireGuard link when it is told to stop, and Kubernetes always tells it. So Loden starts beside
# it, and makes the link again at once. Two agents of Loden cannot share a node: `after` undoes that strategy.
def with_surge($set):
  $set.spec.updateStrategy as $strategy
  | if .type != "wireguard" or $strategy.type == "OnDelete" then .
    elif .pod.containers | length > 1 then
      .notes += ["with other containers in its pod, Loden cannot start beside flanneld. Each node is cut off from "
        + "the end of flanneld until Loden runs."]
    else
      # The scheduler would wait for the ports of the old pod.
      del(.pod.containers[0].ports)
      | .before = [{op: "replace", path: "/spec/updateStrategy", value: {type: "RollingUpdate", rollingUpdate: {
          maxUnavailable: 0, maxSurge: ([$strategy.rollingUpdate.maxUnavailable | select(. != 0)][0] // 1)}}},
        {op: "add", path: "/metadata/annotations/\(STRATEGY)", value: ($strategy | tojson)}]
      | .after = ($strategy | restoring)
    end;

# From a DaemonSet to {operations, after, notes}: JSON patches for before and after the rollout.
def forward($maps; $nodes):
  . as $set | .spec.template as $template | $template.spec as $pod | ($pod | agent_index) as $i
  | ($cpus / "," | unique) as $cpus
  | [$nodes[] | .metadata.labels as $labels | select($pod | fits($labels // {}; false))] as $its
  | [$its[] | select(.metadata.labels["kubernetes.io/arch"] // $cpus[0] | among($cpus) | not)][0].metadata as $odd
  | [$daemons | group_by(.node)[] | select(any(.id == ($set | id)))[] | select(.id != ($set | id))][0] as $second
  | if $pod.containers[$i] | is_loden then
      refuse("Loden's own manifest or chart has made it. Upgrade with that.")
    elif any($cpus[] as $cpu | $pod | may_run_on($cpu); .) | not then
      {notes: ["stays as it is: it runs on other systems than Linux on \($cpus | join(" or "))."]}
    elif $odd then
      refuse("the node \($odd.name) has the architecture \($odd.labels["kubernetes.io/arch"]), and the image is for "
        + "\($cpus | join(" and ")). Make an image for it (./dev image --arch) and use its make-patch.sh, or give such nodes a DaemonSet of their own.")
    else
      if $pod.containers[$i] | is_patched then
        {operations: [{op: "replace", path: "/spec/template/spec/containers/\($i)/image", value: $image},
           ($pod.initContainers // [] | map(.name) | index("add-cni-plugins") | values
            | {op: "replace", path: "/spec/template/spec/initContainers/\(.)/image", value: $image})],
         notes: ["has Loden already, and gets the new image."]}
      elif $second then
        refuse("the node \($second.node) also has a pod of \($second.id), and this script cannot set up two networks on a node. "
          + "If one of the two DaemonSets is left from an older flannel, delete it first. Otherwise keep flannel.")
      else $pod | switched($maps; $its) | with_surge($set)
        | {notes, after, operations: [{op: "replace", path: "/spec/template/spec", value: .pod},
            (select($set.metadata.annotations == null) | {op: "add", path: "/metadata/annotations", value: {}}),
            {op: "add", path: "/metadata/annotations/\(SAVED)", value: ($template | tojson)}, .before[]?]}
      end
      | .operations += [{op: "add", path: "/spec/template/metadata/labels/loden-part", value: "agent"},
          {op: "add", path: "/spec/template/metadata/annotations",
           value: ({"kubectl.kubernetes.io/default-container": $pod.containers[$i].name} + $template.metadata.annotations)}]
      # A Node lists only its largest images, so this proves nothing.
      | .notes += [select($image | startswith("localhost/")) | $its[] | select(any(.status.images[]?.names[]?; . == $image) | not)
          | "nodes cannot pull \($image), and the node \(.metadata.name) does not list it. See that each node has it: "
            + "docs/install/image.md"][:1]
      | .notes += [$set.metadata | (.labels["app.kubernetes.io/managed-by"], (.annotations // {} | keys[]
          | select(test("^(config.k8s.io/owning-inventory|argocd.argoproj.io/)")) | "Another program"))
          | values | "\(.) manages it, and may put flannel back. Change it there, too."][:1]
    end;

# Does the configuration derive IPv6 subnets? The input is the pod.
def derives_ipv6($maps):
  . as $pod | .containers[agent_index // 0]
  | text_of($pod; $maps; flag("net-config-path"; "/etc/kube-flannel/net-conf.json")) | json
  | member("lodenipv6fromipv4") == true;

def backward($maps):
  def runs_flannel: .spec | agent_index as $i | $i and (.containers[$i] | is_patched or is_loden | not);
  if .spec.template | runs_flannel then {notes: ["stays as it is: it runs flannel."]} else
    [.metadata.annotations | (.[SAVED] | json), (.["kubectl.kubernetes.io/last-applied-configuration"] | json.spec.template)
     | objects | select(runs_flannel)][0] as $template
    | if $template == null then
        refuse("flannel's pod template was not saved in it. Use kubectl rollout undo, or kubectl replace with flannel's DaemonSet.")
      elif $template.spec | derives_ipv6($maps) then
        refuse("net-conf.json has LodenIPv6FromIPv4, and flanneld does not start on a Node without an IPv6 podCIDR. "
          + "First remove IPv6: docs/add-ipv6.md")
      else . end
    | {notes: [], operations: [{op: "replace", path: "/spec/template", value: $template},
        (select(.metadata.annotations[SAVED]) | {op: "remove", path: "/metadata/annotations/\(SAVED)"})]}
  end;

# Gives a role to the ServiceAccount that is its input.
def binding($kind; $role; $metadata):
  {kind: "\($kind)Binding", metadata: ($metadata + {name: "\($role):\(.namespace):\(.name)"}), subjects: [.],
   roleRef: {apiGroup: "rbac.authorization.k8s.io", kind: $kind, name: $role}};

# deploy/kube-loden.yml explains each RBAC permission. Those of flannel stay.
def rights:
  {apiVersion: "v1", kind: "List", items: (
    [{kind: "ClusterRole", metadata: {name: "loden"}, rules: [
      {apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch"]},
      {apiGroups: [""], resources: ["nodes/status"], verbs: ["patch"]},
      {apiGroups: [""], resources: ["pods", "services"], verbs: ["get", "list"]},
      {apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["list"]},
      {apiGroups: ["policy.networking.k8s.io"], resources: ["clusternetworkpolicies"], verbs: ["list", "watch"]},
      {apiGroups: ["policy.networking.k8s.io"], resources: ["adminnetworkpolicies", "baselineadminnetworkpolicies"],
       verbs: ["list"]},
      {apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs: ["list", "watch"]},
      {apiGroups: [""], resources: ["pods", "namespaces"], verbs: ["list", "watch"]}]},
     {kind: "Role", metadata: {name: "loden-events", namespace: "default"},
      rules: [{apiGroups: [""], resources: ["events"], verbs: ["create", "patch"]}]}]
    + (map({kind: "Role", metadata: {name: "loden-rollback", namespace},
        rules: [{apiGroups: ["apps"], resources: ["daemonsets"], verbs: ["get"]}]}) | unique)
    + map(binding("ClusterRole"; "loden"; {}), binding("Role"; "loden-events"; {namespace: "default"}),
        binding("Role"; "loden-rollback"; {namespace}))
    | map({apiVersion: "rbac.authorization.k8s.io/v1"} + . | .metadata.labels = {"k8s-app": "flannel"}))};

($maps | map(.items[]) | group_by(.metadata.namespace)
  | map({key: .[0].metadata.namespace, value: (map({key: .metadata.name, value: .data}) | from_entries)}) | from_entries) as $maps
| map(. as $set | .spec.template.spec.serviceAccountName as $account
  | [try (if $back then backward($maps[.metadata.namespace]) else forward($maps[.metadata.namespace]; $nodes[0].items) end)
    catch (objects // {refused: "its shape is not understood: \(.)"})][0]
  | . + ($set | {id: id, namespace: .metadata.namespace, name: .metadata.name,
      rolls: (.spec.updateStrategy.type != "OnDelete")})
  | if .operations == null then . else
      # An earlier run was stopped before its end.
      .operations += ($set.metadata.annotations[STRATEGY] | json | if . then restoring else [] end)
      # The patch fails if somebody has changed the DaemonSet since it was read.
      | .operations |= [{op: "test", path: "/metadata/uid", value: $set.metadata.uid},
        {op: "test", path: "/metadata/generation", value: $set.metadata.generation}] + .
      # All pods of a namespace share the ServiceAccount "default".
      | if $back then . elif ($account // "default") == "default" then
          .notes += ["it has no ServiceAccount of its own, so it gets no RBAC permissions. "
            + "Events and names in loden why may be missing."]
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

# ask FILE FILTER [OPTION…]: what jq makes of the file, with the functions of read.jq
ask() {
	file=$work/$1 filter=$2
	shift 2
	jq -r "$@" "$(cat "$work/read.jq") $filter" "$file"
}

get all daemonsets --all-namespaces
get nodes nodes
ask all '[.items[] | select(.spec.template.spec | agent_index)]' >"$work/flannels"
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
cat "$work/read.jq" "$work/patch.jq" >"$work/plan.jq"
jq --slurpfile maps "$work/maps" --slurpfile nodes "$work/nodes" --argjson back "$back" --arg image "$image" \
	--argjson allow_extension $allow_extension \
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
