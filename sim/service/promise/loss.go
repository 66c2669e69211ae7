package promise

import (
	"cmp"
	"fmt"
	"slices"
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

var lossWords = map[Loss]string{NotStored: "not stored", AfterBrokerLoss: "skipped after a loss in the brokers", Skipped: "skipped by a position",
	CommittedEarly: "committed before its work",
	GivenUp:        "given up", LostInOutput: "lost in the output", StillWaiting: "still waiting"}

// ofLoss has what a story finds out about a loss beside its place. The methods of Failure in why.go explain the fields.
type ofLoss struct {
	owes                    string
	stalled, newlyExplained bool
	onlySend                *wiretap.Batch
}

// unknownCause stands where a run shows no reason.
const unknownCause = "the run does not show the cause"

// place returns where the record was lost, and a sentence with the reason.
func (s *recordStory) place() (Loss, string) {
	t := &s.trail
	wrong := *cmp.Or(xslices.Find(s.lines, func(e *Event) bool { return e.Wrong }), &Event{})
	writes := s.writes(t.Record, t.ID)
	isReceived := t.Record.IsRequest() || s.next(0, received(t.Record)) != nil
	switch {
	case wrong.step == inLog && (!isReceived || s.gone):
		return NotStored, cmp.Or(s.why, wrong.Text)
	case s.reuse != "":
		return AfterBrokerLoss, s.reuse
	case t.Release == nil && (wrong.step == inLog || wrong.step == inStore || wrong.step == atOutput && !t.Kept):
		return LostInOutput, cmp.Or(s.why, wrong.Text)
	case t.skipped || s.jump != "":
		return Skipped, cmp.Or(s.jump, wrong.Text)
	case wrong.step == atRejection:
		return GivenUp, wrong.Text
	case t.Release != nil:
		isOfDead := func(w write) bool { return !w.done && s.firstEnd(w.machine, w.from) < t.From } // the record has come again since
		return s.afterRelease(slices.DeleteFunc(writes, isOfDead))
	case len(writes) > 0 && (!isReceived || s.isOvertaken()):
		return LostInOutput, s.attempt(writes) + ", and no later attempt was seen"
	case isReceived && s.isOvertaken():
		return GivenUp, fmt.Sprintf("%s received it and went on with later records, and no attempt for it was seen; %s", t.Machine, unknownCause)
	case wrong.step == atDelivery:
		return StillWaiting, wrong.Text
	}
	return StillWaiting, s.waiting(writes)
}

// isOvertaken reports whether a consumer without a group has finished later records. No commit shows that it has left one behind.
func (s *recordStory) isOvertaken() bool { return s.group == "" && !s.check.missingToTheEnd() }

var releaseVerbs = map[Medium]string{ByCommit: "committed an offset past it", ByAcknowledgement: "accepted it", ByResponse: "answered its request"}

// afterRelease classifies the loss of a record that was committed or acknowledged.
func (s *recordStory) afterRelease(writes []write) (Loss, string) {
	t := &s.trail
	machine := cmp.Or(t.Release.Machine, "the service")
	released := fmt.Sprintf("%s %s at %s", machine, releaseVerbs[t.Release.Via], When(t.Release.At)) + s.occasion(writes)
	if t.Record.isTransaction() {
		return LostInOutput, "its SQL was committed, and has not led to the effect; " + unknownCause
	} else if len(writes) == 0 {
		return s.withoutAttempt(machine, released)
	}
	last := lastWrite(writes)
	hadTime := t.Ended == 0 || last.to < t.Ended-lingering || slices.ContainsFunc(s.lines, func(e Event) bool { return e.step == atOutput })
	switch {
	case last.hasUsedKey():
		return LostInOutput, "its call at " + When(last.from) + " had the Idempotency-Key of an earlier call for other data, so the endpoint did not execute it"
	case s.should.Cause == noRewind:
		return LostInOutput, "its output was in a transaction that was not committed, and " + released + " in a later one, without reading it again"
	case last.done && last.via == ByStatement && t.Marked:
		return GivenUp, "a statement stored or passed it before it had its effect, and nothing gave it that effect afterwards"
	case last.sending != nil && last.sending.acks == 0:
		return LostInOutput, s.attempt(writes) + ", so its loss went unnoticed, and " + released
	case t.Release.Early && (!hadTime || !last.failed):
		return CommittedEarly, released + " while its work still went on" + s.interruption()
	case last.done:
		return LostInOutput, s.attempt(writes) + " and " + released + ", but the effect is missing; " + unknownCause
	case last.via == BySend && t.Release.Early:
		return LostInOutput, released + " without waiting for the result of its output; " + s.attempt(writes) + ", and was not repeated"
	case last.via == BySend:
		return LostInOutput, s.attempt(writes) + "; it was not repeated, and yet " + released
	case !hadTime && last.to >= t.Release.At:
		return CommittedEarly, released + "; " + s.attempt(writes) + s.interruption()
	}
	return GivenUp, s.attempt(writes) + "; it was not repeated, and yet " + released
}

// occasion names what has directly preceded the release, or returns "".
func (s *recordStory) occasion(writes []write) string {
	r, at := s.trail.Record, s.trail.Release.At
	owner := s.owner(at)
	for _, e := range s.w.events {
		if e.kind == rebalanced && e.group == s.group && at-Heartbeats < e.at && e.at <= at && owner != nil && owner.At < e.at {
			return " (in a rebalance)"
		}
	}
	before := xslices.Filter(writes, func(w write) bool { return w.from <= at })
	isRetried := len(before) < len(writes) || s.next(at, received(r)) != nil
	if len(before) > 0 && isRetried && lastWrite(before).failed {
		return " (" + s.attempt(before) + ", and a retry was still to come)"
	}
	later := xslices.Filter(s.records, func(x Record) bool {
		return x.Topic == r.Topic && x.Partition == r.Partition && x.Offset > r.Offset
	})
	if done := s.lastDone(later, at); done != "" && s.trail.Release.Early && !s.check.Untimed {
		return " (when the later record " + done + " was finished)"
	}
	return ""
}

// withoutAttempt classifies such a loss if no send, call or statement for the record was seen.
func (s *recordStory) withoutAttempt(machine, released string) (Loss, string) {
	t := &s.trail
	unseen := released + ", and no attempt to give it its effect was seen"
	switch {
	case t.Release.Early:
		return CommittedEarly, released + ", before its work was finished" + s.interruption()
	case t.Ended > 0 && t.Ended < t.Release.At+lingering:
		return CommittedEarly, unseen + s.interruption() + "; the run does not show whether it was still in work or had been dropped"
	case t.Ended == 0 && s.check.missingToTheEnd() && s.lastEffect(machine) < t.From+longIdle && s.gotFresh():
		s.stalled = true
		return CommittedEarly, unseen + "; " + machine + " still runs, but the later records of the partition have no effect either"
	}
	return GivenUp, unseen + ", although " + machine + " kept running" + s.meanwhile()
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

// meanwhile returns a clause about a revocation during the work on the record, or about its late delivery, or "".
func (s *recordStory) meanwhile() string {
	t := &s.trail
	if e := s.revocation(t.Machine, t.From, t.Release.At+time.Second); e != nil {
		return "; the partition was revoked from it at " + When(e.At)
	}
	if age := t.From - t.Record.At; age > Heartbeats && t.Record.At > 0 {
		return fmt.Sprintf("; the record was %v old at its delivery", age.Round(time.Second))
	}
	return ""
}

// interruption returns the end of a sentence about the end of the program that had the record, or "".
func (s *recordStory) interruption() string {
	t := &s.trail
	if t.Ended == 0 {
		return s.meanwhile()
	}
	how := "a fault ended its process"
	if slices.ContainsFunc(s.check.Crashes, func(c Crash) bool { return c.Machine == t.Machine && c.At == t.Ended }) {
		how = "its process ended by itself"
	} else if s.isStop(t.Ended) {
		how = "its process got the signal to stop"
	}
	return ", and " + how + " at " + When(t.Ended)
}

var attemptNouns = map[Medium]string{BySend: "send", ByCall: "call", ByStatement: "statement", 0: "effect"}

// attempt describes the last one of some attempts to give a record its effect.
func (s *recordStory) attempt(writes []write) string {
	last := lastWrite(writes)
	subject := "its " + attemptNouns[last.via]
	if n := xslices.Count(writes, func(w write) bool { return w.via == last.via }); n > 1 {
		subject = "the last of its " + phrase.Count(n, attemptNouns[last.via])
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
		return fmt.Sprint("got the status ", w.status)
	case w.failed:
		return "got no response"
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
