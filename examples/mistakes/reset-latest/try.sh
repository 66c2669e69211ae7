#!/bin/sh
# With auto.offset.reset=latest, the first records of a new partition are skipped.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --out invoices "$@" -- python3 latest.py
