package simtest

import (
	"fmt"
	"path"
	"reflect"
	"slices"
	"strconv"
	"time"

	"trial/clock"
	"trial/internal/xslices"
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
		found := tinyDurations("", reflect.ValueOf(*cfg), reflect.ValueOf(usual))
		c.mu.Lock()
		defer c.mu.Unlock()
		c.seen.TinyDurations = xslices.Union(c.seen.TinyDurations, found)
	}}
}

func (c Config) tinyDurations() []string {
	return tinyDurations("Config.", reflect.ValueOf(c), reflect.ValueOf(Config{}))
}

// tinyDurations returns a sentence for each duration in the struct cfg that was probably meant as milliseconds. usual has the defaults.
func tinyDurations(prefix string, cfg, usual reflect.Value) (found []string) {
	for i := range cfg.NumField() {
		field, value := cfg.Type().Field(i), cfg.Field(i)
		switch field.Type {
		case reflect.TypeFor[clock.Duration](), reflect.TypeFor[time.Duration]():
			if d := time.Duration(value.Int()); isTiny(d, time.Duration(usual.Field(i).Int())) {
				unit := path.Base(field.Type.PkgPath())
				found = append(found, fmt.Sprintf("%s%s = %d means %s ms, because durations count nanoseconds; for %v, write %[3]d * %[6]s.Millisecond",
					prefix, field.Name, int64(d), strconv.FormatFloat(float64(d)/float64(time.Millisecond), 'f', -1, 64), d*time.Millisecond, unit))
			}
		default:
			if field.Type.Kind() == reflect.Struct {
				inner := prefix
				if !field.Anonymous {
					inner += field.Name + "."
				}
				found = append(found, tinyDurations(inner, value, usual.Field(i))...)
			}
		}
	}
	return found
}

// isTiny reports whether a duration is implausible. A day in milliseconds is 86.4 ms. A value below that is suspect if
// Kafka's configs can't express it, or if it is far below the default.
func isTiny(d, usual time.Duration) bool {
	const day = 86_400_000
	return 0 < d && d <= day && (d%time.Millisecond != 0 || d < usual/10_000)
}

// durationNotes returns the lines of a report about the tiny durations of the config and of some clients.
func (r *runner) durationNotes(ofClients []string) (text string) {
	for _, sentence := range slices.Concat(r.cfg.tinyDurations(), ofClients) {
		text += "note:   " + sentence + "\n"
		r.toldTiny = true
	}
	return text
}
