# shellcheck shell=bash disable=SC2154
# The steps for the directory packages, which steps.sh includes. Each works on a copy, in a path with a space.
packages_dir="$scratch/the packages"

# built_packages comes before the other steps. It only links what earlier steps have compiled.
built_packages() {
  cp -r packages "$packages_dir" &&
    go run ./tools/release -local -packages python,npm,ci -o "$packages_dir/dist" &&
    go build -o "$packages_dir" ./examples/programs/billing ./examples/programs/billing/fixed
}

# in_packages enters the folder $1 of the copy, and names the service that the tests try, and its correction.
in_packages() {
  export BILLING=$packages_dir/billing FIXED=$packages_dir/fixed
  mkdir -p "$packages_dir/$1" && cd "$packages_dir/$1" || return
}

python_package() (
  local bin=$scratch/python/bin
  python_tools && in_packages python &&
    "$bin/pip" install -q --disable-pip-version-check --no-compile pytest==9.2.0 pytest-timeout==2.4.0 ../dist/python/*.whl &&
    "$bin/ruff" check --no-cache . && "$bin/ruff" format --no-cache --diff . &&
    "$bin/mypy" --strict --cache-dir /dev/null . &&
    "$bin/pytest" -q tests
)

node_package() (
  in_packages node && npm install --no-audit --no-fund &&
    node_modules/.bin/biome ci --error-on-warnings && node_modules/.bin/tsc &&
    in_packages node-user && echo '{}' >package.json && cp ../node/test/* . &&
    npm install --no-audit --no-fund --offline ../dist/npm/*.tgz && node --test
)

java_package() (
  local brief='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
  in_packages java && tar -xzf ../dist/archives/*.tar.gz simrun &&
    TRIAL_SIMRUN=$PWD/simrun MAVEN_OPTS="${MAVEN_OPTS:-} $brief" \
      mvn -B -q -Dmaven.compiler.failOnWarning -DargLine="$brief" -Dmaven.test.redirectTestOutputToFile checkstyle:check test
)

# actionlint finds an Action through a workflow of a repository.
github_action() (
  debian shellcheck shellcheck && debian curl curl &&
    GOBIN=$scratch go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 &&
    in_packages ci && mkdir -p .git .github/workflows && cp workflow.yml .github/workflows &&
    "$scratch/actionlint" && shellcheck test.sh action/try.sh &&
    in_packages runner && ../ci/test.sh ../dist/ci/action
)
