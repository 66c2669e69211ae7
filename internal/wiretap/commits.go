package wiretap

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func (t *Tap) offsetCommit(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.OffsetCommitRequest)
	m := t.member(c, req.Group, req.MemberID)
	sent := map[*Partition]*Event{}
	for _, rt := range req.Topics {
		topic := t.topics.get(rt.Topic, rt.TopicID)
		for _, rp := range rt.Partitions {
			p := topic.partition(rp.Partition)
			sent[p] = t.event(Event{Kind: Committed, At: at, Machine: c.machine, Partition: p, Offset: rp.Offset, Member: m})
		}
	}
	return func(at time.Duration, resp kmsg.Response) {
		for _, rt := range resp.(*kmsg.OffsetCommitResponse).Topics {
			topic := t.topics.get(rt.Topic, rt.TopicID)
			for _, rp := range rt.Partitions {
				if e := sent[topic.partition(rp.Partition)]; e != nil {
					t.committed(e, at, rp.ErrorCode)
				}
			}
		}
	}
}

// committed sets the result of a commit.
func (t *Tap) committed(e *Event, at time.Duration, code int16) {
	if e.Code = code; code != 0 {
		return
	}
	e.Done = at
	if k := (offsetKey{e.Member.Group, e.Partition}); t.offsets[k] != e.Offset+1 {
		t.offsets[k] = e.Offset + 1
		t.lastMove = at
	}
}

// offsetKey identifies the committed offset of a group.
type offsetKey struct {
	group string
	p     *Partition
}

// txnOffsetCommit notes offsets that the commit of a transaction makes valid.
func (t *Tap) txnOffsetCommit(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.TxnOffsetCommitRequest)
	m := t.member(c, req.Group, req.MemberID)
	x := t.txn(txnKey{req.ProducerID, req.ProducerEpoch})
	sent := map[*Partition]*Event{}
	for _, rt := range req.Topics {
		topic := t.topics.get(rt.Topic, rt.TopicID)
		for _, rp := range rt.Partitions {
			p := topic.partition(rp.Partition)
			sent[p] = t.event(Event{Kind: Committed, At: at, Machine: c.machine, Partition: p, Offset: rp.Offset, Member: m, Txn: x})
		}
	}
	return func(_ time.Duration, resp kmsg.Response) {
		for _, rt := range resp.(*kmsg.TxnOffsetCommitResponse).Topics {
			topic := t.topics.get(rt.Topic, rt.TopicID)
			for _, rp := range rt.Partitions {
				e := sent[topic.partition(rp.Partition)]
				if e == nil {
					continue
				}
				if e.Code = rp.ErrorCode; e.Code == 0 {
					x.commits = append(x.commits, e)
				}
			}
		}
	}
}

// offsetFetch notes the committed offsets that a client received.
func (t *Tap) offsetFetch(c *conn, _ time.Duration, request kmsg.Request) answer {
	group := request.(*kmsg.OffsetFetchRequest).Group
	return func(at time.Duration, response kmsg.Response) {
		resp := response.(*kmsg.OffsetFetchResponse)
		looked := func(group, name string, id [16]byte, partition int32, offset int64, code int16) {
			if code == 0 {
				t.event(Event{Kind: Looked, At: at, Machine: c.machine, Partition: t.topics.get(name, id).partition(partition), Offset: offset, Member: &Member{Group: group, Machine: c.machine}})
			}
		}
		for _, rt := range resp.Topics {
			for _, rp := range rt.Partitions {
				looked(group, rt.Topic, [16]byte{}, rp.Partition, rp.Offset, rp.ErrorCode)
			}
		}
		for _, rg := range resp.Groups {
			for _, rt := range rg.Topics {
				for _, rp := range rt.Partitions {
					looked(rg.Group, rt.Topic, rt.TopicID, rp.Partition, rp.Offset, rp.ErrorCode)
				}
			}
		}
	}
}
