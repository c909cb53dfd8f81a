# SPDX-License-Identifier: Apache-2.0
# Loden's image, with the same contents as that of `./dev image`:
#
#	docker buildx build --platform linux/amd64 --tag REGISTRY/loden --push .
#
# The other platforms are linux/arm64, linux/arm/v7 and linux/riscv64.
# The compilers run on the build host's own architecture, and cross-compile. No emulator is needed.
# docs/install/image.md has the commands for several platforms, for Podman, and for the manifests.

# Debian 12 or 13. Not a slim image: those lack the files from which the SBOM takes its versions.
ARG BASE=docker.io/library/debian:13

FROM --platform=$BUILDPLATFORM $BASE AS compilers
WORKDIR /loden
# The list of packages is in dev. git reads the commit from a clone that may belong to another user.
COPY dev ./
RUN apt-get -q update && ./dev deps && apt-get clean && git config --system safe.directory /loden

# Off Debian, ./dev runs its commands in this stage (cross/container.sh).
FROM compilers AS tools
RUN ./dev deps all && apt-get clean

FROM compilers AS build
COPY . .
ARG TARGETARCH
ARG TARGETVARIANT
RUN ./dev rootfs "${TARGETARCH:-$(dpkg --print-architecture)}${TARGETVARIANT:+/$TARGETVARIANT}" /rootfs

# deploy/image.sh has the same settings. The labels for your source and revision need `--label`.
FROM scratch
COPY --from=build /rootfs /
USER 0:0
WORKDIR /
ENV PATH=/usr/local/bin:/usr/bin:/
ENTRYPOINT ["/loden"]
LABEL org.opencontainers.image.title=loden \
	org.opencontainers.image.version=0.8.0 \
	org.opencontainers.image.licenses=Apache-2.0
