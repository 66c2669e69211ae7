package promise

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"
)

// play is a generated run. Its journal says what has really happened, and shares no code with the stories.
type play struct {
	*scene
	journal  []happening
	toTopic  bool               // the effects are records
	received map[string][]int64 // by machine
	printed  map[string][]Printed
}

// happening is an entry of a journal. Its pattern matches the sentences that may tell it, in which "it" is the record at offset.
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
		p.note(p.now, anyRecord, `%s committed offset %d\b|%[1]s sent a commit of offset %d\b`, who, n+1)
	case "assign":
		p.assign(who, false)
		p.note(p.now-time.Second+latency, anyRecord, "group g assigned in-0 to %s|%[1]s was the last member that got in-0", who)
	case "leave":
		p.leave(who)
		p.note(p.now, anyRecord, "in-0 was revoked from %s", who)
	case "kill":
		p.fault("kill "+who+" for 1s", time.Second)
		p.note(p.now, anyRecord, "fault: kill %s", who)
	case "crash":
		p.now += time.Second
		p.check.Crashes = append(p.check.Crashes, Crash{p.now, who, "exit status 1"})
		p.note(p.now, anyRecord, "%s ended: exit status 1", who)
	case "print":
		p.now += time.Second
		for _, n := range m.Numbers {
			line := []string{"hello", "an error", "an error in in-0@1"}[n]
			p.printed[who] = append(p.printed[who], Printed{p.now, line})
			p.note(p.now, anyRecord, "%s printed[^:]*: %s$", who, line)
		}
	case "store":
		p.redis(who, "+OK", "SET", fmt.Sprint("in-0@", n), "1")
		p.note(p.now, anyRecord, `%s sent to db: SET with \(in-0@%d,|\d+ more statements had in-0@%[2]d`, who, n)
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
	p.note(p.now, anyRecord, `%s (began|went back).* offset %d\b`, who, from)
	p.now += latency
	for n := from; n < playedRecords; n++ {
		again := ""
		if slices.Contains(slices.Concat(p.received["app-1"], p.received["app-2"]), n) {
			again = "| again"
		}
		p.received[who] = append(p.received[who], n)
		p.note(p.now, anyRecord, "%s received in-0@%d", who, n)
		p.note(p.now, n, `%s received it($|\.| as a member%s)|it was delivered`, who, again)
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
		p.note(p.now, n, "%s sent out-0@%d ", who, p.ends["out"]-1)
	default:
		p.out.Add(Effect{ID: id, At: p.now, Machine: who})
		p.note(p.now, n, "%s processed it", who)
	}
	p.note(p.now, anyRecord, "%s processed %s", who, id)
}

// absence matches the sentences about what has not happened. They stand at the time of an event.
var absence = regexp.MustCompile(`^no (member|consumer) |received it only once`)

// requireTrue requires that the events of a failure are in the journal, in its order.
func (p *play) requireTrue(f *Failure, seed int) {
	rest := p.journal
	for _, e := range f.Events {
		i := slices.IndexFunc(rest, func(h happening) bool {
			return h.at == e.At && (absence.MatchString(e.Text) ||
				(h.offset == anyRecord || h.offset == f.Record.Offset) && regexp.MustCompile("^("+h.pattern+")").MatchString(e.Text))
		})
		if i < 0 {
			p.t.Fatalf("seed %d: the run does not have %q at this place:\n%s\n%v", seed, e.Text, f.Text(), p.journal)
		}
		rest = rest[i:]
	}
}

func TestEachEventOfAStoryIsInTheRunInThatOrder(t *testing.T) {
	const seeds = 300
	seen := map[Symptom]int{}
	for seed := range seeds {
		p := &play{scene: newScene(t, slices.Repeat([]string{"k"}, playedRecords)...), toTopic: seed%2 == 0, received: map[string][]int64{}, printed: map[string][]Printed{}}
		for n := range playedRecords {
			sent := time.Duration(n+1) * time.Second
			p.note(sent, anyRecord, "load sent in-0@%d ", n)
			p.note(sent+latency, anyRecord, "n1 acknowledged in-0@%d", n)
		}
		for _, m := range moves.Example(seed) {
			p.make(m)
		}
		for _, kind := range []Kind{AtLeastOnce, AtMostOnce, InOrderByKey} {
			b := p.check
			b.Kind, b.Records, b.Effects, b.Sent = kind, p.w.Sent()[:playedRecords].By(Place), p.out.Effects, p.w.Sent
			b.Printed = func(machine string) []Printed { return p.printed[machine] }
			if p.toTopic {
				b.Output, b.IDs = "out", func(r Record) []string { return []string{r.Key} }
			}
			if b.Broken() {
				f := p.explain(&b)
				p.requireTrue(f, seed)
				seen[f.Kind] += len(f.Events)
			}
		}
	}
	for _, kind := range []Symptom{Lost, Repeated, Reordered} {
		if seen[kind] < seeds {
			t.Errorf("the stories of the kind %s have only %d events", kind, seen[kind])
		}
	}
}
