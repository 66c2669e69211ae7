package look

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/try/internal/ruling"
	"trial/try/internal/stacks"
	"trial/try/internal/world"
)

// Dumps are the stacks of the processes of a service that stands still.
type Dumps []dump

type dump struct {
	supervisor.Dump
	machine string
	at      time.Duration
	threads []stacks.Thread
}

func (d dump) title() string {
	return fmt.Sprintf("%s (%s, pid %d) at %s", d.machine, filepath.Base(d.Program), d.PID, promise.When(d.at))
}

// TakeStacks asks the programs for their stacks if a service stands still. The run has its hash already, and the programs
// do not reach the cluster any more.
func TakeStacks(w *world.World) Dumps {
	var machines []string
	var stuck *supervisor.StuckError
	switch f := w.Outcome().Failure; {
	case errors.As(w.Outcome().Err, &stuck) && w.Machine(stuck.Machine) != nil:
		machines = []string{stuck.Machine}
	case f != nil && standsStill(w, f):
		machines = suspects(w, f)
	default:
		return nil
	}
	return StacksOf(w, machines, w.Outcome().Virtual)
}

// StacksOf ends a run, and returns the stacks that some machines have at that time.
func StacksOf(w *world.World, machines []string, at time.Duration) (all Dumps) {
	w.Programs.Freeze()
	for _, name := range machines {
		for _, d := range w.Machine(name).Stacks() {
			all = append(all, dump{d, name, at, threadsOf(d, w.Machine(name))})
		}
	}
	return all
}

func threadsOf(d supervisor.Dump, m *linux.Machine) []stacks.Thread {
	switch d.Runtime {
	case supervisor.Go:
		return stacks.OfGo(d.Text)
	case supervisor.Agent:
		return stacks.OfAgent(d.Text, m.CodeFiles(), m.Source)
	}
	return stacks.OfJVM(d.Text)
}

// standsStill reports whether a failure is that a program lives, but does not do its work.
func standsStill(w *world.World, f *ruling.Failure) bool {
	m := w.Machine(suspects(w, f)[0])
	switch {
	case !m.Running():
		return false
	case !f.Traced():
		return f.Promise == rounds.ReplicasWork || f.Promise == "" && !f.Worked && len(m.Exits) == 0
	}
	return f.Explanation().Waits
}

// suspects returns all machines, and first the one that owes the work.
func suspects(w *world.World, f *ruling.Failure) []string {
	all := f.Machines(w.Spec)
	owes := f.Explanation().Owes
	if i := slices.Index(all, owes); i > 0 {
		all[0], all[i] = all[i], all[0]
	}
	return all
}

// Summary returns the short form of the stacks of the first machine that has any. hide removes secrets.
func (all Dumps) Summary(hide func(string) string) (list []string) {
	for _, d := range all {
		if d.machine != all[0].machine {
			break
		}
		if lines := stacks.Summary(d.threads); lines != nil {
			list = append(append(list, "the threads of "+d.title()+":"), xslices.Map(lines, hide)...)
			if d.Partial {
				list = append(list, "  virtual threads may be missing: the JVM did not finish Thread.dump_to_file")
			}
		}
	}
	return list
}

// Text returns the whole stacks.
func (all Dumps) Text() (text string) {
	for _, d := range all {
		text += fmt.Sprintf("== %s\n\n%s\n\n", d.title(), strings.TrimSpace(stacks.Abridge(d.Text)))
	}
	return escape.Text(text)
}
