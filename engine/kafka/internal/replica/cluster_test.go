package replica

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
	"trial/sim"
	"trial/sim/testhost"
)

var testTP = view.TP{Topic: "t", ID: view.TopicID{1}, Partition: 0}

// cluster is one partition on some nodes, with a controller that the test
// simulates.
type cluster struct {
	t        testing.TB
	w        *testhost.World
	nodes    []*node
	reg      Registration
	settings Settings

	alters   []AlterRequest
	altering func(n *node, r AlterRequest) (AlterResult, bool) // nil: the normal controller, see alter
	cut      map[[2]int32]bool
	latency  func() clock.Duration
	solo     int32 // if set, only this node gets registrations: the test plays the others

	consumed     map[int64]FetchResult // by offset, see consume
	consumedFrom *Partition
	racks        map[int32]string
	corrupt      int // number of next fetch responses with records that will be corrupted
}

type node struct {
	c          *cluster
	id         int32
	h          engine.Host
	facts      []engine.Fact
	sink       func(engine.Fact) // gets the facts, too; may be nil
	log        *plog.Log
	p          *Partition
	f          *Fetcher
	up         bool
	fenced     bool
	noMetadata bool // gets no metadata
	epoch      int64

	checkpoint int64  // the highest high watermark that a crash could restore; 0 none
	lowering   func() // ends a LowerCheckpoint
	recovery   int64  // recovery point after a restart

	stored  int64  // log start offset after a restart
	storing func() // ends a StoreStart while slow is set
	slow    bool
}

func newCluster(t testing.TB, seed uint64, numNodes int) *cluster {
	return newClusterOn(t, simdisk.Climate{}, seed, numNodes)
}

func newClusterOn(t testing.TB, disks simdisk.Climate, seed uint64, numNodes int) *cluster {
	c := &cluster{
		t: t, cut: map[[2]int32]bool{},
		settings: Settings{MinISR: 2, MaxMessageBytes: 1 << 20, LagTimeMax: 30 * clock.Second},
		latency:  func() clock.Duration { return 100 * clock.Microsecond },
	}
	c.reg = Registration{Leader: -1, LeaderEpoch: 0, PartitionEpoch: 0}
	opt := sim.Options{Seed: seed, Disk: disks}
	for id := int32(1); id <= int32(numNodes); id++ {
		c.nodes = append(c.nodes, &node{c: c, id: id})
		opt.Nodes = append(opt.Nodes, sim.NodeSpec{ID: engine.NodeID(id), Volumes: 1})
		c.reg.Replicas = append(c.reg.Replicas, id)
		c.reg.ISR = append(c.reg.ISR, id)
	}
	c.w = testhost.New(t, opt)
	c.w.OnFact = func(id engine.NodeID, f engine.Fact) {
		n := c.node(int32(id))
		if n.facts = append(n.facts, f); n.sink != nil {
			n.sink(f)
		}
	}
	for _, n := range c.nodes {
		n.start()
	}
	c.w.Until("all logs open", clock.Minute, func() bool {
		for _, n := range c.nodes {
			if n.p == nil {
				return false
			}
		}
		return true
	})
	return c
}

func (c *cluster) node(id int32) *node { return c.nodes[id-1] }

func (n *node) Host() engine.Host         { return n.h }
func (n *node) Settings(view.TP) Settings { return n.c.settings }
func (n *node) BrokerEpoch() int64        { return n.epoch }
func (n *node) Rack(id int32) string      { return n.c.racks[id] }
func (n *node) Throttled(view.TP) bool    { return false }
func (n *node) Replicated(view.TP, int)   {}
func (n *node) Eligible(_ view.TP, id int32) (int64, bool) {
	b := n.c.node(id)
	return b.epoch, b.up && !b.fenced
}

// Damaged makes the replica fetch the log again.
func (n *node) Damaged(_ view.TP, offset int64, _ error) { n.p.Refetch(offset) }

// LowerCheckpoint ends when the test calls lowering.
func (n *node) LowerCheckpoint(_ view.TP, hw int64, done func()) bool {
	if n.checkpoint <= hw {
		return false
	}
	n.lowering = func() { n.checkpoint, n.lowering = hw, nil; done() }
	return true
}

