#!/bin/sh
# At SIGTERM the offsets are committed, but the buffer is not written.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --out invoices "$@" -- python3 buffered.py
