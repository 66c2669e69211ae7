package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// The rows of this file follow from plan.Errors: each class of requests that the service sends, with each kind of error. The
// likely rows have several classes in one round, and shrinking separates them.

// errorKinds names the kinds of errors in situations.
var errorKinds = [plan.ErrorKinds]string{
	plan.Retriable: "retriable errors", plan.AfterEffect: "errors after the effect", plan.Unknown: "an unknown topic",
	plan.Denied: "a missing permission", plan.Unexpected: "unexpected errors",
}

// working returns the classes of requests that the service sends during its work.
func (l *lister) working() []string { return l.classes(decisive, frequent, []string{"add-to-txn"}) }

// recovering returns the classes that it may send around a restart.
func (l *lister) recovering() []string {
	return l.classes(starting, []string{"find-coordinator", "metadata", "list-offsets", "offset-for-leader-epoch", "leave-group"})
}

// errors returns the errors of a kind that each such request of the service can get (see ondemand.CanGet). A refusal with another
// one may wait in vain.
func (s *Service) errors(class string, kind plan.ErrorKind) []string {
	unfit := []string{plan.UnknownTopicID} // only a recent fetch has topic ids
	switch {
	case class == "produce" && len(s.WeakAcks) > 0:
		unfit = []string{"NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND", "REQUEST_TIMED_OUT"}
	case class == "init-producer-id" && !s.Transactional:
		unfit = []string{"NOT_COORDINATOR", "COORDINATOR_NOT_AVAILABLE"}
	}
	return xslices.Filter(plan.Errors(class, kind), func(name string) bool {
		return !slices.Contains(unfit, name) && !slices.Contains(s.Immune, KafkaError{class, name})
	})
}

// survives reports whether each correct service survives a kind of error. Libraries differ in the others: some give up a consumer.
func (s *Service) survives(class string, kind plan.ErrorKind) bool {
	return kind <= plan.AfterEffect || kind == plan.Denied && class == "produce" && s.mayWait()
}

// failure returns a fault whose error libraries pass on to the application, without its time and duration; "" if the class has none.
func (s *Service) failure(class string) (fault string, required bool) {
	for _, kind := range []plan.ErrorKind{plan.Denied, plan.Unexpected} {
		if list := plan.Errors(class, kind); len(list) > 0 {
			return fmt.Sprintf("refuse %s from {A} with %s", class, list[0]), s.survives(class, kind)
		}
	}
	return "", false
}

// kafkaRefusals returns the refusals that each correct service survives during its work.
func (l *lister) kafkaRefusals() (list []outage) {
	for _, class := range l.working() {
		for _, kind := range []plan.ErrorKind{plan.Retriable, plan.AfterEffect} {
			if len(plan.Errors(class, kind)) > 0 {
				list = append(list, outage{name: errorKinds[kind] + " for " + class, fault: "0s refuse " + refusedClass(class, kind) + " from {all} with any"})
			}
		}
		if p := l.partitionFor(class); p != "" && plan.OfPartition(class, plan.Errors(class, plan.Retriable)[0]) {
			list = append(list, outage{name: "retriable errors for one partition of " + class, fault: fmt.Sprintf("0s refuse %s of %s from {all} with any", class, p)})
		}
	}
	return list
}

func refusedClass(class string, kind plan.ErrorKind) string {
	if kind == plan.AfterEffect {
		return class + plan.AnswerSuffix
	}
	return class
}

// partitionFor returns a partition that requests of a class have, or "". The first one of a topic shares its leader with another one
// if any does.
func (l *lister) partitionFor(class string) string {
	topics := l.of.Reads
	if class == "produce" || class == "metadata" && len(topics) == 0 {
		topics = l.of.Writes
	}
	several := xslices.Filter(l.Topics, func(t Topic) bool { return t.Partitions > 1 && slices.Contains(topics, t.Name) })
	if len(several) == 0 {
		return ""
	}
	return plan.PartitionName(several[engine.NewStream(l.seed, "service/refusals/"+class).Pick(len(several))].Name, 0)
}

