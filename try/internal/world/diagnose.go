package world

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/causes"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// RefusalsBefore returns the calls that the simulation has refused, if they may be why a service does not work. Those of the
// machines that the failure names come first, and each call is there once.
func RefusalsBefore(f *ruling.Failure, all []supervisor.Refusal) []supervisor.Refusal {
	if f.Worked || f.Promise != "" && f.Kind != promise.Crashing {
		return nil
	}
	named := func(x supervisor.Refusal) bool { return slices.Contains(f.Suspect, x.Machine) }
	var list []supervisor.Refusal
	for _, x := range append(xslices.Filter(all, named), all...) {
		xslices.FindOrAdd(&list, x, func(y *supervisor.Refusal) bool { return y.What == x.What })
	}
	return list
}

// inform gives a check what its story needs to know about the machines.
func (w *World) inform(b *promise.Check) {
	b.Dependencies, b.KeepsIn, b.Crashes, b.Printed, b.Wrote, b.Hide = w.dependencies, w.keepsIn, w.Crashes(), w.printedBy, w.wrote, w.Programs.Hide
	b.ThreadExit = func(machine string, printed time.Duration) time.Duration {
		return w.Machine(machine).ThreadExit(printed)
	}
	b.Machines = xslices.Map(w.Machines, (*linux.Machine).Name)
}

// wrote returns the writes of a machine to its volumes.
func (w *World) wrote(machine string) []promise.Printed {
	m := w.Machine(machine)
	if m == nil {
		return nil
	}
	return xslices.Map(m.VolumeWrites(), func(x supervisor.FileWrite) promise.Printed {
		return promise.Printed{At: x.At, Text: m.Relative(x.Path)}
	})
}

// dependencies returns the machines that a machine may need for its work: those of other services that have a port or that it
// depends on, and Trial's own servers.
func (w *World) dependencies(machine string) []string {
	names, m := []string{spec.EndpointNode, spec.RegistryNode}, w.Machine(machine)
	if m == nil {
		return nil
	}
	for _, o := range w.Machines {
		needed := slices.ContainsFunc(m.Service.After, func(need linux.Need) bool { return need.Service == o.Service })
		if o.Service != m.Service && (needed || o.Service.Port != 0) {
			names = append(names, o.Name())
		}
	}
	return names
}

// Crashes returns the failures of programs that no fault has caused.
func (w *World) Crashes() []promise.Crash { return w.ends(linux.Exit.Failed) }

func (w *World) ends(counts func(linux.Exit) bool) (crashes []promise.Crash) {
	for _, m := range w.Machines {
		for _, e := range m.Exits {
			if counts(e) {
				crashes = append(crashes, promise.Crash{At: e.At, Machine: m.Name(), Why: e.String()})
			}
		}
	}
	return crashes
}

// printedBy returns the output of a machine's programs.
func (w *World) printedBy(machine string) (lines []promise.Printed) {
	for _, l := range w.Programs.Output {
		if l.Machine == machine && l.Stream != 0 {
			lines = append(lines, promise.Printed{At: l.At, Text: l.Text})
		}
	}
	return lines
}

// OnTrial returns the first machine of each service that is no dependency.
func (w *World) OnTrial() (names []string) {
	for _, v := range w.Spec.Services {
		if !v.Single {
			names = append(names, v.Machines()[0])
		}
	}
	return names
}

// excerptOf selects the output that belongs to the failure of a check. That is the output before a crash since its record, best of
// the machine that had the record. Without faults it is also the output during the work on the record.
func (w *World) excerptOf(f *promise.Failure) ruling.Excerpt {
	machine, from, to := f.Work()
	until := w.Now()
	if n := len(f.Events); n > 0 && f.WrongEvent().Wrong && f.Loss != causes.StillWaiting { // a later crash has not caused the failure
		until = f.Events[n-1].At
	}
	crashes := xslices.Filter(w.Crashes(), func(c promise.Crash) bool { return f.Record.At <= c.At && c.At <= until })
	if own := xslices.Filter(crashes, func(c promise.Crash) bool { return c.Machine == machine }); len(own) > 0 {
		crashes = own
	}
	if len(crashes) > 0 {
		first := slices.MinFunc(crashes, func(a, b promise.Crash) int { return cmp.Compare(a.At, b.At) })
		return ruling.Excerpt{Machine: first.Machine, From: min(from, f.Record.At), To: first.At}
	} else if m := w.Machine(machine); m != nil && !m.Service.Dependency && len(w.outcome.Faults) == 0 {
		return ruling.Excerpt{Machine: machine, From: from, To: to}
	}
	return ruling.Excerpt{}
}

