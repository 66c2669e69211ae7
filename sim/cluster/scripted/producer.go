package scripted

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim/cluster/world"
)

// Errors of a Stage's clients, in addition to those of package client.
var (
	ErrDown    = errors.New("the client's process is not running")
	ErrCrashed = errors.New("the client's process ended before the response arrived")
)

// Sent is a record of a Producer with its result.
type Sent struct {
	Topic      string
	Partition  int32  // -1 until it is chosen
	Key, Value []byte // read-only
	Headers    []client.Header
	Record     history.RecordID // its name in reports of checkers; 0 until it is handed to the client

	// Outcome is OK for acknowledged, Fail for certainly without effect, Info for unknown, and zero
	// while the send is open.
	Outcome  history.Outcome
	Offset   int64 // -1 if unknown
	Err      error
	Attempts int32
	At       clock.Instant // time of the result

	txn     int64          // number of its transaction in the history; 0: none
	skew    clock.Duration // of its timestamp
	mayNeed int            // an estimate of the buffer.memory that it needs; 0 once the client has it
}

// Done reports whether the send has ended, also with an unknown outcome.
func (s *Sent) Done() bool { return s.Outcome != 0 }

// OK reports whether the record was acknowledged.
func (s *Sent) OK() bool { return s.Outcome == history.OK }

func (s *Sent) end(at clock.Instant, outcome history.Outcome, offset int64, err error) {
	if !s.Done() {
		s.At, s.Outcome, s.Offset, s.Err = at, outcome, offset, err
	}
}

// Producer is a producer that the caller of a Stage controls. After a restart it has a new producer
// id. The results of records that were in flight are unknown.
type Producer struct {
	node    *world.ManualClient
	cfg     client.ProducerConfig
	program *producerProgram // that has created the latest client; nil before
	records []*Sent
	open    int
	acks    int
	mayNeed int          // sum over the records
	mayOpen []batchPlace // where these records may each need a new batch
	load    *load        // nil: only the caller sends
	own     bool         // an action has started it, so Kafka's built-in partitioner places its records
}

// Producer starts a producer on its own node. The functions in change edit its configuration, which
// starts with Kafka's defaults.
func (s *Clients) Producer(name string, change ...func(*client.ProducerConfig)) (*Producer, error) {
	p := &Producer{}
	err := s.startProducer(p, name, workload.Producer, func() program { return &producerProgram{p: p} }, change)
	if err != nil {
		return nil, err
	}
	return p, nil
}

func (s *Clients) startProducer(p *Producer, name string, role workload.Role, newProgram func() program, change []func(*client.ProducerConfig)) error {
	p.cfg = client.DefaultProducerConfig(s.w.Workload.Bootstrap...)
	p.cfg.ClientID, p.cfg.AllowAutoTopicCreation = name, false
	for _, f := range change {
		f(&p.cfg)
	}
	if err := cmp.Or(s.w.LogIn(name, &p.cfg.Config), p.cfg.Validate()); err != nil {
		return err
	}
	if role == workload.Producer && p.cfg.TransactionalID != "" {
		return errors.New("a producer with a transactional.id is started by TransactionalProducer")
	}
	if role == workload.Transactor && p.cfg.TransactionalID == "" {
		return errors.New("transactional.id is empty")
	}
	if !p.own {
		if err := s.checkProducer(p.cfg); err != nil {
			return err
		}
	}
	h, err := s.newClient(name, role, newProgram)
	if err != nil {
		return err
	}
	p.node = h
	s.panel.AddClient(p.cfg.RequestTimeout, max(p.cfg.DeliveryTimeout, p.cfg.MaxBlock))
	return nil
}

// Name returns the name of the producer's node.
func (p *Producer) Name() string { return p.node.Name }

// Sent returns all records that were passed to Send, in order.
func (p *Producer) Sent() []*Sent { return p.records }

// Open returns the number of records without a result.
func (p *Producer) Open() int { return p.open }

// Acked returns the number of acknowledged records.
func (p *Producer) Acked() int { return p.acks }

// Send sends a record. The returned value gets the result while virtual time passes. With partition
// -1 the Partitioner of the configuration chooses. Without one the key determines the partition, and records without a
// key go to all partitions in turn.
func (p *Producer) Send(topic string, partition int32, key, value []byte) *Sent {
	return p.SendSkewed(topic, partition, key, value, nil, 0)
}

// SendSkewed is Send for a record with headers, whose timestamp is later than the time of its sending, or earlier if skew is negative.
func (p *Producer) SendSkewed(topic string, partition int32, key, value []byte, headers []client.Header, skew clock.Duration) *Sent {
	m := p.newRecord(topic, partition, key, value, headers, skew)
	l, _ := p.node.Program.(*producerProgram)
	if l == nil || !p.node.Call(func() { l.take(m, nil) }) {
		p.done(m, p.node.Cluster.Now(), history.Fail, -1, ErrDown)
		return m
	}
	l.unfinished = append(l.unfinished, m)
	return m
}

