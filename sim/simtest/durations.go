package simtest

import (
	"reflect"

	"trial/internal/xslices"
	"trial/sim/internal/testconfig"
)

// Kafka's configs count milliseconds and Go's durations count nanoseconds, so MaxPollInterval = 300000 compiles and
// means 0.3 ms. Such a value may be intended, so only the report of a failure mentions it. A tiny FaultsFor is
// mentioned after a pass too, because that test has had almost no faults.

// watchDurations returns one option that applies those of a client, and notes the tiny durations that they set.
func watchDurations[T any](c *Cluster, options []func(*T)) []func(*T) {
	return []func(*T){func(cfg *T) {
		usual := *cfg
		for _, change := range options {
			change(cfg)
		}
		found := testconfig.TinyDurations("", reflect.ValueOf(*cfg), reflect.ValueOf(usual))
		c.mu.Lock()
		defer c.mu.Unlock()
		c.seen.TinyDurations = xslices.Union(c.seen.TinyDurations, found)
	}}
}
