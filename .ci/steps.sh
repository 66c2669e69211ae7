# shellcheck shell=bash
# The settings and the steps that .ci/run and .ci/full share. A missing tool fails its step.
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Simulated runs and static analysis make much garbage from little memory. Collected less
# often, they take a tenth to a fifth less of the processor.
export GOGC=${GOGC:-400}

# Most of the time is for compiling. No step needs debug information, and go vet has a step of its own. The flags
# also hold for the go commands that tests start. The compiler collects no garbage below 1 GB and has one thread, because
# other packages keep the cores busy; that saves a third of its time. Without inlining, a package compiles in a quarter to half
# less time. Those that a simulation spends its time in keep it, or each run would take a fifth longer.
quick='-dwarf=false -d=gcstart=1024 -c=1'
export GOFLAGS="${GOFLAGS:-} -vet=off -ldflags=-w '-gcflags=all=$quick'"
GOFLAGS+=' -timeout=30m' # on a slow machine the largest package can need more than Go's ten minutes
for packages in github.com/twmb/franz-go/pkg/{kadm,kgo,sr} github.com/IBM/sarama {go.etcd.io,google.golang.org,mvdan.cc,pgregory.net}/... \
  github.com/{bufbuild,compose-spec,expr-lang,go-jose,google,pandatix,prometheus,rhysd,santhosh-tekuri,spf13,twmb/avro}/... go.yaml.in/yaml/v4/... \
  trial/{client/workload,cmd,host,tests,tools,try}/... trial/sim/cluster/{compare,plan,scenario,scripted,shrink,situation}/... \
  trial/sim/{brokers,bubble,lessons,linux,report,service,simtest/gen,strimzi,testkit}/...; do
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
  printf '\n%s%5d s %5d CPU s  in all\n' "$summary" "$SECONDS" "$cpu"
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
  cd sim/page && npm ci --no-audit --no-fund && npx tsc --noEmit
)

# The types of the examples for Node and of the agent, with the compiler that typed_pages has installed.
typed_node() (
  local root=$PWD page=$PWD/sim/page/node_modules file
  typed() { "$page/.bin/tsc" --noEmit --allowJs --checkJs --strict --module nodenext --types node --typeRoots "$page/@types" "$@"; }
  installed() { cp -r "$1" "$scratch" && cd "$scratch/${1##*/}" && npm install --no-audit --no-fund --ignore-scripts; }
  installed examples/programs/node && typed ./*.mjs && typed "$root"/sim/linux/agents/*.cjs || return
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
    "$scratch/python/bin/pip" install -q --disable-pip-version-check --no-compile ruff==0.17.9 mypy==2.5.0 -r examples/programs/python/requirements.txt
}

# The Python of examples and tests. linted_packages checks the types of the pytest plug-in.
linted_python() {
  local bin=$scratch/python/bin
  python_tools &&
    "$bin/ruff" check --no-cache . &&
    "$bin/mypy" --strict --ignore-missing-imports --cache-dir /dev/null examples/programs examples/projects examples/findings tests/platforms/{linux/testdata/driver.py,databases/testdata} sim/linux/agents &&
    "$bin/mypy" --strict --ignore-missing-imports --cache-dir /dev/null try/internal/debugger examples/mistakes &&
    # These services extend classes of libraries that are not installed.
    "$bin/mypy" --strict --ignore-missing-imports --allow-subclassing-any --cache-dir /dev/null examples/fixes
}

# shellcheck source=packages.sh
. .ci/packages.sh

# The real clock, disk, network and host have goroutines, so their tests also run with the race detector.
with_race_detector() { CGO_ENABLED=1 go test -race "$@" ./clock/real ./disk/osdisk ./net/tcpnet ./host; }
