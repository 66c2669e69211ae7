package state

import (
	"encoding/hex"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/sim"
	"trial/sim/testhost"
)

// rig is a client and a coordinator whose log is in memory.
type rig struct {
	engine.Host
	w        *testhost.World
	client   *Client
	c        *Coordinator
	records  []coord.Entry
	next     int64
	requests int
	stalled  bool // nothing is committed
	down     bool // there is no coordinator
}

func newRig(t testhost.T) *rig {
	w := testhost.New(t, sim.Options{Nodes: []sim.NodeSpec{{ID: 1}}})
	r := &rig{Host: w.Boot(1), w: w}
	r.client = NewClient(r)
	r.failOver()
	return r
}

func (r *rig) failOver() {
	if r.c != nil {
		r.c.Unload()
	}
	r.c = New(r, r, Settings{UpdatesPerSnapshot: 3, PruneInterval: clock.Minute, ColdInterval: clock.Minute})
	for i := range r.records {
		r.c.Apply(&r.records[i])
	}
	r.c.Loaded(0)
}

func (r *rig) Exists(k Key) bool { return k.Partition < 10 }
func (r *rig) Committed() int64  { return r.next }
func (r *rig) Partition() int32  { return 0 }

func (r *rig) DeleteBelow(offset int64) {
	r.records = slices.DeleteFunc(r.records, func(e coord.Entry) bool { return e.Offset < offset })
}

func (r *rig) WhenCommitted(done func(int16)) {
	if !r.stalled {
		r.w.After(0, func() { done(0) })
	}
}

func (r *rig) Write(b coord.Batch, done func(int16)) int16 {
	for _, rec := range b.Records {
		r.records = append(r.records, coord.Entry{Record: rec, Offset: r.next})
		r.next++
		r.c.Apply(&r.records[len(r.records)-1])
	}
	r.WhenCommitted(done)
	return 0
}

func (r *rig) Coordinator(Key) int32 {
	if r.down {
		return -1
	}
	return 1
}

func (r *rig) SendToCoordinator(_ int32, req kmsg.Request, done func(kmsg.Response, error)) {
	r.requests++
	var results []Result
	ops := Ops(req)
	for i := range ops {
		r.c.Do(&ops[i], func(res Result) {
			if results = append(results, res); len(results) == len(ops) {
				done(Response(req, ops, results), nil)
			}
		})
	}
}

func (r *rig) do(api kmsg.Key, k Key, s State) Result {
	var got *Result
	r.client.add(&call{Op: Op{api, k, s}, done: func(res Result) { got = &res }})
	r.w.Until("a result", clock.Minute, func() bool { return got != nil })
	return *got
}

const (
	initialize = kmsg.InitializeShareGroupState
	read       = kmsg.ReadShareGroupState
	write      = kmsg.WriteShareGroupState
	summary    = kmsg.ReadShareGroupStateSummary
)

var key = Key{"g", [16]byte{15: 1}, 2}

var genBatch = rapid.Custom(func(t *rapid.T) Batch {
	first := rapid.Int64Range(0, 20).Draw(t, "first")
	return Batch{first, first + rapid.Int64Range(-1, 9).Draw(t, "more"), Status(rapid.IntRange(0, 4).Draw(t, "status")), rapid.Int16Range(1, 3).Draw(t, "count")}
})

// byOffset is the model of Combine.
func byOffset(start int64, all []Batch) (out []Batch) {
	for o := start; o < 30; o++ {
		best := Batch{First: o, Last: o}
		for _, b := range all {
			if b.First <= o && o <= b.Last && int(b.Deliveries)*10+int(b.Status) > int(best.Deliveries)*10+int(best.Status) {
				best.Status, best.Deliveries = b.Status, b.Deliveries
			}
		}
		if best.Deliveries > 0 {
			out = Append(out, best)
		}
	}
	return out
}

