package liveness_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/liveness"
	"trial/clock"
)

const heal = clock.Instant(10 * clock.Second)

var end = heal.Add(clock.Hour)

func healthy(at clock.Instant) *liveness.View {
	v := &liveness.View{At: at}
	for id := int32(1); id <= 3; id++ {
		v.Nodes = append(v.Nodes, liveness.Node{ID: id, Up: true, Active: id == 1, Controller: 1, ControllerEpoch: 4, Registered: true, Unfenced: true})
	}
	v.Partitions = []liveness.Partition{{
		Name: "t-0", Leader: 1, LeaderEpoch: 3, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}, HW: 5, LEO: 5, Idle: true,
		Probed: true, LastFetch: heal + 1,
		Producers: []liveness.Producer{{Client: 1, Since: heal, LastProduce: heal + 1, Open: 1}, {Client: 2, Since: heal, LastProduce: heal + 1, Open: 1}},
	}}
	return v
}

func TestEachRuleReportsOnlyAfterItsDeadline(t *testing.T) {
	due := liveness.DeadlinesAfter(heal, checks.Timeouts{})
	for name, c := range map[string]struct {
		due   clock.Instant
		spoil func(v *liveness.View)
		rules []string
	}{
		"no controller":                   {due.V1, func(v *liveness.View) { v.Nodes[0].Active = false }, []string{"V1"}},
		"two controllers":                 {due.V1, func(v *liveness.View) { v.Nodes[1].Active = true }, []string{"V1"}},
		"one disagrees":                   {due.V1, func(v *liveness.View) { v.Nodes[2].Controller = 2 }, []string{"V1"}},
		"fenced":                          {due.V2, func(v *liveness.View) { v.Nodes[2].Unfenced = false }, []string{"V2"}},
		"not registered":                  {due.V2, func(v *liveness.View) { v.Nodes[2].Registered = false }, []string{"V2"}},
		"no leader":                       {due.V3, func(v *liveness.View) { v.Partitions[0].Leader = -1 }, []string{"V3"}},
		"ISR too small":                   {due.V4, func(v *liveness.View) { v.Partitions[0].ISR = []int32{1} }, []string{"V4"}},
		"ELR left":                        {due.V4, func(v *liveness.View) { v.Partitions[0].ELR = []int32{2} }, []string{"V4"}},
		"high watermark does not advance": {due.V4, func(v *liveness.View) { v.Partitions[0].HW = 4 }, []string{"V4"}},
		"no produce":                      {due.V5, func(v *liveness.View) { v.Partitions[0].Producers[1].LastProduce = heal }, []string{"V5"}},
		"no fetch":                        {due.V5, func(v *liveness.View) { v.Partitions[0].LastFetch = heal }, []string{"V5"}},
		"open operation":                  {due.V8, func(v *liveness.View) { v.Open = []liveness.Op{{ID: 1, Invoked: heal - 1}} }, []string{"V8"}},
	} {
		t.Run(name, func(t *testing.T) {
			checker := liveness.New(heal, checks.Timeouts{})
			v := healthy(c.due - 1)
			c.spoil(v)
			checker.Observe(v)
			if checker.Findings().Failed() || checker.Settled() {
				t.Errorf("before the deadline: %v, settled %v", checker.Findings().Violations(), checker.Settled())
			}
			v = healthy(end)
			c.spoil(v)
			checker.Observe(v)
			var rules []string
			for _, x := range checker.Findings().Violations() {
				t.Log(x)
				rules = append(rules, x.Rule)
			}
			if !slices.Equal(rules, c.rules) {
				t.Errorf("broken rules %v, want %v", rules, c.rules)
			}
		})
	}
}

func TestAHealthyClusterHasNoViolation(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	for _, at := range []clock.Instant{heal, heal.Add(clock.Minute), end} {
		checker.Observe(healthy(at))
		if !checker.Settled() {
			t.Error("not settled")
		}
	}
	if checker.Findings().Failed() {
		t.Error(checker.Findings().Violations())
	}
	for _, e := range checker.Findings().Evaluations() {
		if e.Evaluated == 0 {
			t.Errorf("%s was never evaluated", e.Rule)
		}
	}
}

