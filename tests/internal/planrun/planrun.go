// Package planrun runs stored plans on the releases of Apache Kafka and ZooKeeper that they name. With "# fixed ENGINE" a plan
// must also pass on that release. With "# rarely" only some schedules of threads show the failure, so the plan may pass; any
// other failure still counts.
//
// Not here: plans on Trial's engine (tools/storedplans).
package planrun

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/machine/testcache"
	"trial/seeds/expect"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/tools/storedplans"
)

var (
	fixedIn = regexp.MustCompile(`(?m)^# fixed (\S+)$`)
	rarely  = regexp.MustCompile(`(?m)^# rarely$`)
)

// OnKafka runs each plan in a subtest.
func OnKafka(t *testing.T, plans []storedplans.Plan) {
	each(t, plans, func(r *run.Result) bool {
		return slices.Contains(r.Unchecked, "W2") && strings.Contains(r.Logs[0].String(), "Kafka")
	})
}

// OnZooKeeper runs each plan in a subtest.
func OnZooKeeper(t *testing.T, plans []storedplans.Plan) {
	each(t, plans, func(r *run.Result) bool { return r.Acked > 0 })
}

func each(t *testing.T, plans []storedplans.Plan, ranOnEngine func(*run.Result) bool) {
	testcache.Avoid()
	for _, p := range plans {
		t.Run(p.Name(), func(t *testing.T) {
			f := p.Parse(t)
			if f.Plan.Engine == nil {
				t.Fatalf("%s names no engine", p.Path)
			}
			r := runOn(t, f.Plan, f.Plan.Engine.Name)
			err := errors.Join(expect.Result(&r, f.Expect, f.Loses, f.Reaches), expect.Waivers(&r, p.Text))
			if rarely.MatchString(p.Text) && r.Verdict == run.Pass {
				t.Log("this run does not show the failure")
				err = nil
			}
			if err != nil || r.Faults == 0 || !ranOnEngine(&r) {
				t.Errorf("%v; %d faults, unchecked %v\nreplay: simrun replay seeds/%s", err, r.Faults, r.Unchecked, p.Path)
			}
			if m := fixedIn.FindStringSubmatch(p.Text); m != nil {
				r := runOn(t, f.Plan, m[1])
				if r.Failed() || r.Faults == 0 {
					t.Errorf("on %s with %d faults: %s", m[1], r.Faults, r.Sentence())
				}
			}
		})
	}
}

func runOn(t *testing.T, p plan.Plan, engine string) run.Result {
	t.Helper()
	e, err := brokers.Load(engine, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	p = p.Clone()
	p.SetEngine(e)
	err = p.Validate()
	if err != nil {
		t.Fatal(err)
	}
	return run.Run(p, run.RunOptions{})
}
