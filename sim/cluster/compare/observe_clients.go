package compare

import (
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	events "trial/checks/history"
	"trial/checks/wiretap"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/internal/kafka/xkerr"
	"trial/sim"
	"trial/sim/cluster/plan"
)

// Group is what the members of a consumer group have seen.
type Group struct {
	Name        string       `json:"name"`
	Generations []Generation `json:"generations"`
	Evicted     []string     `json:"evicted"` // a member's name for each time that it lost its partitions
	Owned       []Owned      `json:"owned"`
	Offsets     int64        `json:"offsets"` // the sum of the committed offsets at the end
}

// Generation is the newest generation or member epoch from a time on, with the members that have reached it.
type Generation struct {
	Ms      int64          `json:"ms"`
	Number  int32          `json:"number"`
	Members map[string]int `json:"members"` // how many partitions each has; which ones depends on the random member ids
}

// Owned is the number of partitions that running members own, from a time on.
type Owned struct {
	Ms         int64 `json:"ms"`
	Partitions int   `json:"partitions"`
}

// Transactor is what the producers with one transactional id have seen.
type Transactor struct {
	ID     string   `json:"id"`
	Fenced []string `json:"fenced"` // the first fencing error after each InitProducerId
	// Committed, Aborted and Unknown count the transactions by what their producer learned.
	Committed Outcome `json:"committed"`
	Aborted   Outcome `json:"aborted"`
	Unknown   Outcome `json:"unknown"`
}

// Outcome counts transactions, their records, and those of them that read_committed sees at the end.
type Outcome struct {
	Transactions int `json:"transactions"`
	Records      int `json:"records"`
	Visible      int `json:"visible"`
}

// clientWatcher reads the responses that clients get, and their history.
type clientWatcher struct {
	*Observed
	p       *plan.Plan
	pairs   wiretap.Pairs[connection, struct{}]
	clients []*watchedClient
	groupOf map[int32]string // the history numbers the groups
	txns    map[int64]*watchedTxn
	txnOf   map[events.RecordID]*watchedTxn
}

type connection struct {
	client engine.NodeID
	id     engine.ConnID
}

type watchedClient struct {
	node         int32
	group, txnID string
	assigned     int // KIP-848 doesn't repeat an assignment in each response
	owns         []ownedPartition
	evicted      bool // since its last assignment
	fenced       bool // since its last InitProducerId
}

type ownedPartition struct {
	topic     events.TopicID
	partition int32
}

type watchedTxn struct {
	id      string
	records int
	outcome func(*Transactor) *Outcome
}

func (w *clientWatcher) client(node int32) *watchedClient {
	return *xslices.FindOrAdd(&w.clients, &watchedClient{node: node}, func(c **watchedClient) bool { return (*c).node == node })
}

func (w *clientWatcher) name(c *watchedClient) string {
	if i := int(c.node - plan.FirstClient); i < len(w.p.Clients) {
		return w.p.Clients[i].Name
	}
	return "client " + strconv.Itoa(int(c.node))
}

func (w *clientWatcher) group(name string) *Group {
	return xslices.FindOrAdd(&w.Groups, Group{Name: name}, func(g *Group) bool { return g.Name == name })
}

func (w *clientWatcher) transactor(id string) *Transactor {
	return xslices.FindOrAdd(&w.Transactors, Transactor{ID: id}, func(t *Transactor) bool { return t.ID == id })
}

// onFrame ignores frames that it can't decode, because the checkers report those.
func (w *clientWatcher) onFrame(f sim.Frame) {
	if !f.Response && f.From >= plan.FirstClient && f.To < plan.FirstClient {
		_, _ = w.pairs.Request(connection{f.From, f.Conn}, f.Data, func(kmsg.Key) bool { return true })
	} else if f.Response && f.To >= plan.FirstClient {
		if x, _ := w.pairs.Response(connection{f.To, f.Conn}, f.Data); x != nil {
			w.onResponse(f.At.Sub(0).Ms(), w.client(int32(f.To)), x.Request, x.Response)
		}
	}
}

var fencingErrors = []*kerr.Error{kerr.ProducerFenced, kerr.InvalidProducerEpoch, kerr.InvalidTxnState, kerr.InvalidProducerIDMapping}

