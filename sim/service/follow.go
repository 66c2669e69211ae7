package service

import (
	"cmp"
	"fmt"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/must"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// Each reaction of a run is a moment for further situations. They have the faults of that run, and one change at the moment.

// observed is a situation that has passed, with what the services have done in it.
type observed struct {
	Situation
	Behaviour
}

// aim is a reaction in a run.
type aim struct {
	*observed
	Reaction
	setting *Setting
	of      *Service
}

// changes has what can happen at a reaction. The weight of a change is added to that of the reaction. A function returns nil if
// its change is not possible there.
var changes = []struct {
	name   string
	weight int
	round  func(a aim) Round
}{
	{"the fault ends at %v", 62, aim.faultEnds},
	{"the fault goes on after %v", 25, aim.faultGoesOn},
	{"the fault happens again after %v", 45, aim.faultRepeats},
	{"the replica is killed at %v", 42, func(a aim) Round { return a.ofReplica("kill %[1]s %[2]v for 1s") }},
	{"the replica is paused beyond the session at %v", 30, func(a aim) Round { return a.ofReplica("pause %[1]s %[2]v for " + a.of.beyondSession().String()) }},
	{"the partitions move at %v", 32, aim.partitionsMove},
	{"%v is held", 25, func(a aim) Round { return a.ofRequest("hold %[4]s from %[1]s %[2]v for 6s", "") }},
	{"the response to %v is held", 45, func(a aim) Round {
		return a.ofRequest("hold %[4]s-answer from %[3]s %[2]v for 68s", "clog %[3]s > %[1]s %[2]v for 35s")
	}},
	{"%v is refused", 44, aim.requestRefused},
	{"the node that gets %v is killed", 43, aim.nodeKilled},
}

// moment returns the moment of the reaction for a fault that waits from a time on.
func (a aim) moment(from clock.Instant) faults.RequestFault {
	m := a.Moment
	m.Of, m.Within = a.Machine, (max(a.At-clock.Duration(from), 0)*5/4/clock.Second+10)*clock.Second // other timing delays it
	return m
}

// with returns the round with one more fault. In its format the arguments are the machine, the moment, the node and the class.
func (a aim) with(format string) Round {
	from := a.Round[0].At
	f, err := ParseEntry(fmt.Sprintf("%[5]v "+format, a.Machine, a.moment(from), a.Node, a.Class, from))
	must.Hold(err == nil, "the fault at a reaction cannot be read: %v", err)
	if f.Left[0].Node == a.Machine {
		f.Request.Of = ""
	}
	return append(slices.Clone(a.Round), f).sorted()
}

func (r Round) sorted() Round { return Round(faults.Schedule(r).Sorted()) }

// lasts reports whether a fault of the run goes on for some time after the reaction.
func (a aim) lasts(f faults.Fault) bool {
	end := clock.Duration(f.At) + f.For
	if f.Until.When != "" {
		end = a.Ended
	}
	isEnding := f.Action.EndsAtMoments() && (f.Action != faults.Hold || len(f.Left) == 1 && a.setting.isMachine(f.Left[0]))
	return isEnding && f.Request.When == "" && clock.Duration(f.At) <= a.At && a.At+clock.Second < end
}

// isOutage reports whether a fault takes something away from the replicas, and does not end one of them.
func (a aim) isOutage(f faults.Fault) bool { return a.lasts(f) && a.setting.FamilyOf(f) != Ends }

// rebalancing are the requests of a replica that gets other partitions. The fault has done its work by then.
var rebalancing = []string{"join-group", "sync-group", "offset-fetch"}

func (a aim) faultEnds() Round {
	if !slices.ContainsFunc(a.Round, a.isOutage) || slices.Contains(rebalancing, a.Class) {
		return nil
	}
	var round Round
	for _, f := range a.Round {
		if a.isOutage(f) {
			f.For, f.Until = 0, a.moment(f.At)
			if len(f.Left) == 1 && f.Left[0].Node == a.Machine {
				f.Until.Of = ""
			}
		}
		if clock.Duration(f.At) <= a.At {
			round = append(round, f)
		}
	}
	return round
}

func (a aim) faultGoesOn() Round {
	f := a.Round[0]
	if len(a.Round) > 1 || !a.isOutage(f) || f.For >= a.of.beyondRetries() || a.setting.hitsBrokers(a.Round) || a.isSent() || !a.of.mayWait() {
		return nil
	}
	f.For, f.Until = a.of.beyondRetries(), untilGivenUp(a.Machine)
	return Round{f}
}

// faultRepeats leaves the service time to recover. A reaction in the first run may leave a state that only the second one meets.
func (a aim) faultRepeats() Round {
	if !slices.ContainsFunc(a.Round, a.isOutage) || a.Class != "" && a.weight() <= 0 || slices.ContainsFunc(a.Round, endsLoad) {
		return nil
	}
	return slices.Concat(a.Round, a.Round.Shifted((a.Ended+a.of.beyondSession())/clock.Second*clock.Second))
}

func endsLoad(f faults.Fault) bool { return f.Action == EndLoad || f.Action == EndHalfLoad }

func (a aim) ofReplica(format string) Round {
	if a.Moment.Kind == faults.Exited {
		return nil
	}
	return a.with(format)
}

func (a aim) partitionsMove() Round {
	others := xslices.Filter(a.of.Machines, func(m string) bool { return m != a.Machine })
	if len(others) == 0 || len(a.of.Groups) == 0 {
		return nil
	}
	return a.ofReplica("stop " + others[0] + " %[2]v for 1s")
}

// ofRequest returns the round with the first format for a Kafka request, and with the second one for a call.
func (a aim) ofRequest(kafka, call string) Round {
	switch {
	case a.Class != "" && kafka != "":
		return a.with(kafka)
	case a.Class == "" && call != "" && a.isSent() && !slices.Contains(a.setting.Spared, a.Node):
		return a.with(call)
	}
	return nil
}

func (a aim) requestRefused() Round {
	call := "reset %[1]s | %[3]s %[2]v"
	if a.Node == a.setting.Endpoint {
		call = "refuse call at %[3]s with 503 %[2]v for 5s"
	}
	if a.Class != "" && plan.CheckRefusal(a.Class, faults.AnyError) != nil {
		return nil
	}
	return a.ofRequest("refuse %[4]s at %[3]s with any %[2]v for 6s", call)
}

func (a aim) nodeKilled() Round {
	if a.Class != "" && (a.setting.Brokers < 3 || a.setting.hitsBrokers(a.Round)) || a.Class == "" && !slices.Contains(a.setting.Dependencies, a.Node) {
		return nil
	}
	return a.ofRequest("kill %[3]s %[2]v for 12s", "kill %[3]s %[2]v for 5s")
}

// followUp is a situation that aims at a reaction.
type followUp struct {
	Situation
	parent, reaction string
	change           int
	weight           int
}

// costly is the virtual time that takes one point from the weight of a run, because it costs processor time.
const costly = 40 * clock.Second

// followUps returns the situations that aim at the reactions of a run.
func (s *Search) followUps(run *observed) (list []followUp) {
	known := map[string]bool{}
	for _, r := range run.Reactions {
		a := aim{run, r, s.Setting, xslices.Find(s.Map.Services, func(v *Service) bool { return v.Name == r.Service })}
		if a.of == nil || !slices.Contains(s.Setting.Machines, r.Machine) || !slices.Contains(a.of.Machines, r.Machine) {
			continue
		}
		for i, c := range changes {
			x := Situation{Family: run.Family, Name: run.Name + "; " + fmt.Sprintf(c.name, r), Round: c.round(a), Service: r.Service, rank: rare, aimed: true}
			if x.Round == nil || known[x.Name] || known[x.Round.String()] || !s.survivable(x.Round) {
				continue
			}
			known[x.Name], known[x.Round.String()] = true, true
			span := min(clock.Duration(faults.Schedule(x.Round).End()), clock.Duration(x.Round[len(x.Round)-1].At)+run.Ended)
			list = append(list, followUp{x, run.Name, r.key(), i, c.weight + r.weight() - int(min(span/costly, 30)) - 4*len(run.Round)})
		}
	}
	return list
}

// nextFollowUp removes the most promising one from the list of those that wait, or returns false. Each choice makes similar ones less
// promising. noise is added to each weight.
func (s *Search) nextFollowUp(noise func() int) (Situation, bool) {
	s.waiting = slices.DeleteFunc(s.waiting, func(x followUp) bool { return s.periodic[x.reaction] })
	if len(s.waiting) == 0 {
		return Situation{}, false
	}
	scores := xslices.Map(s.waiting, func(x followUp) int {
		change := changes[x.change].name
		return x.weight + noise() - 16*s.chosen[change+x.reaction] - 7*s.chosen[x.reaction] - 5*s.chosen[x.parent] - min(4*s.chosen[change], 40)
	})
	i := slices.Index(scores, slices.MaxFunc(scores, cmp.Compare))
	x := s.waiting[i]
	s.waiting = slices.Delete(s.waiting, i, i+1)
	for _, key := range []string{changes[x.change].name + x.reaction, x.reaction, x.parent, changes[x.change].name} {
		s.chosen[key]++
	}
	return x.Situation, true
}
