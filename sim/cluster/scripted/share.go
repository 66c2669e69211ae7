package scripted

import (
	"cmp"
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// ShareConsumerConfig is the configuration of a ShareConsumer, with Kafka's names.
type ShareConsumerConfig struct {
	client.ShareConfig

	// ManualPoll means that the caller polls and acknowledges. Otherwise the process of the consumer polls, processes the
	// records one after the other, and commits its acknowledgements before the next poll.
	ManualPoll bool
	// WorkTime is the time in which that process handles one record.
	WorkTime clock.Duration
	// Handle returns the acknowledgement for a record when its time is over. Without it all records are accepted, and so they
	// are without Explicit. It must not wait.
	Handle func(ShareRecord) client.Acknowledgement
}

// ShareRecord is a record that a ShareConsumer has acquired.
type ShareRecord struct {
	Record
	Deliveries int16 // 1 for the first delivery

	held *client.ShareRecord
}

// ShareConsumer is a member of a share group that the caller of a Stage controls. After a restart it is a new member.
type ShareConsumer struct {
	s       *Clients
	node    *world.ManualClient
	cfg     ShareConsumerConfig
	work    *plan.ShareWork // of a consumer that an action has started
	ids     []string        // the member ids of all incarnations
	records []ShareRecord
	worked  []Record
	err     error
}

// ShareConsumer starts a member of a share group on its own node. The functions in change edit its configuration, which
// starts with the defaults of Java's share consumer.
func (s *Clients) ShareConsumer(name, group string, topics []string, change ...func(*ShareConsumerConfig)) (*ShareConsumer, error) {
	c := s.newShareConsumer(name, group)
	c.cfg.Topics = topics
	for _, f := range change {
		f(&c.cfg)
	}
	if err := s.checkShareConsumer(c.cfg); err != nil {
		return nil, err
	}
	if err := s.startShareConsumer(c, name); err != nil {
		return nil, err
	}
	return c, nil
}

func (s *Clients) newShareConsumer(name, group string) *ShareConsumer {
	c := &ShareConsumer{s: s, cfg: ShareConsumerConfig{ShareConfig: client.DefaultShareConfig(group, s.w.Workload.Bootstrap...)}}
	c.cfg.ClientID, c.cfg.AllowAutoTopicCreation = name, false
	return c
}

func (s *Clients) startShareConsumer(c *ShareConsumer, name string) (err error) {
	if err := cmp.Or(s.w.Plan.CheckShareGroups(), s.w.LogIn(name, &c.cfg.Config), c.cfg.Validate()); err != nil {
		return err
	}
	if c.node, err = s.newClient(name, workload.Worker, func() program { return &shareProgram{c: c} }); err != nil {
		return err
	}
	s.w.Workload.Group(c.cfg.GroupID) // it gets the number that the plan expects
	s.sharing = append(s.sharing, c)
	s.panel.AddClient(c.cfg.RequestTimeout, c.cfg.APITimeout)
	return nil
}

// startShareWorker starts the share consumer of an action.
func (s *Clients) startShareWorker(a *plan.Action) error {
	c := s.newShareConsumer(a.Args[0], "")
	work, err := a.ShareConsumer(&c.cfg.ShareConfig)
	if err != nil {
		return err
	}
	c.work, c.cfg.WorkTime = &work, work.Time
	c.cfg.Handle = func(r ShareRecord) client.Acknowledgement { return work.Outcome(r.Key, r.Value) }
	return s.startShareConsumer(c, a.Args[0])
}

// setWork executes a "set" action.
func (c *ShareConsumer) setWork(a *plan.Action) error {
	err := a.SetShareWork(c.work)
	c.cfg.WorkTime = c.work.Time
	return err
}

// ShareMembers returns the share consumers of the caller and of actions, in the order of their start.
func (s *Clients) ShareMembers() []*ShareConsumer { return s.sharing }

// ShareWindow returns the records of a share group that are in flight at the leader of a partition. ok is false if no member has
// fetched from this leader yet, and on other engines.
func (s *Clients) ShareWindow(group, topic string, partition int32) (_ view.ShareWindow, ok bool) {
	t := s.w.NewestImage().Topic(topic)
	if p := t.Partition(partition); p != nil && p.Leader > 0 {
		if b := world.BrokerOf(s.w, p.Leader); b != nil {
			return kafka.Inspect(b).ShareWindow(group, t.ID, partition)
		}
	}
	return view.ShareWindow{}, false
}

// Name returns the name of the consumer's node.
func (c *ShareConsumer) Name() string { return c.node.Name }

// Group returns the group.id.
func (c *ShareConsumer) Group() string { return c.cfg.GroupID }

// Topics returns the subscribed topics.
func (c *ShareConsumer) Topics() []string { return c.cfg.Topics }

// ManualPoll reports whether the caller polls.
func (c *ShareConsumer) ManualPoll() bool { return c.cfg.ManualPoll }

// Members returns all share consumers of the same group, in the order of their start.
func (c *ShareConsumer) Members() []*ShareConsumer {
	return slices.DeleteFunc(slices.Clone(c.s.sharing), func(o *ShareConsumer) bool { return o.Group() != c.Group() })
}

// WasMember reports whether an incarnation has had a member id.
func (c *ShareConsumer) WasMember(id string) bool { return slices.Contains(c.ids, id) }

// Records returns the records that the polls of all incarnations have returned, in order.
func (c *ShareConsumer) Records() []ShareRecord { return c.records }

// Worked returns the records that the process has handled with success, in order. At is the end of the work.
func (c *ShareConsumer) Worked() []Record { return c.worked }

// Working returns the number of records that the process has received and not handled.
func (c *ShareConsumer) Working() int {
	if l := c.program(); l != nil {
		return len(l.todo)
	}
	return 0
}

// Err returns why the consumer has left its group permanently, or nil.
func (c *ShareConsumer) Err() error { return c.err }

// program returns nil unless a process runs that has a client.
func (c *ShareConsumer) program() *shareProgram {
	if l, _ := c.node.Program.(*shareProgram); l != nil && l.k != nil {
		return l
	}
	return nil
}

// Assignment returns the partitions from which the consumer fetches, such as orders-0, and its member epoch; 0 if it is no member.
func (c *ShareConsumer) Assignment() (partitions []string, epoch int32) {
	l := c.program()
	if l == nil {
		return nil, 0
	}
	for _, p := range slices.SortedFunc(slices.Values(l.k.Assignment()), client.ByTopic) {
		partitions = append(partitions, p.String())
	}
	_, epoch = l.k.Member()
	return partitions, max(epoch, 0)
}

// SharePolled is a call of ShareConsumer.Poll. It gets its records while virtual time passes.
type SharePolled struct {
	Records []ShareRecord
	Done    bool
	Err     error // the caller was not allowed to poll, such as client.ErrUnacknowledged
}

// Poll makes the consumer poll as KafkaShareConsumer.poll does: until there are records, for at most the given time.
func (c *ShareConsumer) Poll(timeout clock.Duration) (*SharePolled, error) {
	if !c.cfg.ManualPoll {
		return nil, ErrNoPolls
	}
	p := &SharePolled{}
	c.startPoll(p, c.s.w.Now().Add(max(timeout, shortestPoll)))
	return p, nil
}

// startPoll passes a poll to the process. It waits for one that has not started yet.
func (c *ShareConsumer) startPoll(p *SharePolled, end clock.Instant) {
	left := end.Sub(c.s.w.Now())
	switch l := c.program(); {
	case left <= 0:
		p.Done = true
	case l != nil && c.node.Call(func() { l.pollFor(p, left) }):
		l.polls = append(l.polls, p)
	default:
		c.s.w.At(c.s.w.Now().Add(min(left, retryEvery)), func() { c.startPoll(p, end) })
	}
}

// Acknowledge sets the result of a record of the last poll. The next poll or commit sends it. The error is ErrCrashed if the
// process that had the record has ended.
func (c *ShareConsumer) Acknowledge(r ShareRecord, how client.Acknowledgement) error {
	l := c.program()
	own := slices.IndexFunc(c.records, func(x ShareRecord) bool { return x.held == r.held })
	switch {
	case !c.cfg.ManualPoll:
		return ErrNoPolls
	case own < 0:
		return client.ErrNotPolled
	case l == nil || own < l.first:
		return ErrCrashed
	}
	return l.k.Acknowledge(r.held, how)
}

// Commit sends the acknowledgements so far (KafkaShareConsumer.commitSync). Its error is the first one of a partition.
func (c *ShareConsumer) Commit() *Asked {
	a, l := &Asked{What: "acknowledgements of " + c.Name(), Offset: -1}, c.program()
	switch {
	case !c.cfg.ManualPoll:
		a.end(c.s.w.Now(), history.Fail, ErrNoPolls)
	case l == nil || !c.node.Call(func() { l.commitFor(a) }):
		a.end(c.s.w.Now(), history.Fail, ErrDown)
	default:
		l.open = append(l.open, a)
	}
	return a
}
