package simtest

import (
	"trial/sim/service"
	"trial/sim/service/repairs"
)

// repaired is what a restart, a kill or the end of a fault has repaired in one run.
type repaired struct {
	Exits      []repairs.Exit
	Overdue    []repairs.Stop
	Standstill service.Standstill
	Hanging    *repairs.Warning // the result of a run with a sparedStop
}

// noteExits counts the errors with which a service has ended. A panic of a function is not among them, because it fails the test.
func (c *Cluster) noteExits(s hosted) {
	crashes := crashesOf([]hosted{s})
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, x := range crashes {
		exit := repairs.Exit{At: x.At, Service: s.Name(), Machine: x.Machine, Cause: repairs.Cause{Error: "an error", Message: x.Why}}
		c.seen.Repaired.Exits = append(c.seen.Repaired.Exits, exit)
	}
}

// repairTotals is that of all runs that have passed.
type repairTotals struct {
	exits   repairs.Tally
	told    repairs.Told
	overdue int
	longest service.LongestStandstill
}

func (x *repairTotals) add(run string, own repaired) {
	x.exits.Add(run, own.Exits)
	x.longest.Add(run, own.Standstill)
	x.overdue += len(own.Overdue)
}

// text returns the lines of a pass, each after a line break.
func (x *repairTotals) text() (text string) {
	for _, note := range x.exits.Notes(len(x.exits)) {
		text += "\nnote: " + note
	}
	if x.overdue > 0 {
		text += "\nnote: " + count(x.overdue, "clean stop") + " outlasted the grace period, and ended with a kill"
	}
	if longest := x.longest.String(); longest != "" {
		text += "\nwaited: " + longest
	}
	return text
}
