#!/bin/sh
# A retry of a charge gets a new idempotency key.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --calls /charge --promise once "$@" -- python3 charge.py
