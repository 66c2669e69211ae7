package workload

import (
	"cmp"
	"errors"
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
	"trial/internal/data/xslices"
)

// Both makes a dumper read everything twice: first all records, then as read_committed.
const Both = 2

// maxReserved limits the records for which a dumper reserves memory: a compacted log has fewer than offsets.
const maxReserved = 1 << 13

// manyTopics is the number of topics above which a dumper requests the metadata of all of them at once. The request for a
// further topic also names all earlier ones.
const manyTopics = 60

// DumperSettings are the settings of a dumper.
type DumperSettings struct {
	FetchSettings
	Committed int            // 0: it reads all records, 1: as read_committed, Both: both, one after the other
	GiveUp    clock.Duration // time limit for one partition; after it the dumper records why it failed
}

// dumper does the final read: it reads each partition from its start to its end offset, one after
// the other. It adds the records of a partition to the history when it has all of them.
type dumper struct {
	*program
	cfg  DumperSettings
	a    *client.Admin
	k    *client.Consumer
	next int // index of the partition, over all topics

	committed bool // this is the second read, as read_committed
	again     bool // a second read as read_committed follows
	group     int  // index of the group whose committed offsets are queried next

	topic      string
	id         client.TopicID
	partition  int32
	start      int64         // -1 until the consumer has it
	end        int64         // -1 until the leader has sent it
	goesOn     bool          // the read may pass the end; see Run.PastLatest
	beyond     int64         // how far it has
	movedAt    clock.Instant // when it has reached the end or passed further offsets; 0 before that
	read       []history.Event
	restarted  bool // the position was set a second time: the records read so far do not count
	why        string
	bad        string // set if the last error was a corrupt record
	limit      engine.Timer
	emptySince clock.Instant // from when fetches have succeeded without a record; 0 if the latest has not
	emptyAt    int64         // their offset
	compare    func()        // comparePosition, allocated once
}

func (w *dumper) boot() (err error) {
	if w.a, err = w.newAdmin(); err != nil {
		return err
	}
	w.limit.Class, w.limit.Fire = timers.Application, w.onTimeout
	w.compare = w.comparePosition
	if w.cfg.GiveUp <= 0 {
		w.cfg.GiveUp = clock.Minute
	}
	w.committed, w.again = w.cfg.Committed == 1, w.cfg.Committed == Both
	return w.consume()
}

func (w *dumper) consume() (err error) {
	cfg := w.consumerConfig(&w.cfg.FetchSettings)
	cfg.ReadCommitted = w.committed
	cfg.OnRecord, cfg.OnPosition, cfg.OnError = w.onRecord, w.onPosition, w.onError
	if w.run.Ordinary || w.run.PastLatest {
		cfg.OnFetch = w.onFetch
	}
	if w.k, err = client.NewConsumer(w.h, cfg); err != nil || w.numTopics() <= manyTopics {
		return err
	}
	for _, name := range w.topics() {
		w.a.Cluster().Want(name)
		w.k.Cluster().Want(name)
	}
	return nil
}

// begin starts the next partition.
func (w *dumper) begin() {
	if w.again && w.next >= w.numParts() {
		w.again, w.committed, w.next = false, true, 0
		w.k.Close()
		if err := w.consume(); err != nil {
			w.program.end(err)
			return
		}
	}
	if w.next >= w.numParts() {
		w.limit.Class, w.limit.Fire = timers.Application, func() {}
		w.h.SetTimer(&w.limit, w.h.Now().Add(w.cfg.GiveUp))
		w.queryGroup()
		return
	}
	topic, partition := w.part(w.next)
	w.topic, w.partition = w.topicName(topic), partition
	w.id, w.start, w.end, w.why, w.bad = client.TopicID{}, -1, -1, "", ""
	w.h.SetTimer(&w.limit, w.h.Now().Add(w.cfg.GiveUp))
	w.queryEnd()
}

// queryEnd queries the end offset, and retries until there is a response.
func (w *dumper) queryEnd() {
	topic, partition := w.topic, w.partition
	w.a.ListOffsets(topic, partition, client.OffsetLatest, w.committed, func(r client.AdminReply, o client.Offset) {
		if w.topic != topic || w.partition != partition || w.finished() {
			return
		}
		if r.Err != nil {
			w.why = "the end offset is unknown: " + r.Err.Error()
			w.after(100*clock.Millisecond, w.queryEnd)
			return
		}
		if w.committed {
			w.awaitStable(o)
			return
		}
		w.readTo(o, true)
	})
}

