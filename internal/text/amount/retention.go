package amount

import "math"

// Retention has the configs that decide when Kafka deletes the records of a topic with cleanup.policy=delete. The units
// are those of the configs.
type Retention struct {
	Ms, Bytes               float64 // retention.ms and retention.bytes; negative for no limit
	SegmentMs, SegmentBytes float64 // segment.ms and segment.bytes
	// DelayMs is how long an expired segment may stay on the disk: log.retention.check.interval.ms plus file.delete.delay.ms.
	DelayMs float64
}

// DefaultRetention returns Kafka's defaults.
func DefaultRetention() Retention {
	const week = 7 * 24 * 3600_000
	return Retention{Ms: week, Bytes: -1, SegmentMs: week, SegmentBytes: 1 << 30, DelayMs: 300_000 + 60_000}
}

// PeakBytes returns the largest size of one replica whose partition gets rate bytes a second. It is +Inf if the log grows
// without a limit. Kafka deletes only whole segments, so a replica holds up to one segment more than its retention.
// With rate +Inf the result is the limit for any rate, which only retention.bytes gives. It has no share for DelayMs.
func (r Retention) PeakBytes(rate float64) float64 {
	if rate <= 0 {
		return 0
	}
	kept := math.Inf(1)
	if r.Bytes >= 0 {
		kept = r.Bytes
	}
	if math.IsInf(rate, 1) {
		return kept + r.SegmentBytes
	}
	perMs := rate / 1000
	if r.Ms >= 0 {
		kept = min(kept, perMs*r.Ms)
	}
	return kept + min(r.SegmentBytes, perMs*r.SegmentMs) + perMs*r.DelayMs
}
