package serve

import (
	"errors"
	"slices"
	"time"

	"trial/engine/kafka"
	"trial/host"
	"trial/host/internal/monitor"
)

// monitored is a cluster as its web page needs it.
type monitored struct{ c *Cluster }

// maxShownFaults limits the faults in the state of the page that have not begun.
const maxShownFaults = 8

// Describe implements monitor.Cluster.
func (m monitored) Describe() monitor.Description {
	c := m.c
	d := monitor.Description{ID: c.ClusterID(), Separate: c.separate()}
	for k, id := range c.IDs() {
		d.Nodes = append(d.Nodes, monitor.Node{ID: id, Address: c.addrs[k], Running: c.Running(id)})
	}
	pending, _ := c.scheduled()
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	for _, a := range c.control.faults {
		f := monitor.Fault{Text: a.text(), Action: string(a.Action), Brokers: slices.Clone(a.left)}
		if a.timer != nil {
			f.EndsMs = max(time.Until(a.timer.at).Milliseconds(), 1)
		}
		d.Faults = append(d.Faults, f)
	}
	d.Scheduled = len(pending)
	for _, f := range pending[:min(len(pending), maxShownFaults)] {
		d.Faults = append(d.Faults, monitor.Fault{Text: faultText(f), Action: string(f.Action), BeginsMs: max(f.At.Ms(), 1)})
	}
	return d
}

// Do implements monitor.Cluster.
func (m monitored) Do(id int32, f func(*kafka.Broker)) error { return m.c.Do(id, f) }

// Look implements monitor.Cluster.
func (m monitored) Look(id int32, f func(*kafka.Broker)) {
	last := m.c.programs[m.c.indexOf(id)].Load()
	// If the node has ended after the load, its program has ended, too. No event loop uses it any more.
	if err := m.c.visit(id, f); errors.Is(err, host.ErrEnded) && last != nil && !m.c.Running(id) {
		f(last)
	}
}
