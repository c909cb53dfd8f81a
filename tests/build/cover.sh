#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The tests that need no root cover enough of core and wire.
# timeout: 3600
set -eu

./dev cover
