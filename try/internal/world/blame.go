package world

import (
	"path"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/blame"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/try/internal/ruling"
)

// Blame returns the code behind the story of a failure after which the run may go on.
func (w *World) Blame(f promise.Failure) []ruling.Finding { return w.blameStory(&f, true) }

// blameStory returns the code behind the story of a failure, and corrects what that settles in the story. It reads Go programs
// only if the failure is final. One that must still be confirmed saves that work.
func (w *World) blameStory(failure *promise.Failure, isFinal bool) []ruling.Finding {
	run, trail, compiled := w.failedRun(), failure.Trail(), map[string][]string{}
	for _, name := range xslices.Union([]string{trail.Machine, trail.SetOn}) {
		if m, ok := run.Machines[name]; ok && isFinal && !m.Watched && (trail.Release != nil || name == trail.SetOn) {
			compiled[name] = w.goFiles(w.Machine(name))
			m.Compiled = compiled[name] != nil
			run.Machines[name] = m
		}
	}
	list := w.withSources(run.Explain(failure))
	for i, f := range list {
		list[i].Files = append(f.Files, compiled[f.Machine]...)
	}
	return list
}

// goFiles returns the source files of the Go program that the command of a machine names.
func (w *World) goFiles(m *linux.Machine) []string {
	const mostWords = 4 // as in sh -c 'exec ./billing'
	if m.Service.Code == nil {
		return nil
	}
	if w.compiled == nil {
		w.compiled = map[string][]string{}
	}
	words := strings.Fields(strings.Join(w.Spec.Service(m.Service.Name).On(m).CommandLine(false), " "))
	for _, name := range words[:min(len(words), mostWords)] {
		if !path.IsAbs(name) {
			name = path.Join(m.Release().Dir, name)
		}
		key := m.Name() + ":" + name
		files, isRead := w.compiled[key]
		if !isRead {
			files = blame.GoFiles(m.Source(name))
			w.compiled[key] = files
		}
		if files != nil {
			return files
		}
	}
	return nil
}

// blameStop returns the exception behind a failure without a story, if that is a crash, a loop or a dead consumer.
func (w *World) blameStop(f *ruling.Failure) []ruling.Finding {
	if f.Kind == promise.Looping {
		found := w.withSources(w.failedRun().Story(f.Trail()))
		for i := range found {
			found[i].OnlyShown = true
		}
		return found
	}
	if f.Kind != promise.Crashing && !slices.Contains([]string{"", rounds.ReplicasWork, RolloutCheck}, f.Promise) {
		return nil
	}
	run := w.failedRun()
	for _, machine := range f.Suspect {
		if all := run.Stopped(machine); all != nil {
			return w.withSources(all)
		}
	}
	return nil
}

func (w *World) failedRun() *blame.Run {
	r := &blame.Run{Events: w.Programs.CodeEvents(), Steps: w.Programs.CodeSteps(), Machines: map[string]blame.Machine{}, Crashes: w.Crashes(), Now: w.Now(), Hide: w.Programs.Hide}
	if len(w.begins) > 1 {
		r.CalmFrom, r.CalmTo = w.begins[0], w.begins[1]
	}
	for _, m := range w.Machines {
		r.Machines[m.Name()] = blame.MachineOf(m, w.Witness.Tap)
	}
	return r
}

func (w *World) withSources(all []blame.Finding) (list []ruling.Finding) {
	for _, f := range all {
		m := w.Machine(f.Machine)
		x := ruling.Finding{Finding: f, Service: m.Service.Name, Files: m.CodeFiles(), Unreached: m.Unreached(), Sources: map[string][]byte{}}
		for _, p := range f.Places {
			if path.IsAbs(p.Path) && x.Sources[p.Path] == nil {
				x.Sources[p.Path] = m.Source(p.Path)
			}
		}
		list = append(list, x)
	}
	return list
}
