package simtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/internal/brokers/inprocess"
	"trial/internal/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// Engine replaces Trial's brokers in [Run]. Use a [GoEngine], or Apache Kafka from package
// trial/sim/simtest/realbroker. Live doesn't accept an engine; use "simrun try --engine" instead.
//
// Trial sees only the network traffic and disks of such brokers, so:
//
//   - It checks your guarantees, and the invariants that need nothing more. Failures and -v list the unchecked
//     invariants.
//   - It skips random faults that the engine doesn't support, such as injected request errors and late timers. The test
//     fails if it injects such a fault itself, or configures users, ACLs, quotas or a mutant.
//   - Without log files in Kafka's format (GoEngine.KRaft), it can't tell which losses are allowed when several brokers
//     lose power. With the durability "isr" it then rejects Unbounded, and may report such a loss after faults that you
//     inject.
//
// Replay commands, SIM_PLAN and regression cases run on the engine in the Config; a file never selects an engine.
type Engine interface {
	// Load returns the engine for a plan, or nil for Trial's own. A test need not call it.
	Load() (*plan.Engine, error)
}

// loadedOnce is an Engine that keeps the result of Load, which has a run of its own.
type loadedOnce func() (*plan.Engine, error)

func (l loadedOnce) Load() (*plan.Engine, error) { return l() }

// engine returns the engine of the config, or nil for Trial's own.
func (c Config) engine() (*plan.Engine, error) {
	if c.Engine == nil {
		return nil, nil
	} else if c.services {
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

// realBrokers reports whether the brokers are processes, whose runs take hundreds of times as long.
func (c Config) realBrokers() bool {
	e, _ := c.engine() // the plan has the error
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

// adopt puts the plan of a file on the engine of the config, with all its faults. The name in a file loads nothing, because it
// could be that of any program.
func (c Config) adopt(p *plan.Plan) error {
	e, err := c.engine()
	switch {
	case err != nil || e == nil && p.Engine == nil:
		return err
	case e == nil:
		return fmt.Errorf("the plan is for the engine %s; set Config.Engine, or remove that line of the plan", p.Engine.Name)
	case p.Engine != nil && (p.Engine.Name == e.Name || c.scenarios != nil): // a description may be in a temporary folder
		p.Engine = e
	default:
		all := slices.Clone(p.Faults)
		c.fit(p, e)
		p.Faults = all
	}
	return validate(p)
}

// engineLimits returns the lines that say what a run on another engine does not show.
func engineLimits(e *plan.Engine, notes []string) string {
	if e == nil {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "engine: %s, on which these invariants are not checked: %s\n", e.Name, phrase.Ranges(run.Unchecked(e)))
	for _, note := range notes {
		b.WriteString("note:   " + note + "\n")
	}
	return b.String()
}
