package main

import (
	"maps"
	"testing"

	"trial/checks"
	"trial/engine"
	"trial/engine/kafka"
	"trial/sim/brokers/inprocess"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service/baseline"
	"trial/sim/service/failure"
	"trial/sim/testkit/trytest"
)

// planOfBrokerWith has a power failure of a broker that does not sync, and that has further settings.
func planOfBrokerWith(settings map[string]string) plan.Plan {
	p := trytest.Must(plan.ParsePlan(`plan 1
mode unbounded
for 6s
brokers 1
net latency=2ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=2ms bytes.per.ms=500000
set log.flush.interval.messages=1
topic t partitions=1 replicas=1
client c1 producer rate=4
faults
4s power n1 for 1s
`))
	p.Seed = 1
	p.SetEngine(&plan.Engine{Name: "mine", Described: true, Release: [2]int{4, 4}, Metadata: plan.FromRequests,
		Driver: inprocess.Driver(func(own kafka.Config, _ []kafka.Config) engine.Program {
			own.Settings = maps.Clone(own.Settings)
			delete(own.Settings, "log.flush.interval.messages")
			maps.Copy(own.Settings, settings)
			return kafka.New(own)
		})})
	return p
}

func TestAnEntryWithNeedsAcceptsNoFailureThatNeedsNoFault(t *testing.T) {
	t.Chdir(t.TempDir())
	for oldest, needsFault := range map[string]bool{"1000": false, "3600000": true} { // the plan allows no retention
		p := planOfBrokerWith(map[string]string{"log.retention.ms": oldest, "log.roll.ms": oldest, "log.retention.check.interval.ms": "500", "log.initial.task.delay.ms": "0"})
		check := func(r *runCommand) timed {
			return r.withControl(t.Context(), timed{Result: run.Run(p, run.RunOptions{})})
		}
		var sum failure.Summary
		first := check(&runCommand{})
		first.addTo(&sum)
		allNeed := true
		for _, report := range sum.Shrink(failure.Options{Stop: func() bool { return true }}) {
			entry, _, err := baseline.ReadOffer(trytest.Must(report.Offer("logs")))
			trytest.Must(0, err)
			allNeed = allNeed && len(entry.Needs) > 0
			p.Engine.Accepted = append(p.Engine.Accepted, checks.Acceptance{Rule: string(entry.Kind), Kind: entry.Subject, Needs: []string{"power"}})
		}
		if allNeed != needsFault {
			t.Errorf("%s ms: all offers need faults: %v", oldest, allNeed)
		}
		var r runCommand
		for i := range 3 {
			got, due := check(&r), i < 2
			if (got.overruled || got.control != nil) != due || got.Failed() != (due && !needsFault) {
				t.Errorf("%s ms, run %d: %s; overruled: %v", oldest, i, got.Sentence(), got.overruled)
			}
		}
	}
}
