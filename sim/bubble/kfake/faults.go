package kfake

import (
	"context"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Fault answers matching requests with an error. All fields that are set must match. If a request has several
// partitions, groups or other entities, only those that match get the error, and the broker handles the rest. After a
// control function has answered a request, faults do not see it.
//
// The failed parts never reach the broker. REQUEST_TIMED_OUT and NOT_ENOUGH_REPLICAS_AFTER_APPEND are exceptions: the
// broker does the work, and the client gets the error nevertheless.
type Fault struct {
	Keys  []kmsg.Key // nil: all requests
	Nodes []int32    // nil: all brokers

	Topic      string
	TopicID    [16]byte
	Partitions []int32
	Group      string
	TxnID      string
	Resource   string // name of a config resource
	TopLevel   bool   // the error is that of the response, not of an entity

	Err   *kerr.Error // nil: UNKNOWN_SERVER_ERROR
	Count int         // number of requests; 0 means one, a negative number all until Remove

	// When selects requests by their content. It must not block.
	When func(kmsg.Request) bool
	// Observe only counts matching requests, without failing them.
	Observe bool
}

// FaultHandle refers to the faults of one call of Cluster.Fault.
type FaultHandle struct {
	s   *faults
	all []*fault
}

type fault struct {
	Fault
	hits, left int
}

// faults are the faults of a cluster.
type faults struct {
	mu      sync.Mutex
	all     []*fault
	changed chan struct{} // closed at the next hit
	names   map[[16]byte]string
}

// Fault adds faults.
func (c *Cluster) Fault(list ...Fault) *FaultHandle {
	s := &c.faults
	h := &FaultHandle{s: s}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.changed == nil {
		s.changed = make(chan struct{})
	}
	for _, f := range list {
		x := &fault{Fault: f, left: f.Count}
		if x.Err == nil {
			x.Err = kerr.UnknownServerError
		}
		if x.left == 0 {
			x.left = 1
		}
		h.all = append(h.all, x)
	}
	s.all = append(slices.Clip(s.all), h.all...)
	return h
}

// Hits returns the number of requests that the faults have matched.
func (h *FaultHandle) Hits() (n int) {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	for _, f := range h.all {
		n += f.hits
	}
	return n
}

// Wait waits until the faults have matched n requests.
func (h *FaultHandle) Wait(ctx context.Context, n int) error {
	for {
		h.s.mu.Lock()
		changed := h.s.changed
		h.s.mu.Unlock()
		if h.Hits() >= n {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Remove removes the faults.
func (h *FaultHandle) Remove() {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	for _, f := range h.all {
		f.left = 0
	}
}

// of returns the faults that can match a request.
func (s *faults) of(node int32, req kmsg.Request) (some []*fault) {
	s.mu.Lock()
	all := slices.DeleteFunc(slices.Clone(s.all), func(f *fault) bool { return f.left == 0 })
	s.all = all
	s.mu.Unlock()
	for _, f := range all {
		if (len(f.Nodes) == 0 || slices.Contains(f.Nodes, node)) && (len(f.Keys) == 0 || slices.Contains(f.Keys, kmsg.Key(req.Key()))) && (f.When == nil || f.When(req)) {
			some = append(some, f)
		}
	}
	return some
}

// hit counts a request. It returns false if the fault has ended.
func (s *faults) hit(f *fault) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.left == 0 {
		return false
	}
	if f.left > 0 {
		f.left--
	}
	f.hits++
	close(s.changed)
	s.changed = make(chan struct{})
	return true
}

// entity is a part of a request that can have an error of its own.
type entity struct {
	topic      string
	id         [16]byte
	partition  int32 // -1 if it is not a partition
	group, txn string
	resource   string
	ofTxns     bool // FindCoordinator asks for coordinators of transactions
}

// same reports whether two parts of messages are about the same entity. One of them may lack the id of a topic.
func (e entity) same(o entity) bool {
	if e.topic != "" && e.topic == o.topic {
		e.id = o.id
	}
	return e == o
}

func (f *fault) matches(e entity) bool {
	return (f.Topic == "" || f.Topic == e.topic) && (f.TopicID == [16]byte{} || f.TopicID == e.id) &&
		(len(f.Partitions) == 0 || slices.Contains(f.Partitions, e.partition)) &&
		(f.Group == "" || f.Group == e.group) && (f.TxnID == "" || f.TxnID == e.txn) && (f.Resource == "" || f.Resource == e.resource)
}

// identify completes the name or the id of a topic.
func (c *Cluster) identify(e entity) entity {
	s := &c.faults
	if (e.topic == "") == (e.id == [16]byte{}) {
		return e
	}
	for range 2 {
		s.mu.Lock()
		names := s.names
		s.mu.Unlock()
		for id, name := range names {
			if id == e.id || name == e.topic {
				e.id, e.topic = id, name
				return e
			}
		}
		ctx, cancel := c.limit()
		m, err := c.admin.Metadata(ctx)
		cancel()
		if err != nil {
			return e
		}
		names = map[[16]byte]string{}
		for _, t := range m.Topics {
			names[t.ID] = t.Topic
		}
		s.mu.Lock()
		s.names = names
		s.mu.Unlock()
	}
	return e
}
