package client_test

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/record"
)

// fakeTxns is a transaction coordinator with responses set by the test. For each kind of request it
// returns the given error codes first, and then success.
type fakeTxns struct {
	version int16             // transaction.version
	say     map[int16][]int16 // by API key
	asked   []string          // requests, in order
	epoch   int16
}

func (f *fakeTxns) code(key int16, what string) int16 {
	f.asked = append(f.asked, what)
	if codes := f.say[key]; len(codes) > 0 {
		f.say[key] = codes[1:]
		return codes[0]
	}
	return 0
}

func (f *fakeTxns) respond(req kmsg.Request) kmsg.Response {
	key := req.Key()
	switch req := req.(type) {
	case *kmsg.FindCoordinatorRequest:
		resp := kmsg.NewPtrFindCoordinatorResponse()
		one := kmsg.NewFindCoordinatorResponseCoordinator()
		one.Key, one.NodeID, one.Host, one.Port = req.CoordinatorKeys[0], 1, "n1", 9092
		one.ErrorCode = f.code(key, "find")
		resp.Coordinators = append(resp.Coordinators, one)
		return resp
	case *kmsg.InitProducerIDRequest:
		if req.TransactionalID == nil {
			return nil
		}
		what := "init"
		if req.ProducerID >= 0 {
			what = "bump"
		}
		resp := kmsg.NewPtrInitProducerIDResponse()
		if resp.ErrorCode = f.code(key, what); resp.ErrorCode == 0 {
			f.epoch++
			resp.ProducerID, resp.ProducerEpoch = 7, f.epoch
		}
		return resp
	case *kmsg.AddPartitionsToTxnRequest:
		return f.add(req)
	case *kmsg.AddOffsetsToTxnRequest:
		resp := kmsg.NewPtrAddOffsetsToTxnResponse()
		resp.ErrorCode = f.code(key, "add offsets")
		return resp
	case *kmsg.TxnOffsetCommitRequest:
		resp := kmsg.NewPtrTxnOffsetCommitResponse()
		rt := kmsg.NewTxnOffsetCommitResponseTopic()
		rt.Topic = req.Topics[0].Topic
		rt.Partitions = []kmsg.TxnOffsetCommitResponseTopicPartition{{Partition: req.Topics[0].Partitions[0].Partition, ErrorCode: f.code(key, "offsets")}}
		resp.Topics = append(resp.Topics, rt)
		return resp
	case *kmsg.EndTxnRequest:
		what := "abort"
		if req.Commit {
			what = "commit"
		}
		resp := kmsg.NewPtrEndTxnResponse()
		if resp.ErrorCode = f.code(key, what); resp.ErrorCode == 0 && req.Version >= 5 {
			f.epoch++
			resp.ProducerID, resp.ProducerEpoch = 7, f.epoch
		}
		return resp
	case *kmsg.ProduceRequest:
		return f.produce(req)
	}
	return nil
}

func (f *fakeTxns) add(req *kmsg.AddPartitionsToTxnRequest) kmsg.Response {
	resp := kmsg.NewPtrAddPartitionsToTxnResponse()
	code := f.code(req.Key(), "add")
	for _, t := range req.Topics {
		rt := kmsg.NewAddPartitionsToTxnResponseTopic()
		rt.Topic = t.Topic
		for _, p := range t.Partitions {
			rt.Partitions = append(rt.Partitions, kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: p, ErrorCode: code})
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp
}

// produce returns the error that the test has set for a Produce request. Without one, the
// partitions handle the request.
func (f *fakeTxns) produce(req *kmsg.ProduceRequest) kmsg.Response {
	if req.TransactionID == nil {
		return nil
	}
	if !record.Batch(req.Topics[0].Partitions[0].Records).Transactional() {
		panic("a batch outside any transaction")
	}
	code := f.code(req.Key(), "produce")
	if code == 0 {
		return nil
	}
	resp := kmsg.NewPtrProduceResponse()
	for _, t := range req.Topics {
		rt := kmsg.NewProduceResponseTopic()
		rt.Topic, rt.TopicID = t.Topic, t.TopicID
		for _, p := range t.Partitions {
			rp := kmsg.NewProduceResponseTopicPartition()
			rp.Partition, rp.ErrorCode, rp.BaseOffset = p.Partition, code, -1
			rt.Partitions = append(rt.Partitions, rp)
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp
}
