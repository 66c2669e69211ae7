#!/bin/sh
# A record is marked as seen in Redis before the work.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try trial.yaml "$@"
