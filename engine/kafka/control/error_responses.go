package control

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/ondemand"
	"trial/internal/kafka/xkerr"
)

// Refusal returns a response with the same error for every part of the request.
func Refusal(req kmsg.Request, code int16) kmsg.Response {
	switch r := req.(type) {
	case *kmsg.CreateTopicsRequest:
		resp := r.ResponseKind().(*kmsg.CreateTopicsResponse)
		for _, t := range r.Topics {
			o := kmsg.NewCreateTopicsResponseTopic()
			o.Topic, o.ErrorCode = t.Topic, code
			o.Configs = []kmsg.CreateTopicsResponseTopicConfig{}
			resp.Topics = append(resp.Topics, o)
		}
		return resp
	case *kmsg.DeleteTopicsRequest:
		resp := r.ResponseKind().(*kmsg.DeleteTopicsResponse)
		for _, t := range topicsToDelete(r) {
			o := kmsg.NewDeleteTopicsResponseTopic()
			o.Topic, o.TopicID, o.ErrorCode = t.Topic, t.TopicID, code
			resp.Topics = append(resp.Topics, o)
		}
		return resp
	case *kmsg.AlterClientQuotasRequest:
		resp := r.ResponseKind().(*kmsg.AlterClientQuotasResponse)
		for i := range r.Entries {
			resp.Entries = append(resp.Entries, quotaResult(&r.Entries[i], &apiError{code, xkerr.TypedErrorForCode(code).Description}))
		}
		return resp
	case *kmsg.AlterUserSCRAMCredentialsRequest:
		resp := r.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
		for _, change := range credentialChanges(r) {
			resp.Results = append(resp.Results, credentialResult(change.user, &apiError{code, xkerr.TypedErrorForCode(code).Description}))
		}
		return resp
	case *kmsg.CreateDelegationTokenRequest:
		return TokenRefusal(&kmsg.CreateDelegationTokenRequest{Version: r.Version}, anonymous, code)
	case *kmsg.CreateACLsRequest:
		resp := r.ResponseKind().(*kmsg.CreateACLsResponse)
		for range r.Creations {
			o := kmsg.NewCreateACLsResponseResult()
			o.ErrorCode = code
			resp.Results = append(resp.Results, o)
		}
		return resp
	case *kmsg.DeleteACLsRequest:
		resp := r.ResponseKind().(*kmsg.DeleteACLsResponse)
		for range r.Filters {
			o := kmsg.NewDeleteACLsResponseResult()
			o.ErrorCode, o.MatchingACLs = code, []kmsg.DeleteACLsResponseResultMatchingACL{}
			resp.Results = append(resp.Results, o)
		}
		return resp
	case *kmsg.CreatePartitionsRequest, *kmsg.IncrementalAlterConfigsRequest, *kmsg.AlterConfigsRequest,
		*kmsg.BrokerRegistrationRequest, *kmsg.BrokerHeartbeatRequest, *kmsg.ControllerRegistrationRequest,
		*kmsg.UnregisterBrokerRequest, *kmsg.UnregisterControllerRequest, *kmsg.AlterPartitionRequest,
		*kmsg.AssignReplicasToDirsRequest, *kmsg.AllocateProducerIDsRequest, *kmsg.ElectLeadersRequest,
		*kmsg.AlterPartitionAssignmentsRequest, *kmsg.UpdateFeaturesRequest, *kmsg.ListPartitionReassignmentsRequest,
		*kmsg.DescribeQuorumRequest, *kmsg.AddRaftVoterRequest, *kmsg.RemoveRaftVoterRequest,
		*kmsg.RenewDelegationTokenRequest, *kmsg.ExpireDelegationTokenRequest:
		return ondemand.Errors(req, code, false)
	}
	return req.ResponseKind()
}

// codeOf is the error code with which a response rejects the whole request: the top-level code,
// or that of the first part.
func codeOf(resp kmsg.Response) int16 {
	switch r := resp.(type) {
	case *kmsg.BrokerRegistrationResponse, *kmsg.BrokerHeartbeatResponse, *kmsg.ControllerRegistrationResponse,
		*kmsg.UnregisterBrokerResponse, *kmsg.UnregisterControllerResponse, *kmsg.AlterPartitionResponse,
		*kmsg.AssignReplicasToDirsResponse, *kmsg.AllocateProducerIDsResponse, *kmsg.ElectLeadersResponse,
		*kmsg.AlterPartitionAssignmentsResponse, *kmsg.UpdateFeaturesResponse, *kmsg.ListPartitionReassignmentsResponse,
		*kmsg.CreateTopicsResponse, *kmsg.DeleteTopicsResponse, *kmsg.CreatePartitionsResponse,
		*kmsg.IncrementalAlterConfigsResponse, *kmsg.AlterConfigsResponse, *kmsg.AlterClientQuotasResponse,
		*kmsg.AlterUserSCRAMCredentialsResponse, *kmsg.CreateACLsResponse, *kmsg.DeleteACLsResponse,
		*kmsg.CreateDelegationTokenResponse, *kmsg.RenewDelegationTokenResponse, *kmsg.ExpireDelegationTokenResponse,
		*kmsg.EnvelopeResponse:
		return ondemand.FirstCode(resp)
	case *kmsg.AddRaftVoterResponse:
		return notController(r.ErrorCode)
	case *kmsg.RemoveRaftVoterResponse:
		return notController(r.ErrorCode)
	case *kmsg.DescribeQuorumResponse:
		if len(r.Topics) > 0 && len(r.Topics[0].Partitions) > 0 {
			return notController(r.Topics[0].Partitions[0].ErrorCode)
		}
	}
	return 0
}

// Moved reports whether a response says that this node is not the active controller.
func Moved(resp kmsg.Response) bool { return codeOf(resp) == kerr.NotController.Code }

// notController replaces the quorum's error code by the one that a controller returns.
func notController(code int16) int16 {
	if code == kerr.NotLeaderForPartition.Code {
		return kerr.NotController.Code
	}
	return code
}
