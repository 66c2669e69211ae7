package scripted

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
)

// startPoll starts a call of Poll.
func (l *groupProgram) startPoll(p *Polled, timeout clock.Duration) {
	l.polls = slices.DeleteFunc(l.polls, func(o *Polled) bool { return o == p })
	if p.Done { // see wakeUp
		return
	}
	if l.ending || l.g.err != nil {
		l.g.pollNothing(p, timeout)
		return
	}
	l.endPoll()
	if l.expired && !l.closing {
		l.restart(l.open)
	}
	l.poll, l.pollEnd = p, l.h.Now().Add(timeout)
	l.h.StopTimer(&l.busyTimer)
	l.h.SetTimer(&l.pollTimer, l.pollEnd)
	l.attendGroup()
	l.autoCommit()
	l.continueRevocation()
	l.awaitRecords()
}

// attends reports whether the consumer may join its group and take new partitions now.
func (l *groupProgram) attends() bool { return !l.g.joinsInPoll || l.poll != nil }

// attendGroup does what has waited for a poll.
func (l *groupProgram) attendGroup() {
	if !l.attends() || l.g.alone {
		return
	}
	l.tellAssignments()
	l.tellLost()
	if !l.joined {
		l.joined = true
		l.join()
	} else if l.m != nil {
		l.m.BeginPoll(l.failPoll)
	}
}

// awaitRecords lets the call of Poll in progress end as soon as there are records, or an error for a service.
func (l *groupProgram) awaitRecords() {
	if l.poll == nil {
		return
	}
	if HasCallback(l.g) {
		l.k.EndPoll(false)
		l.h.SetTimer(&l.pollTimer, l.h.Now())
		return
	}
	l.k.BeginPoll(l.endPollSoon)
	switch {
	case !l.g.inService || l.gone != nil:
	case l.failure.err != nil:
		l.h.SetTimer(&l.pollTimer, l.h.Now())
	case l.positionErr() != nil: // every poll fails, so a loop that ignores the error must let time pass
		l.h.SetTimer(&l.pollTimer, min(l.pollEnd, l.h.Now().Add(l.g.cfg.Consumer.RetryBackoff)))
	}
}

// endPollSoon ends the call of Poll in progress after this event, unless records must wait.
func (l *groupProgram) endPollSoon() {
	if l.poll != nil && !l.busy() && (l.m == nil || !l.m.Positioning()) && l.positionErr() == nil {
		l.h.SetTimer(&l.pollTimer, l.h.Now())
	}
}

// endPoll ends the call of Poll in progress, with the records that were fetched. A rebalance comes first, as
// in Kafka: until it has ended, a poll returns none.
func (l *groupProgram) endPoll() {
	p := l.poll
	if p == nil {
		return
	}
	if !HasCallback(l.g) {
		unpositioned := l.positionErr()
		l.k.EndPoll(!l.busy() && !l.failure.overdue && unpositioned == nil)
		p.Err = cmp.Or(l.takeFailure(len(p.Records) > 0), unpositioned)
	}
	l.returnFromPoll()
}

// wakeUp ends the calls of Poll without records (KafkaConsumer.wakeup).
func (l *groupProgram) wakeUp() {
	for _, p := range l.polls {
		p.Done = true
	}
	if l.poll != nil {
		l.returnFromPoll()
	}
}

func (l *groupProgram) returnFromPoll() {
	p := l.poll
	l.h.StopTimer(&l.pollTimer)
	l.k.EndPoll(false)
	p.Done, l.poll = true, nil
	l.g.polled = polledState{l.as, l.positions()}
	l.awaitPoll()
	if p.then != nil {
		p.then()
	}
}

// awaitPoll starts the time limit for the next call of Poll.
func (l *groupProgram) awaitPoll() {
	if l.m != nil && !l.attends() {
		l.m.EndPoll()
	}
	if l.g.cfg.ManualPoll && l.poll == nil {
		l.h.SetTimer(&l.busyTimer, l.h.Now().Add(l.g.cfg.MaxPollInterval))
	}
}

// onPollTimeout leaves the group, because the caller has not polled for max.poll.interval.ms. The next poll
// joins again.
func (l *groupProgram) onPollTimeout() {
	if l.m == nil || l.closing {
		return
	}
	if l.g.joinsInPoll && l.m.Joining() { // Java's heartbeat thread, which would leave, stands still
		l.awaitPoll()
		return
	}
	l.g.late = true
	l.h.Logf(engine.Warn, "consumer poll timeout has expired: %s has not polled for %v, so it leaves group %s", l.g.Name(), l.g.cfg.MaxPollInterval, l.g.cfg.GroupID)
	if l.keepsLostPositions() && len(l.parts) > 0 {
		l.m.Expire()
		return
	}
	l.expired = true
	l.m.Close(func() { l.m = nil })
	l.continueRevocation()
}

// busy reports whether records must wait for the end of a seek or a revocation.
func (l *groupProgram) busy() bool { return l.seeking || l.gone != nil }

// pauseIfBusy stops the delivery of records while they must wait, and resumes it afterwards.
func (l *groupProgram) pauseIfBusy() {
	busy := l.busy()
	if busy == l.paused && !busy {
		return
	}
	l.paused = busy
	for i := range l.parts {
		l.applyPause(&l.parts[i])
	}
}

func (l *groupProgram) applyPause(p *groupPart) {
	if l.paused || p.paused {
		l.k.Pause(p.Topic, p.Partition)
	} else {
		l.k.Resume(p.Topic, p.Partition)
	}
}
