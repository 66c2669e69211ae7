package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
	"trial/sim/report/timeline"
)

// The leader of t-0 is cut off from the other brokers. It still acknowledges records with acks=1, and truncates them
// when it follows the new leader.
const lossWithAcks1 = `plan 1
seed 33
mode unbounded
for 9s
brokers 3
net latency=0.0007s jitter=0.0008s bytes.per.ms=612256 tcp.timeout=14s
disk latency=0.00008s jitter=0.00009s sync=0.009s bytes.per.ms=1531128
set broker.heartbeat.interval.ms=500
set broker.session.timeout.ms=2000
set replica.lag.time.max.ms=2000
set controller.quorum.fetch.timeout.ms=1000
set controller.quorum.election.timeout.ms=500
topic t partitions=1 replicas=3 min.insync.replicas=1
client shop producer rate=30 acks=1 idempotent=0 max.in.flight=1 request.ms=2000
client audit consumer
faults
  3s cut leader of t-0 | rest for 5s
`

// The numbers with which the page shows a lost record, and a send with acks=0.
const lost, unconfirmed = 1, 4

func timelineOf(t *testing.T, text string) (*recording.Recording, *timeline.Doc) {
	t.Helper()
	p, err := plan.ParsePlan(text)
	if err != nil {
		t.Fatal(err)
	}
	r := recording.Run(p)
	return r, timeline.Of(r)
}

// sum is the inverse of differences.
func sum(d []int64) []int64 {
	out, v := make([]int64, len(d)), int64(0)
	for i, x := range d {
		v += x
		out[i] = v
	}
	return out
}

func TestALossAfterACutIsVisibleInEveryLane(t *testing.T) {
	r, d := timelineOf(t, lossWithAcks1)
	if r.Result.Verdict != run.Pass || r.Result.Lost == 0 {
		t.Fatalf("%s, %d records lost", r.Result.Sentence(), r.Result.Lost)
	}
	p := d.Partitions[0]
	if p.Name != "t-0" || len(p.Leads) != 2 || len(p.Cuts) != 1 || p.MinISR != 1 {
		t.Fatalf("%+v", p)
	}
	old, next, cut := p.Leads[0], p.Leads[1], p.Cuts[0]
	if cut[1] != old[1] || cut[3] != next[3] || next[1] == old[1] || next[0] < 3e6 || cut[0] < next[0] {
		t.Errorf("leaders %v, then %v; truncation %v", old, next, cut)
	}
	lostRecords := int64(0)
	offsets := sum(d.Sends.Offset)
	for i, fate := range d.Sends.Fate {
		if fate == lost {
			lostRecords++
			if offsets[i] < next[3] || offsets[i] >= cut[2] {
				t.Errorf("lost record at offset %d, truncated were %d to %d", offsets[i], next[3], cut[2])
			}
		}
	}
	if lostRecords != r.Result.Lost {
		t.Errorf("%d lost records, the checkers found %d", lostRecords, r.Result.Lost)
	}
	if s := d.Story; int64(s.Count) != lostRecords || s.From != next[3] || s.At != next[0] || int64(s.Holder) != old[1] || !d.Faults[0].Told {
		t.Errorf("the story %+v is not about the loss at %v", s, next)
	}
	if len(d.Cuts) != 4 || !slices.ContainsFunc(d.Nodes[old[1]].Fence, func(f [2]int64) bool { return f[1] == 1 && f[0] > 3e6 }) {
		t.Errorf("interrupted links %v, state of the old leader %v", d.Cuts, d.Nodes[old[1]].Fence)
	}
	if len(d.Sends.T) == 0 || len(d.Reads.T) == 0 || len(d.Faults) != 1 || d.Faults[0].To != 8e6 {
		t.Errorf("%d records sent, %d received, faults %+v", len(d.Sends.T), len(d.Reads.T), d.Faults)
	}
	if last := d.Partitions[len(d.Partitions)-1]; !last.Quorum || len(d.Controller) == 0 {
		t.Errorf("the last partition is %s; active controllers %v", last.Name, d.Controller)
	}
}

// The injector reports no end for a hold or a flip, and none for a fault that the end of the fault phase cuts short.
func TestFaultsEndWhenTheirEffectEnds(t *testing.T) {
	before, _, _ := strings.Cut(lossWithAcks1, "faults\n")
	r, d := timelineOf(t, before+`do 2s pause audit
do 2.5s resume audit
do 3s cut n1 | audit
do 3.5s heal n1 | audit
faults
  2s hold heartbeat from n2 for 0.4s
  3s flip n1 | n2 for 1s
  4s stop n3 for 0.001s
  6s kill n2 for 0.5s
  8s pause n1 for 30s
`)
	restart := xslices.Find(r.Changes, func(e *checks.FaultEvent) bool { return e.Kind == checks.Restart && e.Node == 3 })
	want := map[string]int64{"hold": 2.4e6, "pause audit": 2.5e6, "cut": 3.5e6, "flip": 4e6, "stop": int64(restart.At) / 1000, "kill": 6.5e6, "pause n1": 9e6}
	for _, f := range d.Faults {
		if to := cmp.Or(want[f.Action], want[f.Action+" "+d.Nodes[f.Nodes[0]].Name]); f.To != to {
			t.Errorf("%s ends at %d instead of %d", f.Text, f.To, to)
		}
	}
	if len(d.Faults) != len(want) || d.Run.Healed != 9e6 || restart.At < 4.05e9 {
		t.Errorf("faults %+v end at %d", d.Faults, d.Run.Healed)
	}
}

