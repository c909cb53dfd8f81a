# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Runs a command of ./dev in Docker or Podman, on a system without Debian's packages. ./dev sources this file.
#
# The image is the stage "tools" of the Dockerfile. The container sees the clone read-only, and has a volume of its
# own for build/, which is the build cache. cross/inside.sh is its first process.
# This file runs on macOS, too. So it uses only POSIX options of sh and of other programs, and no jq.
# shellcheck disable=SC2154 # $push and $out are from ./dev

TOOLS_IMAGE=localhost/loden-tools

# --- the engine -----------------------------------------------------------------------------------

no_engine() {
	get='install Docker or Podman'
	for manager in 'apt-get install' 'dnf install' 'zypper install' 'pacman -S' 'apk add'; do
		! command -v "${manager% *}" >/dev/null || get="sudo $manager podman"
	done
	[ "$(uname -s)" != Darwin ] || get='brew install podman && podman machine init && podman machine start'
	die "on this system, ./dev ${CALLED%% *} runs in a container, but neither Docker nor Podman is installed. Install one:

    $get

Then run the same command again. To build without a container, see docs/building.md."
}

# choose_engine: sets $engine to the first one that answers
choose_engine() {
	case ${LODEN_CONTAINER:-} in
	'') engines='docker podman' ;;
	docker | podman)
		engines=$LODEN_CONTAINER
		command -v "$engines" >/dev/null || die "LODEN_CONTAINER is $engines, but $engines is not installed"
		;;
	*) die "LODEN_CONTAINER is $LODEN_CONTAINER: write docker or podman" ;;
	esac
	refusals=''
	for engine in $engines; do
		command -v "$engine" >/dev/null || continue
		if refusal=$("$engine" info 2>&1 >/dev/null); then return 0; fi
		refusals="$refusals
$engine info: $refusal"
	done
	[ -n "$refusals" ] || no_engine
	die "on this system, ./dev ${CALLED%% *} runs in a container, but no container engine answers:$refusals
Start Docker, or on macOS run: podman machine start. If permission is denied: sudo ./dev $CALLED"
}

# build_tools: builds the image, unless it was built from the same files. The engine's own cache is not enough:
# Podman installs all packages again when only a file's metadata differs.
build_tools() {
	inputs=$({ cat dev Dockerfile && echo "${LODEN_BASE_IMAGE:-}"; } | cksum | tr ' ' -)
	built_from=$("$engine" image inspect --format '{{index .Config.Labels "loden.inputs"}}' "$TOOLS_IMAGE" 2>/dev/null) || :
	[ "$built_from" != "$inputs" ] || return 0
	# Only ./dev is sent to the engine.
	mkdir -p build/tools-image
	cp dev build/tools-image
	# Docker without buildx refuses this option, which only a cross build of the whole Dockerfile needs.
	sed 's/^FROM --platform=[^ ]*/FROM/' Dockerfile >build/tools-image/Dockerfile
	run "$engine" build --target tools --tag "$TOOLS_IMAGE" --label "loden.inputs=$inputs" \
		${LODEN_BASE_IMAGE:+--build-arg "BASE=$LODEN_BASE_IMAGE"} build/tools-image ||
		die "$engine could not build the image with the compilers; its message is above"
}

# volume_name: each clone has its own build cache
volume_name() {
	echo "loden-build-$(pwd -P | cksum | cut -d ' ' -f 1)"
}

# in_tools [OPTION…] IMAGE COMMAND…: runs a container with the clone and the build cache.
# With label=disable, SELinux lets it read the clone, and no file of the user is relabelled.
in_tools() {
	"$engine" run --rm --security-opt label=disable \
		--volume "$PWD:/loden:ro" --volume "$(volume_name):/loden/build" "$@"
}

# --- the user's registry login --------------------------------------------------------------------

# login_files: where `docker login` and `podman login` write, one a line; those of the engine in use come first
login_files() {
	of_docker=${DOCKER_CONFIG:-${HOME:-}/.docker}/config.json
	echo "${REGISTRY_AUTH_FILE:-}"
	[ "$engine" != docker ] || echo "$of_docker"
	echo "${XDG_RUNTIME_DIR:+$XDG_RUNTIME_DIR/containers/auth.json}"
	echo "/run/containers/$(id -u)/auth.json"
	echo "${XDG_CONFIG_HOME:-${HOME:-}/.config}/containers/auth.json"
	[ "$engine" = docker ] || echo "$of_docker"
}

