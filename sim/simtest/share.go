package simtest

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"trial/client"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
)

// ShareConfig is the configuration of a ShareConsumer, with Kafka's names and the defaults of Java's share consumer.
// [Explicit], [Implicit], [RecordLimit] and [Handler] change it. Group-level configs go in Config.Groups.
//
// Its method: Validate, which returns an error for a wrong field of [client.ShareConfig].
type ShareConfig = cluster.ShareConsumerConfig

// Acknowledgement is a share consumer's verdict on a record: [Accept], [Release], [Reject] or [Renew].
//
// Its method: String.
type Acknowledgement = client.Acknowledgement

// The ways in which a share consumer can acknowledge a record.
const (
	Accept  = client.Accept  // the record was processed
	Release = client.Release // the group delivers it again, up to share.delivery.count.limit
	Reject  = client.Reject  // the group archives it
	Renew   = client.Renew   // its lock is extended, and a later poll returns it again
)

// Explicit is a share consumer option that sets share.acknowledgement.mode=explicit. Your code calls Poll, and must
// acknowledge each record before the next poll.
func Explicit(cfg *ShareConfig) { cfg.ManualPoll, cfg.Explicit = true, true }

// Implicit is a share consumer option that sets share.acknowledgement.mode=implicit. Your code calls Poll, and each
// poll or commit accepts the records from the previous poll.
func Implicit(cfg *ShareConfig) { cfg.ManualPoll, cfg.Explicit = true, false }

// RecordLimit sets share.acquire.mode=record_limit and max.poll.records, so that the consumer holds at most n records.
func RecordLimit(n int) func(*ShareConfig) {
	return func(cfg *ShareConfig) { cfg.RecordLimit, cfg.MaxPollRecords = true, n }
}

// Handler is a share consumer option that simulates processing in a consumer that polls automatically. Each record
// takes d, and f then returns its acknowledgement. f must not block or use the cluster.
func Handler(d time.Duration, f func(ShareRecord) Acknowledgement) func(*ShareConfig) {
	return func(cfg *ShareConfig) {
		cfg.Explicit, cfg.WorkTime = true, clock.Duration(d)
		cfg.Handle = func(r cluster.ShareRecord) Acknowledgement { return f(sharedRecord(r)) }
	}
}

// ShareRecord is a record that a share consumer has acquired.
//
// Its methods, from [Record]: ID, Header, Producer, IsTombstone, IsRequest, String.
type ShareRecord struct {
	Record
	// Deliveries is the delivery count, starting at 1. A count may repeat after a leader change.
	Deliveries int

	held *cluster.ShareRecord
}

func sharedRecord(r cluster.ShareRecord) ShareRecord {
	return ShareRecord{deliveredRecords([]scripted.Record{r.Record})[0], int(r.Deliveries), &r}
}

func sharedRecords(all []cluster.ShareRecord) []ShareRecord {
	return xslices.Map(all, sharedRecord)
}

// ShareConsumer is a simulated share group member (KIP-932). If it is killed, the group redelivers the records it held,
// and it restarts as a new member.
type ShareConsumer struct {
	c *Cluster
	s *scripted.ShareConsumer
}

// ShareConsumer starts a share group member on its own node, which faults can target by name. By default it polls
// continuously and accepts every record; options such as [Handler] and [Explicit] change that. Set ShareConfig.Topics
// to subscribe to more topics. As in Kafka, a new group skips the records that precede its first fetch, unless
// Config.Groups sets share.auto.offset.reset=earliest.
func (c *Cluster) ShareConsumer(name, group, topic string, change ...func(*ShareConfig)) *ShareConsumer {
	defer c.own()()
	c.call("ShareConsumer %s of group %s, topic %s", name, group, topic)
	c.newClient(name)
	s, err := c.stage.ShareConsumer(name, group, []string{topic}, append(watchDurations(c, change), func(cfg *ShareConfig) {
		for _, t := range cfg.Topics {
			if c.Partitions(t) == 0 {
				c.fatal(c.where(), "share consumer %s: there is no topic %s", name, t)
			}
		}
		if cfg.ManualPoll && cfg.Handle != nil {
			c.fatal(c.where(), "share consumer %s: a Handler needs a consumer that polls automatically; remove Explicit and Implicit", name)
		}
	})...)
	c.must(err)
	c.startedWorker()
	return &ShareConsumer{c, s}
}

// Records returns the records that were delivered so far, in order, also those before a restart.
func (s *ShareConsumer) Records() []ShareRecord {
	defer s.c.own()()
	return sharedRecords(s.s.Records())
}

// Poll returns new records. It waits until there are some, for at most the timeout. It needs Explicit or Implicit. The consumer
// joins its group with the first poll, and gets partitions some seconds later.
func (s *ShareConsumer) Poll(timeout time.Duration) []ShareRecord {
	c := s.c
	p := s.startPoll(timeout)
	err := c.until("", c.cfg.Limit+timeout, func() bool {
		defer c.own()()
		return p.Done
	})
	if errors.As(err, new(*run.LimitError)) {
		c.fatal(c.where(), "Poll of %s has not returned for %v of virtual time: its process is paused", s.s.Name(), c.cfg.Limit+timeout)
	}
	if c.judge(err); p.Err != nil {
		c.fatal(c.where(), "Poll of %s: %v", s.s.Name(), p.Err)
	}
	return sharedRecords(p.Records)
}

func (s *ShareConsumer) startPoll(timeout time.Duration) *scripted.SharePolled {
	defer s.c.own()()
	s.needPolls("Poll")
	s.c.call("%s polls for %v", s.s.Name(), timeout)
	p, err := s.s.Poll(clock.Duration(timeout))
	s.c.must(err)
	return p
}

