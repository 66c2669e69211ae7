package workload

import (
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
			w.listOffsets(t, partition, query, committed, func(client.AdminReply, client.Offset) { w.again() })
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

// listOffsets queries an offset and adds request and response to the history.
func (w *adminBase) listOffsets(t client.Topic, partition int32, query int64, committed bool, then func(client.AdminReply, client.Offset)) {
	known := w.run.serves(t)
	w.inProgress++
	w.ListOffsets(w.a, t, partition, query, committed, func(client.Offset) bool { return known && w.run.serves(t) }, func(r client.AdminReply, o client.Offset) {
		w.inProgress--
		then(r, o)
	})
}
