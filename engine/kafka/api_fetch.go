package kafka

import (
	"container/list"
	"errors"
	"maps"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/frame"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/internal/session"
	"trial/engine/kafka/plog"
	"trial/engine/timers"
	"trial/internal/kafka/record"
)

// delayedFetch is the fetch request of a connection, from the first read of the logs to the
// response (DelayedFetch in Kafka). A connection has one delayedFetch and reuses it for
// every request.
type delayedFetch struct {
	b         *Broker
	conn      *conn
	listed    *list.Element // in ruleChanges.fetches
	r         *request      // nil: idle
	follower  int32         // node id of a replica, -1 for a consumer
	slots     []*fetchSlot
	unused    []*fetchSlot // of requests without a session
	minBytes  int
	maxBytes  int
	limit     int  // fetch.max.bytes
	byRack    bool // replica.selector.class is the rack-aware selector
	timer     engine.Timer
	deadline  clock.Instant
	watching  bool
	onCancel  func()
	wake      func(w *replica.Watcher)
	turn      uint64 // counts requests
	needsLoad bool   // a log must load batch headers from disk first, see load
	loading   int    // partitions whose logs are loading batch headers
	expired   bool   // max.wait.ms has passed during loading

	served      map[*hosted]servedAt // what the last response with records of a partition contained
	servedLimit int                  // when served has this size, deleted partitions are removed from it
	args        replica.FetchArgs    // of the last request with a session, without those of its partitions
	argsOf      *session.Session     // the session of that request. The slots of other sessions may have other args and permissions

	session      *session.Session // nil: the request has no session
	epoch        int32            // epoch of the session when the request arrived
	opensSession bool             // the response opens a session, if the cache has room

	idle idleSlots

	resp    kmsg.FetchResponse
	regions []frame.Region
	enc     frame.FetchEncoder
}

// minServed is the smallest size at which served is cleaned up.
const minServed = 16

// servedAt describes the records of one partition in a response.
type servedAt struct {
	offset int64 // fetch offset of the request
	bytes  int
}

// fetchSlot is one partition of a fetch request.
type fetchSlot struct {
	key       session.Key
	params    session.FetchParams
	topic     *image.Topic
	part      *replica.Partition // nil: see code
	hosted    *hosted
	args      replica.FetchArgs
	code      int16 // error code if part is nil
	topicCode int16 // error code if topic is nil
	res       replica.FetchResult
	watch     replica.Watcher
	cached    *session.Part // entry in the session of the request
	of        *delayedFetch // of a slot that a session keeps for the next request
	metadata  uint64        // hash of the image with which topic and part were found
	served    servedAt      // the entry of delayedFetch.served

	idle    bool            // requests skip it, see idleSlots
	changed replica.Watcher // of an idle slot

	sameArgs bool // res is the result of a fetch with args
	corrupt  bool // the log is corrupt: the position of the records is unknown
}

// handleFetch answers Fetch 4-18.
func handleFetch(r *request) {
	req := r.body.(*kmsg.FetchRequest)
	f := r.conn.delayedFetch()
	f.begin(r, req)
	done := f.readLogs(false)
	if !f.needsLoad && (done || req.MaxWaitMillis <= 0 || len(f.slots)+f.idle.idle == 0) { // also after a session error
		f.respond()
		return
	}
	f.b.metrics.DelayedFetches++
	f.deadline = r.arrived.Add(f.b.newPartitions.wait(f, clock.Ms(int64(req.MaxWaitMillis))))
	f.timer.Parks = f.hasNothingToTell()
	f.b.h.SetTimer(&f.timer, f.deadline)
	r.conn.cancel = f.onCancel
	if !f.load() {
		f.watch()
	}
}

// load loads the batch headers that readLogs did not find in memory, and continues when all
// partitions have finished. The request waits for this even if max.wait.ms passes.
// Otherwise it could return without records forever.
func (f *delayedFetch) load() bool {
	turn := f.turn
	for i := range f.slots {
		s := f.slots[i]
		if !s.res.Cold {
			continue
		}
		f.loading++
		s.part.Load(&s.args, &s.res, func(err error) {
			if turn != f.turn {
				return
			}
			if s.corrupt = errors.Is(err, plog.ErrDamaged); s.corrupt {
				f.b.onCorruption(s.hosted, s.args.Offset, err)
			}
			if f.loading--; f.loading == 0 {
				f.loaded()
			}
		})
	}
	return f.loading > 0
}