func TestTheStateEqualsTheConfirmedWritesAfterPruningAndFailovers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r, model := newRig(t), map[Key]*State{}
		genKey := rapid.SampledFrom([]Key{key, {"g", key.Topic, 3}, {"h", [16]byte{7}, 0}})
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) {
				k := genKey.Draw(t, "key")
				if model[k] == nil {
					r.do(initialize, k, State{})
					model[k] = &State{}
				}
				for range rapid.IntRange(1, 3).Draw(t, "writes") {
					s := State{StartOffset: rapid.Int64Range(0, 9).Draw(t, "start"), Batches: rapid.SliceOfN(genBatch, 0, 4).Draw(t, "batches")}
					r.client.Write(k, s, func(Result) {})
					model[k].StartOffset, model[k].Batches = max(model[k].StartOffset, s.StartOffset), append(model[k].Batches, s.Batches...)
				}
			},
			"delete": func(t *rapid.T) {
				k := genKey.Draw(t, "key")
				r.client.Delete(k, func(Result) {})
				delete(model, k)
			},
			"wait":     func(*rapid.T) { r.w.Run(61 * clock.Second) },
			"failover": func(*rapid.T) { r.failOver() },
			"": func(t *rapid.T) {
				for k, want := range model {
					got := r.do(read, k, State{})
					if batches := byOffset(want.StartOffset, want.Batches); got.Code != 0 || got.StartOffset != want.StartOffset || !slices.Equal(got.Batches, batches) {
						t.Fatalf("%v: %+v, want %v from %d", k, got, batches, want.StartOffset)
					}
				}
				if r.w.Run(clock.Millisecond); len(r.c.entries) != len(model) {
					t.Fatalf("%d keys, want %d", len(r.c.entries), len(model))
				}
			},
		})
	})
}

func TestCombineReachesTheLargestOffset(t *testing.T) {
	got := Combine(0, []Batch{{math.MinInt64, math.MaxInt64, Available, 1}, {5, math.MaxInt64, Archived, 1}})
	if want := []Batch{{0, 4, Available, 1}, {5, math.MaxInt64, Archived, 1}}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// Each step has a new coordinator (KAFKA-17796).
func TestEpochsFenceAcrossFailovers(t *testing.T) {
	r := newRig(t)
	for i, step := range []struct {
		api           kmsg.Key
		state, leader int32
		want          error
	}{
		{read, 0, 0, kerr.InvalidRequest}, {write, 0, 0, kerr.InvalidRequest}, {initialize, -1, 0, kerr.InvalidRequest},
		{initialize, 2, 0, nil}, {initialize, 1, 0, kerr.FencedStateEpoch}, {read, 0, 5, nil},
		{write, 2, 4, kerr.FencedLeaderEpoch}, {read, 0, 4, kerr.FencedLeaderEpoch}, {write, 1, 5, kerr.FencedStateEpoch},
		{write, 9, 9, nil}, {write, 2, 5, nil}, // a write raises no epoch
		{initialize, 3, 0, nil}, {write, 2, 5, kerr.FencedStateEpoch}, {write, 3, 4, kerr.FencedLeaderEpoch},
	} {
		r.failOver()
		if got := r.do(step.api, key, State{StateEpoch: step.state, LeaderEpoch: step.leader}); kerr.ErrorForCode(got.Code) != step.want {
			t.Errorf("step %d: %+v, want %v", i, got, step.want)
		}
	}
}

func TestAnErrorNamesItsOperation(t *testing.T) {
	r := newRig(t)
	r.do(initialize, key, State{StateEpoch: 1})
	const want = "Error in write state RPC. The coordinator rejected the request because the state epoch did not match."
	if got := r.do(write, key, State{}); got.Message != want {
		t.Errorf("got %q, want %q", got.Message, want)
	}
}

func TestAnIdleKeyDoesNotPreventPruning(t *testing.T) {
	r, idle := newRig(t), Key{Group: "idle"}
	r.do(initialize, idle, State{StartOffset: 7})
	r.do(initialize, key, State{})
	for i := range int64(10) {
		r.do(write, key, State{StartOffset: i})
	}
	r.w.Run(5 * clock.Minute)
	written := r.next
	if r.w.Run(5 * clock.Minute); len(r.records) != 2 || r.next != written {
		t.Errorf("%d records remain; %d were written by an idle coordinator", len(r.records), r.next-written)
	}
	r.c.OnTopicDeleted(key.Topic)
	r.failOver()
	if a, b := r.do(summary, idle, State{}), r.do(summary, key, State{}); a.StartOffset != 7 || b.StartOffset != Unset {
		t.Errorf("the idle key: %+v; that of the deleted topic: %+v", a, b)
	}
}

func TestTheClientBundlesAndRetries(t *testing.T) {
	r, confirmed := newRig(t), 0
	r.stalled = true
	for p := range int32(10) {
		r.client.Initialize(Key{"g", [16]byte{byte(p % 2)}, p}, 1, Unset, func(res Result) {
			if res.Code == 0 {
				confirmed++
			}
		})
	}
	if r.w.Run(clock.Second); r.requests != 1 || confirmed != 0 {
		t.Fatalf("%d requests, %d results before the commit", r.requests, confirmed)
	}
	r.stalled = false
	r.failOver()
	r.w.Until("all are confirmed", 3*clock.Second, func() bool { return confirmed == 10 })
	r.down = true
	if got := r.do(summary, key, State{}); got.Code != kerr.CoordinatorNotAvailable.Code {
		t.Errorf("without a coordinator: %+v", got)
	}
}

func TestAResponseNamesEachTopicAndPartitionOnce(t *testing.T) {
	a0, a1, b0 := Key{Topic: [16]byte{1}}, Key{Topic: [16]byte{1}, Partition: 1}, Key{Topic: [16]byte{2}}
	ops := []Op{{Key: a0}, {Key: b0}, {Key: a1}, {Key: a0}}
	resp := Response(read.Request(), ops, []Result{{Code: 1}, {Code: 2}, {Code: 3}, {Code: 4}}).(*kmsg.ReadShareGroupStateResponse)
	var got [][]int16
	for _, topic := range resp.Topics {
		var codes []int16
		for _, p := range topic.Partitions {
			codes = append(codes, p.ErrorCode)
		}
		got = append(got, codes)
	}
	if want := [][]int16{{4, 3}, {2}}; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("error codes by topic: got %v, want %v", got, want)
	}
}

