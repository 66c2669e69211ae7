package baseline

import (
	"trial/internal/data/xslices"
	"trial/sim/service/identity"
	"trial/sim/verdict"
)

// Incomplete is the kind of an entry that accepts a shortfall.
const Incomplete identity.Symptom = "incomplete"

// OfShortfall returns the entry for a shortfall of a trial.
func OfShortfall(trial string, s verdict.Shortfall) Entry {
	return Entry{Trial: trial, Kind: Incomplete, Subject: s.Subject}
}

// Excusing returns the entry that accepts a shortfall, or nil.
func (l List) Excusing(s verdict.Shortfall) *Entry {
	return xslices.Find(l.Accepted(), func(e *Entry) bool { return e.Kind == Incomplete && e.Subject == s.Subject })
}
