package mistakes

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"trial/internal/xslices"
	"trial/sim/service"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/sim/service/repairs"
)

// Misplaced is the symptom of the warning about records in a wrong topic or partition.
const Misplaced promise.Symptom = "misplaced"

// Entry is a mistake, with the run that has shown it. Its YAML keys must not change.
//
// The keys that differ between entries come first, last, and after each three others. Git then shows two new entries as one conflict,
// and a user who keeps both sides of it gets two complete entries.
type Entry struct {
	// Label is the ID at the time of writing. It orders the file, and holds the dash, so that users can remove the next line.
	Label string `yaml:"id,omitempty"`
	// Accepted is the reason why the mistake may stay. It is "" for a kept one, which must not occur.
	Accepted string `yaml:"accepted,omitempty"`
	// Trial tells the trials of one folder apart. An entry without it holds for all.
	Trial string `yaml:"trial,omitempty"`

	Kind promise.Symptom `yaml:"kind"`
	// At has one place, or the lines of a setting. It is empty if the run shows none.
	At        []Place       `yaml:"at,omitempty,flow"`
	Known     string        `yaml:"known,omitempty"` // the problem of a library or of Kafka
	Subject   string        `yaml:"subject,omitempty"`
	Promise   string        `yaml:"promise,omitempty"`
	Service   string        `yaml:"service,omitempty"`
	Harm      string        `yaml:"harm,omitempty"` // see promise.HarmNames
	Situation string        `yaml:"found-by,omitempty"`
	Step      promise.Step  `yaml:"step,omitempty"`
	Cause     promise.Cause `yaml:"cause,omitempty"`
	// Situations are those in which the mistake occurs.
	Situations []string `yaml:"situations,omitempty"`
	// Unproven says that some records in these situations do not prove the cause.
	Unproven bool             `yaml:"unproven,omitempty"`
	Needs    []service.Family `yaml:"needs,omitempty,flow"`
	// Under has the smallest sets of families of faults under which an early commit has lost records. No place proves the mistake of
	// such an entry, because one commit serves all work that the code puts off. Entries of earlier releases lack it.
	Under [][]service.Family `yaml:"under,omitempty,flow"`

	// Earlier releases have limited an accepted mistake to the files in Code, and a warning to the situations in Only.
	Code Code     `yaml:"code,omitempty,flow"`
	Only []string `yaml:"only,omitempty"`

	Seed   uint64 `yaml:"seed"`
	Faults string `yaml:"faults,omitempty"` // as --faults takes them

	// Only the mistake of a run has these. Located says that At has the cause, and is no guess.
	Located bool  `yaml:"-"`
	Drawn   Drawn `yaml:"-"`
	// NewlyExplained says that the entry of an earlier release for this lost record has no cause, and may call it a standstill.
	NewlyExplained bool `yaml:"-"`
	// Window is that of the sudden kill of the run, or nil. Source, unless it is nil, has the situation of the run without that kill.
	Window *service.Window `yaml:"-"`
	Source *Entry          `yaml:"-"`

	amongAll bool // one reason is for all mistakes of a trial, so it replaces no earlier one
}

// Drawn says how the faults of a run were chosen. It is 0 if they have the same name in each trial.
type Drawn int

// The ways to draw faults.
const (
	BySeed    Drawn = iota + 1 // the list has other ones for another seed
	AtRandom                   // no list has them
	AsVariant                  // they vary a situation, so the list of an earlier release lacks them
)

// warnings are the kinds of mistakes in runs that have kept their promises.
var warnings = []promise.Symptom{Misplaced, Incomplete, promise.Symptom(repairs.Crash), promise.Symptom(repairs.HangingStop), promise.Symptom(repairs.Standstill),
	promise.Symptom(repairs.NeedlessExit), promise.Symptom(repairs.DataRace), promise.Symptom(repairs.Duplicates), promise.Symptom(repairs.SideLoss)}

// FailsNoRun reports whether the mistake is a warning about a run that has kept its promises.
func (e Entry) FailsNoRun() bool { return slices.Contains(warnings, e.Kind) }

