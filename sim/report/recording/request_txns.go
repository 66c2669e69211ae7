package recording

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func (d *described) initProducer(q *kmsg.InitProducerIDRequest, resp *kmsg.InitProducerIDResponse) {
	d.base.Txn = value(q.TransactionalID)
	what := "without a transactional id"
	if d.base.Txn != "" {
		what = "transactional id " + d.base.Txn
	}
	if d.answered && resp.ErrorCode == 0 {
		d.base.Producer, d.base.Epoch = resp.ProducerID, resp.ProducerEpoch
	}
	d.plain(resp.ErrorCode, fmt.Sprintf("producer id %d, producer epoch %d", resp.ProducerID, resp.ProducerEpoch), "%s", what)
}

func (d *described) addPartitions(q *kmsg.AddPartitionsToTxnRequest, resp *kmsg.AddPartitionsToTxnResponse) {
	add := func(txn string, producer int64, epoch int16, topic string, partitions []int32, what string) {
		d.base.Txn, d.base.Producer, d.base.Epoch = txn, producer, epoch
		for _, p := range partitions {
			d.about(topic, [16]byte{}, p, -1, "%sproducer epoch %d", what, epoch)
		}
	}
	for _, t := range q.Topics {
		add(q.TransactionalID, q.ProducerID, q.ProducerEpoch, t.Topic, t.Partitions, "")
	}
	for _, x := range q.Transactions {
		what := ""
		if x.VerifyOnly {
			what = "only verify, "
		}
		for _, t := range x.Topics {
			add(x.TransactionalID, x.ProducerID, x.ProducerEpoch, t.Topic, t.Partitions, what)
		}
	}
	if resp.ErrorCode != 0 {
		d.answer("", [16]byte{}, 0, resp.ErrorCode, "")
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "ok")
		}
	}
	for _, tx := range resp.Transactions {
		for _, t := range tx.Topics {
			for _, p := range t.Partitions {
				d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "ok")
			}
		}
	}
}

func (d *described) endTxn(q *kmsg.EndTxnRequest, resp *kmsg.EndTxnResponse) {
	d.base.Txn, d.base.Producer, d.base.Epoch = q.TransactionalID, q.ProducerID, q.ProducerEpoch
	d.plain(resp.ErrorCode, "ok", "%s, producer epoch %d", outcome(q.Commit), q.ProducerEpoch)
}

func outcome(commit bool) string {
	if commit {
		return "commit"
	}
	return "abort"
}

func (d *described) markers(q *kmsg.WriteTxnMarkersRequest, resp *kmsg.WriteTxnMarkersResponse) {
	for _, m := range q.Markers {
		d.base.Producer, d.base.Epoch = m.ProducerID, m.ProducerEpoch
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				d.about(t.Topic, [16]byte{}, p, -1, "%s, producer epoch %d, coordinator epoch %d", outcome(m.Committed), m.ProducerEpoch, m.CoordinatorEpoch)
			}
		}
	}
	for _, m := range resp.Markers {
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "written")
			}
		}
	}
}

func (d *described) vote(q *kmsg.VoteRequest, resp *kmsg.VoteResponse) {
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			what := ""
			if p.PreVote {
				what = "pre-vote, "
			}
			d.about(t.Topic, [16]byte{}, p.Partition, p.LastOffset, "%squorum epoch %d, log end offset %d", what, p.CandidateEpoch, p.LastOffset)
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "%s", map[bool]string{true: "granted", false: "denied"}[p.VoteGranted])
		}
	}
}