// shortRefusal is the longest refusal of one request that a round always outlasts. A longer one ends with its request.
const shortRefusal = 20 * clock.Second

// requestWait is how long the refusal of one request waits for it. Each earlier error may end the replica, and the group then waits
// for its old session.
func (t Timeouts) requestWait() clock.Duration { return shortRefusal + 3*t.beyondSession() }

// singleErrors returns one fault for each error of a kind. Each refuses one request of {A}, so they meet a request and its retries.
func (l *lister) singleErrors(class string, kind plan.ErrorKind) []string {
	return xslices.Map(l.of.errors(class, kind), func(name string) string {
		part := ""
		if p := l.partitionFor(class); class == "metadata" && p != "" && plan.OfPartition(class, name) { // an old topic never lacks its partitions
			part = " of " + p
		}
		return fmt.Sprintf("0s refuse one-%s%s from {A} with %s for %v", refusedClass(class, kind), part, name, l.of.requestWait())
	})
}

// firstErrors returns the first of singleErrors for each class and kind.
func (l *lister) firstErrors(classes []string, kinds ...plan.ErrorKind) (list []string) {
	for _, class := range classes {
		for _, kind := range kinds {
			all := l.singleErrors(class, kind)
			list = append(list, all[:min(len(all), 1)]...)
		}
	}
	return list
}

// refusalRow adds a situation with some refusals, if there are any, and further faults. Advisory ones are in the family Limits, so
// that naming Refusals does not require them.
func (l *lister) refusalRow(r rank, required bool, name string, refusals []string, further ...string) {
	text := strings.Join(slices.Concat(refusals, further), "; ")
	switch {
	case len(refusals) == 0:
	case required:
		l.require(r, Refusals, name, "%s", text)
	default:
		l.advise(r, Limits, name, "%s", text)
	}
}

const restartOfA = "0s stop {A} for 1s"

func (l *lister) brokersRefuse() {
	l.packedRefusals()
	l.partialRefusals()
	l.singleRefusals()
	l.outdatedRequests()
}

// someErrors refuses half of the requests of a class. Automatic commits are seconds apart, so their fault needs longer to meet one.
func someErrors(class string) string {
	d := 6 * clock.Second
	if class == "offset-commit" {
		d = 16 * clock.Second
	}
	return fmt.Sprintf("0s refuse %s from {all} with any for %v", class, d)
}

func (l *lister) packedRefusals() {
	main := l.classes(decisive, []string{"fetch", "share-fetch"})
	l.refusalRow(likely.at(retriableErrors), true, "retriable errors for its work", xslices.Map(main, someErrors))
	l.eachRetriableError()
	l.refusalRow(likely, false, "errors that libraries may not retry", l.firstErrors(main, plan.Unknown, plan.Unexpected))
}

// partialRefusals fails a part of the work while the rest succeeds. The burst fills batches, and the slow link keeps several in flight.
func (l *lister) partialRefusals() {
	busy := []string{"0s slow {all} | rest by 0.05s for 3s"}
	if slices.Contains(l.Events, Burst) {
		busy = append(busy, "0.5s burst for 0.15s")
	}
	var parts []string
	for _, class := range l.classes([]string{"fetch", "share-fetch", "produce"}) {
		if p := l.partitionFor(class); p != "" {
			parts = append(parts, fmt.Sprintf("0s refuse %s of %s from {all} with any for 4s", class, p))
		}
	}
	l.refusalRow(likely, true, "errors for one partition among busy ones", parts, busy...)
	for _, class := range l.classes([]string{"offset-commit", "txn-offsets"}) {
		if p := l.partitionFor(class); p != "" {
			l.refusalRow(rare, false, "an unknown partition in "+class,
				[]string{fmt.Sprintf("0s refuse %s of %s from {all} with %s for 6s", class, p, plan.Errors(class, plan.Unknown)[0])})
		}
	}
	// After an error that is not retried, the later records of a key overtake the failed one.
	unordered := slices.Contains(l.Events, AddPartitions)
	for _, class := range l.classes(decisive) {
		for kind := range plan.ErrorKinds {
			if list := l.of.errors(class, kind); len(list) > 0 {
				required := l.of.survives(class, kind) && (kind <= plan.AfterEffect || unordered)
				one := fmt.Sprintf("0.6s refuse one-%s from {A} with %s for 6s", refusedClass(class, kind), list[0])
				l.refusalRow(rankIf(class == "produce" && kind == plan.Denied), required, errorKinds[kind]+" for one "+class+" among others in flight", busy, one)
			}
		}
	}
}

