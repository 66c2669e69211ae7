// Package faulttest (internal) checks that an executor applies each fault that faults/catalog claims for it.
//
// Not here: whether an effect is the right one. Each fault has its own tests for that.
package faulttest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
)

// EachClaim calls apply with the example of each fault that a place supports. The example hits the given node, and lasts for a second.
// apply returns why the fault had no effect, or "".
func EachClaim(t *testing.T, place catalog.Place, node string, apply func(t *testing.T, f faults.Fault) (why string)) {
	for _, d := range catalog.All() {
		if !d.Support.Has(place) {
			continue
		}
		t.Run(d.Name, func(t *testing.T) {
			f, err := faults.ParseFault("1s " + d.Example)
			if err != nil {
				t.Fatal(err)
			}
			f.Left, f.For = []faults.Target{{Node: node}}, min(f.For, clock.Second)
			if d.Target == catalog.Link {
				f.Right = []faults.Target{{Node: faults.Rest}}
			}
			if d.Target == catalog.Requests {
				f.OneWay = place != catalog.Brokers // "from" a client, not "at" a broker
			}
			if why := apply(t, f); why != "" {
				t.Errorf("faults/catalog claims that %v supports %s, but %q had no effect: %s", place, d.Name, f, why)
			}
		})
	}
}

// nodeEvent matches an event of a node in a trace, without its number. Node 0 has the timers of the injector.
var nodeEvent = regexp.MustCompile(`^(\S+ n[1-9].*) #\d+$`)

// Unchanged returns a reason for EachClaim if the nodes have the same events in two traces, and otherwise "".
func Unchanged(without, with string) string {
	events := func(trace string) (list []string) {
		for line := range strings.SplitSeq(trace, "\n") {
			if m := nodeEvent.FindStringSubmatch(line); m != nil {
				list = append(list, m[1])
			}
		}
		return list
	}
	if slices.Equal(events(without), events(with)) {
		return "the nodes have the same events as in a run without it"
	}
	return ""
}
