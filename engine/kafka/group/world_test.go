package group

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/sim"
	"trial/sim/testhost"
)

// tb is a test, or a run of a rapid property.
type tb interface {
	Helper()
	Fatal(...any)
	Fatalf(string, ...any)
	Logf(string, ...any)
}

// world is a coordinator with virtual time and a log in memory. Records are committed only when
// commit is called, or at once if quick is set.
type world struct {
	engine.Host
	sim      *testhost.World
	t        tb
	c        *Coordinator
	settings Settings
	limits   Limits
	streams  StreamsSettings
	shares   shareCoordinator
	topics   []Topic
	metadata int64 // increases when a topic changes

	facts      []engine.Fact
	handedOver []*kmsg.OffsetCommitRequest

	log        []logEntry
	committed  int // committed entries of log, which survive a failover
	waiting    []waiter
	writeError int16 // the error code that Write returns
	autoCommit bool
	epoch      int32
}

// logEntry is a record or a marker.
type logEntry struct {
	entry  coord.Entry
	marker *coord.Marker
}

type waiter struct {
	at   int
	done func(int16)
}

func newWorld(t tb) *world {
	w := &world{t: t, settings: DefaultSettings(), autoCommit: true}
	w.settings.InitialRebalanceDelay = 3 * clock.Second
	w.limits = Limits{Session: 45 * clock.Second, Heartbeat: 5 * clock.Second, AssignmentInterval: clock.Second, MaxSize: 1<<31 - 1}
	w.topics = []Topic{{"a", [16]byte{1}, 4}, {"b", [16]byte{2}, 2}}
	w.sim = testhost.New(t, sim.Options{Nodes: []sim.NodeSpec{{ID: 1}}})
	w.sim.OnFact = func(_ engine.NodeID, f engine.Fact) { w.facts = append(w.facts, f) }
	w.Host = w.sim.Boot(1)
	w.sim.Run(clock.Second)
	w.boot()
	return w
}

func (w *world) boot() {
	w.epoch++
	w.c = New(w, w)
	for _, l := range w.log {
		if l.marker != nil {
			w.c.ApplyMarker(*l.marker)
			continue
		}
		e := l.entry
		e.Key, e.Value = slices.Clone(e.Key), slices.Clone(e.Value)
		w.c.Apply(&e)
		poison(e.Key)
		poison(e.Value)
	}
	w.c.Loaded(w.epoch)
}

// poison overwrites bytes that were valid only during a call.
func poison(b []byte) {
	for i := range b {
		b[i] = 0xdd
	}
}

// failover moves the coordinator to another broker. Its log has the first keep entries, but at
// least all committed ones, and only whole batches.
func (w *world) failover(keep int) {
	w.waiting = nil
	w.c.Unload()
	if !w.sim.Idle() {
		w.t.Fatal("timers are armed after Unload")
	}
	for 0 < keep && keep < len(w.log) && w.log[keep].marker == nil && w.log[keep-1].marker == nil && w.log[keep-1].entry.Batch == w.log[keep].entry.Batch {
		keep--
	}
	w.log = w.log[:max(min(keep, len(w.log)), w.committed)]
	w.committed = len(w.log)
	w.boot()
}

// The log.

func (w *world) Write(b coord.Batch, done func(int16)) int16 {
	if w.writeError != 0 && len(b.Records) > 0 {
		return w.writeError
	}
	base := int64(len(w.log))
	for _, r := range b.Records {
		e := coord.Entry{Record: r, Offset: int64(len(w.log)), Batch: base, TimestampMs: w.WallMs(), Transactional: b.Transactional, ProducerID: b.ProducerID, ProducerEpoch: b.ProducerEpoch}
		w.log = append(w.log, logEntry{entry: e})
		w.c.Apply(&e)
	}
	w.waiting = append(w.waiting, waiter{len(w.log), done})
	return 0
}

// Committed is the offset after the last committed record. Compaction may have removed some
// records below it.
func (w *world) Committed() int64 {
	switch {
	case w.committed == 0:
		return 0
	case w.log[w.committed-1].marker != nil:
		return w.log[w.committed-1].marker.Offset + 1
	}
	return w.log[w.committed-1].entry.Offset + 1
}

func (w *world) Partition() int32 { return 0 }

func (w *world) WhenCommitted(done func(int16)) {
	if w.committed == len(w.log) && len(w.waiting) == 0 {
		done(0)
		return
	}
	w.waiting = append(w.waiting, waiter{len(w.log), done})
}

