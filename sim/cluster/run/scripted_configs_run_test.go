package run

import (
	"fmt"
	"hash/crc32"
	"reflect"
	"strings"
	"testing"

	"trial/client"
	"trial/clock"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
)

// fields are values for the fields of a configuration, by name.
type fields map[string]any

// fieldOf finds a field in a configuration, or else in its part Consumer.
func fieldOf(config reflect.Value, name string) reflect.Value {
	if f := config.FieldByName(name); f.IsValid() {
		return f
	}
	return config.FieldByName("Consumer").FieldByName(strings.TrimPrefix(name, "Consumer."))
}

// fieldRun is a short run in which the client "subject" has some fields set.
type fieldRun struct {
	*Stage
	t       *testing.T
	set     []fields
	topic   string // of the next record of the subject
	reader  *scripted.Consumer
	records func() int // that the subject has received
	sent    []*scripted.Sent
	asked   []*scripted.Asked
	fetches map[*client.Fetch]bool

	requests uint32          // checksum of the subject's requests and their times
	seen     strings.Builder // what its caller gets
}

func smallPlan(t *testing.T) plan.Plan {
	p := still(t, "orders")
	p.Brokers, p.Nodes, p.Buggify, p.Txn = 1, nil, false, 2
	p.Topics = []plan.Topic{{Name: "orders", Partitions: 2, Replicas: 1}, {Name: "bills", Partitions: 1, Replicas: 1}}
	p.ServeShareGroups()
	for _, topic := range []string{"offsets.topic", "transaction.state.log", "share.coordinator.state.topic"} {
		p.Set(topic+".num.partitions", "1")
		p.Set(topic+".replication.factor", "1")
	}
	p.Set("transaction.state.log.min.isr", "1")
	p.Set("group.initial.rebalance.delay.ms", "0")
	p.Set("offsets.retention.check.interval.ms", "2000")
	return p
}

// runWithFields fails the test unless the run passes. The error is that of a refused configuration.
func runWithFields(t *testing.T, p plan.Plan, kind clientKind, meets string, set ...fields) (*fieldRun, error) {
	t.Helper()
	switch meets {
	case "ACLs":
		p.ACLs = []string{"allow alice describe topic orders", "allow alice read group g"}
		fallthrough
	case "users":
		p.Users, meets = []plan.User{{Name: "alice", Password: "secret", Mechanism: client.Plain}}, ""
	case "old transactions":
		p.Txn, meets = 1, ""
	}
	r := &fieldRun{t: t, set: set, topic: "orders", records: func() int { return 0 }, fetches: map[*client.Fetch]bool{}}
	r.Stage = Open(p, RunOptions{OnFrame: func(f sim.Frame) {
		if !f.Response && r.NodeName(f.From) == "subject" {
			r.requests = crc32.Update(r.requests+uint32(f.At), crc32.IEEETable, f.Data)
		}
	}})
	ok(t, r.AwaitReady(5*clock.Minute))
	step, err := kind.start(r)
	if err != nil {
		return nil, err
	}
	feeder, err := r.Producer("feeder")
	ok(t, err)
	for second := range 12 {
		if second == 8 {
			r.happen(meets)
		}
		for i := range 3 {
			feeder.Send("orders", 0, nil, valueOf(i))
		}
		step()
		r.watch(clock.Second)
	}
	if _, text, lasts := strings.Cut(meets, " for "); lasts {
		d, err := clock.Parse(text)
		ok(t, err)
		r.watch(d + 10*clock.Second)
	}
	if result := r.Finish(); result.Failed() {
		t.Errorf("%s with %v: %s", kind.name, set, result.Sentence())
	}
	r.noteResults()
	return r, nil
}

func valueOf(i int) []byte { return fmt.Appendf(nil, "v%d%s", i, strings.Repeat("abc", 20*i)) }

func (r *fieldRun) note(values ...any) { fmt.Fprintln(&r.seen, values...) }

// watch lets time pass, and notes how many records each event delivers. Finish reports an early end of the run.
func (r *fieldRun) watch(d clock.Duration) {
	had := r.records()
	_ = r.Await("", d, func() bool {
		if n := r.records(); n != had {
			had = n
			r.note("received", n)
		}
		return false
	})
}

func (r *fieldRun) noteResults() {
	var partitions []int32
	for _, m := range r.sent {
		r.note(m.At, m.Err)
		partitions = append(partitions, m.Partition)
	}
	r.note("sent to", partitions[:min(8, len(partitions))], "fetches", len(r.fetches))
	for _, a := range r.asked {
		r.note(a.What, a.Err)
	}
}