// StoreStart ends after a while, or with slow when the test calls storing.
func (n *node) StoreStart(_ view.TP, done func()) {
	log := n.log
	end := func() {
		log.WhenStartSaved(func() {
			if log == n.log {
				n.stored, n.storing = log.SavedStart(), nil
				done()
			}
		})
	}
	if n.storing = end; !n.slow {
		n.later(clock.Millisecond, end)
	}
}

func (n *node) StoredStart(view.TP) int64 { return max(n.stored, n.log.StartOnDisk()) }

func (n *node) start() {
	n.up = true
	n.h = n.c.w.Boot(engine.NodeID(n.id))
	n.epoch += 10
	log := plog.New(n.h, 0, "t-0", plog.Config{SegmentBytes: 2000, Warm: true})
	n.log = log
	log.Open(plog.Known{Start: n.stored, Recovery: n.recovery}, func(err error) {
		if err != nil {
			n.c.t.Fatalf("node %d: open: %v", n.id, err)
		}
		n.p = New(n, testTP, n.id, log)
		n.p.Opened(false, -1)
		n.c.applyMetadata(n)
	})
}

// incarnation is the incarnation of the node; 0 while it is down.
func (n *node) incarnation() engine.Incarnation {
	if id := engine.NodeID(n.id); n.c.w.Running(id) {
		return n.c.w.Incarnation(id)
	}
	return 0
}

// later calls do after d, unless the node is killed before.
func (n *node) later(d clock.Duration, do func()) {
	n.h.SetTimer(&engine.Timer{Fire: do}, n.h.Now().Add(d))
}

func (n *node) kill() {
	n.up = false
	n.c.w.Kill(engine.NodeID(n.id))
	n.p, n.f, n.log = nil, nil, nil
}

// applyMetadata applies the current registration on a node, as its metadata image would.
func (c *cluster) applyMetadata(n *node) {
	if !n.up || n.p == nil || c.reg.Leader == -1 && c.reg.PartitionEpoch == 0 || n.noMetadata || c.solo != 0 && c.solo != n.id {
		return
	}
	was := n.p.LeaderEpoch()
	n.p.Apply(c.reg)
	if c.reg.Leader == n.id || c.reg.Leader < 0 {
		if n.f != nil {
			n.f.Close()
			n.f = nil
		}
		return
	}
	if n.f == nil || n.f.leader != c.reg.Leader {
		if n.f != nil {
			n.f.Close()
		}
		cfg := DefaultFetcherConfig()
		n.f = NewFetcher(n, n.id, c.reg.Leader, &link{c: c, from: n, to: c.reg.Leader, life: n.incarnation()}, cfg)
		n.f.Add(n.p)
	} else if c.reg.LeaderEpoch != was {
		n.f.Add(n.p)
	}
}

// applyMetadataEverywhere applies the registration on all nodes, each after the latency.
func (c *cluster) applyMetadataEverywhere() {
	for _, n := range c.nodes {
		n.later(c.latency(), func() { c.applyMetadata(n) })
	}
}

func (c *cluster) elect(leader int32) {
	c.reg.Leader = leader
	c.reg.LeaderEpoch++
	c.reg.PartitionEpoch++
	c.applyMetadataEverywhere()
}

// probed checks that a probe was reached.
func (c *cluster) probed(name string) {
	c.t.Helper()
	if c.w.Probe(name) == 0 {
		c.t.Errorf("probe %q was not reached", name)
	}
}

func (c *cluster) leader() *node { return c.node(c.reg.Leader) }

// AlterPartition sends a request to the controller of the test and returns the
// result.
func (n *node) AlterPartition(r AlterRequest, done func(AlterResult)) {
	c := n.c
	c.alters = append(c.alters, r)
	life := n.incarnation()
	c.w.After(c.latency(), func() {
		res, answer := AlterResult{}, true
		if c.altering != nil {
			res, answer = c.altering(n, r)
		} else {
			res = c.alter(n, r)
		}
		if !answer {
			res = AlterResult{Err: errors.New("no answer")}
		}
		c.w.After(c.latency(), func() {
			if n.incarnation() == life {
				done(res)
			}
		})
	})
}

