#!/usr/bin/env bash
# Runs the script of the built Action in $1 as a runner does, in the current directory.
# $BILLING is the program of examples/programs/billing, and $FIXED its correction.
set -euo pipefail
trap 'echo "line $LINENO has failed" >&2; cat log >&2' ERR
cp -r "$1" 'the action'
export GITHUB_ACTION_PATH="$PWD/the action" GITHUB_OUTPUT=$PWD/outputs GITHUB_STEP_SUMMARY=$PWD/summary RUNNER_TEMP=$PWD
IFS='- ' read -r RUNNER_OS RUNNER_ARCH _ <'the action/archives.txt'
export RUNNER_OS RUNNER_ARCH

# expect runs the Action with the arguments $3. It must end with the status $1, and its summary must have the text $2.
expect() {
  local status=0
  rm -f outputs summary
  INPUT_ARGS=$3 bash 'the action/try.sh' >log 2>&1 || status=$?
  [ "$status" = "$1" ] && grep -qx "status=$1" outputs && grep -qF -- "$2" summary
}

expect 1 'Trial: FAIL' "--in orders --out invoices
  --jobs 1 --shrink-runs 0 -- '$BILLING'"
folder=$(sed -n 's/^artifacts=//p' outputs)
grep -q '^replay: *simrun try' "$folder"/*/report.txt
ls "$folder"/*/timeline.html "$folder/junit.xml" >/dev/null

# The annotation comes after the runner accepts commands again.
echo 'raise ValueError("100%")' >'a,b.py'
expect 1 'Trial: BROKEN' "--in orders --out invoices --faults none -- python3 a,b.py"
tail -n 1 log | grep -q '^::error file=.*a%2Cb.py,line=1,.*100%25'

sed -i 's/ [0-9a-f]* / 00 /' 'the action/archives.txt'
expect 2 checksum ''

unpacked=("$PWD"/trial.*/simrun)
export INPUT_SIMRUN=${unpacked[0]}
expect 0 'Trial: PASS' "--in orders --out invoices --faults none -- '$BILLING'"
expect 3 budget "--in orders --out invoices --situations pairs --jobs 1 --budget 0.5s -- '$FIXED'"
expect 2 'there is no trial.yaml' ''
expect 2 'not closed' "--in 'orders"
expect 2 "\$(echo x).yaml" "\"\$(echo x).yaml\""

shard="--in orders --out invoices --strict --situations 'app: a replica is added' -- '$BILLING'"
INPUT_NAME=first expect 0 'only shard 1/2' "--shard 1/2 $shard"
INPUT_COLLECT=simrun-try expect 1 'shard 2/2 is missing' ''
INPUT_NAME=second expect 0 'only shard 2/2' "--shard 2/2 $shard"
INPUT_COLLECT=simrun-try expect 0 'Trial: PASS' ''
test -s "$(sed -n 's/^artifacts=//p' outputs)/situations.html"
INPUT_NAME=second INPUT_SIMRUN='' expect 2 checksum "--shard 0/2 $shard"
INPUT_COLLECT=simrun-try expect 1 'no result for shard 2/2' ''
echo 'the Action has passed'
