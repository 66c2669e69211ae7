package promise

import (
	"fmt"
	"slices"
	"time"
	"trial/faults"

	"trial/engine/kafka/view"
	"trial/internal/text/phrase"
	"trial/sim/service/ledger"
)

// A share group gives up on a record after some deliveries. If faults have used them up, no code of a service could have
// prevented that. So such a record may lack its effect.

// aftermath is how long clients may need to notice that a fault has ended.
const aftermath = 30 * time.Second

// disturbed reports whether any fault has been in progress between two times, or shortly before.
func (w *Witness) disturbed(faults Faults, from, to time.Duration) bool {
	from -= aftermath
	return slices.ContainsFunc(w.Spans, func(s ledger.Span) bool { return s.From <= to && from <= s.To }) ||
		slices.ContainsFunc(faults, func(f Fault) bool { return from <= time.Duration(f.At) && time.Duration(f.At) <= to })
}

// Spoiled reports whether a fault may have ended a delivery. A release is the decision of a service, unless it had to stop.
func (w *Witness) Spoiled(all Faults, a ledger.ShareDelivery) bool {
	if a.End.Cause != view.ShareReleased {
		return a.Ended > 0 && w.disturbed(all, a.At, a.Ended)
	}
	return slices.ContainsFunc(all, func(f Fault) bool {
		return f.Own >= 0 && a.At-time.Second <= f.Time() && f.Time() <= a.Ended && f.Action() == faults.Stop && f.Names(a.Machine)
	})
}

// letterTime is the time in which a leader writes a dead letter, with its retries.
const letterTime = 2 * time.Minute

// Excuse lets a check accept records that a share group has archived because of faults.
func (w *Witness) Excuse(b *Check, faults Faults) {
	if !w.UsesShareGroups() {
		return
	}
	var life *ledger.ShareLife
	var groups []string
	b.Excuses = func(r Record) bool {
		if life == nil {
			life = w.ShareLife()
			groups = life.Groups()
		}
		archived := false
		for _, group := range groups {
			all := life.Deliveries(group, r)
			if len(all) == 0 {
				continue
			}
			switch end := all[len(all)-1].End; {
			case end.State == view.ShareArchiving && slices.ContainsFunc(b.Effects, isLetter) && w.disturbed(faults, end.At, end.At+letterTime):
			case !all[len(all)-1].IsArchived(), end.Cause == view.ShareRejected:
				return false
			case !slices.ContainsFunc(all, func(a ledger.ShareDelivery) bool { return w.Spoiled(faults, a) }):
				return false
			}
			archived = true
		}
		return archived
	}
}

// Excused returns the records without an effect that Broken has accepted, and a sentence about them.
func (b *Check) Excused() (Records, string) {
	if len(b.spared) == 0 {
		return nil, ""
	}
	return b.spared, fmt.Sprintf("a share group has archived %s without an effect, first %s. Faults used up the deliveries (share.delivery.count.limit) or "+
		"kept a broker from writing the dead letter, so this is no failure of the service", phrase.Count(len(b.spared), "record"), b.spared[0].Place())
}
