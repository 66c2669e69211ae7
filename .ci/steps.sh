# shellcheck shell=bash
# The settings and the steps that .ci/run and .ci/full share. A missing tool fails its step.
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The turn selects the shares of wide sweeps, and some seeds. One commit with one turn always runs the same tests.
export SIM_TURN=${SIM_TURN:-1}
[[ $SIM_TURN =~ ^[1-9][0-9]{0,8}$ ]] || { echo "SIM_TURN=$SIM_TURN: use a number from 1 to 999999999" >&2; exit 2; }
echo "SIM_TURN=$SIM_TURN"

# Simulated runs and static analysis make much garbage from little memory. Collected less
# often, they take a tenth to a fifth less of the processor.
export GOGC=${GOGC:-400}

# Most of the time is for compiling. No step needs debug information, and go vet has a step of its own. The flags
# also hold for the go commands that tests start. The compiler collects no garbage below 1 GB and has one thread, because
# other packages keep the cores busy; that saves a third of its time. Without inlining, the large client libraries that tests
# use compile in half the time, and our own packages in a quarter less. Those that a simulation spends its time in keep it.
quick='-dwarf=false -d=gcstart=1024 -c=1'
export GOFLAGS="${GOFLAGS:-} -vet=off -ldflags=-w '-gcflags=all=$quick'"
GOFLAGS+=' -timeout=30m' # on a slow machine the largest package can need more than Go's ten minutes
for packages in github.com/twmb/franz-go/pkg/kgo github.com/twmb/franz-go/pkg/kadm github.com/IBM/sarama \
  trial/{cmd,host,try}/... trial/sim/{engines,learn,program,service,report,strimzi}/...; do
  GOFLAGS+=" '-gcflags=$packages=$quick -l'"
done

scratch=$(mktemp -d)
declare -A ahead_pids=()
trap 'for pid in "${ahead_pids[@]}"; do kill -- "-$pid" 2>/dev/null; done; wait; rm -rf "$scratch"' EXIT
summary=
failed=0

# measure sets cpu to the processor seconds of all commands so far.
measure() {
  times >"$scratch/times"
  cpu=$(awk -F '[ms ]+' 'NR == 2 { print int(60 * ($1 + $3) + $2 + $4) }' "$scratch/times")
}
cpu=0

# row prints a line of the summary: the times since the second $1 and the processor second $2, the result $3, and the name $4.
row() { printf '%5d s %5d CPU s  %-7s  %s' $((SECONDS - $1)) $((cpu - $2)) "$3" "$4"; }

# step runs a command and records its times. It returns the status of the command.
step() {
  local begun=$SECONDS used=$cpu status=0 result=ok
  printf '\n== %s\n' "$*"
  "$@" || { status=$? result=FAILED failed=$((failed + 1)); }
  measure
  summary+=$(row "$begun" "$used" "$result" "$*")$'\n'
  return $status
}

# ahead starts the function $1 at the lowest priority, so it uses the processor while other steps wait for timers or for
# the network. Its processor time counts for the step during which it ends.
ahead() {
  set -m # a process group of its own, which the trap can end
  (renice -n 19 -p "$BASHPID" >/dev/null; "$1") </dev/null >"$scratch/$1.log" 2>&1 &
  set +m
  ahead_pids[$1]=$!
}

# awaited waits for a function that ahead has started, prints its output, and returns its status.
awaited() {
  local status=0
  wait "${ahead_pids[$1]}" || status=$?
  unset "ahead_pids[$1]"
  cat "$scratch/$1.log"
  return $status
}

# finish prints the time of each step, and exits with 1 if one has failed. Otherwise the status is $1, or 0.
finish() {
  printf '\n%s%5d s %5d CPU s  in all, with SIM_TURN=%d\n' "$summary" "$SECONDS" "$cpu" "$SIM_TURN"
  exit $((failed > 0 ? 1 : ${1:-0}))
}

