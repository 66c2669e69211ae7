package fencing

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine/kafka/view"
)

// claim is the identity that a request to a coordinator states.
type claim interface {
	say() *checks.Sentence
	// decide returns what the coordinator on a node must answer now.
	decide(m *Model, node int32) decision
}

// decision is what a state allows, with the reason for a refusal.
type decision struct {
	allowed answers
	log     string // the partition of the coordinator
	value   string // the one that is wrong; "": none
	future  bool
	has     int32 // the epoch or generation of the coordinator, if that is the wrong value
}

func wrongEpoch(refusal answers, value string, got, has int32) decision {
	return decision{allowed: refusal, value: value, future: got > has, has: has}
}

func (d decision) reason() *checks.Sentence {
	switch {
	case d.value == "" || d.allowed&accepted != 0:
		return nil
	case d.allowed == unreleasedInstance:
		return checks.Say(", because the instance id is in use")
	case d.value == memberID:
		return checks.Say(", because the group lacks this member")
	case d.value == instanceID:
		return checks.Say(", because the instance id does not belong to this member")
	}
	return checks.Say(", because the current %s is %d", checks.Words(string(d.value)), d.has)
}

// pending is a request to a coordinator without a response.
type pending struct {
	claim
	decision // at its arrival; allowed grows with each later state
	id       uint64
	arrived  clock.Instant
}

// Requests of closed connections get no response. These limits drop them.
const (
	mostPending = 256
	longestWait = 2 * clock.Minute
)

func (m *Model) await(x *traffic.Exchange) {
	r := rowOf(kmsg.Key(x.Request.Key()))
	if r.claim == nil {
		return
	}
	n := m.node(x.Node)
	for len(n.pending) >= mostPending || len(n.pending) > 0 && x.Arrived.Sub(n.pending[0].arrived) > longestWait {
		n.pending = n.pending[1:]
	}
	if c := r.claim(x.Request); c != nil {
		n.pending = append(n.pending, &pending{c, c.decide(m, x.Node), x.ID, x.Arrived})
		n.noteRivals()
	}
}

// noteRivals handles the latest request. Of two static members that join with one instance id, either may fence the other.
func (n *node) noteRivals() {
	staticJoin := func(p *pending) *member {
		if c, ok := p.claim.(*member); ok && c.key == kmsg.JoinGroup && c.instance != nil {
			return c
		}
		return nil
	}
	latest := n.pending[len(n.pending)-1]
	c := staticJoin(latest)
	if c == nil {
		return
	}
	for _, p := range n.pending[:len(n.pending)-1] {
		if o := staticJoin(p); o != nil && o.group == c.group && *o.instance == *c.instance {
			p.allowed |= fencedInstance
			latest.allowed |= fencedInstance
		}
	}
}

// review is called after each change of a coordinator.
func (m *Model) review(node int32) {
	for _, p := range m.node(node).pending {
		if p.allowed != anything {
			p.allowed |= p.decide(m, node).allowed
		}
	}
}

func (m *Model) checkClaim(x *traffic.Exchange) {
	n, key := m.node(x.Node), kmsg.Key(x.Request.Key())
	i := slices.IndexFunc(n.pending, func(p *pending) bool { return p.id == x.ID })
	if i < 0 {
		return
	}
	p := n.pending[i]
	n.pending = slices.Delete(n.pending, i, i+1)
	p.allowed |= p.decide(m, x.Node).allowed
	if p.allowed == anything {
		return
	}
	rule, judged, about := "T9", producerAnswers, checks.Subject{}
	switch c := p.claim.(type) {
	case *producer:
		about.Txn = c.txn
		m.noteInit(x, c)
	case *member:
		rule, judged, about.Group = "G11", memberAnswers, c.group
	}
	for _, code := range slices.Compact(traffic.Codes(x.Response)) {
		got := answerOf(x, code) & judged
		if got == 0 {
			continue
		}
		if p.allowed&accepted == 0 && got != concurrent && (p.value != "" || got == accepted) {
			rule = "R5"
			m.met[Case{key, p.value, p.future}]++
		}
		m.findings.Rule(rule).Evaluated++
		if got&p.allowed == 0 && m.cfg.Trusted(p.log) {
			m.fail(rule, x, about, "of %v with %s, but the answer must be %v%s", p.say(), checks.Words(codeName(code)), checks.Words(p.allowed.String()), p.reason())
			return
		}
	}
}

// checkOffsets checks G5: one of the requests that contain an offset is valid when the coordinator writes it.
func (m *Model) checkOffsets(now clock.Instant, node int32, f *view.CoordinatorLog) {
	if f.Topic != checks.GroupTopic || f.Step != view.CoordinatorWrites {
		return
	}
	b, err := bytes.Decode(f.Data)
	if err != nil {
		return
	}
	_ = b.Each(func(rec bytes.Record) { // G9 reports records that cannot be read
		if r, ok := bytes.DecodeGroup(&rec); ok && r.IsOffset && !r.Removed {
			m.checkOffset(now, node, &r)
		}
	})
}

func (m *Model) checkOffset(now clock.Instant, node int32, r *bytes.GroupRecord) {
	rule := m.findings.Rule("G5")
	rule.Evaluated++
	id, _ := m.txns.Brokers.Topic(node, r.At.Topic)
	written := func(o offset) bool {
		return (o.topic == r.At.Topic || o.id == id) && o.index == r.At.Partition && o.offset == r.Offset
	}
	var sender member
	var d decision
	for _, p := range m.node(node).pending {
		if c, ok := p.claim.(*member); ok && c.group == r.Group && slices.ContainsFunc(c.offsets, written) {
			sender = *c
			sender.offsets = []offset{{id: id, index: r.At.Partition}}
			d = sender.decide(m, node)
			if d.allowed&(accepted|rebalancing) != 0 {
				return
			}
		}
	}
	if sender.offsets != nil && m.cfg.Trusted(d.log) {
		about := &checks.Subject{Node: node, Group: r.Group, Fact: view.GroupOffsetsCommitted{}.FactName()}
		rule.Fail(-1, now, about, "n%d accepted a commit from %v, with offset %d of %v, but the answer must be %v%s", node, sender.say(), r.Offset, r.At, checks.Words(d.allowed.String()), d.reason())
	}
}
