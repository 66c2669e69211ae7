package bench

import (
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"trial/client"
	"trial/clock"
)

// percentiles are those of Sample.LatencyMs.
var percentiles = []float64{0, 25, 50, 75, 90, 95, 98, 99, 99.5, 99.8, 99.9, 100}

// shortestTick limits how often the sender wakes at high rates.
const shortestTick = 100 * time.Microsecond

// latency sends records at a fixed rate, and measures until a consumer has them. The time of a record begins when it is due,
// not when it is sent. Otherwise a stall would hide all records that it has delayed (coordinated omission).
func (m *measurement) latency() error {
	every := time.Second / time.Duration(m.o.Rate)
	batch := int64((shortestTick + every - 1) / every) // the records that are due at each tick
	tick := time.Duration(batch) * time.Second / time.Duration(m.o.Rate)
	// The first records get the producer id, and start the fetch sessions.
	early := int64(min(m.length/4, time.Second)/every) + partitions
	total := min(early+max(1, int64(2*m.length/every)), max(m.quota(), early+1))
	g, err := m.openProducers(total, 0)
	if err != nil {
		return err
	}
	var start atomic.Int64 // the time since origin at which the ticks began
	origin, histogram := time.Now(), hdrhistogram.New(1, (24*time.Hour).Microseconds(), 3)
	c, err := m.openConsumer(0, func(_ *consumer, r *client.Record, number int64) {
		if i := number*partitions + int64(r.Partition); i >= early {
			due := time.Duration(start.Load()) + time.Duration(i/batch+1)*tick
			if err := histogram.RecordValue((time.Since(origin) - due).Microseconds()); err != nil {
				m.fail(err)
			}
		}
	})
	if err != nil {
		return err
	}
	if err := c.start(); err != nil {
		return err
	}
	m.begin()
	start.Store(int64(time.Since(origin)))
	wait, stop, err := newTicker(tick)
	if err != nil {
		return err
	}
	defer stop()
	for p, due := g.all[0], int64(0); due < total && m.ctx.Err() == nil; {
		wait()
		due = min(total, int64((time.Since(origin)-time.Duration(start.Load()))/tick)*batch)
		if err := p.pool.Do(func(clock.Instant) { p.allowed = due; p.send() }); err != nil {
			return err
		}
	}
	if err := m.await(g.ended, 1); err != nil {
		return err
	}
	if err := c.awaitAll(); err != nil {
		return err
	}
	if err := m.endWrites(); err != nil {
		return err
	}
	for _, percent := range percentiles {
		m.sample.LatencyMs = append(m.sample.LatencyMs, float64(max(histogram.ValueAtPercentile(percent), histogram.Min()))/1000)
	}
	return nil
}
