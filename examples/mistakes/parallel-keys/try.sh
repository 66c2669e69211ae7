#!/bin/sh
# Two updates of one key are handled in parallel.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try trial.yaml "$@"
