package runner

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/spec"
	"trial/sim/testkit/trytest"
	"trial/try/internal/report"
)

// deployment is a whole trial of a scripted service, with the search, the reference runs and the report. Its programs only sleep.
// The strings are parts of trial.yaml.
type deployment struct {
	script
	keys     string // of the service; the default is one instance
	topics   string
	rate     int    // records per second; the default is 2
	lines    string // the file of the load, if it has one
	promises string
	faults   string
	scenario string // in place of faults
	strict   bool
}

// The hook gives an instance the time to leave its group. Replication and records would be most of the cost.
const deploymentFile = `
kafka: {brokers: 1}
services: {app: {command: sleep 1000000, lifecycle: {preStop: {sleep: {seconds: 1}}}, %s}}
topics: %s
load: %s
promises: [%s]
`

func (d deployment) spec(t *testing.T) *spec.Spec {
	dir, load := t.TempDir(), fmt.Sprintf("{topic: orders, rate: %d}", cmp.Or(d.rate, 2))
	if d.lines != "" {
		load = "{topic: orders, file: orders.jsonl}"
		trytest.Must(0, os.WriteFile(filepath.Join(dir, "orders.jsonl"), []byte(d.lines), 0o666))
	}
	text := fmt.Appendf(nil, deploymentFile, cmp.Or(d.keys, "replicas: 1"), cmp.Or(d.topics, "[orders, invoices]"), load, cmp.Or(d.promises, atLeastOnce))
	trytest.Must(0, os.WriteFile(filepath.Join(dir, "trial.yaml"), text, 0o666))
	s, err := spec.ReadFile(filepath.Join(dir, "trial.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if s.Faults = d.faults; d.scenario != "" {
		s.Situations = service.Selection{d.scenario}
	}
	if err := s.Complete(); err != nil {
		t.Fatal(err)
	}
	return s
}

// attach starts an instance with each program of a run, and closes it when that is told to stop.
func (d deployment) attach(r *run) {
	instances := map[*linux.Machine]*instance{}
	r.w.OnTick = append(r.w.OnTick, func() {
		for _, m := range r.w.Machines {
			switch a := instances[m]; {
			case !m.Running():
			case a == nil || a.start != m.Starts:
				instances[m] = startInstance(&machineHost{w: r.w, m: m, start: m.Starts}, d.script)
			case m.Stopping():
				a.close()
			}
		}
	})
}

// expect runs the trial without shrinking, and matches its JSON report with the patterns of [trytest.ExpectJSON].
func (d deployment) expect(t *testing.T, patterns ...string) {
	t.Helper()
	if why := linux.VirtualTime(); why != nil {
		t.Skip(why)
	}
	s, o := d.spec(t), Options{FirstSeed: 1, Jobs: 1, Cold: true, Patience: time.Minute, Options: report.Options{Verbose: true}}
	trytest.Must(Prepare(s, &o))
	tr := newTrial(t.Context(), s, o)
	tr.onRun = d.attach
	rep, _, err := tr.findFailure(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	rep.End(0)
	if d.strict {
		rep.ApplyStrict()
	}
	output := trytest.Must(json.Marshal(struct {
		*report.Report
		Text string `json:"text"`
	}{rep.Published(), rep.Text()}))
	trytest.ExpectJSON(t, 0, string(output), 0, patterns...)
}

// deployments is a table test: it maps the name of a subtest to a scripted service, and a pattern that its JSON report must match.
type deployments map[string]struct {
	deployment
	want string
}

func (all deployments) run(t *testing.T) {
	t.Parallel()
	for name, c := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.expect(t, c.want)
		})
	}
}

// Parts of files and patterns that several tests use.
const (
	atLeastOnce, once = "at-least-once: {topic: invoices}", "once: {topic: invoices}"
	two               = "replicas: 2"
	onePartition      = "{orders: {partitions: 1}, invoices: {partitions: 1}}"
	killAfterCommit   = "brief: 1s kill app-1 after commit for 1s"

	passes    = "verdict: pass, "
	fails     = "verdict: fail, "
	lostOrder = fails + "broken: {kind: lost, promise: at-least-once from orders to invoices}, "
)
