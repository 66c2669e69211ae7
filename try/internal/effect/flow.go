package effect

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
	"trial/try/internal/world"
)

// Flow follows the records of a promise to their effects.
type Flow struct {
	*spec.Promise
	selection
	counting
	deletions
	instance  string // whose rows it checks under "each: true"; otherwise ""
	by        spec.Selector
	plain     func(value string, isID func(string) bool) []string
	known     map[string]bool // the ids of all records that were sent
	Missing   map[string]bool // the ids of acknowledged records without an effect
	has       map[string]bool
	Exempt    map[string]bool          // the ids of records that have met a fault of Unless, or an accepted mistake
	adopted   []string                 // the new topics whose records the promise covers
	undecided map[string][]string      // by new topic: the ids of its records, which are exempt until one has an effect
	excused   map[string]bool          // the ids of records that a share group has archived because of faults
	LastRow   map[string]time.Duration // when a command last printed a row with the id
	places    map[string]string        // the ids of acknowledged records, by Record.Place
	letters   map[string]bool          // the places for which brokers have written dead letters
	tried     int                      // records in known
	acked     int
	seen      []sighting // not matched yet
	unmatched []sighting // that have the id of no record
	Printed   int        // what the lines that are effects cost, in bytes
	log       promise.Log
	first     []promise.Effect // see noteFirst
	hasFirst  map[string]bool
	noted     int // effects of the log

	uncompared map[string]bool // the ids on which instances may disagree; see suspendComparison
}

// sighting is something that a service has done. It is an effect of the records whose ids it has.
type sighting struct {
	promise.Record
	machine string
	took    time.Duration // of a call
	content string        // see promise.Effect.Content
	inTopic bool
	end     int // of Promise.Ends, from 1
}

// newFlows returns the flow of a guarantee, or one flow per instance if it has "each: true".
func newFlows(s *spec.Spec, p *spec.Promise) []*Flow {
	if !p.EachInstance {
		return []*Flow{newFlow(s, p)}
	}
	return xslices.Map(s.Service(p.On).Machines(), func(name string) *Flow {
		f := newFlow(s, p)
		f.instance, f.log.Name, f.uncompared = name, p.Target()+" of "+name, map[string]bool{}
		return f
	})
}

func newFlow(s *spec.Spec, p *spec.Promise) *Flow {
	return &Flow{Promise: p, counting: counting{awaited: map[string]bool{}, givenUp: map[string]bool{}}, by: s.IDOf(p), plain: s.PlainStrings, known: map[string]bool{}, Missing: map[string]bool{}, has: map[string]bool{}, hasFirst: map[string]bool{},
		places: map[string]string{}, letters: map[string]bool{}, Exempt: map[string]bool{}, excused: map[string]bool{}, undecided: map[string][]string{}, LastRow: map[string]time.Duration{}, log: promise.Log{Name: p.Target()}}

}

// Read gets the records of the topics of all promises.
func (t *Tracker) Read(x promise.Record) {
	t.keepRecord(x)
	for _, f := range withSides(t.Flows) {
		if x.Topic == f.Topic || x.Topic == f.DeadLetter && f.Kind != promise.InOrderByKey {
			f.seen = append(f.seen, sighting{Record: x, inTopic: true})
		}
		t.readEnd(f, x)
	}
}

// Printed gets each line that a program prints.
func (t *Tracker) Printed(m *linux.Machine, l linux.Line) {
	if t.OnLine != nil {
		t.OnLine(l)
	}
	ofLoad := t.traffic.Printed(m, l)
	if ofLoad {
		return
	}
	for _, f := range t.Flows {
		if f.Lines == nil || f.On != "" && f.On != m.Service.Name {
			continue
		}
		if match := f.Lines.FindStringSubmatch(l.Text); len(match) > 1 {
			t.keepLine(f, l, strings.Clone(match[1])) // without the rest of the line
		} else if match != nil {
			t.keepLine(f, l, l.Text)
		}
	}
}

// A promise keeps at most mostLineBytes of lines. LineCost is what it needs for a line beside its text.
const mostLineBytes, LineCost = 64 << 20, 128

// longestContent is how much of a line tells it from the other lines of its record.
const longestContent = 256

func (t *Tracker) keepLine(f *Flow, l linux.Line, text string) {
	content := strings.Clone(l.Text[:min(len(l.Text), longestContent)])
	f.Printed += len(text) + LineCost
	if f.Printed <= mostLineBytes {
		f.seen = append(f.seen, sighting{Record: ledger.Text(l.At, "", text, nil), machine: l.Machine, content: content})
	} else if !t.w.Over() {
		t.w.Abort(fmt.Errorf("the lines that match %q exceed the limit of %d MiB (at %s). %s may be printing in an endless loop; "+
			"if not, capture only the id with a regexp group, as in 'billed (\\S+)'", f.Lines, mostLineBytes>>20, promise.When(l.At), l.Machine))
		t.w.Programs.Interrupt()
	}
}

// targetOf returns the path and the query of a call, without escapes.
func targetOf(q *http.Request) string {
	target, err := url.QueryUnescape(q.RequestURI)
	if err != nil {
		return q.RequestURI
	}
	return target
}

