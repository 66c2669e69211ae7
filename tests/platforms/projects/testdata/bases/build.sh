#!/bin/sh
# Builds stand-ins for the images that the examples name, into the storage of Buildah. It needs root and mmdebstrap.
set -eu
root=$(mktemp)
trap 'rm -f "$root"' EXIT
mmdebstrap --quiet --variant=apt --format=tar --skip=cleanup/apt/lists --include=gosu,curl,ca-certificates,netbase bookworm - >"$root"
container=$(buildah from scratch)
buildah add -q "$container" "$root" /
buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
buildah commit -q --rm "$container" docker.io/library/debian:bookworm-slim
for image in postgres=postgres:15 java=eclipse-temurin:17-jre; do
  buildah build -q --pull-never --target "${image%=*}" -t "docker.io/library/${image#*=}" "$(dirname "$0")"
done
