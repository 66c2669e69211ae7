//go:build linux && (amd64 || arm64)

package brokers

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"trial/clock"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

const (
	// startLimit is how long the services may take to become ready, beside the times of their checks.
	startLimit = 2 * time.Minute
	// warmAfter is how long a service must run before it counts as usable. Some report that they are ready too early: SeaweedFS
	// blocks writes in its first 15 s.
	warmAfter = 20 * time.Second
)

// services are those of an engine in one run.
type services struct {
	list     []*linux.Service
	machines []*linux.Machine // nil until all have started
	limit    time.Duration
	exits    []int    // of each machine, as far as they were handled
	unmet    []string // refuse faults that have met no request so far
}

// startServices runs the services until the brokers can start.
func (b *brokers) startServices() error {
	s := &b.services
	s.list, s.limit = b.described.Programs(), startLimit
	for _, v := range s.list {
		s.limit += v.Probes.Longest()
		if v.HealthCommand != nil {
			s.limit += v.Health.Longest()
		}
	}
	var all []*linux.Machine
	err := b.programs.StartServices(s.list, b.lead(), s.limit, func() bool {
		all = slices.Concat(xslices.Map(s.list, (*linux.Service).Machines)...)
		return b.startFailure(all) != nil || !slices.ContainsFunc(all, b.warmsUp)
	})
	err = cmp.Or(err, b.startFailure(all), b.notReady(all))
	if err == nil {
		s.machines, s.exits = all, xslices.Map(all, func(m *linux.Machine) int { return len(m.Exits) })
	}
	return err
}

// lead returns how long before the time 0 of the plan the services start. It is 0 in the first run, which measures that.
func (b *brokers) lead() time.Duration {
	const margin = 2 * time.Second // other seeds have other times
	measured := time.Duration(b.w.Plan.Engine.Offered().ServicesStart)
	if measured == 0 {
		return 0
	}
	return measured.Round(time.Second) + margin
}

func (b *brokers) warmsUp(m *linux.Machine) bool {
	return m.Starting() || m.Stopping() || !m.Done() && b.programs.Now() < m.StartedAt()+warmAfter
}

// startFailure returns an error for the first machine that cannot become ready. Dependencies are first, so that is the cause.
func (b *brokers) startFailure(all []*linux.Machine) error {
	for _, m := range all {
		health, _ := m.Health()
		switch {
		case b.programs.IsOptional(m.Service):
		case m.Failed() || health == linux.Unhealthy:
			return b.serviceError(m, m.Trouble())
		case m.EndsAtEachStart() != "":
			return b.serviceError(m, m.EndsAtEachStart())
		}
	}
	return nil
}

func (b *brokers) notReady(all []*linux.Machine) error {
	for _, m := range all {
		if m.Starting() && !b.programs.IsOptional(m.Service) {
			return b.serviceError(m, fmt.Sprintf("%s is not ready after %v: %s", m.Name(), b.services.limit, m.NotReady()))
		}
	}
	return nil
}

// serviceError adds the service's own message to what has happened to it.
func (b *brokers) serviceError(m *linux.Machine, what string) error {
	if r := xslices.Find(b.programs.Refusals(), func(r *supervisor.Refusal) bool { return r.Machine == m.Name() }); r != nil {
		what += ". The simulation has refused it " + r.What
	}
	return fmt.Errorf("a service of the engine does not work: %s. %w", what, cmp.Or(m.Lack(), errors.New(b.logs[m.Name()].Excerpt())))
}

// checkServices handles a service that has ended by itself. Without volumes it may have lost data, for which no broker is to blame.
func (b *brokers) checkServices() {
	s := &b.services
	for i, m := range s.machines {
		if len(m.Exits) == s.exits[i] {
			continue
		}
		s.exits[i] = len(m.Exits)
		what := fmt.Sprintf("%s has ended by itself with %v", m.Name(), m.Exits[len(m.Exits)-1])
		if len(m.Service.Volumes) == 0 || m.Done() {
			b.check(b.serviceError(m, what))
		} else {
			b.notes = xslices.AppendNew(b.notes, "the service "+what+", and was started again")
		}
	}
}

// Recovering is called by the run after all faults.
func (b *brokers) Recovering() bool {
	b.faultsEnded = min(b.faultsEnded, b.w.Now())
	if b.w.Now() > b.faultsEnded.Add(max(clock.Duration(b.services.limit), exitsFor)) {
		b.check(b.notReady(b.services.machines))
		return false
	}
	return slices.ContainsFunc(b.services.machines, b.warmsUp) || slices.ContainsFunc(b.nodes, func(n *node) bool { return n.gaveUp })
}

// struck follows the faults of the run.
func (b *brokers) struck(x run.Struck) {
	f, names := x.Fault, plan.ServiceNames(b.w.Plan)
	if x.Skipped != "" || x.Ended {
		return
	}
	b.hadFaults = true
	hitsService := slices.ContainsFunc(x.Nodes, func(name string) bool { return slices.Contains(names, name) })
	mayLoseLease := names != nil && catalog.Of(f.Action).Harm.Has(catalog.Freezes|catalog.Skews)
	if hitsService || plan.IsCallClass(f.Class) || mayLoseLease {
		b.mayPanicUntil = max(b.mayPanicUntil, x.At.Add(f.Longest()+exitsFor))
	}
	if hitsService && plan.RefusesCalls(f) {
		b.services.unmet = xslices.AppendNew(b.services.unmet, f.String())
	}
}

// refused notes in the log of a broker that a fault has made one of its requests fail.
func (b *brokers) refused(x linux.Refused) {
	b.services.unmet = slices.DeleteFunc(b.services.unmet, func(fault string) bool { return fault == x.Fault.String() })
	b.note(x.Client, world.WarningNote, fmt.Sprintf("gets %s from %s for %s", x.Error, x.Server, x.Request))
}

// serviceNotes names the faults that the services have not had.
func (b *brokers) serviceNotes() (notes []string) {
	for i, s := range b.described.Services {
		switch machines := b.services.list[i].Machines(); {
		case len(machines) == 0 || machines[0].Done():
			continue
		case s.Spared:
			notes = append(notes, "left out: generated faults of "+s.Name+": it has faults: false, or depends_on without a port or a healthcheck")
			continue
		case !s.HasVolumes:
			notes = append(notes, "left out: generated restarts of "+s.Name+": without volumes it may have its data only in memory")
		}
		if s.Refuses == "" {
			notes = append(notes, "left out: error responses of "+s.Name+": they need HTTP/1, PostgreSQL, MySQL or Redis")
		}
	}
	for _, fault := range b.services.unmet {
		notes = append(notes, fmt.Sprintf("the fault '%s' has met no such request", fault))
	}
	return notes
}
