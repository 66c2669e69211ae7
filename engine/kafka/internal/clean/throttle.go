package clean

import (
	"math/bits"

	"trial/clock"
)

// paceInterval is the interval at which the rate is checked, as in Kafka's cleaner.
const paceInterval = 300 * clock.Millisecond

// Pace limits the I/O rate of a cleaner (Throttler).
type Pace struct {
	PerSecond int64 // bytes, log.cleaner.io.max.bytes.per.second; 0 without a limit

	since clock.Instant
	bytes int64
}

// Wait counts bytes that were read or written and returns how long to wait before the next I/O.
func (p *Pace) Wait(now clock.Instant, bytes int64) clock.Duration {
	p.bytes += bytes
	elapsed := now.Sub(p.since)
	if elapsed <= paceInterval || p.bytes == 0 {
		return 0
	}
	var wait clock.Duration
	if p.PerSecond > 0 {
		wait = max(p.durationOf(p.bytes)-elapsed, 0)
	}
	p.since, p.bytes = now.Add(wait), 0
	return wait
}

// Left returns how much longer the throttle pauses the cleaner.
func (p *Pace) Left(now clock.Instant) clock.Duration { return max(p.since.Sub(now), 0) }

// durationOf returns how long this number of bytes takes at the configured rate.
func (p *Pace) durationOf(bytes int64) clock.Duration {
	hi, lo := bits.Mul64(uint64(bytes%p.PerSecond), uint64(clock.Second))
	part, _ := bits.Div64(hi, lo, uint64(p.PerSecond))
	return clock.Duration(bytes/p.PerSecond)*clock.Second + clock.Duration(part)
}
