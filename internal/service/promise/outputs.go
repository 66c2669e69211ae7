package promise

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xkerr"
	"trial/internal/xslices"
)

// written tells the attempts to write the output of a record, which a reader has not got. It returns true if the brokers
// have lost the output.
func (s *recordStory) written(r Record) bool {
	id := s.check.record.ID()
	if others := s.forwarded(r, id); len(others) > 0 {
		s.sent(others[len(others)-1])
	}
	s.siblings(r, id)
	attempts := s.outputs(id)
	if len(attempts) == 0 {
		s.unwritten()
		return false
	}
	last := attempts[len(attempts)-1]
	s.attempts(attempts)
	if last.acked() && last.sent.batch != nil && last.sent.batch.Reused() {
		who := last.sent.producer
		s.act(atOutput, who, last.sent.answered, EvReusedSequence.by(who).record(last), "%s had already used this batch's sequence number", who)
		s.because(whyReusedSequence, "%s's client library gave two batches the same sequence number. A broker acknowledges both batches, and stores only the first", who)
		s.should = evident(reusedSequence, "")
		return true
	}
	if !last.acked() {
		s.unacknowledged(last, r.At)
	}
	group, events := s.group, s.events
	defer func() { s.group, s.events = group, events }()
	s.about(last)
	return last.acked() && s.lostByBrokers(last)
}

// attempts tells the first and the last attempt to send an output.
func (s *recordStory) attempts(all Records) {
	last := len(all) - 1
	s.sent(all[0])
	if last > 1 {
		s.tell(all[1].sent.at, repeats(last-1, EvProduced), "%s followed, until %s", phrase.Count(last-1, "more attempt"), When(all[last-1].sent.at))
	}
	s.sent(all[last])
}

// unwritten tells that no output was sent, and whether the other outputs of the machine were held up when it got the record.
func (s *recordStory) unwritten() {
	if s.check.Output == "" {
		return
	}
	what := "a record with its id"
	if s.check.lacksPart() {
		what = "the missing output"
	}
	if s.focus != nil && len(s.focus.marks) > 0 {
		what += " and " + phrase.List(xslices.Union(s.focus.marks), "and")
	}
	s.fact(factNoOutput, "the service never sent %s to %s", what, s.check.Output)
	w := s.work
	for _, x := range s.all {
		if m := x.sent; x.Topic == s.check.Output && m.producer == w.machine && m.outcome != history.OK && m.at <= min(w.to, w.from+recently) && m.end() >= w.from && m.acks != 0 {
			s.sent(x)
			s.latest().Text += ". That was the output of another record"
			s.during(m.broker, m.at, m.at)
			return
		}
	}
}

// unacknowledged tells what has followed the last attempt to send an output. The input has been there since a time.
func (s *recordStory) unacknowledged(last Record, since time.Duration) {
	m := last.sent
	if m.broker != "" {
		s.hit(m.broker, since-recently, m.at+time.Second)
	}
	if m.txn != nil {
		if coordinator, _, _ := strings.Cut(m.txn.Coordinator, ":"); coordinator != "" && (m.txn.State == wiretap.TxnOpen || m.txn.State == wiretap.TxnEnding) {
			s.during(coordinator, m.at, max(m.at, m.txn.Asked))
		}
		return
	} else if m.acks == 0 {
		s.blameSetting(m.producer, WeakAcks)
		return
	} else if s.w.Rerun == RerunProcessed { // it had not given the output up
		return
	}
	ended, repeated := s.firstEnd(m.producer, m.at), len(s.outputs(s.check.record.ID())) > 1
	i := slices.IndexFunc(s.all, func(x Record) bool {
		return x.Topic == last.Topic && x.Partition == last.Partition && x.sent.producer == m.producer && x.acked() && m.end() <= x.sent.at && x.sent.at < ended
	})
	if i >= 0 {
		s.act(atOutput, m.producer, s.all[i].sent.at, EvNotRetried.by(m.producer).record(s.all[i]), "%s moved on to %s without resending that output", m.producer, s.all[i].place())
	} else if ended == forever && m.end() != forever && (!repeated || m.end()+recently < s.now) { // or else it may still be trying
		s.act(atOutput, m.producer, m.end(), EvNotRetried.by(m.producer), "%s kept running, and never sent that output again", m.producer)
	} else {
		return
	}
	isRetriable := m.batch == nil || m.batch.Code == 0 || xkerr.TypedErrorForCode(m.batch.Code).Retriable
	if isRetriable && (m.outcome != history.Fail || repeated) { // no timeout helps against an error that is not retried
		s.blameSetting(m.producer, DeliveryTimeout)
	}
}