func (w *world) mark(producer int64, commit bool) {
	m := coord.Marker{ProducerID: producer, Commit: commit, Offset: int64(len(w.log))}
	w.log = append(w.log, logEntry{marker: &m})
	w.c.ApplyMarker(m)
	w.maybeCommit()
}

// commit commits all entries and calls the waiting functions with code.
func (w *world) commit(code int16) {
	for len(w.waiting) > 0 {
		if code == 0 {
			w.committed = len(w.log)
		}
		next := w.waiting[0]
		w.waiting = w.waiting[1:]
		next.done(code)
	}
	if code == 0 {
		w.committed = len(w.log)
	}
}

func (w *world) maybeCommit() {
	if w.autoCommit {
		w.commit(0)
	}
}

// The broker.

func (w *world) Settings() Settings                     { return w.settings }
func (w *world) Limits(_, _ string) Limits              { return w.limits }
func (w *world) StreamsSettings(string) StreamsSettings { return w.streams }
func (w *world) Belongs(id string) bool                 { return !strings.HasPrefix(id, "stray") }
func (w *world) HandOver(r *kmsg.OffsetCommitRequest, done func(bool)) {
	w.handedOver = append(w.handedOver, r)
	done(len(w.handedOver) > 1) // the first attempt fails
}

func (w *world) MemberUUID() [16]byte { return w.Stream("group.ids").UUID() }
func (w *world) Topic(name string) (Topic, bool) {
	return w.find(func(t Topic) bool { return t.Name == name })
}
func (w *world) TopicByID(id [16]byte) (Topic, bool) {
	return w.find(func(t Topic) bool { return t.ID == id })
}
func (w *world) TopicNames() (names []string) {
	for _, t := range w.topics {
		names = append(names, t.Name)
	}
	return names
}
func (w *world) MetadataOffset() int64 { return int64(len(w.topics)) + w.metadata }
func (w *world) find(f func(Topic) bool) (Topic, bool) {
	if i := slices.IndexFunc(w.topics, f); i >= 0 {
		return w.topics[i], true
	}
	return Topic{}, false
}

// run advances the time and fires timers. It commits the records after each event.
func (w *world) run(d clock.Duration) {
	for end := w.Now().Add(d); ; w.maybeCommit() {
		if at, more := w.sim.NextAt(); !more || at > end {
			w.sim.Run(end.Sub(w.Now()))
			return
		}
		w.sim.Step()
	}
}

// waitUntil advances the time until ok is true, at most for ten minutes.
func (w *world) waitUntil(ok func() bool) {
	w.t.Helper()
	for range 6000 {
		if ok() {
			return
		}
		w.run(100 * clock.Millisecond)
	}
	w.t.Fatal("timed out after ten minutes")
}

// Clients.

// classicClient is a process with the classic protocol.
type classicClient struct {
	w           *world
	group       string
	id          string // member id; empty until the process has got one
	instance    *string
	topics      []string
	protocols   []string
	cooperative bool // it joins again without revoking its partitions (cooperative)
	version     int16
	generation  int32
	leader      bool

	join *kmsg.JoinGroupResponse
	sync *kmsg.SyncGroupResponse

	joinRequests, syncRequests int
	syncSent                   bool
}

func (w *world) classicClient(group string) *classicClient {
	return &classicClient{w: w, group: group, topics: []string{"a"}, protocols: []string{"range"}, version: 9, generation: -1}
}

func (w *world) staticClient(group, instance string) *classicClient {
	p := w.classicClient(group)
	p.instance = &instance
	return p
}

func (p *classicClient) subscription() []byte {
	m := kmsg.NewConsumerMemberMetadata()
	m.Version, m.Topics = 3, p.topics
	if has := p.partitions(); p.cooperative && len(has) > 0 {
		o := kmsg.NewConsumerMemberMetadataOwnedPartition()
		o.Topic, o.Partitions = "a", has
		m.OwnedPartitions = append(m.OwnedPartitions, o)
	}
	return m.AppendTo(nil)
}

