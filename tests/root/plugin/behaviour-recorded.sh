#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 480
# plugin/behaviour without a cluster: the plugins of the last release and of today get the recorded answers of
# tests/support/released/states.txt. Exit codes and JSON must stay. TODAY=COMMIT puts a release in the place of this
# version.
RELEASE=8797412c
if [ -z "${LODEN_SANDBOX:-}" ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" $RELEASE || exit
	"$(dirname "$0")/../../support/peers/build.sh" kubernetes || { echo 'skip: kubectl could not be fetched' && exit 77; }
fi
. "$(dirname "$0")/../../support/netns/lib.sh"
. "$(dirname "$0")/../../support/released/behaviour.sh"
export T REAL_KUBECTL="${LODEN_PEERS:-$ROOT/build/peers}/${KUBERNETES:-}/kubectl"

# Files are read by the real programs: by kubectl, and by an agent's `policy try`, which gets as
# far as looking for its cluster if it accepts them.
mkdir "$T/bin"
cat >"$T/bin/kubectl" <<'END'
#!/bin/sh
case $* in
*'annotate --local '*) exec "$REAL_KUBECTL" "$@" ;;
*'/loden policy try -'*)
	input=$(mktemp -p "$T")
	cat >"$input"
	"$BUILD/loden" policy try - --run-dir="$T/none" <"$input" >/dev/null 2>"$input.errors"
	[ $? != 2 ] || { cat "$input.errors" && echo 'command terminated with exit code 2' && exit 2; } >&2
	exec <"$input"
	;;
esac
exec "$BUILD/tests/kubectl/kubectl" "$@"
END
chmod +x "$T/bin/kubectl"
PATH=$T/bin:$PATH

for state in healthy denied no-agent node-off; do
	for version in $RELEASE today; do
		export RECORDED_KUBECTL="$T/calls-$state-$version"
		mkdir "$RECORDED_KUBECTL"
		"$ROOT/tests/support/released/rules.py" $state >"$RECORDED_KUBECTL/rules"
		collect $state recorded "$version" "$version"
		want_eq "$state: a rule answers each call of $version" '' \
			"$(must find "$RECORDED_KUBECTL" -name 'unknown.*' | sed 's,/unknown,/call,' | xargs -r cat | tr '\0' ' ')"
	done
done

compare $RELEASE today
want_no_differences

echo '--- the comparison finds a changed exit code'
mkdir "$T/results/changed"
jq '.["healthy: version"].exit_code = 2' "$T/results/today/healthy.json" >"$T/results/changed/healthy.json"
compare today changed
want_match 'it is named' '^changed: healthy: version \| \.exit_code \| 0 ' "$(cat "$T/differences")"
