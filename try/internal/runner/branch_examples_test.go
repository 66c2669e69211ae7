//go:build linux && (amd64 || arm64)

package runner

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"trial/internal/testkit/tier"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/try/internal/spec"
)

// example is a corrected service of examples/programs.
type example struct {
	name, folder, build, file string
	targets                   []string // of faults
	branches                  int      // eight have each action for two targets
}

const (
	withMaven = "mvn -q -B package"
	withPip   = "python3 -m venv venv && venv/bin/pip install -q -r requirements.txt"
	ofOrders  = "\nload: {topic: orders}\npromises:\n  - at-least-once: "
	invoices  = ofOrders + "{topic: invoices}"
	inPython  = "services: {app: {command: venv/bin/python billing_fixed.py}}" + invoices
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

var examples = []example{
	{"Python", "python", withPip, inPython, []string{"app-1", "n1"}, 8},
	{"Asyncio", "python", withPip + " aiokafka==0.15.0", "services: {app: {command: venv/bin/python billing_asyncio.py}}" + invoices, []string{"app-1"}, 2},
	{"Java", "java", withMaven, "services: {app: {command: java -cp 'target/*' BillingFixed}}" + invoices, []string{"app-1", "n1"}, 8},
	{"PostgreSQL", "python", withPip + " 'psycopg[binary]'", withPostgres, []string{"db", "app-1"}, 8},
	{"ApacheKafka", "python", withPip, inPython + "\nkafka: {engine: 'kafka:4.4.0'}", []string{"n1", "app-1"}, 2},
	{"Node", "node", "npm install --no-audit --no-fund", "services: {app: {command: node payments-fixed.mjs}}" + ofOrders + "{calls: /charge}", []string{"app-1"}, 2},
	{"RocksDB", "streams", withMaven, "services: {app: {command: java -cp 'target/*' TotalsFixed, volumes: [state]}}" + ofOrders + "{topic: totals}", []string{"app-1"}, 2},
	{"Spring", "spring", withMaven, "fixed.yaml", []string{"db"}, 2},
	{"Redis", "stores", withPip, "redis.yaml", []string{"redis"}, 2},
	{"SQLite", "stores", withPip, "sqlite.yaml", []string{"app-1"}, 2},
}

// built returns the folder of the example. SIM_EXAMPLES may name a copy of examples/programs in which all are built.
func (x example) built(t testing.TB) string {
	if all := os.Getenv("SIM_EXAMPLES"); all != "" {
		return filepath.Join(all, x.folder)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", x.build)
	cmd.Dir = t.TempDir()
	err := os.CopyFS(cmd.Dir, os.DirFS("../../../examples/programs/"+x.folder))
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return cmd.Dir
}

// trial returns a trial that has not begun.
func (x example) trial(t testing.TB, o Options) *trial {
	tier.Need(t, tier.Full, "it needs other languages")
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	t.Setenv("PATH", strings.Join(append(postgres, os.Getenv("PATH")), ":"))
	dir := x.built(t)
	name := filepath.Join(dir, x.file)
	if !strings.HasSuffix(x.file, ".yaml") {
		name = filepath.Join(dir, "branches.yaml")
		err := os.WriteFile(name, []byte(x.file), 0o644)
		if err != nil {
			t.Fatal(err)
		}
	}
	described, err := spec.ReadFile(name)
	if err == nil {
		err = described.Complete()
	}
	if err != nil {
		t.Fatal(err)
	}
	o.FirstSeed, o.Patience = 1, time.Minute
	_, err = Prepare(described, &o)
	if err != nil {
		t.Fatal(err)
	}
	tr := newTrial(t.Context(), described, o)
	t.Cleanup(tr.warm.release)
	return tr
}

// warmTrial returns a trial whose warm state exists.
func (x example) warmTrial(t testing.TB) *trial {
	tr := x.trial(t, Options{})
	tr.prepare(t.Context())
	calm := tr.execute(t.Context(), attempt{Attempt: search.Attempt{Seed: 1, Branch: true}})
	if calm.Failed() || !tr.branches() {
		t.Fatalf("%v, %+v, %q", calm.Err, calm.Failure, tr.warm.coldNotes())
	}
	return tr
}

// attempt returns the i-th attempt, which has one brief round with a fault of its own.
func (x example) attempt(t *testing.T, tr *trial, i int) attempt {
	actions := []string{"power", "pause", "stop", "kill"}
	text := fmt.Sprintf("0.%03ds %s %s for 1s", 100+i%900, actions[i/len(x.targets)%len(actions)], x.targets[i%len(x.targets)])
	schedule, err := service.ParseSchedule(text, tr.spec.CheckFault)
	if err != nil {
		t.Fatal(err)
	}
	return attempt{Attempt: search.Attempt{Purpose: search.Shrinking, Seed: 1, Schedule: schedule, Length: search.BriefRounds, Hasty: true, Branch: true}}
}

// addCPU adds the processor time of f, with that of the programs that end in it.
func addCPU(sum *time.Duration, f func()) {
	used := func() time.Duration {
		var own, children syscall.Rusage
		_, _ = syscall.Getrusage(syscall.RUSAGE_SELF, &own), syscall.Getrusage(syscall.RUSAGE_CHILDREN, &children)
		return time.Duration(own.Utime.Nano() + own.Stime.Nano() + children.Utime.Nano() + children.Stime.Nano())
	}
	before := used()
	f()
	*sum += used() - before
}

// Each branch has its own fault, and its own cold run. SIM_RUNS sets their number.
func TestBranchesOfExamplesHaveTheHashesOfColdRuns(t *testing.T) {
	tier.Part(t, "programs", "it needs other languages")
	for n, x := range examples {
		t.Run(x.name, func(t *testing.T) {
			tier.Rotate(t, n, 5)
			tr, schedules := x.warmTrial(t), tier.Runs(t, x.branches, x.branches, x.branches)
			var ofBranches, ofCold time.Duration
			hashes := map[uint64]bool{}
			for i := range schedules {
				var branch, cold outcome
				a := x.attempt(t, tr, i)
				addCPU(&ofCold, func() { cold = tr.executeFrom(t.Context(), a, nil) })
				hashes[cold.Hash] = true
				addCPU(&ofBranches, func() { branch = tr.execute(t.Context(), a) })
				if !branch.branched || branch.Hash != cold.Hash || branch.Verdict() != cold.Verdict() || cold.Err != nil {
					t.Fatalf("%v: %x (%v), cold %x (%v), %q", a.Schedule, branch.Hash, branch.Err, cold.Hash, cold.Err, tr.warm.coldNotes())
				}
			}
			t.Logf("user %d: %d branches of %.2f CPU seconds, cold runs of %.2f, %d hashes", os.Getuid(),
				schedules, ofBranches.Seconds()/float64(schedules), ofCold.Seconds()/float64(schedules), len(hashes))
		})
	}
}

// A branch without a round costs the replay, the copies, the last checks of its promises, and the end of the copies.
func BenchmarkBranch(b *testing.B) {
	for _, x := range examples {
		b.Run(x.name, func(b *testing.B) {
			tr := x.warmTrial(b)
			var cpu time.Duration
			for b.Loop() {
				addCPU(&cpu, func() { tr.execute(b.Context(), attempt{Attempt: search.Attempt{Seed: 1, Branch: true}}) })
			}
			b.ReportMetric(cpu.Seconds()/float64(b.N), "cpu-s/op")
		})
	}
}

// kilobytes returns a field of a file in /proc.
func kilobytes(file, field string) (n int) {
	text, _ := os.ReadFile(file)
	_, rest, _ := strings.Cut(string(text), field)
	_, _ = fmt.Sscan(rest, &n)
	return n
}

// memoryInUse returns the kilobytes of this process, of its children, and of its memory files, and the number of its descriptors.
func memoryInUse() (kb, descriptors int) {
	kb = kilobytes("/proc/self/smaps_rollup", "Pss:")
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		if kilobytes(dir+"/status", "PPid:") == os.Getpid() {
			kb += kilobytes(dir+"/smaps_rollup", "Pss:")
		}
	}
	files, _ := filepath.Glob("/proc/self/fd/*")
	for _, file := range files {
		var st syscall.Stat_t
		if syscall.Stat(file, &st) == nil && st.Nlink == 0 {
			kb += int(st.Blocks / 2)
		}
	}
	return kb, len(files)
}

// It measures at the end of each round, while the copies run.
func TestBranchesOfExamplesDoNotAddUpInMemory(t *testing.T) {
	tier.Part(t, "programs", "it needs other languages")
	tier.Rotate(t, 0, 5)
	x := examples[0]
	tr := x.warmTrial(t)
	type peak struct{ kb, descriptors int }
	var of50, of500 peak
	for i := range 500 {
		a := x.attempt(t, tr, i)
		a.onRound = func() {
			kb, descriptors := memoryInUse()
			of500 = peak{max(of500.kb, kb), max(of500.descriptors, descriptors)}
		}
		o := tr.execute(t.Context(), a)
		if !o.branched || o.Failed() {
			t.Fatalf("%v: %v, %+v", a.Schedule, o.Err, o.Failure)
		}
		if i < 50 {
			of50 = of500
		}
	}
	t.Logf("user %d: the peak of 50 branches is %+v, and of 500 %+v", os.Getuid(), of50, of500)
	if of50.kb == 0 || of500.kb > 2*of50.kb || of500.descriptors > 2*of50.descriptors {
		t.Error("500 branches may take twice as much as 50")
	}
}
