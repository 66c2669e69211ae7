package trialrun

import (
	"cmp"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/xslices"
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
	c := faults.DrawClimate(draw, scope)
	for {
		keep := xslices.Filter(c.Weights, func(w faults.Weight) bool { return s.generates(w.Action) })
		if len(keep) > 0 {
			c.Weights = keep
			break
		}
		c = faults.DrawClimate(draw, scope)
	}
	p.Faults = faults.Draw(draw, c, scope)
	for i := range p.Faults {
		p.Faults[i].Left = s.replaceController(p.Faults[i].Left)
		p.Faults[i].Right = s.replaceController(p.Faults[i].Right)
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