# login_jq FILTER: applies a filter of cross/login.jq to the standard input
login_jq() {
	in_tools --interactive --network none "$TOOLS_IMAGE" \
		jq -rc -L cross --arg image "$push" "include \"login\"; $1"
}

# login_in FILE: the login for $push, as the text of an auth.json; nothing if FILE leads to none.
# A credential helper, such as that for the macOS keychain, runs only on the host.
login_in() {
	helper=$(login_jq helper <"$1") || die "cannot read the registry logins in $1"
	if [ -n "$helper" ]; then
		if secret=$(echo "${helper#* }" | "docker-credential-${helper%% *}" get); then
			printf '%s\n' "$secret" | login_jq from_helper
			return
		fi
		echo "docker-credential-${helper%% *} gave no login for ${helper#* }: $secret" >&2
	fi
	login_jq stored <"$1"
}

# find_login: sets $login to the first one for $push. The container gets no login for another registry.
find_login() {
	login=''
	while [ -z "$login" ] && read -r file; do
		if [ ! -s "$file" ] || [ ! -r "$file" ]; then continue; fi
		login=$(login_in "$file")
		[ -z "$login" ] || echo "Using the login for ${push%%/*} from $file"
	done <<-END
		$(login_files)
	END
}

# certificates: the folder with the CA of the registry, if the user has one
certificates() {
	for folder in "${HOME:-}/.docker" "${HOME:-}/.config/containers" /etc/docker /etc/containers; do
		[ -d "$folder/certs.d/${push%%/*}" ] || continue
		echo "$folder/certs.d/${push%%/*}"
		return
	done
}

# --- commands -------------------------------------------------------------------------------------

# copy_out PATH…: from build/ in the container to $out. The host's tar unpacks them, so that they belong to the user.
copy_out() {
	mkdir -p "$out"
	in_tools --network none "$TOOLS_IMAGE" tar -c -C build "$@" >"$out/from-container.tar"
	tar -x -f "$out/from-container.tar" -C "$out"
	rm "$out/from-container.tar"
}

# container_image OPTION…
container_image() {
	set -- --env "LODEN_HOST_TARGET=$(own_target)" "$TOOLS_IMAGE" cross/inside.sh image "$@"
	login=''
	if [ -n "$push" ]; then
		find_login
		folder=$(certificates)
		[ -z "$folder" ] ||
			set -- --mount "type=bind,source=$folder,target=/etc/containers/certs.d/${push%%/*},readonly" "$@"
		set -- --network host "$@" # the registry may be on localhost
	fi
	# After a failure nobody must find the manifests of an earlier image.
	rm -rf "$out/manifests"
	# The login goes through a pipe. Other users can see arguments, and the engine stores variables.
	printf %s "$login" | in_tools --interactive --env LODEN_LOGIN_FOLLOWS=1 --env "LODEN_HOST_ENGINE=$engine" "$@"
	copy_out loden-oci.tar manifests
	plugin_link manifests
}

# container_plugin TARGET: it may download a compiler
container_plugin() {
	in_tools "$TOOLS_IMAGE" cross/inside.sh plugin "$1"
	copy_out "plugin/$1"
}

# container_dev COMMAND [ARGUMENT…]
container_dev() {
	[ "$*" != 'demo --keep' ] || die 'demo --keep does not work in a container, whose end also ends the nodes'
	choose_engine
	mkdir -p build
	grep -qsx "$engine" build/container-engines || echo "$engine" >>build/container-engines
	build_tools
	echo "+ $engine run $TOOLS_IMAGE ./dev $*"
	case $1 in image | plugin)
		step=container_$1
		shift
		"$step" "$@"
		return
		;;
	esac
	options='--network none'
	# The demo makes network and mount namespaces inside the container.
	[ "$1" != demo ] || options="$options --privileged"
	if [ -t 0 ] && [ -t 1 ]; then options="$options --interactive --tty"; fi
	# shellcheck disable=SC2086 # a list
	in_tools $options --env "LODEN_PLAIN=${LODEN_PLAIN:-}" "$TOOLS_IMAGE" cross/inside.sh "$@"
}

# container_clean: deletes the build cache. The image stays, because all clones share it.
container_clean() {
	while read -r engine; do
		run "$engine" volume rm "$(volume_name)" || echo "$engine did not delete the build cache"
	done <build/container-engines
}
