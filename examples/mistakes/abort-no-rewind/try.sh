#!/bin/sh
# After an aborted transaction the consumer goes on from its position.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --out invoices --promise once "$@" -- python3 transact.py
