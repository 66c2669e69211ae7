package promise

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// Trail has the steps of a story to which a line of code or a setting may belong.
type Trail struct {
	Record   Record // as Machine has received it
	ID       string
	Machine  string        // that had the record; "" if none did
	From, To time.Duration // of its work on the record
	Ended    time.Duration // when its program first ended since From; 0 if it never did
	Tried    time.Duration // when a machine last began to give a lost record its effect

	Lost    bool
	Kept    bool     // Machine has not gone on, or has never finished the record
	Marked  bool     // the statement in Acts explains the loss
	Release *Release // of a lost record
	Acts    []Act    // that the story blames
	skipped bool     // the consumers have gone on behind the record, and never got it

	Setting Setting // that the traffic of the machine SetOn shows
	SetOn   string

	// Finished reports whether the record at an offset has an effect.
	Finished func(topic string, partition int, offset int64) bool
	// Healthy returns the other records that have an effect. Beside a repeated record these have fewer effects than it has.
	Healthy func() []Healthy
}

// Healthy is a record that has not shared the fate of a story's record.
type Healthy struct {
	Record   Record
	ID       string
	Finished time.Duration // the time of its first effect
	Again    time.Duration // when it was first redelivered after that; 0 if never
}

// Medium is a kind of request.
type Medium int

// The media.
const (
	ByCommit Medium = iota + 1
	ByAcknowledgement
	ByResponse
	BySend
	ByCall
	ByStatement
)

// Release is the step after which a record does not come again.
type Release struct {
	Via     Medium
	Machine string
	At      time.Duration
	Before  time.Duration // the machine's previous commit
	Early   bool          // the work went on after it
	Alone   bool          // the machine has received no other record since Before
	Blamed  bool          // the story shows it as the wrong act
	// InTransaction says that the commit was a part of one.
	InTransaction bool
}

// Act is a request of a machine.
type Act struct {
	Via      Medium
	Machine  string
	From, At time.Duration // the code has asked for it between these times
	What     string        // names it as the subject of a sentence
	Record   Record        // for which it was made; its topic is "" if there is none
	ID       string
	Text     string // of a statement
	Refused  bool   // it is the last attempt for a lost record, and the machine has learned of its failure
	Writes   bool   // the statement changes data
}

// Setting is a behaviour of a client library that its configuration decides.
type Setting int

// The settings.
const (
	AutoCommit Setting = iota + 1
	ImplicitAcknowledgement
	SkipAfterError
	ResetToEnd
	WeakAcks
	NoIdempotence
	ReadUncommitted
	NoTransactions
	DeliveryTimeout
)

// blameSetting notes a setting that the traffic of a machine shows.
func (s *recordStory) blameSetting(machine string, x Setting) {
	s.trail.Setting, s.trail.SetOn = x, machine
}

// blameCommit notes the commit that has passed a lost record.
func (s *recordStory) blameCommit(got, commit *ClientEvent) *Release {
	x := &Release{Via: ByCommit, Machine: commit.Machine, At: commit.At, InTransaction: commit.Txn != nil}
	others := 0
	for _, e := range s.w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool {
		return k == history.CommitInvoked || k == history.Delivered
	}) {
		switch {
		case e.Machine != commit.Machine || e.At > commit.At:
		case e.Kind == history.CommitInvoked && e.At < commit.At:
			x.Before = e.At
			if e.At < got.At {
				others = 0
			}
		case e.Kind == history.Delivered && (e.in != got.in || e.Offset != got.Offset):
			others++
		}
	}
	x.Alone, s.trail.Release = others == 0, x
	return x
}

var beginStatement = regexp.MustCompile(`(?i)^\s*(begin|start\s+transaction|multi)\b`)

// blameStatement notes a statement. The code has asked for it after the response to the machine's previous one.
func (s *recordStory) blameStatement(x *wiretap.Statement, what string) {
	a := Act{Via: ByStatement, Machine: x.Machine, At: x.Sent, What: what, Text: x.Text, Writes: x.Writes}
	for _, y := range s.w.Tap.Stores.Statements {
		if y.Machine == x.Machine && y.Sent < x.Sent && y.Answered <= x.Sent && !beginStatement.MatchString(y.Text) {
			a.From = max(a.From, y.Answered)
		}
	}
	if r := s.check.record; r.Topic != "" && names(x, r.ID()) {
		a.Record, a.ID = r, r.ID()
	}
	s.trail.Acts = append(s.trail.Acts, a)
}

// blameWrite notes an attempt to give the record r its effect. The machine has had the record since a time.
func (s *recordStory) blameWrite(w write, r Record, id string, since time.Duration, what string) {
	if w.statement != nil {
		s.blameStatement(w.statement, what)
	} else if w.via != 0 {
		s.trail.Acts = append(s.trail.Acts, Act{Via: w.via, Machine: w.machine, From: since, At: w.from, What: what, Record: r, ID: id})
	}
}

