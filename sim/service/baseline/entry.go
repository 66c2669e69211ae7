package baseline

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/identity"
)

// Misplaced is the symptom of the warning about records in a wrong topic or partition.
const Misplaced identity.Symptom = "misplaced"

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

	Kind identity.Symptom `yaml:"kind"`
	// At has one place, or the lines of a setting. It is empty if the run shows none.
	At        []Place        `yaml:"at,omitempty,flow"`
	Known     string         `yaml:"known,omitempty"` // the problem of a library or of Kafka
	Subject   string         `yaml:"subject,omitempty"`
	Promise   string         `yaml:"promise,omitempty"`
	Service   string         `yaml:"service,omitempty"`
	Harm      string         `yaml:"harm,omitempty"` // see identity.HarmNames
	Situation string         `yaml:"found-by,omitempty"`
	Step      identity.Step  `yaml:"step,omitempty"`
	Cause     identity.Cause `yaml:"cause,omitempty"`
	// Situations are those in which the mistake occurs.
	Situations []string `yaml:"situations,omitempty"`
	// Unproven says that some records in these situations do not prove the cause.
	Unproven bool             `yaml:"unproven,omitempty"`
	Needs    []service.Family `yaml:"needs,omitempty,flow"`
	// Under has the smallest sets of families of faults under which the mistake has occurred. A run's early commit always has it.
	Under [][]service.Family `yaml:"under,omitempty,flow"`

	// Code and Only are stored forms of At and Situations; see older.go.
	Code map[string][]string `yaml:"code,omitempty,flow"`
	Only []string            `yaml:"only,omitempty"`
	// Pipeline says that the run lost a record among several services, or behind a retry topic. Only offers store it.
	Pipeline bool `yaml:"pipeline,omitempty"`

	Seed uint64 `yaml:"seed"`
	// Version is the service.Version that wrote the entry. Observed has the signs of all its runs.
	Version  int             `yaml:"version,omitempty"`
	Observed []identity.Sign `yaml:"observed,omitempty,flow"`
	Faults   string          `yaml:"faults,omitempty"` // as --faults takes them

	// Only the mistake of a run has these. Located says that At has the cause, and is no guess.
	Located bool  `yaml:"-"`
	Drawn   Drawn `yaml:"-"`
	// Since is the first service.Version whose search had this run.
	Since int `yaml:"-"`
	// SkipAmongServices says that one of several services has skipped the lost record.
	SkipAmongServices bool `yaml:"-"`
	// PartOfOdd says that the lost record belongs to an unusual input, but is not a varied record. It matches either harm.
	PartOfOdd bool `yaml:"-"`
	// Window is that of the sudden kill of the run, or nil. Source, unless it is nil, has the situation of the run without that kill.
	Window *service.Window `yaml:"-"`
	Source *Entry          `yaml:"-"`

	// Problems, if it is not empty, has all values of Known that the entry matches.
	Problems []string `yaml:"-"`
	// ByCause says that the file has no observed: for the entry, so its signs were inferred from its cause.
	ByCause bool `yaml:"-"`

	amongAll bool // one reason is for all mistakes of a trial, so it replaces no earlier one
}

// Drawn says how the faults of a run were chosen. It is 0 if they have the same name in each trial.
type Drawn int

// The ways to draw faults.
const (
	BySeed   Drawn = iota + 1 // the list has other ones for another seed
	AtRandom                  // no list has them
)

// warnings are the kinds of mistakes in runs that have kept their promises.
var warnings = []identity.Symptom{Misplaced, Incomplete, identity.Symptom(exits.Crash), identity.Symptom(exits.HangingStop), identity.Symptom(exits.Standstill),
	identity.Symptom(exits.NeedlessExit), identity.Symptom(exits.DataRace), identity.Symptom(exits.Duplicates), identity.Symptom(exits.SideLoss),
	identity.Symptom(exits.MissingOutput), identity.Symptom(exits.PhantomInput), identity.Symptom(exits.StuckCommit), identity.Symptom(exits.SplitKey)}

// IsWeakness reports whether one of Kafka's weaknesses has caused the failure.
func (e Entry) IsWeakness() bool { return weakness.Kind(e.Known).Row().Kind != "" }

// IsSilentLoss reports whether an ordinary record was lost.
func (e Entry) IsSilentLoss() bool { return e.Harm == identity.SilentLoss.Name() }

// FailsNoRun reports whether the mistake is a warning about a run that has kept its promises.
func (e Entry) FailsNoRun() bool { return slices.Contains(warnings, e.Kind) }

// Of returns an entry that has only a mistake.
func Of(m identity.Mistake) Entry {
	e := Entry{Kind: m.Kind, Promise: m.Promise, Subject: m.Subject, Service: m.Service, Step: m.Step, Cause: m.Cause, Needs: m.Needs}
	if m.Cause == identity.EarlyRelease {
		e.Under = [][]service.Family{m.Needs}
	}
	return e
}

func (e Entry) mistake() identity.Mistake {
	return identity.Mistake{Kind: e.Kind, Promise: e.Promise, Subject: e.Subject, Service: e.Service, Step: e.Step, Cause: e.Cause, Needs: e.Needs}
}

// String returns a name for the mistake.
func (e Entry) String() string {
	if e.Known != "" {
		return identity.Mistake{Kind: e.Kind, Promise: e.Promise, Service: e.Service, Cause: identity.Cause(e.Known)}.String()
	}
	return e.mistake().String()
}

// Place names the code of the mistake. It is "" if that is not known.
func (e Entry) Place() string {
	return strings.Join(xslices.Union(xslices.Map(e.places(), Place.String)), " and ")
}

// places returns At without the wildcard.
func (e Entry) places() []Place {
	return xslices.Filter(e.At, func(p Place) bool { return p.Role != "" || !p.WholeFile })
}

// Title returns the name of the mistake with its place.
func (e Entry) Title() string { return Title(e.String(), e.Place()) }

// Title joins the name of a mistake and its place, which may be "".
func Title(name, place string) string { return strings.TrimSuffix(name+" at "+place, " at ") }

// ID is equal for entries that are about the same mistake of one trial.
func (e Entry) ID() string {
	return fmt.Sprintf("%.4x", sha256.Sum256([]byte(e.identity())))
}

func (e Entry) identity() string {
	key := fmt.Sprintln(e.Trial, e, len(e.Only) > 0)
	if e.IsExact() {
		return key + fmt.Sprintln(e.Step, e.Harm, xslices.Map(e.places(), func(p Place) string { return fmt.Sprintln(p.Role, p, compact(p.Call)) }))
	} else if e.Known == "" {
		key += fmt.Sprintln(e.Step, e.Needs)
	}
	if len(e.Code) > 0 { // a bug may be accepted in several files, each with a reason
		key += fmt.Sprintln(e.Code)
	}
	return key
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

// AcceptingStandstill returns the accepted failures that are standstills in the situation of a run. They also accept the warning about a
// standstill there, which a shorter limit has made a failure.
func (l List) AcceptingStandstill(run Entry) List {
	return xslices.Filter(l.Accepted(), func(e Entry) bool {
		return e.Harm == identity.Standstill.Name() && slices.ContainsFunc(run.Situations, e.Lists)
	})
}
