package explore

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// partition identifies a partition.
type partition struct {
	id     view.TopicID
	number int32
}

func (o *Observer) of(tp *view.TP) *history {
	k := partition{tp.ID, tp.Partition}
	h := o.partitions[k]
	if h == nil {
		h = &history{}
		o.partitions[k] = h
	}
	return h
}

// onFact adds facts that report a change of state or a rare case. New kinds of facts take part by
// their name. Facts about the normal flow of records are ignored.
func (o *Observer) onFact(at clock.Instant, on engine.NodeID, _ engine.Incarnation, f engine.Fact) {
	switch f := f.(type) {
	case view.Appended, view.HWMoved, view.LogSynced, view.FollowerFetched, view.FetchServed, view.ProduceAcked, view.LogOpening, view.OffsetFound,
		view.LastStableOffsetMoved, view.ProducerStates, view.QuorumAppended, view.QuorumSynced, view.QuorumHW, view.MetadataApplied,
		view.GroupOffsetsCommitted, view.GroupOffsetsFetched, view.GroupWriteConfirmed, view.GroupCoordinatorState,
		view.TxnCoordinatorState, view.TxnEndConfirmed, view.GroupJoinReceived, view.BrokerContact, view.CoordinatorLog:
	case view.FetchApplied:
		if f.AskedEpoch != f.NowEpoch || f.AskedOffset != f.NowOffset {
			o.add(at, on, "outdated fetch response", o.of(&f.TP))
		}
	case view.PartitionRegistered, view.BrokerRegistered: // see onMetadata
	case view.QuorumRole:
		n := &o.nodes[on]
		o.add(at, on, o.change("quorum role", n.role, f.Role), nil)
		n.role = f.Role
	default:
		o.partitionFact(at, on, f)
	}
}

// partitionFact adds a change of state of a replica, a transaction or a group.
func (o *Observer) partitionFact(at clock.Instant, on engine.NodeID, f engine.Fact) {
	switch f := f.(type) {
	case view.BecameLeader:
		name := "leader"
		if f.HW < f.Start {
			name = "leader with uncommitted records"
		}
		o.add(at, on, name, o.of(&f.TP))
	case view.BecameFollower:
		name := "follower"
		if f.Leader < 0 {
			name = "follower without a leader"
		}
		o.add(at, on, name, o.of(&f.TP))
	case view.Truncated:
		name := "truncation"
		switch {
		case f.Full:
			name = "truncation of the whole log"
		case f.To >= f.End:
			name = "truncation without records"
		}
		o.add(at, on, name, o.of(&f.TP))
	case view.LogOpened:
		name := "log recovered"
		if f.Clean {
			name = "log opened after a clean shutdown"
		}
		o.add(at, on, name, o.of(&f.TP))
	case view.ISRProposed:
		o.add(at, on, "ISR proposal", o.of(&f.TP))
	case view.ISRRefused:
		o.add(at, on, "ISR proposal rejected", o.of(&f.TP))
	case view.AppendRefused:
		o.add(at, on, "append rejected", o.of(&f.TP))
	case view.AppendDuplicate:
		o.add(at, on, "duplicate append", o.of(&f.TP))
	case view.LogStartMoved:
		o.add(at, on, "log start moved", o.of(&f.TP))
	case view.TxnEnded:
		name := "abort marker"
		if f.Commit {
			name = "commit marker"
		}
		o.add(at, on, name, o.of(&f.TP))
	case view.TxnChanged:
		o.add(at, on, o.change("transaction", f.Was.State, f.Txn.State), nil)
	case view.VoteAnswered:
		if !f.Granted {
			o.add(at, on, "vote rejected", nil)
		}
	case view.GroupMemberRemoved:
		o.add(at, on, o.change("member removed", "", f.Why), nil)
	case view.GroupOffsetsRemoved:
		o.add(at, on, o.change("offsets removed", "", f.Why), nil)
	default:
		o.add(at, on, f.FactName(), nil)
	}
}

// change returns the name of a change of state. Each name is built once.
func (o *Observer) change(what, from, to string) string {
	k := [2]string{what + from, to}
	name, ok := o.joined[k]
	if !ok {
		name = what + " " + to
		if from != "" {
			name = what + " " + from + " to " + to
		}
		o.joined[k] = name
	}
	return name
}

// onMetadata adds a committed change of a partition or a broker.
func (o *Observer) onMetadata(at clock.Instant, on engine.NodeID, was, now engine.Fact) {
	switch f := now.(type) {
	case view.PartitionRegistered:
		if before, known := was.(view.PartitionRegistered); known {
			o.registered(at, on, &f, &before)
		}
	case view.BrokerRegistered:
		before, known := was.(view.BrokerRegistered)
		before.Fenced = before.Fenced || !known
		o.broker(at, &f, &before)
	}
}

func (o *Observer) registered(at clock.Instant, on engine.NodeID, f, before *view.PartitionRegistered) {
	if f.Leader > 0 {
		on = engine.NodeID(f.Leader)
	}
	h := o.of(&f.TP)
	switch {
	case f.Removed:
		o.add(at, on, "partition removed", h)
		return
	case f.Unclean:
		o.add(at, on, "unclean election", h)
	case f.Leader < 0 && before.Leader >= 0:
		o.add(at, on, "partition without a leader", h)
	case f.Leader != before.Leader:
		o.add(at, on, "election", h)
	}
	if !slices.Equal(f.ISR, before.ISR) {
		o.add(at, on, isrSizes[min(len(f.ISR), len(isrSizes)-1)], h)
	}
	if len(f.Adding) != len(before.Adding) {
		o.add(at, on, "reassignment", h)
	}
}

var isrSizes = [...]string{"empty ISR", "ISR of 1", "ISR of 2", "ISR of 3", "ISR of 4 or more"}

func (o *Observer) broker(at clock.Instant, f, before *view.BrokerRegistered) {
	if int(f.ID) >= len(o.nodes) {
		return
	}
	on := engine.NodeID(f.ID)
	switch {
	case f.Removed:
		o.add(at, on, "broker removed", nil)
	case f.Fenced && !before.Fenced:
		o.add(at, on, "broker fenced", nil)
	case !f.Fenced && before.Fenced:
		o.add(at, on, "broker unfenced", nil)
	case f.Stopping && !before.Stopping:
		o.add(at, on, "controlled shutdown", nil)
	}
}
