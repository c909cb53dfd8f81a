#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# released.sh with the releases 0.2.0, 0.1.0 and 0.3.0.
# seldom: it builds old releases
# timeout: 480
exec "$(dirname "$0")/released.sh" 32796390 b375b4a 0fb26e20
