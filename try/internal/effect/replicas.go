package effect

import (
	"cmp"
	"fmt"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// mostRolloutCrashes ends the wait for a new machine early, because each start costs processor time.
const mostRolloutCrashes = 6

// AwaitRollout waits until no rollout is in progress. It fails if one has failed or stalled.
func (t *Tracker) AwaitRollout() (v ruling.Ruling) {
	stuck := func(m *linux.Machine, last time.Duration) bool {
		since := last
		if t.w.Round() > 0 { // it may exit until its dependencies have recovered
			since = max(last, t.w.Calmed()+world.SettleLimit)
		}
		crashes := xslices.Count(m.Exits, func(e linux.Exit) bool { return e.At >= since })
		return m.Failed() || crashes >= mostRolloutCrashes || t.w.Now() > max(last, t.w.Calmed())+world.StepTime(m)+world.StartLimit
	}
	t.w.TellWait("waiting for the rollout to finish")
	defer t.w.TellWait("")
	for !t.w.Over() {
		m, last := t.w.Programs.Rolling()
		if m == nil {
			break
		} else if stuck(m, last) {
			return replicaFails(stopped(m, world.RolloutCheck, "it has not advanced since %s, because %s", promise.When(last), holdsRollout(m)))
		}
		t.w.Sleep(world.Tick)
	}
	return v
}

// stopped returns the failure of a check that a machine keeps working.
func stopped(m *linux.Machine, check, format string, args ...any) *promise.Failure {
	f := &promise.Failure{Kind: promise.Stopped, Promise: check, Subject: m.Service.Name, Replica: m.Name()}
	f.Headline, f.Intro = promise.Lines(check + ": " + fmt.Sprintf(format, args...))
	return f
}

func holdsRollout(m *linux.Machine) string {
	n := len(m.Exits)
	switch {
	case m.Failed() && m.Service.Job:
		return fmt.Sprintf("the job %s has failed: %v", m.Name(), m.Exits[n-1])
	case m.Failed():
		return m.Trouble()
	case !m.Running() && n > 0:
		return fmt.Sprintf("%s does not get ready; it has last ended with %v", m.Name(), m.Exits[n-1])
	}
	return m.Name() + " is not ready: " + m.NotReady()
}

// WatchLiveness reports a failure if a probe stops a machine of a service within some time.
func (t *Tracker) WatchLiveness(name string, d time.Duration, report func(ruling.Ruling)) {
	seen, end := len(t.w.Programs.Changes), t.w.Now()+d
	var watch func()
	watch = func() {
		for _, c := range t.w.Programs.Changes[seen:] {
			if c.Kind == linux.ProbeStop && t.w.Machine(c.Machine).Service.Name == name {
				failure := stopped(t.w.Machine(c.Machine), string(service.WatchLiveness), "at %s %s %s", promise.When(c.At), c.Machine, c.Text)
				for _, f := range t.w.Faults() {
					if f.Action() != service.WatchLiveness && time.Duration(f.At) >= t.w.Began(t.w.Round()) {
						failure.Add(promise.FaultEvent(f))
					}
				}
				report(replicaFails(failure))
			}
		}
		seen = len(t.w.Programs.Changes)
		if t.w.Now() < end && !t.w.Over() {
			t.w.At(min(t.w.Now()+time.Second, end), watch)
		}
	}
	watch()
}

// CheckAvailable waits until each service has as many available machines as before the faults. The others would get all requests, and
// hide one that fails its readiness probe or hangs in its start. Other checks cover crashes, and the minority that a cluster can spare.
func (t *Tracker) CheckAvailable() (v ruling.Ruling) {
	for _, described := range t.w.Spec.Services {
		s, began := t.w.Services[described.Name], t.w.Now()
		withdrawn := func() []*linux.Machine {
			return xslices.Filter(s.Machines(), func(m *linux.Machine) bool {
				hangs := s.Port != 0 && !s.Dependency && !t.w.IsCluster(s.Name) && m.Running() && !m.Ready() && t.w.Now() > m.StartedAt()+world.SettleLimit
				return (m.Withdrawn() || hangs) && !m.Done()
			})
		}
		t.w.TellWait("waiting for " + described.Name + " to be ready again")
		passed := t.w.Await(world.StartLimit+described.Probes.Longest(), func() bool { return len(s.Machines())-len(withdrawn()) >= len(s.Names) })
		t.w.TellWait("")
		if !passed && !t.w.Over() {
			m := withdrawn()[0]
			return replicaFails(stopped(m, rounds.ReplicasWork, "%s gets no requests any more: %s. Trial has waited %v after the faults",
				m.Name(), m.NotReady(), (t.w.Now() - began).Round(time.Second)))
		}
	}
	return v
}

// CheckReplicas waits until each former member of a group acts as one again, or has ended.
func (t *Tracker) CheckReplicas(replicas *rounds.Replicas) (v ruling.Ruling) {
	began, limit := t.w.Now(), cmp.Or(t.w.Waiting.Limit, replicas.Limit())
	if t.w.Waiting.Hasty() {
		limit = world.SettleLimit
	}
	t.w.TellWait("waiting for every instance to rejoin its group")
	t.w.Await(limit+t.w.Witness.Pace.Slack(), func() bool { return len(replicas.Silent(began)) == 0 })
	t.w.TellWait("")
	dead := replicas.Dead(began, t.w.Now())
	if dead == nil {
		return v
	}
	round := t.w.Round()
	for round > 1 && t.w.Began(round) > t.w.Witness.Tap.UseOf(dead.Replica).Member {
		round--
	}
	v = replicaFails(dead)
	v.Failure.Round = round
	return v
}

// CheckMemory checks promise.WithinMemory for the services on trial.
func (t *Tracker) CheckMemory() (v ruling.Ruling) {
	for _, m := range t.w.Machines {
		kills := xslices.Map(world.KillsAtLimit(m), func(e linux.Exit) promise.Crash {
			return promise.Crash{At: e.At, Machine: m.Name(), Why: e.Status.String()}
		})
		if f := promise.KilledByBacklog(kills, t.w.Faults()); f != nil && !m.Service.Dependency {
			return replicaFails(f)
		}
	}
	return v
}

func replicaFails(f *promise.Failure) ruling.Ruling {
	return ruling.Ruling{Failure: ruling.OfReplica(f)}
}