// awaitStable waits until the partition has no open transaction.
func (w *dumper) awaitStable(stable client.Offset) {
	topic, partition := w.topic, w.partition
	w.a.ListOffsets(topic, partition, client.OffsetLatest, false, func(r client.AdminReply, o client.Offset) {
		if w.topic != topic || w.partition != partition || w.finished() {
			return
		}
		late := w.h.Now() >= w.limit.Host.At-clock.Instant(w.cfg.GiveUp/4)
		if r.Err != nil || o.Offset > stable.Offset && !late {
			w.after(100*clock.Millisecond, w.queryEnd)
			return
		}
		w.readTo(stable, o.Offset <= stable.Offset)
	})
}

// readTo reads the partition up to an end offset. That is the latest one, unless a transaction is open.
func (w *dumper) readTo(end client.Offset, isLatest bool) {
	w.goesOn, w.beyond, w.movedAt = w.run.PastLatest && isLatest, 0, 0
	w.end, w.id = end.Offset, end.TopicID
	if w.goesOn {
		w.end = max(w.end, 0) // the last offset of an empty log is -1
	}
	w.read = w.read[:0]
	w.k.Assign(w.topic, w.partition, client.OffsetEarliest)
}

// queryGroup records the committed offsets of the next group.
func (w *dumper) queryGroup() {
	if w.finished() {
		return
	}
	group := w.run.groups[w.group]
	w.groupOffsets(group.id, 0, nil, func(offsets []client.GroupOffset, code int16) {
		if code != 0 && w.h.Now() < w.limit.Host.At {
			w.after(100*clock.Millisecond, w.queryGroup)
			return
		}
		for i := range w.numParts() {
			if code != 0 {
				break // the offsets are unknown
			}
			t, p := w.part(i)
			topic, _ := w.a.Cluster().Topic(w.topicName(t))
			e := history.Event{Kind: history.GroupOffset, Group: int32(group.number), Topic: history.TopicID(topic.ID), Partition: p, Offset: -1}
			for _, o := range offsets {
				if o.Topic == topic.Name && o.Partition == p {
					e.Offset = o.Offset
				}
			}
			w.Add(e)
		}
		w.group++
		w.after(0, w.queryGroup)
	})
}

// groupOffsets adds the offsets of a group, from a topic on, to those that were found. Only tools ask for all topics at once.
func (w *dumper) groupOffsets(group string, topic int, found []client.GroupOffset, done func([]client.GroupOffset, int16)) {
	if !w.run.Ordinary {
		w.a.GroupOffsets(group, "", nil, done)
		return
	}
	var partitions []int32
	for p := range int32(w.partitionsOf(topic)) {
		partitions = append(partitions, p)
	}
	w.a.GroupOffsets(group, w.topicName(topic), partitions, func(offsets []client.GroupOffset, code int16) {
		found = append(found, offsets...)
		if code != 0 || topic+1 == w.numTopics() {
			done(found, code)
			return
		}
		w.groupOffsets(group, topic+1, found, done)
	})
}

func (w *dumper) onFetch(f *client.Fetch) {
	switch {
	case !f.Done || f.Topic != w.topic || f.Partition != w.partition:
	case f.Err != nil:
		w.emptySince = 0
	case w.emptySince == 0 || f.Offset != w.emptyAt:
		w.emptySince, w.emptyAt = w.h.Now(), f.Offset
	}
}

// atGap reports whether the last offsets of the log have no records. Unlike Kafka, another broker may use offsets up for a write
// that fails. The checkers still report each acknowledged record that is missing.
func (w *dumper) atGap() bool {
	return w.run.Ordinary && w.emptySince > 0 && w.bad == "" && w.h.Now().Sub(w.emptySince) >= w.cfg.GiveUp/4
}

