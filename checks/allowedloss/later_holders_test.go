package allowedloss

import (
	"testing"

	"trial/checks"
)

func TestReplicasCountWhileTheyAreInSync(t *testing.T) {
	l := &Tracker{cfg: checks.Config{Brokers: []int32{1, 2, 3}}}
	p := &Partition{Changes: []Change{
		{Offset: 10, Replicas: []int32{2, 3}, ISR: []int32{2}},
		{Offset: 20, Replicas: []int32{1, 2, 3}, ISR: []int32{2, 3}},
		{Offset: 30, Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
	}}
	for _, c := range []struct {
		from, to int64
		want     uint64
	}{{15, 40, 0b111}, {15, 30, 0b110}, {15, 20, 0b010}, {35, 40, 0b011}} {
		if got := l.laterHolders(p, c.from, c.to); got != c.want {
			t.Errorf("between the offsets %d and %d: %b, want %b", c.from, c.to, got, c.want)
		}
	}
}
