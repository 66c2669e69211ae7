# shellcheck shell=sh disable=SC2154
# A service that embeds SQLite often lacks its shell.
client() {
  if has sqlite3; then
    sqlite3 -init /dev/null -batch -bail -readonly -cmd '.timeout 10000' "$detail" "$1"
  else
    python3 -c '
import sqlite3, sys
db = sqlite3.connect(sys.argv[1], timeout=10)
for query in sys.argv[2].split(";\n"):
    for row in db.execute(query):
        print(row[0])' "$detail" "$1"
  fi
}

dump() {
  queries=$(client "select printf('select %Q union all select json_object(%s) from \"%w\";', '# ' || t.name,
      group_concat(printf('%Q, iif(typeof(\"%w\") = ''blob'', hex(\"%w\"), \"%w\")', c.name, c.name, c.name, c.name)), t.name)
    from sqlite_master t, pragma_table_info(t.name) c where t.type = 'table' and t.name not like 'sqlite_%' group by t.name") || exit
  [ -z "$queries" ] || client "$queries"
}
