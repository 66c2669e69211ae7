package responses

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
)

// Produce and Fetch are most of all responses, so their error codes are read without reflection.

func (x *exchange) checkProduce(resp *kmsg.ProduceResponse) {
	if x.version >= 12 && len(x.txns) > 0 {
		x.addedByProduce(resp)
	}
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			s := subject{topic: t.Topic, topicID: t.TopicID, partition: p.Partition}
			if p.ErrorCode != 0 {
				x.judge(p.ErrorCode, s)
				continue
			}
			if x.checkAccepted(s); x.codecs.used {
				x.checkStoredCodec(t, p)
			}
		}
	}
}

func (x *exchange) checkFetch(resp *kmsg.FetchResponse) {
	if resp.ErrorCode != 0 {
		x.judge(resp.ErrorCode, subject{})
	}
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			if p := &t.Partitions[j]; p.ErrorCode != 0 {
				x.judge(p.ErrorCode, subject{topic: t.Topic, topicID: t.TopicID, partition: p.Partition})
			} else if x.codecs.used {
				x.checkFetchedCodec(t, p)
			}
		}
	}
}

// fromFollower reports whether a broker takes a request for a follower's fetch. Only the replica id decides that.
func fromFollower(req kmsg.Request) bool {
	f, ok := req.(*kmsg.FetchRequest)
	return ok && (f.ReplicaID >= 0 || f.ReplicaState.ID >= 0)
}

// fromNode reports whether a fetch has any field or topic that only brokers and controllers send.
func fromNode(req kmsg.Request) bool {
	f, ok := req.(*kmsg.FetchRequest)
	return ok && (fromFollower(f) || f.ClusterID != nil || slices.ContainsFunc(f.Topics, func(t kmsg.FetchRequestTopic) bool {
		return wire.IsMetadataTopic(t.Topic, t.TopicID)
	}))
}

// inBatch reports whether a batch for the refused partition has a property. A malformed batch justifies any error about it.
func (r *refusal) inBatch(has func(record.Batch) bool) bool {
	for _, t := range r.decoded.(*kmsg.ProduceRequest).Topics {
		for _, p := range t.Partitions {
			if t.Topic == r.topic && t.TopicID == r.topicID && p.Partition == r.partition {
				if b, rest, err := record.Next(p.Records); err != nil || len(rest) > 0 || b.Magic() != 2 || has(b) || b.Check() != nil {
					return true
				}
			}
		}
	}
	return false
}

// inRecords is inBatch for the records of the batch.
func (r *refusal) inRecords(has func(b record.Batch, s record.Stats) bool) bool {
	return r.inBatch(func(b record.Batch) bool {
		s, err := b.Scan()
		return err != nil || has(b, s)
	})
}

// inLog reports whether the replica of the refused partition satisfies has. It returns true if its state is unknown.
func (r *refusal) inLog(has func(*view.Replica) bool) bool {
	p := r.replica(r.topic, r.topicID, r.partition)
	r.byState = r.byState || p != nil
	return p == nil || has(p)
}

// inProducer is inLog for the state of a producer, which is nil if the log has none.
func (r *refusal) inProducer(id int64, has func(*view.Producer) bool) bool {
	return id >= 0 && r.inLog(func(p *view.Replica) bool {
		return has(xslices.Find(r.cfg.State.Producers(r.node, p.TP), func(p *view.Producer) bool { return p.ID == id }))
	})
}

func badAcks(r *refusal) bool {
	acks := valueOf[int16](r.exchange, "Acks")
	return acks < -1 || acks > 1
}

func badBatch(r *refusal) bool {
	return r.inRecords(func(b record.Batch, _ record.Stats) bool {
		next, gaps := int64(0), false
		err := b.Each(func(x record.Record) error {
			gaps, next = gaps || x.Offset != next, next+1
			return nil
		})
		return err != nil || gaps || next == 0 || next != b.NextOffset() || b.Control() || b.ProducerID() >= 0 && b.BaseSequence() < 0
	})
}

func lacksKey(r *refusal) bool {
	return r.inRecords(func(_ record.Batch, s record.Stats) bool { return s.NullKeys > 0 }) &&
		r.inConfigs(func(l configs.Lookup) bool {
			return strings.Contains(topicConfig(l, r.topicName(), "cleanup.policy"), "compact")
		})
}

func undeletable(r *refusal) bool {
	return r.inConfigs(func(l configs.Lookup) bool {
		return !strings.Contains(topicConfig(l, r.topic, "cleanup.policy"), "delete")
	})
}

func badTimestamp(r *refusal) bool {
	earliest, latest := r.cfg.EpochMs+r.arrived.Ms()-1, r.cfg.EpochMs+r.now.Ms()+1
	return r.skewed || r.inRecords(func(b record.Batch, s record.Stats) bool {
		return b.LogAppendTime() || s.MinTimestamp < 0 || r.inConfigs(func(l configs.Lookup) bool {
			return latest-s.MinTimestamp > l.Int(r.topicName(), "message.timestamp.before.max.ms") ||
				s.MaxTimestamp-earliest > l.Int(r.topicName(), "message.timestamp.after.max.ms")
		})
	})
}

