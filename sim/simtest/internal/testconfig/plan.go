package testconfig

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/service"
	"trial/sim/service/rounds"
)

// PlanOf generates the plan of a seed.
func (c Config) PlanOf(seed uint64) (cluster.Plan, error) {
	if c.Scenarios != nil {
		return c.generate(seed)
	}
	return c.PlanWith(seed, c.DrawServiceFaults)
}

// DrawServiceFaults adds the seed's random faults of services to a plan.
func (c Config) DrawServiceFaults(p *cluster.Plan) {
	switch {
	case !c.Live: // they come last, so that SIM_SHRUNK can count the others as it does in a test without services
		p.Faults = append(p.Faults, c.Choices(p).Draw()...)
	case c.Faults.SparesBrokers():
		service.DrawInto(p, c.Faults.Kind())
	}
}

// PlanWith generates the cluster of a seed with the faults of its scenario, which setFaults completes or replaces.
func (c Config) PlanWith(seed uint64, setFaults func(*cluster.Plan)) (cluster.Plan, error) {
	p, _, err := c.Build(seed, setFaults)
	return p, err
}

// Build is PlanWith, and also returns how the cluster differs from Kafka's defaults.
func (c Config) Build(seed uint64, setFaults func(*cluster.Plan)) (cluster.Plan, rounds.Differences, error) {
	e, err := c.LoadEngine()
	err = cmp.Or(c.Check(), err)
	if err != nil {
		return cluster.Plan{}, nil, err
	}
	brokers := c.Cluster()
	if c.RealBrokers() {
		brokers.Engine = e // for fewer faults
	}
	brokers.Complete = func(p *cluster.Plan) error {
		p.ServeShareGroups()
		p.Users, p.ACLs, p.Quotas = slices.Clone(c.Users), slices.Clone(c.ACLs), slices.Clone(c.Quotas)
		for _, g := range c.Groups {
			p.AllowDeadLetters(g.Set[plan.DeadLetterTopic])
		}
		p.Inspect = e == nil
		c.removeSurprises(p, e)
		setFaults(p)
		c.fit(p, e)
		c.setRacks(p)
		if c.Plan != nil {
			c.Plan(p)
		}
		for _, g := range c.Groups {
			if err := p.CheckGroupConfigs(Settings(g.Set)); err != nil {
				return fmt.Errorf("group %s: %w", g.Name, err)
			}
		}
		if err := p.Validate(); err != nil {
			return err
		}
		return p.CheckWorkload()
	}
	return brokers.Build(seed)
}

// Cluster returns the generator of the brokers, their settings and their faults.
func (c Config) Cluster() rounds.Cluster {
	x := rounds.Cluster{Random: c.HasRandomConfigs(), Defaults: map[string]string{}}
	x.Options = cluster.Options{
		Brokers: int32(c.Brokers), For: c.FaultPhase(), Mutant: c.Mutant, Set: Settings(c.Set),
		Topics: xslices.Map(c.Topics, c.TopicOf),
	}
	if c.Live && c.Faults.Kind() == service.AllFaults {
		x.Options.AddFaults = func(p *plan.Plan) { service.DrawInto(p, service.AllFaults) }
	}
	if c.Faults == NoFaults || c.Faults.SparesBrokers() {
		x.Scenario = "calm"
	} else if c.Faults == Unbounded {
		x.Mode = cluster.Unbounded
	} else if c.Lossless {
		x.Mode = cluster.Lossless
	}
	if c.hitsSimulatedClients() && !c.RandomConfigs {
		x.Defaults["metadata.max.idle.interval.ms"] = "0" // no client sees these records, and most of such a run is a wait for a session
	}
	if !x.Random && !c.Live {
		x.Defaults["log.initial.task.delay.ms"] = "30000" // Kafka's default, which Trial's brokers shorten unless it is set
	}
	return x
}

// setRacks gives the brokers of a plan the racks of the config, in place of those that the seed has chosen.
func (c Config) setRacks(p *plan.Plan) {
	if len(c.Racks) == 0 {
		return
	}
	var nodes []plan.Node
	for i := range p.Brokers {
		n := p.Node(i + 1)
		n.Rack, n.Zone = c.Racks[int(i)%len(c.Racks)], ""
		nodes = append(nodes, n)
	}
	p.Nodes = nodes
}

// KeepsDrawnFaults reports whether Config.Plan has left the faults of a plan as they were.
func (c Config) KeepsDrawnFaults(p plan.Plan) bool {
	if c.Plan == nil {
		return true
	}
	c.Plan = nil
	drawn, _ := c.PlanOf(p.Seed) // it has its faults even if only Config.Plan makes it valid
	return drawn.Faults.String() == p.Faults.String()
}

// SetsTCPTimeout reports whether Config.Plan has changed the timeout of the seed.
func (c Config) SetsTCPTimeout(p plan.Plan) bool {
	if c.Plan == nil {
		return false
	}
	c.Plan = nil
	drawn, _ := c.PlanOf(p.Seed) // it has its timing profile even if only Config.Plan makes it valid
	return drawn.Net.TCPTimeout != p.Net.TCPTimeout
}

// Differences returns the settings of a plan that differ from Kafka's defaults, except for those that each run of the test has.
func (c Config) Differences(p *plan.Plan) rounds.Differences {
	usual := plan.Plan{Brokers: int32(c.Brokers), Settings: Settings(c.Cluster().Usual())}
	usual.ServeShareGroups()
	return slices.DeleteFunc(rounds.DifferencesOf(p), func(d rounds.Difference) bool { return d.Topic == "" && d.Value == usual.Setting(d.Key) })
}
