package trialrun

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/climate"
)

// Options pin parts of a plan; the seed determines the rest. Zero values pin nothing.
type Options struct {
	For              clock.Duration
	Servers, Clients int
	Mutant           string
	Knobs            []Setting
	// Calm omits all faults.
	Calm bool
}

// Draw generates a plan from a seed. Each part of the plan has a named random stream of its own, so
// a new parameter does not change the faults.
func (s *System) Draw(seed uint64, o Options) (Plan, error) {
	p := s.blank()
	p.Seed, p.Mutant = seed, o.Mutant
	if o.For != 0 {
		p.For = o.For
	}
	if o.Servers != 0 {
		p.Servers = o.Servers
	}
	if o.Clients != 0 {
		p.Clients = o.Clients
	}
	p.drawTiming(engine.NewStream(seed, "plan/climate"))
	for _, k := range s.Knobs {
		if draw := engine.NewStream(seed, "plan/knob/"+k.Name); !draw.Chance(1, 4) {
			p.SetKnob(k.Name, draw.Between(k.Min, k.Max))
		}
	}
	for _, k := range o.Knobs {
		p.SetKnob(k.Name, k.Value)
	}
	if err := s.Validate(&p); err != nil || o.Calm {
		return p, err
	}
	s.drawFaults(&p, engine.NewStream(seed, "plan/faults"))
	return p, s.Validate(&p)
}

// blank returns a plan with default values, which the text of a plan may omit.
func (s *System) blank() Plan {
	p := Plan{System: s.Name, For: s.For, Liveness: s.Liveness, Servers: s.Servers, Clients: s.Clients}
	p.Liveness = cmp.Or(p.Liveness, defaultLiveness)
	for _, k := range s.Knobs {
		p.SetKnob(k.Name, k.Default)
	}
	p.Net = Net{
		Latency: 200 * clock.Microsecond, Jitter: 300 * clock.Microsecond, BytesPerMs: 1_000_000,
		TCPTimeout: 20 * clock.Second,
	}
	p.Disk = Disk{
		Latency: 10 * clock.Microsecond, Jitter: 10 * clock.Microsecond, Sync: clock.Millisecond, BytesPerMs: 1_000_000,
	}
	return p
}

func (p *Plan) drawTiming(s *engine.Stream) {
	p.Buggify = s.Chance(3, 4)
	p.Net, p.Disk = climate.DrawNet(s), climate.DrawDisk(s)
}

// faultsFrom is the earliest time of a fault. The engine has started by then.
const faultsFrom = clock.Second

func (s *System) drawFaults(p *Plan, draw *engine.Stream) {
	scope := faults.Scope{
		Brokers: p.ServerNames(), Clients: p.ClientNames(), Partitions: s.Groups, Classes: s.Classes,
		From: clock.Instant(min(faultsFrom, p.For/4)), Until: clock.Instant(p.For), Hard: true,
	}
	clocks := engine.NewStream(p.Seed, "plan/clocks")
	var c faults.Climate
	for len(c.Weights) == 0 {
		c = faults.DrawClimate(draw, scope)
		for _, a := range clockFaults {
			if slices.Contains(s.Actions, a) && clocks.Chance(1, 2) {
				c.Weights = append(c.Weights, faults.Weight{Action: a, Share: clocks.Between(10, 40)})
			}
		}
		c.Weights = s.generated(c.Weights)
	}
	p.Faults = faults.Draw(draw, c, scope)
	p.Faults = append(p.Faults, s.drawSyncCrashes(p, c, scope)...).Sorted()
	for i := range p.Faults {
		f := &p.Faults[i]
		f.Left, f.Right = s.replaceController(f.Left), s.replaceController(f.Right)
		separateSides(f, scope.Brokers)
		if slices.Contains(clockFaults, f.Action) {
			f.By <<= clocks.N(8) // from milliseconds to almost a minute, so that some errors exceed a lease
		}
	}
}

// clockFaults are generated only on request, because a design may assume correct clocks.
var clockFaults = []faults.Action{faults.ClockAhead, faults.ClockBack}

func (s *System) generated(weights []faults.Weight) []faults.Weight {
	return xslices.Filter(weights, func(w faults.Weight) bool { return s.generates(w.Action) })
}

// drawSyncCrashes generates, for half of the plans, a few crashes that wait for a server's next sync. A sync is so short that
// crashes at random times rarely hit one. They add to the other faults, because a server without a disk skips them.
func (s *System) drawSyncCrashes(p *Plan, c faults.Climate, scope faults.Scope) faults.Schedule {
	draw := engine.NewStream(p.Seed, "plan/syncs")
	if draw.Chance(1, 2) {
		return nil
	}
	c.Weights = s.generated([]faults.Weight{{Action: faults.Power, Share: 3}, {Action: faults.Kill, Share: 1}})
	c.Gap, c.Flaps, scope.Clients = max(c.Gap, p.For/4), 0, nil
	crashes := faults.Draw(draw, c, scope)
	for i := range crashes {
		at := faults.FileFault{When: faults.Before, Op: faults.ToSync}
		if draw.Chance(1, 3) {
			at.When = faults.After
		}
		if draw.Chance(1, 5) {
			at.Op = faults.ToDirSync
		}
		crashes[i].File = at
	}
	return crashes
}

// separateSides changes a network fault whose sides may be the same server. Only names, and the two roles of one group, are
// certain to differ.
func separateSides(f *faults.Fault, servers []string) {
	if len(f.Right) == 0 {
		return
	}
	a, b := &f.Left[0], &f.Right[0]
	if a.Of == "" {
		a, b = b, a // the role, if there is one, stays
	}
	switch {
	case a.Of == "" && *a == *b:
		a.Node = servers[(slices.Index(servers, b.Node)+1)%len(servers)]
	case a.Of == "" || b.Of == "" && !slices.Contains(servers, b.Node): // two names, or a role and "rest" or clients
	case a.Node == faults.Leader:
		*b = faults.Target{Node: faults.Follower, Of: a.Of}
	default:
		*b = faults.Target{Node: faults.Leader, Of: a.Of}
	}
}

// replaceController replaces the target "controller", which only Kafka has, by the leader of the first group.
func (s *System) replaceController(ts []faults.Target) []faults.Target {
	for i := range ts {
		if ts[i].Node == faults.Controller {
			ts[i] = faults.Target{Node: faults.Leader, Of: s.Groups[0]}
		}
	}
	return ts
}
