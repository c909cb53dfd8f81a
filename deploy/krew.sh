#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Packs kubectl's plugin for `./dev release`, and writes the manifest by which krew installs it.
#
#	deploy/krew.sh FOLDER VERSION [REPOSITORY]
#
# FOLDER has the plugin, from deploy/manifests.sh.
# REPOSITORY is the address of a repository on GitHub, whose release will have the archive. Without it the manifest
# works only with krew's --archive.
set -eu
out=$1 version=$2 repository=${3:-https://example.invalid/loden}
here=$(cd "$(dirname "$0")" && pwd)
archive=kubectl-loden-$version.tar.gz

tar -c --format=ustar --mtime=@0 --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX \
	-C "$out" kubectl-loden kubectl_complete-loden -C "$here/.." LICENSE | gzip -9n >"$out/$archive"
cat >"$out/krew-loden.yaml" <<END
# SPDX-License-Identifier: Apache-2.0
# kubectl krew install --manifest=krew-loden.yaml --archive=$archive
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: loden
spec:
  version: v$version
  homepage: $repository
  shortDescription: Find out what is wrong with Loden's pod network
  description: |
    Shows the pod network of the whole cluster on one screen, follows a packet
    between two pods, and names the cause of a fault and its remedy.
  caveats: |
    For shell completion, copy kubectl_complete-loden from
    ~/.krew/store/loden/v$version to a directory in your PATH.
  platforms:
  - selector:
      matchExpressions:
      - {key: os, operator: In, values: [darwin, linux]}
    uri: $repository/releases/download/v$version/$archive
    sha256: $(sha256sum <"$out/$archive" | cut -d ' ' -f 1)
    bin: kubectl-loden
END
