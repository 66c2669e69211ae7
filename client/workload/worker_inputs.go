package workload

import (
	"slices"

	"trial/client"
	"trial/internal/data/xslices"
)

// inputs are the records that a worker has read since its last commit. After a long outage they are many
// thousands, so nothing searches them for one record.
type inputs struct {
	list   []input
	queues []inputQueue
}

// inputQueue has the inputs of one partition and session, from the first one that is not completely processed.
type inputQueue struct {
	client.TopicPartition
	session int32
	waiting []input
	left    int // number of inputs that have left the queue
	// done has the processed offsets, each with the number of inputs that were read by then. An offset that is read
	// again later must be processed again.
	done map[int64]int
}

func (in input) belongsTo(q *inputQueue) bool {
	return q.session == in.session && q.TopicPartition == in.TopicPartition
}

func (s *inputs) add(in input) {
	s.list = append(s.list, in)
	q := xslices.FindOrAdd(&s.queues, inputQueue{TopicPartition: in.TopicPartition, session: in.session}, in.belongsTo)
	q.waiting = append(q.waiting, in)
}

func (s *inputs) clear() { s.list, s.queues = s.list[:0], s.queues[:0] }

// drop removes the inputs of partitions.
func (s *inputs) drop(parts []client.TopicPartition) {
	s.list = slices.DeleteFunc(s.list, func(in input) bool { return slices.Contains(parts, in.TopicPartition) })
	s.queues = slices.DeleteFunc(s.queues, func(q inputQueue) bool { return slices.Contains(parts, q.TopicPartition) })
}

// finish notes that an input is processed. It returns the processed inputs that no longer wait for an earlier one.
func (s *inputs) finish(in input) []input {
	q := xslices.Find(s.queues, in.belongsTo)
	if q == nil {
		return nil
	}
	if q.done == nil {
		q.done = map[int64]int{}
	}
	q.done[in.offset] = q.left + len(q.waiting)
	n := 0
	for n < len(q.waiting) && q.done[q.waiting[n].offset] > q.left+n {
		n++
	}
	finished := q.waiting[:n]
	q.waiting, q.left = q.waiting[n:], q.left+n
	if len(q.waiting) == 0 {
		clear(q.done)
	}
	return finished
}
