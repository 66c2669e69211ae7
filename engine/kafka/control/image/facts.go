package image

import (
	"slices"

	"trial/engine/kafka/view"
)

// PartitionFact returns the fact for the arguments of Observer.Partition.
func PartitionFact(tp view.TP, offset int64, old, new *Partition) view.PartitionRegistered {
	f := view.PartitionRegistered{TP: tp, Offset: offset}
	if new == nil {
		f.Removed, f.Leader = true, NoLeader
		if old != nil {
			f.LeaderEpoch, f.PartitionEpoch = old.LeaderEpoch, old.PartitionEpoch
		}
		return f
	}
	f.Leader, f.LeaderEpoch, f.PartitionEpoch = new.Leader, new.LeaderEpoch, new.PartitionEpoch
	f.Replicas, f.ISR, f.ELR = slices.Clone(new.Replicas), slices.Clone(new.ISR), slices.Clone(new.ELR)
	f.Adding, f.Removing = slices.Clone(new.Adding), slices.Clone(new.Removing)
	f.Recovering = new.RecoveryState == Recovering
	f.Dirs = slices.Clone(new.Directories)
	// A record that completes a reassignment may elect a replica that the same record adds to
	// the ISR.
	f.Unclean = old != nil && f.Recovering && new.Leader != NoLeader && new.Leader != old.Leader &&
		!slices.Contains(old.ISR, new.Leader) && !slices.Contains(old.ELR, new.Leader)
	return f
}

// BrokerFact returns the fact for the arguments of Observer.Broker. The image does not show whether the shutdown was clean.
func BrokerFact(offset int64, old, new *Broker) view.BrokerRegistered {
	if new == nil {
		return view.BrokerRegistered{Offset: offset, ID: old.ID, Epoch: old.Epoch, Incarnation: old.Incarnation, Removed: true}
	}
	return view.BrokerRegistered{Offset: offset, ID: new.ID, Epoch: new.Epoch, Incarnation: new.Incarnation,
		Fenced: new.Fenced, Stopping: new.InControlledShutdown, Dirs: slices.Clone(new.LogDirs)}
}
