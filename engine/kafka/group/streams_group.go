package group

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/group/assign"
	"trial/internal/data/xslices"
)

// streamsKind has the records StreamsGroupMetadata to StreamsGroupTopology.
var streamsKind = &groupKind{name: "streams", commits: true, epochRecord: 17, memberRecord: 19, targetEpochRecord: 20, targetRecord: 21, currentRecord: 22, otherRecord: 23}

// streamsMember is a thread of a Kafka Streams application (StreamsGroupMember).
type streamsMember struct {
	memberState
	topologyEpoch int32
	process       string
	endpoint      *endpoint // for interactive queries
	tags          []pair    // sorted

	assigned, revoking taskSet
}

type endpoint struct {
	host string
	port uint16
}

// pair is a tag or a config.
type pair struct{ key, value string }

func sortedPairs(list []pair) []pair {
	slices.SortStableFunc(list, func(a, b pair) int { return cmp.Compare(a.key, b.key) })
	return list
}

// streamsGroup is a group of a Kafka Streams application, whose tasks the coordinator assigns (KIP-1071, StreamsGroup).
type streamsGroup struct {
	roster[*streamsMember, taskSet]
	topology       *topology
	validatedEpoch int32     // epoch of the topology if all its topics were usable in this group epoch, else -1
	configs        []pair    // those on which the assignment of this group epoch depends, sorted
	pluginFields   [2][]byte // Kafka's notes on its plug-in for descriptions (KIP-1331); they are only kept
	memory         *streamsMemory
}

// streamsMemory is the state of a streams group that is in no record. As in Kafka, it starts after the heartbeat that
// creates the group, and a failover loses it.
type streamsMemory struct {
	layout        *layout // at the last heartbeat
	initialDelay  engine.Timer
	shutdownBy    string                  // the member that has asked all to shut down
	endpointEpoch int32                   // increases when the partitions of an endpoint change
	progress      map[string]taskProgress // by member id
}

// taskProgress has the sums of the changelog offsets that a member has reported last.
type taskProgress struct{ offsets, ends []kmsg.TaskOffset }

func newStreamsGroup(id string) *streamsGroup {
	return &streamsGroup{
		roster: newRoster[*streamsMember, taskSet](streamsKind, id, 1), validatedEpoch: -1,
		memory: &streamsMemory{progress: map[string]taskProgress{}},
	}
}

func (g *streamsGroup) clone() managedGroup {
	d := *g
	d.roster = g.copy()
	return &d
}

func (g *streamsGroup) protocolKind() string { return streamsKind.name }

func (g *streamsGroup) state() string {
	if !g.empty() && (g.topology == nil || g.topology.Epoch != g.validatedEpoch) {
		return "NotReady"
	}
	return g.roster.state()
}

// subtopologies are those of the group's topology, sorted by id.
func (g *streamsGroup) subtopologies() []subtopology {
	if g.topology == nil {
		return nil
	}
	return g.topology.Subtopologies
}

// readerOf returns the subtopology that reads a topic, or nil.
func (g *streamsGroup) readerOf(topic string) *subtopology {
	return xslices.Find(g.subtopologies(), func(s *subtopology) bool { return slices.Contains(inputTopics(s), topic) })
}

func (g *streamsGroup) subscribes(topic string) bool { return !g.empty() && g.readerOf(topic) != nil }

func (g *streamsGroup) validateOffsetCommit(_ *Coordinator, by committer) (func(Topic, int32) int16, int16) {
	return g.validateCommit(by, func(m *streamsMember, t Topic, partition int32) (int32, bool) {
		s := g.readerOf(t.Name)
		if s == nil {
			return 0, false
		}
		return heldSince(m.assigned, m.revoking, newTask(s.SubtopologyID, partition, activeRole))
	})
}

func (g *streamsGroup) resume(c *Coordinator) { c.restartAllTimers(g) }

func (g *streamsGroup) stop(c *Coordinator, code int16) {
	c.env.StopTimer(&g.memory.initialDelay)
	g.roster.stop(c, code)
}

// inputPartitions returns the existing partitions that the tasks of some roles read.
func (g *streamsGroup) inputPartitions(c *Coordinator, tasks taskSet, roles ...int) (parts []assign.Partition) {
	for _, role := range roles {
		for _, ids := range tasks.ids(role) {
			s := xslices.Find(g.subtopologies(), func(s *subtopology) bool { return s.SubtopologyID == ids.SubtopologyID })
			if s == nil {
				continue
			}
			for _, name := range inputTopics(s) {
				t, _ := c.env.Topic(name)
				for _, i := range ids.Partitions {
					if i < t.Partitions {
						parts = append(parts, assign.Partition{Topic: t.ID, Index: i})
					}
				}
			}
		}
	}
	return parts
}

func (g *streamsGroup) summarize(c *Coordinator, s *Summary, members bool) {
	g.summarizeWith(c, s, members, assign.NameSticky, func(m *streamsMember) []assign.Partition {
		return append(g.inputPartitions(c, m.assigned, activeRole), g.inputPartitions(c, m.revoking, activeRole)...)
	})
}
