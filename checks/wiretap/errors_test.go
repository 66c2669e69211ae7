package wiretap_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
)

func TestAnErrorCountsOnceForEachResponse(t *testing.T) {
	const notLeader, concurrentTransactions = 6, 51
	tap := wiretap.New()
	a, b := connect(t, tap, "a", 1), connect(t, tap, "b", 2)
	failed := &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Partitions: []kmsg.FetchResponseTopicPartition{{ErrorCode: notLeader}, {}, {ErrorCode: notLeader}}}}}
	a.send(11, fetch(0, -1, 0))(failed)
	a.send(3, &kmsg.AddOffsetsToTxnRequest{})(&kmsg.AddOffsetsToTxnResponse{})
	b.send(3, &kmsg.AddOffsetsToTxnRequest{})(&kmsg.AddOffsetsToTxnResponse{ErrorCode: concurrentTransactions})
	a.send(11, fetch(0, -1, 0))(failed)
	want := []wiretap.ErrorSeries{
		{"a", "Fetch", notLeader, []time.Duration{2 * time.Second, 6 * time.Second}},
		{"b", "AddOffsetsToTxn", concurrentTransactions, []time.Duration{2 * time.Second}},
	}
	if got := tap.Errors(); !reflect.DeepEqual(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
