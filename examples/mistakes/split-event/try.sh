#!/bin/sh
# One change becomes three records, and the first marks the change as done.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --topic invoices --promise same-result "$@" -- go run .
