#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each Docker command of the manual works as printed, with real Docker and its classic image store, and with a registry
# that has a password. mmdebstrap makes the base image. build/container does the same with Podman.
# seldom: it installs two systems, and builds everything twice
# timeout: 7200
# unsanitized: its nodes have a system of their own, and run only static programs
if [ -z "${LODEN_SANDBOX:-}" ] && [ "$(id -u)" = 0 ]; then
	"$(dirname "$0")/../../support/peers/debian.sh" base || { echo 'skip: no Debian mirror answers' && exit 77; }
	mirror=$("$(dirname "$0")/../../mirror.sh" | sed -n 's|^http://\([^/:]*\)\(/.*\)\{0,1\}$|\1|p')
	[ -n "$mirror" ] || { echo 'skip: the Debian mirror must have plain HTTP on port 80' && exit 77; }
	export MIRROR_NAME="$mirror"
	exec 7</proc/self/ns/net
fi
. "$(dirname "$0")/../../root/kube/docker.sh"
# shellcheck disable=SC2034 # for tests/root/kube/laptop.sh
REGISTRY=localhost:5001 PATIENCE_S=3000
VERSION=$(loden version | sed -n '1s/loden //p')

# The containers install packages. Their only route out of the sandbox is this relay to Debian's mirror.
# shellcheck disable=SC2016 # expanded by the inner shell
busybox nc -ll -p 80 -e nsenter --net=/proc/1/fd/7 /usr/bin/python3 -c 'import select, socket, sys
client, mirror = socket.socket(fileno=0), socket.create_connection((sys.argv[1], 80))
while True:
    for source in select.select([client, mirror], [], [])[0]:
        data = source.recv(1 << 16)
        if not data:
            sys.exit()
        (mirror if source is client else client).sendall(data)' "$MIRROR_NAME" >"$T/relay.out" 2>&1 &
docker_up "--host-record=$MIRROR_NAME,192.168.77.254"
quiet docker import --change 'ENV PATH=/usr/sbin:/usr/bin' - docker.io/library/debian:13 <"$LODEN_PEERS/base.tar"

# shellcheck disable=SC2016 # the hash's parameters
perl -e 'print "me:", crypt("secret", q($2y$05$) . "a" x 21 . "."), "\n"' >"$T/passwords"
cat >"$T/private.yml" <<END
version: 0.1
storage: {filesystem: {rootdirectory: $T/private}}
auth: {htpasswd: {realm: test, path: $T/passwords}}
http: {addr: "$REGISTRY"}
END
docker-registry serve "$T/private.yml" >"$T/private.log" 2>&1 &

# This laptop has a whole clone, and no apt-get, like a Mac.
rm -r "$LAPTOP/clone"
mkdir "$LAPTOP/clone"
tar -c -C "$ROOT" --exclude=./build . | tar -x --no-same-owner -C "$LAPTOP/clone"
laptop_install cksum dirname id ln ls mkdir uname

# architectures IMAGE: those whose programs it has, by their ELF headers
architectures() {
	for arch in amd64 arm64; do
		rm -rf "$T/layout" "$T/files"
		skopeo copy --quiet --override-arch $arch --src-tls-verify=false --src-creds me:secret "docker://$1" "oci:$T/layout:i"
		umoci raw unpack --image "$T/layout:i" "$T/files"
		file -b "$T/files/loden" | cut -d , -f 2
	done | xargs
}

page docs/install/image.md
run_inline 'docker login REGISTRY' 's/$/ --username me --password secret/'
run_block './dev image --push'
want_match 'it has built in Docker' '^\+ docker run ' "$out"
want_eq 'the manifest names an image for two architectures' 'x86-64 ARM aarch64' \
	"$(architectures "$(sed -n 's/^ *image: //p' "$LAPTOP/clone/build/manifests/kubeadm.yml" | head -n 1)")"
run_inline './dev demo'
want_match 'it finds the firewall rule' firewall-drop "$out"

run_block 'docker buildx build'
want_eq 'so does the Dockerfile' 'x86-64 ARM aarch64' "$(architectures "$REGISTRY/loden:$VERSION")"
want_match 'and its image runs' "^loden $VERSION" "$(docker run --rm "$REGISTRY/loden:$VERSION" version)"

skip_block 1623995877 'it only lists pods'
skip_block 72427225 'build/container runs Podman'

run_inline './dev clean'
want_eq 'the volume is gone' '' "$(must docker volume ls --quiet)"
run_inline 'docker rmi localhost/loden-tools'
