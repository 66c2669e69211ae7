package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// After the list, the search aims at the error handlers that no run has reached. One run lets the request of the guarded lines fail
// in each way. If the handler runs, further runs add the endings to the way that has reached it.

// Guard is an error handler with a request that its guarded lines make.
type Guard struct {
	Request
	Service, Machine string
	Handler, Line    string // as in moments
	Clause           int    // so many handlers of the same lines come before it
	// At, unless it is 0, is the time in the round at which a fault has first led to these lines.
	At clock.Duration
}

func (g Guard) key() string { return g.Service + " " + g.Handler }

func (r Request) isFetch() bool { return strings.HasSuffix(r.Class, "fetch") }

// Guarded gets each request within guarded lines. At is a time of the run. The lines of the start count when a restart repeats them.
func (o *Observer) Guarded(g Guard) {
	known := slices.ContainsFunc(o.guards, func(x Guard) bool { return x.Handler == g.Handler && x.Service == g.Service && x.is(g.Request) })
	if known || o.phase == Over || o.phase == Starting && !g.isFetch() || len(o.guards) >= mostSent || o.HasSecret(g.Text) {
		return
	}
	g.At -= o.since
	if o.phase != Faulty || g.isFetch() {
		g.At = 0
	}
	o.guards = append(o.guards, g)
}

// Guards returns those so far.
func (o *Observer) Guards() []Guard { return slices.Clip(o.guards) }

// Handled returns the handlers that have run, each after the name of its service.
func (o *Observer) Handled() []string { return o.handled }

// handlerAim is a guard, with the situation that leads to its lines if they need one.
type handlerAim struct {
	Guard
	parent Situation
}

// cost prefers requests that are surely those of the lines, and then short runs.
func (a handlerAim) cost() clock.Duration {
	if a.isFetch() {
		return LongestRound
	}
	return a.At + clock.Duration(faults.Schedule(a.parent.Round).End())
}

// handlers is what a search knows of the error handlers.
type handlers struct {
	aims    []handlerAim
	handled []string
	// probes has the reactions of each run that has tried the ways of a request.
	probes map[string][]Reaction
}

func (s *Search) learnHandlers(run *observed) {
	h := &s.handlers
	h.handled = xslices.Union(h.handled, run.Handled)
	if _, isProbe := h.probes[run.Name]; isProbe {
		h.probes[run.Name] = run.Reactions
	}
	mayBeParent := !run.Advisory && !run.aimed && s.Survivable(run.Round)
	for _, g := range run.Guards {
		a := handlerAim{Guard: g}
		if g.At > 0 && !mayBeParent {
			continue
		} else if g.At > 0 {
			a.parent = run.Situation
		}
		known := xslices.FindOrAdd(&h.aims, a, func(x *handlerAim) bool { return x.key() == g.key() && x.is(g.Request) })
		if a.cost() < known.cost() {
			*known = a
		}
	}
}

// failing is a fault that makes a request fail, without its time and its duration.
type failing struct{ name, fault string }

// ways returns the required or the advisory ways in which a request fails.
func (l *lister) ways(r Request, required bool) (list []failing) {
	if r.Peer == "" {
		if fault, survives := l.of.failure(r.Class); fault != "" && survives == required {
			list = append(list, failing{"an error", fault})
		}
		return list
	}
	for _, e := range r.Errors {
		mayRefuse := r.Peer == l.Endpoint || slices.Contains(l.Machines, r.Peer) || slices.Contains(l.Dependencies, r.Peer)
		if mayRefuse && e.Advisory != required {
			list = append(list, failing{e.Name, l.refusal(r, e, false)})
		}
	}
	return list
}

// wayLasts outlasts the quick retries of libraries, and a pause of a second after the previous way.
const wayLasts = 2 * clock.Second

// situationsAt returns the situation that tries the ways of a request, and the endings of each way. ok is false if there is no way.
func (s *Search) situationsAt(a handlerAim, required bool) (probe Situation, ended [][]Situation, ok bool) {
	l := &lister{Setting: s.Setting, Map: s.Map, seed: s.Seed, of: xslices.Find(s.Map.Services, func(v *Service) bool { return v.Name == a.Service })}
	if l.of == nil || !slices.Contains(s.Setting.Machines, a.Machine) {
		return probe, nil, false
	}
	ways, name := l.ways(a.Request, required), cmp.Or(a.Text, a.Class)+" fails before the handler at "+a.Handler
	like := Situation{Family: Refusals, Service: a.Service, rank: rare, aimed: true}
	if !required {
		like.Family, like.Advisory, name = Limits, true, name+" in an unusual way"
	}
	if len(ways) == 0 {
		return probe, nil, false
	} else if a.At > 0 { // the lines may run only once, and an earlier handler may take the usual error
		return s.situationsAfter(a, like, name, ways[a.Clause%len(ways)])
	}
	row := func(name, text string) []Situation {
		l.list, like.Name = nil, name
		l.addAs(like, text)
		return l.list
	}
	lasts := max(wayLasts, faults.RequestWait/clock.Duration(len(ways)))
	var each []string
	for i, w := range ways {
		each, ended = append(each, fmt.Sprintf("%v %s for %v", lasts*clock.Duration(i), w.fault, lasts)), append(ended, nil)
		for _, end := range endings {
			ended[i] = append(ended[i], row(name+" with "+w.name+end.name, "0s "+w.fault+end.faults)...)
		}
	}
	for _, x := range row(name, strings.Join(each, "; ")) {
		probe, ok = x, true
	}
	return probe, ended, ok
}

