package invariant

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/internal/bytestest"
	"trial/engine"
	"trial/engine/kafka/view"
)

type testCase struct {
	name     string
	cfg      checks.Config
	want     []string
	loses    string // the allowed losses, see briefly
	events   func(w *world)
	wholeELR bool // its partition records have the whole ELR; most cases list only the members that they are about
}

func run(t *testing.T, stories []testCase) {
	for _, s := range stories {
		t.Run(s.name, func(t *testing.T) {
			w := newWorld(s.cfg)
			s.events(w)
			got := slices.DeleteFunc(w.broken(t), func(rule string) bool { return rule == "W29" && !s.wholeELR })
			if !slices.Equal(got, s.want) {
				t.Errorf("broken rules %v, want %v", got, s.want)
			}
			if got := briefly(w.Losses()); got != s.loses {
				t.Errorf("allowed losses %q, want %q", got, s.loses)
			}
		})
	}
}

// highOffsets is for a topic whose first partitions begin at a high offset.
var highOffsets = checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 2, FirstOffset: 1 << 40}}}

// restartAt restarts brokers whose logs are empty and begin at an offset.
func (w *world) restartAt(start int64, nodes ...int32) {
	for _, n := range nodes {
		w.OnRestart(w.at, n)
		w.inc[n]++
		w.fact(n, view.LogOpened{TP: tp, Start: start, End: start, HW: start})
	}
}

// elect2 kills n1 and makes n2 the leader of leader epoch 1.
func elect2(w *world) {
	w.OnKill(w.at, 1)
	w.isr(2, 1, 2, 3)
	w.lead(2, 1)
	w.follow(3, 2, 1)
}

// loss is what a power failure removes from a node's log, from an offset on.
func loss(w *world, n int32, from int64) []checks.FileLoss {
	var before, after []byte
	for _, b := range w.part().rep(w.node(n)).log {
		raw := bytestest.Batch(b.Base, b.LeaderEpoch, []byte{byte(b.CRC)})
		before = append(before, raw...)
		if b.Base < from {
			after = append(after, raw...)
		}
	}
	return []checks.FileLoss{{Path: bytestest.Path("t-0"), Before: before, After: after}}
}

