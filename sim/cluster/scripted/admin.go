package scripted

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// Asked is an operation of an Admin with its result.
type Asked struct {
	What string
	// Outcome is OK for done, Fail for certainly without effect, Info for unknown, and zero while
	// the operation is open.
	Outcome history.Outcome
	Err     error
	Offset  int64 // result of Admin.Offset and Admin.DeleteRecords, -1 if unknown
	At      clock.Instant

	then func() // called at the end
}

// Done reports whether the operation has ended, also with an unknown outcome.
func (a *Asked) Done() bool { return a.Outcome != 0 }

// OK reports whether the operation succeeded.
func (a *Asked) OK() bool { return a.Outcome == history.OK }

func (a *Asked) end(at clock.Instant, outcome history.Outcome, err error) {
	if !a.Done() {
		a.At, a.Outcome, a.Err = at, outcome, err
		if a.then != nil {
			a.then()
		}
	}
}

// Admin is an admin client that the caller of a Stage controls.
type Admin struct {
	s    *Clients
	node *world.ManualClient
	cfg  client.AdminConfig
}

// Admin starts an admin client on its own node. The functions in change edit its configuration,
// which starts with Kafka's defaults.
func (s *Clients) Admin(name string, change ...func(*client.AdminConfig)) (*Admin, error) {
	a := &Admin{s: s, cfg: client.DefaultAdminConfig(s.w.Workload.Bootstrap...)}
	a.cfg.ClientID = name
	for _, f := range change {
		f(&a.cfg)
	}
	if err := cmp.Or(s.w.LogIn(name, &a.cfg.Config), a.cfg.Validate()); err != nil {
		return nil, err
	}
	h, err := s.newClient(name, workload.Admin, func() program { return &adminProgram{a: a} })
	if err != nil {
		return nil, err
	}
	a.node = h
	s.panel.AddClient(a.cfg.RequestTimeout, a.cfg.APITimeout+a.cfg.RequestTimeout)
	return a, nil
}

// Name returns the name of the admin's node.
func (a *Admin) Name() string { return a.node.Name }

// CreateTopic creates a topic. The checkers get its configs.
func (a *Admin) CreateTopic(t plan.Topic) *Asked {
	return a.createTopic(t, a.s.w.Plan.CheckerTopic(&t))
}

func (a *Admin) createTopic(t plan.Topic, c checks.Topic) *Asked {
	spec := t.Spec()
	a.s.ExpectTopic(c)
	return a.change("create "+t.Name, errorIf(a.s.w.KnownPartitions(t.Name) == 0, kerr.TopicAlreadyExists),
		func(c *client.Admin, done func(client.AdminReply)) { c.CreateTopic(spec, done) })
}

// DeleteTopic deletes a topic.
func (a *Admin) DeleteTopic(name string) *Asked {
	return a.change("delete "+name, errorIf(a.s.w.KnownPartitions(name) > 0, kerr.UnknownTopicOrPartition),
		func(c *client.Admin, done func(client.AdminReply)) { c.DeleteTopic(name, done) })
}

// CreatePartitions increases the number of partitions of a topic to count.
func (a *Admin) CreatePartitions(topic string, count int32) *Asked {
	return a.change("widen "+topic, errorIf(a.s.w.KnownPartitions(topic) < int(count), kerr.InvalidPartitions),
		func(c *client.Admin, done func(client.AdminReply)) { c.CreatePartitions(topic, count, done) })
}

// SetTopicConfig sets a topic config. An empty value restores the default. After a change of min.insync.replicas,
// unclean.leader.election.enable or flush.messages, the checkers allow what the old or the new value allows. They keep the other
// configs from the creation of the topic, so do not change cleanup.policy here, and do not reduce the retention.
func (a *Admin) SetTopicConfig(topic, key, value string) *Asked {
	a.s.expectConfig(topic, key, value)
	change := client.ConfigChange{Name: key, Value: value, Delete: value == ""}
	return a.ask("alter "+topic, func(c *client.Admin, done func(client.AdminReply)) {
		c.AlterConfigs(client.ResourceTopic, topic, []client.ConfigChange{change}, done)
	})
}

// SetGroupConfigs sets configs of a group, which need not exist, in one request. An empty value restores the default.
func (a *Admin) SetGroupConfigs(group string, set ...plan.Setting) *Asked {
	changes := xslices.Map(set, func(s plan.Setting) client.ConfigChange {
		return client.ConfigChange{Name: s.Key, Value: s.Value, Delete: s.Value == ""}
	})
	return a.ask("alter group "+group, func(c *client.Admin, done func(client.AdminReply)) {
		c.AlterConfigs(client.ResourceGroup, group, changes, done)
	})
}

// SetBrokerConfig sets a dynamic config of a broker. Broker 0 stands for all brokers.
func (a *Admin) SetBrokerConfig(broker int32, key, value string) *Asked {
	name := ""
	if broker > 0 {
		name = strconv.Itoa(int(broker))
	}
	change := client.ConfigChange{Name: key, Value: value, Delete: value == ""}
	return a.ask("alter broker "+name, func(c *client.Admin, done func(client.AdminReply)) {
		c.AlterConfigs(client.ResourceBroker, name, []client.ConfigChange{change}, done)
	})
}

