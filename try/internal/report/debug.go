package report

import (
	"cmp"
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/debugger"
)

// debugMargin is the time before the record of a failure at which a debugger attaches. Its agent shifts the times of a run a little.
const debugMargin = 500 * time.Millisecond

// addDebug adds the line that waits for a debugger, if the machine of the failure may run a program that has one.
func (r *Report) addDebug(o *Run) {
	f := o.Failure
	if f == nil || r.RealTime || spec.Relaunched() || f.Kind == promise.BrokenRule {
		return
	}
	machine := f.Machines(r.spec)[0]
	inImage := func(v *spec.Service) bool { return v.Container != nil && slices.Contains(v.Machines(), machine) }
	if !slices.ContainsFunc(o.Files, debugger.Supports) && !slices.ContainsFunc(r.spec.Services, inImage) {
		return
	}
	flags := []Flag{{Name: "debug", Form: Bare}, {Name: "on", Value: machine}}
	if f.Record.At > debugMargin {
		flags = append(flags, Flag{Name: "at", Value: promise.When(f.Record.At - debugMargin)})
	}
	r.debug = flags
}

// Debugged changes the concluded report of a run with a debugger. Such a run does not repeat, so the report loses its hash, and the
// lines with its times. Its replay is that of plain, the run without the debugger. recorded is the file of a Record, or "".
func (r *Report) Debugged(o, plain *Run, recorded string) {
	r.Hash, r.Rerun, r.replay, r.look, r.debug, r.confirm = "", "", nil, nil, nil, nil
	r.spellCommands()
	for i := range r.Runs {
		r.Runs[i].Hash = ""
	}
	if plain.Failed() {
		r.setReplay(plain, recorded)
	}
	record, _ := ReadRecord(recorded) // without it the plain run is the reference
	want := cmp.Or(record.Origin.Kind, r.spec.Hide(plain.Kind()))
	r.Notes = append(r.Notes, verdict.Note{Code: replayDiffers}.Each(ChangesSinceRecord(r.spec, recorded, plain.Files)...)...)
	var note string
	switch got := r.spec.Hide(o.Kind()); {
	case o.Interrupted || want == "" && got == "":
		return
	case want == "":
		note = "this run passes without the debugger, so the debugger caused the failure or changed the timing"
	case got == want:
		r.OccurredAgain, note = new(true), "the same failure reproduced with the debugger"
	case got == "" && !plain.Failed():
		r.OccurredAgain, note = new(false), "the recorded failure did not reproduce, with or without the debugger"
	case got == "":
		r.OccurredAgain, note = new(false), "the failure did not reproduce with the debugger, which changes the order of threads; another --at may show it"
		r.LeaveOut(verdict.Shortfall{Code: "not-reproduced", Subject: "replay with a debugger", Text: "the failure did not reproduce with the debugger"})
	default:
		r.OccurredAgain, note = new(false), "the failure did not reproduce with the debugger; the run failed differently"
	}
	r.Notes = slices.Insert(r.Notes, 0, verdict.Note{Code: "debugger", Text: note})
}
