#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# released.sh with release 0.4.0.
# seldom: it builds an old release
# timeout: 600
exec "$(dirname "$0")/released.sh" b8396331
