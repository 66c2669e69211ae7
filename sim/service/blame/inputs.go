package blame

import (
	"trial/checks/wiretap"
	"trial/sim/linux"
)

// MachineOf returns what a run knows about a machine now.
func MachineOf(m *linux.Machine, tap *wiretap.Tap) Machine {
	use := tap.UseOf(m.Name())
	x := Machine{Watched: m.Watched(), Clients: append([]string{use.Library}, use.Clients...), Groups: len(use.Groups), Started: m.StartedAt()}
	for _, w := range m.VolumeWrites() {
		x.VolumeWrites = append(x.VolumeWrites, w.At)
	}
	if m.Running() {
		x.HasThread = m.HasThread
	}
	return x
}

// Load adds a file of the service. It clears the lines that have not run, because they have set nothing.
func (p *Project) Load(path string, lines []string, unreached []int) {
	for _, n := range unreached {
		if 0 < n && n <= len(lines) {
			lines[n-1] = ""
		}
	}
	p.Loaded = append(p.Loaded, File{path, lines})
}
