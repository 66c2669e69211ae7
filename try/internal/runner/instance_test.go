package runner

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/sim/testkit/trytest"
)

// script says what each instance of a service does. The zero value copies orders to invoices, and then commits them.
type script struct {
	// poll gets the next order, or with drains all that have arrived.
	poll   func(a *instance, orders []order)
	drains bool
	// timer runs at the interval every.
	timer func(a *instance)
	every time.Duration
	// resume returns the offset at which an instance starts a partition, in place of the committed one.
	resume func(a *instance, p client.TopicPartition, committed int64) int64
}

type order struct {
	client.TopicPartition
	offset     int64
	key, value []byte
	sent       time.Time
}

// number returns that in a key such as rec-7.
func (o order) number() int {
	n, _ := strconv.Atoi(strings.TrimPrefix(string(o.key), "rec-"))
	return n
}

// instance is one process of a scripted service, and a member of group g. Its methods write, commit and sleep only add steps.
// These run one after the other, and the next poll or revocation waits for them.
type instance struct {
	*machineHost
	script
	producer *client.Producer
	consumer *client.Consumer
	member   *client.Member

	arrived []order
	steps   []func(done func())
	busy    bool
	closing bool

	fetched map[client.TopicPartition]int64 // the end of the last fetch
	lost    map[client.TopicPartition]bool  // those that another instance has taken over at some time
	held    []order                         // for the script
}

func startInstance(h *machineHost, s script) *instance {
	a := &instance{machineHost: h, script: s, fetched: map[client.TopicPartition]int64{}, lost: map[client.TopicPartition]bool{}}
	if a.poll == nil {
		a.poll = copyOrders
	}
	brokers := h.w.Live.Addrs()
	out, in, group := client.DefaultProducerConfig(brokers...), client.DefaultConsumerConfig(brokers...), client.DefaultGroupConfig("g", "orders")
	out.Linger = 0
	in.AutoOffsetReset, in.FetchMaxWait, in.OnRecord, in.OnPosition = client.ResetEarliest, 5*clock.Second, a.receive, a.positioned
	group.Assignor, group.SessionTimeout, group.HeartbeatInterval, group.MaxPollInterval = client.Range, 6*clock.Second, 2*clock.Second, 20*clock.Second
	group.OnAssigned, group.OnRevoked, group.OnLost, group.OnError = a.assigned, a.revoke, a.revoke, h.w.Abort
	a.producer, a.consumer = trytest.Must(client.NewProducer(h, out)), trytest.Must(client.NewConsumer(h, in))
	a.member = trytest.Must(client.NewMember(a.consumer, group))
	a.startTimer()
	return a
}

func (a *instance) startTimer() {
	if a.timer != nil {
		a.after(a.every, func() {
			a.timer(a)
			a.startTimer()
		})
	}
}

func (a *instance) receive(r *client.Record) {
	o := order{client.TopicPartition{Topic: r.Topic, Partition: r.Partition}, r.Offset, slices.Clone(r.Key), slices.Clone(r.Value), time.UnixMilli(r.TimestampMs)}
	a.arrived, a.fetched[o.TopicPartition] = append(a.arrived, o), r.Offset+1
	if len(a.arrived) == 1 {
		a.after(0, func() {}) // the rest of the fetch comes first
	}
}

func (a *instance) positioned(topic string, _ client.TopicID, partition int32, offset int64, why string) {
	if a.resume == nil || why != history.WhyStart {
		return
	}
	if to := a.resume(a, client.TopicPartition{Topic: topic, Partition: partition}, offset); to != offset {
		a.consumer.Seek(topic, partition, to)
	}
}

func (a *instance) assigned(partitions []client.TopicPartition) {
	for p := range a.fetched { // unordered: the result is a set
		a.lost[p] = a.lost[p] || !slices.Contains(partitions, p)
	}
}

func (a *instance) revoke(partitions []client.TopicPartition, then func()) {
	a.arrived = slices.DeleteFunc(a.arrived, func(o order) bool { return slices.Contains(partitions, o.TopicPartition) })
	a.after(0, func() {
		a.steps = append(a.steps, func(done func()) {
			then()
			done()
		})
	})
}

// close leaves the group after the current steps.
func (a *instance) close() {
	if !a.closing {
		a.closing = true
		a.member.Close(func() {})
	}
}

// after calls f later, and then runs the steps that it has added.
func (a *instance) after(d time.Duration, f func()) {
	a.at(a.w.Now()+d, func() {
		f()
		a.proceed()
	})
}

// proceed begins the next step, or polls if there is none.
func (a *instance) proceed() {
	for len(a.steps) == 0 && len(a.arrived) > 0 && !a.busy {
		n := 1
		if a.drains {
			n = len(a.arrived)
		}
		orders := slices.Clone(a.arrived[:n])
		a.arrived = a.arrived[n:]
		a.poll(a, orders)
	}
	if len(a.steps) > 0 && !a.busy {
		step := a.steps[0]
		a.steps, a.busy = a.steps[1:], true
		step(func() { a.after(0, func() { a.busy = false }) })
	}
}

// write sends a record with the key of an order, and waits for the acknowledgement.
func (a *instance) write(topic string, o order, value []byte) {
	a.steps = append(a.steps, func(done func()) {
		a.w.Abort(a.producer.Send(&client.Message{Topic: topic, Partition: client.AnyPartition, Key: o.key, Value: value,
			Done: func(*client.Message, client.Result) { done() }}))
	})
}

// forward writes each order to invoices.
func (a *instance) forward(orders ...order) {
	for _, o := range orders {
		a.write("invoices", o, o.value)
	}
}

// commit ignores errors, because the orders then come again.
func (a *instance) commit(orders ...order) {
	var offsets []client.GroupOffset
	for _, o := range slices.Backward(orders) {
		if !slices.ContainsFunc(offsets, func(x client.GroupOffset) bool { return x.TopicPartition == o.TopicPartition }) {
			offsets = append(offsets, client.GroupOffset{TopicPartition: o.TopicPartition, Offset: o.offset + 1, LeaderEpoch: -1})
		}
	}
	slices.SortFunc(offsets, func(x, y client.GroupOffset) int { return cmp.Compare(x.Partition, y.Partition) })
	if len(offsets) > 0 {
		a.steps = append(a.steps, func(done func()) { a.member.Commit(offsets, func(bool, error) { done() }) })
	}
}

func (a *instance) sleep(d time.Duration) {
	a.steps = append(a.steps, func(done func()) { a.after(d, done) })
}

// age returns the time since an order was sent.
func (a *instance) age(o order) time.Duration { return time.UnixMilli(a.WallMs()).Sub(o.sent) }

// copyOrders is the poll of a correct service.
func copyOrders(a *instance, orders []order) {
	a.forward(orders...)
	a.commit(orders...)
}
