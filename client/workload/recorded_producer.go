package workload

import (
	"cmp"
	"math"
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/engine"
)

// RecordedProducer is a producer that records its sends and transactions in the history.
type RecordedProducer struct {
	*client.Producer
	Instance uint32 // for history.MakeID

	cfg   client.ProducerConfig
	rec   Recorder
	sends []*recordedSend // all, with those in free
	free  []*recordedSend
}

// recordedSend is a message without a result. The next message uses its memory.
type recordedSend struct {
	op      int64 // 0 if the history has no open operation for the message
	topic   client.TopicID
	invoked *history.Event // for the history, when the partition is known

	// The callbacks of the caller, and those that replace them in the message.
	done, onDone     func(*client.Message, client.Result)
	placed, onPlaced func(*client.Message, int32)
}

// NewRecordedProducer makes a producer. instance comes from Run.Instance.
func NewRecordedProducer(h engine.Host, log *history.History, instance uint32, cfg client.ProducerConfig) (*RecordedProducer, error) {
	p := &RecordedProducer{Instance: instance, cfg: cfg, rec: Recorder{h, log}}
	cfg.OnAttempt = func(m *client.Message, a client.Attempt) {
		e := a.Event(m.Tag)
		p.rec.add(&e)
		if p.cfg.OnAttempt != nil {
			p.cfg.OnAttempt(m, a)
		}
	}
	var err error
	if p.Producer, err = client.NewProducer(h, cfg); err != nil {
		return nil, err
	}
	return p, nil
}

// Send records a message and hands it to the producer. The message must have the payload of its
// record (history.AppendPayload) as its value, or in its header history.Identity
// (history.HeaderPayload). Without a payload, e must have Record, Topic and Partition. The caller sets the fields of e
// that the message does not show, such as Txn. Send sets m.Tag to the operation. m.Done is called when
// the result is in the history. If the producer rejects the message, this is before Send returns.
func (p *RecordedProducer) Send(m *client.Message, e history.Event) {
	m.Tag = p.rec.Log.NewOp()
	s := p.newSend()
	s.done, s.placed, m.Done = m.Done, m.Placed, s.onDone
	if m.Partition == client.AnyPartition {
		if s.invoked == nil {
			p.allowAnyPartition(s)
		}
		*s.invoked, m.Placed = e, s.onPlaced
	} else {
		p.begin(s, m, &e)
	}
	if err := p.Producer.Send(m); err != nil {
		m.Done(m, client.Result{Outcome: history.Fail, Offset: -1, Err: err, Code: client.Code(err), LeaderEpoch: -1})
	}
}

// newSend returns an unused recordedSend.
func (p *RecordedProducer) newSend() *recordedSend {
	if n := len(p.free); n > 0 {
		s := p.free[n-1]
		p.free = p.free[:n-1]
		return s
	}
	s := &recordedSend{}
	s.onDone = func(m *client.Message, r client.Result) {
		p.end(s, r)
		m.Done, m.Placed = s.done, s.placed
		p.free = append(p.free, s)
		m.Done(m, r)
	}
	p.sends = append(p.sends, s)
	return s
}

// allowAnyPartition prepares a recordedSend for messages whose partition the producer chooses.
func (p *RecordedProducer) allowAnyPartition(s *recordedSend) {
	s.invoked = new(history.Event)
	s.onPlaced = func(m *client.Message, partition int32) {
		s.placed(m, partition) // it writes the partition into the payload
		s.invoked.Partition = partition
		p.begin(s, m, s.invoked)
	}
}

func (p *RecordedProducer) begin(s *recordedSend, m *client.Message, e *history.Event) {
	size := len(m.Key) + len(m.Value)
	for _, h := range m.Headers {
		size += len(h.Key) + len(h.Value)
	}
	if len(m.Headers) > 8 { // each has two lengths in addition, which are at most 3 bytes long
		size += 6 * len(m.Headers)
	}
	if e.Record == 0 {
		named := identity(m.Headers)
		if i := slices.IndexFunc(m.Headers, func(h client.Header) bool { return h.Key == history.Identity }); i > 0 && m.Value == nil {
			named = m.Headers[i].Value
		}
		payload, _ := history.FindPayload(m.Value, named)
		e.Record, e.Topic, e.Partition, _ = history.ParsePayload(payload)
	}
	e.Kind, e.Op, e.Timestamp, e.Bytes = history.SendInvoked, m.Tag, m.TimestampMs, int32(size)
	e.Key, e.Label, e.Tombstone = history.HashKey(m.Key), LabelOf(m.Key, m.Headers), m.Key != nil && m.Value == nil
	e.Acks, e.Idempotent, e.MaxInFlight = int8(p.cfg.Acks), p.cfg.EnableIdempotence, int16(min(p.cfg.MaxInFlight, math.MaxInt16))
	s.op, s.topic = m.Tag, client.TopicID(e.Topic)
	p.rec.add(e)
}

// end records a result. A Produce response has no leader epoch, so the event has the one that the
// producer had in its metadata. A message that was never sent to a partition has no operation.
func (p *RecordedProducer) end(s *recordedSend, r client.Result) {
	if s.op == 0 {
		return
	}
	op := s.op
	s.op = 0
	p.rec.add(&history.Event{Kind: history.SendDone, Op: op, Outcome: r.Outcome, Offset: r.OffsetIn(s.topic), Err: r.Code, LeaderEpoch: r.LeaderEpoch})
}

// Abandon closes the producer, and records that the results of its open sends are unknown. A closed
// producer reports no results. Call it when the client continues with another producer.
func (p *RecordedProducer) Abandon() {
	p.Close()
	slices.SortStableFunc(p.sends, func(a, b *recordedSend) int { return cmp.Compare(a.op, b.op) })
	for _, s := range p.sends {
		p.end(s, client.Result{Outcome: history.Info, Offset: -1, LeaderEpoch: -1})
	}
}

// identity returns the value of the header that identifies a record, nil without one.
func identity(headers []client.Header) []byte {
	if len(headers) == 0 || headers[0].Key != history.Identity {
		return nil
	}
	return headers[0].Value
}

// LabelOf returns the checksum of a record's key and headers.
func LabelOf(key []byte, headers []client.Header) history.Label {
	l := history.Label(0).Key(key)
	for _, h := range headers {
		l = l.Header(h.Key, h.Value)
	}
	return l
}
