#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The release workflow publishes nothing before the tests, and its steps do the right thing for an owner in upper case,
# a pre-release, a private package and a repeated run. The steps' scripts run as they stand.
#
# Stand-ins: gh, docker and skopeo record their arguments, and answer from files.
. "$(dirname "$0")/lib.sh"

python3 -c 'import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin), sys.stdout)' \
	<.github/workflows/release.yml >"$TMPDIR/workflow"
version=$(deploy/release/tag.sh | cut -c 2-)

echo '--- the gate'
# shellcheck disable=SC2016 # jq's
same 'each job that may write waits for both tests, and cannot ignore their failure' \
	'{"draft":["install","tag","test"],"publish":["draft","install","tag","test"]} []' \
	"$(jq -c '.jobs as $jobs | def before: [$jobs[.].needs // empty] | flatten[] | ., before;
		($jobs | with_entries(select(any(.value.permissions[]; . == "write")) | .value = ([.key | before] | unique))),
		[$jobs[] | .if // empty, (.. | .["continue-on-error"]? // empty)]' "$TMPDIR/workflow" | paste -sd ' ')"
same 'the tests are those of each push' ./.github/workflows/test.yml "$(jq -r .jobs.test.uses "$TMPDIR/workflow")"

mkdir -p "$TMPDIR/bin" "$TMPDIR/clone/build/release"
ln -s "$PWD/deploy" "$TMPDIR/clone"
install /dev/stdin "$TMPDIR/bin/gh" <<'END'
#!/bin/sh
echo "${0##*/} $*" >>"$TMPDIR/calls"
case "${0##*/} $*" in
'gh api --paginate'*) cat "$TMPDIR/releases" ;;
'gh release download'*) cp build/release/digests.txt "$RUNNER_TEMP" ;;
docker*' test '*) cat "$TMPDIR/verdict" ;;
skopeo*) grep -qxF "${4#docker://}" "$TMPDIR/public" ;;
esac
END
for program in docker skopeo sudo; do ln -s gh "$TMPDIR/bin/$program"; done
export GITHUB_SERVER_URL=https://github.com GITHUB_REPOSITORY=Owner/Loden GITHUB_REPOSITORY_OWNER=Owner \
	GITHUB_REF_NAME="v$version" RUNNER_TEMP="$TMPDIR" PUBLIC=true

# step EXIT_CODE NAME: runs the step whose name begins so, as GitHub does. $said has its output and its calls.
step() {
	jq -er --arg name "$2" '.jobs[].steps[]? | select(.name // "" | startswith($name)).run' "$TMPDIR/workflow" \
		>"$TMPDIR/step"
	: >"$TMPDIR/calls"
	exits "$1" env -C "$TMPDIR/clone" PATH="$TMPDIR/bin:$PATH" bash --noprofile --norc -eo pipefail "$TMPDIR/step"
	said="$said$(cat "$TMPDIR/calls")"
}

step 0 'The tag fits'
GITHUB_REF_NAME=v$version-rc.1 step 0 'The tag fits'
GITHUB_REF_NAME=v0.0.1 step 2 'The tag fits'
echo '1 passed, 0 failed, 0 skipped' >"$TMPDIR/verdict"
step 0 'Install a cluster'
echo '0 passed, 0 failed, 1 skipped' >"$TMPDIR/verdict"
step 1 'Install a cluster'

echo '--- a repeated run'
step 1 Refuse # GitHub does not answer
echo '[]' >"$TMPDIR/releases"
step 0 Refuse
never_says DELETE
cat >"$TMPDIR/releases" <<END
[{"id": 1, "tag_name": "v$version-rc.1", "draft": false}, {"id": 2, "tag_name": "v9.0.0", "draft": true}]
[{"id": 3, "tag_name": "v$version", "draft": true}]
END
step 0 Refuse
same 'only its own draft is deleted' 'gh api --method DELETE repos/Owner/Loden/releases/3' "$(grep DELETE "$TMPDIR/calls")"
GITHUB_REF_NAME=v$version-rc.1 step 1 Refuse
says 'already published'
never_says DELETE

echo '--- the build'
step 0 Build
says "./dev release --push ghcr.io/owner/loden --charts ghcr.io/owner/loden/charts --tag v$version" \
	'--repository https://github.com/Owner/Loden --attested'
PUBLIC=false step 0 Build
never_says --attested

printf '%s\n' ghcr.io/owner/loden@sha256:11 ghcr.io/owner/loden/charts/loden@sha256:22 \
	>"$TMPDIR/clone/build/release/digests.txt"
step 0 'List the files'
same 'the subjects' "$(cd "$TMPDIR/clone/build/release" && sha256sum digests.txt)
11  ghcr.io/owner/loden
22  ghcr.io/owner/loden/charts/loden" "$(cat "$TMPDIR/subjects")"

step 0 Upload
says --draft --prerelease=false
GITHUB_REF_NAME=v$version-rc.1 step 0 Upload
says --draft --prerelease=true

echo '--- a private package'
echo ghcr.io/owner/loden@sha256:11 >"$TMPDIR/public"
step 1 'Everyone can pull'
says 'ghcr.io/owner/loden/charts/loden cannot be pulled' --no-creds
never_says 'owner/loden cannot'
cp "$TMPDIR/clone/build/release/digests.txt" "$TMPDIR/public"
step 0 'Everyone can pull'