func (r *fieldRun) happen(event string) {
	switch event {
	case "":
	case "unknown topic":
		r.topic = "unknown"
	case "seek too far":
		r.reader.Assign("orders", 0, 1000)
	case "new topic":
		admin, err := r.Admin("admin")
		ok(r.t, err)
		ok(r.t, r.Await("the deletion", 5*clock.Minute, admin.DeleteTopic("orders").Done))
		ok(r.t, r.Await("the creation", 5*clock.Minute, admin.CreateTopic(r.Plan().Topics[0]).Done))
	default:
		ok(r.t, r.Fault(event))
	}
}

// change sets the fields in the configuration to which config points.
func (r *fieldRun) change(config any) {
	for _, set := range r.set {
		for name, value := range set {
			if f := fieldOf(reflect.ValueOf(config).Elem(), name); value == nil {
				f.Set(reflect.MakeFunc(f.Type(), func(args []reflect.Value) []reflect.Value {
					r.called(name, args)
					return nil
				}))
			} else {
				f.Set(reflect.ValueOf(value).Convert(f.Type()))
			}
		}
	}
}

// called is every callback.
func (r *fieldRun) called(name string, args []reflect.Value) {
	const tag = 1 << 40
	var value []byte
	for _, arg := range args {
		switch x := arg.Interface().(type) {
		case func():
			x()
		case *client.Record:
			value = x.Value
		case *client.Message:
			value = x.Value
		case client.ShareResult:
			value = x.Records[0].Value
		case *client.Fetch:
			if x.Done && x.Tag != tag {
				r.t.Errorf("the Tag of a Fetch has become %d", x.Tag)
			}
			x.Tag, r.fetches[x] = tag, true
		}
	}
	fmt.Fprintf(&r.seen, "%s %q\n", name, value)
}

// send sends eight records with one key.
func (r *fieldRun) send(by func(topic string, partition int32, key, value []byte) *scripted.Sent) {
	for i := range 8 {
		r.sent, r.topic = append(r.sent, by(r.topic, -1, []byte("k"), valueOf(i))), "orders"
	}
}

func (r *fieldRun) producer() (func(), error) {
	p, err := r.Producer("subject", func(c *client.ProducerConfig) { r.change(c) })
	return func() { r.send(p.Send) }, err
}

// transactional sends in one step and commits in the next, because a commit does not wait for linger.ms.
func (r *fieldRun) transactional() (func(), error) {
	p, err := r.TransactionalProducer("subject", "t", func(c *client.ProducerConfig) { r.change(c) })
	commit := true // false after a commit has failed
	return func() {
		if p.Begin() == nil {
			commit = true
			r.send(func(topic string, partition int32, key, value []byte) *scripted.Sent {
				m, err := p.Send(topic, partition, key, value)
				ok(r.t, err)
				return m
			})
		} else if a, err := p.End(commit); err == nil {
			r.asked, commit = append(r.asked, a), false
		}
	}, err
}

func (r *fieldRun) consumer() (_ func(), err error) {
	r.reader, err = r.Consumer("subject", func(c *client.ConsumerConfig) { r.change(c) })
	if err == nil {
		r.reader.Assign("orders", 0, scripted.FromStart)
		r.records = func() int { return len(r.reader.Records()) }
	}
	return func() {}, err
}

func (r *fieldRun) member() (func(), error) {
	g, err := r.GroupConsumer("subject", "g", []string{"orders"}, func(c *scripted.GroupConsumerConfig) { r.change(c) })
	r.records = func() int { return len(g.Records()) }
	return func() {
		r.note(g.Err())
		if p, err := g.Poll(clock.Millisecond); err == nil {
			r.watch(10 * clock.Millisecond)
			r.note("polled", len(p.Records))
			r.asked = append(r.asked, g.Commit())
		}
	}, err
}

func (r *fieldRun) sharer() (func(), error) {
	c, err := r.ShareConsumer("subject", "g", []string{"orders"}, func(c *scripted.ShareConsumerConfig) { r.change(c) })
	r.records = func() int { return len(c.Records()) }
	return func() {
		if !c.ManualPoll() {
			return
		}
		r.asked = append(r.asked, c.Commit())
		r.watch(100 * clock.Millisecond)
		p, err := c.Poll(100 * clock.Millisecond)
		ok(r.t, err)
		r.watch(200 * clock.Millisecond)
		r.note("polled", len(p.Records))
	}, err
}
