package liveness

import (
	"cmp"
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
)

const (
	// silentPeers is the time that clients and brokers may lose at a node that does not answer. Each of them waits up to
	// 30 s for a connection or a response, and one operation needs several of them in sequence.
	silentPeers = 2 * clock.Minute
	// leastObserved gives each client the time to try its work.
	leastObserved = 2 * clock.Second
)

// Outage is a minority of the nodes that stays down, or a link or a class of requests that does.
type Outage struct {
	Nodes   []int32 // those that are down
	Text    string  // as in: n2 is paused
	Refuses bool    // their processes are dead, so connections to them fail at once
	Writers []int32 // the clients that send records all the time
	// MetadataAge is the longest metadata.max.age.ms of the producers with acks=0. No response tells them of a new leader.
	MetadataAge clock.Duration

	Member int32 // a group member that is impaired, so it need not make progress itself; 0 for none
	// Durable are Writers with acks=all and without transactions. Each group and each of the Readers must get as far as
	// their new records. Any successful fetch would show too little, because a stale follower still serves old ones.
	Durable []int32
	Readers []int32 // consumers without a group
	// FollowerAge is the longest metadata.max.age.ms of the clients with a rack. They stay with a stale follower for so long.
	FollowerAge clock.Duration
	// Rebootstrap is the time after which a client leaves silent nodes if it knows no others, because those were fenced when it got
	// its metadata. It is 0 if that can't have happened.
	Rebootstrap clock.Duration
}

// Minority checks V17: clients make progress while a minority of the nodes stays down. It requires only what clients see,
// so it fits every engine.
type Minority struct {
	f       checks.Findings
	v17     *checks.Rule
	outage  Outage
	clients *Checker // for the conditions of V5 and V7
	work    map[int32]*clientWork
	fresh   freshReads
}

// clientWork is what a client has done since the check began.
type clientWork struct{ wrote, processed, transacts, committed bool }

// NewMinority returns a checker that counts the progress from an instant on.
func NewMinority(since clock.Instant, o Outage, t checks.Timeouts) *Minority {
	m := &Minority{outage: o, clients: New(since, t), work: map[int32]*clientWork{}}
	m.fresh = newFreshReads(m.clients, o)
	m.v17 = m.f.Rule("V17")
	return m
}

// Findings returns the results so far.
func (m *Minority) Findings() *checks.Findings { return &m.f }

func (m *Minority) of(client int32) *clientWork {
	if m.work[client] == nil {
		m.work[client] = &clientWork{}
	}
	return m.work[client]
}

// OnEvent handles a new event of the history.
func (m *Minority) OnEvent(e *history.Event) {
	m.fresh.onEvent(e)
	switch w, ok := m.of(e.Client), e.Outcome == history.OK; {
	case e.Kind == history.SendInvoked:
		w.wrote = true
	case e.Kind == history.Processed:
		w.processed = true
	case e.Kind == history.TxnBegun:
		w.transacts = true
	case e.Kind == history.CommitDone && ok, e.Kind == history.TxnEndDone && ok && e.Commit:
		w.committed = true
	}
}

// Observe checks one view. It reports whether the check is over, because all clients have made progress or the deadline has passed.
func (m *Minority) Observe(v *View) (over bool) {
	c := m.clients
	if len(v.Groups) > 0 {
		c.scheduleGroups(v)
	}
	v = m.withoutMember(v)
	ofRecords := cmp.Or(m.writers(), c.progress(v))
	due := max(c.due.V4, c.due.V5, c.due.V7, c.due.V8).Add(m.extraTime(ofRecords.why != nil))
	found := cmp.Or(ofRecords, m.groups(v))
	switch behind, stuck := m.fresh.behind(v); {
	case stuck:
		found, due = behind, v.At
	case v.At < due: // afterwards a consumer that is only slow passes
		found = cmp.Or(found, behind)
	}
	why := found.why
	switch {
	case why != nil && v.At >= due:
		m.v17.As(found.code).FailWith(-1, v.At, &found.about, checks.Lines(m.causes(v)...), "no progress for %v while %s, which the cluster must tolerate: %s", v.At.Sub(c.heal), checks.Words(m.outage.Text), why)
	case why != nil || c.stalled || v.At < c.heal.Add(leastObserved):
		return false
	}
	m.v17.Evaluated++
	return true
}

