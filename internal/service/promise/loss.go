package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// Loss says where a record was lost between the log and its effect. JSON has its values.
type Loss string

// The places, in the order of the way: the log, the position of a consumer, the work, and its output.
const (
	NotStored       Loss = "not-stored"
	AfterBrokerLoss Loss = "skipped-after-broker-loss"
	Skipped         Loss = "skipped"
	CommittedEarly  Loss = "committed-before-work"
	GivenUp         Loss = "given-up"
	LostInOutput    Loss = "lost-in-output"
	StillWaiting    Loss = "still-waiting"
)

// ofLoss has what a story finds out about a loss beside its place. The methods of Failure in why.go explain the fields.
type ofLoss struct {
	owes                    string
	stalled, newlyExplained bool
	mayBlameCode            bool // the process that consumed the record released it, and no fault cut its work short
	interruption            *Fault
	onlySend                *wiretap.Batch
}

// place returns where the record was lost, and the reason if the run establishes one.
func (s *recordStory) place() (Loss, reason) {
	t := &s.trail
	wrong := *cmp.Or(xslices.Find(s.lines, func(e *Event) bool { return e.Wrong }), &Event{})
	writes := s.writes(t.Record, t.ID)
	isReceived := t.Record.IsRequest() || s.next(0, received(t.Record)) != nil
	switch {
	case wrong.step == inLog && (!isReceived || s.gone):
		return NotStored, s.why
	case s.reuse.isKnown():
		return AfterBrokerLoss, s.reuse
	case t.Release == nil && wrong.Kind == EvNotRetried && !t.Kept:
		return LostInOutput, s.notRetried(writes, "")
	case t.Release == nil && (wrong.step == inLog || wrong.step == inStore || wrong.step == atOutput && !t.Kept):
		return LostInOutput, cmp.Or(s.why, s.marked)
	case t.skipped || s.jump.isKnown():
		return Skipped, s.jump
	case wrong.step == atRejection:
		return GivenUp, s.why
	case t.Release != nil:
		isOfDead := func(w write) bool { return !w.done && s.firstEnd(w.machine, w.from) < t.From } // the record has come again since
		return s.afterRelease(slices.DeleteFunc(writes, isOfDead))
	case len(writes) > 0 && (!isReceived || s.isOvertaken()):
		return LostInOutput, s.notRetried(writes, "")
	case isReceived && s.isOvertaken():
		return GivenUp, reason{}
	case wrong.step == atDelivery:
		return StillWaiting, s.why
	}
	return StillWaiting, s.waiting(writes)
}

// isOvertaken reports whether a consumer without a group has finished later records. No commit shows that it has left one behind.
func (s *recordStory) isOvertaken() bool { return s.group == "" && !s.check.missingToTheEnd() }

var (
	releaseVerbs = map[Medium]string{ByCommit: "committed past the record", ByAcknowledgement: "accepted the record", ByResponse: "answered the request"}
	earlyWords   = map[Medium]string{ByCommit: "committed before its work on the record was done",
		ByAcknowledgement: "accepted the record before its work on it was done", ByResponse: "answered the request before its work on it was durable"}
	releaseNouns = map[Medium]string{ByCommit: "commit", ByAcknowledgement: "acceptance", ByResponse: "response"}
)

// afterRelease classifies the loss of a record that was committed or acknowledged.
func (s *recordStory) afterRelease(writes []write) (Loss, reason) {
	t := &s.trail
	machine, verb := cmp.Or(t.Release.Machine, "the service"), releaseVerbs[t.Release.Via]
	s.interruption = s.findInterruption()
	if t.Record.isTransaction() {
		return LostInOutput, reason{}
	} else if len(writes) == 0 {
		return s.withoutAttempt(machine)
	}
	last := lastWrite(writes)
	movedOn := slices.ContainsFunc(s.lines, func(e Event) bool { return e.step == atOutput })
	hadTime := !s.isCutShort() && (t.Ended == 0 || last.to < t.Ended-lingering || movedOn)
	switch {
	case last.hasUsedKey():
		s.tell(last.from, Data{Kind: EvCall, Machine: last.machine, Status: last.status}, "%s called the endpoint, which recognized the key and did nothing", last.machine)
		return LostInOutput, reasonf(whyKeyReused, "the call at %s had the Idempotency-Key of an earlier call for other data, so the endpoint did not execute it", When(last.from))
	case s.should.Cause == noRewind:
		return LostInOutput, reasonf(whyNoRewind, "the output was in a transaction that was not committed, and %s %s in a later one, without reading it again", machine, verb)
	case last.via == ByStatement && t.Marked && (last.done || !last.statement.Writes): // a read finds the marker
		return GivenUp, s.marked
	case last.sending != nil && last.sending.acks == 0:
		return LostInOutput, reasonf(whyAcks0, "%s sent the output with acks=0, so its loss went unnoticed, and %s %s", last.machine, machine, verb)
	case t.Release.Early && (!hadTime || !last.failed):
		return CommittedEarly, s.releasedEarly(machine)
	case last.done: // what succeeded was not the missing effect, or something undid it
		return LostInOutput, s.reusedOutputOffset()
	case last.via == BySend && t.Release.Early:
		return LostInOutput, reasonf(whyCommitBeforeAck, "%s %s without waiting for the output's ack; %s and was not retried", machine, verb, s.attempt(writes))
	case last.via == BySend:
		return LostInOutput, s.notRetried(writes, machine+" "+verb)
	case !hadTime && last.to >= t.Release.At:
		return CommittedEarly, s.releasedEarly(machine)
	}
	return GivenUp, s.notRetried(writes, machine+" "+verb)
}

