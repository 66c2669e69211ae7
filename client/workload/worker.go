package workload

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client"
	"trial/client/internal/pending"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
	"trial/internal/data/xslices"
)

// Guarantees of a worker for each record that it reads: the order of reading, writing and
// committing.
const (
	AtLeastOnce = iota // writes, then commits what it has read
	AtMostOnce         // commits, then writes
	ExactlyOnce        // writes and commits in one transaction
	// AutoCommit is enable.auto.commit=true, Kafka's default. The consumer periodically commits its
	// positions between two polls. By then the application has processed all records of the last
	// poll.
	AutoCommit
	// AutoCommitAsync is the same with an application that processes records in other threads while
	// it polls. The consumer then commits records that are not processed yet.
	AutoCommitAsync
)

// WorkerSettings are the settings of a worker.
type WorkerSettings struct {
	FetchSettings
	SendSettings
	TxnSettings     // with ExactlyOnce
	Aborts      int // one transaction in so many is aborted; 0: none

	Input       int            // it reads the first so many topics; 0: all except its output topic
	Output      int            // number of the topic that it writes to
	RecordBytes int            // size of a value
	Promise     int            // AtLeastOnce, AtMostOnce, ExactlyOnce, AutoCommit or AutoCommitAsync
	Think       clock.Duration // with AutoCommitAsync: mean processing time of a record
	// Slow is the longest time that the assignor or a revocation takes, before Until. One in three is slow.
	Slow clock.Duration
	// Resubscribe is the mean time between two changes of the subscription, before Until; 0: it never changes.
	Resubscribe clock.Duration
	Pattern     bool // with the consumer protocol: it subscribes with a regular expression

	Group        int             // group.id is g1, g2, ...
	GroupSession clock.Duration  // session.timeout.ms
	MaxPollMs    int             // max.poll.interval.ms
	Protocol     client.Protocol // group.protocol
	Assignor     client.Assignor // partition.assignment.strategy
	Static       bool            // group.instance.id is set
	Latest       bool            // auto.offset.reset=latest, Kafka's default; otherwise earliest

	// Notes is the maximum size of the metadata of a committed offset. It may be more than
	// offset.metadata.max.bytes.
	Notes int
	Keep  clock.Duration // retention time in OffsetCommit requests, as of clients before Kafka 2.1; 0: none
	Old   bool           // it joins as clients before Kafka 0.10.1 do, which send no rebalance timeout
}

// worker is a member of a group. It writes one record to the output topic for each record that it
// reads.
type worker struct {
	*program
	cfg      WorkerSettings
	k        *client.Consumer
	m        *client.Member
	member   RecordedMember
	p        *RecordedProducer
	counter  uint64
	assigned history.MemberExpelled // the fact for the loss of its latest assignment

	parts          []workPart // in the order in which they were assigned
	txn            int64      // open transaction, 0: none
	inputs         pending.Inputs
	unacknowledged int             // outputs without an acknowledgement
	pool           pool            // other threads that process records
	failedOutputs  []pending.Input // inputs whose output failed and is written again soon
	outputLost     bool            // an output will never be written, so the offsets must not be committed
	committing     bool            // a commit or an abort is in progress
	revoke         func()          // called when that has ended
	draining       clock.Instant   // when an output was last acknowledged during the current revocation, or 0
	overloaded     clock.Instant   // see Membership.Overloaded
	incarnations   int
	staleClaim     bool // the reason of its last restart, see client.Member.FailedOnStaleClaim
	stopped        bool
	commitTimer    engine.Timer
	retryTimer     engine.Timer
	closeTimer     engine.Timer // time limit for leaving the group
	subscribeTimer engine.Timer // next change of the subscription
	slowTimer      engine.Timer // end of a slow callback
}

// workPart is a partition that the worker reads.
type workPart struct {
	Owned
	committed    int64 // committed offset, as far as the worker knows; -1 before the first position
	next         int64
	epoch        int32 // leader epoch of the record before next, -1 unknown
	hasCommitted bool  // the group has a committed offset, as far as the worker knows
}

