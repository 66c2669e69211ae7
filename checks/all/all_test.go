package all_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/checks/internal/bytestest"
	"trial/checks/internal/histest"
	"trial/checks/internal/whitebox/converge"
	"trial/checks/liveness"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

var tp = view.TP{Topic: "t", ID: view.TopicID(histest.Topic)}

// scene is a run with three brokers that all have the same two records.
type scene struct {
	disk bytestest.Disk
	h    *histest.H
	p    *all.Panel
}

func newScene() *scene {
	s := &scene{disk: bytestest.Disk{}, h: histest.New(), p: newPanel()}
	meta := [][]byte{
		bytestest.Batch(0, 1, bytestest.RegisterBroker(1, 0, false), bytestest.RegisterBroker(2, 1, false), bytestest.RegisterBroker(3, 2, false)),
		bytestest.Batch(3, 1, bytestest.Topic("t", histest.Topic), bytestest.Partition(histest.Topic, 0, []int32{1, 2, 3}, []int32{1, 2, 3}, 1, 0)),
	}
	for n := int32(1); n <= 3; n++ {
		s.disk.Put(n, bytes.MetadataDir, meta...)
		s.disk.Put(n, "t-0", bytestest.Batch(0, 0, []byte("a")), bytestest.Batch(1, 0, []byte("b")))
	}
	s.h.Sent(histest.ID(1, 1), histest.All, 0)
	s.h.Sent(histest.ID(1, 2), histest.All, 1)
	s.h.Deliver(1, 0, histest.ID(1, 1), 0)
	s.h.Latest(2, 0)
	return s
}

func newPanel() *all.Panel {
	return all.New(checks.Config{
		Brokers: []int32{1, 2, 3}, Voters: []int32{1, 2, 3}, Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 2}},
	})
}

func (s *scene) end() *all.Report {
	heal := checks.FaultEvent{At: clock.Instant(clock.Second), Kind: checks.HealAll}
	s.p.OnFault(&heal, s.disk)
	v := &liveness.View{At: clock.Instant(clock.Hour)}
	for id := int32(1); id <= 3; id++ {
		v.Nodes = append(v.Nodes, liveness.Node{ID: id, Up: true, Active: id == 1, Controller: 1, Registered: true, Unfenced: true})
	}
	s.p.Observe(v)
	return s.p.End(all.End{
		At: v.At, History: &s.h.History, Disk: s.disk, Quiescent: true,
		Images: []converge.Image{{Node: 1, Offset: 5, Hash: 1}, {Node: 2, Offset: 5, Hash: 1}},
	})
}

func rules(t *testing.T, r *all.Report) []string {
	var list []string
	for _, v := range r.Violations {
		t.Log(v)
		list = append(list, v.Rule)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

func TestACleanRunHasNoViolationAndAllCheckersRun(t *testing.T) {
	s := newScene()
	s.h.Dump(histest.At(histest.ID(1, 1), 0), histest.At(histest.ID(1, 2), 0))
	r := s.end()
	if got := rules(t, r); got != nil {
		t.Errorf("broken rules %v", got)
	}
	if !s.p.Settled() || r.Search.Slices == 0 || r.Stats.Acked != 2 || len(r.Losses.Entries) != 0 {
		t.Errorf("settled %v, search %v, stats %+v, allowed losses %v", s.p.Settled(), r.Search, r.Stats, r.Losses.Entries)
	}
	at := map[string]int64{}
	for _, e := range r.Evaluations {
		at[e.Rule] = e.Evaluated
	}
	for _, rule := range []string{"L1", "L3", "LIN", "P1", "C1", "C3", "C5", "V1", "V8"} {
		if at[rule] == 0 {
			t.Errorf("%s was never evaluated", rule)
		}
	}
	if _, listed := at["W12"]; !listed {
		t.Error("W12 is not listed although it was not evaluated")
	}
}

func TestAllCheckersReport(t *testing.T) {
	s := newScene()
	s.h.Dump(histest.At(histest.ID(1, 1), 0)) // L3
	s.disk.Put(3, "t-0", bytestest.Batch(0, 0, []byte("x")))
	s.p.OnFact(5, 1, 1, view.Truncated{TP: tp, Leader: true})
	if !s.p.Failed() {
		t.Error("the checker of facts reports nothing during the run")
	}
	if got := rules(t, s.end()); !slices.Equal(got, []string{"C1", "L3", "L8", "P1", "W13"}) {
		t.Errorf("broken rules %v", got)
	}
}

// The run ends after exactly delete.retention.ms, so n3 may lack a tombstone from its start, even if its timestamp is later.
func TestCompactedReplicasAllowForTimestampsFromAFastClock(t *testing.T) {
	for name, c := range map[string]struct {
		appendTime bool
		timestamp  int64
		violated   bool
	}{
		"within the skew":       {true, 8000, false},
		"beyond it":             {true, 8001, true},
		"set by a sound client": {false, 8000, true},
	} {
		s := newScene()
		s.p = all.New(checks.Config{
			Brokers: []int32{1, 2, 3}, Voters: []int32{1, 2, 3}, ClockSkew: 8 * clock.Second,
			Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 2, Compacted: true, DeleteRetention: clock.Hour, AppendTime: c.appendTime}},
		})
		tombstone := bytestest.Keyed(0, 0, 0, -1, bytestest.Rec{Key: "k", Ms: c.timestamp})
		other := bytestest.Keyed(1, 1, 0, -1, bytestest.Rec{Offset: 1, Key: "l", Value: "v"})
		s.disk.Put(1, "t-0", tombstone, other)
		s.disk.Put(2, "t-0", tombstone, other)
		s.disk.Put(3, "t-0", other)
		if got := rules(t, s.end()); slices.Contains(got, "C1") != c.violated {
			t.Errorf("%s: broken rules %v", name, got)
		}
	}
}

