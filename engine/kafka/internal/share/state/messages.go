package state

import (
	"bytes"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/data/xslices"
)

// The five APIs have one shape, but kmsg has other types for each. These functions only convert.

// Ops returns the operations of a request. As in Kafka there are none if the group is empty, or if a
// topic has no partitions.
func Ops(req kmsg.Request) (ops []Op) {
	api, valid := kmsg.Key(req.Key()), true
	switch req := req.(type) {
	case *kmsg.InitializeShareGroupStateRequest:
		for _, t := range req.Topics {
			valid = valid && len(t.Partitions) > 0
			for _, p := range t.Partitions {
				ops = append(ops, Op{api, Key{req.GroupID, t.TopicID, p.Partition}, State{StateEpoch: p.StateEpoch, StartOffset: p.StartOffset}})
			}
		}
	case *kmsg.ReadShareGroupStateRequest:
		for _, t := range req.Topics {
			valid = valid && len(t.Partitions) > 0
			for _, p := range t.Partitions {
				ops = append(ops, Op{api, Key{req.GroupID, t.TopicID, p.Partition}, State{LeaderEpoch: p.LeaderEpoch}})
			}
		}
	case *kmsg.WriteShareGroupStateRequest:
		for _, t := range req.Topics {
			valid = valid && len(t.Partitions) > 0
			for _, p := range t.Partitions {
				ops = append(ops, Op{api, Key{req.GroupID, t.TopicID, p.Partition}, State{StateEpoch: p.StateEpoch, LeaderEpoch: p.LeaderEpoch, StartOffset: p.StartOffset, DeliveryComplete: p.DeliveryCompleteCount, Batches: fromWire(p.StateBatches)}})
			}
		}
	case *kmsg.DeleteShareGroupStateRequest:
		for _, t := range req.Topics {
			valid = valid && len(t.Partitions) > 0
			for _, p := range t.Partitions {
				ops = append(ops, Op{api, Key{req.GroupID, t.TopicID, p.Partition}, State{}})
			}
		}
	case *kmsg.ReadShareGroupStateSummaryRequest:
		for _, t := range req.Topics {
			valid = valid && len(t.Partitions) > 0
			for _, p := range t.Partitions {
				ops = append(ops, Op{api, Key{req.GroupID, t.TopicID, p.Partition}, State{}})
			}
		}
	}
	if !valid || len(ops) == 0 || ops[0].Key.Group == "" {
		return nil
	}
	return ops
}

// request returns the request for operations of one API and one group. It sorts them.
func request(ops []Op) kmsg.Request {
	slices.SortStableFunc(ops, func(a, b Op) int { return bytes.Compare(a.Key.Topic[:], b.Key.Topic[:]) })
	req := ops[0].API.Request()
	for i, op := range ops {
		k, newTopic := op.Key, i == 0 || op.Key.Topic != ops[i-1].Key.Topic
		switch req := req.(type) {
		case *kmsg.InitializeShareGroupStateRequest:
			t := last(&req.Topics, newTopic)
			p := last(&t.Partitions, true)
			req.Version, req.GroupID, t.TopicID, p.Partition = 0, k.Group, k.Topic, k.Partition
			p.StateEpoch, p.StartOffset = op.StateEpoch, op.StartOffset
		case *kmsg.ReadShareGroupStateRequest:
			t := last(&req.Topics, newTopic)
			p := last(&t.Partitions, true)
			req.Version, req.GroupID, t.TopicID, p.Partition = 0, k.Group, k.Topic, k.Partition
			p.LeaderEpoch = op.LeaderEpoch
		case *kmsg.WriteShareGroupStateRequest:
			t := last(&req.Topics, newTopic)
			p := last(&t.Partitions, true)
			req.Version, req.GroupID, t.TopicID, p.Partition = 1, k.Group, k.Topic, k.Partition
			p.StateEpoch, p.LeaderEpoch, p.StartOffset, p.DeliveryCompleteCount = op.StateEpoch, op.LeaderEpoch, op.StartOffset, op.DeliveryComplete
			toWire(&p.StateBatches, op.Batches)
		case *kmsg.DeleteShareGroupStateRequest:
			t := last(&req.Topics, newTopic)
			p := last(&t.Partitions, true)
			req.Version, req.GroupID, t.TopicID, p.Partition = 0, k.Group, k.Topic, k.Partition
		case *kmsg.ReadShareGroupStateSummaryRequest:
			t := last(&req.Topics, newTopic)
			p := last(&t.Partitions, true)
			req.Version, req.GroupID, t.TopicID, p.Partition = 1, k.Group, k.Topic, k.Partition
		}
	}
	return req
}

