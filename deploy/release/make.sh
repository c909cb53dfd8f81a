# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Makes a release (docs/publishing.md). ./dev sources this file, after it has read the options.
# shellcheck disable=SC2154 # the options, $version, $name and $packages_folder are from ./dev

# --- options --------------------------------------------------------------------------------------

# check_repository: sets $repository to an address that needs no quotes in shell, YAML or Markdown
check_repository() {
	repository=${repository:-${LODEN_REPOSITORY:-}}
	[ -n "$repository" ] || return 0
	repository=${repository%/}
	repository=${repository%.git}
	# The message leaves out the address, which may have a password.
	matches "$repository" 'https?://[A-Za-z0-9.-]+(:[0-9]+)?(/[A-Za-z0-9._~-]+)*' ||
		die '--repository or LODEN_REPOSITORY: write the address of its web page, such as https://github.com/OWNER/loden.
It must have no login, and its path only letters, digits and ._~-'
}

# check_charts: sets $charts to the folder of the registry that gets them, and $charts_required if the user chose it
check_charts() {
	charts_required=$charts image_path=${push%"${push##*/}"}$(echo "${push##*/}" | cut -d : -f 1)
	if [ -z "$charts" ]; then
		charts=${push:+$image_path/charts}
		return
	fi
	[ -n "$push" ] || die '--charts needs --push, because a chart names its image'
	charts=${charts#oci://}
	charts=${charts%/}
	if ! matches "$charts" "$REGISTRY_HOST$REGISTRY_PATH" || [ "${charts%%/*}" != "${push%%/*}" ]; then
		die "--charts $charts: write a path in lower case, in the image's registry, such as $image_path/charts"
	fi
	[ "$charts" != "${image_path%/*}" ] ||
		die "--charts $charts: Helm appends a chart's name, so a chart could replace the image $image_path.
Write another path, such as $image_path/charts"
}

release_options() {
	tag=$(deploy/release/tag.sh "$tag") || exit 2
	check_repository
	check_charts
	[ -z "$attested" ] || matches "$repository" 'https://github\.com/[^/]+/[^/]+' ||
		die '--attested needs --repository https://github.com/OWNER/NAME'
	[ -z "$push" ] || [ "$push" != "$image_path" ] || push=$push:${tag#v}
}

# --- the parts ------------------------------------------------------------------------------------

# revision: prints the commit, with "-dirty" if the files differ from it. Outside of a clone it prints nothing.
revision() {
	[ -e .git ] && commit=$(git rev-parse HEAD 2>/dev/null) || return 0
	changes=$(git --no-optional-locks status --porcelain) || changes=unknown
	echo "$commit${changes:+-dirty}"
}

# pack_folder PARENT NAME ARCHIVE: gives the same bytes each time
pack_folder() {
	tar -c --sort=name --format=ustar --mtime=@0 --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX \
		--use-compress-program='gzip -9n' -f "$3" -C "$1" "$2"
}

# mark_prerelease CHART: appends the tag's suffix to the chart's version, so that it is never taken for the final one
mark_prerelease() {
	mkdir "$scratch/chart"
	tar -xzf "$1" -C "$scratch/chart"
	sed -i -E "s/^version: [0-9.]+/&-${tag#*-}/" "$scratch"/chart/*/Chart.yaml
	pack_folder "$scratch/chart" "$(ls "$scratch/chart")" "$1"
	rm -r "$scratch/chart"
}

# release_manifests: adds them as single files, and as an archive with the paths that the manual's commands have
release_manifests() {
	case $tag in *-*) for chart in "$staged"/manifests/*-chart.tgz; do mark_prerelease "$chart"; done ;; esac
	cp "$staged"/manifests/* "$staged"
	top=loden-${tag#v}
	mkdir -p "$scratch/$top/build"
	mv "$staged/manifests" "$scratch/$top/build"
	cp -R --parents examples LICENSE deploy/kustomize/fast-path/patch.yml deploy/kustomize/udp/device.yml \
		deploy/grafana-dashboard.json deploy/prometheus-*.yml "$scratch/$top"
	pack_folder "$scratch" "$top" "$staged/loden-manifests.tar.gz"
}

# release_plugin: adds the plugin's archives and krew's manifest
release_plugin() {
	for platform in $PLUGIN_PLATFORMS; do
		plugin_build "$platform" "$scratch/plugin/$platform" "$(image_cpus "$staged")"
	done
	run deploy/krew.sh "$scratch/plugin" "$staged" "$version" "$repository" "$tag"
}

# push_charts: pushes each chart. If one fails, it exits, or empties $charts if the user has not asked for them.
push_charts() {
	for chart in "$staged"/*-chart.tgz; do
		layout=$scratch/${chart##*/}
		reference=$charts/$(deploy/release/chart.sh "$chart" "$layout" "$repository")
		if ! run skopeo copy --quiet --preserve-digests ${tls:+"$tls"} --digestfile "$scratch/digest" \
			"oci:$layout" "docker://$reference"; then
			problem="skopeo could not push $reference. If the registry allows no such path, name another with --charts."
			[ -z "$charts_required" ] || die "$problem No release was written."
			echo "dev: $problem The notes use the charts' files instead." >&2
			charts=''
			return
		fi
		echo "${reference%:*}@$(cat "$scratch/digest")" >>"$staged/digests.txt"
	done
}

# release FOLDER: fills it, or leaves none
release() {
	release_options
	staged=$1.new scratch=$1.new/scratch
	rm -rf "$1" "$staged"
	mkdir -p "$scratch"
	use_plugin
	# shellcheck disable=SC2086 # lists
	need $PKG_PLUGIN_CROSS $PKG_RELEASE
	python_libraries
	packages
	cp "$packages_folder"/loden* "$staged"
	LODEN_IMAGE_SOURCE=$repository LODEN_IMAGE_REVISION=$(revision)
	export LODEN_IMAGE_SOURCE LODEN_IMAGE_REVISION
	image "$staged"
	release_manifests
	release_plugin
	if [ -n "$push" ]; then
		echo "$name" >"$staged/digests.txt"
		push_charts
	fi
	rm -r "$scratch"
	deploy/release/notes.py "$staged" --tag "$tag" --image "$name" --arch "$cpus" --repository "$repository" \
		--charts "$charts" ${tls:+--plain-http} ${attested:+--attested} >"$staged/release-notes.md"
	sums=$(cd "$staged" && LC_ALL=C sha256sum -- *)
	echo "$sums" >"$staged/SHA256SUMS"
	mv "$staged" "$1"
	ls -l "$1"
	echo "$1/release-notes.md has the commands that install it."
	[ -z "$repository" ] || echo "They work once these files are at $repository/releases/download/$tag/"
}
