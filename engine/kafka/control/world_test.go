package control

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
	"trial/sim"
	"trial/sim/testhost"
)

// testNode is a program with only the metadata part of a node and, optionally, the registration
// and heartbeats of a broker.
type testNode struct {
	w    *testWorld
	h    engine.Host
	cfg  Config
	node *Node
	ch   *Channel

	broker testBroker
}

func (p *testNode) Boot(h engine.Host) {
	p.h = h
	log := plog.New(h, 0, "__cluster_metadata-0", plog.Config{MaxMessageBytes: 8 << 20, Warm: true, SegmentBytes: p.w.segmentBytes})
	p.node = New(h, p.cfg, log)
	p.ch = p.node.Channel("test")
	h.Listen(1)
	p.node.OnImage(func(_, im *image.Image, _ image.Delta) { p.w.checkImage(im) })
	p.node.Start()
	if p.w.brokers {
		p.broker.start(p)
	}
}

func (p *testNode) Accept(c engine.ConnID, _ engine.ListenerID, _ string) engine.ConnHandler {
	return &testConn{p: p}
}

func (p *testNode) Stop() { p.node.Stop(func() { p.h.Exit(nil) }) }

type testConn struct{ p *testNode }

func (t *testConn) Opened(engine.ConnID)        {}
func (t *testConn) Closed(engine.ConnID, error) {}
func (t *testConn) Frame(c engine.ConnID, b *engine.Buf) {
	defer t.p.h.Release(b)
	hdr, body, err := wire.ParseRequest(b.B)
	if err != nil {
		t.p.h.Close(c)
		return
	}
	req, err := wire.DecodeRequest(hdr, body)
	if err != nil {
		t.p.h.Close(c)
		return
	}
	if v, ok := req.(*kmsg.VoteRequest); ok {
		t.p.w.rules.onVoteAsked(v)
	}
	if v, ok := req.(*kmsg.ApiVersionsRequest); ok {
		t.p.w.answerVersions(&testAnswer{h: t.p.h, c: c, hdr: hdr}, v)
		return
	}
	if !t.p.node.Handle(&testAnswer{h: t.p.h, c: c, hdr: hdr}, hdr, req) {
		t.p.h.Close(c)
	}
}

type testAnswer struct {
	h    engine.Host
	c    engine.ConnID
	hdr  wire.Header
	done bool
}

func (a *testAnswer) Respond(resp kmsg.Response) {
	if a.done {
		panic("a request is answered twice")
	}
	a.done = true
	resp.SetVersion(a.hdr.Version)
	b := a.h.Buf(256)
	b.B = wire.AppendResponse(b.B, a.hdr.CorrelationID, resp)
	a.h.Send(a.c, b)
}

// testBroker registers and sends heartbeats like a broker.
type testBroker struct {
	p        *testNode
	epoch    int64
	fenced   bool
	stopping bool
	stopped  bool
	previous int64
	inc      [16]byte
	timer    engine.Timer
	silent   bool
}

func (b *testBroker) start(p *testNode) {
	*b = testBroker{p: p, epoch: -1, fenced: true, previous: p.w.previous[p.cfg.NodeID], inc: p.h.Stream("incarnation").UUID()}
	delete(p.w.previous, p.cfg.NodeID)
	b.timer.Fire = b.next
	b.next()
}

func (b *testBroker) again(d clock.Duration) { b.p.h.SetTimer(&b.timer, b.p.h.Now().Add(d)) }

func (b *testBroker) next() {
	if b.silent {
		b.again(clock.Second)
		return
	}
	if b.epoch < 0 {
		b.p.ch.Send(registerReq(b.p.cfg.NodeID, b.inc, b.previous), 9*clock.Second, func(r kmsg.Response, err error) {
			if resp, ok := r.(*kmsg.BrokerRegistrationResponse); ok && err == nil && resp.ErrorCode == 0 {
				b.epoch = resp.BrokerEpoch
				b.again(0)
			} else {
				b.again(100 * clock.Millisecond)
			}
		})
		return
	}
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version = 1
	req.BrokerID, req.BrokerEpoch, req.CurrentMetadataOffset = b.p.cfg.NodeID, b.epoch, b.p.node.Image().Offset()-1
	req.WantShutdown = b.stopping
	b.p.ch.Send(req, 9*clock.Second, func(r kmsg.Response, err error) {
		resp, ok := r.(*kmsg.BrokerHeartbeatResponse)
		if err != nil || !ok || resp.ErrorCode != 0 {
			b.again(100 * clock.Millisecond)
			return
		}
		b.fenced = resp.IsFenced
		if b.stopped = resp.ShouldShutdown; b.stopped {
			b.p.w.previous[b.p.cfg.NodeID] = b.epoch
			return
		}
		b.expand()
		if b.fenced || b.stopping {
			b.again(10 * clock.Millisecond)
		} else {
			b.again(2 * clock.Second)
		}
	})
}

