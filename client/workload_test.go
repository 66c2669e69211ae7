package client_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/sim/testkit/sweep"
	"trial/sim/testkit/tally"
)

// clientNode is a client node whose program can be killed and started again.
type clientNode struct {
	w    *world
	run  *workload.Run
	node engine.NodeID
	cfg  workload.Config
	h    engine.Host
	p    workload.Program
}

func (s *clientNode) start() {
	s.h, s.p = s.w.Boot(s.node), workload.New(s.run, s.cfg)
	s.p.Boot(s.h)
}

func parse(t tb, line string) workload.Config {
	cfg, err := workload.Parse(line)
	if err != nil {
		t.Fatal(err)
	}
	return cfg
}

// mix starts one client for each line.
func mix(w *world, run *workload.Run, lines ...string) (list []*clientNode) {
	for i, line := range lines {
		s := &clientNode{w: w, run: run, node: engine.NodeID(101 + i), cfg: parse(w.t, line)}
		s.start()
		list = append(list, s)
	}
	return list
}

func allFinished(list []*clientNode) bool {
	for _, s := range list {
		if !s.p.Finished() {
			return false
		}
	}
	return true
}

func TestWorkloadWritesACompleteHistory(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 1, 1) {
		w := newWorld(t, seed, 3)
		const calm = clock.Instant(15 * clock.Second)
		w.cluster.fault = func(_ *broker, _ kmsg.Request) fault {
			if w.Now() > calm || !w.rng.Chance(1, 20) {
				return none
			}
			return []fault{dropBefore, dropAfter, loseResponse, failBefore}[w.rng.Pick(4)]
		}
		run := &workload.Run{History: &history.History{}, Bootstrap: w.cluster.bootstrap()}
		const common = " topics=2 partitions=2 until.ms=15000 request.ms=1000"
		clients := mix(w, run,
			"setup"+common,
			"producer rate=100"+common,
			"producer rate=50 acks=1 spread=3 keys=20 linger.ms=0"+common,
			"producer rate=50 acks=0 spread=2"+common,
			"producer rate=2000 records=3000 spread=1 record.bytes=40 max.in.flight=2"+common,
			"producer rate=20 sync=1 idempotent=0 max.in.flight=1"+common,
			"consumer session.ms=4000"+common,
			"lister every.ms=100"+common,
			"admin every.ms=200 replicas=1"+common)
		victim := clients[1]
		w.After(7*clock.Second, func() { w.Kill(victim.node) })
		w.After(8*clock.Second, victim.start)
		w.runUntil(clock.Instant(30*clock.Second), nil)
		w.runUntil(clock.Instant(3*clock.Minute), func() bool { return allFinished(clients) })
		if !allFinished(clients) {
			t.Fatalf("seed %d: some client is not finished at %v", seed, w.Now())
		}
		dump := []*clientNode{{w: w, run: run, node: 110, cfg: parse(t, "dumper topics=2 partitions=2")}}
		dump[0].start()
		w.runUntil(w.Now().Add(clock.Minute), func() bool { return allFinished(dump) })

		got := tally.Count(run.History)
		if len(got.Bad) > 0 {
			t.Fatalf("seed %d: %v", seed, got.Bad)
		}
		if len(got.Ends) != 4 {
			t.Fatalf("seed %d: dump ended %v", seed, got.Ends)
		}
		for i, end := range got.Ends {
			if want := fmt.Sprintf("%d@%d", i%2, w.cluster.topic(workload.TopicName(i/2), [16]byte{}).parts[i%2].end()); end != want {
				t.Errorf("seed %d: dump ended %s, want %s", seed, end, want)
			}
		}
		if sweep.Fixed() && (got.OK < 3000 || got.Kinds[history.Delivered] < 3000 || got.Kinds[history.ListDone] < 50 || got.Kinds[history.AdminDone] < 20) {
			t.Errorf("seed %d: too little happened: %d acknowledged, %v", seed, got.OK, got.Kinds)
		}
		if got.Kinds[history.ClientCrashed] != 1 || got.Kinds[history.ClientStarted] != 11 {
			t.Errorf("seed %d: %d starts, %d crashes", seed, got.Kinds[history.ClientStarted], got.Kinds[history.ClientCrashed])
		}
		checkFinalRead(t, run.History, got)
	}
}

