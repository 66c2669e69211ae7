package databases

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/tests/internal/example"
)

// The servers must be in PATH. A comment in a statement of check.py selects its error.
func TestTheStateOfADatabaseAgreesWithARefusal(t *testing.T) {
	dir := example.Build(t, "tests/platforms/databases/testdata/refusals", example.Pip+"-r requirements.txt")
	ofSQL := []string{`one-statement "once" at db with any`}
	for _, name := range []string{"deadlock", "timeout", "read-only"} {
		ofSQL = append(ofSQL, fmt.Sprintf("statement %q at db with %[1]s", name))
	}
	for _, db := range []struct {
		name, start string
		refusals    []string
	}{
		{"postgres", `initdb -D data -U postgres --no-sync --no-locale
echo 'host all all all trust' >> data/pg_hba.conf
pg_ctl -D data -o "-k '' -h db" start`, append([]string{`statement "conflict" at db with conflict`}, ofSQL...)},
		{"mysql", `options="--no-defaults --datadir=$PWD/data/db --performance-schema=OFF --mysqlx=OFF"
mysqld $options --initialize-insecure
mysqld $options --socket=mysql.sock &
until mysql --no-defaults -S data/db/mysql.sock -u root -e "create database shop; create table shop.t (n int);
  create user shop; grant all on shop.* to shop"; do sleep 2; done`, ofSQL},
		{"redis", "redis-server --dir data --protected-mode no &\nsleep 1", []string{`statement "INCRBY" at db with any`, "statement at db with conflict"}},
	} {
		t.Run(db.name, func(t *testing.T) {
			file := fmt.Sprintf(`
services:
  db: {command: %q, volumes: [data], ready: {line: ^serving}}
  app: {command: venv/bin/python check.py %s, depends_on: [db], replicas: 1}
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]`, db.start+"\necho serving\nsleep 100000", db.name)
			err := os.WriteFile(filepath.Join(dir, "trial.yaml"), []byte(file), 0o666)
			if err != nil {
				t.Fatal(err)
			}
			faults := `1s pause app-1 after output "all checked" for 0.1s; 1s refuse ` + strings.Join(db.refusals, " for 6s; 1s refuse ") + " for 6s"
			out, err := example.Shell(t, dir, "exec simrun try trial.yaml --shrink-runs 0 --faults '"+faults+"'")
			if err != nil || !strings.Contains(out, "result:   PASS") {
				t.Error(out)
			}
		})
	}
}
