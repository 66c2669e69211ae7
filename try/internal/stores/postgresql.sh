# shellcheck shell=sh disable=SC2154
PGUSER=${POSTGRES_USER:-${POSTGRESQL_USERNAME:-${PGUSER:-postgres}}}
PGPASSWORD=$(secret "${POSTGRES_PASSWORD:-${POSTGRESQL_PASSWORD:-$PGPASSWORD}}" "$POSTGRES_PASSWORD_FILE")
export PGUSER PGPASSWORD PGHOST="127.0.0.1,$HOSTNAME" PGPORT="${port:-${PGPORT:-5432}}" PGCLIENTENCODING=UTF8

client() { psql -XAtqw -v ON_ERROR_STOP=1 "$@"; }

statement() { client -d "${1:-${POSTGRES_DB:-${POSTGRESQL_DATABASE:-$PGUSER}}}" -c "$2"; }

dump() {
  names=$(client -d postgres -c 'select datname from pg_database where datallowconn and not datistemplate order by 1') || exit
  IFS='
'
  for name in $names; do
    client -d "$name" <<'SQL' || exit
select format('select %L', '# ' || concat_ws('.', nullif(current_database(), 'postgres'), nullif(nspname, 'public'), relname)),
       format('select to_jsonb(t.*) from %I.%I t', nspname, relname)
from pg_class c join pg_namespace n on n.oid = relnamespace
where relkind in ('r', 'p') and relpersistence = 'p' and not relispartition and nspname !~ '^(pg_|_timescaledb|information_schema$)'
  and not exists (select from pg_depend where objid = c.oid and deptype = 'e')
order by 1 \gexec
SQL
  done
}
