package scripted

import (
	"slices"
	"strconv"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// groupProgram is one incarnation of a GroupConsumer.
type groupProgram struct {
	incarnation
	g      *GroupConsumer
	k      *client.Consumer
	m      *client.Member      // nil before it joins, and after it has left
	as     *client.GroupMember // the latest membership of m
	member workload.RecordedMember
	starts int // number of clients that this process has created

	parts     []groupPart
	polls     []*Polled // calls of Poll that have not started
	poll      *Polled   // the call of Poll in progress
	gone      *revocation
	commits   int  // in progress
	seeking   bool // to the committed offsets
	paused    bool // no records are delivered
	expired   bool // it has left the group, because the caller did not poll
	w         *worker
	closing   bool // the consumer is being closed
	ending    bool // and the process, too
	toldClose bool // the caller's OnRevoked has got all partitions for that

	joined    bool                      // this client has begun to join
	untold    [][]client.TopicPartition // arguments of the caller's OnAssigned, which wait for a poll
	lost      []groupPart               // the same for OnLost
	afterSeek []*Asked                  // commits that wait for the seek in progress
	failure   pollFailure
	locating  *positionCall // in progress, or nil

	commitAt clock.Instant // time of the next automatic commit
	pollEnd  clock.Instant // when the call of Poll in progress times out

	places map[client.TopicPartition]int // in parts; find renews them when they are out of date

	joinTimer, commitTimer, pollTimer, busyTimer, closeTimer, positionTimer engine.Timer
}

// groupPart is a partition that the consumer owns.
type groupPart struct {
	workload.Owned
	first     int64 // first position; -1 unknown
	next      int64 // after the last record that the application has
	epoch     int32 // leader epoch of that record, -1 unknown
	committed int64 // by this consumer; -1 none

	paused bool // by the caller
	seeks  int  // of the caller, which the client has not seen yet
	read   bool // the application has records of it
	beyond bool // the caller has chosen a position that may be after the end of the log
}

// position is the position of the application in a partition.
type position struct {
	workload.Position
	moved bool // the application has records of this session
}

// revocation is a list of partitions that the consumer must return, or has lost.
type revocation struct {
	parts     []client.TopicPartition
	kind      history.Kind // Revoked or Lost
	committed bool         // the automatic commit has ended
	told      bool         // the caller's OnRevoked or OnLost was called
	waits     bool         // and the caller has not continued yet
	then      func()
}

// Boot starts the clients.
func (l *groupProgram) Boot(h engine.Host) {
	l.boot(h)
	l.member = workload.RecordedMember{Recorder: l.rec, Group: l.g.number, Instance: l.g.cfg.InstanceID}
	l.joinTimer.Fire, l.commitTimer.Fire, l.pollTimer.Fire = l.join, l.autoCommit, l.endPoll
	l.busyTimer.Fire = l.onPollTimeout
	l.start()
	l.startWork()
}

func (l *groupProgram) start() {
	l.starts++
	cfg := consumerCallbacks(l.node.Cluster, l.g.cfg.Consumer, l)
	cfg.Stream += strconv.Itoa(l.starts)
	h := l.h
	if tapped, ok := h.(interface{ Groupless() engine.Host }); ok && l.g.alone {
		h = tapped.Groupless()
	}
	k, err := client.NewConsumer(h, cfg)
	if err != nil {
		l.node.Exit(l.h, err)
		return
	}
	l.k, l.g.err, l.as = k, nil, &client.GroupMember{}
	if l.g.cfg.ManualPoll {
		k.EndPoll(false)
		k.Locate(!l.g.joinsInPoll)
		l.awaitRecords()
	}
	l.attendGroup()
}

// join joins the group when the metadata of its topics are known, since events in the history need their ids.
func (l *groupProgram) join() {
	for _, t := range l.g.cfg.Topics {
		l.k.Cluster().Want(t)
		if _, known := l.k.Cluster().Topic(t); !known {
			l.noteDeniedTopics()
			l.h.SetTimer(&l.joinTimer, l.h.Now().Add(retryEvery))
			return
		}
	}
	m, err := client.NewMember(l.k, l.memberCallbacks())
	if err != nil {
		l.node.Exit(l.h, err)
		return
	}
	l.m = m
	if l.g.cfg.AutoCommit && m.Cooperative() {
		m.BeforeJoin(func() { l.commitConsumed() })
	}
	m.BeginPoll(l.failPoll)
	l.awaitPoll()
	l.scheduleCommit()
}

// closeLimit is the default time limit of KafkaConsumer.close.
const closeLimit = 30 * clock.Second

// Stop leaves the group and ends the process.
func (l *groupProgram) Stop() {
	if l.stopWork() {
		return
	}
	if l.ending = true; !l.closing {
		l.close(l.exit)
	}
}

func (l *groupProgram) exit() {
	if l.k != nil {
		l.closeClients()
		l.endAll(ErrCrashed)
		l.k = nil
		l.node.Exit(l.h, nil)
	}
}

// Lost ends the open operations of a killed process.
func (l *groupProgram) Lost() {
	l.w = nil
	l.endAll(ErrCrashed)
}

func (l *groupProgram) endAll(err error) {
	l.endOpen(err)
	for _, p := range l.polls {
		p.Done = true
	}
	if l.polls = nil; l.poll != nil {
		l.poll.Done, l.poll = true, nil
	}
}

// closeClients closes the clients without leaving the group.
func (l *groupProgram) closeClients() {
	l.recordAssignment(history.Lost, l.names())
	l.parts, l.gone, l.commits = nil, nil, 0
	l.seeking, l.paused, l.expired, l.closing = false, false, false, false
	l.joined, l.untold, l.afterSeek, l.failure = false, nil, nil, pollFailure{}
	if l.m != nil {
		l.m.Kill()
		l.m = nil
	}
	l.k.Close()
}

// close leaves the group and calls then, at the latest after closeLimit (KafkaConsumer.close).
func (l *groupProgram) close(then func()) {
	l.h.StopTimer(&l.joinTimer)
	l.h.StopTimer(&l.commitTimer)
	l.h.StopTimer(&l.busyTimer)
	l.tellLost()
	if l.m == nil {
		then()
		return
	}
	l.closing = true
	l.closeTimer.Fire = then
	l.h.SetTimer(&l.closeTimer, l.h.Now().Add(closeLimit))
	l.m.Close(then)
	l.continueRevocation()
}

// restart replaces the clients. The operations of the caller that are in old have no result then.
func (l *groupProgram) restart(old []*Asked) {
	for _, a := range slices.Clone(old) {
		l.end(a, ErrCrashed, true)
	}
	if l.closing {
		return
	}
	l.close(l.replace)
}

func (l *groupProgram) replace() {
	if l.ending { // Stop came in the meantime
		l.exit()
		return
	}
	l.h.StopTimer(&l.closeTimer)
	l.closeClients()
	l.start()
}

func (l *groupProgram) find(topic string, partition int32) *groupPart {
	name := client.TopicPartition{Topic: topic, Partition: partition}
	if i, seen := l.places[name]; seen && i < len(l.parts) && l.parts[i].TopicPartition == name {
		return &l.parts[i]
	}
	if !slices.ContainsFunc(l.parts, func(p groupPart) bool { return p.TopicPartition == name }) {
		return nil
	}
	l.places = make(map[client.TopicPartition]int, len(l.parts))
	for i := range slices.Backward(l.parts) {
		l.places[l.parts[i].TopicPartition] = i
	}
	return &l.parts[l.places[name]]
}

func (l *groupProgram) names() []client.TopicPartition { return namesOf(l.parts) }

func namesOf(parts []groupPart) []client.TopicPartition {
	return xslices.Map(parts, func(p groupPart) client.TopicPartition { return p.TopicPartition })
}

// onGroupError ends the membership after an error that the client cannot handle, such as FENCED_INSTANCE_ID.
func (l *groupProgram) onGroupError(err error) {
	l.h.Logf(engine.Info, "%s has left group %s: %v", l.g.Name(), l.g.cfg.GroupID, err)
	l.g.err = err
	l.recordAssignment(history.Lost, l.names())
	l.parts, l.gone, l.commits, l.m = nil, nil, 0, nil
	l.endAll(err)
	tellUser("OnError", l.g.cfg.OnError, err)
}

func (l *groupProgram) onPosition(topic string, id client.TopicID, partition int32, offset int64, why string) {
	p := l.find(topic, partition)
	if p == nil {
		return
	}
	if p.ID != id && p.ID != (client.TopicID{}) {
		l.replaceTopic(p, id)
	}
	if p.seeks == 0 {
		p.next, p.epoch = offset, -1
	}
	if p.ID = id; p.first < 0 {
		p.first = offset
		if name := plan.PartitionName(topic, partition); why == history.WhyPolicy && offset > 0 && l.g.cfg.Consumer.AutoOffsetReset == client.ResetLatest && !slices.Contains(l.g.skipped, name) {
			l.g.skipped = append(l.g.skipped, name)
		}
	}
	if why == history.WhySeek || l.g.joinsInPoll { // the others may get a partition again without the caller's knowledge
		l.updatePolled(p)
	}
	l.awaitRecords()
	l.answerPosition()
	if p.beyond && (why == history.WhyReset || why == history.WhyLatest) {
		why = history.WhySeek // the caller has caused the reset, and no record is lost
	}
	p.beyond = (why == history.WhySeek || why == history.WhyStart) && l.g.anySought() && offset > l.g.s.knownEnd(topic, partition)
	if id == (client.TopicID{}) {
		return // a standalone consumer may seek before it has metadata
	}
	l.rec.Add(workload.Positioned(l.k, p.Session, l.g.cfg.Consumer.ReadCommitted, topic, id, partition, offset, why))
}

// replaceTopic records that a topic was deleted and created again. The member keeps its assignment, which has names and
// no ids, but for the checkers this is another partition.
func (l *groupProgram) replaceTopic(p *groupPart, id client.TopicID) {
	one := []client.TopicPartition{p.TopicPartition}
	l.recordAssignment(history.Lost, one)
	p.ID, p.Session, p.first, p.committed = id, l.node.Cluster.History.NewSession(), -1, -1
	l.recordAssignment(history.Assigned, one)
}

// onRecord gives a record to the application.
func (l *groupProgram) onRecord(r *client.Record) {
	p := l.find(r.Topic, r.Partition)
	if p == nil {
		return
	}
	e := delivered(l.node.Cluster, r)
	e.Session, e.Committed = p.Session, l.g.cfg.Consumer.ReadCommitted
	l.rec.Add(e)
	in := recordOf(l.node.Cluster, r, l.h.Now())
	l.g.records = xslices.AppendLong(l.g.records, in)
	if l.poll != nil {
		l.poll.Records = xslices.AppendLong(l.poll.Records, in)
	}
	p.next, p.epoch, p.read, p.beyond = r.Offset+1, r.LeaderEpoch, true, false
	if l.g.alone {
		return
	}
	l.node.Process()
	done := history.Event{Kind: history.Processed, Group: l.g.number, Session: p.Session, Topic: history.TopicID(p.ID), Partition: p.Partition, Offset: r.Offset, Record: e.Record}
	if l.w != nil && l.poll != nil {
		l.w.events = append(l.w.events, done)
		done.Why = history.WhyPolled
	}
	l.rec.Add(done)
}

func (l *groupProgram) onFetchError(topic string, partition int32, offset int64, err error) {
	p := l.find(topic, partition)
	switch {
	case p == nil:
		p = &groupPart{} // without a session the error is only logged
	case l.k.PositionErr(topic, partition) != nil: // each poll fails until a seek
		l.answerPosition()
		l.awaitRecords()
	case failsPoll(err):
		l.failPoll(err)
	}
	l.rec.FetchError(p.Session, p.ID, topic, partition, offset, err)
}