func TestReplicationRules(t *testing.T) {
	run(t, []testCase{
		{name: "a clean shutdown", events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.replicated(1, 0, 2, 3)
			elect2(w)
			w.replicated(2, 1, 3)
			w.reopen(1, false)
			w.follow(1, 2, 1)
			w.fact(1, view.Appended{TP: tp, Batch: batch(2, 1)})
			w.fetched(2, 1, 1)
			w.fact(2, view.ISRProposed{TP: tp, LeaderEpoch: 1, HW: 3, EpochStart: 2, ISR: []view.ISRMember{{Broker: 1, Epoch: 1}}, Added: []view.AddedReplica{{Broker: 1, End: 3}}})
			w.isr(2, 1, 2, 3, 1)
			w.replicated(2, 1, 1, 3)
		}},
		{name: "a partition that was added to a topic that begins at a high offset", cfg: highOffsets, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			elect2(w)
			w.replicated(2, 1, 3)
		}},
		{name: "W2 a leader of an added partition lacks committed records", cfg: highOffsets, want: []string{"W2"}, events: func(w *world) {
			w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.isr(1, 0, 1, 2)
			w.advance(1, 0, 1, 1, 2)
			w.isr(3, 1, 1, 2)
			w.lead(3, 1)
		}},
		{name: "a log without records begins at offset 0 again, because the disk of its leader was replaced", loses: "W in 2 from 0 to 1099511627776", cfg: highOffsets, events: func(w *world) {
			w.restartAt(1<<40, 1, 2, 3)
			w.isr(1, 1, 1)
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Wipe, Node: 1, Lost: []checks.FileLoss{{Path: bytestest.Path("t-0")}}})
			w.restartAt(0, 1)
			w.isr(1, 2, 1)
			w.lead(1, 2)
			w.follow(2, 1, 2)
			w.truncate(2, view.Truncated{Full: true, End: 1 << 40})
			w.isr(1, 2, 1, 2)
			w.replicated(1, 2, 2)
		}},
		{name: "W1 two batches with one leader epoch and offset", want: []string{"W1"}, events: func(w *world) {
			w.append(0, 1)
			b := batch(0, 0)
			b.CRC++
			w.fact(2, view.Appended{TP: tp, Batch: b})
		}},
		{name: "W1 overlapping batches", want: []string{"W1"}, events: func(w *world) {
			w.fact(1, view.Appended{TP: tp, Batch: view.Batch{Base: 0, Last: 3, CRC: 5}, AsLeader: true})
			w.fact(2, view.Appended{TP: tp, Batch: view.Batch{Base: 0, Last: 1, CRC: 6}})
		}},
		{name: "W2 a leader lacks committed records, and so does a member of the ISR", want: []string{"W2"}, events: func(w *world) {
			w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.isr(1, 0, 1, 2)
			w.advance(1, 0, 1, 1, 2)
			w.isr(3, 1, 1, 2)
			w.lead(3, 1)
		}},
		{name: "W2 allowed: it applies its election late, after later leader epochs", events: func(w *world) {
			w.isr(3, 1, 1, 2, 3)
			w.isr(2, 2, 1, 2)
			w.lead(2, 2)
			w.append(2, 2, 1)
			w.fetched(2, 2, 1)
			w.advance(2, 2, 1, 1, 2)
			w.lead(3, 1)
		}},
		{name: "W2 allowed: the ISR shrank before", events: func(w *world) {
			w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.isr(1, 0, 1, 2)
			w.advance(1, 0, 1, 1, 2)
			w.isr(2, 1, 2)
			w.lead(2, 1)
		}},
		{name: "W3 W4 the ISR counts a member that has not fetched", want: []string{"W3", "W4"}, events: func(w *world) {
			w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.advance(1, 0, 1, 1, 2)
		}},
		{name: "W3 a member truncates committed records", want: []string{"W13", "W3"}, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.truncate(2, view.Truncated{To: 0, End: 1})
		}},
		{name: "W4 confirmed ISR only, while the controller has admitted another", want: []string{"W4"}, events: func(w *world) {
			w.isr(1, 0, 1, 2)
			w.replicated(1, 0, 2)
			w.fact(3, view.Appended{TP: tp, Batch: batch(0, 0)})
			w.fetched(1, 0, 3)
			w.isr(1, 0, 1, 2, 3)
			w.append(0, 1, 2, 3)
			w.fetched(1, 0, 2, 3)
			w.advance(1, 0, 2, 1, 2)
		}},
		{name: "W4 allowed: a delayed request adds a replica after its retry was refused", events: afterRefusedExpansion(func(*world) {})},
		{name: "W4 the leader has proposed the refused replica again", want: []string{"W4"}, events: afterRefusedExpansion(proposeThird)},
		{name: "W4 allowed: the controller accepted a smaller ISR, and the leader gets the response before any node applies the record", events: func(w *world) {
			w.fact(1, view.AlterPartitionAccepted{TP: tp, Broker: 1, AskedPartitionEpoch: 1, PartEpochNow: 1, ISR: []view.ISRMember{{Broker: 1, Epoch: 1}, {Broker: 2, Epoch: 2}}})
			w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.advance(1, 0, 1, 1, 2)
			w.isr(1, 0, 1, 2)
		}},
		{name: "W3 a broker joins the ISR and is elected with the same record, so the election was clean and the previous leader still commits", want: []string{"W3"}, events: func(w *world) {
			w.isr(1, 0, 1, 2)
			w.replicated(1, 0, 2)
			w.fact(3, view.Appended{TP: tp, Batch: batch(0, 0)})
			e := w.part().reg.partitionEpoch
			w.fact(1, view.AlterPartitionAccepted{TP: tp, Broker: 1, AskedPartitionEpoch: e, PartEpochNow: e, ISR: []view.ISRMember{{Broker: 1, Epoch: 1}, {Broker: 2, Epoch: 2}, {Broker: 3, Epoch: 3}}})
			w.isr(3, 1, 2, 3)
			w.lead(3, 1)
			w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.advance(1, 0, 2, 1, 2)
		}},
		{name: "W5 the high watermark of a leader decreases", want: []string{"W5"}, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.advance(1, 0, 0, 1, 2, 3)
		}},
		{name: "W5 the high watermark of a follower decreases without a cause", want: []string{"W5"}, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.fact(2, view.HWMoved{TP: tp, From: 0, To: 1, End: 1})
			w.fact(2, view.HWMoved{TP: tp, From: 1, To: 0, End: 1})
		}},
		{name: "W5 allowed: the higher value came from the previous leader", events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			elect2(w)
			w.fact(3, view.HWMoved{TP: tp, LeaderEpoch: 1, From: 0, To: 1, End: 1})
			w.fact(3, view.HWMoved{TP: tp, LeaderEpoch: 1, From: 1, To: 0, End: 1})
		}},
		{name: "W5 allowed: in a new leader epoch", events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.fact(3, view.HWMoved{TP: tp, From: 0, To: 1, End: 1})
			elect2(w)
			w.truncate(3, view.Truncated{To: 1, End: 1})
			w.fact(3, view.HWMoved{TP: tp, LeaderEpoch: 1, From: 1, To: 1, End: 1})
			w.fact(3, view.HWMoved{TP: tp, LeaderEpoch: 1, From: 1, To: 0, End: 1})
		}},
		{name: "W6 high watermark above the log end", want: []string{"W6"}, events: func(w *world) {
			w.fact(2, view.HWMoved{TP: tp, From: 0, To: 1, End: 0})
		}},
		{name: "W6 a consumer gets uncommitted records", want: []string{"W6"}, events: func(w *world) {
			w.append(0, 1)
			w.fact(1, view.FetchServed{TP: tp, From: 0, End: 1, Bound: 1, HW: 0, LEO: 1, Follower: -1})
		}},
		{name: "W6 allowed: a follower gets uncommitted records, a consumer only committed ones", events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, 1)
			w.fact(1, view.FetchServed{TP: tp, From: 0, End: 2, Bound: 2, HW: 1, LEO: 2, Follower: 2})
			w.fact(1, view.FetchServed{TP: tp, From: 0, End: 1, Bound: 1, HW: 1, LEO: 2, Follower: -1})
		}},
		{name: "W7 two leaders in one leader epoch", want: []string{"W7"}, events: func(w *world) {
			w.append(0, 1)
			b := batch(5, 0)
			w.fact(2, view.Appended{TP: tp, Batch: b, AsLeader: true})
		}},
		{name: "W12 acknowledged with fewer replicas than min.insync.replicas", want: []string{"W12"}, events: func(w *world) {
			w.isr(1, 0, 1)
			b := w.append(0, 1)
			w.advance(1, 0, 1, 1)
			w.ack(1, 0, b, 1)
		}},
		{name: "W12 acknowledged above the high watermark", want: []string{"W12"}, events: func(w *world) {
			b := w.append(0, 1, 2, 3)
			w.ack(1, 0, b, 1, 2, 3)
		}},
		{name: "W12 another batch is at the offset", want: []string{"W12"}, events: func(w *world) {
			b := w.replicated(1, 0, 2, 3)
			b.CRC++
			w.ack(1, 0, b, 1, 2, 3)
		}},
		{name: "W12 allowed: a retry with another checksum, after the original", events: func(w *world) {
			b := w.replicated(1, 0, 2, 3)
			b.CRC++
			w.fact(1, view.ProduceAcked{TP: tp, Batch: b, Acks: -1, HW: w.hw(1), MaximalISR: []int32{1, 2, 3}, MinISR: 2, StillThere: true, Duplicate: true})
		}},
		{name: "W12 nothing is committed there: the high watermark was above the log end", want: []string{"W12", "W3", "W6"}, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.advance(1, 0, 2, 1, 2, 3)
			w.ack(1, 0, w.append(0, 1, 2, 3), 1, 2, 3)
		}},
		{name: "W12 a retry of a batch that is not in the log", want: []string{"W12"}, events: func(w *world) {
			b := w.replicated(1, 0, 2, 3)
			w.fact(1, view.ProduceAcked{TP: tp, Batch: b, Acks: -1, HW: w.hw(1), MaximalISR: []int32{1, 2, 3}, MinISR: 2, Duplicate: true})
		}},
		{name: "W12 allowed: a retry after a change of compression.type", cfg: checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 2, CompressionChanges: true}}}, events: func(w *world) {
			b := w.replicated(1, 0, 2, 3)
			b.CRC++
			w.fact(1, view.ProduceAcked{TP: tp, Batch: b, Acks: -1, HW: w.hw(1), MaximalISR: []int32{1, 2, 3}, MinISR: 2, Duplicate: true})
		}},
		{name: "W12 allowed: an external client encodes its retry again", events: func(w *world) {
			w.AddExternalClient()
			b := w.replicated(1, 0, 2, 3)
			b.CRC++
			w.fact(1, view.ProduceAcked{TP: tp, Batch: b, Acks: -1, HW: w.hw(1), MaximalISR: []int32{1, 2, 3}, MinISR: 2, Duplicate: true})
		}},
		{name: "W12 allowed: another producer got the same epoch after coordinator data loss", events: func(w *world) {
			b := w.replicated(1, 0, 2, 3)
			w.shorten(w.Checker.part(&view.TP{Topic: checks.TxnTopic, ID: view.TopicID{9}}), 0, 1)
			w.fact(1, view.ProduceAcked{TP: tp, Batch: b, Acks: -1, HW: w.hw(1), MaximalISR: []int32{1, 2, 3}, MinISR: 2, Duplicate: true})
		}},
		{name: "W12 allowed: acks=1 guarantees less", events: func(w *world) {
			b := w.append(0, 1)
			w.fact(1, view.ProduceAcked{TP: tp, Batch: b, Acks: 1, MaximalISR: []int32{1, 2, 3}})
		}},
		{name: "W13 a leader truncates", want: []string{"W13"}, events: func(w *world) {
			w.append(0, 1)
			w.truncate(1, view.Truncated{To: 0, End: 1, Leader: true})
		}},
		{name: "W13 allowed: a follower removes its diverging records", events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, 1)
			elect2(w)
			w.reopen(1, false)
			w.follow(1, 2, 1)
			w.truncate(1, view.Truncated{To: 1, End: 2, LeaderEpoch: 1})
			w.truncate(1, view.Truncated{To: 1, End: 1, LeaderEpoch: 1})
		}},
		{name: "W13 allowed: all records are below the leader's log start offset", events: func(w *world) {
			w.isr(1, 0, 1, 2)
			w.replicated(1, 0, 2)
			w.truncate(3, view.Truncated{To: 1, End: 0, Full: true})
		}},
		{name: "W13 allowed: the leader had deleted the removed records", events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.replicated(1, 0, 2, 3)
			elect2(w)
			w.isr(2, 1, 2)
			w.part().rep(w.node(2)).start = 2
			w.follow(3, 2, 1)
			w.truncate(3, view.Truncated{To: 1, End: 2, LeaderEpoch: 1})
		}},
		{name: "W13 allowed: a late follower removes records of an ended era, and another replica has deleted these offsets", events: goneElsewhere},
		{name: "W13 it removes more than that", want: []string{"W13"}, events: func(w *world) {
			goneElsewhere(w)
			w.truncate(3, view.Truncated{To: 0, End: 1, LeaderEpoch: 1})
		}},
		{name: "W21 an old response is applied", want: []string{"W21"}, events: func(w *world) {
			w.fact(2, view.FetchApplied{TP: tp, AskedEpoch: 0, NowEpoch: 1, AskedOffset: 3, NowOffset: 3})
		}},
		{name: "W21 allowed: a current response", events: func(w *world) {
			w.fact(2, view.FetchApplied{TP: tp, AskedEpoch: 1, NowEpoch: 1, AskedOffset: 3, NowOffset: 3})
		}},
	})
}