// withoutMember returns a view in which the impaired member is no producer, and is marked in its group. A group that has no
// other member is left out.
func (m *Minority) withoutMember(v *View) *View {
	id := m.outage.Member
	if id == 0 {
		return v
	}
	rest := &View{At: v.At, Nodes: v.Nodes}
	for _, p := range v.Partitions {
		p.Producers = xslices.Filter(p.Producers, func(c Producer) bool { return c.Client != id })
		p.Probed = p.Probed && len(p.Producers) > 0
		rest.Partitions = append(rest.Partitions, p)
	}
	for _, g := range v.Groups {
		other := xslices.Find(g.Members, func(c *Member) bool { return c.Client != id })
		if other == nil {
			continue
		}
		if slices.ContainsFunc(g.Members, func(c Member) bool { return c.Client == id }) {
			g.impaired, g.Topics = id, other.Topics // nobody takes over a topic that only the impaired member wants
		}
		rest.Groups = append(rest.Groups, g)
	}
	return rest
}

// extraTime returns what the outage adds to the deadlines. Each virtual second of a described engine is expensive, so it gets only
// the parts that can explain its standstill.
func (m *Minority) extraTime(recordsStall bool) (extra clock.Duration) {
	all := !m.clients.f.Described
	if all || !m.outage.Refuses {
		extra += silentPeers
	}
	if all || recordsStall {
		extra += m.outage.MetadataAge
	}
	if len(m.outage.Durable) > 0 { // a consumer must have the time to count as stuck
		extra = max(extra, m.fresh.patience)
	}
	return extra + m.outage.FollowerAge + m.outage.Rebootstrap
}

// writers finds a producer that has not even begun a send, for example because it gets no metadata.
func (m *Minority) writers() stall {
	for _, id := range m.outage.Writers {
		if !m.of(id).wrote {
			return stallOf("no-send", checks.Subject{Client: id}, "%v has sent no record", checks.Client(id))
		}
	}
	return stall{}
}

// groups requires that each group is complete, and that it commits if it has worked.
func (m *Minority) groups(v *View) stall {
	if len(v.Groups) == 0 {
		return stall{}
	}
	m.fresh.raiseBacklog(m.clients, v)
	s := m.clients.groupsComplete(v)
	for _, g := range v.Groups {
		var all clientWork
		for _, member := range g.Members {
			w := m.of(member.Client)
			if member.Client == g.impaired {
				continue
			}
			all.processed, all.transacts, all.committed = all.processed || w.processed, all.transacts || w.transacts, all.committed || w.committed
		}
		switch {
		case s.why != nil || all.committed:
		case all.transacts:
			s = stallOf("no-transaction", checks.Subject{Group: g.Name}, "group %s has committed no transaction", g.Name)
		case all.processed:
			s = stallOf("no-commit", checks.Subject{Group: g.Name}, "group %s has committed no offset", g.Name)
		}
	}
	return s
}

// causes returns what is wrong with the nodes that are left.
func (m *Minority) causes(v *View) []string {
	down := func(id int32) bool { return slices.Contains(m.outage.Nodes, id) }
	left := &View{Nodes: xslices.Filter(v.Nodes, func(n Node) bool { return !down(n.ID) }), Partitions: v.Partitions}
	list := []string{oneController(left).why.String(), allUnfenced(left).why.String(), allLed(left).why.String()}
	if p := xslices.Find(v.Partitions, func(p *Partition) bool { return down(p.Leader) || slices.ContainsFunc(p.ISR, down) }); p != nil && p.Leader >= 0 {
		list = append(list, fmt.Sprintf("%s still has the leader n%d and the ISR %v", p.Name, p.Leader, p.ISR))
	}
	return xslices.Filter(list, func(s string) bool { return s != "" })
}