func (l *lister) singleRefusals() {
	for _, o := range l.kafkaRefusals() {
		l.require(rare, Refusals, o.name, "%s for 6s", o.fault)
	}
	for _, class := range l.working() {
		for kind := plan.Unknown; kind < plan.ErrorKinds; kind++ {
			l.refusalRow(rare, false, errorKinds[kind]+" for "+class, l.singleErrors(class, kind))
		}
	}
	for _, class := range l.classes([]string{"fetch"}) {
		l.refusalRow(rare, false, "an unknown topic id for "+class, []string{"0s refuse fetch from {A} with " + plan.UnknownTopicID + " for 3s"})
	}
	for _, class := range l.classes(decisive) {
		fault, required := l.of.failure(class)
		l.refusalRow(rare, required, class+" fails, and then the replica is stopped", []string{"0s " + fault + " for 9s"}, "6.5s stop {A} for 1s")
	}
	for _, class := range l.recovering() {
		for kind := range plan.ErrorKinds {
			name := errorKinds[kind] + " for " + class + " after a restart"
			if class == "list-offsets" && l.of.has(faults.CommitRequest) && l.readsLoad(*l.of) { // it asks only if its committed offset is gone
				l.refusalRow(rare, false, name, l.singleErrors(class, kind), overtaken)
			} else {
				l.refusalRow(rare, l.of.survives(class, kind), name, l.singleErrors(class, kind), restartOfA)
			}
		}
	}
	for _, class := range l.classes(starting) {
		d := 20 * clock.Second
		if class == "sync-group" || class == "offset-fetch" { // they follow the join, which may wait for the old session
			d = max(d, l.of.beyondSession())
		}
		refused := class + " at rest"
		if class == "sync-group" { // a second one needs a join, which succeeds only after the load
			refused = "one-sync-group from {A}"
		}
		l.refusalRow(rare, class != "sync-group", "a loading coordinator refuses "+class+" after a restart",
			[]string{fmt.Sprintf("0s refuse %s with COORDINATOR_LOAD_IN_PROGRESS for %v", refused, d)}, restartOfA)
	}
}

// outdatedRequests has the errors that claim a state of the broker, so its rows make that state. A request that is held beyond the
// session (see linksFail) gets UNKNOWN_MEMBER_ID.
func (l *lister) outdatedRequests() {
	if slices.Contains(l.of.Requests, "sync-group") && l.of.has(faults.CommitRequest) { // REBALANCE_IN_PROGRESS, ILLEGAL_GENERATION
		l.require(rare, Refusals, "commits while the group waits for its assignment", "0s hold sync-group from {all} for 9s; 0s stop {B} for 1s")
		l.require(rare, Refusals, "commits of the previous generation", "0s hold join-group-answer from rest for 9s; 0s stop {B} for 1s")
	}
	if l.of.TransactionMs > 0 { // INVALID_PRODUCER_EPOCH, PRODUCER_FENCED, INVALID_TXN_STATE
		for _, class := range l.classes([]string{"produce", "txn-offsets", "end-txn"}) {
			l.require(rare, Refusals, class+" arrives after the transaction timeout", "0s hold %s from {A} for %v", class, beyond(clock.Ms(l.of.TransactionMs)+expiryCheck))
		}
	}
}
