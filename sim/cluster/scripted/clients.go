package scripted

import (
	"fmt"
	"slices"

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
func (s *Clients) newClient(name string, role workload.Role, newProgram func() program) (*world.ManualClient, error) {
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
	number := len(s.w.ManualClients)
	return s.w.AddManualClient(name, role, func() world.ManualProgram {
		l := newProgram()
		l.base().node = s.w.ManualClients[number]
		return l
	}), nil
}

// program is one incarnation of a client.
type program interface {
	world.ManualProgram
	base() *incarnation
}

// incarnation is what all programs share.
type incarnation struct {
	node *world.ManualClient
	h    engine.Host // nil before Boot
	rec  workload.Recorder
	open []*Asked // calls without a result
}

func (l *incarnation) base() *incarnation { return l }

func (l *incarnation) boot(h engine.Host) {
	l.h, l.rec = h, workload.Recorder{Host: h, Log: l.node.Cluster.History}
	l.node.Started(h)
}

// Accept refuses all connections.
func (*incarnation) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// end gives a call its result. unknown says that it may have taken effect despite its error.
func (l *incarnation) end(a *Asked, err error, unknown bool) {
	a.end(l.node.Cluster.Now(), workload.OutcomeOf(err, unknown), err)
	l.forget(a)
}

func (l *incarnation) forget(a *Asked) {
	l.open = slices.DeleteFunc(l.open, func(o *Asked) bool { return o == a })
}

// endOpen ends all calls, whose results are unknown.
func (l *incarnation) endOpen(err error) {
	for _, a := range slices.Clone(l.open) {
		l.end(a, err, true)
	}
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