func (f *delayedFetch) loaded() {
	done := f.readLogs(true)
	if !f.needsLoad && (done || f.expired) {
		f.respond()
	} else if !f.load() {
		f.watch()
	}
}

func (c *conn) delayedFetch() *delayedFetch {
	if c.fetch == nil {
		f := &delayedFetch{b: c.b, conn: c, served: map[*hosted]servedAt{}}
		f.timer.Class, f.timer.Fire = timers.FetchPurgatory, f.onDeadline
		f.limit, f.byRack = int(c.b.settings.long("fetch.max.bytes")), c.b.settings.str("replica.selector.class") == configs.RackAwareSelector
		f.onCancel, f.wake = f.cancel, f.onWake
		f.idle.wake, f.idle.notice = f.onIdleChange, f.idle.note
		f.listed = c.b.ruleChanges.fetches.PushBack(f)
		c.fetch = f
	}
	return c.fetch
}

// begin initializes the slots and the response.
func (f *delayedFetch) begin(r *request, req *kmsg.FetchRequest) {
	f.turn++
	f.loading, f.expired = 0, false
	for _, s := range f.slots {
		if s.res.Bytes > 0 {
			s.served = servedAt{s.args.Offset, s.res.Bytes}
			f.served[s.hosted] = s.served
		}
	}
	if len(f.served) > f.servedLimit {
		maps.DeleteFunc(f.served, func(p *hosted, _ servedAt) bool { return p.phase == deleting })
		f.servedLimit = 2*len(f.served) + minServed
	}
	f.r, f.follower = r, req.ReplicaID
	followerEpoch := int64(-1)
	if req.Version >= 15 {
		f.follower, followerEpoch = req.ReplicaState.ID, req.ReplicaState.Epoch
	}
	if f.follower < 0 {
		f.follower = -1
	}
	f.maxBytes = max(min(int(req.MaxBytes), f.limit), 0)
	if f.b.quotas.on && f.follower < 0 {
		f.maxBytes = min(f.maxBytes, f.b.quotas.fetch.Most(r.quotaClient()))
	}
	f.minBytes = min(int(req.MinBytes), f.maxBytes)
	f.resp = kmsg.FetchResponse{Version: req.Version, Topics: f.resp.Topics[:0]}
	f.addSlots(req, followerEpoch)
	if f.b.disturbances != nil {
		f.disturb()
	}
	f.checkRepeated()
	on := replica.HWChange
	if f.follower >= 0 {
		on = replica.EndChange
	} else if req.IsolationLevel == 1 {
		on = replica.StableChange
	}
	for _, s := range f.slots {
		if s.watch.Wake == nil {
			s.watch.Wake, s.watch.Tag = f.wake, s
		}
		s.watch.On = on
	}
}

// checkRepeated starts a check of records that this connection has received and now
// fetches again. Followers and consumers do this when they find a wrong checksum. They
// wait before they retry, and fetch other partitions meanwhile.
func (f *delayedFetch) checkRepeated() {
	for _, s := range f.slots {
		if was := s.served; was.bytes > 0 && was.offset == s.args.Offset {
			f.b.checkRefetched(s.hosted, was.offset, was.bytes)
		}
	}
}

// addSlots creates a slot for every requested partition: those in the request, or all
// partitions of its session.
func (f *delayedFetch) addSlots(req *kmsg.FetchRequest, followerEpoch int64) {
	f.resp.ErrorCode = f.findSession(req)
	args := replica.FetchArgs{
		Follower: f.follower, FollowerEpoch: followerEpoch, Committed: req.IsolationLevel == 1, AnyReplica: req.Version >= 11,
	}
	if f.byRack {
		args.Rack = req.Rack
	}
	if f.continueSession(req, &args) {
		return
	}
	f.endIdleSlots()
	if f.releaseSlots(); f.resp.ErrorCode != 0 {
		return
	}
	if f.session != nil {
		same := f.args == args && f.argsOf == f.session
		f.args, f.argsOf = args, f.session
		for p := f.session.First(); p != nil; p = p.Next() {
			f.slots = append(f.slots, f.sessionSlot(p, &args, same))
		}
		f.reviewed()
		return
	}
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			in := &t.Partitions[j]
			s := f.freeSlot()
			f.fill(s, session.KeyOf(req.Version, t.Topic, t.TopicID, in.Partition), session.ParamsOf(in), &args)
			f.slots = append(f.slots, s)
		}
	}
}

