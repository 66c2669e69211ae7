# shellcheck shell=bash
# shellcheck disable=SC2034
overlay=$(go run ./tools/mutants) || step false
