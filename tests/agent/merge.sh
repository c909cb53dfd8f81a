#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `loden cluster merge` decides only by tags, and leaves the text of older agents unchanged.
. "$(dirname "$0")/../netns/lib.sh"

merge() { printf '%s\n' "$@" @end | "$BUILD/loden" cluster merge; }

want_eq 'equal keys are one finding, the worst comes first, and untagged text stays' '
==== node old
RISK: as it is
second
  on      b

first
  on      a, b
  seen    1

a, b: fine
The commands are for a root shell on the node.
To preview the automatic fix: kubectl loden doctor b --fix' "$(merge '@node a' '@item 4 key 1 fixable' first '  seen    1' \
	'@item 6' '' fine '@node old' 'RISK: as it is' '@node b' '@item 1 key 2 commands fixable' second \
	'@item 4 key 1' first '  seen    2' '@item 6' fine '@future tag')"
want_eq 'after a success, why shows no risk' report "$(merge report '@faults 2' '@node a' '@item 4' risk '@item 6' fine)"
want_match 'but a fault' '^fault$' "$(merge report '@faults 2' '@node a' '@item 2' fault)"
want_match 'after a failure, it names the checked nodes' 'no fault on a, b\.$' \
	"$(merge '@faults 3' '@node a' '@item 6' one '@node b' '@item 6' other)"
want_eq 'a flow is shown once for each verdict, with the larger count' 'x y 80/tcp 0 DENIED ingress: p x y 80/tcp 7 open -' \
	"$(merge '@node a' '@flow x y 80/tcp 2 open -' '@node b' '@flow x y 80/tcp 7 open -' \
		'@flow x y 80/tcp 0 DENIED ingress: p' | sed 1d | xargs)"
want_exit 'malformed tags' 0 merge @ @item '@item ' '@item 99' x '@item 1' '@flow ' '@flow ? x' '@faults x'
want_exit 'truncated input' 3 "$BUILD/loden" cluster merge </dev/null
