package znodes

import (
	"slices"

	"trial/checks"
	"trial/clock"
)

// Copy is the final read of one server: each znode of the history, in one new session.
type Copy struct {
	Server   int32
	Reads    []*Op // in the order of History.Paths
	Complete bool
}

// Check checks a history and the copies that were read at its end. Without a final read there are no copies. exhausted
// means that the search for an order of some operations has reached its limit.
func Check(h *History, copies []Copy, end clock.Instant) (f *checks.Findings, exhausted bool) {
	f = &checks.Findings{}
	exhausted = checkOrder(f.Rule("Z1"), h, mostSteps)
	checkSessions(f.Rule("Z2"), h)
	equal, serves := f.Rule("Z3"), f.Rule("Z4")
	for _, c := range copies {
		equal.Evaluated += int64(len(c.Reads))
		serves.Evaluated++
		if !c.Complete {
			serves.Fail(-1, end, &checks.Subject{Node: c.Server}, "n%d does not serve a new session, although all faults have ended", c.Server)
		}
	}
	if a, b := Difference(copies); a != nil {
		equal.FailWith(-1, end, &checks.Subject{Node: b.Server}, checks.Lines(a.String(), b.String()), "n%d and n%d keep different states of %s", a.Server, b.Server, a.Path)
	}
	return f, exhausted
}

// Difference returns the first two reads in which complete copies differ, or nil.
func Difference(copies []Copy) (a, b *Op) {
	copies = slices.DeleteFunc(slices.Clone(copies), func(c Copy) bool { return !c.Complete })
	for _, c := range copies {
		for i, read := range c.Reads {
			if first := copies[0].Reads[i]; first.Outcome != read.Outcome || first.Node != read.Node {
				return first, read
			}
		}
	}
	return nil, nil
}
