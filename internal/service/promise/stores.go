package promise

import (
	"slices"
	"time"

	"trial/faults"
	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// vanished tells that a record had its effect, which is gone. It returns false if the effect was never seen.
func (s *recordStory) vanished(r Record) bool {
	at, seen := s.check.LastSeen[r.ID()]
	if !seen {
		return false
	}
	s.act(inStore, "", at, EvVanished.by(""), "its effect was in %s, and later it was gone", s.check.Name)
	ended := s.endedStores(at)
	changed := slices.ContainsFunc(s.statementsWith(r.ID()), func(x *wiretap.Statement) bool { return x.Writes && x.Sent >= at })
	if len(ended) > 0 && !changed {
		s.should = evident(notDurable, ended[0])
		s.because(whyStoreLoss, "the side effect was in %s at %s, and was gone after %s went down at %s", s.check.Name, When(at), ended[0], When(s.firstEnd(ended[0], at)))
		s.doubt(doubtHowLost, "whether it was outside a volume, was not synced, or was deleted at the start")
	}
	return true
}

// KeepOnlyStoreLoss withdraws the cause of a cluster's failure, unless its row was seen to vanish. The other causes assume that one
// process does all the work on a request, but Trial can't read what the instances of a cluster tell each other.
func (f *Failure) KeepOnlyStoreLoss() {
	if f.Code != whyStoreLoss {
		f.WithdrawCause()
		f.CodeIsAside, f.releaseDoubt = true, ""
	}
}

// doubtStores tells the faults of the stores. One may have destroyed an effect before anyone looked for it.
func (s *recordStory) doubtStores(r Record) {
	ended := s.endedStores(r.At)
	power := slices.ContainsFunc(s.lines, func(e Event) bool { return e.fault != nil && e.fault.Action() == faults.Power })
	if len(ended) > 0 && power && !s.should.settled {
		s.doubt(doubtPower, "whether %s had the effect, and lost it in the power failure", phrase.List(ended, "or"))
		if e := xslices.Find(s.lines, func(e *Event) bool { return e.step == atRelease }); e != nil {
			e.step = atReleaseOrInStore
		}
	}
}

// endedStores tells the faults of the stores since a time, and returns the machines whose programs have ended.
func (s *recordStory) endedStores(from time.Duration) (ended []string) {
	for _, machine := range s.check.Stores {
		s.hitOrCrashed(machine, from, forever)
		if s.firstEnd(machine, from) != forever {
			ended = append(ended, machine)
		}
	}
	return ended
}

// wrote tells the writes of a machine to its volume between two times. A service may keep its position there, and not in its group.
func (s *recordStory) wrote(machine string, from, to time.Duration) {
	const mostFiles = 2
	if s.check.Wrote == nil {
		return
	}
	writes := xslices.Filter(s.check.Wrote(machine), func(w Printed) bool { return from <= w.At && w.At <= to })
	if len(writes) == 0 {
		return
	}
	var files []string
	for _, w := range writes {
		files = xslices.AppendNew(files, w.Text)
	}
	if n := len(files) - mostFiles; n > 0 {
		files = append(files[:mostFiles], phrase.Count(n, "other file"))
	}
	until := ""
	if last := writes[len(writes)-1].At; When(last) != When(writes[0].At) {
		until = ", until " + When(last)
	}
	s.tell(writes[0].At, Data{Kind: EvFileWrite, Machine: machine, Args: files}, "%s wrote to its volume%s: %s", machine, until, phrase.List(files, "and"))
}

// MarkedOnVolume adds what the code shows about a lost record: a statement for it wrote to a volume at a time, and after its
// redelivery none did. It returns false unless the process ended soon after that write.
func (f *Failure) MarkedOnVolume(at time.Duration) bool {
	t := f.trail
	write := lastIndex(f.Events, func(e Event) bool { return e.Kind == EvFileWrite && e.Machine == t.Machine && e.At <= at })
	if write < 0 || f.CodeIsAside {
		return false
	}
	end := slices.IndexFunc(f.Events, func(e Event) bool {
		return at <= e.At && e.At < min(at+recently, t.From) && endedProcess(nil, e, f.Events[write])
	})
	if end < 0 {
		return false
	}
	f.Events, f.releaseDoubt = slices.Clone(f.Events), ""
	f.Events[write].Proves, f.Events[end].Proves = true, true
	f.because(reasonf(whyMarkedEarly, "%s stored the record in a database on its volume, and stopped before its work was done. "+
		"After the restart it queried that database, skipped the work, and %s", t.Machine, releaseVerbs[t.Release.Via]))
	return true
}
