package workload

import (
	"trial/checks/history"
	"trial/client"
	"trial/clock"
)

// ConsumerSettings are the settings of a consumer.
type ConsumerSettings struct {
	FetchSettings
	Session   clock.Duration // the client reads from the start again after this time; 0: never
	Seek      clock.Duration // mean time between two seeks or pauses, before Until; 0: none
	Committed bool           // isolation.level=read_committed
}

// consumer reads all partitions from their beginning, in sessions. It records every record and
// every position in the history.
type consumer struct {
	*program
	cfg      ConsumerSettings
	k        *client.Consumer
	sessions []int32           // by topic and partition
	fetches  []history.Fetches // the same
	received []history.Redeliveries
	seeker   *seeker // nil without ConsumerSettings.Seek
}

func (w *consumer) boot() (err error) {
	cfg := w.consumerConfig(&w.cfg.FetchSettings)
	cfg.ReadCommitted = w.cfg.Committed
	cfg.ReuseFetches = true
	cfg.OnRecord, cfg.OnPosition, cfg.OnFetch, cfg.OnError = w.onRecord, w.onPosition, w.onFetch, w.onError
	w.k, err = client.NewConsumer(w.h, cfg)
	w.sessions, w.fetches = make([]int32, w.numParts()), make([]history.Fetches, w.numParts())
	w.received = make([]history.Redeliveries, w.numParts())
	if w.cfg.Seek > 0 {
		w.seeker = newSeeker(w)
	}
	return err
}

// begin starts a new session for every partition.
func (w *consumer) begin() {
	if w.seeker != nil {
		w.seeker.begin()
	}
	for i := range w.sessions {
		t, p := w.part(i)
		w.sessions[i] = w.run.History.NewSession()
		w.k.Assign(w.topicName(t), p, client.OffsetEarliest)
	}
	if w.cfg.Session > 0 && !w.over() {
		w.after(w.jittered(w.cfg.Session), w.begin)
	}
}

func (w *consumer) onPosition(topic string, id client.TopicID, partition int32, offset int64, why string) {
	e := Positioned(w.k, w.sessions[w.index(topic, partition)], w.cfg.Committed, topic, id, partition, offset, why)
	if w.seeker != nil && why == history.WhySeek {
		w.seeker.describe(topic, &e)
	}
	w.Add(e)
}

func (w *consumer) onRecord(r *client.Record) {
	e := Observed(history.Delivered, r)
	i := w.index(r.Topic, r.Partition)
	e.At, e.Client = w.h.Now(), int32(w.h.Node())
	e.Session, e.Committed = w.sessions[i], w.cfg.Committed
	w.run.History.AddDelivered(&e, &w.received[i])
	if w.seeker != nil {
		w.seeker.parts[i].note(r)
	}
}

// Observed returns the event for a consumed record, including what is wrong with the record.
func Observed(kind history.Kind, r *client.Record) history.Event {
	e := history.Event{
		Kind: kind, Topic: history.TopicID(r.TopicID), Partition: r.Partition, Offset: r.Offset,
		LeaderEpoch: r.LeaderEpoch, Timestamp: r.TimestampMs, Label: LabelOf(r.Key, r.Headers),
	}
	payload, intact := history.FindPayload(r.Value, identity(r.Headers))
	id, topic, partition, err := history.ParsePayload(payload)
	switch {
	case err != nil:
		e.Bad = err.Error()
	case topic != history.TopicID(r.TopicID):
		e.Bad = history.Misplaced
	case partition != r.Partition:
		e.Bad = "the record was meant for another partition"
	case !intact:
		e.Bad = "the record has another value than when it was sent"
	}
	e.Record = id
	return e
}

// onFetch records fetch responses in the history. The Tag of a fetch is the length of the history when the
// request was sent.
func (w *consumer) onFetch(f *client.Fetch) {
	if !f.Done {
		f.Tag = w.run.History.Len()
	} else if f.Err == nil && !f.FromFollower && !f.Redirected { // a follower may have an older high watermark than the leader
		w.fetches[w.index(f.Topic, f.Partition)].Add(w.h.Now(), history.TopicID(f.TopicID), f.Partition, f.Offset, f.HighWatermark, f.LeaderEpoch, f.Tag, w.Add)
	}
}

func (w *consumer) onError(topic string, partition int32, offset int64, err error) {
	t, _ := w.k.Cluster().Topic(topic)
	w.FetchError(w.sessions[w.index(topic, partition)], t.ID, topic, partition, offset, err)
}

func (w *consumer) finished() bool { return true }

func (w *consumer) close(then func()) {
	if w.seeker != nil {
		w.h.StopTimer(&w.seeker.timer)
	}
	if w.k != nil {
		w.k.Close()
	}
	then()
}
