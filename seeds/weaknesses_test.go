package seeds_test

import (
	"cmp"
	"slices"
	"testing"

	"trial/checks"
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