// expand requests an ISR of all eligible replicas for the partitions that the broker leads, as
// if all followers had caught up.
func (b *testBroker) expand() {
	im := b.p.node.Image()
	req := kmsg.NewPtrAlterPartitionRequest()
	req.Version, req.BrokerID, req.BrokerEpoch = 3, b.p.cfg.NodeID, b.epoch
	for _, t := range im.Topics() {
		rt := kmsg.NewAlterPartitionRequestTopic()
		rt.TopicID = t.ID
		for id, p := range t.Partitions {
			if p.Leader != b.p.cfg.NodeID || len(p.ISR) == len(p.Replicas) {
				continue
			}
			rp := kmsg.NewAlterPartitionRequestTopicPartition()
			rp.Partition, rp.LeaderEpoch, rp.PartitionEpoch = int32(id), p.LeaderEpoch, p.PartitionEpoch
			for _, r := range p.Replicas {
				if o := im.Broker(r); o.Active() {
					rp.NewEpochISR = append(rp.NewEpochISR, kmsg.AlterPartitionRequestTopicPartitionNewEpochISR{BrokerID: r, BrokerEpoch: o.Epoch})
				}
			}
			if len(rp.NewEpochISR) > len(p.ISR) {
				rt.Partitions = append(rt.Partitions, rp)
			}
		}
		if len(rt.Partitions) > 0 {
			req.Topics = append(req.Topics, rt)
		}
	}
	if len(req.Topics) > 0 {
		b.p.ch.Send(req, 2*clock.Second, func(kmsg.Response, error) {})
	}
}

// checkImage checks W10 on a committed image: no ISR contains a fenced or stopping broker,
// except as the last member of a partition without a leader.
func (w *testWorld) checkImage(im *image.Image) {
	for _, t := range im.Topics() {
		for id, p := range t.Partitions {
			w.rules.seen["w10"]++
			for _, r := range p.ISR {
				if !im.Broker(r).Active() && (len(p.ISR) > 1 || p.Leader != image.NoLeader) {
					w.rules.fail("offset %d: %s-%d has inactive broker %d in its ISR: %+v", im.Offset(), t.Name, id, r, *p)
				}
			}
			if p.Leader != image.NoLeader && !im.Broker(p.Leader).Active() {
				w.rules.fail("offset %d: %s-%d is led by inactive broker %d", im.Offset(), t.Name, id, p.Leader)
			}
		}
	}
}

func registerReq(id int32, inc [16]byte, previous int64) *kmsg.BrokerRegistrationRequest {
	req := kmsg.NewPtrBrokerRegistrationRequest()
	req.Version = 4
	req.BrokerID, req.ClusterID, req.IncarnationID, req.PreviousBrokerEpoch = id, "test-cluster", inc, previous
	l := kmsg.NewBrokerRegistrationRequestListener()
	l.Name, l.Host, l.Port = "PLAINTEXT", fmt.Sprintf("n%d", id), 9092
	req.Listeners = append(req.Listeners, l)
	for _, n := range []string{"metadata.version", elrFeature} {
		f := kmsg.NewBrokerRegistrationRequestFeature()
		f.Name, f.MinSupportedVersion, f.MaxSupportedVersion = n, 0, 30
		req.Features = append(req.Features, f)
	}
	req.LogDirs = [][16]byte{{0: 1, 15: byte(id)}}
	return req
}

// testWorld is a cluster of test nodes. It checks the rules of the quorum on every fact.
type testWorld struct {
	*testhost.World
	t        testing.TB
	nodes    []engine.NodeID
	configs  map[engine.NodeID]Config // of the next start
	brokers  bool
	previous map[int32]int64
	rules    *rules
	rng      *engine.Stream // for the faults of a test

	segmentBytes int32 // of the metadata log; 0: Kafka's default
}

type option func(*Config)