func (w *dumper) onPosition(topic string, _ client.TopicID, partition int32, offset int64, why string) {
	if topic != w.topic || partition != w.partition || w.end < 0 {
		return
	}
	if w.movedAt > 0 { // the broker has refused a fetch at the end of its log
		w.goesOn = false
		return
	}
	if why != history.WhyStart {
		w.why = "the position was reset (" + why + ")"
		w.restarted = true
	}
	w.start, w.emptySince = offset, 0
	w.read = slices.Grow(w.read[:0], int(min(max(w.end-offset, 0), maxReserved)))
	w.check()
}

func (w *dumper) onRecord(r *client.Record) {
	if r.Topic != w.topic || r.Partition != w.partition || w.start < 0 {
		return
	}
	if w.goesOn || r.Offset < w.end && w.movedAt == 0 {
		kind := history.Dumped
		if w.committed {
			kind = history.CommittedDump
		}
		w.read = xslices.AppendLong(w.read, Observed(kind, r))
		w.moveTo(r.Offset + 1)
	}
	w.check()
}

// check compares the position with the end offset, in a separate event. The records do not show
// whether the read is complete, because the last offsets may have none.
func (w *dumper) check() {
	w.after(0, w.compare)
}

func (w *dumper) comparePosition() {
	if w.finished() || w.start < 0 {
		return
	}
	at, known := w.k.Position(w.topic, w.partition)
	if known {
		w.moveTo(at)
	}
	reached := w.movedAt > 0 || known && (at >= w.end || w.atGap())
	if !reached || w.expectsMore() {
		w.after(20*clock.Millisecond, w.comparePosition)
		return
	}
	if w.restarted { // read it again from its new start
		w.restarted = false
		w.start, w.end = -1, -1
		w.queryEnd()
		return
	}
	for _, e := range w.read {
		w.Add(e)
	}
	w.finish("")
}

// moveTo follows the position of a read that may pass the end.
func (w *dumper) moveTo(at int64) {
	if w.goesOn && (at > w.end+w.beyond || at == w.end && w.movedAt == 0) {
		w.beyond, w.movedAt = at-w.end, w.h.Now()
	}
}

// expectsMore reports whether a read at or after the end waits for a fetch that brings nothing. It has all records below the
// latest offset, so it also ends if such a fetch fails, or if writers go on.
func (w *dumper) expectsMore() bool {
	now := w.h.Now()
	drained := w.emptySince > 0 && w.emptySince < now && w.emptyAt == w.end+w.beyond
	return w.goesOn && w.movedAt > 0 && !drained && now.Sub(w.movedAt) < w.cfg.GiveUp/4 && now.Add(clock.Second) < w.limit.Host.At
}

func (w *dumper) onError(topic string, partition int32, offset int64, err error) {
	if topic != w.topic || partition != w.partition {
		return
	}
	w.why, w.bad = err.Error(), ""
	if damaged, is := errors.AsType[*client.CorruptError](err); is {
		w.bad = damaged.Error()
		w.h.Logf(engine.Warn, "final read of %s-%d at offset %d: %v", topic, partition, offset, err)
	}
}

func (w *dumper) onTimeout() {
	why := w.why
	why = cmp.Or(why, "no progress")
	w.finish(why)
}

// finish ends the read of a partition.
func (w *dumper) finish(why string) {
	if w.finished() {
		return
	}
	w.h.StopTimer(&w.limit)
	if why == "" {
		w.bad = ""
	}
	w.k.Unassign(w.topic, w.partition)
	if t, ok := w.a.Cluster().Topic(w.topic); ok && w.id == (client.TopicID{}) {
		w.id = t.ID
	}
	kind := history.DumpEnd
	if w.committed {
		kind = history.CommittedDumpEnd
	}
	w.Add(history.Event{Kind: kind, Topic: history.TopicID(w.id), Partition: w.partition, Offset: w.end + w.beyond, Query: w.beyond, Why: why, Bad: w.bad})
	w.next++
	w.start, w.end, w.beyond, w.topic = -1, -1, 0, ""
	w.after(0, w.begin)
}

func (w *dumper) finished() bool {
	return !w.again && w.next >= w.numParts() && (!w.committed || w.group >= len(w.run.groups))
}

func (w *dumper) close(then func()) {
	if w.a != nil {
		w.a.Close()
	}
	if w.k != nil {
		w.k.Close()
	}
	then()
}
