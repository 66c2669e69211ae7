package scripted

import (
	"fmt"

	"trial/checks"
	"trial/checks/all"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// Clients are the scripted clients of one run.
type Clients struct {
	w      *world.Cluster
	panel  *all.Panel
	ended  func() error
	failed func(*plan.Action, error)

	groups        []*GroupConsumer
	sharing       []*ShareConsumer
	producers     []*Producer              // started by actions
	transactional []*TransactionalProducer // the same
	admin         *Admin                   // the same
	createdTopics []checks.Topic
	salts         *engine.Stream // for passwords that an Admin sets
	starter       *Process       // see Process.Starts
	machinesEnded bool           // see EndMachines
}

// New returns the clients of a run. ended returns why the run has ended, or nil. failed gets the errors of actions that arrive
// after Execute has returned.
func New(w *world.Cluster, panel *all.Panel, ended func() error, failed func(*plan.Action, error)) *Clients {
	return &Clients{w: w, panel: panel, ended: ended, failed: failed, salts: engine.NewStream(w.Plan.Seed, "stage/salts")}
}

// newClient starts a client with a name and a role on a new node.
func (s *Clients) newClient(name string, role workload.Role, newProgram func() world.ManualProgram) (*world.ManualClient, error) {
	switch err := s.ended(); {
	case err != nil:
		return nil, err
	case s.starter != nil:
		return s.starter.addClient(role, newProgram()), nil
	case !plan.ValidNodeName(name):
		return nil, fmt.Errorf("client %q: a name consists of letters, digits, - and _, and is not a keyword of faults such as leader", name)
	case s.w.HasNode(name):
		return nil, fmt.Errorf("client %s: the name is in use; choose another one", name)
	case len(s.w.ManualClients) == plan.MaxManual:
		return nil, fmt.Errorf("client %s: a run can have %d clients in addition to those of its plan", name, plan.MaxManual)
	}
	return s.w.AddManualClient(name, role, newProgram), nil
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
