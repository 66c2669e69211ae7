package recording

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func (d *described) initProducer(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.InitProducerIDRequest)
	d.base.Txn = value(q.TransactionalID)
	what := "without a transactional id"
	if d.base.Txn != "" {
		what = "transactional id " + d.base.Txn
	}
	if resp == nil {
		d.plain(nil, "%s", what)
		return
	}
	x := resp.(*kmsg.InitProducerIDResponse)
	if x.ErrorCode == 0 {
		d.base.Producer, d.base.Epoch = x.ProducerID, x.ProducerEpoch
	}
	d.plain(func() (int16, string) {
		return x.ErrorCode, fmt.Sprintf("producer id %d, producer epoch %d", x.ProducerID, x.ProducerEpoch)
	}, "%s", what)
}

func (d *described) addPartitions(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.AddPartitionsToTxnRequest)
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
	if resp == nil {
		return
	}
	x := resp.(*kmsg.AddPartitionsToTxnResponse)
	if x.ErrorCode != 0 {
		d.answer("", [16]byte{}, 0, x.ErrorCode, "")
	}
	for _, t := range x.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "ok")
		}
	}
	for _, tx := range x.Transactions {
		for _, t := range tx.Topics {
			for _, p := range t.Partitions {
				d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "ok")
			}
		}
	}
}

func (d *described) endTxn(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.EndTxnRequest)
	d.base.Txn, d.base.Producer, d.base.Epoch = q.TransactionalID, q.ProducerID, q.ProducerEpoch
	var code func() (int16, string)
	if x, ok := resp.(*kmsg.EndTxnResponse); ok {
		code = func() (int16, string) { return x.ErrorCode, "ok" }
	}
	d.plain(code, "%s, producer epoch %d", outcome(q.Commit), q.ProducerEpoch)
}

func outcome(commit bool) string {
	if commit {
		return "commit"
	}
	return "abort"
}

func (d *described) markers(req kmsg.Request, resp kmsg.Response) {
	for _, m := range req.(*kmsg.WriteTxnMarkersRequest).Markers {
		d.base.Producer, d.base.Epoch = m.ProducerID, m.ProducerEpoch
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				d.about(t.Topic, [16]byte{}, p, -1, "%s, producer epoch %d, coordinator epoch %d", outcome(m.Committed), m.ProducerEpoch, m.CoordinatorEpoch)
			}
		}
	}
	if resp == nil {
		return
	}
	for _, m := range resp.(*kmsg.WriteTxnMarkersResponse).Markers {
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "written")
			}
		}
	}
}

func (d *described) vote(req kmsg.Request, resp kmsg.Response) {
	for _, t := range req.(*kmsg.VoteRequest).Topics {
		for _, p := range t.Partitions {
			what := ""
			if p.PreVote {
				what = "pre-vote, "
			}
			d.about(t.Topic, [16]byte{}, p.Partition, p.LastOffset, "%squorum epoch %d, log end offset %d", what, p.CandidateEpoch, p.LastOffset)
		}
	}
	if resp == nil {
		return
	}
	for _, t := range resp.(*kmsg.VoteResponse).Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "%s", map[bool]string{true: "granted", false: "denied"}[p.VoteGranted])
		}
	}
}
