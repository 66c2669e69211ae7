#!/bin/sh
# Builds stand-ins for the images that the examples name, into the storage of Buildah. It needs root, mmdebstrap and micromamba.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root.tar
jdk=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')
micromamba create -q -y -p "$work/python" --relocate-prefix /usr/local -c conda-forge python=3.15 pip
mmdebstrap --quiet --variant=apt --format=tar --skip=cleanup/apt/lists --include=gosu,curl,ca-certificates,netbase bookworm - >"$root"
container=$(buildah from scratch)
buildah add -q "$container" "$root" /
buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
buildah commit -q --rm "$container" docker.io/library/debian:bookworm-slim
for image in postgres=postgres:15 java=eclipse-temurin:25-jre python=python:3.15-slim; do
  buildah build -q --pull-never --target "${image%=*}" -t "docker.io/library/${image#*=}" \
    --build-context jdk="$jdk" --build-context conda="$work/python" --build-context certificates=/etc/ssl/certs "$(dirname "$0")"
done
