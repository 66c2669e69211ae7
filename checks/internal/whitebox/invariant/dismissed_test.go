package invariant

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/engine"
	"trial/engine/kafka/view"
)

// A broker may delete the log of a replica that a reassignment has removed. This also holds if the
// removal is the first metadata record that the node had not applied when it created the log. Without a
// removal, the log must stay.
func TestARemovedReplicaStartsEmpty(t *testing.T) {
	for _, c := range []struct {
		name   string
		others []int32 // the replicas between two registrations of all three
		want   []string
	}{
		{"removed from the replicas", []int32{1, 2}, nil},
		{"always a replica", []int32{1, 2, 3}, []string{"W18"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(checks.Config{})
			w.fact(3, view.MetadataApplied{Offset: w.meta, Hash: uint64(w.meta - 1)})
			w.fact(3, view.LogOpened{TP: tp})
			w.replicated(1, 0, 2, 3)
			for _, replicas := range [][]int32{c.others, {1, 2, 3}} {
				w.commit(func(o int64) engine.Fact {
					w.pe++
					return view.PartitionRegistered{TP: tp, Offset: o, Leader: 1, PartitionEpoch: w.pe, Replicas: replicas, ISR: []int32{1, 2}}
				})
			}
			w.fact(3, view.LogOpened{TP: tp})
			if got := w.broken(t); !slices.Equal(got, c.want) {
				t.Errorf("broken: %v, want %v", got, c.want)
			}
		})
	}
}

// A power failure may undo the deletion of a replica, and remove its records that were not synced.
func TestADeletedReplicaReturnsWithoutItsLastRecords(t *testing.T) {
	first, second := bytestest.Batch(0, 0, []byte("a")), bytestest.Batch(1, 0, []byte("b"))
	log := bytes.DecodeLog([]bytes.Segment{{Data: slices.Concat(first, second)}}).Batches
	for name, c := range map[string]struct {
		left []byte
		want []string
	}{"the second batch is lost": {first, nil}, "nothing is lost": {slices.Concat(first, second), []string{"W18"}}} {
		t.Run(name, func(t *testing.T) {
			w, disk := newWorld(checks.Config{}), bytestest.Disk{}
			for i := range log {
				w.fact(3, view.Appended{TP: tp, Batch: seen(&log[i]), Producer: view.ProducerBatch{ID: -1}})
			}
			w.reassign(nil, []int32{1, 2}, 1, 2)
			disk.Put(3, "t-0", c.left)
			w.ReadFrom(disk)
			w.OnPower(w.at, 3, []checks.FileLoss{{Path: bytestest.Path("t-0"), After: c.left}})
			w.OnRestart(w.at, 3)
			w.inc[3]++
			w.fact(3, view.LogOpened{TP: tp, End: 1, Batches: []view.Batch{seen(&log[0])}, Epochs: []view.EpochStart{{}}})
			if got := w.broken(t); !slices.Equal(got, c.want) {
				t.Errorf("broken: %v, want %v", got, c.want)
			}
		})
	}
}
