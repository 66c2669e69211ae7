package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/internal/phrase"
	"trial/internal/wire"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// The frames cannot show why a process hangs. They show the step that it owes, the last error that it got, and what it still asks for.

// waiting says which step a record waits for, and what the machine that owes it has last done.
func (s *recordStory) waiting(writes []write) reason {
	r, machine := s.trail.Record, s.trail.Machine
	partition := fmt.Sprintf("partition %s-%d", r.Topic, r.Partition)
	owner, got := s.owner(forever), s.last(forever, received(r))
	isNewOwner := owner != nil && (got == nil || owner.At > got.At && (owner.Machine != got.Machine || s.firstEnd(got.Machine, got.At) < owner.At))
	if isNewOwner {
		machine = owner.Machine
	}
	s.owes = machine
	crashes := xslices.Filter(s.check.Crashes, func(c Crash) bool { return c.Machine == machine && c.At >= r.At })
	switch n := len(crashes); {
	case machine == "" && s.next(0, func(e *ClientEvent) bool { return e.Kind == history.Positioned }) == nil:
		return reasonf(whyNoConsumer, "no consumer was assigned %s or fetched from it", partition)
	case machine == "":
		return reason{}
	case n > 1 && crashes[n-1].At > s.now-longestAttempt, n == 1 && !isNewOwner && got != nil && crashes[0].At >= got.At:
		s.lines = append(s.lines, lastError(s.w.Tap, machine, crashes[n-1].At-recently)...)
		s.exited(crashes[n-1])
		return endsByItself(crashes)
	case !s.running(machine):
		return reasonf(whyDown, "%s was the last owner of %s, and is not running", machine, partition)
	}
	why := reasonf(whyStalled, "%s fetched the record, but Trial saw no attempt to process it", machine)
	switch {
	case isNewOwner:
		if got != nil { // otherwise unread has told it
			s.assigned(owner)
		}
		why = reasonf(whyNotFetching, "%s was assigned %s at %s, but never fetched the record", machine, partition, When(owner.At))
	case len(writes) > 0 && lastWrite(writes).from > s.now-longIdle:
		why = reasonf(whyRetrying, "%s is still retrying: %s", machine, s.attempt(writes))
	case len(writes) > 0: // a library may fail further attempts without a request
		why.text = machine + " stalled on the record: " + s.attempt(writes)
	}
	if m := s.lastSend(machine); len(writes) == 0 && m != nil && m.acks != 0 && !(Record{sent: m}).acked() {
		why.text += "; its last send, for another record at " + When(m.at) + ", " + m.result()
	}
	since := r.At // each start has harmless errors
	if len(s.faults) > 0 {
		since = min(since, max(time.Duration(s.faults[0].At), min(r.At, s.lastProgress(machine))-recently))
	}
	s.hit(machine, since, r.At)
	why.text += "; " + activity(s.w.Tap, machine, s.now)
	if why.code == whyRetrying {
		s.firstTrouble(machine, since)
		return why
	}
	return s.afterTrouble(machine, since, why)
}

// afterTrouble begins the reason for a stall with what has preceded it.
func (s *recordStory) afterTrouble(machine string, since time.Duration, why reason) reason {
	first, threadExited := s.firstTrouble(machine, since)
	if first != "" {
		why.text = first + ". " + why.text
	}
	if threadExited {
		why.code = whyThreadExited
	}
	// An error that precedes a stall is often only a consequence of the bug, so it is printed as a fact.
	s.onlySymptom = !threadExited && why.code != whyNotFetching
	return why
}

// firstTrouble tells the last error response and the last error message of a stalled machine since a time. If it has made no progress
// after them, it returns a sentence about that, and otherwise "".
func (s *recordStory) firstTrouble(machine string, since time.Duration) (text string, threadExited bool) {
	var steps []string
	progress := s.lastProgress(machine)
	for _, e := range lastError(s.w.Tap, machine, since) {
		for key, at := range s.w.Tap.UseOf(machine).Latest { // unordered: one key has the name
			e.Proves = e.Proves || key.Name() == e.API && at <= e.At && progress <= e.At // it never got over that error
		}
		e.detail = true
		if s.lines = append(s.lines, e); e.Proves {
			steps = append(steps, fmt.Sprintf("it got %s for %s", e.Error, e.API))
		}
	}
	exited := s.lastWords(machine, since)
	if threadExited = exited >= progress && exited > 0; threadExited {
		steps = append(steps, "one of its threads printed an error and exited")
	}
	if len(steps) == 0 {
		return "", false
	}
	return machine + " made no progress after " + strings.Join(steps, ", and "), threadExited
}

