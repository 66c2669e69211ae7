package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// The events of the platform. Their targets are services. A rollout without targets replaces all services that have a previous release
// or a strategy.
const (
	RollForward   faults.Action = "roll-forward"   // to the new release
	RollHalfway   faults.Action = "roll-halfway"   // roll-forward, up to half of the replicas of its target
	RollBack      faults.Action = "roll-back"      // to the previous release
	WatchLiveness faults.Action = "watch-liveness" // the run fails if a probe stops a replica of its target in this time
)

// The families of the platform.
const (
	Releases Family = "releases"
	Probes   Family = "probes"
)

// IsRollout reports whether an entry of a round replaces replicas.
func IsRollout(f faults.Fault) bool {
	return f.Action == RollForward || f.Action == RollHalfway || f.Action == RollBack
}

// OfPlatform reports whether an entry of a round is an event of the platform.
func OfPlatform(f faults.Fault) bool { return IsRollout(f) || f.Action == WatchLiveness }

// StaysOnPrevious reports whether a run keeps the previous releases until its first round, because that rolls forward. Each other run
// changes to the new ones before its rounds.
func (s Schedule) StaysOnPrevious() bool {
	if len(s) == 0 {
		return false
	}
	first := xslices.Find(faults.Schedule(s[0]).Sorted(), func(f *faults.Fault) bool { return IsRollout(*f) })
	return first != nil && first.Action != RollBack
}

var platformExamples = map[faults.Action]string{
	RollForward: ", or with services: 2s roll-forward app, api", RollBack: ", or with services: 2s roll-back api, app",
	RollHalfway: " app", WatchLiveness: " app for 1m",
}

// parsePlatform parses the words of an event of the platform.
func parsePlatform(line string, words []string) (faults.Fault, error) {
	f := faults.Fault{Action: faults.Action(words[1])}
	at, err := clock.Parse(words[0])
	f.At, words = clock.Instant(at), words[2:]
	if n := len(words); err == nil && n >= 2 && words[n-2] == "for" {
		f.For, err = clock.Parse(words[n-1])
		words = words[:n-2]
	}
	for _, name := range strings.FieldsFunc(strings.Join(words, " "), func(r rune) bool { return r == ',' || r == ' ' }) {
		f.Left = append(f.Left, faults.Target{Node: name})
	}
	needsOne := f.Action == RollHalfway || f.Action == WatchLiveness
	if err != nil || at < 0 || f.For < 0 || needsOne && len(f.Left) != 1 || (f.For > 0) != (f.Action == WatchLiveness) {
		return f, fmt.Errorf("fault %q: write it as in: 2s %s%s", line, f.Action, platformExamples[f.Action])
	}
	return f, nil
}

// Deployment is what the user has said about the platform of a service.
type Deployment struct {
	Service  string
	Previous bool // it has a previous release
	Rolls    bool // it has that, or a strategy
	Recreate bool // its releases never run side by side
	// Liveness is how long its liveness probe takes to stop a replica; 0 without one.
	Liveness clock.Duration
}

// deployment returns that of a service. It is zero if the user has said nothing.
func (s *Setting) deployment(service string) Deployment {
	if d := xslices.Find(s.Deployed, func(d *Deployment) bool { return d.Service == service }); d != nil {
		return *d
	}
	return Deployment{}
}

// ReceiversFirst returns the names of the services, each after those that read its records or get its calls. In this order of a
// rollout no previous release gets anything from a new one, unless the services form a cycle.
func (m *Map) ReceiversFirst() (order []string) {
	var visited []string
	var visit func(s *Service)
	visit = func(s *Service) {
		if slices.Contains(visited, s.Name) {
			return
		}
		visited = append(visited, s.Name)
		for i := range m.Services {
			if s.sendsTo(&m.Services[i]) {
				visit(&m.Services[i])
			}
		}
		order = append(order, s.Name)
	}
	for i := range m.Services {
		visit(&m.Services[i])
	}
	return order
}

func (s *Service) sendsTo(other *Service) bool {
	return slices.ContainsFunc(s.Writes, func(topic string) bool { return slices.Contains(other.Reads, topic) }) ||
		slices.ContainsFunc(s.Peers, func(p Peer) bool { return slices.Contains(other.Machines, p.Name) })
}
