package client

import (
	"trial/clock"
	"trial/engine"
)

// backoff returns base·2^failures with ±20% jitter, at most max (ExponentialBackoff, KIP-580).
// failures counts from 0.
func backoff(base, max clock.Duration, failures int, rng *engine.Stream) clock.Duration {
	if base <= 0 {
		return 0
	}
	if base >= max {
		return max
	}
	d := base
	for i := 0; i < failures && d < max; i++ {
		d *= 2
	}
	d = min(d, max)
	fifth := int64(d) / 5
	return min(clock.Duration(rng.Between(int64(d)-fifth, int64(d)+fifth)), max)
}
