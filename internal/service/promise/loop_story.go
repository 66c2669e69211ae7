package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/phrase"
	"trial/internal/wire"
	"trial/internal/xslices"
)

// explain returns the failure for a loop, with the events of its last complete lap.
func (l Loops) explain(loop series) *Failure {
	laps, last := loop.all(), loop.latest()
	previous, poison := laps[len(laps)-2], l.poison(loop)
	record := poison.Record
	s := &recordStory{w: l.Witness, check: &l.Surroundings, group: loop.group, trail: Trail{Record: record}}
	for _, x := range []lap{previous, last} {
		s.tell(x.at, EvConsumed.by(x.machine).record(record).group(loop.group).again(true), "%s fetched %s again", x.machine, record.place())
	}
	kind, who := NoEndlessRedelivery, previous.machine
	refused, aborted := l.failedSends(loop)
	evicted, exit := lastIndex(laps, l.followsEviction), l.lastExit([]string{who}, previous.at, last.at)
	switch {
	case xslices.Count(laps, l.followsEviction) > mostEvictions:
		kind, who = NoEndlessRebalancing, laps[evicted].after.machine
		s.evictedInLoop(laps[evicted].after)
	case exit != nil:
		s.exited(*exit)
		s.because(whyExits, "%s exits before it commits the record: %s", who, exit.Why)
	case refused != nil:
		name := wire.ErrorName(refused.Code)
		s.tell(refused.Sent, EvProduced.by(who).in(refused.Topic, refused.Number).outcome(rejected).failing(name), "%s sent to %s-%d, and got %s", who, refused.Topic, refused.Number, name)
		s.because(whySendRefused, "the broker refuses %s's output to %s with %s, and %s then reads the record again", who, refused.Topic, name, who)
	case aborted != nil:
		s.tell(aborted.Txn.Ended, Data{Kind: EvTxnEnd, Machine: who, Transaction: txnAborted}, "%s aborted its transaction", who)
		s.because(whyAborts, "%s aborts its transaction each time, and then reads the record again", who)
	default:
		s.because(whyRewound, "%s seeks back to the record each time", who)
	}
	if poison.isLarge() {
		s.told.Facts = append(s.told.Facts, fmt.Sprintf("%s has %d bytes; a producer fails an output above its own size limit (max.request.size) with MESSAGE_TOO_LARGE, "+
			"without sending it", record.place(), poison.size))
	}
	if repeated := l.Witness.RepeatedError([]string{who}, laps[0].at); repeated != "" && refused == nil {
		s.told.Facts = append(s.told.Facts, repeated)
	}
	s.lastWords(who, previous.at)
	f := s.failureOf(who, Looping, l.Name(kind), fmt.Sprintf("%s was redelivered %s in %v without a fault, a commit or a new result",
		record.spelledOut(), phrase.Count(len(laps), "time"), (last.at-laps[0].at).Round(time.Millisecond)))
	f.Record, f.Subject = record, record.Topic
	f.trail = Trail{Record: record, Machine: who, From: previous.at, To: last.at, Kept: true}
	if f.Advice.Text = "limit the retries, and then send the record to a dead-letter topic"; kind == NoEndlessRebalancing {
		f.Advice.Text = "finish each batch within that timeout: lower max.poll.records, or raise the timeout"
	}
	return f
}

// poison returns the suspect of the last complete lap. An aborted transaction rewinds all its partitions, so a large record in another
// one comes first.
func (l Loops) poison(loop series) *suspect {
	previous := loop.all()[len(loop.all())-2]
	for _, s := range l.Witness.rereads.series() {
		for _, x := range lapsAfter(s.all(), previous.at-time.Second) {
			if x.machine == previous.machine && x.suspect.isLarge() {
				return x.suspect
			}
		}
	}
	return previous.suspect
}

// evictedInLoop tells an eviction, and names the timeout behind it.
func (s *recordStory) evictedInLoop(e eviction) {
	use, at := s.w.Tap.UseOf(e.machine), e.to
	why := "left"
	if e.to < e.from+use.Rebalance {
		why = "expired"
	}
	if i := slices.IndexFunc(s.w.events, func(b brokerEvent) bool {
		return b.kind == removed && b.member == e.member && b.at >= e.from && b.at <= e.to
	}); i >= 0 {
		why, at = s.w.events[i].why, s.w.events[i].at // other engines don't report it
	}
	s.tell(at, EvRemoved.by(e.machine).group(s.group).outcome(why), "%s was evicted from group %s", e.machine, s.group)
	s.because(whyEvicted, "group %s evicts each member before it commits, because %s", s.group, evictionCause(why, use))
}
