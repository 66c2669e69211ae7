package group

import "trial/internal/mutant"

// bugBLD31 is the mutant BLD-31 (KAFKA-13435): a static group leader that restarts is not told that it is the
// leader, whatever its version is. Then no member watches the metadata, and new partitions get no owner.
func (c *Coordinator) bugBLD31() bool { return c.bug(mutant.BLD31, true) }
