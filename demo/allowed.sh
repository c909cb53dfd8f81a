#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Succeeds if this user can run the demo: as root, or in a user namespace. Otherwise it says what to do.
set -eu
[ "$(id -u)" != 0 ] || exit 0

# AppArmor may allow the user namespace itself, and deny its capabilities. So this also uses one.
refusal=$(unshare --user --map-root-user --net --mount --pid --fork --mount-proc true 2>&1) || {
	echo "This system does not allow user namespaces ($refusal)."
	echo 'The demo then needs root: sudo ./dev demo'
	exit 2
} >&2
