package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/control"
	"trial/engine/kafka/group"
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/ondemand"
	"trial/internal/kafka/xkerr"
)

// errorResponse returns the response with which Kafka rejects a whole request
// (AbstractRequest.getErrorResponse). Long because each API has its own types.
func errorResponse(req kmsg.Request, code int16) kmsg.Response {
	text := authorizationText(xkerr.TypedErrorForCode(code))
	switch req := req.(type) {
	case *kmsg.ProduceRequest, *kmsg.OffsetCommitRequest, *kmsg.TxnOffsetCommitRequest:
		return ondemand.Errors(req, code, true)
	case *kmsg.InitializeShareGroupStateRequest, *kmsg.ReadShareGroupStateRequest, *kmsg.WriteShareGroupStateRequest,
		*kmsg.DeleteShareGroupStateRequest, *kmsg.ReadShareGroupStateSummaryRequest:
		return state.Refusal(req, code)
	case *kmsg.FindCoordinatorRequest:
		if req.Version >= 4 { // each key has an error
			resp := req.ResponseKind().(*kmsg.FindCoordinatorResponse)
			for _, key := range req.CoordinatorKeys {
				c := kmsg.NewFindCoordinatorResponseCoordinator()
				c.Key, c.NodeID, c.Port, c.ErrorCode, c.ErrorMessage = key, -1, -1, code, text
				resp.Coordinators = append(resp.Coordinators, c)
			}
			return resp
		}
	case *kmsg.AddPartitionsToTxnRequest:
		if req.Version < 4 {
			return ondemand.Errors(req, code, true)
		}
		resp := req.ResponseKind().(*kmsg.AddPartitionsToTxnResponse)
		resp.ErrorCode = code
		return resp
	case *kmsg.WriteTxnMarkersRequest:
		resp := req.ResponseKind().(*kmsg.WriteTxnMarkersResponse)
		for i := range req.Markers {
			m := kmsg.NewWriteTxnMarkersResponseMarker()
			m.ProducerID = req.Markers[i].ProducerID
			for _, in := range req.Markers[i].Topics {
				t := kmsg.NewWriteTxnMarkersResponseMarkerTopic()
				t.Topic = in.Topic
				for _, id := range in.Partitions {
					t.Partitions = append(t.Partitions, kmsg.WriteTxnMarkersResponseMarkerTopicPartition{Partition: id, ErrorCode: code})
				}
				m.Topics = append(m.Topics, t)
			}
			resp.Markers = append(resp.Markers, m)
		}
		return resp
	case *kmsg.AlterReplicaLogDirsRequest:
		resp := req.ResponseKind().(*kmsg.AlterReplicaLogDirsResponse)
		for i := range req.Dirs {
			for _, in := range req.Dirs[i].Topics {
				t := kmsg.NewAlterReplicaLogDirsResponseTopic()
				t.Topic = in.Topic
				for _, id := range in.Partitions {
					t.Partitions = append(t.Partitions, kmsg.AlterReplicaLogDirsResponseTopicPartition{Partition: id, ErrorCode: code})
				}
				resp.Topics = append(resp.Topics, t)
			}
		}
		return resp
	case *kmsg.DescribeTransactionsRequest:
		resp := req.ResponseKind().(*kmsg.DescribeTransactionsResponse)
		for _, id := range req.TransactionalIDs {
			t := kmsg.NewDescribeTransactionsResponseTransactionState()
			t.TransactionalID, t.ErrorCode = id, code
			resp.TransactionStates = append(resp.TransactionStates, t)
		}
		return resp
	case *kmsg.OffsetFetchRequest: // the error is that of each partition, of the response, and from version 8 on of each group
		if req.Version >= 8 {
			resp := req.ResponseKind().(*kmsg.OffsetFetchResponse)
			for i := range req.Groups {
				g := kmsg.NewOffsetFetchResponseGroup()
				g.Group, g.ErrorCode = req.Groups[i].Group, code
				resp.Groups = append(resp.Groups, g)
			}
			return resp
		}
		return ondemand.Errors(req, code, req.Version < 2)
	}
	return singleError(req, code, text)
}

// topicsDenied returns the response to a request in which each partition has TOPIC_AUTHORIZATION_FAILED.
func topicsDenied[R kmsg.Response](req kmsg.Request) R {
	return ondemand.Errors(req, kerr.TopicAuthorizationFailed.Code, true).(R)
}

