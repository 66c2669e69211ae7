package run

import (
	"maps"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// noteShareSettings records the configs that a broker has for the share groups, if they have changed.
func (r *run) noteShareSettings(node engine.NodeID) {
	s, b := &r.shares, r.State(int32(node))
	if b == nil || b.Image() == nil {
		return
	}
	now := shareSample{r.Incarnation(node), b.Image().Offset(), len(s.tap.Groups())}
	if s.sampled[node] == now {
		return
	}
	if s.sampled == nil {
		s.sampled = map[engine.NodeID]shareSample{}
	}
	s.sampled[node] = now
	l := configs.Lookup{Image: b.Image(), Node: int32(node), Static: r.responses.Static(int32(node))}
	s.expired = s.expired || r.Other != nil && limitsState(l) // another engine does not report what it deletes
	for _, g := range s.tap.Groups() {
		text := func(name string) string { return l.Group(g, configs.Group(name)).Value }
		next := all.ShareSettings{
			Broker: int32(node), Group: g, Limit: int16(l.GroupNumber(g, "share.delivery.count.limit")), Lock: clock.Ms(l.GroupNumber(g, "share.record.lock.duration.ms")),
			Committed: text("share.isolation.level") == "read_committed", Earliest: text("share.auto.offset.reset") == "earliest",
		}
		changed := true
		for _, last := range slices.Backward(s.settings) {
			if last.Broker == next.Broker && last.Group == g {
				last.At = 0
				changed = last != next
				break
			}
		}
		if next.At = r.Now(); changed {
			s.settings = append(s.settings, next)
		}
	}
}

// shareSample is what the settings of the last noteShareSettings depended on.
type shareSample struct {
	incarnation engine.Incarnation
	metadata    int64
	groups      int
}

// limitsState reports whether retention applies to the log of share coordinators.
func limitsState(l configs.Lookup) bool {
	return configs.Whole(l.Topic(checks.ShareTopic, configs.Topic("retention.bytes")).Value) >= 0
}

// onLogStart handles the new start of a log of Trial's own engine.
func (r *run) onLogStart(node engine.NodeID, f *view.LogStartMoved) {
	r.shares.noteStart(history.TopicID(f.ID), f.Partition, f.To)
	if b := r.State(int32(node)); f.Topic == checks.ShareTopic && b != nil && b.Image() != nil {
		r.shares.expired = r.shares.expired || limitsState(configs.Lookup{Image: b.Image(), Node: int32(node), Static: r.responses.Static(int32(node))})
	}
}

// noteStart notes that a replica has deleted records. Another leader may still have them.
func (s *shares) noteStart(id history.TopicID, partition int32, start int64) {
	if s.starts == nil {
		s.starts = map[checks.Part]int64{}
	}
	k := checks.Part{Topic: id, Partition: partition}
	s.starts[k] = max(s.starts[k], start)
}

// otherEngineDelay is how long another engine may take to act on new metadata, or on the end of a connection.
const otherEngineDelay = 10 * clock.Second

// shareRun returns the input of the checker of share groups, or nil if the run has none. The logs count only if they are final.
func (r *run) shareRun(due []all.ShareKey, withLogs bool) *all.Shares {
	s := &r.shares
	if !s.used && len(due) == 0 {
		return nil
	}
	in := &all.Shares{Events: s.tap.Events(), Brokers: r.Plan.Brokers, Settings: s.settings, StateExpired: s.expired, Due: due, At: r.Now(), Logs: map[checks.Part]*all.ShareLog{}}
	in.Missed = xslices.Filter(due, func(k all.ShareKey) bool { return s.tap.MissedAssignment(k.Group, k.Topic, k.Partition) })
	if r.Other != nil {
		in.Delay = otherEngineDelay
	}
	if !withLogs || r.Other != nil && !r.Plan.Engine.KafkaLogs {
		return in
	}
	read := map[checks.Part]bool{}
	for i := range in.Events {
		if e := &in.Events[i]; e.Kind == history.ShareStateRead {
			read[checks.Part{Topic: e.Topic, Partition: e.Partition}] = true
		}
	}
	for _, k := range due {
		read[k.Part] = true
	}
	starts := r.logStarts()
	for i := range r.Committed.Partitions {
		p := &r.Committed.Partitions[i]
		if k := (checks.Part{Topic: history.TopicID(p.ID), Partition: p.Partition}); read[k] && !p.Removed && p.Leader >= 0 {
			in.Logs[k] = r.shareLog(p, starts[k])
		}
	}
	return in
}

// logStarts returns the highest start that each log may have had. Another engine does not report them, so each request
// to delete records counts.
func (r *run) logStarts() map[checks.Part]int64 {
	all := shares{starts: maps.Clone(r.shares.starts)}
	if r.Other != nil {
		for e := range r.History.All() {
			if e.Kind == history.DeleteInvoked || e.Kind == history.DeleteDone {
				all.noteStart(e.Topic, e.Partition, e.Offset)
			}
		}
	}
	return all.starts
}

func (r *run) shareLog(p *view.PartitionRegistered, start int64) *all.ShareLog {
	leader := r.State(p.Leader)
	if leader == nil {
		return nil
	}
	replica, _ := leader.Replica(p.Topic, p.Partition)
	log := all.ReadShareLog(bytes.Segments(r.Disks(), p.Leader, plan.PartitionName(p.Topic, p.Partition)))
	if replica.TP != p.TP || !replica.Leading || log == nil || log.End < replica.HW {
		return nil
	}
	l := configs.Lookup{Image: leader.Image(), Node: p.Leader, Static: r.responses.Static(p.Leader)}
	log.Start, log.HW = max(log.Start, start, replica.LogStart), replica.HW
	log.Compacted = strings.Contains(l.Topic(p.Topic, configs.Topic("cleanup.policy")).Value, "compact")
	return log
}

// dueShares returns the share partitions that the workload must finish.
func (r *run) dueShares() (due []all.ShareKey) {
	blocked := r.watch.findBlocked()
	for i := range r.Plan.Clients {
		c := &r.Plan.Clients[i]
		if c.Role != workload.Sharer || blocked.hasGroup(c) {
			continue
		}
		group, topics := workload.ShareInputs(r.Program(world.FirstClientID + engine.NodeID(i)))
		for _, p := range r.Committed.Partitions {
			k := all.ShareKey{Group: group, Part: checks.Part{Topic: history.TopicID(p.ID), Partition: p.Partition}}
			if !p.Removed && slices.Contains(topics, p.Topic) && !slices.Contains(due, k) {
				due = append(due, k)
			}
		}
	}
	return due
}

const (
	checkSharesEvery = 500 * clock.Millisecond
	// sharePatience is longer than the session of a dead member, together with all attempts of a request to a share coordinator.
	sharePatience = 2 * clock.Minute
)

// reached returns the sum of the highest offsets that the share partitions have delivered.
func (s *shares) reached() (sum int64) {
	highest := map[all.ShareKey]int64{}
	for _, e := range s.tap.Events() {
		k := all.ShareKey{Group: e.Group, Part: checks.Part{Topic: e.Topic, Partition: e.Partition}}
		if e.Kind == history.ShareAcquired && e.Last > highest[k] {
			sum, highest[k] = sum+e.Last-highest[k], e.Last
		}
	}
	return sum
}

// awaitShares waits until the share groups of the workload have finished all records, or make no progress.
func (r *run) awaitShares() bool {
	if !r.Plan.Shares() {
		return true
	}
	t := r.Plan.CheckerConfig().Timeouts
	fewest, furthest, since, step := -1, int64(0), r.Now(), checkSharesEvery
	for {
		if !r.until(r.Now().Add(step)) {
			return false
		}
		due, patience := r.dueShares(), sharePatience
		left := r.panel.UnfinishedShares(all.End{History: r.History, Disk: r.Disks(), Shares: r.shareRun(due, true)})
		for _, s := range r.shares.settings {
			patience = max(patience, sharePatience+s.Lock)
		}
		switch reached := r.shares.reached(); {
		case left == 0:
			r.shares.finished = len(due)
			return true
		case fewest < 0 || left < fewest:
			fewest, since = left, r.Now()
		case reached > furthest: // members also need time for records that compaction may remove, and left has none of those
			furthest, since = reached, r.Now()
		case r.Now().Sub(since) > patience+t.Retries+t.Share:
			r.shares.overdue = due
			return true
		}
		step = min(2*step, 8*clock.Second) // a check reads the whole history
	}
}