func (p *Producer) newRecord(topic string, partition int32, key, value []byte, headers []client.Header, skew clock.Duration) *Sent {
	m := &Sent{Topic: topic, Partition: partition, Key: slices.Clone(key), Value: p.node.Cluster.Values.Bytes(value), Headers: headers, Offset: -1, skew: skew}
	size := len(key) + len(value) + recordOverhead
	for _, h := range headers {
		size += len(h.Key) + len(h.Value) + 2*binary.MaxVarintLen32
	}
	m.mayNeed = 2 * size // its batch may stay half empty
	p.records = append(p.records, m)
	p.open++
	p.mayNeed += m.mayNeed
	return m
}

// Flush sends the records so far without waiting for linger.ms.
func Flush(p *Producer) {
	switch l := p.node.Program.(type) {
	case *producerProgram:
		p.node.Call(l.flush)
	case *txnProgram:
		p.node.Call(func() {
			l.do(func(next func()) {
				l.flush()
				next()
			})
		})
	}
}

func (l *producerProgram) flush() {
	l.flushing = true
	l.finish()
}

// recordOverhead is about what a batch header and the checkers' payload add to a record.
const recordOverhead = 120

// SendBlocks reports whether Java's send might not have returned yet for a record: the record waits for metadata or
// for buffer.memory, or may have to.
func SendBlocks(p *Producer, m *Sent) bool {
	l := p.program
	if m.mayNeed == 0 || l == nil || l.c == nil {
		return m.mayNeed > 0
	}
	t, known := l.c.Cluster().Topic(m.Topic)
	if !known || m.Partition >= t.Partitions || len(l.waiting) > 0 {
		return true
	}
	to := batchPlace{m.Topic, m.Partition}
	if to.partition < 0 && m.Key != nil {
		to.partition = client.KeyPartition(m.Key, t.Partitions)
	}
	p.mayOpen = xslices.AppendNew(p.mayOpen, to)
	return l.c.Buffered()+p.mayNeed+len(p.mayOpen)*p.cfg.BatchSize > p.cfg.BufferMemory
}

// stopWaiting notes that a record has reached the client, or never will.
func (p *Producer) stopWaiting(m *Sent) {
	if p.mayNeed, m.mayNeed = p.mayNeed-m.mayNeed, 0; p.mayNeed == 0 {
		p.mayOpen = p.mayOpen[:0]
	}
}

// batchPlace is a partition in which a record may open a batch; -1 stands for the sticky one.
type batchPlace struct {
	topic     string
	partition int32
}

func (p *Producer) done(m *Sent, at clock.Instant, outcome history.Outcome, offset int64, err error) {
	if !m.Done() {
		p.open--
		p.stopWaiting(m)
		if outcome == history.OK {
			p.acks++
		}
		m.end(at, outcome, offset, err)
	}
}

// producerProgram is one incarnation of a Producer.
type producerProgram struct {
	incarnation
	p          *Producer
	c          *workload.RecordedProducer
	counter    uint64
	turn       int32
	unfinished []*Sent   // records without a result, in order; later ones may have a result already
	waiting    []waiting // records that wait for metadata of their topic, or for buffer.memory
	full       bool      // the first of them waits for buffer.memory
	handed     map[*Sent]bool
	timer      engine.Timer
	loadTimer  engine.Timer
	flushing   bool // once no record is waiting
	ending     bool
}

type waiting struct {
	m     *Sent
	until clock.Instant
	since uint64       // see client.Cluster.Denied
	txn   *transaction // nil without one
}

// Boot starts the client.
func (l *producerProgram) Boot(h engine.Host) {
	l.boot(h)
	if l.start(l.p.cfg); l.c != nil {
		l.startLoad()
	}
}

func (l *producerProgram) start(cfg client.ProducerConfig) {
	run := l.node.Cluster.Workload
	l.handed, l.counter = map[*Sent]bool{}, 0
	c, err := workload.NewRecordedProducer(l.h, run.History, run.Instance(), producerCallbacks(l.node.Cluster, cfg))
	if err != nil {
		l.node.Exit(l.h, err)
		return
	}
	l.c, l.timer.Fire, l.p.program = c, l.sendWaiting, l
	if l.node.Cluster.Plan.Secured() {
		return // a user may lack the permission for the other topics
	}
	for _, t := range run.Topics {
		c.Cluster().Want(t.Name)
	}
}

// Stop ends the client after all records have been sent and have a result.
func (l *producerProgram) Stop() {
	l.ending = true
	l.finish()
}

func (l *producerProgram) take(m *Sent, x *transaction) {
	l.waiting = append(l.waiting, waiting{m, l.h.Now().Add(l.p.cfg.MaxBlock), l.c.Cluster().Answers(), x})
	l.c.Cluster().Want(m.Topic)
	l.sendWaiting()
}

