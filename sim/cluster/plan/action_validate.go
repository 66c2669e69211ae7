package plan

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/climate"
)

// Cast has the topics and clients that exist at an instant of a plan, as far as its actions determine them.
type Cast struct {
	plan    *Plan
	topics  []Topic
	clients []Client // with the roles Producer, Transactor, Worker, or that of the plan
	sharing []string // the names of share consumers
	started int      // number of clients that actions have started
}

// MaxStarted is the largest number of clients that the actions of a plan can start.
const MaxStarted = 500

// CastOf returns the cast of a plan before its first action.
func CastOf(p *Plan) *Cast {
	q := p.Clone()
	return &Cast{plan: p, topics: q.Topics, clients: q.Clients}
}

// CheckActions checks all actions in their order.
func (p *Plan) CheckActions() error {
	c, last := CastOf(p), clock.Instant(0)
	for i := range p.Actions {
		a := &p.Actions[i]
		switch {
		case a.At < last:
			return fmt.Errorf("do %v: it is before the previous action, at %v; sort the actions by time", a, last)
		case a.At > clock.Instant(p.For):
			return fmt.Errorf("do %v: it is after the end of the fault phase; write: for %v", a, clock.Duration(a.At))
		}
		last = a.At
		if err := c.Add(a); err != nil {
			return fmt.Errorf("do %v: %w", a, err)
		}
	}
	after := *p
	after.Topics = c.topics
	return after.checkTotals()
}

// Add checks an action and applies it to the cast.
func (c *Cast) Add(a *Action) error {
	if f, ok := a.Fault(); ok {
		return c.check(f)
	}
	v := verb(a.Verb)
	if v == nil {
		return fmt.Errorf("unknown action %q; known are %s", a.Verb, strings.Join(Verbs(), ", "))
	}
	if err := v.check(a); err != nil {
		return err
	}
	switch a.Verb {
	case "create", "extend", "delete", "config", "elect", "reassign":
		return c.admin(a)
	case "acl", "user", "quota":
		_, err := a.AccessChange()
		return err
	case "producer", "consumer", ShareVerb:
		return c.start(a)
	case "set", "send", "begin", "commit", "abort", "close":
		return c.use(a)
	}
	return c.targets(a)
}

// targets checks the targets of an action that lasts until another one ends it.
func (c *Cast) targets(a *Action) error {
	action, who := "kill", strings.Join(a.Args, " ")
	if a.Verb == "heal" && len(a.Args) == 0 {
		return nil
	}
	if a.Verb == "cut" || a.Verb == "heal" {
		if action = "cut"; strings.Contains(who, ">") {
			return fmt.Errorf("one direction needs a duration, as in: cut n1 > n2 for 5s")
		}
	}
	f, err := faults.ParseFault("0s " + action + " " + who + " for 1s")
	if err != nil {
		return fmt.Errorf("%w; write, for example: %s", errors.Unwrap(err), verb(a.Verb).example)
	}
	return c.check(f)
}

func (c *Cast) check(f faults.Fault) error {
	names := xslices.Map(c.clients, func(x Client) string { return x.Name })
	return faults.Check(faults.Schedule{f}, c.plan.BrokerNames(), names)
}

func (c *Cast) topic(name string) (*Topic, error) {
	if i := slices.IndexFunc(c.topics, func(t Topic) bool { return t.Name == name }); i >= 0 {
		return &c.topics[i], nil
	}
	names := xslices.Map(c.topics, func(t Topic) string { return t.Name })
	return nil, fmt.Errorf("there is no topic %s; the topics are %s", name, strings.Join(names, ", "))
}

