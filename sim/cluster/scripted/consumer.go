package scripted

import (
	"cmp"
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/world"
)

// Start positions of a Consumer. Any offset is possible, too.
const (
	FromStart int64 = client.OffsetEarliest
	FromEnd   int64 = client.OffsetLatest
)

// Record is a record that a Consumer received.
type Record struct {
	Topic      string
	Partition  int32
	Offset     int64
	Key, Value []byte // read-only
	Headers    []client.Header
	At         clock.Instant
}

// Consumer reads the partitions that the caller of a Stage assigns to it. After a restart it starts
// again at the first position of each assignment.
type Consumer struct {
	s        *Clients
	node     *world.ManualClient
	cfg      client.ConsumerConfig
	assigned []assigned
	records  []Record
}

type assigned struct {
	topic     string
	partition int32
	from      int64
}

// Consumer starts a consumer on its own node. The functions in change edit its configuration, which
// starts with Kafka's defaults.
func (s *Clients) Consumer(name string, change ...func(*client.ConsumerConfig)) (*Consumer, error) {
	c := &Consumer{s: s, cfg: client.DefaultConsumerConfig(s.w.Workload.Bootstrap...)}
	c.cfg.ClientID, c.cfg.AllowAutoTopicCreation = name, false
	c.cfg.OnRecord = func(*client.Record) {} // the caller needs none
	for _, f := range change {
		f(&c.cfg)
	}
	if err := cmp.Or(s.w.LogIn(name, &c.cfg.Config), c.cfg.Validate(), s.checkConsumer(c.cfg)); err != nil {
		return nil, err
	}
	h, err := s.newClient(name, workload.Consumer, func() program { return &consumerProgram{c: c} })
	if err != nil {
		return nil, err
	}
	c.node = h
	s.panel.AddClient(c.cfg.RequestTimeout, c.cfg.RequestTimeout)
	return c, nil
}

// Name returns the name of the consumer's node.
func (c *Consumer) Name() string { return c.node.Name }

// Records returns the records that the current incarnation has received, in order.
func (c *Consumer) Records() []Record { return c.records }

// Assign makes the consumer read a partition from an offset, FromStart or FromEnd. A second call
// for a partition restarts at the new position.
func (c *Consumer) Assign(topic string, partition int32, from int64) {
	a := assigned{topic, partition, from}
	if i := c.find(topic, partition); i >= 0 {
		c.assigned[i] = a
	} else {
		c.assigned = append(c.assigned, a)
	}
	if l, _ := c.node.Program.(*consumerProgram); l != nil {
		c.node.Call(func() { l.assign(a) })
	}
}

// knownEnd returns the high watermark of a partition, or 0 if it is not known.
func (s *Clients) knownEnd(topic string, partition int32) int64 {
	_, leader := s.w.Leader(topic, partition)
	return max(leader.HW, 0)
}

func (c *Consumer) find(topic string, partition int32) int {
	return slices.IndexFunc(c.assigned, func(a assigned) bool { return a.topic == topic && a.partition == partition })
}

// consumerProgram is one incarnation of a Consumer.
type consumerProgram struct {
	incarnation
	c        *Consumer
	k        *client.Consumer
	sessions []session
}

type session struct {
	topic     string
	partition int32
	id        int32
	fetches   history.Fetches
	beyond    bool // the caller has chosen a position that may be after the end of the log
}

// Boot starts the client.
func (l *consumerProgram) Boot(h engine.Host) {
	l.c.records = nil
	l.boot(h)
	cfg := consumerCallbacks(l.node.Cluster, l.c.cfg, l)
	cfg.OnFetch = bothOnFetch(l.onFetch, cfg.OnFetch)
	k, err := client.NewConsumer(h, cfg)
	if err != nil {
		l.node.Exit(h, err)
		return
	}
	l.k = k
	if h.Incarnation() > 1 { // the first incarnation gets its partitions from Assign
		for _, a := range l.c.assigned {
			l.assign(a)
		}
	}
}

// Stop ends the client.
func (l *consumerProgram) Stop() {
	l.k.Close()
	l.node.Exit(l.h, nil)
}

func (l *consumerProgram) Lost() {}

func (l *consumerProgram) assign(a assigned) {
	id := l.node.Cluster.History.NewSession()
	if s := l.session(a.topic, a.partition); s != nil {
		s.id = id
	} else {
		l.sessions = append(l.sessions, session{topic: a.topic, partition: a.partition, id: id})
	}
	l.session(a.topic, a.partition).beyond = a.from > l.c.s.knownEnd(a.topic, a.partition)
	l.k.Assign(a.topic, a.partition, a.from)
}

func (l *consumerProgram) session(topic string, partition int32) *session {
	i := slices.IndexFunc(l.sessions, func(s session) bool { return s.topic == topic && s.partition == partition })
	if i < 0 {
		return nil
	}
	return &l.sessions[i]
}

func (l *consumerProgram) onRecord(r *client.Record) {
	e := delivered(l.node.Cluster, r)
	s := l.session(r.Topic, r.Partition)
	s.beyond = false
	e.Session, e.Committed = s.id, l.c.cfg.ReadCommitted
	l.rec.Add(e)
	l.c.records = append(l.c.records, recordOf(l.node.Cluster, r, l.h.Now()))
}

// delivered returns the event for a record that a client has received.
func delivered(w *world.Cluster, r *client.Record) history.Event {
	if w.SharesTopics() || w.TakesDeadLetters(r.Topic) {
		return history.Event{Kind: history.Delivered, Topic: history.TopicID(r.TopicID), Partition: r.Partition, Offset: r.Offset, LeaderEpoch: r.LeaderEpoch, Timestamp: r.TimestampMs, Foreign: true}
	}
	return workload.Observed(history.Delivered, r)
}

func recordOf(w *world.Cluster, r *client.Record, at clock.Instant) Record {
	return Record{Topic: r.Topic, Partition: r.Partition, Offset: r.Offset, Key: slices.Clone(r.Key), Value: w.Values.Bytes(unwrapped(w, r.Value)), Headers: SentHeaders(r.Headers), At: at}
}

func (l *consumerProgram) onPosition(topic string, id client.TopicID, partition int32, offset int64, why string) {
	s := l.session(topic, partition)
	if outOfRange := why == history.WhyReset || why == history.WhyLatest; outOfRange && s.beyond {
		s.id, s.beyond = l.node.Cluster.History.NewSession(), false // within one session, a move back means that records are lost
	}
	l.rec.Add(workload.Positioned(l.k, s.id, l.c.cfg.ReadCommitted, topic, id, partition, offset, why))
}

func (l *consumerProgram) onFetch(f *client.Fetch) {
	if !f.Done {
		f.Tag = l.node.Cluster.History.Len()
	} else if s := l.session(f.Topic, f.Partition); s != nil && f.Err == nil && !f.FromFollower {
		s.fetches.Add(l.h.Now(), history.TopicID(f.TopicID), f.Partition, f.Offset, f.HighWatermark, f.LeaderEpoch, f.Tag, l.rec.Add)
	}
}

func (l *consumerProgram) onFetchError(topic string, partition int32, offset int64, err error) {
	t, _ := l.k.Cluster().Topic(topic)
	l.rec.FetchError(l.session(topic, partition).id, t.ID, topic, partition, offset, err)
}
