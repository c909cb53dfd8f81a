# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# The networks `cilium` and `cilium-tuned` of traffic.sh: the real agent, operator and CNI plugin, with the chart's
# ConfigMap. They run without containers, behind tests/tools/cilium-guard.sh. A run can have only one of the two.
CILIUM=$LODEN_PEERS/cilium

# The recommendation of Cilium's tuning guide, for IPv4. netkit is added if the kernel has it.
CILIUM_TUNING='routingMode=native autoDirectNodeRoutes=true ipv4NativeRoutingCIDR=10.0.0.0/8 bpf.masquerade=true
	bpf.distributedLRU.enabled=true bpf.mapDynamicSizeRatio=0.08 enableIPv4BIGTCP=true kubeProxyReplacement=true
	bpfClockProbe=true'

cilium_configure_() { # KIND
	values_='envoy.enabled=false l7Proxy=false hubble.tls.enabled=false cni.customConf=true'
	if [ "$1" = cilium-tuned ]; then
		values_="$values_ $CILIUM_TUNING"
		! quiet unshare --net ip link add type netkit || values_="$values_ bpf.datapathMode=netkit"
	fi
	mkdir -p "$T/cilium/config" "$T/cilium/real"
	helm -n kube-system template cilium "$CILIUM/cilium" -s templates/cilium-configmap.yaml \
		--set "$(echo "$values_" | xargs | tr ' ' ,)" >"$T/cilium/config.yml"
	quiet kubectl apply -f "$T/cilium/config.yml"
	yaml "$T/cilium/config.yml" | jq -r '.data + {procfs: "/proc"} | to_entries[] | "\(.key) \(.value // "")"' |
		while read -r key_ value_; do printf %s "$value_" >"$T/cilium/config/$key_"; done
	for program_ in daemon:agent operator:operator-generic; do
		ln -s "$CILIUM/${program_%:*}" "$T/cilium/real/cilium-${program_#*:}"
		install "$ROOT/tests/tools/cilium-guard.sh" "$T/cilium/cilium-${program_#*:}"
	done
	ln -s "$CILIUM/responder" "$T/cilium/cilium-health-responder"
	ln -s "$(command -v clang-19)" "$T/cilium/clang"
}

# cilium_confine_ NODE: makes the kernel's sysctls read-only, and gives it a cgroup of its own
cilium_confine_() {
	# shellcheck disable=SC2016 # expanded by the inner shell
	on "$1" sh -ec 'for part in kernel vm fs; do mount --bind -o ro /proc/sys/$part /proc/sys/$part; done
		mkdir -p /run/cilium/cgroupv2 /run/cgroups /var/lib/cilium
		cp -r "$1/bpf" /var/lib/cilium
		mount -t bpf bpf /sys/fs/bpf
		mount -t cgroup2 cgroup2 /run/cgroups
		mkdir -p "/run/cgroups/$2"
		mount --bind "/run/cgroups/$2" /run/cilium/cgroupv2
		umount /run/cgroups' confine "$CILIUM" "$CILIUM_CGROUP/$1"
}

cilium_run_() { # NODE NAME PROGRAM
	# shellcheck disable=SC2016 # expanded by the inner shell
	on_bg "$1" "$2" env PATH="$T/cilium:$PATH" K8S_NODE_NAME="$1" CILIUM_K8S_NAMESPACE=kube-system \
		sh -ec 'echo 0 >/run/cilium/cgroupv2/cgroup.procs; exec "$@"' run \
		"$3" --config-dir="$T/cilium/config" --k8s-kubeconfig-path="$KUBE_CONF/admin.conf"
}

# The kernel removes everything of the sandbox except cgroups.
cilium_ended_() {
	mount -t cgroup2 cgroup2 "$T/cilium/real"
	group_=$T/cilium/real/$CILIUM_CGROUP
	if [ -d "$group_" ]; then
		echo 1 >"$group_/cgroup.kill"
		until grep -qx 'populated 0' "$group_/cgroup.events"; do sleep 0.1; done
		find "$group_" -depth -type d -exec rmdir {} +
	fi
	ended_ "$1"
}

cilium_start() { # KIND NODE:LAST_BYTE…
	CILIUM_CGROUP=loden-bench-$(cat /proc/sys/kernel/random/uuid)
	cilium_configure_ "$1"
	trap 'cilium_ended_ $?' EXIT
	shift
	for node_; do
		quiet kubectl patch node "${node_%:*}" --subresource=status \
			-p "{\"status\":{\"addresses\":[{\"type\":\"InternalIP\",\"address\":\"192.168.77.${node_#*:}\"}]}}"
		"$ROOT/tests/support/netns/big_tcp.py" "sw-${node_%:*}" 262144 # the switch is only a wire
		cilium_confine_ "${node_%:*}"
		cilium_run_ "${node_%:*}" "cilium-${node_%:*}" cilium-agent
	done
	cilium_run_ "${1%:*}" cilium-operator cilium-operator-generic
	for node_; do
		wait_for 600 "Cilium is ready on ${node_%:*}" on "${node_%:*}" curl -sf http://127.0.0.1:9879/healthz
	done
	mkdir "$T/cilium/cni"
	ln -s "$CILIUM/cilium-cni" "$T/cilium/cni/flannel" # the name that pod_add calls
}
