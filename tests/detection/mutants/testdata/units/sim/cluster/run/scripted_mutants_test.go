package run

import (
	"slices"
	"testing"

	"trial/client"
	"trial/clock"
	"trial/sim/cluster/scripted"
)

// The checkers of histories find mutants with the clients of a Stage alone.
func TestCheckersFollowGroupsAndTransactionsOfACaller(t *testing.T) {
	earliest := func(c *scripted.GroupConsumerConfig) { c.Consumer.AutoOffsetReset = client.ResetEarliest }
	polls := func(c *scripted.GroupConsumerConfig) { c.ManualPoll, c.AutoCommit = true, false }
	short := func(c *scripted.GroupConsumerConfig) { c.SessionTimeout = 10 * clock.Second }
	for _, x := range []struct {
		id, rule string
		play     func(s *Stage)
	}{
		{"TXN-09", "T2", func(s *Stage) { // a consumer gets a record of an open transaction
			k, err := s.GroupConsumer("k", "g", []string{"orders"}, earliest, func(c *scripted.GroupConsumerConfig) { c.Consumer.ReadCommitted = true })
			ok(t, err)
			p, err := s.TransactionalProducer("p", "t")
			ok(t, err)
			ok(t, s.Await("the assignment", clock.Minute, k.Stable))
			ok(t, p.Begin())
			_, err = p.Send("orders", 0, nil, []byte("open"))
			ok(t, err)
			ok(t, s.RunFor(2*clock.Second))
		}},
		{"TXN-12", "G5", func(s *Stage) { // a paused member is removed, and its offsets are committed nevertheless
			a, err := s.GroupConsumer("a", "g", []string{"orders"}, earliest, polls, short)
			ok(t, err)
			p, err := s.TransactionalProducer("p", "t")
			ok(t, err)
			p2, err := s.Producer("p2")
			ok(t, err)
			p2.Send("orders", 0, nil, []byte("x"))
			got, err := a.Poll(clock.Minute)
			ok(t, err)
			ok(t, s.Await("the record", clock.Minute, func() bool { return got.Done }))
			ok(t, s.Pause("a"))
			b, err := s.GroupConsumer("b", "g", []string{"orders"}, earliest, short)
			ok(t, err)
			ok(t, s.Await("another owner", clock.Minute, func() bool { parts, _ := b.Assignment(); return len(parts) == 2 }))
			ok(t, p.Begin())
			_, err = p.Send("orders", 0, nil, []byte("y"))
			ok(t, err)
			_, err = p.SendOffsets(a)
			ok(t, err)
			end, err := p.End(true)
			ok(t, err)
			ok(t, s.Await("the end", clock.Minute, end.Done))
			ok(t, s.Resume("a"))
		}},
	} {
		for _, id := range []string{"", x.id} {
			p := still(t, "orders")
			p.Set("offsets.topic.num.partitions", "1")
			p.Set("transaction.state.log.num.partitions", "1")
			p.Mutant = id
			s := Open(p, RunOptions{BlackBox: true})
			ok(t, s.AwaitReady(clock.Minute))
			x.play(s)
			r := s.Finish()
			if found := slices.Contains(r.Rules(), x.rule); found != (id != "") || id == "" && r.Failed() {
				t.Errorf("%s, mutant %q: %s, rules %v", x.id, id, r.Sentence(), r.Rules())
			}
		}
	}
}