// goneElsewhere ends an era while n3 is down, and the new one begins at offset 1. When n3 is back,
// retention has deleted the new records on n2, but not on the leader. n3 truncates its log to the
// end of what it has in common with the leader.
func goneElsewhere(w *world) {
	for range 3 {
		w.replicated(1, 0, 2, 3)
	}
	w.OnKill(w.at, 3)
	w.shorten(w.part(), 1, 1)
	for _, n := range []int32{1, 2} {
		w.truncate(n, view.Truncated{To: 1, End: 3, LeaderEpoch: 1})
	}
	w.isr(1, 1, 1, 2)
	w.lead(1, 1)
	w.follow(2, 1, 1)
	for range 4 {
		w.replicated(1, 1, 2)
	}
	w.fact(2, view.HWMoved{TP: tp, To: 5, End: 5})
	w.fact(2, view.LogStartMoved{TP: tp, To: 4})
	w.reopen(3, false)
	w.follow(3, 1, 1)
	w.truncate(3, view.Truncated{To: 1, End: 3, LeaderEpoch: 1})
}

// frontGone commits three records, of which retention deletes the first on n2. Then n2 leaves the
// ISR and restarts.
func (w *world) frontGone() {
	for range 3 {
		w.replicated(1, 0, 2, 3)
	}
	w.fact(2, view.HWMoved{TP: tp, To: 3, End: 3})
	w.fact(2, view.LogStartMoved{TP: tp, To: 1})
	w.isr(1, 0, 1, 3)
	w.killAndStart(2)
}