// checkFinalRead compares the final read with the outcomes of the sends.
func checkFinalRead(t *testing.T, h *history.History, got tally.Tally) {
	t.Helper()
	for _, e := range h.Events {
		if e.Kind != history.SendInvoked || e.Acks == 0 {
			continue
		}
		n := got.Dump[e.Record]
		switch {
		case got.Outcome[e.Record] == history.OK && n == 0:
			t.Fatalf("record %x acknowledged and lost", e.Record)
		case got.Outcome[e.Record] == history.Fail && n > 0:
			t.Fatalf("record %x refused and there", e.Record)
		case e.Idempotent && n > 1:
			t.Fatalf("record %x of an idempotent producer is there %d times", e.Record, n)
		}
	}
}

func TestDumperReportsWhyItFailed(t *testing.T) {
	w := newWorld(t, 41, 1)
	w.cluster.create("t", 1).parts[0].fill(3)
	w.cluster.fault = func(_ *broker, _ kmsg.Request) fault { return failBefore }
	run := &workload.Run{History: &history.History{}, Bootstrap: w.cluster.bootstrap()}
	dump := mix(w, run, "dumper partitions=2 give.up.ms=3000")
	w.runUntil(clock.Instant(clock.Minute), func() bool { return allFinished(dump) })
	got := tally.Count(run.History)
	if len(got.Ends) != 2 || got.Dumped != 0 {
		t.Fatalf("dump ended %v", got.Ends)
	}
	for _, e := range run.History.Events {
		if e.Kind == history.DumpEnd && e.Why == "" {
			t.Error("the dump claims to be whole")
		}
	}
}

func TestForeignPayloadIsReportedAsBad(t *testing.T) {
	w := newWorld(t, 42, 1)
	w.cluster.create("t", 1).parts[0].fill(3)
	run := &workload.Run{History: &history.History{}, Bootstrap: w.cluster.bootstrap()}
	mix(w, run, "consumer")
	w.runUntil(clock.Instant(5*clock.Second), nil)
	if got := tally.Count(run.History); len(got.Bad) != 3 {
		t.Fatalf("%d bad records, want 3", len(got.Bad))
	}
}

func TestProducerShutsDownCleanly(t *testing.T) {
	w := newWorld(t, 43, 1)
	w.cluster.create("t", 1)
	run := &workload.Run{History: &history.History{}, Bootstrap: w.cluster.bootstrap()}
	s := mix(w, run, "producer rate=100 linger.ms=500")[0]
	w.runUntil(clock.Instant(3*clock.Second), nil)
	s.p.Stop()
	w.runUntil(clock.Instant(10*clock.Second), nil)
	got := tally.Count(run.History)
	ended, err := w.Ended(s.node)
	if !ended || err != nil || got.Open != 0 || got.OK < 100 {
		t.Fatalf("gone %v (%v), %d operations open, %d acknowledged", ended, err, got.Open, got.OK)
	}
}

// sendTimes runs one producer for 10 s, and returns the time at which it sent each record.
func sendTimes(t *testing.T, seed uint64, producer string) (times []clock.Instant) {
	w := newWorld(t, seed, 1)
	w.cluster.create("t", 1)
	run := &workload.Run{History: &history.History{}, Bootstrap: w.cluster.bootstrap()}
	mix(w, run, producer)
	w.runUntil(clock.Instant(10*clock.Second), nil)
	for _, e := range run.History.Events {
		if e.Kind == history.SendInvoked {
			times = append(times, e.At)
		}
	}
	return times
}