func newWorld(t testing.TB, seed uint64, voters, all int, brokers bool, opts ...option) *testWorld {
	w := &testWorld{t: t, configs: map[engine.NodeID]Config{}, brokers: brokers, previous: map[int32]int64{}, rules: newRules(t, voters), rng: engine.NewStream(seed, "test")}
	var vs []quorum.Voter
	for i := 1; i <= voters; i++ {
		vs = append(vs, quorum.Voter{ID: int32(i), Addr: fmt.Sprintf("n%d:9093", i)})
	}
	opt := testhost.Realistic(seed)
	for i := 1; i <= all; i++ {
		id, cfg := engine.NodeID(i), Config{NodeID: int32(i), ClusterID: "test-cluster", Voters: vs}
		for _, o := range opts {
			o(&cfg)
		}
		w.configs[id] = cfg
		w.nodes = append(w.nodes, id)
		opt.Nodes = append(opt.Nodes, sim.NodeSpec{ID: id, Volumes: 1, Listeners: []string{fmt.Sprintf("n%d:9092", i), fmt.Sprintf("n%d:9093", i)},
			Factory: func() engine.Program { return &testNode{w: w, cfg: w.configs[id]} }})
	}
	w.World = testhost.New(t, opt)
	w.OnFact = w.rules.on
	return w
}

func (w *testWorld) start() *testWorld {
	for _, id := range w.nodes {
		w.Start(id)
	}
	return w
}

func (w *testWorld) prog(id engine.NodeID) *testNode { return w.Program(id).(*testNode) }

// leader is the node with the active controller; 0 if there is none or more than one among the
// live nodes.
func (w *testWorld) leader() engine.NodeID {
	found := engine.NodeID(0)
	for _, id := range w.nodes {
		if w.Running(id) && w.prog(id).node != nil && w.prog(id).node.Active() {
			if found != 0 {
				return 0
			}
			found = id
		}
	}
	return found
}

func (w *testWorld) awaitLeader(d clock.Duration) engine.NodeID {
	w.t.Helper()
	w.Until("an active controller", d, func() bool { return w.leader() != 0 })
	return w.leader()
}

// call sends a request over a node's channel and runs until the response has arrived.
func (w *testWorld) call(id engine.NodeID, req kmsg.Request) kmsg.Response {
	w.t.Helper()
	var resp kmsg.Response
	var failed error
	w.prog(id).ch.Send(req, 30*clock.Second, func(r kmsg.Response, err error) { resp, failed = r, err })
	if !w.Reaches(31*clock.Second, func() bool { return resp != nil || failed != nil }) || failed != nil {
		w.t.Fatalf("%T was not answered: %v", req, failed)
	}
	return resp
}

// rules checks the invariants of the quorum on facts (W8, W14, W15).
type rules struct {
	t         testing.TB
	voters    []int32 // the initial voters
	named     []namedVoters
	starts    map[engine.NodeID]int64
	leaders   map[int32]engine.NodeID
	votes     map[[2]int64]int32 // (voter, epoch) → candidate
	entries   map[[2]int64]uint32
	synced    map[engine.NodeID]int64
	durable   map[engine.NodeID]int64 // highest end that was ever synced
	logs      map[engine.NodeID]map[int64]view.Batch
	committed map[int64]view.Batch
	hw        int64
	hashes    map[int64]uint64
	parts     map[view.TP]view.PartitionRegistered
	seen      map[string]int
	broken    []string
}

func newRules(t testing.TB, voters int) *rules {
	var first []int32
	for i := range voters {
		first = append(first, int32(i+1))
	}
	return &rules{t: t, voters: first, starts: map[engine.NodeID]int64{}, leaders: map[int32]engine.NodeID{}, votes: map[[2]int64]int32{},
		entries: map[[2]int64]uint32{}, synced: map[engine.NodeID]int64{}, durable: map[engine.NodeID]int64{}, logs: map[engine.NodeID]map[int64]view.Batch{},
		committed: map[int64]view.Batch{}, hashes: map[int64]uint64{}, parts: map[view.TP]view.PartitionRegistered{}, seen: map[string]int{}}
}

func (r *rules) fail(format string, args ...any) {
	r.broken = append(r.broken, fmt.Sprintf(format, args...))
}

