package run

import (
	"trial/checks/history"
	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/cluster/plan"
)

// Activity counts what groups and transactions have done in a run. Clients observe it, so it is known with any engine.
type Activity struct {
	Rebalances        int64 `json:"rebalances"`        // generations in which a member got a partition
	StalledHeartbeats int64 `json:"stalledHeartbeats"` // faults that held the heartbeats of a member
	OffsetCommits     int64 `json:"offsetCommits"`     // acknowledged offsets, also those in transactions
	Committed         int64 `json:"committedTransactions"`
	Aborted           int64 `json:"abortedTransactions"` // by their producers
	Begun             int64 `json:"transactions"`
}

// Add adds the counts of another run.
func (a *Activity) Add(b Activity) {
	a.Rebalances += b.Rebalances
	a.StalledHeartbeats += b.StalledHeartbeats
	a.OffsetCommits += b.OffsetCommits
	a.Committed += b.Committed
	a.Aborted += b.Aborted
	a.Begun += b.Begun
}

// activityCounts fills an Activity.
type activityCounts struct {
	Activity
	generations map[generation]bool
}

type generation struct{ group, number int32 }

func (c *activityCounts) on(e *history.Event) {
	switch {
	case e.Kind == history.Assigned:
		if c.generations == nil {
			c.generations = map[generation]bool{}
		}
		c.generations[generation{e.Group, e.Generation}] = true
		c.Rebalances = int64(len(c.generations))
	case e.Kind == history.TxnBegun:
		c.Begun++
	case e.Outcome != history.OK:
	case e.Kind == history.CommitDone, e.Kind == history.TxnOffsetsDone:
		c.OffsetCommits++
	case e.Kind == history.TxnEndDone && e.Commit:
		c.Committed++
	case e.Kind == history.TxnEndDone:
		c.Aborted++
	}
}

func (c *activityCounts) onInjected(f *faults.Fault) {
	if catalog.Of(f.Action).Target == catalog.Messages && (f.Class == plan.GroupHeartbeatClass || f.Class == plan.ConsumerHeartbeatClass) {
		c.StalledHeartbeats++
	}
}
