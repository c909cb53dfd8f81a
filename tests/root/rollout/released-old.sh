#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# This version starts from the policies that the releases 0.4.0 to 0.6.0 have saved: released.sh with those releases.
# seldom: it builds old releases
# timeout: 1200
"$(dirname "$0")/released.sh" 360f85c2 || exit
"$(dirname "$0")/released.sh" 21b3fc63 || exit
exec "$(dirname "$0")/released.sh" b8396331