func (c *Cast) admin(a *Action) error {
	switch a.Verb {
	case "create":
		t, err := a.Topic()
		if err != nil {
			return err
		}
		if _, err := c.topic(t.Name); err == nil {
			return fmt.Errorf("topic %s exists already", t.Name)
		}
		c.topics = append(c.topics, t)
		p := Plan{Brokers: c.plan.Brokers, Nodes: c.plan.Nodes, Settings: c.plan.Settings, Topics: []Topic{t}}
		return p.validateTopics()
	case "config":
		return c.config(a)
	case "reassign":
		return c.reassign(a)
	case "elect":
		name, partition := SplitPartition(a.Args[1])
		t, err := c.topic(name)
		if err != nil {
			return err
		}
		if a.Args[0] != "preferred" && a.Args[0] != "unclean" || partition < 0 || partition >= t.Partitions {
			return fmt.Errorf("write: elect preferred %s-0, or elect unclean %s-0", name, name)
		}
		return nil
	}
	t, err := c.topic(a.Args[0])
	if err != nil {
		return err
	}
	if a.Verb == "delete" {
		c.topics = slices.DeleteFunc(c.topics, func(o Topic) bool { return o.Name == t.Name })
		return nil
	}
	n, err := strconv.ParseInt(a.Value("partitions", ""), 10, 32)
	if err != nil || int32(n) <= t.Partitions || n > maxPartitions {
		return fmt.Errorf("topic %s has %d partitions; write a larger number, up to %d", t.Name, t.Partitions, maxPartitions)
	}
	t.Partitions = int32(n)
	return nil
}

// Topic returns the topic that a "create" action creates.
func (a *Action) Topic() (t Topic, err error) {
	t = Topic{Name: a.Args[0], Partitions: 1, Replicas: 1}
	for _, s := range a.With {
		switch s.Key {
		case "partitions":
			err = errors.Join(err, climate.Set(&t.Partitions, s.Value))
		case "replicas":
			err = errors.Join(err, climate.Set(&t.Replicas, s.Value))
		default:
			t.Configs = SetConfig(t.Configs, s.Key, s.Value)
		}
	}
	return t, err
}

// config checks changes of the configs of topics, groups and brokers.
func (c *Cast) config(a *Action) error {
	words, of := len(a.Args), ""
	if words > 0 {
		of = a.Args[0]
	}
	switch {
	case len(a.With) == 0:
	case of == "topic" && words == 2:
		t, err := c.topic(a.Args[1])
		if err != nil {
			return err
		}
		before := c.plan.CheckerTopic(t)
		for _, s := range a.With {
			if err := checkTopicUpdate(s); err != nil {
				return err
			}
			t.update(s)
		}
		if after := c.plan.CheckerTopic(t); before.Compacted != after.Compacted || before.AppendTime != after.AppendTime {
			return fmt.Errorf("compaction and the timestamp type of a topic cannot change during a run, because the checkers do not support it; create another topic")
		}
		return nil
	case of == "group" && words == 2:
		return c.plan.CheckGroupConfigs(a.With)
	case of == "broker" && words == 2 && slices.Contains(c.plan.BrokerNames(), a.Args[1]), of == "brokers" && words == 1:
		m := map[string]string{}
		for _, s := range a.With {
			if def := configs.Broker(s.Key); def != nil && !def.Dynamic {
				return fmt.Errorf("%s cannot be changed while a broker runs; write it into the plan, as in: set %s=%s", s.Key, s.Key, s.Value)
			}
			if s.Value != "" {
				m[s.Key] = s.Value
			}
		}
		return kafka.Validate(m)
	}
	return fmt.Errorf("write, for example: %s", verb("config").example)
}

