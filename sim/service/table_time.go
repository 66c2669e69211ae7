package service

import (
	"slices"

	"trial/faults"
)

// Rows with jumps are advisory: a jump ends each lease that is shorter than it, and a service may be meant for a busy topic.

// longTimes lets things expire. A restart falls into the last seconds of a silence, so no record can renew anything before it.
func (l *lister) longTimes() {
	l.advise(likely, Time, "a quiet week, and then a restart", "0s fast-forward by 192h for 120s; 118s stop {A} for 4s")
	l.require(rare, Time, "a quiet hour, and then a restart", "0s silence for 3660s; 3658s stop {A} for 4s")
	if len(l.of.Reads) == 0 {
		return
	}
	l.require(rare, Time, "down for a quarter of an hour", "0s stop {all} for 15m")
	// The kill leaves records that come again, after the service may have forgotten them.
	down := "0s kill {all} for 55s"
	if l.of.has(faults.CommitRequest) && !l.of.CommitsSeldom && l.of.Pace == (Pace{}) {
		down = "0s kill {A} before commit for 55s"
		if len(l.of.Machines) > 1 {
			down += "; 7s stop {others} for 48s"
		}
	}
	l.advise(likely, Time, "down for a day", "%s; 10s fast-forward by 24h for 40s", down)
	// Without members a group keeps its offsets for a week after their commits. Retention would delete the old records at the same
	// time, but those that arrive during the downtime keep their segments.
	if l.of.has(faults.CommitRequest) && len(l.of.Groups) == 0 {
		l.advise(likely, Time, "a quiet week that ends with a day of downtime",
			"0s fast-forward by 156h for 100s; 98s stop {all} for 48s; 104s fast-forward by 24h for 40s")
	}
}

// wrongClocks stays below message.timestamp.after.max.ms, beyond which brokers refuse records. The end of each fault is a step, too.
func (l *lister) wrongClocks() {
	l.advise(likely, Time, "a clock is ahead, and steps back", "0s clockahead {A} by 30s for 3s")
	l.advise(rare, Time, "a clock steps back, and is corrected", "0s clockback {A} by 10m for 8s")
	if len(l.of.Machines) > 1 { // the records of a key then meet two clocks
		l.advise(rare, Time, "a clock is ahead, and the partitions move", "0s clockahead {A} by 10m for 20s; 3s stop {A} for 25s")
		l.advise(rare, Time, "a clock is behind, and the partitions move", "0s clockback {A} by 10m for 20s; 3s stop {B} for 4s")
	}
	for _, p := range l.peers() {
		if slices.Contains(l.Dependencies, p.Name) {
			l.advise(rare, Time, "the clock of "+p.Name+" is ahead, and steps back", "0s clockahead %s by 10m for 4s", p.Name)
		}
	}
	if l.of.has(faults.CommitRequest) {
		l.advise(rare, Time, "a kill just before a month ends", "0s month-end for 120s; 120s kill {A} before commit for 2s")
	}
}

func (l *lister) calendar() {
	l.advise(likely, Time, "a month ends during the load", "0s month-end for 120s")
}
