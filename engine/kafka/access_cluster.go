package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// clusterRefusal returns the response to a request that lacks a permission for the cluster. Some APIs have why
// as their message, others the standard text of the error, or none (getErrorResponse of each request). Long
// because each API has its own types.
func clusterRefusal(req kmsg.Request, why string) kmsg.Response {
	code, standard := kerr.ClusterAuthorizationFailed.Code, authorizationText(kerr.ClusterAuthorizationFailed)
	refusal := errorResponse(req, code)
	switch resp := refusal.(type) {
	case *kmsg.CreateACLsResponse:
		for i := range resp.Results {
			resp.Results[i].ErrorMessage = &why
		}
	case *kmsg.DeleteACLsResponse:
		for i := range resp.Results {
			resp.Results[i].ErrorMessage = &why
		}
	case *kmsg.AlterUserSCRAMCredentialsResponse:
		for i := range resp.Results {
			resp.Results[i].ErrorMessage = &why
		}
	case *kmsg.AlterClientQuotasResponse:
		resp.Entries = refusedQuotas(req.(*kmsg.AlterClientQuotasRequest), code, standard)
	case *kmsg.DescribeUserSCRAMCredentialsResponse:
		resp.ErrorMessage = nil
		for range req.(*kmsg.DescribeUserSCRAMCredentialsRequest).Users {
			resp.Results = append(resp.Results, kmsg.DescribeUserSCRAMCredentialsResponseResult{ErrorCode: code})
		}
	case *kmsg.DescribeClientQuotasResponse:
		resp.ErrorMessage = nil
	case *kmsg.ElectLeadersResponse:
		resp.Topics = refusedElections(req.(*kmsg.ElectLeadersRequest), code, &why)
	case *kmsg.AlterPartitionAssignmentsResponse:
		resp.ErrorMessage, resp.Topics = &why, refusedReassignments(req.(*kmsg.AlterPartitionAssignmentsRequest), code, &why)
	case *kmsg.ListPartitionReassignmentsResponse:
		resp.ErrorMessage, resp.Topics = &why, unlistedReassignments(req.(*kmsg.ListPartitionReassignmentsRequest))
	case *kmsg.DescribeACLsResponse:
		resp.ErrorMessage = &why
	case *kmsg.DescribeClusterResponse:
		resp.ErrorMessage = &why
	case *kmsg.UpdateFeaturesResponse:
		resp.ErrorMessage = &why
	case *kmsg.UnregisterBrokerResponse:
		resp.ErrorMessage = &why
	case *kmsg.UnregisterControllerResponse:
		resp.ErrorMessage = &why
	case *kmsg.DescribeQuorumResponse:
		resp.ErrorMessage = standard
	case *kmsg.AddRaftVoterResponse:
		resp.ErrorMessage = standard
	case *kmsg.RemoveRaftVoterResponse:
		resp.ErrorMessage = standard
	}
	return refusal
}

// refusedElections has the error for each partition. Version 0 has no other place for it.
func refusedElections(req *kmsg.ElectLeadersRequest, code int16, why *string) (out []kmsg.ElectLeadersResponseTopic) {
	for _, in := range req.Topics {
		t := kmsg.ElectLeadersResponseTopic{Topic: in.Topic}
		for _, id := range in.Partitions {
			t.Partitions = append(t.Partitions, kmsg.ElectLeadersResponseTopicPartition{Partition: id, ErrorCode: code, ErrorMessage: why})
		}
		out = append(out, t)
	}
	return out
}

func refusedReassignments(req *kmsg.AlterPartitionAssignmentsRequest, code int16, why *string) (out []kmsg.AlterPartitionAssignmentsResponseTopic) {
	for _, in := range req.Topics {
		t := kmsg.AlterPartitionAssignmentsResponseTopic{Topic: in.Topic}
		for _, p := range in.Partitions {
			t.Partitions = append(t.Partitions, kmsg.AlterPartitionAssignmentsResponseTopicPartition{Partition: p.Partition, ErrorCode: code, ErrorMessage: why})
		}
		out = append(out, t)
	}
	return out
}

// unlistedReassignments repeats the partitions of the request, without replicas.
func unlistedReassignments(req *kmsg.ListPartitionReassignmentsRequest) (out []kmsg.ListPartitionReassignmentsResponseTopic) {
	for _, in := range req.Topics {
		t := kmsg.ListPartitionReassignmentsResponseTopic{Topic: in.Topic}
		for _, id := range in.Partitions {
			t.Partitions = append(t.Partitions, kmsg.ListPartitionReassignmentsResponseTopicPartition{Partition: id})
		}
		out = append(out, t)
	}
	return out
}

// refusedQuotas repeats the entities of the request as they are.
func refusedQuotas(req *kmsg.AlterClientQuotasRequest, code int16, why *string) (out []kmsg.AlterClientQuotasResponseEntry) {
	for _, in := range req.Entries {
		e := kmsg.AlterClientQuotasResponseEntry{ErrorCode: code, ErrorMessage: why}
		for _, part := range in.Entity {
			e.Entity = append(e.Entity, kmsg.AlterClientQuotasResponseEntryEntity{Type: part.Type, Name: part.Name})
		}
		out = append(out, e)
	}
	return out
}
