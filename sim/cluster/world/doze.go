package world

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
	// shortestTimeout is the least default of fetchTimeouts, and a fetch without a delay needs half of it.
	shortestTimeout = 2 * clock.Second
)

// fetchTimeouts are the configs that a late fetch of a broker must not exceed.
var fetchTimeouts = []string{
	"controller.quorum.fetch.timeout.ms", "controller.quorum.request.timeout.ms", "replica.lag.time.max.ms", "replica.socket.timeout.ms",
}

// Doze makes the brokers answer waiting fetches late, by at most the given time, until Wake. It does nothing with another engine,
// and while a link or a disk has a fault, which could add to the delay.
func (w *Cluster) Doze(most clock.Duration) {
	if w.dozing != nil || w.Plan.Engine != nil || w.Disturbed() || w.Plan.Setting("replica.fetch.wait.max.ms") != "" {
		return
	}
	hold := min(most, longestHold)
	for _, key := range fetchTimeouts {
		hold = min(hold, clock.Ms(w.Plan.SettingOr(key, int64(shortestTimeout/clock.Millisecond)))-shortestTimeout/2)
	}
	delay := func(id engine.NodeID, class engine.TimerClass, by clock.Duration) {
		w.dozing = append(w.dozing, w.WatchTimers(id, class, sim.TimerWatch{Due: func(bool) clock.Duration { return by }}))
	}
	for id := engine.NodeID(1); hold > 0 && id <= engine.NodeID(w.Plan.Brokers); id++ {
		delay(id, timers.FetchPurgatory, hold)
		delay(id, timers.NoOpRecord, noOpDelay)
	}
}

// Wake ends Doze. The timers that are overdue fire at once.
func (w *Cluster) Wake() {
	for _, end := range w.dozing {
		end()
	}
	w.dozing = nil
}
