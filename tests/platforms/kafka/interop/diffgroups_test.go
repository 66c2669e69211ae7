package interop

import (
	"math/rand/v2"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// groupScript generates the life of a share group or a streams group. Requests with independent fields would rarely get
// past the first heartbeat.
type groupScript struct {
	*rand.Rand
	ns       string
	topology *kmsg.StreamsGroupHeartbeatRequestTopology
	told     map[toldKey]told
	sessions map[toldKey]shareSession
	hasState bool // shareState has generated an InitializeShareGroupState
}

type toldKey struct {
	side   *side
	member string
}

// told is what a side has told a member.
type told struct {
	epoch           int32
	active, standby []kmsg.TaskIDs
}

func oneOf[T any](g *groupScript, from ...T) T { return from[g.IntN(len(from))] }

func (g *groupScript) name(letters string) string {
	return string(oneOf(g, []byte(letters)...)) + "-" + g.ns
}

func groupSequence(r *rand.Rand, ns string) (steps []*step) {
	g := &groupScript{Rand: r, ns: ns, told: map[toldKey]told{}, sessions: map[toldKey]shareSession{}}
	g.topology = g.newTopology()
	create := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 60_000}
	create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: g.name("a"), NumPartitions: 2, ReplicationFactor: 1}}
	steps = append(steps, &step{req: create, control: true})
	beat, other := g.shareHeartbeat, g.shareAdmin
	if g.IntN(2) == 0 {
		beat, other = g.streamsHeartbeat, g.streamsAdmin
		steps = append(steps, &step{control: true, req: &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
			ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: g.name("g"),
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: oneOf(g, "streams.num.standby.replicas", "streams.rack.aware.assignment.tags"), Value: new("1")}},
		}}}})
	} else if g.IntN(2) == 0 {
		steps = append(steps, g.records()...)
		beat, other = g.shareConsumer, g.shareAdmin
	}
	for members := oneOf(g, "m", "mn"); len(steps) < 2*most; {
		switch n := g.IntN(10); {
		case n < 6:
			steps = append(steps, beat(g.name(members)))
		case n < 9:
			steps = append(steps, other())
		default:
			steps = append(steps, &step{req: g.anyKind()})
		}
	}
	for i, st := range steps {
		st.number, st.version, st.client = i, st.req.GetVersion(), new("c")
	}
	return steps
}

// epoch chooses how the epoch of a request follows from the member's.
func (g *groupScript) epoch(member string) func(*side) int32 {
	n := g.Int32N(24)
	return func(s *side) int32 {
		e := g.told[toldKey{s, member}].epoch
		return [...]int32{0, -1, -1, -1, -2, max(e-1, 0), e + 1, e}[min(n, 7)]
	}
}

// newTopology reads topic a. Topic b is a changelog, and z is missing or a repartition topic.
func (g *groupScript) newTopology() *kmsg.StreamsGroupHeartbeatRequestTopology {
	parts := []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: "0", SourceTopics: []string{g.name("aaaaaaaz")}}}
	if g.IntN(3) > 0 {
		parts[0].StateChangelogTopics = []kmsg.TopicInfo{{Topic: g.name("b"), Configs: []kmsg.TopicInfoConfig{{Key: "cleanup.policy", Value: "compact"}}}}
	}
	if g.IntN(3) == 0 {
		next := kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{SubtopologyID: "1", RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: g.name("z"), NumPartitions: g.Int32N(3)}}}
		if g.IntN(3) == 0 {
			parts[0].RepartitionSourceTopics = next.RepartitionSourceTopics
			parts[0].CopartitionGroups = []kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup{{SourceTopics: []int16{0}, RepartitionSourceTopics: []int16{0}}}
		} else {
			parts[0].RepartitionSinkTopics = []string{g.name("z")}
			parts = append(parts, next)
		}
	}
	return &kmsg.StreamsGroupHeartbeatRequestTopology{Epoch: g.Int32N(2), Subtopologies: parts}
}