// lastWords tells the last error message of a machine since a time. It prefers the last line of a thread that has exited, and then
// returns the time of that exit. Otherwise it returns 0.
func (s *recordStory) lastWords(machine string, since time.Duration) (exited time.Duration) {
	if s.check.Printed == nil {
		return 0
	}
	var last *alike
	for i, l := range s.check.Printed(machine) {
		if l.At < since || !isMessage(l.Text) || !trouble.MatchString(l.Text) {
			continue
		}
		if s.check.ThreadExit != nil && s.check.ThreadExit(machine, l.At) > 0 {
			last, exited = &alike{Printed: l, index: i, times: 1}, s.check.ThreadExit(machine, l.At)
		} else if exited == 0 {
			last = &alike{Printed: l, index: i, times: 1}
		}
	}
	if last != nil {
		s.quote(machine, last)
		s.latest().Proves = true
	}
	if exited > 0 {
		s.tell(exited, EvThreadEnd.by(machine), "the thread that printed this exited, and %s kept running", machine)
		s.latest().Proves = true
	}
	return exited
}

// lastSend returns the last attempt of a machine to send any record, or nil.
func (s *recordStory) lastSend(machine string) (last *sending) {
	for _, x := range s.all {
		if x.sent.producer == machine && (last == nil || x.sent.at >= last.at) {
			last = x.sent
		}
	}
	return last
}

// chores are the requests that tell nothing about the work of a client.
var chores = []kmsg.Key{kmsg.ApiVersions, kmsg.SASLHandshake, kmsg.SASLAuthenticate, kmsg.GetTelemetrySubscriptions, kmsg.PushTelemetry}

// activity says which requests a machine still sends, and which others it has sent last.
func activity(tap *wiretap.Tap, machine string, now time.Duration) string {
	const mostEnded = 3
	latest := tap.UseOf(machine).Latest
	var lasting, ended []kmsg.Key
	for key := range kmsg.Key(kmsg.MaxKey + 1) {
		switch at := latest[key]; {
		case at == 0 || slices.Contains(chores, key):
		case at > now-longIdle:
			lasting = append(lasting, key)
		case key != kmsg.Metadata: // a timer asks for it every few minutes
			ended = append(ended, key)
		}
	}
	text := "the process sends no requests now"
	if len(lasting) > 0 {
		text = "the process still sends " + phrase.List(xslices.Map(lasting, kmsg.Key.Name), "and")
	}
	if len(ended) == 0 {
		return text
	}
	slices.SortStableFunc(ended, func(a, b kmsg.Key) int { return cmp.Compare(latest[a], latest[b]) })
	last := xslices.Map(ended[max(len(ended)-mostEnded, 0):], func(key kmsg.Key) string { return key.Name() + " at " + When(latest[key]) })
	return text + ", and sent its last " + phrase.List(last, "and")
}

// lastError tells the last error that a machine has got from a broker, unless that was before a time.
func lastError(tap *wiretap.Tap, machine string, since time.Duration) (told []Event) {
	for _, e := range slices.Concat(tap.Errors(), tap.HeartbeatErrors()) {
		at := e.Times[len(e.Times)-1]
		if e.Machine == machine && at >= since && e.Code != kerr.MemberIDRequired.Code { // each first join gets that one
			since, told = at, []Event{{At: at, Data: errorData(e, 0), Text: fmt.Sprintf("%s got its last error from a broker: %s for %s", machine, wire.ErrorName(e.Code), e.API)}}
		}
	}
	return told
}

// TellSilence adds what the frames show of a replica that has left its group.
func (f *Failure) TellSilence(tap *wiretap.Tap, now time.Duration) {
	use := tap.UseOf(f.Replica)
	events, code, did := ignoredHeartbeats(tap, f.Replica), whyNoRejoin, "never asked to rejoin its group"
	if len(events) == 0 {
		events = lastError(tap, f.Replica, use.Member)
	}
	if max(use.Latest[kmsg.JoinGroup], use.Latest[kmsg.ConsumerGroupHeartbeat], use.Latest[kmsg.StreamsGroupHeartbeat], use.Latest[kmsg.ShareGroupHeartbeat]) > use.Member {
		code, did = whyRejoinFails, "asked to rejoin its group, but no coordinator accepted it"
	}
	for i := range events {
		events[i].Proves = true
	}
	f.Add(events...)
	f.because(reasonf(code, "%s %s; %s", f.Replica, did, activity(tap, f.Replica, now)))
}