func (r *rules) on(n engine.NodeID, f engine.Fact) {
	r.seen[f.FactName()]++
	switch f := f.(type) {
	case view.QuorumRole:
		if f.Role == quorum.Leader.String() {
			if o, ok := r.leaders[f.Epoch]; ok && o != n {
				r.fail("two leaders in epoch %d: %d and %d", f.Epoch, o, n)
			} else if ok {
				r.fail("node %d leads epoch %d twice", n, f.Epoch)
			}
			r.leaders[f.Epoch] = n
		}
	case view.VoteAnswered:
		if f.Granted && !f.PreVote {
			k := [2]int64{int64(n), int64(f.Epoch)}
			if o, ok := r.votes[k]; ok && o != f.Candidate {
				r.fail("node %d votes for %d and %d in epoch %d", n, o, f.Candidate, f.Epoch)
			}
			r.votes[k] = f.Candidate
		}
	case view.QuorumOpened:
		r.logs[n], r.starts[n], r.synced[n] = map[int64]view.Batch{}, f.Start, 0
		for _, b := range f.Batches {
			r.logs[n][b.Base] = b
		}
	case view.QuorumAppended:
		k := [2]int64{int64(f.LeaderEpoch), f.Base}
		if crc, ok := r.entries[k]; ok && crc != f.CRC {
			r.fail("epoch %d offset %d names two batches", f.LeaderEpoch, f.Base)
		}
		r.entries[k] = f.CRC
		r.logs[n][f.Base] = f.Batch
		if f.Voters != nil {
			s := namedVoters{batch: f.Batch}
			for _, v := range f.Voters {
				s.voters = append(s.voters, v.ID)
			}
			r.named = append(r.named, s)
		}
	case view.QuorumSynced:
		r.synced[n] = f.End
		r.durable[n] = max(r.durable[n], f.End)
	case view.QuorumTruncated:
		if f.To < f.HW {
			r.fail("node %d truncates to %d below its high watermark %d", n, f.To, f.HW)
		}
		for base := range r.logs[n] {
			if base >= f.To {
				delete(r.logs[n], base)
			}
		}
		r.synced[n] = min(r.synced[n], f.To)
	case view.QuorumRestored:
		if f.End > r.hw {
			r.fail("node %d begins anew at %d, committed is %d", n, f.End, r.hw)
		}
		r.logs[n], r.starts[n] = map[int64]view.Batch{}, f.End
		r.synced[n], r.durable[n] = f.End, max(r.durable[n], f.End)
	case view.QuorumCleaned:
		if f.Start > r.hw {
			r.fail("node %d gives up the log before %d, committed is %d", n, f.Start, r.hw)
		}
	case view.QuorumHW:
		r.onHW(n, f)
	case view.MetadataApplied:
		if h, ok := r.hashes[f.Offset]; ok && h != f.Hash {
			r.fail("node %d has another image at offset %d", n, f.Offset)
		}
		r.hashes[f.Offset] = f.Hash
		if f.Offset > r.hw {
			r.fail("node %d applies metadata up to %d, committed is %d", n, f.Offset, r.hw)
		}
	case view.PartitionRegistered:
		r.onPartition(f)
	}
}

// onVoteAsked checks that the log end in a Vote request was durable. A voter that has granted
// its vote grants it to the same candidate again, without another comparison of the logs.
func (r *rules) onVoteAsked(req *kmsg.VoteRequest) {
	p := &req.Topics[0].Partitions[0]
	if n := engine.NodeID(p.CandidateID); !p.PreVote && p.LastOffset > r.durable[n] {
		r.fail("candidate %d of epoch %d claims a log up to %d, only %d has ever been durable", n, p.CandidateEpoch, p.LastOffset, r.durable[n])
	}
	r.seen["vote"]++
}

func (r *rules) onHW(n engine.NodeID, f view.QuorumHW) {
	if f.To < f.From {
		r.fail("high watermark of node %d falls", n)
	}
	if f.Leader {
		if f.To <= f.EpochStart {
			r.fail("node %d commits %d before its epoch's start %d", n, f.To, f.EpochStart)
		}
		voters, holders := r.votersOf(n), 0
		for _, id := range voters {
			if r.synced[engine.NodeID(id)] >= f.To {
				holders++
			}
		}
		if 2*holders <= len(voters) {
			r.fail("node %d commits up to %d with %d synced holders of the voters %v", n, f.To, holders, voters)
		}
	}
	for base, b := range r.logs[n] {
		if b.Last >= f.To {
			continue
		}
		if c, ok := r.committed[base]; ok && c != b {
			r.fail("committed batch at %d differs on node %d", base, n)
		}
		r.committed[base] = b
	}
	r.hw = max(r.hw, f.To)
}

func (r *rules) onPartition(f view.PartitionRegistered) {
	if o, ok := r.parts[f.TP]; ok && !f.Removed && f.Offset > o.Offset {
		if f.PartitionEpoch <= o.PartitionEpoch || f.LeaderEpoch < o.LeaderEpoch || f.Leader != o.Leader && f.LeaderEpoch == o.LeaderEpoch {
			r.fail("partition epochs of %v go wrong: %+v after %+v", f.TP, f, o)
		}
	}
	if o, ok := r.parts[f.TP]; !ok || f.Offset > o.Offset {
		r.parts[f.TP] = f
	}
}

// check fails the test if a rule was violated.
func (r *rules) check() {
	r.t.Helper()
	for i, b := range r.broken {
		if i < 5 {
			r.t.Error(b)
		}
	}
}