func TestRecordsFollowKafkasSchemas(t *testing.T) {
	batches := []Batch{{8, 9, Archived, 5}}
	const batch = " 02 0000000000000008 0000000000000009 04 0005 00 "
	for kind, x := range []struct {
		v    value
		want string
	}{
		{value{State{2, 3, 4, 5, batches}, 1, 6, 7}, "0000 00000001 00000002 00000003 0000000000000004 0000000000000006 0000000000000007" + batch + "01 00 04 00000005"},
		{value{State{0, 3, 4, Unset, batches}, 1, 0, 0}, "0000 00000001 00000003 0000000000000004" + batch + "00"},
	} {
		rec := encode(int16(kind), key, &x.v)
		if got := hex.EncodeToString(rec.Value); got != strings.ReplaceAll(x.want, " ", "") {
			t.Errorf("type %d: %s", kind, got)
		}
		_, k, v, err := decode(rec)
		if diff := cmp.Diff(&x.v, v, cmp.AllowUnexported(value{}), cmpopts.EquateEmpty()); diff != "" || k != key || err != nil {
			t.Errorf("type %d: %v, %v\n%s", kind, k, err, diff)
		}
		for n := range rec.Value {
			if _, _, _, err := decode(coord.Record{Key: rec.Key, Value: rec.Value[:n]}); err == nil {
				t.Errorf("type %d: %d bytes are accepted", kind, n)
			}
		}
	}
}

func TestParseKey(t *testing.T) {
	const id = ":AAAAAAAAAAAAAAAAAAAAAQ:"
	for text, want := range map[string]bool{"g" + id + "2": true, "a:b" + id + "0": true, " " + id + "0": false, "g" + id + "x": false, "g:AA:0": false, "g": false} {
		if k, ok := ParseKey(text); ok != want || ok && k.String() != text {
			t.Errorf("%q: %v, %v", text, k, ok)
		}
	}
}

func TestAnUpdateWithoutItsSnapshotSetsNoStartOffset(t *testing.T) {
	r, k := newRig(t), Key{Group: "g"}
	r.do(kmsg.InitializeShareGroupState, k, State{StateEpoch: 1, StartOffset: Unset})
	r.do(kmsg.ReadShareGroupState, k, State{LeaderEpoch: 1}) // it writes an update
	r.DeleteBelow(1)
	r.failOver()
	if got := r.do(kmsg.ReadShareGroupState, k, State{LeaderEpoch: 1}); got.Code != 0 || got.StartOffset != Unset {
		t.Errorf("%+v", got)
	}
}
