// Package pending tracks the records that a consumer has read and not yet committed, whose processing may end in any order.
//
// Not here: reading, processing and committing them (package client/workload).
package pending

import (
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/internal/data/xslices"
)

// Input is a record that was read.
type Input struct {
	client.TopicPartition
	TopicID client.TopicID
	Session int32
	Offset  int64
	Record  history.RecordID
}

// Inputs are the records that a worker has read since its last commit. After a long outage they are many
// thousands, so nothing searches them for one record.
type Inputs struct {
	list   []Input
	queues []queue
}

// queue has the inputs of one partition and session, from the first one that is not completely processed.
type queue struct {
	client.TopicPartition
	session int32
	waiting []Input
	left    int // number of inputs that have left the queue
	// done has the processed offsets, each with the number of inputs that were read by then. An offset that is read
	// again later must be processed again.
	done map[int64]int
}

func (in Input) belongsTo(q *queue) bool {
	return q.session == in.Session && q.TopicPartition == in.TopicPartition
}

// Add notes that an input was read.
func (s *Inputs) Add(in Input) {
	s.list = append(s.list, in)
	q := xslices.FindOrAdd(&s.queues, queue{TopicPartition: in.TopicPartition, session: in.Session}, in.belongsTo)
	q.waiting = append(q.waiting, in)
}

// All returns a copy of the inputs, in the order in which they were read.
func (s *Inputs) All() []Input { return slices.Clone(s.list) }

// Clear removes all inputs.
func (s *Inputs) Clear() { s.list, s.queues = s.list[:0], s.queues[:0] }

// Drop removes the inputs of partitions.
func (s *Inputs) Drop(parts []client.TopicPartition) {
	s.list = slices.DeleteFunc(s.list, func(in Input) bool { return slices.Contains(parts, in.TopicPartition) })
	s.queues = slices.DeleteFunc(s.queues, func(q queue) bool { return slices.Contains(parts, q.TopicPartition) })
}

// Finish notes that an input is processed. It returns the processed inputs that no longer wait for an earlier one.
func (s *Inputs) Finish(in Input) []Input {
	q := xslices.Find(s.queues, in.belongsTo)
	if q == nil {
		return nil
	}
	if q.done == nil {
		q.done = map[int64]int{}
	}
	q.done[in.Offset] = q.left + len(q.waiting)
	n := 0
	for n < len(q.waiting) && q.done[q.waiting[n].Offset] > q.left+n {
		n++
	}
	finished := q.waiting[:n]
	q.waiting, q.left = q.waiting[n:], q.left+n
	if len(q.waiting) == 0 {
		clear(q.done)
	}
	return finished
}
