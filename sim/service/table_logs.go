package service

import (
	"slices"
	"strings"

	"trial/sim/cluster/plan"
)

// overtaken deletes records that the service has not read. Its next fetch gets OFFSET_OUT_OF_RANGE.
const overtaken = "0s stop {all} for 6s; 3s delete-records"

// logs lets the service meet each shape of its input after a restart, because a start often compares offsets.
func (l *lister) logs() {
	if !l.readsLoad(*l.of) {
		return
	}
	withMarkers, family := l.advise, OddInput
	if l.mustSkipMarkers() {
		withMarkers, family = l.require, Load
	}
	withMarkers(likely, family, "its input ends with a transaction marker", "0s transactions for 5s; 2s stop {all} for 3s; 3.5s end-load")
	// A restart would repair a consumer whose commits stop at a marker.
	withMarkers(likely, family, "transaction markers in its input", "0s transactions for 2s")
	withMarkers(rare, family, "a kill between transaction markers", "0s transactions for 12s; 8s kill {A} for 1s")
	l.require(likely, Load, "aborted records in its input", "0s transactions for 4s; 1.5s aborted-record; 3s end-load; 3.5s aborted-record")
	// Brokers look for logs to compact every 15 s.
	l.require(likely, Load, "its input is compacted during downtime", "0s compaction for 30s; 0s stop {all} for 30s; 1s burst for 0.2s")

	// A service may rely on all records of a key, or prefer to stop after a loss, so these rows are advisory.
	independent := slices.Contains(l.Events, AddPartitions)
	refusals := l.everyError(l.classes([]string{"list-offsets"}), 0, 0, plan.Retriable)
	l.advise(rankIf(independent), Time, "retention overtakes it during downtime", "%s", strings.Join(append(refusals, overtaken), "; "))
	l.advise(rankIf(!independent), Time, "its input begins above offset zero after a restart", "0s silence for 9s; 7s delete-records; 8s stop {all} for 2s")
}

func (l *lister) readsLoad(v Service) bool {
	return slices.ContainsFunc(l.Topics, func(t Topic) bool { return t.Loaded && slices.Contains(v.Reads, t.Name) })
}

// mustSkipMarkers reports whether correct services survive transactions in their input: the description has them, or the libraries
// skip markers. The reader of kafka-go delivers a marker as a record, and that library does not tell the brokers its name.
func (l *lister) mustSkipMarkers() bool {
	return slices.Contains(l.Events, AbortedRecord) || !slices.ContainsFunc(l.Services, func(v Service) bool { return l.readsLoad(v) && v.Library == "" })
}
