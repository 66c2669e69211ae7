package run

import (
	"slices"

	"trial/checks/history"
	"trial/checks/liveness"
)

// openOperations are the operations without a result, in the order of their invocations.
type openOperations struct {
	list []openOperation
	// at has 1 + the index in list of each open operation. Its index is the operation, a dense integer.
	at    []int32
	open  []liveness.Op // result of ops
	ended int           // entries of list whose operation has ended; their ID is 0
}

type openOperation struct {
	liveness.Op
	topic     history.TopicID
	partition int32
	healed    bool // a send that began after the fault phase
}

// begin adds an operation.
func (o *openOperations) begin(e *history.Event, what string, healed bool) {
	if len(o.list) == cap(o.list) {
		o.list = slices.Grow(o.list, len(o.list)) // append grows large slices by only a quarter
	}
	o.list = append(o.list, openOperation{
		Op:    liveness.Op{ID: e.Op, Client: e.Client, What: what, Invoked: e.At},
		topic: e.Topic, partition: e.Partition, healed: healed,
	})
	for int64(len(o.at)) <= e.Op {
		o.at = append(o.at, 0)
	}
	o.at[e.Op] = int32(len(o.list))
}

// end removes an operation. It returns false if the operation was not open.
func (o *openOperations) end(id int64) (openOperation, bool) {
	if id >= int64(len(o.at)) || o.at[id] == 0 {
		return openOperation{}, false
	}
	i := o.at[id] - 1
	ended := o.list[i]
	o.at[id], o.list[i].ID = 0, 0
	if o.ended++; o.ended > 16 && 2*o.ended > len(o.list) { // rarely, because it moves all others
		o.compact()
	}
	return ended, true
}

// dropClient removes the operations of a client.
func (o *openOperations) dropClient(client int32) {
	for i := range o.list {
		if x := &o.list[i]; x.Client == client && x.ID != 0 {
			o.at[x.ID], x.ID = 0, 0
		}
	}
	o.compact()
}

func (o *openOperations) compact() {
	o.list, o.ended = slices.DeleteFunc(o.list, func(x openOperation) bool { return x.ID == 0 }), 0
	for i := range o.list {
		o.at[o.list[i].ID] = int32(i) + 1
	}
}

// ops returns the open operations for the checker. The result is valid until the next call.
func (o *openOperations) ops() []liveness.Op {
	o.open = o.open[:0]
	for i := range o.list {
		if o.list[i].ID != 0 {
			o.open = append(o.open, o.list[i].Op)
		}
	}
	return o.open
}
