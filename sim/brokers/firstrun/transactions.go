package firstrun

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
)

const txnTimeoutMs = 10_000

// transact commits or aborts one transaction, in which work sends its requests.
func (s *session) transact(id string, commits bool, work func(producer int64, epoch int16) error) error {
	p, err := ask.InitProducer(s.send, id, txnTimeoutMs)
	if err != nil {
		return err
	}
	err = s.retry(worksWithin, func() error { return work(p.ProducerID, p.ProducerEpoch) })
	if err != nil {
		return err
	}
	end := &kmsg.EndTxnRequest{TransactionalID: id, ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch, Commit: commits}
	return s.retry(worksWithin, func() error { // each new transaction could get CONCURRENT_TRANSACTIONS again
		resp, err := ask.ToCoordinator[*kmsg.EndTxnResponse](s.send, ask.OfTransactions, id, end)
		if err != nil {
			return err
		}
		return ask.Refusal(resp.ErrorCode, nil)
	})
}

// tryTransaction also aborts one. No rule of a plan requires that an abort succeeds.
func (s *session) tryTransaction() error {
	err := s.withPartition("records", true)
	if err != nil {
		return err
	}
	return s.withPartition("aborted", false)
}

func (s *session) withPartition(id string, commits bool) error {
	return s.transact(id, commits, func(producer int64, epoch int16) error {
		resp, err := ask.ToCoordinator[*kmsg.AddPartitionsToTxnResponse](s.send, ask.OfTransactions, id, &kmsg.AddPartitionsToTxnRequest{
			TransactionalID: id, ProducerID: producer, ProducerEpoch: epoch, Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: topicName, Partitions: []int32{0}}},
		})
		if err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
			return cmp.Or(err, ask.ErrEmpty)
		}
		return ask.Refusal(resp.Topics[0].Partitions[0].ErrorCode, nil)
	})
}

func (s *session) tryOffsetsInTransaction() error {
	id := s.unused("offsets") // also of the group
	return s.transact(id, true, func(producer int64, epoch int16) error {
		add := &kmsg.AddOffsetsToTxnRequest{TransactionalID: id, ProducerID: producer, ProducerEpoch: epoch, Group: id}
		added, err := ask.ToCoordinator[*kmsg.AddOffsetsToTxnResponse](s.send, ask.OfTransactions, id, add)
		if err != nil {
			return err
		} else if added.ErrorCode != 0 {
			return ask.Refusal(added.ErrorCode, nil)
		}
		commit := func(member string, generation int32) error {
			resp, err := ask.ToCoordinator[*kmsg.TxnOffsetCommitResponse](s.send, ask.OfGroup, id, &kmsg.TxnOffsetCommitRequest{
				TransactionalID: id, ProducerID: producer, ProducerEpoch: epoch, Group: id, MemberID: member, Generation: generation,
				Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: topicName, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: 1, LeaderEpoch: -1}}}},
			})
			if err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
				return cmp.Or(err, ask.ErrEmpty)
			}
			return ask.Refusal(resp.Topics[0].Partitions[0].ErrorCode, nil)
		}
		err = commit("", -1)
		if err != nil && ask.Final(err) { // the broker may take offsets only from members
			return s.asMember(id, nil, commit)
		}
		return err
	})
}
