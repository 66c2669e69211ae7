package simtest

import (
	"cmp"
	"time"

	"trial/sim/report"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
)

// checkHealth follows the function of Live, and judges the time from its first record to its first fault. The test owns the workload,
// and has closed its fakes by now, so the services cannot be watched for longer.
func (c *live) checkHealth() {
	if c.cfg.AllowCrashLoops || c.situation != nil || len(c.hosted()) == 0 {
		return
	}
	acked := c.acked()
	if len(acked) == 0 {
		return
	}
	defer c.own()()
	r := c.observe()
	if c.cfg.Situations == "" { // such tests often inject their faults through a fake, which Trial cannot see
		r.Surroundings.Crashes = nil
	}
	c.mu.Lock()
	until := cmp.Or(c.disturbed, r.Now)
	c.mu.Unlock()
	if len(r.Faults) > 0 {
		until = min(until, time.Duration(r.Faults[0].At))
	}
	if f, _ := r.Health(acked[0].At, until); f != nil {
		c.broke(c.Now(), f.Key(), "the health of "+f.Service, f)
		c.violate(f.Key(), "", f, report.Lines{{Label: "note", Text: promise.HealthRule + ". To allow them, set Config.AllowCrashLoops"}})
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
func (c *live) noteOldRequests() {
	note := func(name string, machines ...string) {
		if gap, has := rounds.OldRequests(c.stage, name, machines); has {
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
