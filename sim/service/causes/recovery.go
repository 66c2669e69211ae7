package causes

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/report/recording"
	"trial/sim/service"
	"trial/sim/service/ledger"
)

// These rules explain a service that does not recover from its faults.

// OfCrashLoop explains the crashes of one machine.
func OfCrashLoop(crashes []ledger.Crash) *Explanation {
	t := newTimeline(nil)
	for i, c := range crashes {
		t.add(c.Event()).Aside = i > 1
	}
	t.Cause = t.exits(crashes)
	return t.finish("")
}

// OfOutOfMemory shows the kills of a machine at its memory limit, and the faults since a time that preceded them.
func OfOutOfMemory(kills []ledger.Crash, all ledger.Faults, since time.Duration) *Explanation {
	t := newTimeline(nil)
	for _, f := range xslices.Filter(all, func(f ledger.Fault) bool { return since <= f.Time() && f.Time() <= kills[0].At }) {
		t.add(f.As(either(service.IsEvent(f.Spec), ledger.Workload, ledger.FaultInjected), ""))
	}
	if t.add(kills[0].Event()); len(kills) > 1 {
		t.repeats(ledger.Exited, len(kills)-1, kills[len(kills)-1].At, 0)
	}
	return t.finish("")
}

// OfChurn explains the rebalances of one group since a time, or the changes of one id between machines.
func OfChurn(h *ledger.History, churn []wiretap.Churn, since time.Duration, crashes []ledger.Crash) *Explanation {
	const shown = 4
	t, last, kind := newTimeline(nil), churn[len(churn)-1], ledger.Joined
	if last.Fencing {
		kind = ledger.TookID
	}
	var latest *Entry
	for _, c := range churn[len(churn)-shown:] {
		latest = t.add(ledger.Event{At: c.At, Kind: kind, Machine: c.Machine})
	}
	removals, most := map[string]int{}, 2 // by how the members went
	for _, b := range xslices.Filter(h.Removals(last.Group), func(b recording.BrokerEvent) bool { return b.At >= since && !last.Fencing }) {
		b.Node = ""
		e := note(ledger.OfBroker(b))
		if churn[len(churn)-shown].At <= b.At && b.At <= last.At {
			e = t.add(e.Event).minor().saying("member-removed", b.Member)
		}
		if removals[b.Why]++; removals[b.Why] > most && (b.Why == "expired" || b.Why == "late" || b.Why == "left") {
			most, e.Tries, t.Cause = removals[b.Why], removals[b.Why], claim(MembersRemoved, Proof{"removal": e})
		}
	}
	crashes = xslices.Filter(crashes, func(c ledger.Crash) bool { return c.At >= since })
	if n := len(crashes); n > 1 {
		t.Cause = t.exits(xslices.Filter(crashes, func(c ledger.Crash) bool { return c.Machine == crashes[n-1].Machine }))
	}
	if last.Fencing {
		t.Cause = claim(SharedID, Proof{"fencing": latest})
	}
	return t.finish("")
}

// Loop is the last complete lap of a record that is delivered again and again. At most one of the pointers matters, in their order.
type Loop struct {
	Deliveries [2]ledger.Event // that begin and end the lap
	Since      time.Duration   // the first lap
	Size       int             // of the record, if it is large
	// Eviction is the removal of a member, if several laps follow one.
	Eviction         *ledger.Event
	Exit             *ledger.Crash
	Refused, Aborted *wiretap.Batch
}

// OfLoop explains an endless redelivery.
func OfLoop(l *ledger.Ledger, x Loop) *Explanation {
	t, who := newTimeline(l), x.Deliveries[0].Machine
	proof := Proof{"fetch": t.add(x.Deliveries[0]).named(), "again": t.add(x.Deliveries[1]).named()}
	t.Fix = Claim{Wording: "fix-limit-retries"}
	switch {
	case x.Eviction != nil:
		who, t.Fix.Wording = x.Eviction.Machine, "fix-shorter-batches"
		t.Cause = claim(Evicted, Proof{"eviction": t.withTimeout(t.add(*x.Eviction)).as("evicted"), "again": proof["again"]}).as("evicts-each")
	case x.Exit != nil:
		t.Cause = claim(Exits, Proof{"exit": t.add(x.Exit.Event())}).as("exits-before-commit")
	case x.Refused != nil:
		b := x.Refused
		proof["send"] = t.add(ledger.Event{At: b.Sent, Kind: ledger.Produced, Machine: who, Outcome: ledger.Rejected, Error: wire.ErrorName(b.Code)}.In(b.Partition)).as("batch-refused")
		t.Cause = claim(SendRefused, proof)
	case x.Aborted != nil:
		proof["abort"] = t.add(ledger.Event{At: x.Aborted.Txn.Ended, Kind: ledger.TxnEnd, Machine: who}.Within(x.Aborted.Txn))
		t.Cause = claim(Aborts, proof)
	default:
		t.Cause = claim(Rewound, proof).as("seeks-back")
	}
	if x.Size > 0 {
		t.fact(Claim{Wording: "large-record", Proof: Proof{"fetch": proof["fetch"], "size": note(ledger.Event{Kind: ledger.Observed, Count: x.Size})}})
	}
	if e := RepeatedError(t.Tap, []string{who}, x.Since); e != nil && x.Refused == nil {
		t.fact(Claim{Wording: "repeated-error", Proof: Proof{"error": e}})
	}
	t.Cause.Proof["line"], t.Cause.Proof["thread"] = t.lastWords(who, x.Deliveries[0].At)
	return t.finish(who)
}

// OfSilence explains why a running instance is no longer a member of its group.
func OfSilence(l *ledger.Ledger, machine string) *Explanation {
	t, use := newTimeline(l), l.Tap.UseOf(machine)
	proof := Proof{"activity": t.activity(machine), "error": t.ignoredHeartbeats(machine)}
	if proof["error"] == nil {
		proof["error"] = t.lastError(machine, use.Member)
	}
	t.Cause, t.Fix = claim(NoRejoin, proof), Claim{Wording: "fix-rejoin"}
	// A process whose producer is dead may retry a send for so long that it misses its polls.
	silent := t.silentProducer(machine, use.Member+ledger.Heartbeats)
	switch joined := max(use.Latest[kmsg.JoinGroup], use.Latest[kmsg.ConsumerGroupHeartbeat], use.Latest[kmsg.StreamsGroupHeartbeat], use.Latest[kmsg.ShareGroupHeartbeat]); {
	case silent.Exists():
		t.Cause, t.Fix = claim(SilentProducer, proof).as("silent-and-left").before(silent), Claim{Wording: "fix-new-producer"}
	case joined > use.Member:
		t.Cause.Code = RejoinFails
	}
	return t.finish(machine)
}
