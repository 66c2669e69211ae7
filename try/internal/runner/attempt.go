package runner

import (
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// attempt is the input of one run.
type attempt struct {
	search.Attempt
	without aids // each of them needs a cold run

	// instead, if it is not nil, replaces the rounds and the checks; see observe.
	instead func(*run) any
	// roles are those of the brokers in the run from which the schedule comes; nil if its names of brokers hold as they are.
	roles service.Roles
	// owners does the same for the replicas of each service.
	owners []service.Roles
	tried  []service.StandIn // brokers that do not get the faults again

	// profile is nil unless the run starts without records.
	profile *profile

	// depicts, unless it is nil, is the warning for whose timeline the run is repeated.
	depicts *ruling.Failure

	detour   *world.Detour
	debugger linux.Debugger // it needs a cold run
	trace    func(supervisor.Event)
	onRound  func() // is called after each round that has passed
	onVoid   func() // is called before a branch is repeated cold
}

// These purposes are for runs that this package starts itself, outside package search.
const (
	rechecking        = search.OwnPurpose + iota // it only tells whether a failure needs Trial's aids
	archiving                                    // its programs write archives
	comparing                                    // it is a reference for the result of another run
	comparingPrevious                            // it is a reference whose services keep their previous releases
	pacing                                       // it measures the pace, or watches the health
)

// aids is a set of the means by which Trial changes how programs run.
type aids int

const (
	agents        aids = 1 << iota // they watch the code
	shortcuts                      // see linux.AllShortcuts
	fixedPaths                     // see supervisor.FixedPaths
	longFirstWait                  // see world.Waiting.ShortFirstWait
)

func (a attempt) waits() world.Waiting {
	w := world.Waiting{Limit: a.Limit, ShortFirstWait: a.without&longFirstWait != 0}
	if a.Hasty && a.Purpose == search.Shrinking {
		w.Haste = world.HasteAlways
	} else if a.Hasty {
		w.Haste = world.HasteIfCommitted
	}
	return w
}