// sendJoin sends a JoinGroup. The response is stored in p.join.
func (p *classicClient) sendJoin() *classicClient {
	p.join = nil
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID = p.version, p.group, p.id, p.instance
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis, req.ProtocolType = 10_000, 60_000, "consumer"
	for _, name := range p.protocols {
		x := kmsg.NewJoinGroupRequestProtocol()
		x.Name, x.Metadata = name, p.subscription()
		req.Protocols = append(req.Protocols, x)
	}
	p.joinRequests++
	call, answered := p.joinRequests, false
	p.w.c.Join(req, Client{"app", "/10.0.0.1"}, func(r *kmsg.JoinGroupResponse) {
		if answered {
			p.w.t.Fatalf("%s: a JoinGroup got two responses", p.id)
		}
		if answered = true; call != p.joinRequests {
			return // the process no longer waits for this response
		}
		p.join = r
		if r.ErrorCode == 0 {
			p.id, p.generation, p.leader = r.MemberID, r.Generation, r.LeaderID == r.MemberID
		}
	})
	p.w.maybeCommit()
	return p
}

// joinGroup joins like a real client: a second time if it must do so with its new member id.
func (p *classicClient) joinGroup() *classicClient {
	p.sendJoin()
	if p.join != nil && p.join.ErrorCode == kerr.MemberIDRequired.Code {
		p.id = p.join.MemberID
		p.sendJoin()
	}
	return p
}

// sendSync sends a SyncGroup. The group leader assigns partition i to member i in its list.
func (p *classicClient) sendSync() *classicClient {
	p.sync = nil
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation = 5, p.group, p.id, p.instance, p.generation
	req.ProtocolType, req.Protocol = new("consumer"), p.join.Protocol
	if p.leader {
		for i, m := range p.join.Members {
			a := kmsg.NewSyncGroupRequestGroupAssignment()
			a.MemberID, a.MemberAssignment = m.MemberID, encodeAssignment(int32(i))
			req.GroupAssignment = append(req.GroupAssignment, a)
		}
	}
	p.syncRequests++
	call, answered := p.syncRequests, false
	p.w.c.Sync(req, func(r *kmsg.SyncGroupResponse) {
		if answered {
			p.w.t.Fatalf("%s: a SyncGroup got two responses", p.id)
		}
		if answered = true; call == p.syncRequests {
			p.sync = r
		}
	})
	p.w.maybeCommit()
	return p
}

func encodeAssignment(partitions ...int32) []byte {
	a := kmsg.NewConsumerMemberAssignment()
	t := kmsg.NewConsumerMemberAssignmentTopic()
	t.Topic, t.Partitions = "a", partitions
	a.Topics = append(a.Topics, t)
	return a.AppendTo(nil)
}

func (p *classicClient) heartbeat() int16 {
	req := kmsg.NewPtrHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation = 4, p.group, p.id, p.instance, p.generation
	code := int16(-2)
	p.w.c.Heartbeat(req, func(r *kmsg.HeartbeatResponse) { code = r.ErrorCode })
	p.w.maybeCommit()
	return code
}

func (p *classicClient) leaveGroup() int16 {
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Version, req.Group = 5, p.group
	m := kmsg.NewLeaveGroupRequestMember()
	m.MemberID, m.InstanceID = p.id, p.instance
	req.Members = append(req.Members, m)
	code := int16(-2)
	p.w.c.Leave(req, func(r *kmsg.LeaveGroupResponse) {
		if code = r.ErrorCode; code == 0 {
			code = r.Members[0].ErrorCode
		}
	})
	p.w.maybeCommit()
	return code
}

// commitOffset commits an offset of topic a. The code is -2 until there is a response.
func (p *classicClient) commitOffset(partition int32, offset int64) *int16 {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID, req.Generation, req.RetentionTimeMillis = 9, p.group, p.id, p.instance, p.generation, -1
	return p.w.sendCommit(req, "a", partition, offset)
}

func (w *world) sendCommit(req *kmsg.OffsetCommitRequest, topic string, partition int32, offset int64) *int16 {
	t := kmsg.NewOffsetCommitRequestTopic()
	t.Topic = topic
	if at, ok := w.Topic(topic); ok {
		t.TopicID = at.ID
	}
	x := kmsg.NewOffsetCommitRequestTopicPartition()
	x.Partition, x.Offset, x.LeaderEpoch, x.Metadata = partition, offset, 7, new("m")
	t.Partitions = append(t.Partitions, x)
	req.Topics = append(req.Topics, t)
	code := new(int16(-2))
	w.c.OffsetCommit(req, func(r *kmsg.OffsetCommitResponse) { *code = r.Topics[0].Partitions[0].ErrorCode })
	w.maybeCommit()
	return code
}

