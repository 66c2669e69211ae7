package cluster_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/client/workload"
	"trial/internal/data/xslices"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/testkit/sweep"
)

func losslessPlan(t *testing.T, elr bool, topic, producer, faults string) cluster.Plan {
	t.Helper()
	p, err := cluster.ParsePlan(fmt.Sprintf(`plan 1
seed 0x2c
mode lossless
for 30s
brokers 3
elr %t
net latency=1ms jitter=1ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=2ms bytes.per.ms=500000
set broker.heartbeat.interval.ms=500
set broker.session.timeout.ms=3000
set replica.lag.time.max.ms=2000
topic t partitions=1 %s
do 1s producer shop topic=t rate=10 %s
faults
%s
`, elr, topic, producer, faults))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

const safeTopic = "replicas=3 min.insync.replicas=2"

func TestTheAimedPowerFailureSeparatesSafeFromUnsafe(t *testing.T) {
	const lag = "4s hold replication from rest for 10s"
	for _, x := range []struct {
		elr             bool
		topic, producer string
		copies          int
		risk            string // "" if no record may be lost
	}{
		{true, safeTopic, "acks=all", 2, ""},
		{true, "replicas=2 min.insync.replicas=2", "acks=all", 2, ""},
		{true, "replicas=3 flush.messages=1", "acks=all", 1, ""},
		{false, safeTopic, "acks=all", 1, "eligible.leader.replicas.version=0"},
		{true, "replicas=3", "acks=all", 1, "min.insync.replicas=1"},
		{true, "replicas=1", "acks=all", 1, "replication factor 1"},
		{true, safeTopic, "acks=1 enable.idempotence=false", 1, "acks=1"},
	} {
		p := losslessPlan(t, x.elr, x.topic, x.producer, lag)
		losses := 0
		for p.Seed = 1; p.Seed <= 3; p.Seed++ { // a power failure may spare all unsynced data
			r := run.Aimed(p)
			if r.First() == run.LossRule {
				losses++
			} else if r.Failed() {
				t.Errorf("%+v: %s", x, r.Sentence())
			}
			risks := strings.Join(xslices.Map(r.Risks, func(r run.Risk) string { return r.Setting }), " ")
			if r.Margin.Copies != x.copies || risks != x.risk || r.Blackouts != 1 {
				t.Errorf("%+v: margin %+v, %d power failures, risks %q", x, r.Margin, r.Blackouts, risks)
			}
		}
		if (losses > 0) != (x.risk != "") {
			t.Errorf("%+v: %d of 3 seeds lose records", x, losses)
		}
	}
}

// A killed broker leaves the ELR, so a power failure beside it loses the records of a safe configuration.
func TestOnlyOneBrokerCrashesAtATime(t *testing.T) {
	p := losslessPlan(t, true, safeTopic, "acks=all", `4.09s kill n3 for 3.51s
4.63s hold replication from rest for 11.17s
7.80s kill leader of t-0 for 0.76s
9.12s power n2 for 2.45s`)
	if r := cluster.Run(p, cluster.RunOptions{}); r.Failed() || r.Lost > 0 || r.Faults != 3 || r.Blackouts != 1 {
		t.Errorf("%s: %d records lost, %d faults, %d power failures", r.Sentence(), r.Lost, r.Faults, r.Blackouts)
	}
	p.Mode = cluster.Unbounded
	if r := cluster.Run(p, cluster.RunOptions{}); r.Lost == 0 {
		t.Error("without the model these faults lose no record, so they test nothing")
	}
}

func TestAFailedShutdownCountsAsACrash(t *testing.T) {
	const stops = "4s stop n2 for 8s\n6s stop n3 for 5s\n9s power n1 for 1s\n"
	clean := cluster.Run(losslessPlan(t, true, safeTopic, "acks=all", stops), cluster.RunOptions{})
	if clean.Failed() || clean.Blackouts != 1 {
		t.Errorf("after a clean shutdown: %s, %d power failures", clean.Sentence(), clean.Blackouts)
	}
	for _, file := range []string{"log", "recovery-point-offset-checkpoint"} { // only the first one prevents the marker
		r := cluster.Run(losslessPlan(t, true, safeTopic, "acks=all", stops+"5s hold registration from n3 for 9s\n6s failsync "+file+" of n3 for 2s"), cluster.RunOptions{})
		if r.Failed() || r.Lost > 0 || r.Blackouts != 0 {
			t.Errorf("after a failed sync of %s: %s, %d power failures", file, r.Sentence(), r.Blackouts)
		}
	}
}

func TestMeasuringTheMarginChangesNoRun(t *testing.T) {
	p, err := cluster.Draw(3, cluster.Options{For: plan.DefaultFor / 3})
	if err != nil {
		t.Fatal(err)
	}
	plain, measured := cluster.Run(p, cluster.RunOptions{}), cluster.Run(p, cluster.RunOptions{Margin: true})
	if plain.Hash != measured.Hash || plain.Margin.Copies != 0 || measured.Margin.Copies == 0 {
		t.Errorf("hashes %#x and %#x, margins %+v and %+v", plain.Hash, measured.Hash, plain.Margin, measured.Margin)
	}
}

func TestLosslessSeedsWeakenNothingAndIgnoreTheConfiguration(t *testing.T) {
	unsafe := []cluster.Setting{{Key: plan.MinISR, Value: "1"}, {Key: plan.ELRFeature, Value: "0"}, {Key: plan.UncleanElection, Value: "true"}}
	for _, seed := range sweep.Seeds(t, 1, 100) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: []string{plan.Core, plan.All}[seed%2], Mode: cluster.Lossless})
		if err != nil {
			t.Fatal(err)
		}
		weakClient := func(c cluster.Client) bool {
			return c.Role == workload.Producer && c.Acks != -1 || c.Upkeep != 0 || c.Role == workload.Requester
		}
		weakTopic := func(x cluster.Topic) bool { return p.MinISR(x.Name) < 2 }
		weakSetting := func(s cluster.Setting) bool { return plan.ChangesGuarantees(s.Key) }
		if !p.ELR || p.Setting(plan.MinISR) != "2" || slices.ContainsFunc(p.Clients, weakClient) || slices.ContainsFunc(p.Topics, weakTopic) || slices.ContainsFunc(p.Settings, weakSetting) {
			t.Fatalf("the seed weakens a guarantee:\n%v", p)
		}
		o := cluster.Options{Mode: cluster.Lossless, NoClients: true, Set: []cluster.Setting{{Key: plan.MinISR, Value: "2"}}}
		safe, _ := cluster.Draw(seed, o)
		o.Set = unsafe
		if other, err := cluster.Draw(seed, o); err != nil || other.ELR || other.Faults.String() != safe.Faults.String() {
			t.Fatalf("%v: an unsafe configuration gets\n%v\ninstead of\n%v", err, other, safe.Faults)
		}
	}
}

// These seeds have followers that truncate their logs, which must not count as missing copies.
func TestASafeConfigurationKeepsTwoCopies(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 0x1c, 3) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: plan.Core, Mode: cluster.Lossless})
		if err != nil {
			t.Fatal(err)
		}
		if r := run.Aimed(p); r.Failed() || r.Margin.Copies == 1 || r.Risks != nil {
			t.Errorf("seed %#x: %s, with %d copies and the risks %v", seed, r.Sentence(), r.Margin.Copies, r.Risks)
		}
	}
}

func TestGeneratedTopicsGetTheReplicationFactorOfALosslessRun(t *testing.T) {
	p, err := cluster.Draw(2, cluster.Options{Scenario: plan.Core, Mode: cluster.Lossless, Set: []cluster.Setting{{Key: "default.replication.factor", Value: "1"}}})
	if err != nil || slices.ContainsFunc(p.Topics, func(x cluster.Topic) bool { return x.Replicas != 1 }) {
		t.Errorf("%v: %+v", err, p.Topics)
	}
}