// situationsAfter is situationsAt for lines that only a fault leads to. The request fails when a thread is there.
func (s *Search) situationsAfter(a handlerAim, like Situation, name string, w failing) (probe Situation, ended [][]Situation, ok bool) {
	probe = like
	probe.Name, probe.Round = a.parent.Name+"; "+name, a.withFaultAt(w.fault)
	kill := faults.Fault{At: clock.Instant(clock.Ms(a.At.Ms()) + wayLasts), Action: faults.Kill, Left: []faults.Target{{Node: a.Machine}}, For: clock.Second}
	like.Name, like.Round = probe.Name+endings[0].name, append(slices.Clone(probe.Round), kill).sorted()
	if s.Survivable(like.Round) {
		ended = [][]Situation{{like}}
	}
	return probe, ended, s.Survivable(probe.Round)
}

// atGuards returns all situations that may aim at some guards. The parent is empty for those of the work.
func (s *Search) atGuards(guards []Guard, parent Situation) (list []Situation) {
	for _, g := range xslices.Filter(guards, func(g Guard) bool { return (g.At > 0) == (parent.Round != nil) }) {
		for _, required := range []bool{true, false} {
			if probe, ended, ok := s.situationsAt(handlerAim{g, parent}, required); ok {
				list = slices.Concat(list, []Situation{probe}, slices.Concat(ended...))
			}
		}
	}
	return list
}

// These limit the runs that aim at handlers, in the lists likely and all. The runs with endings have the same limit.
const likelyHandlers, allHandlers = 3, 60

func (s *Search) mostHandlers() int {
	switch {
	case slices.Contains(s.Selection, WholeList):
		return s.Shard.aims(allHandlers)
	case slices.Contains(s.Selection, LikelyList), slices.Contains(s.Selection, string(Refusals)):
		return s.Shard.aims(likelyHandlers)
	}
	return 0
}

// handlerProbe is a run that tries the ways of a request for some handlers.
type handlerProbe struct {
	Situation
	aims  []handlerAim
	ended [][]Situation
}

// handlerProbes returns the probes for the handlers that have not run. Handlers around the same request share one.
func (s *Search) handlerProbes(required bool) (list []handlerProbe) {
	h := &s.handlers
	seen := slices.Clone(h.handled)
	for _, a := range slices.SortedStableFunc(slices.Values(h.aims), func(a, b handlerAim) int { return cmp.Compare(a.cost(), b.cost()) }) {
		if slices.Contains(seen, a.key()) {
			continue
		}
		probe, ended, ok := s.situationsAt(a, required)
		if ok || !a.isFetch() && !slices.Contains(s.Selection, WholeList) {
			seen = append(seen, a.key())
		}
		if ok {
			shared := xslices.FindOrAdd(&list, handlerProbe{Situation: probe, ended: ended}, func(p *handlerProbe) bool {
				other := p.aims[0]
				return other.Service == a.Service && other.is(a.Request) && other.At == a.At && (a.At == 0 || other.Clause == a.Clause)
			})
			shared.aims = append(shared.aims, a)
		}
	}
	return list[:min(len(list), s.mostHandlers()-len(h.probes))]
}

// endings returns those of the ways that have reached the handlers of a probe.
func (p handlerProbe) endings(reactions []Reaction) (lists [][]Situation) {
	for _, a := range p.aims {
		r := xslices.Find(reactions, func(r *Reaction) bool { return r.Handler && r.Service == a.Service && r.Moment.Text == a.Handler })
		if r != nil && len(p.ended) > 0 {
			begun := xslices.Count(p.Round, func(f faults.Fault) bool { return clock.Duration(f.At) <= r.At })
			lists = append(lists, p.ended[min(max(begun, 1), len(p.ended))-1])
		}
	}
	return lists
}

// aimAtHandlers yields the probes with required or with advisory faults, and then their endings. It returns false if yield does.
func (s *Search) aimAtHandlers(required bool, later int, yield func(Stage) bool) bool {
	limits := s.Coverage.In(Limits)
	if hasWarned := len(limits.With(Failed))+len(limits.With(Accepted)) > 0; hasWarned && !required { // a run that fails does not tell its handlers
		return true
	}
	run := func(list []Situation) bool {
		list = s.admit(list)
		return len(list) == 0 || yield(Stage{Situations: list, Optional: !s.Selection.Requires(list[0]), Later: later})
	}
	h, probes := &s.handlers, s.handlerProbes(required)
	if h.probes == nil {
		h.probes = map[string][]Reaction{}
	}
	for _, p := range probes {
		h.probes[p.Name] = nil
	}
	more := run(xslices.Map(probes, func(p handlerProbe) Situation { return p.Situation }))
	if !more || !required && !slices.Contains(s.Selection, WholeList) {
		return more
	}
	var ended []Situation
	for turn := range endings {
		for _, p := range probes {
			for _, list := range xslices.Filter(p.endings(h.probes[p.Name]), func(list []Situation) bool { return turn < len(list) }) {
				ended = append(ended, list[turn])
			}
		}
	}
	return run(ended[:min(len(ended), s.mostHandlers())])
}

// withFaultAt returns the parent's round with one more fault, which strikes the machine when it reaches the guarded line.
// It returns nil if the fault cannot have such a trigger.
func (a handlerAim) withFaultAt(fault string) Round {
	from := a.parent.Round[0].At
	line := faults.RequestFault{When: faults.Before, Kind: faults.LineReached, Text: a.Line, Of: a.Machine}
	line.Within = (max(a.At-clock.Duration(from), 0)*5/4/clock.Second + 10) * clock.Second // other timing delays it
	f, err := ParseEntry(fmt.Sprintf("%v %s %v for 3s", from, strings.ReplaceAll(fault, "{A}", a.Machine), line))
	if err != nil {
		return nil
	}
	if f.Left[0].Node == a.Machine {
		f.Request.Of = ""
	}
	return append(slices.Clone(a.parent.Round), f).sorted()
}
