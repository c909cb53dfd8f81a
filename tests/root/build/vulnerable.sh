#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# deploy/vulnerable.sh finds a library of the real SBOM in invented data of Debian's security tracker.
. "$(dirname "$0")/lib.sh"
command -v debsecan >/dev/null || skip 'debsecan is not installed'

sbom=$BUILD/sbom.spdx.json
version=$(jq -r '.packages[] | select(.name == "openssl").versionInfo' "$sbom")
export DEBSECAN_SOURCE="file://$TMPDIR"

# tracker FLAGS VERSION: has one vulnerability of OpenSSL, which that version fixes. F: the suite has the fix.
tracker() {
	printf 'VERSION 1\nCVE-2000-0001,,invented\n\nopenssl,0,%s,%s,\n\n' "$1" "$2" | python3 -c \
		'import sys, zlib; sys.stdout.buffer.write(zlib.compress(sys.stdin.buffer.read()))' >"$TMPDIR/trixie"
}
# scan SBOM: prints the vulnerabilities, and the exit code
scan() {
	code=0
	deploy/vulnerable.sh trixie "$1" >"$TMPDIR/said" || code=$?
	echo "$code" | cat "$TMPDIR/said" - | cut -d ' ' -f 1,2 | xargs
}

same 'without data' 2 "$(scan "$sbom")"
tracker 'SH F' "$version"
same 'a library that has the fix' 0 "$(scan "$sbom")"
tracker 'SH F' "$version+1"
same 'one that lacks it' 'CVE-2000-0001 openssl 1' "$(scan "$sbom")"
tracker 'SH  ' ''
same 'a vulnerability without a fix' 'CVE-2000-0001 openssl 0' "$(scan "$sbom")"
jq '.packages[1].versionInfo = "NOASSERTION"' "$sbom" >"$TMPDIR/partial"
same 'a library without a version' 2 "$(scan "$TMPDIR/partial")"
