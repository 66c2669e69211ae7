package plans

import (
	"cmp"
	"errors"
	"slices"
	"testing"

	"trial/checks"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/weakness"
	"trial/seeds/expect"
	"trial/sim/cluster/run"
	"trial/tools/storedplans"
)

// otherPlans names the plan that triggers a weakness, if that is not weaknesses/NAME.plan. Most also run on Apache Kafka.
var otherPlans = map[weakness.Kind]string{
	weakness.MissingMarker:        "kafka/loss-t",
	weakness.CompactedMarker:      "kafka/loss-t-compacted-marker",
	weakness.UnregisteredLeader:   "kafka/leader-before-registration",
	weakness.InterruptedStart:     "kafka/loss-c2-stop-during-start",
	weakness.RemovedELRMember:     "kafka/loss-x",
	weakness.UncleanCancellation:  "kafka/loss-d-cancelled",
	weakness.RaisedMinISR:         "kafka/loss-n",
	weakness.ClearedELR:           "canary-u-nobody-may-lead",
	weakness.RestoredRecords:      "kafka/loss-s",
	weakness.LateShareStateChange: "kafka/late-share-state-change",
	weakness.DeletedTopic:         "kafka/loss-r-old-position",
}

func TestAPlanProvokesEachWeakness(t *testing.T) {
	for _, w := range weakness.All() {
		t.Run(string(w.Kind), func(t *testing.T) {
			p := storedplans.WithPrefix(t, cmp.Or(otherPlans[w.Kind], "weaknesses/"+string(w.Kind))+".plan")[0]
			f := p.Parse(t)
			f.Plan.Engine = nil
			r := run.Run(f.Plan, run.RunOptions{})
			if err := expect.Waivers(&r, p.Text); err != nil || r.Failed() || !reaches(&r, w.Kind) {
				t.Errorf("%s; %v\nweaknesses: %v\nreplay: simrun replay seeds/%s --engine trial", r.Sentence(), err, r.Weaknesses, p.Path)
			}
		})
	}
}

// reaches reports whether a weakness took effect. Some show only in their excuses, whose key may also be that of another one.
func reaches(r *run.Result, k weakness.Kind) bool {
	if i := slices.IndexFunc(r.Weaknesses, func(w checks.Weakness) bool { return w.Kind.Key() == k.Key() }); i >= 0 {
		return r.Weaknesses[i].Kind == k
	}
	return len(r.Excused[k.Key()]) > 0
}

func TestOurEngineHasTheLossesOfApacheKafka(t *testing.T) {
	for _, p := range storedplans.WithPrefix(t, "kafka/loss-") {
		f := p.Parse(t)
		f.Plan.Engine = nil
		r := run.Run(f.Plan, run.RunOptions{})
		err := errors.Join(expect.Result(&r, f.Expect, f.Loses, f.Reaches), expect.Waivers(&r, p.Text))
		if err != nil {
			t.Errorf("%v\nreplay: simrun replay seeds/%s --engine trial", err, p.Path)
		}
	}
}

func TestStoredDeletionsPreventAMissedDeletion(t *testing.T) {
	f := storedplans.WithPrefix(t, "kafka/loss-s-missed-deletion")[0].Parse(t)
	f.Plan.Engine = nil
	f.Plan.Set("trial.delete.records.stored", "true")
	if r := run.Run(f.Plan, run.RunOptions{}); r.Failed() || r.Shows("S") {
		t.Errorf("%s; allowed: %+v", r.Sentence(), r.Allowed)
	}
}

// Apache Kafka violates the expected rules of these plans.
func TestAnUnregisteredLeaderOverwritesRecordsUnlessRepaired(t *testing.T) {
	for _, name := range []string{"kafka/leader-before-registration", "kafka/unregistered-leader-never-fetches"} {
		f := storedplans.WithPrefix(t, name)[0].Parse(t)
		f.Plan.Engine = nil
		if r := run.Run(f.Plan, run.RunOptions{}); r.Failed() || r.Excused[weakness.UnregisteredLeader.Key()][f.Expect[0]] == 0 {
			t.Errorf("%s: %s; excused: %v", name, r.Sentence(), r.Excused)
		}
		f.Plan.Set(configs.WeaknessesRepaired, "true")
		if r := run.Run(f.Plan, run.RunOptions{}); r.Failed() || len(r.Weaknesses)+len(r.Excused) > 0 {
			t.Errorf("%s, repaired: %s; weaknesses: %v; excused: %v", name, r.Sentence(), r.Weaknesses, r.Excused)
		}
	}
}

func TestWeaknessesRaiseNoFalseAlarm(t *testing.T) {
	with := func(prefix string) []storedplans.Plan { return storedplans.WithPrefix(t, prefix) }
	for _, p := range slices.Concat(with("checkers/quick-restart-"), with("checkers/missed-partition-"), with("kafka/delayed-share-heartbeat")) {
		f := p.Parse(t)
		f.Plan.Engine = nil
		r := run.Run(f.Plan, run.RunOptions{})
		if err := errors.Join(expect.Result(&r, []string{"pass"}, nil, nil), expect.Waivers(&r, p.Text)); err != nil {
			t.Errorf("%s: %v", p.Path, err)
		}
	}
}

func TestRepairedReassignmentsKeepTheEligibleLeadersRight(t *testing.T) {
	for _, name := range []string{"kafka/loss-x", "kafka/loss-d-cancelled"} {
		f := storedplans.WithPrefix(t, name)[0].Parse(t)
		f.Plan.Engine = nil
		f.Plan.Set(configs.WeaknessesRepaired, "true")
		if r := run.Run(f.Plan, run.RunOptions{}); r.Failed() || r.Lost > 0 || len(r.Excused) > 0 {
			t.Errorf("%s: %s; %d lost; excused: %v", name, r.Sentence(), r.Lost, r.Excused)
		}
	}
}