func (s *ShareConsumer) needPolls(method string) {
	if !s.s.ManualPoll() {
		s.c.fatal(s.c.where(), "%s polls and acknowledges automatically; %s needs simtest.Explicit or simtest.Implicit", s.s.Name(), method)
	}
}

// Acknowledge sets the result for a record from the last poll; the next Poll or Commit sends it. It requires
// [Explicit]. It does nothing if the process that acquired the record has exited.
func (s *ShareConsumer) Acknowledge(r ShareRecord, how Acknowledgement) {
	defer s.c.own()()
	s.needPolls("Acknowledge")
	err := client.ErrNotPolled
	if r.held != nil {
		err = s.s.Acknowledge(*r.held, how)
	}
	if err != nil && !errors.Is(err, scripted.ErrCrashed) {
		s.c.fatal(s.c.where(), "%s cannot acknowledge %v: %v", s.s.Name(), r.Record, err)
	}
	s.c.call("%s: %v %s-%d@%d", s.s.Name(), how, r.Topic, r.Partition, r.Offset)
}

// Commit sends the acknowledgements so far (commitSync). The operation fails with INVALID_RECORD_STATE if a lock has expired.
func (s *ShareConsumer) Commit() *Operation {
	defer s.c.own()()
	s.needPolls("Commit")
	s.c.call("%s commits", s.s.Name())
	return s.c.operation(s.s.Commit())
}

// Err returns why the consumer has left its group permanently, or nil.
func (s *ShareConsumer) Err() error {
	defer s.c.own()()
	return s.s.Err()
}

// Assignment returns the partitions from which the consumer fetches, such as orders-0. Other members may be assigned
// the same partitions.
func (s *ShareConsumer) Assignment() []string {
	defer s.c.own()()
	parts, _ := s.s.Assignment()
	return parts
}

// GroupStable holds when every running member is assigned partitions, and every subscribed partition is assigned to a
// member.
func (s *ShareConsumer) GroupStable() Condition {
	wrong := func(c *Cluster) string {
		var topics []string
		read := map[string]bool{}
		for _, m := range s.s.Members() {
			parts, _ := m.Assignment()
			if len(parts) == 0 && c.stage.Up(m.Name()) {
				return m.Name() + " has no partition"
			}
			for _, name := range parts {
				read[name] = true
			}
			topics = append(topics, m.Topics()...)
		}
		for _, t := range xslices.Union(topics) {
			for i := range c.stage.Partitions(t) {
				if name := plan.PartitionName(t, i); !read[name] {
					return name + " has no member"
				}
			}
		}
		return ""
	}
	return Condition{
		group: true,
		what:  "a member for each partition in share group " + s.s.Group(),
		holds: func(c *Cluster) bool { return wrong(c) == "" },
		state: func(c *Cluster) string { return wrong(c) + s.trouble() },
	}
}

// Delivered holds once n records have been delivered to this consumer.
func (s *ShareConsumer) Delivered(n int) Condition {
	return Condition{
		group: true,
		what:  fmt.Sprintf("%d records delivered to %s", n, s.s.Name()),
		holds: func(*Cluster) bool { return len(s.s.Records()) >= n },
		state: func(*Cluster) string { return fmt.Sprintf("%d are%s", len(s.s.Records()), s.trouble()) },
	}
}

// HasAllOf holds once the group as a whole has received every record that was acknowledged to p.
func (s *ShareConsumer) HasAllOf(p Sender) Condition {
	b, next := newBacklog(p), map[string]int{}
	missing := func() *backlog {
		for _, m := range s.s.Members() {
			rs := m.Records()
			for i := next[m.Name()]; i < len(rs); i++ {
				b.seen.add(&rs[i].Record)
			}
			next[m.Name()] = len(rs)
		}
		return b
	}
	return Condition{
		group: true,
		what:  fmt.Sprintf("all acknowledged records of %s delivered to share group %s", p.name(), s.s.Group()),
		holds: func(*Cluster) bool { return missing().isEmpty() },
		state: func(*Cluster) string { return fmt.Sprintf("%d are missing%s", missing().size(), s.trouble()) },
	}
}

// Drained holds once the group has accepted or archived every committed record in the consumer's topics, from the group's
// start offset on. By default that is the end of a partition at the group's first fetch.
func (s *ShareConsumer) Drained() Condition {
	var scan run.PartitionScan
	open := func(c *Cluster) (why string) {
		topics := s.s.Topics()
		scan.All(len(topics), func(t int) int { return int(c.stage.Partitions(topics[t])) }, func(t int, i int32) bool {
			if w, loaded := c.stage.ShareWindow(s.s.Group(), topics[t], i); !loaded {
				why = "no member has fetched from the leader of " + plan.PartitionName(topics[t], i)
			} else if len(w.Records) > 0 || w.Start < c.HighWatermark(topics[t], int(i)) {
				why = fmt.Sprintf("%s@%d is not done", plan.PartitionName(topics[t], i), w.Start)
			}
			return why == ""
		})
		return why
	}
	return Condition{
		group: true,
		what:  "no record left for share group " + s.s.Group(),
		holds: func(c *Cluster) bool { return open(c) == "" },
		state: func(c *Cluster) string { return open(c) + s.trouble() },
	}
}

// trouble names the usual reasons why a share group does not get records.
func (s *ShareConsumer) trouble() string {
	var b strings.Builder
	for _, m := range s.s.Members() {
		if err := m.Err(); err != nil {
			fmt.Fprintf(&b, "; %s has left its group: %v", m.Name(), err)
		} else if m.ManualPoll() {
			fmt.Fprintf(&b, "; %s joins and gets records only when the function calls Poll", m.Name())
		}
	}
	return b.String()
}
