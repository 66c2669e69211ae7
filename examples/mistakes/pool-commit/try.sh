#!/bin/sh
# A worker marks its record for the commit while an earlier one is still in work.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --out invoices "$@" -- go run .