// aborted reports whether a process has sent the output of a delivery in a transaction that it has not committed, and has then
// committed the offset in another transaction. The process has run until end. It tells the abort, if the process sent one.
func (s *recordStory) aborted(id string, got, commit *ClientEvent, end time.Duration) bool {
	attempts := s.outputs(id)
	if len(attempts) == 0 || commit.Txn == nil || commit.At > end {
		return false
	}
	m := attempts[len(attempts)-1].sent
	if !m.txn.Uncommitted() || m.txn == commit.Txn || m.producer != commit.Machine || m.at < got.At || m.at > commit.At {
		return false
	}
	if m.txn.State == wiretap.TxnAborted {
		s.tell(m.txn.Ended, EvTxnEnd.by(m.producer).within(m.txn), "%s aborted the transaction of that output", m.producer)
	}
	return true
}

// txnCommit tells the commit of the transaction of an output that a reader has got. It reports whether another machine had the
// partition of the input by then.
func (s *recordStory) txnCommit(output Record) (late bool) {
	m := output.sent
	if m.txn == nil || m.txn.Asked == 0 {
		return false
	}
	at, text := m.txn.Ended, m.producer+" committed the transaction of "+output.place()
	if m.txn.State != wiretap.TxnCommitted {
		at, text = m.txn.Asked, m.producer+" asked to commit the transaction of "+output.place()+", and did not learn the result"
	}
	now, d := s.owner(m.txn.Asked), EvTxnEnd.by(m.producer).record(output).within(m.txn)
	if !s.owned(m.producer, m.at) || now.Machine == m.producer || now.shared {
		s.tell(at, d, "%s", text)
		return false
	}
	s.assigned(now)
	s.act("", m.producer, at, d, "%s", text)
	s.because(whyZombieCommit, "%s committed its transaction although group %s had given the partition to %s at %s", m.producer, s.group, now.Machine, When(now.At))
	return true
}

// Call is a request of a service to Trial's endpoint.
type Call struct {
	At      time.Duration
	Machine string
	Status  int    // 0 if it got no response
	Key     string // its Idempotency-Key
	Effect  bool
	Content string // see Effect.Content
}

func (s *recordStory) callsFor(id string) []Call {
	if s.check.Calls == nil {
		return nil
	}
	return xslices.Filter(s.check.Calls(id), func(c Call) bool { return !s.check.isEarlier(id, c.Content) })
}

// calls tells how the endpoint has treated the calls for the record.
func (s *recordStory) calls(r Record) {
	all := s.callsFor(r.ID())
	effects, failed := xslices.Filter(all, func(c Call) bool { return c.Effect }), xslices.Filter(all, func(c Call) bool { return c.Status/100 != 2 })
	switch repeated := len(effects) > 1 && s.check.symptom == Repeated; {
	case repeated && effects[0].Key == "" && effects[1].Key == "" && !s.should.settled:
		s.should = advise(notIdempotent, effects[1].Machine, "send the same Idempotency-Key with every call for a record; the calls for %s had none", r.place())
	case repeated && effects[0].Key != effects[1].Key:
		s.should = advise(changingKey, effects[1].Machine, "send the same Idempotency-Key with every call for a record; the calls for %s had different keys", r.place())
	}
	if last := len(failed) - 1; last >= 0 {
		s.failedCall(failed[0])
		if last > 1 {
			s.tell(failed[1].At, repeats(last-1, EvCall), "%s failed, until %s", phrase.Count(last-1, "more call"), When(failed[last-1].At))
		}
		s.failedCall(failed[last])
	}
	switch {
	case s.check.Calls == nil || !s.check.missing() || len(effects) > 0 || s.check.lacksPart():
	case len(all) == 0:
		s.fact(factNoCall, "the endpoint got no call for it")
	default:
		s.fact(factNoLaterCall, "the endpoint got no call for it after %s", When(all[len(all)-1].At))
	}
}

func (s *recordStory) failedCall(c Call) {
	d := Data{Kind: EvCall, Machine: c.Machine, Status: c.Status, Executed: c.Effect, Outcome: noResponse}
	result := "no response"
	if c.Status != 0 {
		result, d.Outcome = fmt.Sprint("HTTP ", c.Status), rejected
	}
	if c.Effect {
		result += ", although the call was executed"
	}
	s.tell(c.At, d, "%s called the endpoint and got %s", c.Machine, result)
}
