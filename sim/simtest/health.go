package simtest

import (
	"cmp"
	"time"

	"trial/internal/service/promise"
	"trial/internal/service/rounds"
)

// checkHealth follows the function of Live, and judges the time from its first record to its first fault. The test owns the workload,
// and has closed its fakes by now, so the services cannot be watched for longer.
func (c *Cluster) checkHealth() {
	services := c.hosted()
	if c.cfg.AllowCrashLoops || c.situation != nil || len(services) == 0 {
		return
	}
	acked := c.acked()
	if len(acked) == 0 {
		return
	}
	h := promise.Health{Witness: c.saw, From: acked[0].At, Machines: machinesOf(services), Exits: exitsOf(services), Name: goName}
	if c.cfg.Situations != "" { // other tests often inject their faults through a fake, which Trial cannot see
		h.Crashes = crashesOf(services)
	}
	defer c.own()()
	c.mu.Lock()
	h.Until = cmp.Or(c.disturbed, c.Now())
	if len(c.script.story) > 0 {
		h.Until = min(h.Until, time.Duration(c.script.story[0].At))
	}
	c.mu.Unlock()
	if f, _ := h.Check(); f != nil {
		c.broke(f.Key(), "the health of "+f.Service, f, h.Crashes)
		c.violate(f.Key(), "", f, promise.Labelled("note", promise.HealthRule+". To allow them, set Config.AllowCrashLoops"))
	}
}

// disturb notes that the test changes topics, groups or permissions under its services, which may act as a fault.
func (c *Cluster) disturb() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.services) > 0 {
		c.disturbed, c.changed = cmp.Or(c.disturbed, c.Now()), c.Now()
	}
}

// noteOldRequests reports the requests that were rejected for their version. The run has ended.
func (c *Cluster) noteOldRequests() {
	note := func(name string, machines ...string) {
		if gap, has := rounds.OldRequests(c.saw.Tap, name, machines); has {
			gap.Text += ". Update its client, or configure a newer protocol version"
			c.line("%s", gap.Text)
			c.seen.Gaps = append(c.seen.Gaps, gap)
		}
	}
	note("the test", "app")
	for _, s := range c.hosted() {
		note(s.Name(), s.Machines()...)
	}
}
