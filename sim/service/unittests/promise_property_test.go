package unittests_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"trial/sim/service/promise"
)

// play is a generated run. Its journal says what has really happened, and shares no code with the stories.
type play struct {
	*scene
	journal  []happening
	toTopic  bool               // the effects are records
	received map[string][]int64 // by machine
	printed  map[string][]promise.Printed
}

// happening is an entry of a journal. Its pattern matches the outlines of the events that may tell it, in a story about the record at offset.
type happening struct {
	at      time.Duration
	offset  int64
	pattern string
}

const anyRecord = -1

// latency is that of all responses of a scene.
const latency = time.Millisecond

func (p *play) note(at time.Duration, offset int64, format string, args ...any) {
	p.journal = append(p.journal, happening{at, offset, fmt.Sprintf(format, args...)})
}

// move is one step of a machine. Its numbers select offsets.
type move struct {
	Kind, Machine string
	Numbers       []int64
}

const playedRecords = 3

var moves = rapid.SliceOfN(rapid.Custom(func(t *rapid.T) move {
	kinds := strings.Fields("fetch fetch fetch work work work work commit commit assign assign leave kill crash print store")
	return move{rapid.SampledFrom(kinds).Draw(t, "kind"), rapid.SampledFrom([]string{"app-1", "app-2"}).Draw(t, "machine"),
		rapid.SliceOfN(rapid.Int64Range(0, playedRecords-1), 1, 3).Draw(t, "numbers")}
}), 12, 40)

func (p *play) make(m move) {
	who, n := m.Machine, m.Numbers[0]
	switch m.Kind {
	case "fetch":
		p.fetchFrom(who, n)
	case "work":
		for _, n := range m.Numbers {
			p.work(who, n)
		}
	case "commit":
		p.commit(who, n+1, 0)
		p.note(p.now, anyRecord, `committed %s in-0@%d\b`, who, n+1)
	case "assign":
		p.assign(who, false)
		p.note(p.now-time.Second+latency, anyRecord, "assigned %s in-0", who)
	case "leave":
		p.leave(who)
		p.note(p.now, anyRecord, "revoked %s in-0", who)
	case "kill":
		p.fault("kill "+who+" for 1s", time.Second)
		p.note(p.now, anyRecord, "fault kill %s", who)
	case "crash":
		p.now += time.Second
		p.check.Crashes = append(p.check.Crashes, promise.Crash{At: p.now, Machine: who, Why: "exit status 1"})
		p.note(p.now, anyRecord, "exited %s exit status 1", who)
	case "print":
		p.now += time.Second
		for _, n := range m.Numbers {
			line := []string{"hello", "an error", "an error in in-0@1"}[n]
			p.printed[who] = append(p.printed[who], promise.Printed{At: p.now, Text: line})
			p.note(p.now, anyRecord, `output %s( x\d+)? %s$`, who, line)
		}
	case "store":
		p.redis(who, "+OK", "SET", fmt.Sprint("in-0@", n), "1")
		p.note(p.now, anyRecord, "statement %s db SET in-0@%d,|repeats statement", who, n)
	}
	if m.Kind != "fetch" && m.Kind != "work" { // work may follow these at the same instant
		p.now += time.Second
	}
}

// fetchFrom delivers all records from an offset on in one response.
func (p *play) fetchFrom(who string, from int64) {
	var batches kmsg.FetchResponseTopicPartition
	for n := from; n < playedRecords; n++ {
		batches.RecordBatches = append(batches.RecordBatches, p.batch(n, "k", 0)...)
	}
	p.fetchWith(who, from, batches)
	p.note(p.now, anyRecord, `positioned %s in-0@%d\b`, who, from)
	p.now += latency
	for n := from; n < playedRecords; n++ {
		again := ""
		if slices.Contains(slices.Concat(p.received["app-1"], p.received["app-2"]), n) {
			again = "( again)?"
		}
		p.received[who] = append(p.received[who], n)
		p.note(p.now, anyRecord, "consumed %s in-0@%d( g)?%s$", who, n, again)
		p.note(p.now, n, "repeats consumed")
	}
}

func (p *play) work(who string, n int64) {
	id := fmt.Sprint("in-0@", n)
	switch {
	case !slices.Contains(p.received[who], n):
		return
	case p.toTopic:
		p.produce(who, "out", id)
		sent := p.w.Sent()
		p.out.AddRecord(id, sent[len(sent)-1])
		p.note(p.now, n, "produced %s n1 out-0@%d ", who, p.ends["out"]-1)
	default:
		p.out.Add(promise.Effect{ID: id, At: p.now, Machine: who})
		p.note(p.now, n, "processed %s( again)?$", who)
	}
	p.note(p.now, anyRecord, "processed %s %s", who, id)
	p.note(p.now, n, "repeats processed")
}

// absence matches the events about what has not happened. They stand at the time of an event.
var absence = regexp.MustCompile(`^(not-committed|not-consumed|consumed-once)`)

// requireTrue requires that the events of a failure are in the journal, in its order.
func (p *play) requireTrue(f *promise.Failure, seed int) {
	rest := p.journal
	for _, e := range f.Events {
		i := slices.IndexFunc(rest, func(h happening) bool {
			return h.at == e.At && (absence.MatchString(outlineOf(e.Data)) ||
				(h.offset == anyRecord || h.offset == f.Record.Offset) && regexp.MustCompile("^("+h.pattern+")").MatchString(outlineOf(e.Data)))
		})
		if i < 0 {
			p.t.Fatalf("seed %d: the run does not have %q at this place:\n%s\n%v", seed, e.Text, f.Text(), p.journal)
		}
		rest = rest[i:]
	}
}

// failuresOf plays a generated run, and calls a function for each promise that it breaks.
func failuresOf(t *testing.T, seed int, broken func(*play, promise.Kind, *promise.Failure)) {
	p := &play{scene: newScene(t, slices.Repeat([]string{"k"}, playedRecords)...), toTopic: seed%2 == 0, received: map[string][]int64{}, printed: map[string][]promise.Printed{}}
	for n := range playedRecords {
		p.note(time.Duration(n+1)*time.Second, anyRecord, "produced load n1 in-0@%d ", n)
	}
	for _, m := range moves.Example(seed) {
		p.make(m)
	}
	for _, kind := range []promise.Kind{promise.AtLeastOnce, promise.AtMostOnce, promise.InOrderByKey} {
		b := p.check
		b.Kind, b.Records, b.Effects, b.Sent = kind, p.w.Sent()[:playedRecords].By(promise.Record.Place), p.out.Effects, p.w.Sent
		b.Printed = func(machine string) []promise.Printed { return p.printed[machine] }
		if p.toTopic {
			b.Output, b.IDs = "out", func(r promise.Record) []string { return []string{r.Key} }
		}
		if b.Broken() {
			broken(p, kind, p.explain(&b))
		}
	}
}

func TestEachEventOfAStoryIsInTheRunInThatOrder(t *testing.T) {
	const seeds = 300
	seen := map[promise.Symptom]int{}
	for seed := range seeds {
		failuresOf(t, seed, func(p *play, _ promise.Kind, f *promise.Failure) {
			p.requireTrue(f, seed)
			seen[f.Kind] += len(f.Events)
			if (f.Code == "") != (f.Reason == "") {
				t.Errorf("seed %d: the code is %q, and the cause %q", seed, f.Code, f.Reason)
			}
		})
	}
	for _, kind := range []promise.Symptom{promise.Lost, promise.Repeated, promise.Reordered} {
		if seen[kind] < seeds {
			t.Errorf("the stories of the kind %s have only %d events", kind, seen[kind])
		}
	}
}