// Offset queries the first offset (FromStart) or the end offset (FromEnd) of a partition.
func (a *Admin) Offset(topic string, partition int32, which int64) *Asked {
	asked := &Asked{What: "offset of " + plan.PartitionName(topic, partition), Offset: -1}
	a.run(asked, func(l *adminProgram) { l.offset(asked, topic, partition, which) })
	return asked
}

// DeleteRecords deletes the records of a partition below an offset, or all committed records with
// client.ToHighWatermark. The field Offset of the result is the low watermark.
func (a *Admin) DeleteRecords(topic string, partition int32, offset int64) *Asked {
	asked := &Asked{What: "deletion in " + plan.PartitionName(topic, partition), Offset: -1}
	a.run(asked, func(l *adminProgram) { l.delete(asked, topic, partition, offset) })
	return asked
}

// WithClient calls f in the next event of a running admin. The requests of f stay out of the history.
func WithClient(a *Admin, f func(*client.Admin)) {
	if l, running := a.node.Program.(*adminProgram); running {
		a.node.Call(func() { f(l.c) })
	}
}

// ask makes a request that can be repeated with the same result.
func (a *Admin) ask(what string, do func(*client.Admin, func(client.AdminReply))) *Asked {
	return a.change(what, nil, do)
}

// errorIf returns err for a request that would succeed now, and otherwise nil.
func errorIf(isValid bool, err error) error {
	if isValid {
		return err
	}
	return nil
}

// change makes a request that gets the error repeated once it has taken effect. If the client retries it because a response was
// lost, that error means success.
func (a *Admin) change(what string, repeated error, do func(*client.Admin, func(client.AdminReply))) *Asked {
	asked := &Asked{What: what, Offset: -1}
	a.run(asked, func(l *adminProgram) {
		record := l.rec.AdminRequest(what)
		do(l.c, func(r client.AdminReply) {
			record(r)
			if r.Outcome == history.Info && repeated != nil && errors.Is(r.Err, repeated) {
				r.Outcome, r.Err = history.OK, nil
			}
			l.done(asked, r.Outcome, r.Explained())
		})
	})
	return asked
}

func (a *Admin) run(asked *Asked, do func(*adminProgram)) {
	l, _ := a.node.Program.(*adminProgram)
	if l == nil || !a.node.Call(func() { do(l) }) {
		asked.end(a.node.Cluster.Now(), history.Fail, ErrDown)
		return
	}
	l.open = append(l.open, asked)
}

// adminProgram is one incarnation of an Admin.
type adminProgram struct {
	incarnation
	a      *Admin
	c      *client.Admin
	ending bool
}

// Boot starts the client.
func (l *adminProgram) Boot(h engine.Host) {
	l.boot(h)
	c, err := client.NewAdmin(h, l.a.cfg)
	if err != nil {
		l.node.Exit(h, err)
		return
	}
	l.c = c
}

// Stop ends the client after its last operation.
func (l *adminProgram) Stop() {
	l.ending = true
	l.finish()
}

func (l *adminProgram) finish() {
	if l.ending && len(l.open) == 0 {
		l.c.Close()
		l.node.Exit(l.h, nil)
	}
}

func (l *adminProgram) done(asked *Asked, outcome history.Outcome, err error) {
	asked.end(l.h.Now(), outcome, err)
	l.forget(asked)
	l.finish()
}

func (l *adminProgram) topicID(name string) (id history.TopicID) {
	if t := l.node.Cluster.NewestImage().Topic(name); t != nil {
		id = history.TopicID(t.ID)
	}
	return id
}

func (l *adminProgram) delete(asked *Asked, topic string, partition int32, offset int64) {
	op := l.node.Cluster.History.NewOp()
	l.rec.Add(history.Event{Kind: history.DeleteInvoked, Op: op, Topic: l.topicID(topic), Partition: partition, Offset: offset})
	l.c.DeleteRecords(topic, partition, offset, func(r client.AdminReply, d client.Deleted) {
		l.rec.Add(history.Event{Kind: history.DeleteDone, Op: op, Outcome: r.Outcome, Query: int64(r.Attempts), Offset: d.Low, LeaderEpoch: d.LeaderEpoch, Err: r.Code})
		asked.Offset = d.Low
		l.done(asked, r.Outcome, r.Err)
	})
}

func (l *adminProgram) offset(asked *Asked, topic string, partition int32, which int64) {
	t := client.Topic{Name: topic, ID: client.TopicID(l.topicID(topic))}
	isOwn := func(o client.Offset) bool { return o.TopicID == t.ID }
	l.rec.ListOffsets(l.c, t, partition, which, false, isOwn, func(r client.AdminReply, o client.Offset) {
		asked.Offset = o.Offset
		if r.Err != nil {
			asked.Offset = -1
		}
		l.done(asked, r.Outcome, r.Err)
	})
}

// Lost ends the open operations of a killed process.
func (l *adminProgram) Lost() { l.endOpen(ErrCrashed) }

// ExpectTopic tells the checkers the configs of a topic that is about to be created.
func (s *Clients) ExpectTopic(t checks.Topic) { s.createdTopics = append(s.createdTopics, t) }

// CreatedTopic returns the configs of a topic that an Admin has created, for the checkers.
func (s *Clients) CreatedTopic(name string) (checks.Topic, bool) {
	i := slices.IndexFunc(s.createdTopics, func(t checks.Topic) bool { return t.Name == name })
	if i < 0 {
		return checks.Topic{}, false
	}
	return s.createdTopics[i], true
}
