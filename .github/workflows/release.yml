# SPDX-License-Identifier: Apache-2.0
# For a tag such as v1.2.3: pushes the image to the GitHub registry of the repository's owner, and makes a
# release of build/release. The manifests in it name that image by its digest.
#
# GitHub makes a new image private. After the first release, make it public in the package's settings.
name: release
on:
  push:
    tags: ['v*']
permissions: {}
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
    - uses: actions/checkout@v5
      with:
        persist-credentials: false
    - name: The tag is the version in meson.build
      run: |
        test "$GITHUB_REF_NAME" = "v$(sed -n "s/^\tversion: '\(.*\)',/\1/p" meson.build)"
    - name: Log in to the registry
      env:
        TOKEN: ${{ github.token }}
      run: |
        docker --config "$RUNNER_TEMP/auth" login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
    # ./dev installs its packages on Debian. git there does not trust a folder of another user.
    - name: Build, and push the image
      run: |
        docker run --rm --volume "$PWD:/loden" --workdir /loden \
          --volume "$RUNNER_TEMP/auth:/auth:ro" --env REGISTRY_AUTH_FILE=/auth/config.json \
          --env GIT_CONFIG_COUNT=1 --env GIT_CONFIG_KEY_0=safe.directory --env GIT_CONFIG_VALUE_0=/loden \
          --env LODEN_REPOSITORY="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
          debian:13 ./dev release --push "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/loden"
    - name: Publish the files
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        awk '/^## / { n++; next } n == 1' CHANGELOG.md >"$RUNNER_TEMP/notes.md"
        gh release create "$GITHUB_REF_NAME" --verify-tag --title "Loden ${GITHUB_REF_NAME#v}" \
          --notes-file "$RUNNER_TEMP/notes.md" build/release/*
