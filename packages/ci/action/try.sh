#!/usr/bin/env bash
# The step of the Action: gets simrun, and runs one trial or collects its shards. simrun itself writes the summary and the files.
set -euo pipefail

fail() {
  echo "::error::$1"
  printf '\n### Trial: ERROR\n\n%s\n' "$1" >>"$GITHUB_STEP_SUMMARY"
  echo status=2 >>"$GITHUB_OUTPUT"
  exit 2
}

sha256() {
  if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1
}

# download unpacks simrun in $work. A release adds archives.txt, whose lines have a runner, a checksum and an address.
download() {
  local line sum address
  line=$(grep -s "^$RUNNER_OS-$RUNNER_ARCH " "$GITHUB_ACTION_PATH/archives.txt") ||
    fail "This copy of the Action has no simrun for $RUNNER_OS-$RUNNER_ARCH. Name the program in the input simrun."
  read -r _ sum address <<<"$line"
  curl --fail --silent --show-error --location --retry 3 --output "$work/archive" "$address" ||
    fail "Downloading simrun failed."
  [ "$(sha256 <"$work/archive")" = "$sum" ] || fail "The simrun archive does not match the release's checksum."
  case $address in
  *.zip) unzip -q "$work/archive" -d "$work" ;;
  *) tar -xzf "$work/archive" -C "$work" ;;
  esac
}

# The folder is relative, so that the replay line also works in another checkout.
name=${INPUT_NAME:-trial}
artifacts=simrun-try/${name//[^A-Za-z0-9_-]/-}

# A shard empties its earlier report first, because this script may end before simrun starts. Shard 0 is the last one.
if [[ -z ${INPUT_COLLECT:-} && ${INPUT_ARGS:-} == *--shard* && -d $artifacts ]]; then
  report='shard-*-of-*.json'
  if [[ $INPUT_ARGS =~ --shard[^0-9a-z]+([0-9]+)/([0-9]+) ]]; then
    number=$((10#${BASH_REMATCH[1]})) all=$((10#${BASH_REMATCH[2]}))
    report=shard-$((number > 0 ? number : all))-of-$all.json
  fi
  find "$artifacts" -name "$report" -exec cp /dev/null {} ';'
fi

work=$(mktemp -d "$RUNNER_TEMP/trial.XXXXXX")
simrun=${INPUT_SIMRUN:-$work/simrun}
[ -n "${INPUT_SIMRUN:-}" ] || download
command -v "$simrun" >/dev/null || fail "The input simrun names no program."

args=(try --test "$name" --artifacts "$artifacts" --summary "$GITHUB_STEP_SUMMARY" --junit "$artifacts/junit.xml")

# xargs understands quotes, but runs and expands nothing.
if [[ ${INPUT_ARGS:-} == *[![:space:]]* ]]; then
  xargs printf '%s\0' <<<"${INPUT_ARGS//$'\\\n'/}" >"$work/args" || fail "A quote in the input args is not closed."
  while IFS= read -r -d '' word; do args+=("$word"); done <"$work/args"
fi
collect=${INPUT_COLLECT:-}
unset INPUT_ARGS INPUT_COLLECT INPUT_NAME INPUT_SIMRUN # the service would inherit them
mkdir -p "$artifacts"
find "$artifacts" -name annotations.txt -delete
if [ -n "$collect" ]; then
  args=(collect -o "$artifacts" -- "$collect")
  export TRIAL_SUMMARY=$GITHUB_STEP_SUMMARY
fi
echo "artifacts=$(pwd -W 2>/dev/null || pwd)/$artifacts" >>"$GITHUB_OUTPUT" # -W is for Windows

# The report quotes the output of the service, which must not give commands to the runner.
token=$(head -c 32 /dev/urandom | sha256)
echo "::stop-commands::$token"
(exec -a simrun "$simrun" "${args[@]}" 2>&1) &
trial=$!
trap 'kill "$trial" 2>/dev/null || true' INT TERM
status=0
wait "$trial" || status=$?
wait # a signal ends the first wait before simrun has written its report
echo "::$token::"
find "$artifacts" -name annotations.txt -exec grep -hE '^::(error|warning|notice) file=' {} + || true
echo "status=$status" >>"$GITHUB_OUTPUT"
exit "$status"
