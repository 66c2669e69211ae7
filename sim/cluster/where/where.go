// Package where (internal) has the one table that says in which places each fault, event and moment can occur. The lists of
// situations, the checks of written faults and the verdicts all read it.
//
// # Invariants
//
//   - each action, event, moment, trigger and change has one row, with a decision for each place
//
// Not here: whether a target, a class of messages or a load exists in one run (sim/cluster/run, internal/service/spec), and what a certain
// engine has (sim/cluster/plan).
package where

import (
	"strings"

	"trial/faults"
)

// Place is a way to run services or brokers. The first four are the executors of services.
type Place int

// The places.
const (
	VirtualTime Place = iota // programs under the supervisor
	RealTime                 // programs as ordinary processes
	Live                     // the functions of simtest.Live
	Simulated                // the simulated clients of simtest.Run
	Brokers                  // Trial's own
	Engines                  // other brokers; a certain one may have what a row needs
	places
)

// Form is a form of a fault that needs more than its action does.
type Form string

// The forms.
const (
	RefusedAtNode Form = "refuse at" // a node refuses the Kafka requests of all clients
	RefusedCalls  Form = "refuse calls"
	AtFile        Form = "file"
	AtTimer       Form = "timer"
	LongPause     Form = "long pause" // the other nodes must work during it
)

// Word is a key of the table.
type Word interface {
	faults.Action | faults.RequestKind | faults.Happening | faults.ChangeKind | Form
}

// Gap is a cell of the table.
type Gap struct {
	Need Need   // Nothing if the place has it
	Name string // of its row, for a verdict
}

// Of returns the decision for a word in a place. An empty word needs nothing.
func Of[W Word](p Place, word W) Gap { return p.gap(word) }

func (p Place) gap(word any) Gap {
	r := rowOf[word]
	return Gap{[places]Need{r.virtualTime, r.realTime, r.live, r.simulated, r.brokers, r.engines}[p], r.name}
}

// OfAction is Of for the action of a fault. It tells the forms of a refusal apart.
func (p Place) OfAction(f faults.Fault) Gap {
	switch kind := faults.RequestKind(strings.TrimSuffix(strings.TrimPrefix(f.Class, "one-"), "-answer")); {
	case f.Action != faults.Refuse:
	case kind == faults.StatementSent || kind == faults.CallRequest:
		return p.gap(RefusedCalls)
	case !f.RefusesClient():
		return p.gap(RefusedAtNode)
	}
	return p.gap(f.Action)
}

// OfTarget returns what keeps a fault from hitting a node of the place, or an event from happening there.
func (p Place) OfTarget(f faults.Fault) Gap {
	gaps := []Gap{p.OfAction(f)}
	if f.File != (faults.FileFault{}) {
		gaps = append(gaps, p.gap(AtFile))
	}
	if f.Timer.Class != "" {
		gaps = append(gaps, p.gap(AtTimer))
	}
	return first(gaps...)
}

// OfFault returns what keeps an executor from having a fault or an event. A fault that hits no machine of a service may still wait
// for a moment of one.
func (p Place) OfFault(f faults.Fault, hitsServices bool) Gap {
	moments := first(p.gap(f.Request.Kind), p.gap(f.Until.Kind))
	if !hitsServices {
		return moments
	}
	return first(moments, p.OfTarget(f))
}

// first returns the first gap that prevents its fault, or the zero value.
func first(gaps ...Gap) Gap {
	for _, g := range gaps {
		if g.Need != Nothing && g.Need != LostData {
			return g
		}
	}
	return Gap{}
}
