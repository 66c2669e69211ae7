package wiretap

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
)

// topology has the topics that each subtopology of a streams group reads.
type topology map[string][]string

// streamsHeartbeat is the only request of a member of a streams group (KIP-1071). The member owns the partitions that its
// active tasks read.
func (t *Tap) streamsHeartbeat(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.StreamsGroupHeartbeatRequest)
	t.waitsFor(max(int64(req.RebalanceTimeoutMillis), consumerSession, t.LongestSession))
	m := t.member(c, req.Group, req.MemberID)
	if m.beat = at; req.MemberEpoch < 0 {
		t.left(c, at, req.Group, req.MemberID)
		return nil
	}
	if req.MemberEpoch == 0 {
		t.claim(at, c, "group.instance.id", req.InstanceID, req.Group)
		for t.lastJoin = at; len(m.owned) > 0; {
			t.release(at, history.Lost, m, m.owned[0])
		}
	}
	return func(at time.Duration, response kmsg.Response) {
		resp := response.(*kmsg.StreamsGroupHeartbeatResponse)
		if resp.ErrorCode != 0 {
			return
		}
		if req.Topology != nil {
			t.topologies[m.group] = newTopology(req.Topology)
		}
		if resp.ActiveTasks == nil {
			return
		}
		t.rebalanced(at, c, req.Group, req.MemberID, resp.MemberEpoch)
		var all []Partition
		for _, tasks := range resp.ActiveTasks {
			for _, topic := range t.topologies[m.group][tasks.SubtopologyID] {
				all = t.appendPartitions(all, topic, [16]byte{}, tasks.Partitions)
			}
		}
		t.assign(at, m, all)
	}
}

func newTopology(from *kmsg.StreamsGroupHeartbeatRequestTopology) topology {
	to := topology{}
	for _, s := range from.Subtopologies {
		topics := slices.Clone(s.SourceTopics)
		for _, internal := range s.RepartitionSourceTopics {
			topics = append(topics, internal.Topic)
		}
		to[s.SubtopologyID] = topics
	}
	return to
}

// TasksOwned is AllOwned for the streams groups alone. It is true if there is none.
func (t *Tap) TasksOwned(since time.Duration) bool {
	started := map[int32]bool{}
	for k := range t.assigned { // unordered: the result is the same
		if t.topologies[k.group] != nil {
			if started[k.group] = true; !t.ownedSince(k, since) {
				return false
			}
		}
	}
	return len(started) == len(t.topologies)
}
