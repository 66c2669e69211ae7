package workload

import (
	"trial/checks/history"
	"trial/client"
	"trial/clock"
)

// ListerSettings are the settings of a lister.
type ListerSettings struct {
	ByTime    int  // one query in so many is by timestamp; 0: none
	Committed bool // it queries the offsets for both isolation levels
	// Recent: half of the queries by timestamp are for the last seconds, where records may be uncommitted. With
	// Committed these queries have both isolation levels, too.
	Recent bool
	// Describe: one query in so many describes or lists something else, as tools for monitoring do; 0: none.
	Describe int
}

// lister queries the first and last offsets of partitions during the run, one query at a time.
type lister struct {
	adminBase
	cfg ListerSettings
}

func (w *lister) begin() {
	if w.over() {
		return
	}
	i := w.rng.Pick(w.numTopics())
	topic, partition := w.topicName(i), int32(w.rng.Pick(w.partitionsOf(i)))
	if w.cfg.Describe > 0 && w.rng.Chance(1, int64(w.cfg.Describe)) {
		w.describe(topic, partition)
		return
	}
	query := client.OffsetLatest
	if w.rng.Chance(1, 4) {
		query = client.OffsetEarliest
	}
	committed := w.cfg.Committed && w.rng.Chance(1, 2)
	w.a.Cluster().Want(topic)
	if t, ok := w.a.Cluster().Topic(topic); ok && partition < t.Partitions {
		if w.cfg.ByTime > 0 && w.rng.Chance(1, int64(w.cfg.ByTime)) {
			w.queryByTime(t, partition, committed && w.cfg.Recent)
		} else {
			w.query(t, partition, query, committed)
		}
		return // the next query follows after the response
	}
	w.again()
}

// queryByTime queries the first record since some time of the run, or the record with the largest
// timestamp. The history does not contain these queries. Only the log shows the right response, so
// a white-box rule checks it (W20).
func (w *lister) queryByTime(t client.Topic, partition int32, committed bool) {
	query := w.h.WallMs() - w.rng.N(max(clock.Duration(w.h.Now()).Ms(), 1))
	if w.cfg.Recent && w.rng.Chance(1, 2) {
		query = w.h.WallMs() - w.rng.N(16<<w.rng.N(8))
	}
	if w.rng.Chance(1, 8) {
		query = client.OffsetMaxTimestamp
	}
	w.inProgress++
	w.a.ListOffsets(t.Name, partition, query, committed, func(client.AdminReply, client.Offset) {
		w.inProgress--
		w.again()
	})
}

func (w *lister) again() { w.pause(w.begin) }

func (w *lister) query(t client.Topic, partition int32, query int64, committed bool) {
	w.inProgress++
	w.listOffsets(w.a, t, partition, query, committed, func(client.AdminReply, client.Offset) {
		w.inProgress--
		w.again()
	})
}

// listOffsets queries an offset and adds request and response to the history.
func (p *program) listOffsets(a *client.Admin, t client.Topic, partition int32, query int64, committed bool, then func(client.AdminReply, client.Offset)) {
	op, known := p.run.History.NewOp(), p.run.serves(t)
	p.add(history.Event{
		Kind: history.ListInvoked, Op: op, Topic: history.TopicID(t.ID), Partition: partition, Query: query, Committed: committed,
	})
	a.ListOffsets(t.Name, partition, query, committed, func(r client.AdminReply, o client.Offset) {
		e := Listed(op, query, r, o)
		if !known || !p.run.serves(t) { // another topic of this name may have responded
			e.Outcome, e.Offset = history.Fail, -1
		}
		p.add(e)
		then(r, o)
	})
}

// Listed returns the event for the response to an offset query. The response for the earliest
// offset has the leader epoch of that record, so the event gets the epoch of the request instead.
func Listed(op, query int64, r client.AdminReply, o client.Offset) history.Event {
	e := history.Event{Kind: history.ListDone, Op: op, Outcome: r.Outcome, Offset: o.Offset, LeaderEpoch: o.LeaderEpoch, Err: r.Code}
	if query == client.OffsetEarliest {
		e.LeaderEpoch = o.AskedEpoch
	}
	if r.Outcome != history.OK {
		e.Outcome, e.Offset = history.Fail, -1 // a query has no effect
	}
	return e
}
