# shellcheck shell=bash disable=SC2154
export CARGO_TARGET_DIR=$tools/rust CARGO_PROFILE_DEV_DEBUG=false