// seed returns the timeline of a plan in seeds/.
func seed(t *testing.T, name string) (*recording.Recording, *timeline.Doc) {
	t.Helper()
	r := recorded(t, name)
	return r, timeline.Of(r)
}

func TestMovedReplicasAndDamagedDisks(t *testing.T) {
	r, d := seed(t, "engine/moved-replica-begins-anew")
	moves := 0
	for _, p := range d.Partitions {
		moves += len(p.Moves)
	}
	has := func(what string) bool {
		return slices.ContainsFunc(d.Disks, func(e timeline.DiskEvent) bool { return e.What == what && e.Node >= 0 })
	}
	if moves == 0 || !has("damaged") || !has("offline") || !has("failed") {
		t.Errorf("%d moves, disks %+v", moves, d.Disks)
	}
	acked := int64(0)
	for i, fate := range d.Sends.Fate {
		if fate == lost && d.Nodes[d.Sends.Client[i]].Acks != "0" {
			acked++
		}
	}
	want := r.Result.Lost
	for _, a := range r.Result.Allowed {
		if a.Case == "A" && a.What == "lost" { // sent with acks=0
			want -= a.Count
		}
	}
	if acked != want || want == 0 {
		t.Errorf("%d acknowledged records are lost, the checkers found %d", acked, want)
	}
}

func TestAReassignmentIsVisible(t *testing.T) {
	_, d := seed(t, "engine/reassigned-away-from-its-last-leader")
	for _, p := range d.Partitions {
		for i, m := range p.Meta {
			if i > 0 && m.Replicas != nil && len(p.Replicas) >= len(m.Replicas) {
				return
			}
		}
	}
	t.Error("no partition changes its replicas")
}

// A read_committed consumer gets a record of an open transaction (KAFKA-14402).
func TestAViolationNamesPartitionAndRequest(t *testing.T) {
	_, d := seed(t, "kip-890-version-1")
	results := map[string]int{}
	for _, x := range d.Txns {
		results[x.Result]++
	}
	if results["committed"] == 0 || results["open"]+results["unknown"] == 0 {
		t.Errorf("transactions: %v", results)
	}
	v, s := d.Violations[0], d.Story
	if v.Rule != "T2" || v.Rule != s.Rule || v.Partition < 0 || v.Partition != s.Partition || v.At != s.At || v.Name != s.Name || s.Promise == "" {
		t.Errorf("violation %+v\nstory %+v", v, s)
	}
	p := d.Partitions[v.Partition]
	if len(p.Caches) == 0 || len(p.Txns) == 0 || !slices.ContainsFunc(p.Txns, func(x timeline.PartTxn) bool { return x.Marker > x.First && x.To > x.From && x.Client >= 0 }) {
		t.Errorf("leader epoch caches %v, transactions %+v", p.Caches, p.Txns)
	}
	for i, l := range p.Logs {
		known, leader := sum(l.KnownV), int(p.Leads[len(p.Leads)-1][1])
		if end := sum(l.EndV); p.Replicas[i] != leader && (len(known) == 0 || slices.Max(known) > slices.Max(end)) {
			t.Errorf("the leader knows the offsets %v of %s, whose log end is %v", known, d.Nodes[p.Replicas[i]].Name, end)
		}
	}
	wrong := 0
	for i, q := range d.Requests {
		if i > 0 && q.At < d.Requests[i-1].At {
			t.Errorf("request %d is older than the one before it", i)
		}
		if q.Wrong {
			wrong++
		}
	}
	if len(d.Requests) < 5 || wrong == 0 {
		t.Errorf("%d requests, %d of them wrong", len(d.Requests), wrong)
	}
}

func TestAcks0HasNoAcknowledgements(t *testing.T) {
	_, d := timelineOf(t, strings.Replace(lossWithAcks1, "acks=1", "acks=0", 1))
	first := slices.Index(d.Sends.Fate, lost)
	if first < 0 || sum(d.Sends.Offset)[first] < 0 || d.Sends.Outcome[first] != unconfirmed || slices.Contains(d.Sends.Outcome, 1) {
		t.Errorf("the first lost record is %d in %+v", first, d.Sends)
	}
}

// A consumer commits the records of a poll, and is killed before it has processed them.
func TestAGroupShowsWhatItHasSkipped(t *testing.T) {
	head, _, _ := strings.Cut(lossWithAcks1, "client audit")
	_, d := timelineOf(t, head+`set group.initial.rebalance.delay.ms=0
set offsets.topic.num.partitions=1
do 1s consumer most group.id=most topics=t auto.offset.reset=earliest time=1s max.poll.records=20 enable.auto.commit=false commit=before group.instance.id=a
do 3s kill most for 1s
faults
`)
	if g := d.Groups[0]; len(g.Skipped) != 1 || !strings.Contains(d.Story.Headline, fmt.Sprintf("group most skipped %d record", g.Skipped[0][3])) {
		t.Errorf("%v: %s", g.Skipped, d.Story.Headline)
	}
}