// activity tells how far the programs have come.
func (w *World) activity(f *spec.Promise) string {
	if repeated := w.Witness.RepeatedError(w.Spec.MachineNames(), 0); repeated != "" {
		return repeated + ". " + w.farthest(f)
	}
	return w.farthest(f)
}

func (w *World) farthest(f *spec.Promise) string {
	var written []string
	for _, b := range w.Witness.Tap.SentBatches() {
		written = xslices.AppendNew(written, b.Topic)
	}
	switch waiting := w.Machines[len(w.Machines)-1].Waiting(); {
	case !w.Witness.Tap.Connected():
		text := fmt.Sprintf("No service connected to a broker. Read the address from %s, pass it with {{brokers}}, or use localhost:9092", linux.BrokerVariables[0])
		if len(waiting) > 0 {
			text += ". These threads wait without a timeout: " + strings.Join(xslices.Union(waiting), ", ")
		}
		return text
	case w.Witness.Unread(f.From):
		return "The services connected to the brokers, but do not consume all partitions of " + f.From
	case slices.Contains(written, f.Topic):
		return "The services produced to " + f.Topic + ", but a read_committed consumer received none of these records"
	case len(written) > 0:
		return "The services produced to " + phrase.List(written, "and")
	case !slices.ContainsFunc(w.Spec.Loads, (*spec.Load).HasDefaultValues):
		return "The services produced to no topic"
	}
	return "The services produced to no topic. If they need input in another format, describe it with --value or --load"
}

// unimportant matches the files that no program keeps its state in.
var unimportant = regexp.MustCompile(`^/(tmp|var/tmp|run|dev|proc)/|\.(pyc|log|pid|lock)$|/__pycache__|/\.cache/`)

// noteLostFiles says which files a restart has lost. A service that keeps its state there is not to blame.
func (w *World) noteLostFiles() {
	for _, m := range w.Machines {
		var lost []string
		for _, path := range m.Lost {
			if rel := strings.TrimPrefix(path, m.Service.Dir+string(filepath.Separator)); !unimportant.MatchString(rel) {
				lost = append(lost, rel)
			}
		}
		if len(lost) > 0 {
			w.note(verdict.Notef("files-lost", "on restart, %s lost the files that it wrote outside its volumes, as a container would: %s. "+
				"If they persist in production, declare their directory as a volume",
				m.Name(), strings.Join(lost[:min(len(lost), 3)], ", ")))
			return
		}
	}
}

// noteOldClients reports requests that were rejected for their version. They lead the headline of a service that doesn't work, and are
// a note of another failure, or else a coverage gap.
func (w *World) noteOldClients() {
	const remedy = "its client, or try older brokers, as with --engine kafka:3.9.0"
	for _, v := range w.Spec.Services {
		gap, has := rounds.OldRequests(w.Stage, v.Name, v.Machines())
		switch f := w.outcome.Failure; {
		case !has:
		case f == nil:
			gap.Text += ". Update " + remedy
			w.outcome.Gaps = append(w.outcome.Gaps, gap)
		case f.Kind == promise.NotWorking && w.Round() == 0:
			f.Headline, f.Intro, f.Advice.Text = gap.Text, append([]string{"then: " + f.Headline}, f.Intro...), "update "+remedy
			w.note(verdict.Detailf(gap.Code, "%s", gap.Text))
		default:
			w.note(verdict.Note{Code: gap.Code, Text: gap.Text + ". Update " + remedy})
		}
	}
}
