package testconfig

import (
	"errors"
	"fmt"
	"slices"

	"trial/sim/brokers/inprocess"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// LoadedOnce is an Engine that keeps the result of Load, which has a run of its own.
type LoadedOnce func() (*plan.Engine, error)

// Load implements simtest.Engine.
func (l LoadedOnce) Load() (*plan.Engine, error) { return l() }

// LoadEngine returns the engine of the config, or nil for Trial's own.
func (c Config) LoadEngine() (*plan.Engine, error) {
	if c.Engine == nil {
		return nil, nil
	} else if c.Live {
		return nil, errors.New("Config.Engine needs simtest.Run; simrun try --engine runs your own client beside another engine")
	}
	e, err := c.Engine.Load()
	switch {
	case err != nil:
		return nil, fmt.Errorf("Config.Engine: %w", err)
	case e != nil && !e.KafkaLogs && e.Promise() == plan.InISR && c.Faults == Unbounded:
		return nil, fmt.Errorf("Config.Engine: only log files in Kafka's format show which losses Unbounded allows, and the engine %s has none; use simtest.Budget", e.Name)
	case e.IsEnsemble():
		return nil, fmt.Errorf("Config.Engine: %s has no brokers; for Kafka with ZooKeeper, write kafka:3.9.0,zookeeper=3", e.Name)
	}
	return e, nil
}

// RealBrokers reports whether the brokers are processes, whose runs take hundreds of times as long.
func (c Config) RealBrokers() bool {
	e, _ := c.LoadEngine() // the plan has the error
	if e == nil {
		return false
	}
	_, inGo := e.Driver.(inprocess.Driver)
	return !inGo
}

// fit puts a plan on an engine, without the choices of the seed that the engine cannot run. What the config names stays, so that
// Validate refuses it.
func (c Config) fit(p *plan.Plan, e *plan.Engine) {
	if e == nil {
		return
	}
	before := p.Clone()
	p.SetEngine(e)
	p.FitEngine()
	p.Topics = before.Topics
	for _, s := range before.Settings {
		if _, named := c.Set[s.Key]; named {
			p.Set(s.Key, s.Value)
		}
	}
}

// Adopt puts the plan of a file on the engine of the config, with all its faults. The name in a file loads nothing, because it
// could be that of any program.
func (c Config) Adopt(p *plan.Plan) error {
	e, err := c.LoadEngine()
	switch {
	case err != nil || e == nil && p.Engine == nil:
		return err
	case e == nil:
		return fmt.Errorf("the plan is for the engine %s; set Config.Engine, or remove that line of the plan", p.Engine.Name)
	case p.Engine != nil && (p.Engine.Name == e.Name || c.Scenarios != nil): // a description may be in a temporary folder
		p.Engine = e
	default:
		all := slices.Clone(p.Faults)
		c.fit(p, e)
		p.Faults = all
	}
	return Validate(p)
}

// Draw returns the plan of a seed in CheckEngine, before Config.Plan changes it.
func (c Config) Draw(seed uint64) (plan.Plan, error) {
	o := scenario.Options{Scenario: c.Scenarios[seed%uint64(len(c.Scenarios))], Brokers: int32(c.Brokers), For: c.FaultPhase(), Set: Settings(c.Set)}
	o.Engine, _ = c.LoadEngine() // it is loaded
	if c.Faults == Unbounded {
		o.Mode = plan.Unbounded
	}
	return scenario.Draw(seed, o)
}

// generate returns the plan of a seed in CheckEngine.
func (c Config) generate(seed uint64) (plan.Plan, error) {
	p, err := c.Draw(seed)
	if err != nil || c.Plan == nil {
		return p, err
	}
	c.Plan(&p)
	return p, p.Validate()
}
