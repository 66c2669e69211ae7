// Package where (internal) says which executors and engines support a fault. faults/catalog declares that for its action, and the table
// here for workload events, injection points and triggers. Scenario lists, fault validation and verdicts all read it.
//
// # Invariants
//
//   - each event, moment, trigger and change has one row, with a decision for each place
//
// Not here: whether a target, a class of messages or a load exists in one run (sim/cluster/run, sim/service/spec), and what a certain
// engine has (sim/cluster/plan).
package where

import (
	"strings"

	"trial/faults"
	"trial/faults/catalog"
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
	Need catalog.Need // Nothing if the place has it
	Name string       // of its row, for a verdict
}

// Of returns the decision for a word in a place. An empty word needs nothing.
func Of[W Word](p catalog.Place, word W) Gap { return gap(p, word) }

func gap(p catalog.Place, word any) Gap {
	if a, ok := word.(faults.Action); ok && catalog.Of(a).Name != "" {
		s := catalog.Of(a).Support
		return Gap{s.Need(p), s.Name}
	}
	r := rowOf[word]
	return Gap{[...]catalog.Need{r.virtualTime, r.realTime, r.live, r.simulated, r.brokers, r.engines}[p], r.name}
}

// OfAction is Of for the action of a fault. It tells the forms of a refusal apart.
func OfAction(p catalog.Place, f faults.Fault) Gap {
	switch kind := faults.RequestKind(strings.TrimSuffix(strings.TrimPrefix(f.Class, "one-"), "-answer")); {
	case f.Action != faults.Refuse:
	case kind == faults.StatementSent || kind == faults.CallRequest:
		return gap(p, RefusedCalls)
	case !f.RefusesClient():
		return gap(p, RefusedAtNode)
	}
	return gap(p, f.Action)
}

// OfTarget returns what keeps a fault from hitting a node of the place, or an event from happening there.
func OfTarget(p catalog.Place, f faults.Fault) Gap {
	gaps := []Gap{OfAction(p, f)}
	if f.File != (faults.FileFault{}) {
		gaps = append(gaps, gap(p, AtFile))
	}
	if f.Timer.Class != "" {
		gaps = append(gaps, gap(p, AtTimer))
	}
	return first(gaps...)
}

// OfFault returns what keeps an executor from having a fault or an event. A fault that hits no machine of a service may still wait
// for a moment of one.
func OfFault(p catalog.Place, f faults.Fault, hitsServices bool) Gap {
	moments := first(gap(p, f.Request.Kind), gap(p, f.Until.Kind))
	if !hitsServices {
		return moments
	}
	return first(moments, OfTarget(p, f))
}

// first returns the first gap that prevents its fault, or the zero value.
func first(gaps ...Gap) Gap {
	for _, g := range gaps {
		if g.Need != catalog.Nothing && g.Need != catalog.LostData {
			return g
		}
	}
	return Gap{}
}