// Response returns the response to a request, from the results of its operations. As in Kafka, it names each topic
// and each partition once. A repeated partition has the result of its last operation.
func Response(req kmsg.Request, ops []Op, results []Result) kmsg.Response {
	var listed []int
	topicAt, keyAt := map[[16]byte]int{}, map[Key]int{}
	for i, op := range ops {
		if _, seen := topicAt[op.Key.Topic]; !seen {
			topicAt[op.Key.Topic] = i
		}
		if at, seen := keyAt[op.Key]; seen {
			listed[at] = i
		} else {
			keyAt[op.Key], listed = len(listed), append(listed, i)
		}
	}
	slices.SortStableFunc(listed, func(a, b int) int { return topicAt[ops[a].Key.Topic] - topicAt[ops[b].Key.Topic] })
	return response(req, xslices.Map(listed, func(i int) Op { return ops[i] }), xslices.Map(listed, func(i int) Result { return results[i] }))
}

// response returns the response with a result for each operation.
func response(req kmsg.Request, ops []Op, results []Result) kmsg.Response {
	resp := req.ResponseKind()
	for i, r := range results {
		k, newTopic := ops[i].Key, i == 0 || ops[i].Key.Topic != ops[i-1].Key.Topic
		switch resp := resp.(type) {
		case *kmsg.InitializeShareGroupStateResponse:
			t := last(&resp.Topics, newTopic)
			p := last(&t.Partitions, true)
			t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage = k.Topic, k.Partition, r.Code, r.NullableMessage()
		case *kmsg.ReadShareGroupStateResponse:
			t := last(&resp.Topics, newTopic)
			p := last(&t.Partitions, true)
			t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage = k.Topic, k.Partition, r.Code, r.NullableMessage()
			p.StateEpoch, p.StartOffset = r.StateEpoch, r.StartOffset
			toWire(&p.StateBatches, r.Batches)
		case *kmsg.WriteShareGroupStateResponse:
			t := last(&resp.Topics, newTopic)
			p := last(&t.Partitions, true)
			t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage = k.Topic, k.Partition, r.Code, r.NullableMessage()
		case *kmsg.DeleteShareGroupStateResponse:
			t := last(&resp.Topics, newTopic)
			p := last(&t.Partitions, true)
			t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage = k.Topic, k.Partition, r.Code, r.NullableMessage()
		case *kmsg.ReadShareGroupStateSummaryResponse:
			t := last(&resp.Topics, newTopic)
			p := last(&t.Partitions, true)
			t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage = k.Topic, k.Partition, r.Code, r.NullableMessage()
			p.StateEpoch, p.LeaderEpoch, p.StartOffset, p.DeliveryCompleteCount = r.StateEpoch, r.LeaderEpoch, r.StartOffset, r.DeliveryComplete
			if r.Code != 0 {
				p.DeliveryCompleteCount = Unset
			}
		}
	}
	return resp
}

// Refusal returns the response with one error for all partitions of a request.
func Refusal(req kmsg.Request, code int16) kmsg.Response {
	ops := Ops(req)
	return response(req, ops, slices.Repeat([]Result{Failed(code)}, len(ops)))
}

// resultsOf returns the results in a response, which may be nil.
func resultsOf(group string, resp kmsg.Response) map[Key]Result {
	results := map[Key]Result{}
	add := func(topic [16]byte, partition int32, code int16, message *string, s State) {
		r := Result{Code: code, State: s}
		if message != nil {
			r.Message = *message
		}
		results[Key{group, topic, partition}] = r
	}
	switch resp := resp.(type) {
	case *kmsg.InitializeShareGroupStateResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, State{})
			}
		}
	case *kmsg.ReadShareGroupStateResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, State{StateEpoch: p.StateEpoch, StartOffset: p.StartOffset, Batches: fromWire(p.StateBatches)})
			}
		}
	case *kmsg.WriteShareGroupStateResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, State{})
			}
		}
	case *kmsg.DeleteShareGroupStateResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, State{})
			}
		}
	case *kmsg.ReadShareGroupStateSummaryResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, State{StateEpoch: p.StateEpoch, LeaderEpoch: p.LeaderEpoch, StartOffset: p.StartOffset, DeliveryComplete: p.DeliveryCompleteCount})
			}
		}
	}
	return results
}

// last returns the last element of a list. With add it appends one first.
func last[T any](list *[]T, add bool) *T {
	if add {
		*list = append(*list, *new(T))
	}
	return &(*list)[len(*list)-1]
}

type (
	writtenBatch = kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch
	readBatch    = kmsg.ReadShareGroupStateResponseTopicPartitionStateBatch
)

func fromWire[T writtenBatch | readBatch](list []T) (batches []Batch) {
	for _, x := range list {
		b := readBatch(x)
		batches = append(batches, Batch{b.FirstOffset, b.LastOffset, Status(b.DeliveryState), b.DeliveryCount})
	}
	return batches
}

func toWire[T writtenBatch | readBatch](list *[]T, batches []Batch) {
	for _, b := range batches {
		*list = append(*list, T(readBatch{FirstOffset: b.First, LastOffset: b.Last, DeliveryState: int8(b.Status), DeliveryCount: b.Deliveries}))
	}
}
