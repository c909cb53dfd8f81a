#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs the fault generator (README.md) with the options of faults.py. RELEASE=COMMIT tests that release.
if [ -z "${SOAK_RESULTS:-}" ]; then
	[ -z "${RELEASE:-}" ] || "$(dirname "$0")/../peers/build-released.sh" "$RELEASE" || exit
	SOAK_RESULTS=$(mktemp) || exit
	export SOAK_RESULTS
	trap 'rm "$SOAK_RESULTS"' EXIT
	while :; do
		sh "$0" "$@"
		code=$?
		[ $code = 3 ] || exit $code # faults.py asks for a new cluster
	done
fi
. "$(dirname "$0")/../kube/kubelet.sh"
. "$(dirname "$0")/stock.sh"

stock_up "${RELEASE:-}"
# The last lines of the logs say nothing about a fault of an hour ago.
# shellcheck disable=SC2317 # the exit trap calls it
[ -n "${KEEP:-}" ] || failed_() { :; }
stock_python faults.py "$@"
