package workload

import (
	"slices"
	"strings"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
)

// KeeperSettings are the settings of a keeper.
type KeeperSettings struct {
	TxnSettings     // TxnID 0: no transactions
	Group       int // group.id is g1, g2, ...
	Notes       int // see WorkerSettings
	// Think is the mean time for which a transaction stays open after it has sent its offset.
	Think clock.Duration
	// Members: the group has members, which are clients of other nodes.
	Members bool
}

// offsetAdmin sets the offsets of a group without members, some of them in transactions. It periodically
// deletes the group with all its offsets.
type offsetAdmin struct {
	adminBase
	cfg KeeperSettings
	p   *client.Producer // nil: no transaction is possible yet

	scanned   int64 // events of the history, see committedByMembers
	committed []targetOffset
}

type targetOffset struct {
	topic     string
	id        client.TopicID
	partition int32
}

func (w *offsetAdmin) begin() {
	if w.over() {
		return
	}
	i := w.rng.Pick(w.numTopics())
	at := targetOffset{topic: w.topicName(i), partition: int32(w.rng.Pick(w.partitionsOf(i)))}
	w.a.Cluster().Want(at.topic)
	t, known := w.a.Cluster().Topic(at.topic)
	if at.id = t.ID; !known || at.partition >= t.Partitions {
		w.pause(w.begin)
		return
	}
	if w.cfg.Members {
		w.manage(at)
		return
	}
	switch pick := w.rng.Pick(10); {
	case pick == 0:
		w.remove()
	case pick <= 2 && w.cfg.TxnID > 0:
		w.inTransaction(at)
	case pick >= 8:
		w.queryOffsets(at)
	default:
		w.commit(at, func() { w.pause(w.begin) })
	}
}

func (w *offsetAdmin) group() string { return w.run.GroupID(int32(w.cfg.Group)) }

// recordCommit records the request to set an offset, or to remove it if it is -1.
func (w *offsetAdmin) recordCommit(at targetOffset, offset int64) (done func(history.Outcome, int16)) {
	op, why := w.run.History.NewOp(), ""
	if !w.run.serves(client.Topic{Name: at.topic, ID: at.id}) {
		why = history.WhyUnsettled
	}
	w.Add(history.Event{Kind: history.CommitInvoked, Op: op, Why: why, Group: int32(w.cfg.Group), Topic: history.TopicID(at.id), Partition: at.partition, Offset: offset})
	w.inProgress++
	return func(outcome history.Outcome, code int16) {
		w.inProgress--
		w.Add(history.Event{Kind: history.CommitDone, Op: op, Outcome: outcome, Err: code})
	}
}

func (w *offsetAdmin) offset(at targetOffset) client.GroupOffset {
	return client.GroupOffset{
		TopicPartition: client.TopicPartition{Topic: at.topic, Partition: at.partition}, Offset: w.rng.N(1 << 20), LeaderEpoch: int32(w.rng.Between(-1, 5)),
		Metadata: w.commitMetadata(w.cfg.Notes),
	}
}

// commitMetadata returns the metadata of a commit, which may be longer than the cluster allows.
func (p *program) commitMetadata(limit int) string {
	if limit == 0 {
		return ""
	}
	return strings.Repeat("n", int(p.rng.N(int64(limit)+1)))
}

func (w *offsetAdmin) commit(at targetOffset, then func()) {
	o := w.offset(at)
	done := w.recordCommit(at, o.Offset)
	w.a.CommitOffset(w.group(), o, func(r client.AdminReply) {
		done(r.Outcome, r.Code)
		then()
	})
}

// queryOffsets queries the committed offsets of a group, as tools that monitor the lag do: mostly without
// requireStable, which is the default of Kafka's admin client. The checker of the coordinators
// verifies the response. An earlier coordinator may still respond with old offsets.
func (w *offsetAdmin) queryOffsets(at targetOffset) {
	w.inProgress++
	group, read := w.run.groups[w.rng.Pick(len(w.run.groups))].id, w.a.GroupOffsetsNow
	if w.rng.Pick(4) == 0 {
		read = w.a.GroupOffsets
	}
	read(group, at.topic, []int32{at.partition}, func([]client.GroupOffset, int16) {
		w.inProgress--
		w.pause(w.begin)
	})
}

