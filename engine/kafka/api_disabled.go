package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Share groups (KIP-932) and streams groups (KIP-1071) are not supported. Kafka advertises
// their APIs even when share.version and streams.version are 0, and then sends the same
// responses.

// handleDisabled answers UNSUPPORTED_VERSION. Long because it is a flat switch.
func handleDisabled(r *request) {
	code := kerr.UnsupportedVersion.Code
	resp := r.body.ResponseKind()
	switch resp := resp.(type) {
	case *kmsg.ShareGroupHeartbeatResponse:
		resp.ErrorCode = code
	case *kmsg.ShareGroupDescribeResponse:
		for _, id := range r.body.(*kmsg.ShareGroupDescribeRequest).GroupIDs {
			g := kmsg.NewShareGroupDescribeResponseGroup()
			g.GroupID, g.ErrorCode = id, code
			resp.Groups = append(resp.Groups, g)
		}
	case *kmsg.ShareFetchResponse:
		resp.ErrorCode = code
	case *kmsg.ShareAcknowledgeResponse:
		resp.ErrorCode = code
	case *kmsg.DescribeShareGroupOffsetsResponse:
		for _, asked := range r.body.(*kmsg.DescribeShareGroupOffsetsRequest).Groups {
			g := kmsg.NewDescribeShareGroupOffsetsResponseGroup()
			g.GroupID, g.ErrorCode = asked.GroupID, code
			resp.Groups = append(resp.Groups, g)
		}
	case *kmsg.AlterShareGroupOffsetsResponse:
		resp.ErrorCode, resp.ErrorMessage = code, &kerr.UnsupportedVersion.Description
	case *kmsg.DeleteShareGroupOffsetsResponse:
		resp.ErrorCode, resp.ErrorMessage = code, &kerr.UnsupportedVersion.Description
	case *kmsg.StreamsGroupHeartbeatResponse:
		resp.ErrorCode = code
	case *kmsg.StreamsGroupDescribeResponse:
		for _, id := range r.body.(*kmsg.StreamsGroupDescribeRequest).Groups {
			g := kmsg.NewStreamsGroupDescribeResponseGroup()
			g.Group, g.ErrorCode = id, code
			resp.Groups = append(resp.Groups, g)
		}
	}
	r.reply(resp)
}
