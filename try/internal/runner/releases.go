package runner

import (
	"slices"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
)

// Services start on their previous releases, which get the first records. At rest they change to the new ones, which get records,
// too. So all rounds try the new releases, on state that the previous ones have written. Only a run whose first round rolls forward
// leaves that change out.

// staysOnPrevious reports whether the rounds of an attempt begin with the previous releases.
func (t *trial) staysOnPrevious(a attempt) bool {
	return t.spec.HasPrevious() && (a.Purpose == comparingPrevious || a.Schedule.StaysOnPrevious())
}

// upgrade follows the first records. It sends as many more with and without the change, so that both runs can be compared.
func (r *run) upgrade() {
	if !r.w.Spec.HasPrevious() {
		return
	}
	r.judge()
	r.w.Sleep(firstRest)
	if !r.trial.staysOnPrevious(r.a) && !r.w.Over() {
		r.changeReleases()
	}
	r.firstRecords()
}

func (r *run) changeReleases() {
	r.w.Enter("starting the new releases")
	members := xslices.Filter(r.w.Machines, func(m *linux.Machine) bool {
		last := r.w.Witness.Tap.UseOf(m.Name()).Member
		return last > 0 && last > r.w.Now()-promise.Heartbeats
	})
	services := xslices.Filter(r.rolloutOrder(), func(v *spec.Service) bool { return v.Previous != nil })
	list := xslices.Map(services, func(v *spec.Service) linux.Rollout {
		return linux.Rollout{Machines: r.w.Services[v.Name].Machines(), AtOnce: true}
	})
	if r.w.MakesArchives {
		r.archives = r.w.CollectArchives(services)
	}
	r.w.Programs.Roll(list...)
	r.w.Accept(r.effects.AwaitRollout())
	r.w.AwaitLiveness()
	r.w.TellWait("waiting for them to rejoin their groups")
	r.w.Await(joinLimit, func() bool {
		absent := func(m *linux.Machine) bool { return r.w.Witness.Tap.UseOf(m.Name()).Member <= m.StartedAt() }
		return r.w.Witness.Settled(r.w.Now()) && !slices.ContainsFunc(members, absent)
	})
	r.w.TellWait("")
}

func (r *run) isJob(v *spec.Service) bool { return r.w.Services[v.Name].Job || r.w.HasCompleted(v) }

// rolloutOrder returns the jobs, and then the other services with the receivers first.
func (r *run) rolloutOrder() []*spec.Service {
	var m service.Map
	used := r.usage()
	for _, v := range r.w.Spec.Services {
		if !r.isJob(v) {
			m.Services = append(m.Services, r.mapOf(v, usage{}, used[v.Name]))
		}
	}
	return append(xslices.Filter(r.w.Spec.Services, r.isJob), xslices.Map(m.ReceiversFirst(), r.w.Spec.Service)...)
}

// causeOnPlatform begins an event of the platform.
func (r *run) causeOnPlatform(in *rounds.Injection) {
	if in.Action == service.WatchLiveness {
		r.effects.WatchLiveness(in.Left[0].Node, time.Duration(in.For), r.w.Accept)
		return
	}
	var list []linux.Rollout
	back := in.Action == service.RollBack
	for _, v := range r.rolled(in.Fault) {
		machines := r.w.Services[v.Name].Machines()
		if in.Action == service.RollHalfway && v.Name == in.Left[0].Node {
			machines = machines[:len(machines)/2]
			if v.StatefulSet != "" {
				machines = r.w.Services[v.Name].Machines()[len(machines):]
			}
		}
		list = append(list, linux.Rollout{Machines: machines, Previous: back})
	}
	m, _ := r.w.Programs.Rolling()
	differs := func(m *linux.Machine) bool { return m.Service.Previous == nil || m.OnPrevious() != back }
	if m == nil && !slices.ContainsFunc(list, func(x linux.Rollout) bool { return slices.ContainsFunc(x.Machines, differs) }) {
		in.Explain("the services already run that release")
		return
	}
	r.w.Roll(list)
}

// rolled returns the services that a rollout replaces, in order. A rollback leaves the jobs and the databases as they are.
func (r *run) rolled(f faults.Fault) []*spec.Service {
	order := r.rolloutOrder()
	jobs := xslices.Filter(order, func(v *spec.Service) bool { return r.isJob(v) && v.Previous != nil })
	services := xslices.Filter(order, func(v *spec.Service) bool { return !r.isJob(v) && v.Rolls() })
	named := xslices.Map(f.Left, func(t faults.Target) *spec.Service { return r.w.Spec.Service(t.Node) })
	switch {
	case f.Action == service.RollHalfway:
		services = services[:slices.Index(services, named[0])+1]
	case len(named) > 0:
		services = named
	case f.Action == service.RollBack:
		services = xslices.Filter(services, func(v *spec.Service) bool { return v.Previous != nil && !v.IsStore() })
		slices.Reverse(services)
	}
	if f.Action == service.RollBack {
		return services
	}
	return append(jobs, services...)
}

// isNearRollout reports whether a rollout has just stopped or started a machine.
func (r *run) isNearRollout() bool {
	_, last := r.w.Programs.Rolling()
	return r.w.Rolled() && r.w.Now() < last+trickle
}
