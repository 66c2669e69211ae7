package run

import (
	"strings"
	"testing"

	"trial/client"
	"trial/clock"
	"trial/sim/cluster/scripted"
)

// Calls with invalid settings, or that are not allowed in the state of a client, return an error at once.
func TestInvalidCallsOfGroupsAndTransactions(t *testing.T) {
	s := stage(t, still(t, "orders"))
	group := func(id string, change ...func(*scripted.GroupConsumerConfig)) func() error {
		return func() error { _, err := s.GroupConsumer("k", id, []string{"orders"}, change...); return err }
	}
	k, err := s.GroupConsumer("own", "g", []string{"orders"})
	ok(t, err)
	p, err := s.TransactionalProducer("p", "t")
	ok(t, err)
	end := func(commit bool) func() error {
		return func() error { _, err := p.End(commit); return err }
	}
	for _, x := range []struct {
		do   func() error
		want string // part of the error
	}{
		{group(""), "group.id is empty"},
		{group("g", func(c *scripted.GroupConsumerConfig) { c.SessionTimeout = clock.Second }), "heartbeat.interval.ms must be"},
		{group("g", func(c *scripted.GroupConsumerConfig) { c.AutoCommitInterval = 0 }), "auto.commit.interval.ms must be"},
		{group("g", func(c *scripted.GroupConsumerConfig) { c.Consumer.MaxPollRecords = 0 }), "max.poll.records must be"},
		{func() error { _, err := k.Poll(clock.Second); return err }, "polls by itself"},
		{func() error { _, err := s.TransactionalProducer("q", ""); return err }, "transactional.id is empty"},
		{func() error {
			_, err := s.Producer("q", func(c *client.ProducerConfig) { c.TransactionalID = "t" })
			return err
		}, "TransactionalProducer"},
		{func() error { _, err := p.Send("orders", 0, nil, nil); return err }, "no transaction is open"},
		{func() error { _, err := p.SendOffsets(k); return err }, "no transaction is open"},
		{end(true), "no transaction is open"},
		{p.Begin, ""},
		{p.Begin, "a transaction is open"},
		{end(true), ""},
		{end(false), "wait for the result"},
	} {
		err := x.do()
		if (x.want == "") != (err == nil) || err != nil && !strings.Contains(err.Error(), x.want) {
			t.Errorf("got %v, want %q", err, x.want)
		}
	}
}

// The time of a commit can be over when the member finds its coordinator again, while later commits wait, too.
func TestCommitsThatExpireWithoutACoordinator(t *testing.T) {
	s := stage(t, smallPlan(t))
	g, err := s.GroupConsumer("k", "g", []string{"orders"}, func(c *scripted.GroupConsumerConfig) { c.APITimeout = clock.Second })
	ok(t, err)
	ok(t, s.RunFor(5*clock.Second))
	ok(t, s.Fault("kill n1 for 3s"))
	var last *scripted.Asked
	for range 200 {
		last = g.Commit()
		ok(t, s.RunFor(100*clock.Millisecond))
	}
	if !last.OK() {
		t.Errorf("the last commit: %v", last.Err)
	}
}
