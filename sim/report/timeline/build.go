package timeline

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// Extra has what the recording of a run does not contain: what a test knows about its own clients and services.
type Extra struct {
	Services map[string]string            // machine -> the service that runs there
	Records  map[history.RecordID]Content // of the records that the test or its services sent
	Effects  []TestEffect                 // in the order in which they happened
	Output   []Printed                    // of programs, in the order of time
	Story    explain.Story                // of a failure that the test has found; without a headline the checkers' verdict is explained

	Operations   []Operation // that conflict in a history that is not linearizable
	WithoutKafka bool        // no program uses the brokers, so the page shows only the services
}

// Operation is a call of a store's client.
type Operation struct {
	At, Returned          clock.Instant // Returned is 0 without a response
	Machine, Call, Result string
	Wrong                 bool // no order of the operations explains its result
}

// Content is the key and the value of a record.
type Content struct{ Key, Value string }

// TestEffect is something that a service did in the outside world.
type TestEffect struct {
	At      clock.Instant
	Machine string
	Text    string
	Record  history.RecordID // the input record, or 0
	Wrong   bool             // the failure is about this effect
}

// Of returns the timeline of a recorded run.
func Of(r *recording.Recording) *Doc { return OfTest(r, Extra{}) }

// OfTest returns the timeline of the run of a test.
func OfTest(r *recording.Recording, x Extra) *Doc {
	if x.Story.Headline == "" {
		x.Story = explain.Verdict(r)
	}
	b := &builder{r: r, extra: x, events: r.Events(), index: r.Index(), nodes: map[int32]int{}, end: us(clock.Instant(r.Result.Virtual))}
	b.doc.Format = 1
	b.runInfo()
	b.findNodes()
	b.findPartitions()
	b.nodeStates()
	b.faults()
	b.partitions()
	b.disks()
	b.records()
	b.groups()
	b.transactions()
	b.log()
	b.effects()
	b.story(x.Story)
	b.output()
	b.requests()
	b.inside()
	if !x.WithoutKafka {
		b.logs()
	}
	return &b.doc
}

// builder makes a Doc. Its steps run in the order of Of.
type builder struct {
	r      *recording.Recording
	events iter.Seq[*history.Event]
	index  *recording.Index
	extra  Extra
	doc    Doc
	end    int64
	nodes  map[int32]int                // node id -> index
	ids    map[*recording.Partition]int // in parts
	parts  []*part
	sends  []send
	lost   map[history.RecordID]bool // see Outside.Lost
}

func us(t clock.Instant) int64 { return int64(t) / 1000 }

func (b *builder) runInfo() {
	p, res := &b.r.Plan, &b.r.Result
	b.doc.Run = RunInfo{
		Seed: plan.SeedString(p.Seed), Scenario: p.Scenario, Mode: string(p.Mode), Mutant: p.Mutant,
		Verdict: string(res.Verdict), Sentence: res.Sentence(), Hash: fmt.Sprintf("0x%016x", res.Hash), Events: res.Events,
		End: b.end, Ended: us(b.r.Ended), Healed: us(b.r.Spans.Healed), Acked: res.Acked, Plan: p.String(),
	}
	b.doc.Allowed = []string{}
	for _, l := range res.Losses {
		b.doc.Allowed = append(b.doc.Allowed, fmt.Sprintf("%d lost, case %s: %s", l.Lost, l.Case, l.Sentence))
	}
}

// node returns the index of a node, or -1 for the nodes that belong to the run itself.
func (b *builder) node(id int32) int {
	if i, ok := b.nodes[id]; ok {
		return i
	}
	return -1
}

// named returns the index of the node with a name, or -1.
func (b *builder) named(name string) int {
	return slices.IndexFunc(b.doc.Nodes, func(n Node) bool { return n.Name == name })
}

// partition returns the index of a partition, or -1. A deleted topic and a new one can have the same name, so this takes the id.
func (b *builder) partition(topic [16]byte, number int32) int {
	if i, ok := b.ids[b.index.Partition(topic, number)]; ok {
		return i
	}
	return -1
}

// partitionNamed returns the index of the newest partition with a name such as t-0, or -1.
func (b *builder) partitionNamed(name string) int {
	if name == "__cluster_metadata-0" {
		return len(b.parts) - 1
	}
	for i, p := range slices.Backward(b.parts) {
		if p.Name == name {
			return i
		}
	}
	return -1
}

func (b *builder) groupNamed(name string) int {
	return slices.IndexFunc(b.doc.Groups, func(g Group) bool { return g.Name == name })
}

// findPartitions lists the partitions in the order of the page: those of the plan's topics first, internal ones
// after the others, the metadata log last.
func (b *builder) findPartitions() {
	for _, p := range b.index.Partitions {
		if p.Name != "" {
			b.parts = append(b.parts, newPart(p))
		}
	}
	inPlan := func(topic string) int {
		i := slices.IndexFunc(b.r.Plan.Topics, func(t plan.Topic) bool { return t.Name == topic })
		return cmp.Or(i+1, len(b.r.Plan.Topics)+1)
	}
	slices.SortStableFunc(b.parts, func(x, y *part) int {
		if x.Internal != y.Internal {
			return map[bool]int{true: 1, false: -1}[x.Internal]
		}
		return cmp.Or(cmp.Compare(inPlan(x.Topic), inPlan(y.Topic)), cmp.Compare(x.Topic, y.Topic), cmp.Compare(x.of.Partition, y.of.Partition))
	})
	q := newPart(&recording.Partition{Topic: "__cluster_metadata", Name: "metadata log"})
	q.Quorum, b.parts = true, append(b.parts, q)
	b.numberPartitions()
}

func (b *builder) numberPartitions() {
	b.ids = map[*recording.Partition]int{}
	for i, p := range b.parts {
		b.ids[p.of] = i
	}
}

func (b *builder) log() {
	b.doc.Log = []Line{}
	for _, l := range b.r.Log {
		if n := b.node(int32(l.Node)); n >= 0 && l.Level > engine.Debug {
			b.doc.Log = append(b.doc.Log, Line{us(l.At), n, strings.TrimSpace(l.Text)})
		}
	}
	slices.SortStableFunc(b.doc.Log, func(x, y Line) int { return cmp.Compare(x.At, y.At) })
}

// effects lists the effects of services.
func (b *builder) effects() {
	b.doc.Effects = []Effect{}
	for _, x := range b.extra.Effects {
		b.doc.Effects = append(b.doc.Effects, Effect{us(x.At), b.named(x.Machine), x.Text, b.sendOf(x.Record), x.Wrong})
	}
}

// sendOf returns the index of a record in the columns of Sends, or -1.
func (b *builder) sendOf(id history.RecordID) int {
	if id == 0 {
		return -1
	}
	return slices.IndexFunc(b.sends, func(s send) bool { return s.ID == id })
}

// differences returns the difference between each value and the one before it.
func differences(v []int64) []int64 {
	out := make([]int64, len(v))
	last := int64(0)
	for i, x := range v {
		out[i], last = x-last, x
	}
	return out
}
