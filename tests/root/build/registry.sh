# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# The helpers of lib.sh, a real registry on the loopback interface, and Helm.
. "$(dirname "$0")/lib.sh"

HELM=$(realpath -m "${LODEN_PEERS:-build/peers}/helm")

# registry_start: sets $registry to its host and port. It ends with the test.
registry_start() {
	registry=127.0.0.1:$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
	cat >"$TMPDIR/registry.yml" <<-END
		version: 0.1
		storage: {filesystem: {rootdirectory: $TMPDIR/registry}}
		http: {addr: "$registry"}
	END
	docker-registry serve "$TMPDIR/registry.yml" >"$TMPDIR/registry.log" 2>&1 &
	registry_pid_=$!
	trap 'kill $registry_pid_' EXIT
	trap 'exit 130' INT TERM HUP
	until grep -qs 'listening on' "$TMPDIR/registry.log"; do
		kill -0 $registry_pid_ || fail "the registry has ended: $(cat "$TMPDIR/registry.log")"
		sleep 0.1
	done
}

helm() {
	HOME=$TMPDIR "$HELM" "$@"
}