// remove deletes the group, including the offsets that an earlier incarnation of this client has
// set.
func (w *offsetAdmin) remove() {
	var all []client.Topic
	for i := range w.numTopics() {
		w.a.Cluster().Want(w.topicName(i))
		t, known := w.a.Cluster().Topic(w.topicName(i))
		if !known {
			w.pause(w.begin)
			return
		}
		all = append(all, t)
	}
	var ends []func(history.Outcome, int16)
	for _, t := range all {
		for p := range t.Partitions {
			ends = append(ends, w.recordCommit(targetOffset{t.Name, t.ID, p}, -1))
		}
	}
	for _, at := range w.committedByMembers() { // they may have newer metadata
		if !slices.ContainsFunc(all, func(t client.Topic) bool { return t.ID == at.id && at.partition < t.Partitions }) {
			ends = append(ends, w.recordCommit(at, -1))
		}
	}
	w.a.DeleteGroup(w.group(), func(r client.AdminReply) {
		for _, end := range ends {
			end(r.Outcome, r.Code)
		}
		w.pause(w.begin)
	})
}

// committedByMembers returns the partitions, without their topic names, for which the history has a commit of the group,
// also in a transaction.
func (w *offsetAdmin) committedByMembers() []targetOffset {
	for h := w.run.History; w.cfg.Members && w.scanned < h.Len(); w.scanned++ {
		if e := h.At(w.scanned); (e.Kind == history.CommitInvoked || e.Kind == history.TxnOffsets) && e.Group == int32(w.cfg.Group) {
			w.committed = xslices.AppendNew(w.committed, targetOffset{id: client.TopicID(e.Topic), partition: e.Partition})
		}
	}
	return w.committed
}

// inTransaction sets an offset in a transaction, and then, before the transaction ends, the same
// offset without one. The later request must win.
func (w *offsetAdmin) inTransaction(at targetOffset) {
	if w.p == nil {
		w.initialize()
		return
	}
	if err := w.p.BeginTransaction(); err != nil {
		w.closeProducer(err)
		return
	}
	o := w.offset(at)
	done := w.recordCommit(at, o.Offset)
	fail := func(r client.TxnResult) {
		done(history.Info, client.Code(r.Err))
		w.closeProducer(r.Err)
	}
	w.p.SendOffsets([]client.GroupOffset{o}, client.GroupMember{Group: w.group(), Generation: -1}, func(r client.TxnResult) {
		if r.Outcome != history.OK {
			fail(r)
			return
		}
		end := func() {
			w.p.EndTransaction(true, func(r client.TxnResult) {
				if r.Outcome != history.OK {
					fail(r)
					return
				}
				done(history.OK, 0)
				w.pause(w.begin)
			})
		}
		if w.cfg.Think > 0 {
			w.after(w.jittered(w.cfg.Think), func() { w.commit(at, end) })
		} else {
			w.commit(at, end)
		}
	})
}

func (w *offsetAdmin) initialize() {
	p, err := client.NewProducer(w.h, w.txnConfig(&SendSettings{}, &w.cfg.TxnSettings))
	if err != nil {
		w.h.Logf(engine.Error, "%s: %v", w.kind, err)
		return
	}
	p.InitTransactions(func(r client.TxnResult) {
		if r.Outcome == history.OK {
			w.p = p
		} else {
			p.Close()
		}
		w.pause(w.begin)
	})
}

// closeProducer drops the producer. Its transaction is ended by the next producer with this transactional
// id, or by the transaction timeout.
func (w *offsetAdmin) closeProducer(err error) {
	w.h.Logf(engine.Info, "%s restarts its producer: %v", w.kind, err)
	w.p.Close()
	w.p = nil
	w.pause(w.begin)
}

func (w *offsetAdmin) close(then func()) {
	if w.p != nil {
		w.p.Close()
	}
	w.adminBase.close(then)
}