func (w *worker) boot() error {
	w.commitTimer.Class, w.commitTimer.Fire = timers.OffsetCommit, w.commit
	w.retryTimer.Class, w.retryTimer.Fire = timers.Application, w.writeAgain
	w.pool.h, w.pool.work = w.h, w.writeLater
	w.pool.timer.Class, w.pool.timer.Fire = timers.Application, w.pool.run
	w.member = RecordedMember{Recorder: w.Recorder, Group: int32(w.cfg.Group)}
	if w.cfg.Static {
		w.member.Instance = "i" + strconv.Itoa(int(w.h.Node()))
	}
	w.incarnations++
	cfg := w.consumerConfig(&w.cfg.FetchSettings)
	cfg.ReadCommitted = true
	if w.cfg.Latest {
		cfg.AutoOffsetReset = client.ResetLatest
	}
	if w.cfg.Old {
		cfg.MaxVersions = append(slices.Clone(cfg.MaxVersions), client.VersionCap{Key: int16(kmsg.JoinGroup), Max: 0})
	}
	cfg.Stream += strconv.Itoa(w.incarnations)
	cfg.OnRecord, cfg.OnPosition = w.onRecord, w.onPosition
	var err error
	if w.k, err = client.NewConsumer(w.h, cfg); err != nil {
		return err
	}
	instance := w.run.Instance() // first, because it names the random stream of the producer
	out := w.txnConfig(&w.cfg.SendSettings, &w.cfg.TxnSettings)
	if w.cfg.Promise != ExactlyOnce {
		out.TransactionalID = ""
	}
	w.p, err = NewRecordedProducer(w.h, w.run.History, instance, out)
	return err
}

// begin joins the group. A transactional worker first ends the transaction of its predecessor.
func (w *worker) begin() {
	if !w.hasTopics(w.p.Cluster(), w.topicName(w.cfg.Output)) || !w.hasTopics(w.k.Cluster(), w.reads()...) {
		w.after(50*clock.Millisecond, w.begin)
		return
	}
	if w.cfg.Promise != ExactlyOnce {
		w.join()
		return
	}
	w.p.InitTransactions(func(r client.TxnResult) {
		if r.Outcome != history.OK {
			w.restart(r.Err)
			return
		}
		w.join()
	})
}

// hasTopics reports whether the metadata of a client has the topics. Without their ids, events in the
// history cannot refer to them.
func (w *worker) hasTopics(c *client.Cluster, topics ...string) bool {
	all := true
	for _, t := range topics {
		c.Want(t)
		_, known := c.Topic(t)
		all = all && known
	}
	return all
}

// reads lists the topics that the group reads.
func (w *worker) reads() []string {
	if w.cfg.Input > 0 {
		return w.topics()[:w.cfg.Input]
	}
	return slices.Delete(w.topics(), w.cfg.Output, w.cfg.Output+1)
}

func (w *worker) join() {
	cfg := client.DefaultGroupConfig(w.run.GroupID(int32(w.cfg.Group)), w.reads()...)
	override(&cfg.SessionTimeout, w.cfg.GroupSession)
	override(&cfg.MaxPollInterval, clock.Ms(int64(w.cfg.MaxPollMs)))
	cfg.OffsetRetention = w.cfg.Keep
	cfg.HeartbeatInterval = min(cfg.HeartbeatInterval, cfg.SessionTimeout/3)
	cfg.APITimeout = 2 * max(w.common.Request, clock.Second)
	cfg.Protocol, cfg.Assignor, cfg.Pattern = w.cfg.Protocol, w.cfg.Assignor, w.cfg.Pattern
	if w.cfg.Static {
		cfg.InstanceID = w.run.name(w.member.Instance)
	}
	cfg.OnAssigned, cfg.OnRevoked, cfg.OnLost, cfg.OnError = w.onAssigned, w.onRevoked, w.onLost, w.restart
	cfg.OnAssigning = w.slowly
	m, err := client.NewMember(w.k, cfg)
	if err != nil {
		w.end(err)
		return
	}
	w.m = m
	w.arm()
	w.armResubscribe()
}

// arm schedules the next commit.
func (w *worker) arm() {
	w.h.SetTimer(&w.commitTimer, w.h.Now().Add(w.jittered(w.common.Every)))
}

// restart replaces all clients of the worker, as after a crash. Only a new producer can find out how
// a transaction ended.
func (w *worker) restart(err error) {
	if w.ended {
		return
	}
	w.h.Logf(engine.Info, "worker restarts its clients: %v", err)
	w.reportFatal(err)
	w.staleClaim = w.m != nil && w.m.FailedOnStaleClaim()
	w.closeClients()
	if w.stopped {
		w.closeTimer.Fire()
		return
	}
	if err := w.boot(); err != nil {
		w.end(err)
		return
	}
	w.after(w.jittered(200*clock.Millisecond), w.begin)
}

// closeClients closes the clients without leaving the group.
func (w *worker) closeClients() {
	w.h.StopTimer(&w.commitTimer)
	w.h.StopTimer(&w.retryTimer)
	w.h.StopTimer(&w.slowTimer)
	w.h.StopTimer(&w.subscribeTimer)
	w.recordAssignment(history.Lost, w.names(), history.WhyClosed)
	w.parts, w.inputs, w.txn, w.unacknowledged, w.committing, w.revoke = nil, pending.Inputs{}, 0, 0, false, nil
	w.failedOutputs, w.outputLost = nil, false
	if w.m != nil {
		w.m.Kill()
		w.m = nil
	}
	w.k.Close()
	w.p.Abandon()
}

