package ask_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
)

func TestMetadataHasOnlyTheRequestedTopics(t *testing.T) {
	all := func(int32, kmsg.Request) (kmsg.Response, error) {
		return &kmsg.MetadataResponse{Brokers: make([]kmsg.MetadataResponseBroker, 1), Topics: []kmsg.MetadataResponseTopic{{Topic: new("a")}, {}, {Topic: new("b")}}}, nil
	}
	m, err := ask.Metadata(all, false, "b", "c")
	if err != nil || len(m.Topics) != 2 || *m.Topics[0].Topic != "b" || m.Topics[0].ErrorCode != 0 || m.Topics[1].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		t.Errorf("%+v, %v", m, err)
	}
}

func TestLacksNamesTheHighestNeed(t *testing.T) {
	got := ask.Versions{kmsg.Fetch: 4}.Lacks(ask.Versions{kmsg.Fetch: 9, kmsg.EndTxn: 0}, ask.Versions{kmsg.Fetch: 4})
	if got != "the brokers lack Fetch v9 and EndTxn" {
		t.Error(got)
	}
}
