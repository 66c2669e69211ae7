package load

import (
	"slices"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/rounds"
)

// ending is the state of the events that end the load.
type ending struct {
	event faults.Action   // "" while the load goes on
	ended map[string]bool // by key; every second one that has come up
}

// hasEnded reports whether the next unit of the k-th load is left out. A fault that waits for its moment still gets records.
func (t *Traffic) hasEnded(k int) bool {
	e, l := t.ending, t.w.Spec.Loads[k]
	switch {
	case e.event == "" || slices.ContainsFunc(t.w.Injector.Injections, (*rounds.Injection).AwaitsMoment):
		return false
	case e.event == service.EndLoad:
		return true
	case !l.RepeatsKeys():
		return false
	}
	key := l.Record(t.counts[k], t.Sent+1, t.w.Epoch).Key.Text
	if _, known := e.ended[key]; !known {
		e.ended[key] = len(e.ended)%2 == 0
	}
	return e.ended[key]
}

// skip lets the next key have its turn, if only some keys have ended.
func (t *Traffic) skip(k int) {
	if t.ending.event == service.EndHalfLoad {
		t.counts[k]++
	}
}

// Resume undoes the events that end the load.
func (t *Traffic) Resume() { t.ending = ending{} }