// notRetried returns the reason for a loss after a last attempt that failed. released says what followed, or is "". A read, or a write
// that changed nothing, was no such attempt: the service may have been right to go on.
func (s *recordStory) notRetried(writes []write, released string) reason {
	last, code := lastWrite(writes), whyAttemptDropped
	if x := last.statement; last.done || x != nil && !last.failed && !isRolledBack(x) {
		return reason{}
	} else if last.via == BySend {
		code = whySendDropped
	}
	if released != "" {
		released = ", but " + released + " anyway"
	}
	return reasonf(code, "%s and was not retried%s", s.attempt(writes), released)
}

// isRolledBack reports whether a statement changed data, and the database undid that.
func isRolledBack(x *wiretap.Statement) bool {
	return x.Writes && x.Changed != 0 && !x.Declined && (x.UndoneBy != nil || x.Txn != nil && x.Txn.Ended > 0 && !x.Txn.Committed)
}

// releasedEarly returns the reason for a loss after a release during the work.
func (s *recordStory) releasedEarly(machine string) reason {
	t := &s.trail
	text := machine + " " + earlyWords[t.Release.Via]
	if stop := s.interruption; stop != nil && time.Duration(stop.At) < t.Release.At {
		s.hit(t.Machine, time.Duration(stop.At), time.Duration(stop.At))
		text = "while shutting down, " + text
	} else if t.Ended > 0 && t.Machine == t.Release.Machine {
		text += ", and " + s.howEnded(t.Machine, t.Ended)
	} else if t.Ended > 0 {
		text += ", and " + t.Machine + " " + s.howEnded(t.Machine, t.Ended)
	}
	if s.w.Rerun == RerunProcessed {
		text += ". In a rerun without that fault, the record is processed"
	}
	if s.inFlight > 0 {
		text += fmt.Sprintf(". The %s also came too early for %s", releaseNouns[t.Release.Via], phrase.Count(s.inFlight, "other record"))
	}
	return reason{whyEarlyCommit, text}
}

// withoutAttempt classifies such a loss if no send, call or statement for the record was seen.
func (s *recordStory) withoutAttempt(machine string) (Loss, reason) {
	t := &s.trail
	unseen := machine + " " + releaseVerbs[t.Release.Via] + " without attempting its side effect"
	if s.check.Output != "" || s.check.lacksPart() {
		unseen = machine + " " + releaseVerbs[t.Release.Via] + " without sending the missing output"
	}
	marker := xslices.Find(s.check.Transactions, func(x **wiretap.Statement) bool {
		return names(*x, t.ID) && s.firstEnd((*x).Machine, (*x).Sent) < min((*x).Sent+recently, t.From)
	})
	switch {
	case marker != nil && !t.Release.Early:
		x := *marker
		s.tell(x.Sent, s.statementData(EvStatement, x), "%s committed a database transaction that set (%s)", x.Machine, strings.Join(s.values(x.Args, t.ID), ", "))
		s.told.releaseDoubt = ""
		return GivenUp, s.markedBy(x)
	case t.Release.Early:
		return CommittedEarly, s.releasedEarly(machine)
	case t.Ended > 0 && t.Ended < t.Release.At+lingering && s.w.Rerun != RerunLost: // the record may have been in flight, or dropped
		return CommittedEarly, reason{}
	case t.Ended == 0 && s.check.missingToTheEnd() && s.lastEffect(machine) < t.From+longIdle && s.gotFresh():
		s.stalled = true
		why := reasonf(whyCommitThenStall, "%s; it is still running, but processed no later record of the partition either", unseen)
		return CommittedEarly, s.afterTrouble(machine, s.lastEffect(machine), why)
	}
	if age := t.From - t.Record.At; age > Heartbeats && t.Record.At > 0 { // a service may skip old records
		s.fact(factOld, "the record was %v old at its delivery", age.Round(time.Second))
	}
	if s.check.Output == "" && s.check.Untimed && len(s.unreadStores(machine)) > 0 { // Trial does not see its attempts
		return GivenUp, reason{}
	} else if t.Machine == "" { // a load command does not say which instance answered, and that one may have been killed
		return GivenUp, reason{}
	}
	if s.w.Rerun == RerunLost {
		return GivenUp, reasonf(whyNoOutput, "%s. That also happens in a rerun in which it keeps running", unseen)
	}
	return GivenUp, reasonf(whyNoOutput, "%s, and kept running", unseen)
}

