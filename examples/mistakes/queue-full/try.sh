#!/bin/sh
# A record is dropped when the producer's queue is full.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --out invoices "$@" -- python3 bulk.py
