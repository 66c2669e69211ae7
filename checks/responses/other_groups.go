package responses

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
)

// The causes of refusals in share groups and streams groups.

func lacksGroupType(r *refusal) bool {
	if slices.Contains(ofShares, r.key) {
		return r.inImage(func(im *image.Image) bool { return im.Feature("share.version") == 0 })
	}
	return r.key == kmsg.StreamsGroupTopologyDescriptionUpdate || r.inImage(func(im *image.Image) bool { return im.Feature("streams.version") == 0 }) ||
		r.inSetting("group.coordinator.rebalance.protocols", func(v string) bool { return !strings.Contains(v, "streams") })
}

func otherGroupFull(r *refusal) bool {
	senders := r.group(r.groupID()).joins + 1 // the sender need not have joined
	return r.above(senders, "group.share.max.size") || r.above(senders, "group.streams.max.size")
}

func continuesSession(r *refusal) bool { return valueOf[int32](r.exchange, "ShareSessionEpoch") != 0 }

func acknowledges(r *refusal) bool {
	if req, ok := r.decoded.(*kmsg.ShareFetchRequest); ok {
		return slices.ContainsFunc(req.Topics, func(t kmsg.ShareFetchRequestTopic) bool {
			return slices.ContainsFunc(t.Partitions, func(p kmsg.ShareFetchRequestTopicPartition) bool { return len(p.AcknowledgementBatches) > 0 })
		})
	}
	return len(valueOf[[]kmsg.ShareAcknowledgeRequestTopic](r.exchange, "Topics")) > 0
}

func hasTopology(r *refusal) bool {
	return r.decoded.(*kmsg.StreamsGroupHeartbeatRequest).Topology != nil
}

func hasTopologyOrTasks(r *refusal) bool {
	req := r.decoded.(*kmsg.StreamsGroupHeartbeatRequest)
	return req.Topology != nil || len(req.ActiveTasks)+len(req.StandbyTasks)+len(req.WarmupTasks) > 0
}

func hasInstanceID(r *refusal) bool { return valueOf[*string](r.exchange, "InstanceID") != nil }

// badShareMember reports whether a member id is none, or longer than a UUID.
func badShareMember(id *string) bool { return id == nil || blank(id) || len(*id) > 36 }

// malformedOfOtherGroups is malformed for these groups.
func malformedOfOtherGroups(r *refusal) bool {
	switch req := r.decoded.(type) {
	case *kmsg.ShareGroupHeartbeatRequest:
		return blank(&req.GroupID) || blank(req.RackID) || badShareMember(&req.MemberID) || req.MemberEpoch < -1 ||
			req.MemberEpoch == 0 && len(req.SubscribedTopicNames) == 0
	case *kmsg.ShareFetchRequest:
		return req.GroupID == nil || badShareMember(req.MemberID) || req.ShareAcquireMode&^1 != 0 ||
			req.IsRenewAck && req.MaxBytes|req.MinBytes|req.MaxRecords|req.MaxWaitMillis != 0
	case *kmsg.ShareAcknowledgeRequest:
		return req.GroupID == nil || badShareMember(req.MemberID)
	case *kmsg.StreamsGroupHeartbeatRequest:
		return blank(&req.Group) || blank(&req.MemberID) || blank(req.InstanceID) || blank(req.RackID) || req.MemberEpoch == 0 && req.Topology == nil ||
			req.MemberEpoch < -2 || req.MemberEpoch == -2 && req.InstanceID == nil ||
			(req.ActiveTasks == nil) != (req.StandbyTasks == nil) || (req.ActiveTasks == nil) != (req.WarmupTasks == nil)
	case *kmsg.StreamsGroupTopologyDescriptionUpdateRequest:
		return blank(&req.Group) || blank(&req.MemberID)
	}
	return false
}