func (w *worker) names() []client.TopicPartition {
	return xslices.Map(w.parts, func(p workPart) client.TopicPartition { return p.TopicPartition })
}

func (w *worker) find(p client.TopicPartition) *workPart {
	return xslices.Find(w.parts, func(x *workPart) bool { return x.TopicPartition == p })
}

// recordAssignment records the assignment or loss of partitions.
func (w *worker) recordAssignment(kind history.Kind, parts []client.TopicPartition, why string) {
	for _, p := range parts {
		if o := w.find(p); o != nil {
			w.member.Assignment(kind, w.m, o.Owned, why)
		}
	}
}

func (w *worker) onAssigned(parts []client.TopicPartition) {
	id, generation := w.m.Generation()
	w.assigned = history.MemberExpelled{Group: w.run.GroupID(int32(w.cfg.Group)), ID: id, Generation: generation, Since: w.h.Now()}
	for _, p := range parts {
		w.parts = append(w.parts, workPart{Owned: w.member.Own(w.k, p), committed: -1, next: -1, epoch: -1})
	}
	for i := range w.parts {
		w.parts[i].Generation = generation
	}
	w.recordAssignment(history.Assigned, w.names(), "")
}

func (w *worker) onRevoked(parts []client.TopicPartition, then func()) {
	w.draining = 0
	w.revoke = func() {
		w.overloaded = 0
		w.recordAssignment(history.Revoked, parts, "")
		w.parts = slices.DeleteFunc(w.parts, func(p workPart) bool { return slices.Contains(parts, p.TopicPartition) })
		w.slowly(then)
	}
	if !w.committing {
		w.commit()
	}
}

func (w *worker) onLost(parts []client.TopicPartition, then func()) {
	if w.m != nil && w.m.Expelled() && w.h.Observed() {
		w.h.Emit(w.assigned)
	}
	if w.revoke != nil && w.unacknowledged > 0 {
		w.overloaded = w.draining
	}
	w.recordAssignment(history.Lost, parts, "")
	w.parts = slices.DeleteFunc(w.parts, func(p workPart) bool { return slices.Contains(parts, p.TopicPartition) })
	w.inputs.Drop(parts)
	w.revoke = then
	switch {
	case w.committing:
	case w.txn != 0:
		w.abort()
	default:
		w.revoke = nil
		then()
	}
}

func (w *worker) onPosition(topic string, id client.TopicID, partition int32, offset int64, why string) {
	o := w.find(client.TopicPartition{Topic: topic, Partition: partition})
	if o == nil {
		return
	}
	if o.ID != id && o.ID != (client.TopicID{}) {
		w.replaceTopic(o, id)
	}
	o.ID, o.next, o.epoch = id, offset, -1
	if o.committed < 0 || why != history.WhySeek {
		o.committed = offset
	}
	w.Add(Positioned(w.k, o.Session, true, topic, id, partition, offset, why))
}

// replaceTopic records that a partition of a new topic replaces the one of a deleted topic with the same name. The
// member keeps its assignment, which has names and no ids.
func (w *worker) replaceTopic(o *workPart, id client.TopicID) {
	one := []client.TopicPartition{o.TopicPartition}
	w.recordAssignment(history.Lost, one, "")
	o.ID, o.Session = id, w.run.History.NewSession()
	w.recordAssignment(history.Assigned, one, "")
}

func (w *worker) onRecord(r *client.Record) {
	o := w.find(client.TopicPartition{Topic: r.Topic, Partition: r.Partition})
	if o == nil {
		return
	}
	if w.committing { // the partition was assigned during a commit: read the record again afterwards
		w.k.Pause(r.Topic, r.Partition)
		w.k.Seek(r.Topic, r.Partition, r.Offset)
		return
	}
	e := Observed(history.Delivered, r)
	e.Session, e.Committed = o.Session, true
	w.Add(e)
	o.next, o.epoch = r.Offset+1, r.LeaderEpoch
	in := pending.Input{TopicPartition: o.TopicPartition, TopicID: o.ID, Session: o.Session, Offset: r.Offset, Record: e.Record}
	w.inputs.Add(in)
	switch w.cfg.Promise {
	case AtMostOnce:
		return
	case AutoCommitAsync:
		w.processLater(in)
		return
	}
	if w.cfg.Promise == ExactlyOnce && w.txn == 0 {
		var err error
		if w.txn, err = w.beginTxn(w.p); err != nil {
			w.after(0, func() { w.restart(err) })
			return
		}
	}
	w.write(in)
}

