#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Every new connection gets a verdict, whatever conntrack has stored for its addresses and ports. verdicts.py describes
# the property. CI runs a few seeds; `./dev soak reuse --count=200` runs more. RELEASE=COMMIT tests that release.
# timeout: 400
if [ -n "${RELEASE:-}" ] && [ -z "${LODEN_SANDBOX:-}" ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" "$RELEASE" || exit
	BUILD=$(dirname "$0")/../../../build/released/$RELEASE/build
fi
. "$(dirname "$0")/../kube/policies.sh"

policy_cluster
namespace shop ''
for i in a b; do kube_agent_start $i --ip-masq --fast-path --fast-path-packets=4; done
for i in a b; do wait_for 20 "$i is ready" settled $i; done
for i in a1 b2; do pod shop $i '"app":"web"'; done
pod shop b1 '"app":"db"'
reaches 'control: the clients reach the server' a1 b1:80
[ $# -gt 0 ] || set -- --seed=1 --count=8
T=$T PYTHONPATH=$ROOT/tests/root/fast:$ROOT/tests/root/policy python3 -B "$ROOT/tests/root/policy/verdicts.py" \
	"$KUBE_HOST" "$C" "$@" || fail 'a connection has got the wrong verdict'
