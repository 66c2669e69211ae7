package timeline

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/sim/cluster/scenario"
	"trial/sim/report/recording"
	"trial/tools/mutants/catalog"
)

// found returns the timeline of the first seed that detects a mutant.
func found(t *testing.T, mutant string) *Doc {
	t.Helper()
	q, err := catalog.Find(mutant)
	if err != nil {
		t.Fatal(err)
	}
	for seed := uint64(1); seed < 20; seed++ {
		o := scenario.Options{Scenario: q.Scenario, Mode: scenario.GenericMode(seed), Mutant: q.ID, For: 3 * clock.Second}
		p, err := scenario.Draw(seed, o)
		if err != nil {
			t.Fatal(err)
		}
		if r := recording.Run(p); q.Counts(r.Result.First()) {
			return Of(r)
		}
	}
	t.Fatal("no seed detects the mutant")
	return nil
}

// sum is the inverse of differences.
func sum(steps []int64) []int64 {
	sums := slices.Clone(steps)
	for i := 1; i < len(sums); i++ {
		sums[i] += sums[i-1]
	}
	return sums
}

// A coordinator confirms an offset commit that only it has: the timeline shows the request, and at this instant the
// coordinator's log end above its own high watermark.
func TestTheTimelineShowsAConfirmationThatWasTooEarly(t *testing.T) {
	d := found(t, "OFF-09")
	wrong := 0
	for _, q := range d.Requests {
		if q.Wrong && (q.API == "OffsetCommit" || q.API == "TxnOffsetCommit") && d.Nodes[q.To].Kind == "broker" && q.Group == d.Story.Group && q.Group >= 0 {
			wrong++
		}
	}
	if wrong == 0 {
		t.Errorf("the commit is not among the requests %+v", d.Requests)
	}
	p, v := d.Partitions[d.Story.Partition], d.Violations[0]
	at := v.At + 500 // the append completes just after the response
	for i, n := range p.Replicas {
		if n != v.Node {
			continue
		}
		l := p.Logs[i]
		if end, hw := valueAt(sum(l.EndT), sum(l.EndV), at), valueAt(sum(l.HwT), sum(l.HwV), at); end <= hw {
			t.Errorf("%s of %s: log end %d, high watermark %d", p.Name, d.Nodes[n].Name, end, hw)
		}
		return
	}
	t.Errorf("%s has no replica on node %d", p.Name, v.Node)
}
