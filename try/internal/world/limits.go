package world

import (
	"iter"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/spec"
	"trial/sim/verdict"
)

// passwords returns what may be the password of a machine.
func (w *World) passwords(m *linux.Machine) iter.Seq[string] {
	args, env := m.Service.Command(m)
	return spec.Passwords(args, env, w.Programs.HostFiles)
}

// noteLogins says why the logins of a machine fail.
func (w *World) noteLogins() {
	if i := slices.IndexFunc(w.Machines, func(m *linux.Machine) bool { return m.LoginError != "" }); i >= 0 {
		w.note(verdict.Notef("login-failed", "%s cannot log in: %s. Set passwords in trial.yaml, as in kafka: {users: {alice: $KAFKA_PASSWORD}}",
			w.Machines[i].Name(), w.Machines[i].LoginError))
	}
}

// KillsAtLimit returns the ends of a machine's program at its memory limit.
func KillsAtLimit(m *linux.Machine) []linux.Exit {
	return xslices.Filter(m.Exits, func(e linux.Exit) bool { return e.Status.Limit != 0 })
}

// noteMemory names the services that were killed at their limits, and those whose limits do not apply.
func (w *World) noteMemory() {
	for _, m := range w.Machines {
		if s := m.Service; s.MemoryLimit != 0 && w.RealTime {
			w.note(verdict.Notef("memory-limit-ignored", "the memory limit of %s is enforced only in virtual time", s.Name))
		} else if len(KillsAtLimit(m)) > 0 && w.outcome.Failure == nil {
			w.note(verdict.Notef("out-of-memory", "%s exceeded its memory limit of %d MB and was killed, which counts as a crash", s.Name, s.MemoryLimit>>20))
		}
	}
}
