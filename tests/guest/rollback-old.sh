#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# rollback.sh with release 0.4.0, and with 0.3.0, which keeps pod traffic encrypted in another way.
# seldom: it repeats guest/rollback
# timeout: 4800
"$(dirname "$0")/rollback.sh" b8396331 || exit
exec "$(dirname "$0")/rollback.sh" 0fb26e20