// RecordOf returns a call with its target as the key, and its uncompressed body as the value.
func RecordOf(at time.Duration, q *http.Request, body []byte) promise.Record {
	headers := map[string]string{}
	for name, values := range q.Header {
		headers[name], headers[strings.ToLower(name)] = values[0], values[0]
	}
	return ledger.Text(at, targetOf(q), inflated(string(body)), headers)
}

func (t *Tracker) called(c endpointCall) {
	if t.w.Spec.Promised(spec.ResultKinds...) {
		t.Outputs.Calls = append(t.Outputs.Calls, c.content)
	}
	for _, f := range t.Flows {
		if f.Calls != nil && strings.HasPrefix(c.path, *f.Calls) {
			f.seen = append(f.seen, sighting{Record: c.content, content: c.Content, machine: c.Machine, took: t.w.Spec.Takes})
		}
	}
}

// SetRows replaces the effects by the rows that a command has printed.
func (f *Flow) SetRows(at time.Duration, rows []string) {
	for _, x := range f.log.Effects {
		f.LastRow[x.ID] = x.At
	}
	f.log.Effects = slices.DeleteFunc(f.log.Effects, func(x promise.Effect) bool { return !x.InTopic() })
	f.unmatched = slices.DeleteFunc(f.unmatched, func(x sighting) bool { return !x.inTopic })
	clear(f.has)
	for _, x := range f.log.Effects {
		f.has[x.ID] = true
	}
	for _, row := range rows {
		if row = strings.TrimSpace(row); row != "" {
			f.seen = append(f.seen, sighting{Record: ledger.Text(at, "", row, nil), content: row})
		}
	}
	f.acked, f.noted, f.version = 0, 0, f.version+1
}

// Update matches what is new. It reports whether a missing record has got its effect.
func (f *Flow) Update(t *load.Traffic) (progress bool) {
	for _, x := range t.Tried[f.From][f.tried:] {
		f.known[f.by.ID(x)] = true
		f.followDeletions(x)
	}
	f.tried = len(t.Tried[f.From])
	var early []sighting
	for _, x := range f.seen {
		found := f.Match(x.Record)
		ids := found.IDs
		if f.From == spec.Requests && !f.known[ids[0]] && t.AwaitsIDs() && (f.Rows == nil || x.inTopic) {
			early = append(early, x)
			continue
		}
		if place := promise.LetterFor(x.Record); place != "" {
			f.letters[place] = true
		} else if !f.known[ids[0]] {
			f.unmatched = append(f.unmatched, x)
		}
		var parts []promise.Effect
		for i, id := range ids {
			part := promise.Effect{ID: id, At: x.At, Content: x.content, Machine: x.machine, Took: x.took, Keyed: x.Header("Idempotency-Key") != ""}
			if x.inTopic {
				part = promise.EffectOf(id, x.Record)
			}
			part.Mention, part.End = i > 0 && !found.Listed && f.As.ID == nil, x.end
			parts = append(parts, part)
			progress = progress || f.Missing[id] && !f.awaited[id] || f.known[id] && !f.has[id] && f.Rows == nil
			f.has[id] = true
			delete(f.Missing, id)
		}
		f.log.Add(parts...)
		f.version++
	}
	for _, x := range f.covered(t)[f.acked:] {
		id, place := f.by.ID(x), x.Place()
		if f.DeadLetter != "" {
			f.places[place] = id
		}
		f.suspendIfNew(t, x)
		if f.lacksEffect(x, id) && !f.letters[place] && !f.excused[id] && !f.Exempt[id] {
			f.Missing[id] = true
		}
	}
	f.adoptNewTopics(t)
	f.seen, f.acked = early, len(f.covered(t))
	return progress
}

// query runs the commands of all promises with rows, on each machine of their service. It returns the first error.
func (t *Tracker) query() error {
	results := map[string][]string{}
	for _, f := range t.Flows {
		if f.Rows == nil {
			continue
		}
		key := fmt.Sprintf("%s %s %q", f.On, f.instance, f.Rows)
		if _, done := results[key]; !done {
			rows, err := t.rows(f)
			if err != nil {
				return err
			}
			results[key] = rows
		}
		f.SetRows(t.w.Now(), results[key])
	}
	return nil
}

func (t *Tracker) rows(f *Flow) (rows []string, err error) {
	var each [][]string
	for _, m := range t.w.Services[f.On].Machines() {
		if f.instance != "" && f.instance != m.Name() {
			continue
		}
		t.queried = m.Name()
		if !m.Ready() {
			return nil, fmt.Errorf("%s is not ready", m.Name())
		}
		done := false
		t.w.TellWait("waiting for rows from " + f.Rows[0])
		m.Exec(t.w.Spec.Expand(m, f.Rows), func(lines []string, failed error) { each, err, done = append(each, lines), failed, true })
		if !t.w.Await(world.LongestQuery, func() bool { return done }) {
			return nil, fmt.Errorf("%s did not finish within %v", f.Rows[0], world.LongestQuery)
		} else if err != nil {
			t.w.AbortIfLacking(m, "its rows command", err)
			return nil, err
		}
	}
	t.rowsDiffer[f.On] = slices.ContainsFunc(each, func(lines []string) bool { return !slices.Equal(xslices.Union(lines), xslices.Union(each[0])) })
	return slices.Concat(each...), nil
}
