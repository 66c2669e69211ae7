package compare

import (
	"slices"

	"trial/checks"
	events "trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// Observed is what a run shows on any engine with a metadata log. The JSON keys must not change, because users parse them.
type Observed struct {
	Partitions  []Partition  `json:"partitions"` // of the plan's topics
	Nodes       []NodeEvent  `json:"nodes"`
	Groups      []Group      `json:"groups,omitempty"`
	Transactors []Transactor `json:"transactors,omitempty"`
	// Errors counts the responses to clients by request type and error, as in "Heartbeat NOT_COORDINATOR".
	Errors map[string]int `json:"errors,omitempty"`
}

// Partition is the history of a partition in the committed metadata.
type Partition struct {
	Name   string  `json:"name"`
	States []State `json:"states"`
}

// State is the state of a partition from a time on. ISR and ELR are sorted, because their order has no meaning.
type State struct {
	Ms       int64   `json:"ms"`
	Leader   int32   `json:"leader"` // -1 for none
	Replicas []int32 `json:"replicas"`
	ISR      []int32 `json:"isr"`
	ELR      []int32 `json:"elr"`
}

// NodeEvent is a fault of a node's process, or a change of its registration.
type NodeEvent struct {
	Ms   int64  `json:"ms"`
	Node int32  `json:"node"`
	What string `json:"what"` // a checks.FaultKind, or one of the words below
}

// The states of a registration.
const (
	fenced   = "fenced"
	stopping = "stopping" // in controlled shutdown
	unfenced = "unfenced"
)

// Watch returns options that record a run of p.
func (o *Observed) Watch(p *plan.Plan) run.RunOptions {
	note := func(at clock.Instant, node int32, what string) {
		o.Nodes = append(o.Nodes, NodeEvent{at.Sub(0).Ms(), node, what})
	}
	o.Errors = map[string]int{}
	clients := &clientWatcher{Observed: o, p: p, groupOf: map[int32]string{}, txns: map[int64]*watchedTxn{}, txnOf: map[events.RecordID]*watchedTxn{}}
	return run.RunOptions{
		OnFrame:   clients.onFrame,
		OnHistory: clients.onEvent,
		OnMetadata: func(at clock.Instant, _ engine.NodeID, _, now engine.Fact) {
			switch f := now.(type) {
			case view.PartitionRegistered:
				if !f.Removed && slices.ContainsFunc(p.Topics, func(t plan.Topic) bool { return t.Name == f.Topic }) {
					o.add(at, &f)
				}
			case view.BrokerRegistered:
				note(at, f.ID, registration(&f))
			}
		},
		OnChange: func(f checks.FaultEvent) {
			if f.Node <= p.Brokers && (f.Kind.Crash() || f.Kind == checks.Stop || f.Kind == checks.Restart) {
				note(f.At, f.Node, f.Kind.String())
			}
		},
	}
}

func registration(f *view.BrokerRegistered) string {
	switch {
	case f.Fenced || f.Removed:
		return fenced
	case f.Stopping:
		return stopping
	}
	return unfenced
}

func (o *Observed) add(at clock.Instant, f *view.PartitionRegistered) {
	name := plan.PartitionName(f.Topic, f.Partition)
	sorted := func(ids []int32) []int32 { return append([]int32{}, slices.Sorted(slices.Values(ids))...) }
	p := xslices.FindOrAdd(&o.Partitions, Partition{Name: name}, func(p *Partition) bool { return p.Name == name })
	p.States = append(p.States, State{at.Sub(0).Ms(), f.Leader, slices.Clone(f.Replicas), sorted(f.ISR), sorted(f.ELR)})
}

// Partition returns the partition with a name such as orders-0, or nil.
func (o *Observed) Partition(name string) *Partition {
	return xslices.Find(o.Partitions, func(p *Partition) bool { return p.Name == name })
}

// Place gives the initial topics of p the replica placement of this run, unless they have an assignment.
func (o *Observed) Place(p *plan.Plan) {
	for i := range p.Topics {
		t := &p.Topics[i]
		if t.Assignment != nil || t.From > 0 {
			continue
		}
		for k := range t.Partitions {
			if seen := o.Partition(plan.PartitionName(t.Name, k)); seen != nil {
				t.Assignment = append(t.Assignment, seen.States[0].Replicas)
			}
		}
	}
}