func (g *groupScript) streamsHeartbeat(member string) *step {
	req := &kmsg.StreamsGroupHeartbeatRequest{
		Version: oneOf[int16](g, 0, 1), Group: g.name("g"), MemberID: member, RebalanceTimeoutMillis: patienceMs, ProcessID: new(member[:1]),
		EndpointInformationEpoch: g.Int32N(3), ShutdownApplication: g.IntN(40) == 0,
	}
	topology := g.topology
	switch g.IntN(16) {
	case 0:
		topology = g.newTopology()
	case 1:
		req.UserEndpoint = &kmsg.StreamsGroupHeartbeatRequestUserEndpoint{Host: member[:1]}
	case 2:
		req.ClientTags = []kmsg.StreamsGroupHeartbeatRequestClientTag{{Key: "1", Value: "v"}}
	case 3:
		req.TaskOffsets = []kmsg.TaskOffset{{SubtopologyID: "0", Offset: 5}}
	}
	if g.topology.Epoch == 1 { // half of the groups have static members
		req.InstanceID = new(member[:1])
	}
	epoch, reports := g.epoch(member), g.IntN(4) > 0
	return &step{req: req, bind: func(s *side) {
		has, none := g.told[toldKey{s, member}], []kmsg.TaskIDs{}
		req.Topology, req.ActiveTasks, req.StandbyTasks, req.WarmupTasks = nil, nil, nil, nil
		if req.MemberEpoch = epoch(s); req.MemberEpoch == 0 {
			req.Topology, req.ActiveTasks, req.StandbyTasks, req.WarmupTasks = topology, none, none, none
		} else if reports {
			req.ActiveTasks, req.StandbyTasks, req.WarmupTasks = append(none, has.active...), append(none, has.standby...), none
		}
	}, answered: func(s *side, resp kmsg.Response) {
		r, has := resp.(*kmsg.StreamsGroupHeartbeatResponse), g.told[toldKey{s, member}]
		if has.epoch = max(r.MemberEpoch, 0); r.ActiveTasks != nil {
			has.active, has.standby = r.ActiveTasks, r.StandbyTasks
		}
		if r.ErrorCode == 0 {
			g.told[toldKey{s, member}] = has
		}
		for _, status := range r.Status {
			if missing, ok := strings.CutPrefix(status.StatusDetail, "Internal topics are missing: "); ok {
				s.awaitLeader(aName.FindString(missing))
				s.awaitNextMetadata()
			}
		}
	}}
}

func (g *groupScript) streamsAdmin() *step {
	if g.IntN(2) == 0 {
		return &step{req: &kmsg.StreamsGroupDescribeRequest{Version: oneOf[int16](g, 0, 1), Groups: []string{g.name("g")}, IncludeTopologyDescription: g.IntN(2) == 0}}
	}
	req := &kmsg.OffsetCommitRequest{Version: oneOf[int16](g, 8, 9, 9, 9), Group: g.name("g"), MemberID: g.name("mmn"), Topics: []kmsg.OffsetCommitRequestTopic{
		{Topic: g.name("aaab"), Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: g.Int32N(2), Offset: 1}}},
	}}
	age := g.Int32N(3)
	return &step{req: req, bind: func(s *side) { req.Generation = g.told[toldKey{s, req.MemberID}].epoch - age }}
}

// anyKind returns a request that a group of any kind may get.
func (g *groupScript) anyKind() kmsg.Request {
	group := g.name("g")
	return oneOf[kmsg.Request](g,
		&kmsg.ListGroupsRequest{Version: 5, TypesFilter: []string{"share", "streams"}},
		&kmsg.DeleteGroupsRequest{Version: 3, Groups: []string{group}},
		&kmsg.DescribeGroupsRequest{Version: 6, Groups: []string{group}},
		&kmsg.DescribeConfigsRequest{Version: 4, IncludeSynonyms: true, Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group}}},
		&kmsg.HeartbeatRequest{Group: group, MemberID: g.name("m")},
		&kmsg.OffsetFetchRequest{Version: 9, Groups: []kmsg.OffsetFetchRequestGroup{{Group: group, MemberID: oneOf(g, nil, new(g.name("m"))), MemberEpoch: oneOf[int32](g, -1, 3)}}},
		&kmsg.OffsetDeleteRequest{Group: group, Topics: []kmsg.OffsetDeleteRequestTopic{{Topic: g.name("a"), Partitions: make([]kmsg.OffsetDeleteRequestTopicPartition, 1)}}},
	)
}
