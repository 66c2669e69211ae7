// Package modeltest plays node 1 for the tests of the reference models. It coordinates the group "g" and the
// transactional id "x".
//
// Not here: any rule.
package modeltest

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// The timeouts of all members.
const SessionMs, RebalanceMs = 3000, 5000

// Model is a model under test.
type Model interface {
	OnFact(clock.Instant, int32, engine.Fact)
	OnFault(*checks.FaultEvent)
	OnRequest(*traffic.Exchange)
	OnResponse(*traffic.Exchange)
	Findings() *checks.Findings
}

// Node shows its events to the models.
type Node struct {
	Models []Model
	Now    clock.Instant
	Forced bool   // of the following responses
	Policy string // group.consumer.migration.policy
}

// Record is a key and a value.
type Record [2][]byte

// Topic implements traffic.Brokers.
func (*Node) Topic(int32, string) ([16]byte, int32) { return [16]byte{7}, 1 }

// GroupTimeouts implements traffic.Brokers.
func (*Node) GroupTimeouts(int32, string) (session, initialDelay clock.Duration) {
	return clock.Ms(SessionMs), 0
}

// MigrationPolicy implements traffic.Brokers.
func (n *Node) MigrationPolicy(int32) string { return n.Policy }

// Violation returns the first violation, or the zero value.
func (n *Node) Violation() (v checks.Violation) {
	for _, m := range n.Models {
		if list := m.Findings().Violations(); list != nil {
			return list[0]
		}
	}
	return v
}

// Fact emits a fact.
func (n *Node) Fact(f engine.Fact) {
	for _, m := range n.Models {
		m.OnFact(n.Now, 1, f)
	}
}

// Fault injects a fault.
func (n *Node) Fault(kind checks.FaultKind) {
	for _, m := range n.Models {
		m.OnFault(&checks.FaultEvent{At: n.Now, Kind: kind, Node: 1})
	}
}

// Pass lets time pass.
func (n *Node) Pass(ms int64) {
	n.Now = n.Now.Add(clock.Ms(ms))
	n.Fact(view.LogSynced{})
}

// Receive shows a request, and returns the function that responds.
func (n *Node) Receive(req kmsg.Request) func(kmsg.Response) {
	n.Now++
	x := &traffic.Exchange{ID: uint64(n.Now), Node: 1, Arrived: n.Now, Now: n.Now, Request: req}
	for _, m := range n.Models {
		m.OnRequest(x)
	}
	return func(resp kmsg.Response) {
		x.Now, x.Response, x.Forced = n.Now, resp, func(int16) bool { return n.Forced }
		for _, m := range n.Models {
			m.OnResponse(x)
		}
	}
}

// Log emits a step of a coordinator.
func (n *Node) Log(topic string, step view.CoordinatorStep, records ...Record) {
	f := view.CoordinatorLog{TP: view.TP{Topic: topic}, Step: step}
	if records != nil {
		var b record.Builder
		b.Reset(nil)
		for _, r := range records {
			b.Add(0, r[0], r[1])
		}
		f.Data = view.Raw(b.Batch())
	}
	n.Fact(f)
}

// Load starts a coordinator, which takes a second.
func (n *Node) Load(topic string, records ...Record) {
	n.Log(topic, view.CoordinatorBegins)
	n.Log(topic, view.CoordinatorReads, records...)
	n.Pass(1000)
	n.Log(topic, view.CoordinatorLoaded)
}

// Classic returns generation 2 of a classic group with the member "a". An empty instance id makes it dynamic.
func Classic(instance string) Record {
	key := kmsg.GroupMetadataKey{Version: 2, Group: "g"}
	value := kmsg.GroupMetadataValue{Version: 3, Generation: 2, Members: []kmsg.GroupMetadataValueMember{
		{MemberID: "a", InstanceID: &instance, SessionTimeoutMillis: SessionMs, RebalanceTimeoutMillis: RebalanceMs},
	}}
	return Record{key.AppendTo(nil), value.AppendTo(nil)}
}

// Consumer returns the member "a" of a consumer group, in epoch 5 after 3. It has had partition 0 since epoch 2. With
// revoking it must revoke partition 1.
func Consumer(revoking bool) []Record {
	held := func(partition byte) []byte {
		topic := [16]byte{7}
		return append(append([]byte{2}, topic[:]...), 2, 0, 0, 0, partition, 1, 0, 5, 2, 0, 0, 0, 2)
	}
	metadata := append(binary.BigEndian.AppendUint32([]byte{0, 0, 0, 0, 1, 1, 1, 1}, RebalanceMs), 0, 0)
	current := append([]byte{0, 0, 0, 0, 0, 5, 0, 0, 0, 3, 0}, held(0)...)
	if revoking {
		current = append(current, held(1)...)
		current[stateAt] = unrevoked
	} else {
		current = append(current, 1)
	}
	return []Record{{memberKey(bytes.GroupMemberRecord), metadata}, {memberKey(bytes.GroupCurrentRecord), append(current, 0)}}
}

// The position of a member's state in its record, and UNREVOKED_PARTITIONS.
const stateAt, unrevoked = 10, 1

// Away is the member of Consumer with the state of one that has left during a revocation.
func Away() []Record {
	records := Consumer(false)
	records[1][1][stateAt] = unrevoked
	return records
}

// Tombstone removes the member of Consumer.
func Tombstone() Record { return Record{memberKey(bytes.GroupMemberRecord)} }

func memberKey(kind int16) []byte { return []byte{0, byte(kind), 0, 1, 'g', 0, 1, 'a'} }
