#!/bin/bash
# What the examples need of the official image's interface: POSTGRES_PASSWORD, and SQL files in /docker-entrypoint-initdb.d.
set -e
if [ "$UID" = 0 ]; then
  chown postgres "$PGDATA"
  exec gosu postgres "$0" "$@"
fi
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  initdb --pwfile <(echo "$POSTGRES_PASSWORD")
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  pg_ctl start -o "-c listen_addresses=''"
  cat /docker-entrypoint-initdb.d/*.sql | psql -v ON_ERROR_STOP=1
  pg_ctl stop
fi
exec "$@"