func TestAnAdvancingHighWatermarkIsNoViolation(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	for i := range 200 {
		v := healthy(end.Add(clock.Duration(i) * clock.Second))
		v.Partitions[0].HW, v.Partitions[0].LEO = int64(i), int64(i+1)
		checker.Observe(v)
		if checker.Settled() {
			t.Error("settled, but some records are not committed")
		}
	}
	if checker.Findings().Failed() {
		t.Error(checker.Findings().Violations())
	}
}

// A replica outside the ISR that gets closer to the end of the log has more time. One that does
// not, or has all of the log, has none.
func TestAReplicaThatCatchesUpHasMoreTime(t *testing.T) {
	for name, c := range map[string]struct {
		lag  func(i int64) int64
		fail bool
	}{
		"it catches up":                            {lag: func(i int64) int64 { return 1000 - 10*i }},
		"it stops fetching":                        {lag: func(i int64) int64 { return max(1000-10*i, 800) }, fail: true},
		"its lag increases":                        {lag: func(i int64) int64 { return 1000 + i }, fail: true},
		"it has no lag, but does not join the ISR": {lag: func(i int64) int64 { return max(100-10*i, 0) }, fail: true},
		"it never had a lag":                       {lag: func(int64) int64 { return 0 }, fail: true},
	} {
		checker := liveness.New(heal, checks.Timeouts{})
		for i := range int64(90) {
			v := healthy(checker.Deadlines().V4.Add(clock.Duration(i-5) * 100 * clock.Millisecond))
			v.Partitions[0].ISR, v.Partitions[0].Lag = []int32{1, 2}, c.lag(i)
			if checker.Observe(v); checker.Settled() {
				t.Errorf("%s: settled without a replica", name)
			}
		}
		if checker.Findings().Failed() != c.fail {
			t.Errorf("%s: %v", name, checker.Findings().Violations())
		}
	}
}

// The lag of a replica that copies records may increase for a while, or as long as its disk is busy.
func TestALagMayIncreaseWhileTheReplicaCopies(t *testing.T) {
	for _, c := range []struct{ shrinks, busy bool }{{}, {shrinks: true}, {busy: true}} {
		checker := liveness.New(heal, checks.Timeouts{})
		due := checker.Deadlines().V4
		for i := range due.Sub(heal).Ms()/100 + 20 {
			v := healthy(due.Add(clock.Duration(i-5) * 100 * clock.Millisecond))
			p := &v.Partitions[0]
			p.ISR, p.HW, p.LEO, p.Lag = []int32{1, 2}, 5000+100*i, 5000+100*i, 1000+(i+46)%50
			if p.DiskBusy = c.busy; c.shrinks {
				p.Lag -= 10 * ((i + 46) / 50)
			}
			checker.Observe(v)
		}
		if checker.Findings().Failed() == (c.shrinks || c.busy) {
			t.Errorf("%+v: %v", c, checker.Findings().Violations())
		}
	}
}

func TestSeveralPartitionsCatchUp(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	for i := range int64(20) {
		v := healthy(checker.Deadlines().V4.Add(clock.Duration(i-5) * 100 * clock.Millisecond))
		v.Partitions[0].ISR, v.Partitions[0].Lag = []int32{1, 2}, 1000-10*i
		v.Partitions = append(v.Partitions, v.Partitions[0])
		v.Partitions[1].Name = "t-1"
		checker.Observe(v)
	}
	if checker.Findings().Failed() {
		t.Error(checker.Findings().Violations())
	}
}

func TestPartitionsThatMayBeOfflineAreNotChecked(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	v := healthy(end)
	p := &v.Partitions[0]
	p.MayBeOffline, p.Leader, p.ISR, p.Producers[0].LastProduce = true, -1, []int32{1}, 0
	checker.Observe(v)
	if checker.Findings().Failed() {
		t.Error(checker.Findings().Violations())
	}
}

