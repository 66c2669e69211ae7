package quota

import "math"

// Windows are the windows in which a rate is measured.
type Windows struct {
	Num     int   // quota.window.num, with the current one
	Seconds int64 // quota.window.size.seconds
}

func (w Windows) ms() int64 { return 1000 * w.Seconds }

// Rate measures a rate per second (Rate, SampledStat). Each sample is the sum of one window.
type Rate struct {
	samples []sample
	current int
}

type sample struct {
	start, last int64 // time of the first and the last value, in ms
	value       float64
}

// Count records n events at the time now.
func (r *Rate) Count(w Windows, n int, now int64) { r.Record(w, float64(n), now) }

// Record adds a value at the time now, in ms.
func (r *Rate) Record(w Windows, value float64, now int64) {
	if len(r.samples) == 0 {
		r.samples = append(r.samples, sample{start: now})
	}
	if now-r.samples[r.current].start >= w.ms() {
		r.current = (r.current + 1) % (w.Num + 1) // one more, because the oldest sample is only partly in the windows
		if r.current >= len(r.samples) {
			r.samples = append(r.samples, sample{})
		}
		r.samples[r.current] = sample{start: now}
	}
	s := &r.samples[r.current]
	s.value += value
	s.last = now
}

// ThrottleTime returns how long the client must pause until its rate is equal to most again, in ms
// (QuotaUtils.throttleTime).
func (r *Rate) ThrottleTime(w Windows, most Limit, now int64) int64 {
	limit := float64(most)
	sum, length := r.measure(w, now)
	rate := sum / (float64(length) / 1000)
	if rate <= limit {
		return 0
	}
	return round((rate - limit) / limit * float64(length))
}

// measure returns the sum of all samples, and the time that they cover. All windows except the current
// one count as complete.
func (r *Rate) measure(w Windows, now int64) (sum float64, length int64) {
	oldest := now
	for i := range r.samples {
		s := &r.samples[i]
		if now-s.last >= int64(w.Num)*w.ms() {
			*s = sample{start: now, last: now}
		}
		oldest = min(oldest, s.start)
		sum += s.value
	}
	length = now - oldest
	if missing := int64(w.Num) - 1 - length/w.ms(); missing > 0 {
		length += missing * w.ms()
	}
	return sum, max(length, 1)
}

// round is Java's Math.round: half a unit is rounded up.
func round(x float64) int64 {
	whole := math.Floor(x)
	if x-whole >= 0.5 {
		whole++
	}
	switch {
	case whole >= math.MaxInt64:
		return math.MaxInt64
	case whole <= math.MinInt64:
		return math.MinInt64
	}
	return int64(whole)
}

// bucket contains tokens, which return at the rate of a quota (TokenBucket). It is full at first.
type bucket struct {
	tokens float64
	used   bool
	filled int64 // time of the last refill, in ms
}

// refill returns the tokens at the time now.
func (b *bucket) refill(w Windows, limit float64, now int64) float64 {
	burst := float64(w.Num) * float64(w.Seconds) * limit
	if !b.used {
		b.tokens, b.used = burst, true
	}
	b.tokens = min(burst, b.tokens+float64(limit*(float64(now-b.filled)/1000)))
	b.filled = now
	return b.tokens
}

func (b *bucket) take(w Windows, limit, tokens float64, now int64) {
	b.refill(w, limit, now)
	b.tokens = min(float64(w.Num)*float64(w.Seconds)*limit, b.tokens-tokens)
}
