package scripted

import (
	"errors"
	"fmt"
	"slices"

	"trial/client"
	"trial/client/workload"
	"trial/sim/cluster/plan"
)

// Execute executes an action that is no fault.
func (s *Clients) Execute(a *plan.Action) error {
	switch a.Verb {
	case "producer":
		return s.startLoadedProducer(a)
	case "consumer":
		return s.startWorker(a)
	case plan.ShareVerb:
		return s.startShareWorker(a)
	case "set", "send", "begin", "commit", "abort":
		return s.useClient(a)
	}
	return s.administer(a)
}

// startLoadedProducer starts a producer that sends records by itself, or waits for "send" actions.
func (s *Clients) startLoadedProducer(a *plan.Action) error {
	name, cfg := a.Args[0], client.DefaultProducerConfig(s.w.Workload.Bootstrap...)
	l, err := a.Producer(&cfg)
	if err != nil {
		return err
	}
	change := []func(*client.ProducerConfig){func(c *client.ProducerConfig) {
		cfg.ClientID, cfg.AllowAutoTopicCreation = c.ClientID, a.Value(plan.AutoCreate, "true") == "true" // the Java producer always allows it
		*c = cfg
	}}
	if cfg.TransactionalID != "" {
		t := &TransactionalProducer{p: Producer{own: true, load: &load{Load: l}}}
		if err := s.startTransactional(t, name, cfg.TransactionalID, change); err != nil {
			return err
		}
		s.producers, s.transactional = append(s.producers, &t.p), append(s.transactional, t)
		return nil
	}
	p := &Producer{own: true, load: &load{Load: l}}
	if err := s.startProducer(p, name, workload.Producer, func() program { return &producerProgram{p: p} }, change); err != nil {
		return err
	}
	s.producers = append(s.producers, p)
	return nil
}

// startWorker starts a consumer that processes its records by itself.
func (s *Clients) startWorker(a *plan.Action) error {
	name, cfg := a.Args[0], plan.DefaultConsumerConfig(s.w.Workload.Bootstrap...)
	if err := a.Consumer(&cfg); err != nil {
		return err
	}
	g := &GroupConsumer{work: &cfg.Work}
	return s.startGroupConsumer(g, name, cfg.Group, []func(*GroupConsumerConfig){func(c *GroupConsumerConfig) {
		cfg.Consumer.ClientID = c.Consumer.ClientID
		cfg.Consumer.AllowAutoTopicCreation = c.Consumer.AllowAutoTopicCreation
		c.Consumer, c.AutoCommit, c.AutoCommitInterval, c.ManualPoll = cfg.Consumer, cfg.AutoCommit, cfg.AutoCommitInterval, true
	}})
}

// Producers returns the producers that actions of the plan have started, in order.
func (s *Clients) Producers() []*Producer { return s.producers }

// Members returns the consumers that are members of a group, in the order of their start.
func (s *Clients) Members() []*GroupConsumer { return s.groups }

// useClient executes an action of a client that an earlier action has started.
func (s *Clients) useClient(a *plan.Action) error {
	name := a.Args[0]
	if i := slices.IndexFunc(s.groups, func(g *GroupConsumer) bool { return g.Name() == name }); i >= 0 {
		return s.useMember(s.groups[i], a)
	}
	if i := slices.IndexFunc(s.sharing, func(c *ShareConsumer) bool { return c.Name() == name }); i >= 0 {
		return s.sharing[i].setWork(a)
	}
	i := slices.IndexFunc(s.producers, func(p *Producer) bool { return p.Name() == name })
	if i < 0 {
		return fmt.Errorf("%s was not started", name)
	}
	p := s.producers[i]
	i = slices.IndexFunc(s.transactional, func(t *TransactionalProducer) bool { return &t.p == p })
	switch {
	case a.Verb == "set":
		l := p.Load()
		if err := a.SetLoad(&l); err != nil {
			return err
		}
		p.setLoad(l)
		return nil
	case i >= 0:
		return s.transact(s.transactional[i], a)
	}
	m, err := a.Send()
	for range m.Count {
		p.Send(m.Topic, m.Partition, m.Key, m.Value)
	}
	return err
}

func (s *Clients) useMember(g *GroupConsumer, a *plan.Action) error {
	if a.Verb == "set" {
		return a.SetWork(g.work)
	}
	s.follow(a, g.Commit())
	return nil
}

func (s *Clients) transact(t *TransactionalProducer, a *plan.Action) error {
	switch a.Verb {
	case "begin":
		return t.Begin()
	case "send":
		m, err := a.Send()
		for range m.Count {
			if _, err := t.Send(m.Topic, m.Partition, m.Key, m.Value); err != nil {
				return err
			}
		}
		return err
	}
	asked, err := t.End(a.Verb == "commit")
	if err == nil {
		s.follow(a, asked)
	}
	return err
}

// follow reports an error of a request to the cluster when its response arrives.
func (s *Clients) follow(a *plan.Action, asked *Asked) {
	report := func() {
		if asked.Err != nil && !errors.Is(asked.Err, ErrCrashed) {
			s.failed(a, asked.Err)
		}
	}
	if asked.Done() {
		report()
	} else {
		asked.then = report
	}
}