// releaseSlots ends the use of the slots of the last request. Those of a session belong to the session.
func (f *delayedFetch) releaseSlots() {
	for _, s := range f.slots {
		if s.cached == nil {
			f.unused = append(f.unused, s)
		}
	}
	clear(f.slots)
	f.slots = f.slots[:0]
}

func (f *delayedFetch) freeSlot() *fetchSlot {
	if n := len(f.unused); n > 0 {
		s := f.unused[n-1]
		f.unused = f.unused[:n-1]
		return s
	}
	return &fetchSlot{}
}

// sessionSlot returns the slot of a partition of a session. It is that of the last request, if the session
// has not moved to another connection. With the same metadata and parameters it needs no preparation.
func (f *delayedFetch) sessionSlot(p *session.Part, args *replica.FetchArgs, same bool) *fetchSlot {
	s, _ := p.Read.(*fetchSlot)
	if s == nil || s.of != f {
		s = &fetchSlot{}
		p.Read = s
	}
	if same && s.of != nil && s.metadata == f.b.accessHash() && s.part != nil && s.hosted.phase == online {
		s.corrupt = false
		if s.sameArgs = s.params == p.FetchParams; !s.sameArgs {
			s.setParams(p.FetchParams)
		}
		return s
	}
	f.fill(s, p.Key, p.FetchParams, args)
	s.cached, s.of = p, f
	return s
}

// fill prepares a slot for a partition.
func (f *delayedFetch) fill(s *fetchSlot, key session.Key, ask session.FetchParams, args *replica.FetchArgs) {
	*s = fetchSlot{key: key, args: *args, metadata: f.b.accessHash()}
	s.setParams(ask)
	if n := len(f.slots); n > 0 && f.slots[n-1] != s && f.slots[n-1].ofTopic(&key) {
		s.topic, s.code = f.slots[n-1].topic, f.slots[n-1].topicCode
	} else {
		s.topic, s.code = f.b.topicOf(key.Topic, key.ID, f.resp.Version >= 13)
	}
	s.topicCode = s.code
	if s.code == kerr.TopicAuthorizationFailed.Code { // copied from the previous slot, so the denial is logged once
		return
	}
	if s.topic != nil && f.deniesFetch(s.topic.Name) || s.topic == nil && (f.resp.Version < 13 || f.follower >= 0) && f.deniesFetch(key.Topic) {
		s.topicCode, s.code = kerr.TopicAuthorizationFailed.Code, kerr.TopicAuthorizationFailed.Code
		return
	}
	if s.code == 0 && f.resp.Version < 10 && f.b.topicConfig(s.topic.Name).codec == record.Zstd {
		s.code = kerr.UnsupportedCompressionType.Code // these clients do not support zstd (KIP-110)
	} else if s.code == 0 {
		var p *hosted
		if p, s.code = f.b.partitionOf(s.topic, key.Partition); p != nil {
			s.part, s.hosted, s.served = p.part, p, f.served[p]
		}
	}
}

func (s *fetchSlot) setParams(ask session.FetchParams) {
	s.params = ask
	s.args.Offset, s.args.MaxBytes, s.args.FollowerLogStart = ask.Offset, int(ask.MaxBytes), ask.LogStart
	s.args.CurrentEpoch, s.args.LastFetchedEpoch = ask.LeaderEpoch, ask.LastFetchedEpoch
}

func (s *fetchSlot) ofTopic(key *session.Key) bool {
	return s.key.ID == key.ID && s.key.Topic == key.Topic
}

