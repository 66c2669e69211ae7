package run

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/sim/cluster/plan"
)

func TestAPrecursorMustPrecedeTheViolation(t *testing.T) {
	const head = "plan 1\nmode unbounded\nfor 12s\ntopic t partitions=1 replicas=2\ndo 1s producer shop topic=t rate=20 acks=all\n"
	for want, lines := range map[string]string{
		"":              "faults\n4s kill n1 for 1s",
		"corrupt bytes": "faults\n4s flip leader of t-0 > rest for 1s",
		"a new topic":   "do 4s delete t\ndo 5s create t replicas=2",
		"allowed loss":  "faults\n4s power n1, n2, n3 for 1s",
	} {
		p, err := plan.ParsePlan(head + lines)
		if err != nil {
			t.Fatal(err)
		}
		s := Open(p, RunOptions{})
		_ = s.RunTo(clock.Instant(p.For)) // the verdict has the error
		res := s.Finish()
		if res.Verdict != Pass || res.Precursor != "" {
			t.Fatalf("%s: %s, with the precursor %q", lines, res.Sentence(), res.Precursor)
		}
		precursorAt := func(at clock.Duration) string {
			res.Violations = []checks.Violation{{Rule: "L3", At: clock.Instant(at)}}
			return s.run.precursors.before(&res)
		}
		if early, late := precursorAt(3*clock.Second), precursorAt(clock.Hour); early != "" || !strings.Contains(late, want) || (late == "") != (want == "") {
			t.Errorf("%s: the precursor is %q before the event and %q after it, want %q only after it", lines, early, late, want)
		}
	}
}

func TestATemporaryTopicIsNoPrecursorOfOtherPartitions(t *testing.T) {
	p := plan.Plan{Topics: []plan.Topic{{Name: "t"}, {Name: "u"}}}
	for _, c := range []struct {
		reused, partition string
		want              bool
	}{{"side", "t-0", false}, {"side", "side-0", true}, {"side", "", true}, {"t", "u-0", true}} {
		x := precursor{reused: c.reused}
		if got := x.mayAffect(&checks.Violation{Partition: c.partition}, &p); got != c.want {
			t.Errorf("a new topic %s may affect %q: %v", c.reused, c.partition, got)
		}
	}
}

func TestALossIsNoPrecursorOfABrokersActInAnotherTopic(t *testing.T) {
	for _, c := range []struct {
		lostIn string
		seq    int64 // of a client's observation
		want   bool
	}{{"u-0", -1, false}, {"u-0", 7, true}, {"t-1", -1, true}, {"__transaction_state-0", -1, true}} {
		x := precursor{lostIn: c.lostIn}
		if got := x.mayAffect(&checks.Violation{Partition: "t-0", Node: 1, Seq: c.seq}, &plan.Plan{}); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
