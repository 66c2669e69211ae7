package service

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// A library has a branch for each error of each request, so the short list has nearly all. Many share a run: a refusal waits for its
// request, also across the exits that earlier ones cause.

// Librdkafka matches the names that this library and its bindings tell the brokers.
var Librdkafka = regexp.MustCompile(`rdkafka|^confluent-kafka`)

// OffsetFetchStall identifies the known bug of librdkafka after which a consumer never fetches its offsets. Baselines store it.
const OffsetFetchStall = "librdkafka-5586"

// afterFaults has the classes of requests that most services send only after a fault.
var afterFaults = []string{"leave-group", "offset-for-leader-epoch"}

// everyError returns the singleErrors of some classes and kinds. Those of a class begin at a time, and follow each other with a gap.
func (l *lister) everyError(classes []string, from, gap clock.Duration, kinds ...plan.ErrorKind) (list []string) {
	for _, class := range classes {
		at := from
		for _, kind := range kinds {
			for _, fault := range l.singleErrors(class, kind) {
				list = append(list, at.String()+strings.TrimPrefix(fault, "0s"))
				at += gap
			}
		}
	}
	return list
}

func (l *lister) eachRetriableError() {
	add := func(name string, refusals []string, further ...string) {
		if len(refusals) > 0 {
			l.vary(likely, Refusals, name, slices.Concat(refusals, further)...)
		}
	}
	// The gap lets a retry succeed, because some libraries have only three.
	const gap = 1500 * clock.Millisecond
	add("each retriable error for its work", l.everyError(l.working(), 0, gap, plan.Retriable, plan.AfterEffect))

	// Every start has these requests. The other ones of a recovery would keep the situation from occurring.
	classes, offsets := l.classes(starting, []string{"find-coordinator", "metadata"}), l.classes([]string{"offset-fetch"})
	classes = slices.DeleteFunc(classes, func(class string) bool { return slices.Contains(offsets, class) })
	atStart := append(l.everyError(classes, 0, 0, plan.Retriable), l.firstErrors(offsets, plan.Retriable)...)
	// The first fetch opens a session, and the first heartbeat of the newer protocols joins. Their errors begin while the replica is down.
	opening := l.classes([]string{"fetch", "share-fetch", "consumer-group-heartbeat", "share-group-heartbeat"})
	add("single errors for its work and its restart",
		slices.Concat(l.firstErrors(l.working(), plan.AfterEffect), atStart, l.everyError(opening, 6900*clock.Millisecond, 0, plan.Retriable)), "6s stop {A} for 1s")
	if refusals := l.everyError(offsets, 0, 0, plan.Retriable); len(refusals) > 0 {
		x := Situation{Family: Refusals, Name: "each retriable error for offset-fetch at its restart", rank: likely, usualSize: true, Provokes: OffsetFetchStall}
		l.addAs(x, strings.Join(append(refusals, restartOfA), "; "))
	}
	if l.of.ListsOffsets || len(l.of.Groups) == 0 {
		add("an error for list-offsets at its restart", l.everyError(l.classes([]string{"list-offsets"}), 0, 0, plan.Retriable), restartOfA)
	}

	// A broker that restarts forgets its refusals, so it stays down while the new leaders are asked.
	if others := l.plainBrokers(); l.losesBrokers() {
		moves := []string{"6s stop " + others[0] + " for 12s"}
		if len(l.of.Machines) > 1 { // {A} gets the partitions of that broker
			moves = append(moves, "0s stop {others} for 18s")
		}
		add("each retriable error for offset-for-leader-epoch", l.everyError(l.classes([]string{"offset-for-leader-epoch"}), 0, 0, plan.Retriable), moves...)
	}
	// Few libraries repeat a request to leave, so each error needs a stop. The group then waits for the end of the old session. That
	// is costly, and the replica exits anyway, so the short list has only one of these errors.
	leaves := l.everyError(l.classes([]string{"leave-group"}), 0, 0, plan.Retriable)
	var stops []string
	for i := range leaves {
		stops = append(stops, fmt.Sprintf("%v stop {A} for 1s", clock.Duration(i)*l.of.beyondSession()))
	}
	l.vary(rare, Refusals, "each retriable error for leave-group", slices.Concat(leaves, stops)...)
	add("one retriable error for leave-group", leaves[:min(len(leaves), 1)], restartOfA)
}

// singleRecords lets each output refuse a batch of one record. In a larger batch the next record often raises the error that the
// service has ignored, and so saves the first one. Each output has its own run, because its refusal may end the replicas.
func (l *lister) singleRecords() {
	add := func(subject, fault string) {
		l.vary(likely, Refusals, subject+" a batch of one record", "0s single-records for 9s", "3s "+fault+" for 4s")
	}
	if !l.of.mayWait() {
		return
	}
	if len(l.of.Writes) > 0 {
		add("brokers refuse", "deny write to {all}")
	}
	for _, p := range xslices.Filter(l.of.Peers, func(p Peer) bool { return p.Refuses }) {
		add(p.Name+" refuses", "refuse call at "+p.Name+" with 503")
	}
	for _, r := range l.requests() { // addAs keeps the first one of a peer, which writes if any does
		add(r.Peer+" refuses", l.refusal(r, r.Errors[0], false))
	}
}
