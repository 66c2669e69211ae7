package runner

import (
	"slices"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/service/spec"
)

// Restarts are the largest part of a trial, so most runs of a search continue spares; see linux.Machine.AddSpare. Only a pass
// counts from such a run. So each report, replay line and shrunk failure has cold restarts.

// sparing says when runs get spares, and how many.
type sparing struct {
	// coldRuns is the number of runs in which a service restarts cold at first. Its first stop is cold, too. They show the mistakes
	// that need the true time of a start.
	coldRuns int
	worth    int // the number of runs with restarts that pay for a second warm state
	each     int // for a replica
}

// mostSpares bounds the memory.
const mostSpares = 8

// sparingOf returns the numbers for a trial. In a long list, most faulty services fail in the cold runs, and so never pay for spares.
// Few of its situations restart a replica more than twice. Those of the quick list do so once. A JVM's start outweighs the rest of a
// warm state, so its spares pay off once the runs outnumber them.
func sparingOf(s *spec.Spec) sparing {
	if !hasCostlyStarts(s) {
		return sparing{coldRuns: 4, worth: 10, each: 2}
	}
	x, replicas := sparing{coldRuns: 2, each: 2}, 0
	if slices.Equal(s.Situations, service.Selection{service.QuickList}) {
		x = sparing{coldRuns: 1, each: 1}
	}
	for _, v := range xslices.Filter(s.Services, mayHaveSpares) {
		replicas += v.Replicas
	}
	x.worth = min(replicas*x.each, mostSpares) + 2
	return x
}

// hasCostlyStarts reports whether a service runs on a JVM, which takes seconds to start, and may be prestarted.
func hasCostlyStarts(s *spec.Spec) bool {
	return slices.ContainsFunc(s.Services, func(v *spec.Service) bool { return mayHaveSpares(v) && v.IsJava() })
}

// restarting are the faults after which a program starts again. Many programs end without a permission.
var restarting = []faults.Action{faults.Kill, faults.Stop, faults.Power, faults.Deny}

// sparePlan chooses the runs that get spares. Its choice depends only on the order of the attempts.
type sparePlan struct {
	runs    map[string]int // with restarts, by service
	stopped []string       // the services that have restarted after a stop signal
	wanted  map[string]int // runs that could have spares, by the numbers of their shape
}

// mayHaveSpares reports whether each start of a service finds the same files.
func mayHaveSpares(v *spec.Service) bool { return !v.Job && len(v.Volumes) == 0 }

// AssignSpares implements search.Saver.
func (t *trial) AssignSpares(attempts []search.Attempt) {
	if t.o.NoShortcuts || !t.branches() {
		return
	}
	t.spares.assign(t.spec, attempts)
}

func (p *sparePlan) assign(s *spec.Spec, attempts []search.Attempt) {
	var chosen []*search.Attempt
	for i, a := range attempts {
		isRandom, onPrevious := a.Situation == nil, s.HasPrevious() && a.Schedule.StaysOnPrevious()
		if isRandom || onPrevious || !isShared(a.Schedule.Shape()) || slices.ContainsFunc(a.Situation.Round, service.ChangesClocks) {
			continue
		}
		wants := p.count(s, a.Situation.Round)
		if wants {
			chosen = append(chosen, &attempts[i])
			p.wanted[a.Schedule.Shape().Numbers()]++
		}
	}
	for _, a := range chosen {
		a.Spares = p.wanted[a.Schedule.Shape().Numbers()] >= sparingOf(s).worth
	}
}

// count notes the restarts of a round. It reports whether there are some, and all their services have had their cold runs.
func (p *sparePlan) count(s *spec.Spec, round service.Round) bool {
	if p.runs == nil {
		p.runs, p.wanted = map[string]int{}, map[string]int{}
	}
	restarts, isCold := false, false
	for _, v := range xslices.Filter(s.Services, mayHaveSpares) {
		if !strikes(round, v, restarting...) {
			continue
		}
		p.runs[v.Name]++
		restarts, isCold = true, isCold || p.runs[v.Name] <= sparingOf(s).coldRuns
		if strikes(round, v, faults.Stop) && !slices.Contains(p.stopped, v.Name) {
			p.stopped, isCold = append(p.stopped, v.Name), true
		}
	}
	return restarts && !isCold
}

// strikes reports whether a round has one of some faults for a replica of a service.
func strikes(round service.Round, v *spec.Service, actions ...faults.Action) bool {
	isReplica := func(x faults.Target) bool { return slices.Contains(v.Machines(), x.Node) }
	return slices.ContainsFunc(round, func(f faults.Fault) bool {
		return slices.Contains(actions, f.Action) && slices.ContainsFunc(f.Left, isReplica)
	})
}

// addSpares starts the spares of a run. Each replica gets one before any gets a second.
func (r *run) addSpares() {
	if !r.a.Spares || r.w.Over() {
		return
	}
	replicas := xslices.Filter(r.w.Machines, func(m *linux.Machine) bool { return mayHaveSpares(r.w.Spec.Service(m.Service.Name)) })
	slices.SortStableFunc(replicas, func(a, b *linux.Machine) int { return a.Replica - b.Replica })
	all := slices.Repeat(replicas, sparingOf(r.trial.spec).each)
	for _, m := range all[:min(len(all), mostSpares)] {
		m.AddSpare()
	}
}
