package share

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/share/state"
	"trial/internal/mutant"
)

// mutantState is the state that only mutants need. The zero value has no mutant.
type mutantState struct {
	id         string
	host       engine.Host // may be nil
	acquired   bool        // SHR-02: a fetch has used the loaded state
	deadlocked bool        // SHR-07
}

// bug reports whether the mutant id is active. differs is whether it has an effect in this case.
func (w *window) bug(id string, differs bool) bool {
	m := &w.mutantState
	if !mutant.Enabled || m.id != id {
		return false
	}
	if m.host != nil {
		mutant.Infects(m.host, differs)
	}
	return true
}

// bugSHR01 is SHR-01 (KAFKA-18494): a leader ignores the gaps between the batches that it has loaded.
func (w *window) bugSHR01() {
	if !mutant.Enabled {
		return
	}
	for _, s := range slices.Clone(w.spans) {
		if s.unit.size == 0 && w.bug(mutant.SHR01, true) {
			w.archive(s.First, s.Last, state.Available)
		}
	}
}

// bugSHR02 is SHR-02 (KAFKA-19954): the first fetch after a load begins with the batch of the log, not at the start offset.
func (a *acquisition) bugSHR02(first int64) {
	w := a.w
	if !mutant.Enabled || w.mutantState.acquired {
		return
	}
	if w.mutantState.acquired = true; w.bug(mutant.SHR02, first < w.start) && first < w.start {
		below := state.Batch{First: first, Last: min(w.start, first+a.room) - 1, Status: state.Acquired, Deliveries: 1}
		a.taken, a.room = append(a.taken, below), a.room-size(below)
	}
}

// bugSHR03 is SHR-03 (KAFKA-19808): in a full window a fetch acquires up to its end, also beyond the records that it has read.
func (a *acquisition) bugSHR03(last int64) int64 {
	if a.w.bug(mutant.SHR03, last < a.w.end-1) {
		return a.w.end - 1
	}
	return last
}

// bugSHR04 is SHR-04 (KAFKA-18084): a released record is available while its write is in flight.
func (w *window) bugSHR04(s *span) {
	if mutant.Enabled && s.storing && s.becomes == state.Available && w.bug(mutant.SHR04, false) {
		s.Status, s.storing = state.Available, false
	}
}

// bugSHR04Written is the end of that write. It cancels the timer of the lock, which belongs to the next delivery by now.
func (w *window) bugSHR04Written(s *span, c change) bool {
	if !mutant.Enabled || c.Status != state.Available || s.storing && s.Deliveries == c.Deliveries || !w.bug(mutant.SHR04, s.Status == state.Acquired) {
		return false
	}
	if s.Status == state.Acquired {
		s.expires = clock.Never
	}
	return true
}

// bugSHR05 is SHR-05 (KAFKA-19476): after a failed write, a record whose lock has expired meanwhile is available, also at the
// delivery limit.
func (w *window) bugSHR05(changes []change, now clock.Instant, settings *Settings) {
	if !mutant.Enabled || w.mutantState.id != mutant.SHR05 {
		return
	}
	for _, c := range changes {
		w.update(c.First, c.Last, func(s *span) {
			if s.locked() && s.expires <= now && w.bug(mutant.SHR05, s.Deliveries >= settings.DeliveryLimit) {
				s.Status = state.Available
			}
		})
	}
}

// bugSHR07 is SHR-07 (KAFKA-20505): the end of a write deadlocks with a waiting fetch, if their threads meet. This engine has
// no threads, so a random choice stands for that. From then on the partition answers no acknowledgement.
func (p *partition) bugSHR07() bool {
	m := &p.window.mutantState
	if !mutant.Enabled || m.id != mutant.SHR07 {
		return false
	}
	m.deadlocked = m.deadlocked || len(p.waiting) > 0 && p.env.Stream("mutant").Chance(1, 10)
	return p.window.bug(mutant.SHR07, m.deadlocked) && m.deadlocked
}

// bugSHR07Blocks reports whether that deadlock keeps fetches from acquiring records.
func (w *window) bugSHR07Blocks() bool { return mutant.Enabled && w.mutantState.deadlocked }

// bugSynS3 is SYN-S3: a lock expires after a quarter of its duration.
func (w *window) bugSynS3(lock clock.Duration) clock.Duration {
	if w.bug(mutant.SynS3, true) {
		return lock / 4
	}
	return lock
}

// bugSynS4 is SYN-S4: an expired lock makes its record available, also at the delivery limit.
func (w *window) bugSynS4(c change) change {
	if w.bug(mutant.SynS4, c.Status != state.Available) {
		c.Status = state.Available
	}
	return c
}

// bugSynS6 is SYN-S6: a fetch with read_committed ignores the aborted transactions.
func (a *acquisition) bugSynS6() bool { return a.w.bug(mutant.SynS6, true) }

// bugSynS7 is SYN-S7: a fetch in record-limit mode acquires a new batch to its end.
func (a *acquisition) bugSynS7(exceeds bool) bool { return a.w.bug(mutant.SynS7, exceeds) }

// bugSynS8 is SYN-S8: the number of complete deliveries lacks the records of the write that stores it.
func (w *window) bugSynS8(s *span) bool {
	return mutant.Enabled && s.storing && w.bug(mutant.SynS8, true)
}