func (c *cluster) alter(n *node, r AlterRequest) AlterResult {
	switch {
	case r.LeaderEpoch != c.reg.LeaderEpoch:
		return AlterResult{Code: codeFencedEpoch}
	case r.PartitionEpoch != c.reg.PartitionEpoch || c.reg.Leader != n.id:
		return AlterResult{Code: codeInvalidUpdateVersion}
	}
	var isr []int32
	for _, m := range r.ISR {
		b := c.node(m.Broker)
		if m.Broker != n.id && (!b.up || b.fenced || m.Epoch != -1 && m.Epoch != b.epoch) {
			return AlterResult{Code: codeIneligibleReplica}
		}
		isr = append(isr, m.Broker)
	}
	c.reg.ISR = isr
	c.reg.PartitionEpoch++
	c.applyMetadataEverywhere()
	return AlterResult{
		Leader: c.reg.Leader, LeaderEpoch: c.reg.LeaderEpoch, PartitionEpoch: c.reg.PartitionEpoch,
		ISR: slices.Clone(isr),
	}
}

// link carries a follower's requests to its leader.
type link struct {
	c    *cluster
	from *node
	to   int32
	life engine.Incarnation
}

var errLink = errors.New("link is cut")

func (l *link) broken() bool { return l.c.cut[[2]int32{l.from.id, l.to}] }

// back runs do at the follower, if its incarnation has not ended.
func (l *link) back(do func()) {
	l.c.w.After(l.c.latency(), func() {
		if l.from.incarnation() == l.life {
			do()
		}
	})
}

func (l *link) Fetch(req *kmsg.FetchRequest, done func(*kmsg.FetchResponse, func(), error)) {
	fail := func() {
		l.c.w.After(clock.Second, func() { l.back(func() { done(nil, nil, errLink) }) })
	}
	to := l.c.node(l.to)
	l.c.w.After(l.c.latency(), func() {
		if l.from.incarnation() != l.life {
			return
		}
		if l.broken() || !to.up || to.p == nil {
			fail()
			return
		}
		s := &served{l: l, to: to, toLife: to.incarnation(), done: done, fail: fail}
		rp := req.Topics[0].Partitions[0]
		s.args = FetchArgs{
			Offset: rp.FetchOffset, MaxBytes: int(rp.PartitionMaxBytes), MinOne: true,
			CurrentEpoch: rp.CurrentLeaderEpoch, LastFetchedEpoch: rp.LastFetchedEpoch,
			Follower: req.ReplicaState.ID, FollowerEpoch: req.ReplicaState.Epoch, FollowerLogStart: rp.LogStartOffset,
		}
		s.p = to.p
		s.watch.Wake = func(*Watcher) { s.try(false) }
		s.timer.Fire = func() { s.try(true) }
		s.try(false)
		if !s.over {
			to.h.SetTimer(&s.timer, to.h.Now().Add(clock.Ms(int64(req.MaxWaitMillis))))
			l.c.w.After(40*clock.Second, func() { // the socket timeout, when the leader has crashed
				if !s.over && s.to.incarnation() != s.toLife {
					s.over = true
					l.back(func() { done(nil, nil, errLink) })
				}
			})
		}
	})
}

// served is one fetch at the leader that waits for records.
type served struct {
	l      *link
	to     *node
	toLife engine.Incarnation
	p      *Partition
	args   FetchArgs
	watch  Watcher
	timer  engine.Timer
	over   bool
	start  int64 // log start offset at the first read
	done   func(*kmsg.FetchResponse, func(), error)
	fail   func()
}

