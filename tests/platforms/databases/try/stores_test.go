package try

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// The relay deletes a row before it sends it.
func TestTryWithSQLForAnOutbox(t *testing.T) {
	trytest.NeedVirtualTime(t)
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	t.Setenv("PATH", strings.Join(append(postgres, os.Getenv("PATH")), ":"))
	const relay = `sql() { psql -h db -U postgres -Atqc "$1"; }
sql 'create table if not exists outbox (n serial)'
while true; do
  rows=$(sql 'delete from outbox returning n')
  sleep 1
  for n in $rows; do echo "sent $n"; done
done`
	code, output := trials.File(t, `
services:
  db:
    command: initdb -D data -U postgres && echo 'host all all all trust' >> data/pg_hba.conf && postgres -D data -k '' -h db
    port: 5432
    volumes: [data]
  app: {command: sh relay.sh, depends_on: [db], replicas: 1}
load: {service: db, sql: insert into outbox default values returning n, take: {row: body}, key: "{{row}}", rate: 1}
promises: [at-least-once: {lines: 'sent (\d+)'}]`, map[string]string{"relay.sh": relay}, "--faults", "brief: 1.5s kill app-1 for 1s", "--shrink-runs", "0")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, events: [{kind: request, peer: db}]}")
}

// databases has scripts that start a server and give it two rows, with the variables of its official image.
var databases = map[string]struct{ variables, script, table string }{
	"PostgreSQL": {"POSTGRES_USER: shop, POSTGRES_PASSWORD: open-sesame", `
echo open-sesame > /tmp/word
initdb -D data -U shop --pwfile /tmp/word -A scram-sha-256 --no-sync --no-locale
pg_ctl -D data -o "-k ''" start
PGPASSWORD=open-sesame psql -h localhost -U shop postgres -c 'create database shop' -c '\c shop' \
  -c "create table \"Order\" (n int, t text); insert into \"Order\" values (1, E'a\nb'), (2, null)"`, "shop.Order"},
	"MySQL": {"MYSQL_ROOT_PASSWORD: open-sesame", `
options="--no-defaults --datadir=$PWD/data/db --performance-schema=OFF --mysqlx=OFF"
mysqld $options --initialize-insecure
mysqld $options --socket=mysql.sock &
until mysql --no-defaults -S data/db/mysql.sock -u root -e "create database shop; create table shop.order (n int, t text, b blob);
  insert into shop.order values (1, 'a\nb', 0xff00), (2, null, null); set password = 'open-sesame'"; do sleep 2; done`, "shop.order"},
	"MongoDB": {"", `
mongod --dbpath data --nounixsocket --quiet &
printf '%s\n' '{"n":1,"t":"a\nb"}' '{"n":2}' | mongoimport -d shop -c orders`, "shop.orders"},
	"Redis": {"REDIS_PASSWORD: open-sesame", `
redis-server --dir data --requirepass open-sesame &
sleep 1
printf '%s\n' 'hset order:1 n 1 t "a\nb"' 'set order:lock 1 ex 9999' 'zadd z 1 a' 'sadd s a' 'rpush l a' 'select 2' 'xadd order:2 * n 2' |
  redis-cli -a open-sesame`, "order"},
	"SQLite": {"", `
sqlite3 data/shop "create table [order] (n, t); insert into [order] values (1, 'a' || char(10) || 'b'), (2, x'ff00')"`, "order"},
}

// The servers must be in PATH.
func TestTryReadsDatabases(t *testing.T) {
	trytest.NeedVirtualTime(t)
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	t.Setenv("PATH", strings.Join(append(postgres, os.Getenv("PATH")), ":"))
	for name, db := range databases {
		t.Run(name, func(t *testing.T) {
			file := `
topics: [invoices]
services:
  db: {command: sh -e db.sh, volumes: [data], ready: {line: ^filled}, environment: {` + db.variables + `}}
  app: {command: SERVICE, depends_on: [db], replicas: 1}
load: {topic: orders}
promises:
  - always: let rows = items("` + db.table + `"); len(rows) == 2 && int(rows[1].value.n) == 2 && rows[0].value.t == "a\nb"`
			code, output := trials.File(t, file, map[string]string{"db.sh": db.script + "\necho filled\nsleep 100000"}, "--faults", "none")
			trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
		})
	}
}
