package causes

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// The traffic cannot show why a process hangs. It shows the step that the process owes, the last error that it got, and what it still
// asks for.

// kept adds what happened to the last machine that got a record, which no commit has passed since.
func (t *lossRules) kept() {
	got := t.x.Got
	t.hitOrCrashed(got.Machine, got.At, ledger.Forever)
	t.revoked(got.Machine, got.At, ledger.Forever)
	t.removed(got.Machine, got.At, ledger.Forever)
	if t.Group != "" {
		t.add(ledger.Event{At: got.At, Kind: ledger.NotCommitted, Group: t.Group}.On(t.x.Record)).aside()
	}
	t.noProgress(got.Machine, got.At)
	if stores := t.UnreadStores(got.Machine, t.x.Input); len(stores) > 0 {
		t.doubt(claim(DoubtStored, Proof{"fetch": t.fetch, "stores": noteWords(stores...)}))
	}
}

// unread adds what happened to the last owner of a partition that nobody reads any more.
func (t *lossRules) unread() {
	r, owner := t.x.Record, t.x.Idle
	t.add(ledger.Event{At: r.At, Kind: ledger.NotConsumed, Group: t.Group}.On(r))
	if owner == nil {
		return
	}
	t.add(owner.As(ledger.Assigned)).as("last-owner").aside()
	t.hitOrCrashed(owner.Machine, t.x.Work.From, ledger.Forever)
	t.removed(owner.Machine, owner.At, ledger.Forever)
	t.noProgress(owner.Machine, r.At)
	if g := t.Groups[t.Group]; g.Rebalancing > 0 && len(g.Members) > 0 {
		t.add(ledger.Event{At: g.Rebalancing, Kind: ledger.Rebalance, Group: t.Group}).as("endless-rebalance")
	}
}

// noProgress says that a machine lives, but has made no progress although it has had a record to process since a time.
func (t *lossRules) noProgress(machine string, since time.Duration) {
	last := t.LastProgress(machine)
	isIdle := 0 < last && last <= since+ledger.LongIdle && t.Now >= max(last, since)+ledger.LongIdle
	if isIdle && t.Running(machine) && t.MissingToTheEnd(t.x.Input) && len(t.CrashesOf(machine, since, ledger.Forever)) == 0 {
		t.fact(claim(FactNoProgress, Proof{"idle": note(ledger.Event{At: last, Until: t.Now, Kind: ledger.Observed, Machine: machine})}))
	}
}

// held explains a record that no commit has passed.
func (t *lossRules) held() (Loss, Claim) {
	isReceived := t.fetch != nil
	switch {
	case slices.ContainsFunc(t.attempts, func(a ledger.Attempt) bool { return a.Done && a.Statement != nil }):
		return LostInOutput, Claim{}
	case len(t.attempts) > 0 && (!isReceived || t.x.IsOvertaken()):
		return LostInOutput, t.notRetried(t.attempts, nil)
	case isReceived && t.x.IsOvertaken():
		return GivenUp, Claim{}
	}
	return StillWaiting, t.waiting()
}

