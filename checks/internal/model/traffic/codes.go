package traffic

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Codes returns the error codes in the response of a coordinator: one for each partition, group, member or transaction
// of the request, or else a single one. A transaction has the code of its first partition.
func Codes(resp kmsg.Response) (codes []int16) {
	switch r := resp.(type) {
	case *kmsg.OffsetCommitResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				codes = append(codes, p.ErrorCode)
			}
		}
	case *kmsg.TxnOffsetCommitResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				codes = append(codes, p.ErrorCode)
			}
		}
	case *kmsg.OffsetFetchResponse:
		for _, g := range r.Groups {
			codes = append(codes, g.ErrorCode)
		}
	case *kmsg.AddPartitionsToTxnResponse:
		if len(r.Topics) > 0 && len(r.Topics[0].Partitions) > 0 {
			codes = append(codes, r.Topics[0].Partitions[0].ErrorCode)
		}
		for _, t := range r.Transactions {
			if len(t.Topics) > 0 && len(t.Topics[0].Partitions) > 0 {
				codes = append(codes, t.Topics[0].Partitions[0].ErrorCode)
			}
		}
	case *kmsg.LeaveGroupResponse:
		for _, m := range r.Members {
			codes = append(codes, m.ErrorCode)
		}
		if r.Version < 3 {
			codes = append(codes, r.ErrorCode)
		}
	default:
		codes = append(codes, int16(reflect.ValueOf(resp).Elem().FieldByName("ErrorCode").Int()))
	}
	return codes
}