func (s *served) try(last bool) {
	if s.over {
		return
	}
	r := s.p.Fetch(s.args)
	if !s.args.ReadOnly {
		s.args.ReadOnly, s.start = true, r.LogStart
	}
	if r.Code == 0 && r.Diverging == nil && r.Bytes == 0 && r.LogStart == s.start && !last {
		s.p.Watch(&s.watch)
		return
	}
	s.over = true
	s.p.Unwatch(&s.watch)
	s.to.h.StopTimer(&s.timer)
	rp := kmsg.NewFetchResponseTopicPartition()
	rp.Partition, rp.ErrorCode, rp.HighWatermark, rp.LogStartOffset = 0, r.Code, r.HW, r.LogStart
	if r.Diverging != nil {
		rp.DivergingEpoch.Epoch, rp.DivergingEpoch.EndOffset = r.Diverging.Epoch, r.Diverging.End
	}
	if r.Bytes == 0 {
		s.answer(rp)
		return
	}
	buf := make([]byte, r.Bytes)
	s.p.Log().Read(r.Slice, buf, func(n int, err error) {
		if err != nil {
			s.fail()
			return
		}
		rp.RecordBatches = buf[:n]
		if s.l.c.corrupt > 0 {
			s.l.c.corrupt--
			buf[n-1] ^= 0x40
		}
		s.answer(rp)
	})
}

func (s *served) answer(rp kmsg.FetchResponseTopicPartition) {
	if s.l.broken() {
		s.fail()
		return
	}
	resp := &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{
		Topic: testTP.Topic, TopicID: testTP.ID, Partitions: []kmsg.FetchResponseTopicPartition{rp},
	}}}
	s.l.back(func() {
		s.done(resp, func() {
			for i := range rp.RecordBatches { // the records must not be read any more
				rp.RecordBatches[i] = 0xDB
			}
		}, nil)
	})
}

func (l *link) ListOffsets(req *kmsg.ListOffsetsRequest, done func(*kmsg.ListOffsetsResponse, error)) {
	to := l.c.node(l.to)
	l.c.w.After(l.c.latency(), func() {
		if l.broken() || !to.up || to.p == nil {
			l.c.w.After(clock.Second, func() { l.back(func() { done(nil, errLink) }) })
			return
		}
		rp := req.Topics[0].Partitions[0]
		to.p.ListOffsets(rp.Timestamp, rp.CurrentLeaderEpoch, false, true, func(code int16, offset, ts int64, epoch int32) {
			resp := &kmsg.ListOffsetsResponse{Topics: []kmsg.ListOffsetsResponseTopic{{
				Topic:      testTP.Topic,
				Partitions: []kmsg.ListOffsetsResponseTopicPartition{{ErrorCode: code, Offset: offset, Timestamp: ts, LeaderEpoch: epoch}},
			}}}
			l.back(func() { done(resp, nil) })
		})
	})
}

// batch builds one batch of numRecords records.
func (c *cluster) batch(value string, numRecords int) []byte {
	var b record.Builder
	b.Reset(nil)
	for i := range numRecords {
		b.Add(1_700_000_000_000+c.w.Now().Ms(), nil, fmt.Appendf(nil, "%s.%d", value, i))
	}
	return b.Batch()
}

// idem builds a batch of one record of an idempotent producer.
func (c *cluster) idem(value string, pid int64, seq int32) []byte {
	var b record.Builder
	b.Reset(nil)
	b.SetProducer(pid, 0, seq)
	b.Add(1_700_000_000_000, nil, []byte(value))
	return b.Batch()
}

// sent is a produce request of the tests.
type sent struct {
	ProduceWaiter
	answered int
	written  int
	crc      uint32
	at       clock.Instant
}

func (n *node) produce(data []byte, acks int16) *sent {
	s := &sent{crc: record.Batch(data).CRC()}
	s.Done = func(*ProduceWaiter) { s.answered++; s.at = n.c.w.Now() }
	s.Written = func() { s.written++ }
	n.p.Produce(&s.ProduceWaiter, data, acks)
	return s
}

func (s *sent) want(t testing.TB, code int16, base int64) {
	t.Helper()
	if s.answered != 1 {
		t.Fatalf("answered %d times, want once", s.answered)
	}
	if s.Code != code || s.Base != base {
		t.Fatalf("answer: code %d base %d, want code %d base %d", s.Code, s.Base, code, base)
	}
}

func (s *sent) wantOpen(t testing.TB) {
	t.Helper()
	if s.answered != 0 {
		t.Fatalf("answered with code %d, want it to wait", s.Code)
	}
}

// facts returns the facts of one type that a node has emitted.
func facts[F engine.Fact](n *node) []F {
	var out []F
	for _, f := range n.facts {
		if f, ok := f.(F); ok {
			out = append(out, f)
		}
	}
	return out
}
