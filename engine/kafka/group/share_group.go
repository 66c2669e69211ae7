package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/group/assign"
)

// shareKind has the records ShareGroupMemberMetadata to ShareGroupStatePartitionMetadata.
var shareKind = &groupKind{name: "share", memberRecord: 10, epochRecord: 11, targetEpochRecord: 12, targetRecord: 13, currentRecord: 14, otherRecord: 15}

// shareMember is a member of a share group (ShareGroupMember).
type shareMember struct {
	memberState
	topicNames []string // subscribed topics, sorted
	assigned   []assign.Partition
}

// shareGroup is a group whose members acquire single records (KIP-932, ShareGroup). Several members may have one
// partition, so none waits for a revocation. Share coordinators store its progress, and it has no committed offsets.
type shareGroup struct {
	roster[*shareMember, []assign.Partition]
	partitions        sharePartitions
	hasPartitions     bool          // the record of partitions exists
	initializingSince clock.Instant // when partitions last began to initialize, or the group was loaded; in no record
}

func newShareGroup(id string) *shareGroup {
	return &shareGroup{roster: newRoster[*shareMember, []assign.Partition](shareKind, id, 1)}
}

func (g *shareGroup) clone() managedGroup {
	d := *g
	d.roster = g.copy()
	return &d
}

func (g *shareGroup) protocolKind() string { return shareKind.name }

func (g *shareGroup) state() string {
	if g.empty() {
		return "Empty"
	}
	return "Stable"
}

// topicNames are the topics that members subscribe to, sorted.
func (g *shareGroup) topicNames() (names []string) {
	// unordered: the names are sorted below
	for _, m := range g.members {
		names = append(names, m.topicNames...)
	}
	return sortedSet(names)
}

func (g *shareGroup) subscribes(topic string) bool { return slices.Contains(g.topicNames(), topic) }

func (g *shareGroup) validateOffsetCommit(*Coordinator, committer) (func(Topic, int32) int16, int16) {
	return nil, groupNotFound
}

// validateOffsetFetch accepts all senders. They get no offsets, as for a group that does not exist.
func (g *shareGroup) validateOffsetFetch(*string, int32) int16 { return 0 }

func (g *shareGroup) resume(c *Coordinator) {
	g.initializingSince = c.env.Now()
	c.restartAllTimers(g)
}

func (g *shareGroup) summarize(c *Coordinator, s *Summary, members bool) {
	g.summarizeWith(c, s, members, assign.NameSimple, func(m *shareMember) []assign.Partition { return m.assigned })
}

// ShareDescribe returns one group of a ShareGroupDescribe response.
func (c *Coordinator) ShareDescribe(id string) kmsg.ShareGroupDescribeResponseGroup {
	r := kmsg.NewShareGroupDescribeResponseGroup()
	r.GroupID = id
	g, err := asKind[*shareGroup](shareKind, id, c.committedState().group(id))
	if err != nil {
		r.ErrorCode, r.ErrorMessage = err.fields()
		return r
	}
	r.GroupState, r.GroupEpoch, r.AssignmentEpoch, r.Assignor = g.state(), g.epoch, g.targetEpoch, assign.NameSimple
	for _, id := range g.memberIDs() {
		m := g.members[id]
		to := kmsg.ShareGroupDescribeResponseGroupMember{
			MemberID: id, RackID: m.rack, MemberEpoch: m.epoch, ClientID: m.client.ID, ClientHost: m.client.Host, SubscribedTopicNames: m.topicNames,
		}
		for _, t := range c.describeAssignment(m.assigned).TopicPartitions {
			to.Assignment.TopicPartitions = append(to.Assignment.TopicPartitions, kmsg.ShareGroupDescribeResponseGroupMemberAssignmentTopicPartition(t))
		}
		r.Members = append(r.Members, to)
	}
	return r
}