// blameEffect notes the requests that have caused an effect of the record r after a delivery, which may be nil.
func (s *recordStory) blameEffect(r Record, x Effect, got *delivery, what string) {
	const mostWrites = 2
	id, since, machine := r.ID(), max(r.At-recently, 0), x.Machine
	if got != nil {
		r, since, machine = got.record, got.At, cmp.Or(machine, got.Machine)
	}
	if x.record != nil {
		s.blameWrite(write{machine: machine, from: x.At, via: BySend}, r, id, since, what)
		return
	}
	found := xslices.Filter(s.writes(r, id), func(w write) bool {
		return w.done && (s.check.Untimed && w.via == ByStatement && w.from >= since || w.via == ByCall && w.from == x.At)
	})
	if len(found) == 0 && s.check.Untimed && got != nil { // the store is a file, or its protocol is not read
		s.trail.Acts = append(s.trail.Acts, Act{Via: ByStatement, Machine: machine, From: since, At: x.At, Record: r, ID: id, Writes: true,
			What: "the last statement for " + r.place()})
	}
	for _, w := range found[max(len(found)-mostWrites, 0):] {
		if w.statement != nil {
			what = "a statement that has changed data for " + r.place()
		}
		s.blameWrite(w, r, id, since, what)
	}
}

// failedWrites are the subjects of sentences about attempts that have failed.
var failedWrites = map[Medium]string{BySend: "the output that was not acknowledged", ByCall: "the call that failed", ByStatement: "the statement that failed"}

// blameLastWrite notes the last attempt for a lost record, if that has failed while the machine could still notice it.
func (s *recordStory) blameLastWrite() {
	t := &s.trail
	writes := s.writes(t.Record, t.ID)
	if len(writes) == 0 {
		return
	}
	last := lastWrite(writes)
	t.Tried = last.from
	noticed := t.Ended == 0 || last.to < t.Ended
	gaveUp := t.Setting == DeliveryTimeout
	if t.Release != nil && t.Release.Early && !gaveUp { // a retry would have been right
		return
	}
	if last.failed && noticed && !t.Marked && last.machine == t.Machine && last.from >= t.From {
		what := failedWrites[last.via]
		if last.hasUsedKey() {
			what, s.should = "the call", advise(s.should.Cause, last.machine, "give each record its own Idempotency-Key")
		}
		s.blameWrite(last, t.Record, t.ID, t.From, what)
		t.Acts[len(t.Acts)-1].Refused = last.refused || gaveUp
	}
}

// completeTrail adds what all stories have.
func (s *recordStory) completeTrail() Trail {
	t, b := &s.trail, s.check
	if t.Record.Topic == "" {
		t.Record = b.record
	}
	if t.Machine == "" {
		t.Machine, t.From, t.To = s.work.machine, s.work.from, s.work.to
	}
	if end := s.firstEnd(t.Machine, t.From); t.Machine != "" && end != forever {
		t.Ended = end
	}
	if b.record.Topic != "" {
		t.ID, t.Lost = cmp.Or(t.ID, b.record.ID()), b.missing()
	}
	if t.Lost && (t.Release != nil || t.Kept) {
		s.blameLastWrite()
	}
	first := firstEffects(s.effects)
	t.Finished = func(topic string, partition int, offset int64) bool {
		return slices.ContainsFunc(b.Records, func(r Record) bool {
			return r.Topic == topic && r.Partition == partition && r.Offset == offset && first[r.ID()].ID != ""
		})
	}
	effects, id, w := s.effects, t.ID, s.w
	t.Healthy = func() []Healthy { return w.withRedeliveries(healthy(b.Records, id, effects, first)) }
	return *t
}

// withRedeliveries sets Healthy.Again.
func (w *Witness) withRedeliveries(list []Healthy) []Healthy {
	deliveries := w.deliveries()
	for i, h := range list {
		all := deliveries[placeOf(h.Record)]
		if k := slices.IndexFunc(all, func(e *ClientEvent) bool { return e.At > h.Finished }); k > 0 {
			list[i].Again = all[k].At
		}
	}
	return list
}

func healthy(records []Record, broken string, effects []Effect, first map[string]Effect) (list []Healthy) {
	counts := map[string]int{}
	for _, x := range effects {
		counts[x.ID]++
	}
	own := counts[broken]
	for _, r := range records {
		if id := r.ID(); id != broken && counts[id] > 0 && (own <= 1 || counts[id] < own) {
			list = append(list, Healthy{Record: r, ID: id, Finished: first[id].At})
		}
	}
	return list
}