// The last in-sync replica loses a committed record and leads again. The checkers of histories accept that only if W2 does.
func TestHistoryCheckersGetTheAllowedLosses(t *testing.T) {
	for _, copies := range []int32{2, 1} {
		s := newScene()
		s.p.Mute()
		batches := []view.Batch{{}, {Base: 1, Last: 1}}
		for n := engine.NodeID(1); n <= engine.NodeID(copies); n++ {
			s.p.OnFact(1, n, 1, view.LogOpened{TP: tp, End: 2, Batches: batches})
		}
		s.p.OnFact(2, 1, 1, view.HWMoved{TP: tp, To: 2, End: 2, Leader: true})
		path, first := bytestest.Path("t-0"), bytestest.Batch(0, 0, []byte("a"))
		s.p.OnFault(&checks.FaultEvent{At: 3, Kind: checks.PowerFail, Node: 1, Seq: 3, Lost: []checks.FileLoss{{Path: path, Before: s.disk[1][path], After: first}}}, s.disk)
		s.p.OnFact(4, 1, 2, view.LogOpened{TP: tp, End: 1, Batches: batches[:1]})
		s.p.OnFact(5, 1, 2, view.BecameLeader{TP: tp, LeaderEpoch: 2, Start: 1, ISR: []int32{1}})
		s.h.Sent(histest.ID(2, 1), histest.All, 1)
		s.h.Dump(histest.At(histest.ID(1, 1), 0), histest.At(histest.ID(2, 1), 2))
		r := s.end()
		got := rules(t, r)
		if copies == 2 && (got != nil || len(r.Losses.Entries) != 1 || len(r.Allowed) != 1 || r.Allowed[0].Case != "C1") {
			t.Errorf("broken rules %v, allowed %+v", got, r.Allowed)
		}
		if copies == 1 && (!slices.Contains(got, "L3") || slices.Contains(got, "W2")) {
			t.Errorf("broken rules %v, although the record never had enough copies and W2 is muted", got)
		}
	}
}

func TestTransactionsAndGroupsAreCheckedWhereThereAreAny(t *testing.T) {
	listed := func(r *all.Report, rule string) bool {
		return slices.ContainsFunc(r.Evaluations, func(e checks.Evaluation) bool { return e.Rule == rule && e.Evaluated > 0 })
	}
	s := newScene()
	log := []histest.Slot{histest.At(histest.ID(1, 1), 0), histest.At(histest.ID(1, 2), 0)}
	s.h.Dump(log...)
	if r := s.end(); listed(r, "T1") || listed(r, "G2") || slices.ContainsFunc(r.Evaluations, func(e checks.Evaluation) bool { return e.Rule == "T1" }) {
		t.Errorf("there are no transactions and no groups in %v", r.Evaluations)
	}
	s = newScene()
	s.h.Group = 1
	s.h.Assign(1, 1, 5)
	s.h.Position(5, 0, "start")
	s.h.Commit(1, 1, history.OK)
	n := s.h.Begin(3)
	s.h.Sent(histest.ID(3, 1), histest.In(n), 2)
	s.h.End(n, true, history.OK)
	s.h.Dump(append(log, histest.At(histest.ID(3, 1), 0), histest.Hole)...)
	s.h.DumpCommitted(append(log, histest.Hole, histest.Hole)...)
	s.h.Final(0)
	r := s.end()
	if got := rules(t, r); !slices.Contains(got, "T1") || !slices.Contains(got, "G6") || !listed(r, "G5") {
		t.Errorf("broken rules %v", got)
	}
}

func TestARequestMayWaitForAStuckPartition(t *testing.T) {
	for end, want := range []bool{true, false} {
		s := newScene()
		s.p.OnFault(&checks.FaultEvent{At: 1, Kind: checks.HealAll}, s.disk)
		s.p.Observe(&liveness.View{
			At: 2, Nodes: []liveness.Node{{ID: 1, Up: true, Active: true, Controller: 1, Registered: true, Unfenced: true}},
			Partitions: []liveness.Partition{{Leader: 1, MayBeOffline: true, LEO: int64(end)}},
		})
		s.p.OnFact(clock.Instant(3*clock.Second), 1, 1, view.RequestWaits{API: "Produce", Since: 1})
		if s.p.Failed() != want {
			t.Errorf("with %d uncommitted records the violations are %v", end, s.p.Violations())
		}
	}
}
