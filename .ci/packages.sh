# shellcheck shell=bash disable=SC2154
# The linters for the directory packages, which steps.sh includes. Each works on a copy, in a path with a space.
# tests/platforms/packages runs their tests.
packages_dir="$scratch/the packages"
cp -r packages "$packages_dir"

in_packages() { mkdir -p "$packages_dir/$1" && cd "$packages_dir/$1" || return; }

with_pytest() {
  python_tools && "$scratch/python/bin/pip" install -q --disable-pip-version-check --no-compile pytest==9.2.0 pytest-timeout==2.4.0 "$@"
}

brief_jvm='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
brief_maven() { MAVEN_OPTS="${MAVEN_OPTS:-} $brief_jvm" mvn -B -q -Dmaven.compiler.failOnWarning "$@"; }

linted_packages() (
  local bin=$scratch/python/bin
  with_pytest && GOBIN=$scratch go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 || return
  in_packages python && "$bin/ruff" check --no-cache . && "$bin/ruff" format --no-cache --diff . &&
    "$bin/mypy" --strict --cache-dir /dev/null . || return
  in_packages node && npm install --no-audit --no-fund && node_modules/.bin/biome ci --error-on-warnings && node_modules/.bin/tsc || return
  in_packages java && brief_maven checkstyle:check test-compile || return
  # actionlint finds an Action through a workflow of a repository.
  in_packages ci && mkdir -p .git .github/workflows && cp workflow.yml .github/workflows &&
    "$scratch/actionlint" && shellcheck test.sh action/try.sh
)
