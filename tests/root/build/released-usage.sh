#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What users wrote for the last release still works: the commands of its manual, as far as they need no cluster, and the
# names of its files. released-renderings.sh compares what its overlays and values render.
# shellcheck disable=SC2016 # jq's
. "$(dirname "$0")/render.sh"
version=${IMAGE##*:}

# of_release command|file
of_release() {
	tests/support/released/differences.py unlisted usage <tests/support/released/8797412c.usage | sed -n "s/^$1 //p"
}

# words_of TEXT REGEX: what the regular expression's group finds
words_of() {
	echo "$1" | grep -oE -- "$2" | sed -E "s,$2,\\1,"
}

# shellcheck disable=SC2046 # lists
try_command() {
	for path in $(words_of "$1" "((deploy|$made)/[^ ]*)"); do [ -e "$path" ] || fail "$1: there is no $path"; done
	case $1 in
	*'./dev '*)
		exits 0 ./dev help
		says $(words_of "$1" '\./dev ([a-z]+)') $(words_of "$1" ' (--[a-z]+)')
		;;
	helm*) render helm template $(words_of "$1" "((deploy|$made)/[^ ]*|--set [^ ]*)") ;;
	*' -k '* | *'kubectl kustomize'*) render kubectl kustomize $(words_of "$1" '(deploy/[^ ]*)') ;;
	*make-patch.sh*) exits 0 "$made/make-patch.sh" $(words_of "$1" ' (--[a-z]+)') --help ;;
	*--patch-file*)
		render kubectl patch --local -o yaml -f deploy/helm/manifest/daemonset.yml \
			$(words_of "$1" '(--(type|patch-file) [^ ]*)')
		;;
	*'install deploy/'*)
		bin=$(mktemp -d)
		install $(words_of "$1" '(deploy/[^ ]*)') "$bin"
		same "$1" "kubectl-loden $version" "$(cd / && PATH=$bin:$PATH kubectl loden version)"
		;;
	esac
}

echo '--- commands'
of_release command | sed "s,build/manifests,$made,; s/NAME/kubeadm/" >"$TMPDIR/commands"
while read -r line; do try_command "$line"; done <"$TMPDIR/commands"

echo '--- files'
for platform in linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64; do
	mkdir -p "$TMPDIR/programs/$platform"
	for name in kubectl-loden kubectl-loden.exe copyright; do
		printf '#!/bin/sh\necho %s "$@"\n' $platform | install /dev/stdin "$TMPDIR/programs/$platform/$name"
	done
done
deploy/krew.sh "$TMPDIR/programs" "$made" VERSION
for name in $(of_release file); do [ -s "$made/$name" ] || fail "a release no longer has $name"; done

bin=$TMPDIR/'a bin'
mkdir "$bin"
tar -xf "$made/kubectl-loden-VERSION.tar.gz" -C "$bin"
# plugin_on SYSTEM MACHINE [CACHE]
plugin_on() {
	fake_uname "$bin" "$1" "$2"
	PATH=$bin:$PATH XDG_CACHE_HOME=${3:-$TMPDIR/a cache} kubectl-loden status
}
same 'one file serves Linux' 'linux-amd64 status' "$(plugin_on Linux x86_64)"
same 'also from its cache' 'linux-amd64 status' "$(plugin_on Linux x86_64)"
same 'and arm64' 'linux-arm64 status' "$(plugin_on Linux aarch64)"
same 'and macOS' 'darwin-arm64 status' "$(plugin_on Darwin arm64)"
exits 2 plugin_on Linux riscv64
says './dev plugin'
exits 2 plugin_on Linux x86_64 "$bin/LICENSE"
says XDG_CACHE_HOME

echo '--- overlays'
# Whether agents may write Events about Nodes.
EVENTS='any(.[]; (.metadata.namespace // "default") == "default" and any(.rules[]?; .resources == ["events"]))'
for file in tests/support/released/overlays/*; do
	render kustomize 'resources: [loden/base]' "$(cat "$file")"
	same "$file: Events" true "$(query "$EVENTS")"
done

VOLUMES='pod | [.volumes[:8][].name, .containers[0].volumeMounts[:7][].name]'
old_tree 8797412c
render kustomize 'resources: [../8797412c/deploy/kustomize/base]'
wanted=$(query "$VOLUMES")
render kustomize 'resources: [loden/base]'
same 'volumes keep their indexes, for JSON patches' "$wanted" "$(query "$VOLUMES")"
