package replica

import (
	"testing"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/mutant"
)

func (c *cluster) reached(t *testing.T) {
	t.Helper()
	c.probed("mutant.reached")
}

// A fetch that is rejected because of its leader epoch does not count. With REP-17
// it does: the leader then stores offset -1 for the follower, which still counts
// as caught up.
func TestREP17CountsAFailedFetch(t *testing.T) {
	for _, id := range []string{"", "REP-17"} {
		mutant.Use(t, id)
		c := soloLeader(t)
		c.fetchAs(2, 0)
		before := len(facts[view.FollowerFetched](c.leader()))
		p := c.leader().p
		r := p.Fetch(FetchArgs{CurrentEpoch: p.LeaderEpoch() + 1, LastFetchedEpoch: -1, Follower: 2, FollowerEpoch: c.node(2).epoch})
		counted := facts[view.FollowerFetched](c.leader())[before:]
		if r.Code != codeUnknownEpoch || len(counted) != len(id)/len("REP-17") {
			t.Fatalf("mutant %q: code %d, counted %+v", id, r.Code, counted)
		}
		if id != "" {
			c.reached(t)
			if counted[0].Offset != -1 || p.follower(2).leo != -1 {
				t.Errorf("counted %+v", counted[0])
			}
		}
	}
}

// A produce that waits when the ISR becomes too small continues to wait. With
// SYN-L5 it gets the error for records that were not appended.
func TestSYNL5RefusesAfterTheAppend(t *testing.T) {
	mutant.Use(t, "SYN-L5")
	c := soloLeader(t)
	s := c.leader().produce(c.batch("a", 1), -1)
	c.w.Run(clock.Millisecond)
	s.wantOpen(t)
	c.setISR(1)
	s.want(t, codeNotEnoughReplicas, -1)
	if c.leader().p.Log().End() != 1 {
		t.Error("the record is not there")
	}
	c.reached(t)
}

func TestSYNW5FollowsDown(t *testing.T) {
	for id, want := range map[string]int64{"": 2, "SYN-W5": 0} {
		mutant.Use(t, id)
		c := soloLeader(t)
		c.leader().produce(c.batch("a", 2), 1)
		c.w.Run(clock.Millisecond)
		c.fetchAs(2, 2)
		c.fetchAs(3, 2)
		if hw := c.leader().p.HW(); hw != 2 {
			t.Fatalf("mutant %q: high watermark %d", id, hw)
		}
		c.leader().produce(c.batch("b", 1), 1)
		c.w.Run(clock.Millisecond)
		c.fetchAs(2, 0)
		if hw := c.leader().p.HW(); hw != want {
			t.Errorf("mutant %q: high watermark %d, want %d", id, hw, want)
		}
		if id != "" {
			c.reached(t)
		}
	}
}