// exceeds reports whether a size is above one of some configs of a topic.
func exceeds(size int64, l configs.Lookup, topic string, limits ...string) bool {
	return slices.ContainsFunc(limits, func(name string) bool {
		limit := topicConfig(l, topic, name)
		return limit != "" && size > configs.Whole(limit)
	})
}

var batchLimits = []string{"max.message.bytes", "segment.bytes", "internal.segment.bytes"}

func largerThan(limits ...string) func(*refusal) bool {
	return func(r *refusal) bool {
		return r.inBatch(func(b record.Batch) bool {
			return r.inConfigs(func(l configs.Lookup) bool {
				if exceeds(b.Size(), l, r.topicName(), limits...) {
					return true
				}
				records, err := b.Records(nil)
				worst := int64(len(records))*5/4 + 128 // a codec can make records larger
				return err != nil || topicConfig(l, r.topicName(), compressionType) != keepCodec && exceeds(worst, l, r.topicName(), limits...)
			})
		})
	}
}

func markerTooLarge(r *refusal) bool {
	const markerBytes = 78
	return r.inConfigs(func(l configs.Lookup) bool { return exceeds(markerBytes, l, r.topic, batchLimits...) })
}

func beforeZstd(r *refusal) bool {
	if r.key == kmsg.Fetch {
		return r.version < 10
	}
	return r.version < 7 && r.inBatch(func(b record.Batch) bool { return b.Codec() == record.Zstd })
}

func outOfSequence(r *refusal) bool {
	return r.inBatch(func(b record.Batch) bool {
		return r.inProducer(b.ProducerID(), func(p *view.Producer) bool {
			// The verification of a transaction holds for batches of any epoch (ProducerAppendInfo.checkSequence).
			lowest, verifies := r.cfg.State.LowestVerified(r.node, r.replica(r.topic, r.topicID, r.partition).TP, b.ProducerID())
			switch {
			case verifies && b.BaseSequence() > lowest:
				return true
			case p == nil: // only a verification knows what comes first (KIP-890)
				return b.BaseSequence() != 0 && verifies
			case p.Epoch != b.ProducerEpoch() || len(p.Batches) == 0:
				return b.BaseSequence() != 0
			}
			for _, k := range p.Batches {
				if k.FirstSeq == b.BaseSequence() && k.LastSeq == b.LastSequence() {
					return false
				}
			}
			return b.BaseSequence() != max(p.Batches[len(p.Batches)-1].LastSeq+1, 0)
		})
	})
}

func newerEpochInLog(r *refusal) bool {
	return r.inBatch(func(b record.Batch) bool {
		return !b.Transactional() && r.inProducer(b.ProducerID(), func(p *view.Producer) bool { return p != nil && p.Epoch > b.ProducerEpoch() })
	})
}

func interruptsTxn(r *refusal) bool {
	return r.inBatch(func(b record.Batch) bool {
		return !b.Transactional() && r.inProducer(b.ProducerID(), func(p *view.Producer) bool { return p != nil && p.TxnFirst >= 0 })
	})
}

func outdatedMarker(r *refusal) bool {
	return slices.ContainsFunc(r.decoded.(*kmsg.WriteTxnMarkersRequest).Markers, func(m kmsg.WriteTxnMarkersRequestMarker) bool {
		return r.inProducer(m.ProducerID, func(p *view.Producer) bool {
			return p != nil && (p.Epoch >= m.ProducerEpoch || p.CoordinatorEpoch > m.CoordinatorEpoch)
		})
	})
}

// txnBatches returns the transactional batches of a request.
func txnBatches(req *kmsg.ProduceRequest) (list []record.Batch) {
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			if b, _, err := record.Next(p.Records); err == nil && b.Transactional() {
				list = append(list, b)
			}
		}
	}
	return list
}

func lacksTxnID(r *refusal) bool {
	req := r.decoded.(*kmsg.ProduceRequest)
	return req.TransactionID == nil && txnBatches(req) != nil
}

func outsideLog(r *refusal) bool {
	req, named := r.decoded.(*kmsg.FetchRequest), false
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			if t.Topic == r.topic && t.TopicID == r.topicID && p.Partition == r.partition {
				named = true
				if p.LastFetchedEpoch >= 0 || r.inLog(func(l *view.Replica) bool { return p.FetchOffset < l.LogStart || p.FetchOffset > l.LEO }) {
					return true
				}
			}
		}
	}
	return !named && req.SessionEpoch > 0 // the offset is in the fetch session
}

func aboveHW(r *refusal) bool {
	for _, t := range r.decoded.(*kmsg.DeleteRecordsRequest).Topics {
		for _, p := range t.Partitions {
			if t.Topic == r.topic && p.Partition == r.partition && (p.Offset < -1 || r.inLog(func(l *view.Replica) bool { return p.Offset > l.HW })) {
				return true
			}
		}
	}
	return false
}
