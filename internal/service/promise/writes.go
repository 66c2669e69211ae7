package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/faults/catalog"
	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// A commit, an acceptance in a share group and the response to a request all release a record: it does not come again. A missing
// effect does not show that the release was too early, because the service may have dropped the record, or stored it. So a release
// is blamed only if the run shows that the work was still going on.

// write is an attempt of a machine to give a record its effect or to pass it on: an output, a call, a statement or a line.
type write struct {
	machine   string // "" if it is not known
	from, to  time.Duration
	done      bool   // it has succeeded
	failed    bool   // it got an error or no response
	refused   bool   // it got an error
	via       Medium // 0 for a line
	statement *wiretap.Statement
	sending   *sending
	topic     string // of a send
	status    int    // of a call
}

// release is the step after which a record does not come again.
type release struct {
	machine       string
	at, confirmed time.Duration
}

// end returns until when an attempt to send a record was in progress.
func (m *sending) end() time.Duration {
	switch {
	case m.txn != nil && m.txn.Ended > 0:
		return m.txn.Ended
	case m.answered > 0 || m.acks == 0 || m.batch == nil:
		return max(m.at, m.answered)
	}
	return cmp.Or(m.batch.Dropped, forever)
}

// outputs returns the attempts to write a record with an id to the topic of the effects.
func (s *recordStory) outputs(id string) Records {
	if s.byOutputID == nil {
		s.byOutputID = map[string]Records{}
		for _, x := range s.all {
			if x.Topic != s.check.Output || s.isSibling(x) {
				continue
			}
			for _, id := range s.check.IDs(x) {
				if !s.check.isEarlier(id, contentOf(x)) {
					s.byOutputID[id] = append(s.byOutputID[id], x)
				}
			}
		}
	}
	return s.byOutputID[id]
}

// forwarded returns the attempts to pass the record r, which has an id, on to another topic than that of the effects.
func (s *recordStory) forwarded(r Record, id string) Records {
	return xslices.Filter(s.all, func(x Record) bool {
		isLater := x.Topic != s.check.Output && r.sent != nil && x.sent.at >= r.sent.at && HasID(id, x.Key, x.Value)
		return isLater && (x.Topic != r.Topic || s.isRequeued(x, r)) && !s.isBeside(x)
	})
}

// writes returns what machines have done for the record r, which has an id.
func (s *recordStory) writes(r Record, id string) (all []write) {
	for _, x := range slices.Concat(s.outputs(id), s.forwarded(r, id)) {
		done := x.acked() || x.sent.acks == 0
		all = append(all, write{machine: x.sent.producer, from: x.sent.at, to: x.sent.end(), done: done, failed: !done && x.sent.outcome != history.OK,
			refused: x.sent.outcome == history.Fail, via: BySend, sending: x.sent, topic: x.Topic})
	}
	for _, c := range s.callsFor(id) {
		all = append(all, write{machine: c.Machine, from: c.At, to: c.At, done: c.Effect, failed: !c.Effect, refused: c.Status != 0, via: ByCall, status: c.Status})
	}
	for _, x := range s.statementsWith(id) {
		w := write{machine: x.Machine, from: x.Sent, to: max(x.Sent, x.Answered), done: x.Took(), failed: x.Err != "" || x.Answered == 0 && !x.Unread,
			refused: x.Err != "", via: ByStatement, statement: x}
		if w.done {
			w.to = x.Txn.Ended
		}
		all = append(all, w)
	}
	for _, x := range s.effects {
		if x.ID == id && x.record == nil && !s.check.Untimed {
			all = append(all, write{machine: x.Machine, from: x.At, to: x.At, done: true})
		}
	}
	if s.focus != nil && r.sent != nil && !r.IsRequest() { // earlier ones were for earlier copies
		return slices.DeleteFunc(all, func(w write) bool { return w.from <= r.sent.at })
	}
	return all
}

// doneBy reports whether one of the writes had succeeded at a time.
func doneBy(writes []write, at time.Duration) bool {
	return slices.ContainsFunc(writes, func(w write) bool { return w.done && w.to <= at })
}

// lag returns how long the machine still worked on a record after its release; 0 if the record was safe by then.
func (x release) lag(writes []write) (longest time.Duration) {
	if doneBy(writes, x.at) {
		return 0
	}
	for _, w := range writes {
		if w.machine == x.machine || w.machine == "" {
			longest = max(longest, w.to-x.at)
		}
	}
	return longest
}

// mostCompared limits the other records whose releases a story examines.
const mostCompared = 200

