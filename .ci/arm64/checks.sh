# shellcheck shell=bash
# The checks that run on the emulated computer, in /work.

# exits runs a command, which must end with the status $1. shows then requires patterns in its output.
exits() {
  local status=0
  "${@:2}" 2>&1 | tee /run/output || status=$?
  [ "$status" = "$1" ] || { echo "the status is $status, want $1"; return 1; }
}

shows() {
  for pattern in "$@"; do
    grep -qE -- "$pattern" /run/output || { echo "the output lacks: $pattern"; return 1; }
  done
}

replay_line() { sed -n 's/^replay: *//p' "$1"; }

try() { simrun try --in orders --out invoices --patience 5m "$@"; }

check_supervisor() {
  cd sim/program/supervisor
  supervisor.test -test.timeout 30m
}

check_hardware() { supervisor.test -test.run 'TestNothingComesFromTheHardware|TestABranchKeepsTheHiddenRegister'; }

# finds_mistake uses random rounds, because a situation has too few faults to shrink.
finds_mistake() {
  exits 1 try --rounds 10 "$@"
  shows 'in virtual time' '^FAIL: at-least-once' '^[0-9]+ faults shrunk to 1 '
  exits 1 eval "$(replay_line /run/output)"
  shows 'bit for bit'
}

check_go() { finds_mistake -- billing; }

check_python() { finds_mistake --faults crashes -- python3 billing.py; }

check_hashes() {
  for seed in 1 2 3; do
    for service in fixed 'python3 billing_fixed.py'; do
      # shellcheck disable=SC2086
      exits 0 try -v --artifacts '' --seed $seed --faults 'brief: 1s kill app-1 for 1s' -- $service
      shows 'hash 0x'
      echo "hash of $service: $(grep '^seed' /run/output)"
    done
  done
}

check_foreign() {
  exits 1 eval "$(replay_line amd64.txt)"
  shows 'the recorded failure is from amd64.*it has occurred again'
}

# check_image lets simrun start itself under Podman, as it does on macOS and Windows.
check_image() {
  busybox insmod /overlay.ko
  printf '[engine]\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\ninit_path = "/usr/bin/catatonit"\n' >/etc/containers/containers.conf
  podman load -q -i trial-linux-arm64.tar
  cd project
  export TRIAL_RUN_IN=trial:4.3.0 RESULTS=invoices
  exits 1 simrun try --junit results.xml
  shows 'podman runs this trial' 'in virtual time' '^FAIL: at-least-once'
  grep -q '<failure' results.xml
  exits 1 eval "$(replay_line /run/output)"
  shows 'bit for bit'
}

check_old_kernel() {
  exits 0 try --faults none -- fixed
  shows 'in real time' 'virtual time on arm64 needs Linux 6.12 or newer, and this is 6\.1\.'
}
