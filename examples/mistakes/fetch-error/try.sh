#!/bin/sh
# A poll with an error for one partition is dropped, with the records of the others.
cd "$(dirname "$0")" && . ../env.sh || exit 2
exec "$SIMRUN" try --in orders --out invoices "$@" -- go run .
