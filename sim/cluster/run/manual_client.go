package run

import (
	"fmt"

	"trial/client/workload"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// newClient starts a client with a name and a role on a new node.
func (s *Stage) newClient(name string, role workload.Role, newProgram func() world.ManualProgram) (*world.ManualClient, error) {
	w := s.run.Cluster
	switch {
	case s.err != nil:
		return nil, s.err
	case s.finished:
		return nil, errFinished
	case s.starter != nil:
		return s.starter.addClient(role, newProgram()), nil
	case !plan.ValidNodeName(name):
		return nil, fmt.Errorf("client %q: a name consists of letters, digits, - and _, and is not a keyword of faults such as leader", name)
	case s.nameTaken(name):
		return nil, fmt.Errorf("client %s: the name is in use; choose another one", name)
	case len(w.ManualClients) == plan.MaxManual:
		return nil, fmt.Errorf("client %s: a run can have %d clients in addition to those of its plan", name, plan.MaxManual)
	}
	return w.AddManualClient(name, role, newProgram), nil
}

// Closable is a Producer or a GroupConsumer.
type Closable interface{ manualClient() *world.ManualClient }

func (p *Producer) manualClient() *world.ManualClient      { return p.node }
func (g *GroupConsumer) manualClient() *world.ManualClient { return g.node }

// CloseClient begins to close a client, as close does in Java. The result reports whether that has ended.
func CloseClient(c Closable) (closed func() bool) {
	node := c.manualClient()
	node.Closed = true
	node.Call(func() {
		if node.Program != nil {
			node.Program.Stop()
		}
	})
	return func() bool { return node.Program == nil }
}

// retryEvery is the interval in which a client checks for missing metadata of a topic.
const retryEvery = 10 * clock.Millisecond
