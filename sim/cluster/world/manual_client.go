package world

import (
	"cmp"

	"trial/client/workload"
	"trial/engine"
	"trial/sim"
	"trial/sim/cluster/plan"
)

// ManualClient is a client that the caller of a run controls. It is a named node with a program
// while the node runs.
type ManualClient struct {
	Cluster   *Cluster
	ID        engine.NodeID
	Name      string
	Role      workload.Role
	Program   ManualProgram // program of the running process, else nil
	Closed    bool          // only its caller starts it again, not the end of a fault
	Service   bool          // it is a machine of a service: a possible target of the fault target "service K"
	Processed int           // records that its group members have given to their application
	whole     *ManualClient // the node of a client that shares its process with others, else nil
	onEnd     func()        // of the running process; may be nil
}

// IsWorker reports whether the clients of a role are members of groups or use transactions.
func IsWorker(role workload.Role) bool {
	return role == workload.Worker || role == workload.Sharer || role == workload.Transactor
}

// ManualProgram is the program of one incarnation of a manual client.
type ManualProgram interface {
	engine.Program
	// Lost is called after the process was killed.
	Lost()
}

// wrapped gives a program the host of Cluster.WrapHost.
type wrapped struct {
	ManualProgram
	node *ManualClient
}

func (p wrapped) Boot(h engine.Host) {
	h, p.node.onEnd = p.node.Cluster.WrapHost(p.node, h)
	p.ManualProgram.Boot(h)
}

// AfterEvent passes on the call of the simulator.
func (p wrapped) AfterEvent() {
	if program, wants := p.ManualProgram.(interface{ AfterEvent() }); wants {
		program.AfterEvent()
	}
}

// manualClient returns the manual client on a node, or nil.
func (w *Cluster) manualClient(id engine.NodeID) *ManualClient {
	if i := plan.ManualIndex(int32(id)); i >= 0 && i < len(w.ManualClients) {
		return w.ManualClients[i]
	}
	return nil
}

// AddManualClient starts a manual client with a name and a role on a new node.
func (w *Cluster) AddManualClient(name string, role workload.Role, newProgram func() ManualProgram) *ManualClient {
	h := &ManualClient{Cluster: w, ID: engine.NodeID(plan.ManualID(len(w.ManualClients))), Name: name, Role: role}
	w.ManualClients = append(w.ManualClients, h)
	w.AddNode(sim.NodeSpec{ID: h.ID, Factory: func() engine.Program {
		h.Program = newProgram()
		if w.WrapHost != nil {
			return wrapped{h.Program, h}
		}
		return h.Program
	}})
	w.Start(h.ID)
	return h
}

// AddPart returns a client that runs in the current process of h, beside others. The caller boots and ends it.
func (h *ManualClient) AddPart(role workload.Role, program ManualProgram) *ManualClient {
	return &ManualClient{Cluster: h.Cluster, ID: h.ID, Name: h.Name, Role: role, Program: program, whole: h}
}

// Started records the start of the client's process. The program calls it.
func (h *ManualClient) Started(host engine.Host) {
	if h.whole == nil {
		h.Cluster.Workload.Started(host)
	}
}

// Ended ends the program of a client whose process has ended.
func (h *ManualClient) Ended() {
	if h.onEnd != nil {
		h.onEnd()
	}
	if h.Program != nil {
		h.Program.Lost()
		h.Program = nil
	}
}

// Call runs f as an event of the client's process. It returns false if no process is running.
func (h *ManualClient) Call(f func()) bool {
	return h.Cluster.Call(h.ID, func(engine.Host) { f() })
}

// Process counts a record that a group member has given to its application.
func (h *ManualClient) Process() { cmp.Or(h.whole, h).Processed++ }

// EndsAlone reports whether the caller has closed a client whose process continues. Such a client must close its connections.
func (h *ManualClient) EndsAlone() bool { return h.Closed && h.whole != nil }

// Exit ends the client, and its process unless it shares that. The program calls it.
func (h *ManualClient) Exit(host engine.Host, err error) {
	if h.whole == nil {
		h.Cluster.Workload.Crashed(h.ID, host.Now())
		host.Exit(err)
	}
	h.Ended()
}
