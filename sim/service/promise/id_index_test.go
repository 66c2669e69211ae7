package promise

import (
	"fmt"
	"testing"
)

func TestAPassingCheckAllocatesNothingPerRecord(t *testing.T) {
	const n = 10_000
	base := Check{Kind: AtLeastOnce, Sent: func() Records { return nil }}
	for i := range n {
		r := Record{Topic: "orders", Offset: int64(i), Value: fmt.Sprint(i)}
		base.Records, base.Effects = append(base.Records, r), append(base.Effects, Effect{ID: r.ID(), Index: i})
	}
	base.Effects = append(base.Effects, Effect{ID: "7", Index: n})
	allocs := testing.AllocsPerRun(1, func() {
		b := base
		if b.Broken() {
			t.Fatal(b.symptom)
		}
		first := b.indexed
		if len(b.AmbiguousIDs())+len(b.Strays()) > 0 || len(b.repeatedIDs()) != 1 || b.indexed != first {
			t.Error("want one repeated id, from one index")
		}
	})
	if allocs > n/100 {
		t.Errorf("%v allocations for %d records", allocs, n)
	}
}
