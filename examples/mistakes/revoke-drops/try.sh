#!/bin/sh
# The open batch of a revoked partition is dropped, but committed.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --out invoices "$@" -- go run .
