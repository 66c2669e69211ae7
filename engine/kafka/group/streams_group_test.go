package group

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/data/xslices"
)

func TestAStreamsGroupWaitsForItsTopicsAndTheInitialDelay(t *testing.T) {
	w := newWorld(t)
	w.streams.InitialDelay = 3 * clock.Second
	p := &thread{w: w, id: "m"}
	beat := func() string {
		codes := xslices.Map(p.heartbeat().Status, func(s status) int8 { return s.StatusCode })
		w.run(2 * clock.Second)
		return fmt.Sprintln(codes, len(p.told), w.c.StreamsDescribe("g").State)
	}
	mustBe(t, "first heartbeat", beat(), "[5 3] 0 NotReady\n")
	mustBe(t, "with the internal topics", beat(), "[5] 0 Reconciling\n")
	mustBe(t, "after the delay", beat(), "[] 8 Stable\n")
	w.topics[0].Partitions++
	mustBe(t, "with a larger source topic", beat(), "[2] 0 NotReady\n")
}

func TestAnEmptyGroupChangesBetweenClassicAndStreams(t *testing.T) {
	w := newWorld(t)
	p := &thread{w: w, id: "m"}
	join := func() (code int16) {
		req := &kmsg.JoinGroupRequest{Version: 9, Group: "g", SessionTimeoutMillis: 10_000, ProtocolType: "consumer", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "stream"}}}
		w.c.Join(req, Client{}, func(r *kmsg.JoinGroupResponse) { code = r.ErrorCode })
		return code
	}
	mustBe(t, "commit without a group", p.commit(-1, 2), 0)
	w.settle(p)
	mustBe(t, "classic member", join(), inconsistentGroupProtocol)
	p.restart(epochLeave)
	mustBe(t, "classic member of the empty group", join(), kerr.MemberIDRequired.Code)
	w.failover(len(w.log))
	s, _ := w.c.Inspect("g")
	mustBe(t, "type and offsets", fmt.Sprint(s.Type, s.Offsets), "classic[{a 2 0}]")
}

func TestTheFirstEpochOfTheEndpoints(t *testing.T) {
	for want, classic := range []bool{false, true} {
		p := &thread{w: newWorld(t), id: "m", endpoint: &kmsg.StreamsGroupHeartbeatRequestUserEndpoint{Host: "h"}}
		if classic {
			mustBe(t, "commit without a group", p.commit(-1, 2), 0)
		}
		mustBe(t, fmt.Sprint("in place of a classic group: ", classic), p.heartbeat().EndpointInformationEpoch, int32(want))
	}
}

func TestTheOnlyStaticMemberLearnsOfAShutdownOnce(t *testing.T) {
	w := newWorld(t)
	p := &thread{w: w, id: "m", instance: new("i")}
	w.settle(p)
	w.c.groups["g"].(*streamsGroup).memory.shutdownBy = p.id
	p.restart(epochLeaveStatic)
	mustBe(t, "number of statuses in two heartbeats", []int{len(p.heartbeat().Status), len(p.heartbeat().Status)}, []int{1, 0})
}

func TestAnEmptyGroupKeepsAShutdownForItsNextMember(t *testing.T) {
	w := newWorld(t)
	p := &thread{w: w, id: "m"}
	w.settle(p)
	p.restart(epochLeave)
	req := &kmsg.StreamsGroupHeartbeatRequest{Group: "g", MemberID: "m", MemberEpoch: epochLeave, ShutdownApplication: true}
	w.c.StreamsHeartbeat(req, Client{}, w.createTopics, func(r *kmsg.StreamsGroupHeartbeatResponse) {
		mustBe(t, "the sender is no member", r.ErrorCode, kerr.UnknownMemberID.Code)
	})
	told := func() bool {
		return xslices.Find(p.heartbeat().Status, func(s *status) bool { return s.StatusCode == shutdownApplication }) != nil
	}
	mustBe(t, "the next member", told(), true)
	p.restart(epochLeave)
	mustBe(t, "after the group was empty again", told(), false)
}

// Compaction can leave an offset as the first record of a group, which then looks like a classic one (KAFKA-20254).
func TestAStreamsGroupIsLoadedAfterItsOffsets(t *testing.T) {
	w := newWorld(t)
	p := &thread{w: w, id: "m"}
	mustBe(t, "commit without a group", p.commit(-1, 2), 0)
	w.settle(p)
	c := New(w, w)
	for i, l := range w.log {
		if kind := recordKind(l.entry.Key); kind != kindGroupMetadata { // the cleaner has removed the tombstone of the classic group
			mustBe(t, "the first record is the offset", i == 0, kind == kindOffsetCommit)
			c.Apply(&l.entry)
		}
	}
	mustBe(t, "loaded group", storedState(c), storedState(w.c))
	mustBe(t, "its state", c.groups["g"].state(), "Stable")
}

func TestTheLayoutOfATopology(t *testing.T) {
	w := newWorld(t) // a has 4 partitions, b has 2
	join := func(size int32, sources ...string) []subtopology {
		return []subtopology{
			{SubtopologyID: "0", SourceTopics: sources, RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: "r", NumPartitions: size}}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: "c"}},
				CopartitionGroups: []copartitionGroup{{SourceTopics: []int16{0, int16(len(sources) - 1)}, RepartitionSourceTopics: []int16{0}}}},
			{SubtopologyID: "1", SourceTopics: []string{"a"}, RepartitionSinkTopics: []string{"r"}},
		}
	}
	for want, subtopologies := range map[string][]subtopology{
		"map[c:2 r:2] map[0:2 1:4]":                     join(0, "b"),
		"[3] of repartition topic [r] doesn't match":    join(3, "b"),
		"the same number of partitions: [{a=4, b=2}]":   join(0, "a", "b"),
		"Source topics w, x, y and 1 additional topics": join(0, "z", "y", "x", "w"),
		"never used as a sink topic":                    join(0, "b")[:1],
		"&{-1 }":                                        join(0),
		"No source topics found":                        {{}},
		"There may be loops":                            {{RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: "r"}}, RepartitionSinkTopics: []string{"r"}}},
	} {
		l := newLayout(w, subtopologies)
		if got := fmt.Sprint(l.sizes, l.numTasks, l.problem, l.invalid); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
