package cluster_test

import (
	"strings"
	"testing"

	"trial/engine"
	"trial/engine/kafka"
	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/brokers/inprocess"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/testkit/faulttest"
)

// The two restarts make the broker truncate, rename and delete files, so that faults such as failtruncate can fire.
const withRestart = `plan 1
seed 1
mode unbounded
for 4s
brokers 1
net latency=1ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=1ms bytes.per.ms=500000
set broker.heartbeat.interval.ms=200
set broker.session.timeout.ms=1000
set controller.quorum.election.timeout.ms=200
set offsets.topic.num.partitions=1
set offsets.topic.replication.factor=1
set group.initial.rebalance.delay.ms=0
set group.min.session.timeout.ms=500
topic t partitions=1 replicas=1
topic u partitions=1 replicas=1
client c1 worker topics=2 output=1 group=1 group.session.ms=1500 every.ms=200
client c2 producer topics=2 rate=10
faults
2.3s shortappend n1 for 0.3s
3.5s stop n1 for 0.1s
`

func TestTheClusterAppliesEachFaultThatItClaims(t *testing.T) {
	other := &plan.Engine{Name: "other", Described: true, Release: [2]int{4, 4}, Metadata: plan.FromKRaft, KafkaLogs: true,
		Driver: inprocess.Driver(func(own kafka.Config, _ []kafka.Config) engine.Program { return kafka.New(own) })}
	for place, node := range map[catalog.Place]string{catalog.Brokers: "n1", catalog.Engines: "n1", catalog.Simulated: "c1"} {
		run := func(t *testing.T, extra ...faults.Fault) (trace, skipped string) {
			p, err := cluster.ParsePlan(withRestart)
			if err != nil {
				t.Fatal(err)
			}
			if p.Faults = append(extra, p.Faults...); place == catalog.Engines {
				p.SetEngine(other)
			}
			var text strings.Builder
			cluster.Run(p, cluster.RunOptions{Trace: &text, OnFault: func(s run.Struck) {
				if extra != nil && s.Fault.At == extra[0].At {
					skipped += s.Skipped
				}
			}})
			return text.String(), skipped
		}
		t.Run(place.String(), func(t *testing.T) {
			without, _ := run(t)
			faulttest.EachClaim(t, place, node, func(t *testing.T, f faults.Fault) string {
				switch d := catalog.Of(f.Action); {
				case d.Target == catalog.Thread:
					t.Skip("only brokers that are processes have threads; sim/linux tests those")
				case place == catalog.Simulated && (d.Target == catalog.Requests || d.Target == catalog.Permissions):
					t.Skip("the brokers apply it, and only to a service; sim/bubble tests that")
				case d.Target == catalog.Timers && place == catalog.Simulated:
					f.Timer.Class = "offset-commit"
				case d.Target == catalog.Link && place != catalog.Simulated: // the producer sends records
					f.Left, f.Right = []faults.Target{{Node: "c2"}}, f.Left
				}
				with, skipped := run(t, f)
				if skipped != "" {
					return skipped
				}
				return faulttest.Unchanged(without, with)
			})
		})
	}
}
