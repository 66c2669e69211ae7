package load

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"trial/client"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/scripted"
	"trial/sim/service"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/checker"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// Traffic sends the loads of a run. It has what they have sent, and what has been acknowledged to any client.
type Traffic struct {
	w *world.World
	// OnIncomplete gets the records of an entity of which a part was not acknowledged. A service may rightly wait for that part.
	OnIncomplete func(promise.Record)
	// FailingSince is the time since which each request of an endless load has got no response, or a status of 5xx; else 0.
	FailingSince time.Duration
	loadChanges
	variations
	txns transactions

	producer    *scripted.Producer
	commanders  []*commander
	setups      map[int]*setup  // by load
	hasKey      []bool          // by load
	counts      []int           // by load
	inRounds    []int           // counts at the end of the last round; nil before that
	inRemainder bool            // it has begun to send the lines of files that the rounds have left
	latest      []spec.Template // by load
	Sent        int
	Units       []*Unit
	Times       []time.Duration // at which records and requests were sent
	Records     []SentRecord
	open        []SentRecord        // without a result
	requests    int                 // without a result
	refused     int                 // results that were no success
	Refusal     string              // the latest of them
	refusers    []string            // see Totals.RefusedBy
	failedReads []verdict.Shortfall // about steps that have failed without faults, after their unit had written
	// Tried and Acked have the records by topic, and the requests as Requests.
	Tried, Acked map[string]promise.Records
	warmAt       time.Duration // the branch point
	WarmUnits    int           // that were sent before it
	batches      [2]int        // of the tap that are in tried and in acked
}

// New adds the producer of the loads to a world.
func New(w *world.World) (t *Traffic, err error) {
	t = &Traffic{w: w, counts: make([]int, len(w.Spec.Loads)), latest: make([]spec.Template, len(w.Spec.Loads)),
		Tried: map[string]promise.Records{}, Acked: map[string]promise.Records{}, setups: map[int]*setup{}}
	t.oddIDs, t.hasKey = map[string]bool{}, xslices.Map(w.Spec.Loads, (*spec.Load).HasKey)
	t.producer, err = w.Stage.Producer(spec.LoadNode, t.configure)
	return t, err
}

func (t *Traffic) configure(c *client.ProducerConfig) {
	c.BufferMemory = service.MostBacklog
	for _, l := range t.w.Spec.Loads {
		c.MaxRequestSize = max(c.MaxRequestSize, 2*t.w.Spec.SizeLimit(l.Topic)) // the client only estimates sizes
	}
}

// SentRecord is a record of a load, or odd input.
type SentRecord struct {
	*scripted.Sent
	At     time.Duration
	source string // the topic of its load, also if it went to a new one
	unit   *Unit
	value  string       // all its promise.Records share it
	txn    *transaction // nil without one
}

// Record returns it as promises see it.
func (s SentRecord) Record() promise.Record {
	r := ledger.OfProducer(spec.LoadNode, -1, s.At, s.Sent, s.txn.seen())
	r.Value = s.value
	return r
}

// burst is the number of records that are sent at once, in each group of twice as many. Services make other mistakes with
// batches than with single records.
const burst = 5

// SendLoad sends all loads from now until a time. A finite load sends at most its share.
func (t *Traffic) SendLoad(until time.Duration, share func(*spec.Load) int) {
	from := t.w.Now()
	for k, l := range t.w.Spec.Loads {
		gap := l.Gap()
		if l.Finite {
			gap = max(gap, (until-from)/time.Duration(max(share(l), 1)))
		}
		for i := 0; time.Duration(i)*gap < until-from && i < share(l); i++ {
			step := i
			if i%(2*burst) < burst && !l.IsCommand() {
				step -= i % burst
			}
			t.w.At(from+time.Duration(step)*gap, func() { t.SendOne(k) })
		}
	}
}

// The rest of the files is sent for at most so long, and has at most so many records of each file.
const (
	longestRemainder, longestRealRemainder = time.Hour, 10 * time.Minute
	MostRemaining                          = 100_000
)

// SendRemainder sends the lines of files that the rounds have left, without faults, and calls check now and then. It returns false if there are none.
func (t *Traffic) SendRemainder(check func()) bool {
	t.inRounds = slices.Clone(t.counts)
	left := func(l *spec.Load) int {
		k := slices.Index(t.w.Spec.Loads, l)
		return max(min(l.Lines(), t.inRounds[k]+MostRemaining)-t.counts[k], 0)
	}
	end, sent := t.w.Now()+longestRemainder, false
	if t.w.RealTime {
		end = t.w.Now() + longestRealRemainder
	}
	for !t.w.Over() && t.w.Now() < end {
		var span time.Duration
		for _, l := range t.w.Spec.Loads {
			span = max(span, time.Duration(left(l))*l.Gap())
		}
		if span == 0 {
			break
		}
		t.inRemainder, sent, span = true, true, min(span, RoundLoad)
		t.w.Enter(fmt.Sprintf("sending the rest of the workload, %s so far", phrase.Count(t.Sent, "record")))
		t.SendLoad(t.w.Now()+span, left)
		t.w.Sleep(span)
		check()
	}
	return sent
}

