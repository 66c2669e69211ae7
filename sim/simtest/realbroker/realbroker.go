// Package realbroker runs a simtest.Run test on Apache Kafka, or on another external broker program:
//
//	cfg.Engine = realbroker.Engine("kafka:4.4.0")
//
// The brokers run in virtual time, with simulated networks and disks, so a seed still reproduces its run. This requires
// Linux on amd64 or arm64. Apache Kafka also requires Java, and Maven to download it.
//
// A seed takes about one CPU minute. So Config.Seeds defaults to 1 and Config.ShrinkRuns to 5, the brokers get fewer
// random faults, and simtest.Fuzz rejects these engines.
//
// # Invariants
//
//   - only the test selects the engine, so a plan file never starts a program
//
// Not here: engines written in Go (simtest.GoEngine), process management (sim/brokers).
package realbroker

import (
	"os"
	"sync"

	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/service/enginefile"
)

// Engine is a value for simtest.Config.Engine. It takes the same values and options as simrun's --engine flag:
// kafka:VERSION, an Apache Kafka directory, or an engine description file (docs/guide/engines.md). "trial" and ""
// select Trial's own engine, so you can read the value from an environment variable.
type Engine string

// loaders has a function for each Engine, which loads it once.
var loaders sync.Map

// Load implements simtest.Engine.
func (e Engine) Load() (*plan.Engine, error) {
	if !brokers.IsOther(string(e)) {
		return nil, nil
	}
	load, _ := loaders.LoadOrStore(e, sync.OnceValues(func() (*plan.Engine, error) { return enginefile.Load(string(e), os.Stderr) }))
	return load.(func() (*plan.Engine, error))()
}
