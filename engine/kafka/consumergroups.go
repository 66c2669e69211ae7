package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group"
)

// The KIP-848 protocol is supported if the feature group.version is 1.

func handleConsumerGroupHeartbeat(r *request) {
	req := r.body.(*kmsg.ConsumerGroupHeartbeatRequest)
	refuse := func(code int16) {
		resp := kmsg.NewPtrConsumerGroupHeartbeatResponse()
		resp.ErrorCode = code
		r.Respond(resp)
	}
	if r.b.image.Feature(groupFeature) == 0 {
		refuse(kerr.UnsupportedVersion.Code)
		return
	}
	g, code := r.b.groupOf(req.Group)
	if code != 0 {
		if resp := group.InvalidHeartbeat(req, groupEnv{r.b.h, r.b, 0}.Settings()); resp != nil {
			r.Respond(resp)
			return
		}
		refuse(code)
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
	resp := kmsg.NewPtrConsumerGroupDescribeResponse()
	resp.Groups = make([]kmsg.ConsumerGroupDescribeResponseGroup, len(req.Groups))
	for i, id := range req.Groups {
		out := &resp.Groups[i]
		g, code := r.b.groupOf(id)
		switch {
		case r.b.image.Feature(groupFeature) == 0:
			code = kerr.UnsupportedVersion.Code
		case id == "":
			code = kerr.InvalidGroupID.Code
		}
		if code == 0 {
			*out = g.ConsumerDescribe(id)
		} else {
			*out = kmsg.NewConsumerGroupDescribeResponseGroup()
			out.Group, out.ErrorCode, out.Members = id, code, []kmsg.ConsumerGroupDescribeResponseGroupMember{}
		}
		if req.IncludeAuthorizedOperations && out.ErrorCode == 0 {
			out.AuthorizedOperations = allGroupOperations
		}
	}
	r.Respond(resp)
}
