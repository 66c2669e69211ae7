package firstrun

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// tryConsumerProtocol joins a group with each assignor that members of plans ask for.
func (s *session) tryConsumerProtocol() error {
	for _, assignor := range []string{"uniform", "range"} {
		err := s.beat(newConsumer(assignor, assignor))
		if err != nil {
			return err
		}
	}
	return nil
}

// newConsumer returns the first heartbeat of a member of a group of KIP-848.
func newConsumer(group, assignor string) *kmsg.ConsumerGroupHeartbeatRequest {
	const maxPollMs = 300_000 // the default of clients
	return &kmsg.ConsumerGroupHeartbeatRequest{
		Group: group, MemberID: world.ClusterID, RebalanceTimeoutMillis: maxPollMs, ServerAssignor: &assignor,
		SubscribedTopicNames: []string{topicName}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
	}
}

// beat sends a heartbeat, and makes it the next one of its member.
func (s *session) beat(req *kmsg.ConsumerGroupHeartbeatRequest) error {
	resp, err := ask.ToCoordinator[*kmsg.ConsumerGroupHeartbeatResponse](s.send, ask.OfGroup, req.Group, req)
	if err != nil {
		return err
	} else if resp.ErrorCode != 0 {
		return ask.Refusal(resp.ErrorCode, resp.ErrorMessage)
	}
	req.MemberEpoch = resp.MemberEpoch
	if resp.MemberID != nil && *resp.MemberID != "" {
		req.MemberID = *resp.MemberID
	}
	return nil
}

// shortConsumerSession is the one that the first run has in its configs.
const shortConsumerSession = 2 * clock.Second

// consumerSessions end with Kafka's default and its default maximum.
var consumerSessions = []clock.Duration{shortConsumerSession, 10 * clock.Second, 45 * clock.Second, clock.Minute}

// askConsumerSession measures when a silent member of a group of KIP-848 expires. The broker decides that, and it may not get the
// configs of a plan. Each time has its own member, because the question is a heartbeat.
func (s *session) askConsumerSession() error {
	if s.lacks(plan.ConsumerProtocol) {
		return nil
	}
	var members []*kmsg.ConsumerGroupHeartbeatRequest
	for i := range consumerSessions {
		members = append(members, newConsumer(fmt.Sprint("silent-", i), "uniform"))
		_ = s.retry(worksWithin, func() error { return s.beat(members[i]) }) // after a failure it does not count as expired
	}
	joined := s.w.Now()
	for i, session := range consumerSessions {
		s.w.RunUntil(max(s.w.Now(), joined.Add(session+2*clock.Second)))
		err := s.retry(clock.Second, func() error { return s.beat(members[i]) })
		if !errors.Is(err, kerr.UnknownMemberID) && !errors.Is(err, kerr.FencedMemberEpoch) && !errors.Is(err, kerr.GroupIDNotFound) {
			continue
		}
		if session != shortConsumerSession {
			s.ConsumerSession = session
		}
		return nil
	}
	s.lack("expired members in "+plan.ConsumerProtocol, "a silent member is still in its group after a minute")
	return nil
}
