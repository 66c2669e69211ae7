package rounds

import (
	"fmt"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/promise"
)

// ReplicasWork is the name of the check that each living replica works again after the faults. Without it, one that survives
// hides another whose consumer has died.
const ReplicasWork = "replicas-work"

// Replicas is the check ReplicasWork.
type Replicas struct {
	Tap *wiretap.Tap
	// Running reports whether a machine has a process.
	Running func(machine string) bool

	members []Replica
}

// Replica is a machine of a service.
type Replica struct{ Service, Machine string }

// acted reports whether a coordinator has accepted a machine as a member since a time.
func (r *Replicas) acted(machine string, since time.Duration) bool {
	last := r.Tap.UseOf(machine).Member
	return last > 0 && last >= since
}

// Watch adds a service before the faults, if it has several replicas and all are members of groups. Others may keep a standby.
func (r *Replicas) Watch(now time.Duration, service string, machines []string) {
	outside := func(machine string) bool { return !r.acted(machine, now-promise.Heartbeats) }
	if len(machines) > 1 && !slices.ContainsFunc(machines, outside) {
		r.members = append(r.members, xslices.Map(machines, func(machine string) Replica { return Replica{service, machine} })...)
	}
}

// ChatterLimit is the least time for which a wait allows clients to be active without any progress.
const ChatterLimit = 10 * time.Minute

// Limit returns how long a replica may take to join its group again.
func (r *Replicas) Limit() time.Duration { return max(r.Tap.Timeout(), ChatterLimit) }

// Silent returns the replicas that run, but have not acted as members since a time.
func (r *Replicas) Silent(since time.Duration) []Replica {
	return xslices.Filter(r.members, func(x Replica) bool { return r.Running(x.Machine) && !r.acted(x.Machine, since) })
}

// Dead describes the first silent replica while another one of its service is a member. A service whose replicas have all left may
// consume on demand. It returns nil if there is none.
func (r *Replicas) Dead(since, now time.Duration) *promise.Failure {
	for _, x := range r.Silent(since) {
		if slices.ContainsFunc(r.members, func(y Replica) bool { return y.Service == x.Service && r.acted(y.Machine, now-promise.Heartbeats) }) {
			f := &promise.Failure{Kind: promise.Stopped, Promise: ReplicasWork, Subject: x.Service, Service: x.Service, Replica: x.Machine}
			f.Headline = fmt.Sprintf("%s: %s still runs, but has not been in its group since %s. Trial has waited %v after the faults",
				ReplicasWork, x.Machine, promise.When(r.Tap.UseOf(x.Machine).Member), (now - since).Round(time.Second))
			f.TellSilence(r.Tap, now)
			f.AddFact("", "all instances of %s were group members before the faults, and another one still is", x.Service)
			return f
		}
	}
	return nil
}
