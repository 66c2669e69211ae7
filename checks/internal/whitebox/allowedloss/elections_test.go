package allowedloss

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

// n1 has led with all three replicas, and has committed four records. Then n2 becomes leader with only two of them.
func TestElectionsAllowOnlyLossesWithACause(t *testing.T) {
	type crashes = map[int32]checks.FaultKind
	for name, c := range map[string]struct {
		topic    checks.Topic
		elr      bool
		starting bool // the stops hit brokers during their start
		crashes  crashes
		isrs     [][]int32 // after the crashes; the last one is that of the election
		want     string
	}{
		"last in-sync replica":              {crashes: crashes{2: checks.PowerFail}, isrs: [][]int32{{2}}, want: "C1"},
		"empty volume":                      {crashes: crashes{2: checks.Wipe}, isrs: [][]int32{{2}}, want: "W"},
		"only killed":                       {crashes: crashes{2: checks.Kill}, isrs: [][]int32{{2}}},
		"another one lost power":            {crashes: crashes{1: checks.PowerFail}, isrs: [][]int32{{2}}},
		"intact replica in the ISR":         {crashes: crashes{2: checks.PowerFail}, isrs: [][]int32{{2, 3}}},
		"joined the ISR again":              {crashes: crashes{2: checks.Wipe}, isrs: [][]int32{{1}, {1, 2}, {2}}},
		"all was flushed":                   {topic: checks.Topic{FlushEach: true}, crashes: crashes{2: checks.PowerFail}, isrs: [][]int32{{2}}},
		"one crash with ELR":                {elr: true, crashes: crashes{2: checks.PowerFail}, isrs: [][]int32{{2}}},
		"two crashes with ELR":              {elr: true, crashes: crashes{2: checks.PowerFail, 1: checks.Kill}, isrs: [][]int32{{1, 2}, {2}}, want: "C2"},
		"a crash and a stop during a start": {elr: true, starting: true, crashes: crashes{2: checks.PowerFail, 1: checks.Stop}, isrs: [][]int32{{1, 2}, {2}}, want: "C2"},
		"a crash and a graceful stop":       {elr: true, crashes: crashes{2: checks.PowerFail, 1: checks.Stop}, isrs: [][]int32{{1, 2}, {2}}},
		"a healthy replica is dropped":      {elr: true, crashes: crashes{2: checks.PowerFail, 3: checks.Kill}, isrs: [][]int32{{1, 2}, {2}}},
		"unclean election":                  {topic: checks.Topic{Unclean: true}, crashes: crashes{1: checks.Kill}, isrs: [][]int32{{1}, {2}}, want: "D"},
		"unclean and not permitted":         {crashes: crashes{1: checks.Kill}, isrs: [][]int32{{1}, {2}}},
		"clean but permitted":               {topic: checks.Topic{Unclean: true}, crashes: crashes{1: checks.Kill}, isrs: [][]int32{{2}}},
	} {
		t.Run(name, func(t *testing.T) {
			c.topic.MinISR, c.topic.Replication = 2, 3
			disk, tp, all := bytestest.Disk{}, view.TP{Topic: "t", ID: view.TopicID{1}}, []int32{1, 2, 3}
			e := NewElections(checks.Config{Default: c.topic, ELR: c.elr}, disk)
			e.OnFact(0, 1, view.PartitionRegistered{TP: tp, Leader: 1, Replicas: all, ISR: all})
			e.OnFact(0, 1, view.BecameLeader{TP: tp, ISR: all})
			e.OnFact(0, 1, view.HWMoved{TP: tp, To: 4, Leader: true})
			first := bytestest.Batch(0, 0, bytestest.Strings("a", "b")...)
			disk.Put(1, "t-0", first, bytestest.Batch(2, 0, bytestest.Strings("c", "d")...))
			disk.Put(2, "t-0", first)
			for node, kind := range c.crashes {
				e.OnFault(&checks.FaultEvent{Kind: kind, Node: node, Starting: c.starting && kind == checks.Stop})
				e.OnFault(&checks.FaultEvent{Kind: checks.Restart, Node: node})
			}
			last := len(c.isrs) - 1
			for _, isr := range c.isrs[:last] {
				e.OnFact(1, 1, view.PartitionRegistered{TP: tp, Leader: 1, Replicas: all, ISR: isr})
			}
			e.OnFact(2, 1, view.PartitionRegistered{TP: tp, Leader: 2, LeaderEpoch: 1, Replicas: all, ISR: c.isrs[last]})
			e.OnFact(2, 2, view.BecameLeader{TP: tp, LeaderEpoch: 1, ISR: c.isrs[last]})
			got := e.Losses()
			if c.want == "" && len(got) > 0 || c.want != "" && (len(got) != 1 || got[0].Case != c.want || got[0].Covers(1) || !got[0].Covers(2) || !got[0].Covers(3)) {
				t.Errorf("losses %v, want case %q from offset 2", got, c.want)
			}
		})
	}
}

