# shellcheck shell=bash disable=SC2154
# Trial with Docker. Run it after a change of tools/image, of how a trial builds and reads images, or of its start in a container.
step debian mke2fs e2fsprogs || return
step debian openssl openssl || return
step tests/platforms/containers/run

# The script above can emulate a computer with Docker. The tests in Go cannot.
needs 'a Docker engine on this computer, for the examples with Testcontainers' docker info --format '{{.ServerVersion}}' || return
step go -C tools/image run . -o "$scratch/image" -platforms linux/amd64 || return
step docker load -i "$scratch/image/trial-linux-amd64.tar"
