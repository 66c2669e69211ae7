package wiretap

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
)

// offsetKey identifies the committed offset of a group.
type offsetKey struct {
	group int32
	p     Partition
}

// commit is the commit of one offset.
type commit struct {
	history.Event
	p Partition
}

// commit adds the commit of an offset to the history. txn is the number of its transaction, or 0.
func (t *Tap) commit(at time.Duration, m *member, txn int64, p Partition, offset int64) commit {
	e := history.Event{Kind: history.CommitInvoked, Op: t.newOp(), Client: m.client, Group: m.group, Why: m.id, Offset: offset, Txn: txn}
	t.add(at, m.client, p, e)
	return commit{e, p}
}

// committed adds the result of a commit.
func (t *Tap) committed(c commit, at time.Duration, code int16) {
	c.Kind, c.Outcome, c.Err = history.CommitDone, history.OK, code
	if k := (offsetKey{c.Group, c.p}); code != 0 {
		c.Outcome = history.Fail
	} else if t.offsets[k] != c.Offset+1 {
		t.offsets[k], t.lastMove = c.Offset+1, at
	}
	t.add(at, c.Client, c.p, c.Event)
}

func (t *Tap) offsetCommit(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.OffsetCommitRequest)
	m, sent := t.member(c, req.Group, req.MemberID), map[Partition]commit{}
	for _, rt := range req.Topics {
		for _, rp := range rt.Partitions {
			p := t.partition(rt.Topic, rt.TopicID, rp.Partition)
			sent[p] = t.commit(at, m, 0, p, rp.Offset)
		}
	}
	return func(at time.Duration, resp kmsg.Response) {
		for _, rt := range resp.(*kmsg.OffsetCommitResponse).Topics {
			for _, rp := range rt.Partitions {
				if e, ok := sent[t.partition(rt.Topic, rt.TopicID, rp.Partition)]; ok {
					t.committed(e, at, rp.ErrorCode)
				}
			}
		}
	}
}

// txnOffsetCommit notes offsets that the commit of a transaction makes valid.
func (t *Tap) txnOffsetCommit(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.TxnOffsetCommitRequest)
	m, x, sent := t.member(c, req.Group, req.MemberID), t.txn(txnKey{req.ProducerID, req.ProducerEpoch}), map[Partition]commit{}
	for _, rt := range req.Topics {
		for _, rp := range rt.Partitions {
			p := t.partition(rt.Topic, rt.TopicID, rp.Partition)
			sent[p] = t.commit(at, m, x.number, p, rp.Offset)
		}
	}
	return func(at time.Duration, resp kmsg.Response) {
		for _, rt := range resp.(*kmsg.TxnOffsetCommitResponse).Topics {
			for _, rp := range rt.Partitions {
				if e, ok := sent[t.partition(rt.Topic, rt.TopicID, rp.Partition)]; ok && rp.ErrorCode == 0 {
					x.commits = append(x.commits, e)
				} else if ok {
					t.committed(e, at, rp.ErrorCode)
				}
			}
		}
	}
}

// offsetFetch notes the committed offsets that a client received.
func (t *Tap) offsetFetch(c *conn, _ time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.OffsetFetchRequest)
	return func(at time.Duration, response kmsg.Response) {
		resp := response.(*kmsg.OffsetFetchResponse)
		looked := func(group string, p Partition, offset int64, code int16) {
			if code == 0 {
				t.add(at, c.client, p, history.Event{Kind: history.GroupOffset, Group: t.group(group), Offset: offset, Committed: req.RequireStable})
			}
		}
		for _, rt := range resp.Topics {
			for _, rp := range rt.Partitions {
				looked(req.Group, Partition{rt.Topic, int(rp.Partition)}, rp.Offset, rp.ErrorCode)
			}
		}
		for _, rg := range resp.Groups {
			for _, rt := range rg.Topics {
				for _, rp := range rt.Partitions {
					looked(rg.Group, t.partition(rt.Topic, rt.TopicID, rp.Partition), rp.Offset, rp.ErrorCode)
				}
			}
		}
	}
}

// Committed returns the offset that each group has committed last in a partition, by the name of the group.
func (t *Tap) Committed(p Partition) map[string]int64 {
	all := map[string]int64{}
	for k, next := range t.offsets { // unordered: the result is a map
		if k.p == p {
			all[t.Group(&history.Event{Group: k.group})] = next - 1
		}
	}
	return all
}