// effectNoun names what a record should have led to.
func (s *recordStory) effectNoun() string {
	if s.check.Output != "" {
		return "output"
	}
	return "side effect"
}

// gotFresh reports whether the record or a later one of its partition was delivered without a delay. A service that skips old records
// would have finished that one.
func (s *recordStory) gotFresh() bool {
	r := s.trail.Record
	return slices.ContainsFunc(s.all, func(x Record) bool {
		if x.Topic != r.Topic || x.Partition != r.Partition || x.Offset < r.Offset {
			return false
		}
		got := s.last(forever, received(x))
		return got != nil && got.At < x.sent.at+time.Second
	})
}

// howEnded says how the process of a machine ended at a time.
func (s *recordStory) howEnded(machine string, at time.Duration) string {
	if slices.ContainsFunc(s.check.Crashes, func(c Crash) bool { return c.Machine == machine && c.At == at }) {
		return "exited"
	} else if s.isStop(at) {
		return "was told to shut down"
	}
	return "was killed"
}

var attemptNouns = map[Medium]string{BySend: "send", ByCall: "call", ByStatement: "statement", 0: "effect"}

// attempt describes the last one of some attempts to give a record its effect.
func (s *recordStory) attempt(writes []write) string {
	last := lastWrite(writes)
	noun, to := attemptNouns[last.via], ""
	if last.via == BySend {
		to = " to " + last.topic
	}
	subject := "the " + noun + to
	if n := xslices.Count(writes, func(w write) bool { return w.via == last.via && w.topic == last.topic }); n > 1 {
		subject = "the last of " + phrase.Count(n, noun) + to
	}
	return subject + " at " + When(last.from) + " " + s.resultOf(last)
}

// resultOf returns the end of a sentence whose subject is an attempt.
func (s *recordStory) resultOf(w write) string {
	const longestError = 100
	switch {
	case w.sending != nil:
		return w.sending.result()
	case w.done:
		return "succeeded"
	case w.statement != nil && w.statement.Err != "":
		return "failed (" + s.shorten(w.statement.Err, longestError) + ")"
	case w.status != 0:
		return fmt.Sprint("got HTTP ", w.status)
	case w.failed:
		return "got no response"
	case w.statement != nil && isRolledBack(w.statement):
		return "was rolled back"
	}
	return "left no committed change"
}

// lastEffect returns the time of the last effect that is known to be of a machine, or 0.
func (s *recordStory) lastEffect(machine string) (last time.Duration) {
	for _, x := range s.effects {
		if x.Machine == machine {
			last = max(last, x.At)
		}
	}
	return last
}

func (m *sending) result() string {
	switch broker := cmp.Or(m.broker, "the broker"); {
	case m.err != "":
		return "got " + m.err + " from " + broker
	case m.acks == 0:
		return "asked for no response (acks=0)"
	case m.outcome != history.OK:
		return "got no response from " + broker
	case m.txn != nil && !(Record{sent: m}).acked():
		return "was in " + unfinished(m.txn)
	}
	return "was acknowledged"
}

// decidedAt returns the time after which nothing could save a released record.
func (s *recordStory) decidedAt() time.Duration {
	t := &s.trail
	at := max(t.Release.At, t.Tried)
	if t.Ended < at+lingering {
		at = max(at, t.Ended)
	}
	for _, e := range s.lines {
		if e.Wrong {
			at = max(at, e.At)
		}
	}
	return at
}
