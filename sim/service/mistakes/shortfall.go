package mistakes

import (
	"trial/sim/green"
	"trial/sim/service/promise"
)

// Incomplete is the kind of an entry that accepts a shortfall.
const Incomplete promise.Symptom = "incomplete"

// OfShortfall returns the entry for a shortfall of a trial.
func OfShortfall(trial string, s green.Shortfall) Entry {
	return Entry{Trial: trial, Kind: Incomplete, Subject: s.Subject}
}

// Excusing returns the entry that accepts a shortfall, or nil.
func (l List) Excusing(s green.Shortfall) *Entry {
	for _, e := range l.Accepted() {
		if e.Kind == Incomplete && e.Subject == s.Subject {
			return &e
		}
	}
	return nil
}