// tooEarly reports whether the run shows that a machine has released the record r during its work on it. Either it went on with
// r afterwards. Or it did so with other records, and was interrupted within the time that these needed; others is their number.
// releaseOf returns the release of another record, and false if it has none.
func (s *recordStory) tooEarly(r Record, own release, interrupted time.Duration, releaseOf func(Record) (release, bool)) (early bool, others int) {
	writes := s.writes(r, s.check.record.ID())
	isReread := func(e *ClientEvent) bool { return e.Machine == own.machine && !e.shared && received(r)(e) }
	if own.machine == "" || doneBy(writes, own.at) || len(s.unreadStores(own.machine)) > 0 {
		return false, 0
	} else if own.lag(writes) > 0 || s.next(own.at+1, isReread) != nil || s.w.Rerun == RerunProcessed {
		return true, 0
	} else if interrupted == forever {
		return false, 0
	}
	var longest time.Duration
	for _, x := range s.neighbours(r) {
		id, hasID := foreignID(x, s.check.record)
		released, found := releaseOf(x)
		if !hasID || id == "" || !found {
			continue
		}
		if lag := released.lag(s.writes(x, id)); lag > 0 {
			others, longest = others+1, max(longest, min(lag, recently))
		}
	}
	return others > 0 && interrupted <= max(own.at, own.confirmed)+2*longest || len(writes) == 0 && s.w.provesEarly(own), others
}

// abandoned returns the last attempt for the record r, if that is a call or a statement of a machine since a time that has failed or
// was undone, and nothing has interrupted the machine before it could try again. The time of the release is not the cause of such a loss.
func (s *recordStory) abandoned(r Record, machine string, since, interrupted time.Duration) (last write, ok bool) {
	writes := s.writes(r, s.check.record.ID())
	if len(writes) == 0 || doneBy(writes, forever) || len(s.unreadStores(machine)) > 0 {
		return last, false
	}
	last = lastWrite(writes)
	failed := last.failed && last.via != BySend || last.undone()
	hadTime := interrupted > last.to+lingering && (last.undone() || s.now > last.to+recently)
	return last, failed && hadTime && last.machine == machine && last.from >= since
}

// ranOn tells that a machine has not tried again after its last attempt.
func (s *recordStory) ranOn(last write) {
	if last.undone() {
		s.undone(last.statement)
		s.latest().blame(inStore, last.machine)
	}
	s.fact(factKeptRunning, "%s kept running after its attempt at %s, and no later one was seen", last.machine, When(last.from))
}

func lastWrite(writes []write) write {
	return slices.MaxFunc(writes, func(a, b write) int { return cmp.Compare(a.from, b.from) })
}

// hasUsedKey reports whether a call has succeeded without an effect, because the endpoint knew its Idempotency-Key.
func (w write) hasUsedKey() bool { return w.via == ByCall && !w.done && w.status/100 == 2 }

// undone reports whether a rollback to a savepoint has undone an attempt that had succeeded.
func (w write) undone() bool { return !w.failed && w.statement != nil && w.statement.UndoneBy != nil }

// neighbours returns the other records of the topic of r that were sent nearest to it.
func (s *recordStory) neighbours(r Record) (near Records) {
	from := s.all
	if r.IsRequest() {
		from = s.check.Records
	}
	for _, x := range from {
		if x.Topic == r.Topic && x.Offset >= 0 && x.place() != r.place() && x.sent != nil && x.acked() {
			near = append(near, x)
		}
	}
	slices.SortStableFunc(near, func(a, b Record) int { return cmp.Compare((a.At - r.At).Abs(), (b.At - r.At).Abs()) })
	return near[:min(len(near), mostCompared)]
}

// unreadStores returns the volumes and databases of a machine in which it may have kept a record unseen.
func (s *recordStory) unreadStores(machine string) []string {
	if s.check.KeepsIn == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.check.KeepsIn(machine)), func(store string) bool {
		isFor := func(x *wiretap.Statement) bool { return ServiceOf(x.Server) == ServiceOf(store) }
		return slices.ContainsFunc(s.neighbours(s.check.record), func(x Record) bool {
			id, _ := foreignID(x, s.check.record)
			return slices.ContainsFunc(s.statementsWith(id), isFor)
		})
	})
}

// doubtRelease says what the run does not show about a record that a machine has released without its effect.
func (s *recordStory) doubtRelease(machine, release string) {
	otherwise := "or had dropped or skipped it"
	if stores := s.unreadStores(machine); len(stores) > 0 {
		otherwise = "had dropped or skipped it, or had kept it in " + phrase.List(stores, "or")
	}
	s.told.releaseDoubt = fmt.Sprintf("whether %s was still working on it at the %s, %s", machine, release, otherwise)
}

// firstEnd returns when a fault or a crash first ended the program of a machine since a time; forever if none did.
func (s *recordStory) firstEnd(machine string, from time.Duration) time.Duration {
	first, word := forever, wholeWord(machine)
	for _, f := range s.faults {
		if at := time.Duration(f.At); f.Own >= 0 && at >= from && catalog.Of(f.Action()).EndsProcess() && word.MatchString(f.Text+" "+f.Who) {
			first = min(first, at)
		}
	}
	for _, c := range s.check.Crashes {
		if c.Machine == machine && c.At >= from {
			first = min(first, c.At)
		}
	}
	return first
}