// Totals says what the loads of a run have sent.
type Totals struct {
	Records     int
	Loads       []LoadCount
	Refused     int      // records
	Refusal     string   // the result of the last of those
	RefusedBy   []string // their topics and services
	InRemainder bool     // lines of files that the rounds had left were sent
}

// Totals returns what the loads have sent so far.
func (t *Traffic) Totals() Totals {
	all := Totals{Records: max(t.Sent, len(t.Units)), Refused: t.refused, Refusal: t.Refusal, RefusedBy: slices.Clone(t.refusers), InRemainder: t.inRemainder}
	for k, n := range t.inRounds {
		all.Loads = append(all.Loads, LoadCount{t.counts[k], n})
	}
	return all
}

// Ruling says what limits the loads of a run, and which of their own checks have failed.
func (t *Traffic) Ruling() ruling.Ruling {
	v := ruling.Ruling{Gaps: slices.Clone(t.failedReads)}
	for i, c := range t.Commands() {
		v.Notes = append(v.Notes, verdict.Note{Code: "load-command"}.Each(t.commanders[i].notes()...)...)
		v.Add(checker.CommandPasses(c))
	}
	return v
}

// RoundLoad is how long an ordinary round sends at the full rate.
const RoundLoad = 10 * time.Second

func (t *Traffic) sendRecord(l *spec.Load, u *Unit) {
	x := t.recordOf(l, u)
	if t.w.Now() < t.largeUntil && t.w.Spec.CanPad(l) {
		x.Value = spec.Padded(x.Value, service.LargeSize)
	}
	if t.inTransactions() {
		t.txns.queue = append(t.txns.queue, queued{l, x, u})
	} else {
		t.open = append(t.open, t.produce(l, x, u))
	}
	if u.change == nil {
		t.latest[u.load] = x
	}
}

// produce sends a record to the topic of a load. u is nil for odd input.
func (t *Traffic) produce(l *spec.Load, x spec.Template, u *Unit) SentRecord {
	return t.produceIn(nil, l, x, u, t.partitionFor(l, u))
}

func headersOf(x spec.Template) (headers []client.Header) {
	for _, h := range x.Headers {
		headers = append(headers, client.Header{Key: h.Name, Value: h.Value.Bytes()})
	}
	return headers
}

// produceIn is produce in the open transaction, unless txn is nil.
func (t *Traffic) produceIn(txn *transaction, l *spec.Load, x spec.Template, u *Unit, partition int32) SentRecord {
	send, topic := t.producer.SendSkewed, t.topicFor(l)
	if txn != nil {
		send, topic = t.txns.send, l.Topic
	}
	var skew clock.Duration
	if u != nil {
		skew = u.change.Skew(l)
	}
	t.Placed = t.Placed || partition >= 0
	s := SentRecord{Sent: send(topic, partition, x.Key.Bytes(), x.Value.Bytes(), headersOf(x), skew), At: t.w.Now(), source: l.Topic, unit: u, txn: txn}
	s.value = string(s.Value)
	t.noteVaried(l, u, s.Record)
	t.Records, t.Tried[l.Topic] = append(t.Records, s), append(t.Tried[l.Topic], t.w.Decoded(s.Record()))
	return s
}

func (t *Traffic) sendRequest(l *spec.Load, u *Unit) {
	to := t.w.Services[l.Service].Pick(u.index + u.replica)
	x := t.recordOf(l, u)
	q := promise.Request{Number: u.Number, From: spec.ClientNode, To: to.Name(), Key: x.Key.Text, Body: x.Value.Text, Headers: map[string]string{}, Sent: t.w.Now()}
	q.Ordering = t.ordering(u, q.Key, q.Sent)
	for _, h := range x.Headers {
		q.Headers[h.Name] = h.Value.Text
	}
	if l.Value == "" && l.File == "" && strings.HasPrefix(l.Request, "GET ") {
		x.Value = spec.Part{}
	}
	t.requests, t.Tried[spec.Requests] = t.requests+1, append(t.Tried[spec.Requests], q.Record())
	t.noteVaried(l, u, q.Record)
	t.w.Request(to, l.Request, spec.Fill(l.Request, t.valuesOf(l, u)), x, func(resp world.Response, err error) {
		status := resp.Status
		t.requests--
		q.Answered, q.Status = t.w.Now(), status
		if err == nil && status < 500 {
			t.FailingSince = 0
		} else if !l.Finite {
			t.FailingSince = cmp.Or(t.FailingSince, q.Answered)
		}
		if status/100 == 2 {
			t.acknowledge(u, spec.Requests, q.Record())
		}
		t.endUnit(u, resultOfRequest(status, err), fmt.Sprint(cmp.Or(err, fmt.Errorf("status %d", status))))
	})
}

