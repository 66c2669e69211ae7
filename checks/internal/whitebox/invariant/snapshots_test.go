package invariant

import (
	"fmt"
	"slices"
	"testing"

	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

func TestProducerSnapshots(t *testing.T) {
	right := bytes.SnapshotProducer{ID: 5, CoordinatorEpoch: -1}
	newer, ended := right, right
	newer.LastSeq, newer.Base, newer.Last, ended.TxnFirst = 1, 1, 1, -1
	has := func(list ...bytes.SnapshotProducer) func(w *world) {
		return func(w *world) {
			w.alone()
			w.opensFirstTxn()
			w.writes(soloA, 0, 1)
			p := w.Checker.part(&soloA)
			w.checkProducerSnapshot(w.node(1), p, 1, list, p.stateBelow(p.rep(w.node(1)), 1))
		}
	}
	run(t, []testCase{
		{name: "the state below its offset", cfg: single(), events: has(right)},
		{name: "W27 a later state", cfg: single(), want: []string{"W27"}, events: has(newer)},
		{name: "W27 the open transaction is missing", cfg: single(), want: []string{"W27"}, events: has(ended)},
		{name: "W27 the producer is missing", cfg: single(), want: []string{"W27"}, events: has()},
	})
}

func TestMetadataSnapshots(t *testing.T) {
	all := []int32{1, 2, 3}
	// stores stores a snapshot that ends so many offsets after the committed log, and leaves out one of its records.
	stores := func(after int64, epoch int32, without int) func(w *world) {
		return func(w *world) {
			w.part().reg.partitionEpoch = 0
			w.fact(1, view.ConfigSet{Offset: 1, Topic: true, Resource: "t", Name: "retention.ms", Value: "7"})
			records := [][]byte{
				bytestest.Topic("t", tp.ID), bytestest.Partition(tp.ID, 0, all, all, 1, 0), bytestest.TopicConfig("t", "retention.ms", "7"),
				bytestest.RegisterBroker(1, 1, false), bytestest.RegisterBroker(2, 2, false), bytestest.RegisterBroker(3, 3, false),
			}
			data := bytestest.Batch(0, 1, slices.Delete(records, without, without+1)...)
			w.OnStored(&StoredFile{At: w.at, Node: 1, Path: fmt.Sprintf("%s/%020d-%010d.checkpoint", bytes.MetadataDir, w.meta+after, epoch), Data: data, Synced: int64(len(data))})
		}
	}
	corrupt := func(w *world) {
		data := bytestest.Batch(0, 1, bytestest.Topic("t", tp.ID))
		data[len(data)-1]++
		w.OnStored(&StoredFile{At: w.at, Node: 2, Path: fmt.Sprintf("%s/%020d-%010d.checkpoint", bytes.MetadataDir, w.meta, 1), Data: data, Synced: int64(len(data))})
	}
	run(t, []testCase{
		{name: "all that the checker follows", events: stores(0, 1, 0)},
		{name: "W27 without a partition", want: []string{"W27"}, events: stores(0, 1, 1)},
		{name: "the partition was created later", events: stores(-1, 1, 1)},
		{name: "W27 without a config", want: []string{"W27"}, events: stores(0, 1, 2)},
		{name: "W27 without a broker", want: []string{"W27"}, events: stores(0, 1, 3)},
		{name: "W27 with uncommitted records", want: []string{"W27"}, events: stores(1, 1, 0)},
		{name: "a copy is corrupted in transit", events: func(w *world) { stores(0, 1, 0)(w); corrupt(w) }},
		{name: "W27 the original cannot be decoded", want: []string{"W27"}, events: corrupt},
		{name: "W27 with another epoch", want: []string{"W27"}, events: stores(0, 2, 0)},
	})
}
