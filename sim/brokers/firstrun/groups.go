package firstrun

import (
	"cmp"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/clock"
)

// usualSessions are in seconds: the default of group.min.session.timeout.ms, and the defaults of clients. A broker may fail in any
// way below them.
var usualSessions = []clock.Duration{6, 10, 30, 45}

// tryGroups finds the shortest of the usual session timeouts, and sends the requests of a member.
func (s *session) tryGroups() (err error) {
	for _, seconds := range usualSessions {
		s.LeastSession = seconds * clock.Second
		err = s.beMember(nil)
		refused := s.confirms() && err != nil && s.sent == kmsg.JoinGroup // a broker may have another error for that
		if !refused && !errors.Is(err, kerr.InvalidSessionTimeout) {
			break
		}
	}
	return err
}

func (s *session) tryStaticMember() error { return s.beMember(new("static")) }

// beMember joins a group, sends a heartbeat, commits an offset and reads it.
func (s *session) beMember(instance *string) error {
	group := s.unused(topicName + *cmp.Or(instance, new("")))
	return s.asMember(group, instance, func(member string, generation int32) error {
		beat, err := ask.Call[*kmsg.HeartbeatResponse](s.send, s.coordinator, &kmsg.HeartbeatRequest{Group: group, Generation: generation, MemberID: member, InstanceID: instance})
		if err != nil {
			return err
		} else if beat.ErrorCode != 0 && beat.ErrorCode != kerr.RebalanceInProgress.Code { // a broker may rebalance at any time
			return ask.Refusal(beat.ErrorCode, nil)
		}
		committed, err := ask.Call[*kmsg.OffsetCommitResponse](s.send, s.coordinator, &kmsg.OffsetCommitRequest{
			Group: group, Generation: generation, MemberID: member, InstanceID: instance, RetentionTimeMillis: -1,
			Topics: []kmsg.OffsetCommitRequestTopic{{Topic: topicName, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1, LeaderEpoch: -1}}}},
		})
		if err != nil || len(committed.Topics) != 1 || len(committed.Topics[0].Partitions) != 1 {
			return cmp.Or(err, ask.ErrEmpty)
		} else if code := committed.Topics[0].Partitions[0].ErrorCode; code != 0 {
			return ask.Refusal(code, nil)
		}
		return s.fetchOffset(group)
	})
}

// asMember joins a group, and commits. Errors of a rebalance before the commit are no refusals, because a plan fails if its clients
// cannot join. But any commit of a plan may be outdated, so only the first run notices a broker that refuses all of them.
func (s *session) asMember(group string, instance *string, commit func(member string, generation int32) error) error {
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{topicName}}
	join := &kmsg.JoinGroupRequest{
		Group: group, InstanceID: instance, SessionTimeoutMillis: int32(s.LeastSession.Ms()), RebalanceTimeoutMillis: int32(s.LeastSession.Ms()),
		ProtocolType: "consumer", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}},
	}
	joined, err := ask.ToCoordinator[*kmsg.JoinGroupResponse](s.send, ask.OfGroup, group, join)
	if err == nil && joined.ErrorCode == kerr.MemberIDRequired.Code {
		join.MemberID = joined.MemberID
		joined, err = ask.ToCoordinator[*kmsg.JoinGroupResponse](s.send, ask.OfGroup, group, join)
	}
	if err != nil {
		return err
	} else if joined.ErrorCode != 0 {
		return groupRefusal(joined.ErrorCode)
	}
	synced, err := ask.ToCoordinator[*kmsg.SyncGroupResponse](s.send, ask.OfGroup, group, &kmsg.SyncGroupRequest{
		Group: group, Generation: joined.Generation, MemberID: joined.MemberID, InstanceID: instance, ProtocolType: &join.ProtocolType, Protocol: joined.Protocol,
		GroupAssignment: []kmsg.SyncGroupRequestGroupAssignment{{MemberID: joined.MemberID, MemberAssignment: new(kmsg.ConsumerMemberAssignment).AppendTo(nil)}},
	})
	if err != nil {
		return err
	} else if synced.ErrorCode != 0 {
		return groupRefusal(synced.ErrorCode)
	}
	attempt := func() error { return commit(joined.MemberID, joined.Generation) }
	if s.confirms() { // the group may become stable only after the response
		return s.insist(3*clock.Second, attempt)
	}
	return attempt()
}

func (s *session) fetchOffset(group string) error {
	resp, err := ask.ToCoordinator[*kmsg.OffsetFetchResponse](s.send, ask.OfGroup, group, &kmsg.OffsetFetchRequest{
		Group: group, Topics: []kmsg.OffsetFetchRequestTopic{{Topic: topicName, Partitions: []int32{0}}},
		Groups: []kmsg.OffsetFetchRequestGroup{{Group: group, MemberEpoch: -1, Topics: []kmsg.OffsetFetchRequestGroupTopic{{Topic: topicName, Partitions: []int32{0}}}}},
	})
	switch {
	case err != nil:
		return err
	case len(resp.Groups) > 0:
		return groupRefusal(resp.Groups[0].ErrorCode)
	case resp.ErrorCode == 0 && len(resp.Topics) == 0:
		return ask.ErrEmpty
	}
	return groupRefusal(resp.ErrorCode)
}

func groupRefusal(code int16) error {
	if code == kerr.RebalanceInProgress.Code || code == kerr.UnknownMemberID.Code || code == kerr.IllegalGeneration.Code {
		return nil
	}
	return ask.Refusal(code, nil)
}