func TestStorageRules(t *testing.T) {
	run(t, []testCase{
		{name: "W18 kill keeps everything", events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, 1)
			w.OnKill(w.at, 1)
			w.reopen(1, false)
			w.OnKill(w.at, 1)
			w.reopen(1, false)
		}},
		{name: "W18 an append in progress may have been kept", events: func(w *world) {
			w.append(0, 1)
			w.killAndStart(1)
			w.fact(1, view.LogOpened{TP: tp, End: 2, Batches: []view.Batch{batch(0, 0), batch(1, 0)}, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W18 a kill loses a completed append", want: []string{"W18"}, events: func(w *world) {
			w.append(0, 1)
			w.append(0, 1)
			w.killAndStart(1)
			w.fact(1, view.LogOpened{TP: tp, End: 1, Batches: []view.Batch{batch(0, 0)}, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W18 allowed: deleted records are missing after the log start offset was lost", events: func(w *world) {
			w.frontGone()
			w.fact(2, view.LogOpened{TP: tp, End: 3, Batches: []view.Batch{batch(1, 0), batch(2, 0)}, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W18 allowed: deleted records still exist", events: func(w *world) {
			w.frontGone()
			w.fact(2, view.LogOpened{TP: tp, End: 3, Batches: []view.Batch{batch(0, 0), batch(1, 0), batch(2, 0)}, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W18 more records are missing than were deleted", want: []string{"W18"}, events: func(w *world) {
			w.frontGone()
			w.fact(2, view.LogOpened{TP: tp, End: 3, Batches: []view.Batch{batch(2, 0)}, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W18 another batch is at the offset of a deleted one", want: []string{"W1", "W18"}, events: func(w *world) {
			w.frontGone()
			w.fact(2, view.LogOpened{TP: tp, End: 3, Batches: []view.Batch{{CRC: 9}, batch(1, 0), batch(2, 0)}, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W18 an empty log loses its log end offset", want: []string{"W18"}, events: func(w *world) {
			w.frontGone()
			w.reopen(2, false)
			w.fact(2, view.HWMoved{TP: tp, To: 3, End: 3})
			w.fact(2, view.LogStartMoved{TP: tp, To: 3})
			w.killAndStart(2)
			w.fact(2, view.LogOpened{TP: tp})
		}},
		{name: "W18 allowed: a power failure removed the files of a log that had restarted at 3", events: func(w *world) {
			w.truncate(2, view.Truncated{TP: tp, To: 3, Full: true, LogStart: 3})
			w.OnPower(w.at, 2, nil)
			w.OnRestart(w.at, 2)
			w.inc[2]++
			w.fact(2, view.LogOpened{TP: tp})
		}},
		{name: "W18 allowed: the power failure removed the records", events: func(w *world) {
			w.append(0, 2)
			w.append(0, 2)
			w.OnPower(w.at, 2, loss(w, 2, 1))
			w.reopen(2, false)
		}},
		{name: "W18 more records are missing than the power failure removed", want: []string{"W18"}, events: func(w *world) {
			w.append(0, 2)
			w.append(0, 2)
			w.OnPower(w.at, 2, loss(w, 2, 1))
			w.OnRestart(w.at, 2)
			w.inc[2]++
			w.fact(2, view.LogOpened{TP: tp})
		}},
		{name: "W18 a second recovery adds records", want: []string{"W18"}, events: func(w *world) {
			w.OnKill(w.at, 1)
			w.reopen(1, false)
			w.killAndStart(1)
			w.fact(1, view.LogOpened{TP: tp, End: 1, Batches: []view.Batch{batch(0, 0)}, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W18 allowed: a replica switches to a complete copy", events: func(w *world) {
			w.append(0, 1)
			w.fact(1, view.ReplicaMoved{TP: tp, To: 1, End: 1})
		}},
		{name: "W18 a replica switches to a copy that lacks a record", want: []string{"W18"}, events: func(w *world) {
			w.append(0, 1)
			w.fact(1, view.ReplicaMoved{TP: tp, To: 1})
		}},
		{name: "W18 a clean shutdown is reported after a power failure with losses", want: []string{"W18"}, events: func(w *world) {
			w.append(0, 1)
			w.OnPower(w.at, 1, loss(w, 1, 0))
			w.reopen(1, true)
		}},
		{name: "W18 a power failure removes synced records", want: []string{"W18"}, events: func(w *world) {
			w.append(0, 2)
			w.append(0, 2)
			w.fact(2, view.LogSynced{TP: tp, End: 2})
			w.OnPower(w.at, 2, loss(w, 2, 1))
			w.reopen(2, false)
		}},
		{name: "a power failure restores the empty log of a replica that was removed twice", events: func(w *world) {
			w.append(0, 2)
			w.fact(2, view.LogSynced{TP: tp, End: 2})
			w.commit(func(o int64) engine.Fact {
				w.pe++
				return view.PartitionRegistered{TP: tp, Offset: o, Leader: 1, PartitionEpoch: w.pe, Replicas: []int32{1, 3}, ISR: []int32{1, 3}}
			})
			w.ReadFrom(bytestest.Disk{})
			w.OnPower(w.at, 2, []checks.FileLoss{{Path: "t-0/00000000000000000000.log"}})
		}},
		{name: "W18 a power failure removes records that recovery had synced", want: []string{"W18"}, events: func(w *world) {
			w.append(0, 2)
			w.OnKill(w.at, 2)
			w.reopen(2, false)
			w.OnPower(w.at, 2, loss(w, 2, 0))
		}},
		{name: "W18 recovery leaves a gap", want: []string{"W18"}, events: func(w *world) {
			w.append(0, 2)
			w.append(0, 2)
			w.append(0, 2)
			w.OnPower(w.at, 2, loss(w, 2, 1))
			w.OnRestart(w.at, 2)
			w.inc[2]++
			w.fact(2, view.LogOpened{TP: tp, End: 3, Batches: []view.Batch{batch(0, 0), batch(2, 0)}, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W18 a power failure removes records that were not rewritten after a failed sync", want: []string{"W18"}, events: func(w *world) {
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.DiskFail, Node: 2})
			w.append(0, 2)
			w.fact(2, view.LogSynced{TP: tp, End: 1})
			w.append(0, 2)
			w.OnPower(w.at, 2, loss(w, 2, 1))
			w.reopen(2, false)
			w.OnPower(w.at, 2, loss(w, 2, 0)) // recovery had found it only in the page cache
			w.reopen(2, false)
		}},
		{name: "W18 allowed: a truncation reduces the durable end", events: func(w *world) {
			w.append(0, 2)
			w.append(0, 2)
			w.fact(2, view.LogSynced{TP: tp, End: 2})
			w.truncate(2, view.Truncated{To: 1, End: 2})
			w.append(0, 2)
			w.fact(2, view.LogSynced{TP: tp, End: 1})
			w.OnPower(w.at, 2, loss(w, 2, 1))
			w.reopen(2, false)
		}},
		{name: "W5 the durable end of a log decreases", want: []string{"W5"}, events: func(w *world) {
			w.append(0, 1)
			w.append(0, 1)
			w.fact(1, view.LogSynced{TP: tp, End: 2})
			w.fact(1, view.LogSynced{TP: tp, End: 1})
		}},
		{name: "W18 durable metadata is missing", want: []string{"W18"}, events: func(w *world) {
			r := w.Checker.meta.rep(w.node(3))
			log := slices.Clone(r.log[:len(r.log)-1])
			w.OnPower(w.at, 3, []checks.FileLoss{metaLoss(r.log, len(r.log)-1)})
			w.OnRestart(w.at, 3)
			w.inc[3]++
			w.fact(3, view.QuorumOpened{End: int64(len(log)), Vote: -1, Batches: log})
		}},
		{name: "W19 the leader epoch cache differs from the log", want: []string{"W19"}, events: func(w *world) {
			w.append(0, 1)
			w.killAndStart(1)
			w.fact(1, view.LogOpened{TP: tp, End: 1, Batches: []view.Batch{batch(0, 0)}, Epochs: []view.EpochStart{{Epoch: 3}}})
		}},
	})
}

func TestEveryRuleIsEvaluatedInOneRun(t *testing.T) {
	w := newWorld(checks.Config{})
	w.ReadFrom(bytestest.Disk{})
	w.fact(1, view.OffsetFound{TP: tp, Offset: -1, TimestampMs: -1, LeaderEpoch: -1})
	w.replicated(1, 0, 2, 3)
	w.fact(1, view.FetchServed{TP: tp, From: 0, End: 1, Bound: 1, HW: 1, LEO: 1, Follower: -1})
	w.fact(1, view.FetchServed{TP: tp, From: 0, End: 1, Bound: 1, HW: 1, LEO: 1, Follower: 2})
	w.fact(2, view.FetchApplied{TP: tp})
	w.fact(1, view.ControllerImage{Epoch: 1, Offset: w.meta + 9})
	w.OnStored(&StoredFile{At: w.at, Node: 1})
	w.fact(1, view.StaticConfigs{})
	w.fact(1, view.TopicConfigsUsed{TP: tp, Values: defaultValues()})
	w.fact(1, view.AlterPartitionAccepted{TP: tp, Broker: 1, ISR: []view.ISRMember{{Broker: 1, Epoch: 1}}})
	w.fact(1, view.AppendDuplicate{TP: tp, Base: 9})
	w.truncate(3, view.Truncated{To: 1, End: 1})
	w.fetched(1, 0, 2)
	w.fact(1, view.VolumeOffline{Volume: 1, Reason: "input/output error"})
	w.OnKill(w.at, 1)
	w.ReadFrom(nil) // the batches of this test are in no file
	w.reopen(1, false)
	for _, e := range w.Findings().Evaluations() {
		switch e.Rule {
		case "W29", "V13": // see TestEligibleLeaderReplicas and TestASettledClusterCompletesRequests
			continue
		case "T4", "T6", "T9", "G1", "G2", "G5", "G8", "G9", "G10", "G11": // they need coordinators
			continue
		case "W28": // see TestProducerIDsAreAssignedOnce
			continue
		case "W17", "W23", "W27": // they need a compacted topic and files: see TestCompactionChangesNoRecord, TestStoredRecoveryPoint and TestMetadataSnapshots
			continue
		}
		if e.Evaluated == 0 {
			t.Errorf("%s was never evaluated", e.Rule)
		}
	}
	if got := w.broken(t); got != nil {
		t.Errorf("broken rules %v", got)
	}
}
