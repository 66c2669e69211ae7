package state

import (
	"fmt"

	"trial/engine/kafka/view"
)

// Owed lists the calls that have no result yet.
func (c *Client) Owed(o *view.Owed) {
	waits := len(c.queue) > 0
	for _, busy := range c.busy { // unordered: whether there is any
		waits = waits || busy
	}
	o.If(waits, "complete a request to a share coordinator", 0)
}

// Owed lists the work of the coordinator.
func (c *Coordinator) Owed(o *view.Owed) {
	o.If(c.waiting.Len() > 0, "respond as a share coordinator", c.lastOffset)
	o.If(!c.prune.Armed() || !c.cold.Armed(), "schedule the pruning of its share state", 0)
}

// Kept describes the state of each share partition.
func (c *Coordinator) Kept() (lines []string) {
	for _, e := range c.all() {
		lines = append(lines, fmt.Sprintf("share partition %v with %+v", e.key, e.State))
	}
	return lines
}