func TestALeaderFromTheELRMayLackRecordsOnlyIfItWasRemoved(t *testing.T) {
	for name, c := range map[string]struct {
		replicas, isr []int32 // while n1 is in the ELR, and then
		losses        int
	}{
		"removed":                {[]int32{2, 3}, []int32{2}, 1},
		"never removed":          {[]int32{1, 2}, []int32{2}, 0},
		"removed, and caught up": {[]int32{2, 3}, []int32{1, 2}, 0},
	} {
		disk, tp, both := bytestest.Disk{}, view.TP{Topic: "t", ID: view.TopicID{1}}, []int32{1, 2}
		e := NewElections(checks.Config{Default: checks.Topic{MinISR: 2, Replication: 2}, ELR: true}, disk)
		disk.Put(2, "t-0", bytestest.Batch(0, 0, bytestest.Strings("a", "b")...))
		e.OnFact(0, 2, view.PartitionRegistered{TP: tp, Leader: 2, Replicas: both, ISR: both})
		e.OnFact(0, 2, view.BecameLeader{TP: tp, ISR: both})
		e.OnFact(0, 2, view.HWMoved{TP: tp, To: 2, Leader: true})
		e.OnFault(&checks.FaultEvent{Kind: checks.Stop, Node: 1})
		e.OnFact(1, 2, view.PartitionRegistered{TP: tp, Leader: 2, Replicas: c.replicas, ISR: []int32{2}, ELR: []int32{1}})
		e.OnFact(2, 2, view.PartitionRegistered{TP: tp, Leader: 2, Replicas: both, ISR: c.isr, ELR: []int32{1}[:2-len(c.isr)]})
		e.OnFact(3, 2, view.PartitionRegistered{TP: tp, Leader: -1, LeaderEpoch: 1, Replicas: both, ELR: both})
		e.OnFact(4, 2, view.PartitionRegistered{TP: tp, Leader: 1, LeaderEpoch: 2, Replicas: both, ISR: []int32{1}, ELR: []int32{2}})
		e.OnFact(4, 1, view.BecameLeader{TP: tp, LeaderEpoch: 2, ISR: []int32{1}})
		if got := e.Losses(); len(got) != c.losses || c.losses > 0 && got[0].Case != checks.CaseRemovedReplica {
			t.Errorf("%s: losses %v", name, got)
		}
	}
}

// leaders elects the nodes in the epochs 0, 1, and so on. After each election it calls the next function.
func leaders(topic checks.Topic, disk bytestest.Disk, nodes []int32, after ...func(e *Elections, tp view.TP)) (a checks.Allowances) {
	e, tp, all := NewElections(checks.Config{Default: topic}, disk), view.TP{Topic: "t", ID: view.TopicID{1}}, []int32{1, 2}
	for epoch, n := range nodes {
		e.OnFact(0, n, view.PartitionRegistered{TP: tp, Leader: n, LeaderEpoch: int32(epoch), Replicas: all, ISR: all})
		e.OnFact(0, n, view.BecameLeader{TP: tp, LeaderEpoch: int32(epoch), ISR: all})
		if epoch < len(after) {
			after[epoch](e, tp)
		}
	}
	e.AddTo(&a)
	return a
}

