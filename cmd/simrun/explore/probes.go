package explore

import (
	_ "embed" // for probes.txt
	"fmt"
	"strings"

	"trial/sim/cluster/run"
)

//go:embed probes.txt
var probeTable string

// Probe is a probe of the engine or the clients.
type Probe struct{ Name, Doc string }

// Probes returns all probes of the engine and the clients, by name.
func Probes() []Probe {
	var out []Probe
	for line := range strings.Lines(probeTable) {
		name, doc, _ := strings.Cut(strings.TrimSpace(line), ": ")
		out = append(out, Probe{name, doc})
	}
	return out
}

// isOfMutant reports whether a probe only says that a planted bug was reached.
func isOfMutant(probe string) bool { return strings.HasPrefix(probe, "mutant.") }

// features returns the probes that a run has reached, and the rules that it has checked. Each power of two that their
// counts have reached is a further feature.
func features(r *run.Result) (names []string) {
	add := func(name string, count int64) {
		if count > 0 {
			names = append(names, name)
		}
		for n := int64(2); n <= count; n *= 2 {
			names = append(names, fmt.Sprintf("%s, %d times", name, n))
		}
	}
	for _, p := range r.Probes {
		if !isOfMutant(p.Name) {
			add(p.Name, p.Hits)
		}
	}
	for _, e := range r.Evaluations {
		add("rule "+e.Rule, e.Evaluated)
	}
	return names
}
