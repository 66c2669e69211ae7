package service

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/xslices"
)

// No search lists the situations of this file. Earlier releases did, so their names are in users' commands and kept failures.
// Such a name has a listed situation, a semicolon, and one change at a reaction.

// changes maps the end of a name to its round. In the name %v stands for the reaction.
var changes = []struct {
	name  string
	round func(a aim) Round
}{
	{"the fault ends at %v", aim.faultEnds},
	{"the fault goes on after %v", func(a aim) Round {
		f := a.Round[0]
		f.For, f.Until = a.of.beyondRetries(), untilGivenUp(a.Machine)
		return Round{f}
	}},
	{"the fault happens again after %v", func(a aim) Round {
		return slices.Concat(a.Round, a.Round.Shifted((a.Ended+a.of.beyondSession())/clock.Second*clock.Second))
	}},
	{"the replica is killed at %v", func(a aim) Round { return a.with("kill %[1]s %[2]v for 1s") }},
	{"the replica is paused beyond the session at %v", func(a aim) Round { return a.with("pause %[1]s %[2]v for " + a.of.beyondSession().String()) }},
	{"the partitions move at %v", func(a aim) Round {
		other := slices.IndexFunc(a.of.Machines, func(m string) bool { return m != a.Machine })
		return a.with("stop " + a.of.Machines[max(other, 0)] + " %[2]v for 1s")
	}},
	{"%v is held", func(a aim) Round { return a.with("hold %[4]s from %[1]s %[2]v for 6s") }},
	{"the response to %v is held", func(a aim) Round {
		return a.ofRequest("hold %[4]s-answer from %[3]s %[2]v for 68s", "clog %[3]s > %[1]s %[2]v for 35s")
	}},
	{"%v is refused", func(a aim) Round {
		if a.Node == a.setting.Endpoint {
			return a.with("refuse call at %[3]s with 503 %[2]v for 5s")
		}
		return a.ofRequest("refuse %[4]s at %[3]s with any %[2]v for 6s", "reset %[1]s | %[3]s %[2]v")
	}},
	{"the node that gets %v is killed", func(a aim) Round { return a.ofRequest("kill %[3]s %[2]v for 12s", "kill %[3]s %[2]v for 5s") }},
}

// atReactions returns the situations with a name that change a run at one of its reactions.
func (s *Search) atReactions(name string, run *observed) (list []Situation) {
	for _, r := range run.Reactions {
		a := aim{run, r, s.Setting, xslices.Find(s.Map.Services, func(v *Service) bool { return v.Name == r.Service })}
		for _, c := range changes {
			x := Situation{Family: run.Family, Name: run.Name + "; " + fmt.Sprintf(c.name, r), Service: r.Service, rank: rare, aimed: true}
			if a.of != nil && slices.Contains(s.Setting.Machines, r.Machine) && MeansSame(x.Name, name) {
				x.Round = c.round(a)
				list = append(list, x)
			}
		}
	}
	return xslices.Filter(list, func(x Situation) bool { return s.survivable(x.Round) })
}

// faultEnds ends the outages of the run at the reaction, and leaves out later faults.
func (a aim) faultEnds() (round Round) {
	for _, f := range xslices.Filter(a.Round, func(f faults.Fault) bool { return clock.Duration(f.At) <= a.At }) {
		if a.isOutage(f) {
			f.For, f.Until = 0, a.moment(f.At)
			if len(f.Left) == 1 && f.Left[0].Node == a.Machine {
				f.Until.Of = ""
			}
		}
		round = append(round, f)
	}
	return round
}

// isOutage reports whether a fault takes something away from the replicas until after the reaction, and can end at a moment.
func (a aim) isOutage(f faults.Fault) bool {
	end := clock.Duration(f.At) + f.For
	if f.Until.When != "" {
		end = a.Ended
	}
	canEnd := f.Action.EndsAtMoments() && (f.Action != faults.Hold || len(f.Left) == 1 && a.setting.isMachine(f.Left[0]))
	return canEnd && f.Request.When == "" && a.At+clock.Second < end && a.setting.FamilyOf(f) != Ends
}

// ofRequest adds the first fault if the reaction is a Kafka request, and otherwise the second one.
func (a aim) ofRequest(kafka, call string) Round {
	if a.Class != "" {
		return a.with(kafka)
	}
	return a.with(call)
}
