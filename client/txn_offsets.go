package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
)

// GroupMember identifies a group member and its generation. The coordinator rejects the offsets of
// a member that has lost its partitions (KIP-447).
type GroupMember struct {
	Group, MemberID string
	InstanceID      *string
	Generation      int32
}

// InTransaction returns the member in the form that SendOffsets needs.
func (m *Member) InTransaction() GroupMember {
	return GroupMember{Group: m.cfg.GroupID, MemberID: m.id, InstanceID: m.instance(), Generation: m.generation}
}

// SendOffsets adds committed offsets of a group to the open transaction. They become valid when it
// commits (AddOffsetsToTxn, TxnOffsetCommit).
func (p *Producer) SendOffsets(offsets []GroupOffset, m GroupMember, done func(r TxnResult)) {
	t := p.txn
	if t == nil || t.state != txnOpen {
		p.c.later(func() {
			done(TxnResult{Outcome: history.Fail, Err: t.refusal(), MustAbort: t != nil && t.state == txnMustAbort})
		})
		return
	}
	end := func(code int16, unknown bool) {
		if code == codeNone {
			done(TxnResult{Outcome: history.OK})
			return
		}
		t.handleError(code)
		r := failed(code, unknown)
		r.MustAbort = t.state == txnMustAbort
		done(r)
	}
	if t.v2 {
		t.offsetsSent = true
		t.commitOffsets(offsets, m, end)
		return
	}
	t.send(&coordinatorCall{kind: 1, key: t.id, max: 3, build: func() kmsg.Request {
		req := kmsg.NewPtrAddOffsetsToTxnRequest()
		req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Group = t.id, p.pid, p.epoch, m.Group
		return req
	}, code: func(r kmsg.Response) int16 { return r.(*kmsg.AddOffsetsToTxnResponse).ErrorCode }, done: func(_ kmsg.Response, code int16, unknown bool) {
		t.offsetsSent = t.offsetsSent || code == codeNone || unknown
		if code != codeNone {
			end(code, unknown)
			return
		}
		t.commitOffsets(offsets, m, end)
	}})
}

// txnOffsetsByName is the last version of TxnOffsetCommit with topic names. Kafka 4.4 has one with ids.
const txnOffsetsByName = 5

func (t *txn) commitOffsets(offsets []GroupOffset, m GroupMember, done func(code int16, unknown bool)) {
	version := int16(4) // the last one for transactions of version 1
	if t.v2 {
		version = txnOffsetsByName
	}
	t.send(&coordinatorCall{kind: 0, key: m.Group, max: version, build: func() kmsg.Request {
		req := kmsg.NewPtrTxnOffsetCommitRequest()
		req.TransactionalID, req.ProducerID, req.ProducerEpoch = t.id, t.p.pid, t.p.epoch
		req.Group, req.Generation, req.MemberID, req.InstanceID = m.Group, m.Generation, m.MemberID, m.InstanceID
		for _, o := range offsets {
			if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != o.Topic {
				rt := kmsg.NewTxnOffsetCommitRequestTopic()
				rt.Topic = o.Topic
				req.Topics = append(req.Topics, rt)
			}
			rp := kmsg.NewTxnOffsetCommitRequestTopicPartition()
			rp.Partition, rp.Offset, rp.LeaderEpoch = o.Partition, o.Offset, o.LeaderEpoch
			rt := &req.Topics[len(req.Topics)-1]
			rt.Partitions = append(rt.Partitions, rp)
		}
		return req
	}, code: func(r kmsg.Response) int16 {
		for _, topic := range r.(*kmsg.TxnOffsetCommitResponse).Topics {
			for _, p := range topic.Partitions {
				if p.ErrorCode != codeNone {
					return p.ErrorCode
				}
			}
		}
		return codeNone
	}, done: func(_ kmsg.Response, code int16, unknown bool) { done(code, unknown) }})
}