// singleError returns the response of an API that has one error code for everything.
func singleError(req kmsg.Request, code int16, text *string) kmsg.Response {
	resp := req.ResponseKind()
	switch resp := resp.(type) {
	case *kmsg.FindCoordinatorResponse:
		resp.ErrorCode, resp.ErrorMessage, resp.NodeID, resp.Port = code, text, -1, -1
	case *kmsg.JoinGroupResponse:
		resp.ErrorCode, resp.Generation = code, -1
	case *kmsg.SyncGroupResponse:
		resp.ErrorCode, resp.MemberAssignment = code, []byte{}
	case *kmsg.InitProducerIDResponse:
		resp.ErrorCode, resp.ProducerID, resp.ProducerEpoch = code, -1, -1
	case *kmsg.DescribeACLsResponse:
		resp.ErrorCode, resp.ErrorMessage = code, text
	case *kmsg.DescribeClientQuotasResponse:
		resp.ErrorCode, resp.ErrorMessage = code, text
	case *kmsg.DescribeUserSCRAMCredentialsResponse:
		resp.ErrorCode, resp.ErrorMessage = code, text
	case *kmsg.DescribeClusterResponse:
		resp.ErrorCode, resp.ErrorMessage = code, text
	case *kmsg.CreateDelegationTokenResponse:
		resp.PrincipalType, resp.PrincipalName = splitPrincipal(acl.Anonymous)
		resp.TokenRequesterPrincipalType, resp.TokenRequesterPrincipalName = splitPrincipal(acl.Anonymous)
		resp.ErrorCode, resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = code, -1, -1, -1
	case *kmsg.HeartbeatResponse, *kmsg.LeaveGroupResponse, *kmsg.OffsetDeleteResponse,
		*kmsg.AddOffsetsToTxnResponse, *kmsg.EndTxnResponse, *kmsg.ConsumerGroupHeartbeatResponse,
		*kmsg.DescribeLogDirsResponse, *kmsg.ListConfigResourcesResponse, *kmsg.FetchResponse,
		*kmsg.ShareFetchResponse, *kmsg.ShareAcknowledgeResponse, *kmsg.FetchSnapshotResponse, *kmsg.VoteResponse,
		*kmsg.BeginQuorumEpochResponse, *kmsg.EndQuorumEpochResponse, *kmsg.UpdateRaftVoterResponse,
		*kmsg.EnvelopeResponse, *kmsg.ListOffsetsResponse, *kmsg.OffsetForLeaderEpochResponse,
		*kmsg.DeleteRecordsResponse, *kmsg.DescribeProducersResponse, *kmsg.DescribeGroupsResponse,
		*kmsg.DeleteGroupsResponse, *kmsg.ConsumerGroupDescribeResponse, *kmsg.DescribeConfigsResponse,
		*kmsg.ListGroupsResponse, *kmsg.ListTransactionsResponse, *kmsg.DescribeTopicPartitionsResponse,
		*kmsg.RenewDelegationTokenResponse, *kmsg.ExpireDelegationTokenResponse,
		*kmsg.DescribeDelegationTokenResponse:
		return ondemand.Errors(req, code, false)
	default:
		return shareOrStreamsError(req, code, text)
	}
	return resp
}

// shareOrStreamsError continues singleError with the requests of share groups and streams groups to their coordinator.
func shareOrStreamsError(req kmsg.Request, code int16, text *string) kmsg.Response {
	var resp kmsg.Response
	switch req := req.(type) {
	case *kmsg.ShareGroupHeartbeatRequest:
		resp = &kmsg.ShareGroupHeartbeatResponse{ErrorCode: code}
	case *kmsg.ShareGroupDescribeRequest:
		resp = &kmsg.ShareGroupDescribeResponse{Groups: shareDescriptions.refusals(req.GroupIDs, code)}
	case *kmsg.DescribeShareGroupOffsetsRequest:
		all := kmsg.NewPtrDescribeShareGroupOffsetsResponse()
		for _, g := range req.Groups {
			all.Groups = append(all.Groups, kmsg.DescribeShareGroupOffsetsResponseGroup{GroupID: g.GroupID, ErrorCode: code})
		}
		resp = all
	case *kmsg.AlterShareGroupOffsetsRequest:
		resp = &kmsg.AlterShareGroupOffsetsResponse{ErrorCode: code, ErrorMessage: text}
	case *kmsg.DeleteShareGroupOffsetsRequest:
		resp = &kmsg.DeleteShareGroupOffsetsResponse{ErrorCode: code, ErrorMessage: text}
	case *kmsg.StreamsGroupHeartbeatRequest:
		resp = group.StreamsRefusal(code, nil)
	case *kmsg.StreamsGroupDescribeRequest:
		resp = &kmsg.StreamsGroupDescribeResponse{Groups: streamsDescriptions.refusals(req.Groups, code)}
	case *kmsg.StreamsGroupTopologyDescriptionUpdateRequest:
		resp = &kmsg.StreamsGroupTopologyDescriptionUpdateResponse{ErrorCode: code}
	default:
		return control.Refusal(req, code)
	}
	resp.SetVersion(req.GetVersion())
	return resp
}
