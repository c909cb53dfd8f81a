#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Wraps a packed chart as `helm push` does, into an OCI layout that skopeo can push, because Debian has no Helm.
# It prints NAME:VERSION, under which Helm looks for the chart. The result has the same bytes each time.
#
#	deploy/release/chart.sh ARCHIVE LAYOUT [SOURCE]
#
# SOURCE is the address of the repository.
set -eu
archive=$1 layout=$2 source=${3:-}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# blob FILE MEDIA_TYPE: adds it to the layout, and prints its descriptor
blob() {
	sum=$(sha256sum <"$1" | cut -d ' ' -f 1)
	cp "$1" "$layout/blobs/sha256/$sum"
	jq -nc --arg mediaType "$2" --arg digest "sha256:$sum" --argjson size "$(stat -c %s "$1")" \
		'{$mediaType, $digest, $size}'
}

mkdir -p "$layout/blobs/sha256"
tar -xzOf "$archive" --wildcards --no-wildcards-match-slash '*/Chart.yaml' >"$work/Chart.yaml"
python3 -c 'import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin.buffer), sys.stdout)' \
	<"$work/Chart.yaml" >"$work/config"

config=$(blob "$work/config" application/vnd.cncf.helm.config.v1+json)
layer=$(blob "$archive" application/vnd.cncf.helm.chart.content.v1.tar+gzip)
type=application/vnd.oci.image.manifest.v1+json
jq -c --arg mediaType $type --argjson config "$config" --argjson layer "$layer" --arg source "$source" '
	{title: .name, version, description, $source}
	| with_entries(select(.value | values != "") | .key |= "org.opencontainers.image." + .)
	| {schemaVersion: 2, $mediaType, $config, layers: [$layer], annotations: .}' \
	<"$work/config" >"$work/manifest"

blob "$work/manifest" $type | jq -c '{schemaVersion: 2, manifests: [.]}' >"$layout/index.json"
echo '{"imageLayoutVersion":"1.0.0"}' >"$layout/oci-layout"
jq -r '"\(.name):\(.version)"' <"$work/config"
