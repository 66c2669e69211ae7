package scripted

import (
	"cmp"
	"errors"
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// GroupConsumerConfig is the configuration of a GroupConsumer, with Kafka's names. The embedded part is
// the configuration of its membership.
type GroupConsumerConfig struct {
	client.GroupConfig
	Consumer client.ConsumerConfig

	AutoCommit         bool           // enable.auto.commit
	AutoCommitInterval clock.Duration // auto.commit.interval.ms
	// ManualPoll means that the caller polls, see GroupConsumer.Poll. Otherwise the process of the consumer
	// polls all the time, and counts a record as processed as soon as it is delivered.
	ManualPoll bool
}

// Validate reports the first invalid setting.
func (c GroupConsumerConfig) Validate() error {
	if c.AutoCommit && c.AutoCommitInterval <= 0 {
		return errors.New("auto.commit.interval.ms must be positive")
	}
	c.Consumer.OnRecord = func(*client.Record) {} // package client needs these callbacks, but the caller does not
	c.OnAssigned = func([]client.TopicPartition) {}
	c.OnRevoked = func([]client.TopicPartition, func()) {}
	c.OnLost = c.OnRevoked
	return cmp.Or(c.GroupConfig.Validate(), c.Consumer.Validate())
}

// Errors of a GroupConsumer, in addition to those of package client.
var (
	ErrNotInGroup = errors.New("the consumer is not in its group: it was removed, or has not joined yet (CommitFailedException)")
	ErrNoPolls    = errors.New("the consumer polls by itself; Poll is for a consumer with ManualPoll")
)

// GroupConsumer is a member of a consumer group that the caller of a Stage controls. After a restart it joins
// again and continues at the committed offsets.
type GroupConsumer struct {
	s       *Clients
	node    *world.ManualClient
	cfg     GroupConsumerConfig
	number  int32 // of the group in the history
	records []Record
	polled  polledState // with ManualPoll
	skipped []string
	late    bool // see PollTimedOut
	err     error
	work    *plan.Work // nil if the caller processes the records
	worked  []Record

	alone       bool     // see StandaloneConsumer
	inService   bool     // it belongs to a Process
	joinsInPoll bool     // it joins and takes new partitions only during a poll, as Java's consumer does
	sought      bool     // the caller has called Seek
	resumed     bool     // and not only to read records again
	callbacks   []func() // see TakeCallback
}

// polledState is the state of a consumer after a poll. A caller that still works on the records does not notice
// that the process was killed or has lost its partitions.
type polledState struct {
	as        *client.GroupMember // nil before the first poll, and if no process runs that polls by itself
	positions []position
}

// GroupConsumer starts a member of a group on its own node. The functions in change edit its configuration,
// which starts with the defaults of Java's consumer.
func (s *Clients) GroupConsumer(name, group string, topics []string, change ...func(*GroupConsumerConfig)) (*GroupConsumer, error) {
	g := &GroupConsumer{}
	membership := client.DefaultGroupConfig(group, topics...)
	membership.Assignor = client.DefaultAssignor
	if err := s.startGroupConsumer(g, name, membership, change); err != nil {
		return nil, err
	}
	return g, nil
}

func (s *Clients) startGroupConsumer(g *GroupConsumer, name string, membership client.GroupConfig, change []func(*GroupConsumerConfig)) error {
	g.s, g.cfg = s, GroupConsumerConfig{
		GroupConfig: membership, Consumer: client.DefaultConsumerConfig(s.w.Workload.Bootstrap...), AutoCommit: !g.alone, AutoCommitInterval: 5 * clock.Second,
	}
	g.inService, g.joinsInPoll = s.starter != nil, s.starter != nil
	c := &g.cfg
	c.Consumer.ClientID, c.Consumer.AllowAutoTopicCreation, c.Consumer.AutoOffsetReset = name, false, client.ResetLatest
	for _, f := range change {
		f(c)
	}
	if g.work == nil {
		if err := s.checkMember(*c); err != nil {
			return err
		}
	}
	valid := c.Validate()
	if g.alone {
		valid = c.validateStandalone()
	}
	if err := cmp.Or(s.w.LogIn(name, &c.Consumer.Config), valid); err != nil {
		return err
	}
	node, err := s.newClient(name, workload.Worker, func() program { return &groupProgram{g: g} })
	if err != nil {
		return err
	}
	g.node = node
	s.panel.AddClient(c.Consumer.RequestTimeout, c.APITimeout)
	if g.alone {
		return nil
	}
	g.number = s.w.Workload.Group(c.GroupID)
	mixed := slices.ContainsFunc(s.groups, func(o *GroupConsumer) bool { return o.number == g.number && o.cfg.Protocol != c.Protocol })
	s.groups = append(s.groups, g)
	s.panel.AddGroupMember(g.number, g.settleTime(), mixed)
	if c.OffsetRetention > 0 {
		s.panel.AddOffsetRetention(g.number, c.OffsetRetention)
	}
	return nil
}

// settleTime is the longest time until the group is stable after this member has changed it; see
// plan.Plan.CheckerConfig.
func (g *GroupConsumer) settleTime() clock.Duration {
	ms := func(key string, def int64) clock.Duration { return clock.Ms(g.s.w.Plan.SettingOr(key, def)) }
	session, beat := g.cfg.SessionTimeout, 2*g.cfg.HeartbeatInterval
	if g.cfg.Protocol == client.ConsumerProtocol {
		session = max(session, ms("group.consumer.session.timeout.ms", 45_000))
		beat = 4 * (ms("group.consumer.heartbeat.interval.ms", 5000) + ms("group.consumer.assignment.interval.ms", 1000))
	}
	return 2*session + g.cfg.MaxPollInterval + beat
}

// Name returns the name of the consumer's node.
func (g *GroupConsumer) Name() string { return g.node.Name }

// Group returns the group.id.
func (g *GroupConsumer) Group() string { return g.cfg.GroupID }

// Protocol returns the group.protocol.
func (g *GroupConsumer) Protocol() client.Protocol { return g.cfg.Protocol }

// Members returns all consumers of the caller that are in the same group, in the order of their start.
func (g *GroupConsumer) Members() []*GroupConsumer {
	return slices.DeleteFunc(slices.Clone(g.s.groups), func(o *GroupConsumer) bool { return o.number != g.number })
}

// Records returns the records that all incarnations have received, in order; with ManualPoll, those that
// Poll has returned. A record that was received again is there again.
func (g *GroupConsumer) Records() []Record { return g.records }

// ManualPoll reports whether the caller polls.
func (g *GroupConsumer) ManualPoll() bool { return g.cfg.ManualPoll }

// Err returns why the consumer has left its group permanently, or nil.
func (g *GroupConsumer) Err() error { return g.err }

// Skipped lists the partitions of which the group has skipped records, because it had no committed offset and
// auto.offset.reset is latest.
func (g *GroupConsumer) Skipped() []string { return g.skipped }

// PollTimedOut reports whether the consumer has ever left its group because it exceeded max.poll.interval.ms.
func (g *GroupConsumer) PollTimedOut() bool { return g.late }

func (g *GroupConsumer) program() *groupProgram {
	l, _ := g.node.Program.(*groupProgram)
	return l
}

// Assignment returns the partitions that the consumer owns, such as orders-0, and the generation of its group
// (with the consumer protocol, the member epoch); 0 if it is in none.
func (g *GroupConsumer) Assignment() (partitions []string, generation int32) {
	l := g.program()
	if l == nil {
		return nil, 0
	}
	return xslices.Map(Assigned(g), client.TopicPartition.String), max(l.generation(), 0)
}

// JoinWithoutPolls lets the consumer of a Process join and take partitions at any time, as the other consumers of a Stage do.
func JoinWithoutPolls(g *GroupConsumer) {
	if l := g.program(); l != nil && g.joinsInPoll {
		g.joinsInPoll = false
		l.call(func() {
			l.k.Locate(true)
			l.attendGroup()
		})
	}
}

// Polled is a call of Poll. It gets its records or its error while virtual time passes.
type Polled struct {
	Records []Record
	Done    bool
	Err     error  // what Java's poll throws in place of records, if the consumer can poll again; see also GroupConsumer.Err
	then    func() // called at the end
}

// Poll makes the consumer poll as KafkaConsumer.poll does: until there are records, for at most the given time. As
// in Kafka, a rebalance revokes partitions only during a poll. The records of earlier polls then count as
// processed, so the consumer may commit them automatically.
func (g *GroupConsumer) Poll(timeout clock.Duration) (*Polled, error) {
	if !g.cfg.ManualPoll {
		return nil, ErrNoPolls
	}
	timeout = max(timeout, shortestPoll)
	p := &Polled{}
	l := g.program()
	if l == nil || !g.node.Call(func() { l.startPoll(p, timeout) }) {
		g.pollNothing(p, timeout)
		return p, nil
	}
	l.polls = append(l.polls, p)
	return p, nil
}

// shortestPoll is the shortest time that a poll without records takes. If it took no time, a caller that polls
// in a loop would never let virtual time pass.
const shortestPoll = clock.Millisecond

// pollNothing ends a poll without records after its timeout.
func (g *GroupConsumer) pollNothing(p *Polled, timeout clock.Duration) {
	g.s.w.At(g.s.w.Now().Add(timeout), func() { p.Done = true })
}

// state returns the state with the records that the caller has.
func (g *GroupConsumer) state() polledState {
	if l := g.program(); !g.cfg.ManualPoll && l != nil {
		return polledState{l.as, l.positions()}
	}
	return polledState{g.polled.as, slices.Clone(g.polled.positions)}
}

// Commit commits the offsets after all records that Records returns now (KafkaConsumer.commitSync). After
// SeekToCommitted it commits the positions of that seek.
func (g *GroupConsumer) Commit() *Asked {
	state := g.state()
	return g.ask("offset commit of "+g.Name(), func(l *groupProgram, a *Asked) {
		if l.seeking {
			l.afterSeek = append(l.afterSeek, a)
		} else {
			l.commitFor(a, state.positions)
		}
	})
}

// SeekToCommitted continues at the committed offsets of all partitions that the consumer owns. A program does
// this after it has aborted a transaction.
func (g *GroupConsumer) SeekToCommitted() *Asked {
	return g.ask("seek of "+g.Name()+" to the committed offsets", func(l *groupProgram, a *Asked) { l.seekToCommitted(a) })
}

// Restart closes the consumer and creates another one with the same settings, as a program does after an error
// that it cannot handle.
func (g *GroupConsumer) Restart() {
	if l := g.program(); l != nil {
		old := l.open
		l.open = nil
		g.node.Call(func() { l.restart(old) })
	}
}

func (g *GroupConsumer) ask(what string, do func(*groupProgram, *Asked)) *Asked {
	a := &Asked{What: what, Offset: -1}
	l := g.program()
	if l == nil || !g.node.Call(func() { do(l, a) }) {
		a.end(g.s.w.Now(), history.Fail, ErrDown)
		return a
	}
	l.open = append(l.open, a)
	return a
}
