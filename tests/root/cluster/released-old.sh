#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# This version starts from the files that the releases 0.1.0 to 0.6.0 have saved: released.sh with those releases.
# seldom: it builds old releases
# timeout: 1440
"$(dirname "$0")/released.sh" 360f85c2 21b3fc63 b8396331 || exit
exec "$(dirname "$0")/released.sh" 32796390 b375b4a 0fb26e20