func (w *clientWatcher) onResponse(ms int64, c *watchedClient, request kmsg.Request, response kmsg.Response) {
	codes := wiretap.ErrorCodes(response)
	for _, code := range codes {
		err := xkerr.TypedErrorForCode(code)
		w.Errors[kmsg.NameForKey(request.Key())+" "+err.Message]++
		if c.txnID != "" && !c.fenced && slices.Contains(fencingErrors, err) {
			t := w.transactor(c.txnID)
			t.Fenced, c.fenced = append(t.Fenced, err.Message), true
		}
	}
	if len(codes) > 0 {
		return
	}
	switch q := request.(type) {
	case *kmsg.InitProducerIDRequest:
		if q.TransactionalID != nil {
			c.txnID, c.fenced = *q.TransactionalID, false
		}
	case *kmsg.SyncGroupRequest:
		var a kmsg.ConsumerMemberAssignment
		_ = a.ReadFrom(response.(*kmsg.SyncGroupResponse).MemberAssignment) // it is empty for a member without partitions
		c.group, c.assigned = q.Group, 0
		for _, t := range a.Topics {
			c.assigned += len(t.Partitions)
		}
		w.reach(ms, c, q.Generation)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		r := response.(*kmsg.ConsumerGroupHeartbeatResponse)
		if c.group = q.Group; r.Assignment != nil {
			c.assigned = 0
			for _, t := range r.Assignment.Topics {
				c.assigned += len(t.Partitions)
			}
		}
		w.reach(ms, c, r.MemberEpoch)
	}
}

// reach notes that a member has got its assignment for a generation.
func (w *clientWatcher) reach(ms int64, c *watchedClient, number int32) {
	g, last := w.group(c.group), Generation{}
	if n := len(g.Generations); n > 0 {
		last = g.Generations[n-1]
	}
	next := Generation{ms, number, map[string]int{}}
	if number == last.Number {
		maps.Copy(next.Members, last.Members)
	}
	next.Members[w.name(c)] = c.assigned
	if number >= last.Number && !next.equal(&last) {
		g.Generations = append(g.Generations, next)
	}
}

func (w *clientWatcher) onEvent(e events.Event) {
	switch e.Kind {
	case events.Assigned, events.Revoked, events.Lost, events.ClientCrashed:
		if c := w.client(e.Client); c.group != "" {
			w.onOwnership(c, &e)
		}
	case events.GroupOffset:
		if name := w.groupOf[e.Group]; name != "" {
			w.group(name).Offsets += max(e.Offset, 0)
		}
	case events.TxnBegun:
		t := &watchedTxn{id: w.client(e.Client).txnID, outcome: func(t *Transactor) *Outcome { return &t.Unknown }}
		w.txns[e.Txn] = t
		w.count(t, Outcome{Transactions: 1})
	case events.SendInvoked:
		if t := w.txns[e.Txn]; t != nil {
			w.txnOf[e.Record] = t
			t.records++
			w.count(t, Outcome{Records: 1})
		}
	case events.TxnEndDone:
		if t := w.txns[e.Txn]; t != nil && e.Outcome == events.OK {
			w.count(t, Outcome{Transactions: -1, Records: -t.records})
			if t.outcome = func(t *Transactor) *Outcome { return &t.Aborted }; e.Commit {
				t.outcome = func(t *Transactor) *Outcome { return &t.Committed }
			}
			w.count(t, Outcome{Transactions: 1, Records: t.records})
		}
	case events.CommittedDump:
		if t := w.txnOf[e.Record]; t != nil {
			w.count(t, Outcome{Visible: 1})
		}
	}
}

func (w *clientWatcher) count(t *watchedTxn, more Outcome) {
	o := t.outcome(w.transactor(t.id))
	*o = Outcome{o.Transactions + more.Transactions, o.Records + more.Records, o.Visible + more.Visible}
}

func (w *clientWatcher) onOwnership(c *watchedClient, e *events.Event) {
	g, part := w.group(c.group), ownedPartition{e.Topic, e.Partition}
	c.owns = slices.DeleteFunc(c.owns, func(p ownedPartition) bool { return p == part || e.Kind == events.ClientCrashed })
	if e.Kind == events.Assigned {
		c.owns, c.evicted, w.groupOf[e.Group] = append(c.owns, part), false, c.group
	}
	if e.Kind == events.Lost && !c.evicted {
		g.Evicted, c.evicted = append(g.Evicted, w.name(c)), true
	}
	var all []ownedPartition
	for _, member := range w.clients {
		if member.group == c.group {
			all = append(all, member.owns...)
		}
	}
	now := Owned{e.At.Sub(0).Ms(), len(xslices.Distinct(all))}
	g.Owned = append(slices.DeleteFunc(g.Owned, func(o Owned) bool { return o.Ms == now.Ms }), now)
}
