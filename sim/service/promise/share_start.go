package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
	"trial/sim/service/text"
)

// By default a share group starts at the end of a partition, at the moment of its first fetch from that partition.

// SharesStarted reports whether each share group has fetched from all partitions of its topics, so that it gets every later record.
// Other engines don't tell, so there only Unread can show a missing fetch.
func (w *Witness) SharesStarted() bool {
	return w.OtherEngine || !slices.ContainsFunc(w.Tap.Shares.Subscriptions(), func(s wiretap.Subscription) bool {
		for p := range int(w.Stage.Partitions(s.Topic)) {
			if !slices.ContainsFunc(w.ShareLoads, func(l recording.ShareLoad) bool { return l.IsOf(s.Group, wiretap.Partition{Topic: s.Topic, Number: p}) }) {
				return true
			}
		}
		return false
	})
}

// SkippedShares returns a sentence for each share group that has started past records that are still in the log.
func (w *Witness) SkippedShares() (list []string) {
	if len(w.ShareLoads) == 0 {
		return nil
	}
	var groups []string
	replicas := w.Stage.ReplicaStates()
	for _, l := range w.ShareLoads {
		hasEarlier := func(r run.ReplicaState) bool {
			return r.Leads && r.Topic == l.Partition.Topic && r.Partition == l.Partition.Partition && r.Start < l.Start
		}
		if l.Reset && !slices.Contains(groups, l.Group) && slices.ContainsFunc(replicas, hasEarlier) {
			groups = append(groups, l.Group)
			list = append(list, fmt.Sprintf("share group %s skipped the records before %s-%d@%d, because it had no stored start offset; %s",
				l.Group, l.Partition.Topic, l.Partition.Partition, l.Start, text.StartEarliest))
		}
	}
	return list
}

// sharesDrained reports whether no share group has a record left. Until then a lock may expire, or a dead member may keep a partition.
func (w *Witness) sharesDrained() bool {
	if w.OtherEngine || len(w.ShareLoads) == 0 {
		return !w.UsesShareGroups()
	}
	return !slices.ContainsFunc(w.ShareLoads, func(k recording.ShareLoad) bool {
		topic, index := k.Partition.Topic, k.Partition.Partition
		leader, _ := w.Stage.Leader(topic, index)
		hw, _, _ := w.Stage.Ends(leader, topic, index)
		window, loaded := w.Stage.ShareWindow(k.Group, topic, index)
		return !loaded || len(window.Records) > 0 || window.Start < hw
	})
}

// shareTimeout is the longest time until the partitions of a dead member of a share group have another one.
func (w *Witness) shareTimeout() time.Duration {
	if !w.UsesShareGroups() {
		return 0
	}
	p := w.Stage.Plan()
	return time.Duration(p.SettingOr("group.share.max.session.timeout.ms", 60_000)+p.SettingOr("group.share.max.heartbeat.interval.ms", 15_000)) * time.Millisecond
}
