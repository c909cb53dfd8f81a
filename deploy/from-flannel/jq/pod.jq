# SPDX-License-Identifier: Apache-2.0
# Puts Loden into a pod template, or refuses it. It needs manifest.jq and read.jq.

def refuse($why): error({refused: $why});

def FLAGS: "allow-extension audit-interval bridge canary-node-label cni-bin-dir cni-conf-dir cni-conf-file cni-replace
  etcd-cafile etcd-certfile etcd-endpoints etcd-keyfile etcd-lease-ttl etcd-password etcd-password-file etcd-prefix
  etcd-username extension-timeout fast-path fast-path-external fast-path-packets healthz-details healthz-ip
  healthz-port help iface iface-can-reach iface-regex install-cni instance ip-blackhole-route ip-masq
  ip-masq-fully-random-disable iptables-forward-rules iptables-resync ipv6-masq kube-annotation-prefix kube-api-url
  kube-subnet-mgr kubeconfig-file log_backtrace_at net-config-path network-policy no-masq probe probe-address
  probe-name proc-sys public-ip public-ipv6 run-dir sandbox set-node-network-unavailable shortcut spread-threshold
  state-dir subnet-file subnet-lease-renew-margin v version vmodule vxlan-guard vxlan-guard-stays vxlan-source-ports" | [splits("\\s+")];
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

# Replaces the item with this name in a list, or appends it.
def put($item): (. // []) | .[map(.name) | index($item.name) // length] = $item;

# Gives the agent this directory of the node at this path.
def mount($i; $name; $path; $directory; $type):
  .containers[$i].volumeMounts |= (. // [] | map(select(.mountPath | clean != $path)) + [{name: $name, mountPath: $path}])
  | .volumes |= put({name: $name, hostPath: {path: $directory, type: $type}});
def mount($i; $name; $path; $directory): mount($i; $name; $path; $directory; "DirectoryOrCreate");

def default_env($variable): if any(.env[]?; .name == $variable.name) then . else .env += [$variable] end;

# Sets the fields of the agent's container that Loden owns. Variables, resources and added capabilities are the user's.
def as_agent:
  (.securityContext.capabilities.add // []) as $capabilities
  | .image = $image | .imagePullPolicy //= AGENT.imagePullPolicy
  # Earlier patches have set this, which removes the port guard at each stop of the agent.
  | del(.env[]? | select(. == {name: "FLANNELD_VXLAN_GUARD_STAYS", value: "false"}))
  | reduce AGENT.env[] as $variable (.; default_env($variable))
  | . + (AGENT | {livenessProbe, readinessProbe})
  # The commands of the backend extension keep the capabilities and the memory that they had.
  | if flag("allow-extension"; "") == "true" then . else
      .resources //= AGENT.resources
      | .securityContext = (AGENT.securityContext | .capabilities.add |= . + ($capabilities - .))
    end;

# Gives the agent each mount of the manifest at whose path it has none.
def with_mounts($i):
  reduce AGENT.volumeMounts[] as $mount (.;
    if any(.containers[$i].volumeMounts[]?; .mountPath | clean == $mount.mountPath) then . else
      {name: "loden-\($mount.name | rtrimstr("-loden"))"} as $named
      | .containers[$i].volumeMounts += [$mount + $named] | .volumes |= put(VOLUMES[$mount.name] + $named)
    end);

# Gives the pod the manifest's init container, if its plugins are in the usual directory or it has an older one.
def with_second_directory($i):
  . as $pod | (.containers[$i] | on_node($pod; "/opt/cni/bin")) as $bin
  | if $bin != "/opt/cni/bin" and all(.initContainers[]?; .name != INSTALLER.name) then . else
      .initContainers |= put(INSTALLER + {image: $image})
      | .volumes += [VOLUMES[([INSTALLER.volumeMounts[].name] - [.volumes[].name])[]]]
    end;

# Sets all that Loden owns in a pod. It is the last step of a migration, and the whole of an upgrade.
def with_loden($i): .containers[$i] |= as_agent | with_mounts($i) | with_second_directory($i);

# What only one backend needs. The input is the pod; $was is flannel's container.
def for_backend($type; $i; $was):
  . as $pod
  | if $type == "udp" then mount($i; "loden-tun"; "/dev/net/tun"; "/dev/net/tun"; "CharDevice")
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
  | .containers[$i] = ($agent | del(.imagePullPolicy, .startupProbe, .resources, .securityContext)
      | if $file == "/etc/kube-flannel/cni-conf.json" then . else default_env({name: "FLANNELD_CNI_CONF_FILE", value: $file}) end)
  | .initContainers |= (. // []
      | map(select([installs_plugin($pod), (select($file != "/dev/null") | installs_conf($pod; $maps; $agent))] == [])))
  # In flannel's image /var/run is a link to /run. Loden's has neither.
  | if $agent | resolve($pod; $run) then . else
      mount($i; "loden-subnet"; $run; ($agent | on_node($pod; "/var" + $run))
        // refuse("no volume has \($run), so it is not known how the CNI plugins get subnet.env. Mount that directory of the node."))
    end
  | mount($i; "loden-cni-bin"; "/opt/cni/bin"; $bin // "/opt/cni/bin")
  | mount($i; "loden-cni-conf"; "/etc/cni/net.d"; $confs // "/etc/cni/net.d")
  | for_backend($type; $i; $agent)
  | with_loden($i)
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
      ([.initContainers[].name] + [.containers[].name] - [$agent.name, INSTALLER.name] | select(. != []) | "these containers stay: \(join(", "))")]};
