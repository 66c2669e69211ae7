package timeline

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strconv"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// Outside is what clients have observed of a real cluster.
type Outside struct {
	Title, Headline string
	Verdict         string // as the text has it
	Tone            string // as in Story
	Report          string // the result as text
	Replay          string

	History    *history.History
	Topics     map[history.TopicID]string
	Clients    []Client
	Brokers    []Brokers // in order, like the next two
	Leaders    []Leader
	Outages    []Outage
	Violations []checks.Violation
	Lost       map[history.RecordID]bool
	Charts     []Chart
}

// Client is a client of a real cluster. Like the next types it is part of saved histories, so its JSON keys must not change.
type Client struct {
	ID    int32  `json:"id"`
	Name  string `json:"name"`
	Role  string `json:"role"`
	Acks  string `json:"acks,omitempty"`
	Group int32  `json:"group,omitempty"`
}

// Brokers are the brokers that the metadata lists from a time on.
type Brokers struct {
	At  clock.Instant `json:"at"`
	IDs []int32       `json:"ids"`
}

// Leader is what the metadata says about a partition from a time on.
type Leader struct {
	At        clock.Instant `json:"at"`
	Topic     string        `json:"topic"`
	Partition int32         `json:"partition"`
	Leader    int32         `json:"leader"` // -1 none
	Epoch     int32         `json:"epoch"`  // -1 unknown
	ISR       []int32       `json:"isr"`
	Replicas  []int32       `json:"replicas"`
}

// Outage is a time in which requests for metadata failed.
type Outage struct {
	From clock.Instant `json:"from"`
	To   clock.Instant `json:"to"`
}

// mostEvents is about the number of events that a page shows. Of a longer history it shows a sample.
const mostEvents = 2_000_000

// OfOutside returns the timeline of a real cluster. The history must not be empty.
func OfOutside(o *Outside) *Doc {
	h := o.History
	b := &builder{r: &recording.Recording{Groups: map[int32]string{}}, nodes: map[int32]int{}, end: us(h.At(h.Len() - 1).At)}
	b.r.Result.Violations, b.events = o.Violations, o.sample(uint64(1+h.Len()/mostEvents))
	b.index = recording.NewIndex(nil, b.events)
	b.doc = Doc{Format: 1, Charts: o.Charts, Run: RunInfo{Title: o.Title, Verdict: o.Verdict, Events: h.Len(), End: b.end, Replay: o.Replay, Plan: o.Report, Outside: true}}
	brokers := b.outsideNodes(o)
	b.outsidePartitions(o, brokers)
	for _, x := range o.Outages {
		b.doc.Faults = append(b.doc.Faults, Fault{Text: "no metadata", Action: "outage", From: us(x.From), To: us(x.To)})
	}
	b.lost = o.Lost
	b.records()
	b.groups()
	b.transactions()
	story := explain.Story{Tone: o.Tone, Headline: o.Headline, Offset: -1}
	if len(o.Violations) > 0 && o.Tone == explain.Broken {
		v := o.Violations[0]
		story.Rule, story.Name, story.Promise = v.Rule, ruleName(v.Rule), explain.Promise(v.Rule)
		story.Partition, story.Offset, story.Record = v.Partition, v.Offset, v.Record
		story.Steps = []explain.Step{{At: v.At, Text: b.reason(v), Partition: v.Partition, Wrong: true}}
	}
	b.story(story)
	if i := slices.IndexFunc(b.sends, func(s send) bool { return s.fate == lost }); i >= 0 && b.doc.Story.Partition < 0 {
		b.doc.Story.Partition, b.doc.Story.At = b.sends[i].partition, us(b.sends[i].Done)
	}
	return &b.doc
}

// sample returns the events of one record, transaction or commit in n, those of all lost records, and all others.
func (o *Outside) sample(n uint64) iter.Seq[*history.Event] {
	return func(yield func(*history.Event) bool) {
		for e := range o.History.All() {
			var number uint64
			switch {
			case o.Lost[e.Record]:
			case e.Kind == history.TxnBegun:
				number = uint64(e.Txn)
			case e.Kind == history.CommitInvoked, e.Kind == history.TxnOffsets:
				number = uint64(e.Op)
			default:
				number = e.Record.Counter()
			}
			if number%n == 0 && !yield(e) {
				return
			}
		}
	}
}

// outsideNodes lists brokers and clients. It returns the indexes of the brokers, whose ids may be those of clients.
func (b *builder) outsideNodes(o *Outside) map[int32]int {
	brokers := map[int32]int{}
	for _, x := range o.Brokers {
		for _, id := range x.IDs {
			brokers[id] = 0
		}
	}
	for _, x := range o.Leaders {
		for _, id := range slices.Concat(x.Replicas, x.ISR, []int32{x.Leader}) {
			brokers[id] = 0
		}
	}
	delete(brokers, -1)
	for i, id := range slices.Sorted(maps.Keys(brokers)) {
		n := Node{Name: "n" + strconv.Itoa(int(id)), Kind: "broker", Life: [][2]int64{{0, up}}}
		for _, x := range o.Brokers {
			missing := int64(1)
			if slices.Contains(x.IDs, id) {
				missing = 0
			}
			if k := len(n.Fence); k == 0 || n.Fence[k-1][1] != missing {
				n.Fence = append(n.Fence, [2]int64{us(x.At), missing})
			}
		}
		brokers[id], b.doc.Nodes = i, append(b.doc.Nodes, n)
	}
	brokers[-1] = -1
	for _, c := range o.Clients {
		n := Node{Name: c.Name, Kind: c.Role, Acks: c.Acks, Life: [][2]int64{{0, up}}}
		if c.Group != 0 {
			n.Group = "g" + strconv.Itoa(int(c.Group))
			b.r.Groups[c.Group] = n.Group
		}
		b.nodes[c.ID], b.doc.Nodes = len(b.doc.Nodes), append(b.doc.Nodes, n)
	}
	for e := range b.events {
		if n := b.node(e.Client); n >= 0 && e.Kind == history.ClientCrashed {
			b.doc.Nodes[n].Life = append(b.doc.Nodes[n].Life, [2]int64{us(e.At), finished})
		}
	}
	return brokers
}

func (b *builder) outsidePartitions(o *Outside, brokers map[int32]int) {
	ids := map[string]history.TopicID{}
	for id, name := range o.Topics {
		ids[name] = id
	}
	indexes := func(list []int32) []int { return xslices.Map(list, func(id int32) int { return brokers[id] }) }
	for _, x := range o.Leaders {
		of := b.index.Named(view.TP{Topic: x.Topic, ID: view.TopicID(ids[x.Topic]), Partition: x.Partition})
		p := *xslices.FindOrAdd(&b.parts, newPart(of), func(p **part) bool { return (*p).of == of })
		p.Meta = append(p.Meta, Meta{At: us(x.At), Leader: brokers[x.Leader], Epoch: x.Epoch, ISR: indexes(x.ISR), Replicas: indexes(x.Replicas)})
		for _, n := range indexes(x.Replicas) {
			p.Replicas = xslices.AppendNew(p.Replicas, n)
		}
	}
	slices.SortStableFunc(b.parts, func(x, y *part) int {
		return cmp.Or(cmp.Compare(x.Topic, y.Topic), cmp.Compare(x.of.Partition, y.of.Partition))
	})
	b.numberPartitions()
	b.doc.Partitions = xslices.Map(b.parts, func(p *part) Partition { return p.Partition })
}
