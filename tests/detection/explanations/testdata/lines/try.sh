#!/bin/sh
cd "$(dirname "$0")" || exit 2
exec "$SIMRUN" try --in orders --out invoices --volume state "$@" -- python3 app.py
