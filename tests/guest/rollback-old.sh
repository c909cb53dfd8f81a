#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# rollback.sh with release 0.3.0, which keeps pod traffic encrypted in another way.
# seldom: it repeats guest/rollback
# timeout: 2400
exec "$(dirname "$0")/rollback.sh" 0fb26e20
