# shellcheck shell=sh disable=SC2154
program=mysql
has mariadb && program=mariadb

client() {
  MYSQL_PWD=$password $program --no-defaults --default-character-set=utf8mb4 -NBr -u "$user" "$via" ${tcp:+"--port=${port:-3306}"} "$@"
}

# log_in tries a user at the sockets and the addresses of this machine. Many servers accept root only at one of them.
log_in() {
  user=$1 password=$2 tcp=
  for socket in /run/mysqld/mysqld.sock ./*.sock ./*/*.sock ./*/*/*.sock; do
    via=--socket=$socket
    [ -S "$socket" ] && client -e 'do 1' && return
  done
  tcp=yes
  for via in --host=127.0.0.1 "--host=$HOSTNAME"; do
    client -e 'do 1' && return
  done
}

log_in root "$(secret "${MARIADB_ROOT_PASSWORD:-$MYSQL_ROOT_PASSWORD}" "${MARIADB_ROOT_PASSWORD_FILE:-$MYSQL_ROOT_PASSWORD_FILE}")" ||
  log_in "${MARIADB_USER:-${MYSQL_USER:-root}}" "$(secret "${MARIADB_PASSWORD:-$MYSQL_PASSWORD}" "${MARIADB_PASSWORD_FILE:-$MYSQL_PASSWORD_FILE}")" || exit

statement() {
  name=${1:-${MARIADB_DATABASE:-$MYSQL_DATABASE}}
  client ${name:+"--database=$name"} -e "$2"
}

queries() {
  client <<'SQL'
set group_concat_max_len = 1000000;
select concat('select ', quote(concat('# ', table_schema, '.', table_name)), '; select replace(json_object(',
  group_concat(quote(column_name), if(data_type regexp 'binary|blob|bit', ', hex(`', ', (`'), replace(column_name, '`', '``'), '`)'),
  '), ''\\n'', '' '') from `', replace(table_schema, '`', '``'), '`.`', replace(table_name, '`', '``'), '`;')
from information_schema.columns join information_schema.tables using (table_schema, table_name)
where table_type = 'BASE TABLE' and table_schema not in ('mysql', 'sys', 'information_schema', 'performance_schema')
group by table_schema, table_name order by 1;
SQL
}

dump() {
  all=$(queries) || exit
  printf '%s\n' "$all" | client
}
