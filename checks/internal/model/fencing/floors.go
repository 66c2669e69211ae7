package fencing

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/traffic"
	"trial/clock"
)

// floor is the highest epoch that a process has shown, with the one before it for requests that were in progress then.
type floor struct{ now, before level }

type level struct {
	epoch int32
	since clock.Instant // 0: there is none
}

func (f *floor) raise(epoch int32, now clock.Instant) {
	if f.now.since == 0 || epoch > f.now.epoch {
		f.before, f.now = f.now, level{epoch, now}
	}
}

// at returns the level before an instant.
func (f *floor) at(t clock.Instant) (l level, known bool) {
	if l = f.now; l.since >= t {
		l = f.before
	}
	return l, l.since != 0 && l.since < t
}

// subject is what has an epoch.
type subject struct {
	value string
	partition
	txn, group, member string
	producer           int64
	controller         bool // the floor is that of the node as a controller
	marker             bool // the floor is that of markers of transaction.version 2
}

func (s *subject) say() *checks.Sentence {
	switch {
	case s.member != "":
		return checks.Say("%v of group %q", checks.Member(s.member), s.group)
	case s.txn != "":
		return checks.Say("transactional id %q", s.txn)
	case s.value == quorumEpoch:
		return checks.Say("the metadata log")
	case s.value == leaderEpoch:
		return checks.Say("%s", s.name())
	}
	return checks.Say("%v in %s", checks.ProducerID(s.producer), s.name())
}

// floor returns the floor of a subject on a node. It begins again after the instant at which the node may have forgotten it.
func (m *Model) floor(node int32, s subject, forgot clock.Instant) *floor {
	n := m.node(node)
	f := n.floors[s]
	if f == nil || f.now.since != 0 && f.now.since <= forgot {
		f = &floor{}
		n.floors[s] = f
	}
	return f
}

// notBelow checks that a request does not succeed if its epoch is more than grace below a floor.
func (m *Model) notBelow(x *traffic.Exchange, s subject, f *floor, epoch, grace int32, code int16) {
	l, known := f.at(x.Arrived)
	if !known || epoch < 0 {
		return
	}
	m.findings.Rule("R5").Evaluated++
	if epoch >= l.epoch-grace {
		return
	}
	key := kmsg.Key(x.Request.Key())
	if !s.coordinated() || m.cfg.Members == nil { // else checkClaim has counted it
		m.met[Case{API: key, Value: s.value}]++
	}
	if answerOf(x, code) == accepted && m.cfg.Complete() {
		about := checks.Subject{Partition: s.name(), Group: s.group, Txn: s.txn}
		m.fail("R5", x, about, "for %v in %s %d with %s, but it has needed at least %d since %v", s.say(), checks.Words(string(s.value)), epoch, checks.Words(codeName(code)), l.epoch-grace, l.since)
	}
}

// coordinated reports whether the subject is also that of a claim.
func (s *subject) coordinated() bool { return s.member != "" || s.txn != "" && s.group == "" }

// follow is notBelow for a request whose success shows that its epoch is committed.
func (m *Model) follow(x *traffic.Exchange, s subject, forgot clock.Instant, epoch int32, code int16) {
	f := m.floor(x.Node, s, forgot)
	m.notBelow(x, s, f, epoch, 0, code)
	if code == 0 {
		f.raise(epoch, x.Now)
	}
}

// noteResets handles the requests after which epochs may go back.
func (m *Model) noteResets(x *traffic.Exchange) {
	switch r := x.Request.(type) {
	case *kmsg.DeleteTopicsRequest:
		for _, name := range r.TopicNames {
			m.deleted[name] = true
		}
		for _, t := range r.Topics {
			m.deleted[cmp.Or(traffic.Text(t.Topic), m.names[t.TopicID])] = true
		}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		m.consumer[r.Group] = true
		if r.MemberEpoch == 0 { // its group may be a new one
			for _, n := range m.nodes { // unordered: each node is independent
				delete(n.floors, subject{value: memberEpoch, group: r.Group, member: r.MemberID})
			}
		}
	case *kmsg.WriteTxnMarkersRequest:
		for i := range r.Markers {
			if r.Markers[i].TransactionVersion < 2 {
				m.oldMarkers[r.Markers[i].ProducerID] = true
			}
		}
	}
}

func (m *Model) transaction(x *traffic.Exchange) {
	c, ok := producerOf(x.Request).(*producer)
	codes := traffic.Codes(x.Response)
	if !ok || len(codes) != 1 {
		return
	}
	next, grace := *c, int32(0) // a retry has the previous epoch
	switch r := x.Response.(type) {
	case *kmsg.InitProducerIDResponse:
		next.id, next.epoch, grace = r.ProducerID, r.ProducerEpoch, 1
	case *kmsg.EndTxnResponse:
		if c.bumps {
			next.id, next.epoch, grace = r.ProducerID, r.ProducerEpoch, 1
		}
	}
	s := subject{value: producerEpoch, txn: c.txn, producer: c.id}
	if codes[0] != 0 || next.id == c.id { // else the transactional id may have expired
		m.notBelow(x, s, m.floor(x.Node, s, 0), int32(c.epoch), grace, codes[0])
	}
	if codes[0] == 0 {
		s.producer = next.id
		m.floor(x.Node, s, 0).raise(int32(next.epoch), x.Now)
	}
}

func (m *Model) txnOffsetCommit(x *traffic.Exchange) {
	m.classicMember(x)
	r, codes, forgot := x.Request.(*kmsg.TxnOffsetCommitRequest), traffic.Codes(x.Response), clock.Instant(0)
	for p, replica := range m.node(x.Node).replicas { // unordered: a maximum
		if p.topic == checks.GroupTopic {
			forgot = max(forgot, replica.forgot)
		}
	}
	if len(codes) > 0 && forgot < x.Arrived && !m.cfg.ProducersExpire {
		m.follow(x, subject{value: producerEpoch, txn: r.TransactionalID, group: r.Group, producer: r.ProducerID}, forgot, int32(r.ProducerEpoch), codes[0])
	}
}

func (m *Model) classicMember(x *traffic.Exchange) {
	c, ok := memberOf(x.Request).(*member)
	codes := traffic.Codes(x.Response)
	if !ok || len(codes) == 0 || c.id == "" || m.consumer[c.group] {
		return
	}
	s := subject{value: generation, group: c.group, member: c.id}
	if c.key == kmsg.SyncGroup { // a generation is stored with its assignment
		m.follow(x, s, 0, c.epoch, codes[0])
	} else {
		m.notBelow(x, s, m.floor(x.Node, s, 0), c.epoch, 0, codes[0])
	}
}

func (m *Model) consumerMember(x *traffic.Exchange) {
	req, resp := x.Request.(*kmsg.ConsumerGroupHeartbeatRequest), x.Response.(*kmsg.ConsumerGroupHeartbeatResponse)
	if req.MemberEpoch <= 0 {
		return
	}
	s := subject{value: memberEpoch, group: req.Group, member: req.MemberID}
	f := m.floor(x.Node, s, 0)
	m.notBelow(x, s, f, req.MemberEpoch, 0, resp.ErrorCode)
	if resp.ErrorCode == 0 && resp.MemberEpoch > req.MemberEpoch { // the previous epoch stays valid
		f.raise(req.MemberEpoch, x.Now)
	}
}
