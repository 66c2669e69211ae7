package runtime

// detAdopt moves a ticker to the bubble of the caller, which is about to receive from it. The ticker is a
// package variable, such as the one of sarama's metrics, so it was made before the bubble. Its ticks would come in
// real time, and virtual time would stop while a goroutine waits for them. Only a process for one
// run does this, because the ticker can belong to one bubble only.
func detAdopt(c *hchan) {
	if !detOn() || !detOneRun() {
		return
	}
	b, t := getg().bubble, c.timer
	t.lock()
	if t.period > 0 && t.when > 0 && t.blocked == 0 && t.state&timerHeaped == 0 { // no other goroutine uses it
		t.isFake = true
		t.when = b.now + t.period
		c.bubble = b
	}
	t.unlock()
}
