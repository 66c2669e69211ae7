package aiming

import (
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/simtest/internal/testconfig"
)

// Run is a run that has recorded its steps, and has ended.
type Run struct {
	*Steps
	Config testconfig.Config
	Stage  *run.Stage
	Tap    *wiretap.Tap

	Services    []Service
	Sends       [][]time.Duration           // the times of the records of each producer
	Origin      clock.Instant               // from which the times of the faults of services count
	HitsClients bool                        // the run has had a target for such faults
	Admin       string                      // a client that no fault names
	Calls       func(machines []string) int // their transactions in the database
}

// Service is a service of such a run.
type Service struct {
	Name     string
	Machines []string
	Started  clock.Instant
	Polls    []clock.Instant // that have returned a group's records
	Commits  int
}

// Aims returns the faults that a repeat of the run can add.
func (r Run) Aims() (list []Aim) {
	choices := r.Config.Choices(new(r.Stage.Plan()))
	for _, g := range r.gaps {
		visits := xslices.Filter(g.Sample, func(v visit) bool { return r.mayStrikeAt(r.Origin.Add(clock.Duration(v.at))) })
		if len(visits) == 0 {
			continue
		}
		for _, f := range choices.At(g.moment, r.beyondSession(visits[0].machine)) {
			if f.Action != faults.Reset || r.Calls([]string{visits[0].machine}) > 0 {
				list = append(list, aimAt(g.Gap, f, visits))
			}
		}
	}
	return slices.Concat(list, r.handovers(), r.partitions())
}

func (r Run) mayStrikeAt(at clock.Instant) bool {
	return !r.Config.FixedPhase || time.Duration(at) < r.Config.FaultsFor
}

func (r Run) beyondSession(machine string) clock.Duration {
	return service.BeyondSession(service.Timeouts{SessionMs: r.Tap.UseOf(machine).Session.Milliseconds()})
}

// longPartition lets a client's request time out twice, but not its record (delivery.timeout.ms).
const longPartition = 75 * clock.Second

// partitions cut each broker off from the others for so long that clients move on to its successor, while it still answers as a
// leader and coordinator. Either all clients reach both sides, or one instance stays with that broker and the others leave it.
func (r Run) partitions() (list []Aim) {
	brokers := new(r.Stage.Plan()).BrokerNames()
	var sends []clock.Instant
	for _, sent := range r.Sends {
		for _, share := range []int{32, 16, 8, 4} {
			if len(sent) > 0 && r.mayStrikeAt(clock.Instant(sent[len(sent)/share])) {
				sends = append(sends, clock.Instant(clock.Ms(sent[len(sent)/share].Milliseconds())))
			}
		}
	}
	if len(sends) == 0 || !r.Config.Allows(service.Brokers) || len(brokers) < 3 || r.Config.Engine != nil {
		return nil
	}
	clients := xslices.Filter(run.Clients(r.Stage), func(name string) bool { return name != r.Admin && testconfig.MayBeInstance(name) })
	victims := xslices.Filter(run.Machines(r.Stage), testconfig.MayBeInstance)
	maySplit := len(victims) > 0 && r.HitsClients && r.Config.Faults.HitsServices()
	for _, broker := range brokers {
		cut := func(s *engine.Stream) faults.Schedule {
			return faults.Schedule{{At: sends[s.Pick(len(sends))], Action: faults.Cut, Left: []faults.Target{{Node: broker}}, Right: []faults.Target{{Node: faults.Rest}}, For: longPartition}}
		}
		if !maySplit {
			list = append(list, otherAim("cut "+broker, 1, cut))
			continue
		}
		list = append(list, otherAim("cut "+broker, 2, cut), otherAim("split "+broker, 1, func(s *engine.Stream) faults.Schedule {
			const mostNamed = 8 // the other clients reach both sides
			f, victim := cut(s)[0], victims[s.Pick(len(victims))]
			others := xslices.Filter(clients, func(name string) bool { return name != victim })
			f.Left, f.Right = append(f.Left, faults.Instance(victim)), append(f.Right, xslices.Map(others[:min(len(others), mostNamed)], faults.Instance)...)
			return faults.Schedule{f}
		}))
	}
	return list
}
