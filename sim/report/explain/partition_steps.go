package explain

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// partitionSteps adds the last changes of the leader and of the ISR, and the faults behind them.
func (t *teller) partitionSteps() {
	list := t.isrChanges()
	since, weight := clock.Instant(0), 8
	for i := len(list) - 1; i > 0 && weight > 4; i-- {
		c, before := &list[i], &list[i-1]
		if c.Leader == before.Leader && !c.Removed && !c.again {
			continue
		}
		if !c.Removed && !c.again {
			t.leaderFault(weight-1, before.Leader, list[0].at, c.at)
		}
		switch own := t.v.Fact == "lead" && c.Leader == t.v.Node; {
		case c.Removed:
			t.tell(weight, c.at, 0, "%s was deleted with its topic", t.part.name)
		case c.again:
			t.tell(weight, c.at, c.Leader, "%s", c.created(t.part.name))
		case c.Leader < 0:
			t.tell(weight, c.at, 0, "%s had no leader any more. %s", t.part.name, c.inSync())
		case !own || weight < 8:
			t.tell(weight, c.at, c.Leader, "%s became the leader of %s in leader epoch %d%s%s", t.client(c.Leader), t.part.name, c.LeaderEpoch, c.how(), t.logEnd(c))
		}
		if weight -= 2; since == 0 {
			since = before.at
		}
	}
	t.fault(5, t.v.Node, since, t.at, "")
	t.isrSteps(4)
}

// inSync says who could have led a partition without a leader.
func (c *isrChange) inSync() string {
	if len(c.ISR)+len(c.ELR) == 0 {
		return "No replica was in sync"
	}
	return fmt.Sprintf("Only %s had been in sync", brokers(append(slices.Clone(c.ISR), c.ELR...)))
}

// created says that the partition was created, possibly after a topic with the same name was deleted.
func (c *isrChange) created(name string) string {
	return fmt.Sprintf("%s was created %swith the leader n%d and the ISR %s", name, chosen(c.again, "again, ", ""), c.Leader, brokers(c.ISR))
}

// how says that an election was unclean.
func (c *isrChange) how() string { return chosen(c.Unclean, ", in an unclean election", "") }

// logEnd says where the log of a new leader ended.
func (t *teller) logEnd(c *isrChange) string {
	f, at, _ := t.r.Facts.Of(t.part.name).First(func(f view.BecameLeader) bool { return f.LeaderEpoch == c.LeaderEpoch })
	return chosen(at >= 0 && t.seesLogs(), fmt.Sprintf("; its log ended at offset %d", f.Start), "")
}

// isrSteps adds when the node of the violation last left or joined the ISR.
func (t *teller) isrSteps(weight int) {
	for _, c := range slices.Backward(t.isrChanges()) {
		if c.elected && c.Leader == t.v.Node {
			continue
		}
		if slices.Contains(c.left, t.v.Node) {
			t.tell(weight, c.at, t.v.Node, "%s left the ISR of %s, which was then %s", t.client(t.v.Node), t.part.name, brokers(c.ISR))
			return
		}
		if slices.Contains(c.joined, t.v.Node) {
			t.tell(weight, c.at, t.v.Node, "%s joined the ISR of %s again", t.client(t.v.Node), t.part.name)
			return
		}
	}
}

// isrChange is a committed change of a partition.
type isrChange struct {
	view.PartitionRegistered
	at           clock.Instant
	again        bool // created, after a topic with the same name had been deleted
	elected      bool // the leader is new
	left, joined []int32
}

// isrChanges returns the committed states of the partition.
func (t *teller) isrChanges() (list []isrChange) {
	for x, f := range t.upto.Of(t.part.name).All[view.PartitionRegistered]() {
		if !x.New {
			continue
		}
		c := isrChange{PartitionRegistered: f, at: x.At}
		if n := len(list); n > 0 && (f.Removed || list[n-1].Removed || list[n-1].ID != f.ID) {
			c.again = !f.Removed
		} else if n > 0 {
			c.elected = list[n-1].Leader != c.Leader
			c.left, c.joined = without(list[n-1].ISR, f.ISR), without(f.ISR, list[n-1].ISR)
		}
		list = append(list, c)
	}
	return list
}

func without(a, b []int32) []int32 {
	return xslices.Filter(a, func(x int32) bool { return !slices.Contains(b, x) })
}

// leftBehind adds what happened to a replica that does not get back into the ISR.
func leftBehind(t *teller) {
	list := t.isrChanges()
	if len(list) == 0 {
		return
	}
	missing := without(list[len(list)-1].Replicas, list[len(list)-1].ISR)
	if len(missing) == 0 {
		return
	}
	t.v.Node = missing[0]
	t.fault(10, t.v.Node, 0, t.at, "")
	if f, at, _ := t.past.On(t.v.Node).Last[view.VolumeOffline](); at >= 0 {
		t.tell(11, at, t.v.Node, "n%d took a log directory offline: %s", t.v.Node, f.Reason)
	}
	if opened, at, _ := t.replica().Last[view.LogOpened](); at >= 0 {
		t.tell(9, at, t.v.Node, "n%d started with its log of %s up to offset %d", t.v.Node, t.part.name, opened.End)
	}
	if f, at, leader := t.partition().Last(func(f view.FollowerFetched) bool { return f.Follower == t.v.Node }); at >= 0 {
		t.tell(9, at, t.v.Node, "n%d last fetched from n%d at offset %d", t.v.Node, leader, f.Offset)
	}
}