// sendWaiting sends the waiting records in order, as far as the metadata of their topics are known and buffer.memory
// has room. Each waits for at most max.block.ms.
func (l *producerProgram) sendWaiting() {
	l.full = false
	for len(l.waiting) > 0 {
		w := l.waiting[0]
		t, known := l.c.Cluster().Topic(w.m.Topic)
		denied := l.c.Cluster().Denied(w.m.Topic, w.since)
		if known = known && w.m.Partition < t.Partitions; !known && denied == nil && l.h.Now() < w.until {
			l.c.Cluster().RequestUpdate()
			l.h.SetTimer(&l.timer, l.h.Now().Add(retryEvery))
			return
		}
		if !known {
			l.p.done(w.m, l.h.Now(), history.Fail, -1, cmp.Or(denied, client.ErrUnknownTopic))
		} else if l.full = !l.send(w, t); l.full {
			l.h.SetTimer(&l.timer, w.until) // or at the next result, which frees memory
			return
		}
		l.waiting = l.waiting[1:]
		if err := w.m.Err; w.txn != nil && (!known || errors.Is(err, client.ErrRecordTooLarge) || errors.Is(err, client.ErrBufferFull)) {
			w.txn.fail(err) // the client has not accepted it, and would commit the rest
			l.c.FailTransaction()
		}
	}
	l.finish()
}

// send hands a record to the client. It returns false if the record must wait for buffer.memory.
func (l *producerProgram) send(w waiting, t client.Topic) bool {
	m := w.m
	shared := l.node.Cluster.SharesTopics()
	builtIn := m.Partition < 0 && l.p.own && !shared
	switch {
	case m.Partition >= 0:
	case builtIn || l.p.cfg.Partitioner != nil:
		m.Partition = client.AnyPartition
	case m.Key != nil:
		m.Partition = client.KeyPartition(m.Key, t.Partitions)
	default:
		m.Partition = l.turn % t.Partitions
		l.turn++
	}
	m.Record = history.MakeID(l.c.Instance, l.counter+1)
	msg := &client.Message{Topic: m.Topic, Partition: m.Partition, Key: m.Key, Headers: m.Headers, TimestampMs: l.h.WallMs() + m.skew.Ms()}
	e := history.Event{Txn: m.txn}
	if shared {
		msg.Value = m.Value
		e.Record, e.Topic, e.Partition = m.Record, history.TopicID(t.ID), m.Partition
	}
	place := func(msg *client.Message, partition int32) {
		m.Partition = partition
		if shared {
			return
		}
		payload := history.WrapPayload(nil, l.node.Cluster.Workload.InValue(m.Record), history.TopicID(t.ID), partition, m.Value)
		if tombstone := m.Key != nil && m.Value == nil; tombstone && !builtIn {
			msg.Headers = append([]client.Header{{Key: history.Identity, Value: payload}}, m.Headers...)
		} else {
			msg.Value = payload
		}
	}
	place(msg, m.Partition) // the client needs the size before it chooses a partition
	if m.Partition == client.AnyPartition {
		msg.Placed = place
	}
	if l.h.Now() < w.until && !l.c.HasRoom(msg) {
		m.Record = 0
		return false
	}
	l.counter++
	l.handed[m] = true
	l.p.stopWaiting(m)
	msg.Done = func(_ *client.Message, r client.Result) {
		r.Err = w.txn.explain(r.Err)
		l.done(m, r)
	}
	l.c.Send(msg, e)
	return true
}

func (l *producerProgram) done(m *Sent, r client.Result) {
	m.Attempts = r.Attempts
	l.p.done(m, l.h.Now(), r.Outcome, r.Offset, r.Err)
	for len(l.unfinished) > 0 && l.unfinished[0].Done() {
		l.unfinished = l.unfinished[1:]
	}
	delete(l.handed, m)
	if l.full {
		l.h.SetTimer(&l.timer, l.h.Now())
	}
}

func (l *producerProgram) finish() {
	switch {
	case len(l.waiting) > 0:
	case l.ending:
		l.c.Flush(l.flushed)
	case l.flushing && l.c != nil:
		l.flushing = false
		l.c.Flush(nil)
	}
}

func (l *producerProgram) flushed() {
	if l.node.EndsAlone() {
		l.c.Close()
	}
	l.node.Exit(l.h, nil)
}

// Lost ends the open sends of a killed process. The result is unknown for records that the client
// had accepted.
func (l *producerProgram) Lost() {
	now := l.node.Cluster.Now()
	for _, m := range l.unfinished {
		switch {
		case m.Done():
		case l.handed[m]:
			l.p.done(m, now, history.Info, -1, ErrCrashed)
		default:
			l.p.done(m, now, history.Fail, -1, ErrDown)
		}
	}
	l.unfinished = nil
}
