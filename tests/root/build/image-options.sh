#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# ./dev image refuses nonsense before it builds. Its manifests have the network that was asked for, or that of
# their distribution, and it builds no tests. The kubectl plugin beside them knows the image's architectures.
# timeout: 1800
set -eu

fail() {
	echo "FAIL: $*"
	exit 1
}

# refuses TEXT OPTION…
refuses() {
	text=$1 code=0
	shift
	said=$(LODEN_OUTPUT=$TMPDIR/out ./dev image "$@" 2>&1) || code=$?
	case $code$said in
	*'+ '*) fail "$*: something ran: $said" ;;
	2*"$text"*) ;;
	*) fail "$*: wanted exit 2 and: $text; was exit $code and: $said" ;;
	esac
}
for network in 10.244.0.0 10.244.0/16 10.256.0.0/16 010.244.0.0/16 10.244.0.0/33 '10.244.0.0/16,' 0.0.0.0/0 \
	fd00:::/48 fd00:1/48 fd00::1::/48 fd000::/48 fg00::/48 fd00:1:2:3:4:5:6:7::/48 '10.0.0.0/8|x'; do
	refuses 'is no network' --network "$network"
done
refuses 'too small' --network 10.244.0.0/29
refuses 'not the first address' --network=10.244.1.0/16
refuses 'not the first address' --network fd00:10:244::/32
refuses reserved --network 127.0.0.0/8
refuses reserved --network fe80::/48
refuses 'two networks of IPv4' --network 10.1.0.0/16,10.2.0.0/16
for name in loden me/loden https://registry.example/loden registry.example/Loden registry.example:5000 \
	'registry.example/a|b' registry.example/loden@sha256:00; do
	refuses "the registry's host" --push "$name"
done
refuses 'two networks of IPv4' --network 10.1.0.0/16 --network=10.2.0.0/16
refuses 'given twice' --push a.example/loden --push b.example/loden
refuses 'needs a value' --push
refuses '--arch s390x' --arch amd64,s390x
refuses '--arch arm/v6' --arch arm/v6
refuses 'needs a value' --arch ,
refuses 'no option --netwrok' --netwrok 10.1.0.0/16

# networks FILE: its net-conf.json, without what never changes
networks() {
	python3 -c 'import json, sys, yaml
net = next(json.loads(d["data"]["net-conf.json"]) for d in yaml.safe_load_all(open(sys.argv[1])) if "data" in d)
del net["EnableNFTables"]
net.update(net.pop("Backend"))
print(*net.values())' "$1"
}
while IFS='|' read -r given file wanted; do
	deploy/manifests.sh "$TMPDIR/made" localhost/loden:1 amd64 "$([ -z "$given" ] || deploy/network.sh "$given")"
	was=$(networks "$TMPDIR/made/$file.yml")
	[ "$was" = "$wanted" ] || fail "--network $given: $file.yml has $was, wanted: $wanted"
done <<'END'
|kubeadm|10.244.0.0/16 vxlan
|rke2|10.42.0.0/16 vxlan
172.20.0.0/14|talos|172.20.0.0/14 vxlan 4789
2001:DB8:42::/56, 10.42.0.0/16|k3s|10.42.0.0/16 True 2001:db8:42::/56 vxlan
fd00:1::/48|microk8s|False True fd00:1::/48 vxlan
END
tar -x -O -f "$TMPDIR/made/loden-chart.tgz" loden/values.yaml | grep -q '^podCidrv6: "fd00:1::/48"' ||
	fail 'the chart has another network'
! grep -l '^kind: ConfigMap' "$TMPDIR"/made/*-upgrade.yml || fail 'these would replace the configuration'
for file in debian debian-upgrade debian-remove; do
	grep -Eq '(path: |-dir=)/usr/lib/cni' "$TMPDIR/made/$file.yml" || fail "$file.yml has other directories than Debian"
done

deploy/manifests.sh "$TMPDIR/made" localhost/loden:1 arm64,armv7
grep -q '^cpus=arm64,arm ' "$TMPDIR/made/make-patch.sh" || fail "make-patch.sh does not have the image's architectures"

# ninja is asked which commands the targets of ./dev image need.
LODEN_OUTPUT=$TMPDIR/out ./dev image --arch "$(dpkg --print-architecture)" --network 10.8.0.0/16 --network fd00:8::/48 \
	>"$TMPDIR/log" 2>&1 || fail "$(cat "$TMPDIR/log")"
was=$(networks "$TMPDIR/out/manifests/k0s.yml")
[ "$was" = '10.8.0.0/16 True fd00:8::/48 vxlan' ] || fail "--network twice: $was"
grep -qF "notin ($(dpkg --print-architecture))" "$TMPDIR/out/manifests/kubectl-loden" ||
	fail "the plugin does not have the image's architectures"
targets=$(sed -n 's/^+ ninja -C build //p' "$TMPDIR/log")
# shellcheck disable=SC2086 # a list
ninja -C build -t commands $targets >"$TMPDIR/commands"
! grep -m 1 -e '-o tests/' "$TMPDIR/commands" || fail 'the image needs no tests'
! grep 'ninja -C build/arm64' "$TMPDIR/log" || fail 'nor another processor'
