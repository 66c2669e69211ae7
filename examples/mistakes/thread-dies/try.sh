#!/bin/sh
# A failed commit ends the consumer's thread, and the process lives on.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --out invoices "$@" -- python3 worker.py
