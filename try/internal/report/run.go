package report

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/effect"
	"trial/try/internal/load"
	"trial/try/internal/look"
	"trial/try/internal/result"
	"trial/try/internal/world"
)

// Run is the input and the outcome of one run.
type Run struct {
	Seed       uint64
	Schedule   service.Schedule
	Situation  *service.Situation // the source of the schedule; nil for random or given faults
	Brief      bool
	Archived   bool     // its programs have used archives of classes or bytecode
	Alone      []string // the services from which Trial has taken its second replica
	Origin     Origin   // of a failure that was shrunk
	Unrepeated string   // says that a failure was not seen without the aids of Trial, if that is no reason for doubt
	// AcceptedRounds have had a failure that the baseline accepts. The run went on after it.
	AcceptedRounds int

	Roles    service.Roles     // of the brokers, before the faults
	Owners   []service.Roles   // likewise, of the replicas of each service
	StandIns []service.StandIn // for the brokers that the faults of another run name
	Tried    []service.StandIn // likewise, in an earlier run that has passed

	world.Outcome
	Load     load.Totals
	Effects  effect.Totals
	Result   result.Comparison
	Stacks   look.Dumps
	Timeline func(title, replay string) ([]byte, error)
}

// Summary describes the run of a seed.
type Summary struct {
	Seed      uint64 `json:"seed"`
	Failed    bool   `json:"failed"`
	Rounds    int    `json:"rounds"`
	Records   int    `json:"records"`
	Faults    int    `json:"faults"`
	VirtualMs int64  `json:"virtualMs"`
	Hash      string `json:"hash,omitempty"`
	// Checks says how often each rule of the brokers was evaluated, without the rules that had nothing to check.
	Checks map[string]int64 `json:"checks,omitempty"`

	Interrupted bool   `json:"interrupted,omitempty"`
	NotAccepted int    `json:"notAccepted,omitempty"` // records that a broker has refused, and requests without a status of 2xx
	Strays      int    `json:"effectsWithoutRecord,omitempty"`
	Situation   string `json:"situation,omitempty"` // its name, if the run is one
}

func hashText(hash uint64) string { return fmt.Sprintf("%#016x", hash) }

// Summary returns the entry of the run in a report.
func (o *Run) Summary() Summary {
	situation := ""
	if o.Situation != nil {
		situation = o.Situation.Name
	}
	return Summary{o.Seed, o.Failed(), o.Rounds, o.Load.Records, xslices.Count(o.Faults, func(f promise.Fault) bool { return !f.Implied }),
		o.Virtual.Milliseconds(), hashText(o.Hash), o.Checks, o.Interrupted,
		o.Load.Refused, o.Effects.Strays, situation}
}

// Verdict returns that of this run alone.
func (o *Run) Verdict() Verdict {
	switch f := o.Failure; {
	case o.Err != nil || f != nil && f.OfSimulation():
		return Stuck
	case f != nil && f.Promise == "" && o.Rounds == 0:
		return Broken
	case f != nil:
		return Fail
	case o.Interrupted:
		return Interrupted
	}
	return Pass
}

// Kind is equal for runs that fail in the same way. Its first word is the verdict.
func (o *Run) Kind() string {
	switch {
	case o.Verdict() == Stuck:
		return string(Stuck)
	case o.Failure == nil:
		return ""
	case o.Failure.Promise == "":
		return string(Broken)
	}
	return string(Fail) + " " + o.Failure.Key()
}

// FaultsText returns the value of --faults that repeats the run.
func (o *Run) FaultsText() string {
	if o.Rounds == 0 && o.Archived { // a trial without rounds makes none
		return service.Calm
	}
	return spec.FaultsText(o.Schedule[:o.Rounds], o.Brief)
}

// name tells the run from the others of its trial.
func (o *Run) name() string {
	switch {
	case o.Situation != nil:
		return o.Situation.Name
	case o.Rounds == 0:
		return coverage.WithoutFaults
	}
	return fmt.Sprintf("%s of seed %d", phrase.Count(o.Rounds, "round"), o.Seed)
}

// listedAs returns the name of the run's situation, or "" if no list has it.
func (o *Run) listedAs() string {
	if o.Situation == nil || o.Situation.Further {
		return ""
	}
	return o.Situation.Name
}

// notes returns those of the run, except the ones about strays.
func (o *Run) notes() []verdict.Note {
	return slices.Concat(o.Notes, verdict.Note{Code: "records-excused"}.Each(o.Effects.Excused), verdict.Note{Code: "records-expired"}.Each(o.Effects.Expired))
}

func (o *Run) strayNotes() []verdict.Note {
	return verdict.Note{Code: "unmatched-outputs"}.Each(o.Effects.StrayNotes...)
}

func (s Summary) String() string {
	records := phrase.Count(s.Records, "record")
	if s.NotAccepted > 0 {
		records += fmt.Sprintf(" (%d not accepted)", s.NotAccepted)
	}
	text := fmt.Sprintf("seed %d: %s, %s, %s, %v", s.Seed, phrase.Count(s.Rounds, "round"), phrase.Count(s.Faults, "fault"), records,
		(time.Duration(s.VirtualMs) * time.Millisecond).Round(time.Second))
	if s.Hash != "" {
		text += " of virtual time, hash " + s.Hash
	}
	return text
}