// waiting says which step a record waits for, and what the machine that owes it did last.
func (t *lossRules) waiting() Claim {
	r, got, owner := t.x.Record, t.x.Got, t.Owner(ledger.Forever)
	isNewOwner := owner != nil && (got == nil || owner.At > got.At && (owner.Machine != got.Machine || t.FirstEnd(got.Machine, got.At) < owner.At))
	if t.Owes = t.x.Work.Machine; isNewOwner {
		t.Owes = owner.Machine
	}
	machine, crashes := t.Owes, t.CrashesOf(t.Owes, r.At, ledger.Forever)
	switch n := len(crashes); {
	case machine == "" && t.Next(0, ledger.Is(history.Positioned)) == nil && t.x.Unsent == nil && !t.IsShared():
		return claim(NoConsumer, Proof{"unread": t.add(ledger.Event{At: r.At, Kind: ledger.NotConsumed, Group: t.Group}.On(r))})
	case machine == "":
		return Claim{}
	case n > 1 && crashes[n-1].At > t.Now-ledger.LongestAttempt, n == 1 && !isNewOwner && got != nil && crashes[0].At >= got.At:
		t.lastError(machine, crashes[n-1].At-ledger.Recently)
		return t.exits(crashes)
	}
	last := t.fetch
	if isNewOwner {
		last = t.add(owner.As(ledger.Assigned))
	}
	if !t.Running(machine) {
		return claim(Down, Proof{"last": last})
	}
	since := r.At // each start has harmless errors
	if len(t.Faults) > 0 {
		since = min(since, max(t.Faults[0].Time(), min(r.At, t.LastProgress(machine))-ledger.Recently))
	}
	t.hit(machine, since, r.At)
	why := claim(Stalled, Proof{"fetch": last, "activity": t.activity(machine)})
	isOwner := owner != nil && owner.Machine == machine && t.Revocation(machine, owner.At, t.Now) == nil
	leavesOut := isOwner && t.Tap.LeavesOut(machine, r.In(), t.Now-ledger.LongIdle)
	isRetrying := len(t.attempts) > 0 && !isNewOwner && t.attempts.Last().From > t.Now-ledger.LongIdle
	switch silent := t.silentProducer(machine, t.Now-ledger.LongIdle); {
	case silent.Exists():
		return t.afterTrouble(machine, t.Now, claim(SilentProducer, why.Proof).as("silent-and-waiting").before(silent))
	case isOwner && !isNewOwner && !isRetrying && t.hasPaused(machine, leavesOut):
		why.Code, why.Wording = NotFetching, "paused"
		why.Proof["owner"], why.Proof["attempt"] = t.add(owner.As(ledger.Assigned)), t.rollback
		if len(t.attempts) > 0 {
			why.Proof["attempt"] = t.lastAttempt(t.attempts, t.x.ID)
		}
	case len(t.attempts) > 0 && !isNewOwner:
		why.Wording, why.Proof["attempt"] = "stalled-after-attempt", t.lastAttempt(t.attempts, t.x.ID) // a library may fail further ones without a request
		if isRetrying {
			t.firstTrouble(machine, since)
			return claim(Retrying, why.Proof)
		}
	case t.rollback != nil && !isNewOwner:
		why.Wording, why.Proof["attempt"] = "stalled-after-attempt", t.rollback
	case leavesOut:
		why.Code, why.Wording = NotFetching, "partition-left-out"
		why.Proof["owner"] = t.add(owner.As(ledger.Assigned))
	case isNewOwner:
		why.Code = NotFetching
	}
	if other := t.LastSend(machine); len(t.attempts) == 0 && other != nil && other.Send().Acks != 0 && !ledger.Acked(*other) {
		why.Proof["other"] = note(ledger.SendOf(*other))
	}
	return t.afterTrouble(machine, since, why)
}

// hasPaused reports whether the application on a machine still polls, and has stopped its client from fetching the record's partition.
// leavesOut says that it fetches others. A client that gets errors, or is cut off, may be unable to fetch.
func (t *lossRules) hasPaused(machine string, leavesOut bool) bool {
	idle, probe := t.Now-ledger.LongIdle, timeline{Partition: t.Partition}
	isHindered := probe.lastError(machine, idle) != nil || slices.ContainsFunc(t.Spans, func(s ledger.Span) bool { return s.To > idle })
	return !isHindered && t.KeepsPolling(machine, t.x.Got.At) && (leavesOut || max(t.Tap.UseOf(machine).Latest[kmsg.Fetch], t.LastProgress(machine)) < idle)
}

// exits is the cause for the crashes of a machine.
func (t *timeline) exits(crashes []ledger.Crash) Claim {
	last := t.add(crashes[len(crashes)-1].Event())
	last.Tries = len(crashes)
	return claim(Exits, Proof{"exit": last})
}

// producerAPIs are the requests of a producer.
var producerAPIs = []kmsg.Key{kmsg.Produce, kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn, kmsg.TxnOffsetCommit, kmsg.EndTxn}

// silentProducer is the cause if the producer of a running process got an error before a time, and never sent a request again. Some
// libraries leave their producer in a fatal state after one error.
func (t *timeline) silentProducer(machine string, before time.Duration) Claim {
	var last time.Duration
	for _, key := range producerAPIs {
		last = max(last, t.Tap.UseOf(machine).Latest[key])
	}
	probe := timeline{Partition: t.Partition}
	e := probe.lastError(machine, last, producerAPIs...)
	if e == nil || e.At > before || t.FirstEnd(machine, e.At) < t.Now {
		return Claim{}
	}
	return claim(SilentProducer, Proof{"error": t.add(e.Event).as("producer-error").wrong(machine)})
}

