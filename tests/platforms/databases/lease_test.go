//go:build linux && (amd64 || arm64)

package databases

import (
	"testing"

	"trial/sim/brokers"
	"trial/tests/internal/example"
	"trial/tests/internal/leasebroker"
	"trial/tests/internal/suite"
)

func TestMain(m *testing.M) { leasebroker.Main(m) }

func TestABrokerWithALeaseInPostgreSQL(t *testing.T) {
	t.Setenv("PATH", example.PathWithPostgres())
	suite.Tool(t, "initdb")
	e := example.Must(leasebroker.Load(t, `services:
  db:
    command: |
      test -d data/base || { initdb -N -D data -U postgres && echo 'host all all all trust' >>data/pg_hba.conf; }
      postgres -D data -k '' -h db
    volumes: [data]
    healthcheck: {test: pg_isready -h db -U postgres}
  schema:
    command: psql -h db -U postgres -c 'create table lease as select 0 as n'
    depends_on: {db: {condition: service_healthy}}
node:
  start: >-
    SELF broker & while sleep 1; do echo "update lease set n = n + 1 returning 'lease', n;"; done | psql -qAt -v ON_ERROR_STOP=1; exit 1
  environment: {LISTEN: "{{.Host}}:{{.Port}}", DATA: "{{.Data}}", PGHOST: db, PGUSER: postgres}
`))
	var series brokers.Series
	defer series.Close()
	const next = `\n([^|]*\n)*[^|]*` // up to the next row
	for _, c := range [][]string{
		{`3.5s refuse one-statement "update lease" at db with deadlock for 2s`, `ERROR: +deadlock detected`, `lease\|3` + next + `lease\|4`},
		{"3.5s late store-write-answer from db after reset of receiver for 1s", `lease\|3` + next + `lease\|5`},
		{"3.5s late store-write from n1 for 4s\n4.5s kill n1 for 1s", `lease\|5` + next + `lease\|7`},
		{"3.5s kill db for 1s", `automatic recovery in progress`, `lease\|3` + next + `lease\|4`},
	} {
		leasebroker.Expect(t, series.Run(leasebroker.Plan(e, c[0])), c[1:]...)
	}
	if shared, why := series.Shared(); shared != 3 {
		t.Errorf("%d runs have started from the copy: %v", shared, why)
	}
}