// Of returns an entry that has only a mistake.
func Of(m promise.Mistake) Entry {
	e := Entry{Kind: m.Kind, Promise: m.Promise, Subject: m.Subject, Service: m.Service, Step: m.Step, Cause: m.Cause, Needs: m.Needs}
	if m.Cause.IsEarlyRelease() {
		e.Under = [][]service.Family{m.Needs}
	}
	return e
}

func (e Entry) mistake() promise.Mistake {
	return promise.Mistake{Kind: e.Kind, Promise: e.Promise, Subject: e.Subject, Service: e.Service, Step: e.Step, Cause: e.Cause, Needs: e.Needs}
}

// String returns a name for the mistake.
func (e Entry) String() string {
	if e.Known != "" {
		return promise.Mistake{Kind: e.Kind, Promise: e.Promise, Service: e.Service, Cause: promise.Cause(e.Known)}.String()
	}
	return e.mistake().String()
}

// Place names the code of the mistake. It is "" if that is not known.
func (e Entry) Place() string {
	names := xslices.Map(e.At, Place.String)
	for _, role := range roles {
		if len(names) == 0 {
			names = e.Code[role]
		}
	}
	return strings.Join(xslices.Union(names), " and ")
}

// Title returns the name of the mistake with its place.
func (e Entry) Title() string { return Title(e.String(), e.Place()) }

// Title joins the name of a mistake and its place, which may be "".
func Title(name, place string) string { return strings.TrimSuffix(name+" at "+place, " at ") }

// ID is equal for entries that are about the same mistake of one trial. It may be accepted in several files, each with a reason.
func (e Entry) ID() string {
	identity := e.identity()
	if e.Accepted != "" && len(e.Code) > 0 && !e.IsExact() {
		identity += fmt.Sprintln(e.Code)
	}
	return fmt.Sprintf("%.4x", sha256.Sum256([]byte(identity)))
}

func (e Entry) identity() string {
	identity := fmt.Sprintln(e.Trial, e, len(e.Only) > 0)
	if e.IsExact() {
		return identity + fmt.Sprintln(e.Step, e.Harm, xslices.Map(e.At, func(p Place) string { return fmt.Sprintln(p.Role, p, compact(p.Call)) }))
	} else if e.Known == "" {
		identity += fmt.Sprintln(e.Step, e.Needs)
	}
	return identity
}

// Covers reports whether e matches the mistake seen in a run. An entry without a cause matches no mistake that has one.
func (e Entry) Covers(seen Entry) bool {
	if e.Known == "" && known.WasUnnamed(seen.Known) {
		seen.Known = ""
	}
	if seen.NewlyExplained && e.Cause == "" && (!e.IsExact() || slices.ContainsFunc(seen.Situations, e.Lists) || includes(seen.Needs, e.Needs) && seen.Drawn != 0) {
		seen.Cause, seen.Step, seen.Harm, seen.At, seen.Code = "", e.Step, e.Harm, nil, nil
	}
	if e.Accepted != "" && seen.Window != nil {
		return e.acceptsWindow(seen)
	} else if e.Accepted != "" && e.IsExact() {
		return e.accepts(seen)
	}
	seen = e.inOwnTerms(seen)
	switch {
	case e.Known != seen.Known, e.Cause == "" && seen.Cause != "":
		return false
	case e.Accepted != "" && !e.Code.Covers(seen.Code):
		return false
	case len(e.Only) > 0 && !slices.Contains(e.Only, seen.Situation):
		return false
	case e.Known != "": // its evidence is the same under all faults
		e.Step, e.Needs = seen.Step, nil
	}
	return e.mistake().Explains(seen.mistake())
}

// inOwnTerms returns the mistake of a run as the release that has written e would name it.
func (e Entry) inOwnTerms(seen Entry) Entry {
	if seen.Cause == Dropped && !e.IsExact() {
		seen.Cause = ""
	}
	if e.Known != "" && e.Known == known.NameOf(seen.Known) {
		seen.Known = e.Known
	}
	return seen
}