// afterTrouble puts before the cause of a stall what preceded it. Most of them only say where the work has stopped, and an error before
// a stall is often only a consequence of the bug. Those become a fact, and the result is zero.
func (t *lossRules) afterTrouble(machine string, since time.Duration, why Claim) Claim {
	switch trouble := t.firstTrouble(machine, since); {
	case trouble["thread"] != nil:
		return claim(ThreadExited, trouble).before(why)
	case trouble["error"] != nil:
		why = claim(why.Code, trouble).as("after-error").before(why)
	}
	if why.Code == NotFetching || why.Code == SilentProducer {
		return why
	}
	t.symptom = why
	return Claim{}
}

// firstTrouble adds the last error response and the last error message of a stalled machine since a time. It returns those after which
// the machine made no progress.
func (t *lossRules) firstTrouble(machine string, since time.Duration) Proof {
	proof, progress := Proof{}, t.LastProgress(machine)
	if e := t.lastError(machine, since); e != nil {
		e.minor()
		for key, at := range t.Tap.UseOf(machine).Latest { // unordered: one key has the name
			if key.Name() == e.API && at <= e.At && progress <= e.At { // it never got over that error
				proof["error"] = e
			}
		}
	}
	line, exit := t.lastWords(machine, since)
	if proof["line"] = line; exit != nil && exit.At >= progress {
		proof["thread"] = exit
	}
	return proof
}

// chores are the requests that tell nothing about the work of a client.
var chores = []kmsg.Key{kmsg.ApiVersions, kmsg.SASLHandshake, kmsg.SASLAuthenticate, kmsg.GetTelemetrySubscriptions, kmsg.PushTelemetry}

// activity returns a note whose Args are the requests that a machine still sends, and whose Series has those that it stopped last.
func (t *timeline) activity(machine string) *Entry {
	const mostEnded = 3
	e, latest := noteMachine(machine), t.Tap.UseOf(machine).Latest
	for key := range kmsg.Key(kmsg.MaxKey + 1) {
		switch at := latest[key]; {
		case at == 0 || slices.Contains(chores, key):
		case at > t.Now-ledger.LongIdle:
			e.Args = append(e.Args, key.Name())
		case key != kmsg.Metadata: // a timer asks for it every few minutes
			e.Series = append(e.Series, ledger.Event{At: at, API: key.Name()})
		}
	}
	slices.SortStableFunc(e.Series, func(a, b ledger.Event) int { return cmp.Compare(a.At, b.At) })
	e.Series = e.Series[max(len(e.Series)-mostEnded, 0):]
	return e
}

// Waiting returns those of some missing records that the group can still process: they are in the log, it has neither committed nor
// jumped past them, and it has finished no later one. It returns nil if the run cannot show that, as without a group or behind another service.
func Waiting(x *ledger.Loss, loss Loss, missing ledger.Records) ledger.Records {
	topic := x.Input.Topic
	if x.Group == "" || x.Record.Topic != topic || x.IsShared() || len(x.Deletions) > 0 {
		return nil
	}
	commitOf, done, reached := x.CommitsOf(), ledger.FirstEffects(x.Effects), map[int]int64{}
	for _, r := range x.Inputs {
		if _, has := done[r.ID()]; has && r.Topic == topic {
			reached[r.Partition] = max(reached[r.Partition], r.Offset)
		}
	}
	members, positions := map[string]bool{}, map[wiretap.Partition]int64{}
	delivered := map[wiretap.Partition]time.Duration{}
	for _, e := range x.EventsOf(history.Assigned, history.Positioned, history.Delivered, history.ListDone) {
		switch {
		case e.Kind == history.Assigned && e.Group == x.Group:
			members[e.Machine] = true
		case !members[e.Machine] || e.Consumer().Groupless:
		case e.Kind == history.Delivered:
			delivered[e.In] = e.At
		case e.Kind == history.Positioned || x.SoughtEnd(delivered[e.In], e):
			positions[e.In] = e.Offset
		}
	}
	return xslices.Filter(missing, func(r ledger.Record) bool {
		if r.Topic != topic || r.Offset < max(reached[r.Partition], positions[r.In()]) || r.Place() == x.Input.Place() && loss != StillWaiting {
			return false
		}
		mayBeGone := func(l checks.Loss) bool { return l.Name == fmt.Sprintf("%s-%d", r.Topic, r.Partition) }
		return commitOf(r) == nil && !slices.ContainsFunc(x.Allowed, mayBeGone) && (r.Send() == nil || r.Send().Acks == -1)
	})
}