func TestAProducerThatStartsLateHasTheFullTime(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	since := checker.Deadlines().V5.Add(clock.Minute)
	for _, c := range []struct {
		at     clock.Instant
		failed bool
	}{{since, false}, {since.Add(clock.Hour), true}} {
		v := healthy(c.at)
		v.Partitions[0].Producers[1] = liveness.Producer{Client: 2, Since: since, Open: 1}
		if checker.Observe(v); checker.Findings().Failed() != c.failed {
			t.Errorf("%v after its first send: %v", c.at.Sub(since), checker.Findings().Violations())
		}
	}
}

// A producer that may delay its batches has more time, but not without limit.
func TestAStalledProducerHasMoreTime(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	due := checker.Deadlines().V5
	for _, c := range []struct {
		at     clock.Instant
		failed bool
	}{{due.Add(clock.Minute), false}, {due.Add(3 * clock.Minute), true}} {
		v := healthy(c.at)
		v.Partitions[0].Producers[1] = liveness.Producer{Client: 2, Since: heal, Open: 1, Stall: 2 * clock.Minute}
		if checker.Observe(v); checker.Findings().Failed() != c.failed || checker.Settled() {
			t.Errorf("%v after the deadline: %v, settled: %v", c.at.Sub(due), checker.Findings().Violations(), checker.Settled())
		}
	}
}

// While a batch is in progress, the high watermark is below the log end offset. That is no
// violation, however long the partition was idle before.
func TestABatchInProgressIsNoStalledHighWatermark(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	at := checker.Deadlines().V8.Add(clock.Minute)
	checker.Observe(healthy(at.Add(-clock.Minute)))
	checker.Observe(healthy(at))
	v := healthy(at.Add(clock.Second))
	v.Partitions[0].LEO++
	if checker.Observe(v); checker.Findings().Failed() {
		t.Error(checker.Findings().Violations())
	}
}

func TestRepeatedLeaderChangesAreReported(t *testing.T) {
	for name, c := range map[string]struct {
		change func(i int, v *liveness.View)
		bad    bool
	}{
		"controller keeps changing": {func(i int, v *liveness.View) {
			for k := range v.Nodes {
				v.Nodes[k].ControllerEpoch = int32(i)
			}
		}, true},
		"leader keeps changing":                 {func(i int, v *liveness.View) { v.Partitions[0].LeaderEpoch = int32(i) }, true},
		"one move to the preferred leader only": {func(i int, v *liveness.View) { v.Partitions[0].LeaderEpoch = int32(min(i, 1)) }, false},
	} {
		checker := liveness.New(heal, checks.Timeouts{})
		for i := range 5 {
			v := healthy(end.Add(clock.Duration(i) * clock.Second))
			c.change(i, v)
			checker.Observe(v)
		}
		if checker.Findings().Failed() != c.bad {
			t.Errorf("%s: %v", name, checker.Findings().Violations())
		}
	}
}

func TestAnOperationInvokedLateGetsItsFullTime(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	v := healthy(end)
	v.Open = []liveness.Op{{ID: 1, Invoked: end - 1}}
	checker.Observe(v)
	if checker.Findings().Failed() {
		t.Error(checker.Findings().Violations())
	}
}

func TestDamageThatIsFoundLateExtendsTheDeadline(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	met := checker.Deadlines().V4.Add(clock.Minute)
	for _, c := range []struct {
		at     clock.Instant
		failed bool
	}{{met.Add(clock.Second), false}, {met.Add(clock.Hour), true}} {
		v := healthy(c.at)
		v.Partitions[0].ISR, v.Partitions[0].Damaged = []int32{1, 2}, met
		checker.Observe(v)
		if checker.Findings().Failed() != c.failed || checker.Settled() {
			t.Errorf("%v after the damage was met: %v, settled %v", c.at.Sub(met), checker.Findings().Violations(), checker.Settled())
		}
	}
}