// ordering returns the place of a unit's request in the order of a key. A varied request has none, because the varied field may be its key.
func (t *Traffic) ordering(u *Unit, key string, began time.Duration) promise.Ordering {
	if u.change != nil || !t.hasKey[u.load] {
		return promise.Ordering{}
	}
	return promise.Ordering{OrderKey: key, Began: began}
}

// resultOfRequest takes no status for a refusal, because a service may respond with any error after a part of its work.
func resultOfRequest(status int, err error) UnitResult {
	switch {
	case status/100 == 2:
		return UnitAcked
	case errors.Is(err, syscall.ECONNREFUSED):
		return UnitRefused
	}
	return UnitUnknown
}

// Collect adds the results that have arrived.
func (t *Traffic) Collect() {
	tap := t.w.Witness.Tap
	t.open = slices.DeleteFunc(t.open, func(s SentRecord) bool {
		if s.OK() {
			t.acknowledge(s.unit, s.source, t.w.Decoded(s.Record()))
			t.endUnit(s.unit, UnitAcked, "")
		} else if s.Done() {
			t.endUnit(s.unit, UnitUnknown, fmt.Sprint(s.Err))
		}
		return s.Done()
	})
	for i, to := range []map[string]promise.Records{t.Tried, t.Acked} {
		all := tap.SentBatches()
		if i == 1 {
			all = tap.AckedBatches()
		}
		for _, b := range all[t.batches[i]:] {
			if slices.ContainsFunc(t.w.Spec.Promises, func(p *spec.Promise) bool { return p.From == b.Topic }) {
				records := xslices.Map(ledger.OfBatch(b), t.w.Decoded)
				if i == 1 {
					records = slices.DeleteFunc(records, t.comesFromOptional)
				}
				to[b.Topic] = append(to[b.Topic], records...)
			}
		}
		t.batches[i] = len(all)
	}
}

// EverySent returns all attempts to send a record.
func (t *Traffic) EverySent() promise.Records {
	all := t.w.Witness.Sent()
	for _, s := range t.Records {
		all = append(all, s.Record())
	}
	return xslices.Map(all, t.w.Decoded)
}

// LoadCount says how many records of a load a run has sent: in all, and until the end of its last round.
type LoadCount struct{ Sent, InRounds int }

// SendFor sends the full load for a time.
func (t *Traffic) SendFor(d time.Duration) {
	t.SendLoad(t.w.Now()+d, (*spec.Load).Size)
	t.w.Sleep(d)
}

// recordOf returns the record of a unit as it is sent.
func (t *Traffic) recordOf(l *spec.Load, u *Unit) spec.Template {
	return t.encode(l, u, t.changed(l, u, l.RecordWith(u.index, t.valuesOf(l, u))))
}

func (t *Traffic) encode(l *spec.Load, u *Unit, x spec.Template) spec.Template {
	x, err := l.Encoded(x, u.index, u.Number, t.timeOf(u))
	t.w.Abort(err)
	return x
}

// Inputs returns the acknowledged records and requests of the load.
func (t *Traffic) Inputs() (all promise.Records) {
	for _, u := range t.Units {
		all = append(all, u.Records...)
	}
	return all
}

// Unacknowledged returns what was sent to a topic, or as requests, and may have an effect or not.
func (t *Traffic) Unacknowledged(from string) (list promise.Records) {
	acked := map[[2]string]int{}
	for _, x := range slices.Concat(t.Acked[from], t.Aborted(from)) {
		acked[[2]string{x.Key, x.Value}]++
	}
	for _, x := range t.Tried[from] {
		content := [2]string{x.Key, x.Value}
		acked[content]--
		if acked[content] < 0 {
			list = append(list, x)
		}
	}
	return list
}

// HasOddInput reports whether the run has sent a record that a service may skip, or take for a change or a deletion.
func (t *Traffic) HasOddInput() bool {
	return slices.ContainsFunc(t.Records, func(s SentRecord) bool { return s.unit == nil && s.txn == nil })
}

// Pending returns the number of records, requests and executions without a result.
func (t *Traffic) Pending() int { return len(t.open) + t.requests + t.txns.pending() }

// Work returns when units were sent, and when executions had begun to write and had not ended.
func (t *Traffic) Work() (all []rounds.Work) {
	for _, at := range t.Times {
		all = append(all, rounds.Work{From: at, To: at})
	}
	for _, c := range t.commanders {
		for _, x := range c.ended {
			if len(x.writes) > 0 {
				all = append(all, rounds.Work{From: x.writes[0], To: x.ended})
			}
		}
	}
	return all
}