// n1 has uncommitted records at the offsets 2 and 3, where n2 commits others. Then n1 leads again.
func TestALeaderMayDivergeOnlyInDeletedRecords(t *testing.T) {
	for deletedBelow, want := range map[int64][]checks.Range{0: nil, 2: nil, 3: {{From: 2, To: 3}}, 4: {{From: 2, To: 4}}} {
		disk, shared := bytestest.Disk{}, bytestest.Batch(0, 0, bytestest.Strings("a", "b")...)
		a := leaders(checks.Topic{}, disk, []int32{1, 2, 1}, func(*Elections, view.TP) {
			disk.Put(1, "t-0", shared, bytestest.Batch(2, 0, bytestest.Strings("c", "d")...))
			disk.Put(2, "t-0", shared)
		}, func(e *Elections, tp view.TP) {
			e.OnFact(0, 2, view.HWMoved{TP: tp, LeaderEpoch: 1, To: 4, Leader: true})
			e.OnFact(0, 2, view.LogStartMoved{TP: tp, LeaderEpoch: 1, To: deletedBelow})
		})
		if len(a.Ends) != len(want) || want != nil && (a.Ends[0].Case != "S" || !slices.Equal(a.Ends[0].Ranges, want)) {
			t.Errorf("deleted below %d: %+v, want %v", deletedBelow, a.Ends, want)
		}
	}
}

// n1 appends a transactional record and its marker. Then n2 leads.
func TestALeaderMayLackAMarkerOnlyInACompactedLog(t *testing.T) {
	const transactional, control = 0x10, 0x30
	record, later := bytestest.BatchOf(0, 0, transactional, []byte("a")), bytestest.Batch(2, 0, []byte("b"))
	for _, c := range []struct {
		name      string
		compacted bool
		log       [][]byte
		want      bool
	}{
		{"it missed the marker", true, [][]byte{record, later}, true},
		{"the topic is not compacted", false, [][]byte{record, later}, false},
		{"it has the marker", true, [][]byte{record, bytestest.BatchOf(1, 0, control, nil), later}, false},
		{"its log ends before the marker", true, [][]byte{record}, false},
	} {
		disk := bytestest.Disk{}
		a := leaders(checks.Topic{Compacted: c.compacted}, disk, []int32{1, 2}, func(e *Elections, tp view.TP) {
			e.OnFact(0, 1, view.Appended{TP: tp, AsLeader: true, Batch: view.Batch{Base: 1, Last: 1, Control: true}, Producer: view.ProducerBatch{ID: -1}})
			disk.Put(2, "t-0", c.log...)
		})
		if got := len(a.Unmarked) == 1 && a.Unmarked[0].Covers(0) && !a.Unmarked[0].Covers(2); got != c.want || !got && len(a.Unmarked) > 0 {
			t.Errorf("%s: %+v", c.name, a.Unmarked)
		}
	}
}

func TestDivergence(t *testing.T) {
	type epochs = []view.EpochStart
	reference := epochs{{Epoch: 1, Start: 5}, {Epoch: 3, Start: 10}}
	for _, c := range []struct {
		log       epochs
		end, want int64
	}{
		{nil, 0, 0},
		{reference, 14, 14},
		{reference[:1], 8, 8},
		{reference[:1], 12, 10},
		{epochs{{Epoch: 1, Start: 5}, {Epoch: 2, Start: 7}}, 12, 7},
		{epochs{{Epoch: 0, Start: 0}}, 9, 5},
	} {
		if got := divergence(reference, c.log, c.end); got != c.want {
			t.Errorf("%v up to %d diverges at %d, want %d", c.log, c.end, got, c.want)
		}
	}
}