# debian installs the Debian package $2 unless $1 is there: a program, or a pattern of files. It waits for other installations.
debian() {
  if command -v "$1" >/dev/null || { [[ $1 == /* ]] && compgen -G "$1" >/dev/null; }; then return; fi
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    echo "$1 is missing: install it (in Debian the package is $2)" >&2
    return 1
  fi
  apt-get update -qq &&
    DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install -qq -y --no-install-recommends "$2" >/dev/null
}

formatted() {
  local files
  files=$(gofmt -l .) || return
  [ -z "$files" ] || { printf 'gofmt would change:\n%s\n' "$files" >&2; return 1; }
}

# The types of the pages. This also installs what their browser tests need from npm.
typed_pages() (
  cd internal/page && npm ci --no-audit --no-fund && npx tsc --noEmit
)

# The types of the examples for Node and of the agent, with the compiler that typed_pages has installed.
typed_node() (
  local root=$PWD page=$PWD/internal/page/node_modules file
  typed() { "$page/.bin/tsc" --noEmit --allowJs --checkJs --strict --module nodenext --types node --typeRoots "$page/@types" "$@"; }
  installed() { cp -r "$1" "$scratch" && cd "$scratch/${1##*/}" && npm install --no-audit --no-fund --ignore-scripts; }
  installed examples/programs/node && typed ./*.mjs && typed "$root"/sim/program/agents/*.cjs || return
  for file in "$root"/examples/findings/*/package.json; do
    installed "${file%/*}" && typed --skipLibCheck ./*.cjs || return
  done
  for file in "$root"/examples/fixes/node/*.cjs; do
    cd "$scratch/$(basename "$file" .cjs)" && cp "$file" fixes.cjs && typed --skipLibCheck fixes.cjs || return
  done
)

python_tools() {
  [ -x "$scratch/python/bin/mypy" ] && return
  python3 -m venv "$scratch/python" &&
    "$scratch/python/bin/pip" install -q --disable-pip-version-check ruff==0.17.8 mypy==2.5.0 -r examples/programs/python/requirements.txt
}

# The Python of examples and tests. python_package checks the types of the pytest plug-in.
linted_python() {
  local bin=$scratch/python/bin
  python_tools &&
    "$bin/ruff" check --no-cache . &&
    "$bin/mypy" --strict --ignore-missing-imports --cache-dir /dev/null examples/programs examples/projects examples/findings sim/program/supervisor/conformance/testdata/driver.py sim/program/agents &&
    "$bin/mypy" --strict --ignore-missing-imports --cache-dir /dev/null try/internal/debugger examples/mistakes &&
    # These services extend classes of libraries that are not installed.
    "$bin/mypy" --strict --ignore-missing-imports --allow-subclassing-any --cache-dir /dev/null examples/fixes
}

# shellcheck source=packages.sh
. .ci/packages.sh

# mutant_files lists the test files that do more in a binary with mutants.
mutant_files() {
  grep -rlE '^//go:build.*mutants|mutant\.Enabled' --include='*_test.go' --exclude-dir=testdata --exclude-dir=tidy ./*
}

# The real clock, disk, network and server have goroutines, so their tests also run with the race detector.
edge='./clock/real ./disk/osdisk ./net/tcpnet ./host ./host/serve'

# build_on_32_bits builds the command with the compiler flags $1. Go's runtime always needs the optimizer: without
# inlining a goroutine can be preempted inside a write barrier on 386, which corrupts memory.
build_on_32_bits() {
  local flags=() # without any, the tests on 32 bits share the build
  [ -z "$1" ] || flags=(-gcflags="all=$quick $1" -gcflags="runtime=$quick" -gcflags="internal/...=$quick")
  GOARCH=386 go build "${flags[@]}" -o "$scratch/simrun-32" ./cmd/simrun
}

# same_on_32_bits compares $1 seeds of each mode on 64 and on 32 bits. --json has the trace hash, the verdict and every
# count, and wallMs, which is the machine's. $2 are flags of the compiler.
same_on_32_bits() {
  local arch mode
  go build -o "$scratch/simrun-64" ./cmd/simrun || return
  build_on_32_bits "${2:-}" || return
  for arch in 64 32; do
    for mode in budget unbounded; do
      "$scratch/simrun-$arch" run --mode "$mode" --seeds "$1" --json
    done | sed 's/"wallMs":[0-9]*,//' >"$scratch/runs-$arch"
  done
  [ "$(wc -l <"$scratch/runs-32")" = $((2 * $1)) ] || { echo "the 32-bit command has not run all seeds" >&2; return 1; }
  diff "$scratch/runs-64" "$scratch/runs-32" && echo "$((2 * $1)) runs, equal"
}
