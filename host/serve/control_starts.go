package serve

import (
	"slices"
	"time"

	"trial/engine/kafka"
	"trial/faults"
)

// startsPoll is the interval at which brokers are checked after a fault, until they serve.
const startsPoll = 20 * time.Millisecond

// starting reports whether a broker runs, but has not begun to serve.
func (c *Cluster) starting(id int32) (starting bool) {
	if c.nodes[c.indexOf(id)].broker {
		_ = c.visit(id, func(b *kafka.Broker) { // it may be down
			self := b.Image().Broker(id)
			starting = b.State() < kafka.Running || b.State() == kafka.Running && (self == nil || !self.Active())
		})
	}
	return starting
}

// watchStarts keeps a timer in c.control until the running brokers serve, or until the limit. So
// a schedule counts as running for this time.
func (c *Cluster) watchStarts(limit time.Time) {
	waiting := slices.DeleteFunc(c.IDs(), func(id int32) bool { return !c.starting(id) })
	for _, id := range waiting {
		c.endOldSession(id)
	}
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	if len(waiting) > 0 && time.Now().Before(limit) && !c.startsBlocked(waiting) {
		c.watchStartsSoon(limit)
	}
}

// watchStartsSoon sets the timer for watchStarts, unless it is set. The caller has locked c.control.
func (c *Cluster) watchStartsSoon(limit time.Time) {
	if slices.Contains(c.control.timers, c.control.watcher) {
		return
	}
	c.control.watcher = c.control.later(startsPoll, nil, func() {
		c.control.mu.Lock()
		c.control.watcher = nil
		c.control.mu.Unlock()
		c.watchStarts(limit)
	})
}

// startsBlocked reports whether faults without a duration keep these brokers from serving: they
// affect all of them, or half of the voters. The caller has locked c.control.
func (c *Cluster) startsBlocked(waiting []int32) bool {
	free := func(id int32) bool {
		return !slices.ContainsFunc(c.control.faults, func(a *activeFault) bool {
			return time.Duration(a.For) >= endless && a.Action != faults.Slow && !a.ending && slices.Contains(a.left, id)
		})
	}
	voters := c.IDs()[:min(len(c.IDs()), maxVoters)]
	all := len(voters)
	return !slices.ContainsFunc(waiting, free) || 2*len(slices.DeleteFunc(voters, free)) >= all
}

// endOldSession lets a broker register after a kill, without waiting for broker.session.timeout.ms.
// The controller must be in this process.
func (c *Cluster) endOldSession(id int32) {
	var current [16]byte
	refused, ended := false, false
	_ = c.Do(id, func(b *kafka.Broker) { current, refused = b.RefusedIncarnation() }) // it may be down or paused
	if !refused {
		return
	}
	for _, other := range c.IDs() {
		_ = c.Do(other, func(b *kafka.Broker) { ended = b.EndOldSession(id, current) || ended }) // as above
	}
	if ended {
		_ = c.Do(id, (*kafka.Broker).RegisterNow) // as above
	}
}

// endOldSessions tells the active controller that the brokers which last used the data do not run. Otherwise
// the start after a kill of the process would wait for broker.session.timeout.ms.
func (c *Cluster) endOldSessions() (missing []string, err error) {
	for _, id := range c.IDs() {
		ended := false
		if err := c.ask(id, func(b *kafka.Broker) { ended = b.EndSilentSessions() }); err != nil || ended {
			return nil, err
		}
	}
	return []string{"there is no active controller"}, nil
}
