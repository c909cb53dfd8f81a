#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# dpkg runs this after the package is removed. Other files in /etc/loden, such as keys, are the user's.
set -e

[ "$1" = purge ] || exit 0
rm -rf /var/lib/loden /etc/loden/loden.conf
rmdir /etc/loden 2>/dev/null || :
