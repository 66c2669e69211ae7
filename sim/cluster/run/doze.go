package run

import (
	"trial/clock"
	"trial/engine"
	"trial/internal/timers"
	"trial/sim"
)

// Without work, the events of a cluster are empty fetches and the records that an idle controller appends. A dozing cluster has
// fewer of them.
const (
	// longestHold is how late a fetch may be answered. It is within the slack of rule V16.
	longestHold = 900 * clock.Millisecond
	noOpDelay   = 30 * clock.Second
)

// Changes returns two numbers. The first grows with each operation of a simulated client, and the second whenever a fault begins
// or ends.
func (l *Live) Changes() (operations, faults int64) {
	return l.s.run.History.Ops(), l.s.run.faultEvents
}

// Doze makes the brokers answer waiting fetches late, by at most the given time, until Wake. It does nothing with another engine,
// and while a link or a disk has a fault, which could add to the delay.
func (l *Live) Doze(most clock.Duration) {
	r := l.s.run
	if l.dozing != nil || r.Plan.Engine != nil || r.Disturbed() {
		return
	}
	hold := min(most, longestHold)
	for _, key := range []string{"controller.quorum.fetch.timeout.ms", "controller.quorum.request.timeout.ms", "replica.lag.time.max.ms", "replica.socket.timeout.ms"} {
		hold = min(hold, clock.Ms(r.Plan.SettingOr(key, 2000))-clock.Second)
	}
	if hold <= 0 || r.Plan.Setting("replica.fetch.wait.max.ms") != "" {
		return
	}
	delay := func(id engine.NodeID, class engine.TimerClass, by clock.Duration) {
		l.dozing = append(l.dozing, r.WatchTimers(id, class, sim.TimerWatch{Due: func(bool) clock.Duration { return by }}))
	}
	for id := engine.NodeID(1); id <= engine.NodeID(r.Plan.Brokers); id++ {
		delay(id, timers.FetchPurgatory, hold)
		delay(id, timers.NoOpRecord, noOpDelay)
	}
}

// Wake ends Doze. The timers that are overdue fire at once.
func (l *Live) Wake() {
	for _, end := range l.dozing {
		end()
	}
	l.dozing = nil
}
