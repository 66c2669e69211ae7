package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group"
)

// The requests of consumer groups (KIP-848).

func (b *Broker) hasConsumerGroups() bool {
	return b.image.Feature(groupFeature) > 0 && b.hasProtocol("consumer")
}

func handleConsumerGroupHeartbeat(r *request) {
	req := r.body.(*kmsg.ConsumerGroupHeartbeatRequest)
	g, code := r.b.groupOf(req.Group)
	if code != 0 {
		if resp := group.InvalidHeartbeat(req, groupEnv{r.b.h, r.b, 0}.Settings()); resp != nil {
			r.Respond(resp)
			return
		}
		r.Respond(errorResponse(req, code))
		return
	}
	var sees func(topic string) bool
	if r.b.authorizer != nil {
		sees = r.seesTopic
	}
	g.ConsumerHeartbeat(req, r.client(), sees, responder[*kmsg.ConsumerGroupHeartbeatResponse](r))
}

func handleConsumerGroupDescribe(r *request) {
	req := r.body.(*kmsg.ConsumerGroupDescribeRequest)
	r.Respond(&kmsg.ConsumerGroupDescribeResponse{Groups: consumerDescriptions.describe(r, req.Groups, req.IncludeAuthorizedOperations)})
}

var consumerDescriptions = descriptions[kmsg.ConsumerGroupDescribeResponseGroup]{
	of: (*group.Coordinator).ConsumerDescribe, blank: kmsg.NewConsumerGroupDescribeResponseGroup, hidden: hiddenAssignment,
	fields: func(g *kmsg.ConsumerGroupDescribeResponseGroup) descriptionFields {
		return descriptionFields{&g.Group, &g.ErrorCode, &g.ErrorMessage, &g.AuthorizedOperations}
	},
	topics: func(g *kmsg.ConsumerGroupDescribeResponseGroup) (names []string) {
		for _, m := range g.Members {
			for _, t := range slices.Concat(m.Assignment.TopicPartitions, m.TargetAssignment.TopicPartitions) {
				names = append(names, t.Topic)
			}
		}
		return names
	},
}
