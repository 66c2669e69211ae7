package explore

import (
	_ "embed" // for probes.txt
	"strings"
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
