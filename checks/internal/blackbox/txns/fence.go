package txns

import (
	"trial/checks"
	"trial/checks/history"
)

// producer is the identity of a producer instance at the brokers.
type producer struct {
	id    int64
	epoch int32
	key   uint64 // hash of its transactional id; 0: no TxnReady so far
}

// identity is the state of one transactional id.
type identity struct {
	newest   producer
	instance uint32
	ready    int64 // event
	started  int64 // event at which its process started
}

// onReady checks P4: a producer id with an epoch belongs to one producer instance, and a newer instance
// of a transactional id has a newer producer id or epoch.
func (c *checker) onReady(e *history.Event) {
	in := e.Record.Instance()
	for uint32(len(c.producers)) <= in {
		c.producers = append(c.producers, producer{})
	}
	p := producer{e.Offset, e.Generation, max(e.Key, 1)}
	c.producers[in], c.readyAt[in] = p, e.Seq
	i, known := c.idOf[p.key]
	if !known {
		i = int32(len(c.ids))
		c.idOf[p.key] = i
		c.ids = append(c.ids, identity{newest: p, instance: in, ready: e.Seq})
	}
	if c.coordinated <= e.Seq {
		return
	}
	c.r.p4.Evaluated++
	if other, found := c.taken[producer{id: p.id, epoch: p.epoch}]; found && other != int32(in)+1 {
		c.r.p4.FailWith(e.Seq, e.At, nil, []checks.Evidence{c.event(e.Seq)},
			"producer id %d with producer epoch %d was assigned to producer instance %d, but it belongs to instance %d", p.id, p.epoch, in, other-1)
	}
	c.taken[producer{id: p.id, epoch: p.epoch}] = int32(in) + 1
	// Responses may arrive in another order than they were sent. The epoch shows which one is newer.
	// The epochs of a described engine may start again, so there the latest response counts.
	if id := &c.ids[i]; id.newest.id != p.id || id.newest.epoch < p.epoch || c.a.Described {
		*id = identity{newest: p, instance: in, ready: e.Seq, started: c.started[e.Client]}
	}
}

// fencer returns the producer that has fenced an instance until now: instance + 1, or 0.
func (c *checker) fencer(instance uint32) int32 {
	if instance >= uint32(len(c.producers)) || c.producers[instance].key == 0 {
		return 0
	}
	p := &c.producers[instance]
	id := &c.ids[c.idOf[p.key]]
	later := c.a.Described && id.started > c.readyAt[instance] // whatever ids and epochs the engine has given them
	if id.instance != instance && (later || id.newest.id == p.id && id.newest.epoch > p.epoch) {
		return int32(id.instance) + 1
	}
	return 0
}

// checkFenced checks T5 on a successful operation: no newer producer had fenced the sender before the
// operation was invoked.
func (c *checker) checkFenced(fencer int32, invoked int64, e *history.Event, code, format string, args ...any) {
	if c.coordinated <= e.Seq {
		return
	}
	c.r.t5.Evaluated++
	if fencer == 0 {
		return
	}
	by := &c.producers[fencer-1]
	c.r.t5.As(code).FailWith(e.Seq, e.At, nil, []checks.Evidence{c.event(c.ids[c.idOf[by.key]].ready), c.event(invoked), c.event(e.Seq)},
		format+", but producer instance %d had fenced the producer before the request (producer id %d, producer epoch %d)", append(args, fencer-1, by.id, by.epoch)...)
}