// start checks an action that starts a client.
func (c *Cast) start(a *Action) error {
	name := a.Args[0]
	taken := slices.ContainsFunc(c.clients, func(o Client) bool { return o.Name == name })
	switch {
	case !ValidNodeName(name):
		return fmt.Errorf("client %q: a name consists of letters, digits, - and _, and is not a keyword of faults such as leader", name)
	case taken || name == AdminName || name == SetupName || name == DumpName || slices.Contains(c.plan.BrokerNames(), name):
		return fmt.Errorf("client %s: the name is in use; choose another one", name)
	case c.started == MaxStarted:
		return fmt.Errorf("client %s: the actions of a plan can start at most %d clients", name, MaxStarted)
	}
	k := Client{Name: name, User: a.Value("user", "")}
	if _, ok := c.plan.FindUser(k.User); k.User != "" && !ok {
		return c.plan.UnknownUser(k.User)
	}
	if k.Role = workload.Producer; a.Verb == "consumer" {
		k.Role = workload.Worker
		cfg := DefaultConsumerConfig("n1:9092")
		if err := a.Consumer(&cfg); err != nil {
			return err
		}
	} else if a.Verb == ShareVerb {
		k.Role = workload.Worker
		cfg := client.DefaultShareConfig("", "n1:9092")
		if _, err := a.ShareConsumer(&cfg); err != nil {
			return err
		} else if err := c.plan.CheckShareGroups(); err != nil {
			return err
		}
		c.sharing = append(c.sharing, name)
	} else {
		cfg := client.DefaultProducerConfig("n1:9092")
		if _, err := a.Producer(&cfg); err != nil {
			return err
		}
		if cfg.TransactionalID != "" {
			k.Role = workload.Transactor
		}
	}
	c.started++
	c.clients = append(c.clients, k)
	return nil
}

// use checks an action of a client that an earlier action has started.
func (c *Cast) use(a *Action) error {
	i := slices.IndexFunc(c.clients, func(o Client) bool { return o.Name == a.Args[0] })
	if i < len(c.plan.Clients) {
		return fmt.Errorf("no earlier action has started %s; write, for example: %s", a.Args[0], verb("producer").example)
	}
	role := c.clients[i].Role
	allowed := map[string][]workload.Role{
		"send": {workload.Producer, workload.Transactor}, "begin": {workload.Transactor}, "abort": {workload.Transactor}, "commit": {workload.Transactor, workload.Worker},
	}[a.Verb]
	if allowed != nil && !slices.Contains(allowed, role) {
		return fmt.Errorf("%s cannot do this; %s is for %s", a.Args[0], a.Verb, map[string]string{
			"send": "producers", "begin": "producers with a transactional.id", "abort": "producers with a transactional.id", "commit": "producers with a transactional.id, and consumers",
		}[a.Verb])
	}
	shares := slices.Contains(c.sharing, a.Args[0])
	switch a.Verb {
	case "commit":
		if shares {
			return fmt.Errorf("%s is a share consumer, which acknowledges its records by itself", a.Args[0])
		}
	case "set":
		if shares {
			return errors.Join(onlySettings(a, "time", "fails", "on.failure"), a.SetShareWork(&ShareWork{}))
		}
		if role == workload.Worker {
			return errors.Join(onlySettings(a, "time"), a.SetWork(&Work{Commit: CommitModes[0]}))
		}
		return errors.Join(onlySettings(a, "rate", "keys"), a.SetLoad(&Load{}))
	case "send":
		_, err := a.Send()
		return err
	}
	return nil
}

func onlySettings(a *Action, keys ...string) error {
	for _, s := range a.With {
		if !slices.Contains(keys, s.Key) {
			return fmt.Errorf("%s has no %s; it has %s", a.Args[0], s.Key, strings.Join(keys, " and "))
		}
	}
	return nil
}

// Sending is what a "send" action sends.
type Sending struct {
	Topic      string
	Partition  int32 // -1: the producer chooses it
	Key, Value []byte
	Count      int
}

// Send returns what a "send" action sends.
func (a *Action) Send() (s Sending, err error) {
	s = Sending{Topic: a.Args[1], Partition: -1, Count: 1}
	if i := slices.IndexFunc(a.With, func(s Setting) bool { return s.Key == "key" }); i >= 0 {
		s.Key = []byte(a.With[i].Value)
	}
	s.Value = []byte(a.Value("value", ""))
	if v := a.Value("partition", ""); v != "" {
		if err := climate.Set(&s.Partition, v); err != nil || s.Partition < 0 {
			return s, fmt.Errorf("partition=%s: it must be a number from 0", v)
		}
	}
	if v := a.Value("count", ""); v != "" {
		if err := climate.Set(&s.Count, v); err != nil || s.Count < 1 || s.Count > 10_000 {
			return s, fmt.Errorf("count=%s: it must be a number from 1 to 10000", v)
		}
	}
	return s, validTopicName(s.Topic)
}
