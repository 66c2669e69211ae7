package unittests_test

import (
	"fmt"
	"testing"

	"trial/sim/service/promise"
)

func TestAPassingCheckAllocatesNothingPerRecord(t *testing.T) {
	const n = 10_000
	base := promise.Check{Kind: promise.AtLeastOnce, Sent: func() promise.Records { return nil }}
	for i := range n {
		r := promise.Record{Topic: "orders", Offset: int64(i), Value: fmt.Sprint(i)}
		base.Records, base.Effects = append(base.Records, r), append(base.Effects, promise.Effect{ID: r.ID(), Index: i})
	}
	base.Effects = append(base.Effects, promise.Effect{ID: "7", Index: n})
	var b promise.Check
	first := testing.AllocsPerRun(1, func() {
		if b = base; b.Broken() {
			t.Fatal(found(&b).Kind)
		}
	})
	further := testing.AllocsPerRun(1, func() {
		if len(b.AmbiguousIDs())+len(b.Strays()) > 0 {
			t.Error("an id is ambiguous or stray")
		}
	})
	if first > n/100 || further > 1 { // the further questions use the same index
		t.Errorf("%v and %v allocations for %d records", first, further, n)
	}
}
