package workload

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// zombieTransactor sends the requests of transactions in any order, a third of them with a wrong producer epoch.
type zombieTransactor struct {
	*sender
	initialized bool
	producer    int64
	epoch       int16
	raised      bool // the latest response has raised the epoch
	ended       bool // it has sent EndTxn in this epoch
}

var (
	zombieTxnSteps    = []kmsg.Key{kmsg.InitProducerID, kmsg.Produce, kmsg.Produce, kmsg.TxnOffsetCommit, kmsg.TxnOffsetCommit, kmsg.EndTxn, kmsg.EndTxn, kmsg.WriteTxnMarkers}
	zombieOldTxnSteps = []kmsg.Key{kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.Produce, kmsg.AddOffsetsToTxn, kmsg.TxnOffsetCommit, kmsg.EndTxn}
	// With version 1 a late marker would end a second transaction in the same epoch (KIP-890).
	zombieLateSteps = []kmsg.Key{kmsg.InitProducerID, kmsg.InitProducerID, kmsg.Produce, kmsg.TxnOffsetCommit, kmsg.EndTxn}
)

func (z *zombieTransactor) step() {
	node, epoch, steps := z.coordinators[ofTxn], z.epoch, zombieTxnSteps
	if z.cfg.Old && z.ended {
		steps = zombieLateSteps
	} else if z.cfg.Old {
		steps = zombieOldTxnSteps
	}
	if z.rng.Chance(1, wrongOdds) {
		epoch = int16(min(z.wrong(int32(epoch), 0), math.MaxInt16-1))
	}
	if z.raised && z.rng.Chance(1, 2) { // only the coordinator knows whether this is a retry
		epoch, steps = z.epoch-1, []kmsg.Key{kmsg.InitProducerID, kmsg.EndTxn}
	}
	z.raised = false
	switch key := steps[z.rng.Pick(len(steps))]; {
	case node < 0:
		z.findCoordinator(ofTxn)
	case !z.initialized || key == kmsg.InitProducerID:
		z.init(epoch)
	case key == kmsg.Produce:
		z.produce(&z.name, z.producer, epoch)
	case key == kmsg.WriteTxnMarkers: // a late one of the previous transaction
		z.mark(kmsg.WriteTxnMarkersRequestMarker{ProducerID: z.producer, ProducerEpoch: z.epoch, TransactionVersion: 2})
	case key == kmsg.TxnOffsetCommit:
		z.commitOffset(epoch)
	case key == kmsg.AddOffsetsToTxn:
		send(z.sender, node, &kmsg.AddOffsetsToTxnRequest{TransactionalID: z.name, ProducerID: z.producer, ProducerEpoch: epoch, Group: z.name}, ignore)
	case key == kmsg.AddPartitionsToTxn:
		topics := []kmsg.AddPartitionsToTxnRequestTopic{{Topic: z.name, Partitions: []int32{0}}}
		send(z.sender, node, &kmsg.AddPartitionsToTxnRequest{Version: 3, TransactionalID: z.name, ProducerID: z.producer, ProducerEpoch: epoch, Topics: topics}, ignore)
	default:
		z.ended = z.ended || epoch >= z.epoch
		req := &kmsg.EndTxnRequest{TransactionalID: z.name, ProducerID: z.producer, ProducerEpoch: epoch, Commit: z.rng.Chance(1, 2)}
		send(z.sender, node, req, func(r *kmsg.EndTxnResponse) int16 { return z.learn(epoch, r.ErrorCode, r.ProducerID, r.ProducerEpoch) })
	}
}

func (z *zombieTransactor) init(epoch int16) {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionalID, req.TransactionTimeoutMillis = &z.name, int32(z.rng.Between(500, 3000))
	if z.initialized && z.rng.Chance(3, 4) {
		req.ProducerID, req.ProducerEpoch = z.producer, epoch
	}
	send(z.sender, z.coordinators[ofTxn], req, func(r *kmsg.InitProducerIDResponse) int16 {
		return z.learn(epoch, r.ErrorCode, r.ProducerID, r.ProducerEpoch)
	})
}

// learn handles the response to a request with the epoch sent, and returns its code.
func (z *zombieTransactor) learn(sent, code int16, producer int64, epoch int16) int16 {
	switch {
	case code == 0 && producer >= 0:
		z.raised, z.ended = epoch > z.epoch, z.ended && epoch == z.epoch
		z.initialized, z.producer, z.epoch = true, producer, epoch
	case sent == z.epoch && (code == kerr.ProducerFenced.Code || code == kerr.InvalidProducerIDMapping.Code):
		z.initialized = false
	}
	return code
}

func (z *zombieTransactor) commitOffset(epoch int16) {
	m := z.members[z.rng.Pick(len(z.members))]
	who := m.claimed
	if epoch == z.epoch && z.rng.Chance(1, 2) {
		who = m.wrongIdentity()
	}
	t, index := z.anyPartition()
	send(z.sender, m.coordinators[ofGroup], &kmsg.TxnOffsetCommitRequest{
		TransactionalID: z.name, ProducerID: z.producer, ProducerEpoch: epoch, Group: z.name, MemberID: who.id, InstanceID: who.instance, Generation: who.epoch,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{
			{Topic: t.Name, TopicID: t.ID, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Partition: index, Offset: z.h.Now().Ms(), LeaderEpoch: -1}}},
		},
	}, ignore)
}