// simpleCommit commits an offset without a group member.
func (w *world) simpleCommit(group, topic string, partition int32, offset int64) *int16 {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Generation, req.RetentionTimeMillis = 9, group, -1, -1
	return w.sendCommit(req, topic, partition, offset)
}

// commitInTxn commits an offset of topic a in a transaction.
func (w *world) commitInTxn(group string, producer int64, partition int32, offset int64, by *classicClient) int16 {
	return w.sendTxnCommit(txnCommitRequest(group, producer, partition, offset, by))
}

func txnCommitRequest(group string, producer int64, partition int32, offset int64, by *classicClient) *kmsg.TxnOffsetCommitRequest {
	req := kmsg.NewPtrTxnOffsetCommitRequest()
	req.Version, req.Group, req.ProducerID, req.Generation = 5, group, producer, -1
	if by != nil {
		req.MemberID, req.InstanceID, req.Generation = by.id, by.instance, by.generation
	}
	t := kmsg.NewTxnOffsetCommitRequestTopic()
	t.Topic = "a"
	x := kmsg.NewTxnOffsetCommitRequestTopicPartition()
	x.Partition, x.Offset = partition, offset
	t.Partitions = append(t.Partitions, x)
	req.Topics = append(req.Topics, t)
	return req
}

func (w *world) sendTxnCommit(req *kmsg.TxnOffsetCommitRequest) int16 {
	code := int16(-2)
	w.c.TxnOffsetCommit(req, func(r *kmsg.TxnOffsetCommitResponse) { code = r.Topics[0].Partitions[0].ErrorCode })
	w.maybeCommit()
	return code
}

// fetchOffset is the result of an OffsetFetch for one partition: an offset such as "5", "none",
// the name of an error, or "waits".
func (w *world) fetchOffset(group, topic string, partition int32, stable bool) string {
	req := kmsg.NewOffsetFetchRequestGroup()
	req.Group = group
	t := kmsg.NewOffsetFetchRequestGroupTopic()
	t.Topic, t.Partitions = topic, []int32{partition}
	req.Topics = append(req.Topics, t)
	result := "waits"
	w.c.OffsetFetch(&req, 9, stable, func(r kmsg.OffsetFetchResponseGroup) {
		if r.ErrorCode != 0 {
			result = errorName(r.ErrorCode)
			return
		}
		switch p := r.Topics[0].Partitions[0]; {
		case p.ErrorCode != 0:
			result = errorName(p.ErrorCode)
		case p.Offset < 0:
			result = "none"
		default:
			result = fmt.Sprint(p.Offset)
		}
	})
	w.maybeCommit()
	return result
}

func errorName(code int16) string {
	if e := kerr.TypedErrorForCode(code); e != nil {
		return e.Message
	}
	return "OK"
}

// want checks an error code.
func (w *world) want(what string, got, want int16) {
	w.t.Helper()
	if got != want {
		w.t.Fatalf("%s: %s (%d), want %s", what, errorName(got), got, errorName(want))
	}
}

// stableGroup lets n new members join and sync, until the group is stable.
func (w *world) stableGroup(id string, n int) []*classicClient {
	w.t.Helper()
	all := make([]*classicClient, n)
	for i := range all {
		all[i] = w.classicClient(id).joinGroup()
	}
	w.waitUntil(func() bool { return all[n-1].join != nil })
	w.syncAll(all...)
	return all
}

// syncAll lets all members send a SyncGroup, the group leader last, and checks that all get a
// response.
func (w *world) syncAll(all ...*classicClient) {
	w.t.Helper()
	for _, lead := range []bool{false, true} {
		for _, p := range all {
			if p.join == nil || p.join.ErrorCode != 0 {
				w.t.Fatalf("%s has not joined: %+v", p.id, p.join)
			}
			if p.leader == lead {
				p.sendSync()
			}
		}
	}
	for _, p := range all {
		if p.sync == nil || p.sync.ErrorCode != 0 || len(p.sync.MemberAssignment) == 0 {
			w.t.Fatalf("%s has no assignment: %+v", p.id, p.sync)
		}
	}
}

func factsOf[F engine.Fact](w *world) (list []F) {
	for _, f := range w.facts {
		if f, ok := f.(F); ok {
			list = append(list, f)
		}
	}
	return list
}
