# shellcheck shell=bash disable=SC2154
# The packages' own tests. Run this after a change of packages, or of the flags that they pass on.

built_packages() {
  go run ./tools/release -local -packages python,npm,ci -o "$packages_dir/dist" &&
    go build -o "$packages_dir" ./examples/programs/billing ./examples/programs/billing/fixed
}

# tested runs the function $1, and names the service that its tests try, and its correction.
tested() (
  export BILLING=$packages_dir/billing FIXED=$packages_dir/fixed
  "$1"
)

python_package() { with_pytest "$packages_dir"/dist/python/*.whl && in_packages python && "$scratch/python/bin/pytest" -q tests; }

node_package() {
  in_packages node-user && echo '{}' >package.json && cp ../node/test/* . &&
    npm install --no-audit --no-fund --offline ../dist/npm/*.tgz && node --test
}

java_package() {
  in_packages java && tar -xzf ../dist/archives/*.tar.gz simrun &&
    TRIAL_SIMRUN=$PWD/simrun brief_maven -DargLine="$brief_jvm" -Dmaven.test.redirectTestOutputToFile test
}

github_action() { in_packages runner && ../ci/test.sh ../dist/ci/action; }

step debian curl curl
step built_packages || return
step tested python_package
step tested node_package
step tested java_package
step tested github_action
