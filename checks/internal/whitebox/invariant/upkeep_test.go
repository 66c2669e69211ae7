package invariant

import (
	"fmt"
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/clock"
	"trial/engine/kafka/view"
)

func TestPreferredLeadersAreElectedInTime(t *testing.T) {
	after := func(d clock.Duration, isr ...int32) func(w *world) {
		return func(w *world) {
			w.fact(1, view.StaticConfigs{Configs: []view.StaticConfig{{Name: "leader.imbalance.check.interval.seconds", Value: "2"}}})
			w.fact(1, view.BrokerContact{Epoch: 1, ID: 1, BrokerEpoch: 1})
			w.isr(2, 1, isr...)
			w.lead(2, 1)
			w.follow(1, 2, 1)
			w.at = w.at.Add(d)
			w.fact(1, view.ControllerImage{Epoch: 1, Offset: w.meta + 1, Hash: uint64(w.meta)})
			w.broker(3, 3, false, true)
		}
	}
	run(t, []testCase{
		{name: "V12 after the next check", want: []string{"V12"}, events: after(4*clock.Second, 1, 2, 3)},
		{name: "before it", events: after(2*clock.Second, 1, 2, 3)},
		{name: "the preferred replica is not in sync", events: after(4*clock.Second, 2, 3)},
	})
}

func TestRetentionAndCompactionHappenInTime(t *testing.T) {
	// n1 has two segments of one batch each. The first one is closed.
	segments := func(config, value string, f func(w *world)) func(w *world) {
		return func(w *world) {
			w.fact(1, view.StaticConfigs{Configs: []view.StaticConfig{{Name: config, Value: value}, {Name: "log.retention.check.interval.ms", Value: "500"}, {Name: "log.cleaner.backoff.ms", Value: "500"}}})
			w.fact(1, view.BrokerServes{})
			w.replicated(1, 0, 2, 3)
			w.replicated(1, 0, 2, 3)
			w.ReadFrom(bytestest.Disk{1: {bytestest.Path("t-0"): bytestest.Timed(0, 0, 0), fmt.Sprintf("t-0/%020d.log", 1): make([]byte, 100)}})
			f(w)
		}
	}
	topic := func(t checks.Topic) checks.Config {
		t.Name, t.Replication, t.MinISR = "t", 3, 2
		return checks.Config{Topics: []checks.Topic{t}}
	}
	retained, compacted := topic(checks.Topic{Retention: checks.Retention{ByTime: true, BySize: true}}), topic(checks.Topic{Compacted: true})
	wait := func(w *world) { w.pass(20 * clock.Second) }
	run(t, []testCase{
		{name: "V12 too many bytes", cfg: retained, want: []string{"V12"}, events: segments("log.retention.bytes", "100", wait)},
		{name: "too few bytes would remain", cfg: retained, events: segments("log.retention.bytes", "101", wait)},
		{name: "V12 an old segment", cfg: retained, want: []string{"V12"}, events: segments("log.retention.ms", "10000", wait)},
		{name: "a segment that has just become old", cfg: retained, events: segments("log.retention.ms", "19000", wait)},
		{name: "the segment is deleted", cfg: retained, events: segments("log.retention.ms", "10000", func(w *world) {
			w.fact(1, view.LogStartMoved{TP: tp, To: 1})
			wait(w)
		})},
		{name: "V12 a dirty log", cfg: compacted, want: []string{"V12"}, events: segments("log.cleanup.policy", "compact", wait)},
		{name: "a compacted log", cfg: compacted, events: segments("log.cleanup.policy", "compact", func(w *world) {
			w.fact(1, view.LogCleaned{TP: tp, To: 1})
			wait(w)
		})},
	})
}

func TestProducerSnapshots(t *testing.T) {
	right := bytes.SnapshotProducer{ID: 5, CoordinatorEpoch: -1}
	newer, ended := right, right
	newer.LastSeq, newer.Base, newer.Last, ended.TxnFirst = 1, 1, 1, -1
	has := func(list ...bytes.SnapshotProducer) func(w *world) {
		return func(w *world) {
			w.alone()
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.writes(soloA, 0, 0)
			w.writes(soloA, 0, 1)
			w.checkProducerSnapshot(w.node(1), w.Checker.part(&soloA), 1, list)
		}
	}
	run(t, []testCase{
		{name: "the state below its offset", cfg: single(), events: has(right)},
		{name: "W27 a later state", cfg: single(), want: []string{"W27"}, events: has(newer)},
		{name: "W27 the open transaction is missing", cfg: single(), want: []string{"W27"}, events: has(ended)},
		{name: "W27 the producer is missing", cfg: single(), want: []string{"W27"}, events: has()},
	})
}

func TestUnreadableProducerSnapshots(t *testing.T) {
	const path = "t-0/00000000000000000001.snapshot"
	after := func(data string, e checks.FaultEvent) func(w *world) {
		return func(w *world) {
			e.At = w.at
			w.OnFault(&e)
			w.checkSnapshotFile(w.node(1), w.part(), 1, path, []byte(data))
		}
	}
	power := func(path string) checks.FaultEvent {
		return checks.FaultEvent{Kind: checks.PowerFail, Node: 1, Lost: []checks.FileLoss{{Path: path}}}
	}
	run(t, []testCase{
		{name: "not written yet", events: after("", checks.FaultEvent{Kind: checks.HealAll})},
		{name: "torn", events: after("x", power(path))},
		{name: "a failed disk", events: after("x", checks.FaultEvent{Kind: checks.DiskFail, Node: 1})},
		{name: "W27 another file was torn", want: []string{"W27"}, events: after("x", power("t-0/00000000000000000002.snapshot"))},
		{name: "W27 a failed disk of another broker", want: []string{"W27"}, events: after("x", checks.FaultEvent{Kind: checks.DiskFail, Node: 2})},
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
