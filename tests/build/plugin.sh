#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# ./dev plugin builds the kubectl plugin for this Linux, and installs it with its completion. deploy/kubectl-loden
# starts the newest program of its clone.
# timeout: 1800
. "$(dirname "$0")/lib.sh"

for wrong in plan9-amd64 windows-arm64 linux 'linux-amd64 darwin-arm64'; do
	# shellcheck disable=SC2086 # a list
	exits 2 ./dev plugin $wrong
	says 'one of linux-amd64'
done

echo '--- the installation'
bin=$TMPDIR/user/.local/bin
mkdir -p "$bin" "$TMPDIR/old"
# dev_plugin_exits CODE PATH [VARIABLE=VALUE]
dev_plugin_exits() {
	exits "$1" env HOME="$TMPDIR/user" PATH="$2" LODEN_OUTPUT="$TMPDIR/out" ${3:+"$3"} ./dev plugin
}
dev_plugin_exits 0 "$bin:$PATH"
says 'Now run: kubectl loden status'
exits 0 file -b "$bin/kubectl-loden"
says 'static-pie linked'
tests/kubectl/run.py --plugin "$bin/kubectl-loden" --kubectl "$BUILD/tests/kubectl/kubectl" tests/kubectl/healthy.txt
exits 0 env PATH="$bin" kubectl_complete-loden sta
says status
dev_plugin_exits 0 "$(path_without 'kubectl*')" LODEN_BIN="$TMPDIR/new/bin"
says "Add $TMPDIR/new/bin to your PATH"
cp /bin/true "$TMPDIR/old/kubectl-loden"
dev_plugin_exits 2 "$TMPDIR/old:$bin:$PATH"
says "kubectl finds $TMPDIR/old/kubectl-loden first"

echo '--- the launcher'
clone=$TMPDIR/'a clone'
mkdir -p "$clone/deploy" "$clone/build/manifests" "$clone/build/plugin"
cp deploy/kubectl-loden "$clone/deploy"
ln -s "$clone/deploy/kubectl-loden" "$TMPDIR/link"
exits 2 "$clone/deploy/kubectl-loden" version
says './dev plugin'
year=2020
for folder in build/manifests build/plugin build build/manifests; do
	printf '#!/bin/sh\necho "%s: $*"\n' $folder >"$clone/$folder/kubectl-loden"
	chmod +x "$clone/$folder/kubectl-loden"
	touch -d "$((year += 1))-01-01" "$clone/$folder/kubectl-loden"
	same 'without other programs' "$folder: version" "$(env PATH="$clone/deploy" kubectl-loden version)"
	same 'through a link' "$folder: version" "$("$TMPDIR/link" version)"
done
