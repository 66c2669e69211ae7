package effect

import (
	"slices"
	"time"

	"trial/sim/linux"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// AwaitReady waits until all machines are ready. It fails if one of them does not get there.
func (t *Tracker) AwaitReady() (v ruling.Ruling) {
	limit := world.StartLimit + t.w.ProbeTime()
	for _, s := range t.w.Spec.Services {
		if s.HealthCommand != nil {
			limit += s.Health.Longest()
		}
	}
	ready := t.w.Await(limit, func() bool {
		v.Add(t.CheckStarts(false))
		t.w.FindConsumer()
		return v.Failed() || t.w.Ready()
	})
	if i := slices.IndexFunc(t.w.Machines, (*linux.Machine).Starting); !ready && i >= 0 {
		m := t.w.Machines[i]
		v.Failure = ruling.NotWorking(ruling.NotReady, []string{m.Name()}, "%s is not ready after %v: %s", m.Name(), limit, m.NotReady())
		return v
	}
	for _, m := range t.w.Machines {
		if health, _ := m.Health(); health == linux.Unhealthy && !v.Failed() && !t.w.Over() {
			v.Notes = append(v.Notes, verdict.Note{Code: "unhealthy", Text: m.Trouble()})
		}
	}
	return v
}

// CheckStarts fails if a program cannot start, or ends at every start. working says that records have had effects.
func (t *Tracker) CheckStarts(working bool) (v ruling.Ruling) {
	for _, m := range t.w.Machines {
		if need := m.Awaited(); need != nil && need.FailedAt() != nil {
			_, err := need.FailedAt().Health()
			t.w.AbortIfLacking(need.FailedAt(), "its health check", err)
			v.Failure = ruling.NotWorking(ruling.DependencyFailed, []string{need.FailedAt().Name()}, "%s cannot start, because %s", m.Name(), need.FailedAt().Trouble())
			return v
		}
	}
	for _, m := range t.w.Machines {
		s, n := m.Service, len(m.Exits)
		switch {
		case n == 0:
		case m.Failed() && (working || t.w.Programs.IsOptional(s)):
			v.Notes = append(v.Notes, verdict.Note{Code: "unhealthy", Text: m.Trouble()})
		case m.Failed():
			v.Failure = ruling.NotWorking(ruling.NotRestarted, []string{m.Name()}, "%s", m.Trouble())
			return v
		case !working && m.EndsAtEachStart() != "":
			v.Failure = ruling.NotWorking(ruling.ExitsAtStart, []string{m.Name()}, "%s", m.EndsAtEachStart())
			return v
		}
	}
	return v
}

// A Compose file does not say which services are consumers or jobs. So each has some time to show it.
const signLimit, afterSigns = 30 * time.Second, 5 * time.Second

// AwaitProject waits until each service of a project has ended, listens, or has joined a group.
func (t *Tracker) AwaitProject() (v ruling.Ruling) {
	if t.w.Spec.Project == nil {
		return v
	}
	t.w.Await(signLimit, func() bool {
		v.Add(t.CheckStarts(false))
		return v.Failed() || !slices.ContainsFunc(t.w.Machines, func(m *linux.Machine) bool {
			return !m.Done() && m.Service.Port == 0 && len(t.w.Witness.Tap.UseOf(m.Name()).Groups) == 0
		})
	})
	if !v.Failed() {
		t.w.Sleep(afterSigns)
		v.Add(t.AwaitReady())
	}
	return v
}
