# shellcheck shell=bash disable=SC2154
# A seed gives the same run on 32 and on 64 bits. Run this after a change of arithmetic or of hashes in simulated code.

# same_on_32_bits compares $1 seeds of each mode. --json has the trace hash, the verdict and every count, and wallMs,
# which is the machine's.
same_on_32_bits() {
  local arch mode
  for arch in amd64 386; do
    GOARCH=$arch go build -o "$scratch/simrun-$arch" ./cmd/simrun || return
    for mode in budget unbounded; do
      "$scratch/simrun-$arch" run --mode "$mode" --seeds "$1" --json
    done | sed 's/"wallMs":[0-9]*,//' >"$scratch/runs-$arch"
  done
  [ "$(wc -l <"$scratch/runs-386")" = $((2 * $1)) ] || { echo "the 32-bit command has not run all seeds" >&2; return 1; }
  diff "$scratch/runs-amd64" "$scratch/runs-386" && echo "$((2 * $1)) runs, equal"
}

tests_on_32_bits() {
  GOARCH=386 go test ./engine/... ./client/... ./checks/... ./clock/virtual ./net/simnet ./disk/simdisk ./faults/... ./sim/... \
    ./internal/kafka/... &&
    GOARCH=386 go test -run Cells ./cmd/simrun && GOARCH=386 go test -C tests ./e2e/cluster ./e2e/reports
}

step same_on_32_bits 100
step tests_on_32_bits