// With burst=5 a producer sends as many records as without, in a fifth of the instants.
func TestBurstsKeepTheRate(t *testing.T) {
	records, instants := 0, map[clock.Instant]bool{}
	for _, at := range sendTimes(t, 45, "producer rate=200 burst=5") {
		records++
		instants[at] = true
	}
	if records < 1700 || records > 2300 || len(instants) < records/7 || len(instants) > records/3 {
		t.Errorf("%d records at %d instants in 10 s, want 2,000 at 400", records, len(instants))
	}
}

func TestWorkloadIsDeterministic(t *testing.T) {
	run := func() []history.Event {
		w := newWorld(t, 44, 3)
		w.cluster.fault = func(_ *broker, _ kmsg.Request) fault { return fault(w.rng.Pick(40)) % 6 }
		r := &workload.Run{History: &history.History{}, Bootstrap: w.cluster.bootstrap()}
		mix(w, r, "setup partitions=3", "producer partitions=3 rate=50", "consumer partitions=3", "lister partitions=3", "admin")
		w.runUntil(clock.Instant(10*clock.Second), nil)
		return r.History.Events
	}
	if d := cmp.Diff(run(), run()); d != "" {
		t.Fatal(d)
	}
}

func TestConfigRoundTrip(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		cfg := workload.Default(workload.Role(rapid.IntRange(int(workload.Setup), int(workload.Dumper)).Draw(rt, "role")))
		for _, f := range cfg.Fields() {
			if rapid.Bool().Draw(rt, f.Name) {
				*f.Value = rapid.Int().Draw(rt, f.Name)
			}
		}
		cfg.Codec = client.Codec(rapid.IntRange(0, 4).Draw(rt, "codec"))
		back, err := workload.Parse(cfg.String())
		if err != nil || back != cfg {
			rt.Fatalf("%q came back as %q, %v", cfg.String(), back.String(), err)
		}
	})
	for _, bad := range []string{"", "cook", "producer rate", "producer rate=x", "producer speed=1", "producer codec=brotli", "producer codec="} {
		if _, err := workload.Parse(bad); err == nil {
			t.Errorf("%q was accepted", bad)
		}
	}
}

// With reuse=1 an admin deletes and creates topics with the same names, and every new topic gets
// its records.
func TestChurnReusesNames(t *testing.T) {
	w := newWorld(t, 1, 3)
	run := &workload.Run{History: &history.History{}, Bootstrap: w.cluster.bootstrap()}
	clients := mix(w, run, "admin every.ms=500 replicas=1 reuse=1 records=6 until.ms=60000 request.ms=1000")
	ids, filled := map[string]map[[16]byte]bool{}, 0
	last := map[string][16]byte{}
	for range 700 {
		w.runUntil(w.Now().Add(100*clock.Millisecond), nil)
		for _, top := range w.cluster.topics {
			if ids[top.name] == nil {
				ids[top.name] = map[[16]byte]bool{}
			}
			ids[top.name][top.id] = true
			n := int64(0)
			for _, p := range top.parts {
				n += p.end()
			}
			if n >= 6 && last[top.name] != top.id {
				last[top.name] = top.id
				filled++
			}
		}
	}
	lives := 0
	for _, of := range ids { // unordered: a sum
		lives += len(of)
	}
	if len(ids) > 3 || lives < 10 || lives < 3*len(ids) || filled < lives*3/4 || !allFinished(clients) {
		t.Errorf("%d names, %d topics, %d of them filled", len(ids), lives, filled)
	}
}

func TestEasedProducersSendAQuarter(t *testing.T) {
	var sent [2]int
	for _, at := range sendTimes(t, 46, "producer rate=200 ease.ms=5000") {
		sent[min(1, at.Ms()/5000)]++
	}
	if sent[0] < 900 || sent[1] < 200 || sent[1] > 300 {
		t.Errorf("%v records before and after, want 1,000 and 250", sent)
	}
}
