package example

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// System is a corrected service of examples/programs, with the servers that it needs.
type System struct {
	Name          string
	folder, build string
	file          string   // the name or the text of its trial file
	Targets       []string // patterns for the targets of faults
	Branches      int      // how many a test compares with cold runs
}

const (
	broker   = `(n\d|leader)`
	ofOrders = "\nload: {topic: orders}\npromises:\n  - at-least-once: "
	invoices = ofOrders + "{topic: invoices}"
	inPython = "services: {app: {command: venv/bin/python billing_fixed.py}}" + invoices
)

// withPostgres has a small client, so that most of a run is the database.
const withPostgres = `services:
  db:
    command: test -d data/base || initdb -D data -U postgres; exec postgres -D data -k /tmp
    port: 5432
    volumes: [data]
    ready: {command: "psql -h localhost -U postgres -c 'create table if not exists orders (id text)'"}
  app:
    command:
      - venv/bin/python
      - -c
      - |
        import confluent_kafka, psycopg
        db = psycopg.connect("host=localhost user=postgres", autocommit=True)
        c = confluent_kafka.Consumer({"bootstrap.servers": "{{brokers}}", "group.id": "g", "auto.offset.reset": "earliest",
                                      "enable.auto.offset.store": False, "session.timeout.ms": 6000})
        c.subscribe(["orders"])
        while True:
            m = c.poll()
            if not m.error():
                db.execute("insert into orders values (%s)", [m.key().decode()])
                c.store_offsets(m)
    depends_on: [db]` + ofOrders + `{rows: "psql -h localhost -U postgres -Atc 'select id from orders'", on: db}`

// Systems has one system for each kind of program that a branch must copy.
var Systems = []System{
	{"Python", "python", requirements, inPython, []string{"app", broker}, 8},
	{"Asyncio", "python", requirements + " aiokafka==0.15.0", "services: {app: {command: venv/bin/python billing_asyncio.py}}" + invoices, []string{"app"}, 2},
	{"Java", "java", Maven, "services: {app: {command: java -cp 'target/*' BillingFixed}}" + invoices, []string{"app", broker}, 8},
	{"PostgreSQL", "python", requirements + " 'psycopg[binary]'", withPostgres, []string{"db", "app"}, 8},
	{"ApacheKafka", "python", requirements, inPython + "\nkafka: {engine: 'kafka:4.4.0'}", []string{broker, "app"}, 2},
	{"Node", "node", Npm, "services: {app: {command: node payments-fixed.mjs}}" + ofOrders + "{calls: /charge}", []string{"app"}, 2},
	{"RocksDB", "streams", Maven, "services: {app: {command: java -cp 'target/*' TotalsFixed, volumes: [state]}}" + ofOrders + "{topic: totals}", []string{"app"}, 2},
	{"Spring", "spring", Maven, "fixed.yaml", []string{"db"}, 2},
	{"Redis", "stores", requirements, "redis.yaml", []string{"redis"}, 2},
	{"SQLite", "stores", requirements, "sqlite.yaml", []string{"app"}, 2},
}

// Build returns a folder whose trial.yaml describes the system.
func (s System) Build(t testing.TB) string {
	t.Helper()
	dir, text := Build(t, "examples/programs/"+s.folder, s.build), []byte(s.file)
	if strings.HasSuffix(s.file, ".yaml") {
		text = Must(os.ReadFile(filepath.Join(dir, s.file)))
	}
	Must(0, os.WriteFile(filepath.Join(dir, "trial.yaml"), text, 0o666))
	return dir
}
