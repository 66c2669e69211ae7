package promise

import (
	"fmt"
	"slices"

	"trial/engine/kafka/view"
	"trial/internal/wiretap"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// By default a share group starts at the end of a partition, at the moment of its first fetch from that partition.

// SharesStarted reports whether each share group has fetched from all partitions of its topics, so that it gets every later record.
// Other engines don't tell, so there only Unread can show a missing fetch.
func (w *Witness) SharesStarted() bool {
	return w.engine != nil || !slices.ContainsFunc(w.Tap.Shares.Subscriptions(), func(s wiretap.Subscription) bool {
		started := xslices.Filter(w.shares.known, func(k view.ShareLoaded) bool { return k.Group == s.Group && k.Partition.Topic == s.Topic })
		return len(started) < int(w.stage.Partitions(s.Topic))
	})
}

// SkippedShares returns a sentence for each share group that has started past records that are still in the log.
func (w *Witness) SkippedShares() (list []string) {
	if len(w.shares.loads) == 0 {
		return nil
	}
	var groups []string
	replicas := w.stage.ReplicaStates()
	for _, l := range w.shares.loads {
		hasEarlier := func(r run.ReplicaState) bool {
			return r.Leads && r.Topic == l.Partition.Topic && r.Partition == l.Partition.Partition && r.Start < l.Start
		}
		if l.Reset && !slices.Contains(groups, l.Group) && slices.ContainsFunc(replicas, hasEarlier) {
			groups = append(groups, l.Group)
			list = append(list, fmt.Sprintf("share group %s skipped the records before %s-%d@%d, because it had no stored start offset; %s",
				l.Group, l.Partition.Topic, l.Partition.Partition, l.Start, startEarliest))
		}
	}
	return list
}

const startEarliest = "set the group config share.auto.offset.reset=earliest"
