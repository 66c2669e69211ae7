package timeline

import (
	"cmp"
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// States of Node.Life.
const (
	down = iota
	up
	paused
	stopping
	finished // a client has done its work
)

// findNodes lists the brokers, the clients of the plan, and clients that joined the run later.
func (b *builder) findNodes() {
	p := &b.r.Plan
	for id := int32(1); id <= p.Brokers; id++ {
		n := Node{Kind: "broker", Life: [][2]int64{{0, up}}, Fence: [][2]int64{{0, 1}}}
		if p.Node(id).Roles == plan.ControllerOnly {
			n.Kind, n.Fence = "controller", nil
		}
		if from := us(p.Node(id).From); from > 0 {
			n.Life = [][2]int64{{0, down}, {from, up}}
		}
		b.addNode(id, n)
	}
	for i := range p.Clients {
		b.addClient(plan.FirstClient+int32(i), 0)
	}
	started := map[int32]int64{} // of the clients that have done anything
	for _, e := range slices.Backward(b.r.History) {
		started[e.Client] = us(e.At)
	}
	for id, name := range b.r.Nodes { // unordered: each on its own
		if b.extra.Services[name] != "" {
			started[id] = 0
		}
	}
	for _, id := range slices.Sorted(maps.Keys(started)) {
		if b.node(id) < 0 {
			b.addClient(id, started[id])
		}
	}
	for i := range b.r.History {
		if e := &b.r.History[i]; b.r.Client(e.Client) == nil && b.node(e.Client) >= 0 {
			b.role(&b.doc.Nodes[b.node(e.Client)], e)
		}
	}
}

// role derives the kind of a client from what it does.
func (b *builder) role(n *Node, e *history.Event) {
	switch e.Kind {
	case history.SendInvoked:
		n.Acks = cmp.Or(n.Acks, acksName[int(e.Acks)])
		if n.Kind == "client" {
			n.Kind = "producer"
		}
	case history.Delivered:
		if n.Kind == "client" {
			n.Kind = "consumer"
		}
	case history.Assigned:
		n.Group = b.r.GroupName(e.Group)
		if n.Service == "" {
			n.Kind = "worker"
		}
	}
}

var acksName = map[int]string{-1: "all", 0: "0", 1: "1"}

func (b *builder) addNode(id int32, n Node) {
	if n.Name = b.r.Name(id); n.Name == "" || b.extra.WithoutKafka && n.Service == "" {
		return // a node that belongs to the run itself
	}
	b.nodes[id] = len(b.doc.Nodes)
	b.doc.Nodes = append(b.doc.Nodes, n)
}

func (b *builder) addClient(id int32, since int64) {
	n := Node{Kind: "client", Life: [][2]int64{{0, up}}}
	if s := b.extra.Services[b.r.Name(id)]; s != "" {
		n.Kind, n.Service = "service", s
	}
	if since > 0 {
		n.Life = [][2]int64{{0, down}, {since, up}}
	}
	if c := b.r.Client(id); c != nil {
		n.Kind = c.Role.String()
		switch c.Role {
		case workload.Producer, workload.Transactor, workload.Worker:
			n.Acks = acksName[c.Acks]
		}
		if c.Role == workload.Worker || c.Role == workload.Keeper {
			n.Group = b.r.GroupName(int32(c.Group))
		}
		if c.Role == workload.Sharer || c.Role == workload.ShareAdmin {
			n.Group = workload.ShareGroup(c.Group)
		}
	}
	b.addNode(id, n)
}

// life sets the state of a node from a time on.
func (b *builder) life(node int, at, state int64) {
	life := &b.doc.Nodes[node].Life
	if last := &(*life)[len(*life)-1]; last[1] == state {
		return
	} else if last[0] == at {
		last[1] = state
		return
	}
	*life = append(*life, [2]int64{at, state})
}

var lifeAfter = map[checks.FaultKind]int64{
	checks.Kill: down, checks.PowerFail: down, checks.Wipe: down, checks.Restart: up, checks.Resume: up, checks.Pause: paused, checks.Stop: stopping,
}

// nodeStates sets when nodes were up, down, paused, stopping or fenced, and which links were interrupted.
func (b *builder) nodeStates() {
	b.doc.Cuts, b.doc.Controller = [][4]int64{}, [][3]int64{}
	exits := b.r.Exits
	reg := make([]registration, b.r.Plan.Brokers+1)
	facts := b.r.Facts
	upTo := func(at clock.Instant) {
		for ; len(exits) > 0 && exits[0].At <= at; exits = exits[1:] {
			if n := b.node(int32(exits[0].Node)); n >= 0 {
				b.life(n, us(exits[0].At), b.afterExit(n, exits[0].Err))
			}
		}
		for ; len(facts) > 0 && facts[0].At <= at; facts = facts[1:] {
			if f, ok := facts[0].Fact.(view.BrokerRegistered); ok && facts[0].New {
				b.registered(reg, us(facts[0].At), &f)
			}
		}
	}
	for _, e := range b.r.Changes {
		upTo(e.At)
		b.change(reg, &e)
	}
	upTo(1<<63 - 1)
	for i := range b.doc.Cuts {
		if b.doc.Cuts[i][1] < 0 {
			b.doc.Cuts[i][1] = b.end
		}
	}
}

// afterExit returns the state of a node whose process has ended by itself. A client that no fault has stopped has
// done its work.
func (b *builder) afterExit(node int, err error) int64 {
	n := &b.doc.Nodes[node]
	if err != nil || n.Kind == "broker" || n.Kind == "controller" || n.Life[len(n.Life)-1][1] == stopping {
		return down
	}
	return finished
}

// registration is what is known of the registration of a broker.
type registration struct {
	epoch int64 // broker epoch
	fresh bool  // its process has started and is not registered yet
}

func (b *builder) registered(reg []registration, at int64, f *view.BrokerRegistered) {
	n := b.node(f.ID)
	if n < 0 || int(f.ID) >= len(reg) {
		return
	}
	r := &reg[f.ID]
	if r.fresh && f.Epoch == r.epoch {
		return // it concerns the process before the restart
	}
	if f.Epoch != r.epoch && !f.Removed {
		clean := int64(0)
		if f.Clean {
			clean = 1
		}
		b.doc.Nodes[n].Joins = append(b.doc.Nodes[n].Joins, [2]int64{at, clean})
	}
	r.epoch, r.fresh = f.Epoch, false
	b.fence(n, at, f.Fenced || f.Stopping || f.Removed)
}

func (b *builder) fence(node int, at int64, fenced bool) {
	f := &b.doc.Nodes[node].Fence
	v := int64(0)
	if fenced {
		v = 1
	}
	if len(*f) > 0 && (*f)[len(*f)-1][1] != v {
		*f = append(*f, [2]int64{at, v})
	}
}

// change applies a change that a fault or the operator made.
func (b *builder) change(reg []registration, e *checks.FaultEvent) {
	at, n := us(e.At), b.node(e.Node)
	if state, ok := lifeAfter[e.Kind]; ok && n >= 0 {
		b.life(n, at, state)
		if e.Kind == checks.Restart && int(e.Node) < len(reg) {
			reg[e.Node].fresh = true
			b.fence(n, at, true)
		}
	}
	switch e.Kind {
	case checks.Cut:
		if peer := b.node(e.Peer); n >= 0 && (peer >= 0 || e.Peer == 0) {
			b.doc.Cuts = append(b.doc.Cuts, [4]int64{at, -1, int64(n), int64(peer)})
		}
	case checks.Mend:
		for i := range b.doc.Cuts {
			if c := &b.doc.Cuts[i]; c[1] < 0 && c[2] == int64(n) && c[3] == int64(b.node(e.Peer)) {
				c[1] = at
			}
		}
	}
}

// faults lists the faults of the run.
func (b *builder) faults() {
	b.doc.Faults = []Fault{}
	for _, s := range b.r.Spans.Faults {
		nodes := slices.DeleteFunc(xslices.Map(s.Nodes, b.named), func(n int) bool { return n < 0 })
		b.doc.Faults = append(b.doc.Faults, Fault{Text: s.Text, Action: string(s.Action), Nodes: nodes, From: us(s.From), To: min(us(s.To), b.end), Skipped: s.Skipped})
	}
}
