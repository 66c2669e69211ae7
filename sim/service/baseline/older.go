package baseline

import (
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/identity"
	"trial/sim/service/known"
	"trial/sim/verdict"
)

// This file converts the entries that earlier releases stored. Read does that once, and the file on disk doesn't change.

// Converted returns an entry in the terms that runs have. One without a version has a cause and a step in place of signs, may have files
// in place of lines, and may name a known problem in another way.
func (e Entry) Converted() Entry {
	if e.Version > 0 || e.isOfBroker() {
		return e
	}
	isExact, at := e.IsExact(), []Place(nil)
	if e.Version, e.Problems = e.guessedVersion(), e.possibleProblems(); !e.FailsNoRun() {
		e.Observed, e.ByCause = xslices.Union(e.Observed, e.possibleSigns()), true
	}
	switch _, hasOwnSigns := signsOfCause[e.Cause]; {
	case !isExact && !e.FailsNoRun() && e.Accepted != "" && len(e.Code) > 0:
		at = wholeFiles(e.Code)
	case !isExact, e.Harm != "" && e.Kind == identity.Lost && e.Cause != "" && !hasOwnSigns: // such a cause chose another line than a run has
		at = []Place{{WholeFile: true}}
	}
	if e.At = slices.Concat(e.At, at); !isExact {
		e.Situations = e.Only
	}
	return e
}

// mayBlameOther reports whether an accepted entry may name another service than the one whose bug it was recorded for. Only a run shows
// that a test has a pipeline.
func (e Entry) mayBlameOther(seen Entry) bool {
	namesNobody := seen.SkipAmongServices && e.Service == "" && seen.Service != "" && e.Known == ""
	return e.Accepted != "" && (seen.Pipeline || namesNobody) && e.Version < service.PipelinesTraced
}

// OldBaseline is the code of the notes about an old entry that may hide a new bug.
const OldBaseline = "old-baseline"

const howToRefresh = "remove the entry, rerun with --keep-going (Config.KeepGoing in a Go test), and run the last accept command in the report"

// RefreshNote is for a search in which an Occurrence is Later.
func RefreshNote() verdict.Note {
	return verdict.Notef(OldBaseline, "an accepted bug also occurs in scenarios that are newer than its entry in %s; it stays accepted there, "+
		"but may hide a new bug; to refresh the file, %s", FileName, howToRefresh)
}

// Notes returns a note if entries lack something that limits those which Trial writes today.
func (l List) Notes() []verdict.Note {
	n := xslices.Count(l.Accepted(), func(e Entry) bool {
		isWide := !e.IsExact() || e.isEarly() && e.Known == "" && !e.isLimited() || e.Kind == identity.WrongResult && e.ByCause
		return isWide && !e.FailsNoRun() && !e.isOfBroker()
	})
	if n == 0 {
		return nil
	}
	return []verdict.Note{verdict.Notef(OldBaseline, "%s accepts %s without a situations:, under: or observed: list, which may hide new bugs; to tighten that, %s",
		FileName, phrase.Count(n, "failure"), howToRefresh)}
}

// guessedVersion is 2 for an entry with something that version 1 never wrote. Other entries of the two versions look alike.
func (e Entry) guessedVersion() int {
	kinds := []identity.Symptom{Incomplete, identity.Symptom(exits.NeedlessExit), identity.Symptom(exits.DataRace)}
	if len(e.Under) > 0 || slices.ContainsFunc(e.Situations, service.NamesWindow) || slices.Contains(kinds, e.Kind) {
		return 2
	}
	return 1
}

// possibleProblems returns the ids of the known problems that an entry without a version stands for, or nil if the usual rule applies.
func (e Entry) possibleProblems() []string {
	switch {
	case e.Known != "" && e.Accepted != "" && e.IsExact(): // it has no signs of its own that could tell another problem from it
		return []string{e.Known}
	case e.Known != "":
		return append(xslices.Filter(known.IDs(), func(id string) bool { return known.NameOf(id) == e.Known }), e.Known)
	case e.Accepted == "" || !e.IsExact(): // these were plain failures in version 1
		return []string{"", "librdkafka-static-fenced", "kafka-go-frozen-broker", "kafkajs-frozen-broker"}
	}
	return nil
}

// The signs that a failure can have, by the cause that an entry without a version has, or else by its step.
var (
	redeliveredOnly = []identity.Sign{identity.Redelivered}
	signsOfCause    = map[identity.Cause][]identity.Sign{
		identity.EarlyRelease: {identity.Consumed}, Dropped: {identity.Failed}, "weak-acks": {identity.Unreplicated},
		"starts-at-end": {identity.Reset}, "missed-truncation": {identity.Unread}, "producer-not-idempotent": {identity.DeliveredOnce},
		"no-transaction": redeliveredOnly, "no-commit-at-revocation": redeliveredOnly, "commit-too-low": redeliveredOnly,
		"offsets-outside-transaction": redeliveredOnly, "no-fencing": redeliveredOnly,
	}
	signsOfStep = map[identity.Step][]identity.Sign{
		"":                  {identity.Pending, identity.Reset, identity.Unread, identity.Consumed},
		identity.InLog:      {identity.Pending, identity.Unread, identity.Consumed},
		identity.AtDelivery: {identity.Pending, identity.Reset, identity.Unread},
		identity.AtOutput:   {identity.Pending, identity.Consumed},
		identity.InStore:    {identity.Pending, identity.Consumed},
	}
)

// possibleSigns returns the signs that the failure of an entry can have.
func (e Entry) possibleSigns() []identity.Sign {
	signs, isListed := signsOfCause[e.Cause]
	if !isListed || e.Unproven || !e.IsExact() { // it also stood for records that did not prove its cause
		signs = slices.Concat(signs, e.signsWithoutCause())
	}
	if e.Cause == "starts-at-end" && len(e.At) == 0 { // the only sign of a share group
		signs = append(slices.Clip(signs), identity.Consumed)
	}
	if e.Kind == identity.WrongResult {
		signs = append(slices.Clip(signs), identity.TooHigh, identity.TooLow, identity.MissingRows, identity.ExtraRows)
	}
	return signs
}

// wholeFiles returns the places for the files of some roles. Runs with one bug show different roles, so the others may be in any of them.
func wholeFiles(byRole map[string][]string) (at []Place) {
	all := xslices.Union(xslices.Map(roles, func(role string) []string { return byRole[role] })...)
	for _, role := range append([]string{unusualRole}, roles...) {
		files := byRole[role]
		if len(files) == 0 {
			files = all
		}
		for _, file := range files {
			at = append(at, Place{Role: role, File: file, WholeFile: true})
		}
	}
	return at
}

// signsWithoutCause returns those of any failure at the step of the entry.
func (e Entry) signsWithoutCause() []identity.Sign {
	if e.Kind == identity.Repeated {
		return []identity.Sign{identity.Redelivered, identity.DeliveredOnce}
	}
	signs, isListed := signsOfStep[e.Step]
	if !isListed {
		signs = []identity.Sign{identity.Consumed}
	}
	if e.Cause == "" { // no release had a cause for acks=0
		signs = append(slices.Clip(signs), identity.Unreplicated)
	}
	// The first release had no cause for an error before the loss, and later ones named only the other cause if there were two.
	if slices.Contains(signs, identity.Consumed) && (!e.IsExact() || e.Cause != "" && e.Cause != identity.EarlyRelease) {
		signs = append(slices.Clip(signs), identity.Failed)
	}
	return signs
}
