package promise

import (
	"fmt"
	"time"

	"trial/checks/wiretap"
	"trial/sim/service/causes"
)

// The promises that a service comes to rest, with their names in Go.
const (
	NoCrashLoop          Kind = "NoCrashLoop"
	NoEndlessRebalancing Kind = "NoEndlessRebalancing"
)

// RestTime is how long a service is watched after the last fault, if it promises to come to rest.
const RestTime = 3 * time.Minute

// Without faults, a machine may crash so often, and an id may change its machine so often. A group may rebalance so often, and
// twice more for each machine. The effects of a fault can last until a session or a transaction has timed out.
const mostCrashes, mostFencings, mostRebalances = 5, 6, 10

// CrashLoop describes the first machine that has crashed again and again since the faults ended. It returns nil if none has. name is
// that of the promise.
func CrashLoop(name string, crashes []Crash, since time.Duration) *Failure {
	byMachine := map[string][]Crash{}
	for _, c := range crashes {
		if c.At < since {
			continue
		}
		byMachine[c.Machine] = append(byMachine[c.Machine], c)
		if own := byMachine[c.Machine]; len(own) > mostCrashes {
			return failureOf(c.Machine, Crashing, name, fmt.Sprintf("%s has crashed %d times although there was no fault since %s", c.Machine, len(own), When(since)), causes.OfCrashLoop(own))
		}
	}
	return nil
}

// EndlessRebalancing describes the first group that has rebalanced again and again since the faults ended, or the first id for
// which machines have fenced each other. It returns nil if there is none. name is that of the promise.
func (w *Witness) EndlessRebalancing(name string, churn []wiretap.Churn, since time.Duration, machines int, crashes []Crash) *Failure {
	bySubject := map[string][]wiretap.Churn{}
	for _, c := range churn {
		if c.At < since {
			continue
		}
		bySubject[c.Subject] = append(bySubject[c.Subject], c)
		own := bySubject[c.Subject]
		if c.Fencing && len(own) <= mostFencings || !c.Fencing && len(own) <= mostRebalances+2*machines {
			continue
		}
		head := "%s has rebalanced %d times"
		if c.Fencing {
			head = "machines have fenced each other with %s, %d times"
		}
		return failureOf(c.Machine, Rebalancing, name, fmt.Sprintf(head+", although there was no fault since %s", c.Subject, len(own), When(since)),
			causes.OfChurn(&w.History, own, since, crashes))
	}
	return nil
}