// readLogs reads the logs. It returns true if the response can be sent now: there are enough
// bytes, an error, a diverging epoch or a preferred read replica
// (ReplicaManager.fetchMessages). The first partition with data may exceed the limits
// (KIP-74).
func (f *delayedFetch) readLogs(again bool) bool {
	left, missing, minOne, done := f.maxBytes, f.minBytes, true, false
	f.needsLoad = false
	for _, s := range f.slots {
		if s.part == nil {
			s.res = replica.FetchResult{Code: s.code, HW: -1, LSO: -1, LogStart: -1, LeaderID: -1, LeaderEpoch: -1, Preferred: -1}
			done = true
			continue
		}
		if s.sameArgs && s.args.Rack == "" && s.part.Unchanged(&s.res) {
			if !again && f.follower >= 0 {
				s.part.FetchUnchanged(&s.args, f.idle.isHuge())
			}
			continue
		}
		args := s.args
		args.MaxBytes, args.MinOne, args.ReadOnly = max(min(args.MaxBytes, left), 0), minOne, again
		if f.shouldLeaderThrottle(s) {
			args.MaxBytes, args.MinOne = 0, false
		}
		start := s.res.LogStart
		s.res = s.part.Fetch(args)
		s.sameArgs = true
		if s.corrupt && s.res.Cold {
			s.res = replica.FetchResult{Code: kerr.CorruptMessage.Code, HW: -1, LSO: -1, LogStart: -1, Preferred: -1}
		}
		f.needsLoad = f.needsLoad || s.res.Cold
		missing = max(missing-s.res.Available, 0)
		if s.res.Bytes > 0 {
			minOne = false
			left = max(left-s.res.Bytes, 0)
		}
		// A waiting follower gets a response at once when the log start offset rises.
		done = done || s.res.Code != 0 || s.res.Diverging != nil || s.res.Preferred >= 0 || again && f.follower >= 0 && s.res.LogStart > start
	}
	return done || missing <= 0
}

func (f *delayedFetch) watch() {
	f.watching = true
	for _, s := range f.slots {
		s.part.Watch(&s.watch)
	}
}

func (f *delayedFetch) unwatch() {
	if !f.watching {
		return
	}
	f.watching = false
	for _, s := range f.slots {
		s.part.Unwatch(&s.watch)
	}
}

// onWake reads the logs again after a change.
func (f *delayedFetch) onWake(w *replica.Watcher) {
	if f.readLogs(true) {
		f.respond()
		return
	}
	f.keepDeadline()
	w.Tag.(*fetchSlot).part.Watch(w)
}

// onDeadline responds with the available records, because max.wait.ms has passed.
func (f *delayedFetch) onDeadline() {
	if f.loading > 0 {
		f.expired = true
		return
	}
	f.readLogs(true)
	f.respond()
}

// cancel ends the wait of the request, before the response or when the connection has
// ended.
func (f *delayedFetch) cancel() {
	f.unwatch()
	f.b.h.StopTimer(&f.timer)
	f.b.metrics.DelayedFetches--
	f.b.newPartitions.removeWaiting(f)
	f.b.ruleChanges.endDelay(&f.timer)
	f.turn++
	f.r = nil
}

func (f *delayedFetch) respond() {
	if f.r.delayed() {
		f.postpone()
		return
	}
	r := f.r
	if r.conn.cancel != nil {
		r.conn.cancel = nil
		f.cancel()
	}
	if !f.b.quotas.on || f.follower >= 0 || !f.throttled(r) {
		f.fillResponse()
	}
	f.r = nil
	if !r.finish() {
		return
	}
	if r.throttleMs > 0 { // on demand
		f.conn.mute(r.throttleMs)
	}
	f.b.h.SendParts(r.conn.id, f.enc.Encode(f.b.h, r.hdr.CorrelationID, &f.resp, f.regions))
}

// fillResponse writes the response in the order of the slots. In a session it contains only
// partitions that have changed.
func (f *delayedFetch) fillResponse() {
	f.regions = f.regions[:0]
	if f.resp.ErrorCode != 0 || !f.sessionIsCurrent() {
		return
	}
	for _, s := range f.slots {
		if s.part != nil {
			s.hosted.traffic.countFetch(s.res.Code)
		}
		if f.hasChanged(s) {
			f.fillPartition(f.nextPartition(&s.key), s)
			f.countBytesOut(s)
		}
	}
	f.openSession()
}

