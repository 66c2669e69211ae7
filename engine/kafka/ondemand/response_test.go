package ondemand_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/ondemand"
)

func TestFirstCodeIsTheTopLevelOneOrThatOfTheFirstPart(t *testing.T) {
	for want, resp := range []kmsg.Response{
		&kmsg.CreateTopicsResponse{},
		&kmsg.AlterPartitionResponse{ErrorCode: 1, Topics: []kmsg.AlterPartitionResponseTopic{{}}},
		&kmsg.CreateTopicsResponse{Topics: []kmsg.CreateTopicsResponseTopic{{ErrorCode: 2}, {ErrorCode: 9}}},
		&kmsg.AlterConfigsResponse{Resources: []kmsg.AlterConfigsResponseResource{{ErrorCode: 3}}},
		&kmsg.AlterClientQuotasResponse{Entries: []kmsg.AlterClientQuotasResponseEntry{{ErrorCode: 4}}},
		&kmsg.DeleteACLsResponse{Results: []kmsg.DeleteACLsResponseResult{{ErrorCode: 5}}},
	} {
		if got := ondemand.FirstCode(resp); int(got) != want {
			t.Errorf("%T: code %d, want %d", resp, got, want)
		}
	}
}
