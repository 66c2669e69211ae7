package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/checks/history"
	"trial/client"
	"trial/client/internal/difficult"
	"trial/clock"
	"trial/internal/kafka/record/codec"
)

// HugeBytes is the size of a value with ProducerSettings.Huge.
const HugeBytes = 5000

// How a producer spreads its records over partitions.
const (
	SpreadUniform = iota // any partition
	SpreadTurns          // all partitions in turn
	SpreadHot            // half of the records go to the first partition of the first topic
	SpreadKeys           // by murmur2 of one of Keys keys
	SpreadSticky         // as Kafka's default partitioner does for records without a key
)

// ProducerSettings are the settings of a producer.
type ProducerSettings struct {
	SendSettings
	Rate           int  // records per second
	Burst          int  // mean number of records that are sent at once; 0: as few as the rate allows
	Records        int  // number to send in one incarnation of the client; 0: no limit
	MaxOutstanding int  // records without a result; at this number the producer waits
	Sync           bool // each record is sent after the callback of the one before

	Ease clock.Duration // from this time on the producer sends at a quarter of its rate; 0: never

	RecordBytes int // size of a value
	Huge        int // one record in so many has a value of HugeBytes; 0: none
	Headers     int // number of headers of each record
	Spread      int // SpreadUniform, SpreadTurns, SpreadHot, SpreadKeys or SpreadSticky
	Keys        int // number of keys with SpreadKeys
	Deletes     int // with SpreadKeys: one record in so many is a tombstone; 0: none

	Acks          int            // -1: all
	Idempotent    bool           // enable.idempotence
	MaxInFlight   int            // max.in.flight.requests.per.connection
	Linger        clock.Duration // linger.ms; below 0: Kafka's default
	Codec         client.Codec   // compression.type
	FirstSequence int            // of an idempotent producer, see client.ProducerConfig
}

func (s *ProducerSettings) validate() error {
	switch {
	case !s.Codec.Known():
		return fmt.Errorf("codec=%s: unknown codec; known are %s", s.Codec, strings.Join(client.CodecNames(), ", "))
	case s.Acks < -1 || s.Acks > 1:
		return fmt.Errorf("acks=%d: must be -1 (all), 0 or 1", s.Acks)
	case s.Idempotent && s.Acks != -1:
		return fmt.Errorf("idempotent=1 needs acks=-1, as in Kafka")
	case s.Idempotent && s.MaxInFlight > 5:
		return fmt.Errorf("max.in.flight=%d: an idempotent producer has at most 5 requests in flight, as in Kafka", s.MaxInFlight)
	case s.Rate < 1:
		return fmt.Errorf("rate=%d: a producer sends at least 1 record a second", s.Rate)
	}
	return nil
}

// normalize replaces invalid settings by the nearest valid ones.
func (s *ProducerSettings) normalize() {
	if s.MaxInFlight <= 0 {
		s.MaxInFlight = 5
	}
	s.Idempotent = s.Idempotent && s.Acks == -1
	if s.Idempotent {
		s.MaxInFlight = min(s.MaxInFlight, 5)
	}
	if s.MaxOutstanding <= 0 {
		s.MaxOutstanding = 1000
	}
	s.Keys = max(s.Keys, 1)
}

// producer sends records at a fixed rate and records the result of each in the history.
type producer struct {
	*program
	cfg      ProducerSettings
	p        *RecordedProducer
	counter  uint64
	turn     int
	free     []*client.Message
	unplaced []*unplaced                          // unused ones
	keep     func(*client.Message, client.Result) // puts a message into free
	headers  []string                             // their names
	onTick   func()                               // tick, allocated once
	stopped  bool
	begun    bool
}

func (w *producer) boot() error {
	w.cfg.normalize()
	cfg := w.producerConfig(&w.cfg.SendSettings)
	cfg.Acks = client.Acks(w.cfg.Acks)
	cfg.EnableIdempotence = w.cfg.Idempotent
	cfg.MaxInFlight = w.cfg.MaxInFlight
	if w.cfg.Linger >= 0 {
		cfg.Linger = w.cfg.Linger
	}
	cfg.DeliveryTimeout = max(cfg.DeliveryTimeout, cfg.Linger+cfg.RequestTimeout)
	cfg.FirstSequence = int32(w.cfg.FirstSequence)
	cfg.Compression, cfg.CompressionLevel = w.cfg.Codec, codec.QuickLevel
	p, err := NewRecordedProducer(w.h, w.run.History, w.run.Instance(), cfg)
	if err != nil {
		return err
	}
	w.p = p
	w.keep = func(m *client.Message, _ client.Result) { w.free = append(w.free, m) }
	for _, t := range w.topics() {
		p.Cluster().Want(t)
	}
	return nil
}

func (w *producer) begin() {
	w.begun, w.onTick = true, w.tick
	w.tick()
}

// tick sends the records that are due and schedules the next tick. Up to 1,000 records a second
// that is one record, or Burst on average; above this rate it is the number for one millisecond.
func (w *producer) tick() {
	if w.over() || w.stopped || w.cfg.Rate <= 0 {
		w.stopped = true
		return
	}
	n, every := 1, clock.Second/clock.Duration(w.cfg.Rate)
	if every < clock.Millisecond {
		n, every = w.cfg.Rate/1000, clock.Millisecond
	} else if w.cfg.Burst > 1 && !w.cfg.Sync {
		n = int(w.rng.Between(1, int64(2*w.cfg.Burst-1)))
		every *= clock.Duration(n)
	}
	if w.cfg.Ease > 0 && w.h.Now() >= clock.Instant(w.cfg.Ease) {
		every = max(every, min(4*every, clock.Second/2)) // longer pauses would delay the liveness checks
	}
	for ; n > 0; n-- {
		if w.cfg.Records > 0 && w.counter >= uint64(w.cfg.Records) {
			w.stopped = true
			return
		}
		if w.p.Outstanding() >= w.cfg.MaxOutstanding || w.cfg.Sync && w.p.Outstanding() > 0 {
			break
		}
		w.send()
	}
	w.after(w.jittered(every), w.onTick)
}