// CoversFurther reports whether an entry that is not exact covers a further record, after it has covered one in the same round. Not each
// story proves its cause, so such a record is another mistake only with another symptom, a cause, or other files.
func (e Entry) CoversFurther(seen Entry) bool {
	return !e.IsExact() && e.Kind == seen.Kind && e.Promise == seen.Promise && e.Subject == seen.Subject && e.inOwnTerms(seen).Cause == "" && e.Code.Covers(seen.Code)
}

// List has entries in the order of their file.
type List []Entry

// For returns the entries that hold for a trial.
func (l List) For(trial string) List {
	return xslices.Filter(l, func(e Entry) bool { return e.Trial == "" || e.Trial == trial })
}

// Repair says how the entries of another trial come to hold for this one.
func Repair(trial string) string {
	return fmt.Sprintf("write %q after trial: in %s, or remove that line to apply the entry to all tests", trial, FileName)
}

// Kept returns the mistakes that must not occur.
func (l List) Kept() List { return xslices.Filter(l, func(e Entry) bool { return e.Accepted == "" }) }

// Accepted returns the mistakes that may occur.
func (l List) Accepted() List {
	return xslices.Filter(l, func(e Entry) bool { return e.Accepted != "" })
}

// Accepting returns the accepted entries that cover the mistake of a run. A kept entry that fits better overrules those that do not
// list the situation.
func (l List) Accepting(seen Entry) List {
	hasCause := func(e Entry) bool { return e.Cause == e.inOwnTerms(seen).Cause }
	isKept := slices.ContainsFunc(l.Kept(), func(e Entry) bool { return hasCause(e) && e.Covers(seen) })
	return xslices.Filter(l.Accepted(), func(e Entry) bool {
		return e.Covers(seen) && (hasCause(e) || !isKept || slices.ContainsFunc(seen.Situations, e.Lists))
	})
}

// AcceptingStandstill returns the accepted failures that are standstills in the situation of a run. They also accept the warning about a
// standstill there, which a shorter limit has made a failure.
func (l List) AcceptingStandstill(run Entry) List {
	return xslices.Filter(l.Accepted(), func(e Entry) bool {
		return e.Harm == promise.Standstill.Name() && slices.ContainsFunc(run.Situations, e.Lists)
	})
}

// WhyNew says how the mistake of a run differs from a related accepted one. It is "" if there is none.
func (l List) WhyNew(seen Entry) (why string) {
	anywhere := seen
	anywhere.Code = nil
	for _, e := range l.Accepted() {
		begin := FileName + " accepts " + e.Title()
		switch {
		case !e.IsExact() && e.Covers(anywhere) && !e.Covers(seen):
			why = begin + " only in the files after code:"
		case !e.IsExact() || !e.isRelated(seen):
		case e.Fits(seen) && slices.ContainsFunc(seen.Situations, e.Lists):
			return begin + ", but this run does not show that cause"
		case e.Fits(seen) && e.isLimited():
			why = begin + ", but not in this scenario; the code may now defer more work than before"
		case e.Fits(seen):
			why = begin + ", but not in this scenario, and this run does not prove the same cause at the same line"
		case why == "":
			why = begin + ", but this run shows a different impact, cause or line"
		}
	}
	return why
}

// isRelated reports whether a user may take the mistake of a run for that of an exact entry. The same symptom is not enough, and
// neither is the same commit, which serves all records.
func (e Entry) isRelated(seen Entry) bool {
	isListed := slices.ContainsFunc(seen.Situations, e.Lists)
	switch {
	case !e.Resembles(seen):
		return false
	case seen.hasDecidingPlace() && hasPlaces(e.At, seen.At), isListed && e.Fits(seen):
		return true
	case e.Cause == "":
		return e.Fits(seen) && e.MayOccurUnder(seen.Needs)
	}
	return e.Cause == seen.Cause && (isListed || e.Fits(seen))
}
