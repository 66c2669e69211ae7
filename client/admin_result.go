package client

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Explained returns Err with the broker's message, as Java's client does. The standard text of a code often names another cause.
func (r AdminReply) Explained() error {
	var message *string
	switch resp := r.Resp.(type) {
	case *kmsg.CreateTopicsResponse:
		if len(resp.Topics) == 1 {
			message = resp.Topics[0].ErrorMessage
		}
	case *kmsg.DeleteTopicsResponse:
		if len(resp.Topics) == 1 {
			message = resp.Topics[0].ErrorMessage
		}
	case *kmsg.CreatePartitionsResponse:
		if len(resp.Topics) == 1 {
			message = resp.Topics[0].ErrorMessage
		}
	case *kmsg.IncrementalAlterConfigsResponse:
		if len(resp.Resources) == 1 {
			message = resp.Resources[0].ErrorMessage
		}
	}
	if code, ok := errors.AsType[*kerr.Error](r.Err); ok && message != nil && *message != "" {
		return &explainedError{code, *message}
	}
	return r.Err
}

type explainedError struct {
	code    *kerr.Error
	message string
}

func (e *explainedError) Error() string { return e.code.Message + ": " + e.message }

func (e *explainedError) Unwrap() error { return e.code }

// adminResult returns the error code of the response to a request about one topic, partition or resource, or about the
// cluster. A response without the expected entry is an error of the broker.
func adminResult(resp kmsg.Response) int16 {
	switch r := resp.(type) {
	case *kmsg.CreateTopicsResponse:
		if len(r.Topics) == 1 {
			return r.Topics[0].ErrorCode
		}
	case *kmsg.DeleteTopicsResponse:
		if len(r.Topics) == 1 {
			return r.Topics[0].ErrorCode
		}
	case *kmsg.CreatePartitionsResponse:
		if len(r.Topics) == 1 {
			return r.Topics[0].ErrorCode
		}
	case *kmsg.IncrementalAlterConfigsResponse:
		if len(r.Resources) == 1 {
			return r.Resources[0].ErrorCode
		}
	case *kmsg.AlterReplicaLogDirsResponse:
		if len(r.Topics) == 1 && len(r.Topics[0].Partitions) == 1 {
			return r.Topics[0].Partitions[0].ErrorCode
		}
	case *kmsg.DescribeQuorumResponse:
		if r.ErrorCode == 0 && len(r.Topics) == 1 && len(r.Topics[0].Partitions) == 1 {
			return r.Topics[0].Partitions[0].ErrorCode
		}
		return r.ErrorCode
	case *kmsg.AlterPartitionAssignmentsResponse:
		if r.ErrorCode == 0 && len(r.Topics) == 1 && len(r.Topics[0].Partitions) == 1 {
			return r.Topics[0].Partitions[0].ErrorCode
		}
		return r.ErrorCode
	case *kmsg.ElectLeadersResponse:
		if r.ErrorCode == 0 && len(r.Topics) == 1 && len(r.Topics[0].Partitions) == 1 {
			return r.Topics[0].Partitions[0].ErrorCode
		}
		return r.ErrorCode
	case *kmsg.DescribeLogDirsResponse:
		return r.ErrorCode
	case *kmsg.AddRaftVoterResponse:
		return r.ErrorCode
	case *kmsg.RemoveRaftVoterResponse:
		return r.ErrorCode
	case *kmsg.UpdateFeaturesResponse:
		return r.ErrorCode
	}
	return codeUnknownServerError
}
