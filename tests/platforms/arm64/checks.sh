# shellcheck shell=bash disable=SC2154
# The checks that run on the emulated computer, in /work.

try() { simrun try --in orders --out invoices --patience 5m "$@"; }

check_supervisor() {
  cd sim/linux/supervisor
  supervisor.test -test.timeout 30m
  guests.test -test.timeout 30m
}

check_hardware() {
  for test in TestNothingComesFromTheHardware TestABranchKeepsTheHiddenRegister; do
    exits 0 supervisor.test -test.v -test.run "^$test\$"
    shows "^--- PASS: $test "
  done
}

replays() {
  shows 'in virtual time' '^FAIL: at-least-once'
  exits 1 eval "$(replay_line "$output")"
  shows 'bit for bit'
}

# check_go uses random rounds, because a situation has too few faults to shrink. With this seed the first round passes,
# so the failure has several faults.
check_go() {
  exits 1 try --rounds 10 --seed 5 -- billing
  shows '^result: .*shrunk from [0-9]+ to 1 fault,'
  replays
}

check_python() {
  exits 1 try --situations 'app: kill before send' -- python3 billing.py
  replays
}

check_hashes() {
  for service in fixed 'python3 billing_fixed.py'; do
    # shellcheck disable=SC2086
    exits 0 try -v --artifacts '' --faults 'brief: 1s kill app-1 for 1s' -- $service
    shows 'hash 0x'
    echo "hash of $service: $(grep '^seed' "$output")"
  done
}

check_foreign() {
  exits 1 eval "$(replay_line amd64.txt | sed 's/simrun try/& --json/')"
  shows '"recordedOn":"amd64"' '"occurredAgain":true'
}

# check_image lets simrun start itself under Podman, as it does on macOS and Windows.
check_image() {
  busybox insmod /overlay.ko
  printf '[engine]\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\ninit_path = "/usr/bin/catatonit"\n' >/etc/containers/containers.conf
  podman load -q -i trial-linux-arm64.tar
  cd project
  export TRIAL_RUN_IN=trial:4.3.0 RESULTS=invoices
  exits 1 simrun try --junit results.xml
  shows 'podman runs this test'
  grep -q '<failure' results.xml
  replays
}

check_old_kernel() {
  exits 0 try --faults none -- fixed
  shows 'in real time' 'virtual time on arm64 needs Linux 6.12 or newer, and this is 6\.1\.'
}