// nextPartition adds a partition to the response. Successive partitions of one topic
// share an entry.
func (f *delayedFetch) nextPartition(key *session.Key) *kmsg.FetchResponseTopicPartition {
	topics := f.resp.Topics
	if n := len(topics); n == 0 || topics[n-1].Topic != key.Topic || topics[n-1].TopicID != key.ID {
		if n < cap(topics) { // reuse the memory of an earlier response
			topics = topics[:n+1]
		} else {
			topics = append(topics, kmsg.NewFetchResponseTopic())
		}
		t := &topics[n]
		t.Topic, t.TopicID, t.Partitions = key.Topic, key.ID, t.Partitions[:0]
		f.resp.Topics = topics
	}
	t := &topics[len(topics)-1]
	t.Partitions = append(t.Partitions, kmsg.FetchResponseTopicPartition{})
	return &t.Partitions[len(t.Partitions)-1]
}

func (f *delayedFetch) fillPartition(out *kmsg.FetchResponseTopicPartition, s *fetchSlot) {
	*out = kmsg.NewFetchResponseTopicPartition()
	res := &s.res
	out.Partition, out.ErrorCode = s.key.Partition, res.Code
	out.HighWatermark, out.LastStableOffset, out.LogStartOffset = res.HW, res.LSO, res.LogStart
	out.RecordBatches = []byte{} // length 0, never null: librdkafka refuses null
	switch {
	case res.Code == kerr.UnknownTopicOrPartition.Code || res.Code == kerr.UnknownTopicID.Code || res.Code == kerr.TopicAuthorizationFailed.Code:
		out.AbortedTransactions = []kmsg.FetchResponseTopicPartitionAbortedTransaction{} // FetchResponse.partitionResponse
	case res.Code == 0 && res.Diverging == nil && s.args.Committed && f.follower < 0:
		out.AbortedTransactions = make([]kmsg.FetchResponseTopicPartitionAbortedTransaction, len(res.Aborted))
		for i, a := range res.Aborted {
			out.AbortedTransactions[i].ProducerID, out.AbortedTransactions[i].FirstOffset = a.Producer, a.First
		}
	}
	if out.ErrorCode == kerr.KafkaStorageError.Code && f.resp.Version <= 5 {
		out.ErrorCode = kerr.NotLeaderForPartition.Code // these clients do not have the code
	}
	if res.Code != 0 {
		out.HighWatermark, out.LastStableOffset, out.LogStartOffset = -1, -1, -1
	}
	if res.Diverging != nil {
		out.DivergingEpoch.Epoch, out.DivergingEpoch.EndOffset = res.Diverging.Epoch, res.Diverging.End
	}
	out.PreferredReadReplica = res.Preferred
	f.addCurrentLeader(out, s.topic)
	region := frame.Region{}
	if s.hasRecords() {
		region = frame.Region{File: res.Slice.File, Pos: res.Slice.Pos, Len: res.Slice.Len}
	}
	f.regions = append(f.regions, region)
}

func (s *fetchSlot) hasRecords() bool {
	return s.res.Code == 0 && s.res.Diverging == nil && s.res.Bytes > 0
}

// countBytesOut counts the records of a partition in the response.
func (f *delayedFetch) countBytesOut(s *fetchSlot) {
	switch {
	case !s.hasRecords():
	case f.follower < 0:
		s.hosted.traffic.BytesOut += int64(s.res.Bytes)
	default:
		f.b.metrics.ReplicationBytesOut += int64(s.res.Bytes)
		if s.hosted.leaderThrottled() {
			f.b.leaderQuota.add(f.b.h.Now(), s.res.Bytes)
		}
	}
}

// addCurrentLeader adds the current leader to the response (KIP-951).
func (f *delayedFetch) addCurrentLeader(out *kmsg.FetchResponseTopicPartition, topic *image.Topic) {
	if f.resp.Version < 16 || out.ErrorCode != kerr.NotLeaderForPartition.Code && out.ErrorCode != kerr.FencedLeaderEpoch.Code {
		return
	}
	p := topic.Partition(out.Partition)
	if p == nil {
		return
	}
	out.CurrentLeader.LeaderID, out.CurrentLeader.LeaderEpoch = p.Leader, p.LeaderEpoch
	if f.follower >= 0 {
		return // a follower has the addresses of brokers from the metadata log
	}
	for i := range f.resp.Brokers {
		if f.resp.Brokers[i].NodeID == p.Leader {
			return
		}
	}
	br := f.b.image.Broker(p.Leader)
	if host, port, ok := f.conn.endpoint(br); ok {
		f.resp.Brokers = append(f.resp.Brokers, kmsg.FetchResponseBroker{NodeID: br.ID, Host: host, Port: port, Rack: br.Rack})
	}
}
