# shellcheck shell=sh
# Each try.sh reads this in its own folder.
export SIMRUN="${SIMRUN:-simrun}" PYTHONPATH=../internal/kit
