package promise

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/sim/service"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

// Pace is the part of service.Pace that the waits of a run follow.
type Pace struct{ Effects time.Duration }

// LongestPace is service.LongestPace.
const LongestPace = time.Duration(service.LongestPace)

// TellWait adds how long Trial has waited for the missing result of a failure. setting is what changes that time.
func (w *Witness) TellWait(f *Failure, setting string) {
	if w.Waited > 0 && (f.Kind == Lost || f.fallsShort) {
		f.AddFact(causes.FactWaitedInVain, "Trial waited %v of virtual time for a late result; %s sets this time", w.Waited.Round(time.Second), setting)
	}
}

// NextWrite is the time within which the services write what they have received.
func (p Pace) NextWrite() time.Duration {
	return time.Duration(service.WithMargin(clock.Duration(p.Effects)))
}

// Slack is what each wait for progress gets in addition. A service may repeat a failed write only at its next turn.
func (p Pace) Slack() time.Duration { return 2 * p.Effects }

// worker stands for one replica: by its name, or else by a partition. Each has its own timer, so their waits count apart.
type worker struct {
	machine string
	in      wiretap.Partition
}

func longestOfWorkers(waits map[worker][]wait) (longest time.Duration) {
	for _, own := range waits { // unordered: a maximum
		longest = max(longest, longestAsOldest(own))
	}
	return longest
}

// EffectWait returns the longest time for which the oldest record of a replica has waited for its first effect. A record without
// one does not count.
func EffectWait(records Records, effects []Effect) time.Duration {
	first, waits := ledger.FirstEffects(effects), map[worker][]wait{}
	for _, r := range records {
		if x, has := first[r.ID()]; has {
			by := cmp.Or(worker{machine: x.Machine}, worker{in: r.In()})
			waits[by] = append(waits[by], wait{r.At, x.At})
		}
	}
	return longestOfWorkers(waits)
}

// CommitWait is EffectWait for commits. open says that a record has none yet, although a client keeps offsets for its partition.
func (w *Witness) CommitWait(records Records) (longest time.Duration, open bool) {
	events, waits := w.EventsOf(history.CommitInvoked, history.GroupOffset).ByPartition(), map[worker][]wait{}
	for _, r := range records {
		own := events[r.In()]
		// Some services commit the offset of their last record, and not the next one.
		commit := own.Next(0, func(e *ledger.ClientEvent) bool {
			return e.Kind == history.CommitInvoked && (e.Offset > r.Offset || e.Offset == r.Offset && e.At >= r.At)
		})
		if commit != nil {
			by := worker{machine: commit.Machine}
			waits[by] = append(waits[by], wait{r.At, commit.At})
		}
		open = open || commit == nil && len(own) > 0
	}
	return longestOfWorkers(waits), open
}

// Uncommitted reports whether the partition of a record has no committed offset, or one that has not passed the record.
func (w *Witness) Uncommitted(r Record) bool {
	offsets := w.Tap.Committed(r.In())
	for _, next := range offsets { // unordered: the result is the same
		if next <= r.Offset {
			return true
		}
	}
	return len(offsets) == 0
}

// AsDelivered returns records with the times of their last deliveries. Their waits then leave out the start of a service.
func (w *Witness) AsDelivered(records Records) Records {
	all, records := w.DeliveriesByPosition(), slices.Clone(records)
	for i, r := range records {
		if own := all[ledger.PositionOf(r)]; len(own) > 0 {
			records[i].At = own[len(own)-1].At
		}
	}
	return records
}

// RepeatWork reports whether two machines get the same records in each partition from which one of them gets any. Members of the
// same group do so only because of a rebalance.
func (w *Witness) RepeatWork(a, b string) bool {
	if slices.ContainsFunc(w.Tap.UseOf(a).Groups, func(group string) bool { return slices.Contains(w.Tap.UseOf(b).Groups, group) }) {
		return false
	}
	read, repeated := map[wiretap.Partition]bool{}, map[wiretap.Partition]bool{}
	for p, own := range w.DeliveriesByPosition() { // unordered: the results are sets
		got := func(machine string) bool {
			return slices.ContainsFunc(own, func(e *ledger.ClientEvent) bool { return e.Machine == machine })
		}
		if got(a) || got(b) {
			read[p.In] = true
		}
		if got(a) && got(b) {
			repeated[p.In] = true
		}
	}
	return len(read) > 0 && len(repeated) == len(read)
}
