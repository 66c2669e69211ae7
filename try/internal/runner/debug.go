package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"trial/internal/file/input"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/debugger"
	"trial/try/internal/report"
)

// debugPatience replaces Options.Patience, because an expression or a traced program may compute for long.
const debugPatience = 24 * time.Hour

// Debug runs a replay line with a debugger, and returns the report of that run. Any other trial searches and shrinks first, and
// gives its report to found. If it finds no failure, that report is the result.
func Debug(ctx context.Context, s *spec.Spec, o Options, d debugger.Options, found func(*report.Report)) (*report.Report, error) {
	machines, err := debuggedMachines(s, d.On)
	if err != nil {
		return nil, err
	} else if o.RealTime {
		return nil, input.Errorf("--debug needs virtual time: in real time, sessions would expire at a breakpoint")
	}
	t := newTrial(ctx, s, o)
	defer t.keepTelling()()
	defer t.warm.release()
	a, isReplay := attempt{Attempt: search.Attempt{Seed: o.FirstSeed, Schedule: s.Schedule}}, checkReplay(s, o, "") == nil
	if isReplay {
		t.aloneAsInSearch(ctx)
	} else {
		rep, last, err := t.findFailure(ctx)
		if err != nil || ctx.Err() != nil {
			return rep, err
		} else if !last.Failed() {
			rep.Notes = append(rep.Notes, verdict.Notef("nothing-to-debug", "no run failed, so none waited for a debugger; use --faults none to debug a fault-free run"))
			return rep, nil
		}
		found(rep)
		a = attempt{Attempt: search.Attempt{Seed: last.Seed, Schedule: last.Schedule[:last.Rounds], Length: last.attempt.Length}}
	}
	t.o.Artifacts, t.o.Recorded = "", "" // the files of the failure stay, and the hash will differ
	t.spec.UseRealPaths()                // a debugger's client knows the sources only by those
	finder := debugger.Finder{}
	a.debugger = finder
	plain := t.onValidDay(ctx, func() outcome {
		if isReplay {
			t.prepare(ctx)
		}
		t.progress(0, "replaying without a debugger first")
		return t.execute(ctx, a)
	})
	if plain.Interrupted || plain.Virtual == 0 {
		return t.reportOf(plain)
	} else if d.At >= plain.Virtual {
		return nil, input.Errorf("--at %s: the run ends at %s; give an earlier time", promise.When(d.At), promise.When(plain.Virtual))
	}
	target, err := finder.Target(suspect(s, &plain, machines))
	if err != nil {
		return nil, err
	}
	if plain.Verdict() != report.Stuck { // else the patience is a part of the failure
		t.o.Patience = debugPatience
	}
	// A step would enter the calls that watching adds to the code, so only a fault that needs them keeps them.
	if !slices.ContainsFunc(slices.Concat(a.Schedule...), service.AwaitsLine) {
		a.without = agents
	}
	a, note := t.rehearse(ctx, a, &plain, target, &d.At)
	if note != "" {
		d.Say(note)
	}
	t.progress(0, "")
	session := debugger.NewSession(ctx, target, d)
	defer session.Close()
	a.debugger = session
	debugged := t.execute(ctx, a)
	rep, err := t.reportOf(debugged)
	if err != nil {
		return nil, err
	}
	rep.Debugged(&debugged.Run, &plain.Run, o.Recorded)
	if !session.Attached() && !debugged.Interrupted {
		rep.Notes = append(rep.Notes, verdict.Notef("debugger-not-attached", "no debugger attached to %s", target.Machine))
	}
	return rep, nil
}

// debugSeeds is the number of seeds with which a failure is rehearsed.
const debugSeeds = 4

// rehearse looks for a seed with which the failure still occurs while the agent of the debugger runs. That agent has threads and takes
// time, so the replicas may get other partitions, and the faults may hit other records. If the failure then comes before the time at
// which the debugger attaches, rehearse makes that time earlier.
func (t *trial) rehearse(ctx context.Context, a attempt, plain *outcome, target debugger.Target, at *time.Duration) (_ attempt, note string) {
	if plain.Failure == nil {
		return a, ""
	}
	t.progress(0, "checking that the failure reproduces with the debug agent loaded")
	for i := range uint64(debugSeeds) {
		other := a
		other.Seed, other.debugger = a.Seed+i, debugger.NewRehearsal(target, *at)
		o := t.execute(ctx, other)
		if o.Interrupted || errors.As(o.Err, new(input.Error)) { // the next run ends for the same reason
			return a, ""
		} else if !plain.FailsLike(&o.Outcome) {
			continue
		}
		var changes []string
		if i > 0 {
			changes = append(changes, fmt.Sprintf("the failure needs seed %d", other.Seed))
		}
		if was, is := plain.Failure, o.Failure; was.Traced() && is.Traced() && is.Record.At < *at && *at <= was.Record.At {
			*at = max(*at+is.Record.At-was.Record.At, 0)
			changes = append(changes, "the failure comes earlier, so --at is moved to "+promise.When(*at))
		}
		if changes != nil {
			note = "with the debug agent loaded, " + phrase.List(changes, "and")
		}
		return other, note
	}
	return a, fmt.Sprintf("the failure may not reproduce: the debug agent changes the timing, and none of %d seeds failed with it", debugSeeds)
}

func (t *trial) reportOf(o outcome) (*report.Report, error) {
	rep := t.newReport()
	rep.Rounds = len(o.Schedule)
	rep.Add(&o.Run)
	return rep, t.conclude(rep, o)
}

// debuggedMachines returns the machines that the value of --on allows, with those of dependencies last.
func debuggedMachines(s *spec.Spec, on string) ([]string, error) {
	all := s.MachineNames()
	switch v := s.Service(on); {
	case v != nil:
		return v.Machines(), nil
	case slices.Contains(all, on):
		return []string{on}, nil
	case on != "":
		return nil, input.Errorf("--on %s: a debugger attaches to a machine of a service, which are %s", on, phrase.List(all, "and"))
	}
	var machines []string
	for _, v := range s.Services {
		if !v.Single && !v.Job {
			machines = append(machines, v.Machines()...)
		}
	}
	return append(machines, all...), nil
}

// suspect returns the first of some machines that the failure of a run names.
func suspect(s *spec.Spec, o *outcome, machines []string) string {
	if o.Failure != nil {
		for _, name := range o.Failure.Machines(s) {
			if slices.Contains(machines, name) {
				return name
			}
		}
	}
	return machines[0]
}
