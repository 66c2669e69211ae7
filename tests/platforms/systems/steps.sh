# shellcheck shell=bash disable=SC2154
# Windows, macOS and arm64, as far as Linux on amd64 can check them. Run this after a change of code that calls the system.

# built_for builds the command for the system $1 and the processor $2. Nothing runs it, so it needs no optimizer.
built_for() { GOOS=$1 GOARCH=$2 go build -gcflags="all=$quick -N -l" -o "$scratch/simrun-$1" ./cmd/simrun; }

# The tag portable selects the code for macOS and Windows on Linux, with the rules of Windows for directories.
step go test -tags portable ./disk/osdisk
step go test -C tests -tags portable -run TestSeveralLogDirectories ./e2e/serve
step env GOOS=windows go vet ./disk/osdisk
step env GOOS=darwin go vet ./disk/osdisk
step env GOARCH=arm64 go build ./sim/linux/supervisor
step built_for windows amd64
step built_for darwin arm64