// A consumer at the high watermark has nothing to read. That counts only after the last write.
func TestAConsumerAtTheEndNeedsNoRecord(t *testing.T) {
	for atEnd, failed := range map[clock.Instant]bool{heal + 1: true, heal + 2: false} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := healthy(end)
		v.Partitions[0].LastFetch, v.Partitions[0].AtEnd = 0, atEnd
		if checker.Observe(v); checker.Findings().Failed() != failed {
			t.Errorf("at the end at %v: %v", atEnd, checker.Findings().Violations())
		}
	}
}

// The first record of a partition gets the full time until it is read.
func TestALateFirstRecordHasTheFullTime(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	since := checker.Deadlines().V5.Add(clock.Minute)
	for _, at := range []clock.Instant{since, since.Add(clock.Hour)} {
		v := healthy(at)
		v.Partitions[0].LastFetch, v.Partitions[0].Producers = 0, []liveness.Producer{{Client: 1, Since: since, LastProduce: since}}
		if checker.Observe(v); checker.Findings().Failed() != (at > since) {
			t.Errorf("%v after the first send: %v", at.Sub(since), checker.Findings().Violations())
		}
	}
}

// A read_committed consumer gets nothing while a transaction is open or its marker is lost.
func TestReadCommittedConsumersWaitForTransactions(t *testing.T) {
	for late, failed := range map[clock.Duration]bool{clock.Minute: false, clock.Hour: true} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := healthy(checker.Deadlines().V5.Add(late))
		v.Partitions[0].LastFetch, v.Partitions[0].CommittedOnly = 0, true
		if checker.Observe(v); checker.Findings().Failed() != failed || checker.Settled() {
			t.Errorf("%v after the deadline: settled %v, %v", late, checker.Settled(), checker.Findings().Violations())
		}
	}
}

// A replica copies nothing while it removes the segments of a truncation.
func TestAReplicaThatRemovesSegmentsHasMoreTime(t *testing.T) {
	for _, removing := range []bool{true, false} {
		checker := liveness.New(heal, checks.Timeouts{})
		for i := range int64(90) {
			v := healthy(checker.Deadlines().V4.Add(clock.Duration(i-5) * 100 * clock.Millisecond))
			p := &v.Partitions[0]
			p.ISR, p.Lag, p.DiskBusy, p.Removing = []int32{1, 2}, 1000, true, removing
			checker.Observe(v)
		}
		if checker.Findings().Failed() == removing {
			t.Errorf("it removes segments: %v: %v", removing, checker.Findings().Violations())
		}
	}
}

// An idle cluster is not observed. A record that waits at the next observation may be new.
func TestAStalledHighWatermarkCountsFromItsFirstObservation(t *testing.T) {
	checker := liveness.New(heal, checks.Timeouts{})
	checker.Observe(healthy(end))
	for i, stalled := range []bool{false, true} {
		v := healthy(end.Add(clock.Duration(i+1) * clock.Hour))
		v.Partitions[0].LEO++
		checker.Observe(v)
		if checker.Findings().Failed() != stalled {
			t.Errorf("observation %d of the record: violations %v", i+1, checker.Findings().Violations())
		}
	}
}

// The only producer was fenced, and sends nothing more.
func TestAPartitionWithoutANewRecordNeedsNoFetch(t *testing.T) {
	for _, written := range []clock.Instant{0, heal + 2} {
		checker := liveness.New(heal, checks.Timeouts{})
		v := healthy(end)
		v.Partitions[0].LastFetch, v.Partitions[0].Producers = 0, []liveness.Producer{{Client: 1, Since: heal + 1, LastSend: heal + 1, LastProduce: written}}
		checker.Observe(v)
		if checker.Findings().Failed() != (written > 0) {
			t.Errorf("written at %v: %v", written, checker.Findings().Violations())
		}
	}
}