// send sends one record, if the metadata has its topic.
func (w *producer) send() {
	topic, partition, key := w.target()
	special := w.choose(&w.cfg.DataSettings, w.cfg.Idempotent)
	if special.Keyed {
		if key, partition = special.Key, client.AnyPartition; w.cfg.Spread == SpreadKeys {
			partition = client.KeyPartition(key, int32(w.partitionsOf(topic)))
		}
	}
	t, ok := w.p.Cluster().Topic(w.topicName(topic))
	if !ok || partition >= t.Partitions {
		return
	}
	w.counter++
	id := history.MakeID(w.p.Instance, w.counter)
	if key != nil && w.cfg.Deletes > 0 && w.rng.Chance(1, int64(w.cfg.Deletes)) {
		special.Free, special.Value = true, nil // a tombstone
	}
	bytes := w.cfg.RecordBytes
	if w.cfg.Huge > 0 && w.rng.Chance(1, int64(w.cfg.Huge)) {
		bytes = HugeBytes
	}
	m := w.message()
	m.Topic, m.Partition, m.Key, m.TimestampMs = t.Name, partition, key, w.h.WallMs()
	m.Placed = nil
	if partition == client.AnyPartition {
		m.Placed = w.placeLater(id, t.ID, bytes, &special)
	}
	m.Done = w.keep
	w.fill(m, id, t.ID, partition, bytes, &special)
	if partition == client.AnyPartition {
		w.p.Send(m, history.Event{})
	} else { // the payload need not be decoded again
		w.p.Send(m, history.Event{Record: id, Topic: history.TopicID(t.ID), Partition: partition})
	}
}

// unplaced is a record whose partition the producer has not chosen yet. A later record uses its memory.
type unplaced struct {
	id      history.RecordID
	topic   client.TopicID
	bytes   int
	special difficult.Parts
	placed  func(*client.Message, int32)
}

// placeLater returns the function that fills a record again when it has its partition.
func (w *producer) placeLater(id history.RecordID, topic client.TopicID, bytes int, s *difficult.Parts) func(*client.Message, int32) {
	var u *unplaced
	if n := len(w.unplaced); n > 0 {
		u, w.unplaced = w.unplaced[n-1], w.unplaced[:n-1]
	} else {
		u = w.newUnplaced()
	}
	u.id, u.topic, u.bytes, u.special = id, topic, bytes, *s
	return u.placed
}

func (w *producer) newUnplaced() *unplaced {
	u := &unplaced{}
	u.placed = func(m *client.Message, partition int32) {
		w.fill(m, u.id, u.topic, partition, u.bytes, &u.special)
		w.unplaced = append(w.unplaced, u)
	}
	return u
}

// fill gives a record its value and headers.
func (w *producer) fill(m *client.Message, id history.RecordID, topic client.TopicID, partition int32, bytes int, s *difficult.Parts) {
	w.label(m)
	s.Apply(m, id, topic, partition)
	if !s.Free {
		size := s.ValueBytes(m, bytes)
		m.Value = history.AppendPayload(m.Value[:0], w.run.InValue(id), history.TopicID(topic), partition, size)
	}
}

// label gives the record its headers. One is a counter, the others are empty or null.
func (w *producer) label(m *client.Message) {
	var counter []byte // the memory of an earlier record
	if i := slices.IndexFunc(m.Headers, func(h client.Header) bool { return h.Key == "h0" }); i >= 0 {
		counter = m.Headers[i].Value[:0]
	}
	m.Headers = slices.Grow(m.Headers[:0], w.cfg.Headers)
	for i := range w.cfg.Headers {
		if i == len(w.headers) {
			w.headers = append(w.headers, "h"+strconv.Itoa(i))
		}
		h := client.Header{Key: w.headers[i]}
		switch i {
		case 0:
			h.Value = strconv.AppendUint(counter, w.counter, 10)
		case 1:
			h.Value = []byte{}
		}
		m.Headers = append(m.Headers, h)
	}
}

func (w *producer) message() *client.Message {
	if n := len(w.free); n > 0 {
		m := w.free[n-1]
		w.free = w.free[:n-1]
		return m
	}
	return &client.Message{}
}

// target chooses the partition and the key of the next record.
func (w *producer) target() (topic int, partition int32, key []byte) {
	all := w.numParts()
	i := 0
	switch w.cfg.Spread {
	case SpreadTurns:
		i = w.turn % all
		w.turn++
	case SpreadHot:
		if w.rng.Chance(1, 2) {
			i = w.rng.Pick(all)
		}
	case SpreadSticky:
		return w.rng.Pick(w.numTopics()), client.AnyPartition, nil
	case SpreadKeys:
		topic = w.rng.Pick(w.numTopics())
		key = strconv.AppendInt(append(make([]byte, 0, 8), 'k'), w.rng.N(int64(w.cfg.Keys)), 10)
		return topic, client.KeyPartition(key, int32(w.partitionsOf(topic))), key
	default:
		i = w.rng.Pick(all)
	}
	topic, partition = w.part(i)
	return topic, partition, nil
}

func (w *producer) finished() bool {
	return w.begun && (w.stopped || w.over()) && w.p.Outstanding() == 0
}

func (w *producer) close(then func()) {
	w.stopped = true
	if w.p == nil {
		then()
		return
	}
	w.p.Flush(then)
}