// commit commits the work since the last commit. It is called periodically and before partitions
// are revoked.
func (w *worker) commit() {
	w.h.StopTimer(&w.commitTimer)
	if w.committing || w.m == nil {
		return
	}
	offsets := w.offsets()
	if len(offsets) == 0 && w.txn == 0 {
		w.resume()
		return
	}
	w.committing = true
	w.pause(true)
	switch {
	case w.cfg.Promise != ExactlyOnce:
		w.commitPlain(offsets)
	case w.cfg.Aborts > 0 && w.rng.Chance(1, int64(w.cfg.Aborts)):
		w.abort()
	default:
		w.commitTxn(offsets)
	}
}

// autoCommits reports whether the consumer commits by itself. It then commits all its positions, even
// those that have not changed (ConsumerCoordinator.maybeAutoCommitOffsetsAsync).
func (w *worker) autoCommits() bool {
	return w.cfg.Promise == AutoCommit || w.cfg.Promise == AutoCommitAsync
}

// awaitsOutputs reports whether offsets are committed only after their outputs are acknowledged.
func (w *worker) awaitsOutputs() bool {
	return w.cfg.Promise == AtLeastOnce || w.cfg.Promise == AutoCommit
}

func (w *worker) pause(paused bool) {
	for i := range w.parts {
		if p := &w.parts[i]; paused {
			w.k.Pause(p.Topic, p.Partition)
		} else {
			w.k.Resume(p.Topic, p.Partition)
		}
	}
}

// resume continues reading after a commit, or completes a revocation.
func (w *worker) resume() {
	w.committing = false
	if then := w.revoke; then != nil {
		w.revoke = nil
		then()
	}
	w.pause(false)
	if !w.stopped {
		w.arm()
	}
}

func (w *worker) offsets() (list []client.GroupOffset) {
	metadata := w.commitMetadata(w.cfg.Notes)
	for i := range w.parts {
		if p := &w.parts[i]; p.next > p.committed && p.committed >= 0 || w.autoCommits() && p.next >= 0 && !p.hasCommitted {
			list = append(list, client.GroupOffset{TopicPartition: p.TopicPartition, Offset: p.next, LeaderEpoch: p.epoch, Metadata: metadata})
		}
	}
	slices.SortStableFunc(list, func(a, b client.GroupOffset) int { return client.ByTopic(a.TopicPartition, b.TopicPartition) })
	return list
}

// positions adds to offsets what the history needs.
func (w *worker) positions(offsets []client.GroupOffset) []Position {
	return xslices.Map(offsets, func(o client.GroupOffset) Position {
		p, why := w.find(o.TopicPartition), ""
		if !w.run.serves(client.Topic{Name: o.Topic, ID: p.ID}) {
			why = history.WhyUnsettled
		}
		return Position{o, p.ID, p.Session, why}
	})
}

// onCommitted notes that offsets are committed.
func (w *worker) onCommitted(offsets []client.GroupOffset) {
	for _, o := range offsets {
		if p := w.find(o.TopicPartition); p != nil {
			p.committed, p.hasCommitted = max(p.committed, o.Offset), true
		}
	}
	w.inputs.Clear()
}

// commitPlain commits offsets without a transaction: after all outputs are acknowledged, or before
// any is written.
func (w *worker) commitPlain(offsets []client.GroupOffset) {
	if w.unacknowledged > 0 && w.awaitsOutputs() {
		w.p.Flush(func() {
			var wait clock.Duration
			if len(w.failedOutputs) > 0 {
				wait = w.backoff()
			}
			w.after(wait, func() { w.commitPlain(w.offsets()) })
		})
		return
	}
	if w.m == nil || len(offsets) == 0 || w.outputLost {
		w.resume()
		return
	}
	m := w.m
	w.member.Commit(m, w.positions(offsets), func(outcome history.Outcome, _ error) {
		if w.m != m {
			return
		}
		switch {
		case outcome == history.OK:
			inputs := w.inputs.All()
			w.onCommitted(offsets)
			if w.cfg.Promise == AtMostOnce {
				for _, in := range inputs {
					w.write(in)
				}
			}
		case w.cfg.Promise == AtMostOnce: // write no outputs for offsets that may be committed; if they are not, read them again
			w.inputs.Clear()
			if outcome == history.Fail {
				w.seekCommitted()
			} else {
				w.onCommitted(offsets)
			}
		}
		w.resume()
	})
}

// seekCommitted continues reading at the committed offsets.
func (w *worker) seekCommitted() {
	w.inputs.Clear()
	for i := range w.parts {
		if p := &w.parts[i]; p.committed >= 0 && p.next != p.committed {
			w.k.Seek(p.Topic, p.Partition, p.committed)
		}
	}
}
