package trialrun

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/sim/climate"
)

// Plan contains everything that a run depends on. A seed is valid for one commit only, while a plan
// stays valid when the code changes.
type Plan struct {
	System   string
	Seed     uint64 // for random choices during the run
	For      clock.Duration
	Liveness clock.Duration
	Servers  int
	Clients  int
	Buggify  bool
	Mutant   string // the deliberate bug to enable, or ""
	Knobs    []Setting
	Net      Net
	Disk     Disk
	Faults   faults.Schedule
}

// Setting is the value of a parameter.
type Setting struct {
	Name  string
	Value int64
}

// Net is the timing profile of the links.
type Net = climate.Net

// Disk is the timing profile of the disks.
type Disk = climate.Disk

// Knob returns the value of a parameter, or 0 if the system does not have it.
func (p *Plan) Knob(name string) int64 {
	for _, k := range p.Knobs {
		if k.Name == name {
			return k.Value
		}
	}
	return 0
}

// SetKnob sets the value of a parameter.
func (p *Plan) SetKnob(name string, value int64) {
	for i := range p.Knobs {
		if p.Knobs[i].Name == name {
			p.Knobs[i].Value = value
			return
		}
	}
	p.Knobs = append(p.Knobs, Setting{name, value})
}

// ServerNames returns n1, n2 and so on.
func (p *Plan) ServerNames() []string {
	out := make([]string, p.Servers)
	for i := range out {
		out[i] = Name(ServerID(i))
	}
	return out
}

// ClientNames returns c1, c2 and so on.
func (p *Plan) ClientNames() []string {
	out := make([]string, p.Clients)
	for i := range out {
		out[i] = Name(ClientID(i))
	}
	return out
}

// Clone returns a copy that shares nothing with p.
func (p Plan) Clone() Plan {
	p.Knobs = slices.Clone(p.Knobs)
	p.Faults = slices.Clone(p.Faults)
	return p
}
