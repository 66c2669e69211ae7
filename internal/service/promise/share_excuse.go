package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/engine/kafka/view"
	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// A share group gives up on a record after some deliveries. If faults have used them up, no code of a service could have
// prevented that. So such a record may lack its effect.

// span is the time of a fault.
type span struct{ from, to time.Duration }

func (w *Witness) struck(s run.Struck) {
	if s.Skipped == "" && !s.Ended {
		w.spans = append(w.spans, span{time.Duration(s.At), time.Duration(s.At.Add(s.Fault.For))})
	} else if s.Ended && s.Fault.Until.When != "" {
		w.spans = append(w.spans, span{time.Duration(s.Fault.At), time.Duration(s.At)})
	}
}

// aftermath is how long clients may need to notice that a fault has ended.
const aftermath = 30 * time.Second

// disturbed reports whether any fault has been in progress between two times, or shortly before.
func (w *Witness) disturbed(faults Faults, from, to time.Duration) bool {
	from -= aftermath
	return slices.ContainsFunc(w.spans, func(s span) bool { return s.from <= to && from <= s.to }) ||
		slices.ContainsFunc(faults, func(f Fault) bool { return from <= time.Duration(f.At) && time.Duration(f.At) <= to })
}

// spoiled reports whether a fault may have ended a delivery. A release is the decision of a service, unless it had to stop.
func (w *Witness) spoiled(faults Faults, a attempt) bool {
	if a.end.Cause != view.ShareReleased {
		return a.ended > 0 && w.disturbed(faults, a.at, a.ended)
	}
	word := wholeWord(a.machine)
	return slices.ContainsFunc(faults, func(f Fault) bool {
		at := time.Duration(f.At)
		return f.Own >= 0 && a.at-time.Second <= at && at <= a.ended && stops.MatchString(f.Text) && word.MatchString(f.Text+" "+f.Who)
	})
}

var stops = wholeWord("stop")

// letterTime is the time in which a leader writes a dead letter, with its retries.
const letterTime = 2 * time.Minute

// Excuse lets a check accept records that a share group has archived because of faults.
func (w *Witness) Excuse(b *Check, faults Faults) {
	if !w.UsesShareGroups() {
		return
	}
	var life *shareLife
	var groups []string
	b.excused = func(r Record) bool {
		if life == nil {
			life = w.shareLife()
			for i := range life.events {
				groups = xslices.AppendNew(groups, life.events[i].Group)
			}
		}
		archived := false
		for _, group := range groups {
			all := life.attempts(group, r)
			if len(all) == 0 {
				continue
			}
			switch end := all[len(all)-1].end; {
			case end.State == view.ShareArchiving && slices.ContainsFunc(b.Effects, Effect.isLetter) && w.disturbed(faults, end.at, end.at+letterTime):
			case end.State != view.ShareArchived && end.State != view.ShareArchiving, end.Cause == view.ShareRejected:
				return false
			case !slices.ContainsFunc(all, func(a attempt) bool { return w.spoiled(faults, a) }):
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
		"kept a broker from writing the dead letter, so this is no failure of the service", phrase.Count(len(b.spared), "record"), b.spared[0].place())
}
