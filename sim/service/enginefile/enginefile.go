// Package enginefile (internal) loads engines whose descriptions may have keys of trial.yaml: services, images and environments.
// It passes the parser in sim/service/spec to sim/brokers, which cannot import it.
//
// # Invariants
//
//   - a key means the same in a description and in trial.yaml, because one parser reads both
//
// Not here: the other keys of a description, and running it (sim/brokers).
package enginefile

import (
	"io"

	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/service/spec"
)

// Load is brokers.Load for any description.
func Load(name string, progress io.Writer) (*plan.Engine, error) {
	return brokers.LoadWith(name, progress, spec.ReadEngine)
}
